#include "nodes/kafka/broker/replica.h"

static bool has_rule(const struct kafka_around *around, enum kafka_rule rule)
{
    return kafka_has_rule(~around->missing_rules, rule);
}

void kafka_replica_init(struct kafka_replica *r, uint32_t partition)
{
    *r = (struct kafka_replica){
        .partition = partition, .leader = -1, .leader_epoch = -1, .partition_epoch = -1};
}

void kafka_replica_delete(struct kafka_replica *r, struct sim_env *env)
{
    struct kafka_log log = r->log;
    kafka_log_restart_at(&log, env, 0);
    sim_release(env, r->followers);
    kafka_replica_init(r, r->partition);
    r->log = log;
}

static struct kafka_follower *follower_of(const struct kafka_replica *r, int32_t broker)
{
    return (uint32_t)broker < KAFKA_BROKERS_MAX && r->places[broker]
               ? &r->followers[r->places[broker] - 1]
               : NULL;
}

/* ---- Roles --------------------------------------------------------------------------------- */

/* A new leader's initial state of a follower: members of the ISR count as caught up, and have
 * replica.lag.time.max.ms to send a fetch. */
static void reset_follower(struct kafka_follower *f, bool was_leader, bool in_isr,
                           int64_t epoch_start, uint64_t now_ns)
{
    const uint64_t caught_up_ns = in_isr ? now_ns : 0;
    if (was_leader) {
        f->leader_leo = epoch_start;
        f->fetched_ns = f->caught_up_ns = caught_up_ns;
    } else {
        *f = (struct kafka_follower){.leo = -1,
                                     .leader_leo = -1,
                                     .caught_up_ns = caught_up_ns,
                                     .broker_epoch = KAFKA_EPOCH_UNSET};
    }
    f->last_epoch = KAFKA_EPOCH_UNSET;
}

/* A reassignment changes the places of the followers, and adds new ones. */
static void take_replicas(struct kafka_replica *r, const struct kafka_partition_info *info)
{
    if (r->followers) {
        struct kafka_follower followers[KAFKA_REPLICAS_MAX];
        for (uint32_t i = 0; i < info->replica_count; i++) {
            const struct kafka_follower *known = follower_of(r, info->replicas[i]);
            if (known) {
                followers[i] = *known;
            } else {
                reset_follower(&followers[i], false, false, 0, 0);
            }
        }
        memcpy(r->followers, followers, info->replica_count * sizeof *followers);
    }
    r->replica_count = info->replica_count;
    memcpy(r->replicas, info->replicas, sizeof r->replicas);
    memset(r->places, 0, sizeof r->places);
    for (uint32_t i = 0; i < r->replica_count; i++) {
        r->places[(uint8_t)r->replicas[i] % KAFKA_BROKERS_MAX] = (uint8_t)(i + 1);
    }
}

static void begin_epoch(struct kafka_replica *r, struct sim_env *env,
                        const struct kafka_around *around, const struct kafka_partition_info *info)
{
    /* If it has skipped an epoch, another broker may have led, and the followers may have
     * truncated. Their old offsets would then commit records that they no longer have. */
    const bool was_leader =
        r->role == KAFKA_LEADER && r->followers && info->leader_epoch == r->leader_epoch + 1;
    if (!r->followers) {
        r->followers = sim_alloc(env, KAFKA_REPLICAS_MAX * sizeof *r->followers);
    }
    r->epoch_start = r->log.leo;
    if (has_rule(around, KAFKA_RULE_EPOCH_AT_ELECTION)) {
        kafka_log_begin_epoch(&r->log, env, info->leader_epoch);
    }
    for (uint32_t i = 0; r->followers && i < info->replica_count; i++) {
        reset_follower(&r->followers[i], was_leader, info->isr & kafka_bit(info->replicas[i]),
                       r->epoch_start, around->now_ns);
    }
}

static void adopt(struct kafka_replica *r, const struct kafka_partition_info *info)
{
    /* An answer may have brought this state first, and the next proposal may be in flight. */
    if (info->partition_epoch != r->partition_epoch || info->leader_epoch != r->leader_epoch) {
        r->pending = KAFKA_ISR_COMMITTED;
        r->superseded = false;
    }
    r->leader = info->leader;
    r->leader_epoch = info->leader_epoch;
    r->partition_epoch = info->partition_epoch;
}

