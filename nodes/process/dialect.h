/* Requests as Maelstrom's tool sends them, and answers as it demands them: the setting `maelstrom`.
 *
 * Programs that were written against the tool keep values in 32 bits and an echo in a string.
 * Clients draw unique values of 50 bits, so these functions translate in both directions. */
#ifndef NODES_PROCESS_DIALECT_H
#define NODES_PROCESS_DIALECT_H

#include "nodes/process/body.h"

/* The value that the program sees: 10,000 times the client's sequence number, plus 1,000 times the
 * place in a transaction, plus the client's number. Values below 2^32 stay as they are. */
uint64_t dialect_value(uint64_t value);

/* Change a body of body_of_request(). */
void dialect_request(const struct sim_operation *operation, cJSON *body);

/* Change an answer of the right type into one for body_read_answer(). Returns what the tool
 * would reject in it, or NULL. */
const char *dialect_answer(const struct sim_operation *operation, cJSON *body);

#endif
