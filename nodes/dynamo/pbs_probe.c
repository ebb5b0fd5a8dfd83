#include "nodes/dynamo/pbs.h"

enum { TIMER_READ = DYNAMO_TIMER_REQUESTS + 1 };
enum step { BEGIN, END }; /* Of a DYNAMO_TRIAL: do your part; the reader has done its part. */

struct probe {
    struct dynamo dynamo;
    uint64_t trial;  /* From 1; also the value that is written. */
    uint32_t writer; /* Of a reader: the writer of the trial. */
    bool active;     /* Its part of the trial has begun and not ended. */
    bool awaits_reader;
};

static bool writes(const struct store *s)
{
    return s->self < s->size / 2;
}

static uint32_t random_writer(const struct store *s)
{
    return (uint32_t)sim_random_between(s->env, 0, s->size / 2 - 1);
}

static void send_step(struct store *s, uint32_t to, enum step step, uint64_t trial)
{
    STORE_PACKET(s, DYNAMO_TRIAL, step, trial);
    store_send(s, to);
}

static void begin(struct probe *p)
{
    const struct store *s = &p->dynamo.store;
    p->active = true;
    sim_tell(s->env, writes(s) ? PBS_WRITING : PBS_READING, &p->trial, 1);
    dynamo_coordinate(
        &p->dynamo, &(struct sim_operation){
                        .function = writes(s) ? SIM_WRITE : SIM_READ, .key = 1, .value = p->trial});
}

static void answered(struct dynamo *d, const struct dynamo_request *request)
{
    struct probe *p = (struct probe *)d;
    struct store *s = &d->store;
    if (writes(s)) {
        p->awaits_reader = true;
        sim_tell(s->env, PBS_WRITTEN, &p->trial, 1);
        send_step(s, s->size / 2 + random_writer(s), BEGIN, p->trial);
    } else {
        const bool fresh = dynamo_newest(dynamo_in(&request->object)) == p->trial;
        sim_tell(s->env, PBS_READ, (const uint64_t[]){request->answered, fresh}, 2);
    }
}

static void end_if_done(struct probe *p)
{
    struct store *s = &p->dynamo.store;
    if (!p->active || p->awaits_reader || p->dynamo.open_count > 0) {
        return;
    }
    p->active = false;
    if (!writes(s)) {
        send_step(s, p->writer, END, p->trial);
        return;
    }
    sim_tell(s->env, PBS_ENDED, &p->trial, 1);
    if (p->trial < dynamo_setting(&p->dynamo, PBS_TRIALS)) {
        send_step(s, random_writer(s), BEGIN, p->trial + 1);
    }
}

static void on_message(void *state, struct store_packet *message)
{
    struct probe *p = state;
    struct dynamo *d = &p->dynamo;
    if (message->kind != DYNAMO_TRIAL) {
        dynamo_on_result(d, message);
    } else if (store_take(message) == END) {
        p->awaits_reader = false;
    } else {
        p->trial = store_take(message);
        p->writer = message->from;
        if (writes(&d->store) || dynamo_setting(d, PBS_READ_AFTER) == 0) {
            begin(p);
        } else {
            sim_timer_set(d->store.env, TIMER_READ, dynamo_setting(d, PBS_READ_AFTER));
        }
    }
    end_if_done(p);
}

static void on_other(void *state, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_TIMER && event->timer == TIMER_READ) {
        begin(state);
    } else if (event->kind == SIM_EVENT_TIMER) {
        dynamo_expire_requests(state);
        end_if_done(state);
    }
}

static void init(void *state)
{
    struct dynamo *d = state;
    const uint32_t group = (uint32_t)dynamo_setting(d, PBS_REPLICAS);
    dynamo_init(d, sim_group_member_of(d->store.env, group, 0),
                sim_group_size_of(d->store.env, group));
    d->answer = answered;
}

static void start(void *state)
{
    struct store *s = state;
    if (s->self == 0) {
        send_step(s, 0, BEGIN, 1);
    }
}

STORE_DEFINE_EVENT(on_event, init, NULL, start, on_message, on_other)

void pbs_review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    const struct sim_value *v = sim_group_node(plan, group)->settings;
    if (plan->groups[group].node_count % 2 != 0) {
        review->refuse(
            review, "replicas",
            "expected an even number of probes: the first half writes, and the second half reads");
    }
    if (sim_plan_group_kind(plan, (uint32_t)v[PBS_REPLICAS].low) != &dynamo_kind) {
        review->refuse(review, "replicas", "expected a group of the kind dynamo");
    }
    if (v[DYNAMO_RESOLVE].low != DYNAMO_LWW || v[DYNAMO_READ_REPAIR].low != DYNAMO_REPAIR_OFF ||
        v[DYNAMO_EXCHANGE_INTERVAL].low > 0) {
        review->refuse(
            review, "profile",
            "the experiment needs lww without read repair and anti-entropy, as in the profile pbs");
    }
}

static const struct sim_setting settings[PBS_SETTING_COUNT] = {
#define SETTING(name, ...) __VA_ARGS__,
#include "nodes/dynamo/settings.def"
    NODE_GROUP("replicas", 0, &dynamo_protocol,
               "the dynamo group to measure; the probes use its settings"),
    NODE_COUNT("trials", 1000, 1, 4000000, "number of trials, each a write and then a read"),
    STORE_PERIOD("read_after", 0, 0, "time from the acknowledgement of the write to the read"),
};

static const struct sim_tell_info tells[PBS_TELL_COUNT] = {
    [PBS_WRITING] = {"writing", NODE_NAMES("trial"), true},
    [PBS_WRITTEN] = {"written", NODE_NAMES("trial"), true},
    [PBS_READING] = {"reading", NODE_NAMES("trial"), true},
    [PBS_READ] = {"read", NODE_NAMES("quorum", "fresh"), true},
    [PBS_ENDED] = {"ended", NODE_NAMES("trial"), true},
};

const struct sim_node_kind pbs_probe_kind = {
    .name = "pbs_probe",
    .summary = "Coordinators that measure how soon the writes of a dynamo group become visible.",
    .state_bytes = sizeof(struct probe),
    .event = on_event,
    .timer_names = NODE_NAMES("requests", "read"),
    .settings = settings,
    .setting_count = PBS_SETTING_COUNT,
    .tells = tells,
    .tell_count = PBS_TELL_COUNT,
    .checks = &pbs_check,
    .check_count = 1,
    .protocols = (const struct sim_protocol *const[]){&dynamo_protocol, NULL},
    .replies = (const char *const[]){"put_result", "get_result", NULL},
    .objects = SIM_NO_OBJECTS,
    .configuration = &dynamo_configuration,
};
