#include "nodes/zookeeper/tree.h"

#include <stdio.h>

#define SEQUENCE_DIGITS 10

static struct zk_znode *find(const struct zk_tree *tree, const char *path, size_t length)
{
    const uint64_t *row = kv_table_find(&tree->places, sim_hash_bytes(path, length));
    return row ? &tree->znodes[row[1]] : NULL;
}

const struct zk_znode *zk_tree_find(const struct zk_tree *tree, const char *path)
{
    const struct zk_znode *znode = find(tree, path, strlen(path));
    return znode && znode->exists ? znode : NULL;
}

static struct zk_znode *parent_of(const struct zk_tree *tree, const char *path)
{
    const char *slash = strrchr(path, '/');
    return find(tree, path, slash == path ? 1 : (size_t)(slash - path));
}

/* The place for a path, which is added if it is new. NULL without memory. */
static struct zk_znode *reserve(struct zk_tree *tree, struct sim_env *env, const char *path)
{
    const size_t length = strlen(path);
    struct zk_znode *znode = find(tree, path, length);
    if (znode || !node_grow(env, &tree->znodes, &tree->capacity, tree->count, sizeof *znode)) {
        return znode;
    }
    char *copy = sim_alloc(env, length + 1);
    uint64_t *row = copy ? kv_table_put(&tree->places, env, sim_hash_bytes(path, length)) : NULL;
    if (!row) {
        return NULL;
    }
    row[1] = tree->count;
    znode = &tree->znodes[tree->count++];
    znode->path = memcpy(copy, path, length);
    znode->parent = (uint32_t)(parent_of(tree, path) - tree->znodes);
    return znode;
}

void zk_tree_init(struct zk_tree *tree, struct sim_env *env)
{
    *tree = (struct zk_tree){.places.row_words = 2};
    struct zk_znode *root = reserve(tree, env, "/");
    if (root) {
        root->exists = true;
    }
}

static void zk_tree_release(struct zk_tree *tree, struct sim_env *env)
{
    for (uint32_t i = 0; i < tree->count; i++) {
        sim_release(env, tree->znodes[i].path);
        zk_free(env, tree->znodes[i].data);
    }
    sim_release(env, tree->znodes);
    kv_table_release(&tree->places, env);
}

void zk_tree_children(const struct zk_tree *tree, const struct zk_znode *parent, struct zk_out *out)
{
    const uint32_t place = (uint32_t)(parent - tree->znodes);
    for (uint32_t i = place + 1, left = parent->child_count; left > 0; i++) {
        if (tree->znodes[i].exists && tree->znodes[i].parent == place) {
            zk_put_text(out, strrchr(tree->znodes[i].path, '/') + 1);
            left--;
        }
    }
}

/* ---- Writes -------------------------------------------------------------------------------- */

/* A multi in progress. Its undo log also lists the changes to report if it succeeds. */
struct multi {
    struct zk_tree *tree;
    struct sim_env *env;
    const struct zk_writer *writer;
    struct undo {
        uint32_t place;
        enum zk_change change;
        struct zk_znode before;
    } * log;
    uint32_t count;
    uint32_t capacity;
};

static void will_change(struct multi *m, const struct zk_znode *znode, enum zk_change change)
{
    if (node_grow(m->env, &m->log, &m->capacity, m->count, sizeof *m->log)) {
        m->log[m->count++] = (struct undo){(uint32_t)(znode - m->tree->znodes), change, *znode};
    }
}

static void commit(struct multi *m)
{
    for (uint32_t i = 0; i < m->count; i++) {
        const struct undo *undo = &m->log[i];
        if (undo->change != ZK_NODE_CHILDREN_CHANGED) {
            zk_free(m->env, undo->before.data);
        }
        m->writer->changed_fn(m->writer->context, m->env, undo->change, undo->before.path);
    }
    sim_release(m->env, m->log);
}

static void roll_back(struct multi *m)
{
    while (m->count > 0) {
        const struct undo *undo = &m->log[--m->count];
        if (undo->change != ZK_NODE_CHILDREN_CHANGED) {
            zk_free(m->env, m->tree->znodes[undo->place].data);
        }
        m->tree->znodes[undo->place] = undo->before;
    }
    sim_release(m->env, m->log);
}

static void set_existence(struct multi *m, struct zk_znode *znode, bool exists)
{
    struct zk_znode *parent = &m->tree->znodes[znode->parent];
    will_change(m, znode, exists ? ZK_NODE_CREATED : ZK_NODE_DELETED);
    will_change(m, parent, ZK_NODE_CHILDREN_CHANGED);
    znode->exists = exists;
    znode->data = (struct zk_bytes){0};
    parent->child_count = exists ? parent->child_count + 1 : parent->child_count - 1;
    parent->stat.cversion += exists;
    parent->stat.pzxid = m->writer->zxid;
}

