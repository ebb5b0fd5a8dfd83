/* Reads that need no log entry: ReadIndex and leases (dissertation 6.4). */
#ifndef NODES_RAFT_READ_H
#define NODES_RAFT_READ_H

#include "nodes/raft/state/message.h"
#include "nodes/raft/state/state.h"

/* If an operation is a read that needs no log entry, answer it now or later. False if it needs
 * one. */
SIM_NODISCARD bool raft_read(struct raft *r, struct sim_env *env,
                             const struct sim_operation *operation);
/* Answer the waiting reads that can be answered now. */
void raft_reads_answer(struct raft *r, struct sim_env *env);
/* A leader starts, steps down, sends heartbeats. */
void raft_reads_start(struct raft *r);
void raft_reads_deposed(struct raft *r, struct sim_env *env, uint32_t leader);
void raft_reads_heartbeat(struct raft *r, struct sim_env *env);
/* Is this voter bound by a promise to vote for no other leader? */
bool raft_has_promised(const struct raft *r, const struct sim_env *env);
raft_receiver_fn raft_on_heartbeat;
raft_receiver_fn raft_on_heartbeat_reply;

#endif
