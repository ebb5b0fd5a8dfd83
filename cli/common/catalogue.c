#include "cli/common/catalogue.h"

#include <stdio.h>
#include <unistd.h>

#include "reports/base/errors.h"
#include "reports/page/module/html.h"

#define PREFIX "scenarios/"

const char *catalogue_folder(void)
{
    static char *installed;
    if (!installed && access(PREFIX "course/lessons.index", F_OK) != 0) {
        installed = page_find_data("scenarios");
    }
    return installed ? installed : "scenarios";
}

/* Keep a copy until the program ends. A command names only a few files. */
static const char *keep(const char *path, const char *otherwise)
{
    static char *kept[16];
    static size_t count;
    if (count == sizeof kept / sizeof *kept) {
        return otherwise;
    }
    kept[count] = strdup(path);
    return kept[count] ? kept[count++] : otherwise;
}

const char *catalogue_file(const char *name)
{
    char path[4096];
    if (access(name, F_OK) == 0 || strncmp(name, PREFIX, strlen(PREFIX)) != 0) {
        return name;
    }
    (void)snprintf(path, sizeof path, "%s/%s", catalogue_folder(), name + strlen(PREFIX));
    return access(path, F_OK) == 0 ? keep(path, name) : name;
}

void catalogue_all(glob_t *found)
{
    char pattern[8192];
    size_t used = 0;
    for (const char *at = catalogue_folder(); *at && used < sizeof pattern - 16; at++) {
        if (strchr("*?[\\", *at)) {
            pattern[used++] = '\\';
        }
        pattern[used++] = *at;
    }
    (void)snprintf(pattern + used, sizeof pattern - used, "/*/*.json");
    if (glob(pattern, 0, NULL, found) != 0) {
        globfree(found);
        *found = (glob_t){0};
        return;
    }
    (void)snprintf(pattern + used, sizeof pattern - used, "/*/*/*.json");
    (void)glob(pattern, GLOB_APPEND, NULL, found);
}

/* Is `name` the end of the path, from a slash on, with or without ".json"? */
static bool is_called(const char *path, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = strchr(path, '/'); at; at = strchr(at + 1, '/')) {
        if (strncmp(at + 1, name, length) == 0 &&
            (!at[1 + length] || strcmp(at + 1 + length, ".json") == 0)) {
            return true;
        }
    }
    return false;
}

/* Paths that a release had keep working. */
static const char *present_name(const char *name)
{
    return is_called("/fallacies/3_bandwidth_is_infinite_catch_up_starves_heartbeats.json", name)
               ? "fallacies/3_bandwidth_is_infinite_catch_up_over_a_thin_line"
               : name;
}

/* True, after a message, if the name of a scenario contains `name`. */
static bool tell_longer_name(const char *name)
{
    glob_t all;
    catalogue_all(&all);
    const char *found = NULL;
    for (size_t i = 0; !found && i < all.gl_pathc; i++) {
        const char *slash = strrchr(all.gl_pathv[i], '/');
        found = slash && strstr(slash, name) ? slash + 1 : NULL;
    }
    const bool told = found != NULL;
    if (told) {
        errors_add("there is no file or scenario '%s'; did you mean '%.*s'?", name,
                   (int)(strlen(found) - strlen(".json")), found);
    }
    globfree(&all);
    return told;
}

const char *catalogue_scenario(const char *name)
{
    if (access(name, F_OK) == 0 || strcmp(name, "-") == 0) {
        return name;
    }
    glob_t all;
    catalogue_all(&all);
    const char *first = NULL;
    bool unique = true;
    const char *wanted =
        present_name(name + (strncmp(name, PREFIX, strlen(PREFIX)) == 0 ? strlen(PREFIX) : 0));
    for (size_t i = 0; unique && i < all.gl_pathc; i++) {
        if (is_called(all.gl_pathv[i], wanted)) {
            unique = !first || errors_add("'%s' may be %s or %s; add the folder", name, first,
                                          all.gl_pathv[i]);
            first = all.gl_pathv[i];
        }
    }
    const char *found = !unique ? NULL : first ? keep(first, name) : name;
    globfree(&all);
    return found == name && strlen(name) > 3 && !strpbrk(name, "./") && tell_longer_name(name)
               ? NULL
               : found;
}
