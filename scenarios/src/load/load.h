/* Internals of the loader, only for the load*.c files. Each section of a scenario has a file; all
 * of them continue after an error, so that every error is reported.
 *
 *     load.c           the whole, its texts and sizes     load_nodes.c    groups and settings
 *     load_keys.c      the keys of every object           load_clients.c  workloads
 *     load_operations.c  what they can ask for            load_faults.c   faults, conditions
 *     load_script.c    their operations one by one
 *     load_value.c     single values and their errors     load_swarm.c    random faults, fates
 *     load_set.c       values set from outside
 *     load_select.c    selectors                          load_checks.c   checks, verdicts
 *     load_knobs.c     links, hosts, disks, clocks        load_topology.c zones, link rules
 *     load_action.c    what a fault does, by its rows     distribution.c  distributions
 *     load_cut.c       cut and changed links              inputs/         files that it names
 *     load_matrix.c    what a lab varies                  load_steps.c    a lesson
 *     load_plugins.c   shared libraries that it names     load_systems.c  named variants
 *     load_product.c   settings of kinds that model a real product
 */
#ifndef SCENARIOS_LOAD_H
#define SCENARIOS_LOAD_H

#include "scenarios/src/json/json.h"
#include "scenarios/src/scenario.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/values/suggest.h"
#include "scenarios/src/values/units.h"

#define LOAD_ERRORS_MAX 100
#define LOAD_KEYS_MAX (SIM_FUNCTIONS_MAX + 16) /* Of an object, and one more. */
#define LOAD_ARGUMENTS_MAX 3                   /* Of an operation. */

struct load {
    struct scenario *scenario;
    struct sim_plan *plan; /* The scenario's. */
    const char *text;
    size_t size_bytes;
    const char *const *sets; /* "PATH=VALUE" */
    size_t set_count;
    const struct scenario_input *stored; /* These files are not read. */
    size_t stored_count;
    uint32_t server_count;  /* Nodes before the first client. */
    uint32_t service_count; /* Groups of services and tests. */
    bool groups_are_known;  /* If not, an unknown name is no error of its own. */
    bool out_of_memory;
    struct sim_host_knobs host; /* The topology's defaults. */
    char within[100]; /* Begins each error while another file is read: "server.properties:3: ". */
};

/* A file's bytes and a NUL, to be freed; NULL, with *why, if it cannot be read. Reads up to
 * JSON_SIZE_MAX + 1 bytes, so that the caller notices a file that is too large. */
char *load_read_file(const char *file, size_t *size_bytes, const char **why);
/* The same of a regular file only, with its SHA-256 in `digest` (SHA256_TEXT_BYTES). */
char *load_read_input(const char *path, size_t *size_bytes, const char **why, char *digest);
/* A path relative to the scenario's folder, to be freed; NULL: out of memory. */
char *load_path(const struct load *l, const char *name);
/* The text of a file that the scenario names at `at`, to be freed; NULL after an error. */
char *load_named_file(struct load *l, const struct json_at *at, const char *name,
                      enum decode_fallback fallback);
/* Let a recording keep the digest of a file that was read in another way. */
void load_add_input(struct load *l, const char *name, const char digest[SHA256_TEXT_BYTES]);
/* Add a part of that file to what a recording keeps of it. */
void load_keep(struct load *l, const char *name, const char *text);
/* If the key (`at_key`) or the string at `at` is `known` in another letter case, correct it in the
 * tree and in the text, and return true. */
bool load_respell(struct load *l, const struct json_at *at, bool at_key, const char *known);

/* ---- load_keys.c ------------------------------------------------------------------------- */

/* Every kind of object of the format, except those that consist of knobs only; the schema has a
 * definition for each. */
