/* The store as bytes, for snapshots. */
#include "nodes/base/reader.h"
#include "nodes/kv/kv_internal.h"

/* In the first word: what follows registers and sessions. */
#define LISTS_FOLLOW (UINT64_C(1) << 63)
#define OBJECTS_FOLLOW (UINT64_C(1) << 62)

/* ---- Tables ------------------------------------------------------------------------------ */

static size_t table_words(const struct kv_table *table)
{
    return 1 + (size_t)table->count * table->row_words;
}

static uint8_t *table_encode(const struct kv_table *table, uint64_t flag, uint8_t *bytes)
{
    sim_put64(bytes, table->count | flag);
    bytes += 8;
    for (size_t i = 0; i < table_words(table) - 1; i++, bytes += 8) {
        sim_put64(bytes, table->rows[i]);
    }
    return bytes;
}

/* ---- Lists ------------------------------------------------------------------------------- */

static size_t lists_words(const struct kv_table *lists)
{
    size_t words = 1;
    for (uint32_t i = 0; i < lists->count; i++) {
        words += 2 + (size_t)kv_table_row(lists, i)[LIST_COUNT];
    }
    return words;
}

static uint8_t *lists_encode(const struct kv_table *lists, uint8_t *bytes)
{
    sim_put64(bytes, lists->count);
    bytes += 8;
    for (uint32_t i = 0; i < lists->count; i++) {
        const uint64_t *list = kv_table_row(lists, i);
        const uint64_t *elements = kv_list_elements(list);
        sim_put64(bytes, list[LIST_KEY]);
        sim_put64(bytes + 8, list[LIST_COUNT]);
        bytes += 16;
        for (uint64_t k = 0; k < list[LIST_COUNT]; k++, bytes += 8) {
            sim_put64(bytes, elements[k]);
        }
    }
    return bytes;
}

/* ---- The store --------------------------------------------------------------------------- */

static bool has_lists(const struct kv *kv)
{
    return kv->lists.count > 0 || kv->reads.count > 0;
}

static bool has_objects(const struct kv *kv)
{
    const struct kv_objects *o = kv->objects;
    return o && (o->sets.count || o->queues.count || o->counters.count || o->locks.count);
}

static bool sessions_are_valid(const struct kv_table *sessions)
{
    for (uint32_t i = 0; i < sessions->count; i++) {
        const uint64_t *row = kv_table_row(sessions, i);
        if (row[SESSION_CLIENT] > UINT32_MAX || row[SESSION_ANSWER] > SIM_ANSWER_FAILED) {
            return false;
        }
    }
    return true;
}

size_t kv_encoded_bytes(const struct kv *kv)
{
    size_t words = table_words(&kv->values) + table_words(&kv->sessions);
    if (has_lists(kv)) {
        words += lists_words(&kv->lists) + table_words(&kv->reads);
    }
    if (has_objects(kv)) {
        words += lists_words(&kv->objects->sets) + lists_words(&kv->objects->queues) +
                 table_words(&kv->objects->counters) + table_words(&kv->objects->locks);
    }
    return 8 * words;
}

void kv_encode(const struct kv *kv, uint8_t *bytes)
{
    const uint64_t flags =
        (has_lists(kv) ? LISTS_FOLLOW : 0) | (has_objects(kv) ? OBJECTS_FOLLOW : 0);
    bytes = table_encode(&kv->values, flags, bytes);
    bytes = table_encode(&kv->sessions, 0, bytes);
    if (has_lists(kv)) {
        bytes = lists_encode(&kv->lists, bytes);
        bytes = table_encode(&kv->reads, 0, bytes);
    }
    if (has_objects(kv)) {
        bytes = lists_encode(&kv->objects->sets, bytes);
        bytes = lists_encode(&kv->objects->queues, bytes);
        bytes = table_encode(&kv->objects->counters, 0, bytes);
        (void)table_encode(&kv->objects->locks, 0, bytes);
    }
}

static uint64_t table_digest(uint64_t h, const struct kv_table *table)
{
    h = sim_mix64(h ^ table->count);
    for (size_t i = 0; i < table_words(table) - 1; i++) {
        h = sim_mix64(h ^ table->rows[i]);
    }
    return h;
}

