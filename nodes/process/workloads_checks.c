/* The properties that Maelstrom's workloads require of a program. Those of logs and transactions
 * have their own files. */
#include "nodes/process/checks.h"

#include <inttypes.h>

#include "nodes/process/dialect.h"
#include "sim/base/sort.h"
#include "sim/plan/measures.h"

bool checks_maelstrom(const struct sim_checker *checker)
{
    return sim_checker_kind(checker)->tells == workloads_tells &&
           sim_checker_setting_named(checker, "maelstrom", 0);
}

uint64_t checks_shown(const struct sim_checker *checker, uint64_t value)
{
    return checks_maelstrom(checker) ? dialect_value(value) : value;
}

static bool ended_ok(const struct sim_history_row *row, uint32_t function)
{
    return row->operation.function == function && row->outcome == SIM_OUTCOME_OK;
}

/* Report a node that has answered no read since all were healed. */
static void judge_silence(struct sim_checker *checker, uint32_t node, uint32_t function)
{
    if (sim_checker_had_time(checker, node, function)) {
        sim_checker_violate(checker, node, "%s answers no read, although all nodes are healed",
                            sim_checker_name(checker, node));
    }
}

/* ---- Final reads ---------------------------------------------------------------------------- */

/* Once all nodes are healed and clients have stopped, a check reads each node. With a quiet period
 * it reads once, after that time. Otherwise it reads until the answer is right, and again after
 * half of the remaining time, because a node may be right only in passing. The last read counts. */
struct final_reads {
    bool healed;
    bool quiet;
    uint64_t last_round_ns;
};

static void heal(struct final_reads *reads, const struct sim_checker *checker)
{
    if (!reads->healed) {
        const uint64_t now_ns = sim_checker_now_ns(checker);
        const uint64_t quiet_ns = (uint64_t)sim_checker_setting_named(checker, "quiet_period", 0);
        const uint64_t wait_ns = quiet_ns ? quiet_ns : (sim_checker_end_ns(checker) - now_ns) / 2;
        *reads = (struct final_reads){true, quiet_ns > 0, sim_add_sat(now_ns, wait_ns)};
    }
}

/* In the check's map, by client: the node that got its latest request, plus 1. */
#define ASKED_NODE UINT32_MAX

static void note_asked(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    if (checks_is_tell(told, WORKLOADS_TELL_ASKED)) {
        sim_checker_put(checker, ASKED_NODE, told->words[WORKLOADS_CLIENT],
                        (uint64_t)told->node + 1);
    }
}

/* A read counts for the node that was asked, even if another has answered. */
static uint32_t node_of(const struct sim_checker *checker, const struct sim_history_row *row)
{
    const uint64_t asked = sim_checker_get(checker, ASKED_NODE, row->operation.client);
    return asked > 0 ? (uint32_t)asked - 1 : row->server;
}

/* What to ask a node whose last read began at `read_ns`, which is 0 if there was none. */
static uint32_t next_read(const struct final_reads *reads, const struct sim_checker *checker,
                          uint32_t function, uint64_t read_ns, bool right)
{
    if (!reads->quiet && !right) {
        return function;
    }
    return sim_checker_now_ns(checker) < reads->last_round_ns ? SIM_ASK_LATER
           : read_ns < reads->last_round_ns                   ? function
                                                              : SIM_NOBODY;
}

/* ---- echoed --------------------------------------------------------------------------------- */

static void echoed_ended(void *state, struct sim_checker *checker,
                         const struct sim_history_row *row)
{
    if (ended_ok(row, WORKLOADS_ECHO)) {
        sim_checker_exercise(checker);
        if (row->result != row->operation.value) {
            sim_checker_violate(checker, row->server, "sent %" PRIu64 ", but got back %" PRIu64,
                                checks_shown(checker, row->operation.value), row->result);
        }
    }
}

/* ---- unique_ids ----------------------------------------------------------------------------- */

static void unique_ended(void *state, struct sim_checker *checker,
                         const struct sim_history_row *row)
{
    if (ended_ok(row, WORKLOADS_GENERATE)) {
        const uint64_t first =
            sim_checker_get(checker, row->result, 0); /* The node that returned it, plus 1. */
        sim_checker_exercise(checker);
        if (first) {
            sim_checker_violate(checker, row->server,
                                "%s returned an id that %s had already returned (%" PRIu64 ")",
                                sim_checker_name(checker, row->server),
                                sim_checker_name(checker, (uint32_t)first - 1), row->result);
        }
        sim_checker_put(checker, row->result, 0, (uint64_t)row->server + 1);
    }
}

/* ---- delivered ------------------------------------------------------------------------------ */

