/* The watches of one session. A watch fires once. Client and server keep the same set, so that the
 * client can restore it on another server. The set is a queue of paths, tagged with their kinds. */
#ifndef NODES_ZOOKEEPER_WATCHES_H
#define NODES_ZOOKEEPER_WATCHES_H

#include "nodes/zookeeper/protocol.h"

enum zk_watch_kind { ZK_WATCH_CREATION, ZK_WATCH_DATA, ZK_WATCH_CHILDREN };

enum zk_change {
    ZK_UNCHANGED,
    ZK_NODE_CREATED,
    ZK_NODE_DELETED,
    ZK_NODE_DATA_CHANGED,
    ZK_NODE_CHILDREN_CHANGED,
};

void zk_watch_add(struct zk_queue *watches, struct sim_env *env, uint32_t kind, const char *path);
/* Add the watch that a read leaves, if any. Only exists() can watch a missing znode. */
void zk_watch_after_read(struct zk_queue *watches, struct sim_env *env, const struct zk_op *read,
                         enum zk_error error);
/* Remove the watches that a change fires; false if there are none. */
bool zk_watch_fire(struct zk_queue *watches, struct sim_env *env, enum zk_change change,
                   const char *path);
/* The change that a watch has missed since `zxid`. `stat` is NULL if the znode does not exist. */
enum zk_change zk_watch_missed(uint32_t kind, const struct zk_stat *stat, uint64_t zxid);

#endif
