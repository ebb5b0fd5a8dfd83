/* The checks `no_lost_writes` and `replicas_converge`; docs/systems/dynamo.md defines a lost
 * write. */
#include "nodes/dynamo/dynamo.h"
#include "nodes/store/lost.h"

#include <inttypes.h>

/* NULL while the node is down or starting. */
static const struct dynamo *node_at(const struct sim_checker *checker, uint32_t place)
{
    const struct dynamo *d = sim_checker_state(checker, sim_checker_node(checker, place));
    return d && d->store.started ? d : NULL;
}

static bool all_run(const struct sim_checker *checker)
{
    uint32_t place = 0;
    while (place < sim_checker_nodes(checker) && node_at(checker, place)) {
        place++;
    }
    return place == sim_checker_nodes(checker);
}

/* ---- no_lost_writes ------------------------------------------------------------------------ */

/* The maps of the check, each of a key and one more number. */
enum map {
    REPLACED, /* value: a later write or remove had read it */
    DELETED,  /* 0: a delete has begun */
    STAMP,    /* operation: its greatest acknowledged timestamp */
    JUDGED,   /* 0: the writes of the key have been judged */
};

static uint64_t map_of(enum map map, uint64_t key)
{
    return sim_mix64(key) + map;
}

static uint64_t stamp_of(const struct sim_checker *checker, const struct sim_operation *operation)
{
    return sim_checker_get(checker, map_of(STAMP, dynamo_key(operation)), store_digest(operation));
}

static void lost_observed(void *state, struct sim_checker *checker, uint32_t node,
                          const void *observation)
{
    const struct dynamo_observation *o = observation;
    if (o->what == DYNAMO_ACKNOWLEDGED) {
        sim_checker_put(checker, map_of(STAMP, o->key), store_digest(o->operation),
                        sim_max(o->object->stamp, stamp_of(checker, o->operation)));
    } else if (o->what == DYNAMO_SUPERSEDED && o->operation->function == DYNAMO_REMOVE) {
        sim_checker_put(checker, map_of(REPLACED, o->key), o->operation->value, 1);
    } else if (o->what == DYNAMO_SUPERSEDED) {
        for (size_t i = 0; i < o->object->entry_count; i++) {
            sim_checker_put(checker, map_of(REPLACED, o->key), dynamo_entries(o->object)[i].value,
                            1);
        }
        if (o->operation->function == DYNAMO_DELETE) {
            sim_checker_put(checker, map_of(DELETED, o->key), 0, 1);
        }
    }
}

static uint64_t element_id(uint64_t key, uint64_t value)
{
    return sim_mix64(~sim_mix64(key) + value);
}

static void lost_told(void *state, struct sim_checker *checker, const struct sim_told *t)
{
    if (t->tell == DYNAMO_DISCARDED) {
        store_note_loss(checker, element_id(t->words[0], t->words[1]), t->node);
    }
}

/* What all repair would end with: the merger of all copies and hints. NULL without memory. */
static const struct dynamo_object *final_object(struct sim_checker *checker, uint64_t key)
{
    const struct dynamo_object *all = &dynamo_absent;
    for (uint32_t place = 0; all && place < sim_checker_nodes(checker); place++) {
        const struct dynamo *d = node_at(checker, place);
        const struct dynamo_object *own = dynamo_find(&d->data, key);
        struct dynamo_object *merged =
            sim_checker_alloc(checker, (dynamo_words(all) + dynamo_words(own)) * sizeof(uint64_t));
        if (merged) {
            dynamo_merge(merged, dynamo_rule(d, key), all, own);
        }
        all = merged;
    }
    return all;
}

static const char outdated[] =
    "a write that had ended before the lost one began has a larger timestamp";

/* Of a register whose last writer wins. `earlier` is the greatest timestamp of the writes that had
 * returned when this one began. */
static const char *lost_by_timestamp(const struct sim_checker *checker,
                                     const struct sim_operation *write,
                                     const struct dynamo_object *final, uint64_t earlier)
{
    const uint64_t stamp = stamp_of(checker, write);
    if (stamp < earlier) {
        return outdated;
    }
    const bool deleted =
        final->entry_count == 0 && sim_checker_get(checker, map_of(DELETED, dynamo_key(write)), 0);
    return final->stamp < stamp && !deleted ? "the replicas have only older versions" : NULL;
}

static const char *lost_by_value(const struct sim_checker *checker,
                                 const struct sim_operation *write,
                                 const struct dynamo_object *final)
{
    const bool kept = write->function >= SIM_FUNCTION_OWN || dynamo_contains(final, write->value) ||
                      sim_checker_get(checker, map_of(REPLACED, dynamo_key(write)), write->value);
    return kept ? NULL
                : "the merged replicas lack the write, and no client read it and then overwrote it";
}

/* Judge all writes with the key of write `first`, in the order of their return. `stamps[i]`
 * becomes the greatest timestamp of this key among the writes up to i. */
static void judge_key(struct store_writes *writes, struct sim_checker *checker, size_t first,
                      uint64_t *stamps)
{
    const uint64_t key = dynamo_key(&writes->rows[first].operation);
    const bool by_timestamp = dynamo_is_register(key) && node_at(checker, 0)->resolve == DYNAMO_LWW;
    const struct dynamo_object *final = final_object(checker, key);
    uint64_t sum = 0;
    for (size_t i = first; final && i < writes->count; i++) {
        const struct sim_history_row *row = &writes->rows[i];
        const char *why;
        stamps[i] = i > first ? stamps[i - 1] : 0;
        if (dynamo_key(&row->operation) != key) {
            continue;
        }
        if (by_timestamp) {
            size_t k = i;
            while (k > first && writes->rows[k - 1].return_event > row->invoke_event) {
                k--;
            }
            why = lost_by_timestamp(checker, &row->operation, final, k > first ? stamps[k - 1] : 0);
            /* A late attempt of a retried write may have been stamped after its return. */
            stamps[i] =
                sim_max(stamps[i], row->attempts == 1 ? stamp_of(checker, &row->operation) : 0);
        } else if (row->operation.function == SIM_INCREMENT) {
            sum += row->operation.value;
            why = sum > dynamo_sum(final)
                      ? "the counter is below the sum of the increments up to this one"
                      : NULL;
        } else {
            why = lost_by_value(checker, &row->operation, final);
        }
        store_judge_write(writes, checker, row, why);
    }
}

