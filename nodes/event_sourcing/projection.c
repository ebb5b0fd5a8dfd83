#include "nodes/event_sourcing/projection.h"
#include "sim/drawing.h"

struct row {
    uint64_t key; /* The generation times ES_STREAMS, plus the stream. */
    struct es_account account;
};

enum checkpoint { ATOMIC, AFTER, BEFORE };
static const struct sim_setting settings[PROJECTION_SETTINGS] = {
    [PROJECTION_STORE] = NODE_GROUP("store", 0, NULL, "the group of the event store"),
    [PROJECTION_READER] = NODE_CHOICE(
        "reader", READER_HORIZON, NODE_NAMES("naive", "waits", "tracks_gaps", "horizon"),
        "what a reader does at a gap in the positions: skip it; wait; skip it and check again "
        "later; or stay below the oldest open transaction"),
    [PROJECTION_GAP_TIMEOUT] = STORE_DURATION(
        "gap_timeout", 200, "a reader that waits for a gap or tracks it gives up after this time"),
    [PROJECTION_POLL_INTERVAL] =
        STORE_DURATION("poll_interval", 20, "the pause after a poll without new events"),
    [PROJECTION_WORK] = STORE_PERIOD("work_per_event", SIM_MS, 0, "the time to apply an event"),
    [PROJECTION_CHECKPOINT] =
        NODE_CHOICE("checkpoint", ATOMIC, NODE_NAMES("atomic", "after", "before"),
                    "when the checkpoint is saved: with each change of the read model, or after "
                    "or before each page of events"),
    [PROJECTION_GUARD] =
        NODE_FLAG("version_guard", 0, "a row ignores events that are not newer than its version"),
    [PROJECTION_MUTE] =
        NODE_FLAG("mute_replay", 1, "a rebuild sends no email; each live event still sends one"),
};

static struct es_account account_of(const struct projection *p, uint64_t generation,
                                    uint64_t stream)
{
    const struct row *row =
        store_find(&p->tables[PROJECTION_ROWS], generation * ES_STREAMS + stream);
    return row ? row->account : (struct es_account){0};
}

bool es_projected(const void *state, uint64_t stream, struct es_account *account)
{
    const struct projection *p = state;
    *account = account_of(p, p->cursor.generation, stream);
    return p->store.started && !p->cursor.old_position;
}

static void save_checkpoint(struct projection *p, uint64_t position)
{
    struct projection_cursor cursor = p->cursor;
    cursor.position = sim_max(cursor.position, position);
    store_save_row(&p->store, PROJECTION_CURSOR, &cursor);
}

/* ---- Rebuilds ---- */

static void subscribe(struct projection *p)
{
    p->poll = p->page_count = p->page_applied = p->first_gap = 0;
    sim_tell(p->store.env, ES_TELL_REWOUND, (uint64_t[]){p->cursor.generation, p->cursor.position},
             2);
    projection_poll(p);
}

static void begin_rebuild(struct projection *p)
{
    if (!p->cursor.old_position) {
        p->cursor = (struct projection_cursor){.generation = p->cursor.generation + 1,
                                               .old_position = p->cursor.position};
        save_checkpoint(p, 0);
        subscribe(p);
    }
}

/* With tracked gaps a position does not determine the events applied, so nothing is compared. */
static void end_rebuild(struct projection *p)
{
    const uint64_t generation = p->cursor.generation;
    const bool comparable = sim_setting(p->store.env, PROJECTION_READER) != READER_TRACKS_GAPS;
    uint64_t differences = 0;
    for (uint64_t stream = 0; comparable && stream < ES_STREAMS; stream++) {
        differences += account_of(p, generation, stream).digest !=
                       account_of(p, generation - 1, stream).digest;
    }
    sim_tell(p->store.env, ES_TELL_REBUILT,
             (uint64_t[]){generation, p->cursor.old_position, differences}, 3);
    p->cursor.old_position = 0;
    save_checkpoint(p, 0);
}

static bool is_rebuilt(const struct projection *p)
{
    return p->cursor.old_position && p->cursor.position >= p->cursor.old_position;
}

/* ---- Applying events ---- */

static bool owns(const struct projection *p, uint64_t event)
{
    return es_stream(event) % p->store.size == p->store.self;
}

/* One local transaction. The mail follows its sync, so a crash may lose the mail. */
static void apply(struct projection *p, uint64_t position, uint64_t event)
{
    struct store *s = &p->store;
    const bool replays = p->cursor.old_position > 0;
    struct projection_gap *gap = store_find(&p->tables[PROJECTION_GAPS], position);
    struct row *row = owns(p, event)
                          ? store_row(s, &p->tables[PROJECTION_ROWS],
                                      p->cursor.generation * ES_STREAMS + es_stream(event))
                          : NULL;
    p->cursor.position = sim_max(p->cursor.position, position);
    if (gap) {
        gap->until_ns = 0;
    }
    if (!row ||
        (sim_setting(s->env, PROJECTION_GUARD) && es_version(event) <= row->account.version)) {
        return;
    }
    es_fold(&row->account, event);
    sim_tell(
        s->env, ES_TELL_APPLIED,
        (uint64_t[]){position, es_stream(event), row->account.version, row->account.count, replays},
        5);
    store_begin(s, 0);
    store_put_row(s, PROJECTION_ROWS, row);
    if (gap) {
        store_put_row(s, PROJECTION_GAPS, gap);
    }
    if (sim_setting(s->env, PROJECTION_CHECKPOINT) == ATOMIC) {
        store_put_row(s, PROJECTION_CURSOR, &p->cursor);
    }
    store_append(s);
    if (!replays || !sim_setting(s->env, PROJECTION_MUTE)) {
        STORE_PACKET(s, 0, position);
        store_send_durable(s, s->self);
    }
}