static uint64_t lists_digest(uint64_t h, const struct kv_table *lists)
{
    for (uint32_t i = 0; i < lists->count; i++) {
        const uint64_t *list = kv_table_row(lists, i);
        h = sim_mix64(sim_mix64(h ^ list[LIST_KEY]) ^ list[LIST_COUNT]);
        h = sim_mix64(h ^ list[LIST_DIGEST]);
    }
    return h;
}

uint64_t kv_digest(const struct kv *kv)
{
    uint64_t h = table_digest(0, &kv->values);
    h = table_digest(h, &kv->sessions);
    h = table_digest(h, &kv->reads);
    h = lists_digest(h, &kv->lists);
    if (has_objects(kv)) {
        h = lists_digest(h, &kv->objects->sets);
        h = lists_digest(sim_mix64(h), &kv->objects->queues);
        h = table_digest(h, &kv->objects->counters);
        h = table_digest(h, &kv->objects->locks);
    }
    return h;
}

/* ---- Decoding ---------------------------------------------------------------------------- */

/* After the first error `in.bad` is set, and all further tables read as empty. */
struct decoder {
    struct node_in in;
    struct sim_env *env;
    bool exhausted; /* The error is a lack of memory. */
};

/* Can the rest of the input hold `count` items? If not, it is malformed. */
static bool has_room(struct decoder *d, uint64_t count, uint32_t item_words)
{
    d->in.bad |= count > node_left(&d->in) / 8 / item_words;
    return !d->in.bad;
}

static void table_decode(struct decoder *d, struct kv_table *table, uint64_t count)
{
    for (uint64_t i = 0; i < count && has_room(d, count - i, table->row_words); i++) {
        uint64_t *row = kv_table_put(table, d->env, node_take64(&d->in));
        d->exhausted = !row;
        d->in.bad = table->count != i + 1; /* The same key twice is malformed. */
        for (uint32_t word = 1; row && word < table->row_words; word++) {
            row[word] = node_take64(&d->in);
        }
    }
}

static void lists_decode(struct decoder *d, struct kv_table *lists)
{
    for (uint64_t left = node_take64(&d->in); left > 0 && !d->in.bad; left--) {
        const uint64_t key = node_take64(&d->in);
        const uint64_t count = node_take64(&d->in);
        d->in.bad |= kv_table_find(lists, key) != NULL;
        if (!has_room(d, count, 1)) {
            return;
        }
        uint64_t *list = kv_lists_reserve(lists, d->env, key, count);
        d->in.bad = d->exhausted = !list;
        for (uint64_t k = 0; list && k < count; k++) {
            kv_list_append(list, node_take64(&d->in));
        }
    }
}

static enum sim_status decode(struct decoder *d, struct kv *kv)
{
    const uint64_t first = node_take64(&d->in);
    const bool lists_follow = first & LISTS_FOLLOW;
    const bool objects_follow = first & OBJECTS_FOLLOW;
    table_decode(d, &kv->values, first & ~(LISTS_FOLLOW | OBJECTS_FOLLOW));
    table_decode(d, &kv->sessions, node_take64(&d->in));
    if (lists_follow) {
        lists_decode(d, &kv->lists);
        table_decode(d, &kv->reads, node_take64(&d->in));
    }
    if (objects_follow && !d->in.bad) {
        if (!kv_objects_reserve(kv, d->env)) {
            return SIM_ENOMEM;
        }
        lists_decode(d, &kv->objects->sets);
        lists_decode(d, &kv->objects->queues);
        table_decode(d, &kv->objects->counters, node_take64(&d->in));
        table_decode(d, &kv->objects->locks, node_take64(&d->in));
    }
    const bool valid = !d->in.bad && node_left(&d->in) == 0 && sessions_are_valid(&kv->sessions) &&
                       has_lists(kv) == lists_follow && has_objects(kv) == objects_follow;
    return d->exhausted ? SIM_ENOMEM : valid ? SIM_OK : SIM_EINVAL;
}

enum sim_status kv_decode(struct kv *kv, struct sim_env *env, const uint8_t *bytes,
                          size_t size_bytes)
{
    struct kv decoded;
    kv_init(&decoded);
    decoded.without_sessions = kv->without_sessions;
    const enum sim_status status =
        decode(&(struct decoder){node_in(bytes, size_bytes), env}, &decoded);
    if (status != SIM_OK) {
        kv_release(&decoded, env);
        return status;
    }
    kv_release(kv, env);
    *kv = decoded;
    return SIM_OK;
}
