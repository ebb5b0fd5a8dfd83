/* The ledger of a cluster: what its clients sent, were told and read. At the end of a run it is
 * compared with the brokers' logs. Each anomaly is put on the account of a node, with the reason
 * why Kafka's documentation allows it, if there is one. The checks of clients.h report from these
 * accounts.
 *
 *     ledger.c           accounts, and the check as_documented, whose state the ledger is
 *     final_logs.c       the logs at the end, and where each batch is in them
 *     ledger_writes.c    lost, duplicated and reordered records; torn and hanging transactions
 *     ledger_reads.c     owners of partitions, skipped records, lag
 *     cleaner.c          what compaction has removed
 *     history.c          the clients' view, for the checker of logs in sim/consistency/logs
 *     clients.c          the checks of producers, consumers and processors */
#ifndef NODES_KAFKA_CHECKS_LEDGER_H
#define NODES_KAFKA_CHECKS_LEDGER_H

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/common/observation.h"
#include "sim/check/checker.h"

enum kafka_anomaly {
    KAFKA_LOST,
    KAFKA_DUPLICATED,
    KAFKA_REORDERED,
    KAFKA_TORN,
    KAFKA_HANGING,
    KAFKA_DIRTY_READ,
    KAFKA_SKIPPED,
    KAFKA_TWO_OWNERS,
    KAFKA_ANOMALIES
};

struct kafka_finding {
    uint64_t judged; /* Records or transactions that could have shown the anomaly, */
    uint64_t count;  /* and those that did. */
    uint32_t node;
    struct sim_moment moment; /* Of the example, at `node`; all zero: the end of the run. */
    const char *reason;       /* Such as ", as acks=1 allows"; NULL if any case has none. */
    char example[240];        /* The first case, or the first without a reason. */
    struct kafka_pair {       /* Ends the example with ": n1 BETWEEN n2 AFTER". */
        uint32_t first, second;
        const char *between, *after; /* NULL: the example names no nodes. */
    } pair;
};

/* Of a node. The figures of a consumer group are on the account of its first member. */
struct kafka_account {
    struct kafka_finding findings[KAFKA_ANOMALIES];
    uint64_t given_up, sent_lost, refused;
    uint64_t commits, aborts, aborted_records;
    uint64_t acked_batches, ack_sum_ns, ack_max_ns;
    bool timed_out;                 /* One of its requests may have arrived late. */
    uint64_t stopped_ns;            /* By a fatal error; 0: it runs. */
    bool version_1;                 /* KAFKA_TRAIT_VERSION_1 */
    uint64_t group;                 /* That of its consumer. */
    struct kafka_observation start; /* The first of its consumer; zeroed if there was none. */
    uint64_t start_ns;
    uint64_t rebalances, processed, done_again, lag, lag_stable, partition_lag_max, overtaken;
    uint64_t polled, delay_sum_us, missed;
    uint64_t joining_ns; /* Since when it has no assignment, plus 1; 0: it has one. */
    uint64_t join_max_ns, read_gap_ns, delay_max_ns;
};

struct kafka_seen_txn {
    enum kafka_seen_state state;
    uint8_t fates; /* A bit for the enum kafka_fate of each of its batches. */
};

/* Of a batch in a log. */
enum kafka_fate { KAFKA_FATE_UNKNOWN, KAFKA_FATE_OPEN, KAFKA_FATE_COMMITTED, KAFKA_FATE_ABORTED };

struct kafka_write {            /* A batch that a producer has sent. */
    struct kafka_seen_txn *txn; /* NULL: none. */
    struct kafka_write *next_acked;
    uint64_t number; /* Of its first record, among all that were sent. */
    uint64_t key;    /* A hash of what identifies the batch. */
    uint64_t sent_ns, acked_ns, acked_event;
    uint64_t waited_ns; /* From the send() of its first record to `sent_ns`, */
    uint64_t spread_ns; /* and to the send() of its last. */
    int64_t offset;     /* As the producer was told; -1. */
    int64_t found_at;   /* Of its first copy in the final log, or that was cleaned. */
    uint32_t partition, count, node, client;
    int32_t leader_epoch;    /* That acknowledged it, as the producer was told. */
    uint32_t next_in_bucket; /* Its row plus 1; 0: none. */
    uint16_t broker;         /* The place of the one that acknowledged it. */
    uint16_t traits;
    uint16_t copies; /* In the final log. */
    uint8_t fate;
    bool done;   /* The application was told of a success. */
    bool kept;   /* Some broker has it, though the partition has no leader. */
    bool queued; /* It waits in a socket or the request queue of a broker. */
    bool renumbered;
    bool deleted; /* By the retention of some broker, or wholly and rightly by compaction. */
    bool cleaned; /* The cleaner of some broker has removed records of it. */
};

