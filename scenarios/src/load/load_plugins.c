/* The shared libraries of a scenario; loaded first, since they contain node kinds. */
#include "nodes/plugin/load.h"
#include "scenarios/src/load/load.h"

#include <stdlib.h>

bool scenario_trusted;

bool load_trusted(struct load *l, const struct json_at *at, const char *code)
{
    if (!scenario_trusted) {
        load_error(l, at, "this would start %.160s; if you trust this scenario, add --trust", code);
        l->scenario->untrusted_count++;
    }
    return scenario_trusted;
}

char *load_path(const struct load *l, const char *name)
{
    const char *slash = name[0] == '/' ? NULL : strrchr(l->scenario->file, '/');
    const size_t folder = slash ? (size_t)(slash - l->scenario->file) + 1 : 0;
    char *path = malloc(folder + strlen(name) + 1);
    if (path) {
        memcpy(path, l->scenario->file, folder);
        memcpy(path + folder, name, strlen(name) + 1);
    }
    return path;
}

static void load_plugin(struct load *l, const struct json_at *at)
{
    const char *name;
    if (!load_text(l, at, &name)) {
        return;
    }
    char *path = load_path(l, name);
    char problem[PLUGIN_PROBLEM_MAX];
    if (!path) {
        l->out_of_memory = true;
    } else if (!scenario_trusted && plugin_find(path)) {
        /* Already loaded by the command line. */
    } else if (load_trusted(l, at, path) && !plugin_load(path, problem)) {
        load_error(l, at, "%.100s: %s", path, problem);
    }
    free(path);
}

void load_plugins(struct load *l, const struct json_at *root)
{
    load_each(l, root, "plugins", 64, load_plugin);
}
