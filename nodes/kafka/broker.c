#include "nodes/kafka/broker/broker.h"
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/common/jvm.h"
#include "nodes/kafka/common/phases.h"
#include "nodes/kafka/common/settings.h"
#include "nodes/kafka/zk/broker.h"
#include "sim/process.h"

#include <inttypes.h>
#include <stdio.h>

static const char *const states[] = {
    [KAFKA_STARTING] = "starting", [KAFKA_FENCED] = "fenced",   [KAFKA_RUNNING] = "running",
    [KAFKA_STOPPING] = "stopping", [KAFKA_STOPPED] = "stopped", NULL};

static const struct sim_fact facts[KAFKA_BROKER_FACTS] = {
    [KAFKA_BROKER_STATE] = {.name = "state", .values = states},
    [KAFKA_BROKER_EPOCH] = {.name = "broker_epoch"},
    [KAFKA_BROKER_CONTROLLER] = {.name = "controller_epoch"},
    [KAFKA_BROKER_LEADS] = {.name = "leads"},
    [KAFKA_BROKER_QUEUE] = {.name = "request_queue"}};

static const struct sim_tell_info tells[KAFKA_BROKER_TELLS] = {
    [KAFKA_TELL_CONTROLLER_ELECTED] = {"controller_elected",
                                       NODE_NAMES("controller_epoch", "zxid")},
    [KAFKA_TELL_CONTROLLER_READY] = {"controller_ready", NODE_NAMES("controller_epoch")},
    [KAFKA_TELL_CONTROLLER_WROTE] = {"controller_wrote", NODE_NAMES("controller_epoch", "zxid"),
                                     true},
    [KAFKA_TELL_LEADER] = {"leader", NODE_NAMES("partition", "leader_epoch", "end", "unclean")},
    [KAFKA_TELL_TRUNCATED] = {"truncated", NODE_NAMES("partition", "from", "to", "high_watermark")},
    [KAFKA_TELL_SERVED] = {"served", NODE_NAMES("partition", "offset", "limit", "committed"), true},
    [KAFKA_TELL_SHRUNK] = {"isr_shrinks", (const char *const[]){"partition", NULL}, true},
    [KAFKA_TELL_REFUSED] = {"refused", (const char *const[]){"error", NULL}, true},
    [KAFKA_TELL_HALTED] = {.name = "disk_error"},
    [KAFKA_TELL_COMMITTED] = {"committed", NODE_NAMES("partition", "high_watermark"), true}};

static void describe_tell(uint32_t tell, const uint64_t *words, char *text, size_t size_bytes)
{
    switch (tell) {
    case KAFKA_TELL_LEADER:
        (void)snprintf(text, size_bytes,
                       "becomes leader of partition %" PRIu64 " in epoch %" PRIu64
                       "%s; its log ends at offset %" PRIu64,
                       words[0], words[1], words[3] ? ", by an unclean election" : "", words[2]);
        break;
    case KAFKA_TELL_TRUNCATED:
        (void)snprintf(text, size_bytes,
                       "%s partition %" PRIu64 " from offset %" PRIu64 " to %" PRIu64
                       "; its high watermark was %" PRIu64,
                       words[2] < words[1] ? "truncates" : "skips ahead in", words[0], words[1],
                       words[2], words[3]);
        break;
    case KAFKA_TELL_HALTED:
        (void)snprintf(text, size_bytes, "stops after a disk error");
        break;
    case KAFKA_TELL_CONTROLLER_ELECTED:
        (void)snprintf(text, size_bytes, "becomes the controller in epoch %" PRIu64, words[0]);
        break;
    case KAFKA_TELL_CONTROLLER_READY:
        (void)snprintf(text, size_bytes,
                       "has loaded the metadata as the controller of epoch %" PRIu64, words[0]);
        break;
    default:
        break;
    }
}

/* ---- Helpers ------------------------------------------------------------------------------- */

struct kafka_around kafka_around(const struct kafka_broker *b, const struct sim_env *env)
{
    return (struct kafka_around){.self = (int32_t)b->self,
                                 .now_ns = sim_monotonic_ns(env),
                                 .lag_ns = kafka_ms(env, KAFKA_SET_LAG),
                                 .image = &b->image,
                                 .missing_rules = ~b->rules,
                                 .bugs = b->bugs};
}

void kafka_touch(struct kafka_broker *b, struct sim_env *env, uint32_t partition)
{
    b->wakes_followers = true;
    kafka_touch_watermark(b, env, partition);
}