enum load_object {
    LOAD_SCENARIO,
    LOAD_TOPOLOGY,
    LOAD_LINK,
    LOAD_HOST,
    LOAD_NODES,
    LOAD_CLIENTS,
    LOAD_STEP,
    LOAD_FAULT,
    LOAD_CONDITION,
    LOAD_PARTITION,
    LOAD_LINK_FAULT,
    LOAD_ADVERSARY,
    LOAD_SWARM,
    LOAD_FATE,
    LOAD_LESSON_STEP,
    LOAD_SYSTEM,
    LOAD_DISTRIBUTION,
    LOAD_LOGNORMAL,
    LOAD_PARETO,
    LOAD_MIXTURE_PART,
    LOAD_OBJECT_COUNT
};

struct load_object_info {
    const char *name;             /* Of its definition in the schema. */
    const char *summary;          /* A sentence or more. */
    const struct sim_knob *keys;  /* Keys with code of their own in the loader; NULL: none. */
    const struct sim_knob *knobs; /* NULL: none. */
    uint32_t fields;              /* Of `knobs` only those of these fields; 0: all. */
    const char *const *one_of;    /* It has exactly one of these keys; NULL: any. */
    bool or_none;                 /* At most one. */
    bool some_knob;               /* It has at least one of the knobs. */
};
extern const struct load_object_info load_objects[LOAD_OBJECT_COUNT];

/* ---- load_value.c ------------------------------------------------------------------------ */

/* Report an error at a value; load_error_key(): at its key. These two, load_expected() and
 * load_unknown() return false, for the caller to pass on. */
__attribute__((format(printf, 3, 4))) bool load_error(struct load *l, const struct json_at *at,
                                                      const char *format, ...);
__attribute__((format(printf, 3, 4))) bool load_error_key(struct load *l, const struct json_at *at,
                                                          const char *format, ...);
/* Add a line to the scenario's warnings, which do not keep it from running. */
void load_warning(struct load *l, const char *subject, const char *message);
/* An error without a place in the text. */
void load_error_nowhere(struct load *l, const char *path, const char *message);

/* "expected a duration such as "250ms", found the number 5" */
bool load_expected(struct load *l, const struct json_at *at, const char *expected);
/* "there is no node kind "rafd"; did you mean "raft"?", else "; see `fallacy list nodes`". */
bool load_unknown(struct load *l, const struct json_at *at, const char *what,
                  const struct suggestion *suggestion, const char *otherwise);

/* All following functions return false after reporting an error, and leave the value unchanged.
 * Those for a key return true, with the value unchanged, if the key is absent. */

/* An object with known keys only; false if it is not an object at all. */
bool load_object(struct load *l, const struct json_at *at, enum load_object object);
/* The same for a fault, and for the arguments of an action. */
bool load_fault_object(struct load *l, const struct json_at *at);
bool load_arguments_object(struct load *l, const struct json_at *at, uint32_t fault_kind);
/* The same with tables of keys; `knobs` may be NULL, and is limited to `fields` unless that is
 * 0. */
bool load_keys(struct load *l, const struct json_at *at, const char *name,
               const struct sim_knob *keys, const struct sim_knob *knobs, uint32_t fields);
/* The same with a NULL-terminated list of keys. */
bool load_named_keys(struct load *l, const struct json_at *at, const char *name,
                     const char *const *keys);
/* The same of a step of a script, which asks nodes of `kind`. */
bool load_step_object(struct load *l, const struct json_at *at, const struct sim_node_kind *kind);
/* An array of at most `limit` elements. */
bool load_array(struct load *l, const struct json_at *at, uint32_t limit);
/* Load each element of the array at `key`, if the object has one. */
void load_each(struct load *l, const struct json_at *object, const char *key, uint32_t count_max,
               void (*load_one)(struct load *l, const struct json_at *at));
struct load_list { /* An array of the plan whose rows begin with their names. */
    const void *rows;
    size_t row_bytes;
    uint32_t count;
    const char *what, *hint; /* For an unknown name; NULL: an error was reported already. */
};
/* The place of a name among `count` rows that begin with their names; `count` if it is not there.
 */
