#include "nodes/process/body.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/process/workloads.h"
#include "sim/base/heap.h"

cJSON *body_field(const cJSON *object, const char *name)
{
    return cJSON_GetObjectItemCaseSensitive(object, name);
}

const char *body_text(const cJSON *object, const char *name)
{
    return cJSON_GetStringValue(body_field(object, name));
}

cJSON *body_new(const char *type)
{
    cJSON *body = cJSON_CreateObject();
    (void)cJSON_AddStringToObject(body, "type", type);
    return body;
}

bool body_is_error(const cJSON *body)
{
    const char *type = body_text(body, "type");
    return type && strcmp(type, "error") == 0;
}

/* ---- Numbers -------------------------------------------------------------------------------- */

#define EXACT_DIGITS 15 /* cJSON reads, compares and prints integers of so many digits exactly. */
#define EXACT_END INT64_C(1000000000000000)

struct numbers { /* The rest of a valid JSON text. */
    const char *at;
    const char *end;
};

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* Move behind the next number that is outside of strings, and return its beginning. */
static const char *skip_number(struct numbers *text)
{
    for (bool quoted = false;
         text->at < text->end && (quoted || !(is_digit(*text->at) || *text->at == '-'));
         text->at++) {
        if (*text->at == '\\') {
            text->at++;
        } else if (*text->at == '"') {
            quoted = !quoted;
        }
    }
    const char *begin = text->at;
    while (text->at < text->end && *text->at && strchr("0123456789+-.eE", *text->at)) {
        text->at++;
    }
    return begin;
}

/* Items are in the order of the text. */
static void keep_digits(cJSON *item, struct numbers *text)
{
    for (; item; item = item->next) {
        keep_digits(item->child, text);
        if (!cJSON_IsNumber(item)) {
            continue;
        }
        const char *begin = skip_number(text);
        const char *digit = begin + (*begin == '-');
        bool is_long = text->at - digit > EXACT_DIGITS;
        for (; is_long && digit < text->at; digit++) {
            is_long = is_digit(*digit);
        }
        const size_t length = (size_t)(text->at - begin);
        if (is_long && (item->valuestring = cJSON_malloc(length + 1))) {
            memcpy(item->valuestring, begin, length);
            item->valuestring[length] = '\0';
            item->type = cJSON_Raw;
        }
    }
}

cJSON *body_parse(const char *text, size_t size_bytes)
{
    cJSON *root = cJSON_ParseWithLength(text, size_bytes);
    keep_digits(root, &(struct numbers){text, text + size_bytes});
    return root;
}

cJSON *body_number(uint64_t value)
{
    if (value < (uint64_t)EXACT_END) {
        return cJSON_CreateNumber((double)value);
    }
    char digits[24];
    (void)snprintf(digits, sizeof digits, "%" PRIu64, value);
    return cJSON_CreateRaw(digits);
}

bool body_integer(const cJSON *item, int64_t *value)
{
    if (cJSON_IsRaw(item)) {
        errno = 0;
        *value = strtoll(item->valuestring, NULL, 10);
        return errno == 0;
    }
    if (!cJSON_IsNumber(item) || !(item->valuedouble > -9e15 && item->valuedouble < 9e15)) {
        return false;
    }
    *value = (int64_t)item->valuedouble;
    return (double)*value == item->valuedouble;
}

/* ---- Requests ------------------------------------------------------------------------------- */

/* [function, key, value] for each part. */
static cJSON *transaction(const struct sim_operation *operation)
{
    cJSON *parts = cJSON_CreateArray();
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        const bool reads = sim_function_reads(part.function);
        cJSON *row = cJSON_CreateArray();
        (void)cJSON_AddItemToArray(row, cJSON_CreateString(reads                         ? "r"
                                                           : part.function == SIM_APPEND ? "append"
                                                                                         : "w"));
        (void)cJSON_AddItemToArray(row, body_number(part.key));
        (void)cJSON_AddItemToArray(row, reads ? cJSON_CreateNull() : body_number(part.value));
        (void)cJSON_AddItemToArray(parts, row);
    }
    return parts;
}

cJSON *body_of_request(const struct sim_operation *operation)
{
    const uint32_t function = operation->function;
    if (function >= SIM_FUNCTION_OWN) {
        return workloads_request(operation);
    }
    cJSON *body = body_new(function > SIM_CAS ? "txn" : sim_operation_types[function].name);
    if (function > SIM_CAS) {
        (void)cJSON_AddItemToObject(body, "txn", transaction(operation));
        return body;
    }
    (void)cJSON_AddItemToObject(body, "key", body_number(operation->key));
    const char *value = sim_operation_types[function].value.name;
    if (value) {
        (void)cJSON_AddItemToObject(body, value, body_number(operation->value));
    }
    if (function == SIM_CAS) {
        (void)cJSON_AddItemToObject(body, "from",
                                    operation->expected ? body_number(operation->expected)
                                                        : cJSON_CreateNull());
    }
    return body;
}

/* ---- Answers -------------------------------------------------------------------------------- */

