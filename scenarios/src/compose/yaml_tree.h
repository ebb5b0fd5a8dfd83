/* YAML, and so JSON, as a cJSON tree. Scalars are strings or null, and aliases and merge keys are
 * resolved. A mapping may repeat a key; the last counts. The `valueint` of a node is its line. */
#ifndef SCENARIOS_YAML_TREE_H
#define SCENARIOS_YAML_TREE_H

#include "scenarios/src/json/json.h"
#include "scenarios/src/values/suggest.h"

#define IS_ONE_OF(word, ...) suggest_is_listed((const char *const[]){__VA_ARGS__, NULL}, word)

/* Bits of a node's `type`, above those of cJSON. */
enum yaml_tree_mark {
    YAML_TREE_PLAIN = 1 << 12,    /* A scalar without quotes. */
    YAML_TREE_RESET = 1 << 13,    /* It has the tag !reset. */
    YAML_TREE_OVERRIDE = 1 << 14, /* It has the tag !override. */
};

/* An array of the documents, for cJSON_Delete(); or NULL and a problem, which quotes nothing. */
cJSON *yaml_tree_read(const char *text, struct json_problem *problem);

/* Follow a path of keys between blanks, such as "spec kafka"; NULL if there is nothing. */
cJSON *yaml_tree_get(const cJSON *tree, const char *path);
const char *yaml_tree_text(const cJSON *tree, const char *path); /* "" unless it is a scalar. */

/* Loop over the items, or the members, at a path. */
#define YAML_TREE_EACH(item, tree, path)                                                           \
    for (cJSON * (item) = yaml_tree_first(tree, path); item; (item) = (item)->next)
cJSON *yaml_tree_first(const cJSON *tree, const char *path);

#endif