uint32_t load_find_row(const void *rows, size_t row_bytes, uint32_t count, const char *name);
/* The same in an array of the plan, such as `node`. */
#define LOAD_FIND(plan, what, name)                                                                \
    load_find_row((plan)->what##s, sizeof *(plan)->what##s, (plan)->what##_count, name)
bool load_listed(struct load *l, const struct json_at *at, const struct load_list *list,
                 uint32_t *index);
/* The member `key`, which must be there; an error at the object if it is not. */
bool load_required(struct load *l, const struct json_at *object, const char *key,
                   struct json_at *member);

bool load_text(struct load *l, const struct json_at *at, const char **text); /* Borrowed. */
bool load_quantity(struct load *l, const struct json_at *at, enum units_class class,
                   uint64_t *value);
bool load_signed(struct load *l, const struct json_at *at, enum units_class class, int64_t *value);
/* A range in a text, such as "1ms..10ms"; a number is its own text where the class allows it. */
bool load_range(struct load *l, const struct json_at *at, enum units_class class, uint64_t *low,
                uint64_t *high);
bool load_probability(struct load *l, const struct json_at *at, uint32_t *ppm); /* At most 1. */
bool load_count(struct load *l, const struct json_at *at, uint64_t minimum, uint64_t maximum,
                uint64_t *value);
bool load_bool(struct load *l, const struct json_at *at, bool *value);
/* A word of a NULL-terminated list; its number. */
bool load_choice(struct load *l, const struct json_at *at, const char *what,
                 const char *const *choices, uint32_t *value);
/* A name for a thing: a letter, then letters, digits, '_', '-' or '.', short enough. */
bool load_name(struct load *l, const struct json_at *at, size_t length_max, const char **name);

bool load_key_count(struct load *l, const struct json_at *object, const char *key, uint64_t minimum,
                    uint64_t maximum, uint64_t *value);
bool load_key_choice(struct load *l, const struct json_at *object, const char *key,
                     const char *what, const char *const *choices, uint32_t *value);
bool load_key_text(struct load *l, const struct json_at *object, const char *key,
                   const char **text);

/* Copy `element` to the end of a plan's array, whose count is at `count`; false (with an error at
 * `at`) if there are `limit` already or memory is out. `array_pointer` is the address of the plan's
 * pointer. */
bool load_append(struct load *l, const struct json_at *at, void *array_pointer, uint32_t *count,
                 uint32_t limit, const void *element, size_t element_bytes);

/* ---- distribution.c ---------------------------------------------------------------------- */

/* The unit of the values is the class's: UNITS_DURATION, UNITS_SHARE (where jitter tables may
 * be named), UNITS_DRIFT. */
bool load_distribution(struct load *l, const struct json_at *at, enum units_class class,
                       struct sim_dist *dist);

/* ---- load_set.c -------------------------------------------------------------------------- */

/* Replace or add the values that `sets` name. */
void load_apply_sets(struct load *l, cJSON *tree);
/* The --set that an error at this path comes from; NULL if it comes from the text. */
const char *load_set_of(const struct load *l, const char *path, bool in_text);

/* ---- load_select.c ----------------------------------------------------------------------- */

enum load_select_flag {
    LOAD_STATIC = 1,  /* Only selectors that do not depend on the run. */
    LOAD_SERVERS = 2, /* No clients. */
};
/* A selector or an array of them. */
bool load_selection(struct load *l, const struct json_at *at, unsigned flags,
                    struct sim_selection *selection);
bool load_key_selection(struct load *l, const struct json_at *object, const char *key,
                        unsigned flags, bool required, struct sim_selection *selection);
/* One node or client by name. */
bool load_node_name(struct load *l, const struct json_at *at, uint32_t *node);
/* Is this word a selector ("leader"), so that no node may have this name? */
bool load_is_reserved(const char *word);
/* Every node and every client. */
void load_select_everybody(struct sim_selection *selection);
/* Can the selection ever contain this node? */
bool load_may_hold(const struct load *l, const struct sim_selection *selection, uint32_t node);

/* ---- load_knobs.c, load_topology.c ------------------------------------------------------- */

/* Load one key of an object, a knob or several; it keeps its value if it is absent. */
bool load_row(struct load *l, const struct json_at *object, const struct sim_knob *knob,
              void *knobs);
/* The same of all knobs of a table; names without a row are ignored. Returns the fields that were
 * present, as a bit set. */
uint32_t load_knobs(struct load *l, const struct json_at *at, const struct sim_knob *table,
                    void *knobs);
void load_link_knobs(struct load *l, const struct json_at *at, struct sim_link_change *change);
void load_host_knobs(struct load *l, const struct json_at *object, const char *key,
                     struct sim_host_knobs *host);
/* "between": [a, b], or "from" and "to". */
bool load_ends(struct load *l, const struct json_at *at, unsigned flags, struct sim_selection *from,
               struct sim_selection *to, bool *one_way);

void load_topology(struct load *l, const struct json_at *root); /* Zones, hosts; first. */
void load_links(struct load *l, const struct json_at *root);    /* After nodes and clients. */
/* The zones of a group of nodes or clients: "zone", "zones" or the only one. */
struct load_zones {
    uint32_t count;
    uint32_t zones[SIM_ZONES_MAX];
};
void load_zones(struct load *l, const struct json_at *at, struct load_zones *zones);
bool load_zone(struct load *l, const struct json_at *at, uint32_t *zone);

/* ---- load_operations.c --------------------------------------------------------------------- */

/* The keys of "operations" for clients of nodes of `kind`: members of struct sim_workload. */
void load_operation_keys(const struct sim_node_kind *kind,
                         struct sim_knob keys[SIM_FUNCTIONS_MAX + 1]);
/* The keys of "transactions": members of struct sim_workload. */
void load_transaction_keys(struct sim_knob keys[SIM_TXN_FUNCTION_COUNT + 2]);
/* The arguments of an operation in a script: members of struct sim_script_step. */
void load_argument_keys(const struct sim_operation_type *type, uint64_t key_max,
                        struct sim_knob keys[LOAD_ARGUMENTS_MAX + 1]);
/* The keys of a part of a transaction in a script; they belong to no structure. */
void load_part_keys(struct sim_knob keys[SIM_TXN_FUNCTION_COUNT + 1]);

/* The kind of the nodes that a workload asks; NULL if it is unknown, which has been said. */
const struct sim_node_kind *load_asked_kind(const struct load *l, const struct sim_workload *w);
/* Load the weights of a workload. */
void load_operations(struct load *l, const struct json_at *object, struct sim_workload *w);
void load_transactions(struct load *l, const struct json_at *object, struct sim_workload *w);

/* ---- load_plugins.c ---------------------------------------------------------------------- */

void load_plugins(struct load *l, const struct json_at *root); /* Before the nodes. */
/* May a scenario start this code, a file or a command? If not, an error at `at` that names it. */
bool load_trusted(struct load *l, const struct json_at *at, const char *code);

/* ---- ../servers/load_server.c ------------------------------------------------------------ */

/* Replace the kind `server` by the kind of the group's product. */
void load_server(struct load *l, const struct json_at *group, struct sim_plan_node *node);
/* Check the setting `at` that an administrator gives such a group, and find the program it names.
 */
void load_server_change(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_fault *fault);

/* ---- ../services/ ------------------------------------------------------------------------ */

/* Replace the kind `service` or `test` by one that has the group's settings. */
void load_service(struct load *l, const struct json_at *group, struct sim_plan_node *node);
/* After the nodes. With a test, it gives the plan a duration if that has none. */
void load_review_services(struct load *l, const struct json_at *root);
void load_forget_services(const struct load *l); /* Those of a scenario that has errors. */

/* ---- load_nodes.c, load_clients.c -------------------------------------------------------- */

void load_nodes(struct load *l, const struct json_at *root);
/* After load_products(): rename the nodes whose settings give them ids. */
void load_member_ids(struct load *l, const struct json_at *root);
/* Number the texts of settings in the order of their use, so that a plan does not depend on the
 * order of keys. */
void load_number_texts(struct sim_plan *plan);
void load_clients(struct load *l, const struct json_at *root);
/* Load the script of a workload; its sessions must be in the plan already. */
void load_script(struct load *l, const struct json_at *at, uint32_t workload);
/* Check that no step comes after the end of the run, which is known only when everything else is
 * loaded. */
void load_script_check_times(struct load *l, const struct json_at *root);
/* Put the steps of all scripts in the order of their times. */
void load_script_order(struct sim_plan *plan);
/* The value of a setting of a kind, for `config` and for administrators. */
bool load_setting(struct load *l, const struct json_at *at, const struct sim_setting *setting,
                  struct sim_value *value);
/* The number of a setting of a kind; an error at the key if there is none. */
bool load_setting_name(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                       uint32_t *setting);
void load_unknown_setting(struct load *l, const struct json_at *at,
                          const struct sim_node_kind *kind, const struct suggestion *suggestion);
/* The first of a product's node kinds that has a setting of this name; NULL if none has. */
const struct sim_node_kind *load_owner_of_setting(const char *name);
/* load_product.c: the first after the nodes, the second after everything else. */
void load_products(struct load *l, const struct json_at *root);
void load_review_products(struct load *l, const struct json_at *root);
bool load_group(struct load *l, const struct json_at *at, uint32_t *group);
/* The name of a group or of clients, not taken yet. */
bool load_new_name(struct load *l, const struct json_at *at, uint64_t count, const char **name);
/* Can clients without a name of their own use this one? Not if nodes have it. */
bool load_default_name(struct load *l, const struct json_at *at, uint64_t count, const char *name);
bool load_add_node(struct load *l, const struct json_at *at, const char *name, uint64_t number,
                   uint64_t count, const struct sim_plan_node *node);

/* ---- load_faults.c, load_action.c, load_swarm.c, load_checks.c ------------------------------ */

void load_administrators(struct load *l, const struct json_at *root);
void load_faults(struct load *l, const struct json_at *root);
/* An action of faults. */
struct load_action {
    const char *key;
    /* Fill in the fault, whose kind is `kind`, from the value of the key. May add similar faults to
     * the plan (an administrator who changes several settings); the caller adds the last one. */
    bool (*load)(struct load *l, const struct json_at *at, struct sim_fault *fault);
    const char *definition; /* In the schema; NULL: an object of the kind's arguments. */
    const char *summary;
    uint32_t kind; /* The first enum sim_fault_kind with this key. */
};
extern const struct load_action load_link_actions[]; /* load_cut.c; ended by a NULL key. */
/* Number `i`, from 0 in the order of messages; false if there are fewer. */
bool load_action_at(uint32_t i, struct load_action *action);
const char *load_fault_key(uint32_t kind);
/* Of the kinds that share the key of `first`, the last argument of number `i`, which tells it from
 * the others; NULL if there are fewer. */
const struct sim_knob *load_variant(uint32_t first, uint32_t i);
/* What a step's "show" may list; NULL-terminated. */
extern const char *const load_live_parts[];
/* By enum sim_partition_shape; NULL-terminated. */
extern const char *const load_partition_shapes[];
/* The number that the kind of the selected nodes gives to a name. */
enum load_feature { LOAD_FACT, LOAD_COMMAND_NAME };
bool load_feature(struct load *l, const struct json_at *at, const struct sim_selection *nodes,
                  enum load_feature feature, const struct sim_node_kind **kind, uint32_t *index);

/* ---- load_matrix.c ----------------------------------------------------------------------- */

void load_matrix(struct load *l, const struct json_at *root);
void load_systems(struct load *l, const struct json_at *root);
extern const char *const load_reports[]; /* The values of "report"; NULL-terminated. */
void load_over_seeds(struct load *l,
                     const struct json_at *root); /* load_over_seeds.c; after checks. */

void load_steps(struct load *l, const struct json_at *root);
void load_swarm(struct load *l, const struct json_at *root);
void load_fates(struct load *l, const struct json_at *root);
void load_checks(struct load *l, const struct json_at *root);

#endif
