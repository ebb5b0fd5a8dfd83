/* The properties of each clock, on every pair of events. Happened-before (Lamport 1978) is computed
 * without any clock: the past of an event is the set of events from which it can be reached. */
#include "nodes/clocks/clocks.h"
#include "sim/check/checker.h"

#include <inttypes.h>

struct event {
    struct event *next; /* In true time. */
    uint32_t index;     /* In that order. */
    uint32_t node;
    uint32_t place;
    uint64_t number;
    uint64_t true_ns;
    uint64_t offset; /* SIM_NEVER until it is appended. */
    struct clocks_stamps stamps;
    uint8_t past[]; /* A bit for each index. */
};

struct events {
    struct event *first;
    struct event *last;
};

/* ---- Happened-before ---- */

/* `a` must be earlier than `b` in true time, here and below. */
static bool happened_before(const struct event *a, const struct event *b)
{
    return b->past[a->index / 8] >> a->index % 8 & 1;
}

static struct event *find(const struct events *events, uint64_t place, uint64_t number)
{
    struct event *e = events->first;
    while (e && (e->place != place || e->number != number)) {
        e = e->next;
    }
    return e;
}

static void inherit(struct event *e, const struct event *cause)
{
    if (cause) {
        for (uint32_t i = 0; i <= cause->index / 8; i++) {
            e->past[i] |= cause->past[i];
        }
        e->past[cause->index / 8] |= (uint8_t)(1U << cause->index % 8);
    }
}

static void record(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct events *events = state;
    if (told->tell == CLOCKS_TELL_APPENDED) {
        struct event *e = find(events, told->words[0], told->words[1]);
        if (e) {
            e->offset = sim_min(e->offset, told->words[2]);
        }
        return;
    }
    const struct clocks *process = sim_checker_state(checker, told->node);
    const uint32_t index = events->last ? events->last->index + 1 : 0;
    struct event *e = sim_checker_alloc(checker, sizeof *e + index / 8 + 1);
    if (!e) {
        return;
    }
    *e = (struct event){.index = index,
                        .node = told->node,
                        .place = process->store.self,
                        .number = told->words[0],
                        .true_ns = sim_checker_now_ns(checker),
                        .offset = SIM_NEVER,
                        .stamps = process->stamps};
    inherit(e, find(events, e->place, e->number - 1));
    inherit(e, find(events, told->words[2], told->words[3]));
    *(events->last ? &events->last->next : &events->first) = e;
    events->last = e;
}

/* ---- Properties of pairs ---- */

enum judgement { NOT_APPLICABLE, RIGHT, WRONG };
typedef enum judgement (*judge_fn)(const struct event *a, const struct event *b);

struct tally {
    uint64_t judged;
    uint64_t wrong;
};

/* The first wrong pair becomes the violation, with `complaint` as its end. */
static struct tally judge_pairs(const struct events *events, struct sim_checker *checker,
                                judge_fn judge, const char *complaint)
{
    struct tally tally = {0};
    for (const struct event *b = events->first; b; b = b->next) {
        for (const struct event *a = events->first; a != b; a = a->next) {
            const enum judgement judgement = judge(a, b);
            if (judgement != NOT_APPLICABLE) {
                sim_checker_exercise(checker);
                tally.judged++;
            }
            if (judgement == WRONG && tally.wrong++ == 0) {
                sim_checker_violate(
                    checker, b->node, "event %" PRIu64 " of %s %s event %" PRIu64 " of %s, but %s",
                    a->number, sim_checker_name(checker, a->node),
                    happened_before(a, b) ? "happened before" : "is concurrent with", b->number,
                    sim_checker_name(checker, b->node), complaint);
            }
        }
    }
    return tally;
}

static enum judgement demand(bool premise, bool conclusion)
{
    return !premise ? NOT_APPLICABLE : conclusion ? RIGHT : WRONG;
}

static enum judgement by_wall_clock(const struct event *a, const struct event *b)
{
    return demand(happened_before(a, b), a->stamps.wall_ns <= b->stamps.wall_ns);
}

static enum judgement by_lamport(const struct event *a, const struct event *b)
{
    return demand(happened_before(a, b), a->stamps.lamport < b->stamps.lamport);
}

static enum judgement by_lamport_converse(const struct event *a, const struct event *b)
{
    return demand(!happened_before(a, b), a->stamps.lamport == b->stamps.lamport);
}

