#include "nodes/kafka/controller/controller.h"
#include "nodes/kafka/checks/quorum.h"
#include "nodes/kafka/common/jvm.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/zk/migration.h"
#include "sim/drawing.h"

static const char *const roles[] = {[KAFKA_UNATTACHED] = "unattached",
                                    [KAFKA_QUORUM_FOLLOWER] = "follower",
                                    [KAFKA_PROSPECTIVE] = "prospective",
                                    [KAFKA_CANDIDATE] = "candidate",
                                    [KAFKA_QUORUM_LEADER] = "leader",
                                    [KAFKA_RESIGNED] = "resigned",
                                    NULL};

static const char *const migration_phases[] = {"none", "dual_write", "finalized", NULL};

static const struct sim_fact facts[KAFKA_CONTROLLER_FACTS] = {
    [KAFKA_CONTROLLER_ROLE] = {.name = "role", .values = roles},
    [KAFKA_CONTROLLER_EPOCH] = {.name = "term"},
    [KAFKA_CONTROLLER_VOTERS] = {.name = "voters"},
    [KAFKA_CONTROLLER_BROKERS] = {.name = "active_brokers"},
    [KAFKA_CONTROLLER_MIGRATION] = {.name = "migration", .values = migration_phases},
    [KAFKA_CONTROLLER_OFFLINE] = {.name = "offline_partitions"},
    [KAFKA_CONTROLLER_UNDER_REPLICATED] = {.name = "under_replicated_partitions"},
    [KAFKA_CONTROLLER_UNDER_MIN_ISR] = {.name = "under_min_isr_partitions"}};

/* ---- Records and answers ------------------------------------------------------------------- */

static void apply_until(struct kafka_controller *c, struct sim_env *env, int64_t end)
{
    const struct kafka_metalog *log = &c->quorum.log;
    struct kafka_metalog_record record;
    if (c->applied < log->start.offset) {
        for (struct node_in in = kafka_snapshot_records(log, env);
             kafka_metalog_record_take(&in, &record);) {
            (void)kafka_image_apply(&c->image, env, record.offset, record.bytes, record.size_bytes);
        }
        c->applied = log->start.offset;
    }
    for (; c->applied < end; c->applied++) {
        record = kafka_metalog_read(log, env, c->applied);
        (void)kafka_image_apply(&c->image, env, record.offset, record.bytes, record.size_bytes);
    }
}

void kafka_controller_write(struct kafka_controller *c, struct sim_env *env,
                            const struct kafka_out *record)
{
    assert(!record->full);
    if (c->in_zookeeper) {
        (void)kafka_image_apply(&c->image, env, 0, record->bytes, record->size);
        return;
    }
    if (kafka_quorum_append(&c->quorum, env, record->bytes, record->size) >= 0) {
        apply_until(c, env, c->quorum.log.end);
    }
}

void kafka_controller_answer(struct kafka_controller *c, struct sim_env *env, uint32_t node,
                             uint32_t message, const struct kafka_out *out)
{
    assert(!out->full);
    if (!c->in_zookeeper && (c->quorum.hw >= c->quorum.log.end || !c->active)) {
        sim_send_as(env, node, &kafka_protocol, message, out->bytes, out->size);
        return;
    }
    if (!KAFKA_GROW(env, c->deferred, c->deferred_capacity, c->deferred_count)) {
        return;
    }
    uint8_t *bytes = kafka_message_copy(env, out->bytes, out->size).bytes;
    if (bytes) {
        c->deferred[c->deferred_count++] =
            (struct kafka_deferred){c->quorum.log.end, node, message, out->size, bytes};
    }
}

