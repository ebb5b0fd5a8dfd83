/* The kind `kafka_processor`: consume, transform, produce. For each poll it
 *
 *     works on the records -> sends an output for each -> commits the input's offsets
 *
 * With a transactional.id the outputs and the offsets are one transaction, so each input takes
 * effect exactly once (KIP-98, KIP-447). Without one it commits after the outputs are acknowledged,
 * and a crash in between repeats them. If anything fails, it polls the same records again. */
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/checks/clients.h"

struct output {
    uint64_t key; /* The input's partition, so that its order is kept. */
    uint64_t value;
    uint32_t size_bytes;
};

struct processor {
    struct kafka_consumer consumer;
    struct kafka_producer producer;
    enum { POLLS, WORKS, SENDS, COMMITS, RESTARTS } step;
    uint32_t timer;
    struct output *outputs; /* Of the last poll. */
    uint32_t count, capacity;
    uint32_t sent;
    bool failed; /* An output was given up. */
};

enum setting {
    CONSUMER = KAFKA_CLIENT_SETTING_COUNT,
    PRODUCER = CONSUMER + KAFKA_CONSUMER_SETTING_COUNT,
    INPUT = PRODUCER + KAFKA_PRODUCER_SETTING_COUNT,
    OUTPUT,
    WORK,
    RESTART,
    SETTINGS
};

static const struct sim_setting settings[SETTINGS] = {
    KAFKA_CLIENT_SETTINGS,
    KAFKA_CONSUMER_SETTINGS(CONSUMER),
    KAFKA_PRODUCER_SETTINGS(PRODUCER),
    [INPUT] = KAFKA_TOPIC_SETTING("input.topic", "the topic to read"),
    [OUTPUT] = KAFKA_TOPIC_SETTING("output.topic", "the topic to write to"),
    [WORK] = KAFKA_WORK_SETTING("work_per_record", "the application's time for a record"),
    [RESTART] = KAFKA_RESTART_SETTING(1000),
};

static void poll_inputs(struct processor *s, struct sim_env *env)
{
    struct kafka_record_batch batch;
    uint64_t work_ns = 0;
    s->count = s->sent = 0;
    s->failed = false;
    while (kafka_consumer_poll(&s->consumer, env, &batch)) {
        for (uint32_t i = 0; i < batch.count && kafka_grow(env, &s->outputs, &s->capacity, s->count,
                                                           sizeof *s->outputs);
             i++) {
            s->outputs[s->count++] =
                (struct output){batch.partition, sim_get64(batch.values + 8 * (size_t)i),
                                batch.value_bytes ? batch.value_bytes : 8};
            work_ns += kafka_work_ns(env, WORK);
        }
        kafka_consumer_processed(&s->consumer, env, &batch);
    }
    if (s->count > 0) {
        s->step = WORKS;
        sim_timer_set(env, s->timer, work_ns);
    }
}

static void send_outputs(struct processor *s, struct sim_env *env)
{
    struct kafka_producer *p = &s->producer;
    if (p->transactional && p->phase == KAFKA_PRODUCER_READY) {
        kafka_producer_begin(p, env);
    }
    for (; s->sent < s->count && !p->error; s->sent++) {
        const struct output *o = &s->outputs[s->sent];
        if (!kafka_producer_send(p, env, o->key, o->value, o->size_bytes)) {
            return;
        }
    }
    s->step = COMMITS;
    if (p->transactional) {
        kafka_producer_send_offsets(p, env, &s->consumer);
        kafka_producer_end(p, env, true);
    }
}

static void end_poll(struct processor *s, struct sim_env *env)
{
    s->step = POLLS;
    if (s->producer.transactional ? !s->producer.committed : s->failed) {
        kafka_consumer_rewind(&s->consumer, env);
    } else if (!s->producer.transactional &&
               !sim_setting(env, CONSUMER + KAFKA_CONSUMER_AUTO_COMMIT)) {
        kafka_consumer_commit(&s->consumer, env);
    }
}

static void advance(struct processor *s, struct sim_env *env)
{
    struct kafka_producer *p = &s->producer;
    struct kafka_report report;
    while (kafka_producer_report(p, env, &report)) {
        s->failed = s->failed || report.error;
    }
    if (p->phase == KAFKA_PRODUCER_FAILED && s->step != RESTARTS) {
        /* Only the committed offsets tell how the last transaction ended. */
        s->step = RESTARTS;
        kafka_consumer_restart(&s->consumer, env);
        if (sim_setting(env, RESTART) > 0) {
            sim_timer_set(env, s->timer, kafka_ms(env, RESTART));
        }
    }
    if (s->step == SENDS) {
        send_outputs(s, env);
    }
    const bool idle = p->transactional ? p->phase == KAFKA_PRODUCER_READY : p->buffered_bytes == 0;
    if (s->step == COMMITS && idle) {
        end_poll(s, env);
    }
    if (s->step == POLLS && idle) {
        poll_inputs(s, env);
    }
}

static void processor_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct processor *s = state;
    if (event->kind == SIM_EVENT_BOOT) {
        s->timer = sim_timers(env, 1);
        kafka_consumer_boot(&s->consumer, env, CONSUMER, INPUT);
        kafka_producer_boot(&s->producer, env, PRODUCER, OUTPUT);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == s->timer) {
        if (s->step == RESTARTS) {
            kafka_producer_restart(&s->producer, env);
        }
        s->step = s->step == RESTARTS ? POLLS : SENDS;
    } else if (!kafka_consumer_event(&s->consumer, env, event)) {
        (void)kafka_producer_event(&s->producer, env, event);
    }
    advance(s, env);
}

const struct sim_node_kind kafka_processor_kind = {
    .name = "kafka_processor",
    .summary = "Writes a record to one Kafka topic for each that it reads from another; exactly "
               "once with a transactional.id.",
    .state_bytes = sizeof(struct processor),
    .event = processor_event,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = SETTINGS,
    .configuration = &kafka_client_configuration,
    .streams = true,
    .hears_closing = true,
    .checks = kafka_processor_checks,
    .check_count = KAFKA_PROCESSOR_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
};
