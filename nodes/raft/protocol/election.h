/* Elections (dissertation 3.4, 3.6), PreVote (9.6), CheckQuorum (6.2). */
#ifndef NODES_RAFT_ELECTION_H
#define NODES_RAFT_ELECTION_H

#include "nodes/raft/state/message.h"
#include "nodes/raft/state/state.h"

void raft_on_election_timer(struct raft *r, struct sim_env *env);
/* Start a campaign, with PreVote if that is on. */
void raft_campaign(struct raft *r, struct sim_env *env);
/* The candidate's own vote is durable: count it and ask for the others. */
void raft_solicit_votes(struct raft *r, struct sim_env *env);
raft_receiver_fn raft_on_pre_vote;
raft_receiver_fn raft_on_pre_vote_reply;
raft_receiver_fn raft_on_vote_request;
raft_receiver_fn raft_on_vote_reply;
raft_receiver_fn raft_on_timeout_now;

#endif
