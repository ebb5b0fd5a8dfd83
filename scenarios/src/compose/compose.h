/* The reader of compose files. It follows the Compose specification, and compose-go where the
 * specification is silent.
 *
 *     project.c    merges files, and resolves extends, include and env_file
 *     variables.c  interpolation and the dotenv format
 *     forms.c      rewrites short forms as long forms
 *     review.c     chooses the services, checks them, and lists the keys without effect
 *     config.c     translates a service into the config of a node, with values.c
 *     group.c      connects the reader to the loader; see compose_scenario.h
 *
 * Reading continues after an error as far as it can, and keeps the first one. No message quotes a
 * value that may be a secret. If memory runs out, the program exits. */
#ifndef SCENARIOS_COMPOSE_H
#define SCENARIOS_COMPOSE_H

#include "scenarios/src/compose/yaml_tree.h"

#define VARIABLE_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

struct compose { /* Start with all zero but the first two. */
    /* The text of a file, to be freed; NULL if it cannot be read. */
    char *(*read_file)(const char *file);
    bool keeps_unset; /* A variable without a value stays, as ${NAME}. */

    /* All files merged, in long forms. `extends`, `include` and `env_file` keep only what could not
     * be read. A variable of `environment` is null if it has no value. */
    cJSON *project;
    cJSON *dot_env;
    cJSON *ignored; /* From compose_review(): its keys are the paths of the keys without effect. */

    const char *problem; /* NULL: none. */
    const char *problem_file;
    uint32_t problem_line;

    cJSON *files; /* {"name", "folder"} of each; only compose files have a folder. */
    cJSON *owned;
    size_t expanded_bytes;
};

/* Read and merge the files that an array names. Paths are relative to the first. */
void compose_read_files(struct compose *c, const cJSON *files);
/* The same for one file that is already parsed. */
void compose_read_document(struct compose *c, const char *file, const cJSON *document);
/* Remove the services that do not start with these profiles, and check the others. */
void compose_review(struct compose *c, const cJSON *profiles);
void compose_release(struct compose *c);

/* The file in which a node of the project stands. Its `valueint` is the line. */
const char *compose_file_of(const struct compose *c, const cJSON *node);

struct compose_scope {
    const cJSON *layers[3]; /* Variables, searched in this order after those of the process. */
    cJSON *user;            /* Gets the members COMPOSE_VALUES and COMPOSE_NEEDS; may be NULL. */
};
#define COMPOSE_VALUES "x-#values" /* The variables that were inserted. */
#define COMPOSE_NEEDS "x-#needs"   /* Those without a default, and whether each is set. */

/* Replace $NAME, ${NAME:-DEFAULT} and the like. `c` owns the result; `at` may be NULL. */
char *compose_expand(struct compose *c, const struct compose_scope *scope, const cJSON *at,
                     const char *text);

#endif
