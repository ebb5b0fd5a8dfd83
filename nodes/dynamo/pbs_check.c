/* The figures of the PBS experiment.
 *
 * `consistent` counts the values that reads really returned. For t-visibility, each trial yields
 * the earliest start at which its read would have returned the write: the real start, moved by the
 * smallest lead of the get over the put at a replica of the read's quorum. One run thus measures
 * all t. The verdict demands that both agree in every trial. */
#include "nodes/dynamo/pbs.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"
#include "sim/plan/measures.h"

enum series { READ_LATENCY, WRITE_LATENCY, VISIBILITY, SERIES_COUNT };
enum figure { TRIALS, CONSISTENT, QUANTILES };
static const uint32_t quantiles_ppm[] = {500000, 990000, 999000};

static const struct sim_figure figures[] = {
    {"trials", "Trials in which the write and the read reached their quorums."},
    {"consistent", "Share of the trials whose read returned the write.", .is_share = true},
    {"get_p50", "Median latency of the probes' reads.", true},
    {"get_p99", "p99 latency of the probes' reads.", true},
    {"get_p999", "p99.9 latency of the probes' reads.", true},
    {"put_p50", "Median latency of the probes' writes.", true},
    {"put_p99", "p99 latency of the probes' writes.", true},
    {"put_p999", "p99.9 latency of the probes' writes.", true},
    {"t_visibility_p50", "Time after a write's acknowledgement at which 50 % of reads see it.",
     true},
    {"t_visibility_p99", "Time after a write's acknowledgement at which 99 % of reads see it.",
     true},
    {"t_visibility_p999", "Time after a write's acknowledgement at which 99.9 % of reads see it.",
     true},
};

struct experiment {
    uint64_t step_ns[PBS_TELL_COUNT];        /* Of the current trial. */
    uint64_t arrived_ns[2][STORE_NODES_MAX]; /* By enum dynamo_tell and replica. */
    uint32_t quorum;                         /* Of its read; 0: not reached. */
    bool fresh;
    size_t count;
    uint64_t fresh_count;
    uint64_t *samples[SERIES_COUNT];
};

static void end_trial(struct experiment *e, struct sim_checker *checker)
{
    const size_t wanted = (size_t)sim_checker_setting(checker, PBS_TRIALS);
    int64_t lead_ns = INT64_MAX;
    for (uint32_t quorum = e->quorum; quorum; quorum &= quorum - 1) {
        const int i = __builtin_ctz(quorum);
        const int64_t own_ns =
            (int64_t)(e->arrived_ns[DYNAMO_PUT_ARRIVED][i] - e->arrived_ns[DYNAMO_GET_ARRIVED][i]);
        lead_ns = own_ns < lead_ns ? own_ns : lead_ns;
    }
    sim_checker_exercise(checker);
    if (lead_ns != 0 && e->fresh != (lead_ns < 0)) {
        sim_checker_violate(checker, SIM_NOBODY,
                            "the read of trial %zu is %s, which contradicts the order in which its "
                            "messages arrived",
                            e->count + 1, e->fresh ? "fresh" : "stale");
    }
    const int64_t visible_ns =
        (int64_t)(e->step_ns[PBS_READING] - e->step_ns[PBS_WRITTEN]) + lead_ns;
    const uint64_t values[SERIES_COUNT] = {e->step_ns[PBS_READ] - e->step_ns[PBS_READING],
                                           e->step_ns[PBS_WRITTEN] - e->step_ns[PBS_WRITING],
                                           visible_ns > 0 ? (uint64_t)visible_ns : 0};
    for (uint32_t i = 0; i < SERIES_COUNT; i++) {
        if (!e->samples[i]) {
            e->samples[i] = sim_checker_alloc(checker, wanted * sizeof(uint64_t));
        }
        if (!e->samples[i] || e->count == wanted) {
            return;
        }
        e->samples[i][e->count] = values[i];
    }
    e->count++;
    e->fresh_count += e->fresh;
}

