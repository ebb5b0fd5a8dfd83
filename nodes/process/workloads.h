/* The operations of Maelstrom's workloads other than those of registers and lists, and their
 * checks. Requests that several workloads share, "read" and "add", are separate operations here. */
#ifndef NODES_PROCESS_WORKLOADS_H
#define NODES_PROCESS_WORKLOADS_H

#include "nodes/process/body.h"

enum workloads_function { /* Places in the table of operations. */
                          WORKLOADS_ECHO = SIM_FUNCTION_OWN,
                          WORKLOADS_GENERATE,
                          WORKLOADS_BROADCAST,
                          WORKLOADS_READ_MESSAGES,
                          WORKLOADS_ADD,
                          WORKLOADS_READ_SET,
                          WORKLOADS_INCREMENT,
                          WORKLOADS_DECREMENT,
                          WORKLOADS_READ_COUNTER,
                          WORKLOADS_SEND,
                          WORKLOADS_POLL,
                          WORKLOADS_COMMIT_OFFSETS,
                          WORKLOADS_LIST_COMMITTED_OFFSETS,
                          WORKLOADS_END
};
#define WORKLOADS_COUNT (WORKLOADS_END - SIM_FUNCTION_OWN)
extern const struct sim_operation_type workloads_operations[WORKLOADS_COUNT];

/* What the kind `process` tells its checks. It chooses the logs and offsets of a poll itself, so
 * the history does not have them. For other kinds the checks read the history. */
enum workloads_tell {
    WORKLOADS_TELL_SENT,
    WORKLOADS_TELL_ASKED,   /* The program gets a request. */
    WORKLOADS_TELL_POLLED,  /* One message of its answer; "from" is the lowest offset allowed. */
    WORKLOADS_TELL_MESSAGE, /* To be counted. */
    WORKLOADS_TELLS
};
enum workloads_field {
    WORKLOADS_CLIENT,
    WORKLOADS_LOG,
    WORKLOADS_OFFSET,
    WORKLOADS_MESSAGE,
    WORKLOADS_FROM
};
extern const struct sim_tell_info workloads_tells[WORKLOADS_TELLS];

#define WORKLOADS_CHECKS 8
extern const struct sim_check_kind workloads_checks[WORKLOADS_CHECKS];

/* As body_of_request() and body_read_answer(), for these operations. */
cJSON *workloads_request(const struct sim_operation *operation);
enum body_verdict workloads_read_answer(const struct sim_operation *operation, const cJSON *body,
                                        struct body_answer *answer);
/* Add the offset and the message of each row of one log; `rows` may be NULL. */
enum body_verdict workloads_read_poll(const cJSON *rows, struct body_answer *answer);

#endif
