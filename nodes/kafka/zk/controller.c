/*     ControlledShutdown          broker 4 | broker epoch 8
 *     ControlledShutdownResponse  error 4 | partitions that it still leads 4 */
#include "nodes/kafka/zk/controller.h"

#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/metadata/ids.h"

#define FIRST_REBALANCE_NS (5 * SIM_S) /* After a failover. */

static kafka_set live_brokers(const struct kafka_image *image)
{
    kafka_set live = 0;
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        live |= image->brokers[i].epoch >= 0 && !image->brokers[i].fenced ? kafka_bit(i) : 0;
    }
    return live;
}

/* ---- Decisions ----------------------------------------------------------------------------- */

void kafka_zk_reconcile(struct kafka_controller *core, struct sim_env *env)
{
    const kafka_set live = live_brokers(&core->image);
    const kafka_set active = kafka_active_brokers(&core->image);
    for (uint32_t i = 0; i < core->image.partition_count; i++) {
        const struct kafka_partition_info *p = &core->image.partitions[i];
        const kafka_set staying = p->isr & active;
        /* A broker that is shutting down keeps the partitions that no other can lead. */
        if (staying || !(live & kafka_bit(p->leader))) {
            kafka_change_partition(core, env, i, staying ? staying : kafka_bit(p->leader), 0,
                                   KAFKA_ELECT_ANY);
        }
    }
}

/* Adopt the registrations that were read; returns the brokers that have died or started. */
static kafka_set update_brokers(struct kafka_zk_controller *c, struct sim_env *env)
{
    const bool sees_bounces = kafka_has_rule(c->core.rules, KAFKA_RULE_BROKER_EPOCH) &&
                              !sim_bug(env, KAFKA_M25_BOUNCED_BROKER_ABA);
    const kafka_set before = live_brokers(&c->core.image);
    for (int32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        const struct kafka_zk_registration *r = &c->store.brokers[i];
        struct kafka_broker_info *info = &c->core.image.brokers[i];
        const kafka_set was_live = before & kafka_bit(i);
        if (!r->czxid) {
            if (was_live) {
                sim_log(env, "broker %d has left ZooKeeper: its session has ended",
                        kafka_broker_id(env, (uint32_t)i));
            }
            info->fenced = true;
        } else if (!was_live || (sees_bounces && info->epoch != (int64_t)r->czxid)) {
            c->bounced |= was_live;
            *info = (struct kafka_broker_info){
                .epoch = (int64_t)r->czxid, .incarnation = r->incarnation, .rack = r->rack};
            kafka_create_topics_soon(&c->core, env);
        }
    }
    return (before ^ live_brokers(&c->core.image)) | c->bounced;
}

static void set_fenced(struct kafka_image *image, kafka_set brokers, bool fenced)
{
    for (; brokers; brokers &= brokers - 1) {
        image->brokers[__builtin_ctzll(brokers)].fenced = fenced;
    }
}

/* A leader that restarted while there was no controller may have lost the end of its log. Kafka
 * lets it continue its epoch. Here it gets a new one, because the checks identify a record by its
 * offset and epoch, and would otherwise miss the loss. */
static void renew_restarted_leaders(struct kafka_zk_controller *c)
{
    for (uint32_t i = 0; i < c->store.image.partition_count; i++) {
        struct kafka_partition_info *p = &c->core.image.partitions[i];
        if (p->leader >= 0 && p->leader_epoch == c->store.image.partitions[i].leader_epoch &&
            (uint64_t)c->core.image.brokers[p->leader].epoch > c->store.stats[i].mzxid) {
            p->leader_epoch++;
            p->partition_epoch++;
        }
    }
}

