/* A first-in-first-out queue whose values are all different is linearizable exactly if no value is
 * dequeued that was not enqueued, or twice, or before its enqueue; no value overtakes another that
 * was enqueued before it; and no dequeue returns "empty" while some value must have been inside at
 * every moment (Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs", 2013). A
 * value must be inside from the return of its enqueue to the invocation of its dequeue.
 *
 * A dequeue of unknown outcome may have removed any value. Such a dequeue is assigned to a value
 * that was never seen again although it should have been, if it began early enough. If all values
 * can be explained so, the history is linearizable; if not, the search has to decide. */
#include "sim/consistency/linearizable/monitor.h"

/* Each assignment compares everything again, until this number of steps. */
#define STEPS_MAX 10000000

struct item {
    uint32_t enqueue; /* Places in the history. */
    uint32_t dequeue; /* SIM_HISTORY_NOTHING: never. */
};

struct queue {
    const struct sim_history *history;
    uint32_t *local;
    struct item *items;
    uint32_t item_count;
    uint64_t *keys; /* Of items: time << 32 | item. */
    uint64_t *others;
    uint64_t *spare;
    uint32_t stretch_count; /* Items among keys[] that were inside for certain at some moment. */
    uint32_t *loose;        /* Places of dequeues of unknown outcome, as far as not assigned. */
    uint32_t loose_count;
    uint32_t loose_start; /* When the first of all of them began. */
    bool again;           /* One was assigned: compare everything again. */
    struct sim_monitor_result *result;
};

static const struct sim_history_operation *at(const struct queue *q, uint32_t place)
{
    return &q->history->operations[place];
}

static uint32_t in_finish(const struct queue *q, uint32_t item)
{
    return sim_monitor_finish(at(q, q->items[item].enqueue));
}

/* The earliest time at which the item can have been dequeued; "never" is after everything. */
static uint32_t out_start(const struct queue *q, uint32_t item)
{
    const uint32_t dequeue = q->items[item].dequeue;
    return dequeue == SIM_HISTORY_NOTHING ? SIM_POSITION_NEVER : sim_monitor_start(at(q, dequeue));
}

static bool gather_enqueues(struct queue *q, const uint32_t *places, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_history_operation *o = at(q, places[i]);
        if (o->action != SIM_ACTION_ENQUEUE || o->outcome == SIM_OUTCOME_FAIL) {
            continue;
        }
        if (q->local[o->value]) {
            return false;
        }
        q->items[q->item_count] =
            (struct item){.enqueue = places[i], .dequeue = SIM_HISTORY_NOTHING};
        q->local[o->value] = ++q->item_count;
    }
    return true;
}

static enum sim_monitor_answer gather_dequeues(struct queue *q, const uint32_t *places,
                                               uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_history_operation *o = at(q, places[i]);
        if (o->action != SIM_ACTION_DEQUEUE || o->outcome == SIM_OUTCOME_FAIL) {
            continue;
        }
        if (o->outcome != SIM_OUTCOME_OK || o->result == SIM_VALUE_UNKNOWN) {
            const uint32_t start = sim_monitor_start(o);
            q->loose_start = start < q->loose_start ? start : q->loose_start;
            if (sim_monitor_finish(o) == SIM_POSITION_NEVER) {
                q->loose[q->loose_count++] = places[i];
            }
            continue;
        }
        if (o->result == SIM_VALUE_NIL) {
            continue;
        }
        if (!q->local[o->result]) {
            return sim_monitor_violated(q->result, "a value was dequeued that was never enqueued",
                                        places[i], places[i]);
        }
        struct item *item = &q->items[q->local[o->result] - 1];
        if (item->dequeue != SIM_HISTORY_NOTHING) {
            return sim_monitor_violated(q->result, "a value was dequeued twice", item->dequeue,
                                        places[i]);
        }
        if (o->returned < at(q, item->enqueue)->invoked) {
            return sim_monitor_violated(q->result, "a value was dequeued before it was enqueued",
                                        item->enqueue, places[i]);
        }
        item->dequeue = places[i];
    }
    return SIM_MONITOR_HOLDS;
}

/* An enqueue of unknown outcome whose value was never seen may not have taken place. */
static bool may_not_be(const struct queue *q, uint32_t item)
{
    return q->items[item].dequeue == SIM_HISTORY_NOTHING &&
           in_finish(q, item) == SIM_POSITION_NEVER;
}

/* Is it unknown who dequeued the item? Then no dequeue is assigned to it, or one of unknown
 * outcome. */
static bool is_open(const struct queue *q, uint32_t item)
{
    const uint32_t dequeue = q->items[item].dequeue;
    return dequeue == SIM_HISTORY_NOTHING || at(q, dequeue)->outcome != SIM_OUTCOME_OK;
}

