/* The parts of a trace's head. `Head` in reports/page/src/engine/trace.ts documents the members. */
#ifndef SCENARIOS_PAGE_DESCRIBE_H
#define SCENARIOS_PAGE_DESCRIBE_H

#include "reports/explain/explain.h"
#include "reports/page/module/trace.h"
#include "reports/story/result_json.h"
#include "reports/story/story.h"
#include "scenarios/src/scenario.h"

/* ---- describe_plan.c ------------------------------------------------------------------------ */

/* The forms of events, the names of faults and drops, and the classes of messages of all registered
 * kinds. */
void page_describe_program(cJSON *head);
/* The scenario, its groups and its nodes. The world has not run yet. */
void page_describe_plan(cJSON *head, const struct scenario *scenario,
                        const struct sim_world *world);

/* ---- describe_run.c: the world has ended ---------------------------------------------------- */

/* The object of `run --json`, and what a recording needs besides. The caller deletes it. */
cJSON *page_describe_result(const struct scenario *scenario, const struct sim_world *world);
/* The summary, the answer, the story, the outages and the operations. */
void page_describe_run(struct page_trace *trace, const struct scenario *scenario,
                       const struct story *story, const struct sim_world *world);
/* Add the causes that `explain` has collected to the head's violation. */
void page_describe_causes(cJSON *violation, struct explain *explain);

/* Without its result. */
struct page_operation page_operation_words(const struct sim_node_kind *kind,
                                           const struct sim_operation *operation);

/* ---- describe_logs.c ------------------------------------------------------------------------ */

/* An array with the logs of all running nodes. The caller deletes it. */
cJSON *page_describe_logs(const struct sim_world *world);

/* ---- Shared --------------------------------------------------------------------------------- */

/* For each row of the history, for how long it was stale. The caller frees it. NULL: no memory. */
uint64_t *page_staleness(const struct sim_world *world);

#endif
