/* The kind `kafka_consumer`: it polls, works on the records, and polls again. Without
 * enable.auto.commit it commits each poll, as `manual_commit` says. */
#include "nodes/kafka/apps/apps.h"
#include "nodes/kafka/checks/clients.h"
#include "nodes/kafka/common/phases.h"
#include "sim/drawing.h"

#define PUBLISH_NS SIM_S /* Facts change at most this often. */

struct task { /* Work on a batch of records, or without any on new partitions. */
    struct task *next;
    struct kafka_record_batch batch;
    uint64_t work_ns;
};

struct reader {
    struct kafka_consumer consumer;
    uint32_t timer;
    uint64_t read;
    uint64_t last_value; /* Of those records; it is only drawn. */
    uint64_t published_ns;
    struct task *first, *last;
    bool started;  /* Else it waits for the time that `phases` gives. */
    bool works;    /* On the first task, until the timer fires. */
    bool commits;  /* It is in commitSync(), at most until the timer fires. */
    bool restarts; /* When the timer fires. */
    bool closes;   /* Once it has finished its tasks. */
};

enum fact { FACT_READ, FACT_REBALANCES, FACTS };
static const struct sim_fact facts[FACTS] = {
    [FACT_READ] = {.name = "read"}, [FACT_REBALANCES] = {.name = "rebalances"}};

enum command { COMMAND_CLOSE, COMMAND_RESET };

enum commit { COMMIT_ASYNC, COMMIT_SYNC, COMMIT_BEFORE };
static const char *const commit_names[] = {"async", "sync", "before", NULL};

enum setting {
    CONSUMER = KAFKA_CLIENT_SETTING_COUNT,
    TOPIC = CONSUMER + KAFKA_CONSUMER_SETTING_COUNT,
    WORK,
    SLOW_RECORDS,
    SLOW_WORK,
    PARTITION_WORK,
    POLLS_ON,
    RESTART,
    COMMIT,
    API_TIMEOUT,
    CONNECTIONS,
    BACKOFF_MAX = CONNECTIONS + KAFKA_CONNECTION_SETTING_COUNT + KAFKA_CONSUMER_MORE_COUNT,
    POISON,
};

static const struct sim_setting settings[] = {
    KAFKA_CLIENT_SETTINGS,
    KAFKA_CONSUMER_SETTINGS(CONSUMER),
    [TOPIC] = KAFKA_TOPIC_SETTING("topic", "the topic to read"),
    [WORK] = KAFKA_WORK_SETTING("work_per_record", "the application's processing time per record"),
    [SLOW_RECORDS] =
        KAFKA_NUMBER("slow_records", 0, 0,
                     "one in this many records is slow, for every consumer that gets it; 0: none"),
    [SLOW_WORK] =
        KAFKA_WORK_SETTING("work_per_slow_record", "the processing time of a slow record"),
    [PARTITION_WORK] = KAFKA_WORK_SETTING(
        "work_per_partition",
        "the time to set up a newly assigned partition, for example to load its state"),
    [POLLS_ON] = NODE_FLAG(
        "polls_on", 0, "the application processes records on a separate thread, and keeps polling"),
    [RESTART] =
        KAFKA_NUMBER("restart.ms", 0, 0,
                     "delay before a group member restarts after a fatal error; 0: never restart"),
    [COMMIT] =
        KAFKA_CHOICE_SETTING("manual_commit", commit_names, COMMIT_ASYNC,
                             "how offsets are committed without enable.auto.commit: commitAsync() "
                             "or commitSync() after processing a poll, or commitSync() before it"),
    [API_TIMEOUT] =
        KAFKA_NUMBER("default.api.timeout.ms", 60000, 0, "commitSync() waits at most this long"),
    [CONNECTIONS] = KAFKA_CONNECTION_SETTINGS,
    KAFKA_CONSUMER_MORE_SETTINGS,
    [BACKOFF_MAX] = KAFKA_BACKOFF_MAX_SETTING,
    [POISON] = KAFKA_NUMBER(
        "poison.offset", -1, -1,
        "the record at this offset of a partition makes the application fail each time; -1: none"),
    NODE_TEXT("phases", KAFKA_PHASES_SUMMARY),
};

/* ---- The application ----------------------------------------------------------------------- */

static void add_task(struct reader *reader, struct sim_env *env,
                     const struct kafka_record_batch *batch, uint64_t work_ns)
{
    struct task *task = sim_alloc(env, sizeof *task);
    if (task) {
        *task = (struct task){.batch = *batch, .work_ns = work_ns};
        *(reader->first ? &reader->last->next : &reader->first) = task;
        reader->last = task;
    }
}

