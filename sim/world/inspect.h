/* Read-only access to the nodes of a world, for tools that show a run. */
#ifndef SIM_INSPECT_H
#define SIM_INSPECT_H

#include "sim/drawing.h"
#include "sim/load.h"
#include "sim/world/world.h"

/* Replace the sink; NULL: none. A snapshot restores the sink that it was taken with. */
void sim_world_set_sink(struct sim_world *world, const struct sim_sink *sink);

/* The part of a sink that hears of writes that leave no record. Only `ended` and `lost` are
 * required. */
struct sim_load_sink {
    void *context;
    /* sim_load_begin() */
    void (*begun)(void *context, uint64_t now_ns, uint32_t node, uint64_t count,
                  uint64_t timeout_ns);
    /* sim_load_end() */
    void (*ended)(void *context, uint64_t now_ns, uint32_t node, enum sim_load_outcome outcome,
                  uint64_t latency_ns, uint32_t attempts);
    /* The node has stopped, or the run has ended, with `count` writes open. */
    void (*stopped)(void *context, uint64_t now_ns, uint32_t node, uint64_t count,
                    uint64_t overdue);
    /* sim_checker_mark_lost(), of any client. */
    void (*lost)(void *context, uint32_t node, uint64_t acked_ns, uint32_t count);
    /* sim_checker_mark_operation() */
    void (*marked)(void *context, const struct sim_history_row *row, uint64_t stale_ns);
};
/* After the run: pass the lost writes of kinds with `consensus` to `lost`. The checks of other
 * kinds have passed theirs to the world's sink. */
void sim_inspect_lost_writes(const struct sim_world *world, const struct sim_load_sink *sink);
/* When the operation at `place` of those that wait for a session of the workload was due; SIM_NEVER
 * after the last. */
uint64_t sim_inspect_backlog_ns(const struct sim_world *world, uint32_t workload, size_t place);
/* False after the node's last item, if it is down, and if its kind has no `replica`. */
bool sim_inspect_item(const struct sim_world *world, uint32_t node, size_t place,
                      struct sim_item *item);

/* Like sim_world_run(), but stop after the handler that records event number `event`. */
void sim_inspect_run_to_event(struct sim_world *world, uint64_t until_ns, uint64_t event);

/* Logs are numbered below this count, which is 0 while the node is down. */
uint32_t sim_inspect_log_count(const struct sim_world *world, uint32_t node);
/* False if the node has no replica of that log. The log of `consensus` has an empty name. */
bool sim_inspect_log(const struct sim_world *world, uint32_t node, uint32_t number,
                     struct sim_drawn_log *out);
/* An entry from `first` to `last` of such a log; false if it is missing. */
bool sim_inspect_entry(const struct sim_world *world, uint32_t node, uint32_t number, int64_t index,
                       struct sim_entry_id *id);
/* The client operation of an entry that exists; NULL if it has none or the kind does not tell. */
const struct sim_operation *sim_inspect_operation(const struct sim_world *world, uint32_t node,
                                                  int64_t index);

/* The value that such an entry writes to a register; 0: none. */
uint64_t sim_inspect_written(const struct sim_world *world, uint32_t node, uint32_t number,
                             int64_t index);

/* With true times. All zero if the node is down, or its kind does not tell. Built-in kinds only,
 * like the next. */
struct sim_drawn_node sim_inspect_node(const struct sim_world *world, uint32_t node, uint64_t key);
void sim_inspect_fields(const struct sim_world *world, uint32_t node,
                        struct sim_drawn_field out[SIM_DRAWN_FIELDS]);
/* For a sink that gets a record of kind SEND. The answer to a client is SIM_SAYS_VALUE if it is ok.
 */
struct sim_drawn_message sim_inspect_message(const struct sim_world *world);

const struct sim_clock *sim_inspect_clock(const struct sim_world *world, uint32_t node);
uint64_t sim_inspect_cost_nano_dollars(const struct sim_world *world);

/* For a sink that gets a server's record of kind SEND: did a timer send the message, or does it
 * answer such a message? */
bool sim_inspect_is_periodic(const struct sim_world *world);

/* For each row of the history that the measure stale_reads counts, set its element to the time for
 * which the value had been overwritten, at least 1. */
void sim_inspect_stale_reads(const struct sim_world *world, uint64_t *ages_ns);

/* Does a workload choose between reads and writes at random? */
bool sim_workload_mixes(const struct sim_workload *workload, const struct sim_node_kind *kind);

#endif