static enum judgement by_vector(const struct event *a, const struct event *b)
{
    const uint64_t *u = a->stamps.vector;
    const uint64_t *v = b->stamps.vector;
    return demand(true, vector_leq(u, v, STORE_NODES_MAX) == happened_before(a, b) &&
                            !vector_leq(v, u, STORE_NODES_MAX) && v[b->place] == b->number);
}

static enum judgement by_interval_tree(const struct event *a, const struct event *b)
{
    const uint32_t *u = a->stamps.tree.event;
    const uint32_t *v = b->stamps.tree.event;
    return demand(true, itc_leq(u, v) == happened_before(a, b) && !itc_leq(v, u));
}

static enum judgement by_hybrid(const struct event *a, const struct event *b)
{
    return demand(happened_before(a, b), hybrid_less(a->stamps.hybrid, b->stamps.hybrid));
}

static enum judgement by_offset(const struct event *a, const struct event *b)
{
    return demand(happened_before(a, b) && a->offset != SIM_NEVER && b->offset != SIM_NEVER,
                  a->offset < b->offset);
}

static void wall_clock_order(void *state, struct sim_checker *checker)
{
    sim_checker_figure(
        checker, 0,
        judge_pairs(state, checker, by_wall_clock, "its wall clock time is later").wrong);
}

static void lamport_order(void *state, struct sim_checker *checker)
{
    sim_checker_figure(
        checker, 0,
        judge_pairs(state, checker, by_lamport, "its Lamport time is not smaller").judged);
}

static void lamport_converse(void *state, struct sim_checker *checker)
{
    const struct tally tally =
        judge_pairs(state, checker, by_lamport_converse, "their Lamport times order them");
    sim_checker_figure(checker, 0, tally.judged);
    sim_checker_figure(checker, 1, tally.wrong);
}

static void vector_order(void *state, struct sim_checker *checker)
{
    (void)judge_pairs(state, checker, by_vector, "their vector clocks disagree");
}

static void interval_tree_order(void *state, struct sim_checker *checker)
{
    (void)judge_pairs(state, checker, by_interval_tree, "their interval tree clocks disagree");
}

static void hybrid_order(void *state, struct sim_checker *checker)
{
    (void)judge_pairs(state, checker, by_hybrid, "its hybrid time is not smaller");
}

static void offset_order(void *state, struct sim_checker *checker)
{
    sim_checker_figure(checker, 0,
                       judge_pairs(state, checker, by_offset, "its offset is not smaller").wrong);
}

/* ---- The bounds of hybrid clocks (Kulkarni et al. 2014, section 3.3) ---- */

struct bounds {
    uint64_t tick_ns;
    uint64_t skew_ns; /* Epsilon: the largest difference between the errors of two readings. */
    uint64_t processes;
    bool ticks; /* Physical time advanced between any two events of a process. */
};

static struct bounds measure_clocks(const struct events *events, struct sim_checker *checker)
{
    struct bounds b = {.tick_ns = (uint64_t)sim_checker_setting(checker, CLOCKS_RESOLUTION),
                       .processes = sim_checker_nodes(checker),
                       .ticks = true};
    uint64_t next_tick[STORE_NODES_MAX] = {0};
    int64_t lowest_ns = INT64_MAX;
    int64_t highest_ns = INT64_MIN;
    for (const struct event *e = events->first; e; e = e->next) {
        const int64_t error_ns = (int64_t)(e->stamps.wall_ns - e->true_ns);
        lowest_ns = error_ns < lowest_ns ? error_ns : lowest_ns;
        highest_ns = error_ns > highest_ns ? error_ns : highest_ns;
        b.skew_ns = (uint64_t)highest_ns - (uint64_t)lowest_ns;
        b.ticks &= e->stamps.wall_ns / b.tick_ns >= next_tick[e->place];
        next_tick[e->place] = e->stamps.wall_ns / b.tick_ns + 1;
    }
    return b;
}

