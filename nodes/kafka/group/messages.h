/* Requests to coordinators. Each begins with a struct kafka_keyed, and each answer with
 * "number 4 | error 4"; after an error nothing follows.
 *
 *     request                 its further fields -> those of the answer
 *
 *     FindCoordinator         0 group, 1 transaction 4 -> broker 4
 *
 *     JoinGroup               subscription -> generation 4 | 1 for the leader 4 |
 *                             for the leader (member 8 | subscription)...
 *     SyncGroup               of the leader (member 8 | topics | set)...
 *                             -> topics | set | outdated 4
 *     Heartbeat               instance 8
 *     LeaveGroup
 *     ConsumerGroupHeartbeat  subscription -> member epoch 4 | interval ms 4 | set | outdated 4
 *     OffsetCommit            offsets
 *     OffsetFetch             topics | set -> offsets
 *     TxnOffsetCommit         the transaction's struct kafka_keyed, with the number 1 for
 *                             transaction.version 1 | offsets
 *
 *     InitProducerId          timeout ms 4 -> producer
 *     AddPartitionsToTxn      1 to verify only 4 | partition 4... -> producer
 *     AddOffsetsToTxn         hash of the group 4 -> producer
 *     EndTxn                  1 to commit 4 | transaction.version 4 -> producer
 *
 *     offsets   (partition 4 | offset 8)...
 *     producer  producer id 8 | epoch 4 | transaction.version 4
 *     topics    count 4 | (first partition 4 | partitions 2 | added to 2)...
 *     outdated  1 if the topics have partitions that the member does not know
 *     set       word count 4 | words of 8, with a bit for each partition of the topics
 *
 * WriteTxnMarkers and its answer have the layout of Produce. */
#ifndef NODES_KAFKA_COORDINATOR_MESSAGES_H
#define NODES_KAFKA_COORDINATOR_MESSAGES_H

#include "nodes/kafka/common/errors.h"
#include "nodes/kafka/common/protocol.h"
#include "nodes/kafka/group/assignor.h"

#define KAFKA_KEYED_BYTES 28
#define KAFKA_OFFSET_BYTES 12
#define KAFKA_PARTITIONS_BYTES (4 + KAFKA_GROUP_PARTITIONS / 8) /* Of a set, at most. */
#define KAFKA_TOPICS_BYTES (4 + 8 * KAFKA_CLIENT_TOPICS)
#define KAFKA_SUBSCRIPTION_BYTES (24 + KAFKA_TOPICS_BYTES + KAFKA_PARTITIONS_BYTES)

/* Member epochs with which a ConsumerGroupHeartbeat leaves the group. */
#define KAFKA_EPOCH_LEAVES (-1)
#define KAFKA_EPOCH_RETURNS (-2) /* A static member, which keeps its partitions. */

struct kafka_keyed {
    int32_t number; /* Matches the answer to the request. */
    uint64_t key;   /* Hash of the group.id or transactional.id, */
    int32_t hash;   /* and its Java hashCode(), which selects the coordinator. */
    int64_t id;     /* Of the member or producer. */
    int32_t epoch;  /* Generation, member epoch or producer epoch. */
};

void kafka_put_keyed(struct kafka_out *out, const struct kafka_keyed *keyed);
struct kafka_keyed kafka_take_keyed(struct node_in *in);
void kafka_put_topics(struct kafka_out *out, const struct kafka_topic_list *list);
struct kafka_topic_list kafka_take_topics(struct node_in *in);
void kafka_put_partitions(struct kafka_out *out, const struct kafka_partitions *set);
struct kafka_partitions kafka_take_partitions(struct node_in *in);
void kafka_put_subscription(struct kafka_out *out, const struct kafka_subscription *s);
struct kafka_subscription kafka_take_subscription(struct node_in *in);

#endif