/* Restore the preferred leadership of the brokers that lack too large a share of theirs. */
static void rebalance(struct kafka_controller *core, struct sim_env *env)
{
    int64_t excess[KAFKA_BROKERS_MAX] = {0};
    for (uint32_t i = 0; i < core->image.partition_count; i++) {
        const struct kafka_partition_info *p = &core->image.partitions[i];
        excess[p->replicas[0]] +=
            100 * (p->leader != p->replicas[0]) - sim_setting(env, KAFKA_SET_IMBALANCE);
    }
    for (uint32_t i = 0; i < core->image.partition_count; i++) {
        const struct kafka_partition_info *p = &core->image.partitions[i];
        if (sim_setting(env, KAFKA_CONTROLLER_REBALANCE) && excess[p->replicas[0]] > 0 &&
            (p->isr & kafka_active_brokers(&core->image) & kafka_bit(p->replicas[0]))) {
            kafka_change_partition(core, env, i, p->isr, 0, KAFKA_ELECT_PREFERRED);
        }
    }
    sim_timer_set(env, core->timers + KAFKA_TIMER_REBALANCE,
                  (uint64_t)sim_setting(env, KAFKA_CONTROLLER_REBALANCE_INTERVAL) * SIM_S);
}

static void shut_down(struct kafka_controller *core, struct sim_env *env,
                      const struct sim_event *event)
{
    struct kafka_out out = KAFKA_OUT(8);
    struct node_in in = node_in(event->data, event->size_bytes);
    const uint32_t broker = (uint32_t)kafka_take32(&in);
    const bool current =
        broker < KAFKA_BROKERS_MAX && kafka_take64(&in) >= core->image.brokers[broker].epoch;
    int32_t remaining = 0;
    if (current) {
        core->image.brokers[broker].leaving = true;
        kafka_zk_reconcile(core, env);
    }
    for (uint32_t i = 0; i < core->image.partition_count; i++) {
        const struct kafka_partition_info *p = &core->image.partitions[i];
        remaining += p->leader == (int32_t)broker && p->replica_count > 1;
    }
    kafka_put32(&out, current ? KAFKA_NONE : KAFKA_STALE_BROKER_EPOCH);
    kafka_put32(&out, remaining);
    kafka_controller_answer(core, env, event->from, KAFKA_CONTROLLED_SHUTDOWN_RESPONSE, &out);
}

/* ---- The queue of events ------------------------------------------------------------------- */

static void enqueue(struct kafka_zk_controller *c, struct sim_env *env,
                    const struct sim_event *event)
{
    const uint64_t source = event->kind == SIM_EVENT_TIMER ? event->timer : event->from;
    zk_queue_push(&c->events, env, source << 32 | event->message_kind << 8 | event->kind,
                  (struct zk_bytes){event->data, event->size_bytes});
}

static struct sim_event event_of(const struct zk_item *item)
{
    return (struct sim_event){.kind = item->tag & 0xff,
                              .message_kind = (uint32_t)item->tag >> 8,
                              .from = (uint32_t)(item->tag >> 32),
                              .timer = (uint32_t)(item->tag >> 32),
                              .data = item->bytes.at,
                              .size_bytes = item->bytes.size};
}

static bool is_request(const struct sim_event *event, uint32_t message)
{
    return event->kind == SIM_EVENT_MESSAGE && event->message_kind == message;
}

static void handle_current(struct kafka_zk_controller *c, struct sim_env *env)
{
    const struct sim_event event = event_of(c->current);
    const uint64_t rules = c->core.rules;
    if (is_request(&event, KAFKA_CONTROLLED_SHUTDOWN)) {
        shut_down(&c->core, env, &event);
        return;
    }
    if (event.kind == SIM_EVENT_TIMER && event.timer == c->core.timers + KAFKA_TIMER_REBALANCE) {
        rebalance(&c->core, env);
        return;
    }
    if (is_request(&event, KAFKA_ALTER_PARTITION)) {
        c->core.rules |= UINT64_C(1) << KAFKA_RULE_SHRINK_KEEPS_EPOCH;
    }
    kafka_controller_handle(&c->core, env, &event);
    c->core.rules = rules;
}

/* ---- Stages -------------------------------------------------------------------------------- */

