#include "nodes/process/consumers.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/process/workloads.h"

struct position { /* Where a client's next poll of a log begins. */
    struct position *next;
    uint32_t client;
    uint64_t offset;
};

struct consumed_log {
    struct consumed_log *next;
    uint64_t key;
    uint64_t first; /* The lowest offset that the node has seen, */
    uint64_t end;   /* and one past the highest; 0 if it has seen none. */
    struct position *positions;
};

/* NULL if the world is full. */
static struct consumed_log *log_of(struct consumers *consumers, struct sim_env *env, uint64_t key)
{
    struct consumed_log *found = consumers->logs;
    while (found && found->key != key) {
        found = found->next;
    }
    if (!found && (found = sim_alloc(env, sizeof *found))) {
        *found = (struct consumed_log){.next = consumers->logs, .key = key};
        consumers->logs = found;
    }
    return found;
}

static struct position *find_position(const struct consumed_log *consumed, uint32_t client)
{
    struct position *position = consumed->positions;
    while (position && position->client != client) {
        position = position->next;
    }
    return position;
}

static uint64_t position_of(const struct consumed_log *consumed, uint32_t client)
{
    const struct position *position = find_position(consumed, client);
    return position ? position->offset : 0;
}

static void advance(struct consumed_log *consumed, struct sim_env *env, uint32_t client,
                    uint64_t offset)
{
    struct position *position = find_position(consumed, client);
    if (!position && (position = sim_alloc(env, sizeof *position))) {
        *position = (struct position){.next = consumed->positions, .client = client};
        consumed->positions = position;
    }
    if (position && offset > position->offset) {
        position->offset = offset;
    }
}

static void see(struct consumed_log *consumed, uint64_t offset)
{
    consumed->first = consumed->end == 0 || offset < consumed->first ? offset : consumed->first;
    consumed->end = offset >= consumed->end ? offset + 1 : consumed->end;
}

static bool has_seen(const struct consumed_log *consumed, uint64_t offset)
{
    return offset >= consumed->first && offset < consumed->end;
}

static void add_offset(cJSON *offsets, uint64_t key, uint64_t offset)
{
    char name[24];
    (void)snprintf(name, sizeof name, "%" PRIu64, key);
    (void)cJSON_AddItemToObject(offsets, name, body_number(offset));
}

void consumers_request(struct consumers *consumers, struct sim_env *env,
                       const struct sim_operation *operation, bool follows, cJSON *body)
{
    const bool polls = operation->function == WORKLOADS_POLL;
    const struct consumed_log *own = polls || operation->function == WORKLOADS_COMMIT_OFFSETS
                                         ? log_of(consumers, env, operation->key)
                                         : NULL;
    if (!own) {
        return;
    }
    cJSON_DeleteItemFromObjectCaseSensitive(body, "offsets");
    cJSON *offsets = cJSON_AddObjectToObject(body, "offsets");
    const uint64_t drawn = operation->value;
    if (!polls) {
        if (own->end > 0) {
            add_offset(offsets, own->key, has_seen(own, drawn) ? drawn : own->end - 1);
        }
        return;
    }
    for (const struct consumed_log *other = consumers->logs; follows && other;
         other = other->next) {
        const uint64_t position = position_of(other, operation->client);
        if (other != own && position < other->end) {
            add_offset(offsets, other->key, position);
        }
    }
    /* A program may fail a whole poll for one log that does not exist. */
    if (own->end > 0 || !offsets->child) {
        const bool as_drawn = !follows && (drawn == 0 || has_seen(own, drawn - 1));
        add_offset(offsets, own->key, as_drawn ? drawn : position_of(own, operation->client));
    }
}

void consumers_sent(struct consumers *consumers, struct sim_env *env,
                    const struct sim_operation *operation, uint64_t offset)
{
    struct consumed_log *consumed = log_of(consumers, env, operation->key);
    if (consumed) {
        see(consumed, offset);
    }
    sim_tell(env, WORKLOADS_TELL_SENT,
             (const uint64_t[]){operation->client, operation->key, offset, operation->value}, 4);
}

/* `polled` has the offset and the message of each row. */
static void take_rows(struct consumed_log *consumed, struct sim_env *env, uint32_t client,
                      const cJSON *asked, const struct body_answer *polled)
{
    int64_t offset;
    uint64_t from = body_integer(asked, &offset) ? (uint64_t)offset : polled->words[0];
    for (uint32_t i = 0; i < polled->count; i += 2) {
        const uint64_t *row = &polled->words[i];
        sim_tell(env, WORKLOADS_TELL_POLLED,
                 (const uint64_t[]){client, consumed->key, row[0], row[1], from}, 5);
        see(consumed, row[0]);
        from = row[0] + 1;
    }
    advance(consumed, env, client, from);
}

bool consumers_polled(struct consumers *consumers, struct sim_env *env, uint32_t client,
                      const cJSON *offsets, const cJSON *messages, cJSON *last)
{
    bool valid = true;
    for (const cJSON *rows = messages->child; rows && valid; rows = rows->next) {
        struct body_answer polled = {0};
        char *end;
        const uint64_t key = strtoull(rows->string, &end, 10);
        valid = workloads_read_poll(rows, &polled) == BODY_ANSWERED;
        struct consumed_log *consumed =
            valid && polled.count > 0 && *end == '\0' ? log_of(consumers, env, key) : NULL;
        if (consumed) {
            take_rows(consumed, env, client, body_field(offsets, rows->string), &polled);
            add_offset(last, key, polled.words[polled.count - 2]);
        }
        free(polled.words);
    }
    return valid;
}
