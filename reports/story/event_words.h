/* Puts a record of the trace into words. `run`, `explain` and `replay` call this module, and the
 * page receives its table and fills it in (reports/page/src/engine/words.ts). */
#ifndef REPORTS_EVENT_WORDS_H
#define REPORTS_EVENT_WORDS_H

#include "sim/base/text.h"
#include "sim/world/world.h"

/* What a form may test: a member of the record, whether its fault can end, or whether it has a
 * {value}. */
enum event_test { EVENT_ANY, EVENT_NODE, EVENT_DETAIL, EVENT_A, EVENT_B, EVENT_LASTS, EVENT_VALUE };

/* The first form that matches a record gives its sentence. `text` may contain {node}, {peer},
 * {detail}, {a}, {b}; {what}, the name of the message, timer, operation, fact, fault, setting,
 * check or tell; {value}; {is|are}, which agrees with {node}; and {tie}, if that is not last. */
struct event_form {
    uint8_t kind; /* enum sim_record_kind */
    uint8_t test; /* enum event_test */
    int8_t equals;
    const char *what; /* NULL: any. */
    const char *text; /* NULL ends the table. */
};
extern const struct event_form event_forms[];

/* The fixed words of the SQL view `timeline`, by kind; NULL: none. Queries match them, so they
 * cannot be reworded. */
extern const char *const event_labels[SIM_REC_KIND_COUNT];

/* What the caller knows better than the record. A NULL member is taken from the record. */
struct event_parts {
    const char *node;
    const char *what;
    const char *value;
    const char *tie; /* The call that the fault is tied to: " just after it syncs". */
    bool plural;
};

/* Append the sentence for a record. Numbers that the plan does not know are printed as such or as
 * "?", so the record may come from a damaged file. */
void event_append(char *text, size_t size_bytes, const struct sim_plan *plan,
                  const struct sim_record *record, struct event_parts parts);

struct event_text {
    char text[160];
};
/* The {what} of a record; "" if it has no name. */
struct event_text event_what(const struct sim_plan *plan, const struct sim_record *record);
/* A value of the record's fact: "leader", "n2", "n1, n2, n3". */
struct event_text event_fact_value(const struct sim_plan *plan, const struct sim_record *record,
                                   uint64_t value);
const char *event_node_name(const struct sim_plan *plan, uint32_t node);
/* Add a node to a list of names. False if the list is full. */
bool event_add_node(struct event_text *nodes, const struct sim_plan *plan, uint32_t node);

/* Is it a fault whose whole effect is a record of its host, such as a crash or a boot? */
bool event_is_told_by_host(const struct sim_record *record);

#endif