static void commit(struct reader *reader, struct sim_env *env)
{
    const bool waits = sim_setting(env, COMMIT) != COMMIT_ASYNC && !sim_setting(env, POLLS_ON);
    kafka_consumer_commit(&reader->consumer, env, waits);
    if (waits && kafka_consumer_is_committing(&reader->consumer)) {
        reader->commits = true;
        sim_timer_set(env, reader->timer, kafka_ms(env, API_TIMEOUT));
    }
}

/* commitSync() returns or throws. An exception skips the work on the records that were polled. */
static void end_commit(struct reader *reader, struct sim_env *env, bool failed)
{
    reader->commits = false;
    sim_timer_cancel(env, reader->timer);
    while (failed && reader->first && reader->first->batch.count > 0) {
        struct task *task = reader->first;
        reader->first = task->next;
        sim_release(env, task);
    }
}

static bool is_idle(const struct reader *reader)
{
    return !reader->first && !reader->commits;
}

static void drop_tasks(struct reader *reader, struct sim_env *env)
{
    while (reader->first) {
        struct task *task = reader->first;
        reader->first = task->next;
        sim_release(env, task);
    }
}

/* If the batch has the poison record, process the records before it, and fail. */
static bool is_poisoned(struct reader *reader, struct sim_env *env,
                        const struct kafka_record_batch *batch)
{
    const int64_t index = sim_setting(env, POISON) - batch->offset;
    if (index < 0 || index >= batch->count) {
        return false;
    }
    struct kafka_record_batch before = *batch;
    before.count = (uint32_t)index;
    if (index > 0) {
        kafka_consumer_processed(&reader->consumer, env, &before);
    }
    drop_tasks(reader, env);
    kafka_consumer_fail(&reader->consumer, env,
                        "the application throws on the record at poison.offset");
    return true;
}

/* Finish the tasks that need no more time, and start the next one that does. */
static void work(struct reader *reader, struct sim_env *env)
{
    while (reader->first && !reader->works && !reader->commits) {
        struct task *task = reader->first;
        if (task->work_ns > 0) {
            sim_timer_set(env, reader->timer, task->work_ns);
            task->work_ns = 0;
            reader->works = true;
            return;
        }
        if (is_poisoned(reader, env, &task->batch)) {
            return;
        }
        if (task->batch.count > 0) {
            kafka_consumer_processed(&reader->consumer, env, &task->batch);
        }
        reader->first = task->next;
        sim_release(env, task);
        if (!reader->first && !sim_setting(env, CONSUMER + KAFKA_CONSUMER_AUTO_COMMIT) &&
            !reader->consumer.commits_first) {
            commit(reader, env);
        }
    }
}

/* False if the poll was empty. */
static bool poll_once(struct reader *reader, struct sim_env *env)
{
    const uint64_t slow = (uint64_t)sim_setting(env, SLOW_RECORDS);
    const uint64_t before = reader->read;
    struct kafka_record_batch batch;
    reader->consumer.commits_first = sim_setting(env, COMMIT) == COMMIT_BEFORE;
    while (kafka_consumer_poll(&reader->consumer, env, &batch)) {
        uint64_t work_ns = 0;
        for (uint32_t i = 0; i < batch.count; i++) {
            reader->last_value = sim_get64(batch.values + 8 * (size_t)i);
            const bool is_slow = slow && sim_mix64(reader->last_value) % slow == 0;
            work_ns += kafka_draw_ns(env, is_slow ? SLOW_WORK : WORK);
        }
        add_task(reader, env, &batch, work_ns);
        reader->read += batch.count;
    }
    for (; reader->consumer.gained > 0; reader->consumer.gained--) {
        add_task(reader, env, &(struct kafka_record_batch){0}, kafka_draw_ns(env, PARTITION_WORK));
    }
    if (reader->consumer.commits_first && reader->read > before) {
        commit(reader, env);
    }
    return reader->read > before;
}

static void await_restart(struct reader *reader, struct sim_env *env)
{
    if (!reader->restarts && reader->consumer.group.channel.key && sim_setting(env, RESTART) > 0) {
        reader->restarts = true;
        sim_timer_set(env, reader->timer, kafka_ms(env, RESTART));
    }
}

