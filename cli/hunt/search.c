#include "cli/hunt/search.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/hunt/tree.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"
#include "scenarios/src/run/runner.h"
#include "sim/base/gist.h"
#include "sim/base/text.h"

#define JOBS_MAX 256
#define CALM_RUNS 4
static_assert(sizeof(struct hunt_outcome) <= PIPE_BUF, "workers share a pipe");

/* Memory shared by all processes. */
struct board {
    atomic_uint_least64_t taken;
    atomic_uint_least64_t at[JOBS_MAX];       /* The seed of each worker, */
    atomic_uint_least64_t since_ns[JOBS_MAX]; /* and when it began. */
    atomic_bool busy[JOBS_MAX];               /* It is within that seed. */
    struct departures departures[JOBS_MAX];
    uint64_t judged[JOBS_MAX]; /* Its runs that have verdicts, */
    struct hunt_tally tally;
    uint8_t evidence[]; /* and their evidence: that of its last run, then that of all. */
};

static uint8_t *evidence_of(const struct hunt_search *s, struct board *board, uint32_t job)
{
    return board->evidence + 2 * (size_t)job * evidence_bytes(&s->system->stated.plan);
}

/* ---- One seed -------------------------------------------------------------------------------- */

struct watch {
    const struct sim_plan *plan;
    struct hunt_tally *tally;
};

static void note_sent(void *context, const struct sim_record *r)
{
    const struct watch *watch = context;
    const struct sim_plan_node *node = &watch->plan->nodes[r->node];
    if (node->kind && r->detail < SIM_MESSAGE_SHARED &&
        !watch->tally->sent[node->group][r->detail]) {
        watch->tally->sent[node->group][r->detail] = true;
    }
}

static void count_run(const struct sim_world *world, struct hunt_tally *tally,
                      struct hunt_outcome *o)
{
    const struct sim_plan *plan = sim_world_plan(world);
    struct sim_metrics metrics;
    sim_world_metrics(world, &metrics);
    bool asked = plan->workload_count > 0;
    for (uint32_t g = 0; g < plan->group_count; g++) {
        asked |= sim_plan_group_kind(plan, g)->generates_load;
    }
    o->asked = asked;
    o->served = metrics.operations_ok > 0;
    for (uint32_t kind = 0; kind < SIM_FAULT_KIND_COUNT; kind++) {
        tally->faults[kind] += metrics.faults_of_kind[kind] > 0;
    }
    for (const struct sim_plan_check *c = plan->checks; c < plan->checks + plan->check_count; c++) {
        if (c->check < HUNT_CHECKS_MAX) {
            tally->checks_on[c->group][c->check]++;
            tally->checks_tested[c->group][c->check] +=
                sim_world_check(world, c->group, c->check)->exercised > 0;
        }
    }
}

static void judge(const struct sim_world *world, struct hunt_outcome *o)
{
    const struct sim_plan_check *first = outcome_first_violated(world, "all");
    if (first) {
        o->end = HUNT_FOUND;
        o->failure = outcome_failure_of(world, first);
    } else if (sim_world_was_cut_short(world) || sim_world_limit(world) != SIM_LIMIT_NONE) {
        o->end = HUNT_CUT_SHORT;
        sim_world_stop_text(world, o->failure.detail);
    }
}

static bool ran_a_case(const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    for (const struct sim_plan_check *c = plan->checks; c < plan->checks + plan->check_count; c++) {
        if (strcmp(sim_check_info(plan, c->group, c->check).name, "tests_pass") == 0 &&
            sim_world_check(world, c->group, c->check)->exercised == 0) {
            return false;
        }
    }
    return true;
}

/* A test applies "accept" itself, so that its later cases count. Other failures are found here. */
static void apply_wishes(const cJSON *wishes, const struct sim_world *world,
                         struct hunt_tally *tally, struct hunt_outcome *o)
{
    bool accepted = strstr(sim_world_notes(world), "An accepted failure: ");
    bool struck = sim_world_swarm_struck(world);
    const cJSON *text;
    cJSON_ArrayForEach(text, tree_get(wishes, "accept"))
    {
        char wanted[SIM_DETAIL_MAX] = "";
        SIM_APPEND(wanted, "%s", text->valuestring);
        if (o->end == HUNT_FOUND &&
            (strstr(o->failure.detail, wanted) || sim_same_gist(o->failure.detail, wanted))) {
            o->end = HUNT_PASSED;
            accepted = true;
        }
    }
    for (uint32_t i = 0; i < sim_world_plan(world)->fault_count; i++) {
        struck |= sim_world_fault_miss(world, i) == SIM_STRUCK;
    }
    tally->accepted += accepted;
    tally->struck += struck;
    tally->survived += struck && !accepted && o->end == HUNT_PASSED && ran_a_case(world);
}

