/* `fallacy servers`: fetches releases of real servers into the cache, and lists them. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/common/options.h"
#include "reports/base/errors.h"
#include "reports/story/result_json.h"
#include "scenarios/src/servers/cache.h"

static cJSON *release_json(const char *name, const char *wanted, const struct cache_release *r)
{
    cJSON *row = cJSON_CreateObject();
    result_json_text(row, "product", name);
    result_json_text(row, "version", r->version);
    (void)cJSON_AddBoolToObject(row, "default", strcmp(wanted, "default") == 0);
    result_json_text(row, "from", r->source);
    result_json_text(row, "sha256", r->digest);
    result_json_text(row, "folder", r->folder);
    return row;
}

/* ---- get ------------------------------------------------------------------------------------ */

/* Run products/get.py, whose standard output says why it failed. */
static bool run_script(const char *folder, const char *version, const char *sources)
{
    char script[PATH_MAX + 16];
    (void)snprintf(script, sizeof script, "%s/get.py", cache_products_folder());
    const char *const words[] = {"python3", "-I", script, folder, version, sources, NULL};
    posix_spawn_file_actions_t actions;
    int ends[2];
    pid_t child;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return errors_add("cannot create a pipe: %s", strerror(errno));
    }
    (void)posix_spawn_file_actions_init(&actions);
    (void)posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    const int error = posix_spawnp(&child, words[0], &actions, NULL, (char *const *)words, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    (void)close(ends[1]);
    char why[2000];
    size_t used = 0;
    for (ssize_t got; (got = read(ends[0], why + used, sizeof why - 1 - used)) > 0;) {
        used += (size_t)got;
    }
    why[used] = '\0';
    (void)close(ends[0]);
    if (error) {
        return errors_add("releases are fetched with python3, which is not installed");
    }
    int status = 1;
    (void)waitpid(child, &status, 0);
    return status == 0 || errors_add("%s", used ? why : "the release was not fetched");
}

static bool fetch(const struct server_description *description, const char *version,
                  struct cache_release *release)
{
    if (!description->sources) {
        return errors_add("the description of %s has no \"sources\"", description->name);
    }
    if (!cache_is_version(version)) {
        return errors_add("expected a version such as 3.4.16, got '%s'", version);
    }
    if (!cache_folder()[0]) {
        return errors_add("there is no folder for the cache; set FALLACY_CACHE or HOME");
    }
    if (!cache_find(description->name, version, release)) { /* Else the script verifies it. */
        errors_note("fetching %s; this may take a few minutes", description->name);
    }
    char *sources = cJSON_PrintUnformatted(description->sources);
    const bool ran = sources ? run_script(release->folder, version, sources) : errors_no_memory();
    cJSON_free(sources);
    return ran && (cache_find(description->name, version, release) ||
                   errors_add("%s is damaged; remove it, and try again", release->folder));
}

static int get(const char *product, const char *version, bool json)
{
    struct server_description description;
    struct cache_release release = {.folder = ""};
    char file[PATH_MAX];
    char problem[CACHE_PROBLEM_MAX];
    int code = EXIT_INPUT;
    if (!cache_describe(product, &description, file, problem)) {
        errors_add("%s", problem);
    } else if (fetch(&description, version, &release)) {
        code = EXIT_MET;
        if (!json) {
            printf("%s %s from %s is in %s\n", description.name, release.version, release.source,
                   release.folder);
        } else if (!result_json_print(release_json(description.name, version, &release))) {
            code = EXIT_FAULT;
        }
    }
    cJSON_Delete(description.tree);
    return code;
}

/* ---- list ----------------------------------------------------------------------------------- */

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

/* Call `add` for each name in a folder, in the order of versions. */
static void for_each_name(const char *folder, const char *parent, cJSON *rows,
                          void (*add)(cJSON *rows, const char *parent, const char *name))
{
    struct dirent **entries = NULL;
    const int count = scandir(folder, &entries, is_visible, versionsort);
    for (int i = 0; i < count; i++) {
        add(rows, parent, entries[i]->d_name);
        free(entries[i]);
    }
    free(entries);
}

static void add_release(cJSON *rows, const char *product, const char *version)
{
    struct cache_release release;
    if (cache_find(product, version, &release)) {
        (void)cJSON_AddItemToArray(rows, release_json(product, version, &release));
    }
}

static void add_releases(cJSON *rows, const char *cache, const char *product)
{
    char folder[2 * PATH_MAX];
    (void)snprintf(folder, sizeof folder, "%s/%s", cache, product);
    for_each_name(folder, product, rows, add_release);
}

static void add_product(cJSON *rows, const char *unused, const char *name)
{
    struct server_description description = {.tree = NULL};
    char file[PATH_MAX];
    char problem[CACHE_PROBLEM_MAX];
    if (!cache_is_path(name) && cache_describe(name, &description, file, problem)) {
        cJSON *row = result_json_row(rows);
        (void)cJSON_AddStringToObject(row, "name", description.name);
        (void)cJSON_AddStringToObject(row, "summary", description.summary);
    }
    cJSON_Delete(description.tree);
}

static const char *text_of(const cJSON *row, const char *key)
{
    const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(row, key));
    return text ? text : "";
}

static int list(bool json)
{
    cJSON *object = cJSON_CreateObject();
    cJSON *products = cJSON_AddArrayToObject(object, "products");
    cJSON *releases = cJSON_AddArrayToObject(object, "releases");
    result_json_text(object, "cache", cache_folder());
    for_each_name(cache_products_folder(), NULL, products, add_product);
    for_each_name(cache_folder(), cache_folder(), releases, add_releases);
    if (json) {
        return result_json_print(object) ? EXIT_MET : EXIT_FAULT;
    }
    const cJSON *row;
    printf("Products:\n");
    cJSON_ArrayForEach(row, products)
    {
        printf("  %-10s %s\n", text_of(row, "name"), text_of(row, "summary"));
    }
    printf("\nReleases in %s:\n", cache_folder());
    cJSON_ArrayForEach(row, releases)
    {
        printf("  %-10s %-9s from %s%s\n", text_of(row, "product"), text_of(row, "version"),
               text_of(row, "from"),
               cJSON_IsTrue(cJSON_GetObjectItem(row, "default")) ? " (default)" : "");
    }
    if (cJSON_GetArraySize(releases) == 0) {
        printf("  none; fetch one with: fallacy servers get etcd\n");
    }
    cJSON_Delete(object);
    return EXIT_MET;
}

int command_servers(int argc, char **argv)
{
    bool json = false;
    const char *words[3] = {NULL};
    const struct option_row options[] = {
        {"json", OPTION_FLAG, &json, NULL},
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, words, 1, 3)) {
        return EXIT_INPUT;
    }
    if (strcmp(words[0], "get") == 0 && words[1]) {
        return get(words[1], words[2] ? words[2] : "default", json);
    }
    if (strcmp(words[0], "list") == 0 && !words[1]) {
        return list(json);
    }
    errors_add("expected `fallacy servers get PRODUCT [VERSION]` or `fallacy servers list`");
    return EXIT_INPUT;
}
