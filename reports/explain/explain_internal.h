/* Shared by the files of `explain`: explain.c finds causes, explain_facts.c chooses the changes of
 * facts to report, explain_words.c writes the sentences. */
#ifndef REPORTS_EXPLAIN_INTERNAL_H
#define REPORTS_EXPLAIN_INTERNAL_H

#include "reports/base/join.h"
#include "reports/explain/explain.h"

#define EXPLAIN_NONE JOIN_NONE

struct explain_record {
    struct sim_record record;
    size_t previous;   /* On the same node, EXPLAIN_NONE if it is the first. */
    size_t cause;      /* A delivery's or drop's send; EXPLAIN_NONE if there is none. */
    size_t trigger;    /* An effect's delivery, timer, ... that the node was handling. */
    bool changes;      /* A trigger that changed a fact or the disk. */
    bool narrated;     /* A trigger whose effect the node has put into words. */
    bool kept;         /* Part of the cone that matters. */
    bool told;         /* A fact that is reported in a sentence, with */
    uint64_t was;      /* the value that was reported last. */
    char *fault_words; /* Owned; NULL unless it is a fault and the world is watched. */
};

struct explain {
    const struct sim_plan *plan;
    struct sim_sink sink;
    struct sim_world *const *world; /* NULL: not watched. */
    struct explain_record *records;
    size_t count;
    size_t *last;    /* By node: its latest record. */
    size_t *trigger; /* By node: what it is handling. */
    bool out_of_memory;
    bool had_fault;                /* Without one, healing changes nothing. */
    const char *wanted;            /* The check to explain; "all": the first that is violated. */
    struct sim_node_set witnesses; /* The nodes of the violation. */
    bool violated;                 /* The last record is the violation. */
    /* The lines of nodes that narrate, each with its node's latest record. */
    struct explain_line *notes;
    size_t note_count;
    struct explain_line *lines;
    size_t line_count;
};

/* Fill in `fault_words` of the record that the sink has just received. */
void explain_note_fault(const struct explain *explain, struct explain_record *r);
/* Has the fact names for its values, as a role has? */
bool explain_is_named(const struct sim_fact *fact);
/* Does the record get a sentence of its own? */
bool explain_is_milestone(const struct explain *explain, const struct explain_record *r);
void explain_tell(const struct explain *explain, size_t at, struct explain_line *line);
/* Fill in `told` and `was` of all records. False if out of memory. */
SIM_NODISCARD bool explain_choose_facts(struct explain *explain);
/* Is it reported, and not within the sentence of an earlier record? */
bool explain_starts_line(const struct explain *explain, size_t at);
/* Add a record to the previous line if it says the same of another node; false if it needs a line
 * of its own. */
bool explain_join(const struct explain *explain, size_t before, size_t at,
                  struct explain_line *line);
/* Deliveries of the kind of `trigger` to its node since the node's facts last changed. */
bool explain_gathers(const struct explain *explain, size_t fact, size_t delivery);

#endif
