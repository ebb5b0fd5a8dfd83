/* Counts stale reads of registers. A read is stale if its value had been overwritten before the
 * read began: another write began after the value's write had returned, and itself returned before
 * the read began. Each stale read violates linearizability; other reads may violate it, too, which
 * the check `linearizable` finds.
 *
 * Walks the history once, in the order of invocation. For each register it keeps the writes whose
 * value may be current. `newest` is the write that began last among those that have returned; a
 * write that had returned before `newest` began has been overwritten. */
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"

#include <stdlib.h>

struct register_writes {
    uint32_t group;
    uint64_t key;
    uint32_t newest;  /* Of the writes that have returned, the one begun last; row + 1. */
    uint32_t current; /* First of the writes that may be current; row + 1. */
    uint32_t all;     /* First of all writes; row + 1. */
};

struct stale {
    const struct sim_world *world;
    struct register_writes *registers; /* Hash table; `capacity` is a power of two. */
    size_t capacity;
    uint32_t *next_current; /* By row. */
    uint32_t *next;
};

static struct register_writes *find(const struct stale *s, uint32_t group, uint64_t key)
{
    size_t i = sim_mix64(key ^ (uint64_t)group << 48) & (s->capacity - 1);
    while (s->registers[i].all && (s->registers[i].key != key || s->registers[i].group != group)) {
        i = (i + 1) & (s->capacity - 1);
    }
    return &s->registers[i];
}

/* An operation that was given up has not returned, and never will. */
static bool has_returned(const struct stale *s, uint32_t row, uint64_t before_event)
{
    const uint64_t event = s->world->history[row - 1].return_event;
    return event > 0 && event < before_event;
}

/* Update `newest` to the state before `event`, and drop the writes that have been overwritten. */
static void advance(struct stale *s, struct register_writes *r, uint64_t event)
{
    const struct sim_history_row *rows = s->world->history;
    for (uint32_t w = r->current; w; w = s->next_current[w - 1]) {
        if (has_returned(s, w, event) &&
            (!r->newest || rows[w - 1].invoke_event > rows[r->newest - 1].invoke_event)) {
            r->newest = w;
        }
    }
    const uint64_t begin = r->newest ? rows[r->newest - 1].invoke_event : 0;
    for (uint32_t *w = &r->current; *w;) {
        if (has_returned(s, *w, begin)) {
            *w = s->next_current[*w - 1];
        } else {
            w = &s->next_current[*w - 1];
        }
    }
}

/* The first write of `value` in a list of rows; 0 if there is none. */
static uint32_t write_of(const struct stale *s, uint32_t first, const uint32_t *next,
                         uint64_t value)
{
    while (first && s->world->history[first - 1].operation.value != value) {
        first = next[first - 1];
    }
    return first;
}

/* A read of a value that no single write has written is not counted: a transaction may have written
 * it. */
static bool is_stale(struct stale *s, const struct sim_history_row *row)
{
    struct register_writes *r = find(s, row->group, row->operation.key);
    if (!r->all) {
        return false;
    }
    advance(s, r, row->invoke_event);
    return r->newest && !write_of(s, r->current, s->next_current, row->result) &&
           (row->result == 0 || write_of(s, r->all, s->next, row->result));
}

static void add_write(struct stale *s, uint32_t number)
{
    const struct sim_history_row *row = &s->world->history[number - 1];
    struct register_writes *r = find(s, row->group, row->operation.key);
    r->group = row->group;
    r->key = row->operation.key;
    s->next[number - 1] = r->all;
    s->next_current[number - 1] = r->current;
    r->all = r->current = number;
}

/* How stale a stale read is, in time and in versions (Bailis et al., VLDB 2012, section 3). Returns
 * the time, at least 1. */
static uint64_t measure_read(const struct stale *s, const struct sim_history_row *read,
                             struct sim_metrics *metrics)
{
    const struct sim_history_row *rows = s->world->history;
    const uint32_t newest = find(s, read->group, read->operation.key)->all;
    const uint32_t seen = write_of(s, newest, s->next, read->result);
    uint64_t missed = 0;
    uint64_t oldest_ns = 1;
    for (uint32_t w = newest; w != seen; w = s->next[w - 1]) {
        if (has_returned(s, w, read->invoke_event) &&
            (!seen || has_returned(s, seen, rows[w - 1].invoke_event))) {
            const uint64_t age_ns = read->invoke_ns - rows[w - 1].return_ns;
            missed++;
            oldest_ns = age_ns > oldest_ns ? age_ns : oldest_ns;
            if (age_ns > metrics->t_visibility_max_ns) {
                metrics->t_visibility_max_ns = age_ns;
            }
        }
    }
    metrics->stale_reads++;
    metrics->k_staleness_max =
        missed > metrics->k_staleness_max ? missed : metrics->k_staleness_max;
    return oldest_ns;
}

static void measure_all(struct stale *s, struct sim_metrics *metrics, uint64_t *ages_ns)
{
    uint64_t reads = 0;
    for (size_t i = 0; i < s->world->history_count; i++) {
        const struct sim_history_row *row = &s->world->history[i];
        const uint32_t function = row->operation.function;
        if (function == SIM_READ && row->outcome == SIM_OUTCOME_OK) {
            const bool stale = is_stale(s, row);
            reads++;
            if (stale) {
                const uint64_t age_ns = measure_read(s, row, metrics);
                if (ages_ns) {
                    ages_ns[i] = age_ns;
                }
            }
        } else if ((function == SIM_WRITE || function == SIM_CAS) &&
                   row->outcome != SIM_OUTCOME_FAIL) {
            add_write(s, (uint32_t)i + 1);
        }
    }
    metrics->fresh_reads_ppm =
        reads ? sim_muldiv64(reads - metrics->stale_reads, SIM_PPM, reads) : SIM_UNMEASURED;
}

/* Uses temporary memory from the heap, so that snapshots of the world do not grow. Measures nothing
 * if there is none. */
static void find_stale_reads(const struct sim_world *world, struct sim_metrics *metrics,
                             uint64_t *ages_ns)
{
    struct stale s = {.world = world, .capacity = 64};
    while (s.capacity < 2 * world->history_count) {
        s.capacity *= 2;
    }
    s.registers = calloc(s.capacity, sizeof *s.registers);
    s.next_current = calloc(world->history_count + 1, sizeof *s.next_current);
    s.next = calloc(world->history_count + 1, sizeof *s.next);
    if (s.registers && s.next_current && s.next) {
        measure_all(&s, metrics, ages_ns);
    }
    free(s.registers);
    free(s.next_current);
    free(s.next);
}

void sim_client_measure_staleness(struct sim_world *world)
{
    find_stale_reads(world, &world->metrics, NULL);
}

void sim_inspect_stale_reads(const struct sim_world *world, uint64_t *ages_ns)
{
    find_stale_reads(world, &(struct sim_metrics){0}, ages_ns);
}
