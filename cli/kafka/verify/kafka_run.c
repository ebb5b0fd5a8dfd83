/* One run of real Kafka. Its nodes' lines that begin with "@ " are events; all others are Kafka's.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/kafka/verify/tally.h"
#include "reports/base/errors.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/run/progress.h"

#define STEP_NS (20 * SIM_MS)
#define COMPLAINT_BYTES 240

struct listener {
    const struct verify *v;
    struct verify_run *run;
    struct verify_tally *tally;
    FILE *log;
    char (*complaints)[COMPLAINT_BYTES]; /* By node: its last line that names an exception. */
    bool *followed;                      /* By fault: an operator has carried out its order. */
    bool created;                        /* The topics are. */
    bool failed;
    uint32_t reporting; /* Brokers that have started after the end, */
    uint32_t reported;  /* and that have reported their logs. */
};

static void take_exit(struct listener *l, uint64_t time_ns, uint32_t node)
{
    const struct sim_plan_node *own = &l->v->plan->nodes[node];
    char at[32];
    (void)sim_measure_text(time_ns, SIM_UNIT_NS, at);
    progress_end();
    if (l->created && time_ns < l->v->plan->duration_ns && verify_role(own) <= VERIFY_BROKER) {
        errors_note("in Kafka, %s ends by itself at %s: %s", own->name, at, l->complaints[node]);
        gaps_add(&l->run->gaps, GAP_WORKER_DIED, "%s ended by itself in seed %" PRIu64, own->name,
                 l->v->seed);
        verify_tally_down(l->tally, time_ns, node);
    } else if (!l->failed) {
        errors_add("in Kafka, %s ends at %s: %s", own->name, at, l->complaints[node]);
        l->failed = true;
    }
}

/* `line` is an order's time in ns, and its words. */
static void take_followed(struct listener *l, const char *line)
{
    const struct sim_plan *plan = l->v->plan;
    char *words, order[96];
    const uint64_t at_ns = strtoull(line, &words, 10);
    for (uint32_t i = 0; *words && i < plan->fault_count; i++) {
        verify_order(plan, &plan->faults[i], order, sizeof order);
        l->followed[i] |= plan->faults[i].at_ns == at_ns && strcmp(order, words + 1) == 0;
    }
}

/* A producer changes its throughput by itself, which the model's run judges. */
static void note_unfollowed(struct listener *l)
{
    const struct sim_plan *plan = l->v->plan;
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        char at[32], order[96];
        verify_order(plan, &plan->faults[i], order, sizeof order);
        if (order[0] && strncmp(order, "throughput", 10) != 0 && !l->followed[i]) {
            gaps_add(&l->run->gaps, GAP_NO_EFFECT,
                     "the order \"%s\" at %s never took effect, because no server carried it out",
                     order, sim_measure_text(plan->faults[i].at_ns, SIM_UNIT_NS, at));
        }
    }
}

static void take_line(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                      const char *line)
{
    struct listener *l = context;
    const char *name = l->v->plan->nodes[node].name;
    if (l->log) {
        (void)fprintf(l->log, "%" PRIu64 ".%06" PRIu64 " %s %s\n", time_ns / SIM_S,
                      time_ns % SIM_S / 1000, name, line);
    }
    if (strncmp(line, "@ ", 2) != 0) {
        if (line[0] != '\t' && (strstr(line, "Exception: ") || strstr(line, "Error: "))) {
            (void)snprintf(l->complaints[node], COMPLAINT_BYTES, "%s", line);
        }
    } else if (strcmp(line, "@ created") == 0) {
        l->created = true;
    } else if (strcmp(line, "@ reported") == 0) {
        l->reported += l->v->plan->nodes[node].group == l->v->brokers;
    } else if (strncmp(line, "@ followed ", 11) == 0) {
        take_followed(l, line + 11);
    } else if (strncmp(line, "@ exited ", 9) == 0) {
        take_exit(l, time_ns, node);
    } else if (!verify_tally_event(l->tally, time_ns, node, line + 2) && !l->failed) {
        progress_end();
        errors_add("in Kafka, %s cannot go on: %s", name,
                   line + (strncmp(line, "@ cannot ", 9) == 0 ? 9 : 0));
        l->failed = true;
    }
}

