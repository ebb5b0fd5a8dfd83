#include "nodes/clocks/clocks.h"
#include "sim/drawing.h"

/* Each event is also appended to a partition of a log; these messages are not events. */
enum {
    STAMPED,  /* the event's number, its stamps */
    APPEND,   /* the event's number; if a message awaits the offset, its receiver and its words */
    APPENDED, /* that receiver and those words */
    STARTED,  /* A record, and a message to the node itself. */
};
enum { BUG_NO_MERGE, BUG_NAIVE_HYBRID, BUG_COUNT };

#define FORK_ONE_IN 4 /* So many messages hand half of the sender's interval to the receiver. */

static const struct sim_setting settings[CLOCKS_SETTING_COUNT] = {
    NODE_COUNT("events", 50, 1, 500, "A process stops after this many events."),
    STORE_RANGE("interval", 1, 20, "Time between a process's spontaneous events."),
    NODE_DURATION("resolution", SIM_US, 1, SIM_S,
                  "One tick of the physical part of the hybrid clock."),
    NODE_COUNT("partitions", 1, 1, STORE_NODES_MAX,
               "Number of log partitions to which processes append their events; the first nodes "
               "lead them."),
    NODE_FLAG("await_offset", false,
              "A process sends a message only after the partition has acknowledged its event."),
};

static const struct sim_planted_bug bugs[BUG_COUNT] = {
    {"receipt_not_merged",
     "A process treats a received message as a local event, and ignores its timestamps.",
     "Lamport 1978, rule IR2", "lamport_order"},
    {"naive_hybrid_clock", "The hybrid clock has no counter and increments its time instead.",
     "Kulkarni et al. 2014, the naive algorithm", "hybrid_bounds"},
};

/* ---- Stamps ---- */

static void put_tree(struct store *s, const uint32_t *tree)
{
    const uint32_t count = itc_words(tree);
    store_put(s, count);
    for (uint32_t i = 0; i < count; i++) {
        store_put(s, tree[i]);
    }
}

static void take_tree(struct store_packet *m, uint32_t *tree)
{
    const uint64_t count = sim_min(store_take(m), ITC_WORDS_MAX);
    for (uint64_t i = 0; i < count; i++) {
        tree[i] = (uint32_t)store_take(m);
    }
}

static void put_stamps(struct clocks *c)
{
    struct store *s = &c->store;
    struct clocks_stamps *own = &c->stamps;
    struct itc given = {0};
    if (sim_random_between(s->env, 1, FORK_ONE_IN) == 1) {
        (void)itc_fork(&own->tree, &given);
    }
    STORE_PUT(s, c->events, own->lamport, own->hybrid.time, own->hybrid.count);
    store_put_words(s, own->vector, s->size);
    put_tree(s, given.id);
    put_tree(s, own->tree.event);
}

static void merge_stamps(struct clocks *c, struct store_packet *m)
{
    struct clocks_stamps *own = &c->stamps;
    struct clocks_stamps sent = {.lamport = store_take(m)};
    sent.hybrid.time = store_take(m);
    sent.hybrid.count = store_take(m);
    store_take_words(m, sent.vector, c->store.size);
    take_tree(m, sent.tree.id);
    take_tree(m, sent.tree.event);

    own->lamport = sim_max(own->lamport, sent.lamport);
    own->hybrid = hybrid_max(own->hybrid, sent.hybrid);
    vector_merge(own->vector, sent.vector, c->store.size);
    itc_join(&own->tree, &sent.tree);
}

/* `sent` is the number of the sender's event; 0 if this event is no receipt. */
static void stamp_event(struct clocks *c, uint32_t sender, uint64_t sent)
{
    struct sim_env *env = c->store.env;
    struct clocks_stamps *own = &c->stamps;
    own->wall_ns = sim_wall_ns(env);
    own->lamport++;
    own->vector[c->store.self]++;
    own->hybrid =
        hybrid_next(own->hybrid, own->wall_ns / (uint64_t)sim_setting(env, CLOCKS_RESOLUTION));
    if (sim_bug(env, BUG_NAIVE_HYBRID)) {
        own->hybrid = (struct hybrid){own->hybrid.time + own->hybrid.count, 0};
    }
    itc_event(&own->tree);
    c->running = ++c->events < (uint64_t)sim_setting(env, CLOCKS_EVENTS);
    sim_tell(env, CLOCKS_TELL_EVENT, (const uint64_t[]){c->events, own->lamport, sender, sent}, 4);
}

/* ---- Events ---- */

/* Append the last event, and send its stamps to `to` unless that is this node. */
static void announce(struct clocks *c, uint32_t to)
{
    struct store *s = &c->store;
    const bool awaits = sim_setting(s->env, CLOCKS_AWAIT_OFFSET);
    STORE_PACKET(s, APPEND, c->events);
    if (to != s->self && awaits) {
        store_put(s, to);
        put_stamps(c);
    }
    store_send_durable(s, s->self % (uint32_t)sim_setting(s->env, CLOCKS_PARTITIONS));
    if (to != s->self && !awaits) {
        store_begin(s, STAMPED);
        put_stamps(c);
        store_send(s, to);
    }
}

