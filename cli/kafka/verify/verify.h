/* `fallacy kafka verify`: one scenario on the model, and on Kafka itself inside the simulator.
 *
 *     verify_command.c   the command          translate.c   the plan with real servers
 *     playable.c         what can be played   properties.c  the settings of each real node
 *     model.c            the model's runs     kafka_run.c   a run of those
 *     releases.c         Java and the jars    figures.c     figures from its events
 *     report.c           the comparison       situation.c   what the model takes from them
 *
 * The real nodes are in nodes/server/products/kafka/verify and nodes/server/products/librdkafka. */
#ifndef CLI_KAFKA_VERIFY_VERIFY_H
#define CLI_KAFKA_VERIFY_VERIFY_H

#include <limits.h>
#include <stdio.h>

#include "cli/common/options.h"
#include "cli/kafka/cluster/cluster.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/metadata/image.h"
#include "scenarios/src/run/runner.h"
#include "scenarios/src/scenario.h"
#include "sim/plan/configuration.h"

/* Producers' errors that are retried count only from then on, when the cluster has started. */
#define VERIFY_STARTED_NS (6 * SIM_S)
#define VERIFY_NODES_MAX 40 /* Each is a JVM. */
#define VERIFY_ERRORS_MAX 32
#define VERIFY_ERROR_BYTES 48

enum verify_role {
    VERIFY_CONTROLLER,
    VERIFY_BROKER,
    VERIFY_PRODUCER,
    VERIFY_CONSUMER,
    VERIFY_ROLES
};

enum verify_figure {
#define FIGURE(symbol, ...) symbol,
#include "cli/kafka/verify/figures.def"
    VERIFY_FIGURES
};

struct verify_figure_info {
    const char *name; /* Of the model's measure. */
    enum verify_role role;
    bool is_time;
};
extern const struct verify_figure_info verify_figures[VERIFY_FIGURES];

/* One run of the model or of Kafka. */
struct verify_run {
    uint64_t (*figures)[VERIFY_FIGURES]; /* By group; SIM_UNMEASURED if it has none. */
    char errors[VERIFY_ERRORS_MAX][VERIFY_ERROR_BYTES]; /* That producers got. */
    uint32_t error_count;
    struct gaps gaps; /* Its faults without effect, and its nodes that ended by themselves. */
    /* Of Kafka's runs. */
    uint32_t phases_ms[VERIFY_NODES_MAX][KAFKA_TASKS]; /* The last before the first fault. */
    struct option_list situation;                      /* It owns the texts. */
};

struct verify_runs {
    struct verify_run *runs;
    size_t count;
    uint64_t first_seed;
};

struct verify {
    const struct sim_plan *plan; /* With the model's kinds. */
    uint32_t controllers;        /* Their group, */
    uint32_t brokers;            /* and that of the brokers. */
    uint64_t seed;               /* Of the current run of Kafka. */
    /* The topics as the model has created them, so that Kafka gets the same replicas. */
    struct kafka_topic *topics;
    uint32_t topic_count;
    struct kafka_partition_info *partitions;
    uint32_t partition_count;
    struct gaps gaps; /* Of the command line. */
    /* From releases.c. */
    char version[64];
    char librdkafka[64];       /* Its version; "" if no client is one. */
    char prepared[PATH_MAX];   /* The folder with the compiled nodes. */
    struct scenario templates; /* A group of Java nodes, and perhaps one of librdkafka's. */
};

/* playable.c */
enum verify_role verify_role(const struct sim_plan_node *node); /* VERIFY_ROLES: another kind. */
/* Find the groups. False after an error for each thing that real Kafka cannot play. */
bool verify_is_playable(struct verify *v, const char *file);
/* Is the setting one of Kafka or librdkafka, under this name, and not one of the model? */
bool verify_is_real_setting(const struct sim_plan_node *node, const char *name);
/* What a real node does in place of the fault, such as "elect PREFERRED"; "" if the simulator plays
 * it, or nobody can. */
void verify_order(const struct sim_plan *plan, const struct sim_fault *fault, char *text,
                  size_t size_bytes);

/* model.c. Without a `run`, the model only finds the topics. False after an error. */
void verify_run_init(struct verify_run *run, const struct sim_plan *plan);
void verify_note_error(struct verify_run *run, const char *name); /* Its first word counts. */
/* Note the faults of `plan`, which the world's may extend, that have had no effect. */
void verify_note_misses(struct verify_run *run, const struct sim_plan *plan,
                        const struct sim_world *world);
bool verify_run_model(struct verify *v, const struct sim_plan *plan, uint64_t seed,
                      struct verify_run *run);
const struct kafka_topic *verify_topic(const struct verify *v, const char *name); /* Or NULL. */

/* releases.c: find Java and the releases, and compile the nodes unless the cache has them. `wanted`
 * is a release of Kafka, or NULL for that of the scenario. False after an error. */
bool verify_prepare(struct verify *v, const char *wanted);
/* The arguments of a Java node, to be freed: the folder of the compiled nodes, and `more`. */
char *verify_java_arguments(const struct verify *v, const char *more);

/* properties.c: the text of a node's node.properties, to be freed. */
char *verify_properties(const struct verify *v, uint32_t node);

/* translate.c: the plan with real nodes, to be released. After the scenario's end, its brokers
 * start once more to report their logs. */
#define VERIFY_ENDINGS 2 /* The faults that do so; they are the last. */
bool verify_translate(const struct verify *v, struct sim_plan *real);

/* situation.c */
/* The one value that the current run takes from a range of times of the servers. */
struct sim_value verify_drawn(const struct verify *v, const char *name);
/* Fill in the situation of a run of Kafka that is over. */
void verify_situation(const struct verify *v, struct verify_run *run);

/* kafka_run.c. `log` gets all lines of all nodes, and may be NULL. False after an error or a
 * signal. */
bool verify_run_kafka(const struct verify *v, FILE *log, struct verify_run *run);

/* report.c */
/* Does the model's median agree with Kafka's `count` values, which are sorted? */
bool verify_agrees(bool is_time, uint64_t model, const uint64_t *real, size_t count);
/* Print the comparison, and return the exit code. */
int verify_report(const struct verify *v, const struct scenario *scenario,
                  const struct verify_runs *model, const struct verify_runs *real, bool json);

#endif
