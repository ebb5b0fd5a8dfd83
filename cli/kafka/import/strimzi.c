/* Strimzi's resources Kafka, KafkaNodePool and KafkaTopic, which may be spread over several files.
 */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#include "reports/base/errors.h"
#include "sim/base/text.h"

#define ZOOKEEPERS_MAX 99

struct pool { /* Without KafkaNodePool, the brokers of the Kafka resource are the only one. */
    const struct survey_resource *resource;
    const cJSON *spec;
    int32_t ids[SURVEY_SERVERS_MAX];
    uint32_t id_count;
};

struct strimzi {
    struct survey *survey;
    const struct survey_resource *kafka;
    bool zookeeper;
    struct pool *pools;
    uint32_t pool_count;
};

static bool is_kind(const cJSON *tree, const char *kind)
{
    return strcmp(yaml_tree_text(tree, "kind"), kind) == 0;
}

static const char *name_of(const struct survey_resource *resource)
{
    return yaml_tree_text(resource->tree, "metadata name");
}

static bool has_kafka_image(const cJSON *tree)
{
    uint32_t release;
    bool found = variables_image(yaml_tree_text(tree, "image"), &release) != IMAGE_UNKNOWN;
    for (const cJSON *child = tree->child; child && !found; child = child->next) {
        found = has_kafka_image(child);
    }
    return found;
}

void strimzi_collect(struct survey *s, const char *file, const cJSON *document, bool *found)
{
    const cJSON *items = yaml_tree_get(document, "items"); /* As kubectl prints several. */
    const char *kind = yaml_tree_text(document, "kind");
    const bool is_ours = IS_ONE_OF(kind, "Kafka", "KafkaNodePool", "KafkaTopic");
    YAML_TREE_EACH (item, items, "") {
        strimzi_collect(s, file, item, found);
    }
    const bool of_strimzi =
        survey_starts(yaml_tree_text(document, "apiVersion"), "kafka.strimzi.io/");
    const bool may_matter = of_strimzi
                                ? !IS_ONE_OF(kind, "KafkaUser", "KafkaBridge", "KafkaRebalance")
                                : IS_ONE_OF(kind, "Job", "StatefulSet", "Deployment", "Pod") &&
                                      has_kafka_image(document);
    if (of_strimzi && is_ours) {
        struct survey_resource *resource =
            cluster_append((void *)&s->resources, &s->resource_count, sizeof *resource);
        *resource = (struct survey_resource){file, document};
        *found = true;
    } else if (is_ours || (!items && may_matter)) {
        s->unread_kind = *kind ? kind : "resource";
        SURVEY_ASSUME(s,
                      CLUSTER_UNREAD
                      "the %s in %s:%d may run Kafka or create topics; " SURVEY_ADD_LISTING ".",
                      s->unread_kind, file, document->valueint);
    } else if (is_kind(document, "StatefulSet") && !s->unread_kind) {
        s->unread_kind = kind;
    }
}

/* A number from `least` up at a key of `spec`. An optional one that is absent stays as it is. */
static bool read_count(const char *file, const cJSON *spec, const char *key, int32_t least,
                       bool optional, uint32_t *count)
{
    const cJSON *value = yaml_tree_get(spec, key);
    const struct survey_pair pair = {key, yaml_tree_text(value, ""),
                                     yaml_tree_place(file, value ? value : spec)};
    if (survey_number(pair.value) >= least) {
        *count = (uint32_t)survey_number(pair.value);
        return true;
    }
    return value ? survey_refuse(&pair, least ? "a whole number above 0" : "a whole number")
                 : optional ||
                       errors_in(file, pair.at.line, "%s is missing; is the file cut off?", key);
}

static void read_config(const char *file, const cJSON *spec, struct survey_pairs *pairs)
{
    const cJSON *config = yaml_tree_get(spec, "config");
    for (const cJSON *item = cJSON_IsObject(config) ? config->child : NULL; item;
         item = item->next) {
        if (!cJSON_IsNull(item)) {
            survey_add_pair(pairs, item->string, yaml_tree_text(item, ""),
                            yaml_tree_place(file, item));
        }
    }
}

