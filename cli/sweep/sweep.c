#include "cli/sweep/sweep.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/sweep/tally.h"
#include "reports/base/printer.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/heap.h"
#include "sim/base/text.h"

#define JOBS_MAX 256
#define NO_SEED UINT64_MAX
#define TRIAL_SEEDS 3 /* The sweep stops if a server cannot be run in any of its first seeds. */

/* Memory shared by all processes. */
struct board {
    atomic_uint_least64_t next; /* Seeds taken so far. */
    atomic_bool stop;
    atomic_uint_least64_t at[JOBS_MAX]; /* Worker's seed, counted from the first; NO_SEED: none. */
    struct departures departures[JOBS_MAX];
};

struct worker {
    pid_t pid; /* 0: none. */
    int pipe;
    size_t got_bytes;
    struct sweep_outcome *outcome; /* Being received. */
};

/* An outcome without verdicts; NULL: out of memory. */
static struct sweep_outcome *outcome_new(const struct sweep_request *request, uint64_t seed)
{
    struct sweep_outcome *o = calloc(1, sweep_outcome_bytes(&request->scenario->plan));
    for (uint32_t i = 0; o && i < request->scenario->plan.check_count; i++) {
        o->verdicts[i].verdict = SIM_NOBODY;
    }
    if (o) {
        o->seed = seed;
        o->finding = SIM_NOBODY;
    }
    return o;
}

/* ---- In a worker -------------------------------------------------------------------------- */

static void fill_verdicts(const struct sim_world *world, struct sweep_outcome *o)
{
    const struct sim_plan *plan = sim_world_plan(world);
    bool found_met = true; /* An unexpected finding replaces an expected one. */
    for (uint32_t i = 0; i < plan->check_count; i++) {
        const struct sim_plan_check *c = &plan->checks[i];
        const struct sim_check_state *state = sim_world_check(world, c->group, c->check);
        const uint32_t expected = outcome_expected(world, c);
        o->verdicts[i] =
            (struct sweep_verdict){state->exercised, state->at_ns,
                                   state->violated ? state->event : 0, state->verdict, expected};
        const bool met = outcome_check_met(expected, state->verdict);
        const bool finding =
            !met || (expected != SIM_VIOLATED && outcome_is_finding(state->verdict));
        o->verdicts[i].finding = finding;
        const bool first = o->finding == SIM_NOBODY || (found_met && !met) ||
                           (found_met == met && state->violated && state->event < o->finding_event);
        if (finding && first) {
            o->finding = i;
            found_met = met;
            o->finding_event = state->violated ? state->event : UINT64_MAX;
            o->failure = outcome_failure_of(world, c);
            o->reason_at = state->reason_at;
        }
    }
}

static void run_seed(const struct scenario *scenario, struct runner *runner, uint64_t seed,
                     struct sweep_outcome *o)
{
    struct sim_world *world;
    uint64_t wall_ns;
    o->impossible =
        runner_run(runner, &scenario->plan, seed, NULL, &world, &wall_ns) == RUNNER_IMPOSSIBLE;
    if (!runner->world) {
        o->limit = SIM_LIMIT_MEMORY;
        o->failure.quotes = true;
        memcpy(o->failure.detail, runner->problem, sizeof o->failure.detail);
        memcpy(o->limit_detail, runner->problem, sizeof o->limit_detail);
        return;
    }
    o->hash = sim_world_hash(world);
    o->events = sim_world_events(world);
    o->simulated_ns = sim_world_now_ns(world);
    o->met = !o->impossible && outcome_met(world);
    o->limit = sim_world_limit(world);
    sim_world_measures(world, sweep_measures(&scenario->plan, o));
    /* A part of a run must not count as a short outage. */
    if (sim_world_was_cut_short(world) || o->limit != SIM_LIMIT_NONE) {
        sim_world_stop_text(world, o->limit_detail);
        for (size_t i = 0, count = sim_measure_count(&scenario->plan); i < count; i++) {
            sweep_measures(&scenario->plan, o)[i] = SIM_UNMEASURED;
        }
    }
    fill_verdicts(world, o);
    evidence_of_run(&scenario->plan, world, sweep_evidence(&scenario->plan, o));
    if (o->impossible) {
        o->failure.quotes = true;
        memcpy(o->failure.detail, runner->problem, sizeof o->failure.detail);
    }
}

