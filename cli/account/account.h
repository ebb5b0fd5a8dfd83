/* The account of a run with a test: its faults, the requests that they hit, the files that they
 * damaged, the test's output, and all logs on one clock. */
#ifndef CLI_ACCOUNT_ACCOUNT_H
#define CLI_ACCOUNT_ACCOUNT_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "sim/world/world.h"

#define ACCOUNT_LINES_BRIEF 20 /* Of each section. */
#define ACCOUNT_LINES_FULL 5000

struct account;

/* `world` points to the pointer that the run fills in. `next` gets what it wants; it may be NULL.
 * Returns NULL if the plan has no test, or if there is no memory. */
struct account *account_new(const struct sim_plan *plan, struct sim_world *const *world,
                            const struct sim_sink *next);
void account_free(struct account *account);
const struct sim_sink *account_sink(const struct account *account);

/* An array of {"title", "text"}, for cJSON_Delete(). The world must still exist. */
cJSON *account_json(const struct account *account, size_t lines_max);
void account_print(const struct account *account, size_t lines_max, FILE *stream);

#endif
