/* Each request and its response: the layout in a run, and Kafka's form (see translate.h) in the
 * newest version that Wireshark 4.0 dissects. Field orders are those of kafka.apache.org/protocol.
 * Fields that a run does not have get Kafka's defaults. */
#include "nodes/kafka/pcap/translate.h"

/* Parts of layouts. */
#define KEYED "4:number 8:key 4:hash 8:id 4:epoch"
#define ANSWER "4:number 4:error"
#define PRODUCER ANSWER " ? 8:producer 4:producer_epoch ? 4:version"
#define OFFSETS " ( 4:partition 8:offset )"
#define SUBSCRIPTION " 4:session 4:rebalance 8:instance 4:assignor set:topics 4:owned_in set:owned"
#define PRODUCE "4:number 4:acks 4:timeout 8:key 4:hash"
#define CONTROL "4:controller_epoch 4:number 8:broker_epoch 4:full"
#define CONTROLLED "4:controller_epoch " ANSWER

/* Parts of templates. */
#define THROTTLE "i32:0 "
#define MEMBER "name:hash i32:epoch member:id "
#define TRANSACTION "name:hash i64:id i16:epoch "
#define COMMITS "[topics index:partition i64:offset i32:-1 string: . ] ."
#define ERRORS THROTTLE "[topics:request index:partition i16:error . ] ."
#define SUBSCRIBES " [bytes i16:1 subscribed i32:-1 set:owned ]"
#define ASSIGNS " [bytes i16:1 set:assigned i32:-1 ]"
#define PARTITION_STATE                                                                            \
    "sender i32:controller_epoch i64:broker_epoch [topics index:partition i32:controller_epoch "   \
    "broker:leader i32:leader_epoch brokers:isr "

#define UNKNOWN .left_out = "Wireshark 4.0 knows no API key above 47"

