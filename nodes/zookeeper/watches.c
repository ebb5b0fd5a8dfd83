#include "nodes/zookeeper/watches.h"

static bool is_on(const struct zk_item *watch, const char *path)
{
    return strcmp((const char *)watch->bytes.at, path) == 0;
}

void zk_watch_add(struct zk_queue *watches, struct sim_env *env, uint32_t kind, const char *path)
{
    for (const struct zk_item *watch = watches->head; watch; watch = watch->next) {
        if (watch->tag == kind && is_on(watch, path)) {
            return;
        }
    }
    zk_queue_push(watches, env, kind,
                  (struct zk_bytes){(const uint8_t *)path, (uint32_t)strlen(path) + 1});
}

void zk_watch_after_read(struct zk_queue *watches, struct sim_env *env, const struct zk_op *read,
                         enum zk_error error)
{
    if (!(read->flags & ZK_WATCH)) {
        return;
    }
    if (error == ZK_OK) {
        const bool children = read->type == ZK_OP_GET_CHILDREN;
        zk_watch_add(watches, env, children ? ZK_WATCH_CHILDREN : ZK_WATCH_DATA, read->path);
    } else if (read->type == ZK_OP_EXISTS) {
        zk_watch_add(watches, env, ZK_WATCH_CREATION, read->path);
    }
}

bool zk_watch_fire(struct zk_queue *watches, struct sim_env *env, enum zk_change change,
                   const char *path)
{
    bool fired = false;
    for (struct zk_item **link = &watches->head; *link;) {
        struct zk_item *watch = *link;
        const bool concerned = change == ZK_NODE_DELETED || (change == ZK_NODE_CHILDREN_CHANGED) ==
                                                                (watch->tag == ZK_WATCH_CHILDREN);
        if (concerned && is_on(watch, path)) {
            fired = true;
            *link = watch->next;
            sim_release(env, watch);
        } else {
            watches->tail = watch;
            link = &watch->next;
        }
    }
    return fired;
}

enum zk_change zk_watch_missed(uint32_t kind, const struct zk_stat *stat, uint64_t zxid)
{
    if (kind == ZK_WATCH_CREATION) {
        return stat ? ZK_NODE_CREATED : ZK_UNCHANGED;
    }
    if (!stat) {
        return ZK_NODE_DELETED;
    }
    if (kind == ZK_WATCH_DATA) {
        return stat->mzxid > zxid ? ZK_NODE_DATA_CHANGED : ZK_UNCHANGED;
    }
    return stat->pzxid > zxid ? ZK_NODE_CHILDREN_CHANGED : ZK_UNCHANGED;
}
