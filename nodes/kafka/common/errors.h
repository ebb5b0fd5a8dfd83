/* Kafka's error codes, with Kafka's own numbers and names. */
#ifndef NODES_KAFKA_COMMON_ERRORS_H
#define NODES_KAFKA_COMMON_ERRORS_H

#define KAFKA_ERRORS(E)                                                                            \
    E(UNKNOWN_SERVER_ERROR, -1)                                                                    \
    E(NONE, 0)                                                                                     \
    E(OFFSET_OUT_OF_RANGE, 1)                                                                      \
    E(CORRUPT_MESSAGE, 2)                                                                          \
    E(UNKNOWN_TOPIC_OR_PARTITION, 3)                                                               \
    E(LEADER_NOT_AVAILABLE, 5)                                                                     \
    E(NOT_LEADER_OR_FOLLOWER, 6)                                                                   \
    E(REQUEST_TIMED_OUT, 7)                                                                        \
    E(MESSAGE_TOO_LARGE, 10)                                                                       \
    E(STALE_CONTROLLER_EPOCH, 11)                                                                  \
    E(NETWORK_EXCEPTION, 13)                                                                       \
    E(COORDINATOR_LOAD_IN_PROGRESS, 14)                                                            \
    E(COORDINATOR_NOT_AVAILABLE, 15)                                                               \
    E(NOT_COORDINATOR, 16)                                                                         \
    E(NOT_ENOUGH_REPLICAS, 19)                                                                     \
    E(NOT_ENOUGH_REPLICAS_AFTER_APPEND, 20)                                                        \
    E(ILLEGAL_GENERATION, 22)                                                                      \
    E(INCONSISTENT_GROUP_PROTOCOL, 23)                                                             \
    E(UNKNOWN_MEMBER_ID, 25)                                                                       \
    E(INVALID_SESSION_TIMEOUT, 26)                                                                 \
    E(REBALANCE_IN_PROGRESS, 27)                                                                   \
    E(UNSUPPORTED_VERSION, 35)                                                                     \
    E(INVALID_REPLICATION_FACTOR, 38)                                                              \
    E(NOT_CONTROLLER, 41)                                                                          \
    E(INVALID_REQUEST, 42)                                                                         \
    E(OUT_OF_ORDER_SEQUENCE_NUMBER, 45)                                                            \
    E(DUPLICATE_SEQUENCE_NUMBER, 46)                                                               \
    E(INVALID_PRODUCER_EPOCH, 47)                                                                  \
    E(INVALID_TXN_STATE, 48)                                                                       \
    E(INVALID_PRODUCER_ID_MAPPING, 49)                                                             \
    E(INVALID_TRANSACTION_TIMEOUT, 50)                                                             \
    E(CONCURRENT_TRANSACTIONS, 51)                                                                 \
    E(TRANSACTION_COORDINATOR_FENCED, 52)                                                          \
    E(OPERATION_NOT_ATTEMPTED, 55)                                                                 \
    E(KAFKA_STORAGE_ERROR, 56)                                                                     \
    E(FENCED_LEADER_EPOCH, 74)                                                                     \
    E(UNKNOWN_LEADER_EPOCH, 75)                                                                    \
    E(STALE_BROKER_EPOCH, 77)                                                                      \
    E(OFFSET_NOT_AVAILABLE, 78)                                                                    \
    E(PREFERRED_LEADER_NOT_AVAILABLE, 80)                                                          \
    E(FENCED_INSTANCE_ID, 82)                                                                      \
    E(ELIGIBLE_LEADERS_NOT_AVAILABLE, 83)                                                          \
    E(ELECTION_NOT_NEEDED, 84)                                                                     \
    E(UNSTABLE_OFFSET_COMMIT, 88)                                                                  \
    E(PRODUCER_FENCED, 90)                                                                         \
    E(INVALID_UPDATE_VERSION, 95)                                                                  \
    E(SNAPSHOT_NOT_FOUND, 98)                                                                      \
    E(UNKNOWN_TOPIC_ID, 100)                                                                       \
    E(DUPLICATE_BROKER_REGISTRATION, 101)                                                          \
    E(INELIGIBLE_REPLICA, 107)                                                                     \
    E(NEW_LEADER_ELECTED, 108)                                                                     \
    E(FENCED_MEMBER_EPOCH, 110)                                                                    \
    E(UNRELEASED_INSTANCE_ID, 111)                                                                 \
    E(STALE_MEMBER_EPOCH, 113)                                                                     \
    E(TRANSACTION_ABORTABLE, 120)                                                                  \
    E(INVALID_VOTER_KEY, 125)                                                                      \
    E(DUPLICATE_VOTER, 126)                                                                        \
    E(VOTER_NOT_FOUND, 127)

/* Failures that a client finds by itself. Kafka's protocol has no numbers for them. */
#define KAFKA_CLIENT_ERRORS(C)                                                                     \
    C(EXPIRED, 1000, "TimeoutException (delivery.timeout.ms)")                                     \
    C(BUFFER_EXHAUSTED, 1001, "BufferExhaustedException (max.block.ms)")                           \
    C(RECORD_TOO_LARGE, 1002, "RecordTooLargeException (max.request.size)")                        \
    C(DISCONNECTED, 1003, "DisconnectException")                                                   \
    C(RD_TRANSPORT, 1004, "_TRANSPORT")                                                            \
    C(RD_TIMED_OUT, 1005, "_TIMED_OUT")                                                            \
    C(RD_MSG_TIMED_OUT, 1008, "_MSG_TIMED_OUT (message.timeout.ms)")                               \
    C(RD_QUEUE_FULL, 1009, "_QUEUE_FULL")                                                          \
    C(RD_MSG_SIZE_TOO_LARGE, 1010, "MSG_SIZE_TOO_LARGE (message.max.bytes)")

#define E(name, code) KAFKA_##name = (code),
#define C(name, code, text) E(name, code)
enum kafka_error { KAFKA_ERRORS(E) KAFKA_CLIENT_ERRORS(C) };
#undef C
#undef E

const char *kafka_error_name(int error);

#endif
