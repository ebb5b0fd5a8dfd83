/* `fallacy kafka`: what happens to an operator's own cluster if brokers stop.
 *
 *     describe.c   reads the listings of brokers and topics
 *     groups.c     the same for consumer groups
 *     cluster.c    the tables below, and how a scenario gives them
 *     predict.c    applies the controller's election code (elect.h) to them, without a run
 *     what_if.c    predicts the loss of each broker, zone and pair */
#ifndef SCENARIOS_CLUSTER_CLUSTER_H
#define SCENARIOS_CLUSTER_CLUSTER_H

#include <cjson/cJSON.h>
#include <stdio.h>

#include "nodes/kafka/common/version.h"
#include "nodes/kafka/metadata/elect.h"
#include "reports/story/result_json.h"
#include "scenarios/src/run/gaps.h"
#include "scenarios/src/scenario.h"
#include "scenarios/src/text/properties.h"

#define CLUSTER_LISTS 1024
/* The import's assumptions that begin with one of these are gaps in the evidence of a result. */
#define CLUSTER_UNREAD "Not understood: "
#define CLUSTER_NO_TOPIC "No input has a topic"

struct cluster_broker {
    int32_t id;
    char zone[SIM_NAME_MAX]; /* "": unknown. */
};

struct cluster_topic {
    char name[KAFKA_TOPIC_NAME];
    char configs[2000]; /* As described: " --config NAME=VALUE" for each. */
    uint32_t stated;    /* As described: its PartitionCount; 0: not given. */
    uint32_t first;     /* Its partitions in the cluster's list. */
    uint32_t count;
    uint32_t min_isr;    /* From a scenario, as the next two. */
    bool unclean;        /* The setting; see cluster_obeys_unclean(). */
    uint32_t own;        /* A bit for each enum kafka_topic_config that it does not inherit. */
    uint32_t earlier;    /* In its list of `topic_lists`. */
    uint32_t last_group; /* As described: its last row of `groups`, from 1. */
};

struct cluster_partition {
    uint32_t number; /* Within its topic. */
    struct kafka_partition_info info;
    uint32_t initial;   /* Its enum cluster_service before any action. */
    uint32_t stalled;   /* Its best enum cluster_service until the controllers have a majority. */
    kafka_set lagging;  /* Up but out of sync at the import. They are assumed to stay so. */
    kafka_set optional; /* Observers and new replicas, which are out of sync on healthy brokers. */
    kafka_set complete; /* Replicas with every acknowledged record; none: records are lost. */
};

struct cluster_group { /* A consumer group and one of its topics. */
    char name[KAFKA_TOPIC_NAME];
    uint32_t topic;
    uint32_t earlier; /* The topic's previous row, from 1. */
    uint32_t member_count;
    uint64_t members[16]; /* As described: hashes of their ids. Further members are left out. */
};

struct cluster_findings { /* Of what-if or plan. */
    cJSON *json;          /* If not NULL, the results are added to it instead of being printed. */
    bool loss;            /* Acknowledged records are lost. */
    bool outage; /* A partition stays without a leader or writes, or the controllers lose quorum. */
    struct gaps gaps;
    bool unfinished;        /* A reassignment does not finish. */
    char assumptions[2000]; /* A line for each guess that the results of a step rest on. */
};

/* Start with all zero. Brokers are in the order of their ids, followed by those that a runbook
 * adds; a kafka_set has them by place. */
struct cluster {
    struct cluster_broker brokers[KAFKA_BROKERS_MAX];
    uint32_t broker_count;
    struct cluster_topic *topics;
    uint32_t topic_count;
    uint32_t topic_lists[CLUSTER_LISTS]; /* By cluster_list_of() the last topic, from 1; 0: none. */
    struct cluster_partition *partitions; /* By topic and number. */
    uint32_t partition_count;
    struct cluster_group *groups;
    uint32_t group_count;
    kafka_set voters;      /* Brokers that are controllers, too. */
    uint32_t voter_count;  /* All controllers, if any broker is one. */
    const char *voter_ids; /* From a scenario, between commas. */
    kafka_set down;
    kafka_set crashed;   /* Down without a clean shutdown. */
    kafka_set destroyed; /* Down, and their disks are gone. */
    bool elr;            /* Eligible leader replicas (KIP-966) are in use. */
    bool old_header;     /* As described: no blank after the colon, as up to 2.3. */
    bool is_altered;     /* The scenario's `topics` changes partitions or replicas with --alter. */
    bool zookeeper;      /* From a scenario. */
    bool hands_over;     /* controlled.shutdown.enable */
    enum kafka_version version;      /* From a scenario. */
    uint64_t rules;                  /* enum kafka_rule */
    const struct scenario *scenario; /* Borrowed; NULL while it is imported. */
    uint32_t broker_group;           /* In that scenario. */
    char foreign[400];               /* As described: topic configs that Kafka does not have. */
    char problem[400];               /* Set when a function returns false. */
    uint32_t problem_line;           /* 0: the whole file. */
};