/* Take back the dequeue that was assigned to an item, if any. They stay in order of invocation. */
static void take_back(struct queue *q, uint32_t item)
{
    const uint32_t dequeue = q->items[item].dequeue;
    if (dequeue != SIM_HISTORY_NOTHING) {
        uint32_t i = q->loose_count++;
        for (; i > 0 && q->loose[i - 1] > dequeue; i--) {
            q->loose[i] = q->loose[i - 1];
        }
        q->loose[i] = dequeue;
        q->items[item].dequeue = SIM_HISTORY_NOTHING;
    }
}

/* An open item must have left the queue before `deadline`, and earlier than assumed so far. The
 * violation is certain if no dequeue of unknown outcome began before that. */
static enum sim_monitor_answer explain(struct queue *q, uint32_t item, uint32_t deadline)
{
    const uint32_t before = out_start(q, item) < deadline ? out_start(q, item) : deadline;
    take_back(q, item);
    uint32_t i = q->loose_count; /* The last that is early enough leaves the others the most. */
    while (i > 0 && sim_monitor_start(at(q, q->loose[i - 1])) >= before) {
        i--;
    }
    if (i == 0 || q->result->steps > STEPS_MAX) {
        return q->loose_start < deadline ? SIM_MONITOR_NOT_APPLICABLE : SIM_MONITOR_VIOLATED;
    }
    q->items[item].dequeue = q->loose[i - 1];
    for (; i < q->loose_count; i++) {
        q->loose[i - 1] = q->loose[i];
    }
    q->loose_count--;
    q->again = true;
    return SIM_MONITOR_HOLDS;
}

/* Find a and b such that a was enqueued before b, but b was dequeued before the dequeue of a
 * began. */
static enum sim_monitor_answer compare_orders(struct queue *q)
{
    for (uint32_t i = 0; i < q->item_count; i++) {
        q->keys[i] = (uint64_t)in_finish(q, i) << 32 | i;
        q->others[i] = (uint64_t)sim_monitor_start(at(q, q->items[i].enqueue)) << 32 | i;
    }
    sim_sort_u64(q->keys, q->spare, q->item_count);
    sim_sort_u64(q->others, q->spare, q->item_count);
    uint32_t latest = 0; /* The latest out_start so far, and whose it is. */
    uint32_t latest_item = 0;
    uint32_t next = 0;
    for (uint32_t i = 0; i < q->item_count; i++) {
        const uint32_t b = (uint32_t)q->others[i];
        for (; next < q->item_count && q->keys[next] >> 32 < q->others[i] >> 32; next++) {
            const uint32_t a = (uint32_t)q->keys[next];
            if (out_start(q, a) > latest) {
                latest = out_start(q, a);
                latest_item = a;
            }
        }
        const uint32_t dequeue = q->items[b].dequeue;
        if (dequeue == SIM_HISTORY_NOTHING || sim_monitor_finish(at(q, dequeue)) >= latest) {
            continue;
        }
        if (is_open(q, latest_item)) {
            const enum sim_monitor_answer answer =
                explain(q, latest_item, sim_monitor_finish(at(q, dequeue)));
            if (answer != SIM_MONITOR_VIOLATED) {
                return answer;
            }
        }
        sim_monitor_name(q->result, q->items[latest_item].enqueue);
        sim_monitor_name(q->result, q->items[latest_item].dequeue);
        return sim_monitor_violated(q->result,
                                    "a value was dequeued ahead of one that was enqueued before it",
                                    q->items[b].enqueue, dequeue);
    }
    return SIM_MONITOR_HOLDS;
}

/* Find the periods during which the queue cannot have been empty: begins in others[], ends in
 * spare[]. Returns their number. */
static uint32_t merge_stretches(struct queue *q)
{
    uint32_t intervals = 0;
    for (uint32_t i = 0; i < q->item_count; i++) {
        if (!may_not_be(q, i) && in_finish(q, i) < out_start(q, i)) {
            q->keys[intervals++] = (uint64_t)in_finish(q, i) << 32 | i;
        }
    }
    sim_sort_u64(q->keys, q->spare, intervals);
    q->stretch_count = intervals;
    uint32_t count = 0;
    for (uint32_t i = 0; i < intervals; i++) {
        const uint64_t from = q->keys[i] >> 32;
        const uint64_t to = out_start(q, (uint32_t)q->keys[i]);
        if (count > 0 && from < q->spare[count - 1]) {
            q->spare[count - 1] = to > q->spare[count - 1] ? to : q->spare[count - 1];
        } else {
            q->others[count] = from;
            q->spare[count++] = to;
        }
    }
    return count;
}

