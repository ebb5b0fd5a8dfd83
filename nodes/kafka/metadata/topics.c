#include "nodes/kafka/metadata/topics.h"
#include "nodes/kafka/common/server.h"

#include <stdio.h>

#define BLANKS " \t\r\\\"'"
#define ENDS ";\n"

struct word {
    const char *at;
    size_t length;
};

static bool is(struct word word, const char *text)
{
    return strlen(text) == word.length && strncmp(word.at, text, word.length) == 0;
}

/* The same, ignoring case; `text` has only lower-case letters. */
static bool spells(struct word word, const char *text)
{
    size_t i = 0;
    while (i < word.length && (word.at[i] | 0x20) == text[i]) {
        i++;
    }
    return i == word.length && !text[i];
}

/* Cut off the part before the first `separator`, and return it. */
static struct word split(struct word *word, char separator)
{
    const char *end = memchr(word->at, separator, word->length);
    const struct word first = {word->at, end ? (size_t)(end - word->at) : word->length};
    const size_t taken = first.length + (end != NULL);
    *word = (struct word){word->at + taken, word->length - taken};
    return first;
}

/* Empty at the end of a command. */
static struct word take_word(const char **text)
{
    const char *at = *text + strspn(*text, BLANKS);
    while (*at == '\n' && at > *text && at[-1] == '\\') {
        at += 1 + strspn(at + 1, BLANKS);
    }
    const struct word word = {at, strcspn(at, BLANKS ENDS)};
    *text = at + word.length;
    return word;
}

/* A number from -1 up, capped at KAFKA_UNLIMITED; INT64_MIN if the word is none. */
static int64_t number_of(struct word word)
{
    int64_t number = 0;
    if (word.length == 0 || strspn(word.at, "0123456789") < word.length) {
        return is(word, "-1") ? -1 : INT64_MIN;
    }
    for (size_t i = 0; i < word.length && number < KAFKA_UNLIMITED; i++) {
        number = 10 * number + (word.at[i] - '0');
    }
    return number < KAFKA_UNLIMITED ? number : KAFKA_UNLIMITED;
}

static void fail(struct kafka_topic_reader *reader, const char *expected, struct word found)
{
    (void)snprintf(reader->error, sizeof reader->error, "%s, found \"%.*s\"", expected,
                   found.length < 50 ? (int)found.length : 50, found.at);
}

/* ---- Options ------------------------------------------------------------------------------- */

bool kafka_assignment_next(const char **text, const struct kafka_ids *known,
                           struct kafka_assignment *assignment)
{
    struct word ids = {*text, strcspn(*text, "," BLANKS ENDS)};
    *text += ids.length + (ids.at[ids.length] == ',');
    *assignment = (struct kafka_assignment){0};
    while (ids.length > 0) {
        const int32_t place = kafka_ids_place(known, number_of(split(&ids, ':')));
        if (place < 0 || !kafka_assign(assignment, place)) {
            return false;
        }
    }
    return assignment->count > 0;
}

static void read_assignment(struct kafka_topic_reader *reader, struct word value,
                            struct kafka_topic_order *order)
{
    const char *at = order->assignment = value.at;
    uint32_t replicas = 0;
    order->ids = kafka_ids_parse(reader->ids);
    order->topic.partitions = 0;
    do {
        struct kafka_assignment assignment;
        if (!kafka_assignment_next(&at, &order->ids, &assignment)) {
            fail(reader,
                 "INVALID_REPLICA_ASSIGNMENT: expected 1 to 8 distinct broker ids for each "
                 "partition, such as 1:2:3,2:3:1",
                 value);
            return;
        }
        order->uneven = order->uneven || (replicas && replicas != assignment.count);
        replicas = assignment.count;
        order->assigned |= assignment.set;
        order->topic.partitions++;
    } while (at < value.at + value.length);
}

static const struct config {
    const char *name;
    int64_t minimum;
    const char *words[2]; /* For 0 and 1, instead of a number. */
} configs[KAFKA_TOPIC_CONFIGS] = {
    [KAFKA_CONFIG_MIN_ISR] = {"min.insync.replicas", 1, {0}},
    [KAFKA_CONFIG_UNCLEAN] = {"unclean.leader.election.enable", 0, {"false", "true"}},
    [KAFKA_CONFIG_COMPACT] = {"cleanup.policy", 0, {"delete", "compact"}},
    [KAFKA_CONFIG_RETENTION_MS] = {"retention.ms", -1, {0}},
    [KAFKA_CONFIG_RETENTION_BYTES] = {"retention.bytes", -1, {0}},
    [KAFKA_CONFIG_SEGMENT_MS] = {"segment.ms", 1, {0}},
    [KAFKA_CONFIG_SEGMENT_BYTES] = {"segment.bytes", 14, {0}},
    [KAFKA_CONFIG_DELETE_DELAY] = {"file.delete.delay.ms", 0, {0}},
    [KAFKA_CONFIG_FLUSH_MESSAGES] = {"flush.messages", 1, {0}},
    [KAFKA_CONFIG_FLUSH_MS] = {"flush.ms", 0, {0}},
    [KAFKA_CONFIG_MESSAGE_BYTES] = {"max.message.bytes", 0, {0}},
    [KAFKA_CONFIG_DIRTY_RATIO] = {"min.cleanable.dirty.ratio", 0, {0}},
    [KAFKA_CONFIG_MIN_COMPACTION_LAG] = {"min.compaction.lag.ms", 0, {0}},
    [KAFKA_CONFIG_MAX_COMPACTION_LAG] = {"max.compaction.lag.ms", 1, {0}},
};

