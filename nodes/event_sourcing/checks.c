/* The checks of event sourcing. The first keeps a copy of every committed event, the trail, which
 * no fault can change. The others compare answers, snapshots and read models with it. */
#include "nodes/event_sourcing/events.h"
#include "sim/base/histogram.h"
#include "sim/check/checker.h"
#include "sim/client/history.h"
#include "sim/plan/measures.h"

#include <inttypes.h>

const struct sim_tell_info es_tells[ES_TELLS] = {
    [ES_TELL_COMMITTED] = {"committed", NODE_NAMES("position", "event", "time_ns")},
    [ES_TELL_RESTORED] = {"restored", NODE_NAMES("account", "version", "balance", "events")},
    [ES_TELL_APPLIED] = {"applied",
                         NODE_NAMES("position", "account", "version", "events", "replay")},
    [ES_TELL_REWOUND] = {"rewound", NODE_NAMES("generation", "position")},
    [ES_TELL_REBUILT] = {"rebuilt", NODE_NAMES("generation", "position", "differences")},
    [ES_TELL_MAILED] = {"mailed", NODE_NAMES("position")},
};

/* ---- The trail ---- */

struct trail {
    struct sim_checker *checker; /* Its map has the columns. */
    struct es_account accounts[ES_STREAMS];
    uint64_t count;
    bool healed;
};

enum column {
    EVENT, /* These four by position. */
    STAMP_NS,
    COMMIT_NS,
    ORDINAL,
    POSITION, /* These two by stream and version. */
    BALANCE,
    COMMAND /* The position, by the command's id. */
};
#define BALANCE_BIAS (INT64_C(1) << 40) /* The map cannot hold -1. */

static struct trail *trail_of(const struct sim_checker *c)
{
    void *state = NULL;
    struct sim_checker *checker = sim_checker_find(c, es_checks[0].name, &state);
    ((struct trail *)state)->checker = checker;
    return state;
}

static uint64_t get(const struct trail *t, enum column column, uint64_t key)
{
    return sim_checker_get(t->checker, column, key);
}

static int64_t balance_at(const struct trail *t, uint64_t stream, uint64_t version)
{
    return version ? (int64_t)get(t, BALANCE, stream * ES_VERSIONS + version) - BALANCE_BIAS : 0;
}

static void record(void *state, struct sim_checker *c, const struct sim_told *told)
{
    struct trail *t = state;
    if (told->tell != ES_TELL_COMMITTED) {
        return;
    }
    const uint64_t position = told->words[0];
    const uint64_t event = told->words[1];
    const uint64_t key = es_stream(event) * ES_VERSIONS + es_version(event);
    struct es_account *account = &t->accounts[es_stream(event)];
    if (sim_checker_get(c, EVENT, position) == event) {
        return;
    }
    if (sim_checker_get(c, EVENT, position) || es_version(event) != account->version + 1) {
        sim_checker_violate(c, told->node,
                            "the event at position %" PRIu64 " replaces a committed event",
                            position);
    } else if (sim_checker_get(c, COMMAND, es_id(event))) {
        sim_checker_violate(c, told->node,
                            "one command has two events, at positions %" PRIu64 " and %" PRIu64,
                            sim_checker_get(c, COMMAND, es_id(event)), position);
    }
    es_fold(account, event);
    sim_checker_put(c, EVENT, position, event);
    sim_checker_put(c, STAMP_NS, position, told->words[2]);
    sim_checker_put(c, COMMIT_NS, position, sim_checker_now_ns(c));
    sim_checker_put(c, ORDINAL, position, ++t->count);
    sim_checker_put(c, POSITION, key, position);
    sim_checker_put(c, BALANCE, key, account->balance + BALANCE_BIAS);
    sim_checker_put(c, COMMAND, es_id(event), position);
    sim_checker_figure(c, 0, t->count);
}

static bool is_acknowledged_command(const struct sim_history_row *row)
{
    return row->outcome == SIM_OUTCOME_OK && row->operation.function < ES_BALANCE;
}

static void check_acknowledged(void *state, struct sim_checker *c,
                               const struct sim_history_row *row)
{
    if (is_acknowledged_command(row)) {
        sim_checker_exercise(c);
        if (!sim_checker_get(c, COMMAND, es_command_id(&row->operation))) {
            sim_checker_violate(c, row->server, "an acknowledged command has no event");
        }
    }
}

