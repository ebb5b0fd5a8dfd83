/* Log replication, the follower's side (dissertation 3.5). */
#ifndef NODES_RAFT_APPEND_H
#define NODES_RAFT_APPEND_H

#include "nodes/raft/state/message.h"
#include "nodes/raft/state/state.h"

/* Does the log agree with a leader's that has this term at this index? */
bool raft_matches(const struct raft *r, uint64_t prev_index, uint64_t prev_term);
raft_receiver_fn raft_on_append;
/* Acknowledge the entries that are verified and durable; clears answers that are no longer due. */
void raft_acknowledge(struct raft *r, struct sim_env *env);
/* The log up to `index` equals that of this term's leader: acknowledge it, now or when it is
 * durable. */
void raft_verify_to(struct raft *r, uint64_t index);

#endif