static void release_answers(struct kafka_zk_controller *c, struct sim_env *env, bool send)
{
    for (uint32_t i = 0; i < c->core.deferred_count; i++) {
        const struct kafka_deferred *d = &c->core.deferred[i];
        if (send) {
            kafka_zk_send(&c->publisher, env, d->node, d->message,
                          (struct zk_bytes){d->bytes, d->size_bytes});
        }
        sim_release(env, d->bytes);
    }
    c->core.deferred_count = 0;
}

/* Leaders may have changed ISRs, so elections start from the znodes and not from the cache. */
static void read_partitions(struct kafka_zk_controller *c, struct sim_env *env, kafka_set brokers)
{
    kafka_zk_read_partitions(&c->store, env,
                             sim_bug(env, KAFKA_M39Z_ELECTS_FROM_CACHED_ISR) ? 0 : brokers);
    c->stage = KAFKA_ZK_READING_PARTITIONS;
}

/* The brokers whose partitions an event may elect leaders for. */
static kafka_set electorate(const struct kafka_zk_controller *c, const struct sim_env *env,
                            const struct sim_event *event)
{
    if (is_request(event, KAFKA_CONTROLLED_SHUTDOWN)) {
        return kafka_bit((int32_t)((event->from - sim_group_member(env, 0)) % KAFKA_BROKERS_MAX));
    }
    return is_request(event, KAFKA_ELECT_LEADERS) ? live_brokers(&c->core.image) : 0;
}

/* False if there is nothing to do. */
static bool begin_next(struct kafka_zk_controller *c, struct sim_env *env)
{
    if (c->store.brokers_changed) {
        kafka_zk_read_brokers(&c->store, env);
        c->stage = KAFKA_ZK_READING_BROKERS;
    } else if (c->store.isrs_changed) {
        kafka_zk_read_isr_changes(&c->store, env);
        c->stage = KAFKA_ZK_READING_PARTITIONS;
    } else if (c->events.head) {
        c->current = zk_queue_pop(&c->events);
        const struct sim_event event = event_of(c->current);
        read_partitions(c, env, electorate(c, env, &event));
    }
    return c->stage != KAFKA_ZK_IDLE;
}

static void finish_loading(struct kafka_zk_controller *c, struct sim_env *env)
{
    const kafka_set live = update_brokers(c, env);
    sim_tell(env, KAFKA_TELL_CONTROLLER_READY, (uint64_t[]){(uint64_t)c->store.epoch}, 1);
    sim_timer_set(env, c->core.timers + KAFKA_TIMER_REBALANCE, FIRST_REBALANCE_NS);
    enqueue(c, env, &(struct sim_event){.kind = SIM_EVENT_CONFIGURE});
    read_partitions(c, env, ~live);
}

static void decide_and_write(struct kafka_zk_controller *c, struct sim_env *env)
{
    release_answers(c, env, false);
    kafka_zk_copy_topics(&c->core.image, env, &c->store.image);
    if (c->bounced) { /* A bounce is a death followed by a start (KIP-380). */
        set_fenced(&c->core.image, c->bounced, true);
        kafka_zk_reconcile(&c->core, env);
        set_fenced(&c->core.image, c->bounced, false);
    }
    if (c->current) {
        handle_current(c, env);
    }
    kafka_zk_reconcile(&c->core, env);
    renew_restarted_leaders(c);
    kafka_zk_store_write(&c->store, env, &c->core.image);
    c->stage = KAFKA_ZK_WRITING;
}

static void end_current(struct kafka_zk_controller *c, struct sim_env *env, bool answer)
{
    release_answers(c, env, answer);
    sim_release(env, c->current);
    c->current = NULL;
    c->bounced = 0;
}

