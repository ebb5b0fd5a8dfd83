#include "reports/page/module/film.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "reports/page/module/describe.h"
#include "sim/client/history.h"
#include "sim/plan/messages.h"
#include "sim/world/inspect.h"

#define NODES_MAX 24
#define VALUES_MAX 1024 /* The fate of greater values is not followed. */
#define ENTRIES_SHOWN 12
#define KEY 1

enum status { RUNNING, DOWN, PAUSED };

struct state { /* Words, so that two compare as bytes. */
    int64_t status, leads, campaigns, term, value, votes, in_sync, last, commit, last_term;
};

struct write {
    bool held;
    bool acknowledged;
    bool lost;
};

struct film {
    struct page_session *session;
    FILE *out;
    uint64_t from_ns;
    uint64_t now_ns;
    uint32_t node_count;
    uint32_t server_count;
    uint32_t touched; /* The nodes with a record at `now_ns`. */
    bool faulted;     /* At that time. */
    bool judges;      /* A write may have become lost, or found. */
    int64_t highest_term;
    uint32_t leader; /* Of that term. */
    enum status statuses[NODES_MAX];
    uint64_t heard_ns[NODES_MAX]; /* When the node last received a message. */
    struct state states[NODES_MAX];
    struct sim_drawn_node timers[NODES_MAX];
    struct write writes[VALUES_MAX];
    bool leader_has[VALUES_MAX];
};

static void put_row(struct film *f, const char *type, const int64_t *words, size_t count)
{
    (void)fprintf(f->out, "[\"%s\",%" PRIu64, type, f->now_ns);
    for (size_t i = 0; i < count; i++) {
        (void)fprintf(f->out, ",%" PRId64, words[i]);
    }
}

/* Begin a row with the current time and these numbers. */
#define ROW(f, type, ...)                                                                          \
    put_row(f, type, (const int64_t[]){__VA_ARGS__},                                               \
            sizeof((int64_t[]){__VA_ARGS__}) / sizeof(int64_t))

static void end_row(struct film *f)
{
    (void)fputs("],", f->out);
}

static void note_held(struct film *f, uint64_t value)
{
    if (value > 0 && value < VALUES_MAX && !f->writes[value].held) {
        f->writes[value].held = f->judges = true;
        ROW(f, "held", (int64_t)value);
        end_row(f);
    }
}

static int64_t term_at(const struct film *f, uint32_t node, int64_t index)
{
    struct sim_entry_id id;
    return sim_inspect_entry(f->session->world, node, 0, index, &id) ? (int64_t)id.term : 0;
}

static void put_state(struct film *f, uint32_t node, const struct sim_drawn_log *log)
{
    const struct state *s = &f->states[node];
    const int64_t first =
        log->last - log->first < ENTRIES_SHOWN ? log->first : log->last - ENTRIES_SHOWN + 1;
    ROW(f, "state", node, s->status, s->leads, s->campaigns, s->term, s->value, s->votes,
        s->in_sync, s->last, s->commit);
    for (int terms = 0; terms < 2; terms++) {
        (void)fputs(",[", f->out);
        for (int64_t i = first; i <= log->last; i++) {
            (void)fprintf(f->out, "%s%" PRId64, i > first ? "," : "",
                          terms ? term_at(f, node, i)
                                : (int64_t)sim_inspect_written(f->session->world, node, 0, i));
        }
        (void)fputc(']', f->out);
    }
    end_row(f);
}

/* What the log holds counts as held; that of the newest leader decides what is lost. */
static void note_log(struct film *f, uint32_t node, const struct sim_drawn_log *log)
{
    const bool newest = log->leads && (log->term > f->highest_term || node == f->leader);
    if (newest) {
        f->highest_term = log->term;
        f->leader = node;
        f->judges = true;
        memset(f->leader_has, 0, sizeof f->leader_has);
    }
    for (int64_t i = log->first; log->leads && i <= log->last; i++) {
        const uint64_t value = sim_inspect_written(f->session->world, node, 0, i);
        note_held(f, value);
        if (newest && value < VALUES_MAX) {
            f->leader_has[value] = true;
        }
    }
}

