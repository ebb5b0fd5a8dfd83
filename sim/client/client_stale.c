/* Counts stale reads: reads that miss a write which was acknowledged before they began. The parts
 * of a transaction count like single reads and writes.
 *
 * A read of a list or a set misses the elements that it lacks, and one of a counter the increments
 * by which it is too low. A read of a register misses a write if that began after the write of the
 * value read had returned. Each stale read violates linearizability; other reads may violate it,
 * too, which the check `linearizable` finds.
 *
 * Walks the history once, in the order of invocation. For each register it keeps the writes whose
 * value may be current. `newest` is the write that began last among those that have returned; a
 * write that had returned before `newest` began has been overwritten.
 *
 * A long run counts its reads in parts, and discards the overwritten writes of each part
 * (history_discard.c). A later read of such a value is stale by an unknown amount. */
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"

#include <stdlib.h>

struct write { /* Lists are linked by place in `writes`, from 1. */
    uint32_t row;
    uint32_t next;
    uint32_t next_current;
    uint64_t value;
};

struct object_writes {
    uint32_t id;       /* Its group and its enum sim_object. */
    uint32_t newest;   /* Of the writes that have returned, the one begun last. */
    uint32_t current;  /* First of the writes that may be current; of a counter: not in `sum`. */
    uint32_t in_doubt; /* First of the writes that never return, which stay current. */
    uint32_t all;      /* First of all writes, the one begun last. */
    uint64_t key;
    uint64_t sum; /* Of a counter: the increments that have returned. */
};

struct stale {
    const struct sim_world *world;
    struct object_writes *objects; /* Hash table; `capacity` is a power of two. */
    size_t capacity;
    struct write *writes;
    uint32_t write_count;
    uint64_t *elements; /* Hash table of one read's elements, with room for the longest. */
};

struct staleness { /* Of one read (Bailis et al., VLDB 2012, section 3). */
    uint64_t missed;
    uint64_t age_ns;
    bool beyond; /* It may have missed discarded writes, too. */
};

static uint32_t id_of(uint32_t group, uint32_t function)
{
    return group * (SIM_OBJECT_COUNT + 1) + sim_function_object(function);
}

static struct object_writes *find(const struct stale *s, uint32_t id, uint64_t key)
{
    size_t i = sim_mix64(key ^ (uint64_t)id << 48) & (s->capacity - 1);
    while (s->objects[i].all && (s->objects[i].key != key || s->objects[i].id != id)) {
        i = (i + 1) & (s->capacity - 1);
    }
    return &s->objects[i];
}

static const struct sim_history_row *row_of(const struct stale *s, uint32_t write)
{
    return &s->world->history[s->writes[write].row];
}

/* An operation that was given up has not returned, and never will. */
static bool has_returned(const struct stale *s, uint32_t write, uint64_t before_event)
{
    const uint64_t event = row_of(s, write)->return_event;
    return event > 0 && event < before_event;
}

static void miss(const struct stale *s, const struct sim_history_row *read, uint32_t write,
                 struct staleness *staleness)
{
    const uint64_t age_ns = read->invoke_ns - row_of(s, write)->return_ns;
    staleness->missed++;
    staleness->age_ns = age_ns > staleness->age_ns ? age_ns : staleness->age_ns;
}

/* Drop the writes that returned before `event` from the current ones, and add them to the sum. */
static void retire(struct stale *s, struct object_writes *o, uint64_t event)
{
    for (uint32_t *w = &o->current; *w;) {
        if (has_returned(s, *w, event)) {
            o->sum += s->writes[*w].value;
            *w = s->writes[*w].next_current;
        } else {
            w = &s->writes[*w].next_current;
        }
    }
}

/* Update `newest` to the state before `event`, and drop the writes that have been overwritten. */
static inline void advance(struct stale *s, struct object_writes *o, uint64_t event)
{
    for (uint32_t w = o->current; w; w = s->writes[w].next_current) {
        if (w > o->newest && has_returned(s, w, event)) {
            o->newest = w;
        }
    }
    if (o->newest) {
        retire(s, o, row_of(s, o->newest)->invoke_event);
    }
}

static bool has_value(const struct stale *s, uint32_t first_current, uint64_t value)
{
    uint32_t w = first_current;
    while (w && s->writes[w].value != value) {
        w = s->writes[w].next_current;
    }
    return w != 0;
}

/* Does an operation that began during a read write this value? */
static bool is_written_during(const struct stale *s, const struct sim_history_row *read,
                              uint64_t value)
{
    const struct sim_history_row *end = s->world->history + s->world->history_count;
    struct sim_part part;
    for (const struct sim_history_row *row = read + 1;
         row < end && row->invoke_event < read->return_event; row++) {
        for (uint32_t i = 0; sim_operation_part(&row->operation, i, &part); i++) {
            if (!sim_function_reads(part.function) && part.value == value) {
                return true;
            }
        }
    }
    return false;
}

