/* What the loader's files for the kinds `service` and `test` share. */
#ifndef SCENARIOS_SERVICES_SERVICES_H
#define SCENARIOS_SERVICES_SERVICES_H

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/service/service.h"
#include "nodes/supervisor/secrets.h"
#include "scenarios/src/load/load.h"

struct service_load {
    struct load *l;
    struct json_at config;
    struct service *service;
    cJSON *inherited; /* The names of the variables that come from the user's shell. */
};

/* ---- values.c ------------------------------------------------------------------------------ */

/* The service owns what these two return. */
cJSON *service_keep(const struct service_load *s, cJSON *json);
const char *service_format(const struct service_load *s, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* A text that is not empty; NULL if the key is absent, or after an error. */
const char *service_text(const struct service_load *s, const struct json_at *object,
                         const char *key);
/* These three return false if the value is absent, or after an error. `keys` may be NULL: any. */
bool service_object(const struct service_load *s, const struct json_at *at,
                    const char *const *keys);
bool service_array(const struct service_load *s, const struct json_at *at, uint32_t limit);
bool service_texts(const struct service_load *s, const struct json_at *at);
/* The text with the path at which programs see the checkout, in place of its real one. */
const char *service_relocate(const struct service_load *s, const char *text);
/* A command as a line for the shell; NULL if it is absent, or after an error. */
const char *service_command(const struct service_load *s, const struct json_at *at,
                            const cJSON *environment);

/* ---- environment.c: an array of "NAME=value", with the variables of `upgrade` unless NULL ---- */

const cJSON *service_environment(struct service_load *s, const struct json_at *upgrade);

/* ---- places.c ------------------------------------------------------------------------------ */

bool service_load_folder(const struct service_load *s);
void service_load_volumes(const struct service_load *s);
void service_load_network(const struct service_load *s);

#endif