static void note_server(struct film *f, uint32_t node)
{
    const struct sim_world *world = f->session->world;
    const struct sim_drawn_node drawn = sim_inspect_node(world, node, KEY);
    struct sim_drawn_log log;
    if (sim_inspect_log_count(world, node) == 0 || !sim_inspect_log(world, node, 0, &log)) {
        log = (struct sim_drawn_log){.first = 0, .last = -1, .commit = -1};
    }
    const struct state state = {.status = f->statuses[node],
                                .leads = log.leads,
                                .campaigns = drawn.campaigns,
                                .term = log.term,
                                .value = (int64_t)drawn.value,
                                .votes = (int64_t)drawn.votes,
                                .in_sync = (int64_t)drawn.in_sync,
                                .last = log.last,
                                .commit = log.commit,
                                .last_term =
                                    log.last >= log.first ? term_at(f, node, log.last) : 0};
    if (memcmp(&state, &f->states[node], sizeof state) != 0) {
        f->states[node] = state;
        put_state(f, node, &log);
        note_held(f, drawn.value);
        note_log(f, node, &log);
    }
    struct sim_drawn_node *timer = &f->timers[node];
    if (f->now_ns >= f->from_ns &&
        (drawn.earliest_ns != timer->earliest_ns || drawn.latest_ns != timer->latest_ns)) {
        *timer = drawn;
        ROW(f, "timer", node, (int64_t)drawn.waits_since_ns, (int64_t)drawn.earliest_ns,
            (int64_t)drawn.latest_ns);
        end_row(f);
    }
}

static void note_cuts(struct film *f)
{
    int64_t cuts[NODES_MAX] = {0};
    for (uint32_t from = 0; from < f->node_count; from++) {
        for (uint32_t to = 0; to < f->node_count; to++) {
            cuts[from] |= (int64_t)(to != from && sim_world_cut(f->session->world, from, to)) << to;
        }
    }
    put_row(f, "cuts", cuts, f->node_count);
    end_row(f);
}

static void note_losses(struct film *f)
{
    for (uint32_t value = 1; f->leader != SIM_NOBODY && value < VALUES_MAX; value++) {
        struct write *w = &f->writes[value];
        if (w->lost != (w->held && w->acknowledged && !f->leader_has[value])) {
            w->lost = !w->lost;
            ROW(f, "lost", value, w->lost);
            end_row(f);
        }
    }
}

/* A record comes before its effects, so the world is read only when time advances. */
static void note_changes(struct film *f)
{
    for (uint32_t node = 0; node < f->server_count; node++) {
        if (f->touched >> node & 1) {
            note_server(f, node);
        }
    }
    if (f->faulted) {
        note_cuts(f);
    }
    size_t count;
    const struct sim_history_row *rows = sim_world_history(f->session->world, &count);
    for (size_t i = 0; f->judges && i < count; i++) {
        const struct sim_operation *o = &rows[i].operation;
        if (o->function == SIM_WRITE && o->value < VALUES_MAX) {
            f->writes[o->value].acknowledged |=
                rows[i].outcome == SIM_OUTCOME_OK && rows[i].return_ns <= f->now_ns;
        }
    }
    if (f->judges) {
        note_losses(f);
    }
    f->faulted = f->judges = false;
}

static void note_send(struct film *f, const struct sim_record *r)
{
    const struct sim_world *world = f->session->world;
    const struct sim_plan *plan = sim_world_plan(world);
    const struct sim_drawn_message drawn = sim_inspect_message(world);
    const struct sim_node_kind *kind = plan->nodes[r->node].kind;
    const char *name = sim_message_name(plan, kind, r->detail);
    ROW(f, "send", r->node, r->peer, (int64_t)(r->a >> 8));
    (void)fprintf(f->out, ",\"%s\",%d,%" PRIu64 ",%d,%d", name ? name : "", (int)drawn.says,
                  drawn.value, kind && sim_inspect_is_periodic(world),
                  (r->a & SIM_FATE_RETRANSMITTED) != 0);
    end_row(f);
}