/* ---- cluster.c ----------------------------------------------------------------------------- */

/* The first Kafka cluster of a scenario, before any fault. */
bool cluster_from_scenario(struct cluster *c, const struct scenario *scenario);
/* Add what the tables lack of the scenario, and of the inputs of its import. */
void cluster_find_gaps(const struct cluster *c, struct gaps *gaps);
void cluster_release(struct cluster *c);
/* Set `problem`, with the line unless that is 0, and return false. */
bool cluster_fail(struct cluster *c, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool cluster_complain(const struct cluster *c, const char *file); /* Report it; returns false. */
/* Zeroed memory, and one more zeroed element of an array. Without memory the program ends. */
void *cluster_alloc(size_t count, size_t element_bytes);
void *cluster_append(void *array_pointer, uint32_t *count, size_t element_bytes);
struct cluster_text { /* A stream into memory. It must not move between these two calls. */
    FILE *stream;
    char *bytes;
    size_t size_bytes;
};
FILE *cluster_text_begin(struct cluster_text *text);
char *cluster_text_end(struct cluster_text *text); /* To be freed, like the next two. */
/* The path of a file that another file names. */
char *cluster_path_beside(const char *file, const char *name);
char *cluster_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
uint32_t cluster_list_of(const char *name); /* A hash below CLUSTER_LISTS. */
struct cluster_topic *cluster_add_topic(struct cluster *c, const char *name);
/* Add a healthy partition to the last topic. */
void cluster_add_partition(struct cluster *c, uint32_t number, const struct kafka_assignment *a);
/* Unless the group has it, or is full. */
void cluster_add_member(struct cluster_group *group, uint64_t hash);
int32_t cluster_place(const struct cluster *c, long id); /* -1: there is no such broker. */
bool cluster_is_voter(const struct cluster *c, long id); /* Has a controller this id? */
kafka_set cluster_all(const struct cluster *c);
kafka_set cluster_zone(const struct cluster *c, const char *rack);
struct cluster_topic *cluster_topic(const struct cluster *c, const char *name); /* Or NULL. */
/* Turn a rack, which may be any text, into a name that scenarios allow. A hash keeps racks
 * apart that had to be changed. */
void cluster_zone_name(const char *rack, char zone[SIM_NAME_MAX]);
/* The node whose settings the active controller has; in ZooKeeper mode a broker. */
const struct sim_plan_node *cluster_controller(const struct cluster *c);
/* Write a partition's part of --replica-assignment, and of imported.lagging.replicas, as if it had
 * this topic and index. */
void cluster_write_replicas(FILE *text, const struct cluster *c, const struct cluster_partition *p,
                            uint32_t index);
void cluster_write_lagging(FILE *text, const struct cluster *c, const struct cluster_partition *p,
                           const char *topic, uint32_t index);
/* Print `title`, and each line of `text` after `prefix`; nothing if `text` is NULL or empty. */
void cluster_print_lines(const char *title, const char *prefix, const char *text);
/* The release that the real cluster runs, as 100 * major + minor. */
uint32_t cluster_release_of(const struct cluster *c);
struct cluster_id_list {
    char text[12 * KAFKA_BROKERS_MAX];
};
struct cluster_id_list cluster_list_ids(const struct cluster *c, kafka_set brokers,
                                        const char *separator);
/* Print a line with the first few marked partitions, or `all`; nothing if none is marked. */
void cluster_print_names(const struct cluster *c, const char *title, const bool *marked, bool all);
/* Add the names of the marked partitions as an array. */
void cluster_add_names(cJSON *object, const char *key, const struct cluster *c, const bool *marked);

/* The model's setting whose name is the first `length` bytes of `key`; NULL if it has none. */
const struct sim_setting *cluster_setting(const char *key, size_t length);

/* ---- describe.c and groups.c: to be called in this order ----------------------------------- */

#define CLUSTER_CUT_OFF "is the output cut off?"

struct cluster_ids {                    /* As listed; -1 stands for a word that is no id. */
    int32_t of[KAFKA_REPLICAS_MAX + 1]; /* Further ones are left out. */
    uint32_t count;
};

struct cluster_row { /* Of a listing: a topic, or one of its partitions. */
    uint32_t line;
    const char *topic;
    uint32_t stated; /* The topic's number of partitions; 0 in the row of a partition. */
    int32_t number;
    int32_t leader; /* Its id; -1: none. */
    struct cluster_ids replicas, isr;
};

/* Read a number and advance past it; -1 if there is none. */
long cluster_take_number(const char **at);
void cluster_add_id(struct cluster_ids *ids, int32_t id);
/* Read "3,1,2", which may be empty; NULL is empty, too. */
struct cluster_ids cluster_read_ids(const char *text);
/* A line for each broker, with its id and its rack. */
bool cluster_read_racks(struct cluster *c, const char *text);
/* What `kafka-topics.sh --describe` prints, in any version and order. */
bool cluster_read_topics(struct cluster *c, const char *text);
/* The same for another tool's listing, which has no configs. */
bool cluster_take_rows(struct cluster *c, const struct cluster_row *rows, uint32_t count);
/* Lines in the form of kafka-topics.sh with the leader, ISR and ELR of known partitions. */
bool cluster_read_states(struct cluster *c, const char *text);
/* What `kafka-consumer-groups.sh --describe` prints. */
bool cluster_read_groups(struct cluster *c, const char *text);
/* Only before any partition is added. */
bool cluster_add_broker(struct cluster *c, uint32_t line, long id);
/* Add "key=value" to a topic, or list the key as foreign. */
bool cluster_add_config(struct cluster *c, uint32_t line, struct cluster_topic *topic,
                        const char *at);
/* Call `read` for each line, with a copy that it may change, until one returns false. */
typedef bool (*cluster_line_fn)(struct cluster *c, uint32_t line, char *text, void *context);
bool cluster_each_line(struct cluster *c, const char *text, cluster_line_fn read, void *context);

/* ---- predict.c ----------------------------------------------------------------------------- */

enum cluster_action {
    CLUSTER_ROLL,    /* Stop and return, one broker after the other. */
    CLUSTER_STOP,    /* A controlled shutdown. */
    CLUSTER_LOSE,    /* A power cut. */
    CLUSTER_DESTROY, /* The same, and the disk is gone. */
    CLUSTER_RETURN,  /* Start brokers that are not destroyed. */
    CLUSTER_REPLACE, /* Start destroyed brokers, with the same id and an empty disk. */
    CLUSTER_ACTIONS
};

enum cluster_service {
    CLUSTER_SERVES,
    CLUSTER_REFUSES, /* Writes with acks=all, because too few replicas are in sync. */
    CLUSTER_OFFLINE, /* No leader. */
};

struct cluster_harm { /* Partitions that are worse than at first; the worst kind first. */
    uint32_t lossy;   /* They have lost acknowledged records. */
    bool no_quorum;   /* Not a number: the brokers that are down were half of the controllers. */
    uint32_t offline;
    uint32_t refusing;
};

#define CLUSTER_NO_QUORUM                                                                          \
    "    the controllers lose their majority: until it is back, no leader is elected and no ISR "  \
    "changes"

#define CLUSTER_IGNORES_UNCLEAN "before Kafka 3.9, a KRaft controller ignores this setting"

/* A copy with partitions of its own, to be freed; it borrows the other tables. */
struct cluster cluster_fork(const struct cluster *c);
/* Those of `brokers` that the action applies to now. */
kafka_set cluster_concerned(const struct cluster *c, enum cluster_action action, kafka_set brokers);
/* Apply an action, and let the replicas catch up. Returns the greatest harm meanwhile. */
struct cluster_harm cluster_apply(struct cluster *c, enum cluster_action action, kafka_set brokers);
/* Does the controller obey unclean.leader.election.enable? */
bool cluster_obeys_unclean(const struct cluster *c);
bool cluster_has_spare(const struct cluster *c,
                       uint32_t partition); /* An in-sync replica to lose. */
enum cluster_service cluster_service(const struct cluster *c, uint32_t partition);
struct cluster_harm cluster_harm(const struct cluster *c);
uint64_t cluster_harm_rank(struct cluster_harm harm); /* Greater is worse; 0: none. */
kafka_set cluster_unused(const struct cluster *c);    /* Brokers without a replica or a vote. */
/* So many lost brokers can stop __consumer_offsets; 0: the cluster has that topic, so it is judged.
 * `cause` is "" or a clause that begins with a colon. */
int cluster_fatal_for_groups(const struct cluster *c, const char **cause);
/* Are two clusters equal in all that a prediction reads? */
bool cluster_predicts_alike(const struct cluster *a, const struct cluster *b);

/* ---- what_if.c ----------------------------------------------------------------------------- */

/* Add a gap for the brokers whose loss changes nothing, because they are down or empty. */
void cluster_find_idle_losses(const struct cluster *c, struct gaps *gaps);
/* Print the harm of each loss; `all`: with every harmful pair and every partition by name. The
 * findings are about the losses of one broker or one zone. */
void cluster_what_if(const struct cluster *c, bool all, struct cluster_findings *findings);

#endif
