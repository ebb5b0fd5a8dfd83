/* The tree of znodes: a deterministic state machine without a network or a clock. */
#ifndef NODES_ZOOKEEPER_TREE_H
#define NODES_ZOOKEEPER_TREE_H

#include "nodes/kv/table.h"
#include "nodes/zookeeper/watches.h"

struct zk_znode {
    char *path;
    bool exists; /* A deleted znode keeps its place, for the next one with its path. */
    uint32_t parent;
    uint32_t child_count;
    struct zk_stat stat;
    struct zk_bytes data;
};

struct zk_tree {
    struct zk_znode *znodes; /* Parents precede their children; the root is first. */
    uint32_t count;
    uint32_t capacity;
    struct kv_table places; /* 64-bit hash of a path, place in `znodes` */
};

struct zk_writer { /* The transaction that changes the tree, and the observer of its changes. */
    uint64_t zxid;
    uint64_t session;
    void (*changed_fn)(void *context, struct sim_env *env, enum zk_change change, const char *path);
    void *context;
};

struct zk_outcome {
    enum zk_error error;
    uint32_t failed_op;           /* After an error: the index of the operation. */
    const struct zk_znode *znode; /* Else that of the last operation; valid until a change. */
};

void zk_tree_init(struct zk_tree *tree, struct sim_env *env);

/* NULL if the znode does not exist. Valid until a change. */
const struct zk_znode *zk_tree_find(const struct zk_tree *tree, const char *path);
/* Write the name of each child as a text. As in ZooKeeper, the order has no meaning. */
void zk_tree_children(const struct zk_tree *tree, const struct zk_znode *parent,
                      struct zk_out *out);

/* Apply all the encoded operations, or none if one fails. */
struct zk_outcome zk_tree_write(struct zk_tree *tree, struct sim_env *env,
                                const struct zk_writer *writer, struct zk_bytes ops);
/* Delete the ephemeral znodes of the writer's session. */
void zk_tree_end_session(struct zk_tree *tree, struct sim_env *env, const struct zk_writer *writer);

void zk_tree_encode(const struct zk_tree *tree, struct zk_out *out);
/* Replace the contents of an initialised tree. */
void zk_tree_decode(struct zk_tree *tree, struct sim_env *env, struct node_in *in);

#endif
