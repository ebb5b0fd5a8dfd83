/* A node's own copies, in memory and in the journal, and the puts and gets that use them. */
#include "nodes/dynamo/dynamo.h"

/* ---- Objects in memory and in packets ------------------------------------------------------ */

struct dynamo_object *dynamo_room(struct dynamo *d, struct store_array *array,
                                  const struct dynamo_object *a, const struct dynamo_object *b)
{
    const size_t words = dynamo_words(a) + dynamo_words(b) + DYNAMO_ADD_WORDS;
    return store_reserve(&d->store, array, 0, words * sizeof(uint64_t));
}

void dynamo_copy(struct dynamo *d, struct store_array *array, const struct dynamo_object *object)
{
    const size_t size_bytes = dynamo_words(object) * sizeof(uint64_t);
    void *copy = store_reserve(&d->store, array, 0, size_bytes);
    if (copy) {
        memcpy(copy, object, size_bytes);
    }
}

bool dynamo_merge_into(struct dynamo *d, struct store_array *array, uint64_t key,
                       const struct dynamo_object *object)
{
    if (dynamo_rule(d, key) == DYNAMO_LWW) { /* It needs no temporary object. */
        const bool changes = !dynamo_wins(dynamo_in(array), object);
        if (changes) {
            dynamo_copy(d, array, object);
        }
        return changes;
    }
    struct dynamo_object *merged = dynamo_room(d, &d->merged, dynamo_in(array), object);
    if (!merged) {
        return false;
    }
    dynamo_merge(merged, dynamo_rule(d, key), dynamo_in(array), object);
    if (dynamo_equal(merged, dynamo_in(array))) {
        return false;
    }
    dynamo_copy(d, array, merged);
    return true;
}

void dynamo_put_object(struct dynamo *d, const struct dynamo_object *object)
{
    store_put_words(&d->store, (const uint64_t *)object, dynamo_words(object));
}

const struct dynamo_object *dynamo_take_object(struct dynamo *d, struct store_packet *packet)
{
    const uint32_t count = packet->left;
    uint64_t *words = store_reserve(&d->store, &d->received, 0, (count + 1) * sizeof *words);
    if (!words) {
        return &dynamo_absent;
    }
    store_take_words(packet, words, count);
    const struct dynamo_object *object = dynamo_object_at(words, count);
    object = object ? object : &dynamo_absent;
    d->clock = sim_max(d->clock, object->stamp);
    return object;
}

/* ---- Slots --------------------------------------------------------------------------------- */

static struct dynamo_slot *find_slot(const struct dynamo_table *table, uint64_t key)
{
    const uint64_t *row = kv_table_find(&table->index, key);
    return row ? dynamo_slot_at(table, (uint32_t)(row - table->index.rows)) : NULL;
}

const struct dynamo_object *dynamo_find(const struct dynamo_table *table, uint64_t key)
{
    const struct dynamo_slot *slot = find_slot(table, key);
    return slot ? dynamo_in(&slot->object) : &dynamo_absent;
}

struct dynamo_slot *dynamo_slot(struct dynamo *d, struct dynamo_table *table, uint64_t key)
{
    struct dynamo_slot *slot = find_slot(table, key);
    if (slot) {
        return slot;
    }
    slot = store_reserve(&d->store, &table->slots, table->index.count, sizeof *slot);
    if (!slot || !kv_table_put(&table->index, d->store.env, key)) {
        return NULL;
    }
    slot->key = key;
    return slot;
}

/* Set the homes that a slot is a hint for, and write the whole slot to the journal. */
static void save(struct dynamo *d, struct dynamo_slot *slot, uint32_t owed)
{
    struct store *s = &d->store;
    d->hint_count += (owed != 0) - (slot->owed != 0);
    slot->owed = owed;
    slot->hinted_ns = owed ? sim_monotonic_ns(s->env) : 0;
    if (!s->started) {
        return;
    }
    sim_publish(s->env, DYNAMO_FACT_HINTS, d->hint_count);
    if (dynamo_setting(d, DYNAMO_FSYNC) != DYNAMO_IN_MEMORY) {
        STORE_PACKET(s, DYNAMO_PUT, slot->key, owed);
        dynamo_put_object(d, dynamo_in(&slot->object));
        store_append(s);
        slot->record = s->appended;
    }
}

void dynamo_replay(void *state, struct store_packet *record)
{
    struct dynamo *d = state;
    struct dynamo_slot *slot = dynamo_slot(d, &d->data, store_take(record));
    if (slot) {
        save(d, slot, (uint32_t)store_take(record));
        dynamo_copy(d, &slot->object, dynamo_take_object(d, record));
    }
}

