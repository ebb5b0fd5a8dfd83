#include "nodes/kafka/apps/load.h"
#include "nodes/kafka/checks/checks.h"

#define PUBLISH_NS SIM_S

enum timer { TIMER_WORK, TIMER_PUBLISH, TIMERS };

struct task { /* Records that the application has not processed yet. */
    uint32_t partition;
    uint32_t count;
    int64_t offset;
    uint64_t work_ns;
};

struct reader {
    struct kafka_consumer consumer;
    uint32_t timers;
    uint64_t read;
    struct task *tasks; /* In a ring. */
    uint32_t first;
    uint32_t count;
    uint32_t capacity;
    bool told_idle;
    bool closes; /* Once the application has processed its records. */
    bool closed;
};

enum fact { FACT_READ, FACT_REBALANCES, FACTS };
static const struct sim_fact facts[FACTS] = {
    [FACT_READ] = {.name = "read"}, [FACT_REBALANCES] = {.name = "rebalances"}};

static const struct sim_setting settings[KAFKA_READER_SETTINGS] = {
    KAFKA_CONSUMER_SETTINGS(0),
    [KAFKA_READER_VERSION] = KAFKA_VERSION_SETTING,
    [KAFKA_READER_WORK] = {.name = "work_per_record",
                           .type = SIM_SETTING_DURATION_RANGE,
                           .maximum = INT64_MAX,
                           .summary = "what the application does with a record takes this long"},
    [KAFKA_READER_POLLS_ON] = KAFKA_FLAG(
        "polls_on", 0, "the application hands records to a thread of its own, and polls on"),
};

static const char *const read_fields[] = {"partition", "offset", "value", "transaction", NULL};
static const char *const done_fields[] = {"partition", "offset", "count", NULL};
static const char *const assigned_fields[] = {"generation", "waited_ns", NULL};
static const struct sim_tell_info tells[KAFKA_READER_TELLS] = {
    [KAFKA_TELL_READ] = {.name = "read", .fields = read_fields, .quiet = true},
    [KAFKA_TELL_DONE] = {.name = "done", .fields = done_fields, .quiet = true},
    [KAFKA_TELL_ASSIGNED] = {.name = "assigned", .fields = assigned_fields},
    [KAFKA_TELL_IDLE] = {.name = "idle", .quiet = true}};

static void publish(const struct reader *reader, struct sim_env *env)
{
    sim_publish(env, FACT_READ, (int64_t)reader->read);
    sim_publish(env, FACT_REBALANCES, reader->consumer.group.rebalances);
    sim_timer_set(env, reader->timers + TIMER_PUBLISH, PUBLISH_NS);
}

/* ---- The application ----------------------------------------------------------------------- */

static bool add_task(struct reader *reader, struct sim_env *env, const struct task *task)
{
    if (reader->count == reader->capacity) {
        const uint32_t capacity = reader->capacity ? 2 * reader->capacity : 16;
        struct task *tasks = sim_alloc(env, capacity * sizeof *tasks);
        if (!tasks) {
            return false;
        }
        for (uint32_t i = 0; i < reader->count; i++) {
            tasks[i] = reader->tasks[(reader->first + i) % reader->capacity];
        }
        sim_release(env, reader->tasks);
        reader->tasks = tasks;
        reader->capacity = capacity;
        reader->first = 0;
    }
    reader->tasks[(reader->first + reader->count++) % reader->capacity] = *task;
    return true;
}

/* Finish all tasks that take no time, and start the next one that does. */
static void work(struct reader *reader, struct sim_env *env)
{
    while (reader->count > 0) {
        struct task *task = &reader->tasks[reader->first];
        if (task->work_ns > 0) {
            sim_timer_set(env, reader->timers + TIMER_WORK, task->work_ns);
            task->work_ns = 0;
            return;
        }
        sim_tell(env, KAFKA_TELL_DONE,
                 (uint64_t[]){task->partition, (uint64_t)task->offset, task->count}, 3);
        reader->first = (reader->first + 1) % reader->capacity;
        reader->count--;
    }
}

