#include "cli/common/paths.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"

void paths_folder(const char *file, char folder[PATH_MAX])
{
    char given[PATH_MAX] = "";
    const char *slash = strrchr(file, '/');
    SIM_APPEND(given, "%.*s.", slash ? (int)(slash - file + 1) : 0, file);
    if (!realpath(given, folder)) {
        folder[0] = '\0';
    } else if (folder[1]) {
        sim_append(folder, PATH_MAX, "/");
    }
}

void paths_way(const char *from_file, const char *to_file, char way[PATH_MAX])
{
    char from[PATH_MAX];
    char to[PATH_MAX];
    size_t shared = 0;
    paths_folder(from_file, from);
    paths_folder(to_file, to);
    for (size_t i = 0; from[i] && from[i] == to[i]; i++) {
        shared = from[i] == '/' ? i + 1 : shared;
    }
    way[0] = '\0';
    for (const char *c = from + shared; *c; c++) {
        sim_append(way, PATH_MAX, "%s", *c == '/' ? "../" : "");
    }
    sim_append(way, PATH_MAX, "%s", to + shared);
}
