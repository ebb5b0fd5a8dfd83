/* What the inputs of `fallacy kafka import` say about a cluster.
 *
 *     inputs.c     detects the format of a file, and calls its reader
 *     compose.c    finds the servers and topics in a compose file
 *     script.c     reads the shell scripts that create topics and change configs
 *     variables.c  turns the KAFKA_* variables of an image into settings
 *     printed.c    reads the settings that kafka-configs.sh and a starting broker print
 *     settings.c   keeps the settings of each server, and chooses one value for the model
 *     assemble.c   fills the tables of a cluster, and assumes what no input says
 *
 * The inputs have passwords. So only values that the model uses are kept, and no message quotes a
 * line or a value that was refused. A function that returns false has reported the reason. */
#ifndef CLI_KAFKA_SURVEY_H
#define CLI_KAFKA_SURVEY_H

#include <cjson/cJSON.h>

#include "cli/kafka/cluster/cluster.h"
#include "scenarios/src/compose/compose.h"
#include "scenarios/src/values/suggest.h"

#define SURVEY_ALL (-1) /* In place of a server's id: every server. */
#define SURVEY_SERVERS_MAX (2 * KAFKA_BROKERS_MAX)
#define SURVEY_ADD_LISTING "add the output of `kafka-topics.sh --describe`"
#define SURVEY_ADD_LOG "add a broker's log, which has all its settings"

/* If the lines of a file suggest several formats, the first of these is taken. */
enum survey_format {
    SURVEY_DUMP,
    SURVEY_YAML,
    SURVEY_TOPICS,
    SURVEY_KCAT,
    SURVEY_CONFIGS,
    SURVEY_GROUPS,
    SURVEY_JSON,
    SURVEY_VARIABLES,
    SURVEY_PROPERTIES,
    SURVEY_RACKS,
    SURVEY_UNKNOWN
};

struct survey_place {
    const char *file;
    uint32_t line; /* 0: the whole file. */
};

struct survey_pair {
    const char *key;
    const char *value;
    struct survey_place at;
};

struct survey_pairs { /* The last value of a key counts. Start with all zero; free `items`. */
    struct survey_pair *items;
    uint32_t count;
};

/* A later one overrides an earlier one. */
enum survey_rank {
    SURVEY_OF_IMAGE,
    SURVEY_STATIC,
    SURVEY_DYNAMIC_DEFAULT,
    SURVEY_DYNAMIC,
    SURVEY_GIVEN
};

struct survey_scope {
    int32_t server; /* Its id, or SURVEY_ALL. */
    enum survey_rank rank;
    bool printed; /* By Kafka: the keys are spelled right, and most have their defaults. */
};

struct survey_setting {
    struct survey_pair pair;
    struct survey_scope scope;
};

struct survey_server {
    int32_t id;
    bool broker;
    bool controller;
    bool whole;  /* Its configuration was read: a setting that it lacks has the default. */
    bool listed; /* By an input that lists the servers of the cluster. */
    struct survey_place at;
};

struct survey_topic {
    const char *name;
    uint32_t partitions; /* 0: not given, like the next. */
    uint32_t replicas;
    bool declared; /* The input creates it; else it only has its configs. */
    bool deleted;
    struct survey_pairs configs; /* A value of NULL deletes the earlier ones. */
    struct survey_place at;
    uint32_t earlier; /* In its list of `topic_lists`. */
};

struct survey_text {
    const char *file; /* NULL: there is none. */
    const char *text;
};

struct survey_resource { /* Of Strimzi. */
    const char *file;
    const cJSON *tree;
};

struct survey_list { /* Without duplicates. */
    const char **items;
    uint32_t count;
};

struct control_plane { /* The version of a cluster, and its controllers or ZooKeeper. */
    enum kafka_version version;
    uint32_t release; /* The real one, which may be newer. */
    bool zookeeper;
    uint32_t count;     /* Of controllers or ZooKeeper servers. */
    const char *voters; /* Their ids, between commas; NULL: unknown. */
    bool disables_elr;  /* Although the version has eligible leader replicas by default. */
    bool enables_elr;   /* Although it has not. */
};

struct survey { /* Start with all zero but `read_file`. */
    /* The text of a file that an input names, to be freed; NULL if it cannot be read. */
    char *(*read_file)(const char *file);