static bool read_topic(struct survey *s, const struct survey_resource *r)
{
    const cJSON *spec = yaml_tree_get(r->tree, "spec");
    const char *name = yaml_tree_text(spec, "topicName");
    struct survey_topic *topic =
        survey_add_topic(s, *name ? name : name_of(r), yaml_tree_place(r->file, r->tree));
    topic->declared = true;
    YAML_TREE_EACH (item, spec, "") {
        if (!item->string ||
            !IS_ONE_OF(item->string, "topicName", "partitions", "replicas", "config")) {
            SURVEY_ASSUME(s, CLUSTER_UNREAD "%s:%d is no field of a KafkaTopic.", r->file,
                          item->valueint);
        }
    }
    read_config(r->file, spec, &topic->configs);
    return read_count(r->file, spec, "partitions", 1, true, &topic->partitions) &&
           read_count(r->file, spec, "replicas", 1, true, &topic->replicas);
}

/* ---- Node ids, as the operator's NodeIdAssignor gives them ---------------------------------- */

static bool is_taken(const struct strimzi *z, long id)
{
    bool taken = false;
    for (uint32_t p = 0; p < z->pool_count; p++) {
        for (uint32_t i = 0; i < z->pools[p].id_count; i++) {
            taken |= z->pools[p].ids[i] == id;
        }
    }
    return taken;
}

/* The first free id of a list such as "[3, 10-19]", else the lowest free one. */
static int32_t next_id(const struct strimzi *z, const char *ranges)
{
    for (const char *at = ranges; (at = strpbrk(at, "0123456789"));) {
        char *end;
        long id = strtol(at, &end, 10);
        const long last = *end == '-' ? strtol(end + 1, &end, 10) : id;
        while (id != last && is_taken(z, id)) {
            id += id < last ? 1 : -1;
        }
        if (id >= 0 && id <= INT32_MAX && !is_taken(z, id)) {
            return (int32_t)id;
        }
        at = end;
    }
    int32_t id = 0;
    while (is_taken(z, id)) {
        id++;
    }
    return id;
}

static int by_name(const void *left, const void *right)
{
    return strcmp(name_of(((const struct pool *)left)->resource),
                  name_of(((const struct pool *)right)->resource));
}

static void take_ids_of_status(struct strimzi *z, struct pool *pool)
{
    YAML_TREE_EACH (item, pool->resource->tree, "status nodeIds") {
        const int32_t id = survey_number(yaml_tree_text(item, ""));
        if (id >= 0 && pool->id_count < SURVEY_SERVERS_MAX && !is_taken(z, id)) {
            pool->ids[pool->id_count++] = id;
        }
    }
}

static bool assign_ids(struct strimzi *z)
{
    uint32_t total = 0;
    qsort(z->pools, z->pool_count, sizeof *z->pools, by_name);
    for (uint32_t p = 0; p < z->pool_count; p++) {
        take_ids_of_status(z, &z->pools[p]);
    }
    for (struct pool *pool = z->pools; pool < z->pools + z->pool_count; pool++) {
        const struct survey_resource *r = pool->resource;
        const char *ranges =
            yaml_tree_text(r->tree, "metadata annotations strimzi.io/next-node-ids");
        uint32_t replicas = 0;
        if (pool > z->pools && by_name(pool - 1, pool) == 0) {
            return errors_in(r->file, (uint32_t)r->tree->valueint,
                             "%s has a KafkaNodePool of this name, too; pass only one of them",
                             pool[-1].resource->file);
        }
        if (!read_count(r->file, pool->spec, "replicas", 0, false, &replicas)) {
            return false;
        }
        total += replicas;
        if (total > SURVEY_SERVERS_MAX) {
            return errors_in(r->file, (uint32_t)r->tree->valueint,
                             "too many servers; the limit is %d brokers", KAFKA_BROKERS_MAX);
        }
        if (pool->id_count < replicas && z->pool_count > 1 && !*ranges) {
            SURVEY_ASSUME(
                z->survey,
                "Node ids are assumed to follow the names of the pools in "
                "alphabetical order; `kubectl get kafkanodepools -o yaml` has the real ones.");
        }
        while (pool->id_count < replicas) {
            const int32_t id = next_id(z, ranges);
            pool->ids[pool->id_count++] = id;
        }
    }
    return true;
}

