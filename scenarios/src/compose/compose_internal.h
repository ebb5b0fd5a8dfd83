/* What the files of the compose reader share. A node's `valuedouble` is the index of its file. */
#ifndef SCENARIOS_COMPOSE_INTERNAL_H
#define SCENARIOS_COMPOSE_INTERNAL_H

#include "scenarios/src/compose/compose.h"

#define COMPOSE_MEMBERS_MAX 5000 /* Of a mapping, a list or an env file. */
#define COMPOSE_DIGITS "0123456789"
#define COMPOSE_TEST "test" /* The name of the test's node. */

/* ---- trees.c: `c` owns every text that these return ------------------------------------------ */

void *compose_must(void *allocated) __attribute__((returns_nonnull));
cJSON *compose_own(struct compose *c, cJSON *tree);
char *compose_print(struct compose *c, const char *format, ...)
    __attribute__((format(printf, 2, 3), returns_nonnull));
/* Report an error at a node, or with NULL in the first file. Returns false. */
bool compose_fail(struct compose *c, const cJSON *at, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Register a file, and return a place in it. Its paths are relative to `folder`. */
cJSON compose_add_file(struct compose *c, const char *name, const char *folder);
const char *compose_folder(struct compose *c, const char *file); /* Empty, or with a final slash. */
/* The path that a scalar names, as seen from the working folder. */
const char *compose_path(struct compose *c, const cJSON *scalar);

/* Give a new node the file and line of `at`, which may be NULL. */
cJSON *compose_placed(cJSON *node, const cJSON *at);
cJSON *compose_copy(const cJSON *node);
cJSON *compose_member(const cJSON *object, const char *key); /* Unlike a path, also a null. */
/* Add or replace a member, or append an item if `key` is NULL. Returns `value`. */
cJSON *compose_put(cJSON *parent, const char *key, cJSON *value);
cJSON *compose_put_text(cJSON *parent, const char *key, const char *text); /* At its place. */
/* The member `key`, which is made empty if it is absent or of another type. */
cJSON *compose_object(cJSON *parent, const char *key);
cJSON *compose_array(cJSON *parent, const char *key);
void compose_remove(cJSON *parent, cJSON *child); /* `child` may be NULL. */
bool compose_lists(const cJSON *array, const char *text);

/* The value at a path; `otherwise` if it is absent, or after an error. */
bool compose_flag(struct compose *c, const cJSON *tree, const char *path, bool otherwise);
uint32_t compose_count(struct compose *c, const cJSON *tree, const char *path, uint32_t otherwise);

/* ---- variables.c ----------------------------------------------------------------------------- */

/* The value of a variable, or NULL. It is noted for the scope's user. */
const char *compose_variable(const struct compose_scope *scope, const char *name);
/* Add the variables of an env file to `found`; false if it cannot be read. */
bool compose_read_env(struct compose *c, const struct compose_scope *scope, const char *file,
                      bool is_raw, cJSON *found);

/* ---- forms.c --------------------------------------------------------------------------------- */

void compose_lengthen(struct compose *c, cJSON *service);
/* Make a member a list, if it is a single item. */
void compose_as_list(cJSON *parent, const char *key);
/* Make a scalar the member `key` of a mapping that takes its place. */
void compose_as_mapping(cJSON *node, const char *key);

/* ---- review.c, config.c ---------------------------------------------------------------------- */

uint32_t compose_replicas(struct compose *c, const cJSON *service);
const cJSON *compose_image(const cJSON *service); /* Its `image` or `build`, or NULL. */

/* The name of a service's group: its own, unless a scenario does not allow that. */
const char *compose_group_name(struct compose *c, const char *service);
/* The config of a service's nodes, or with NULL of the test. `c` owns it. */
cJSON *compose_config(struct compose *c, const cJSON *service);
/* Copy the members of `from` into an object, and merge those that are objects in both. */
void compose_overlay(cJSON *object, const cJSON *from);

/* ---- values.c: a node may be NULL, which gives nothing or 0 ---------------------------------- */

/* Append a list of words, or split a text as a shell would, but without any expansion. */
void compose_add_words(struct compose *c, const cJSON *command, cJSON *words);
void compose_put_duration(struct compose *c, cJSON *object, const cJSON *node); /* Under its key. */
uint64_t compose_bytes(struct compose *c, const cJSON *node);
uint64_t compose_cpus(struct compose *c, const cJSON *node); /* Rounded up. */
/* A copy of a part of `x-fallacy`, with JSON's numbers and booleans. */
cJSON *compose_typed(const cJSON *node);

/* ---- group.c --------------------------------------------------------------------------------- */

struct load;
/* Read real files, named relative to `folder`, and register their secrets. */
void compose_open(struct compose *c, const char *folder, const cJSON *files);
void compose_refuse_images(struct compose *c);
/* Tell the scenario of the unset variables and the keys without effect. */
void compose_warn(struct load *l, struct compose *c);

#endif