struct kafka_read { /* Records of one batch that a poll has returned. */
    const struct kafka_write *write;
    struct kafka_stretch *stretch;
    int64_t offset;
    uint32_t index, count, node;
    bool early; /* The transaction was still open. */
};

struct kafka_stretch {          /* Offsets that one consumer has read without a jump. */
    struct kafka_stretch *next; /* Of the same partition. */
    uint32_t number;
    bool read_committed;
    int64_t begin, end;
};

struct kafka_share {          /* A partition as a group, or a consumer without one, reads it. */
    struct kafka_share *next; /* Of the same partition. */
    uint64_t group;
    uint32_t partition;
    uint32_t account; /* The node of the group's first member. */
    uint64_t owner;   /* A member; 0: none. */
    uint32_t owner_node;
    uint64_t owned_ns;       /* Since when. */
    int64_t committed;       /* Without a group: polled. -1: none. */
    int64_t first_processed; /* Or polled, if commits precede the work. -1: none. */
    bool added; /* The group was there before its first record, and starts at the latest offset. */
    uint64_t read_ns;   /* Of the last poll with records; 0: none. */
    uint64_t sent_ns;   /* Of the first batch that was sent since then; SIM_NEVER: none. */
    int64_t read_end;   /* Of all that was polled. */
    uint64_t lag;       /* At the end; SIM_UNMEASURED without a leader. */
    const char *reason; /* Why records may be skipped. */
};

struct kafka_succession { /* A new leader of a partition that was written to. */
    struct kafka_succession *next;
    int32_t epoch;
    int64_t end; /* Of its log. */
    uint32_t node;
    struct sim_moment moment;
};

struct kafka_final_log {   /* Of a partition. */
    int32_t leader_epoch;  /* The highest of any leader, */
    int32_t unclean_epoch; /* and of one that was elected uncleanly; 0: none. */
    uint32_t min_isr;      /* The lowest at an acknowledgement; 0: unknown. */
    bool written;
    bool cleaned;
    kafka_set skipped;     /* Replicas that retention has passed, so that they began a new log. */
    uint64_t skipped_ns;   /* When that last happened. */
    uint64_t forgotten_ns; /* One of them has led, and may not know the batches sent before this. */
    struct kafka_succession *successions;
    struct kafka_stretch *stretches;
    struct kafka_share *shares;
    /* At the end: */
    const struct kafka_replica *leader; /* NULL: none. */
    uint32_t node;                      /* The leader, else the broker with the newest log. */
    uint64_t begin, end;                /* Numbers of its batches on that disk. */
    int64_t start;                      /* Retention has deleted the records below. */
};

struct kafka_rows { /* A growing array whose elements keep their addresses. */
    uint8_t **chunks;
    uint32_t count, chunk_capacity;
};

struct kafka_ledger {
    struct sim_checker *checker; /* Of as_documented: it has the brokers, memory and a map. */
    struct kafka_rows accounts;  /* By node: pointers, or NULL. */
    struct kafka_rows logs;      /* By partition. */
    struct kafka_rows writes, txns, reads, stretches, shares;
    struct kafka_write *first_acked, *last_acked;
    /* A hash table of the writes: rows plus 1. */
    uint32_t *buckets;
    uint32_t bucket_count;
    uint64_t record_count;
    bool closed;
    const char *damage; /* Why committed records may be gone anywhere; NULL: they may not. */
};

/* The parts of the ledger's map. */
enum kafka_key {
    KAFKA_KEY_TXN,
    KAFKA_KEY_MARKER,
    KAFKA_KEY_ORDER,
    KAFKA_KEY_GROUP,
    KAFKA_KEY_SHARE,
    KAFKA_KEY_REMOVED,
    KAFKA_KEY_STRETCH,
    KAFKA_KEY_DONE,
    KAFKA_KEY_NEWEST,
    KAFKA_KEY_POLLED_AT,
    KAFKA_KEY_SEEN_ORDER,
    KAFKA_KEY_CLEANED,   /* By the number of a record: its key plus 1, */
    KAFKA_KEY_PRESENT,   /* and whether a final log has it. */
    KAFKA_KEY_FULL_SIZE, /* Of a cleaned batch. */
    KAFKA_KEY_LATEST     /* By key: its last offset in the final log, plus 1. */
};

