/* `fallacy kafka plan`: the steps of a runbook as given, and in a better order. */
#include "cli/kafka/plan/change.h"

#include <inttypes.h>
#include <stdlib.h>

#include "scenarios/src/values/units.h"
#include "sim/base/text.h"

struct report {
    struct cluster state;              /* Predicted, to see which replicas are destroyed. */
    bool *gone;                        /* Room for a mark for each partition. */
    struct cluster_findings *findings; /* They are added to. */
    const struct runbook_load *load;
    struct change_cost cost; /* Of the step, if it moves replicas. */
    bool all;
    bool lost;  /* The last table has lost records. */
    bool worse; /* A simulated step has left a partition worse than at first. */
};

static uint32_t count_of(const struct cluster *c, const bool *marked)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        count += marked[i];
    }
    return count;
}

static bool is_worse(const struct cluster *c, const struct runbook_result *result)
{
    bool worse = false;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        worse |= (result->offline[i] && c->partitions[i].initial < CLUSTER_OFFLINE) ||
                 (result->refusing[i] && c->partitions[i].initial < CLUSTER_REFUSES);
    }
    return worse;
}

static const char *possible_causes(enum cluster_action action)
{
    switch (action) {
    case CLUSTER_DESTROY:
        return "the replicas that had them are destroyed, or one that lacks them is elected";
    case CLUSTER_RETURN:
        return "the earlier power cut took them from the page cache, or a replica that lacks them "
               "is elected";
    case CLUSTER_REPLACE:
        return "a replica that is empty or lacks them is elected, and the others copy it";
    default:
        return "a replica that lacks them wins an unclean election";
    }
}

static void print_fragile(const struct cluster *c, const struct runbook *runbook, bool all)
{
    kafka_set stopped = 0;
    for (uint32_t i = 0; i < runbook->count; i++) {
        stopped |= runbook->steps[i].action < CLUSTER_RETURN ? runbook->steps[i].brokers : 0;
    }
    bool *fragile = cluster_alloc(c->partition_count, sizeof *fragile);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        fragile[i] = !cluster_has_spare(c, i) && (c->partitions[i].info.isr & stopped);
    }
    cluster_print_names(c, "no spare in-sync replica even before the first step", fragile, all);
    free(fragile);
}

static void print_stopped(const struct cluster *c, bool all)
{
    bool *stopped = cluster_alloc(c->partition_count, sizeof *stopped);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        stopped[i] = c->partitions[i].initial != CLUSTER_SERVES;
    }
    cluster_print_names(
        c, "already unavailable; these count in an outage only if a step makes them worse", stopped,
        all);
    free(stopped);
}

/* `uncounted`: records that are older than the load are lost, too. */
static void print_row(const struct cluster *c, const struct runbook_step *step,
                      const struct runbook_result *result, bool uncounted)
{
    char lost[32] = "unknown";
    if (result->lost > 0 || !uncounted) {
        (void)snprintf(lost, sizeof lost, "%" PRIu64 "%s", result->lost, uncounted ? "+" : "");
    }
    printf("%-28s%10u %10u %13s %7.1f s%s\n", step->text, count_of(c, result->offline),
           count_of(c, result->refusing), lost, (double)result->outage_ns / SIM_S,
           result->outage_lasts ? " and still ongoing" : "");
}

/* Why a step without a change does nothing; NULL if it does something. */
static const char *idle_because(const struct cluster *c, const struct runbook_step *step,
                                kafka_set concerned)
{
    return concerned || !step->brokers ? NULL
           : step->brokers & c->destroyed
               ? "these brokers are destroyed; `replace` starts them empty"
           : step->brokers & c->down ? "these brokers are down"
                                     : "these brokers are up";
}

static void print_skipped(const struct cluster *c, const struct runbook_step *step,
                          kafka_set concerned)
{
    if (idle_because(c, step, concerned)) {
        printf("    changes nothing: %s\n", idle_because(c, step, concerned));
    } else if (step->action == CLUSTER_ROLL && concerned != step->brokers) {
        printf("    skips brokers that are down, and does not start them: %s\n",
               cluster_list_ids(c, step->brokers & ~concerned, " ").text);
    }
}

static void assume(struct report *r, bool applies, const char *what, uint64_t value,
                   enum units_class unit, const char *option)
{
    char *text = r->findings->assumptions;
    if (applies && !strstr(text, what)) {
        sim_append(text, sizeof r->findings->assumptions, "%s is assumed to be %s; %s.\n", what,
                   units_format(value, unit).text, option);
    }
}