    struct survey_server servers[SURVEY_SERVERS_MAX];
    uint32_t server_count;
    struct survey_setting *settings;
    uint32_t setting_count;
    struct survey_topic *topics;
    uint32_t topic_count;
    uint32_t topic_lists[CLUSTER_LISTS]; /* As in struct cluster. */
    struct survey_resource *resources;
    uint32_t resource_count;
    struct survey_text racks, groups;
    struct survey_text listing; /* Of kafka-topics.sh --describe; without a text, of kcat. */
    struct cluster_row *rows;   /* Those of kcat. */
    uint32_t row_count;
    int32_t live_ids[KAFKA_BROKERS_MAX]; /* The brokers that kcat lists. */
    uint32_t live_count;
    bool has_configuration;  /* Of some server. */
    bool listing_is_partial; /* It lacks a topic of another input. */
    bool has_log;            /* With all settings of a broker. */
    const char *unread_kind; /* Of the last Kubernetes resource that may run Kafka. */
    struct survey_list sets; /* The values of --set that have a path in the scenario. */
    uint32_t release;        /* The lowest that an input names, as 100 * major + minor; 0: none. */
    struct survey_place release_at;

    struct survey_list ignored;     /* Kafka's keys that the model lacks. */
    struct survey_list foreign;     /* Other keys. */
    struct survey_list assumptions; /* Sentences; each says what would settle it. */

    struct control_plane plane; /* From survey_assemble(), like the next. */
    cJSON *config;              /* The settings of the model's servers. */

    cJSON *trees;
    void **owned;
    uint32_t owned_count;
};

/* ---- inputs.c ------------------------------------------------------------------------------ */

/* Read a file of any format; `usual` is assumed if none is detected. Takes `text`, and borrows
 * `file`. */
bool survey_read(struct survey *s, const char *file, char *text, enum survey_format usual);
void survey_release(struct survey *s);

/* Memory that is freed with the survey. */
void *survey_own(struct survey *s, void *memory);
#define survey_print(s, ...) ((char *)survey_own(s, cluster_format(__VA_ARGS__)))
/* Cut the next line off a text, and return it; NULL at the end. */
char *survey_line(char **text);
/* Without the blanks at both ends; changes the text. */
char *survey_trim(char *text);
/* Remove what a terminal or a web page adds: colours, no-break spaces and Markdown's fences. */
void survey_tidy(char *text);
bool survey_starts(const char *text, const char *prefix);
/* The value of a text that is a whole number up to INT32_MAX; else -1, also for NULL. */
int32_t survey_number(const char *text);
void survey_add_pair(struct survey_pairs *pairs, const char *key, const char *value,
                     struct survey_place at);
const struct survey_pair *survey_pair(const struct survey_pairs *pairs, const char *key);
void survey_note(struct survey_list *list, const char *item);
#define SURVEY_ASSUME(s, ...) survey_note(&(s)->assumptions, survey_print(s, __VA_ARGS__))
/* Report a value as not `expected`, or name the variable or template that it still has. */
bool survey_refuse(const struct survey_pair *pair, const char *expected);
struct survey_topic *survey_add_topic(struct survey *s, const char *name, struct survey_place at);
struct survey_topic *survey_topic(const struct survey *s, const char *name); /* Or NULL. */
/* Keep `text` as the only one of its kind. */
bool survey_keep(struct survey_text *kept, const char *file, const char *text);
void survey_add_release(struct survey *s, uint32_t release, struct survey_place at);

/* ---- settings.c ---------------------------------------------------------------------------- */

/* Is this a key of Kafka's servers, or of the model's? */
bool survey_is_key(const char *key);
/* Check a setting, and keep it, or list it as ignored. Borrows its texts. */
bool survey_set(struct survey *s, const struct survey_pair *pair, struct survey_scope scope);
struct survey_server *survey_find_server(struct survey *s, int32_t id); /* Or NULL. */
/* The server with this id, which is added as a broker if it is new; NULL if there are too many. */
struct survey_server *survey_server(struct survey *s, int32_t id, struct survey_place at);
/* node.id or broker.id; SURVEY_ALL if a configuration has no valid one. */
int32_t survey_id(const struct survey_pairs *pairs);
/* Take the whole configuration of a server. */
bool survey_configure(struct survey *s, const struct survey_pairs *pairs,
                      struct survey_scope scope);