static inline uint64_t kafka_recall(const struct kafka_ledger *l, enum kafka_key key, uint32_t a,
                                    uint64_t b)
{
    return sim_checker_get(l->checker, (uint64_t)key << 32 | a, b);
}

static inline void kafka_retain(struct kafka_ledger *l, enum kafka_key key, uint32_t a, uint64_t b,
                                uint64_t value)
{
    sim_checker_put(l->checker, (uint64_t)key << 32 | a, b, value);
}

static inline void kafka_raise(uint64_t *maximum, uint64_t value)
{
    *maximum = value > *maximum ? value : *maximum;
}

/* ---- ledger.c. Functions that return memory return NULL without any. ------------------------ */

/* Element `i`, which is added, zeroed, if the array is shorter. */
void *kafka_row(struct kafka_ledger *l, struct kafka_rows *rows, uint32_t i, size_t row_bytes);
struct kafka_account *kafka_account(struct kafka_ledger *l, uint32_t node);
struct kafka_final_log *kafka_final_log(struct kafka_ledger *l, uint32_t partition);
void kafka_judged(struct kafka_ledger *l, uint32_t node, enum kafka_anomaly anomaly,
                  uint64_t count);
/* Returns the finding if this case has become its example, else NULL. */
struct kafka_finding *kafka_found(struct kafka_ledger *l, uint32_t node, enum kafka_anomaly anomaly,
                                  uint64_t count, const char *reason, const char *format, ...)
    __attribute__((format(printf, 6, 7)));
/* For `finish` of a check of brokers or their clients: the ledger, with all findings. */
struct kafka_ledger *kafka_ledger_of(struct sim_checker *checker);
/* The findings of all nodes together. */
struct kafka_finding kafka_all_findings(struct kafka_ledger *l, enum kafka_anomaly anomaly);
/* Give a check its verdict from the findings of its own nodes, and return their count. */
uint64_t kafka_verdict(struct sim_checker *checker, enum kafka_anomaly anomaly);

/* ---- The other files ----------------------------------------------------------------------- */

void kafka_final_logs_read(struct kafka_ledger *l);
/* A batch of a final log, by its number. NULL if it is a marker, or no producer sent it. */
struct kafka_write *kafka_final_batch(struct kafka_ledger *l, uint32_t partition, uint64_t number,
                                      struct kafka_batch *batch);
/* The state of an internal partition at its current leader; NULL if none has loaded it. */
const struct kafka_journal *kafka_final_journal(struct kafka_ledger *l, uint32_t partition);

struct kafka_write *kafka_write_of(struct kafka_ledger *l, uint32_t partition, uint64_t first_value,
                                   uint64_t created_ns);
/* Was the batch acknowledged, and in the log until retention or compaction deleted it? */
bool kafka_write_is_deleted(const struct kafka_final_log *log, const struct kafka_write *w);
void kafka_writes_observed(struct kafka_ledger *l, uint32_t node,
                           const struct kafka_observation *o);
void kafka_writes_judge(struct kafka_ledger *l);
/* Why a batch may be duplicated, or overtaken by later ones; NULL: it may not. */
const char *kafka_duplicate_reason(struct kafka_ledger *l, const struct kafka_write *w);
const char *kafka_order_reason(struct kafka_ledger *l, const struct kafka_write *w);
/* Why a transaction of this node may be torn; NULL: it may not. */
const char *kafka_torn_reason(struct kafka_ledger *l, uint32_t node);
void kafka_reads_observed(struct kafka_ledger *l, uint32_t node, const struct kafka_observation *o);
void kafka_reads_judge(struct kafka_ledger *l);
void kafka_cleaning_observed(struct kafka_ledger *l, const struct kafka_observation *o);
/* Has any broker's cleaner removed this record of a batch? */
bool kafka_was_cleaned(const struct kafka_ledger *l, const struct kafka_write *w, uint32_t index);
uint64_t kafka_cleaned_below(struct kafka_ledger *l, uint32_t partition, int64_t end);
/* A final log has this copy of a batch with keys. */
void kafka_keys_found(struct kafka_ledger *l, const struct kafka_write *w,
                      const struct kafka_batch *batch);
/* The records of a cleaned batch that are neither in the final log nor obsolete. */
uint32_t kafka_records_missing(const struct kafka_ledger *l, const struct kafka_write *w);
/* Of one replica of all compacted topics; SIM_UNMEASURED if there are none. */
void kafka_cleaner_measure(struct kafka_ledger *l, uint64_t *written_bytes, uint64_t *kept_bytes);

#endif