static void work(const struct sweep_request *request, struct board *board, uint32_t job, int out)
{
    struct runner runner = {0};
    if (!runner_init(&runner, &request->scenario->plan)) {
        _exit(3);
    }
    const uint64_t count = request->last_seed - request->first_seed + 1;
    while (!atomic_load(&board->stop)) {
        const uint64_t i = atomic_fetch_add(&board->next, 1);
        if (i >= count) {
            break;
        }
        atomic_store(&board->at[job], i);
        struct sweep_outcome *outcome = outcome_new(request, request->first_seed + i);
        if (!outcome) {
            _exit(3);
        }
        run_seed(request->scenario, &runner, request->first_seed + i, outcome);
        if (runner.world) {
            departures_add_run(&board->departures[job], runner.world);
        }
        if (!printer_write(out, outcome, sweep_outcome_bytes(&request->scenario->plan))) {
            _exit(3); /* The parent is gone. */
        }
        if (request->until_failure && !outcome->met) {
            atomic_store(&board->stop, true);
        }
        free(outcome);
        atomic_store(&board->at[job], NO_SEED);
    }
    runner_release(&runner);
    exit(0); /* Not _exit(): builds for coverage write their counters at exit. */
}

/* ---- In the parent ------------------------------------------------------------------------ */

struct sweep {
    const struct sweep_request *request;
    struct sweep_result *result;
    struct board *board;
    struct worker workers[JOBS_MAX];
    uint64_t *hashes; /* By seed, in order; 0 where it is not known. */
    uint32_t failed_trials;
    uint8_t *evidence; /* Of the seeds that have verdicts, */
    uint64_t judged;   /* and their number. */
    uint64_t died;     /* Seeds whose worker did. */
};

static bool start_worker(struct sweep *sweep, uint32_t job)
{
    int ends[2];
    struct worker *worker = &sweep->workers[job];
    atomic_store(&sweep->board->at[job], NO_SEED);
    if (pipe(ends) != 0) {
        return false;
    }
    (void)fflush(NULL); /* Else the child would also print the parent's buffered output. */
    const pid_t parent = getpid();
    const pid_t pid = fork();
    if (pid == 0) {
        interrupt_leave_to_parent(parent);
        (void)close(ends[0]);
        work(sweep->request, sweep->board, job, ends[1]);
    }
    (void)close(ends[1]);
    if (pid < 0) {
        (void)close(ends[0]);
        return false;
    }
    *worker = (struct worker){.pid = pid, .pipe = ends[0], .outcome = worker->outcome};
    return true;
}

static void keep_finding(struct sweep *sweep, const struct sweep_outcome *outcome)
{
    struct sweep_result *result = sweep->result;
    if (!sim_heap_room(&result->findings, result->finding_count, sizeof *result->findings)) {
        return; /* It is still counted. */
    }
    struct sweep_outcome *kept = outcome_new(sweep->request, outcome->seed);
    if (kept) {
        memcpy(kept, outcome, sweep_outcome_bytes(&sweep->request->scenario->plan));
        result->findings[result->finding_count++] = kept;
    }
}

static void arrived(struct sweep *sweep, const struct sweep_outcome *outcome)
{
    struct sweep_result *result = sweep->result;
    sweep->hashes[outcome->seed - sweep->request->first_seed] =
        sim_trace_fold(outcome->hash, (uint64_t)outcome->signal << 1 | outcome->met);
    result->seeds_done++;
    result->events += outcome->events;
    result->verdicts_met &= outcome->met;
    sweep->died += outcome->signal != 0;
    if (!outcome->signal && !outcome->impossible) {
        const struct sim_plan *plan = &sweep->request->scenario->plan;
        evidence_add(plan, sweep->evidence, sweep->judged++, sweep_evidence(plan, outcome));
    }
    tally_add(result->over_seeds, outcome);
    for (uint32_t i = 0; i < sweep->request->scenario->plan.check_count; i++) {
        const struct sweep_verdict *v = &outcome->verdicts[i];
        result->checks[i].violated += v->verdict == SIM_VIOLATED;
        result->checks[i].judged += v->verdict != SIM_NOBODY;
        result->checks[i].tested += v->exercised > 0;
        result->checks[i].exercised += v->exercised;
    }
    if (outcome->finding != SIM_NOBODY || outcome->signal || outcome->impossible) {
        keep_finding(sweep, outcome);
    }
    if (outcome->limit != SIM_LIMIT_NONE &&
        (result->limited++ == 0 || outcome->seed < result->limited_seed)) {
        result->limited_seed = outcome->seed;
        memcpy(result->limit_detail, outcome->limit_detail, sizeof result->limit_detail);
    }
    const uint64_t first = sweep->request->first_seed;
    if (outcome->impossible && outcome->limit == SIM_LIMIT_PROGRAM) {
        result->unrunnable++;
        sweep->failed_trials += outcome->seed - first < TRIAL_SEEDS;
        result->gave_up = sweep->failed_trials == TRIAL_SEEDS;
    } else {
        result->others_unmet += !outcome->met;
    }
    if (sweep->request->arrived) {
        sweep->request->arrived(sweep->request->context, outcome);
    }
}

