/* InstallSnapshot: the snapshot for followers that are far behind (dissertation 5.3). */
#ifndef NODES_RAFT_INSTALL_H
#define NODES_RAFT_INSTALL_H

#include "nodes/raft/state/message.h"
#include "nodes/raft/state/state.h"

/* To a peer that needs entries which are no longer in the log: send the next chunk of the snapshot,
 * when it has answered; */
void raft_install_send(struct raft *r, struct sim_env *env, uint32_t place);
/* or ask how much has arrived, as a heartbeat. */
void raft_install_ask(struct raft *r, struct sim_env *env, uint32_t place);
/* A peer that was sent the snapshot has acknowledged entries, and was sent more. */
void raft_install_caught_up(struct raft *r, struct sim_env *env, uint32_t place);
raft_receiver_fn raft_on_install_snapshot;
raft_receiver_fn raft_on_install_reply;

#endif
