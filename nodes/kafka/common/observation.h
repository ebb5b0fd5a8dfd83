/* What clients and coordinators report to the checks of their cluster, with sim_observe(). The
 * components report by themselves, so every node that embeds one is checked. */
#ifndef NODES_KAFKA_CHECKS_OBSERVATION_H
#define NODES_KAFKA_CHECKS_OBSERVATION_H

#include "sim/node.h"

/* The comments name the fields that are set. "Batch" stands for partition, first_value and
 * created_ns, which together identify one. */
enum kafka_observed {
    KAFKA_SAW_DELETION, /* By brokers. batch: retention has deleted a copy. */
    KAFKA_SAW_CLEANING, /* By brokers. batch, offset, state, size in `count`; index and key of a
                           removed record. */
    /* By producers, all with `client`: */
    KAFKA_SAW_BATCH,       /* The send() of its first record: partition. */
    KAFKA_SAW_SEND,        /* The first attempt: batch, count, traits, waited_ns, spread_ns. */
    KAFKA_SAW_RESULT,      /* batch, count, error, offset, broker, leader_epoch, waited_ns */
    KAFKA_SAW_RENUMBERING, /* batch: its leader could not tell whether it was written. */
    KAFKA_SAW_REFUSAL,     /* count */
    KAFKA_SAW_SPLIT,       /* batch, count: the records that it keeps. */
    KAFKA_SAW_STOP,        /* Its application has ended after a fatal error. */
    KAFKA_SAW_TIMEOUT,     /* A request was given up, and may still arrive. */
    KAFKA_SAW_RETRY,       /* error: a batch is sent again after it. */
    KAFKA_SAW_FAILURE,     /* error: a batch is given up. */
    KAFKA_SAW_TRANSACTION, /* state */
    /* By consumers, all with `client`, `group` and `member`: */
    KAFKA_SAW_START,        /* topics; its node has the place `index` among `count`. */
    KAFKA_SAW_SUBSCRIPTION, /* partition: its group reads it. */
    KAFKA_SAW_POLL,         /* batch, index, count, offset, traits */
    KAFKA_SAW_PROCESSING,   /* partition, offset, count, traits */
    KAFKA_SAW_RESET,        /* partition, error: the position jumps. */
    KAFKA_SAW_SKIP,         /* partition: an operator has reset its offset. */
    KAFKA_SAW_ASSIGNMENT,   /* partition */
    KAFKA_SAW_REVOCATION,   /* partition */
    KAFKA_SAW_JOINING,      /* It has no assignment from now on. */
    KAFKA_SAW_JOINED,       /* index: the generation. */
    /* By group coordinators, all with `group`: */
    KAFKA_SAW_REBALANCE,
    KAFKA_SAW_REMOVAL, /* member; index: the generation that a static one has missed, else 0. */
    KAFKA_SAW_COMMIT,  /* partition, offset */
    KAFKA_SAW_EXPIRY,  /* partition: its offset had no subscriber, and is deleted. */
};

enum kafka_trait {
    KAFKA_TRAIT_ACKS_0 = 1,
    KAFKA_TRAIT_ACKS_1 = 2,
    KAFKA_TRAIT_IDEMPOTENT = 4,
    KAFKA_TRAIT_PIPELINED = 8, /* More than one request may be in flight. */
    KAFKA_TRAIT_TRANSACTIONAL = 16,
    KAFKA_TRAIT_SPLIT_OFF = 256,  /* It is older than batches that were sent before it. */
    KAFKA_TRAIT_VERSION_1 = 2048, /* Its producer cannot use transaction.version 2. */
    KAFKA_TRAIT_READ_COMMITTED = 32,
    KAFKA_TRAIT_CONTINUES = 64,     /* No assignment, seek or reset since the last poll. */
    KAFKA_TRAIT_POLLED_AHEAD = 128, /* The application polled again before it had processed them. */
    KAFKA_TRAIT_STARTS_LATE = 512,  /* An added partition, with auto.offset.reset=latest. */
    KAFKA_TRAIT_COMMITS_FIRST = 1024, /* The application commits them before it processes them. */
};

/* A transaction as its producer knows it. */
enum kafka_seen_state {
    KAFKA_SEEN_OPEN,
    KAFKA_SEEN_COMMITTING,
    KAFKA_SEEN_COMMITTED,
    KAFKA_SEEN_ABORTED
};

struct kafka_observation {
    enum kafka_observed what;
    uint32_t client;    /* Tells the components of a node apart. */
    uint32_t partition; /* Over all topics. */
    uint32_t index;     /* Of the first record, within its batch. */
    uint32_t count;     /* Of records. */
    uint32_t traits;    /* enum kafka_trait */
    uint32_t broker;    /* The place of the one that was asked last. */
    enum kafka_seen_state state;
    int32_t leader_epoch;
    int error;
    uint64_t waited_ns;
    int64_t offset;
    uint64_t first_value;
    uint64_t created_ns;
    uint64_t group; /* Hash of the group.id; 0: none. */
    union {
        uint64_t member;
        uint64_t key;
        uint64_t spread_ns; /* From a batch's first record to its last. */
        const char *topics; /* The text of a setting. */
    };
};

#endif
