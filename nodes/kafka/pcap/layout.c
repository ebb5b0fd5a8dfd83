/* Reads a message by its layout; see translate.h. */
#include "nodes/kafka/pcap/translate.h"

#define PARTITION_RECORD                                                                           \
    "4:partition 4:topic 4:replica_count 8:replicas 4:leader 4:leader_epoch 4:partition_epoch "    \
    "8:isr 8:elr 4:last_known 4:recovering 8:adding 8:removing"
#define TOPIC_RECORD "4:number text:name 4:first 4:count 4:base"

static void take_until(const char **text, const char *ends, char *part, size_t capacity)
{
    const size_t length = strcspn(*text, ends);
    assert(length < capacity);
    memcpy(part, *text, length);
    part[length] = '\0';
    *text += length;
}

bool capture_next_word(const char **text, struct capture_word *word)
{
    *text += **text == ' ';
    take_until(text, ": ", word->type, sizeof word->type);
    *text += **text == ':';
    take_until(text, " ", word->name, sizeof word->name);
    return *word->type != '\0';
}

const struct capture_field *capture_field(const struct capture_row *row, const char *name)
{
    for (uint32_t i = 0; i < row->count; i++) {
        if (strcmp(row->fields[i].name, name) == 0) {
            return &row->fields[i];
        }
    }
    return NULL;
}

void capture_learn_topic(struct capture_topics *topics, uint32_t number,
                         const struct kafka_topic *topic)
{
    if (number == topics->count) {
        encode_bytes(&topics->list, topic, sizeof *topic);
        topics->count += !topics->list.failed;
    }
}

static struct capture_field *add_field(struct capture_row *row, const char *name, int64_t number)
{
    assert(row->count < sizeof row->fields / sizeof *row->fields);
    struct capture_field *field = &row->fields[row->count++];
    *field = (struct capture_field){.number = number};
    memcpy(field->name, name, strlen(name));
    return field;
}

/* The size of the batch at the start of `in`. */
static uint32_t read_batch(struct capture_row *row, struct node_in in)
{
    struct kafka_batch batch;
    if (!kafka_batch_read(&in, &batch)) {
        return UINT32_MAX;
    }
    (void)add_field(row, "producer", batch.producer);
    (void)add_field(row, "producer_epoch", batch.producer_epoch);
    (void)add_field(row, "sequence", batch.sequence);
    (void)add_field(row, "first_value", (int64_t)kafka_batch_value(&batch, 0));
    return kafka_batch_bytes(&batch);
}

static void read_field(struct capture_row *row, const struct capture_word *word, struct node_in *in)
{
    const char *type = word->type;
    if (*type == '4' || *type == '8') {
        (void)add_field(row, word->name, *type == '4' ? kafka_take32(in) : kafka_take64(in));
        return;
    }
    const uint32_t size = strcmp(type, "text") == 0    ? KAFKA_TOPIC_NAME
                          : strcmp(type, "sized") == 0 ? (uint32_t)kafka_take32(in)
                          : strcmp(type, "set") == 0   ? 8 * (uint32_t)kafka_take32(in)
                          : strcmp(type, "batch") == 0 ? read_batch(row, *in)
                                                       : node_left(in);
    const uint8_t *bytes = node_take(in, size);
    add_field(row, word->name, size)->bytes = node_in(bytes, bytes ? size : 0);
}

/* Only a partition becomes a row. */
static void read_record(struct capture_row *row, struct node_in *in, struct capture_topics *topics)
{
    const uint32_t size = (uint32_t)kafka_take32(in);
    const uint8_t *bytes = node_take(in, size);
    struct node_in record = node_in(bytes, bytes ? size : 0);
    const int32_t type = kafka_take32(&record);
    const char *layout = type == KAFKA_RECORD_PARTITION ? PARTITION_RECORD
                         : type == KAFKA_RECORD_TOPIC   ? TOPIC_RECORD
                                                        : "";
    for (struct capture_word word; capture_next_word(&layout, &word);) {
        read_field(row, &word, &record);
    }
    in->bad = in->bad || record.bad || (type == KAFKA_RECORD_PARTITION && node_left(&record) > 0);
    if (type == KAFKA_RECORD_TOPIC && !in->bad) {
        struct kafka_topic topic = {.first = (uint32_t)capture_field(row, "first")->number,
                                    .partitions = (uint32_t)capture_field(row, "count")->number,
                                    .base = (uint32_t)capture_field(row, "base")->number};
        memcpy(topic.name, capture_field(row, "name")->bytes.at, KAFKA_TOPIC_NAME - 1);
        capture_learn_topic(topics, (uint32_t)capture_field(row, "number")->number, &topic);
    }
    row->count = type == KAFKA_RECORD_PARTITION ? row->count : 0;
}

/* At most one number of 4 bytes follows the rows. */
static void read_rows(struct capture_message *message, const char **layout, struct node_in *in,
                      struct capture_topics *topics)
{
    const char *after = strchr(*layout, ')') + 1;
    while (!in->bad && node_left(in) > (*after ? 4u : 0u)) {
        struct capture_row row = {0};
        struct capture_word word;
        for (const char *at = *layout; capture_next_word(&at, &word) && at < after;) {
            if (strcmp(word.type, "record") == 0) {
                read_record(&row, in, topics);
            } else {
                read_field(&row, &word, in);
            }
        }
        encode_bytes(&message->rows, &row, row.count > 0 ? sizeof row : 0);
    }
    *layout = after;
}

bool capture_read(struct capture_message *message, const char *layout, struct node_in in,
                  struct capture_topics *topics)
{
    struct capture_word word;
    message->head.count = 0;
    message->rows.size = 0;
    while (capture_next_word(&layout, &word) && (*word.type != '?' || node_left(&in) > 0)) {
        if (*word.type == '(') {
            read_rows(message, &layout, &in, topics);
        } else if (*word.type != '?') {
            read_field(&message->head, &word, &in);
        }
    }
    return !in.bad && node_left(&in) == 0 && !message->rows.failed;
}
