/* The six guarantees of watches. Every watch covers all keys. What a watch delivers is judged at
 * once; what it has skipped only at the end, when all changes are known. */
#include <inttypes.h>

#include "nodes/server/etcd/etcd.h"

struct etcd_watch {
    struct etcd_watch *next; /* The newest first. */
    uint32_t node;
    uint64_t number; /* On its node, since the boot. */
    uint64_t serial;
    uint64_t from;
    uint64_t first; /* Revisions of its events; 0: none yet. */
    uint64_t last;
    uint64_t progress;
};

static uint64_t delivered_key(const struct etcd_watch *watch, uint64_t revision)
{
    return etcd_map(ETCD_DELIVERED, watch->serial << 32 | revision);
}

static void violate(struct etcd_checks *c, enum etcd_check check, const struct etcd_watch *watch,
                    struct sim_moment moment, uint64_t revision, const char *does,
                    const char *relation, uint64_t other)
{
    sim_checker_violate_at(c->checkers[check], watch->node, moment,
                           "a watch on %s %s revision %" PRIu64 " %s %" PRIu64,
                           sim_checker_name(c->checkers[check], watch->node), does, revision,
                           relation, other);
}

static void note_event(struct etcd_checks *c, struct etcd_watch *watch, const cJSON *row,
                       bool begins)
{
    const struct sim_moment now = {0};
    const uint64_t key = etcd_element(row, 0);
    const uint64_t revision = etcd_element(row, 1);
    if (watch->last > 0) {
        sim_checker_exercise(c->checkers[ETCD_WATCH_ORDERED]);
        sim_checker_exercise(c->checkers[ETCD_WATCH_UNIQUE]);
    }
    if (revision == watch->last) {
        sim_checker_exercise(c->checkers[ETCD_WATCH_ATOMIC]);
    }
    if (revision < watch->last) {
        violate(c, ETCD_WATCH_ORDERED, watch, now, revision, "delivers", "after revision",
                watch->last);
    }
    if (sim_checker_get(c->checkers[0], delivered_key(watch, revision), key)) {
        violate(c, ETCD_WATCH_UNIQUE, watch, now, revision, "repeats", "of key", key);
    } else if (begins && revision == watch->last) {
        violate(c, ETCD_WATCH_ATOMIC, watch, now, revision, "splits", "before key", key);
    } else if (revision < watch->from) {
        violate(c, ETCD_WATCH_RESUMABLE, watch, now, revision, "delivers", "but starts at",
                watch->from);
    } else if (revision <= watch->progress) {
        violate(c, ETCD_WATCH_BOOKMARKABLE, watch, now, revision, "delivers",
                "after it reported progress up to", watch->progress);
    }
    sim_checker_put(c->checkers[0], delivered_key(watch, revision), key, true);
    sim_checker_put(c->checkers[0], delivered_key(watch, revision), UINT64_MAX, true);
    watch->first = watch->first ? watch->first : revision;
    watch->last = revision > watch->last ? revision : watch->last;
    etcd_note_change(c, watch->node, key, revision, etcd_element(row, 2));
}

void etcd_note_watch(struct etcd_checks *c, uint32_t node, const cJSON *body)
{
    const uint64_t number = etcd_number(body, "watch");
    const uint64_t from = etcd_number(body, "from");
    struct etcd_watch *watch = number ? c->watches : NULL;
    if (number && from && (watch = sim_checker_alloc(c->checkers[0], sizeof *watch))) {
        *watch = (struct etcd_watch){c->watches, node, number,
                                     c->watches ? c->watches->serial + 1 : 0, from};
        c->watches = watch;
    }
    while (watch && (watch->node != node || watch->number != number)) {
        watch = watch->next;
    }
    if (!watch) {
        return;
    }
    const cJSON *events = body_field(body, "events");
    const cJSON *row;
    cJSON_ArrayForEach(row, events)
    {
        note_event(c, watch, row, row == events->child);
    }
    const uint64_t progress = etcd_number(body, "progress");
    if (progress) {
        sim_checker_exercise(c->checkers[ETCD_WATCH_BOOKMARKABLE]);
        watch->progress = progress > watch->progress ? progress : watch->progress;
    }
}

static void judge_delivery(struct etcd_checks *c, const struct etcd_watch *watch,
                           const struct etcd_change *change)
{
    const uint64_t revision = change->revision;
    const uint64_t where = delivered_key(watch, revision);
    sim_checker_exercise(
        c->checkers[revision <= watch->first ? ETCD_WATCH_RESUMABLE : ETCD_WATCH_RELIABLE]);
    if (sim_checker_get(c->checkers[0], where, change->key)) {
        return;
    }
    if (sim_checker_get(c->checkers[0], where, UINT64_MAX)) {
        violate(c, ETCD_WATCH_ATOMIC, watch, change->seen, revision, "delivers", "without key",
                change->key);
    } else if (revision > watch->last) {
        violate(c, ETCD_WATCH_BOOKMARKABLE, watch, change->seen, revision, "lacks",
                "but reported progress up to", watch->progress);
    } else if (revision < watch->first) {
        violate(c, ETCD_WATCH_RESUMABLE, watch, change->seen, revision, "lacks", "but starts at",
                watch->from);
    } else {
        violate(c, ETCD_WATCH_RELIABLE, watch, change->seen, revision, "skips", "of key",
                change->key);
    }
}

void etcd_finish_watches(struct etcd_checks *c)
{
    for (; c->watches; c->watches = c->watches->next) {
        const struct etcd_watch *watch = c->watches;
        const uint64_t end = watch->last > watch->progress ? watch->last : watch->progress;
        for (const struct etcd_change *change = c->changes; change; change = change->next) {
            if (change->revision >= watch->from && change->revision <= end) {
                judge_delivery(c, watch, change);
            }
        }
    }
}
