#include "nodes/dynamo/object.h"

#include "sim/base/sort.h"

const struct dynamo_object dynamo_absent = {0};

const struct dynamo_object *dynamo_object_at(const uint64_t *words, uint32_t count)
{
    const struct dynamo_object *object = (const struct dynamo_object *)words;
    const bool fits = count >= 3 && object->actor_count < count && object->entry_count < count &&
                      dynamo_words(object) == count;
    return fits ? object : NULL;
}

bool dynamo_equal(const struct dynamo_object *a, const struct dynamo_object *b)
{
    return dynamo_words(a) == dynamo_words(b) &&
           memcmp(a, b, dynamo_words(a) * sizeof(uint64_t)) == 0;
}

uint64_t dynamo_digest(const struct dynamo_object *object)
{
    const uint64_t *words = (const uint64_t *)object;
    uint64_t digest = 0;
    for (uint32_t i = 0; i < dynamo_words(object); i++) {
        digest = sim_mix64(digest ^ words[i]);
    }
    return digest;
}

/* ---- Version vectors ----------------------------------------------------------------------- */

static uint64_t actor_of(uint64_t dot)
{
    return dot >> DYNAMO_COUNT_BITS;
}

static bool has_seen(const struct dynamo_object *object, uint64_t dot)
{
    for (size_t i = 0; i < object->actor_count; i++) {
        if (actor_of(object->vector[i]) == actor_of(dot)) {
            return object->vector[i] >= dot;
        }
    }
    return false;
}

static bool descends(const struct dynamo_object *a, const struct dynamo_object *b)
{
    size_t i = 0;
    while (i < b->actor_count && has_seen(a, b->vector[i])) {
        i++;
    }
    return i == b->actor_count;
}

/* Make `out` an object without entries that has seen all that `a` and `b` have seen. */
static void join(struct dynamo_object *out, const struct dynamo_object *a,
                 const struct dynamo_object *b)
{
    size_t count = 0;
    for (size_t i = 0, k = 0; i < a->actor_count || k < b->actor_count;) {
        const bool from_a =
            k == b->actor_count || (i < a->actor_count && a->vector[i] < b->vector[k]);
        const uint64_t dot = from_a ? a->vector[i++] : b->vector[k++];
        count -= count > 0 && actor_of(out->vector[count - 1]) == actor_of(dot);
        out->vector[count++] = dot;
    }
    out->stamp = a->stamp > b->stamp ? a->stamp : b->stamp;
    out->actor_count = count;
    out->entry_count = 0;
}

/* ---- Reconciliation ------------------------------------------------------------------------ */

/* Cassandra's rule for equal timestamps: a tombstone wins, then the greater value. */
bool dynamo_wins(const struct dynamo_object *a, const struct dynamo_object *b)
{
    if (a->stamp != b->stamp) {
        return a->stamp > b->stamp;
    }
    if (dynamo_equal(a, b)) {
        return true;
    }
    if ((a->entry_count == 0) != (b->entry_count == 0)) {
        return a->entry_count == 0;
    }
    if (dynamo_newest(a) != dynamo_newest(b)) {
        return dynamo_newest(a) > dynamo_newest(b);
    }
    return dynamo_digest(a) > dynamo_digest(b);
}

static void keep_unless(struct dynamo_object *out, const struct dynamo_entry *entry, bool obsolete)
{
    if (!obsolete) {
        dynamo_entries(out)[out->entry_count++] = *entry;
    }
}

/* With dots, an entry is obsolete if the other copy has seen it and lacks it. Without them, that
 * is known only if the other copy is newer as a whole. */
void dynamo_merge(struct dynamo_object *out, enum dynamo_resolve resolve,
                  const struct dynamo_object *a, const struct dynamo_object *b)
{
    if (resolve == DYNAMO_LWW) {
        const struct dynamo_object *winner = dynamo_wins(a, b) ? a : b;
        memcpy(out, winner, dynamo_words(winner) * sizeof(uint64_t));
        return;
    }
    const bool dotted = resolve == DYNAMO_DOTTED;
    const int order = dotted ? 0 : descends(a, b) - descends(b, a);
    const struct dynamo_entry *x = dynamo_entries(a);
    const struct dynamo_entry *y = dynamo_entries(b);
    join(out, a, b);
    for (size_t i = 0, k = 0; i < a->entry_count || k < b->entry_count;) {
        if (k == b->entry_count || (i < a->entry_count && x[i].dot < y[k].dot)) {
            keep_unless(out, &x[i], dotted ? has_seen(b, x[i].dot) : order < 0);
            i++;
        } else if (i == a->entry_count || y[k].dot < x[i].dot) {
            keep_unless(out, &y[k], dotted ? has_seen(a, y[k].dot) : order > 0);
            k++;
        } else { /* They differ only if an actor has made a dot twice. */
            keep_unless(out, x[i].value > y[k].value ? &x[i] : &y[k], false);
            i++;
            k++;
        }
    }
}