/* Without `evidence` to fill in, the run has no faults. */
static struct hunt_outcome run_seed(const struct hunt_system *system, struct runner *runner,
                                    struct hunt_tally *tally, uint64_t seed, uint8_t *evidence,
                                    struct departures *departures)
{
    const bool calm = !evidence;
    struct hunt_outcome o = {.seed = seed};
    struct scenario scenario;
    struct watch watch = {&scenario.plan, tally};
    const struct sim_sink sink = {&watch, 1u << SIM_REC_SEND, note_sent};
    struct sim_world *world;
    uint64_t wall_ns = 0;
    cJSON *tree = hunt_draw(system, seed, calm);
    if (!tree_load(&scenario, tree, system->stated.file)) {
        o.end = HUNT_REFUSED;
        SIM_APPEND(o.failure.detail, "%s: %s", scenario.error_count ? scenario.errors->path : "$",
                   scenario.error_count ? scenario.errors->message : "out of memory");
    } else if (runner_run(runner, &scenario.plan, seed, &sink, &world, &wall_ns) ==
                   RUNNER_IMPOSSIBLE &&
               !runner->world) {
        o.end = HUNT_CUT_SHORT;
        memcpy(o.failure.detail, runner->problem, sizeof o.failure.detail);
    } else {
        count_run(world, tally, &o);
        judge(world, &o);
        o.hung = runner->hung;
        if (system->wishes) {
            apply_wishes(system->wishes, world, tally, &o);
        }
        if (evidence) {
            departures_add_run(departures, world);
            evidence_of_run(&system->stated.plan, world, evidence);
        }
    }
    runner_forget(runner);
    scenario_release(&scenario);
    cJSON_Delete(tree);
    return o;
}

bool hunt_system_works(const struct hunt_system *system)
{
    static struct hunt_tally unused;
    const char *file = system->stated.file;
    struct hunt_outcome o = {.end = HUNT_PASSED};
    struct runner runner;
    if (!runner_init(&runner, &system->stated.plan)) {
        return errors_in(file, 0, "%s", runner.problem);
    }
    runner.stop = &interrupt_signal;
    const bool slow = !sim_plan_takes_snapshots(&system->stated.plan);
    bool works = false;
    for (uint64_t seed = 1; seed <= (slow ? 1 : CALM_RUNS) && !works; seed++) {
        o = run_seed(system, &runner, &unused, seed, NULL, NULL);
        works = interrupt_signal ||
                (o.end == HUNT_FOUND && !o.failure.quotes && o.failure.verdict != SIM_STUCK) ||
                ((o.served || !o.asked) && o.end != HUNT_CUT_SHORT);
    }
    runner_release(&runner);
    if (works) {
        return true;
    }
    if (o.end == HUNT_REFUSED) {
        return errors_in(file, 0, "a drawn scenario contradicts this one: %s", o.failure.detail);
    }
    return errors_in(file, 0, "without any fault, the system %s%s%s",
                     o.failure.quotes || o.end == HUNT_CUT_SHORT ? "does not run"
                                                                 : "answers no operation",
                     o.failure.detail[0] ? ": " : "", o.failure.detail);
}

/* ---- In a worker ----------------------------------------------------------------------------- */

/* With that of the programs that the process has run. */
static uint64_t cpu_ns(void)
{
    const int who[] = {RUSAGE_SELF, RUSAGE_CHILDREN};
    uint64_t sum_ns = 0;
    for (size_t i = 0; i < 2; i++) {
        struct rusage used = {0};
        (void)getrusage(who[i], &used);
        sum_ns += (uint64_t)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * SIM_S +
                  (uint64_t)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) * SIM_US;
    }
    return sum_ns;
}

