/* What real nodes need: Java, the releases, and their compiled classes with the JVM's archive of
 * them, which saves a third of each start. Both are made once, inside the simulator, and kept in
 * the cache. */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/common/shell_word.h"
#include "cli/kafka/verify/verify.h"
#include "nodes/kafka/config/review.h"
#include "reports/base/errors.h"
#include "scenarios/src/load/load.h"
#include "scenarios/src/run/interrupt.h"
#include "scenarios/src/servers/cache.h"

#define JAVA "/usr/bin/java"
#define SOURCES "kafka/verify"

static const char *release_for(int64_t version)
{
    return version == KAFKA_KRAFT_3_9 ? "3.9.1" : version == KAFKA_KRAFT_4_0 ? "4.0.1" : "default";
}

static bool is_too_old(const char *release)
{
    char *rest;
    const unsigned long major = strtoul(release, &rest, 10);
    return rest != release && *rest == '.' &&
           (major < 3 || (major == 3 && strtoul(rest + 1, NULL, 10) < 9));
}

static bool find(const char *product, const char *wanted, char version[64])
{
    struct cache_release release;
    const bool standard = strcmp(wanted, "default") == 0;
    if (!cache_is_version(wanted)) {
        return errors_add("--release: expected a version such as 4.1.1, got '%s'", wanted);
    }
    if (cache_find(product, wanted, &release) ||
        (cache_find(product, "default", &release) && strcmp(release.version, wanted) == 0)) {
        memcpy(version, release.version, sizeof release.version);
        return true;
    }
    return errors_add("%s%s%s is not in the cache; run `%s servers get %s%s%s`", product,
                      standard ? "" : " ", standard ? "" : wanted, shell_program(), product,
                      standard ? "" : " ", standard ? "" : wanted);
}

/* The folder's name changes with Java, the release and the sources. */
static void name_folder(struct verify *v, const struct stat *java)
{
    char pattern[PATH_MAX + 32], digest[SHA256_TEXT_BYTES];
    struct cluster_text all;
    glob_t found = {0};
    FILE *stream = cluster_text_begin(&all);
    (void)fprintf(stream, "%lld %lld", (long long)java->st_size, (long long)java->st_mtime);
    (void)snprintf(pattern, sizeof pattern, "%s/" SOURCES "/*", cache_products_folder());
    (void)glob(pattern, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *why;
        size_t file_bytes;
        char *text = load_read_file(found.gl_pathv[i], &file_bytes, &why);
        (void)fputs(text ? text : "", stream);
        free(text);
    }
    globfree(&found);
    char *bytes = cluster_text_end(&all);
    sha256_text(bytes, all.size_bytes, digest);
    free(bytes);
    char cache[PATH_MAX];
    (void)snprintf(v->prepared, sizeof v->prepared, "%.3900s/kafka/.verify-%s-%.12s",
                   realpath(cache_folder(), cache) ? cache : cache_folder(), v->version, digest);
}

static cJSON *add_group(cJSON *nodes, const char *name, const char *product, const char *version)
{
    cJSON *group = result_json_row(nodes);
    char path[PATH_MAX + 32];
    (void)snprintf(path, sizeof path, "%s/%s", cache_products_folder(), product);
    (void)cJSON_AddStringToObject(group, "kind", "server");
    (void)cJSON_AddStringToObject(group, "name", name);
    cJSON *config = cJSON_AddObjectToObject(group, "config");
    (void)cJSON_AddStringToObject(config, "product", path);
    (void)cJSON_AddStringToObject(config, "version", version);
    return config;
}

char *verify_java_arguments(const struct verify *v, const char *more)
{
    struct cluster_text text;
    shell_put_word(v->prepared, cluster_text_begin(&text));
    (void)fprintf(text.stream, " %s", more);
    return cluster_text_end(&text);
}

