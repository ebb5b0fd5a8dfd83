/* The kind `kafka_producer`, after kafka-producer-perf-test.sh. Each record is an operation in the
 * measures of the run, from the time at which the producer knows its topic. */
#include "sim/load.h"
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/checks/clients.h"
#include "nodes/kafka/common/observation.h"
#include "nodes/kafka/common/phases.h"
#include "sim/drawing.h"

#include <inttypes.h>
#include <stdio.h>

#define TICK_NS SIM_MS /* Records are sent at most this often, several at a time if needed. */
#define PUBLISH_NS SIM_S
/* The value of a record is its node, and in these bits the time at which it was sent, made unique.
 */
#define TIME_BITS 54
#define TIME_MASK ((UINT64_C(1) << TIME_BITS) - 1)

enum timer { TIMER_TICK, TIMER_PUBLISH, TIMER_TRANSACTION, TIMER_RESTART, TIMER_START, TIMERS };

struct load {
    struct kafka_producer producer;
    uint32_t timers;
    uint64_t asked;    /* Records that count as operations, since the last restart, */
    uint64_t begun;    /* those that no longer wait for the first metadata, */
    uint64_t sent;     /* and those that the producer has taken. */
    uint64_t stamp_ns; /* Of the last one. */
    uint64_t key;      /* Of the next one, if the producer has refused it; else 0. */
    uint64_t rate;     /* As configured since `paced_ns`, when `paced_due` records were due. */
    uint64_t most;
    uint64_t paced_ns;
    uint64_t paced_due;
    uint64_t send_ms;        /* As `phases` gives it, */
    uint64_t transaction_ns; /* and the end of the transaction that it names; 0: none. */
    uint64_t acked;
    uint64_t failed;
    bool blocked; /* For max.block.ms, without metadata. */
    bool transaction_due;
    bool fatal;        /* The producer's failure has been handled. */
    bool stopped;      /* No restart follows it, */
    uint64_t rejected; /* so send() has thrown for this many records. */
};

enum setting {
    PRODUCER = KAFKA_CLIENT_SETTING_COUNT,
    TOPIC = PRODUCER + KAFKA_PRODUCER_SETTING_COUNT,
    THROUGHPUT,
    RECORDS,
    SIZE,
    KEYS,
    DURATION,
    ABORTS,
    RESTART,
    CONNECTIONS,
    HOT_KEY = CONNECTIONS + KAFKA_CONNECTION_SETTING_COUNT + KAFKA_PRODUCER_MORE_COUNT,
};