/* Send the answers whose records are committed; a controller that is no longer active drops all. */
static void settle_answers(struct kafka_controller *c, struct sim_env *env)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < c->deferred_count; i++) {
        const struct kafka_deferred *d = &c->deferred[i];
        if (c->active && d->offset > c->quorum.hw) {
            c->deferred[kept++] = *d;
            continue;
        }
        if (c->active) {
            sim_send_as(env, d->node, &kafka_protocol, d->message, d->bytes, d->size_bytes);
        }
        sim_release(env, d->bytes);
    }
    c->deferred_count = kept;
}

/* ---- The active controller ----------------------------------------------------------------- */

/* Else an imbalance schedules the next check for preferred leaders. */
static bool is_balancing_periodic(const struct kafka_controller *c)
{
    return c->in_zookeeper || kafka_has_rule(c->rules, KAFKA_RULE_PERIODIC_BALANCING);
}

static void balance_later(const struct kafka_controller *c, struct sim_env *env)
{
    sim_timer_set(env, c->timers + KAFKA_TIMER_REBALANCE,
                  (uint64_t)sim_setting(env, KAFKA_CONTROLLER_REBALANCE_INTERVAL) * SIM_S);
}

static void activate(struct kafka_controller *c, struct sim_env *env)
{
    c->active = true;
    c->balances = false;
    c->published = -1;
    apply_until(c, env, c->quorum.log.end);
    kafka_sessions_begin(c, env);
    kafka_configure_topics(c, env);
    sim_timer_set(
        env, c->timers + KAFKA_TIMER_SESSIONS,
        kafka_phase_of(env, KAFKA_TASK_ACTIVE, kafka_ms(env, KAFKA_CONTROLLER_SESSION) / 8));
    kafka_create_topics_soon(c, env);
    sim_timer_set(
        env, c->timers + KAFKA_TIMER_UNCLEAN,
        kafka_phase_of(env, KAFKA_TASKS, kafka_ms(env, KAFKA_CONTROLLER_UNCLEAN_INTERVAL)));
    if (is_balancing_periodic(c)) {
        balance_later(c, env);
    }
}

/* Discard the image, because it contains changes that may never be committed. */
static void deactivate(struct kafka_controller *c, struct sim_env *env)
{
    c->active = false;
    for (uint32_t i = 0; i < KAFKA_CONTROLLER_TIMERS; i++) {
        sim_timer_cancel(env, c->timers + i);
    }
    kafka_image_release(&c->image, env);
    c->applied = 0;
}

static void publish(struct kafka_controller *c, struct sim_env *env)
{
    uint32_t offline = 0;
    uint32_t refusing = 0;
    uint32_t lacking = 0;
    bool imbalanced = false;
    for (uint32_t i = 0; i < c->image.partition_count; i++) {
        const struct kafka_partition_info *p = &c->image.partitions[i];
        offline += p->leader < 0;
        imbalanced = imbalanced || p->leader != p->replicas[0];
        lacking += kafka_set_size(p->isr) < p->replica_count;
        refusing +=
            p->leader >= 0 && kafka_set_size(p->isr) < kafka_effective_min_isr(&c->image, p);
    }
    if (c->active && imbalanced && !c->balances && !is_balancing_periodic(c)) {
        c->balances = true;
        balance_later(c, env);
    }
    sim_publish(env, KAFKA_CONTROLLER_BROKERS, kafka_set_size(kafka_active_brokers(&c->image)));
    sim_publish(env, KAFKA_CONTROLLER_MIGRATION, c->image.migration);
    sim_publish(env, KAFKA_CONTROLLER_OFFLINE, offline);
    sim_publish(env, KAFKA_CONTROLLER_UNDER_MIN_ISR, refusing);
    sim_publish(env, KAFKA_CONTROLLER_UNDER_REPLICATED, lacking);
}

