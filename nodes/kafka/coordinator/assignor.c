#include "nodes/kafka/coordinator/assignor.h"

#define PACKAGE "org.apache.kafka.clients.consumer."

/* ---- Sets ---------------------------------------------------------------------------------- */

uint32_t kafka_partitions_count(struct kafka_partitions set)
{
    uint32_t count = 0;
    for (size_t i = 0; i < KAFKA_PARTITION_WORDS; i++) {
        count += set.words[i] ? (uint32_t)__builtin_popcountll(set.words[i]) : 0;
    }
    return count;
}

struct kafka_partitions kafka_partitions_union(struct kafka_partitions a, struct kafka_partitions b)
{
    for (size_t i = 0; i < KAFKA_PARTITION_WORDS; i++) {
        a.words[i] |= b.words[i];
    }
    return a;
}

struct kafka_partitions kafka_partitions_minus(struct kafka_partitions a, struct kafka_partitions b)
{
    for (size_t i = 0; i < KAFKA_PARTITION_WORDS; i++) {
        a.words[i] &= ~b.words[i];
    }
    return a;
}

struct kafka_partitions kafka_partitions_common(struct kafka_partitions a,
                                                struct kafka_partitions b)
{
    return kafka_partitions_minus(a, kafka_partitions_minus(a, b));
}

/* ---- The members of one topic -------------------------------------------------------------- */

static void assign_range(struct kafka_assignee *members, uint32_t count, uint32_t partitions)
{
    uint32_t next = 0;
    for (uint32_t m = 0; m < count; m++) {
        for (uint32_t n = partitions / count + (m < partitions % count); n > 0; n--) {
            kafka_partitions_add(&members[m].assigned, next++);
        }
    }
}

static struct kafka_assignee *owner_of(struct kafka_assignee *members, uint32_t count,
                                       uint32_t partition)
{
    struct kafka_assignee *owner = NULL;
    for (uint32_t m = 0; m < count; m++) {
        const struct kafka_subscription *s = &members[m].subscription;
        if (kafka_partitions_has(&s->owned, partition) &&
            (!owner || s->generation > owner->subscription.generation)) {
            owner = &members[m];
        }
    }
    return owner;
}

static struct kafka_assignee *least_loaded(struct kafka_assignee *members, uint32_t count)
{
    struct kafka_assignee *least = members;
    for (uint32_t m = 1; m < count; m++) {
        if (kafka_partitions_count(members[m].assigned) < kafka_partitions_count(least->assigned)) {
            least = &members[m];
        }
    }
    return least;
}

/* Owners keep partitions up to their quota. Returns those that an owner must revoke first. */
static struct kafka_partitions assign_sticky(struct kafka_assignee *members, uint32_t count,
                                             uint32_t partitions)
{
    const uint32_t quota = partitions / count;
    uint32_t spare = partitions % count; /* This many members get one more. */
    struct kafka_partitions kept = {{0}};
    struct kafka_partitions moved = {{0}};
    for (uint32_t p = 0; p < partitions; p++) {
        struct kafka_assignee *owner = owner_of(members, count, p);
        const uint32_t load = owner ? kafka_partitions_count(owner->assigned) : 0;
        if (owner && (load < quota || (load == quota && spare > 0))) {
            spare -= load == quota;
            kafka_partitions_add(&owner->assigned, p);
            kafka_partitions_add(&kept, p);
        } else if (owner && kafka_is_cooperative(&owner->subscription)) {
            kafka_partitions_add(&moved, p);
        }
    }
    for (uint32_t p = 0; p < partitions; p++) {
        if (!kafka_partitions_has(&kept, p)) {
            kafka_partitions_add(&least_loaded(members, count)->assigned, p);
        }
    }
    return moved;
}