/* The scenario that fills the folder. It also gives the kinds of all real nodes. */
static bool load_templates(struct verify *v)
{
    cJSON *tree = cJSON_Parse("{\"title\": \"-\", \"why\": \"-\", \"duration\": \"120s\", "
                              "\"checks\": [], \"nodes\": []}");
    cJSON *nodes = cJSON_GetObjectItem(tree, "nodes");
    cJSON *config = add_group(nodes, "java", SOURCES, v->version);
    char *arguments = verify_java_arguments(v, "train");
    (void)cJSON_AddStringToObject(config, "arguments", arguments);
    (void)cJSON_AddStringToObject(config, "open_folders", v->prepared);
    free(arguments);
    if (v->librdkafka[0]) {
        (void)add_group(nodes, "librdkafka", "librdkafka", v->librdkafka);
        (void)cJSON_AddStringToObject(cJSON_GetArrayItem(nodes, 1), "start", "absent");
    }
    char *text = cJSON_PrintUnformatted(tree);
    const bool loaded =
        text && scenario_parse(&v->templates, "real Kafka", text, strlen(text), NULL, 0) == SIM_OK;
    for (size_t i = 0; i < v->templates.error_count; i++) {
        errors_add("%s", v->templates.errors[i].message);
    }
    cJSON_free(text);
    cJSON_Delete(tree);
    return loaded;
}

struct training {
    volatile sig_atomic_t ended;
    bool succeeded;
    char first_error[200];
};

static void take_line(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                      const char *line)
{
    struct training *t = context;
    if (strncmp(line, "@ exited ", 9) == 0) {
        t->ended = true;
        t->succeeded = strcmp(line + 9, "0") == 0;
    } else if (!t->first_error[0] && (strstr(line, "rror: ") || strstr(line, "Exception in"))) {
        (void)snprintf(t->first_error, sizeof t->first_error, "%s", line);
    }
}

static bool train(const struct verify *v)
{
    struct training t = {0};
    struct runner runner = {0};
    struct sim_world *world;
    const struct sim_sink sink = {.context = &t, .log = take_line};
    enum runner_end end = RUNNER_IMPOSSIBLE;
    errors_note("preparing Kafka %s; this takes about a minute, and happens once", v->version);
    if (runner_init(&runner, &v->templates.plan)) {
        runner.stop = &interrupt_signal;
        end = runner_begin(&runner, &v->templates.plan, 1, &sink, &world);
    }
    for (uint64_t until_ns = SIM_S; end == RUNNER_UNTIL && !t.ended; until_ns += SIM_S) {
        end = runner_go(&runner, world, until_ns);
    }
    if (!t.succeeded && !interrupted()) {
        errors_add("Kafka %s does not run with " JAVA ", which must be Java 17 or later with its "
                   "compiler, such as Debian's default-jre-headless: %s",
                   v->version, t.first_error[0] ? t.first_error : runner.problem);
    }
    runner_release(&runner);
    return t.succeeded;
}

/* A lock keeps two commands from filling the folder at once. */
static bool fill_folder(const struct verify *v)
{
    char ready[PATH_MAX + 8];
    (void)snprintf(ready, sizeof ready, "%s/ready", v->prepared);
    const int folder = open(v->prepared, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    (void)flock(folder, LOCK_EX);
    bool filled = access(ready, F_OK) == 0;
    if (!filled && train(v)) {
        /* The archive fits only a jar with the time that node.sh gave it inside the simulator. */
        (void)utimensat(folder, "verify.jar", (const struct timespec[2]){{0}}, 0);
        const int mark = creat(ready, 0644);
        filled = mark >= 0 ? close(mark) == 0
                           : errors_add("cannot write %s: %s", ready, strerror(errno));
    }
    (void)close(folder);
    return filled;
}

bool verify_prepare(struct verify *v, const char *wanted)
{
    const int64_t version = kafka_value(sim_group_node(v->plan, v->brokers), "kafka.version");
    if (wanted && is_too_old(wanted)) {
        return errors_add("--release %s: verify plays Kafka from 3.9 on", wanted);
    }
    struct stat java;
    bool found = stat(JAVA, &java) == 0 ||
                 errors_add("Kafka needs " JAVA ", which is not installed; on Debian, run `apt-get "
                            "install default-jre-headless`");
    found = find("kafka", wanted ? wanted : release_for(version), v->version) && found;
    for (uint32_t g = 0; g < v->plan->group_count; g++) {
        if (kafka_is_librdkafka(sim_group_node(v->plan, g))) {
            found = find("librdkafka", "default", v->librdkafka) && found;
            break;
        }
    }
    if (!found) {
        return false;
    }
    name_folder(v, &java);
    if (mkdir(v->prepared, 0755) != 0 && errno != EEXIST) {
        return errors_add("cannot create %s: %s; set FALLACY_CACHE to a folder of your own",
                          v->prepared, strerror(errno));
    }
    return load_templates(v) && fill_folder(v);
}
