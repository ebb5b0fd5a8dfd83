/* A group of the kind `service` or `test`. */
#include <signal.h>

#include "nodes/base/settings.h"
#include "nodes/supervisor/machine.h"
#include "scenarios/src/compose/compose_scenario.h"
#include "scenarios/src/servers/description.h"
#include "scenarios/src/services/services.h"
#include "sim/plan/configuration.h"

static struct service *kept_services; /* Plans point to their kinds, so they are never freed. */

/* A setting that is a count, a size, a duration or a flag. */
static uint64_t load_number(const struct service_load *s, const char *key)
{
    const struct sim_node_kind *kind = &s->service->kind;
    const struct sim_setting *setting = &kind->settings[sim_setting_named(kind, key)];
    const struct json_at at = json_member(&s->config, key);
    struct sim_value value = setting->standard;
    if (at.json) {
        load_setting(s->l, &at, setting, &value);
    }
    return (uint64_t)value.low;
}

static const char *load_command(const struct service_load *s, const struct json_at *at)
{
    return service_command(s, at, s->service->versions[0].environment);
}

/* ---- Services ------------------------------------------------------------------------------ */

/* As in Docker, 0 stands for the default. */
static uint64_t load_time(const struct service_load *s, const struct json_at *object,
                          const char *key, uint64_t standard_ns)
{
    const struct json_at at = json_member(object, key);
    uint64_t ns = 0;
    return at.json && load_quantity(s->l, &at, UNITS_DURATION, &ns) && ns > 0 ? ns : standard_ns;
}

static void load_healthcheck(const struct service_load *s)
{
    struct service_healthcheck *check = &s->service->healthcheck;
    const struct json_at at = json_member(&s->config, "healthcheck");
    struct json_at command;
    if (!service_object(s, &at,
                        NODE_NAMES("command", "interval", "timeout", "retries", "start_period",
                                   "start_interval")) ||
        !load_required(s->l, &at, "command", &command)) {
        return;
    }
    check->command = load_command(s, &command);
    check->interval_ns = load_time(s, &at, "interval", 30 * SIM_S);
    check->timeout_ns = load_time(s, &at, "timeout", 30 * SIM_S);
    check->start_period_ns = load_time(s, &at, "start_period", 0);
    check->start_interval_ns = load_time(s, &at, "start_interval", 5 * SIM_S);
    load_key_count(s->l, &at, "retries", 0, UINT32_MAX, &check->retries);
    check->retries = check->retries ? check->retries : 3;
}

static bool is_number(const char *text)
{
    return text[0] && !text[strspn(text, "0123456789")] && strlen(text) < 10;
}

static void load_restart(const struct service_load *s)
{
    static const char limited[] = "on-failure:";
    const size_t length = strlen(limited);
    const struct json_at at = json_member(&s->config, "restart");
    const char *text = service_text(s, &s->config, at.key);
    if (!text || strcmp(text, "no") == 0) {
        s->service->restart = RESTART_NO;
    } else if (strcmp(text, "always") == 0 || strcmp(text, "unless-stopped") == 0) {
        s->service->restart = RESTART_ALWAYS;
    } else if (strcmp(text, "on-failure") == 0) {
        s->service->restart = RESTART_ON_FAILURE;
    } else if (strncmp(text, limited, length) == 0 && is_number(text + length)) {
        s->service->restart = RESTART_ON_FAILURE;
        s->service->restarts_max = (uint32_t)strtoul(text + length, NULL, 10);
    } else {
        load_expected(s->l, &at, "no, always, on-failure or on-failure:N");
    }
}

static int load_stop_signal(const struct service_load *s)
{
    const struct json_at at = json_member(&s->config, "stop_signal");
    const char *text = service_text(s, &s->config, at.key);
    for (int signal = 1; text && signal < NSIG; signal++) {
        const char *name = sigabbrev_np(signal);
        if (is_number(text)
                ? strtol(text, NULL, 10) == signal
                : name && !strcasecmp(text + (strncasecmp(text, "SIG", 3) ? 0 : 3), name)) {
            return signal;
        }
    }
    if (text) {
        load_expected(s->l, &at, "a signal such as \"SIGINT\"");
    }
    return SIGTERM;
}