void kafka_touch_watermark(struct kafka_broker *b, struct sim_env *env, uint32_t partition)
{
    struct kafka_slot *slot = kafka_slot(b, partition);
    if (slot && !slot->touched &&
        KAFKA_GROW(env, b->touched, b->touched_capacity, b->touched_count)) {
        slot->touched = true;
        b->touched[b->touched_count++] = partition;
    }
}

/* ---- Events -------------------------------------------------------------------------------- */

static void message_came(struct kafka_broker *b, struct sim_env *env, const struct sim_event *event)
{
    static kafka_broker_handler_fn *const take[KAFKA_MESSAGE_COUNT] = {
        [KAFKA_PRODUCE] = kafka_admit,
        [KAFKA_FETCH] = kafka_admit,
        [KAFKA_OFFSET_FOR_LEADER_EPOCH] = kafka_tell_epoch_ends,
        [KAFKA_OFFSET_FOR_LEADER_EPOCH_RESPONSE] = kafka_fetched,
        [KAFKA_FETCH_RESPONSE] = kafka_fetched,
        [KAFKA_LIST_OFFSETS] = kafka_tell_offsets,
        [KAFKA_METADATA] = kafka_admit,
        [KAFKA_INIT_PRODUCER_ID] = kafka_give_producer_id,
        [KAFKA_API_VERSIONS] = kafka_greet,
        [KAFKA_ALLOCATE_PRODUCER_IDS_RESPONSE] = kafka_ids_allocated,
        [KAFKA_FIND_COORDINATOR] = kafka_admit,
        [KAFKA_JOIN_GROUP] = kafka_admit,
        [KAFKA_SYNC_GROUP] = kafka_admit,
        [KAFKA_HEARTBEAT] = kafka_admit,
        [KAFKA_LEAVE_GROUP] = kafka_admit,
        [KAFKA_OFFSET_COMMIT] = kafka_admit,
        [KAFKA_OFFSET_FETCH] = kafka_admit,
        [KAFKA_ADD_PARTITIONS_TO_TXN] = kafka_coordinate,
        [KAFKA_END_TXN] = kafka_coordinate,
        [KAFKA_WRITE_TXN_MARKERS] = kafka_write_markers,
        [KAFKA_CONSUMER_GROUP_HEARTBEAT] = kafka_admit,
        [KAFKA_ADD_OFFSETS_TO_TXN] = kafka_coordinate,
        [KAFKA_TXN_OFFSET_COMMIT] = kafka_verify,
        [KAFKA_ADD_PARTITIONS_TO_TXN_RESPONSE] = kafka_verified,
        [KAFKA_WRITE_TXN_MARKERS_RESPONSE] = kafka_marked,
        [KAFKA_BROKER_REGISTRATION_RESPONSE] = kafka_registered,
        [KAFKA_BROKER_HEARTBEAT_RESPONSE] = kafka_beaten,
        [KAFKA_ALTER_PARTITION_RESPONSE] = kafka_altered,
        [KAFKA_FETCH_METADATA_RESPONSE] = kafka_observed,
        [KAFKA_FETCH_SNAPSHOT_RESPONSE] = kafka_observed,
    };
    if (event->message_kind < KAFKA_MESSAGE_COUNT && take[event->message_kind]) {
        take[event->message_kind](b, env, event);
    }
}

void kafka_tell_broker(struct kafka_broker *b, struct sim_env *env, uint32_t node, uint32_t message,
                       const struct kafka_out *out)
{
    if (node != sim_self(env)) {
        kafka_send(env, node, message, out);
        return;
    }
    const struct sim_event event = kafka_message_event(node, message, out->bytes, out->size);
    message_came(b, env, &event);
}

static void timer_fired(struct kafka_broker *b, struct sim_env *env, uint32_t timer)
{
    static void (*const run[KAFKA_TIMER_FETCHERS])(struct kafka_broker *, struct sim_env *) = {
        [KAFKA_TIMER_HEARTBEAT] = kafka_heartbeat,
        [KAFKA_TIMER_OBSERVE] = kafka_observe_late,
        [KAFKA_TIMER_APPLY] = kafka_apply_fetched,
        [KAFKA_TIMER_SHRINK] = kafka_shrink_isrs,
        [KAFKA_TIMER_CHECKPOINT] = kafka_save_watermarks,
        [KAFKA_TIMER_WRITEBACK] = kafka_write_back,
        [KAFKA_TIMER_FLUSHER] = kafka_flush_by_time,
        [KAFKA_TIMER_RETENTION] = kafka_apply_retention,
        [KAFKA_TIMER_DELETIONS] = kafka_delete_files,
        [KAFKA_TIMER_REQUESTS] = kafka_run_requests,
        [KAFKA_TIMER_FETCH_WAITS] = kafka_expire_fetches,
        [KAFKA_TIMER_COORDINATOR] = kafka_coordinator_timer,
        [KAFKA_TIMER_SHUTDOWN] = kafka_give_up,
        [KAFKA_TIMER_PRODUCE_WAITS] = kafka_settle_produces,
    };
    if (timer == KAFKA_TIMER_ALTER) {
        b->altering = false;
        b->proposes = true;
    } else if (timer < KAFKA_TIMER_FETCHERS) {
        run[timer](b, env);
    } else {
        if (b->fetchers[timer - KAFKA_TIMER_FETCHERS].waiting) {
            sim_reconnect(env, b->first_node + timer - KAFKA_TIMER_FETCHERS);
        }
        kafka_fetch_again(b, env, timer - KAFKA_TIMER_FETCHERS);
    }
}

