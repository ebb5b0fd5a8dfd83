/* Draws a whole scenario from a seed: all that the user's scenario leaves open, within what the
 * kinds of its nodes declare (`hunting` of struct sim_node_kind; docs/hunt.md has the format). */
#ifndef CLI_HUNT_DRAW_H
#define CLI_HUNT_DRAW_H

#include <cjson/cJSON.h>

#include "cli/common/options.h"
#include "cli/hunt/traffic.h"

#define HUNT_GROUPS_MAX 32
#define HUNT_TEST_FAMILIES                                                                         \
    "lost_reply,kill,hold,disconnect,pause,delay,partition,operations,upgrade"

/* Names are separated by commas. All but the first member need a scenario with a test. */
struct hunt_options {
    const char *survives; /* Fault families that every group gets besides its own; NULL: none. */
    const char *faults;   /* In place of HUNT_TEST_FAMILIES. */
    struct option_list spare;
    struct option_list accept;
};

struct hunt_system {
    struct scenario stated; /* The user's scenario, with stand-ins for missing required keys. */
    cJSON *tree;            /* What the user has stated, and the names of the groups. */
    cJSON *families;        /* The faults that a kind can declare by name. */
    cJSON *declared[HUNT_GROUPS_MAX];
    cJSON *fixed[HUNT_GROUPS_MAX];      /* Its keys are the settings that are stated in any way. */
    cJSON *all_checks[HUNT_GROUPS_MAX]; /* The names that "all" stands for in each group. */
    uint32_t askable;                   /* The groups that may get drawn clients, as a bit set. */
    uint64_t round_trip_ns;             /* With a sync, on the slowest stated links and disks. */
    bool stays_safe; /* The scenario asks for checks that an unsafe variant might violate. */
    cJSON *wishes;   /* The key "hunt" with the options; NULL if the scenario has no test. */
    struct traffic traffic;
};

/* False after a message. Release the system in either case. */
SIM_NODISCARD bool hunt_system_load(struct hunt_system *system, const char *file,
                                    const struct option_list *sets,
                                    const struct hunt_options *options);
void hunt_system_release(struct hunt_system *system);
SIM_NODISCARD bool hunt_wishes_load(struct hunt_system *system, const struct hunt_options *options);
/* Let the tests of a drawn scenario accept a failure. */
void hunt_accept(const struct hunt_system *system, cJSON *tree, const char *failure);

/* The group's timeout: that of its settings if they are fixed, else `timeout_ns`. */
uint64_t hunt_timeout(const struct hunt_system *system, uint32_t group, uint64_t timeout_ns);

/* The scenario of a seed, for cJSON_Delete(). A calm one has no drawn faults. */
cJSON *hunt_draw(const struct hunt_system *system, uint64_t seed, bool calm);

/* Is it a word such as "$leader", which a draw replaces with a value? */
bool hunt_is_placeholder(const char *word);

#endif