bool kafka_become_leader(struct kafka_replica *r, struct sim_env *env,
                         const struct kafka_around *around, const struct kafka_partition_info *info)
{
    if (info->partition_epoch < r->partition_epoch) {
        return false;
    }
    take_replicas(r, info);
    r->min_isr = kafka_min_isr(around, info);
    if (info->leader_epoch > r->leader_epoch) {
        begin_epoch(r, env, around, info);
    }
    adopt(r, info);
    r->role = KAFKA_LEADER;
    r->isr = info->isr;
    (void)kafka_advance_hw(r, around);
    return true;
}

bool kafka_become_follower(struct kafka_replica *r, struct sim_env *env,
                           const struct kafka_partition_info *info, bool *restart)
{
    if (info->partition_epoch < r->partition_epoch) {
        return false;
    }
    /* Also under the same leader: it may have missed epochs in between (KAFKA-7164). */
    *restart = info->leader_epoch > r->leader_epoch;
    adopt(r, info);
    r->role = KAFKA_FOLLOWER;
    r->isr = 0;
    sim_release(env, r->followers);
    r->followers = NULL;
    return true;
}

/* ---- In-sync replicas ---------------------------------------------------------------------- */

uint32_t kafka_min_isr(const struct kafka_around *around, const struct kafka_partition_info *info)
{
    return has_rule(around, KAFKA_RULE_STRICT_MIN_ISR)
               ? kafka_effective_min_isr(around->image, info)
               : around->image->topics[info->topic].min_isr;
}

kafka_set kafka_maximal_isr(const struct kafka_replica *r)
{
    return r->pending == KAFKA_ISR_EXPANDS ? r->isr | r->pending_isr : r->isr;
}

static bool is_caught_up(const struct kafka_replica *r, const struct kafka_around *around,
                         const struct kafka_follower *f)
{
    return f->leo == r->log.leo || around->now_ns - f->caught_up_ns <= around->lag_ns;
}

/* May the follower join the ISR, according to this broker's metadata? */
static bool is_eligible(const struct kafka_around *around, const struct kafka_follower *f,
                        int32_t broker)
{
    const struct kafka_broker_info *info = &around->image->brokers[broker];
    return info->epoch >= 0 && !info->fenced && !info->leaving &&
           (f->broker_epoch == -1 || f->broker_epoch == info->epoch);
}

/* The replicas that must have a record before it is committed. */
static kafka_set counted(const struct kafka_replica *r, uint64_t bugs)
{
    if (kafka_has_bug(bugs, KAFKA_M19_OPTIMISTIC_SHRINK) && r->pending == KAFKA_ISR_SHRINKS) {
        return r->pending_isr;
    }
    return kafka_has_bug(bugs, KAFKA_M18_HW_COMMITTED_ISR) ? r->isr : kafka_maximal_isr(r);
}

bool kafka_advance_hw(struct kafka_replica *r, const struct kafka_around *around)
{
    const kafka_set maximal = counted(r, around->bugs);
    int64_t hw = r->log.leo;
    if (r->role != KAFKA_LEADER) {
        return false;
    }
    for (uint32_t i = 0; i < r->replica_count; i++) {
        const struct kafka_follower *f = &r->followers[i];
        const int32_t broker = r->replicas[i];
        const int64_t leo = broker == around->self ? hw : f->leo;
        /* Wait for a follower that is about to join; otherwise it might never catch up. */
        if ((maximal & kafka_bit(broker)) ||
            (f->caught_up_ns > 0 && is_caught_up(r, around, f) && is_eligible(around, f, broker))) {
            hw = leo < hw ? leo : hw;
        }
    }
    /* UnifiedLog holds its lock during such a flush, and needs it to raise the high watermark. */
    hw = r->flushing && r->flushing_from < hw ? r->flushing_from : hw;
    if (hw <= r->log.hw ||
        (kafka_set_size(r->isr) < r->min_isr && has_rule(around, KAFKA_RULE_STRICT_MIN_ISR))) {
        return false;
    }
    r->log.hw = hw;
    return true;
}

enum kafka_error kafka_may_append(const struct kafka_replica *r, bool acks_all)
{
    if (r->role != KAFKA_LEADER) {
        return KAFKA_NOT_LEADER_OR_FOLLOWER;
    }
    return acks_all && kafka_set_size(r->isr) < r->min_isr ? KAFKA_NOT_ENOUGH_REPLICAS : KAFKA_NONE;
}

bool kafka_is_acked(const struct kafka_replica *r, int64_t required, enum kafka_error *error)
{
    *error = KAFKA_NONE;
    if (r->role != KAFKA_LEADER) {
        *error = KAFKA_NOT_LEADER_OR_FOLLOWER;
        return true;
    }
    if (r->log.hw < required) {
        return false;
    }
    if (kafka_set_size(kafka_maximal_isr(r)) < r->min_isr) {
        *error = KAFKA_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    }
    return true;
}