static void tell_changes(const struct kafka_broker *b, struct kafka_slot *slot, struct sim_env *env)
{
    const struct kafka_replica *r = &slot->replica;
    if (r->role == KAFKA_LEADER && (slot->told_isr & ~r->isr)) {
        sim_tell(env, KAFKA_TELL_SHRUNK, (uint64_t[]){r->partition}, 1);
    }
    slot->told_isr = r->role == KAFKA_LEADER ? r->isr : b->image.partitions[r->partition].isr;
    if (r->role == KAFKA_LEADER && r->log.hw != slot->told_hw && r->log.hw > r->log.start) {
        slot->told_hw = r->log.hw;
        sim_log_moved(env, r->partition);
        sim_tell(env, KAFKA_TELL_COMMITTED, (uint64_t[]){r->partition, (uint64_t)r->log.hw}, 2);
    }
}

/* Answer the requests that wait for changed partitions: once per event, not once per change. */
static void settle(struct kafka_broker *b, struct sim_env *env)
{
    for (uint32_t done = 0; done < b->touched_count;) {
        const uint32_t end = b->touched_count; /* The loop may add more. */
        for (uint32_t i = done; i < end; i++) {
            kafka_slot(b, b->touched[i])->touched = false;
        }
        kafka_coordinator_settle(b, env);
        kafka_settle_produces(b, env);
        kafka_settle_fetches(b, env);
        for (; done < end; done++) {
            tell_changes(b, kafka_slot(b, b->touched[done]), env);
        }
    }
    b->touched_count = 0;
    if (b->refetches) {
        kafka_restart_fetchers(b, env);
    }
    if (b->proposes && !b->altering) {
        kafka_propose(b, env);
    }
    sim_publish(env, KAFKA_BROKER_STATE, b->state);
    sim_publish(env, KAFKA_BROKER_EPOCH, b->epoch);
}

static void boot(struct kafka_broker *b, struct sim_env *env)
{
    b->first_node = sim_group_member(env, 0);
    b->self = sim_self(env) - b->first_node;
    if (b->self >= KAFKA_BROKERS_MAX) {
        sim_fail(env, "the model supports at most %d brokers in a cluster", KAFKA_BROKERS_MAX);
    }
    b->timers = sim_timers(env, KAFKA_BROKER_TIMERS);
    b->incarnation = (uint64_t)sim_random_u32(env) << 32;
    b->incarnation |= sim_random_u32(env);
    /* No answer to an earlier incarnation may match the number of a request of this one. */
    b->alter_number = (int32_t)(b->incarnation >> 34);
    for (uint32_t i = 0; i < KAFKA_BROKERS_MAX; i++) {
        b->fetchers[i].number = b->alter_number;
    }
    b->epoch = -1;
    b->bugs = kafka_bugs(env, KAFKA_BROKER_BUGS);
    b->rules = kafka_rules(sim_setting(env, KAFKA_SET_VERSION)) & ~kafka_rules_undone(b->bugs);
    kafka_storage_boot(b, env);
    kafka_image_init(&b->image);
    kafka_zk_boot(b, env);
    b->storage.cleaner_timer = sim_timers(env, 1);
    if (!b->zk) {
        sim_use_linux_tcp(env);
        kafka_observe(b, env);
        kafka_heartbeat(b, env);
    }
    sim_timer_set(
        env, b->timers + KAFKA_TIMER_SHUTDOWN,
        kafka_ms(env, b->zk ? KAFKA_SET_ZK_CONNECT_TIMEOUT : KAFKA_SET_REGISTRATION_TIMEOUT));
    sim_timer_set(env, b->timers + KAFKA_TIMER_SHRINK,
                  kafka_phase_of(env, KAFKA_TASK_ISR_CHECK, kafka_ms(env, KAFKA_SET_LAG) / 2));
}