void dynamo_supersede(struct dynamo_object *out, enum dynamo_resolve resolve,
                      const struct dynamo_object *stored, const struct dynamo_object *context)
{
    const bool all = descends(context, stored);
    join(out, stored, context);
    for (size_t i = 0; i < stored->entry_count; i++) {
        const struct dynamo_entry *entry = &dynamo_entries(stored)[i];
        keep_unless(out, entry, resolve == DYNAMO_DOTTED ? has_seen(context, entry->dot) : all);
    }
}

/* ---- Updates ------------------------------------------------------------------------------- */

static uint64_t next_dot(struct dynamo_object *object, uint64_t actor)
{
    size_t i = 0;
    while (i < object->actor_count && actor_of(object->vector[i]) < actor) {
        i++;
    }
    if (i == object->actor_count || actor_of(object->vector[i]) != actor) {
        memmove(&object->vector[i + 1], &object->vector[i],
                (dynamo_words(object) - 3 - i) * sizeof(uint64_t));
        object->vector[i] = actor << DYNAMO_COUNT_BITS;
        object->actor_count++;
    }
    return ++object->vector[i];
}

uint64_t dynamo_add(struct dynamo_object *object, uint64_t actor, struct dynamo_entry entry)
{
    entry.dot = next_dot(object, actor);
    struct dynamo_entry *entries = dynamo_entries(object);
    size_t i = (size_t)object->entry_count++;
    for (; i > 0 && entries[i - 1].dot > entry.dot; i--) {
        entries[i] = entries[i - 1];
    }
    entries[i] = entry;
    return entry.dot;
}

void dynamo_remove(struct dynamo_object *object, uint64_t value)
{
    const struct dynamo_entry *entries = dynamo_entries(object);
    const uint64_t count = object->entry_count;
    object->entry_count = 0;
    for (size_t i = 0; i < count; i++) {
        keep_unless(object, &entries[i], entries[i].value == value);
    }
}

void dynamo_increment(struct dynamo_object *object, uint64_t actor, uint64_t amount)
{
    for (size_t i = 0; i < object->entry_count; i++) {
        struct dynamo_entry *entry = &dynamo_entries(object)[i];
        if (actor_of(entry->dot) == actor) {
            entry->dot = next_dot(object, actor);
            entry->value += amount;
            return;
        }
    }
    (void)dynamo_add(object, actor, (struct dynamo_entry){.value = amount});
}

/* ---- Reads --------------------------------------------------------------------------------- */

bool dynamo_contains(const struct dynamo_object *object, uint64_t value)
{
    size_t i = 0;
    while (i < object->entry_count && dynamo_entries(object)[i].value != value) {
        i++;
    }
    return i < object->entry_count;
}

uint64_t dynamo_sum(const struct dynamo_object *object)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < object->entry_count; i++) {
        sum += dynamo_entries(object)[i].value;
    }
    return sum;
}

uint64_t dynamo_newest(const struct dynamo_object *object)
{
    struct dynamo_entry newest = {0};
    for (size_t i = 0; i < object->entry_count; i++) {
        if (dynamo_entries(object)[i].stamp >= newest.stamp) {
            newest = dynamo_entries(object)[i];
        }
    }
    return newest.value;
}

static int by_age(const void *left, const void *right)
{
    const struct dynamo_entry *a = left;
    const struct dynamo_entry *b = right;
    return a->stamp != b->stamp ? sim_compare(a->stamp, b->stamp) : sim_compare(a->dot, b->dot);
}

/* Replay the insertions from the oldest on, each directly after its predecessor. */
void dynamo_list(const struct dynamo_object *object, struct dynamo_entry *order)
{
    const size_t count = (size_t)object->entry_count;
    memcpy(order, dynamo_entries(object), count * sizeof *order);
    sim_sort(order, count, sizeof *order, by_age);
    for (size_t i = 1; i < count; i++) {
        const struct dynamo_entry entry = order[i];
        size_t at = i;
        for (; at > 0 && order[at - 1].dot != entry.after; at--) {
            order[at] = order[at - 1];
        }
        order[at] = entry;
    }
}