static uint64_t stored_events(const struct sim_checker *c)
{
    const void *store =
        sim_checker_state(c, sim_checker_node_of(c, (uint32_t)sim_checker_setting(c, ES_STORE), 0));
    return store ? es_stored_events(store) : UINT64_MAX;
}

static void check_kept(void *state, struct sim_checker *c)
{
    const struct trail *t = state;
    if (stored_events(c) < t->count) {
        sim_checker_violate(c, SIM_NOBODY,
                            "the store has only %" PRIu64 " of %" PRIu64 " committed events",
                            stored_events(c), t->count);
    }
}

/* ---- The write side ---- */

static void check_funds(void *state, struct sim_checker *c, const struct sim_told *told)
{
    if (told->tell != ES_TELL_COMMITTED || es_amount(told->words[1]) >= 0) {
        return;
    }
    const uint64_t stream = es_stream(told->words[1]);
    const int64_t balance = (int64_t)trail_of(c)->accounts[stream].balance;
    sim_checker_exercise(c);
    if (balance < 0) {
        sim_checker_violate(c, told->node, "a withdrawal leaves account %" PRIu64 " at %" PRId64,
                            stream, balance);
    }
}

static void check_snapshot(void *state, struct sim_checker *c, const struct sim_told *told)
{
    uint64_t *loaded_max = state;
    const uint64_t *w = told->words;
    if (told->tell != ES_TELL_RESTORED) {
        return;
    }
    const int64_t replayed = balance_at(trail_of(c), w[0], w[1]);
    *loaded_max = sim_max(*loaded_max, w[3]);
    sim_checker_figure(c, 0, *loaded_max);
    if (w[3] < w[1]) {
        sim_checker_exercise(c);
    }
    if ((int64_t)w[2] != replayed) {
        sim_checker_violate(c, told->node,
                            "account %" PRIu64 " is loaded with a balance of %" PRId64
                            ", but its %" PRIu64 " events sum to %" PRId64,
                            w[0], (int64_t)w[2], w[1], replayed);
    }
}

/* The answer must be the fold of the events before the first one with a later time. Events that
 * commit during the query may be missing. */
static void check_past(void *state, struct sim_checker *c, const struct sim_history_row *row)
{
    if (row->outcome != SIM_OUTCOME_OK || row->operation.function != ES_BALANCE_AT) {
        return;
    }
    const struct trail *t = trail_of(c);
    const uint64_t stream = row->operation.key;
    const uint64_t version = row->words[1];
    uint64_t least = 0;
    uint64_t most = 0;
    for (uint64_t position; (position = get(t, POSITION, stream * ES_VERSIONS + most + 1)) &&
                            get(t, STAMP_NS, position) <= es_query_ns(&row->operation);
         most++) {
        least += get(t, COMMIT_NS, position) < row->invoke_ns;
    }
    sim_checker_exercise(c);
    if (version < least || version > most ||
        (int64_t)row->words[0] != balance_at(t, stream, version)) {
        sim_checker_violate(c, row->server,
                            "account %" PRIu64 " as of %" PRIu64 " ms is reported as %" PRId64
                            " at version %" PRIu64 ", but it was %" PRId64 " at version %" PRIu64,
                            stream, es_query_ns(&row->operation) / SIM_MS, (int64_t)row->words[0],
                            version, balance_at(t, stream, most), most);
    }
}

/* ---- The read side, during the run ---- */

static void check_own_writes(void *state, struct sim_checker *c, const struct sim_history_row *row)
{
    const struct sim_operation *o = &row->operation;
    const uint64_t written = sim_checker_get(c, o->client, o->key);
    if (is_acknowledged_command(row)) {
        sim_checker_put(c, o->client, o->key, row->result);
    } else if (row->outcome == SIM_OUTCOME_OK && o->function == ES_BALANCE && written) {
        sim_checker_exercise(c);
        if (row->words[1] < written) {
            sim_checker_violate(c, row->server,
                                "%s wrote version %" PRIu64 " of account %" PRIu64
                                " and then read version %" PRIu64,
                                sim_checker_name(c, sim_session_node(o->client)), written, o->key,
                                row->words[1]);
        }
    }
}

static void check_once(void *state, struct sim_checker *c, const struct sim_told *told)
{
    const uint64_t *w = told->words;
    if (told->tell == ES_TELL_APPLIED) {
        sim_checker_exercise(c);
        if (w[3] > w[2]) {
            sim_checker_violate(c, told->node,
                                "account %" PRIu64 " is at version %" PRIu64
                                ", but its read model has applied %" PRIu64 " events",
                                w[1], w[2], w[3]);
        }
    }
}