/* A value that no write has written so far is not stale. */
static struct staleness of_register(struct stale *s, struct object_writes *o,
                                    const struct sim_history_row *read, uint64_t value)
{
    struct staleness staleness = {0};
    advance(s, o, read->invoke_event);
    if (!o->newest || has_value(s, o->current, value) || has_value(s, o->in_doubt, value)) {
        return staleness;
    }
    uint32_t seen = o->all;
    while (seen && s->writes[seen].value != value) {
        seen = s->writes[seen].next;
    }
    if (s->world->history_discarded > 0) {
        /* An old transaction may have stayed for another key's sake. */
        staleness.beyond = seen ? s->writes[seen].row < s->world->history_judged &&
                                      row_of(s, seen)->operation.function == SIM_TXN
                                : value == 0 || !is_written_during(s, read, value);
        staleness.missed = staleness.beyond;
    }
    for (uint32_t w = o->all; w != seen && (seen || value == 0); w = s->writes[w].next) {
        if (has_returned(s, w, read->invoke_event) &&
            (!seen || has_returned(s, seen, row_of(s, w)->invoke_event))) {
            miss(s, read, w, &staleness);
        }
    }
    return staleness;
}

/* A sum does not show which increments it lacks: they are taken to be the latest. */
static struct staleness of_counter(struct stale *s, struct object_writes *o,
                                   const struct sim_history_row *read, uint64_t value)
{
    struct staleness staleness = {0};
    retire(s, o, read->invoke_event);
    for (uint32_t w = o->all; w && value < o->sum; w = s->writes[w].next) {
        if (has_returned(s, w, read->invoke_event)) {
            miss(s, read, w, &staleness);
            value += s->writes[w].value;
        }
    }
    return staleness;
}

static size_t table_size(size_t count)
{
    size_t size = 4;
    while (size < 2 * count) {
        size *= 2;
    }
    return size;
}

static uint64_t *slot_of(uint64_t *table, size_t size, uint64_t element)
{
    size_t i = sim_mix64(element) & (size - 1);
    while (table[i] && table[i] != element) {
        i = (i + 1) & (size - 1);
    }
    return &table[i];
}

static struct staleness of_elements(struct stale *s, const struct object_writes *o,
                                    const struct sim_history_row *read, const uint64_t *elements,
                                    uint32_t count)
{
    struct staleness staleness = {0};
    const size_t size = table_size(count);
    memset(s->elements, 0, size * sizeof *s->elements);
    for (uint32_t i = 0; i < count; i++) {
        *slot_of(s->elements, size, elements[i]) = elements[i];
    }
    for (uint32_t w = o->all; w; w = s->writes[w].next) {
        const uint64_t value = s->writes[w].value;
        if (has_returned(s, w, read->invoke_event) && *slot_of(s->elements, size, value) != value) {
            miss(s, read, w, &staleness);
        }
    }
    return staleness;
}

static void add_write(struct stale *s, uint32_t row, const struct sim_part *part)
{
    const uint32_t id = id_of(s->world->history[row].group, part->function);
    struct object_writes *o = find(s, id, part->key);
    uint32_t *list = s->world->history[row].return_event > 0 ? &o->current : &o->in_doubt;
    s->writes[++s->write_count] = (struct write){row, o->all, *list, part->value};
    o->id = id;
    o->key = part->key;
    o->all = *list = s->write_count;
}

static bool is_judged(uint32_t function)
{
    const uint32_t object = sim_function_object(function);
    return object == SIM_OBJECT_REGISTER || object == SIM_OBJECT_LIST || object == SIM_OBJECT_SET ||
           object == SIM_OBJECT_COUNTER;
}

/* A kind's own write to the key, such as a delete, may explain what a read lacks. */
static bool may_be_removed(const struct stale *s, uint32_t group, const struct sim_part *read,
                           const uint64_t *words)
{
    return (read->function == SIM_READ_SET || (read->function == SIM_READ && *words == 0)) &&
           find(s, id_of(group, SIM_FUNCTION_OWN), read->key)->all;
}

/* Note the writes of an operation, and find its stalest read. False if it has read nothing. */
static bool visit(struct stale *s, uint32_t number, struct staleness *worst)
{
    const struct sim_history_row *row = &s->world->history[number];
    bool has_read = false;
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(&row->operation, i, &part) && is_judged(part.function);
         i++) {
        if (!sim_function_reads(part.function)) {
            add_write(s, number, &part);
            continue;
        }
        uint32_t count;
        const uint64_t *words = sim_history_read(row, i, &count);
        if (!words || number < s->world->history_judged || !sim_row_is_measured(s->world, row) ||
            may_be_removed(s, row->group, &part, words)) {
            continue;
        }
        struct object_writes *o = find(s, id_of(row->group, part.function), part.key);
        const struct staleness own = !o->all                     ? (struct staleness){0}
                                     : part.function == SIM_READ ? of_register(s, o, row, *words)
                                     : part.function == SIM_READ_COUNTER
                                         ? of_counter(s, o, row, *words)
                                         : of_elements(s, o, row, words, count);
        worst->missed = own.missed > worst->missed ? own.missed : worst->missed;
        worst->age_ns = own.age_ns > worst->age_ns ? own.age_ns : worst->age_ns;
        worst->beyond |= own.beyond;
        has_read = true;
    }
    return has_read;
}