/* The value on one server; NULL if it is not set. */
const char *survey_value_on(const struct survey *s, const char *key, int32_t server);
/* The value on the first broker that has one. */
const char *survey_value(const struct survey *s, const char *key);
/* Make s->config; the version must be known. */
void survey_choose_settings(struct survey *s);

/* ---- The readers; they may change the text, which the survey owns --------------------------- */

/* The result of yaml_tree_read(), owned by the survey; NULL after a message. */
const cJSON *survey_yaml(struct survey *s, const char *file, const char *text);
struct survey_place yaml_tree_place(const char *file, const cJSON *tree);

/* `found` is set if the document has a Kafka server. */
bool compose_read(struct survey *s, const char *file, const cJSON *document, bool *found);
/* Collect resources; `found` is set if the document has one. Then take all of them together. */
void strimzi_collect(struct survey *s, const char *file, const cJSON *document, bool *found);
bool strimzi_read(struct survey *s);
bool kcat_read_text(struct survey *s, const char *file, char *text);
bool kcat_read_json(struct survey *s, const char *file, const cJSON *document);
bool printed_read_dump(struct survey *s, const char *file, char *text);
bool printed_read_configs(struct survey *s, const char *file, char *text);

/* ---- script.c ------------------------------------------------------------------------------ */

struct script_words { /* Start with all zero. */
    char **of;
    uint32_t count;
};

struct script {
    struct survey *survey;
    struct survey_place at;
    uint32_t line;  /* Within the script; start with 1. */
    bool names_all; /* Name each unknown command, and not only those that mention a change. */
    bool is_server;
    uint32_t nesting;
    /* What was found. */
    bool starts, runs_tools; /* A Kafka server; Kafka's tools. */
    bool is_broken;
    bool failed; /* An error was reported. */
};

void script_add_word(struct script_words *words, char *word);
/* Add the words of a compose file's command, which gets no shell unless it names one. */
void script_split(struct script *p, const char *text, struct script_words *words);
/* Take one command, and free its words; take a script. Unless `is_certain`, it may not run. */
void script_run(struct script *p, struct script_words *words, bool is_certain);
void script_read(struct script *p, const char *text, bool is_certain);

/* ---- variables.c --------------------------------------------------------------------------- */

enum image { IMAGE_UNKNOWN, IMAGE_OTHER_KAFKA, IMAGE_APACHE, IMAGE_BITNAMI, IMAGE_CONFLUENT_LOCAL };

/* The kind of an image, and in `release` the Kafka release of its tag, or 0. */
enum image variables_image(const char *name, uint32_t *release);
/* Take a server with these variables, or `count` servers without an id; a `count` of 0 is for a
 * file that does not list the cluster. */
bool variables_configure(struct survey *s, const struct survey_pairs *variables, enum image image,
                         uint32_t count, struct survey_place at);
bool variables_read(struct survey *s, const char *file, char *text);

/* ---- control_plane.c ----------------------------------------------------------------------- */

/* Fill the survey's `plane`, and add to its assumptions; false after a message. `version` is the
 * value of --version, or NULL. */
bool control_plane_init(struct survey *s, const struct cluster *c, const char *version);

/* The release of Apache Kafka, as 100 * major + minor, in "3.5.1", "2.8-IV1", "4.x",
 * "kafka_2.13-3.9.0" or Confluent's "7.5.0"; 0 if the text names none. With `confluent`, or after
 * "cp-", numbers below 5 are Confluent's, too. */
uint32_t control_plane_release(const char *text, bool confluent);
/* Choose the newest profile of a mode that is not above the release; false if there is none. */
bool control_plane_choose(struct control_plane *plane, bool zookeeper, uint32_t release);

/* ---- assemble.c and import.c --------------------------------------------------------------- */

/* Fill an empty cluster, after all files are read. `version` may be NULL. */
bool survey_assemble(struct survey *s, struct cluster *c, const char *version);
/* The text of a scenario, to be freed; NULL after messages. Prints what is ignored and assumed. */
char *cluster_import(const struct cluster *c, struct survey *s);

#endif