static void advance(struct kafka_zk_controller *c, struct sim_env *env)
{
    while (c->stage != KAFKA_ZK_INACTIVE && c->store.pending == 0 && !c->store.deposed) {
        if (c->stage == KAFKA_ZK_LOADING) {
            finish_loading(c, env);
        } else if (c->stage == KAFKA_ZK_READING_BROKERS) {
            read_partitions(c, env, update_brokers(c, env));
        } else if (c->stage == KAFKA_ZK_READING_PARTITIONS || c->store.conflict) {
            decide_and_write(c, env);
        } else if (c->stage == KAFKA_ZK_WRITING) {
            kafka_zk_publish(&c->publisher, env, &c->store, live_brokers(&c->core.image));
            end_current(c, env, true);
            c->stage = KAFKA_ZK_IDLE;
        } else if (!begin_next(c, env)) {
            return;
        }
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

void kafka_zk_controller_boot(struct kafka_zk_controller *c, struct sim_env *env)
{
    c->core.in_zookeeper = true;
    c->core.timers = sim_timers(env, KAFKA_CONTROLLER_TIMERS);
    /* In every release this controller raises the leader epoch when it shrinks an ISR itself. */
    c->core.rules = kafka_rules(sim_setting(env, KAFKA_SET_VERSION)) &
                    ~(UINT64_C(1) << KAFKA_RULE_SHRINK_KEEPS_EPOCH);
    c->publisher.roles_first = sim_bug(env, KAFKA_M37Z_LAI_BEFORE_UMR);
    kafka_zk_publisher_boot(&c->publisher, env);
}

void kafka_zk_controller_reset(struct kafka_zk_controller *c, struct sim_env *env,
                               struct zk_client *client, int32_t epoch)
{
    end_current(c, env, false);
    zk_queue_clear(&c->events, env);
    kafka_image_release(&c->core.image, env);
    kafka_zk_publisher_reset(&c->publisher, env);
    kafka_zk_store_reset(&c->store, env, client, epoch);
    c->store.unfenced = !kafka_has_rule(c->core.rules, KAFKA_RULE_FENCED_ZK_WRITES) ||
                        sim_bug(env, KAFKA_M22_ZK_UNFENCED_CONTROLLER_WRITE);
    c->store.unconditional = sim_bug(env, KAFKA_M39Z_ELECTS_FROM_CACHED_ISR);
    c->core.active = epoch > 0;
    c->stage = c->core.active ? KAFKA_ZK_LOADING : KAFKA_ZK_INACTIVE;
    if (c->core.active) {
        kafka_zk_read_brokers(&c->store, env);
        kafka_zk_read_topics(&c->store, env);
    }
}

void kafka_zk_controller_news(struct kafka_zk_controller *c, struct sim_env *env,
                              const struct zk_news *news)
{
    if (c->stage == KAFKA_ZK_LOADING && news->retried &&
        sim_bug(env, KAFKA_M38Z_CONTROLLER_WITHOUT_CONTROLLER)) {
        c->stage = KAFKA_ZK_INACTIVE;
    }
    kafka_zk_store_news(&c->store, env, news);
    advance(c, env);
}

bool kafka_zk_controller_event(struct kafka_zk_controller *c, struct sim_env *env,
                               const struct sim_event *event)
{
    const bool needs_answer =
        is_request(event, KAFKA_ALTER_PARTITION) || is_request(event, KAFKA_CONTROLLED_SHUTDOWN);
    const bool own =
        needs_answer || is_request(event, KAFKA_CREATE_TOPICS) ||
        is_request(event, KAFKA_ELECT_LEADERS) ||
        is_request(event, KAFKA_ALTER_PARTITION_REASSIGNMENTS) ||
        (event->kind == SIM_EVENT_TIMER && event->timer - c->core.timers < KAFKA_CONTROLLER_TIMERS);
    if (c->core.active && (own || event->kind == SIM_EVENT_CONFIGURE)) {
        enqueue(c, env, event);
        advance(c, env);
    } else if (needs_answer) {
        uint8_t error[4];
        sim_put32(error, KAFKA_NOT_CONTROLLER);
        kafka_zk_send(&c->publisher, env, event->from, event->message_kind + 1,
                      (struct zk_bytes){error, sizeof error});
    }
    return own || kafka_zk_publisher_event(&c->publisher, env, event);
}