static _Noreturn void work(const struct hunt_search *s, struct board *board, uint32_t job, int out)
{
    struct runner runner;
    const struct sim_plan *plan = &s->system->stated.plan;
    uint8_t *evidence = evidence_of(s, board, job);
    uint64_t counted_ns = 0;
    if (!runner_init(&runner, plan)) {
        errors_note("a worker could not start: %s", runner.problem);
        _exit(EXIT_FAULT);
    }
    runner.hunted = "all";
    for (uint64_t i; (i = board->taken++) <= s->last_seed - s->first_seed;) {
        board->at[job] = s->first_seed + i;
        board->since_ns[job] = runner_wall_ns();
        board->busy[job] = true;
        struct hunt_outcome o = run_seed(s->system, &runner, &board->tally, s->first_seed + i,
                                         evidence, &board->departures[job]);
        board->busy[job] = false;
        if (o.end == HUNT_PASSED) {
            evidence_add(plan, evidence + evidence_bytes(plan), board->judged[job], evidence);
            board->judged[job]++;
        }
        const uint64_t used_ns = cpu_ns() - counted_ns;
        counted_ns += used_ns;
        o.cpu_ns = atomic_fetch_add(&board->tally.cpu_ns, used_ns) + used_ns;
        board->tally.seeds += o.end != HUNT_REFUSED;
        board->tally.ended += o.end == HUNT_PASSED || o.end == HUNT_FOUND;
        board->tally.served += o.served;
        if (o.end != HUNT_PASSED && write(out, &o, sizeof o) != (ssize_t)sizeof o) {
            break;
        }
    }
    runner_release(&runner);
    exit(0); /* Not _exit(): builds for coverage write their counters at exit. */
}

/* ---- In the parent --------------------------------------------------------------------------- */

static pid_t start_worker(const struct hunt_search *s, struct board *board, uint32_t job, int out)
{
    const pid_t parent = getpid();
    (void)fflush(NULL);
    const pid_t pid = fork();
    if (pid == 0) {
        interrupt_leave_to_parent(parent);
        work(s, board, job, out);
    }
    return pid > 0 ? pid : 0;
}

static bool arrived(struct hunt_search *s, const struct hunt_outcome *o)
{
    if (s->counts[o->end]++ == 0) {
        s->firsts[o->end] = *o;
    }
    struct hunt_cause *cause = s->causes;
    while (cause < s->causes + s->cause_count &&
           !outcome_same_failure(&cause->first.failure, &o->failure)) {
        cause++;
    }
    if (o->end != HUNT_FOUND || cause == s->causes + s->causes_max) {
        return true;
    }
    if (cause->count < HUNT_EXAMPLES_MAX) {
        cause->seeds[cause->count] = o->seed;
    }
    if (cause->count++ > 0) {
        return true;
    }
    cause->first = *o;
    s->cause_count++;
    return s->found(s->context, cause);
}

/* Take the outcomes that are in the pipe, after waiting a little for the first. */
static bool receive(struct hunt_search *s, int in, int wait_ms)
{
    struct pollfd ready = {.fd = in, .events = POLLIN};
    struct hunt_outcome o;
    for (int i = 0; i < 1000 && poll(&ready, 1, i ? 0 : wait_ms) > 0; i++) {
        if (read(in, &o, sizeof o) == (ssize_t)sizeof o && !arrived(s, &o)) {
            return false;
        }
    }
    return true;
}