static void run(struct reader *reader, struct sim_env *env)
{
    if (reader->commits && !kafka_consumer_is_committing(&reader->consumer)) {
        end_commit(reader, env, reader->consumer.group.commit_failed);
    }
    work(reader, env);
    for (bool more = !reader->closes; more && (is_idle(reader) || sim_setting(env, POLLS_ON));) {
        more = poll_once(reader, env);
        work(reader, env);
    }
    if (reader->closes && is_idle(reader)) {
        kafka_consumer_close(&reader->consumer, env);
    } else if (reader->consumer.failure && !reader->first) {
        await_restart(reader, env);
    }
}

/* Kafka's tool needs the members to be stopped, so the work in hand is lost. */
static void reset_offsets(struct reader *reader, struct sim_env *env)
{
    if (!reader->consumer.group.channel.key) {
        sim_log(env, "has no offsets to reset, because it has no group.id");
        return;
    }
    drop_tasks(reader, env);
    sim_timer_cancel(env, reader->timer);
    reader->works = reader->commits = reader->restarts = reader->closes = false;
    reader->consumer.resets = true;
    kafka_consumer_restart(&reader->consumer, env);
}

/* False if it is too early. */
static bool start(struct reader *reader, struct sim_env *env, const struct sim_event *event)
{
    const uint64_t start_ns = kafka_given_ns(env, KAFKA_TASK_START);
    reader->timer = event->kind == SIM_EVENT_BOOT ? sim_timers(env, 1) : reader->timer;
    if (start_ns > sim_monotonic_ns(env)) {
        sim_timer_set(env, reader->timer, start_ns - sim_monotonic_ns(env));
        return false;
    }
    reader->started = true;
    kafka_consumer_boot(&reader->consumer, env, CONSUMER, TOPIC);
    reader->consumer.bugs = kafka_bugs(env, KAFKA_CONSUMER_BUGS);
    if (kafka_has_phases(env)) {
        kafka_consumer_keep_step(&reader->consumer, env);
    }
    return true;
}

static void reader_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct reader *reader = state;
    if (!reader->started) {
        if (!start(reader, env, event)) {
            return;
        }
    } else if (event->kind == SIM_EVENT_COMMAND && event->command == COMMAND_RESET) {
        reset_offsets(reader, env);
    } else if (event->kind == SIM_EVENT_COMMAND) {
        reader->closes = true;
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == reader->timer) {
        if (reader->restarts && !reader->closes) {
            kafka_consumer_restart(&reader->consumer, env);
        } else if (reader->commits) {
            sim_log(env, "commitSync() fails: TimeoutException (default.api.timeout.ms)");
            end_commit(reader, env, true);
        }
        reader->works = reader->restarts = false;
    } else {
        (void)kafka_consumer_event(&reader->consumer, env, event);
    }
    run(reader, env);
    if (sim_monotonic_ns(env) - reader->published_ns >= PUBLISH_NS) {
        reader->published_ns = sim_monotonic_ns(env);
        sim_publish(env, FACT_READ, (int64_t)reader->read);
    }
    sim_publish(env, FACT_REBALANCES, reader->consumer.group.assignments);
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct reader *reader = state;
    out[0] = (struct sim_drawn_field){
        reader->read ? "record" : NULL, 1, {reader->read}, reader->last_value};
}

const struct sim_node_kind kafka_consumer_kind = {
    .name = "kafka_consumer",
    .summary = "Reads Kafka topics; the members of its group share the partitions.",
    .state_bytes = sizeof(struct reader),
    .event = reader_event,
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
    .objects = SIM_NO_OBJECTS,
    .settings = settings,
    .setting_count = sizeof settings / sizeof *settings,
    .configuration = &kafka_consumer_configuration,
    .statistics = 1U << FACT_READ,
    .facts = facts,
    .fact_count = FACTS,
    .bugs = kafka_consumer_bugs,
    .bug_count = KAFKA_CONSUMER_BUGS,
    .commands =
        (const char *const[]){[COMMAND_CLOSE] = "close", [COMMAND_RESET] = "reset_to_latest", NULL},
    .command_summaries =
        (const char *const[]){"commit offsets and leave the group",
                              "restart at the end of its partitions, as after "
                              "kafka-consumer-groups.sh --reset-offsets --to-latest"},
    .streams = true,
    .narrates = true,
    .hears_closing = true,
    .checks = kafka_consumer_checks,
    .check_count = KAFKA_CONSUMER_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, NULL},
    .replies = KAFKA_REPLIES(NULL),
    .hunting =
#include "nodes/kafka/apps/reader_hunt.def"
};