static void take_record(void *context, const struct sim_record *record)
{
    struct listener *l = context;
    if (record->kind != SIM_REC_BOOT) {
        verify_tally_down(l->tally, record->time_ns, record->node);
    } else if (record->time_ns >= l->v->plan->duration_ns) {
        l->reporting += l->v->plan->nodes[record->node].group == l->v->brokers;
    }
}

/* A terminal gets a bar, and a file a line for each quarter. */
static void show_progress(const struct verify *v, uint64_t now_ns)
{
    const uint64_t all_ns = v->plan->duration_ns;
    if (now_ns > all_ns) {
        return;
    }
    if (progress_is_due()) {
        progress_show("Kafka %s, seed %" PRIu64 " %s %" PRIu64 " of %" PRIu64 " s", v->version,
                      v->seed, progress_bar(now_ns, all_ns).text, now_ns / SIM_S, all_ns / SIM_S);
    } else if (!isatty(STDERR_FILENO) && now_ns * 4 / all_ns > (now_ns - STEP_NS) * 4 / all_ns) {
        errors_note("Kafka %s, seed %" PRIu64 ": %" PRIu64 " of %" PRIu64 " s", v->version, v->seed,
                    now_ns / SIM_S, all_ns / SIM_S);
    }
}

static bool play(const struct verify *v, const struct sim_plan *real, FILE *log,
                 struct verify_run *run)
{
    struct listener l = {v,
                         run,
                         verify_tally_new(v, run),
                         log,
                         cluster_alloc(real->node_count, sizeof *l.complaints),
                         cluster_alloc(v->plan->fault_count, sizeof *l.followed),
                         .created = v->topic_count == 0};
    const struct sim_sink sink = {.context = &l,
                                  .kinds = 1U << SIM_REC_BOOT | 1U << SIM_REC_CRASH |
                                           1U << SIM_REC_LEAVE,
                                  .record = take_record,
                                  .log = take_line};
    struct runner runner = {0};
    struct sim_world *world = NULL;
    enum runner_end end = RUNNER_IMPOSSIBLE;
    if (runner_init(&runner, real)) {
        runner.stop = &interrupt_signal;
        end = runner_begin(&runner, real, v->seed, &sink, &world);
    }
    bool complete = false;
    for (uint64_t until_ns = STEP_NS; end == RUNNER_UNTIL && !complete && !l.failed;
         until_ns += STEP_NS) {
        end = runner_go(&runner, world, until_ns);
        if (until_ns >= v->plan->duration_ns && until_ns - STEP_NS < v->plan->duration_ns) {
            struct sim_plan played = *real;
            played.fault_count -= VERIFY_ENDINGS;
            verify_note_misses(run, &played, world);
            note_unfollowed(&l);
        }
        complete = until_ns > v->plan->duration_ns + 1 && l.reported == l.reporting;
        show_progress(v, until_ns);
    }
    progress_end();
    if (!complete && !l.failed && !interrupted()) {
        errors_add("Kafka's run did not end: %s",
                   runner.problem[0] ? runner.problem : "a broker did not report its logs");
    } else if (complete && !l.failed && !l.created) {
        l.failed = true;
        errors_add("Kafka did not create the topics; it needs all servers for the first 5 s");
    }
    runner_release(&runner);
    verify_tally_finish(l.tally);
    free(l.complaints);
    free(l.followed);
    return complete && !l.failed;
}

bool verify_run_kafka(const struct verify *v, FILE *log, struct verify_run *run)
{
    struct sim_plan real = {0};
    const bool good = verify_translate(v, &real) && play(v, &real, log, run);
    sim_plan_release(&real);
    verify_situation(v, run);
    return good;
}