/* Common work after every event. */
static void settle(struct kafka_controller *c, struct sim_env *env)
{
    const bool leads = c->quorum.role == KAFKA_QUORUM_LEADER;
    sim_publish(env, KAFKA_CONTROLLER_ROLE, c->quorum.role);
    sim_publish(env, KAFKA_CONTROLLER_EPOCH, c->quorum.ballot.epoch);
    sim_publish(env, KAFKA_CONTROLLER_VOTERS, (int64_t)c->quorum.voters.places);
    if (leads && !c->active) {
        activate(c, env);
    } else if (!leads && c->active) {
        deactivate(c, env);
    }
    apply_until(c, env, c->active ? c->quorum.log.end : c->quorum.hw);
    if (c->migration) {
        kafka_migration_advance(c, env);
    }
    settle_answers(c, env);
    if (c->applied != c->published) {
        c->published = c->applied;
        publish(c, env);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void timer_fired(struct kafka_controller *c, struct sim_env *env, uint32_t timer)
{
    switch (timer) {
    case KAFKA_TIMER_SESSIONS:
        kafka_sessions_check(c, env);
        break;
    case KAFKA_TIMER_TOPICS:
        kafka_create_topics(c, env);
        break;
    case KAFKA_TIMER_UNCLEAN:
        kafka_elect_all(c, env, KAFKA_ELECT_UNCLEAN);
        sim_timer_set(env, c->timers + timer, kafka_ms(env, KAFKA_CONTROLLER_UNCLEAN_INTERVAL));
        break;
    case KAFKA_TIMER_REBALANCE:
        if (sim_setting(env, KAFKA_CONTROLLER_REBALANCE)) {
            kafka_elect_all(c, env, KAFKA_ELECT_PREFERRED);
        }
        if (is_balancing_periodic(c)) {
            balance_later(c, env);
        } else {
            c->balances = false;
            c->published = -1; /* Look for a remaining imbalance. */
        }
        break;
    default:
        break;
    }
}

static void answer_error(struct kafka_controller *c, struct sim_env *env,
                         const struct sim_event *event, enum kafka_error error)
{
    struct kafka_out out = KAFKA_OUT(4);
    kafka_put32(&out, error);
    kafka_controller_answer(c, env, event->from, event->message_kind + 1, &out);
}

/* Handle requests of brokers. Brokers that ask an inactive controller find the active one by their
 * fetches. */
static void broker_asks(struct kafka_controller *c, struct sim_env *env,
                        const struct sim_event *event)
{
    static kafka_controller_handler_fn *const take[KAFKA_MESSAGE_COUNT] = {
        [KAFKA_BROKER_REGISTRATION] = kafka_broker_registers,
        [KAFKA_BROKER_HEARTBEAT] = kafka_broker_beats,
        [KAFKA_ALTER_PARTITION] = kafka_partitions_altered,
        [KAFKA_ALLOCATE_PRODUCER_IDS] = kafka_allocate_ids,
    };
    const uint32_t message = event->message_kind;
    if (!c->active) {
        answer_error(c, env, event, KAFKA_NOT_CONTROLLER);
    } else if (take[message]) {
        take[message](c, env, event);
    } else if (message == KAFKA_CREATE_TOPICS) {
        kafka_topic_wanted(c, env, event);
        answer_error(c, env, event, KAFKA_NONE);
    } else if (message == KAFKA_ELECT_LEADERS || message == KAFKA_ALTER_PARTITION_REASSIGNMENTS) {
        kafka_operator_asks(c, env, event);
        answer_error(c, env, event, KAFKA_NONE);
    }
}

static void boot(struct kafka_controller *c, struct sim_env *env)
{
    c->node = sim_self(env);
    c->rules = kafka_rules(sim_setting(env, KAFKA_SET_VERSION));
    c->bugs = kafka_bugs(env, KAFKA_CONTROLLER_BUGS);
    const struct kafka_quorum_config config = {
        .election_ns = kafka_ms(env, KAFKA_CONTROLLER_ELECTION_TIMEOUT),
        .fetch_ns = kafka_ms(env, KAFKA_CONTROLLER_FETCH_TIMEOUT),
        .linger_ns = kafka_ms(env, KAFKA_CONTROLLER_LINGER),
        .request_ns = kafka_ms(env, KAFKA_CONTROLLER_REQUEST_TIMEOUT),
        .backoff_ns = kafka_ms(env, KAFKA_CONTROLLER_BACKOFF),
        .fetch_bytes = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_FETCH_BYTES),
        .snapshot_bytes = (uint64_t)sim_setting(env, KAFKA_CONTROLLER_SNAPSHOT_BYTES),
        .snapshot_ns = kafka_ms(env, KAFKA_CONTROLLER_SNAPSHOT_INTERVAL),
        .initial_voters = (uint32_t)sim_setting(env, KAFKA_CONTROLLER_INITIAL_VOTERS),
        .dynamic = sim_setting(env, KAFKA_CONTROLLER_KRAFT_VERSION) > 0,
        .campaigns_first = kafka_given_ns(env, KAFKA_TASK_ACTIVE) > 0,
        .rules = c->rules,
        .bugs = c->bugs};
    c->timers = sim_timers(env, KAFKA_CONTROLLER_TIMERS);
    kafka_image_init(&c->image);
    kafka_migration_boot(c, env);
    kafka_quorum_boot(&c->quorum, env, &config);
}

void kafka_controller_handle(struct kafka_controller *c, struct sim_env *env,
                             const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE && event->message_kind < KAFKA_MESSAGE_COUNT &&
        event->message_kind % 2 == 0) {
        broker_asks(c, env, event);
    } else if (event->kind == SIM_EVENT_TIMER && c->active) {
        timer_fired(c, env, event->timer - c->timers);
    } else if (event->kind == SIM_EVENT_CONFIGURE && c->active) {
        kafka_configure_topics(c, env);
    }
}

