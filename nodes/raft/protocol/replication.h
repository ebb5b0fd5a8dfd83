/* Log replication, the leader's side (dissertation 3.5, 3.6.2, 10.2). */
#ifndef NODES_RAFT_REPLICATION_H
#define NODES_RAFT_REPLICATION_H

#include "nodes/raft/state/message.h"
#include "nodes/raft/state/state.h"

/* Append an empty entry, not sent yet; false if the node has halted. */
SIM_NODISCARD bool raft_append_no_op(struct raft *r, struct sim_env *env);
/* Start as a new leader, without knowledge of the peers' logs. */
void raft_start_replication(struct raft *r, struct sim_env *env);
/* A leader sends heartbeats. */
void raft_on_heartbeat_timer(struct raft *r, struct sim_env *env);
/* Send entries to new members from now on. */
void raft_welcome(struct raft *r, struct sim_env *env);
/* Send the entries that may be sent to every peer that is not being probed. */
void raft_replicate(struct raft *r, struct sim_env *env);
/* An entry of a client was appended: send it, perhaps together with later ones. */
void raft_batch_add(struct raft *r, struct sim_env *env);
/* Send all waiting entries. */
void raft_batch_end(struct raft *r, struct sim_env *env);
raft_receiver_fn raft_on_append_reply;
/* A leader commits what a majority holds durably. */
void raft_advance_commit(struct raft *r, struct sim_env *env);
/* Tell the target of a transfer to campaign, if it has the whole log (3.10). */
void raft_transfer_check(struct raft *r, struct sim_env *env);

#endif
