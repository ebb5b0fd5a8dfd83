#include "nodes/kafka/metadata/topics.h"

#define WORD_MAX 512

/* The next word, cut at spaces; false at the end. */
static bool take_word(const char **text, char word[WORD_MAX])
{
    const char *at = *text + strspn(*text, " ;");
    const size_t length = strcspn(at, " ;");
    const size_t kept = length < WORD_MAX ? length : WORD_MAX - 1;
    memcpy(word, at, kept);
    word[kept] = 0;
    *text = at + length;
    return length > 0;
}

static uint32_t take_number(const char **at)
{
    uint32_t number = 0;
    while (**at >= '0' && **at <= '9' && number < 100000) {
        number = 10 * number + (uint32_t)(*(*at)++ - '0');
    }
    return number;
}

/* "1:2:3,2:3:1" */
static bool read_assignment(const char *at, struct kafka_topic_order *order)
{
    order->assigned = 0;
    while (*at && order->assigned < KAFKA_ASSIGNED_MAX) {
        struct kafka_assignment *a = &order->assignment[order->assigned++];
        a->count = 0;
        do {
            at += *at == ':';
            const uint32_t id = take_number(&at);
            if (id == 0 || id > KAFKA_BROKERS_MAX || a->count == KAFKA_REPLICAS_MAX) {
                return false;
            }
            a->replicas[a->count++] = (int8_t)(id - 1);
        } while (*at == ':');
        if (*at && *at++ != ',') {
            return false;
        }
    }
    order->topic.partitions = order->assigned;
    order->replication_factor = order->assignment[0].count;
    return !*at && order->assigned > 0;
}

/* "min.insync.replicas=2" */
static bool read_config(const char *config, struct kafka_topic_order *order)
{
    static const char min_isr[] = "min.insync.replicas=";
    static const char unclean[] = "unclean.leader.election.enable=";
    if (strncmp(config, min_isr, sizeof min_isr - 1) == 0) {
        const char *at = config + sizeof min_isr - 1;
        order->topic.min_isr = take_number(&at);
        order->topic.own_min_isr = true;
        return !*at && order->topic.min_isr > 0;
    }
    if (strncmp(config, unclean, sizeof unclean - 1) == 0) {
        const char *value = config + sizeof unclean - 1;
        order->topic.unclean = strcmp(value, "true") == 0;
        order->topic.own_unclean = true;
        return order->topic.unclean || strcmp(value, "false") == 0;
    }
    return false;
}

static bool read_option(const char *option, const char *value, struct kafka_topic_order *order,
                        const char **error)
{
    const char *at = value;
    if (strcmp(option, "--partitions") == 0) {
        order->topic.partitions = take_number(&at);
        *error = *at || order->topic.partitions == 0 ? "--partitions wants a number above 0" : NULL;
    } else if (strcmp(option, "--replication-factor") == 0) {
        order->replication_factor = take_number(&at);
        *error =
            *at || order->replication_factor == 0 || order->replication_factor > KAFKA_REPLICAS_MAX
                ? "INVALID_REPLICATION_FACTOR: --replication-factor wants a number from 1 to 8"
                : NULL;
    } else if (strcmp(option, "--replica-assignment") == 0) {
        *error = read_assignment(value, order)
                     ? NULL
                     : "--replica-assignment wants broker ids, such as 1:2:3,2:3:1";
    } else if (strcmp(option, "--config") == 0) {
        *error = read_config(value, order) ? NULL
                                           : "--config knows min.insync.replicas=N and "
                                             "unclean.leader.election.enable=true|false";
    } else {
        *error = "a topic has --partitions, --replication-factor, --replica-assignment, --config";
    }
    return !*error;
}

/* What may precede the first --topic. */
static bool find_topic(const char **text, char word[WORD_MAX], const char **error)
{
    while (take_word(text, word)) {
        if (strcmp(word, "--topic") == 0) {
            return true;
        }
        if (strcmp(word, "--bootstrap-server") == 0) {
            (void)take_word(text, word);
        } else if (strcmp(word, "kafka-topics.sh") != 0 && strcmp(word, "--create") != 0) {
            *error = "a topic begins with --topic NAME";
            return false;
        }
    }
    return false;
}

bool kafka_topic_next(const char **text, const struct kafka_topic_defaults *defaults,
                      struct kafka_topic_order *order, const char **error)
{
    char word[WORD_MAX];
    char value[WORD_MAX];
    *error = NULL;
    *order = (struct kafka_topic_order){.replication_factor = defaults->replication_factor,
                                        .topic = {.partitions = defaults->partitions,
                                                  .min_isr = defaults->min_isr,
                                                  .unclean = defaults->unclean}};
    if (!find_topic(text, word, error)) {
        return false;
    }
    if (!take_word(text, word) || word[0] == '-' || strlen(word) >= KAFKA_TOPIC_NAME) {
        *error = "--topic wants a name of at most 249 characters";
        return false;
    }
    memcpy(order->topic.name, word, strlen(word) + 1);
    const char *next = *text;
    while (take_word(&next, word) && strcmp(word, "--topic") != 0 &&
           strcmp(word, "--create") != 0 && strcmp(word, "kafka-topics.sh") != 0) {
        if (!take_word(&next, value)) {
            *error = "an option lacks its value";
            return false;
        }
        if (!read_option(word, value, order, error)) {
            return false;
        }
        *text = next;
    }
    return true;
}