static void find_cost(struct report *r, const struct change *change, const struct cluster *before)
{
    const struct runbook_load *load = r->load;
    change_cost_init(&r->cost, change, before, &r->state, load);
    r->findings->unfinished |= !r->cost.finishes;
    assume(r, r->cost.guesses_sizes && !load->knows_usual_bytes,
           load->sizes ? "The size of a partition that --log-dirs lacks"
                       : "The size of a partition",
           load->usual_bytes, UNITS_SIZE,
           "--log-dirs takes the output of `kafka-log-dirs.sh --describe`, and --partition-size "
           "one size for all");
    assume(r, r->cost.bytes > 0 && !load->knows_record_bytes, "The size of a new record",
           load->record_bytes, UNITS_SIZE, "set it with --record-size");
    assume(r, r->cost.bytes > 0 && !load->knows_rate, "The number of new records a second",
           load->rate, UNITS_COUNT, "set it with --rate");
    /* A throttle near the assumed bandwidth may be above the real one. */
    assume(r,
           r->cost.bytes > 0 && r->cost.slowest.limit > load->bandwidth / 2 &&
               !load->knows_bandwidth,
           "The speed of a broker's network and disk", load->bandwidth, UNITS_RATE,
           "set it with --bandwidth");
}

static bool moves(const struct runbook_step *step)
{
    return step->change && step->change->move_count > 0;
}

/* Why the action of a step, or a part of it, tests nothing; NULL if it does. Brokers that earlier
 * steps have drained count as used, because stopping them tests the drain. */
static const char *untested_because(const struct cluster *first, const struct cluster *before,
                                    const struct runbook_step *step)
{
    const kafka_set concerned = cluster_concerned(before, step->action, step->brokers);
    if (!concerned) {
        return idle_because(before, step, concerned);
    }
    if (step->action == CLUSTER_ROLL && concerned != step->brokers) {
        return "it skips brokers that are down";
    }
    const kafka_set used = ~(cluster_unused(first) & cluster_unused(before));
    return step->action < CLUSTER_RETURN && !(concerned & used)
               ? "no partition has a replica on these brokers"
               : NULL;
}

void runbook_find_gaps(const struct runbook *runbook, const struct cluster *c,
                       const struct runbook_load *load, struct gaps *gaps)
{
    struct cluster state = cluster_fork(c);
    for (const struct runbook_step *step = runbook->steps; step < runbook->steps + runbook->count;
         step++) {
        struct cluster before = cluster_fork(&state);
        struct change_cost cost = {.finishes = true};
        (void)runbook_apply(&state, step);
        if (moves(step)) {
            change_cost_init(&cost, step->change, &before, &state, load);
        }
        const char *reason = step->change && step->change->no_effect ? step->change->no_effect
                             : !cost.finishes                        ? "its move does not finish"
                                              : untested_because(c, &before, step);
        if (reason) {
            gaps_add(gaps, GAP_NO_EFFECT, "step %d, `%s`, because %s",
                     (int)(step - runbook->steps) + 1, step->text, reason);
        }
        change_cost_release(&cost);
        free(before.partitions);
    }
    free(state.partitions);
}

/* Predict a step. Marks in `gone` the partitions that lose records although the run counted none,
 * because the load did not reach them. */
static struct cluster_harm predict_step(struct report *r, const struct runbook_step *step,
                                        const struct runbook_result *result)
{
    struct cluster *c = &r->state;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        r->gone[i] =
            c->partitions[i].complete && !result->lossy[i] &&
            (step->action == CLUSTER_DESTROY || c->partitions[i].initial != CLUSTER_SERVES);
    }
    struct cluster before = cluster_fork(c);
    const struct cluster_harm harm = runbook_apply(c, step);
    if (moves(step)) {
        change_cost_release(&r->cost);
        find_cost(r, step->change, &before);
    }
    free(before.partitions);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        r->gone[i] &= !c->partitions[i].complete;
    }
    return harm;
}

static void add_step(const struct report *r, const struct runbook_step *step,
                     const struct runbook_result *result, bool no_quorum)
{
    const struct cluster *c = &r->state;
    cJSON *item = result_json_row(cJSON_GetObjectItem(r->findings->json, "steps"));
    cJSON_AddStringToObject(item, "step", step->text);
    cluster_add_names(item, "no_leader", c, result->offline);
    cluster_add_names(item, "no_writes", c, result->refusing);
    cluster_add_names(item, "losing_records", c, result->lossy);
    cluster_add_names(item, "losing_older_records", c, r->gone);
    cJSON_AddBoolToObject(item, "no_quorum", no_quorum);
    cJSON_AddNumberToObject(item, "records_lost", (double)result->lost);
    cJSON_AddNumberToObject(item, "outage_ns", (double)result->outage_ns);
    cJSON_AddBoolToObject(item, "outage_ongoing", result->outage_lasts);
    cJSON_AddStringToObject(item, "notes", step->change ? step->change->notes : "");
    if (moves(step)) {
        cJSON_AddItemToObject(item, "move", change_cost_json(&r->cost, step->change, c));
    }
}

