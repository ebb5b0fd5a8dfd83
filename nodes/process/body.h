/* Operations of clients and their answers as the bodies of Maelstrom's messages
 * (github.com/jepsen-io/maelstrom, doc/protocol.md and doc/workloads.md). */
#ifndef NODES_PROCESS_BODY_H
#define NODES_PROCESS_BODY_H

#include <cjson/cJSON.h>

#include "sim/node.h"

/* Parse JSON; NULL if it is invalid. An integer of more than 15 digits, which a double would round,
 * becomes a raw item with its digits. Release with cJSON_Delete(). */
cJSON *body_parse(const char *text, size_t size_bytes);
/* A member of an object, and its text; NULL if there is none. */
cJSON *body_field(const cJSON *object, const char *name);
const char *body_text(const cJSON *object, const char *name);
/* A body with only its type; release with cJSON_Delete(). */
cJSON *body_new(const char *type);
bool body_is_error(const cJSON *body);
/* An item that prints as exactly this number. */
cJSON *body_number(uint64_t value);
/* Is the item an integer of 64 bits with a sign? */
bool body_integer(const cJSON *item, int64_t *value);

/* The body of the request for an operation, without "msg_id"; release with cJSON_Delete(). */
cJSON *body_of_request(const struct sim_operation *operation);
/* The only field that an answer has besides its type and ids; "" if it has none. */
const char *body_result_field(uint32_t function);

/* Is a reply an error, or of the request's type with "_ok"? Releases the request. */
bool body_has_fitting_type(cJSON *request, const cJSON *reply);

enum body_verdict {
    BODY_ANSWERED,    /* With `answer` and the words. */
    BODY_IN_DOUBT,    /* The outcome is unknown: the client gets no answer. */
    BODY_UNSUPPORTED, /* The program does not support the request. */
    BODY_STRANGE,     /* The reply does not fit the request. */
};

struct body_answer {
    enum sim_answer answer;
    uint64_t *words; /* As sim_reply_words() wants them; free(). */
    uint32_t count;
};

/* Add a word for a value: an integer from 0 to 2^63 - 1 as it is, 0 for null, and a hash for all
 * others. */
void body_add_word(struct body_answer *answer, const cJSON *value);
void body_add_list(struct body_answer *answer, const cJSON *list); /* One for each element. */

/* Read the result of an operation from a reply's body. */
enum body_verdict body_read_answer(const struct sim_operation *operation, const cJSON *body,
                                   struct body_answer *answer);

#endif
