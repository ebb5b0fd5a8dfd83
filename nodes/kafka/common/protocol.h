/* The requests that brokers, controllers and clients send to each other, by the names of Kafka's
 * APIs.
 *
 * FetchMetadata is Kafka's Fetch of the topic __cluster_metadata; the separate name distinguishes
 * it from the replication of data in faults and recordings. */
#ifndef NODES_KAFKA_COMMON_PROTOCOL_H
#define NODES_KAFKA_COMMON_PROTOCOL_H

#include "nodes/kafka/common/wire.h"

#define KAFKA_MESSAGES(M)                                                                          \
    M(PRODUCE, "Produce")                                                                          \
    M(FETCH, "Fetch")                                                                              \
    M(LIST_OFFSETS, "ListOffsets")                                                                 \
    M(METADATA, "Metadata")                                                                        \
    M(INIT_PRODUCER_ID, "InitProducerId")                                                          \
    M(FIND_COORDINATOR, "FindCoordinator")                                                         \
    M(JOIN_GROUP, "JoinGroup")                                                                     \
    M(SYNC_GROUP, "SyncGroup")                                                                     \
    M(HEARTBEAT, "Heartbeat")                                                                      \
    M(LEAVE_GROUP, "LeaveGroup")                                                                   \
    M(OFFSET_COMMIT, "OffsetCommit")                                                               \
    M(OFFSET_FETCH, "OffsetFetch")                                                                 \
    M(ADD_PARTITIONS_TO_TXN, "AddPartitionsToTxn")                                                 \
    M(CONSUMER_GROUP_HEARTBEAT, "ConsumerGroupHeartbeat")                                          \
    M(ADD_OFFSETS_TO_TXN, "AddOffsetsToTxn")                                                       \
    M(TXN_OFFSET_COMMIT, "TxnOffsetCommit")                                                        \
    M(END_TXN, "EndTxn")                                                                           \
    M(WRITE_TXN_MARKERS, "WriteTxnMarkers")                                                        \
    M(CREATE_TOPICS, "CreateTopics")                                                               \
    M(LEADER_AND_ISR, "LeaderAndIsr")                                                              \
    M(STOP_REPLICA, "StopReplica")                                                                 \
    M(UPDATE_METADATA, "UpdateMetadata")                                                           \
    M(CONTROLLED_SHUTDOWN, "ControlledShutdown")                                                   \
    M(BROKER_REGISTRATION, "BrokerRegistration")                                                   \
    M(BROKER_HEARTBEAT, "BrokerHeartbeat")                                                         \
    M(ALTER_PARTITION, "AlterPartition")                                                           \
    M(ELECT_LEADERS, "ElectLeaders")                                                               \
    M(ALTER_PARTITION_REASSIGNMENTS, "AlterPartitionReassignments")                                \
    M(OFFSET_FOR_LEADER_EPOCH, "OffsetForLeaderEpoch")                                             \
    M(FETCH_METADATA, "FetchMetadata")                                                             \
    M(FETCH_SNAPSHOT, "FetchSnapshot")                                                             \
    M(VOTE, "Vote")                                                                                \
    M(BEGIN_QUORUM_EPOCH, "BeginQuorumEpoch")                                                      \
    M(END_QUORUM_EPOCH, "EndQuorumEpoch")                                                          \
    M(API_VERSIONS, "ApiVersions")                                                                 \
    M(ALLOCATE_PRODUCER_IDS, "AllocateProducerIds")

/* A request, and its answer: KAFKA_FETCH, KAFKA_FETCH_RESPONSE. */
#define M(symbol, name) KAFKA_##symbol, KAFKA_##symbol##_RESPONSE,
enum kafka_message { KAFKA_MESSAGES(M) KAFKA_MESSAGE_COUNT };
#undef M

extern const struct sim_protocol kafka_protocol;
/* For `replies` of a kind that speaks it. */
#define KAFKA_REPLY(symbol, name) name "Response",
#define KAFKA_REPLIES(...) ((const char *const[]){KAFKA_MESSAGES(KAFKA_REPLY) __VA_ARGS__})

/* An empty message with room for `capacity` bytes; the caller releases `bytes`. Without memory it
 * has no room. */
struct kafka_out kafka_message_new(struct sim_env *env, uint32_t capacity);
/* A copy of some bytes, likewise. */
struct kafka_out kafka_message_copy(struct sim_env *env, const uint8_t *bytes, uint32_t size_bytes);

/* Send `out`, which must not be full, with its padding. */
void kafka_send(struct sim_env *env, uint32_t node, uint32_t message, const struct kafka_out *out);
/* The same for a message from kafka_message_new(). One without memory is dropped. */
void kafka_send_and_release(struct sim_env *env, uint32_t node, uint32_t message,
                            const struct kafka_out *out);
/* The arrival of a message that a node has held back, or has sent to itself. Borrows `bytes`. */
struct sim_event kafka_message_event(uint32_t from, uint32_t message, const uint8_t *bytes,
                                     uint32_t size_bytes);

/* In a MetadataResponse: the topic is compacted. Only then do batches carry their keys. */
#define KAFKA_WANTS_KEYS (1 << 30)
/* In the number of a Metadata request: it shares its connection with Produce requests. */
#define KAFKA_FROM_PRODUCER (1 << 30)

#endif
