#include "reports/page/module/capture.h"

#include <stdlib.h>

#include "reports/story/result_json.h"
#include "reports/story/story.h"

#define WRITES_MAX 300000  /* Of load generators, whose batches take few events. */
#define LINES_MAX 20000    /* Of real servers' logs. */
#define PARTITIONS_MAX 256 /* The leaders of further partitions are not drawn. */

struct page_leader {
    bool has_partitions;
    bool changed;
    int64_t terms[PARTITIONS_MAX]; /* 1 + the term in which it leads; 0: it does not lead. */
};

static cJSON *note_of(uint64_t time_ns, uint32_t node)
{
    cJSON *note = cJSON_CreateObject();
    result_json_u64(note, "timeNs", time_ns);
    result_json_u64(note, "node", node);
    return note;
}

static void note_cuts(struct page_capture *c, uint32_t from)
{
    bool *cuts = &c->cuts[(size_t)from * c->node_count];
    int peers[SIM_NODES_MAX];
    int count = 0;
    bool changed = false;
    for (uint32_t to = 0; to < c->node_count; to++) {
        const bool cut = to != from && sim_world_cut(c->world, from, to);
        changed |= cut != cuts[to];
        cuts[to] = cut;
        if (cut) {
            peers[count++] = (int)to;
        }
    }
    if (changed) {
        cJSON *note = note_of(c->trace.time_ns, from);
        cJSON_AddItemToObject(note, "peers", cJSON_CreateIntArray(peers, count));
        page_trace_append(&c->trace, "cuts", note);
    }
}

static void note_partitions(struct page_capture *c, uint32_t node)
{
    const uint32_t count = sim_inspect_log_count(c->world, node);
    for (uint32_t i = 0; i < count && i < PARTITIONS_MAX; i++) {
        struct sim_drawn_log replica;
        const bool leads = sim_inspect_log(c->world, node, i, &replica) && replica.leads;
        const int64_t term = leads ? replica.term + 1 : 0;
        if (term == c->leaders[node].terms[i]) {
            continue;
        }
        c->leaders[node].terms[i] = term;
        cJSON *note = note_of(c->trace.time_ns, node);
        result_json_u64(note, "partition", i);
        cJSON_AddStringToObject(note, "scope", leads ? replica.name : "");
        cJSON_AddNumberToObject(note, "term", (double)(term - 1));
        page_trace_append(&c->trace, "partitionLeaders", note);
    }
}

/* A record comes before its effects, so the world is read only when time advances. */
static void note_changes(struct page_capture *c)
{
    for (uint32_t node = 0; node < c->node_count; node++) {
        if (c->cuts_changed) {
            note_cuts(c, node);
        }
        if (c->leaders[node].changed) {
            note_partitions(c, node);
        }
        c->leaders[node].changed = false;
    }
    c->changed = c->cuts_changed = false;
}

static bool has(const uint64_t *set, uint32_t node)
{
    return set && (set[node / 64] >> (node % 64) & 1);
}

/* The smaller side of a partition that names two sides, and the peer if it cuts one link. */
static void note_sides(cJSON *note, const struct page_capture *c,
                       const struct sim_fault_at_hand *at)
{
    const bool halves = at->fault->shape == SIM_CUT_HALVES || at->fault->shape == SIM_CUT_BRIDGE;
    if (at->fault->kind != SIM_FAULT_PARTITION || (!halves && !at->peers)) {
        return;
    }
    int sides[2][SIM_NODES_MAX] = {0};
    int counts[2] = {0, 0};
    for (uint32_t side = 0; side < 2; side++) {
        for (uint32_t node = 0; node < c->node_count; node++) {
            if (halves ? at->places[node] == side : has(side ? at->peers : at->targets, node)) {
                sides[side][counts[side]++] = (int)node;
            }
        }
    }
    const int smaller = counts[1] < counts[0];
    cJSON_AddItemToObject(note, "side", cJSON_CreateIntArray(sides[smaller], counts[smaller]));
    if (at->fault->shape == SIM_CUT_BETWEEN && counts[0] == 1 && counts[1] == 1) {
        cJSON_AddNumberToObject(note, "peer", sides[1][0]);
    }
}

/* A fault has a record for each target; the first one gets the words. */
static void note_fault(struct page_capture *c, const struct sim_record *r)
{
    const struct sim_record *last = &c->last_fault;
    const bool continues = last->time_ns == r->time_ns && last->a == r->a && last->b == r->b;
    struct sim_fault_at_hand at_hand;
    if (r->b && !continues && r->a != UINT64_MAX) {
        const struct story_fault told = story_tell_fault(c->world, r);
        cJSON *note = cJSON_CreateObject();
        cJSON_AddNumberToObject(note, "event", (double)r->sequence);
        cJSON_AddStringToObject(note, "text", told.words);
        cJSON_AddStringToObject(note, "scope", told.scope);
        if (sim_world_fault_at_hand(c->world, &at_hand)) {
            note_sides(note, c, &at_hand);
        }
        page_trace_append(&c->trace, "faultTexts", note);
    }
    c->last_fault = *r;
    c->changed = c->cuts_changed = true;
}

static void add_sample(struct page_capture *c, uint64_t time_ns)
{
    c->samples[c->sample_count++] =
        (struct page_sample){time_ns, sim_inspect_cost_nano_dollars(c->world)};
    if (c->sample_count == PAGE_SAMPLES_MAX) {
        c->sample_count /= 2;
        c->sample_stride *= 2;
        for (uint32_t i = 0; i < c->sample_count; i++) {
            c->samples[i] = c->samples[2 * i + 1];
        }
    }
}