/* Name items such that at every moment of a dequeue that returned "empty", one of them must have
 * been inside: each time, choose the one that stays longest. keys[] are the items, as
 * merge_stretches() sorted them. */
static void name_cover(struct queue *q, const struct sim_history_operation *empty)
{
    uint64_t covered = sim_monitor_start(empty);
    for (uint32_t next = 0; covered <= sim_monitor_finish(empty);) {
        uint64_t best = 0;
        uint32_t best_item = 0;
        for (; next < q->stretch_count && q->keys[next] >> 32 < covered; next++) {
            const uint32_t item = (uint32_t)q->keys[next];
            if (out_start(q, item) > best) {
                best = out_start(q, item);
                best_item = item;
            }
        }
        assert(best > covered);
        covered = best;
        /* All different, so no search for duplicates is needed. */
        q->result->witness[q->result->witness_count++] = q->items[best_item].enqueue;
        if (q->items[best_item].dequeue != SIM_HISTORY_NOTHING) {
            q->result->witness[q->result->witness_count++] = q->items[best_item].dequeue;
        }
    }
}

/* The queue was found empty, but items cover the whole time of that dequeue. The open one of them
 * that stays longest, SIM_HISTORY_NOTHING if there is none. */
static uint32_t open_item(const struct queue *q, const struct sim_history_operation *empty)
{
    uint32_t found = SIM_HISTORY_NOTHING;
    for (uint32_t i = 0; i < q->stretch_count; i++) {
        const uint32_t item = (uint32_t)q->keys[i];
        if (q->keys[i] >> 32 < sim_monitor_finish(empty) && is_open(q, item) &&
            (found == SIM_HISTORY_NOTHING || out_start(q, item) > out_start(q, found))) {
            found = item;
        }
    }
    return found;
}

static enum sim_monitor_answer compare_empties(struct queue *q, const uint32_t *places,
                                               uint32_t count)
{
    const uint32_t stretches = merge_stretches(q);
    for (uint32_t i = 0; i < count; i++) {
        const struct sim_history_operation *o = at(q, places[i]);
        if (o->action != SIM_ACTION_DEQUEUE || o->outcome != SIM_OUTCOME_OK ||
            o->result != SIM_VALUE_NIL) {
            continue;
        }
        /* The first period that begins after the dequeue was invoked. */
        const size_t low = sim_count_below64(q->others, stretches, sim_monitor_start(o));
        if (low > 0 && q->spare[low - 1] > sim_monitor_finish(o)) {
            const uint32_t item = open_item(q, o);
            const enum sim_monitor_answer answer = item == SIM_HISTORY_NOTHING
                                                       ? SIM_MONITOR_VIOLATED
                                                       : explain(q, item, sim_monitor_finish(o));
            if (answer != SIM_MONITOR_VIOLATED) {
                return answer;
            }
            name_cover(q, o);
            return sim_monitor_violated(
                q->result, "a dequeue found the queue empty although it must have held a value",
                places[i], places[i]);
        }
    }
    return SIM_MONITOR_HOLDS;
}

static enum sim_monitor_answer judge(struct queue *q, const uint32_t *places, uint32_t count)
{
    if (!gather_enqueues(q, places, count)) {
        return SIM_MONITOR_NOT_APPLICABLE;
    }
    enum sim_monitor_answer answer = gather_dequeues(q, places, count);
    q->again = answer == SIM_MONITOR_HOLDS;
    while (q->again && answer == SIM_MONITOR_HOLDS) {
        q->again = false;
        q->result->steps += count;
        answer = compare_orders(q);
        if (answer == SIM_MONITOR_HOLDS && !q->again) {
            answer = compare_empties(q, places, count);
        }
    }
    return answer;
}

enum sim_monitor_answer sim_monitor_queue(struct sim_monitor *monitor, const uint32_t *places,
                                          uint32_t count, struct sim_monitor_result *result)
{
    struct sim_scratch *scratch = &monitor->scratch;
    struct queue q = {.history = monitor->history,
                      .local = monitor->local,
                      .loose_start = SIM_POSITION_NEVER,
                      .result = result};
    q.loose = sim_scratch_alloc(scratch, count, sizeof *q.loose);
    q.items = sim_scratch_alloc(scratch, count, sizeof *q.items);
    q.keys = sim_scratch_alloc(scratch, count, sizeof *q.keys);
    q.others = sim_scratch_alloc(scratch, count, sizeof *q.others);
    q.spare = sim_scratch_alloc(scratch, count, sizeof *q.spare);
    return scratch->exhausted ? SIM_MONITOR_NO_MEMORY : judge(&q, places, count);
}