const char *body_result_field(uint32_t function)
{
    static const char *const fields[SIM_FUNCTIONS_MAX] = {
        [SIM_READ] = "value",
        [SIM_READ_LIST] = "txn",
        [SIM_APPEND] = "txn",
        [SIM_TXN] = "txn",
        [WORKLOADS_ECHO] = "echo",
        [WORKLOADS_GENERATE] = "id",
        [WORKLOADS_READ_MESSAGES] = "messages",
        [WORKLOADS_READ_SET] = "value",
        [WORKLOADS_READ_COUNTER] = "value",
        [WORKLOADS_SEND] = "offset",
        [WORKLOADS_POLL] = "msgs",
        [WORKLOADS_LIST_COMMITTED_OFFSETS] = "offsets",
    };
    return fields[function] ? fields[function] : "";
}

bool body_has_fitting_type(cJSON *request, const cJSON *reply)
{
    const char *said = body_text(reply, "type");
    char right[64];
    (void)snprintf(right, sizeof right, "%s_ok", body_text(request, "type"));
    cJSON_Delete(request);
    return said && (strcmp(said, right) == 0 || strcmp(said, "error") == 0);
}

static void add_word(struct body_answer *answer, uint64_t word)
{
    const bool room = sim_heap_room(&answer->words, answer->count, sizeof word);
    assert(room);
    answer->words[answer->count++] = word;
}

static uint64_t word_of(const cJSON *value)
{
    if (!value || cJSON_IsNull(value)) {
        return 0;
    }
    int64_t integer;
    if (body_integer(value, &integer) && integer >= 0) {
        return (uint64_t)integer;
    }
    char *text = cJSON_PrintUnformatted(value);
    const uint64_t word = text ? sim_hash_name(text) >> 11 : 0;
    cJSON_free(text);
    return word;
}

void body_add_word(struct body_answer *answer, const cJSON *value)
{
    add_word(answer, word_of(value));
}

void body_add_list(struct body_answer *answer, const cJSON *list)
{
    const cJSON *element;
    cJSON_ArrayForEach(element, list)
    {
        body_add_word(answer, element);
    }
}

static enum body_verdict read_transaction(const struct sim_operation *operation, const cJSON *body,
                                          struct body_answer *answer)
{
    const cJSON *row = body_field(body, "txn");
    struct sim_part part;
    row = cJSON_IsArray(row) ? row->child : NULL;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        const cJSON *value = cJSON_GetArrayItem(row, 2);
        if (!cJSON_IsArray(row) || (part.function == SIM_READ_LIST && value &&
                                    !cJSON_IsArray(value) && !cJSON_IsNull(value))) {
            return BODY_STRANGE;
        }
        if (part.function == SIM_READ_LIST) {
            if (operation->function == SIM_TXN) {
                add_word(answer, (uint64_t)cJSON_GetArraySize(value));
            }
            body_add_list(answer, value);
        } else if (part.function == SIM_READ || operation->function == SIM_APPEND) {
            body_add_word(answer, value);
        }
        row = row->next;
    }
    return BODY_ANSWERED;
}

/* Of the error codes of Maelstrom's protocol. */
enum code {
    NOT_SUPPORTED = 10,
    MALFORMED = 12,
    NO_SUCH_KEY = 20,
    KEY_EXISTS = 21,
    PRECONDITION_FAILED = 22,
};

static enum body_verdict read_error(const struct sim_operation *operation, const cJSON *body,
                                    struct body_answer *answer)
{
    const cJSON *number = body_field(body, "code");
    const int code = cJSON_IsNumber(number) ? number->valueint : 0;
    switch (code) {
    case NOT_SUPPORTED:
    case MALFORMED:
        return BODY_UNSUPPORTED;
    case NO_SUCH_KEY:
        if (operation->function == SIM_READ) {
            add_word(answer, 0);
            return BODY_ANSWERED;
        }
        /* Here an absent key has the value 0, so a CAS from 0 found the expected value. */
        answer->answer = operation->expected == 0 ? SIM_ANSWER_REFUSED : SIM_ANSWER_FAILED;
        return BODY_ANSWERED;
    case KEY_EXISTS:
    case PRECONDITION_FAILED:
        answer->answer = SIM_ANSWER_FAILED;
        return BODY_ANSWERED;
    case 1:  /* No such node, */
    case 11: /* temporarily unavailable, */
    case 14: /* aborted, */
    case 30: /* and conflict of transactions: definitely not done. */
        answer->answer = SIM_ANSWER_REFUSED;
        return BODY_ANSWERED;
    default:
        return BODY_IN_DOUBT;
    }
}

enum body_verdict body_read_answer(const struct sim_operation *operation, const cJSON *body,
                                   struct body_answer *answer)
{
    *answer = (struct body_answer){.answer = SIM_ANSWER_OK};
    if (body_is_error(body)) {
        return read_error(operation, body, answer);
    }
    if (operation->function >= SIM_FUNCTION_OWN) {
        return workloads_read_answer(operation, body, answer);
    }
    const cJSON *value = body_field(body, "value");
    switch (operation->function) {
    case SIM_READ_LIST:
    case SIM_APPEND:
    case SIM_TXN:
        return read_transaction(operation, body, answer);
    case SIM_READ:
        body_add_word(answer, value);
        return value ? BODY_ANSWERED : BODY_STRANGE;
    default:
        add_word(answer, operation->value); /* Clients ignore it; other kinds answer the same. */
        return BODY_ANSWERED;
    }
}
