/* Internals of the writer, only for the write*.c files:
 *
 *     write.c          the whole, zones, checks         write_nodes.c    groups, settings
 *     write_value.c    quantities, selections           write_clients.c  workloads, scripts
 *     write_knobs.c    links, hosts, disks, clocks      write_faults.c   faults, swarm, fates
 *     write_text.c     JSON as people lay it out
 */
#ifndef SCENARIOS_WRITE_INTERNAL_H
#define SCENARIOS_WRITE_INTERNAL_H

#include <cjson/cJSON.h>

#include "scenarios/src/values/units.h"
#include "scenarios/src/write/write.h"

struct write {
    const struct sim_plan *plan;
    uint32_t server_count;
    const char *problem; /* The first; NULL so far. */
};

/* Report that the format cannot express something. */
void write_fail(struct write *w, const char *problem);

/* ---- write_value.c: each adds a member `key`, or an element ---------------------------------
 *
 * Without memory nothing is added, and the parent's type gets this bit, so that no text is written.
 * Adding to a missing parent does nothing. */
#define WRITE_INCOMPLETE (1 << 16) /* cJSON's own flags are all below. */

cJSON *write_object(cJSON *parent, const char *key);
cJSON *write_array(cJSON *parent, const char *key);
cJSON *write_element(cJSON *array); /* An object. */
void write_string(cJSON *array, const char *text);
void write_drop_empty(cJSON *parent, const char *key); /* Take an object without members away. */

void write_text(cJSON *object, const char *key, const char *text);
void write_count(cJSON *object, const char *key, uint64_t count); /* Below 2^53. */
void write_integer(cJSON *object, const char *key, int64_t integer);
void write_bool(cJSON *object, const char *key, bool value);
void write_quantity(cJSON *object, const char *key, enum units_class class, uint64_t value);
/* "-50ppm..50ppm", or one value if the ends are equal. */
void write_signed_range(cJSON *object, const char *key, enum units_class class, int64_t low,
                        int64_t high);
void write_signed(cJSON *object, const char *key, enum units_class class, int64_t value);
void write_range(cJSON *object, const char *key, enum units_class class, uint64_t low,
                 uint64_t high);
void write_dist(cJSON *object, const char *key, enum units_class class,
                const struct sim_dist *dist);
void write_selection(struct write *w, cJSON *object, const char *key,
                     const struct sim_selection *selection);
/* An array of two selections. */
void write_sides(struct write *w, cJSON *object, const char *key, const struct sim_selection *one,
                 const struct sim_selection *other);
/* "between", or "from" and "to"; nothing for all nodes in both directions. */
void write_ends(struct write *w, cJSON *object, const struct sim_selection *from,
                const struct sim_selection *to, bool one_way);
/* A kind whose nodes the selection may hold; NULL if there are none. */
const struct sim_node_kind *write_kind_of(const struct write *w,
                                          const struct sim_selection *selection);

/* ---- write_knobs.c ------------------------------------------------------------------------- */

/* The knobs of a table that differ from their defaults; and of a change, whose `fields` are not 0,
 * at least one for each of its fields. */
void write_knob(cJSON *object, const struct sim_knob *knob, const void *knobs); /* One. */
/* The default of a knob as "default", if it has one that can be said. */
void write_default(cJSON *object, const struct sim_knob *knob);
void write_knobs(cJSON *object, const struct sim_knob *table, const void *knobs, uint32_t fields);
void write_link_knobs(struct write *w, cJSON *object, const struct sim_link_change *change);
/* The values that differ from a standard host, if any. */
void write_host(cJSON *object, const struct sim_host_knobs *host);

/* ---- write_nodes.c, write_clients.c, write_faults.c ---------------------------------------- */

void write_setting(const struct write *w, cJSON *object, const struct sim_setting *setting,
                   struct sim_value value);
/* Members must be named by number, and may differ only in their zones. */
void write_check_members(struct write *w, const char *name, uint32_t first, uint32_t count);
/* "zone", or "zones" to be taken in turn: the shortest list that does. */
void write_member_zones(const struct write *w, cJSON *object, uint32_t first, uint32_t count);
void write_nodes(struct write *w, cJSON *root);
void write_clients(struct write *w, cJSON *root);
void write_faults(struct write *w, cJSON *root);
void write_swarm(struct write *w, cJSON *root);
void write_fates(struct write *w, cJSON *root);

/* ---- write_text.c -------------------------------------------------------------------------- */

/* The tree as text: what fits into a line is one. To be freed; NULL if out of memory. */
char *write_print(const cJSON *tree);

#endif