static const struct sim_setting settings[] = {
    KAFKA_CLIENT_SETTINGS,
    KAFKA_PRODUCER_SETTINGS(PRODUCER),
    [TOPIC] = KAFKA_TOPIC_SETTING("topic", "the topics to write to, in turn"),
    [THROUGHPUT] = KAFKA_NUMBER("throughput", 100, 0, "records per second"),
    [RECORDS] =
        KAFKA_NUMBER("num.records", INT32_MAX, 0, "the producer stops after this many records"),
    [SIZE] = KAFKA_NUMBER("record.size", 100, 1, "size of a record's value, in bytes"),
    [KEYS] = KAFKA_NUMBER("keys", 0, 0, "records have keys from 1 to this number; 0: no keys"),
    [DURATION] = KAFKA_NUMBER("transaction.duration.ms", 3000, 0,
                              "with a transactional.id, the length of each transaction"),
    [ABORTS] =
        KAFKA_NUMBER("transaction.aborts", 0, 0, "abort one in this many transactions; 0: none"),
    [RESTART] = KAFKA_RESTART_SETTING(0),
    [CONNECTIONS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
    [HOT_KEY] =
        NODE_COUNT("hot.key.percent", 0, 0, 100, "this percentage of the records has the key 1"),
    NODE_TEXT("phases", KAFKA_PHASES_SUMMARY),
};

enum fact { FACT_ACKED, FACT_FAILED, FACTS };
static const struct sim_fact facts[FACTS] = {
    [FACT_ACKED] = {.name = "acknowledged"}, [FACT_FAILED] = {.name = "given_up"}};

enum tell { TELL_GIVEN_UP, TELL_FATAL, TELLS };
static const struct sim_tell_info tells[TELLS] = {
    [TELL_GIVEN_UP] = {.name = "given_up",
                       .fields = (const char *const[]){"partition", "count", "error", NULL}},
    [TELL_FATAL] = {.name = "fatal_error", .fields = (const char *const[]){"error", NULL}}};

static void describe_tell(uint32_t tell, const uint64_t *words, char *text, size_t size_bytes)
{
    if (tell == TELL_GIVEN_UP) {
        (void)snprintf(text, size_bytes,
                       "gives up on %" PRIu64 " record%s for partition %" PRIu64 ": %s", words[1],
                       words[1] == 1 ? "" : "s", words[0], kafka_error_name((int)words[2]));
    } else if (tell == TELL_FATAL) {
        (void)snprintf(text, size_bytes, "fails with %s", kafka_error_name((int)words[0]));
    }
}

/* ---- Sending ------------------------------------------------------------------------------- */

/* Rounded, so that a tick of any phase sends the record that is closest in time. */
static uint64_t due_by(const struct load *load, uint64_t now_ns)
{
    const uint64_t halves = sim_muldiv64(now_ns - load->paced_ns, 2 * load->rate, SIM_S);
    const uint64_t due = load->paced_due + (halves + 1) / 2;
    return due < load->most ? due : load->most;
}

/* Apply a changed throughput from now on. */
static void take_pace(struct load *load, struct sim_env *env)
{
    const uint64_t rate = (uint64_t)sim_setting(env, THROUGHPUT);
    const uint64_t most = (uint64_t)sim_setting(env, RECORDS);
    if (rate != load->rate || most != load->most) {
        load->paced_due = due_by(load, sim_monotonic_ns(env));
        load->paced_ns = sim_monotonic_ns(env);
        load->rate = rate;
        load->most = most;
    }
}

static void tick(struct load *load, struct sim_env *env, bool first)
{
    const uint64_t due = due_by(load, sim_monotonic_ns(env));
    if (due > load->asked) {
        /* Kafka's own timeouts are so long that they would make a failover look normal. */
        sim_load_begin(env, due - load->asked,
                       SIM_S + kafka_ms(env, PRODUCER + KAFKA_PRODUCER_LINGER));
        load->asked = due;
    }
    if (load->producer.lanes) {
        load->begun = load->asked;
    } else if (!load->blocked && sim_monotonic_ns(env) - load->paced_ns >
                                     kafka_ms(env, PRODUCER + KAFKA_PRODUCER_BLOCK)) {
        load->blocked = true;
        sim_log(env, "has no metadata after max.block.ms; Java's send() would fail now, but the "
                     "model's keeps waiting");
    }
    if (load->rate > 0 && load->begun < load->most) {
        uint64_t interval_ns = (SIM_S + load->rate - 1) / load->rate;
        interval_ns = interval_ns > TICK_NS ? interval_ns : TICK_NS;
        /* Each seed gives the ticks another phase. */
        sim_timer_set(env, load->timers + TIMER_TICK,
                      first && !load->send_ms ? interval_ns / 2 + kafka_phase(env, interval_ns)
                                              : interval_ns);
    }
}

/* With `phases`, the keys are those that Load.java of `kafka verify` sends. */
static uint64_t draw_key(const struct load *load, struct sim_env *env)
{
    const uint64_t hot = (uint64_t)sim_setting(env, HOT_KEY);
    const uint64_t keys = (uint64_t)sim_setting(env, KEYS);
    if (hot > 0 && sim_random_between(env, 1, 100) <= hot) {
        return 1;
    }
    if (keys && load->send_ms) {
        const uint64_t mixed = ((load->send_ms << 20) + load->sent) * UINT64_C(0x9e3779b97f4a7c15);
        return 1 + (mixed >> 33) % keys;
    }
    return keys ? sim_random_between(env, 1, keys) : KAFKA_NO_KEY;
}

static uint64_t last_value(const struct load *load, const struct sim_env *env)
{
    return (uint64_t)sim_self(env) << TIME_BITS | (load->stamp_ns & TIME_MASK);
}

/* What the producer does not take waits, as Kafka's send() blocks. */
static void send_due(struct load *load, struct sim_env *env)
{
    for (; load->sent < load->begun; load->sent++) {
        const uint64_t now_ns = sim_monotonic_ns(env);
        load->key = load->key ? load->key : draw_key(load, env);
        load->stamp_ns = now_ns > load->stamp_ns ? now_ns : load->stamp_ns + 1;
        const uint64_t value = last_value(load, env);
        if (!kafka_producer_send(&load->producer, env, (uint32_t)load->sent, load->key, value,
                                 (uint32_t)sim_setting(env, SIZE))) {
            break;
        }
        load->key = 0;
    }
}

/* The last one before the end that `phases` gives is stretched or shortened to meet it. */
static uint64_t transaction_length_ns(const struct load *load, const struct sim_env *env)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    const uint64_t usual_ns = kafka_ms(env, DURATION);
    return now_ns < load->transaction_ns && load->transaction_ns - now_ns < usual_ns + usual_ns / 2
               ? load->transaction_ns - now_ns
               : usual_ns;
}