static void assign_topic(enum kafka_assignor assignor, struct kafka_assignee *members,
                         uint32_t count)
{
    const uint32_t partitions = members->subscription.count;
    if (assignor == KAFKA_RANGE) {
        assign_range(members, count, partitions);
    } else if (assignor == KAFKA_ROUND_ROBIN) {
        for (uint32_t p = 0; p < partitions; p++) {
            kafka_partitions_add(&members[p % count].assigned, p);
        }
    } else {
        const struct kafka_partitions moved = assign_sticky(members, count, partitions);
        for (uint32_t m = 0; assignor == KAFKA_COOPERATIVE_STICKY && m < count; m++) {
            members[m].assigned = kafka_partitions_minus(members[m].assigned, moved);
        }
    }
}

/* ---- A group ------------------------------------------------------------------------------- */

static bool is_before(const struct kafka_assignee *a, const struct kafka_assignee *b)
{
    if (a->subscription.first != b->subscription.first) {
        return a->subscription.first < b->subscription.first;
    }
    if (a->subscription.instance != b->subscription.instance) {
        return a->subscription.instance > b->subscription.instance; /* Static members first. */
    }
    return a->id < b->id;
}

void kafka_run_assignor(enum kafka_assignor assignor, struct kafka_assignee *members,
                        uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct kafka_assignee member = {.id = members[i].id,
                                              .subscription = members[i].subscription};
        uint32_t at = i;
        for (; at > 0 && is_before(&member, &members[at - 1]); at--) {
            members[at] = members[at - 1];
        }
        members[at] = member;
    }
    for (uint32_t begin = 0, end = 0; begin < count; begin = end) {
        while (end < count &&
               members[end].subscription.first == members[begin].subscription.first) {
            end++;
        }
        assign_topic(assignor, members + begin, end - begin);
    }
}

enum kafka_assignor kafka_choose_assignor(const struct kafka_assignee *members, uint32_t count)
{
    enum kafka_assignor chosen = KAFKA_RANGE;
    int64_t most = -1;
    for (uint32_t assignor = 0; assignor < KAFKA_ASSIGNORS; assignor++) {
        int64_t votes = 0;
        for (uint32_t m = 0; m < count && votes >= 0; m++) {
            const struct kafka_subscription *s = &members[m].subscription;
            votes = s->supported >> assignor & 1 ? votes + (s->assignor == assignor) : -1;
        }
        if (votes > most) {
            most = votes;
            chosen = (enum kafka_assignor)assignor;
        }
    }
    return chosen;
}

/* ---- Names --------------------------------------------------------------------------------- */

static enum kafka_assignor find_assignor(const char *name, size_t length)
{
    static const char *const names[KAFKA_ASSIGNORS][2] = {
        [KAFKA_RANGE] = {"range", "RangeAssignor"},
        [KAFKA_ROUND_ROBIN] = {"roundrobin", "RoundRobinAssignor"},
        [KAFKA_STICKY] = {"sticky", "StickyAssignor"},
        [KAFKA_COOPERATIVE_STICKY] = {"cooperative-sticky", "CooperativeStickyAssignor"}};
    for (uint32_t i = 0; i < 2 * KAFKA_ASSIGNORS; i++) {
        const char *known = names[i / 2][i % 2];
        if (strlen(known) == length && strncmp(known, name, length) == 0) {
            return (enum kafka_assignor)(i / 2);
        }
    }
    return KAFKA_ASSIGNORS;
}

bool kafka_parse_strategy(struct kafka_subscription *s, const char *strategy)
{
    s->supported = 0;
    for (strategy = *strategy ? strategy : "range,cooperative-sticky"; *strategy;) {
        strategy += strncmp(strategy, PACKAGE, strlen(PACKAGE)) == 0 ? strlen(PACKAGE) : 0;
        const size_t length = strcspn(strategy, ", ");
        const enum kafka_assignor next = find_assignor(strategy, length);
        if (next == KAFKA_ASSIGNORS) {
            return false;
        }
        s->assignor = s->supported ? s->assignor : (uint32_t)next;
        s->supported |= 1u << next;
        strategy += length + strspn(strategy + length, ", ");
    }
    return true;
}
