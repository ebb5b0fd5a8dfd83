/* Runs with tests (`is_test` in sim/plan/product.h). Such a run ends when its tests do, and the
 * plan's duration only ends the faults. A test waits for other nodes, so it may look at them. */
#ifndef SIM_WORLD_TESTS_H
#define SIM_WORLD_TESTS_H

#include "sim/plan/product.h"
#include "sim/world/world.h"

/* The first test of the plan; NULL if it has none. */
const struct sim_product *sim_plan_test(const struct sim_plan *plan);

/* Each of these three acts only once in a run. */
void sim_begin_faults(struct sim_env *env);
void sim_end_faults(struct sim_env *env); /* Heal all nodes after this event. */
void sim_end_tests(struct sim_env *env);

bool sim_has_had_faults(const struct sim_env *env);
bool sim_faults_are_over(const struct sim_env *env);

/* Memory of the node that outlives crashes and wipes, zeroed at first. NULL ends the run. */
void *sim_lasting(struct sim_env *env, size_t size_bytes);

const void *sim_state(const struct sim_env *env); /* NULL while the node is down. */
bool sim_is_absent(const struct sim_env *env);
bool sim_has_sent(const struct sim_env *env);
const char *sim_group_name(const struct sim_env *env);

#endif
