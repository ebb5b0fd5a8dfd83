/* What an import concludes about the version of a cluster, and its controllers or ZooKeeper. */
#include "cli/kafka/import/survey.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "reports/base/errors.h"

#define USUAL_RELEASE 309 /* Releases are 100 * major + minor. */
#define OLD_HEADER_RELEASE 203
#define USUAL_COUNT 3

enum key { ENSEMBLE, VOTERS, BOOTSTRAP, ROLES, NODE_ID, PROTOCOL, MIGRATION, KEYS };

static const char *const keys[KEYS] = {[ENSEMBLE] = "zookeeper.connect",
                                       [VOTERS] = "controller.quorum.voters",
                                       [BOOTSTRAP] = "controller.quorum.bootstrap.servers",
                                       [ROLES] = "process.roles",
                                       [NODE_ID] = "node.id",
                                       [PROTOCOL] = "inter.broker.protocol.version",
                                       [MIGRATION] = "zookeeper.metadata.migration.enable"};

struct evidence {
    const struct cluster *cluster;
    const char *values[KEYS]; /* NULL: absent or empty. */
    struct control_plane *plane;
    struct survey *survey;
};

/* ---- The version --------------------------------------------------------------------------- */

/* By Confluent's table "Supported Versions and Interoperability". */
static uint32_t release_of_confluent(unsigned major, unsigned minor)
{
    switch (major) {
    case 3:
        return minor < 3 ? 10 : 11;
    case 4:
    case 5:
        return 100 * (major - 3) + minor;
    case 6:
        return minor <= 2 ? 206 + minor : 0;
    case 7:
    case 8:
        return 100 * (major - 4) + minor;
    default:
        return 0;
    }
}

uint32_t control_plane_release(const char *text, bool confluent)
{
    static const char *const prefixes[] = {"cp-", "confluent-", "kafka_", "kafka-", "v"};
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        if (survey_starts(text, prefixes[i])) {
            return control_plane_release(text + strlen(prefixes[i]), confluent || i < 2);
        }
    }
    unsigned major, minor = 99;
    const int count = isdigit((unsigned char)*text) ? sscanf(text, "%1u.%2u", &major, &minor) : 0;
    if (count < 1 || (count == 1 && strcmp(text + 1, ".x") != 0)) {
        return 0;
    }
    if (major == 2 && minor > 8 && count == 2) { /* Scala's version comes before Kafka's. */
        return strchr(text, '-') ? control_plane_release(strchr(text, '-') + 1, false) : 0;
    }
    const uint32_t release =
        confluent || major > 4 ? release_of_confluent(major, minor) : 100 * major + minor;
    return release > kafka_release(KAFKA_KRAFT_4_X - 1) ? kafka_release(KAFKA_KRAFT_4_X) : release;
}

/* Only KRaft allows process.roles. Without properties, the release decides. */
static bool uses_zookeeper(const struct evidence *e, uint32_t release)
{
    if (e->values[ROLES] || e->values[ENSEMBLE]) {
        return !e->values[ROLES];
    }
    return !e->values[VOTERS] && !e->values[BOOTSTRAP] && release < kafka_release(KAFKA_KRAFT_3_3);
}

bool control_plane_choose(struct control_plane *plane, bool zookeeper, uint32_t release)
{
    bool found = false;
    for (enum kafka_version v = 0; kafka_versions[v]; v++) {
        if ((v < KAFKA_KRAFT_3_3) == zookeeper && kafka_release(v) <= release) {
            plane->version = v;
            found = true;
        }
    }
    plane->zookeeper = zookeeper;
    plane->release = release;
    return found && !(zookeeper && release >= 400);
}

