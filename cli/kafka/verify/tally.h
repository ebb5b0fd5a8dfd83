/* The books of one run of real Kafka: kafka_run.c reads the nodes' lines, and figures.c counts.
 * Times are those of the run, partitions are numbered over all topics, and a value has its
 * producer's node and the time of its send(). */
#ifndef CLI_KAFKA_VERIFY_TALLY_H
#define CLI_KAFKA_VERIFY_TALLY_H

#include "cli/kafka/verify/verify.h"

struct verify_tally;

struct verify_tally *verify_tally_new(const struct verify *v, struct verify_run *run);
/* Complete the figures of the run, and release the tally. */
void verify_tally_finish(struct verify_tally *t);

/* Take a line that begins with "@ ", without those two bytes. False if it is no known event. */
bool verify_tally_event(struct verify_tally *t, uint64_t now_ns, uint32_t node, const char *line);
/* The node's process has ended. */
void verify_tally_down(struct verify_tally *t, uint64_t now_ns, uint32_t node);

#endif
