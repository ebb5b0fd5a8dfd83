#include "nodes/kafka/apps/load.h"
#include "nodes/kafka/checks/checks.h"

#define TICK_NS SIM_MS /* Interval at which records are sent, several at a time if needed. */
#define PUBLISH_NS SIM_S

enum timer { TIMER_TICK, TIMER_PUBLISH, TIMERS };

struct load {
    struct kafka_producer producer;
    uint32_t timers;
    uint64_t begun_ns;
    uint64_t sent; /* Since the last restart. */
    uint64_t rate; /* As configured since `paced_ns`, when `paced_due` records were due. */
    uint64_t most;
    uint64_t paced_ns;
    uint64_t paced_due;
    uint64_t acked;
    uint64_t failed;
    uint64_t opened_ns; /* Start of the transaction. */
    bool ends;          /* It was asked to end. */
};

static const struct sim_setting settings[KAFKA_LOAD_SETTINGS] = {
    KAFKA_PRODUCER_SETTINGS(0),
    [KAFKA_LOAD_THROUGHPUT] = KAFKA_NUMBER("throughput", 100, 0, "records a second"),
    [KAFKA_LOAD_VERSION] = KAFKA_VERSION_SETTING,
    [KAFKA_LOAD_RECORDS] = KAFKA_NUMBER("num.records", INT32_MAX, 0, "then it stops"),
    [KAFKA_LOAD_SIZE] = KAFKA_NUMBER("record.size", 100, 1, "bytes of the value of a record"),
    [KAFKA_LOAD_KEYS] =
        KAFKA_NUMBER("keys", 0, 0, "records have keys from 1 to this; 0: they have none"),
    [KAFKA_LOAD_DURATION] = KAFKA_NUMBER("transaction.duration.ms", 3000, 0,
                                         "a transaction ends after this, with a transactional.id"),
    [KAFKA_LOAD_ABORTS] =
        KAFKA_NUMBER("transaction.aborts", 0, 0, "one transaction of so many is aborted; 0: none"),
};

static const struct sim_fact facts[KAFKA_LOAD_FACTS] = {
    [KAFKA_LOAD_ACKED] = {.name = "acknowledged"}, [KAFKA_LOAD_FAILED] = {.name = "given_up"}};

static const char *const acked_fields[] = {"partition", "offset",    "epoch", "count",
                                           "acks",      "waited_ns", "first", NULL};
static const char *const failed_fields[] = {"partition", "count", "error", NULL};
static const char *const ended_fields[] = {"producer", "fate", NULL};
static const struct sim_tell_info tells[KAFKA_LOAD_TELLS] = {
    [KAFKA_TELL_ENDED] = {.name = "transaction", .fields = ended_fields, .quiet = true},
    [KAFKA_TELL_ACKED] = {.name = "acknowledged", .fields = acked_fields, .quiet = true},
    [KAFKA_TELL_FAILED] = {.name = "given_up", .fields = failed_fields}};

/* Begin a transaction, or end it when it is due. */
static void turn(struct load *load, struct sim_env *env, bool more)
{
    struct kafka_producer *p = &load->producer;
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (p->phase == KAFKA_PRODUCER_READY && more) {
        kafka_producer_begin(p);
        load->opened_ns = now_ns;
    } else if (p->phase == KAFKA_PRODUCER_OPEN &&
               (!more || now_ns - load->opened_ns >= kafka_ms(env, KAFKA_LOAD_DURATION))) {
        const uint64_t aborts = (uint64_t)sim_setting(env, KAFKA_LOAD_ABORTS);
        load->ends = true;
        kafka_producer_end(p, env, !aborts || sim_random_between(env, 1, aborts) > 1);
    }
}

static uint64_t due_by(const struct load *load, uint64_t now_ns)
{
    const uint64_t due = load->paced_due + sim_muldiv64(now_ns - load->paced_ns, load->rate, SIM_S);
    return due < load->most ? due : load->most;
}

/* Apply a changed throughput from now on. */
static void take_pace(struct load *load, struct sim_env *env)
{
    const uint64_t rate = (uint64_t)sim_setting(env, KAFKA_LOAD_THROUGHPUT);
    const uint64_t most = (uint64_t)sim_setting(env, KAFKA_LOAD_RECORDS);
    if (rate != load->rate || most != load->most) {
        load->paced_due = due_by(load, sim_monotonic_ns(env));
        load->paced_ns = sim_monotonic_ns(env);
        load->rate = rate;
        load->most = most;
    }
}