static bool take_version(const struct evidence *e, const char *name)
{
    const bool zookeeper = strncmp(name, "zk-", 3) == 0;
    const bool has_mode = zookeeper || strncmp(name, "kraft-", 6) == 0;
    const uint32_t release = control_plane_release(has_mode ? strchr(name, '-') + 1 : name, false);
    if (!control_plane_choose(e->plane, has_mode ? zookeeper : uses_zookeeper(e, release),
                              release)) {
        return errors_add("--version %s: expected a release of Apache Kafka, from zk-0.8 to zk-3.9 "
                          "or from kraft-3.3 to kraft-4.x, or of Confluent Platform, such as 7.5",
                          name);
    }
    if (e->survey->release && e->survey->release != release) {
        printf("--version replaces the version that %s names.\n", e->survey->release_at.file);
    }
    if (strcmp(name, kafka_versions[e->plane->version]) != 0) {
        printf("Version %s is simulated with the rules and defaults of %s.\n", name,
               kafka_versions[e->plane->version]);
    }
    return true;
}

static bool try_release(const struct evidence *e, uint32_t release)
{
    return control_plane_choose(e->plane, uses_zookeeper(e, release), release);
}

/* The version of an image, a resource or a log. */
static bool take_surveyed_version(const struct evidence *e)
{
    const uint32_t release = e->survey->release;
    const struct survey_place at = e->survey->release_at;
    if (try_release(e, release)) {
        printf("The version in %s is simulated with the rules and defaults of %s.\n", at.file,
               kafka_versions[e->plane->version]);
        return true;
    }
    if (e->plane->zookeeper) {
        return errors_in(at.file, at.line,
                         "this version of Kafka has no ZooKeeper mode, but zookeeper.connect is "
                         "set; name the version that runs with --version");
    }
    SURVEY_ASSUME(e->survey,
                  "KRaft before Kafka 3.3 is not modelled, so the rules of 3.3 are used.");
    return try_release(e, kafka_release(KAFKA_KRAFT_3_3));
}

static bool has_eligible_replicas(const struct cluster *c)
{
    kafka_set eligible = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        eligible |= c->partitions[i].info.elr;
    }
    return eligible != 0;
}

/* Eligible leader replicas are on by default only in a cluster that was created with 4.1 or later.
 * Empty Elr fields prove nothing. */
static void choose_elr(const struct evidence *e, bool version_is_given)
{
    const uint32_t release = kafka_release(e->plane->version);
    if (release < 400 || survey_value(e->survey, "eligible.leader.replicas.version")) {
        return;
    }
    if (has_eligible_replicas(e->cluster)) {
        e->plane->enables_elr = release == 400;
        return;
    }
    const bool on = version_is_given && release > 400;
    e->plane->disables_elr = !on;
    SURVEY_ASSUME(e->survey,
                  "Eligible leader replicas (ELR) are assumed to be %s. If `kafka-features.sh "
                  "describe` shows otherwise, --set eligible.leader.replicas.version=%d can change "
                  "which records are lost.",
                  on ? "on" : "off", !on);
}

/* The first hint that fits the mode decides. KRaft ignores inter.broker.protocol.version. */
static void guess_version(const struct evidence *e)
{
    const char *hint = NULL;
    const enum kafka_version with_elr =
        has_eligible_replicas(e->cluster) ? KAFKA_KRAFT_4_X : KAFKA_KRAFT_4_0;
    if (e->cluster->elr && try_release(e, kafka_release(with_elr))) {
        hint = "the Elr fields";
    } else if (uses_zookeeper(e, 0) && e->values[PROTOCOL] &&
               control_plane_choose(e->plane, true,
                                    control_plane_release(e->values[PROTOCOL], false))) {
        hint = keys[PROTOCOL];
    } else if (e->cluster->old_header && try_release(e, OLD_HEADER_RELEASE)) {
        hint = "the old format of the topics";
    } else {
        (void)try_release(e, USUAL_RELEASE);
    }
    SURVEY_ASSUME(e->survey, "The version is assumed to be %s%s%s; set it with --version.",
                  kafka_versions[e->plane->version], hint ? ", because of " : "", hint ? hint : "");
}

/* ---- The servers --------------------------------------------------------------------------- */

