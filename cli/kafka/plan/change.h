/* The steps of a runbook that change the cluster itself.
 *
 *     moves.c      add, drain and reassign
 *     configure.c  set and upgrade
 *     listings.c   reads the JSON of kafka-reassign-partitions.sh and kafka-log-dirs.sh
 *     cost.c       calculates what a move copies, and how long that takes
 *
 * A change is worked out once, on the cluster as the steps before it leave it. So it keeps its
 * place when a runbook is reordered. A function that returns false has set the cluster's `problem`.
 */
#ifndef CLI_KAFKA_PLAN_CHANGE_H
#define CLI_KAFKA_PLAN_CHANGE_H

#include "cli/kafka/plan/runbook.h"

#define RUNBOOK_BLANKS " \t\r,"

struct change_move {
    uint32_t partition;
    struct kafka_assignment target;
};

struct change {
    struct change_move *moves;
    uint32_t move_count;
    uint64_t throttle;            /* Bytes a second; 0: none. */
    struct cluster_topic *topics; /* They replace the cluster's; NULL: those stay. */
    cJSON *settings;              /* New values for the model's servers. */
    enum kafka_version version;   /* Afterwards, like the next two. */
    bool elr;
    bool hands_over;
    bool restarts_controllers;
    bool rolls_twice;
    const char *no_effect;            /* Why the change, or a part of it, is not tested; or NULL. */
    const struct sim_setting *pinned; /* One that it sets to its present value; or NULL. */
    char notes[1000];                 /* Lines for the report. */
    char assumptions[1000];           /* Lines: what the rehearsal takes for harmless. */
};

struct change_reader {
    struct runbook *runbook;
    const struct runbook_files *files;
    struct cluster *cluster; /* Before the first step. A broker that is added is down in it. */
    struct cluster state;    /* After the steps so far. */
    kafka_set drained;
    uint32_t release; /* Of the last upgrade; 0: there was none. */
    uint32_t line;
};

/* Each reads the words after its verb, and fills the step and its change. */
bool change_read_add(struct change_reader *r, char *words, struct runbook_step *step);
bool change_read_drain(struct change_reader *r, char *words, struct runbook_step *step);
bool change_read_reassign(struct change_reader *r, char *words, struct runbook_step *step);
bool change_read_set(struct change_reader *r, char *words, struct runbook_step *step);
bool change_read_upgrade(struct change_reader *r, char *words, struct runbook_step *step);

/* Broker ids, `zone NAME` or `all`, into the step's `brokers` and `order` (runbook.c). */
bool change_read_brokers(struct change_reader *r, char *words, struct runbook_step *step);
/* Apply a change, and let the new replicas catch up where they can (runbook.c). */
void change_apply(struct cluster *c, const struct change *change);
/* The replicas that a partition has when its reassignment is complete. */
struct kafka_assignment change_target(const struct kafka_partition_info *p);

/* ---- listings.c: these report what is wrong, with the line, and leave `problem` alone -------- */

/* Add the moves in the text of a reassignment. */
bool listing_read_moves(const struct cluster *c, const char *file, const char *text,
                        struct change *change);
/* Raise `sizes`, by partition, to that of its largest replica. */
bool listing_read_sizes(const struct cluster *c, const char *file, const char *text,
                        int64_t *sizes);

/* ---- cost.c -------------------------------------------------------------------------------- */

struct change_cost {
    uint32_t replica_count; /* New ones. */
    uint32_t leader_count;  /* Partitions that get another leader. */
    uint64_t bytes;
    uint64_t bytes_between_zones;
    uint64_t gained_bytes[KAFKA_BROKERS_MAX];
    uint64_t duration_s; /* UINT64_MAX: new records alone use up the limit. */
    struct change_flow { /* The one that takes longest. */
        int32_t broker;
        bool sends;     /* Else it receives. */
        bool throttled; /* Else its network is the limit. */
        uint64_t bytes;
        uint64_t limit; /* Bytes a second, like the next. */
        uint64_t busy;  /* The part of the limit that new records take. */
    } slowest;
    bool *waiting;     /* By partition, like the next: its move waits for a broker. */
    bool *fewer_zones; /* It is in fewer zones than before. */
    bool *fewer_replicas;
    bool guesses_sizes; /* The sizes of some moved partitions are assumed. */
    bool finishes;
};

/* `before` and `after` are the cluster around the change. */
void change_cost_init(struct change_cost *cost, const struct change *change,
                      const struct cluster *before, const struct cluster *after,
                      const struct runbook_load *load);
void change_cost_release(struct change_cost *cost);
void change_cost_print(const struct change_cost *cost, const struct cluster *c, bool all);
cJSON *change_cost_json(const struct change_cost *cost, const struct change *change,
                        const struct cluster *c);

#endif