/* ---- Servers ------------------------------------------------------------------------------- */

static const char *roles_of(struct survey *s, const struct pool *pool)
{
    char text[64] = "";
    YAML_TREE_EACH (role, pool->spec, "roles") {
        SIM_APPEND(text, "%s,", yaml_tree_text(role, ""));
    }
    return survey_print(s, "%s", text);
}

static bool is_ephemeral(const cJSON *storage)
{
    bool found = strcmp(yaml_tree_text(storage, "type"), "ephemeral") == 0;
    YAML_TREE_EACH (volume, storage, "volumes") {
        found |= is_ephemeral(volume);
    }
    return found;
}

/* `pairs` has the settings that all servers share. */
static bool add_servers(const struct strimzi *z, const struct pool *pool,
                        struct survey_pairs *pairs)
{
    struct survey *s = z->survey;
    const struct survey_place at = yaml_tree_place(pool->resource->file, pool->spec);
    const char *roles = z->zookeeper ? "" : roles_of(s, pool);
    if (!z->zookeeper && !*roles) {
        return errors_in(at.file, at.line, "roles is missing; is the file cut off?");
    }
    survey_add_pair(pairs, "process.roles", roles, at);
    for (uint32_t i = 0; i < pool->id_count; i++) {
        struct survey_server *server = survey_server(s, pool->ids[i], at);
        if (!server ||
            !survey_configure(s, pairs, (struct survey_scope){server->id, SURVEY_STATIC, false})) {
            return false;
        }
        server->listed = true;
        server->at = at;
    }
    if (is_ephemeral(yaml_tree_get(pool->spec, "storage")) &&
        (z->zookeeper || strstr(roles, "broker"))) {
        SURVEY_ASSUME(s,
                      "Brokers have ephemeral storage, but roll, stop and lose assume that a disk "
                      "survives; write destroy and replace for a pod that is deleted.");
    }
    return true;
}

/* The settings that the operator writes come last, because it ignores them in `config`. */
static bool read_shared(const struct strimzi *z, struct survey_pairs *pairs)
{
    struct survey *s = z->survey;
    const char *file = z->kafka->file;
    const cJSON *spec = yaml_tree_get(z->kafka->tree, "spec kafka");
    const struct survey_place at = yaml_tree_place(file, z->kafka->tree);
    const char *ensemble = "";
    uint32_t count = 0;
    if (!spec) {
        return errors_in(file, at.line, "spec.kafka is missing; is the file cut off?");
    }
    if (z->zookeeper && !read_count(file, yaml_tree_get(z->kafka->tree, "spec zookeeper"),
                                    "replicas", 1, false, &count)) {
        return false;
    }
    for (uint32_t i = 0; i < count && i < ZOOKEEPERS_MAX; i++) {
        ensemble = survey_print(s, "%s%szookeeper-%u", ensemble, i ? "," : "", i);
    }
    read_config(file, spec, pairs);
    survey_add_pair(pairs, "zookeeper.connect", ensemble, at);
    survey_add_pair(pairs, "controller.quorum.voters", "", at);
    /* The rack comes from a label of the Kubernetes node, so its name is unknown. */
    survey_add_pair(pairs, "broker.rack", "", at);
    if (yaml_tree_get(spec, "rack") &&
        !survey_set(s, &(struct survey_pair){"broker.rack", "${rack}", at},
                    (struct survey_scope){SURVEY_ALL, SURVEY_OF_IMAGE, false})) {
        return false;
    }
    const cJSON *version = yaml_tree_get(spec, "version");
    version = version ? version : yaml_tree_get(z->kafka->tree, "status kafkaVersion");
    survey_add_release(s, control_plane_release(yaml_tree_text(version, ""), false),
                       yaml_tree_place(file, version));
    return true;
}

