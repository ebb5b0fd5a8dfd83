#include "nodes/process/dialect.h"

#include <inttypes.h>
#include <stdio.h>

#include "nodes/process/workloads.h"

#define ECHO_PREFIX "Please echo "
#define PLACE_UNIT 1000
#define SEQUENCE_UNIT 10000

/* ---- Values --------------------------------------------------------------------------------- */

uint64_t dialect_value(uint64_t value)
{
    const uint64_t client = value >> 32 & UINT16_MAX;
    const uint64_t place = value >> 48;
    if (client == 0 || client >= PLACE_UNIT || place >= SIM_TXN_PARTS_MAX) {
        return value;
    }
    return (value & UINT32_MAX) * SEQUENCE_UNIT + place * PLACE_UNIT + client;
}

static uint64_t original_value(uint64_t value)
{
    const uint64_t sequence = value / SEQUENCE_UNIT;
    const uint64_t place = value % SEQUENCE_UNIT / PLACE_UNIT;
    const uint64_t client = value % PLACE_UNIT;
    if (sequence == 0 || sequence > UINT32_MAX || client == 0 || place >= SIM_TXN_PARTS_MAX) {
        return value;
    }
    return place << 48 | client << 32 | sequence;
}

/* Translate a number, or the numbers of a list. */
static void translate(cJSON *item, uint64_t (*by)(uint64_t))
{
    int64_t value;
    if (cJSON_IsNumber(item) && body_integer(item, &value) && value > 0) {
        (void)cJSON_SetNumberHelper(item, (double)by((uint64_t)value));
    }
    for (cJSON *element = cJSON_IsArray(item) ? item->child : NULL; element;
         element = element->next) {
        translate(element, by);
    }
}

static void translate_column(const cJSON *rows, int column, uint64_t (*by)(uint64_t))
{
    const cJSON *row;
    cJSON_ArrayForEach(row, rows)
    {
        translate(cJSON_GetArrayItem(row, column), by);
    }
}

/* ---- Requests ------------------------------------------------------------------------------- */

void dialect_request(const struct sim_operation *operation, cJSON *body)
{
    static const char *const values[] = {"value", "from", "to", "message", "element", "msg"};
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        translate(body_field(body, values[i]), dialect_value);
    }
    translate_column(body_field(body, "txn"), 2, dialect_value);
    if (cJSON_IsNull(body_field(body, "from"))) { /* No client writes 0. */
        (void)cJSON_ReplaceItemInObjectCaseSensitive(body, "from", body_number(0));
    }
    if (operation->function == WORKLOADS_ECHO) {
        char text[48];
        (void)snprintf(text, sizeof text, ECHO_PREFIX "%" PRIu64, dialect_value(operation->value));
        (void)cJSON_ReplaceItemInObjectCaseSensitive(body, "echo", cJSON_CreateString(text));
    }
}

/* ---- Answers -------------------------------------------------------------------------------- */

static bool has_other_field(const cJSON *body, const char *result)
{
    const cJSON *item;
    cJSON_ArrayForEach(item, body)
    {
        const char *name = item->string;
        if (strcmp(name, result) != 0 && strcmp(name, "type") != 0 && strcmp(name, "msg_id") != 0 &&
            strcmp(name, "in_reply_to") != 0) {
            return true;
        }
    }
    return false;
}

/* Has the answer the same functions and keys as the request? */
static bool repeats_transaction(const struct sim_operation *operation, const cJSON *rows)
{
    cJSON *request = body_of_request(operation);
    const cJSON *row = rows ? rows->child : NULL;
    const cJSON *asked = body_field(request, "txn")->child;
    while (asked && row && cJSON_GetArraySize(row) == 3 &&
           cJSON_Compare(asked->child, row->child, true) &&
           cJSON_Compare(asked->child->next, row->child->next, true)) {
        asked = asked->next;
        row = row->next;
    }
    const bool same = !asked && !row;
    cJSON_Delete(request);
    return same;
}

static void translate_echo(const struct sim_operation *operation, cJSON *body)
{
    cJSON *request = body_of_request(operation);
    dialect_request(operation, request);
    if (cJSON_Compare(body_field(request, "echo"), body_field(body, "echo"), true)) {
        (void)cJSON_ReplaceItemInObjectCaseSensitive(body, "echo", body_number(operation->value));
    }
    cJSON_Delete(request);
}

const char *dialect_answer(const struct sim_operation *operation, cJSON *body)
{
    if (body_is_error(body)) {
        return NULL;
    }
    const char *name = body_result_field(operation->function);
    if (has_other_field(body, name)) {
        return "an answer with an unknown field";
    }
    cJSON *result = body_field(body, name);
    if (strcmp(name, "txn") == 0) {
        translate_column(result, 2, original_value);
        return repeats_transaction(operation, result) ? NULL : "another transaction than it got";
    }
    switch (operation->function) {
    case SIM_READ:
    case WORKLOADS_READ_SET:
    case WORKLOADS_READ_MESSAGES:
        translate(result, original_value);
        break;
    case WORKLOADS_POLL:
        for (const cJSON *rows = result ? result->child : NULL; rows; rows = rows->next) {
            translate_column(rows, 1, original_value);
        }
        break;
    case WORKLOADS_ECHO:
        translate_echo(operation, body);
        break;
    default:
        break;
    }
    return NULL;
}