static void collect(void *context, const struct sim_record *r)
{
    struct film *f = context;
    if (r->time_ns > f->now_ns) {
        if (f->touched || f->faulted) {
            note_changes(f);
        }
        f->touched = f->now_ns < f->from_ns && r->time_ns >= f->from_ns ? UINT32_MAX : 0;
        f->now_ns = r->time_ns;
    }
    if (r->kind == SIM_REC_DELIVER) {
        f->heard_ns[r->node] = r->time_ns;
    } else if (r->kind == SIM_REC_RETURN && f->heard_ns[r->node] != r->time_ns) {
        ROW(f, "timeout", r->node);
        end_row(f);
    }
    if (f->now_ns < f->from_ns && r->kind >= SIM_REC_SEND && r->kind <= SIM_REC_TIMER) {
        return; /* Most records are these. A change of a role or a log has another one, too. */
    }
    f->faulted |= r->kind == SIM_REC_FAULT;
    f->judges |= r->kind == SIM_REC_RETURN;
    if (r->node >= f->node_count) {
        return;
    }
    f->touched |= UINT32_C(1) << r->node;
    if (r->kind <= SIM_REC_LEAVE) {
        const bool runs = r->kind == SIM_REC_BOOT || r->kind == SIM_REC_RESUME;
        f->statuses[r->node] = runs ? RUNNING : r->kind == SIM_REC_PAUSE ? PAUSED : DOWN;
    } else if (r->kind == SIM_REC_SEND && f->now_ns >= f->from_ns) {
        note_send(f, r);
    } else if ((r->kind == SIM_REC_DELIVER || r->kind == SIM_REC_DROP) && f->now_ns >= f->from_ns) {
        ROW(f, "arrive", r->peer, r->node, (int64_t)(r->a >> 8), r->kind == SIM_REC_DROP);
        end_row(f);
    }
}

static bool put_operations(struct film *f)
{
    size_t count;
    const struct sim_history_row *rows = sim_world_history(f->session->world, &count);
    uint64_t *stale_ns = page_staleness(f->session->world);
    if (!stale_ns) {
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        const struct sim_history_row *row = &rows[i];
        const bool writes = row->operation.function == SIM_WRITE;
        const bool gave_up = row->outcome == SIM_OUTCOME_INFO;
        const uint64_t end_ns = gave_up && row->result ? row->result : row->return_ns;
        (void)fprintf(f->out,
                      "[\"operation\",%" PRIu32 ",%d,%" PRIu64 ",%" PRIu64 ",%" PRId64 ",%" PRIu32
                      ",%" PRIu64 ",%d],",
                      sim_session_node(row->operation.client), writes,
                      writes    ? row->operation.value
                      : gave_up ? 0
                                : row->result,
                      row->invoke_ns, end_ns == SIM_NEVER ? -1 : (int64_t)end_ns, row->outcome,
                      stale_ns[i], (int)row->server);
    }
    free(stale_ns);
    return true;
}

static char *fail(struct page_session *session, const char *problem)
{
    (void)snprintf(session->runner.problem, sizeof session->runner.problem, "%s", problem);
    return NULL;
}

char *page_film_take(struct page_session *session, uint64_t from_ns)
{
    static struct film f; /* The world keeps the address of its sink. */
    static const struct sim_sink sink = {.context = &f, .kinds = UINT32_MAX, .record = collect};
    const struct sim_plan *plan = &session->scenario->plan;
    if (plan->node_count > NODES_MAX) {
        return fail(session, "the live cluster shows at most 24 nodes and clients");
    }
    char *text = NULL;
    size_t size_bytes;
    f = (struct film){.session = session,
                      .out = open_memstream(&text, &size_bytes),
                      .from_ns = from_ns,
                      .node_count = plan->node_count,
                      .server_count = plan->groups[0].node_count,
                      .touched = UINT32_MAX,
                      .highest_term = -1,
                      .leader = SIM_NOBODY};
    if (!f.out) {
        return fail(session, "out of memory");
    }
    memset(f.states, 0xff, sizeof f.states); /* No server is in this state. */
    (void)fputc('[', f.out);
    for (uint32_t i = 0; i < plan->node_count; i++) {
        const struct sim_plan_node *node = &plan->nodes[i];
        (void)fprintf(f.out, "[\"node\",\"%s\",\"%s\"],", node->name,
                      node->kind ? node->kind->name : "");
    }
    const bool ran = page_session_watch(session, &sink);
    bool complete = false;
    if (ran) {
        f.touched = UINT32_MAX;
        note_changes(&f);
        complete = put_operations(&f);
        (void)fprintf(f.out, "[\"end\",\"%016" PRIx64 "\"]]", sim_world_hash(session->world));
    }
    complete = complete && !ferror(f.out);
    if (fclose(f.out) == 0 && complete) {
        return text;
    }
    free(text);
    return ran ? fail(session, "out of memory") : NULL;
}
