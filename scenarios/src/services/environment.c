/* The variables of a service or a test. Their number, order and length move a program's memory, and
 * can so change a run. They are therefore sorted, and hold nothing that differs between two shells
 * or checkouts without need. */
#include <fnmatch.h>
#include <unistd.h>

#include "scenarios/src/services/services.h"

/* clang-format off */
static const char *const volatile_names[] = {
    /* The shell. */
    "_*", "PWD", "OLDPWD", "SHLVL", "SHELL", "PS[0-4]", "PROMPT*", "HIST*", "BASH*", "ZSH*",
    "DIRENV_*", "MAKEFLAGS", "MAKELEVEL", "MFLAGS", "FALLACY_*",
    /* The terminal. */
    "TERM", "TERM_*", "TERMINFO*", "*COLOR", "*COLORS", "COLOR*", "COLUMNS", "LINES", "TMUX*", "STY",
    "WINDOW", "WINDOWID", "*_TTY", "VTE_*", "KITTY_*", "ALACRITTY_*", "KONSOLE_*", "WT_*",
    "VSCODE_*", "LESS*", "*PAGER", "*EDITOR", "VISUAL",
    /* The session and the computer. */
    "USER", "LOGNAME", "HOSTNAME", "MAIL", "MOTD_*", "SSH_*", "SUDO_*", "*DISPLAY", "XAUTHORITY",
    "XDG_SE*", "XDG_VTNR", "XDG_RUNTIME_DIR", "*DESKTOP*", "DBUS_*", "GNOME_*", "SESSION_MANAGER",
    "SYSTEMD_*", "INVOCATION_ID", "JOURNAL_STREAM", "WSL*", "TMPDIR", "TZ", "LANG", "LANGUAGE",
    "LC_*", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "*_proxy",
    /* The job of a CI. */
    "CI", "CI_*", "GITHUB_*", "RUNNER_*", "ACTIONS_*", "GITLAB_*", "BUILDKITE*", "CIRCLE*",
    "JENKINS_*", "BUILD_ID", "BUILD_NUMBER", "BUILD_TAG", "BUILD_URL", NULL};
/* clang-format on */

static bool is_inherited(const struct service_load *s, const char *name)
{
    const cJSON *listed = json_member(&s->config, "inherit").json;
    const cJSON *entry;
    cJSON_ArrayForEach(entry, listed)
    {
        if (cJSON_IsString(entry) && strcmp(entry->valuestring, name) == 0) {
            return true;
        }
    }
    bool inherits = !listed && s->service->about.is_test;
    for (const char *const *pattern = volatile_names; inherits && *pattern; pattern++) {
        inherits = fnmatch(*pattern, name, 0) != 0;
    }
    return inherits;
}

static void set(const struct service_load *s, cJSON *variables, const char *name, const char *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(variables, name);
    s->l->out_of_memory |= !cJSON_AddStringToObject(variables, name, value);
}

/* The user's PATH without folders that are missing or repeated, since each costs system calls. */
static void set_path(const struct service_load *s, cJSON *variables)
{
    const char *given = getenv("PATH");
    given = given ? given : "/usr/local/bin:/usr/bin:/bin";
    char *path = calloc(strlen(given) + 3, 1);
    size_t used = 0;
    while (path && *given) {
        const size_t length = strcspn(given, ":");
        char folder[PATH_MAX];
        char entry[PATH_MAX + 2];
        (void)snprintf(folder, sizeof folder, "%.*s", (int)length, given);
        (void)snprintf(entry, sizeof entry, ":%s:", folder);
        if (!strstr(path, entry) && (folder[0] != '/' || access(folder, X_OK) == 0)) {
            memcpy(path + used, entry, strlen(entry) + 1);
            used += strlen(entry) - 1;
        }
        given += length + (given[length] == ':');
    }
    if (path) {
        path[used] = '\0';
        set(s, variables, "PATH", path + 1);
    }
    free(path);
}

static void inherit(const struct service_load *s, cJSON *variables)
{
    for (char **each = environ; *each; each++) {
        char name[NAME_MAX];
        (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(*each, "="), *each);
        const char *value = getenv(name);
        if (value && (strcmp(name, "HOME") == 0 || is_inherited(s, name))) {
            secrets_add(name, value, false);
            set(s, variables, name, value);
            cJSON_AddItemToArray(s->inherited, cJSON_CreateString(name));
        }
    }
    set_path(s, variables);
}

static void set_given(const struct service_load *s, cJSON *variables, const struct json_at *object)
{
    const struct json_at at = json_member(object, "environment");
    if (!service_object(s, &at, NULL)) {
        return;
    }
    JSON_EACH (member, &at) {
        const bool is_null = cJSON_IsNull(member.json);
        const char *value = is_null ? getenv(member.key) : cJSON_GetStringValue(member.json);
        if (!member.key[0] || strchr(member.key, '=')) {
            load_error_key(s->l, &member, "the name of a variable cannot be empty or have a '='");
        } else if (value) {
            secrets_add(member.key, value, true);
            set(s, variables, member.key, value);
        } else if (!is_null) {
            load_error(s->l, &member, "expected a text in quotes, or null");
        }
    }
}

static int compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static cJSON *sorted_lines(const struct service_load *s, const cJSON *variables)
{
    const char **lines =
        (const char **)calloc((size_t)cJSON_GetArraySize(variables) + 1, sizeof *lines);
    if (!lines) {
        return NULL;
    }
    size_t count = 0;
    const cJSON *each;
    cJSON_ArrayForEach(each, variables)
    {
        lines[count++] =
            service_format(s, "%s=%s", each->string, service_relocate(s, each->valuestring));
    }
    qsort((void *)lines, count, sizeof *lines, compare_texts);
    cJSON *array = cJSON_CreateArray();
    for (size_t i = 0; array && i < count; i++) {
        s->l->out_of_memory |= !cJSON_AddItemToArray(array, cJSON_CreateStringReference(lines[i]));
    }
    free((void *)lines);
    return array;
}

const cJSON *service_environment(struct service_load *s, const struct json_at *upgrade)
{
    cJSON *variables = cJSON_CreateObject();
    s->inherited = service_keep(s, cJSON_CreateArray());
    set(s, variables, "LANG", "C.UTF-8");
    set(s, variables, "PYTHONUNBUFFERED", "1"); /* Lines reach the log at their own time. */
    inherit(s, variables);
    set_given(s, variables, &s->config);
    if (upgrade) {
        set_given(s, variables, upgrade);
    }
    if (s->service->about.is_test) { /* Else `go test` may print a result from its cache. */
        const char *flags = cJSON_GetStringValue(cJSON_GetObjectItem(variables, "GOFLAGS"));
        set(s, variables, "GOFLAGS", service_format(s, "-count=1 %s", flags ? flags : ""));
    }
    cJSON *lines = sorted_lines(s, variables);
    cJSON_Delete(variables);
    return service_keep(s, lines);
}