void kafka_topic_config_text(const struct kafka_topic *topic, uint32_t config, char *text,
                             size_t size_bytes)
{
    const struct config *c = &configs[config];
    if (c->words[0]) {
        (void)snprintf(text, size_bytes, "%s=%s", c->name, c->words[topic->configs[config] != 0]);
    } else if (config == KAFKA_CONFIG_DIRTY_RATIO) {
        const int ppm = (int)topic->configs[config];
        (void)snprintf(text, size_bytes, "%s=%d.%06d", c->name, ppm / 1000000, ppm % 1000000);
    } else {
        (void)snprintf(text, size_bytes, "%s=%lld", c->name, (long long)topic->configs[config]);
    }
}

/* A Java double from 0 to 1, such as 0.01 or 1.0E-4, in ppm; INT64_MIN if the word is none. */
static int64_t ratio_of(struct word word)
{
    struct word exponent = word;
    struct word fraction = split(&exponent, memchr(word.at, 'e', word.length) ? 'e' : 'E');
    const struct word whole = split(&fraction, '.');
    const int64_t units = whole.length ? number_of(whole) : 0;
    const int64_t shift = exponent.length == 0 ? 0
                          : *exponent.at == '-'
                              ? number_of((struct word){exponent.at + 1, exponent.length - 1})
                              : -1;
    if (whole.length + fraction.length == 0 || units < 0 || units > 9 || shift < 0 ||
        (fraction.length > 0 && number_of(fraction) < 0)) {
        return INT64_MIN;
    }
    int64_t ppm = units;
    for (size_t i = 0; i < 6; i++) {
        ppm = 10 * ppm + (i < fraction.length ? fraction.at[i] - '0' : 0);
    }
    for (int64_t i = 0; i < shift && ppm > 0; i++) {
        ppm /= 10;
    }
    return ppm <= 1000000 ? ppm : INT64_MIN;
}

static int64_t value_of(const struct config *config, struct word value)
{
    if (config == &configs[KAFKA_CONFIG_DIRTY_RATIO]) {
        return ratio_of(value);
    }
    if (!config->words[0]) {
        return number_of(value);
    }
    if (is(value, "compact,delete") || is(value, "delete,compact")) {
        value = (struct word){"delete", 6}; /* Only its retention is modelled. */
    }
    return spells(value, config->words[0]) ? 0 : spells(value, config->words[1]) ? 1 : INT64_MIN;
}

/* "min.insync.replicas=2" */
static void read_config(struct kafka_topic_reader *reader, struct word pair,
                        struct kafka_topic_order *order)
{
    struct word value = pair;
    const struct word key = split(&value, '=');
    for (uint32_t i = 0; i < KAFKA_TOPIC_CONFIGS; i++) {
        if (is(key, configs[i].name)) {
            kafka_topic_set(&order->topic, i, value_of(&configs[i], value));
            if (order->topic.configs[i] < configs[i].minimum) {
                fail(reader, "INVALID_CONFIG: expected a value that this config allows", pair);
            }
            if (i != KAFKA_CONFIG_COMPACT || !memchr(value.at, ',', value.length)) {
                return; /* Both policies together are not modelled, which is reported below. */
            }
        }
    }
    if (reader->other_config) {
        char name[100];
        (void)snprintf(name, sizeof name, "%.*s", (int)key.length, key.at);
        reader->other_config(reader->context, name);
    }
}