static void load_dependencies(const struct service_load *s)
{
    const struct json_at at = json_member(&s->config, "depends_on");
    if (service_object(s, &at, NULL)) {
        JSON_EACH (member, &at) {
            load_choice(s->l, &member, "condition", NODE_NAMES("started", "healthy", "completed"),
                        &(uint32_t){0});
        }
        s->service->depends_on = service_keep(s, cJSON_Duplicate(at.json, true));
    }
}

static void load_named_commands(const struct service_load *s)
{
    struct service *service = s->service;
    const struct json_at at = json_member(&s->config, "operations");
    for (uint32_t i = 0; i < SERVICE_FIRST_OPERATION; i++) {
        service->command_names[i] = service_kind.commands[i];
    }
    service->kind.commands = service->command_names;
    service->kind.command_summaries = NULL;
    if (!service_object(s, &at, NULL)) {
        return;
    }
    uint32_t count = 0;
    JSON_EACH (member, &at) {
        if (count == SERVICE_LIST_MAX) {
            load_error_key(s->l, &member, "a service has at most %d operations", SERVICE_LIST_MAX);
        } else if (suggest_is_listed(service_kind.commands, member.key)) {
            load_error_key(s->l, &member, "every service has a command of this name already");
        } else {
            service->command_names[SERVICE_FIRST_OPERATION + count] =
                service_format(s, "%s", member.key);
            service->goals[count].name = service->command_names[SERVICE_FIRST_OPERATION + count];
            service->operations[count++] = load_command(s, &member);
        }
    }
}

static void load_rules(const struct service_load *s)
{
    struct service *service = s->service;
    const struct json_at at = json_member(&s->config, "log");
    service->about.checks = service->check_names;
    service->about.goals = service->goals;
    if (!service_array(s, &at, LOG_LIST_MAX)) {
        return;
    }
    JSON_EACH (rule, &at) {
        service_object(s, &rule,
                       NODE_NAMES("match", "never", "sometimes", "agree", "allow", "show"));
    }
    char problem[DESCRIPTION_PROBLEM_MAX];
    char *text = cJSON_PrintUnformatted(at.json);
    s->l->out_of_memory |= !text;
    if (text && s->l->scenario->error_count == 0 &&
        !(description_add_rules(&service->rules, text, problem) &&
          log_rules_compile(&service->rules, problem, sizeof problem))) {
        load_error(s->l, &at, "%s", problem);
    }
    cJSON_free(text);
    log_rules_declare(&service->rules, service->check_names, service->goals);
}

static void load_versions(struct service_load *s)
{
    struct service_version *versions = s->service->versions;
    const struct json_at upgrade = json_member(&s->config, "upgrade");
    const struct json_at first = json_member(&s->config, "command");
    if (!first.json) {
        load_error(s->l, &s->config, "service needs the setting \"command\"");
    }
    versions[0].command = load_command(s, &first);
    if (service_object(s, &upgrade, NODE_NAMES("command", "environment"))) {
        const struct json_at second = json_member(&upgrade, "command");
        versions[1].environment = service_environment(s, &upgrade);
        versions[1].command =
            service_command(s, second.json ? &second : &first, versions[1].environment);
    }
}

static void load_own_of_service(struct service_load *s)
{
    load_versions(s);
    service_load_network(s);
    load_dependencies(s);
    load_healthcheck(s);
    load_restart(s);
    s->service->stop_signal = load_stop_signal(s);
    s->service->stop_grace_ns = load_number(s, "stop_grace_period");
    load_named_commands(s);
    load_rules(s);
}

/* ---- Tests --------------------------------------------------------------------------------- */

static void add_command(const struct service_load *s, struct json_at at, enum test_phase phase,
                        bool repeats)
{
    struct service *test = s->service;
    if (at.json && test->command_count == SERVICE_LIST_MAX) {
        load_error(s->l, &at, "a test has at most %d commands", SERVICE_LIST_MAX);
    } else if (at.json) {
        test->commands[test->command_count++] =
            (struct test_command){load_command(s, &at), phase, repeats};
    }
}

static void add_commands(const struct service_load *s, const char *key, bool repeat)
{
    const struct json_at at = json_member(&s->config, key);
    if (service_array(s, &at, SERVICE_LIST_MAX)) {
        JSON_EACH (element, &at) {
            add_command(s, element, TEST_RUNNING, repeat);
        }
    }
}