static void collect(void *context, const struct sim_record *r)
{
    struct page_capture *c = context;
    if (c->changed && r->time_ns > c->trace.time_ns) {
        note_changes(c);
    }
    page_trace_add_event(&c->trace, r,
                         r->kind == SIM_REC_SEND && sim_inspect_is_periodic(c->world));
    if ((r->sequence & (c->sample_stride - 1)) == 0) {
        add_sample(c, r->time_ns);
    }
    if (r->kind == SIM_REC_FAULT) {
        note_fault(c, r);
    } else if (r->kind == SIM_REC_BOOT) {
        memset(c->leaders[r->node].terms, 0, sizeof c->leaders->terms);
    } else if ((r->kind == SIM_REC_FACT || r->kind == SIM_REC_TELL) &&
               c->leaders[r->node].has_partitions) {
        c->changed = c->leaders[r->node].changed = true;
    }
}

/* Such an operation has no events of its own, which its sequence number 0 says. */
static void collect_operation(void *context, const struct sim_history_row *row, uint64_t stale_ns)
{
    struct page_capture *c = context;
    if (c->trace.operation_count == WRITES_MAX) {
        return;
    }
    const bool reads = row->operation.function == SIM_READ;
    page_trace_add_operation(&c->trace, row, reads, stale_ns,
                             &(struct page_operation){.name = reads ? "read" : "write"});
    if (c->trace.operation_count == WRITES_MAX) {
        result_json_u64(c->trace.head, "writesEndNs", row->return_ns);
    }
}

static void collect_write(void *context, uint64_t now_ns, uint32_t node,
                          enum sim_load_outcome outcome, uint64_t latency_ns, uint32_t attempts)
{
    static const uint32_t outcomes[] = {[SIM_LOAD_ACKED] = SIM_OUTCOME_OK,
                                        [SIM_LOAD_SENT] = SIM_OUTCOME_OK,
                                        [SIM_LOAD_FAILED] = SIM_OUTCOME_FAIL,
                                        [SIM_LOAD_IN_DOUBT] = SIM_OUTCOME_INFO};
    struct page_capture *c = context;
    const uint64_t begin_ns = latency_ns < now_ns ? now_ns - latency_ns : 0;
    const struct sim_history_row row = {.operation = {.client = node, .function = SIM_WRITE},
                                        .due_ns = begin_ns,
                                        .invoke_ns = begin_ns,
                                        .return_ns = now_ns,
                                        .server = SIM_NOBODY,
                                        .attempts = attempts,
                                        .outcome = outcomes[outcome]};
    collect_operation(c, &row, 0);
}

static void collect_loss(void *context, uint32_t node, uint64_t acked_ns, uint32_t count)
{
    struct page_capture *c = context;
    cJSON *note = note_of(acked_ns, node);
    result_json_u64(note, "count", count);
    page_trace_append(&c->trace, "losses", note);
}

#ifndef __wasm__ /* The page cannot run servers. */
/* Beyond LINES_MAX, only the lines that the story shows are kept. */
static void collect_line(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                         const char *text)
{
    struct page_capture *c = context;
    if (sim_world_plan(c->world)->nodes[node].kind->product &&
        (c->line_count++ < LINES_MAX || sim_world_is_narrating(c->world, node))) {
        cJSON *note = note_of(time_ns, node);
        cJSON_AddStringToObject(note, "text", text);
        page_trace_append(&c->trace, "lines", note);
    }
}
#endif

bool page_capture_init(struct page_capture *c, const struct sim_world *world)
{
    const struct sim_plan *plan = sim_world_plan(world);
    *c = (struct page_capture){
        .sink = {.context = c, .kinds = UINT32_MAX, .record = collect, .load = &c->load_sink},
        .load_sink = {.context = c,
                      .ended = collect_write,
                      .lost = collect_loss,
                      .marked = collect_operation},
        .world = world,
        .node_count = plan->node_count,
        .sample_stride = 1};
#ifndef __wasm__
    c->sink.log = collect_line;
#endif
    c->trace.head = cJSON_CreateObject();
    c->cuts = calloc((size_t)c->node_count * c->node_count, sizeof *c->cuts);
    c->leaders = calloc(c->node_count, sizeof *c->leaders);
    for (uint32_t i = 0; c->leaders && i < c->node_count; i++) {
        const struct sim_node_kind *kind = plan->nodes[i].kind;
        c->leaders[i].has_partitions = kind && kind->drawing && kind->drawing->partition_count;
    }
    return c->trace.head && c->cuts && c->leaders;
}

void page_capture_finish(struct page_capture *c)
{
    note_changes(c);
    add_sample(c, sim_world_now_ns(c->world));
    for (uint32_t i = 0; sim_inspect_cost_nano_dollars(c->world) > 0 && i < c->sample_count; i++) {
        cJSON *note = cJSON_CreateObject();
        result_json_u64(note, "timeNs", c->samples[i].time_ns);
        result_json_u64(note, "nanoDollars", c->samples[i].cost_nano_dollars);
        page_trace_append(&c->trace, "cost", note);
    }
}

void page_capture_release(struct page_capture *c)
{
    page_trace_release(&c->trace);
    free(c->cuts);
    free(c->leaders);
    memset(c, 0, sizeof *c);
}