static void read_name(struct kafka_topic_reader *reader, struct word name,
                      struct kafka_topic_order *order)
{
    static const char legal[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    if (name.length == 0 || name.length >= KAFKA_TOPIC_NAME || strncmp(name.at, "--", 2) == 0 ||
        strspn(name.at, legal) < name.length || is(name, ".") || is(name, "..")) {
        fail(reader,
             "INVALID_TOPIC_EXCEPTION: expected a name of up to 249 letters, digits, '.', '_' and "
             "'-'",
             name);
        return;
    }
    memcpy(order->topic.name, name.at, name.length);
}

static uint32_t read_count(struct kafka_topic_reader *reader, struct word value, int64_t maximum,
                           const char *expected)
{
    const int64_t count = number_of(value);
    if (count < 1 || count > maximum) {
        fail(reader, expected, value);
    }
    return (uint32_t)count;
}

static bool names_topic(struct word option)
{
    return is(option, "--topic") || is(option, "--entity-name");
}

static void read_option(struct kafka_topic_reader *reader, struct word option, struct word value,
                        struct kafka_topic_order *order)
{
    const bool counts = is(option, "--partitions") || is(option, "--replication-factor");
    const bool counted = order->topic.partitions || order->replication_factor;
    if (counts ? order->assignment != NULL : counted && is(option, "--replica-assignment")) {
        fail(reader,
             "expected either --replica-assignment, or --partitions and --replication-factor",
             option);
    } else if (names_topic(option)) {
        read_name(reader, value, order);
    } else if (is(option, "--partitions")) {
        order->topic.partitions = read_count(reader, value, KAFKA_PARTITIONS_MAX,
                                             "INVALID_PARTITIONS: expected 1 to 30000 partitions");

    } else if (is(option, "--replication-factor")) {
        order->replication_factor =
            read_count(reader, value, KAFKA_REPLICAS_MAX,
                       "INVALID_REPLICATION_FACTOR: expected 1 to 8 replicas");
    } else if (is(option, "--replica-assignment")) {
        read_assignment(reader, value, order);
    } else if (is(option, "--config")) {
        read_config(reader, value, order);
    } else if (is(option, "--add-config")) {
        while (value.length > 0) {
            read_config(reader, split(&value, ','), order);
        }
    } else if (!is(option, "--bootstrap-server") && !is(option, "--zookeeper") &&
               !(is(option, "--entity-type") && is(value, "topics"))) {
        fail(reader,
             "expected --topic, --partitions, --replication-factor, --replica-assignment or "
             "--config",
             option);
    }
}

/* ---- Commands ------------------------------------------------------------------------------ */

/* "bin/kafka-topics.sh" */
static bool is_tool(struct word word)
{
    struct word name = word;
    while (word.length > 0) {
        name = split(&word, '/');
    }
    name = split(&name, '.');
    return is(name, "kafka-topics") || is(name, "kafka-configs");
}

bool kafka_topic_next(struct kafka_topic_reader *reader, struct kafka_topic_order *order)
{
    const char *command = reader->text += strspn(reader->text, BLANKS ENDS);
    *order = (struct kafka_topic_order){0};
    for (const char *next = command; !reader->error[0]; reader->text = next) {
        struct word value = take_word(&next);
        if (value.length == 0) {
            break;
        }
        const struct word option = split(&value, '=');
        if (order->topic.name[0] && (names_topic(option) || is_tool(option))) {
            break;
        }
        if (is(option, "--alter")) {
            order->alters = true;
        } else if (!is_tool(option) && !is(option, "--create") && !is(option, "--if-not-exists")) {
            read_option(reader, option, value.length ? value : take_word(&next), order);
        }
    }
    if (*command && !order->topic.name[0] && !reader->error[0]) {
        fail(reader, "expected --topic NAME", (struct word){command, strcspn(command, ENDS)});
    }
    return *command && !reader->error[0];
}

bool kafka_topic_listed(const char *list, uint32_t index, char name[KAFKA_TOPIC_NAME])
{
    size_t length = 0;
    for (uint32_t i = 0; i <= index; i++) {
        list += length + strspn(list + length, ", ");
        length = strcspn(list, ", ");
    }
    memset(name, 0, KAFKA_TOPIC_NAME);
    memcpy(name, list, length < KAFKA_TOPIC_NAME ? length : KAFKA_TOPIC_NAME - 1);
    return length > 0;
}

bool kafka_topic_is_among(const char *list, uint32_t count, const char *topic)
{
    char name[KAFKA_TOPIC_NAME];
    for (uint32_t i = 0; i < count && kafka_topic_listed(list, i, name); i++) {
        if (strcmp(name, topic) == 0) {
            return true;
        }
    }
    return false;
}

kafka_set kafka_lagging_replicas(const struct sim_env *env, const char *topic, uint32_t index,
                                 kafka_set replicas, const char *mark)
{
    const char *text = sim_setting_text(env, KAFKA_IMPORTED_LAGGING);
    kafka_set named = 0;
    for (kafka_set left = *text ? replicas : 0; left; left &= left - 1) {
        char name[KAFKA_TOPIC_NAME + 32];
        (void)snprintf(name, sizeof name, KAFKA_REPLICA_NAME "%s", topic, (unsigned)index,
                       kafka_broker_id(env, (uint32_t)__builtin_ctzll(left)), mark);
        named |= strstr(text, name) ? left & -left : 0;
    }
    return named;
}