/* A message that was broadcast, or an element that was added to the set. */
struct element {
    struct element *next; /* The one that became known before. */
    uint64_t value;
    bool acked;
    uint64_t known_ns;   /* When it was first acknowledged or read. */
    uint64_t read;       /* The number of the last read that had it. */
    uint64_t present_ns; /* When the latest read with it began, */
    uint64_t absent_ns;  /* and the latest without it. */
};
struct elements {
    struct element *latest;
    uint64_t count;
    uint64_t acked;
    uint64_t reads;
};
struct delivered {
    struct elements kinds[2];
    struct final_reads final;
};
static const uint32_t writing[2] = {WORKLOADS_BROADCAST, WORKLOADS_ADD};
static const uint32_t reading[2] = {WORKLOADS_READ_MESSAGES, WORKLOADS_READ_SET};

/* The maps of a kind of elements, all in the map of the check. */
enum delivered_map { ELEMENT, LACKS, READ_AT, MAPS };
/* ELEMENT, by value: its address. LACKS, by node: 0 if it has not been read since all is healed, 1
 * if nothing is missing, else the missing element plus 2. READ_AT, by node: when that read began.
 */
static uint64_t map(uint32_t kind, enum delivered_map which)
{
    return (uint64_t)kind * MAPS + which;
}

/* NULL if the world is full. */
static struct element *element_of(struct elements *elements, uint32_t kind,
                                  struct sim_checker *checker, uint64_t value)
{
    struct element *element =
        (struct element *)(uintptr_t)sim_checker_get(checker, map(kind, ELEMENT), value);
    if (!element && (element = sim_checker_alloc(checker, sizeof *element))) {
        *element = (struct element){
            .next = elements->latest, .value = value, .known_ns = sim_checker_now_ns(checker)};
        elements->latest = element;
        elements->count++;
        sim_checker_put(checker, map(kind, ELEMENT), value, (uintptr_t)element);
    }
    return element;
}

/* Note which elements a read has. Returns what LACKS holds for it. */
static uint64_t judge_read(struct elements *elements, uint32_t kind, struct sim_checker *checker,
                           const struct sim_history_row *row)
{
    const uint64_t read = ++elements->reads;
    uint64_t lacks = 1;
    for (uint32_t i = 0; i < row->word_count; i++) {
        struct element *element = element_of(elements, kind, checker, row->words[i]);
        if (element) {
            element->read = read;
        }
    }
    for (struct element *element = elements->latest; element; element = element->next) {
        uint64_t *latest_ns = element->read == read ? &element->present_ns : &element->absent_ns;
        *latest_ns = row->invoke_ns > *latest_ns ? row->invoke_ns : *latest_ns;
        lacks = element->acked && element->read != read ? element->value + 2 : lacks;
    }
    return lacks;
}

static void delivered_ended(void *state, struct sim_checker *checker,
                            const struct sim_history_row *row)
{
    struct delivered *delivered = state;
    for (uint32_t kind = 0; kind < 2; kind++) {
        struct elements *elements = &delivered->kinds[kind];
        if (ended_ok(row, writing[kind])) {
            struct element *element = element_of(elements, kind, checker, row->operation.value);
            if (element) {
                element->acked = true;
                elements->acked++;
            }
        } else if (ended_ok(row, reading[kind])) {
            const uint64_t lacks = judge_read(elements, kind, checker, row);
            if (delivered->final.healed) {
                sim_checker_put(checker, map(kind, LACKS), node_of(checker, row), lacks);
                sim_checker_put(checker, map(kind, READ_AT), node_of(checker, row), row->invoke_ns);
            }
        }
    }
}

static uint32_t delivered_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct delivered *delivered = state;
    uint32_t function = SIM_NOBODY;
    heal(&delivered->final, checker);
    for (uint32_t kind = 0; kind < 2; kind++) {
        const uint32_t next = next_read(&delivered->final, checker, reading[kind],
                                        sim_checker_get(checker, map(kind, READ_AT), node),
                                        sim_checker_get(checker, map(kind, LACKS), node) == 1);
        function = delivered->kinds[kind].acked > 0 && next < function ? next : function;
    }
    return function;
}

static void judge_node(const struct elements *elements, uint32_t kind, struct sim_checker *checker,
                       uint32_t node)
{
    const uint64_t lacks = sim_checker_get(checker, map(kind, LACKS), node);
    if (lacks > 0) {
        sim_checker_exercise(checker);
    }
    if (lacks > 1) {
        sim_checker_violate(checker, node,
                            "%s still lacks %" PRIu64
                            ", which was acknowledged, although all nodes are healed",
                            sim_checker_name(checker, node), checks_shown(checker, lacks - 2));
    } else if (lacks == 0 && elements->acked > 0) {
        judge_silence(checker, node, reading[kind]);
    }
}