/* Add the reads in the rows before `end` to `count`. */
static void count_reads(struct stale *s, size_t end, struct sim_stale_count *count,
                        uint64_t *ages_ns)
{
    for (uint32_t i = 0; i < s->world->history_count; i++) {
        const struct sim_history_row *row = &s->world->history[i];
        if (row->operation.function >= SIM_FUNCTION_OWN && !sim_row_reads(s->world, row)) {
            add_write(s, i, &(struct sim_part){SIM_FUNCTION_OWN, row->operation.key});
        }
    }
    for (uint32_t i = 0; i < end; i++) {
        struct staleness own = {0};
        count->reads += s->world->history[i].outcome != SIM_OUTCOME_FAIL && visit(s, i, &own);
        if (own.missed == 0) {
            continue;
        }
        count->stale++;
        count->missed_max = own.missed > count->missed_max ? own.missed : count->missed_max;
        count->age_max_ns = own.age_ns > count->age_max_ns ? own.age_ns : count->age_max_ns;
        count->beyond |= own.beyond;
        if (ages_ns) {
            ages_ns[i] = own.age_ns > 0 ? own.age_ns : 1;
        }
    }
}

/* Uses temporary memory from the heap, so that snapshots of the world do not grow. False if there
 * is none; release in either case. */
static bool stale_init(struct stale *s, const struct sim_world *world)
{
    size_t parts = 0;
    size_t words = 0;
    for (size_t i = 0; i < world->history_count; i++) {
        const struct sim_history_row *row = &world->history[i];
        parts += row->operation.function == SIM_TXN ? SIM_TXN_PARTS_MAX : 1;
        words = row->word_count > words ? row->word_count : words;
    }
    *s = (struct stale){.world = world, .capacity = table_size(parts)};
    s->objects = calloc(s->capacity, sizeof *s->objects);
    s->writes = calloc(parts + 1, sizeof *s->writes);
    s->elements = calloc(table_size(words), sizeof *s->elements);
    return s->objects && s->writes && s->elements;
}

static void stale_release(struct stale *s)
{
    free(s->objects);
    free(s->writes);
    free(s->elements);
}

/* Reads from `event` on need the writes that may be a register's value, one of a kind's own writes
 * to a key, and all writes of other objects. */
static void mark_needed(struct stale *s, struct object_writes *o, uint64_t event, bool *needed)
{
    const uint32_t group = row_of(s, o->all)->group;
    if (o->id == id_of(group, SIM_FUNCTION_OWN)) {
        needed[s->writes[o->all].row] = true;
    } else if (o->id == id_of(group, SIM_WRITE)) {
        advance(s, o, event);
        for (uint32_t w = o->current; w; w = s->writes[w].next_current) {
            needed[s->writes[w].row] = true;
        }
        for (uint32_t w = o->in_doubt; w; w = s->writes[w].next_current) {
            needed[s->writes[w].row] = true;
        }
    } else {
        for (uint32_t w = o->all; w; w = s->writes[w].next) {
            needed[s->writes[w].row] = true;
        }
    }
}

bool sim_client_stale_count(struct sim_world *world, size_t end, bool *needed)
{
    struct stale s;
    assert(end < world->history_count);
    const bool made = stale_init(&s, world);
    if (made) {
        count_reads(&s, end, &world->stale, NULL);
    }
    for (size_t i = 0; made && i < s.capacity; i++) {
        if (s.objects[i].all) {
            mark_needed(&s, &s.objects[i], world->history[end].invoke_event, needed);
        }
    }
    stale_release(&s);
    return made;
}

/* The count of the whole run; it has no reads if there is no memory. */
static struct sim_stale_count count_all(const struct sim_world *world, uint64_t *ages_ns)
{
    struct stale s;
    struct sim_stale_count count = {0};
    if (stale_init(&s, world)) {
        count = world->stale;
        count_reads(&s, world->history_count, &count, ages_ns);
    }
    stale_release(&s);
    return count;
}

void sim_client_measure_staleness(struct sim_world *world)
{
    struct sim_metrics *metrics = &world->metrics;
    const struct sim_stale_count count = count_all(world, NULL);
    const bool exact = count.reads > 0 && !count.beyond;
    metrics->stale_reads = count.reads > 0 ? count.stale : SIM_UNMEASURED;
    metrics->fresh_reads_ppm = count.reads > 0
                                   ? sim_muldiv64(count.reads - count.stale, SIM_PPM, count.reads)
                                   : SIM_UNMEASURED;
    metrics->t_visibility_max_ns = exact ? count.age_max_ns : SIM_UNMEASURED;
    metrics->k_staleness_max = exact ? count.missed_max : SIM_UNMEASURED;
}

void sim_inspect_stale_reads(const struct sim_world *world, uint64_t *ages_ns)
{
    (void)count_all(world, ages_ns);
}