static void take_batch(struct reader *reader, struct sim_env *env,
                       const struct kafka_record_batch *batch)
{
    const struct sim_value each = sim_setting_range(env, KAFKA_READER_WORK);
    struct task task = {
        .partition = batch->partition, .count = batch->count, .offset = batch->offset};
    /* With read_uncommitted aborted records may be read, so the transaction is not reported. */
    const uint64_t transaction =
        sim_setting(env, KAFKA_CONSUMER_ISOLATION) ? (uint64_t)batch->transaction : UINT64_MAX;
    for (uint32_t i = 0; i < batch->count; i++) {
        sim_tell(env, KAFKA_TELL_READ,
                 (uint64_t[]){batch->partition, (uint64_t)batch->offset + i,
                              sim_get64(batch->values + 8 * (size_t)i), transaction},
                 4);
        task.work_ns +=
            each.high > 0 ? sim_random_between(env, (uint64_t)each.low, (uint64_t)each.high) : 0;
    }
    reader->read += batch->count;
    (void)add_task(reader, env, &task);
}

/* Poll repeatedly, until there are no records, or work to do first. */
static void poll(struct reader *reader, struct sim_env *env)
{
    struct kafka_record_batch batch;
    bool more = !reader->closes && (reader->count == 0 || sim_setting(env, KAFKA_READER_POLLS_ON));
    while (more) {
        const bool idle = reader->count == 0;
        more = false;
        while (kafka_consumer_poll(&reader->consumer, env, &batch)) {
            take_batch(reader, env, &batch);
            more = true;
        }
        if (idle) {
            work(reader, env);
        }
        more = more && (reader->count == 0 || sim_setting(env, KAFKA_READER_POLLS_ON));
    }
}

/* Report the beginning or the end of a rebalance. */
static void tell_rebalance(struct reader *reader, struct sim_env *env)
{
    struct kafka_member *m = &reader->consumer.group;
    if (m->state == KAFKA_MEMBER && m->idle) {
        sim_tell(env, KAFKA_TELL_ASSIGNED,
                 (uint64_t[]){(uint64_t)m->self.generation, sim_monotonic_ns(env) - m->idle_ns}, 2);
        m->idle = false;
    } else if (m->idle && !reader->told_idle) {
        sim_tell(env, KAFKA_TELL_IDLE, NULL, 0);
    }
    reader->told_idle = m->idle;
}

static void try_close(struct reader *reader, struct sim_env *env)
{
    if (reader->closes && reader->count == 0) {
        reader->closed = true;
        kafka_consumer_close(&reader->consumer, env);
    }
}

static void reader_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct reader *reader = state;
    if (event->kind == SIM_EVENT_BOOT) {
        reader->timers = sim_timers(env, TIMERS);
        kafka_consumer_boot(&reader->consumer, env, 0, sim_self(env) - sim_group_member(env, 0),
                            sim_group_size(env));
        publish(reader, env);
        tell_rebalance(reader, env);
    } else if (reader->closed) {
        return;
    } else if (event->kind == SIM_EVENT_COMMAND) {
        reader->closes = true;
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == reader->timers + TIMER_PUBLISH) {
        publish(reader, env);
        poll(reader, env); /* Even without records: this shows that the application is alive. */
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == reader->timers + TIMER_WORK) {
        work(reader, env);
        poll(reader, env);
    } else if (kafka_consumer_event(&reader->consumer, env, event)) {
        tell_rebalance(reader, env);
        poll(reader, env);
    }
    try_close(reader, env);
}

static const char *const no_messages[] = {NULL};
static const char *const commands[] = {"close", NULL};

const struct sim_node_kind kafka_consumer_kind = {
    .name = "kafka_consumer",
    .summary = "Reads a Kafka topic; the members of its group share the partitions.",
    .state_bytes = sizeof(struct reader),
    .event = reader_event,
    .message_names = no_messages,
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = KAFKA_READER_SETTINGS,
    .facts = facts,
    .fact_count = FACTS,
    .commands = commands,
    .streams = true,
    .configuration = &kafka_consumer_configuration,
    .hears_closing = true,
    .tells = tells,
    .tell_count = KAFKA_READER_TELLS,
    .checks = kafka_consumer_checks,
    .check_count = KAFKA_CONSUMER_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
};
