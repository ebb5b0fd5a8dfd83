/* The election of the controller: the candidate that creates /controller, and raises
 * /controller_epoch in the same multi, has won. A broker waits until the znode is gone. The leader
 * of a migrating KRaft quorum replaces it, unless a later leader holds it (KIP-866). */
#ifndef NODES_KAFKA_ZK_ELECTION_H
#define NODES_KAFKA_ZK_ELECTION_H

#include "nodes/kafka/zk/znodes.h"

struct kafka_zk_election {
    int32_t quorum_epoch; /* Of a KRaft candidate; -1: a broker. */
    bool yields_first;    /* It leaves the first election of a new cluster to others. */
    int32_t last_epoch;   /* The version of /controller_epoch, as last read. */
    int32_t epoch;        /* Its own controller epoch; 0: it is not the controller. */
    uint64_t zxid;        /* Of the multi that elected it. */
};

/* Read and watch /controller, and claim it whenever that is possible. Repeat in each session. */
void kafka_zk_campaign(struct zk_client *client, struct sim_env *env);
/* Take the client's news, which may change `epoch`. */
void kafka_zk_election_news(struct kafka_zk_election *e, struct zk_client *client,
                            struct sim_env *env, const struct zk_news *news);

#endif
