/* What the parts of a draw share: draw.c chooses the nodes and machines, draw_clients.c the
 * clients, draw_faults.c the faults, and draw_values.c the numbers and selectors in them. */
#ifndef CLI_HUNT_DRAW_INTERNAL_H
#define CLI_HUNT_DRAW_INTERNAL_H

#include "cli/hunt/draw.h"
#include "cli/hunt/tree.h"

#define DRAW_PARTS_MAX 256

/* A kind's declaration, or a variant in it that the seed has chosen. */
struct draw_part {
    const cJSON *json;
    uint32_t group;
    bool is_variant;
};

struct draw {
    const struct hunt_system *system;
    const struct sim_plan *plan; /* Of what is stated. */
    struct sim_rng rng;
    cJSON *tree;
    uint32_t asked; /* The group that gets drawn clients; SIM_NOBODY: none. */
    struct draw_part parts[DRAW_PARTS_MAX];
    uint32_t part_count;
    uint64_t timeouts_ns[HUNT_GROUPS_MAX];
    uint64_t timeout_ns; /* The longest of them. */
    uint64_t warm_up_ns;
    uint64_t duration_ns;
    uint64_t settle_ns; /* The longest that a part declares; 0: none does. */
};

/* Declares the variable `part`. */
#define DRAW_EACH_PART(d)                                                                          \
    for (const struct draw_part *part = (d)->parts; part < (d)->parts + (d)->part_count; part++)
#define DRAW_ONE_OF(d, ...)                                                                        \
    ((const uint64_t[]){__VA_ARGS__}[sim_rng_between(                                              \
        &(d)->rng, 0, sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t) - 1)])

/* The last of a group's parts that has the key; NULL if none has. */
const cJSON *draw_declared(const struct draw *d, uint32_t group, const char *key);
bool draw_percent(struct draw *d, uint32_t share);
/* Each doubling from `low` to `high` is about equally likely. */
uint64_t draw_on_log_scale(struct draw *d, uint64_t low, uint64_t high);
/* A selector within a group; the role NULL stands for the whole group. */
cJSON *draw_selector(const struct draw *d, uint32_t group, const char *role);
/* A copy of a template, with a value for each placeholder. */
cJSON *draw_fill(struct draw *d, uint32_t group, const cJSON *template);

/* The group that gets drawn clients; SIM_NOBODY: none. */
uint32_t draw_asked(struct draw *d);
/* Do the `clients` and `operations` of a variant suit the group's clients? */
bool draw_clients_fit(const struct draw *d, uint32_t group, const cJSON *variant);
void draw_clients(struct draw *d, bool calm);

/* Add the faults. This may change the duration, and settle_ns. */
void draw_faults(struct draw *d);
/* All that is drawn for a scenario with a test. */
void draw_for_tests(struct draw *d, uint64_t seed, bool calm);

#endif
