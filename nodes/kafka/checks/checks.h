/* Checks of Kafka's guarantees. They identify a record by its offset and the leader epoch that
 * wrote it: a log contains the record if its epochs assign that offset to the same epoch.
 *
 * Documented hazards are no bugs: a record that only its leader had may be lost. Such a loss is
 * reported with the reason that permits it. */
#ifndef NODES_KAFKA_CHECKS_CHECKS_H
#define NODES_KAFKA_CHECKS_CHECKS_H

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/checks/clients.h"
#include "sim/check/checker.h"

#define KAFKA_BROKER_CHECKS 14

extern const struct sim_check_kind kafka_broker_checks[KAFKA_BROKER_CHECKS];

/* ---- Logs as reported by their leaders ----------------------------------------------------- */

struct kafka_line { /* The log of a partition's last leader. */
    struct kafka_epoch *epochs;
    uint32_t count;
    uint32_t capacity;
    int32_t leader_epoch;  /* -1: there was none yet. */
    int64_t end;           /* When the epoch began. */
    uint32_t leader;       /* A node. */
    int32_t unclean_epoch; /* Of the last leader that was elected uncleanly; 0: none was. */
    int64_t unclean_end;   /* The shortest log that such a leader began with. */
};

struct kafka_lines { /* By partition. */
    struct kafka_line *list;
    uint32_t count;
    struct kafka_line heard; /* Of the broker that is reporting. */
};

/* True if `told` reports a newer leader of a partition than before. A broker with old metadata may
 * still begin to lead in an epoch that is over. */
bool kafka_lines_told(struct kafka_lines *lines, struct sim_checker *checker,
                      const struct sim_told *told);
/* The epoch that wrote `offset` in that log; -1 if the log does not, or may not, have the
 * record. */
int32_t kafka_line_at(const struct kafka_line *line, int64_t offset);

#endif
