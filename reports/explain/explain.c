/* Find causes: the records of a run as a graph, and the part of it that led to the violation. */
#include "reports/explain/explain_internal.h"
#include "sim/base/heap.h"
#include "sim/plan/messages.h"
#include "sim/world/defer.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- Collecting -------------------------------------------------------------------------- */

static bool is_trigger(const struct sim_record *r)
{
    return r->kind == SIM_REC_BOOT || r->kind == SIM_REC_DELIVER || r->kind == SIM_REC_TIMER ||
           r->kind == SIM_REC_SYNCED || r->kind == SIM_REC_RESUME || r->kind == SIM_REC_SETTING ||
           (r->kind == SIM_REC_FAULT && r->detail == SIM_FAULT_COMMAND);
}

/* The plan's check that a violation belongs to. */
static const struct sim_plan_check *check_of(const struct explain *e,
                                             const struct sim_record *violation)
{
    return sim_plan_check(e->plan, (uint32_t)violation->b, violation->detail);
}

static void collect(void *context, const struct sim_record *record)
{
    struct explain *e = context;
    e->out_of_memory =
        e->out_of_memory || !sim_heap_room(&e->records, e->count, sizeof *e->records);
    if (e->violated || e->out_of_memory) {
        return;
    }
    const size_t at = e->count++;
    struct explain_record *r = &e->records[at];
    *r = (struct explain_record){.record = *record,
                                 .previous = EXPLAIN_NONE,
                                 .cause = EXPLAIN_NONE,
                                 .trigger = EXPLAIN_NONE};
    e->violated = record->kind == SIM_REC_VIOLATION &&
                  sim_check_is_called(e->plan, check_of(e, record), e->wanted);
    explain_note_fault(e, r);
    e->had_fault |= record->kind == SIM_REC_FAULT && record->detail != SIM_FAULT_HEAL;
    if (record->node >= e->plan->node_count) {
        return;
    }
    r->previous = e->last[record->node];
    e->last[record->node] = at;
    if (is_trigger(record)) {
        const size_t before = e->trigger[record->node];
        if (e->world && before != EXPLAIN_NONE &&
            sim_world_deferred_since(*e->world, record->node, e->records[before].record.sequence)) {
            e->records[before].changes = true;
        }
        e->trigger[record->node] = at;
        return;
    }
    r->trigger = e->trigger[record->node];
    if (r->trigger != EXPLAIN_NONE &&
        (record->kind == SIM_REC_FACT || record->kind == SIM_REC_TELL ||
         record->kind == SIM_REC_WRITE)) {
        e->records[r->trigger].changes = true;
    }
}

static void collect_note(void *context, uint64_t sequence, uint64_t time_ns, uint32_t node,
                         const char *text)
{
    struct explain *e = context;
    const bool told =
        e->world ? sim_world_is_narrating(*e->world, node) : e->plan->nodes[node].kind->narrates;
    if (e->violated || e->out_of_memory || !told) {
        return;
    }
    if (e->trigger[node] != EXPLAIN_NONE) {
        e->records[e->trigger[node]].narrated = true;
    }
    e->out_of_memory = !sim_heap_room(&e->notes, e->note_count, sizeof *e->notes);
    if (!e->out_of_memory) {
        struct explain_line *note = &e->notes[e->note_count++];
        *note = (struct explain_line){.time_ns = time_ns, .event = e->last[node] + 1, .node = node};
        (void)snprintf(note->words, sizeof note->words, "%s: %s", e->plan->nodes[node].name, text);
    }
}

struct explain *explain_new(const struct sim_plan *plan)
{
    struct explain *e = calloc(1, sizeof *e);
    if (!e) {
        return NULL;
    }
    e->plan = plan;
    e->wanted = "all";
    e->last = malloc((plan->node_count + 1) * sizeof *e->last);
    e->trigger = malloc((plan->node_count + 1) * sizeof *e->trigger);
    if (!e->last || !e->trigger) {
        explain_free(e);
        return NULL;
    }
    for (uint32_t node = 0; node < plan->node_count; node++) {
        e->last[node] = EXPLAIN_NONE;
        e->trigger[node] = EXPLAIN_NONE;
    }
    e->sink = (struct sim_sink){.context = e,
                                .kinds = (1u << SIM_REC_KIND_COUNT) - 1,
                                .record = collect,
                                .log = collect_note};
    return e;
}

void explain_free(struct explain *e)
{
    if (e) {
        for (size_t i = 0; i < e->count; i++) {
            free(e->records[i].fault_words);
        }
        free(e->records);
        free(e->last);
        free(e->trigger);
        free(e->notes);
        free(e->lines);
        free(e);
    }
}

void explain_only(struct explain *e, const char *check)
{
    e->wanted = check;
}

void explain_witness(struct explain *e, const struct sim_node_set *nodes)
{
    e->witnesses = *nodes;
}

