#include "scenarios/src/servers/cache.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "scenarios/src/load/load.h"
#include "scenarios/src/servers/description.h"

const char *cache_products_folder(void)
{
    /* From the installed program, from one in a build folder, and from a test there. */
    static const char *const places[] = {"../share/fallacy/products", "../nodes/server/products",
                                         "../../nodes/server/products"};
    static char folder[PATH_MAX];
    char program[PATH_MAX];
    if (folder[0] || !realpath("/proc/self/exe", program)) {
        return folder;
    }
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        char path[2 * PATH_MAX];
        (void)snprintf(path, sizeof path, "%.*s/%s", (int)(strrchr(program, '/') - program),
                       program, places[i]);
        if (realpath(path, folder)) {
            return folder;
        }
    }
    folder[0] = '\0';
    return folder;
}

const char *cache_folder(void)
{
    static const char *const places[][2] = {
        {"FALLACY_CACHE", ""}, {"XDG_CACHE_HOME", "/fallacy"}, {"HOME", "/.cache/fallacy"}};
    static char folder[PATH_MAX - 128];
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        const char *value = getenv(places[i][0]);
        if (value && value[0]) {
            (void)snprintf(folder, sizeof folder, "%s%s/servers", value, places[i][1]);
            return folder;
        }
    }
    return "";
}

bool cache_is_path(const char *product)
{
    return strpbrk(product, "/.") != NULL;
}

static bool find_description(const char *product, char file[PATH_MAX],
                             char problem[CACHE_PROBLEM_MAX])
{
    char path[2 * PATH_MAX];
    struct stat about;
    const bool is_path = cache_is_path(product);
    if (is_path) {
        const bool is_folder = stat(product, &about) == 0 && S_ISDIR(about.st_mode);
        (void)snprintf(path, sizeof path, "%s%s", product, is_folder ? "/product.json" : "");
    } else {
        (void)snprintf(path, sizeof path, "%s/%s/product.json", cache_products_folder(), product);
    }
    if (realpath(path, file)) {
        return true;
    }
    if (is_path) {
        (void)snprintf(problem, CACHE_PROBLEM_MAX, "there is no description %.200s", path);
    } else if (cache_products_folder()[0]) {
        (void)snprintf(problem, CACHE_PROBLEM_MAX,
                       "there is no product \"%.60s\"; see `fallacy servers list`, or give the "
                       "path of a product.json",
                       product);
    } else {
        (void)snprintf(problem, CACHE_PROBLEM_MAX,
                       "the products are not installed beside this program; install it again");
    }
    return false;
}

bool cache_describe(const char *product, struct server_description *description,
                    char file[PATH_MAX], char problem[CACHE_PROBLEM_MAX])
{
    description->tree = NULL;
    if (!find_description(product, file, problem)) {
        return false;
    }
    const char *why = "not a regular file";
    char digest[SHA256_TEXT_BYTES];
    char wrong[DESCRIPTION_PROBLEM_MAX];
    size_t size_bytes = 0;
    char *bytes = load_read_input(file, &size_bytes, &why, digest);
    const char *shown = file + (strlen(file) > 70 ? strlen(file) - 70 : 0);
    problem[0] = '\0';
    if (!bytes) {
        (void)snprintf(problem, CACHE_PROBLEM_MAX, "%.200s cannot be read: %s", file, why);
    } else if (!description_read(description, bytes, size_bytes, wrong)) {
        (void)snprintf(problem, CACHE_PROBLEM_MAX, "%.70s:%s", shown, wrong);
    } else if (!description->name[0] || !description->command[0]) {
        (void)snprintf(problem, CACHE_PROBLEM_MAX, "%.200s needs a \"name\" and a \"command\"",
                       file);
    }
    free(bytes);
    return !problem[0];
}

bool cache_is_version(const char *version)
{
    static const char letters[] =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.+_-";
    const size_t length = strlen(version);
    return length > 0 && length < 64 && strspn(version, letters) == length &&
           !strchr(".-", version[0]);
}

static bool copy_member(const cJSON *object, const char *key, char *text, size_t size_bytes)
{
    const char *value = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(object, key));
    (void)snprintf(text, size_bytes, "%s", value ? value : "");
    return value != NULL;
}

bool cache_find(const char *name, const char *version, struct cache_release *release)
{
    char path[2 * PATH_MAX];
    const char *why;
    size_t size_bytes;
    (void)snprintf(release->folder, sizeof release->folder, "%s/%.40s/%.63s", cache_folder(), name,
                   version);
    (void)snprintf(path, sizeof path, "%s/release.json", release->folder);
    char *text = cache_folder()[0] ? load_read_file(path, &size_bytes, &why) : NULL;
    cJSON *about = cJSON_Parse(text);
    const bool found = copy_member(about, "version", release->version, sizeof release->version) &&
                       copy_member(about, "from", release->source, sizeof release->source) &&
                       copy_member(about, "sha256", release->digest, sizeof release->digest);
    cJSON_Delete(about);
    free(text);
    return found;
}