/* A worker's pipe has closed: it is done, or it died on a seed. */
static void worker_gone(struct sweep *sweep, uint32_t job)
{
    struct worker *worker = &sweep->workers[job];
    int status = 0;
    (void)close(worker->pipe);
    while (waitpid(worker->pid, &status, 0) < 0 && errno == EINTR) {
    }
    worker->pid = 0;
    const uint64_t at = atomic_load(&sweep->board->at[job]);
    /* It may have died after sending the outcome, but before marking the seed as done. */
    if (at != NO_SEED && sweep->hashes[at] == 0 && !interrupt_signal && !sweep->result->gave_up) {
        struct sweep_outcome *dead = outcome_new(sweep->request, sweep->request->first_seed + at);
        if (dead) {
            dead->signal = WIFSIGNALED(status) ? WTERMSIG(status) : SIGKILL;
            dead->failure.quotes = true;
            (void)snprintf(dead->failure.detail, sizeof dead->failure.detail,
                           "the worker process died: signal %d", dead->signal);
            arrived(sweep, dead);
            free(dead);
        }
        if (!dead || !start_worker(sweep, job)) {
            sweep->result->failed = true;
        }
    }
}

static void receive(struct sweep *sweep, uint32_t job)
{
    struct worker *worker = &sweep->workers[job];
    const size_t size = sweep_outcome_bytes(&sweep->request->scenario->plan);
    const ssize_t n =
        read(worker->pipe, (char *)worker->outcome + worker->got_bytes, size - worker->got_bytes);
    if (n > 0) {
        worker->got_bytes += (size_t)n;
        if (worker->got_bytes == size) {
            worker->got_bytes = 0;
            arrived(sweep, worker->outcome);
        }
    } else if (n == 0 || errno != EINTR) {
        worker_gone(sweep, job);
    }
}

/* Abandon the running seeds, because each may take long. Outcomes that were already sent are still
 * read. */
static void stop_workers(struct sweep *sweep)
{
    atomic_store(&sweep->board->stop, true);
    for (uint32_t j = 0; j < sweep->request->jobs; j++) {
        if (sweep->workers[j].pid) {
            (void)kill(sweep->workers[j].pid, SIGKILL);
        }
    }
}

/* Wait for outcomes until every worker is gone. */
static void collect(struct sweep *sweep)
{
    for (;;) {
        struct pollfd polls[JOBS_MAX];
        uint32_t jobs[JOBS_MAX];
        nfds_t count = 0;
        for (uint32_t j = 0; j < sweep->request->jobs; j++) {
            if (sweep->workers[j].pid) {
                polls[count] = (struct pollfd){.fd = sweep->workers[j].pipe, .events = POLLIN};
                jobs[count++] = j;
            }
        }
        if (count == 0) {
            return;
        }
        if (interrupted() || sweep->result->gave_up) {
            stop_workers(sweep);
        }
        const int ready = poll(polls, count, 100);
        for (nfds_t i = 0; ready > 0 && i < count; i++) {
            if (polls[i].revents) {
                receive(sweep, jobs[i]);
            }
        }
        if (sweep->request->progress) {
            sweep->request->progress(sweep->request->context, sweep->result->seeds_done,
                                     sweep->result->finding_count);
        }
    }
}

static int by_seed(const void *a, const void *b)
{
    const uint64_t x = (*(const struct sweep_outcome *const *)a)->seed;
    const uint64_t y = (*(const struct sweep_outcome *const *)b)->seed;
    return x < y ? -1 : x > y;
}

