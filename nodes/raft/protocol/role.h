/* The role of a node in its term. This is the only cyclic dependency among the parts: they call it
 * when a message changes the role, and it calls each of them when a role ends. */
#ifndef NODES_RAFT_ROLE_H
#define NODES_RAFT_ROLE_H

#include "nodes/raft/state/message.h"

/* Draw a new election timeout and start it. */
void raft_restart_election_timer(struct raft *r, struct sim_env *env);
/* Enter a term with a vote, in any role; both are written at the end of the step. */
void raft_enter_term(struct raft *r, struct sim_env *env, uint64_t term, uint32_t vote);
/* Follow `leader` (SIM_NOBODY if unknown) in `term`, which is at least our own. */
void raft_become_follower(struct raft *r, struct sim_env *env, uint64_t term, uint32_t leader);
/* Become a candidate for the next term, which must exist; `transfer`: because the leader asked for
 * it. */
void raft_become_candidate(struct raft *r, struct sim_env *env, bool transfer);
void raft_become_leader(struct raft *r, struct sim_env *env);
/* Process the term of an answer. False if this node is not the leader of that term. */
SIM_NODISCARD bool raft_hear_answer(struct raft *r, struct sim_env *env, uint64_t term);
/* The same for an answer to append_entries or install_snapshot; notes that the peer at `place` has
 * answered. */
SIM_NODISCARD bool raft_hear_peer(struct raft *r, struct sim_env *env, uint32_t place,
                                  uint64_t term);
/* Process a message from the leader of `term`: follow it. False if the term is older than ours. */
SIM_NODISCARD bool raft_hear_leader(struct raft *r, struct sim_env *env, uint32_t leader,
                                    uint64_t term);

#endif
