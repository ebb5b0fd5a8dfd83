/* Repair in the background: hinted handoff and anti-entropy (Dynamo, sections 4.6 and 4.7). */
#include "nodes/dynamo/dynamo.h"

void dynamo_push(struct dynamo *d, uint32_t kind, uint32_t replica, uint64_t key,
                 const struct dynamo_object *object)
{
    STORE_PACKET(&d->store, kind, key);
    dynamo_put_object(d, object);
    store_send(&d->store, d->first + replica);
}

void dynamo_on_push(struct dynamo *d, struct store_packet *message)
{
    const uint64_t key = store_take(message);
    const struct dynamo_object *object = dynamo_take_object(d, message);
    dynamo_store(d, key, object, 0);
    if (message->kind == DYNAMO_HANDOFF) {
        STORE_PACKET(&d->store, DYNAMO_HANDOFF_RESULT, key, dynamo_digest(object));
        store_send_durable(&d->store, message->from);
    }
}

/* Drop expired hints and tombstones. */
static void collect_garbage(struct dynamo *d)
{
    const uint64_t now_ns = sim_monotonic_ns(d->store.env);
    const uint64_t window_ns = dynamo_setting(d, DYNAMO_HINT_WINDOW);
    for (uint32_t i = 0; i < d->data.index.count; i++) {
        struct dynamo_slot *slot = dynamo_slot_at(&d->data, i);
        dynamo_release(d, slot, window_ns && now_ns - slot->hinted_ns > window_ns ? slot->owed : 0);
    }
}

/* ---- Hinted handoff ------------------------------------------------------------------------ */

void dynamo_hand_off(struct dynamo *d)
{
    collect_garbage(d);
    for (uint32_t i = 0; i < d->data.index.count; i++) {
        struct dynamo_slot *slot = dynamo_slot_at(&d->data, i);
        for (uint32_t due = slot->owed & ~d->suspected; due; due &= due - 1) {
            dynamo_push(d, DYNAMO_HANDOFF, (uint32_t)__builtin_ctz(due), slot->key,
                        dynamo_in(&slot->object));
        }
        if (sim_bug(d->store.env, DYNAMO_HINT_DROPPED_WHEN_SENT)) {
            dynamo_release(d, slot, ~d->suspected);
        }
    }
}

/* A hint that has changed since it was sent must be sent again. */
void dynamo_on_handoff_result(struct dynamo *d, struct store_packet *message)
{
    struct dynamo_slot *slot = dynamo_slot(d, &d->data, store_take(message));
    if (slot && dynamo_digest(dynamo_in(&slot->object)) == store_take(message)) {
        dynamo_release(d, slot, 1U << message->from);
    }
}

/* ---- Anti-entropy -------------------------------------------------------------------------- */

/* Two nodes compare a Merkle tree over the keys for which both are homes. They take turns to
 * descend into the subtrees that differ, and exchange the objects of the leaves that differ. */
#define FANOUT_BITS 4
#define FANOUT (1U << FANOUT_BITS)
#define LEAF_DEPTH 2

static uint64_t path_of(uint64_t key, uint64_t depth)
{
    return depth == 0 ? 0 : sim_mix64(key) >> (64 - FANOUT_BITS * depth);
}

static bool is_shared(const struct dynamo *d, const struct dynamo_slot *slot, uint32_t peer)
{
    const uint32_t both = 1U << peer | 1U << d->store.self;
    return dynamo_in(&slot->object)->stamp > 0 && (dynamo_homes(d, slot->key) & both) == both;
}

static void digest_children(const struct dynamo *d, uint32_t peer, uint64_t depth, uint64_t path,
                            uint64_t digests[FANOUT])
{
    memset(digests, 0, FANOUT * sizeof *digests);
    for (uint32_t i = 0; i < d->data.index.count; i++) {
        const struct dynamo_slot *slot = dynamo_slot_at(&d->data, i);
        if (path_of(slot->key, depth) == path && is_shared(d, slot, peer)) {
            digests[path_of(slot->key, depth + 1) % FANOUT] +=
                sim_mix64(slot->key ^ dynamo_digest(dynamo_in(&slot->object)));
        }
    }
}

static void send_tree(struct dynamo *d, uint32_t peer, uint64_t depth, uint64_t path)
{
    uint64_t words[2 + FANOUT] = {depth, path};
    digest_children(d, peer, depth, path, words + 2);
    store_begin(&d->store, DYNAMO_TREE);
    store_put_words(&d->store, words, 2 + FANOUT);
    store_send(&d->store, peer);
}

static void send_leaf(struct dynamo *d, uint32_t peer, uint64_t path)
{
    for (uint32_t i = 0; i < d->data.index.count; i++) {
        const struct dynamo_slot *slot = dynamo_slot_at(&d->data, i);
        if (path_of(slot->key, LEAF_DEPTH) == path && is_shared(d, slot, peer)) {
            dynamo_push(d, DYNAMO_REPAIR, peer, slot->key, dynamo_in(&slot->object));
        }
    }
}

void dynamo_exchange(struct dynamo *d)
{
    collect_garbage(d);
    if (d->size > 1) {
        send_tree(d, (d->store.self + 1 + d->exchanges++ % (d->size - 1)) % d->size, 0, 0);
    }
}

void dynamo_on_tree(struct dynamo *d, struct store_packet *message)
{
    const uint64_t depth = store_take(message);
    const uint64_t path = store_take(message);
    uint64_t digests[FANOUT];
    digest_children(d, message->from, depth, path, digests);
    for (uint32_t i = 0; i < FANOUT; i++) {
        const uint64_t child = path * FANOUT + i;
        if (store_take(message) == digests[i]) {
            continue;
        }
        if (depth + 1 < LEAF_DEPTH) {
            send_tree(d, message->from, depth + 1, child);
        } else {
            STORE_PACKET(&d->store, DYNAMO_PULL, child);
            store_send(&d->store, message->from);
            send_leaf(d, message->from, child);
        }
    }
}

void dynamo_on_pull(struct dynamo *d, struct store_packet *message)
{
    send_leaf(d, message->from, store_take(message));
}