static void controller_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_controller *c = state;
    const enum kafka_jvm_phase phase = kafka_jvm_event(&c->runs, env, event);
    if (phase == KAFKA_JVM_LAUNCHES) {
        return;
    }
    if (phase == KAFKA_JVM_BOOTS) {
        boot(c, env);
    } else if (!(c->migration && kafka_migration_event(c, env, event)) &&
               !kafka_quorum_event(&c->quorum, env, event)) {
        kafka_controller_handle(c, env, event);
    }
    settle(c, env);
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const uint64_t end = (uint64_t)((const struct kafka_controller *)state)->quorum.log.end;
    out[0] = (struct sim_drawn_field){end ? "metadata offset" : NULL, 1, {end - 1}, 0};
}

const struct sim_node_kind kafka_controller_kind = {
    .name = "kafka_controller",
    .summary = "A KRaft controller for Kafka brokers. It also creates the topics.",
    .state_bytes = sizeof(struct kafka_controller),
    .event = controller_event,
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
    .objects = SIM_NO_OBJECTS,
    .settings = kafka_server_settings,
    .setting_count = KAFKA_SET_COUNT,
    .facts = facts,
    .fact_count = KAFKA_CONTROLLER_FACTS,
    .streams = true,
    .narrates = true,
    .logs = &kafka_metadata_logs,
    .configuration = &kafka_server_configuration,
    .hears_closing = true,
    .commands = kafka_quorum_commands,
    .command_summaries =
        (const char *const[]){"resign, and stop until a restart",
                              "as the leader, add the node in \"argument\" as a voter",
                              "as the leader, remove the voter in \"argument\""},
    .tells = kafka_quorum_tells,
    .tell_count = KAFKA_QUORUM_TELLS,
    .checks = &kafka_quorum_check,
    .check_count = 1,
    .bugs = kafka_controller_bugs,
    .bug_count = KAFKA_CONTROLLER_BUGS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, &zk_protocol, NULL},
    .replies = KAFKA_REPLIES("ConnectResponse", "ZnodeResponse", NULL),
    .hunting =
#include "nodes/kafka/controller/hunt.def"
};