static void check_order(void *state, struct sim_checker *c, const struct sim_told *told)
{
    const uint64_t last = sim_checker_get(c, told->node, 0);
    if (told->tell == ES_TELL_REWOUND) {
        sim_checker_put(c, told->node, 0, told->words[1]);
    } else if (told->tell == ES_TELL_APPLIED) {
        sim_checker_exercise(c);
        sim_checker_put(c, told->node, 0, told->words[0]);
        if (told->words[0] < last) {
            sim_checker_violate(c, told->node,
                                "position %" PRIu64 " is applied after position %" PRIu64,
                                told->words[0], last);
        }
    }
}

static void check_mail(void *state, struct sim_checker *c, const struct sim_told *told)
{
    uint64_t *repeated = state;
    if (told->tell == ES_TELL_MAILED) {
        sim_checker_exercise(c);
        if (sim_checker_get(c, told->words[0], 0)) {
            sim_checker_figure(c, 0, ++*repeated);
            sim_checker_violate(c, told->node,
                                "the email for the event at position %" PRIu64 " is sent again",
                                told->words[0]);
        }
        sim_checker_put(c, told->words[0], 0, 1);
    }
}

static void check_rebuild(void *state, struct sim_checker *c, const struct sim_told *told)
{
    uint64_t *longest_ns = state;
    const uint64_t *w = told->words;
    if (told->tell == ES_TELL_REWOUND && !sim_checker_get(c, told->node, w[0])) {
        sim_checker_put(c, told->node, w[0], sim_checker_now_ns(c));
    } else if (told->tell == ES_TELL_REBUILT) {
        *longest_ns =
            sim_max(*longest_ns, sim_checker_now_ns(c) - sim_checker_get(c, told->node, w[0]));
        sim_checker_figure(c, 0, *longest_ns);
        sim_checker_exercise(c);
        if (w[2] > 0) {
            sim_checker_violate(c, told->node,
                                "at position %" PRIu64
                                " the rebuilt and the live read model differ on %" PRIu64
                                " of their accounts",
                                w[1], w[2]);
        }
    }
}

struct lag {
    struct sim_histogram times_ns;
    uint64_t events_max;
};

static void measure_lag(void *state, struct sim_checker *c, const struct sim_told *told)
{
    struct lag *lag = state;
    if (told->tell == ES_TELL_APPLIED && !told->words[4]) {
        const struct trail *t = trail_of(c);
        sim_histogram_add(&lag->times_ns,
                          sim_checker_now_ns(c) - get(t, COMMIT_NS, told->words[0]));
        lag->events_max = sim_max(lag->events_max, t->count - get(t, ORDINAL, told->words[0]));
    }
}

/* ---- The read side, after healing ---- */

struct comparison {
    bool ready;         /* No projection is down or rebuilds. */
    uint64_t missing;   /* Events. */
    uint64_t differing; /* Accounts, */
    uint64_t stream;    /* one of them, */
    int64_t balance;    /* and its balance in the read model. */
};

static struct comparison compare(const struct sim_checker *c, const struct trail *t)
{
    const uint32_t group = (uint32_t)sim_checker_setting(c, ES_PROJECTIONS);
    const uint32_t shards = sim_checker_nodes_of(c, group);
    struct comparison result = {.ready = t->healed && t->count > 0};
    for (uint32_t stream = 0; stream < ES_STREAMS; stream++) {
        const struct es_account *replayed = &t->accounts[stream];
        struct es_account live;
        if (replayed->count == 0) {
            continue;
        }
        const void *state = sim_checker_state(c, sim_checker_node_of(c, group, stream % shards));
        if (!state || !es_projected(state, stream, &live)) {
            result.ready = false;
        } else if (memcmp(&live, replayed, sizeof live) != 0) {
            result.missing += replayed->count - sim_min(live.count, replayed->count);
            result.differing++;
            result.stream = stream;
            result.balance = (int64_t)live.balance;
        }
    }
    return result;
}

static uint32_t await_projections(void *state, struct sim_checker *c, uint32_t node)
{
    struct trail *t = trail_of(c);
    t->healed = true;
    const struct comparison result = compare(c, t);
    return result.ready && result.missing == 0 && stored_events(c) <= t->count ? SIM_NOBODY
                                                                               : SIM_ASK_LATER;
}

enum { MISSED, LAG_P50, LAG_P99, LAG_MAX, BEHIND_MAX, LAG_FIGURES };