static void stopped_event(const struct kafka_broker *b, struct sim_env *env,
                          const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_MESSAGE) {
        sim_close(env, event->from);
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == b->timers + KAFKA_TIMER_EXIT) {
        sim_exit(env);
    }
}

static void broker_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct kafka_broker *b = state;
    const enum kafka_jvm_phase phase = kafka_jvm_event(&b->runs, env, event);
    if (phase == KAFKA_JVM_LAUNCHES) {
        return;
    }
    if (phase == KAFKA_JVM_BOOTS) {
        boot(b, env);
    } else if (event->kind == SIM_EVENT_SYNCED) {
        kafka_flushed(b, env, event);
    } else if (b->state == KAFKA_STOPPED) {
        stopped_event(b, env, event);
        return;
    } else if (event->kind == SIM_EVENT_TIMER && event->timer == b->storage.cleaner_timer) {
        kafka_wake_cleaner(b, env);
    } else if (b->zk && kafka_zk_event(b, env, event)) {
        /* Handled. */
    } else if (event->kind == SIM_EVENT_MESSAGE) {
        message_came(b, env, event);
    } else if (event->kind == SIM_EVENT_TIMER) {
        timer_fired(b, env, event->timer - b->timers);
    } else if (event->kind == SIM_EVENT_CLOSED) {
        kafka_requests_closed(b, env, event->from, 0);
        kafka_verification_closed(b, env, event->from);
        kafka_markers_closed(b, event->from);
        kafka_fetch_closed(b, env, event->from);
        kafka_observe_closed(b, env, event->from);
    } else if (event->kind == SIM_EVENT_RESUME) {
        kafka_observe_resumed(b, env);
    } else if (event->kind == SIM_EVENT_COMMAND) {
        kafka_command(b, env, event);
    }
    do {
        settle(b, env);
    } while (b->zk && b->state != KAFKA_STOPPED && kafka_zk_deliver(b, env));
}

static const char *const commands[] = {[KAFKA_COMMAND_SHUTDOWN] = "controlled_shutdown",
                                       [KAFKA_COMMAND_LEAD] = "take_leadership",
                                       [KAFKA_COMMAND_PREFERRED] = "elect_preferred",
                                       [KAFKA_COMMAND_UNCLEAN] = "elect_unclean",
                                       [KAFKA_COMMAND_REPLACE] = "take_replicas",
                                       [KAFKA_COMMAND_DELETE_CONTROLLER] =
                                           "delete_controller_znode",
                                       NULL};

static const char *const command_summaries[] = {
    [KAFKA_COMMAND_SHUTDOWN] =
        "controlled shutdown: hand over all partitions, flush, and stop until a restart",
    [KAFKA_COMMAND_LEAD] = "become leader of every partition for which this broker is in sync",
    [KAFKA_COMMAND_PREFERRED] =
        "preferred leader election: move each partition's leadership to its first replica",
    [KAFKA_COMMAND_UNCLEAN] =
        "unclean election: elect any live replica for each partition without a leader",
    [KAFKA_COMMAND_REPLACE] = "reassign the replicas of the broker in \"argument\" to this one",
    [KAFKA_COMMAND_DELETE_CONTROLLER] = "in ZooKeeper mode, force the election of a controller"};

const struct sim_node_kind kafka_broker_kind = {
    .name = "kafka_broker",
    .summary = "A Kafka broker, with partitions, replication and in-sync replicas (ISR).",
    .state_bytes = sizeof(struct kafka_broker),
    .event = broker_event,
    .objects = SIM_NO_OBJECTS,
    .settings = kafka_server_settings,
    .setting_count = KAFKA_SET_COUNT,
    .facts = facts,
    .fact_count = KAFKA_BROKER_FACTS,
    .bugs = kafka_broker_bugs,
    .bug_count = KAFKA_BROKER_BUGS,
    .commands = commands,
    .command_summaries = command_summaries,
    .streams = true,
    .narrates = true,
    .logs = &kafka_logs,
    .configuration = &kafka_server_configuration,
    .drawing = &kafka_drawing,
    .hears_closing = true,
    .tells = tells,
    .tell_count = KAFKA_BROKER_TELLS,
    .describe_tell = describe_tell,
    .checks = kafka_broker_checks,
    .check_count = KAFKA_BROKER_CHECKS,
    .protocols = (const struct sim_protocol *const[]){&kafka_protocol, &zk_protocol, NULL},
    .replies = KAFKA_REPLIES("ConnectResponse", "ZnodeResponse", NULL),
    .hunting =
#include "nodes/kafka/broker/hunt.def"
};