static void on_stamped(struct clocks *c, struct store_packet *m)
{
    const uint64_t sent = store_take(m);
    if (!c->running || sent <= c->received[m->from]) {
        return; /* A duplicate must not hand over its interval twice. */
    }
    c->received[m->from] = sent;
    if (!sim_bug(c->store.env, BUG_NO_MERGE)) {
        merge_stamps(c, m);
    }
    stamp_event(c, m->from, sent);
    announce(c, c->store.self);
}

/* Send the rest of a message, if there is any, as one of another kind. */
static void relay(struct store *s, struct store_packet rest, uint32_t kind, uint32_t to)
{
    if (rest.left > 0) {
        rest.kind = kind;
        store_copy(s, rest);
        store_send_durable(s, to);
    }
}

static void message(void *state, struct store_packet *m)
{
    struct clocks *c = state;
    struct store *s = &c->store;
    if (c->restarted) {
        return;
    }
    if (m->kind == STAMPED) {
        on_stamped(c, m);
    } else if (m->kind == APPEND) {
        const uint64_t number = store_take(m);
        sim_tell(s->env, CLOCKS_TELL_APPENDED, (const uint64_t[]){m->from, number, c->offsets++},
                 3);
        relay(s, *m, APPENDED, m->from);
    } else if (m->kind == APPENDED) {
        const uint32_t to = (uint32_t)store_take(m);
        relay(s, *m, STAMPED, to);
    } else {
        c->running = true;
        sim_timer_set(s->env, 0, store_duration_ns(s, CLOCKS_INTERVAL));
    }
}

static void other(void *state, const struct sim_event *event)
{
    struct clocks *c = state;
    struct store *s = &c->store;
    if (event->kind == SIM_EVENT_TIMER && c->running) {
        stamp_event(c, 0, 0);
        announce(c, (uint32_t)sim_random_between(s->env, 0, s->size - 1));
        sim_timer_set(s->env, 0, store_duration_ns(s, CLOCKS_INTERVAL));
    }
}

/* All processes fork the seed in the same way, and each keeps its own part. */
static void init(void *state)
{
    struct clocks *c = state;
    c->stamps.tree = ITC_SEED;
    for (uint32_t low = 0, high = c->store.size; high - low > 1;) {
        const uint32_t middle = (low + high) / 2;
        struct itc upper = {0};
        (void)itc_fork(&c->stamps.tree, &upper);
        if (c->store.self < middle) {
            high = middle;
        } else {
            low = middle;
            c->stamps.tree = upper;
        }
    }
}

/* A crash erases the clocks, so a process that finds its record does not take part again. */
static void replay(void *state, struct store_packet *record)
{
    ((struct clocks *)state)->restarted = true;
}

static void start(void *state)
{
    struct store *s = state;
    store_begin(s, STARTED);
    store_append(s);
    store_send_durable(s, s->self);
}

STORE_DEFINE_EVENT(on_event, init, replay, start, message, other)

static const struct sim_tell_info tells[CLOCKS_TELL_COUNT] = {
    {"event", (const char *const[]){"number", "lamport", "sender", "sent", NULL}},
    {"appended", (const char *const[]){"process", "number", "offset", NULL}},
};

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct clocks *c = state;
    out[3] = (struct sim_drawn_field){c->offsets ? "offset" : NULL, 1, {c->offsets - 1}, 0};
    if (c->events == 0) {
        return;
    }
    out[0] = (struct sim_drawn_field){"Lamport time", 1, {c->stamps.lamport}, 0};
    out[1] = (struct sim_drawn_field){"wall clock (ms)", 1, {c->stamps.wall_ns / SIM_MS % 1000}, 0};
    if (c->store.size <= SIM_DRAWN_NUMBERS) {
        out[2] = (struct sim_drawn_field){.name = "vector clock", .count = c->store.size};
        memcpy(out[2].numbers, c->stamps.vector, c->store.size * sizeof *c->stamps.vector);
    }
}

const struct sim_node_kind clocks_kind = {
    .name = "clocks",
    .summary = "Processes that timestamp their events with wall, Lamport, vector, interval tree "
               "and hybrid clocks, and with offsets.",
    .state_bytes = sizeof(struct clocks),
    .event = on_event,
    .message_names = (const char *const[]){"stamped", "append", "appended", NULL},
    .replies = (const char *const[]){"appended", NULL},
    .timer_names = (const char *const[]){"event", NULL},
    .settings = settings,
    .setting_count = CLOCKS_SETTING_COUNT,
    .bugs = bugs,
    .bug_count = BUG_COUNT,
    .streams = true,
    .tells = tells,
    .tell_count = CLOCKS_TELL_COUNT,
    .checks = clocks_checks,
    .check_count = CLOCKS_CHECK_COUNT,
    .objects = SIM_NO_OBJECTS,
    .configuration = &store_configuration,
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
};