const struct sim_sink *explain_sink(struct explain *e)
{
    return &e->sink;
}

const struct sim_plan_check *explain_check(const struct explain *e)
{
    return e->violated ? check_of(e, &e->records[e->count - 1].record) : NULL;
}

static bool join_messages(struct explain *e)
{
    size_t *sends = join_sends(e->records, sizeof *e->records, e->count);
    for (size_t i = 0; sends && i < e->count; i++) {
        e->records[i].cause = sends[i];
    }
    const bool joined = sends != NULL;
    free(sends);
    return joined;
}

/* ---- The cone ------------------------------------------------------------------------------- */

/* Several replies can cause a change together, as votes do; a request causes it alone. */
bool explain_gathers(const struct explain *e, size_t fact, size_t delivery)
{
    const struct explain_record *f = &e->records[fact];
    const struct sim_record *d = &e->records[delivery].record;
    if (f->trigger == EXPLAIN_NONE) {
        return false;
    }
    const struct sim_record *t = &e->records[f->trigger].record;
    return t->kind == SIM_REC_DELIVER && d->kind == SIM_REC_DELIVER && d->detail == t->detail &&
           sim_message_is_reply(e->plan, e->plan->nodes[t->node].kind, t->detail);
}

/* Mark the messages that together caused a named fact, such as a role, since the last change. */
static void keep_gathered(struct explain *e, size_t fact)
{
    const struct sim_record *f = &e->records[fact].record;
    const struct sim_node_kind *kind = e->plan->nodes[f->node].kind;
    if (!kind || f->detail >= kind->fact_count || !explain_is_named(&kind->facts[f->detail])) {
        return;
    }
    bool passed = false; /* The facts that changed together with this one. */
    for (size_t at = fact; at != EXPLAIN_NONE; at = e->records[at].previous) {
        passed |= at == e->records[fact].trigger;
        if (passed && e->records[at].record.kind == SIM_REC_FACT) {
            return;
        }
        if (explain_gathers(e, fact, at)) {
            e->records[at].changes = true;
        }
    }
}

/* Find the record at which the violation was complete. Checks at the end of a run name the record
 * that shows it; the origin is the latest record of that node up to there. */
static size_t find_origin(const struct explain *e)
{
    const struct sim_record *violation = &e->records[e->count - 1].record;
    size_t at =
        violation->a > 0 && violation->a < e->count ? (size_t)violation->a - 1 : e->count - 1;
    while (at > 0 && violation->node != SIM_NOBODY &&
           e->records[at].record.node != violation->node) {
        at--;
    }
    return at;
}

/* A violation without a node, such as a lack of progress, concerns every server. */
static void keep_servers(struct explain *e, size_t origin)
{
    if (e->records[origin].record.node < e->plan->node_count) {
        return;
    }
    for (uint32_t node = 0; node < e->plan->node_count; node++) {
        if (e->plan->nodes[node].kind && e->last[node] != EXPLAIN_NONE) {
            e->records[e->last[node]].kept = true;
        }
    }
}

/* Keep the other nodes of the violation, such as n3 in "n4 has another entry than n3". */
static void keep_witnesses(struct explain *e, size_t origin)
{
    for (uint32_t node = 0; node < e->plan->node_count; node++) {
        if (!e->plan->nodes[node].kind || !sim_node_set_has(&e->witnesses, node)) {
            continue;
        }
        size_t at = e->last[node];
        while (at != EXPLAIN_NONE && at > origin) {
            at = e->records[at].previous;
        }
        if (at != EXPLAIN_NONE) {
            e->records[at].kept = true;
        }
    }
}

/* Going backwards, each record is visited after everything that it may have caused. From a node's
 * latest kept record on, its past belongs to the cone. */
static void keep_cone(struct explain *e, size_t origin)
{
    struct explain_record *records = e->records;
    records[origin].kept = true;
    keep_servers(e, origin);
    keep_witnesses(e, origin);
    for (size_t i = origin + 1; i-- > 0;) {
        struct explain_record *r = &records[i];
        if (!r->kept) {
            continue;
        }
        if (r->record.kind == SIM_REC_FACT) {
            keep_gathered(e, i);
        }
        if (r->previous != EXPLAIN_NONE) {
            records[r->previous].kept = true;
        }
        if (r->cause != EXPLAIN_NONE && r->record.kind == SIM_REC_DELIVER && r->changes) {
            records[r->cause].kept = true;
        }
    }
    records[e->count - 1].kept = true;
}

/* Faults have no cause. They are kept if they concern a node of the cone, even after its last
 * message there, because its silence is a cause too. A partition's record stands on its target's
 * line; one towards a peer concerns both. */