bool kafka_load_is_through(const void *state)
{
    const struct load *load = state;
    return (load->rate == 0 || load->sent >= load->most) && load->producer.buffered_bytes == 0;
}

static void tick(struct load *load, struct sim_env *env)
{
    const uint64_t keys = (uint64_t)sim_setting(env, KAFKA_LOAD_KEYS);
    const uint64_t due = due_by(load, sim_monotonic_ns(env));
    if (load->producer.transactor.active) {
        turn(load, env, load->sent < load->most);
    }
    while (load->sent < due) {
        const uint64_t number = load->begun_ns / SIM_US + load->sent;
        const uint64_t value = (uint64_t)sim_self(env) << KAFKA_VALUE_NODE_SHIFT | number;
        const uint64_t key = keys ? sim_random_between(env, 1, keys) : KAFKA_NO_KEY;
        if (!kafka_producer_send(&load->producer, env, key, value,
                                 (uint32_t)sim_setting(env, KAFKA_LOAD_SIZE))) {
            break; /* It waits, as Kafka's producer blocks. */
        }
        load->sent++;
    }
    if (load->rate > 0 &&
        (load->sent < load->most || load->producer.phase == KAFKA_PRODUCER_OPEN)) {
        sim_timer_set(env, load->timers + TIMER_TICK,
                      SIM_S / load->rate > TICK_NS ? SIM_S / load->rate : TICK_NS);
    }
}

static void take_reports(struct load *load, struct sim_env *env)
{
    struct kafka_report r;
    while (kafka_producer_report(&load->producer, env, &r)) {
        if (r.error) {
            load->failed += r.count;
            sim_tell(env, KAFKA_TELL_FAILED, (uint64_t[]){r.partition, r.count, (uint64_t)r.error},
                     3);
        } else {
            load->acked += r.count;
            sim_tell(env, KAFKA_TELL_ACKED,
                     (uint64_t[]){r.partition, (uint64_t)r.offset, (uint64_t)r.leader_epoch,
                                  r.count, (uint64_t)sim_setting(env, KAFKA_PRODUCER_ACKS),
                                  sim_monotonic_ns(env) - r.created_ns, sim_get64(r.values)},
                     7);
        }
    }
}

static void publish(const struct load *load, struct sim_env *env)
{
    sim_publish(env, KAFKA_LOAD_ACKED, (int64_t)load->acked);
    sim_publish(env, KAFKA_LOAD_FAILED, (int64_t)load->failed);
    sim_timer_set(env, load->timers + TIMER_PUBLISH, PUBLISH_NS);
}

static void tell_end(struct load *load, struct sim_env *env)
{
    const struct kafka_producer *p = &load->producer;
    if (load->ends && p->phase != KAFKA_PRODUCER_ENDS) {
        load->ends = false;
        const uint64_t fate = p->phase == KAFKA_PRODUCER_IS_FENCED ? 3 : p->commits ? 1 : 2;
        sim_tell(env, KAFKA_TELL_ENDED, (uint64_t[]){(uint64_t)p->id, fate}, 2);
    }
}

static void load_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct load *load = state;
    if (event->kind == SIM_EVENT_BOOT) {
        load->timers = sim_timers(env, TIMERS);
        load->begun_ns = sim_monotonic_ns(env);
        kafka_producer_boot(&load->producer, env, 0);
        take_pace(load, env);
        sim_tell(env, KAFKA_TELL_ENDED, (uint64_t[]){0, 3}, 2); /* From before the restart. */
        tick(load, env);
        publish(load, env);
    } else if (event->kind == SIM_EVENT_CONFIGURE) {
        take_pace(load, env);
        tick(load, env);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == load->timers + TIMER_TICK) {
        tick(load, env);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == load->timers + TIMER_PUBLISH) {
        publish(load, env);
    } else if (kafka_producer_event(&load->producer, env, event)) {
        take_reports(load, env);
    }
    tell_end(load, env);
}

static const char *const no_messages[] = {NULL};

const struct sim_node_kind kafka_producer_kind = {
    .name = "kafka_producer",
    .summary = "Writes records to a Kafka topic at a steady rate.",
    .state_bytes = sizeof(struct load),
    .event = load_event,
    .message_names = no_messages,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = KAFKA_LOAD_SETTINGS,
    .facts = facts,
    .fact_count = KAFKA_LOAD_FACTS,
    .streams = true,
    .configuration = &kafka_producer_configuration,
    .hears_closing = true,
    .tells = tells,
    .tell_count = KAFKA_LOAD_TELLS,
    .checks = kafka_producer_checks,
    .check_count = KAFKA_PRODUCER_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
};