/* Tell the first element that only the older of two versions has. */
static void tell_discarded(struct dynamo *d, uint64_t key, const struct dynamo_object *a,
                           const struct dynamo_object *b)
{
    const struct dynamo_object *winner = dynamo_wins(a, b) ? a : b;
    const struct dynamo_object *loser = winner == a ? b : a;
    for (size_t i = 0; i < loser->entry_count; i++) {
        const uint64_t value = dynamo_entries(loser)[i].value;
        const bool in_place = i < winner->entry_count && dynamo_entries(winner)[i].value == value;
        if (!in_place && !dynamo_contains(winner, value)) {
            sim_tell(d->store.env, DYNAMO_DISCARDED, (const uint64_t[]){key >> 3, value}, 2);
            return;
        }
    }
}

void dynamo_store(struct dynamo *d, uint64_t key, const struct dynamo_object *object, uint32_t owed)
{
    const uint32_t self = 1U << d->store.self;
    const uint32_t homes = dynamo_homes(d, key);
    struct dynamo_slot *slot = dynamo_slot(d, &d->data, key);
    if (!slot) {
        return;
    }
    owed = (owed | slot->owed) & ~self;
    if (!owed && !(homes & self)) {
        owed = homes; /* A fallback keeps nothing for itself. */
    }
    if (dynamo_has_elements(key) && dynamo_rule(d, key) == DYNAMO_LWW) {
        tell_discarded(d, key, dynamo_in(&slot->object), object);
    }
    if (dynamo_merge_into(d, &slot->object, key, object) || owed != slot->owed) {
        save(d, slot, owed);
        sim_observe(d->store.env, SIM_NOBODY,
                    &(struct dynamo_observation){DYNAMO_STORED, key, dynamo_in(&slot->object)});
    }
}

static bool is_expired_tombstone(const struct dynamo *d, const struct dynamo_slot *slot)
{
    const struct dynamo_object *object = dynamo_in(&slot->object);
    const uint64_t written_ns = (object->stamp >> DYNAMO_LOGICAL_BITS) * SIM_US;
    return dynamo_is_register(slot->key) && object->entry_count == 0 &&
           sim_wall_ns(d->store.env) > written_ns + dynamo_setting(d, DYNAMO_GRACE);
}

void dynamo_release(struct dynamo *d, struct dynamo_slot *slot, uint32_t homes)
{
    const uint32_t owed = slot->owed & ~homes;
    const bool is_home = dynamo_homes(d, slot->key) >> d->store.self & 1;
    const bool drops =
        !owed && dynamo_in(&slot->object)->stamp > 0 && (!is_home || is_expired_tombstone(d, slot));
    if (drops) {
        dynamo_copy(d, &slot->object, &dynamo_absent);
        slot->actor = 0; /* Its count is forgotten, so the name must not be used again. */
    }
    if (drops || owed != slot->owed) {
        save(d, slot, owed);
    }
}

/* ---- Requests ------------------------------------------------------------------------------ */

/* Gets wait for the sync, too: else a quorum could return a value that a crash then undoes. */
static void send_result(struct dynamo *d, uint32_t to, uint64_t key)
{
    const struct dynamo_slot *slot = find_slot(&d->data, key);
    if (slot && slot->record > d->store.synced &&
        dynamo_setting(d, DYNAMO_FSYNC) == DYNAMO_BEFORE_ACK) {
        store_send_durable(&d->store, to);
    } else {
        store_send(&d->store, to);
    }
}

void dynamo_on_put(struct dynamo *d, struct store_packet *message)
{
    const uint64_t request = store_take(message);
    const uint64_t key = store_take(message);
    const uint32_t owed = (uint32_t)store_take(message);
    if (message->from >= d->size) {
        sim_tell(d->store.env, DYNAMO_PUT_ARRIVED, &key, 1);
    }
    dynamo_store(d, key, dynamo_take_object(d, message), owed);
    STORE_PACKET(&d->store, DYNAMO_PUT_RESULT, request);
    send_result(d, message->from, key);
}

void dynamo_on_get(struct dynamo *d, struct store_packet *message)
{
    const uint64_t request = store_take(message);
    const uint64_t key = store_take(message);
    if (message->from >= d->size) {
        sim_tell(d->store.env, DYNAMO_GET_ARRIVED, &key, 1);
    }
    STORE_PACKET(&d->store, DYNAMO_GET_RESULT, request);
    dynamo_put_object(d, dynamo_find(&d->data, key));
    send_result(d, message->from, key);
}