static const struct sim_figure stable_latencies[] = {
    {"stable_latency_p50",
     "Median time from when a message is first acknowledged or read until the last read without "
     "it.",
     .is_time = true},
    {"stable_latency_p95", "p95 of that time.", .is_time = true},
    {"stable_latency_p99", "p99 of that time.", .is_time = true},
    {"stable_latency_max", "Maximum of that time.", .is_time = true},
};
#define STABLE_LATENCIES (sizeof stable_latencies / sizeof *stable_latencies)

/* As Jepsen's checker set-full: only an element that the latest read has is stable. */
static void measure_latencies(const struct delivered *delivered, struct sim_checker *checker)
{
    static const uint64_t percents[STABLE_LATENCIES] = {50, 95, 99, 100};
    const size_t most = (size_t)(delivered->kinds[0].count + delivered->kinds[1].count);
    uint64_t *times = most > 0 ? sim_checker_alloc(checker, most * sizeof *times) : NULL;
    size_t count = 0;
    for (uint32_t kind = 0; times && kind < 2; kind++) {
        for (const struct element *e = delivered->kinds[kind].latest; e; e = e->next) {
            if (e->read > 0 && e->present_ns >= e->absent_ns) {
                times[count++] = e->absent_ns > e->known_ns ? e->absent_ns - e->known_ns : 0;
            }
        }
    }
    if (count > 0) {
        sim_sort(times, count, sizeof *times, sim_compare_words);
    }
    for (uint32_t i = 0; i < STABLE_LATENCIES; i++) {
        const size_t place = (size_t)(count * percents[i] / 100);
        sim_checker_figure(checker, i,
                           count > 0 ? times[place < count ? place : count - 1] : SIM_UNMEASURED);
    }
}

static void delivered_finish(void *state, struct sim_checker *checker)
{
    const struct delivered *delivered = state;
    for (uint32_t i = 0; i < 2 * sim_checker_nodes(checker); i++) {
        judge_node(&delivered->kinds[i % 2], i % 2, checker, sim_checker_node(checker, i / 2));
    }
    measure_latencies(delivered, checker);
}

/* ---- counted -------------------------------------------------------------------------------- */

struct counted {
    int64_t least; /* Bounds of the counter's value: operations of */
    int64_t most;  /* unknown outcome count in one of them only. */
    bool asked;
    struct final_reads final;
};

/* In the check's map, by node: the halves of the sum that was read last, and when that read began;
 * 0 if there was no read. */
enum counted_map { SUM_HIGH, SUM_LOW, SUM_READ_AT };

static void counted_ended(void *state, struct sim_checker *checker,
                          const struct sim_history_row *row)
{
    struct counted *counted = state;
    const uint32_t function = row->operation.function;
    if (function == WORKLOADS_INCREMENT || function == WORKLOADS_DECREMENT) {
        const bool down = function == WORKLOADS_DECREMENT;
        const int64_t delta = down ? -(int64_t)row->operation.value : (int64_t)row->operation.value;
        const bool done = row->outcome == SIM_OUTCOME_OK;
        const bool perhaps = row->outcome == SIM_OUTCOME_INFO;
        counted->asked = true;
        counted->least += done || (perhaps && down) ? delta : 0;
        counted->most += done || (perhaps && !down) ? delta : 0;
    } else if (ended_ok(row, WORKLOADS_READ_COUNTER) && counted->final.healed) {
        sim_checker_put(checker, node_of(checker, row), SUM_HIGH, row->result >> 32);
        sim_checker_put(checker, node_of(checker, row), SUM_LOW, row->result & UINT32_MAX);
        sim_checker_put(checker, node_of(checker, row), SUM_READ_AT, row->invoke_ns);
    }
}

static int64_t sum_of(const struct sim_checker *checker, uint32_t node)
{
    return (int64_t)(sim_checker_get(checker, node, SUM_HIGH) << 32 |
                     sim_checker_get(checker, node, SUM_LOW));
}

static bool is_right(const struct counted *counted, int64_t sum)
{
    return sum >= counted->least && sum <= counted->most;
}

static uint32_t counted_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct counted *counted = state;
    const uint64_t read_ns = sim_checker_get(checker, node, SUM_READ_AT);
    heal(&counted->final, checker);
    return counted->asked ? next_read(&counted->final, checker, WORKLOADS_READ_COUNTER, read_ns,
                                      read_ns > 0 && is_right(counted, sum_of(checker, node)))
                          : SIM_NOBODY;
}

