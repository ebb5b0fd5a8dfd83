#include "cli/hunt/tree.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "cli/common/paths.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "scenarios/src/values/units.h"
#include "scenarios/src/write/write_internal.h"
#include "sim/base/text.h"

cJSON *tree_get(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

const char *tree_text(const cJSON *object, const char *key)
{
    return cJSON_GetStringValue(tree_get(object, key));
}

uint64_t tree_time(const cJSON *object, const char *key, uint64_t otherwise_ns)
{
    return tree_duration(tree_get(object, key), otherwise_ns);
}

uint64_t tree_duration(const cJSON *value, uint64_t otherwise_ns)
{
    char problem[UNITS_PROBLEM_MAX];
    const char *text = cJSON_GetStringValue(value);
    uint64_t time_ns = 0;
    return text && !units_parse(text, UNITS_DURATION, &time_ns, problem) ? time_ns : otherwise_ns;
}

bool tree_lists(const cJSON *array, const char *text)
{
    const cJSON *element;
    cJSON_ArrayForEach(element, array)
    {
        if (cJSON_IsString(element) && strcmp(element->valuestring, text) == 0) {
            return true;
        }
    }
    return false;
}

cJSON *tree_object(cJSON *object, const char *key)
{
    return tree_get(object, key) ? tree_get(object, key) : cJSON_AddObjectToObject(object, key);
}

cJSON *tree_array(cJSON *object, const char *key)
{
    return tree_get(object, key) ? tree_get(object, key) : cJSON_AddArrayToObject(object, key);
}

void tree_set(cJSON *object, const char *key, cJSON *value)
{
    if (!(tree_get(object, key) ? cJSON_ReplaceItemInObjectCaseSensitive
                                : cJSON_AddItemToObject)(object, key, value)) {
        cJSON_Delete(value);
    }
}

void tree_set_time(cJSON *object, const char *key, uint64_t time_ns)
{
    tree_set(object, key, cJSON_CreateString(units_format(time_ns, UNITS_DURATION).text));
}

void tree_set_seed(cJSON *scenario, uint64_t seed)
{
    tree_set(scenario, "seed",
             seed <= INT32_MAX ? cJSON_CreateNumber((double)seed)
                               : cJSON_CreateString(units_format(seed, UNITS_COUNT).text));
}

void tree_merge(cJSON *object, const cJSON *other)
{
    for (const cJSON *member = cJSON_IsObject(other) ? other->child : NULL; member;
         member = member->next) {
        cJSON *present = tree_get(object, member->string);
        if (!present) {
            tree_set(object, member->string, cJSON_Duplicate(member, true));
        } else if (cJSON_IsObject(present)) {
            tree_merge(present, member);
        }
    }
}

bool tree_agrees(const cJSON *fixed, const cJSON *wanted)
{
    if (!fixed || !wanted || !cJSON_IsObject(wanted)) {
        return !fixed || !wanted || cJSON_Compare(fixed, wanted, true);
    }
    for (const cJSON *member = wanted->child; member; member = member->next) {
        if (!tree_agrees(tree_get(fixed, member->string), member)) {
            return false;
        }
    }
    return true;
}

cJSON *tree_pick(struct sim_rng *rng, const cJSON *array)
{
    const int count = cJSON_GetArraySize(array);
    return count ? cJSON_GetArrayItem(array, (int)sim_rng_between(rng, 0, (uint64_t)count - 1))
                 : NULL;
}

uint64_t tree_round(uint64_t time_ns)
{
    uint64_t unit = 1;
    while (time_ns / unit >= 100) {
        unit *= 10;
    }
    return time_ns / unit * unit;
}

cJSON *tree_range(uint64_t low_ns, uint64_t high_ns)
{
    char text[96] = "";
    if (low_ns < high_ns) {
        SIM_APPEND(text, "%s..", units_format(tree_round(low_ns), UNITS_DURATION).text);
    }
    SIM_APPEND(text, "%s", units_format(high_ns, UNITS_DURATION).text);
    return cJSON_CreateString(text);
}

bool tree_load(struct scenario *scenario, const cJSON *tree, const char *file)
{
    char *text = cJSON_PrintUnformatted(tree);
    const char *known = text ? text : "";
    const bool loads = scenario_parse(scenario, file, known, strlen(known), NULL, 0) == SIM_OK;
    cJSON_free(text);
    return loads;
}

/* ---- Saving ---------------------------------------------------------------------------------- */

/* A setting that is a path even without a dot or slash. */
static bool is_binary(const cJSON *value)
{
    return value && value->string && strcmp(value->string, "binary") == 0;
}

static void replace_texts(cJSON *value, const char *old, const char *text)
{
    for (cJSON *inner = value ? value->child : NULL; inner; inner = inner->next) {
        replace_texts(inner, old, text);
    }
    if (value && cJSON_IsString(value) && strcmp(value->valuestring, old) == 0) {
        (void)cJSON_SetValuestring(value, text);
    }
}

void tree_restore_paths(cJSON *tree, const cJSON *original, const char *origin)
{
    for (const cJSON *inner = original->child; inner; inner = inner->next) {
        tree_restore_paths(tree, inner, origin);
    }
    if (cJSON_IsString(original) && original->valuestring[0] != '/' &&
        (is_binary(original) || (original->string && strcmp(original->string, "product") == 0))) {
        char path[PATH_MAX];
        char real[PATH_MAX];
        paths_folder(origin, path);
        SIM_APPEND(path, "%s", original->valuestring);
        if (realpath(path, real)) {
            replace_texts(tree, real, original->valuestring);
        }
    }
}

/* Put `way` before each text that is the relative path of a file in `folder`. */
static void redirect(cJSON *value, const char *folder, const char *way)
{
    char path[PATH_MAX] = "";
    struct stat unused;
    for (cJSON *inner = value ? value->child : NULL; inner; inner = inner->next) {
        redirect(inner, folder, way);
    }
    const char *text = cJSON_GetStringValue(value);
    if (!text || text[0] == '/' || !(strpbrk(text, "./") || is_binary(value))) {
        return;
    }
    SIM_APPEND(path, "%s%.*s", folder, (int)strcspn(text, " "), text);
    if (stat(path, &unused) == 0) {
        path[0] = '\0';
        size_t kept = strlen(way);
        text += way[0] && strncmp(text, "./", 2) == 0 ? 2 : 0;
        /* "a/" and "../b" give "b". */
        for (; strncmp(text, "../", 3) == 0 && kept > 0 &&
               !(kept >= 3 && strncmp(way + kept - 3, "../", 3) == 0);
             text += 3) {
            for (kept--; kept > 0 && way[kept - 1] != '/'; kept--) {
            }
        }
        SIM_APPEND(path, "%s%.*s%s", kept || !way[0] ? "" : "./", (int)kept, way, text);
        (void)cJSON_SetValuestring(value, path);
    }
}

static void redirect_settings(const cJSON *settings, const char *folder, const char *way)
{
    for (cJSON *setting = settings ? settings->child : NULL; setting; setting = setting->next) {
        /* These are relative to the working folder. */
        if (strcmp(setting->string, "command") != 0 &&
            strcmp(setting->string, "open_folders") != 0) {
            redirect(setting, folder, way);
        }
    }
}

/* All paths of a service or a test are relative to its folder, so only that changes. */
static void move_folder(cJSON *group, const char *from, const char *file)
{
    const char *folder = tree_text(tree_get(group, "config"), "folder");
    char path[PATH_MAX] = "";
    char way[PATH_MAX];
    SIM_APPEND(path, "%s%s/", folder && folder[0] == '/' ? "" : from, folder ? folder : ".");
    paths_way(output_is_stream(file) ? "" : file, path, way);
    if (way[0]) {
        way[strlen(way) - 1] = '\0';
        tree_set(tree_object(group, "config"), "folder", cJSON_CreateString(way));
    } else {
        cJSON_DeleteItemFromObject(tree_get(group, "config"), "folder");
    }
}

static void move_paths(cJSON *tree, const char *origin, const char *file)
{
    char from[PATH_MAX];
    char way[PATH_MAX];
    paths_folder(origin, from);
    paths_way(file, origin, way);
    redirect(tree_get(tree, "plugins"), from, way);
    redirect(tree_get(tree_get(tree, "topology"), "regions"), from, way);
    cJSON *each;
    cJSON_ArrayForEach(each, tree_get(tree, "nodes"))
    {
        const char *kind = tree_text(each, "kind");
        if (kind && (strcmp(kind, "service") == 0 || strcmp(kind, "test") == 0)) {
            move_folder(each, from, file);
        } else {
            redirect_settings(tree_get(each, "config"), from, way);
        }
    }
    cJSON_ArrayForEach(each, tree_get(tree, "faults"))
    {
        redirect_settings(tree_get(tree_get(each, "admin"), "set"), from, way);
    }
}

bool tree_save(const cJSON *tree, const char *origin, const char *file)
{
    cJSON *copy = cJSON_Duplicate(tree, true);
    cJSON_DeleteItemFromObjectCaseSensitive(copy, "$schema");
    move_paths(copy, origin, file);
    char *text = copy ? write_print(copy) : NULL;
    cJSON_Delete(copy);
    const bool good = text ? output_write(file, text, strlen(text)) : errors_no_memory();
    free(text);
    return good;
}