/* NULL if the event keeps all bounds. */
static const char *broken_bound(const struct events *events, const struct bounds *b,
                                const struct event *e)
{
    const struct hybrid stamp = e->stamps.hybrid;
    const uint64_t physical = e->stamps.wall_ns / b->tick_ns;
    const uint64_t epsilon = (b->skew_ns + b->tick_ns - 1) / b->tick_ns;
    uint64_t latest = physical;
    uint64_t chain = stamp.time == 0; /* The initial stamp is (0, 0). */
    for (const struct event *a = events->first; a != e; a = a->next) {
        if (happened_before(a, e)) {
            latest = sim_max(latest, a->stamps.wall_ns / b->tick_ns);
            chain += a->stamps.hybrid.time == stamp.time;
        }
    }
    if (stamp.time < physical || stamp.time - physical > epsilon) {
        return "its logical time minus its physical time (l - pt) is not between 0 and the clock "
               "skew";
    }
    if (stamp.time != latest) {
        return "its logical time l is not the largest physical time in its past";
    }
    if (stamp.count > chain) {
        return "its counter c exceeds the number of past events with the same logical time";
    }
    return b->ticks && stamp.count > b->processes * (epsilon + 1)
               ? "its counter c exceeds the limit N (epsilon + 1)"
               : NULL;
}

static void hybrid_bounds(void *state, struct sim_checker *checker)
{
    const struct events *events = state;
    const struct bounds b = measure_clocks(events, checker);
    uint64_t lead_max = 0;
    uint64_t count_max = 0;
    for (const struct event *e = events->first; e; e = e->next) {
        const char *broken = broken_bound(events, &b, e);
        sim_checker_exercise(checker);
        if (broken) {
            sim_checker_violate(checker, e->node, "at event %" PRIu64 " of %s, %s", e->number,
                                sim_checker_name(checker, e->node), broken);
        }
        lead_max = sim_max(lead_max, e->stamps.hybrid.time - e->stamps.wall_ns / b.tick_ns);
        count_max = sim_max(count_max, e->stamps.hybrid.count);
    }
    sim_checker_figure(checker, 0, b.skew_ns);
    sim_checker_figure(checker, 1, lead_max * b.tick_ns);
    sim_checker_figure(checker, 2, count_max);
}

#define CHECK(function)                                                                            \
    .name = #function, .state_bytes = sizeof(struct events), .told = record, .finish = function
#define FIGURES(...)                                                                               \
    .figures = (const struct sim_figure[]){__VA_ARGS__},                                           \
    .figure_count = sizeof((const struct sim_figure[]){__VA_ARGS__}) / sizeof(struct sim_figure)

const struct sim_check_kind clocks_checks[CLOCKS_CHECK_COUNT] = {
    {CHECK(wall_clock_order), .is_trade_off = true,
     .summary = "If event a happened before event b, a's wall clock time is not later. Clock skew "
                "violates this.",
     FIGURES({"wall_clock_inversions",
              "Pairs of events in which the cause has the later wall clock time."})},
    {CHECK(lamport_order),
     .summary = "If event a happened before event b, a's Lamport time is smaller.",
     FIGURES({"ordered_pairs", "Pairs of events of which one happened before the other."})},
    {CHECK(lamport_converse), .is_trade_off = true,
     .summary = "If event a has a smaller Lamport time than event b, a happened before b. This is "
                "false in almost every run.",
     FIGURES({"concurrent_pairs", "Pairs of events of which neither happened before the other."},
             {"falsely_ordered_pairs", "Concurrent pairs with different Lamport times."})},
    {CHECK(vector_order), .summary = "An event's vector clock is smaller than another's if and "
                                     "only if it happened before the other."},
    {CHECK(interval_tree_order),
     .summary = "An event's interval tree clock is smaller than another's if and only if it "
                "happened before the other."},
    {CHECK(hybrid_order),
     .summary = "If event a happened before event b, a's hybrid time is smaller."},
    {CHECK(hybrid_bounds),
     .summary = "A hybrid clock is ahead of physical time by at most the skew, and its counter is "
                "bounded.",
     FIGURES({"event_skew", "The largest difference between the clock errors at two events.", true},
             {"hybrid_lead_max",
              "The most by which a hybrid clock was ahead of physical time (l - pt).", true},
             {"hybrid_count_max", "The largest counter (c) of a hybrid clock."})},
    {CHECK(offset_order), .is_trade_off = true,
     .summary = "If event a happened before event b, a's offset is smaller. This needs one "
                "partition and await_offset.",
     FIGURES({"offset_inversions",
              "Pairs of events in which the cause does not have the smaller offset."})},
};