static void check_projected(void *state, struct sim_checker *c)
{
    const struct lag *lag = state;
    const struct sim_histogram *h = &lag->times_ns;
    const struct trail *t = trail_of(c);
    const struct comparison result = compare(c, t);
    sim_checker_figure(c, MISSED, result.ready ? result.missing : SIM_UNMEASURED);
    sim_checker_figure(c, LAG_P50, h->total ? sim_histogram_quantile(h, 500000) : SIM_UNMEASURED);
    sim_checker_figure(c, LAG_P99, h->total ? sim_histogram_quantile(h, 990000) : SIM_UNMEASURED);
    sim_checker_figure(c, LAG_MAX, h->total ? h->max : SIM_UNMEASURED);
    sim_checker_figure(c, BEHIND_MAX, lag->events_max);
    if (result.ready) {
        sim_checker_exercise(c);
    }
    if (result.ready && result.missing > 0) {
        sim_checker_violate(c, SIM_NOBODY,
                            "at the end of `settle`, the read models lack %" PRIu64 " of %" PRIu64
                            " events",
                            result.missing, t->count);
    }
}

static void check_replay(void *state, struct sim_checker *c)
{
    const struct trail *t = trail_of(c);
    const struct comparison result = compare(c, t);
    if (result.ready) {
        sim_checker_exercise(c);
    }
    if (result.ready && result.differing > 0) {
        sim_checker_violate(
            c, SIM_NOBODY,
            "the read model of account %" PRIu64
            " differs from a replay of the log; the balances are %" PRId64 " and %" PRId64,
            result.stream, result.balance, (int64_t)t->accounts[result.stream].balance);
    }
}

static const struct sim_figure lag_figures[LAG_FIGURES] = {
    [MISSED] = {"events_missed", "Events that the read models lack after healing."},
    [LAG_P50] = {"read_lag_p50", "Median time from an event's commit to its projection.",
                 .is_time = true},
    [LAG_P99] = {"read_lag_p99", "p99 time from an event's commit to its projection.",
                 .is_time = true},
    [LAG_MAX] = {"read_lag_max", "Maximum time from an event's commit to its projection.",
                 .is_time = true},
    [BEHIND_MAX] =
        {"events_behind_max",
         "Largest number of events committed between an event's commit and its projection."},
};

#define FIGURE(...) .figures = &(const struct sim_figure){__VA_ARGS__}, .figure_count = 1

const struct sim_check_kind es_checks[ES_CHECKS] = {
    {.name = "complete_audit_trail",
     .summary =
         "Each acknowledged command has exactly one event, and no event changes or disappears.",
     .state_bytes = sizeof(struct trail),
     .told = record,
     .ended = check_acknowledged,
     .finish = check_kept,
     FIGURE("events_committed", "Events that the event store has committed.")},
    {.name = "never_overdrawn",
     .summary = "No withdrawal makes a balance negative.",
     .told = check_funds},
    {.name = "snapshot_equals_replay",
     .summary = "A snapshot and the later events give the same state as all events.",
     .state_bytes = sizeof(uint64_t),
     .told = check_snapshot,
     FIGURE("events_loaded_max", "Largest number of events that one command replayed.")},
    {.name = "past_state_correct",
     .summary = "A query for a past time returns the state after the events that precede the first "
                "event later than that time.",
     .ended = check_past},
    {.name = "query_sees_own_commands",
     .summary = "The read model shows a client all its acknowledged commands.",
     .ended = check_own_writes},
    {.name = "every_event_projected",
     .summary = "After healing, the read models have applied every event.",
     .state_bytes = sizeof(struct lag),
     .told = measure_lag,
     .asks = await_projections,
     .finish = check_projected,
     .figures = lag_figures,
     .figure_count = LAG_FIGURES},
    {.name = "projected_once",
     .summary = "No read model applies more events than its account has.",
     .told = check_once},
    {.name = "projected_in_order",
     .summary = "Each projection applies events in the order of their positions.",
     .told = check_order},
    {.name = "rebuild_equals_live",
     .summary =
         "The live read model equals a replay of the log, at each rebuild and after healing.",
     .state_bytes = sizeof(uint64_t),
     .told = check_rebuild,
     .asks = await_projections,
     .finish = check_replay,
     FIGURE("rebuild_time_max", "The longest rebuild of a read model.", .is_time = true)},
    {.name = "no_repeated_side_effect",
     .summary = "No event causes its email to be sent twice.",
     .state_bytes = sizeof(uint64_t),
     .told = check_mail,
     FIGURE("mails_repeated", "Duplicate emails.")},
};