static uint32_t lost_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    return all_run(checker) ? SIM_NOBODY : SIM_ASK_LATER;
}

static struct store_loss first_loss(const struct store_writes *writes,
                                    const struct sim_checker *checker)
{
    const struct sim_history_row *row = writes->first_lost;
    if (!row) {
        return (struct store_loss){0};
    }
    if (writes->why == outdated) {
        return store_loss_at_return(row);
    }
    return store_noted_loss(checker, element_id(row->operation.key, row->operation.value),
                            "discarded the write in favour of a later version that lacks it");
}

static void lost_finish(void *state, struct sim_checker *checker)
{
    struct store_writes *writes = state;
    uint64_t *stamps = sim_checker_alloc(checker, (writes->count + 1) * sizeof *stamps);
    for (size_t i = 0; stamps && all_run(checker) && i < writes->count; i++) {
        const uint64_t judged = map_of(JUDGED, dynamo_key(&writes->rows[i].operation));
        if (!sim_checker_get(checker, judged, 0)) {
            sim_checker_put(checker, judged, 0, 1);
            judge_key(writes, checker, i, stamps);
        }
    }
    store_report_lost(writes, checker, first_loss(writes, checker));
}

/* ---- replicas_converge --------------------------------------------------------------------- */

struct convergence {
    uint64_t healed_ns; /* 0: not yet. */
    uint64_t siblings_max;
};

static void converge_observed(void *state, struct sim_checker *checker, uint32_t node,
                              const void *observation)
{
    struct convergence *c = state;
    const struct dynamo_observation *o = observation;
    if (dynamo_is_register(o->key) && o->object->entry_count > c->siblings_max) {
        c->siblings_max = o->object->entry_count;
        sim_checker_figure(checker, 0, c->siblings_max);
    }
}

/* A slot of the node that is a hint, or that differs at another home; NULL if there is none. */
static const struct dynamo_slot *unsettled_slot(const struct sim_checker *checker,
                                                const struct dynamo *d)
{
    for (uint32_t i = 0; i < d->data.index.count; i++) {
        const struct dynamo_slot *slot = dynamo_slot_at(&d->data, i);
        const struct dynamo_object *own = dynamo_in(&slot->object);
        for (uint32_t homes = dynamo_homes(d, slot->key); homes; homes &= homes - 1) {
            const struct dynamo *home = node_at(checker, (uint32_t)__builtin_ctz(homes));
            if (slot->owed ||
                (own->entry_count > 0 && !dynamo_equal(own, dynamo_find(&home->data, slot->key)))) {
                return slot;
            }
        }
    }
    return NULL;
}

static uint32_t converge_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct convergence *c = state;
    c->healed_ns = c->healed_ns ? c->healed_ns : sim_checker_now_ns(checker);
    return all_run(checker) && !unsettled_slot(checker, sim_checker_state(checker, node))
               ? SIM_NOBODY
               : SIM_ASK_LATER;
}

/* A difference is a violation only after each mechanism of repair has had two full rounds. */
static bool had_time(const struct convergence *c, const struct sim_checker *checker)
{
    const int64_t round_ns =
        sim_checker_setting(checker, DYNAMO_REQUEST_TIMEOUT) +
        sim_checker_setting(checker, DYNAMO_HANDOFF_INTERVAL) +
        sim_checker_nodes(checker) * (sim_checker_setting(checker, DYNAMO_GOSSIP_INTERVAL) +
                                      sim_checker_setting(checker, DYNAMO_EXCHANGE_INTERVAL));
    return c->healed_ns && sim_checker_now_ns(checker) - c->healed_ns > 2 * (uint64_t)round_ns;
}

static void converge_finish(void *state, struct sim_checker *checker)
{
    uint32_t keys = 0;
    for (uint32_t place = 0; all_run(checker) && place < sim_checker_nodes(checker); place++) {
        const uint32_t node = sim_checker_node(checker, place);
        const struct dynamo_slot *slot = unsettled_slot(checker, node_at(checker, place));
        if (slot && !had_time(state, checker)) {
            return;
        }
        if (slot) {
            sim_checker_violate(
                checker, node, "long after all faults have ended, %s %s key %" PRIu64,
                sim_checker_name(checker, node),
                slot->owed ? "still has a hint for" : "and another home replica differ on",
                slot->key >> 3);
        }
        keys += node_at(checker, place)->data.index.count;
    }
    if (keys > 0) {
        sim_checker_exercise(checker);
    }
}

const struct sim_check_kind dynamo_checks[DYNAMO_CHECK_COUNT] = {
    {STORE_NO_LOST_WRITES, .told = lost_told, .observed = lost_observed, .ended = store_note_write,
     .asks = lost_asks, .finish = lost_finish},
    {.name = "replicas_converge",
     .summary =
         "After healing, all hints are delivered and the home replicas of each key are equal.",
     .state_bytes = sizeof(struct convergence),
     .observed = converge_observed,
     .asks = converge_asks,
     .finish = converge_finish,
     .figures =
         &(const struct sim_figure){
             "siblings_max", "Largest number of siblings (concurrent values) that a register had."},
     .figure_count = 1},
};
