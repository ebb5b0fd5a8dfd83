/* What an import concludes about the version of a cluster, and its controllers or ZooKeeper. */
#ifndef SCENARIOS_CLUSTER_CONTROL_PLANE_H
#define SCENARIOS_CLUSTER_CONTROL_PLANE_H

#include "cli/kafka/cluster/cluster.h"
#include "nodes/kafka/common/version.h"

struct control_plane {
    enum kafka_version version;
    uint32_t release; /* The real one, which may be newer. */
    bool zookeeper;
    uint32_t count;     /* Of controllers or ZooKeeper servers. */
    const char *voters; /* Their ids, between commas; NULL: unknown. */
    bool disables_elr;  /* Although the version has eligible leader replicas by default. */
    bool enables_elr;   /* Although it has not. */
};

struct survey;

/* Fill the survey's `plane`, and add to its assumptions; false after a message. `version` is the
 * value of --version, or NULL. */
bool control_plane_init(struct survey *s, const struct cluster *c, const char *version);

/* The release of Apache Kafka, as 100 * major + minor, in "3.5.1", "2.8-IV1", "4.x",
 * "kafka_2.13-3.9.0" or Confluent's "7.5.0"; 0 if the text names none. With `confluent`, or after
 * "cp-", numbers below 5 are Confluent's, too. */
uint32_t control_plane_release(const char *text, bool confluent);
/* Choose the newest profile of a mode that is not above the release; false if there is none. */
bool control_plane_choose(struct control_plane *plane, bool zookeeper, uint32_t release);

#endif