enum kafka_error kafka_latest_offset(const struct kafka_replica *r, bool client, int64_t *offset)
{
    *offset = client ? r->log.hw : r->log.leo;
    if (r->role != KAFKA_LEADER) {
        return KAFKA_NOT_LEADER_OR_FOLLOWER;
    }
    return client && r->epoch_start > r->log.hw ? KAFKA_OFFSET_NOT_AVAILABLE : KAFKA_NONE;
}

kafka_set kafka_shrink_isr(struct kafka_replica *r, const struct kafka_around *around)
{
    kafka_set late = 0;
    for (uint32_t i = 0; r->role == KAFKA_LEADER && !r->pending && i < r->replica_count; i++) {
        const kafka_set bit = kafka_bit(r->replicas[i]);
        if (r->replicas[i] != around->self && (r->isr & bit) &&
            !is_caught_up(r, around, &r->followers[i])) {
            late |= bit;
        }
    }
    if (late) {
        r->pending = KAFKA_ISR_SHRINKS;
        r->pending_isr = r->isr & ~late;
    }
    return late;
}

/* Propose to add a follower that has fetched, if it may join. */
static void kafka_expand_isr(struct kafka_replica *r, const struct kafka_around *around,
                             int32_t follower)
{
    const struct kafka_follower *f = follower_of(r, follower);
    /* A new leader's high watermark may be too low, so the follower must also reach the start of
     * the leader's epoch (KAFKA-7128). */
    if (!f || r->pending || (r->isr & kafka_bit(follower)) || f->leo < r->log.hw ||
        (f->leo < r->epoch_start && has_rule(around, KAFKA_RULE_JOIN_AT_EPOCH_START)) ||
        !is_eligible(around, f, follower)) {
        return;
    }
    r->pending = KAFKA_ISR_EXPANDS;
    r->joining_epoch = f->broker_epoch;
    r->pending_isr = r->isr | kafka_bit(follower);
}

void kafka_isr_committed(struct kafka_replica *r, const struct kafka_around *around, kafka_set isr,
                         int32_t partition_epoch)
{
    r->isr = isr;
    r->pending = KAFKA_ISR_COMMITTED;
    r->partition_epoch = partition_epoch;
    (void)kafka_advance_hw(r, around);
}

enum kafka_refused kafka_isr_refused(struct kafka_replica *r, int error)
{
    switch (error) {
    case KAFKA_INELIGIBLE_REPLICA:
    case KAFKA_OPERATION_NOT_ATTEMPTED:
        r->pending = KAFKA_ISR_COMMITTED;
        return KAFKA_REVERT;
    case KAFKA_UNKNOWN_TOPIC_OR_PARTITION:
    case KAFKA_UNKNOWN_TOPIC_ID:
    case KAFKA_FENCED_LEADER_EPOCH:
    case KAFKA_INVALID_UPDATE_VERSION:
    case KAFKA_INVALID_REQUEST:
    case KAFKA_NEW_LEADER_ELECTED:
        return KAFKA_WAIT;
    default:
        return KAFKA_RETRY;
    }
}

/* ---- Fetches ------------------------------------------------------------------------------- */

int kafka_check_epoch(const struct kafka_replica *r, const struct kafka_fetch *fetch)
{
    /* A deleted replica has no epoch to compare. */
    if (fetch->leader_epoch >= 0 && fetch->leader_epoch != r->leader_epoch &&
        r->role != KAFKA_NO_ROLE) {
        return fetch->leader_epoch < r->leader_epoch ? KAFKA_FENCED_LEADER_EPOCH
                                                     : KAFKA_UNKNOWN_LEADER_EPOCH;
    }
    if (r->role != KAFKA_LEADER &&
        !(r->role == KAFKA_FOLLOWER && fetch->any_replica && fetch->replica < 0)) {
        return KAFKA_NOT_LEADER_OR_FOLLOWER;
    }
    return KAFKA_NONE;
}

static inline void record_fetch(struct kafka_replica *r, const struct kafka_around *around,
                                const struct kafka_fetch *fetch, struct kafka_follower *f)
{
    const int64_t old = f->leo;
    if (fetch->offset >= r->log.leo) {
        f->caught_up_ns = around->now_ns;
    } else if (fetch->offset >= f->leader_leo && f->fetched_ns > f->caught_up_ns) {
        f->caught_up_ns = f->fetched_ns; /* It has all that existed at its previous fetch. */
    }
    f->leo = fetch->offset;
    f->leader_leo = r->log.leo > f->leader_leo ? r->log.leo : f->leader_leo;
    f->fetched_ns = around->now_ns;
    f->broker_epoch = fetch->broker_epoch;
    f->last_epoch = fetch->last_epoch;
    if (!(r->isr & kafka_bit(fetch->replica))) {
        kafka_expand_isr(r, around, fetch->replica);
    }
    if (f->leo != old) {
        (void)kafka_advance_hw(r, around);
    }
}

