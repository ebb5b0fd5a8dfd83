/* For node kinds that run a real server: what the simulator must know about the product.
 *
 * A real server does not recognise a repeated request, so its clients never retry a write that is
 * in doubt. Its packets are opaque, so message_storm does not judge it. */
#ifndef SIM_PLAN_PRODUCT_H
#define SIM_PLAN_PRODUCT_H

#include "sim/node.h"

/* A page cannot run programs, and is smaller without the code that judges them. */
#ifdef __wasm__
#define SIM_RUNS_PROGRAMS false
#else
#define SIM_RUNS_PROGRAMS true
#endif

/* What some node of a group must do in some run, or else the result has a gap: succeed in an
 * operation that was tried, or log a line. */
#define SIM_GOALS_MAX 128
struct sim_goal {
    const char *name;  /* The operation, or the line's pattern; NULL: there is no such goal. */
    const char *check; /* It demands the line; NULL for an operation. */
};
enum sim_goal_state { SIM_GOAL_UNTRIED, SIM_GOAL_TRIED, SIM_GOAL_REACHED };
/* The beginning of the memory that a node with goals gets from sim_lasting() when it boots. */
struct sim_goal_states {
    uint8_t of[SIM_GOALS_MAX];
};

struct sim_product {
    const char *name;          /* "etcd"; "" if the scenario gives only a command. */
    const char *version;       /* "3.4.23"; "" for the user's own build. */
    const char *const *checks; /* Its default checks besides crash_free; NULL-terminated. */
    uint64_t settle_ns;        /* The time that it needs to recover. */
    /* Of a service or a test, whose settings are not in the plan: a JSON object with the keys that
     * give them in a scenario. Else NULL. */
    const char *written;
    bool is_test;                 /* See sim/world/tests.h. */
    bool is_killable;             /* Faults may take this test down. */
    bool begins_faults;           /* The times of faults count from sim_begin_faults(). */
    const struct sim_goal *goals; /* SIM_GOALS_MAX of them, or NULL. */
};

/* The kind of this node, and how often the node has booted, this time included. */
const struct sim_node_kind *sim_own_kind(const struct sim_env *env);
uint32_t sim_boots(const struct sim_env *env);

/* Is the check of this name on for the node's group? */
bool sim_is_checked(const struct sim_env *env, const char *check);

/* The time until the run fails for lack of progress; SIM_NEVER if it cannot fail so. */
uint64_t sim_progress_due_ns(const struct sim_env *env);

/* Like sim_log(), for a line that stories and explanations show. */
void sim_narrate(struct sim_env *env, const char *line);

/* End the run after this event without a finding, because the node's program cannot be run. `why`
 * is the rest of a sentence that begins with the node's name. */
void sim_give_up(struct sim_env *env, const char *why);

/* A goal keeps the furthest state that any node of the group has noted. */
struct sim_world;
void sim_note_goal(struct sim_env *env, uint32_t goal, enum sim_goal_state state);
enum sim_goal_state sim_world_goal(const struct sim_world *world, uint32_t group, uint32_t goal);

/* In `asks` of a check: give the operation this key. Returns `function`. */
uint32_t sim_checker_ask_key(struct sim_checker *checker, uint32_t function, uint64_t key);
/* In `asks`: pause a node, or let it go on. Meanwhile the group's other checks ask nothing. */
void sim_checker_pause(struct sim_checker *checker, uint32_t node, bool paused);

#endif
