/* The users and groups that a machine knows by name. They do not depend on the host's. */
#include "nodes/supervisor/kernel/kernel.h"

#include <ctype.h>

#define NOBODY 65534

/* Each has a group of the same name and number. Those below 100 are numbered as in Debian. */
static const struct account {
    const char *name;
    uid_t id;
} accounts[] = {
    {"root", 0},        {"node", GUEST_USER},
    {"nobody", NOBODY}, {"daemon", 1},
    {"bin", 2},         {"sys", 3},
    {"mail", 8},        {"proxy", 13},
    {"www-data", 33},   {"backup", 34},
    {"bind", 101},      {"cassandra", 102},
    {"ceph", 103},      {"clickhouse", 104},
    {"consul", 105},    {"couchdb", 106},
    {"dnsmasq", 107},   {"elasticsearch", 108},
    {"etcd", 109},      {"hacluster", 110},
    {"haproxy", 111},   {"influxdb", 112},
    {"kafka", 113},     {"memcache", 114},
    {"memcached", 115}, {"mongodb", 116},
    {"mosquitto", 117}, {"mysql", 118},
    {"nats", 119},      {"nginx", 120},
    {"openldap", 121},  {"pgbouncer", 122},
    {"postgres", 123},  {"prometheus", 124},
    {"rabbitmq", 125},  {"redis", 126},
    {"sshd", 127},      {"tarantool", 128},
    {"unbound", 129},   {"valkey", 130},
    {"varnish", 131},   {"vault", 132},
    {"zookeeper", 133}, {NULL},
};

void accounts_print(FILE *out, bool groups)
{
    for (const struct account *each = accounts; each->name; each++) {
        if (groups) {
            say(out, "%s:x:%u:\n", each->name, each->id);
        } else {
            say(out, "%s:x:%u:%u::/data:/bin/sh\n", each->name, each->id, each->id);
        }
    }
    if (groups) {
        say(out, "adm:x:4:\ntty:x:%d:\nusers:x:100:\nnogroup:x:%d:\n", TERMINAL_GROUP, NOBODY);
    }
}

static bool find_id(const char *word, size_t length, uid_t *id)
{
    for (const struct account *each = accounts; each->name; each++) {
        if (strlen(each->name) == length && strncmp(each->name, word, length) == 0) {
            *id = each->id;
            return true;
        }
    }
    char *end;
    const unsigned long number = strtoul(word, &end, 10);
    *id = (uid_t)number;
    return isdigit((unsigned char)*word) && end == word + length && number < UINT32_MAX;
}

bool accounts_find(const char *text, struct credentials *user)
{
    const char *colon = strchr(text, ':');
    const char *group = colon ? colon + 1 : text;
    const bool found =
        find_id(text, strcspn(text, ":"), &user->id) && find_id(group, strlen(group), &user->group);
    user->real_id = user->saved_id = user->id;
    user->real_group = user->saved_group = user->group;
    return found;
}
