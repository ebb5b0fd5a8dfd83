/* The kind `kafka_processor`: consume, transform, produce. For each poll it
 *
 *     works on a record and sends its output, one by one -> commits the input's offsets
 *
 * With a transactional.id the outputs and the offsets are one transaction, so each input takes
 * effect exactly once (KIP-98, KIP-447). Without one it commits after the outputs are acknowledged,
 * and a crash in between repeats them. If anything fails, it polls the same records again. */
#include "nodes/kafka/apps/processor.h"
#include "nodes/kafka/checks/clients.h"

static const struct sim_setting settings[] = {
    KAFKA_PROCESSOR_SETTINGS,
    [KAFKA_PROCESSOR_SETTING_COUNT] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_PRODUCER_MORE_SETTINGS,
    KAFKA_CONSUMER_MORE_SETTINGS,
};

static void poll_inputs(struct kafka_processor *s, struct sim_env *env)
{
    struct kafka_record_batch batch;
    s->count = s->sent = 0;
    s->failed = false;
    while (kafka_consumer_poll(&s->consumer, env, &batch)) {
        for (uint32_t i = 0; i < batch.count && KAFKA_GROW(env, s->outputs, s->capacity, s->count);
             i++) {
            s->outputs[s->count++] = (struct kafka_output){
                batch.partition, batch.offset + i, sim_get64(batch.values + 8 * (size_t)i),
                batch.value_bytes ? batch.value_bytes : 8};
        }
    }
    if (s->count > 0) {
        s->step = KAFKA_PROCESSOR_WORKS;
        sim_timer_set(env, s->timer, kafka_draw_ns(env, KAFKA_PROCESSOR_WORK));
    }
}

static void end_work(struct kafka_processor *s, struct sim_env *env)
{
    const struct kafka_output *o = &s->outputs[s->sent];
    const struct kafka_record_batch input = {
        .partition = o->partition, .offset = o->offset, .count = 1, .poll = s->consumer.poll_count};
    kafka_consumer_processed(&s->consumer, env, &input);
    s->step = KAFKA_PROCESSOR_SENDS;
}

/* Send outputs until a record needs time or the producer blocks. An error ends the poll early. */
static void send_outputs(struct kafka_processor *s, struct sim_env *env)
{
    struct kafka_producer *p = &s->producer;
    if (p->transactional && p->phase == KAFKA_PRODUCER_READY) {
        kafka_producer_begin(p, env);
    }
    while (!p->error) {
        const struct kafka_output *o = &s->outputs[s->sent];
        if (!kafka_producer_send(p, env, (uint32_t)sim_mix64(o->value), o->partition, o->value,
                                 o->size_bytes)) {
            return;
        }
        if (++s->sent == s->count) {
            break;
        }
        const uint64_t work_ns = kafka_draw_ns(env, KAFKA_PROCESSOR_WORK);
        if (work_ns > 0) {
            s->step = KAFKA_PROCESSOR_WORKS;
            sim_timer_set(env, s->timer, work_ns);
            return;
        }
        end_work(s, env);
    }
    s->step = KAFKA_PROCESSOR_COMMITS;
    if (p->transactional) {
        if (!p->error) {
            kafka_producer_send_offsets(p, env, &s->consumer);
        }
        kafka_producer_end(p, env, true);
    }
}

static void end_poll(struct kafka_processor *s, struct sim_env *env)
{
    s->step = KAFKA_PROCESSOR_POLLS;
    if (s->producer.transactional ? !s->producer.committed : s->failed) {
        kafka_consumer_rewind(&s->consumer, env);
    } else if (!s->producer.transactional &&
               !sim_setting(env, KAFKA_PROCESSOR_CONSUMER + KAFKA_CONSUMER_AUTO_COMMIT)) {
        kafka_consumer_commit(&s->consumer, env, false);
    }
}

static void await_restart(struct kafka_processor *s, struct sim_env *env)
{
    s->step = KAFKA_PROCESSOR_RESTARTS;
    sim_timer_cancel(env, s->timer);
    if (sim_setting(env, KAFKA_PROCESSOR_RESTART) > 0) {
        sim_timer_set(env, s->timer, kafka_ms(env, KAFKA_PROCESSOR_RESTART));
    }
}

static void restart(struct kafka_processor *s, struct sim_env *env)
{
    if (s->producer.phase == KAFKA_PRODUCER_FAILED) {
        kafka_producer_restart(&s->producer, env);
    } else {
        kafka_consumer_restart(&s->consumer, env);
    }
    s->step = KAFKA_PROCESSOR_POLLS;
}

static bool advance(struct kafka_processor *s, struct sim_env *env, bool busy)
{
    struct kafka_producer *p = &s->producer;
    struct kafka_report report;
    while (kafka_producer_report(p, env, &report)) {
        s->failed = s->failed || report.error;
    }
    if (p->phase == KAFKA_PRODUCER_FAILED && s->step != KAFKA_PROCESSOR_RESTARTS) {
        /* Only the committed offsets tell how the last transaction ended. */
        kafka_consumer_restart(&s->consumer, env);
        await_restart(s, env);
    }
    if (s->step == KAFKA_PROCESSOR_SENDS && !busy) {
        send_outputs(s, env);
    }
    const bool idle = p->transactional ? p->phase == KAFKA_PRODUCER_READY : p->buffered_bytes == 0;
    if (s->step == KAFKA_PROCESSOR_COMMITS && idle) {
        end_poll(s, env);
    }
    if (s->closes && (s->step == KAFKA_PROCESSOR_POLLS || s->step == KAFKA_PROCESSOR_RESTARTS)) {
        sim_timer_cancel(env, s->timer);
        kafka_consumer_close(&s->consumer, env);
    } else if (s->step == KAFKA_PROCESSOR_POLLS && idle && s->consumer.failure) {
        await_restart(s, env);
    } else if (s->step == KAFKA_PROCESSOR_POLLS && idle) {
        poll_inputs(s, env);
        return s->count > 0;
    }
    return false;
}

bool kafka_processor_event(struct kafka_processor *s, struct sim_env *env,
                           const struct sim_event *event, bool busy)
{
    if (event->kind == SIM_EVENT_BOOT) {
        s->timer = sim_timers(env, 1);
        kafka_consumer_boot(&s->consumer, env, KAFKA_PROCESSOR_CONSUMER, KAFKA_PROCESSOR_INPUT);
        kafka_producer_boot(&s->producer, env, KAFKA_PROCESSOR_PRODUCER, KAFKA_PROCESSOR_OUTPUT);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == s->timer) {
        (s->step == KAFKA_PROCESSOR_RESTARTS ? restart : end_work)(s, env);
    } else if (event->kind == SIM_EVENT_COMMAND) {
        s->closes = true;
    } else if (!kafka_consumer_event(&s->consumer, env, event)) {
        (void)kafka_producer_event(&s->producer, env, event);
    }
    return advance(s, env, busy);
}

static void processor_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    (void)kafka_processor_event(state, env, event, false);
}

const struct sim_node_kind kafka_processor_kind = {
    .name = "kafka_processor",
    .summary = "Reads records from one Kafka topic and writes an output for each to another; "
               "exactly once with a transactional.id.",
    .state_bytes = sizeof(struct kafka_processor),
    .event = processor_event,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &kafka_client_configuration,
    KAFKA_CLOSE_COMMAND,
    .streams = true,
    .narrates = true,
    .hears_closing = true,
    .checks = kafka_processor_checks,
    .check_count = KAFKA_PROCESSOR_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
    .replies = KAFKA_REPLIES(NULL),
    .hunting =
#include "nodes/kafka/apps/processor_hunt.def"
};