static void counted_finish(void *state, struct sim_checker *checker)
{
    const struct counted *counted = state;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const bool kept = sim_checker_get(checker, node, SUM_READ_AT) > 0;
        if (kept) {
            sim_checker_exercise(checker);
        }
        if (kept && !is_right(counted, sum_of(checker, node))) {
            sim_checker_violate(checker, node,
                                "%s counts %" PRId64 ", but all operations add up to %" PRId64
                                "..%" PRId64,
                                sim_checker_name(checker, node), sum_of(checker, node),
                                counted->least, counted->most);
        } else if (!kept && counted->asked) {
            judge_silence(checker, node, WORKLOADS_READ_COUNTER);
        }
    }
}

/* ---- answered ------------------------------------------------------------------------------- */

struct answered {
    uint64_t ended[SIM_FUNCTIONS_MAX];
    uint64_t ok[SIM_FUNCTIONS_MAX];
    uint64_t messages[2]; /* Between nodes, and of clients. */
};

enum answered_figure { OK_SHARE, NODE_MESSAGES, CLIENT_MESSAGES, ANSWERED_FIGURES };
static const struct sim_figure answered_figures[ANSWERED_FIGURES] = {
    {"ok_share", "Share of the operations that succeeded, which Maelstrom calls availability.",
     .is_share = true},
    {"node_messages", "Messages that programs sent to programs and services, or got from services.",
     .is_time = false},
    {"client_messages", "Messages between programs and clients.", .is_time = false},
};

static void answered_told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    struct answered *answered = state;
    if (checks_is_tell(told, WORKLOADS_TELL_MESSAGE)) {
        answered->messages[told->words[0]]++;
    }
}

static void answered_ended(void *state, struct sim_checker *checker,
                           const struct sim_history_row *row)
{
    struct answered *answered = state;
    answered->ended[row->operation.function]++;
    answered->ok[row->operation.function] += row->outcome == SIM_OUTCOME_OK;
}

static void answered_finish(void *state, struct sim_checker *checker)
{
    const struct answered *answered = state;
    uint64_t ended = 0;
    uint64_t ok = 0;
    for (uint32_t function = 0; function < SIM_FUNCTIONS_MAX; function++) {
        const uint64_t count = answered->ended[function];
        ended += count;
        ok += answered->ok[function];
        if (count == 0 || !checks_maelstrom(checker)) {
            continue;
        }
        sim_checker_exercise(checker);
        if (answered->ok[function] == 0) {
            sim_checker_violate(checker, SIM_NOBODY, "no %s succeeded, of %" PRIu64,
                                sim_operation_type(sim_checker_kind(checker), function)->name,
                                count);
        }
    }
    sim_checker_figure(checker, OK_SHARE, ended > 0 ? ok * SIM_PPM / ended : SIM_UNMEASURED);
    sim_checker_figure(checker, NODE_MESSAGES, answered->messages[false]);
    sim_checker_figure(checker, CLIENT_MESSAGES, answered->messages[true]);
}

/* ---- The table ------------------------------------------------------------------------------ */

const struct sim_check_kind workloads_checks[WORKLOADS_CHECKS] = {
    {.name = "echoed",
     .summary = "Every echo returns the value that was sent.",
     .ended = echoed_ended},
    {.name = "unique_ids", .summary = "No id is returned twice.", .ended = unique_ended},
    {.name = "delivered",
     .summary = "After healing, each node has all messages and elements that were acknowledged.",
     .state_bytes = sizeof(struct delivered),
     .told = note_asked,
     .ended = delivered_ended,
     .asks = delivered_asks,
     .finish = delivered_finish,
     .figures = stable_latencies,
     .figure_count = STABLE_LATENCIES},
    {.name = "counted",
     .summary = "After healing, each node's counter equals the sum of the changes.",
     .state_bytes = sizeof(struct counted),
     .told = note_asked,
     .ended = counted_ended,
     .asks = counted_asks,
     .finish = counted_finish},
    {.name = "logs_agree",
     .summary = "Each offset of a log always holds the same message, and polls skip no message.",
     .told = logs_agree_told,
     .ended = logs_agree_ended},
    {.name = "logs_complete",
     .summary =
         "With `maelstrom`: after healing, some poll has returned each acknowledged message.",
     .state_bytes = sizeof(struct logs_complete),
     .told = logs_complete_told,
     .asks = logs_complete_asks,
     .finish = logs_complete_finish},
    {.name = "read_uncommitted",
     .summary = "With `maelstrom`: no transactions overwrite each other in a cycle (G0).",
     .state_bytes = sizeof(struct overwrites),
     .ended = overwrites_ended,
     .finish = overwrites_finish},
    {.name = "answered",
     .summary = "With `maelstrom`: each type of operation succeeds at least once.",
     .state_bytes = sizeof(struct answered),
     .told = answered_told,
     .ended = answered_ended,
     .finish = answered_finish,
     .figures = answered_figures,
     .figure_count = ANSWERED_FIGURES},
};