const struct capture_api capture_apis[KAFKA_MESSAGE_COUNT] = {
    [KAFKA_PRODUCE] =
        {.id = {0, 8, false},
         .request = {PRODUCE " ( 4:partition batch:records )",
                     "name:hash i16:acks i32:timeout [topics index:partition batches:records ]"},
         .response = {"4:number 4:throttle ( 4:partition 4:error 4:epoch 8:offset 4:leader )",
                      "[topics index:partition i16:error i64:offset i64:-1 i64:-1 count:0 null ] "
                      "i32:throttle"}},
    [KAFKA_FETCH] =
        {.id = {1, 11, false},
         .request =
             {"4:number 4:replica 8:broker_epoch 4:wait 4:committed 4:rack 4:min 4:max "
              "4:partition_max ( 4:partition "
              "8:offset 4:epoch 4:last_epoch 8:hw )",
              "broker:replica i32:wait i32:min i32:max i8:committed i32:0 i32:-1 [topics "
              "index:partition i32:epoch i64:offset i64:0 i32:partition_max ] count:0 rack:rack"},
         .response = {"4:number ( 4:partition 4:error 8:offset 4:read_replica 8:hw 8:start "
                      "4:diverging 8:end sized:records )",
                      THROTTLE "i16:0 i32:0 [topics index:partition i16:error i64:hw i64:-1 "
                               "i64:start count:-1 broker:read_replica batches:records ]"}},
    [KAFKA_FETCH_METADATA] =
        {.id = {1, 11, false},
         .request = {"4:number 4:replica 4:directory 4:epoch 8:offset 4:last_epoch 8:hw",
                     "sender i32:500 i32:0 i32:1048576 i8:0 i32:0 i32:-1 count:1 "
                     "string:__cluster_metadata count:1 i32:0 i32:epoch i64:offset i64:-1 i32:0 "
                     "count:0 string:"},
         .response = {ANSWER
                      " 4:epoch 4:leader 8:hw 8:offset 4:diverging 8:end 4:snapshot rest:records",
                      THROTTLE "i16:0 i32:0 count:1 string:__cluster_metadata count:1 i32:0 "
                               "i16:error i64:hw i64:-1 i64:-1 count:-1 i32:-1 metadata:records"}},
    [KAFKA_LIST_OFFSETS] = {.id = {2, 5, false},
                            .request = {"4:number 4:partition 4:latest 4:committed",
                                        "i32:-1 i8:committed count:1 topic:partition count:1 "
                                        "index:partition i32:-1 timestamp:latest"},
                            .response = {"4:number 4:partition 4:error 8:offset",
                                         THROTTLE "count:1 topic:partition count:1 index:partition "
                                                  "i16:error i64:-1 i64:offset i32:-1"}},
    [KAFKA_METADATA] =
        {.id = {3, 9, true},
         .request = {"4:number text:topic", "count:1 text:topic . i8:0 i8:0 i8:0 ."},
         .response =
             {ANSWER " ( 4:partition 4:span 4:leader 4:epoch )", THROTTLE
              "[live broker:position host:position i32:9092 null . ] string:fallacy sender "
              "count:1 i16:error text:topic i8:0 [rows i16:0 i32:position broker:leader "
              "i32:epoch placement:partition count:0 . ] i32:-2147483648 . i32:-2147483648 ."}},
    [KAFKA_LEADER_AND_ISR] =
        {.id = {4, 4, true},
         .request = {CONTROL " ( 4:version record ) 4:checksum", PARTITION_STATE
                     "i32:version replicas:replicas brokers:adding brokers:removing i8:0 . ] [live "
                     "broker:position host:position i32:9092 . ] ."},
         .response = {CONTROLLED, "i16:error count:0 ."}},
    [KAFKA_STOP_REPLICA] =
        {.id = {5, 2, true},
         .request =
             {CONTROL " ( 4:partition 4:leader_epoch ) 4:checksum",
              "sender i32:controller_epoch i64:broker_epoch i8:1 [topics index:partition ] ."},
         .response = {CONTROLLED,
                      "i16:error [rows:request topic:partition index:partition i16:error . ] ."}},
    [KAFKA_UPDATE_METADATA] =
        {.id = {6, 6, true},
         .request = {CONTROL " ( record ) 4:checksum", PARTITION_STATE
                     "i32:partition_epoch replicas:replicas count:0 . ] [live broker:position "
                     "count:1 i32:9092 host:position string:PLAINTEXT i16:0 . null . ] ."},
         .response = {CONTROLLED, "i16:error ."}},
    [KAFKA_CONTROLLED_SHUTDOWN] = {.id = {7, 3, true},
                                   .request = {"4:broker 8:broker_epoch",
                                               "broker:broker i64:broker_epoch ."},
                                   .response = {"4:error ? 4:remaining", "i16:error count:0 ."}},
    [KAFKA_OFFSET_COMMIT] = {.id = {8, 8, true},
                             .request = {KEYED OFFSETS, MEMBER "null " COMMITS},
                             .response = {ANSWER, ERRORS}},
    [KAFKA_OFFSET_FETCH] =
        {.id = {9, 7, true},
         .request = {KEYED " set:topics set:partitions", "name:hash set:partitions i8:1 ."},
         .response = {ANSWER OFFSETS, THROTTLE
                      "[topics index:partition i64:offset i32:-1 string: i16:0 . ] i16:error ."}},
    [KAFKA_FIND_COORDINATOR] =
        {.id = {10, 3, true},
         .request = {KEYED " 4:type", "name:hash i8:type ."},
         .response = {ANSWER " ? 4:broker",
                      THROTTLE "i16:error null broker:broker host:broker i32:9092 ."}},
    [KAFKA_JOIN_GROUP] =
        {.id = {11, 7, true},
         .request = {KEYED SUBSCRIPTION,
                     "name:hash i32:session i32:rebalance member:id instance:instance "
                     "string:consumer count:1 assignor:assignor" SUBSCRIBES " . ."},
         .response = {ANSWER " ? 4:generation 4:leads 8:leader_id ( 8:member" SUBSCRIPTION " )",
                      THROTTLE
                      "i16:error i32:generation string:consumer assignor:assignor leader:leads "
                      "member:id [rows member:member instance:instance" SUBSCRIBES " . ] ."}},
    [KAFKA_HEARTBEAT] = {.id = {12, 4, true},
                         .request = {KEYED " 8:instance", MEMBER "instance:instance ."},
                         .response = {ANSWER, THROTTLE "i16:error ."}},
    [KAFKA_LEAVE_GROUP] = {.id = {13, 4, true},
                           .request = {KEYED, "name:hash count:1 member:id null . ."},
                           .response = {ANSWER, THROTTLE "i16:error count:0 ."}},
    [KAFKA_SYNC_GROUP] = {.id = {14, 5, true},
                          .request = {KEYED " ( 8:member set:topics set:assigned )",
                                      MEMBER "null string:consumer null [rows member:member" ASSIGNS
                                             " . ] ."},
                          .response = {ANSWER " ? set:topics set:assigned 4:outdated",
                                       THROTTLE "i16:error string:consumer null" ASSIGNS " ."}},
    [KAFKA_API_VERSIONS] = {.id = {18, 2, false},
                            .request = {"4:number 4:serial", ""},
                            .response = {"4:number", "i16:0 count:0 i32:0"}},
    [KAFKA_CREATE_TOPICS] =
        {.id = {19, 5, true},
         .request = {"4:topic",
                     "count:1 own_topic:topic i32:-1 i16:-1 count:0 count:0 . i32:30000 i8:0 ."},
         .response = {"4:error",
                      THROTTLE "count:1 own_topic:topic i16:error null i32:-1 i16:-1 count:0 . ."}},
    [KAFKA_INIT_PRODUCER_ID] = {.id = {22, 3, true},
                                .request = {KEYED " 4:timeout",
                                            "name:hash i32:timeout i64:id i16:epoch ."},
                                .response = {PRODUCER, THROTTLE
                                             "i16:error i64:producer i16:producer_epoch ."}},
    [KAFKA_OFFSET_FOR_LEADER_EPOCH] =
        {.id = {23, 3, false},
         .request = {"4:number 4:replica ( 4:partition 4:current 4:epoch )",
                     "broker:replica [topics index:partition i32:current i32:epoch ]"},
         .response = {"4:number ( 4:partition 4:error 4:epoch 8:end )",
                      THROTTLE "[topics i16:error index:partition i32:epoch i64:end ]"}},
    [KAFKA_ADD_PARTITIONS_TO_TXN] = {.id = {24, 1, false},
                                     .request = {KEYED " 4:verify ( 4:partition )",
                                                 TRANSACTION "[topics index:partition ]"},
                                     .response = {PRODUCER, ERRORS}},
    [KAFKA_ADD_OFFSETS_TO_TXN] = {.id = {25, 1, false},
                                  .request = {KEYED " 4:group", TRANSACTION "name:group"},
                                  .response = {PRODUCER, THROTTLE "i16:error"}},
    [KAFKA_END_TXN] = {.id = {26, 1, false},
                       .request = {KEYED " 4:commit 4:version", TRANSACTION "i8:commit"},
                       .response = {PRODUCER, THROTTLE "i16:error"}},
    [KAFKA_WRITE_TXN_MARKERS] =
        {.id = {27, 0, false},
         .request = {PRODUCE " 4:partition batch:marker",
                     "count:1 i64:producer i16:producer_epoch i8:first_value count:1 "
                     "topic:partition count:1 index:partition i32:sequence"},
         .left_out = "Wireshark 4.0 expects a throttle time that Kafka does not send"},
    [KAFKA_TXN_OFFSET_COMMIT] =
        {.id = {28, 3, true},
         .request = {KEYED " 4:txn_number 8:txn_key 4:txn_hash 8:producer 4:producer_epoch" OFFSETS,
                     "name:txn_hash name:hash i64:producer i16:producer_epoch i32:epoch member:id "
                     "null " COMMITS},
         .response = {ANSWER, ERRORS}},
    [KAFKA_ELECT_LEADERS] = {.id = {43, 2, true},
                             .request = {"4:broker 4:election",
                                         "election:election count:-1 i32:60000 ."},
                             .response = {"4:error", THROTTLE "i16:error count:0 ."}},
    [KAFKA_ALTER_PARTITION_REASSIGNMENTS] = {.left_out =
                                                 "Wireshark 4.0 misreads its compact arrays"},
    [KAFKA_CONSUMER_GROUP_HEARTBEAT] = {UNKNOWN},
    [KAFKA_BROKER_REGISTRATION] = {UNKNOWN},
    [KAFKA_BROKER_HEARTBEAT] = {UNKNOWN},
    [KAFKA_ALTER_PARTITION] = {UNKNOWN},
    [KAFKA_FETCH_SNAPSHOT] = {UNKNOWN},
    [KAFKA_ALLOCATE_PRODUCER_IDS] = {UNKNOWN},
    [KAFKA_VOTE] = {UNKNOWN},
    [KAFKA_BEGIN_QUORUM_EPOCH] = {UNKNOWN},
    [KAFKA_END_QUORUM_EPOCH] = {UNKNOWN},
};
