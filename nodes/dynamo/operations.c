/* What the operations of clients do to objects, and what they return. */
#include "nodes/dynamo/dynamo.h"

/* With both parts in one word, the rule of nodes/clocks/hybrid.h is a maximum. */
uint64_t dynamo_next_stamp(struct dynamo *d)
{
    const uint64_t wall = (sim_wall_ns(d->store.env) / SIM_US + 1) << DYNAMO_LOGICAL_BITS;
    d->clock = sim_max(wall, d->clock + 1);
    return dynamo_setting(d, DYNAMO_STAMPS) == DYNAMO_HYBRID ? d->clock : wall;
}

/* The entries of a list in their order; NULL without memory. */
static const struct dynamo_entry *list_of(struct dynamo *d, const struct dynamo_object *object)
{
    struct dynamo_entry *order =
        store_reserve(&d->store, &d->merged, 0, (size_t)(object->entry_count + 1) * sizeof *order);
    if (order) {
        dynamo_list(object, order);
    }
    return order;
}

static void apply(struct dynamo *d, struct dynamo_object *object, uint64_t actor,
                  const struct sim_operation *operation)
{
    struct dynamo_entry entry = {.value = operation->value, .stamp = object->stamp};
    switch (operation->function) {
    case SIM_WRITE:
    case SIM_ADD:
        dynamo_remove(object, entry.value);
        (void)dynamo_add(object, actor, entry);
        break;
    case DYNAMO_DELETE: /* A tombstone counts in the version vector like any other version. */
        entry.value = 0;
        (void)dynamo_add(object, actor, entry);
        dynamo_remove(object, 0);
        break;
    case DYNAMO_REMOVE:
        dynamo_remove(object, entry.value);
        break;
    case SIM_INCREMENT:
        dynamo_increment(object, actor, entry.value);
        break;
    case SIM_APPEND: {
        const struct dynamo_entry *order = list_of(d, object);
        for (size_t i = 0; order && i < object->entry_count; i++) {
            entry.after = order[i].dot;
            entry.stamp = sim_max(entry.stamp, order[i].stamp + 1);
        }
        (void)dynamo_add(object, actor, entry);
        break;
    }
    }
}

/* An actor must never repeat a count. A node that may have forgotten its count, by a restart or by
 * dropping the object, therefore takes a new random name (Riak's per-key epochs). */
static uint64_t actor_for(struct dynamo *d, struct dynamo_slot *slot)
{
    if (slot->actor == 0) {
        slot->actor = sim_random_between(d->store.env, 1, UINT64_MAX >> DYNAMO_COUNT_BITS);
    }
    return sim_bug(d->store.env, DYNAMO_ACTOR_REUSED) ? d->store.self + 1 : slot->actor;
}

static const struct dynamo_object *
overwrite(struct dynamo *d, const struct sim_operation *operation, const struct dynamo_object *old)
{
    struct dynamo_object *object = dynamo_room(d, &d->updated, old, &dynamo_absent);
    if (object) {
        memcpy(object, old, dynamo_words(old) * sizeof(uint64_t));
        object->stamp = dynamo_next_stamp(d);
        apply(d, object, 1, operation);
    }
    return object;
}

const struct dynamo_object *dynamo_update(struct dynamo *d, const struct sim_operation *operation,
                                          const struct dynamo_object *context)
{
    const uint64_t key = dynamo_key(operation);
    if (dynamo_is_register(key) || operation->function == DYNAMO_REMOVE) {
        sim_observe(d->store.env, SIM_NOBODY,
                    &(struct dynamo_observation){DYNAMO_SUPERSEDED, key, context, operation});
    }
    if (dynamo_rule(d, key) == DYNAMO_LWW) {
        return overwrite(d, operation, dynamo_is_register(key) ? &dynamo_absent : context);
    }
    struct dynamo_slot *slot = dynamo_slot(d, &d->data, key);
    struct dynamo_object *object =
        slot ? dynamo_room(d, &d->updated, dynamo_in(&slot->object), context) : NULL;
    if (!object) {
        return NULL;
    }
    if (dynamo_is_register(key)) {
        dynamo_supersede(object, d->resolve, dynamo_in(&slot->object), context);
    } else {
        dynamo_merge(object, DYNAMO_DOTTED, dynamo_in(&slot->object), context);
    }
    object->stamp = sim_max(object->stamp + 1, dynamo_next_stamp(d));
    apply(d, object, actor_for(d, slot), operation);
    dynamo_store(d, key, object, 0);
    return object;
}

static void reply_values(struct dynamo *d, const struct sim_operation *operation,
                         const struct dynamo_object *object)
{
    const struct dynamo_entry *entries =
        operation->function == SIM_READ_LIST ? list_of(d, object) : dynamo_entries(object);
    struct kv_table values = {.row_words = 1}; /* Retries may have added a value twice. */
    for (size_t i = 0; entries && i < object->entry_count; i++) {
        (void)kv_table_put(&values, d->store.env, entries[i].value);
    }
    sim_reply_words(d->store.env, operation->client, operation->sequence, SIM_ANSWER_OK,
                    values.rows, values.count);
    kv_table_release(&values, d->store.env);
}

void dynamo_reply(struct dynamo *d, const struct dynamo_request *request)
{
    const struct sim_operation *operation = &request->operation;
    const struct dynamo_object *object = dynamo_in(&request->object);
    uint64_t value = operation->value;
    if (operation->function == SIM_READ) {
        value = dynamo_newest(object);
    } else if (operation->function == SIM_READ_COUNTER) {
        value = dynamo_sum(object);
    } else if (dynamo_reads(operation)) {
        reply_values(d, operation, object);
        return;
    } else {
        sim_observe(d->store.env, SIM_NOBODY,
                    &(struct dynamo_observation){DYNAMO_ACKNOWLEDGED, dynamo_key(operation), object,
                                                 operation});
    }
    sim_reply(d->store.env, operation->client, operation->sequence, SIM_ANSWER_OK, value);
}
