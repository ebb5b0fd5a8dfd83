/* Scenarios as trees of JSON, which a hunt builds and changes. */
#ifndef CLI_HUNT_TREE_H
#define CLI_HUNT_TREE_H

#include <cjson/cJSON.h>

#include "scenarios/src/scenario.h"
#include "sim/base/rng.h"

/* These accept NULL for `object`. */
cJSON *tree_get(const cJSON *object, const char *key);
const char *tree_text(const cJSON *object, const char *key); /* NULL: no such string. */
uint64_t tree_time(const cJSON *object, const char *key, uint64_t otherwise_ns);
uint64_t tree_duration(const cJSON *value, uint64_t otherwise_ns);
bool tree_lists(const cJSON *array, const char *text);

/* The member `key`, which is added if it is absent. */
cJSON *tree_object(cJSON *object, const char *key);
cJSON *tree_array(cJSON *object, const char *key);

/* Add or replace a member. tree_set() takes ownership of `value`. */
void tree_set(cJSON *object, const char *key, cJSON *value);
void tree_set_time(cJSON *object, const char *key, uint64_t time_ns);
void tree_set_seed(cJSON *scenario, uint64_t seed);

/* Give `object` a copy of each part of `other` that it lacks. `other` may be NULL. */
void tree_merge(cJSON *object, const cJSON *other);

/* Is no value of `wanted` different in `fixed`? Either may be NULL. */
bool tree_agrees(const cJSON *fixed, const cJSON *wanted);

/* A random element of an array; NULL if it has none. */
cJSON *tree_pick(struct sim_rng *rng, const cJSON *array);
/* The time with two significant digits, rounded down. */
uint64_t tree_round(uint64_t time_ns);
/* Such as "1ms..5ms", or one time if both are equal. */
cJSON *tree_range(uint64_t low_ns, uint64_t high_ns);

/* Load the tree as if it were in `file`. Release the scenario in either case. */
SIM_NODISCARD bool tree_load(struct scenario *scenario, const cJSON *tree, const char *file);
/* Write a tree that was loaded from `origin` to `file`, with the names of other files adjusted.
 * False after a message. */
SIM_NODISCARD bool tree_save(const cJSON *tree, const char *origin, const char *file);
/* The loader makes the paths of servers absolute. Write them as the file `origin` has them. */
void tree_restore_paths(cJSON *tree, const cJSON *original, const char *origin);

#endif
