/* Why a run went wrong: the chain of causes back from a violation, as sentences.
 *
 * A record happens before another (Lamport 1978) if it comes earlier on the same node, or is
 * the sending of a message whose delivery does. All records that happened before the violation form
 * a cone, most of which is irrelevant. Only milestones are kept: changed facts, with the messages
 * that changed them; crashes, faults, settings and failed syncs. A delivery leads back to its
 * sender only if it changed its receiver's facts or disk, or if it was one of several that caused a
 * change together (votes), or if its receiver deferred it (sim/world/defer.h).
 *
 * This code knows no protocol: it uses the names that the node kind gives to its messages and
 * facts. A node with a cpu queue handles a message some time after its delivery; the record just
 * before an effect is then not always its true cause. */
#ifndef REPORTS_EXPLAIN_H
#define REPORTS_EXPLAIN_H

#include "reports/story/event_words.h"

struct explain; /* Collects the records of one run. */

/* NULL if out of memory. The plan must outlive it. */
SIM_NODISCARD struct explain *explain_new(const struct sim_plan *plan);
void explain_free(struct explain *explain);

/* Explain the first violation of the checks with this name (sim_check_is_called()) instead of the
 * first of any. Borrowed until explain_free(); to be called before the run. */
void explain_only(struct explain *explain, const char *check);

/* Before the run: `world` points to the pointer that sim_world_new() fills in. With it, the line of
 * a fault has both sides of a partition and the fault's values, which its records lack. */
void explain_watch(struct explain *explain, struct sim_world *const *world);

/* For sim_world_new(). Keeps every record up to the violation. */
const struct sim_sink *explain_sink(struct explain *explain);

/* The nodes of the violation (struct sim_check_state), whose causes are explained, too. To be
 * called before explain_causes(). */
void explain_witness(struct explain *explain, const struct sim_node_set *nodes);

struct explain_line {
    uint64_t time_ns;
    uint64_t event; /* Sequence number of its record. */
    uint32_t node;  /* SIM_NOBODY: none. */
    char words[240];
    struct event_text nodes; /* Its subjects, if it may have several. */
    /* Offsets in `words` at which asides begin and end in turn: old values and the trigger. */
    uint8_t marks[16];
    uint8_t mark_count;
};

/* The causes of the violation in order of time, and the violation last. Owned by `explain`.
 * SIM_EINVAL: nothing was violated. SIM_ENOMEM: the run's records did not fit into memory. */
SIM_NODISCARD enum sim_status explain_causes(struct explain *explain,
                                             const struct explain_line **lines, size_t *count);

/* Write the sequence numbers of the deliveries that caused one of these lines, the latest first.
 * Returns their number, at most `capacity`. */
size_t explain_deliveries(const struct explain *explain, const struct explain_line *line,
                          uint64_t *events, size_t capacity);

/* Describe the last cause from `from_ns` to before `to_ns`, or else the last event of any kind.
 * False if there was none. Only after explain_causes() returned SIM_OK. */
SIM_NODISCARD bool explain_between(const struct explain *explain, uint64_t from_ns, uint64_t to_ns,
                                   struct explain_line *line);

/* The last of the causes before `time_ns`; false if all came later. */
SIM_NODISCARD bool explain_cause_before(const struct explain *explain, uint64_t time_ns,
                                        struct explain_line *line);

/* The check of the plan that was violated; NULL: none. */
const struct sim_plan_check *explain_check(const struct explain *explain);

#endif