/* Show the write or read that has just returned on the page. */
static void mark(const struct experiment *e, struct sim_checker *checker, const struct sim_told *t)
{
    const bool reads = t->tell == PBS_READ;
    const uint64_t begin_ns = e->step_ns[reads ? PBS_READING : PBS_WRITING];
    const struct sim_history_row row = {
        .operation = {.client = t->node, .function = reads ? SIM_READ : SIM_WRITE},
        .due_ns = begin_ns,
        .invoke_ns = begin_ns,
        .return_ns = e->step_ns[t->tell],
        .server = SIM_NOBODY,
        .attempts = 1,
        .outcome = SIM_OUTCOME_OK};
    const bool stale = reads && !e->fresh;
    sim_checker_mark_operation(checker, &row,
                               stale ? sim_max(1, begin_ns - e->step_ns[PBS_WRITTEN]) : 0);
}

static void told(void *state, struct sim_checker *checker, const struct sim_told *t)
{
    struct experiment *e = state;
    if (t->kind == &dynamo_kind && t->tell == DYNAMO_DISCARDED) {
        return;
    }
    if (t->kind == &dynamo_kind) {
        const uint32_t group = (uint32_t)sim_checker_setting(checker, PBS_REPLICAS);
        e->arrived_ns[t->tell][t->node - sim_checker_node_of(checker, group, 0)] =
            sim_checker_now_ns(checker);
        return;
    }
    e->step_ns[t->tell] = sim_checker_now_ns(checker);
    if (t->tell == PBS_WRITING) {
        e->quorum = 0;
        for (uint32_t i = 0; i < STORE_NODES_MAX; i++) {
            e->arrived_ns[DYNAMO_PUT_ARRIVED][i] = INT64_MAX; /* A lost put never arrives. */
        }
    } else if (t->tell == PBS_WRITTEN) {
        mark(e, checker, t);
    } else if (t->tell == PBS_READ) {
        e->quorum = (uint32_t)t->words[0];
        e->fresh = t->words[1];
        mark(e, checker, t);
    } else if (t->tell == PBS_ENDED && e->quorum) {
        end_trial(e, checker);
    }
}

/* An exact quantile by radix selection: a histogram's error would use up half of the tolerance
 * against the paper. */
static uint64_t quantile(const uint64_t *samples, size_t count, uint32_t ppm)
{
    size_t rank = (size_t)sim_muldiv64(count - 1, ppm, SIM_PPM);
    uint64_t prefix = 0;
    uint64_t bits = 1;
    for (size_t i = 0; i < count; i++) {
        bits |= samples[i];
    }
    for (int shift = (63 - __builtin_clzll(bits)) / 8 * 8; shift >= 0; shift -= 8) {
        size_t counts[256] = {0};
        for (size_t i = 0; i < count; i++) {
            counts[samples[i] >> shift & 255] += samples[i] >> shift >> 8 == prefix;
        }
        uint32_t digit = 0;
        while (rank >= counts[digit]) {
            rank -= counts[digit++];
        }
        prefix = prefix << 8 | digit;
    }
    return prefix;
}

static void finish(void *state, struct sim_checker *checker)
{
    const struct experiment *e = state;
    uint32_t figure = QUANTILES;
    if ((int64_t)e->count < sim_checker_setting(checker, PBS_TRIALS)) {
        sim_checker_violate(
            checker, SIM_NOBODY,
            "only %zu trials completed: the run is too short, or messages were lost", e->count);
    }
    sim_checker_figure(checker, TRIALS, e->count);
    sim_checker_figure(checker, CONSISTENT,
                       e->count ? e->fresh_count * SIM_PPM / e->count : SIM_UNMEASURED);
    for (uint32_t i = 0; i < SERIES_COUNT; i++) {
        for (size_t k = 0; k < sizeof quantiles_ppm / sizeof *quantiles_ppm; k++) {
            sim_checker_figure(checker, figure++,
                               e->count ? quantile(e->samples[i], e->count, quantiles_ppm[k])
                                        : SIM_UNMEASURED);
        }
    }
}

const struct sim_check_kind pbs_check = {
    .name = "wars_model",
    .summary = "All trials complete, and a read is stale if and only if it overtakes the write at "
               "every replica of its quorum.",
    .state_bytes = sizeof(struct experiment),
    .told = told,
    .finish = finish,
    .figures = figures,
    .figure_count = sizeof figures / sizeof *figures,
};