static uint32_t count_servers(const char *list)
{
    uint32_t count = list ? 1 : USUAL_COUNT;
    for (; list && *list; list++) {
        count += *list == ',';
    }
    return count;
}

/* A dynamic quorum has no ids in the file. Take the file's own broker, and then the lowest ids. */
static void assume_voters(const struct evidence *e)
{
    const struct cluster *c = e->cluster;
    struct control_plane *plane = e->plane;
    const uint32_t listed = count_servers(e->values[BOOTSTRAP]);
    const char *own = e->values[NODE_ID];
    kafka_set voters = own ? kafka_bit(cluster_place(c, strtol(own, NULL, 10))) : 0;
    plane->count = listed < c->broker_count ? listed : c->broker_count;
    for (int32_t place = 0; kafka_set_size(voters) < plane->count; place++) {
        voters |= kafka_bit(place);
    }
    plane->voters = survey_print(e->survey, "%s", cluster_list_ids(c, voters, ",").text);
    SURVEY_ASSUME(
        e->survey,
        "The controllers are assumed to run on brokers %s. If `kafka-metadata-quorum.sh "
        "describe --status` shows other voters, add controller.quorum.voters=ID,ID,ID to a "
        "copy of the properties.",
        plane->voters);
}

/* The controllers of an input that lists the servers; NULL if there are none. */
static const char *listed_voters(struct survey *s)
{
    const char *voters = NULL;
    for (const struct survey_server *v = s->servers; v < s->servers + s->server_count; v++) {
        if (v->listed && v->controller) {
            voters = survey_print(s, "%s%s%d", voters ? voters : "", voters ? "," : "", v->id);
        }
    }
    return voters;
}

/* Brokers that name different ZooKeeper servers, or none, may belong to different clusters. */
static void compare_ensembles(const struct evidence *e)
{
    struct survey *s = e->survey;
    for (uint32_t i = 0; e->values[ENSEMBLE] && i < s->server_count; i++) {
        const char *own = survey_value_on(s, keys[ENSEMBLE], s->servers[i].id);
        if (s->servers[i].whole && s->servers[i].broker &&
            (!own || strcmp(own, e->values[ENSEMBLE]) != 0)) {
            SURVEY_ASSUME(s, "The brokers differ in zookeeper.connect, but are assumed to form one "
                             "cluster; otherwise import each cluster by itself.");
        }
    }
}

static void take_servers(const struct evidence *e)
{
    struct control_plane *plane = e->plane;
    const char *roles = e->values[ROLES];
    const bool combined = roles && strstr(roles, "broker") && strstr(roles, "controller");
    if (plane->zookeeper) {
        plane->count = count_servers(e->values[ENSEMBLE]);
    } else if (!e->values[VOTERS] && combined) {
        assume_voters(e);
    } else {
        plane->voters = e->values[VOTERS];
        plane->count = count_servers(plane->voters ? plane->voters : e->values[BOOTSTRAP]);
    }
    if (combined) {
        printf("In `fallacy run` controllers have machines of their own; what-if and plan count "
               "them as lost with their brokers.\n");
    }
    if (e->values[MIGRATION] && strcasecmp(e->values[MIGRATION], "true") == 0) {
        printf("The migration to KRaft is ignored: the cluster is simulated in %s mode only.\n",
               plane->zookeeper ? "ZooKeeper" : "KRaft");
    }
}

bool control_plane_init(struct survey *s, const struct cluster *c, const char *version)
{
    struct evidence e = {.cluster = c, .plane = &s->plane, .survey = s};
    for (enum key key = 0; key < KEYS; key++) {
        e.values[key] = survey_value(s, keys[key]);
    }
    if (!e.values[VOTERS] && e.values[ROLES]) {
        e.values[VOTERS] = listed_voters(s);
    }
    if (!version && !s->release) {
        guess_version(&e);
    } else if (!(version ? take_version(&e, version) : take_surveyed_version(&e))) {
        return false;
    }
    choose_elr(&e, version != NULL);
    take_servers(&e);
    compare_ensembles(&e);
    return true;
}