static void apply_next(struct projection *p)
{
    const uint32_t i = p->page_applied++;
    apply(p, p->page[i].position, p->page[i].event);
    if (is_rebuilt(p)) {
        end_rebuild(p);
    }
}

/* Begin the work on the node's next own event, or end the page. */
static void work(struct projection *p)
{
    struct sim_env *env = p->store.env;
    while (p->page_applied < p->page_count && !owns(p, p->page[p->page_applied].event)) {
        apply_next(p);
    }
    if (p->page_applied < p->page_count) {
        sim_timer_set(env, 0, (uint64_t)sim_setting(env, PROJECTION_WORK));
    } else if (p->page_count == 0) {
        sim_timer_set(env, 0, (uint64_t)sim_setting(env, PROJECTION_POLL_INTERVAL));
    } else {
        save_checkpoint(p, 0);
        projection_poll(p);
    }
}

/* ---- The kind ---- */

static void serve_query(struct projection *p, struct store_packet *request)
{
    const struct projection_cursor *c = &p->cursor;
    const struct sim_operation query = store_take_operation(request);
    const struct es_account account =
        account_of(p, c->generation - (c->old_position > 0), query.key);
    const bool current = store_take(request) <= sim_max(c->position, c->old_position);
    es_begin(&p->store, ES_RESULT, &query);
    STORE_PUT(&p->store, current ? SIM_ANSWER_OK : SIM_ANSWER_REFUSED, account.balance,
              account.version);
    store_send(&p->store, request->from);
}

static void receive(void *state, struct store_packet *message)
{
    struct projection *p = state;
    if (message->from == p->store.self) {
        sim_tell(p->store.env, ES_TELL_MAILED, (uint64_t[]){store_take(message)}, 1);
    } else if (message->kind == ES_QUERY) {
        serve_query(p, message);
    } else if (message->kind == ES_PAGE && projection_take_page(p, message)) {
        if (p->page_count > 0 && sim_setting(p->store.env, PROJECTION_CHECKPOINT) == BEFORE) {
            save_checkpoint(p, p->page[p->page_count - 1].position);
        }
        work(p);
    }
}

static void other(void *state, const struct sim_event *event)
{
    struct projection *p = state;
    if (event->kind == SIM_EVENT_COMMAND) {
        begin_rebuild(p);
    } else if (event->kind == SIM_EVENT_TIMER && p->page_applied < p->page_count) {
        apply_next(p);
        work(p);
    } else if (event->kind == SIM_EVENT_TIMER) {
        projection_poll(p);
    }
}

static void init(void *state)
{
    struct projection *p = state;
    p->store.tables = p->tables;
    p->store.protocol = &es_protocol;
    p->tables[PROJECTION_ROWS] = STORE_TABLE(struct row);
    p->tables[PROJECTION_CURSOR] = STORE_TABLE(struct projection_cursor);
    p->tables[PROJECTION_GAPS] = STORE_TABLE(struct projection_gap);
}

static void start(void *state)
{
    struct projection *p = state;
    const struct projection_cursor *saved = store_find(&p->tables[PROJECTION_CURSOR], 0);
    if (saved) {
        p->cursor = *saved;
    }
    if (is_rebuilt(p)) {
        end_rebuild(p);
    }
    subscribe(p);
}

STORE_DEFINE_EVENT(projection_event, init, store_replay_rows, start, receive, other)

static void review(const struct sim_plan *plan, uint32_t group, struct sim_review *review)
{
    store_review(plan, group, review);
    store_review_kind(plan, group, review, PROJECTION_STORE, &event_store_kind);
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const uint64_t position = ((const struct projection *)state)->cursor.position;
    out[0] = (struct sim_drawn_field){position ? "event" : NULL, 1, {position}, position};
}

const struct sim_node_kind projection_kind = {
    .name = "projection",
    .summary = "The read side of event-sourced accounts; its nodes divide the accounts among them.",
    .state_bytes = sizeof(struct projection),
    .event = projection_event,
    .objects = SIM_NO_OBJECTS,
    .timer_names = NODE_NAMES("step"),
    .commands = NODE_NAMES("rebuild"),
    .settings = settings,
    .setting_count = PROJECTION_SETTINGS,
    .configuration = &(const struct sim_configuration){.review = review},
    .tells = es_tells,
    .tell_count = ES_TELLS,
    .protocols = (const struct sim_protocol *const[]){&es_protocol, NULL},
    .replies = (const char *const[]){"page", NULL},
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
};