/* Replace the workers that have died. Returns how many are left. */
static uint32_t tend(struct hunt_search *s, struct board *board, pid_t *workers, int out)
{
    uint32_t left = 0;
    for (uint32_t job = 0; job < s->jobs; job++) {
        int status = 0;
        const bool gone = workers[job] && waitpid(workers[job], &status, WNOHANG) == workers[job];
        workers[job] = gone ? 0 : workers[job];
        if (gone && (WIFSIGNALED(status) || board->busy[job])) {
            struct hunt_outcome o = {.end = HUNT_CUT_SHORT, .seed = board->at[job]};
            SIM_APPEND(o.failure.detail, "the worker process died: %s %d",
                       WIFSIGNALED(status) ? "signal" : "exit code",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
            gaps_add(&s->gaps, GAP_WORKER_DIED, "seed %" PRIu64 ", because %s", o.seed,
                     o.failure.detail);
            (void)arrived(s, &o);
            board->busy[job] = false;
            workers[job] = start_worker(s, board, job, out);
        }
        left += workers[job] != 0;
    }
    return left;
}

/* A seed that has taken most of the time may be in an endless loop. */
static void name_unfinished(struct hunt_search *s, const struct board *board, uint32_t job,
                            uint64_t begin_ns)
{
    const uint64_t now_ns = runner_wall_ns();
    const uint64_t took_ns = now_ns - board->since_ns[job];
    if (now_ns - begin_ns >= s->for_ns && took_ns > s->for_ns / 2) {
        struct hunt_outcome o = {.end = HUNT_CUT_SHORT, .seed = board->at[job]};
        SIM_APPEND(o.failure.detail,
                   "it was still running when the time was up; try a longer --for");
        (void)arrived(s, &o);
    }
}

static bool supervise(struct hunt_search *s, struct board *board, const int ends[2])
{
    pid_t workers[JOBS_MAX] = {0};
    const uint64_t begin_ns = runner_wall_ns();
    for (uint32_t job = 0; job < s->jobs; job++) {
        workers[job] = start_worker(s, board, job, ends[1]);
    }
    bool good = workers[0] || errors_add("could not start a worker process: %s", strerror(errno));
    for (uint64_t spent_ns = 0; good && spent_ns < s->for_ns && s->cause_count < s->causes_max &&
                                !interrupted() && tend(s, board, workers, ends[1]) > 0;
         spent_ns = runner_wall_ns() - begin_ns) {
        if (progress_is_due()) {
            progress_show("%s %" PRIu64 " seeds, %" PRIu32 " finding%s, %" PRIu64 " s left",
                          progress_bar(spent_ns / SIM_US, s->for_ns / SIM_US + 1).text,
                          (uint64_t)board->tally.seeds, s->cause_count, SIM_PLURAL(s->cause_count),
                          (s->for_ns - spent_ns) / SIM_S);
        }
        good = receive(s, ends[0], 20);
    }
    for (uint32_t job = 0; job < s->jobs; job++) {
        if (workers[job]) {
            (void)kill(workers[job], SIGKILL);
            while (waitpid(workers[job], NULL, 0) < 0 && errno == EINTR) {
            }
            name_unfinished(s, board, job, begin_ns);
        }
    }
    progress_end();
    return good && receive(s, ends[0], 0);
}

static void find_gaps_of_tests(struct hunt_search *s)
{
    const uint64_t accepted = s->tally.accepted;
    if (s->tally.struck == 0) {
        gaps_add(&s->gaps, GAP_NO_EFFECT, "no fault struck in any run");
    } else if (s->tally.survived == 0) {
        gaps_add(&s->gaps, GAP_NOTHING_TESTED, "the test passed in no run with a fault%s",
                 accepted ? "; its failures were accepted" : "");
    } else if (accepted > 0) {
        gaps_note(&s->gaps, true, GAP_NOTHING_TESTED,
                  "what follows an accepted failure, in %" PRIu64 " seed%s", accepted,
                  SIM_PLURAL(accepted));
    }
    if (s->counts[HUNT_CUT_SHORT] > s->tally.ended) {
        gaps_add(&s->gaps, GAP_NOTHING_TESTED, "most seeds were cut short");
    }
    if (s->system->traffic.last_ns == 0) {
        const bool is_alone = s->system->stated.plan.group_count == 1;
        gaps_note(&s->gaps, is_alone || s->system->traffic.count > 0, GAP_NOTHING_TESTED,
                  "the test exchanged no data with any service");
    }
}

/* A finding ends its run, and so leaves much untested for a reason that is no gap. */
static void find_gaps(struct hunt_search *s, struct board *board)
{
    const struct sim_plan *plan = &s->system->stated.plan;
    uint64_t runs = 0;
    for (uint32_t job = 0; job < s->jobs; job++) {
        departures_add(&s->departures, &board->departures[job]);
        if (board->judged[job] > 0) {
            evidence_add(plan, board->evidence, runs,
                         evidence_of(s, board, job) + evidence_bytes(plan));
            runs += board->judged[job];
        }
    }
    if (runs > 0 && s->cause_count == 0) {
        evidence_gaps(&s->system->stated, board->evidence, true, &s->gaps);
        if (s->system->wishes) {
            find_gaps_of_tests(s);
        }
    }
}

bool hunt_search_run(struct hunt_search *s)
{
    int ends[2];
    const size_t size_bytes =
        sizeof(struct board) + 2 * (size_t)s->jobs * evidence_bytes(&s->system->stated.plan);
    struct board *board =
        mmap(NULL, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (board == MAP_FAILED) {
        return errors_no_memory();
    }
    board->tally.cpu_ns = s->system->wishes ? cpu_ns() : 0; /* Of the run without faults. */
    bool good = false;
    if (pipe(ends) == 0) {
        good = supervise(s, board, ends);
        (void)close(ends[0]);
        (void)close(ends[1]);
    } else {
        errors_add("could not open a pipe: %s", strerror(errno));
    }
    memcpy(&s->tally, &board->tally, sizeof s->tally);
    find_gaps(s, board);
    (void)munmap(board, size_bytes);
    return good;
}
