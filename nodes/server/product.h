/* A product: a real server with its description (product.json), its adapter and one release.
 *
 * The loader of scenarios builds a product, and gives its nodes a copy of the kind `server` with
 * the product's objects, operations and checks. A product lives until the program ends. */
#ifndef NODES_SERVER_PRODUCT_H
#define NODES_SERVER_PRODUCT_H

#include "nodes/server/rules.h"

#define SERVER_CHECKS_MAX 32
#define SERVER_OPERATIONS_MAX 50

enum server_command { SERVER_DO_TERMINATE, SERVER_DO_UPGRADE, SERVER_FIRST_OPERATION };
#define SERVER_COMMANDS ((const char *const[]){"terminate", "upgrade", NULL})

/* The settings of the kind. */
enum server_setting {
    SERVER_PRODUCT,
    SERVER_VERSION,
    SERVER_BINARY,
    SERVER_ARGUMENTS,
    SERVER_CONFIGURATION,
    SERVER_COMMAND,
    SERVER_ADAPTER,
    SERVER_ADAPTER_ARGUMENTS,
    SERVER_CPUS,
    SERVER_MEMORY,
    SERVER_OPEN_FOLDERS,
    SERVER_KILL_TIME,
    SERVER_USER,
    SERVER_UPGRADE,
    SERVER_LOG,
    SERVER_SETTING_COUNT
};

/* The values of the fact "role"; NULL-terminated. */
#define SERVER_ROLES ((const char *const[]){"starting", "follower", "candidate", "leader", NULL})

/* The contents of a product.json; product.schema.json describes its keys. Absent texts are "". */
struct server_description {
    cJSON *tree; /* Owns all texts. */
    const char *name;
    const char *summary;
    const char *binary;
    const char *command;
    const char *adapter;
    const char *peer;
    const char *peer_separator;
    const char *joins;
    const char *log_prefix;
    const char *extension;
    const cJSON *files;       /* An object of texts; may be NULL, like the next three. */
    const cJSON *environment; /* An object of texts. */
    const cJSON *operations;  /* An object of texts. */
    const cJSON *sources;     /* An array, for products/get.py. */
    uint32_t port;            /* 0: any. */
    uint32_t objects;         /* A bit for each enum sim_object. */
    uint64_t settle_ns;
    const char *checks[SERVER_CHECKS_MAX + LOG_CLAIM_COUNT + 2]; /* With the implied ones. */
    bool catches_up;                                             /* That check may be implied. */
    struct log_rules rules;
};

struct server_product {
    struct sim_product about; /* First, so that the kind's pointer leads to the whole. */
    struct sim_node_kind kind;
    struct sim_check_kind checks[SERVER_CHECKS_MAX];
    const struct server_extension *extension; /* NULL: none. */
    struct server_description description;
    const char *commands[SERVER_FIRST_OPERATION + SERVER_OPERATIONS_MAX + 1];
    struct sim_goal goals[SIM_GOALS_MAX];
    regex_t log_prefix;
    /* Real paths. */
    char *folder;    /* Of the description; without one, of the scenario. */
    char *library;   /* The adapters' shared module. */
    char *release;   /* In the cache; NULL if there is none. */
    char *binary;    /* The user's own build; NULL if there is none. */
    char wanted[64]; /* The version in the scenario, or "default". */
    char version[64];
    char release_digest[65];
    /* The next in a list of the other programs that administrators give the group. Each runs on the
     * nodes whose `setting`, the binary or the version, has its `value`. */
    struct server_product *upgrade;
    enum server_setting setting;
    char *value;
    const struct server_product *second; /* That of the setting "upgrade", also in the list. */
};

extern const struct sim_node_kind server_kind;

/* NULL for other kinds, and for server_kind itself. */
const struct server_product *server_product_of(const struct sim_node_kind *kind);

/* Complete a product from its description. False, with a sentence in `problem`, if the description
 * has a wrong pattern, extension or check. */
bool server_product_finish(struct server_product *product, char *problem, size_t size_bytes);

/* The first placeholder in `text` that does not exist, from its "{" on; NULL if all do. */
const char *server_unknown_placeholder(const char *text);

#endif