static enum zk_error create(struct multi *m, const struct zk_op *op, const struct zk_znode **result)
{
    const struct zk_znode *parent = parent_of(m->tree, op->path);
    const uint64_t zxid = m->writer->zxid;
    char numbered[ZK_PATH_BYTES];
    if (!parent || !parent->exists) {
        return ZK_NO_NODE;
    }
    if (parent->stat.owner) {
        return ZK_NO_CHILDREN_FOR_EPHEMERALS;
    }
    (void)snprintf(numbered, sizeof numbered, "%s%0*u", op->path, SEQUENCE_DIGITS,
                   (unsigned)parent->stat.cversion);
    struct zk_znode *znode =
        reserve(m->tree, m->env, op->flags & ZK_SEQUENTIAL ? numbered : op->path);
    if (!znode || znode->exists) {
        return ZK_NODE_EXISTS;
    }
    set_existence(m, znode, true);
    znode->data = zk_copy(m->env, op->data);
    znode->stat = (struct zk_stat){.czxid = zxid,
                                   .mzxid = zxid,
                                   .pzxid = zxid,
                                   .owner = op->flags & ZK_EPHEMERAL ? m->writer->session : 0};
    *result = znode;
    return ZK_OK;
}

static enum zk_error apply(struct multi *m, const struct zk_op *op, const struct zk_znode **result)
{
    const size_t length = strlen(op->path);
    if (op->type > ZK_OP_CHECK || op->path[0] != '/' || length < 2 ||
        length + SEQUENCE_DIGITS >= ZK_PATH_BYTES) {
        return ZK_BAD_ARGUMENTS;
    }
    if (op->type == ZK_OP_CREATE) {
        return create(m, op, result);
    }
    struct zk_znode *znode = find(m->tree, op->path, length);
    if (!znode || !znode->exists) {
        return ZK_NO_NODE;
    }
    if (op->version != ZK_ANY_VERSION && op->version != znode->stat.version) {
        return ZK_BAD_VERSION;
    }
    if (op->type == ZK_OP_DELETE) {
        if (znode->child_count > 0) {
            return ZK_NOT_EMPTY;
        }
        set_existence(m, znode, false);
    } else if (op->type == ZK_OP_SET_DATA) {
        will_change(m, znode, ZK_NODE_DATA_CHANGED);
        znode->data = zk_copy(m->env, op->data);
        znode->stat.mzxid = m->writer->zxid;
        znode->stat.version++;
    }
    *result = znode;
    return ZK_OK;
}

struct zk_outcome zk_tree_write(struct zk_tree *tree, struct sim_env *env,
                                const struct zk_writer *writer, struct zk_bytes ops)
{
    struct multi m = {.tree = tree, .env = env, .writer = writer};
    struct node_in in = zk_in(ops);
    const struct zk_znode *znode = NULL;
    for (uint32_t i = 0; zk_more(&in); i++) {
        const struct zk_op op = zk_take_op(&in);
        const enum zk_error error = apply(&m, &op, &znode);
        if (error != ZK_OK) {
            roll_back(&m);
            return (struct zk_outcome){.error = error, .failed_op = i};
        }
    }
    commit(&m);
    return (struct zk_outcome){.znode = znode};
}

void zk_tree_end_session(struct zk_tree *tree, struct sim_env *env, const struct zk_writer *writer)
{
    struct multi m = {.tree = tree, .env = env, .writer = writer};
    for (uint32_t i = 0; i < tree->count; i++) {
        if (tree->znodes[i].exists && tree->znodes[i].stat.owner == writer->session) {
            set_existence(&m, &tree->znodes[i], false);
        }
    }
    commit(&m);
}

/* ---- Snapshots: (path | stat | children 4 | data)... | empty path -------------------------- */

void zk_tree_encode(const struct zk_tree *tree, struct zk_out *out)
{
    for (uint32_t i = 0; i < tree->count; i++) {
        const struct zk_znode *znode = &tree->znodes[i];
        if (znode->exists) {
            zk_put_text(out, znode->path);
            zk_put_stat(out, &znode->stat);
            zk_put32(out, znode->child_count);
            zk_put_bytes(out, znode->data);
        }
    }
    zk_put_text(out, "");
}

void zk_tree_decode(struct zk_tree *tree, struct sim_env *env, struct node_in *in)
{
    zk_tree_release(tree, env);
    zk_tree_init(tree, env);
    for (const char *path = zk_take_text(in); *path; path = zk_take_text(in)) {
        struct zk_znode *znode = reserve(tree, env, path);
        if (!znode) {
            return;
        }
        znode->exists = true;
        znode->stat = zk_take_stat(in);
        znode->child_count = node_take32(in);
        znode->data = zk_copy(env, zk_take_bytes(in));
    }
}
