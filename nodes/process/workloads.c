#include "nodes/process/workloads.h"

#include <stdio.h>

#define OFFSET .value = {"offset", 0, 99}
#define DELTA .value = {"delta", 1, 9}
#define PLACE(function) [WORKLOADS_##function - SIM_FUNCTION_OWN]

const struct sim_operation_type workloads_operations[WORKLOADS_COUNT] = {
    PLACE(ECHO) = {"echo", "Asks a node to return the same value.", .value = {"echo"},
                   .result = "echo"},
    PLACE(GENERATE) = {"generate", "Asks for a unique id.", .result = "id"},
    PLACE(BROADCAST) = {"broadcast", "Sends a message to all nodes.", .value = {"message"}},
    PLACE(READ_MESSAGES) = {"read_messages", "Asks a node for all messages that were broadcast.",
                            .result = "messages", .reads = true, .list = true},
    PLACE(ADD) = {"add", "Adds an element to the set.", .value = {"element"}},
    PLACE(READ_SET) = {"read_set", "Reads the whole set.", .result = "elements", .reads = true,
                       .list = true},
    PLACE(INCREMENT) = {"increment", "Increases the counter.", DELTA},
    PLACE(DECREMENT) = {"decrement", "Decreases the counter.", DELTA},
    PLACE(READ_COUNTER) = {"read_counter", "Reads the counter.", .result = "sum", .reads = true},
    PLACE(SEND) = {"send", "Appends a message to a log.", .key = {"key"}, .value = {"msg"},
                   .result = "offset"},
    PLACE(POLL) = {"poll", "Reads a log, starting at an offset.", .key = {"key"}, OFFSET,
                   .result = "alternating offsets and messages", .reads = true, .list = true},
    PLACE(COMMIT_OFFSETS) = {"commit_offsets",
                             "Commits the offset up to which a log has been processed.",
                             .key = {"key"}, OFFSET},
    PLACE(LIST_COMMITTED_OFFSETS) = {"list_committed_offsets",
                                     "Reads the committed offset of a log.", .key = {"key"},
                                     .result = "offset, if any", .reads = true, .list = true},
};

const struct sim_tell_info workloads_tells[WORKLOADS_TELLS] = {
    [WORKLOADS_TELL_SENT] = {"sent",
                             (const char *const[]){"client", "log", "offset", "message", NULL},
                             true},
    [WORKLOADS_TELL_ASKED] = {"asked", (const char *const[]){"client", NULL}, true},
    [WORKLOADS_TELL_POLLED] =
        {"polled", (const char *const[]){"client", "log", "offset", "message", "from", NULL}, true},
    [WORKLOADS_TELL_MESSAGE] = {"message", (const char *const[]){"of_client", NULL}, true},
};

/* Maelstrom's types of requests, where they differ from the names above. */
static const char *const types[WORKLOADS_COUNT] = {
    PLACE(READ_MESSAGES) = "read", PLACE(READ_SET) = "read", PLACE(READ_COUNTER) = "read",
    PLACE(INCREMENT) = "add",      PLACE(DECREMENT) = "add",
};

/* As in Maelstrom, the name of a log is a text. */
static const char *log_name(const struct sim_operation *operation, char name[24])
{
    (void)snprintf(name, 24, "%llu", (unsigned long long)operation->key);
    return name;
}

cJSON *workloads_request(const struct sim_operation *operation)
{
    const uint32_t place = operation->function - SIM_FUNCTION_OWN;
    char name[24];
    const struct sim_operation_type *type = &workloads_operations[place];
    cJSON *body = body_new(types[place] ? types[place] : type->name);
    if (operation->function == WORKLOADS_POLL || operation->function == WORKLOADS_COMMIT_OFFSETS) {
        (void)cJSON_AddItemToObject(cJSON_AddObjectToObject(body, "offsets"),
                                    log_name(operation, name), body_number(operation->value));
    } else if (operation->function == WORKLOADS_DECREMENT) {
        (void)cJSON_AddNumberToObject(body, type->value.name, -(double)operation->value);
    } else if (type->value.name) {
        (void)cJSON_AddItemToObject(body, type->value.name, body_number(operation->value));
    }
    if (operation->function == WORKLOADS_SEND) {
        (void)cJSON_AddStringToObject(body, "key", log_name(operation, name));
    } else if (operation->function == WORKLOADS_LIST_COMMITTED_OFFSETS) {
        (void)cJSON_AddItemToArray(cJSON_AddArrayToObject(body, "keys"),
                                   cJSON_CreateString(log_name(operation, name)));
    }
    return body;
}

/* ---- Answers -------------------------------------------------------------------------------- */

/* Go writes an empty slice or map as null. */
static bool is_list(const cJSON *item)
{
    return cJSON_IsArray(item) || cJSON_IsNull(item);
}

static bool is_map(const cJSON *item)
{
    return cJSON_IsObject(item) || cJSON_IsNull(item);
}

static enum body_verdict read_offset(const cJSON *offset, struct body_answer *answer)
{
    int64_t value;
    body_add_word(answer, offset);
    return body_integer(offset, &value) && value >= 0 ? BODY_ANSWERED : BODY_STRANGE;
}

enum body_verdict workloads_read_poll(const cJSON *rows, struct body_answer *answer)
{
    const cJSON *row;
    cJSON_ArrayForEach(row, rows)
    {
        if (cJSON_GetArraySize(row) != 2 || read_offset(row->child, answer) != BODY_ANSWERED) {
            return BODY_STRANGE;
        }
        body_add_word(answer, row->child->next);
    }
    return !rows || is_list(rows) ? BODY_ANSWERED : BODY_STRANGE;
}

static enum body_verdict read_value(const cJSON *value, struct body_answer *answer)
{
    body_add_word(answer, value);
    return value ? BODY_ANSWERED : BODY_STRANGE;
}

/* A counter may be below 0. */
static enum body_verdict read_sum(const cJSON *value, struct body_answer *answer)
{
    int64_t sum;
    if (!body_integer(value, &sum)) {
        return BODY_STRANGE;
    }
    body_add_word(answer, NULL);
    answer->words[0] = (uint64_t)sum;
    return BODY_ANSWERED;
}

enum body_verdict workloads_read_answer(const struct sim_operation *operation, const cJSON *body,
                                        struct body_answer *answer)
{
    char name[24];
    const cJSON *result = body_field(body, body_result_field(operation->function));
    const cJSON *of_log = body_field(result, log_name(operation, name));
    switch (operation->function) {
    case WORKLOADS_ECHO:
    case WORKLOADS_GENERATE:
        return read_value(result, answer);
    case WORKLOADS_SEND:
        return read_offset(result, answer);
    case WORKLOADS_READ_MESSAGES:
    case WORKLOADS_READ_SET:
        body_add_list(answer, result);
        return is_list(result) ? BODY_ANSWERED : BODY_STRANGE;
    case WORKLOADS_READ_COUNTER:
        return read_sum(result, answer);
    case WORKLOADS_POLL:
        return is_map(result) ? workloads_read_poll(of_log, answer) : BODY_STRANGE;
    case WORKLOADS_LIST_COMMITTED_OFFSETS:
        if (result && !is_map(result)) {
            return BODY_STRANGE;
        }
        return of_log ? read_value(of_log, answer) : BODY_ANSWERED;
    default:
        body_add_word(answer, NULL); /* Clients ignore it. */
        return BODY_ANSWERED;
    }
}