static void run_transactions(struct load *load, struct sim_env *env)
{
    struct kafka_producer *p = &load->producer;
    if (p->phase == KAFKA_PRODUCER_OPEN &&
        (load->transaction_due || p->error || load->sent >= load->most)) {
        const uint64_t aborts = (uint64_t)sim_setting(env, ABORTS);
        kafka_producer_end(p, env, !aborts || sim_random_between(env, 1, aborts) > 1);
    }
    if (p->phase == KAFKA_PRODUCER_READY && load->sent < load->begun) {
        kafka_producer_begin(p, env);
        load->transaction_due = false;
        sim_timer_set(env, load->timers + TIMER_TRANSACTION, transaction_length_ns(load, env));
    }
    if (p->phase == KAFKA_PRODUCER_FAILED && !load->fatal) {
        load->fatal = true;
        sim_tell(env, TELL_FATAL, (uint64_t[]){(uint64_t)p->error}, 1);
        load->stopped = sim_setting(env, RESTART) == 0;
        if (load->stopped) {
            sim_observe(env, p->routes.connections.brokers,
                        &(struct kafka_observation){.what = KAFKA_SAW_STOP, .client = p->timers});
        } else {
            sim_timer_set(env, load->timers + TIMER_RESTART, kafka_ms(env, RESTART));
        }
    }
    for (; load->stopped && load->sent + load->rejected < load->begun; load->rejected++) {
        sim_load_end(env, SIM_LOAD_FAILED, 0, 0);
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void take_report(struct load *load, struct sim_env *env, const struct kafka_report *r)
{
    const uint64_t now_ns = sim_monotonic_ns(env) & TIME_MASK;
    const enum sim_load_outcome outcome = r->in_doubt     ? SIM_LOAD_IN_DOUBT
                                          : r->error      ? SIM_LOAD_FAILED
                                          : r->offset < 0 ? SIM_LOAD_SENT
                                                          : SIM_LOAD_ACKED;
    for (uint32_t i = 0; i < r->count; i++) {
        const uint64_t sent_ns = sim_get64(r->values + 8 * (size_t)i) & TIME_MASK;
        sim_load_end(env, outcome, now_ns > sent_ns ? now_ns - sent_ns : 0, r->attempts);
    }
    *(r->error ? &load->failed : &load->acked) += r->count;
    if (r->error) {
        sim_tell(env, TELL_GIVEN_UP, (uint64_t[]){r->partition, r->count, (uint64_t)r->error}, 3);
    }
}

static void timer_fired(struct load *load, struct sim_env *env, uint32_t timer)
{
    if (timer == TIMER_TICK) {
        tick(load, env, false);
    } else if (timer == TIMER_START) {
        take_pace(load, env);
        tick(load, env, true);
    } else if (timer == TIMER_TRANSACTION) {
        load->transaction_due = true;
    } else if (timer == TIMER_RESTART) {
        load->fatal = false;
        kafka_producer_restart(&load->producer, env);
    } else {
        sim_publish(env, FACT_ACKED, (int64_t)load->acked);
        sim_publish(env, FACT_FAILED, (int64_t)load->failed);
        sim_timer_set(env, load->timers + TIMER_PUBLISH, PUBLISH_NS);
    }
}

static void start(struct load *load, struct sim_env *env)
{
    const uint64_t send_ns = kafka_given_ns(env, KAFKA_TASK_SEND);
    load->send_ms = send_ns / SIM_MS;
    load->transaction_ns = kafka_given_ns(env, KAFKA_TASK_TRANSACTION);
    if (send_ns > sim_monotonic_ns(env)) {
        sim_timer_set(env, load->timers + TIMER_START, send_ns - sim_monotonic_ns(env));
    } else {
        timer_fired(load, env, TIMER_START);
    }
}

static void load_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct load *load = state;
    struct kafka_report report;
    if (event->kind == SIM_EVENT_BOOT) {
        load->timers = sim_timers(env, TIMERS);
        kafka_producer_boot(&load->producer, env, PRODUCER, TOPIC);
        load->producer.bugs = kafka_bugs(env, KAFKA_PRODUCER_BUGS);
        timer_fired(load, env, TIMER_PUBLISH);
        start(load, env);
    } else if (event->kind == SIM_EVENT_CONFIGURE) {
        timer_fired(load, env, TIMER_START);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer - load->timers < TIMERS) {
        timer_fired(load, env, event->timer - load->timers);
    } else {
        (void)kafka_producer_event(&load->producer, env, event);
    }
    if (load->producer.transactional) {
        run_transactions(load, env);
    }
    send_due(load, env);
    while (kafka_producer_report(&load->producer, env, &report)) {
        take_report(load, env, &report);
    }
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct load *load = state;
    out[0] = (struct sim_drawn_field){
        load->sent ? "record" : NULL, 1, {load->sent}, last_value(load, env)};
}

const struct sim_node_kind kafka_producer_kind = {
    .name = "kafka_producer",
    .summary = "Writes records to Kafka topics at a steady rate.",
    .state_bytes = sizeof(struct load),
    .event = load_event,
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &kafka_producer_configuration,
    .statistics = 1U << FACT_ACKED,
    .facts = facts,
    .fact_count = FACTS,
    .bugs = kafka_producer_bugs,
    .bug_count = KAFKA_PRODUCER_BUGS,
    .streams = true,
    .narrates = true,
    .hears_closing = true,
    .generates_load = true,
    .tells = tells,
    .tell_count = TELLS,
    .describe_tell = describe_tell,
    .checks = kafka_producer_checks,
    .check_count = KAFKA_PRODUCER_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
    .replies = KAFKA_REPLIES(NULL),
    .hunting =
#include "nodes/kafka/apps/load_hunt.def"
};
