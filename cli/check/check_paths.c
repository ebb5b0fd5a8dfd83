/* The files that `fallacy check` judges: those given and, in folders, those with the name of a
 * history. */
#include "cli/check/check_paths.h"
#include "reports/base/errors.h"
#include "sim/base/heap.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { DEPTH_MAX = 32 };

static bool add(struct check_paths *paths, const char *path)
{
    return sim_heap_room(&paths->names, paths->count, sizeof *paths->names) &&
           (paths->names[paths->count] = strdup(path)) && ++paths->count;
}

/* A path within a folder; the caller frees it. */
static char *join(const char *folder, const char *name)
{
    char *path;
    const char *slash = folder[strlen(folder) - 1] == '/' ? "" : "/";
    return asprintf(&path, "%s%s%s", folder, slash, name) < 0 ? NULL : path;
}

static bool has(const char *folder, const char *name)
{
    char *path = join(folder, name);
    struct stat found;
    const bool there = path && stat(path, &found) == 0 && S_ISREG(found.st_mode);
    free(path);
    return there;
}

/* Jepsen stores a test as a folder, with the same history in two forms among logs and results.
 * The name of the one to read; NULL: this is another kind of folder. */
static const char *history_of_store(const char *folder)
{
    static const char *const names[] = {"history.edn", "history.txt",   "jepsen.log",
                                        "results.edn", "test.fressian", "test.jepsen"};
    const char *history = NULL;
    uint32_t count = 0;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (has(folder, names[i])) {
            history = !history && i < 2 ? names[i] : history;
            count++;
        }
    }
    return count > 1 ? history : NULL;
}

static bool is_named_as_history(const char *name)
{
    static const char *const endings[] = {".log", ".txt", ".edn", ".json"};
    const char *end = strrchr(name, '.');
    for (size_t i = 0; end && i < sizeof endings / sizeof endings[0]; i++) {
        if (strcasecmp(end, endings[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool add_folder(struct check_paths *paths, const char *folder, uint32_t depth);

static bool add_entry(struct check_paths *paths, const char *folder, const char *name,
                      uint32_t depth)
{
    char *path = join(folder, name);
    struct stat found;
    bool good = path != NULL;
    /* Links are not followed, since Jepsen's "latest" leads to a folder that is found anyway. */
    if (good && lstat(path, &found) == 0) {
        if (S_ISDIR(found.st_mode) && depth < DEPTH_MAX) {
            good = add_folder(paths, path, depth + 1);
        } else if (S_ISREG(found.st_mode) && is_named_as_history(name)) {
            good = add(paths, path);
        }
    }
    free(path);
    return good;
}

static bool add_folder(struct check_paths *paths, const char *folder, uint32_t depth)
{
    const char *history = history_of_store(folder);
    if (history) {
        return add_entry(paths, folder, history, depth);
    }
    DIR *entries = opendir(folder);
    if (!entries) {
        return false;
    }
    bool good = true;
    for (const struct dirent *e; good && (e = readdir(entries));) {
        good = strcmp(e->d_name, ".") == 0 || strcmp(e->d_name, "..") == 0 ||
               add_entry(paths, folder, e->d_name, depth);
    }
    const int why = errno;
    (void)closedir(entries);
    errno = why;
    return good;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

bool check_paths_gather(struct check_paths *paths, const char *const *words)
{
    for (; *words; words++) {
        struct stat found;
        const size_t first = paths->count;
        bool good = strcmp(*words, "-") == 0 || stat(*words, &found) == 0;
        if (good) {
            const bool folder = strcmp(*words, "-") != 0 && S_ISDIR(found.st_mode);
            good = folder ? add_folder(paths, *words, 0) : add(paths, *words);
        }
        if (!good) {
            return errors_in(*words, 0, "%s", strerror(errno));
        }
        if (paths->count == first) {
            return errors_in(*words, 0, "no history below this folder (.log, .txt, .edn, .json)");
        }
        qsort(paths->names + first, paths->count - first, sizeof *paths->names, by_name);
    }
    return true;
}

void check_paths_release(struct check_paths *paths)
{
    for (size_t i = 0; i < paths->count; i++) {
        free(paths->names[i]);
    }
    free(paths->names);
    *paths = (struct check_paths){0};
}