static void keep_faults(struct explain *e, size_t origin)
{
    struct sim_node_set cone = {0};
    for (size_t i = 0; i <= origin; i++) {
        const struct sim_record *r = &e->records[i].record;
        if (r->node < e->plan->node_count && e->plan->nodes[r->node].kind) {
            if (e->records[i].kept) {
                sim_node_set_add(&cone, r->node);
            }
            e->records[i].kept |= r->kind == SIM_REC_FAULT && sim_node_set_has(&cone, r->node);
        }
        if (r->kind == SIM_REC_FAULT && r->peer < e->plan->node_count &&
            e->last[r->peer] != EXPLAIN_NONE) {
            e->records[i].kept = true;
        }
    }
}

/* ---- Lines ---------------------------------------------------------------------------------- */

static void tell_all(struct explain *e)
{
    size_t before = EXPLAIN_NONE; /* The record of the last line, unless that is a note. */
    for (size_t i = 0, note = 0; i < e->count; i++) {
        if (explain_starts_line(e, i)) {
            if (before == EXPLAIN_NONE ||
                !explain_join(e, before, i, &e->lines[e->line_count - 1])) {
                explain_tell(e, i, &e->lines[e->line_count++]);
            }
            before = i;
        }
        for (; note < e->note_count && e->notes[note].event <= i + 1; note++) {
            if (e->notes[note].event > 0 && e->records[e->notes[note].event - 1].kept) {
                e->lines[e->line_count++] = e->notes[note];
                before = EXPLAIN_NONE;
            }
        }
    }
    /* A check that judges at the end names the record at which the violation was complete. */
    const uint64_t event = e->records[e->count - 1].record.a;
    if (event > 0 && event < e->count) {
        e->lines[e->line_count - 1].time_ns = e->records[event - 1].record.time_ns;
    }
}

enum sim_status explain_causes(struct explain *e, const struct explain_line **lines, size_t *count)
{
    if (e->out_of_memory) {
        return SIM_ENOMEM;
    }
    if (!e->violated) {
        return SIM_EINVAL;
    }
    free(e->lines);
    e->line_count = 0;
    e->lines = NULL;
    if (!join_messages(e)) {
        return SIM_ENOMEM;
    }
    const size_t origin = find_origin(e);
    keep_cone(e, origin);
    keep_faults(e, origin);
    if (!explain_choose_facts(e)) {
        return SIM_ENOMEM;
    }
    size_t line_count_max = 1 + e->note_count;
    for (size_t i = 0; i < e->count; i++) {
        line_count_max += explain_starts_line(e, i);
    }
    e->lines = malloc(line_count_max * sizeof *e->lines);
    if (!e->lines) {
        return SIM_ENOMEM;
    }
    tell_all(e);
    *lines = e->lines;
    *count = e->line_count;
    return SIM_OK;
}

size_t explain_deliveries(const struct explain *e, const struct explain_line *line,
                          uint64_t *events, size_t capacity)
{
    const size_t effect = (size_t)line->event - 1;
    const uint32_t kind = e->records[effect].record.kind;
    const bool handles = kind == SIM_REC_FACT || kind == SIM_REC_TELL || kind == SIM_REC_RETURN ||
                         kind == SIM_REC_VIOLATION;
    const bool judged_later = e->records[effect].record.time_ns > line->time_ns;
    const size_t trigger = handles && !judged_later ? e->records[effect].trigger : EXPLAIN_NONE;
    size_t count = 0;
    for (size_t at = trigger; at != EXPLAIN_NONE && count < capacity;
         at = e->records[at].previous) {
        const struct explain_record *r = &e->records[at];
        if (r->record.kind == SIM_REC_FACT) {
            break;
        }
        if (r->record.kind == SIM_REC_DELIVER &&
            (at == trigger || (r->changes && explain_gathers(e, effect, at)))) {
            events[count++] = r->record.sequence;
        }
    }
    return count;
}

bool explain_cause_before(const struct explain *e, uint64_t time_ns, struct explain_line *line)
{
    for (size_t i = e->line_count; i-- > 0;) {
        if (e->lines[i].time_ns < time_ns) {
            *line = e->lines[i];
            return true;
        }
    }
    return false;
}

bool explain_between(const struct explain *e, uint64_t from_ns, uint64_t to_ns,
                     struct explain_line *line)
{
    if (explain_cause_before(e, to_ns, line) && line->time_ns >= from_ns) {
        return true;
    }
    for (size_t i = e->count; i-- > 0 && e->records[i].record.time_ns >= from_ns;) {
        const struct sim_record *r = &e->records[i].record;
        const bool begins = is_trigger(r) || r->kind == SIM_REC_INVOKE ||
                            r->kind == SIM_REC_ATTEMPT || r->kind == SIM_REC_DROP ||
                            explain_is_milestone(e, &e->records[i]);
        if (r->time_ns < to_ns && begins) {
            explain_tell(e, i, line);
            return true;
        }
    }
    return false;
}