/* Runs with a finding may have ended before their faults. */
static void find_gaps(struct sweep *sweep, uint64_t count)
{
    struct sweep_result *result = sweep->result;
    const bool stopped = result->interrupted || atomic_load(&sweep->board->stop);
    const uint64_t lost = sweep->died + (stopped ? 0 : count - result->seeds_done);
    if (lost > 0) {
        gaps_add(&result->gaps, GAP_WORKER_DIED,
                 "%" PRIu64 " of %" PRIu64 " seeds, because a worker process died", lost, count);
    }
    if (sweep->judged > 0 && result->others_unmet == 0) {
        evidence_gaps(sweep->request->scenario, sweep->evidence, true, &result->gaps);
    }
}

static void conclude(struct sweep *sweep)
{
    struct sweep_result *result = sweep->result;
    const struct sim_plan *plan = &sweep->request->scenario->plan;
    const uint64_t count = sweep->request->last_seed - sweep->request->first_seed + 1;
    for (uint64_t i = 0; i < count; i++) {
        result->hash = sim_trace_fold(result->hash, sweep->hashes[i]);
    }
    if (result->finding_count > 0) {
        qsort(result->findings, result->finding_count, sizeof *result->findings, by_seed);
    }
    for (uint32_t i = 0; i < plan->check_count; i++) {
        if (plan->checks[i].expected == SIM_EXPECT_SOMETIMES && result->checks[i].violated == 0) {
            result->verdicts_met = false;
        }
    }
    result->interrupted = interrupted() || (result->gave_up && result->seeds_done < count);
    for (uint32_t i = 0; i < sweep->request->scenario->over_seeds_count; i++) {
        result->verdicts_met &= tally_judge(result->over_seeds, i).met;
    }
    for (uint32_t j = 0; j < sweep->request->jobs; j++) {
        departures_add(&result->departures, &sweep->board->departures[j]);
    }
    find_gaps(sweep, count);
    result->met = result->verdicts_met && !result->gaps.inconclusive;
}

static void release(struct sweep *sweep)
{
    for (uint32_t j = 0; j < sweep->request->jobs; j++) {
        free(sweep->workers[j].outcome);
    }
    if (sweep->board != MAP_FAILED) {
        (void)munmap(sweep->board, sizeof *sweep->board);
    }
    free(sweep->hashes);
    free(sweep->evidence);
}

void sweep_print_limits(const struct sweep_result *result, const char *before, void *stream)
{
    if (result->limited > 0) {
        (void)fprintf(stream,
                      "%s%" PRIu64 " of %" PRIu64 " seed%s reached a limit. In seed %" PRIu64
                      ", %s\n",
                      before, result->limited, result->seeds_done, SIM_PLURAL(result->seeds_done),
                      result->limited_seed, result->limit_detail);
    }
}

void sweep_result_release(struct sweep_result *result)
{
    for (size_t i = 0; i < result->finding_count; i++) {
        free(result->findings[i]);
    }
    free(result->findings);
    free(result->checks);
    free(result->over_seeds);
    *result = (struct sweep_result){.met = false};
}

enum sim_status sweep_run(const struct sweep_request *request, struct sweep_result *result)
{
    struct sweep sweep = {.request = request, .result = result};
    const uint64_t count = request->last_seed - request->first_seed + 1;
    assert(request->jobs > 0 && request->jobs <= JOBS_MAX);
    *result = (struct sweep_result){.verdicts_met = true};
    sweep.evidence = malloc(evidence_bytes(&request->scenario->plan));
    sweep.hashes = calloc(count, sizeof *sweep.hashes);
    sweep.board =
        mmap(NULL, sizeof *sweep.board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    bool good = sweep.hashes && sweep.evidence && sweep.board != MAP_FAILED;
    result->checks = calloc(request->scenario->plan.check_count + 1, sizeof *result->checks);
    for (uint32_t j = 0; j < request->jobs; j++) {
        sweep.workers[j].outcome = outcome_new(request, 0);
        good = good && sweep.workers[j].outcome;
    }
    result->over_seeds = tally_new(request->scenario, count);
    if (!good || !result->checks || !result->over_seeds) {
        release(&sweep);
        sweep_result_release(result);
        return SIM_ENOMEM;
    }
    uint32_t started = 0;
    for (uint32_t j = 0; j < request->jobs && j < count; j++) {
        started += start_worker(&sweep, j);
    }
    result->failed = started == 0;
    collect(&sweep);
    conclude(&sweep);
    release(&sweep);
    return SIM_OK;
}