static void load_own_of_test(const struct service_load *s, const struct json_at *group)
{
    struct service *test = s->service;
    const struct json_at accept = json_member(&s->config, "accept");
    const struct json_at inherit = json_member(&s->config, "inherit");
    add_command(s, json_member(&s->config, "command"), TEST_RUNNING, false);
    add_commands(s, "parallel", false);
    add_commands(s, "repeat", true);
    if (test->command_count == 0) {
        load_error(s->l, &s->config, "test needs the setting \"command\"");
    }
    add_command(s, json_member(&s->config, "prepare"), TEST_PREPARING, false);
    add_command(s, json_member(&s->config, "finally"), TEST_JUDGING, false);
    if (service_texts(s, &accept)) {
        test->accept = service_keep(s, cJSON_Duplicate(accept.json, true));
    }
    service_texts(s, &inherit);
    test->limit_ns = load_number(s, "limit");
    test->about.is_killable = load_number(s, "killable");
    const char *origin =
        cJSON_GetStringValue(json_member(group->parent->parent, "faults_from").json);
    test->about.begins_faults = origin && strcasecmp(origin, "test") == 0;
}

/* ---- Both ---------------------------------------------------------------------------------- */

/* A written scenario may be in another folder, and run from a shell with further variables. */
static const char *written_keys(const struct service_load *s, const struct json_at *group)
{
    const cJSON *given = json_member(group, "config").json;
    cJSON *keys = cJSON_CreateObject();
    cJSON *config = given ? cJSON_Duplicate(given, true) : cJSON_CreateObject();
    cJSON_AddItemToObject(keys, "compose",
                          cJSON_Duplicate(json_member(group, "compose").json, true));
    cJSON_AddItemToObject(keys, "config", config);
    if (s->service->about.is_test && !json_member(&s->config, "inherit").json) {
        cJSON_AddItemToObject(config, "inherit", cJSON_Duplicate(s->inherited, true));
    }
    cJSON_DeleteItemFromObject(config, "folder");
    cJSON_AddStringToObject(config, "folder", s->service->folder);
    char *text = cJSON_PrintUnformatted(keys);
    const char *kept = service_format(s, "%s", text ? text : "");
    s->l->out_of_memory |= !text;
    cJSON_free(text);
    cJSON_Delete(keys);
    return kept;
}

static void load_settings(struct service_load *s, const struct json_at *group)
{
    struct service *service = s->service;
    if (s->config.json && !service_object(s, &s->config, NULL)) {
        return;
    }
    JSON_EACH (member, &s->config) {
        load_setting_name(s->l, &member, &service->kind, &(uint32_t){0});
    }
    if (!service_load_folder(s)) {
        return;
    }
    service->versions[0].environment = service_environment(s, NULL);
    service->user = service_text(s, &s->config, "user");
    service->cpus = load_number(s, "cpus");
    service->memory_bytes = load_number(s, "memory");
    service_load_volumes(s);
    if (service->about.is_test) {
        load_own_of_test(s, group);
    } else {
        load_own_of_service(s);
    }
    service->about.written = written_keys(s, group);
    if (scenario_trusted && machine_unavailable()) {
        load_error(s->l, group, "real programs cannot run here: %s", machine_unavailable());
    }
}

void load_service(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
    struct service *service = calloc(1, sizeof *service);
    if (!service) {
        l->out_of_memory = true;
        return;
    }
    service->about = *node->kind->product;
    service->kind = *node->kind;
    service->kind.product = &service->about;
    service->kept = cJSON_CreateArray();
    service->next = kept_services;
    kept_services = service;
    l->service_count++;
    struct service_load s = {l, json_member(group, "config"), service};
    if (!json_member(group, "compose").json) {
        load_settings(&s, group);
    } else {
        cJSON *config = compose_load_group(l, group);
        s.config.json = config;
        if (config) {
            load_settings(&s, group);
        }
        cJSON_Delete(config);
    }
    service->kind.setting_count = 0;
    node->kind = &service->kind;
}

void load_forget_services(const struct load *l)
{
    for (uint32_t i = 0; i < l->service_count; i++) {
        struct service *service = kept_services;
        kept_services = service->next;
        cJSON_Delete(service->kept);
        log_rules_release(&service->rules);
        free(service->ports);
        free(service);
    }
}
