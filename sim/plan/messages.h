/* Numbers of message kinds, as used in the trace, in fates and in recordings:
 *
 *     0, 1, 2, ...            messages of the sender's own kind
 *     256 (p + 1) + 0, 1, ..  those of protocol p of the plan, which several kinds speak
 *     0xfffe, 0xffff          request and response: clients and servers
 */
#ifndef SIM_MESSAGES_H
#define SIM_MESSAGES_H

#include "sim/plan/plan.h"

/* The number of a protocol's first message. The plan must have the protocol. */
uint32_t sim_protocol_first(const struct sim_plan *plan, const struct sim_protocol *protocol);

/* The protocol that a message number belongs to, as a kind declares it; NULL: the kind's own
 * message, or none that it speaks. `index`, if not NULL, is its place in the table of names. */
const struct sim_protocol *sim_message_protocol(const struct sim_plan *plan,
                                                const struct sim_node_kind *kind, uint32_t number,
                                                uint32_t *index);

/* "append_entries"; NULL if the kind (NULL: a client) sends no such message. */
const char *sim_message_name(const struct sim_plan *plan, const struct sim_node_kind *kind,
                             uint32_t number);

/* Does the kind that receives this message declare it as a reply? */
bool sim_message_is_reply(const struct sim_plan *plan, const struct sim_node_kind *kind,
                          uint32_t number);

/* The next larger number of a message that the kind can send, SIM_NOBODY after the last; begins
 * with SIM_NOBODY. */
uint32_t sim_message_next(const struct sim_plan *plan, const struct sim_node_kind *kind,
                          uint32_t number);

#endif