struct kafka_fetched kafka_fetch_check(struct kafka_replica *r, const struct kafka_around *around,
                                       const struct kafka_fetch *fetch)
{
    struct kafka_fetched result = {.error = kafka_check_epoch(r, fetch), .diverging = {-1, -1}};
    if (result.error) {
        return result;
    }
    struct kafka_follower *f = follower_of(r, fetch->replica);
    if (!f && fetch->replica >= 0) {
        result.error =
            fetch->leader_epoch >= 0 ? KAFKA_UNKNOWN_LEADER_EPOCH : KAFKA_NOT_LEADER_OR_FOLLOWER;
        return result;
    }
    if (fetch->last_epoch >= 0) {
        const struct kafka_epoch_end end =
            kafka_epochs_end_of(&r->log.epochs, fetch->last_epoch, r->log.leo);
        if (end.epoch < 0 || fetch->offset < r->log.start) {
            result.error = KAFKA_OFFSET_OUT_OF_RANGE;
            return result;
        }
        if (end.epoch < fetch->last_epoch || end.end < fetch->offset) {
            result.diverging = end;
            if (kafka_has_bug(around->bugs, KAFKA_M08_STATE_OF_DIVERGING) && f) {
                record_fetch(r, around, fetch, f);
                f->last_epoch = KAFKA_EPOCH_UNSET;
            } /* The state of a diverging follower stays unchanged. */
            return result;
        }
    }
    if (fetch->offset < r->log.start || fetch->offset > r->log.leo) {
        result.error = KAFKA_OFFSET_OUT_OF_RANGE;
    } else if (f) {
        if (fetch->broker_epoch != -1 &&
            fetch->broker_epoch < around->image->brokers[fetch->replica].epoch) {
            result.error = KAFKA_NOT_LEADER_OR_FOLLOWER; /* From before its restart (KIP-903). */
        } else if (!fetch->waited) {
            record_fetch(r, around, fetch, f);
        }
    }
    return result;
}

bool kafka_fetch_repeats(struct kafka_replica *r, const struct kafka_around *around,
                         int32_t follower, int64_t broker_epoch, int32_t last_epoch)
{
    struct kafka_follower *f = follower_of(r, follower);
    if (!f || f->leo != r->log.leo || f->last_epoch != last_epoch ||
        f->broker_epoch != broker_epoch ||
        (broker_epoch < around->image->brokers[follower].epoch && broker_epoch != -1) ||
        !(r->isr & kafka_bit(follower))) {
        return false;
    }
    f->caught_up_ns = f->fetched_ns = around->now_ns;
    return true;
}

int32_t kafka_read_replica(const struct kafka_replica *r, const struct kafka_around *around,
                           uint32_t rack, int64_t offset)
{
    const struct kafka_broker_info *brokers = around->image->brokers;
    const kafka_set allowed = has_rule(around, KAFKA_RULE_READ_REPLICA_IN_ISR)
                                  ? r->isr
                                  : kafka_active_brokers(around->image);
    int32_t best = -1;
    if (r->role != KAFKA_LEADER || brokers[around->self].rack == rack) {
        return -1;
    }
    for (uint32_t i = 0; i < r->replica_count; i++) {
        const int32_t broker = r->replicas[i];
        if (brokers[broker].rack == rack && (allowed & kafka_bit(broker)) &&
            r->followers[i].leo >= offset) {
            best = broker;
            offset = r->followers[i].leo + 1; /* Another one must be further ahead. */
        }
    }
    return best;
}

/* ---- Followers ----------------------------------------------------------------------------- */

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

int64_t kafka_truncation_offset(const struct kafka_log *log, struct kafka_epoch_end diverging)
{
    const struct kafka_epoch_end own = kafka_epochs_end_of(&log->epochs, diverging.epoch, log->leo);
    int64_t offset = least(own.end, log->leo);
    if (own.epoch < 0) {
        offset = least(diverging.end, log->leo);
    } else if (own.epoch == diverging.epoch) {
        offset = least(offset, diverging.end);
    } /* Else the leader finds the next difference in the next fetch. */
    return offset;
}