static void add_pool(struct strimzi *z, const struct survey_resource *resource, const char *path)
{
    struct pool *pool = cluster_append((void *)&z->pools, &z->pool_count, sizeof *pool);
    pool->resource = resource;
    pool->spec = yaml_tree_get(resource->tree, path);
}

static bool read_servers(struct strimzi *z)
{
    const cJSON *tree = z->kafka->tree;
    struct survey_pairs pairs = {0};
    z->zookeeper =
        yaml_tree_get(tree, "spec zookeeper") &&
        strcmp(yaml_tree_text(tree, "metadata annotations strimzi.io/kraft"), "enabled") != 0;
    if (z->pool_count == 0 && !z->zookeeper) {
        return errors_in(z->kafka->file, (uint32_t)tree->valueint,
                         "this Kafka has neither spec.zookeeper nor node pools; add the file with "
                         "its KafkaNodePool resources");
    }
    if (z->pool_count == 0) {
        add_pool(z, z->kafka, "spec kafka");
    }
    bool good = read_shared(z, &pairs) && assign_ids(z), has_controllers = z->zookeeper;
    for (uint32_t p = 0; good && p < z->pool_count; p++) {
        good = add_servers(z, &z->pools[p], &pairs);
        has_controllers |= strstr(roles_of(z->survey, &z->pools[p]), "controller") != NULL;
    }
    free(pairs.items);
    return good &&
           (has_controllers ||
            errors_in(
                z->kafka->file, (uint32_t)tree->valueint,
                "no KafkaNodePool of this Kafka has the role controller; add the one that has"));
}

/* The operator ignores a resource whose label names another cluster. */
static bool belongs(const struct strimzi *z, const struct survey_resource *r)
{
    const char *cluster = yaml_tree_text(r->tree, "metadata labels strimzi.io/cluster");
    if (!z->kafka || !*cluster || strcmp(cluster, name_of(z->kafka)) == 0) {
        return true;
    }
    SURVEY_ASSUME(
        z->survey,
        "The %s in %s:%d is left out, because its label strimzi.io/cluster names another cluster.",
        yaml_tree_text(r->tree, "kind"), r->file, r->tree->valueint);
    return false;
}

bool strimzi_read(struct survey *s)
{
    struct strimzi z = {s};
    bool good = true;
    for (uint32_t i = 0; i < s->resource_count; i++) {
        const struct survey_resource *r = &s->resources[i];
        if (is_kind(r->tree, "Kafka") && z.kafka) {
            return errors_in(r->file, (uint32_t)r->tree->valueint,
                             "%s:%d has a Kafka resource, too; import one cluster at a time",
                             z.kafka->file, z.kafka->tree->valueint);
        }
        z.kafka = is_kind(r->tree, "Kafka") ? r : z.kafka;
    }
    for (uint32_t i = 0; good && i < s->resource_count; i++) {
        const struct survey_resource *r = &s->resources[i];
        if (r == z.kafka || !belongs(&z, r)) {
            continue;
        }
        if (is_kind(r->tree, "KafkaTopic")) {
            good = read_topic(s, r);
        } else if (z.kafka) {
            add_pool(&z, r, "spec");
        } else {
            good =
                errors_in(r->file, (uint32_t)r->tree->valueint,
                          "a KafkaNodePool has no settings; add the file with its Kafka resource");
        }
    }
    good = good && (!z.kafka || read_servers(&z));
    free(z.pools);
    return good;
}