static void print_step(void *context, const struct runbook_step *step,
                       const struct runbook_result *result)
{
    struct report *r = context;
    struct cluster *c = &r->state;
    const kafka_set concerned = cluster_concerned(c, step->action, step->brokers);
    const struct cluster_harm harm = predict_step(r, step, result);
    if (step->change && !strstr(r->findings->assumptions, step->change->assumptions)) {
        SIM_APPEND(r->findings->assumptions, "%s", step->change->assumptions);
    }
    r->findings->loss |= result->lost > 0 || harm.lossy > 0;
    r->findings->outage |= is_worse(c, result) || harm.no_quorum;
    if (r->findings->json) {
        add_step(r, step, result, harm.no_quorum);
        return;
    }
    print_row(c, step, result, count_of(c, r->gone) > 0);
    if (moves(step)) {
        change_cost_print(&r->cost, c, r->all);
    }
    cluster_print_lines("", "    ", step->change ? step->change->notes : NULL);
    print_skipped(c, step, concerned);
    cluster_print_names(c,
                        step->action == CLUSTER_DESTROY
                            ? "the last complete replica is destroyed"
                            : "a replica that lacks older records is elected",
                        r->gone, r->all);
    if (harm.no_quorum) {
        puts(CLUSTER_NO_QUORUM);
    }
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const kafka_set replicas = kafka_partition_replicas(&c->partitions[i].info);
        r->gone[i] = (replicas & concerned) && !(replicas & ~c->destroyed);
    }
    cluster_print_names(c, "no leader", result->offline, r->all);
    cluster_print_names(c, "no writes", result->refusing, r->all);
    cluster_print_names(c, "records lost", result->lossy, r->all);
    if (result->lost > 0) {
        printf("        possible causes: %s\n", possible_causes(step->action));
    }
    cluster_print_names(c, "every replica destroyed, with all older records", r->gone, r->all);
    r->worse |= is_worse(c, result);
    r->lost |= result->lost > 0;
    (void)fflush(stdout);
}

static bool print_table(const struct runbook *runbook, struct cluster *c, struct report *r)
{
    r->state = cluster_fork(c);
    r->gone = cluster_alloc(c->partition_count, sizeof *r->gone);
    if (!r->findings->json) {
        printf("%-28s%10s %10s %13s %9s\n", "step", "no leader", "no writes", "records lost",
               "outage");
    }
    const bool good = runbook_rehearse(runbook, c, r->load->rate, print_step, r);
    free(r->state.partitions);
    free(r->gone);
    change_cost_release(&r->cost);
    return good;
}

bool runbook_plan(const struct runbook *runbook, struct cluster *c, const struct runbook_load *load,
                  bool all, struct cluster_findings *findings)
{
    struct report report = {.findings = findings, .load = load, .all = all};
    if (findings->json) {
        cJSON_AddArrayToObject(findings->json, "steps");
        return print_table(runbook, c, &report);
    }
    const uint64_t given = runbook_harm(runbook, c);
    printf("The load is %" PRIu64
           " records a second with acks=all, from a minute before the first step on.\n",
           load->rate);
    printf("The results come from one run, with seed %" PRIu64 "; --set seed=N gives another.\n",
           c->scenario->plan.seed);
    printf("Each row counts the partitions that have no leader, or refuse writes, when its step is "
           "over.\n"
           "Its outage is the longest time that a record waited to be written.\n");
    print_stopped(c, all);
    printf("\n");
    if (!print_table(runbook, c, &report)) {
        return false;
    }
    struct cluster_findings of_other_orders = {0};
    report.findings = &of_other_orders;
    if (given == 0 && report.worse) {
        printf(
            "\nThe election rules alone do not predict this harm, so no other order is tried.\n");
        return true;
    }
    if (given == 0 && findings->gaps.count > 0 && !report.lost) {
        printf("\nThe rehearsal found no harm, but it is no all-clear: see above what was not "
               "tested.\n");
        return true;
    }
    if (given == 0) {
        printf("\nApart from brief failovers, no step leaves a partition worse than it is now%s.\n",
               report.lost ? ", but records are lost" : "");
        return true;
    }
    struct runbook reordered = *runbook;
    const bool exhaustive = runbook_reorder(&reordered, c);
    const uint64_t least = runbook_harm(&reordered, c);
    if (least == 0) {
        printf("\nThis order avoids the harm%s:\n",
               findings->gaps.count ? ", apart from what was not tested" : "");
        return print_table(&reordered, c, &report);
    }
    printf(exhaustive
               ? "\nNo order of these steps avoids the harm.\n"
               : "\nNo order was found that avoids the harm; there are too many to try all.\n");
    print_fragile(c, runbook, all);
    struct runbook replacing;
    if (runbook_replace_at_once(&replacing, runbook, c)) {
        (void)runbook_reorder(&replacing, c);
        if (runbook_harm(&replacing, c) < least) {
            printf("It helps to replace each broker before the next is destroyed:\n");
            return print_table(&replacing, c, &report);
        }
    }
    if (least < given) {
        printf("This order does less harm:\n");
        return print_table(&reordered, c, &report);
    }
    return true;
}
