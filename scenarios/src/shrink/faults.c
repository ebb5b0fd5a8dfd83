/* Fewer faults, and simpler ones: without an end, without a spread, between single nodes. */
#include <stdlib.h>

#include "scenarios/src/shrink/shrink.h"

static void try_fault(struct shrink *s, uint32_t index, const struct sim_fault *fault)
{
    struct sim_plan candidate;
    if (shrink_copy(s, &candidate)) {
        candidate.faults[index] = *fault;
        shrink_try(s, &candidate);
    }
}

/* Remove the end of a fault, if the failure comes before it or does not depend on it. */
static void try_endless(struct shrink *s, uint32_t index)
{
    struct sim_fault f = s->best.faults[index];
    if (f.for_ns > 0) {
        f.for_ns = 0;
        try_fault(s, index, &f);
    }
}

/* Let a fault begin at its time, if it need not wait for a call. */
static void try_untied(struct shrink *s, uint32_t index)
{
    struct sim_fault f = s->best.faults[index];
    if (f.tie.present) {
        f.tie = (struct sim_tie){.present = false};
        try_fault(s, index, &f);
    }
}

/* One selector less, from the last on. */
static void try_fewer(struct shrink *s, uint32_t index, bool peers)
{
    const struct sim_fault *best = &s->best.faults[index];
    for (uint32_t i = peers ? best->peers.count : best->targets.count; i-- > 0;) {
        struct sim_fault f = s->best.faults[index];
        struct sim_selection *selection = peers ? &f.peers : &f.targets;
        if (selection->count < 2) {
            break;
        }
        memmove(&selection->selectors[i], &selection->selectors[i + 1],
                (selection->count - i - 1) * sizeof selection->selectors[0]);
        selection->count--;
        try_fault(s, index, &f);
    }
}

/* ---- The knobs that a fault changes ---------------------------------------------------------- */

/* The row of those knobs; NULL if the kind changes none. */
static const struct sim_knob *change_of(const struct sim_fault *f)
{
    const struct sim_knob *k = sim_fault_arguments(f->kind);
    while (k->type != SIM_KNOB_END && (k->name || k->type != SIM_KNOB_OBJECT)) {
        k = sim_knob_next(k);
    }
    return k->type == SIM_KNOB_END ? NULL : k;
}

/* Let it change the knobs of these fields only; the others get their defaults, as when a scenario
 * does not name them. */
static void keep_fields(struct sim_fault *f, const struct sim_knob *change, uint32_t fields)
{
    const struct sim_fault old = *f;
    sim_knobs_init(change->part, (char *)f + change->offset);
    sim_knobs_apply(change->part, (char *)f + change->offset, (const char *)&old + change->offset,
                    fields);
    sim_knob_set(change - 1, f, fields);
}

/* One field less. "latency" says two of them. */
static void try_fewer_knobs(struct shrink *s, uint32_t index)
{
    const struct sim_knob *change = change_of(&s->best.faults[index]);
    for (uint32_t field = 0; change && field < 32; field++) {
        struct sim_fault f = s->best.faults[index];
        const uint32_t fields = (uint32_t)sim_knob_get(change - 1, &f);
        const bool latency = f.kind == SIM_FAULT_LINK && (fields >> SIM_LINK_LATENCY & 1);
        uint32_t fewer = fields & ~(UINT32_C(1) << field);
        if (latency && field == SIM_LINK_LATENCY) {
            fewer &= ~(UINT32_C(1) << SIM_LINK_USE_BASE);
        }
        if (fewer == fields || fewer == 0 || (latency && field == SIM_LINK_USE_BASE)) {
            continue;
        }
        keep_fields(&f, change, fewer);
        try_fault(s, index, &f);
    }
}

/* Replace a distribution by its middle: the median, or near it. False if it is a constant. */
static bool settle_dist(struct sim_dist *dist)
{
    const uint64_t middle = UINT64_C(1) << 63;
    if (dist->kind == SIM_DIST_CONSTANT) {
        return false;
    }
    const uint64_t value = sim_dist_sample(dist, middle, middle);
    *dist = (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a = value};
    return true;
}

static void settle(const struct sim_knob *table, void *knobs)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        struct sim_dist *dist = (void *)((char *)knobs + k->offset);
        if (k->type == SIM_KNOB_OBJECT) {
            settle(sim_knob_inside(k), dist);
        } else if (sim_knob_is_dist(k)) {
            settle_dist(dist);
        }
    }
}

static void try_constant(struct shrink *s, uint32_t index)
{
    struct sim_fault f = s->best.faults[index];
    const struct sim_knob *change = change_of(&f);
    settle(sim_fault_arguments(f.kind), &f);
    if (change) {
        keep_fields(&f, change, (uint32_t)sim_knob_get(change - 1, &f));
    }
    if (memcmp(&f, &s->best.faults[index], sizeof f) != 0) {
        try_fault(s, index, &f);
    }
}

/* ---- Together ------------------------------------------------------------------------------- */

void shrink_faults(struct shrink *s)
{
    shrink_ddmin(s, SHRINK_FAULTS);
    for (uint32_t i = 0; i < s->best.fault_count && !shrink_is_over(s); i++) {
        try_endless(s, i);
        try_untied(s, i);
        try_fewer(s, i, false);
        try_fewer(s, i, true);
        try_fewer_knobs(s, i);
        try_constant(s, i);
    }
}

/* ---- Fates instead of chance ---------------------------------------------------------------- */

/* Make the network deterministic: a constant delay for every link, and an explicit fate, by kind
 * and ordinal, for each message that needs another delay or must be lost. This is useful only if
 * few fates remain, so it is tried on a branch. */

#define MESSAGES_MAX 1500 /* More take too long, and do not make a short scenario. */

/* ---- What happened to each message ---------------------------------------------------------- */

struct messages {
    struct sim_fate_override *fates;      /* One for each message sent, in order. */
    uint64_t link_ordinals[MESSAGES_MAX]; /* Its number on its link, whatever its kind. */
    uint64_t sent_ns[MESSAGES_MAX];
    uint32_t count;
};

static void note_sent(struct messages *messages, const struct sim_record *r)
{
    uint64_t ordinal = 1;
    for (uint32_t i = 0; i < messages->count; i++) {
        const struct sim_fate_override *f = &messages->fates[i];
        ordinal += f->from == r->node && f->to == r->peer && f->message_kind == r->detail;
    }
    messages->link_ordinals[messages->count] = r->a >> 8;
    messages->sent_ns[messages->count] = r->time_ns;
    messages->fates[messages->count++] =
        (struct sim_fate_override){.from = r->node,
                                   .to = r->peer,
                                   .message_kind = r->detail,
                                   .action = r->a & SIM_FATE_LOST ? SIM_ACT_DROP : SIM_ACT_DELIVER,
                                   .ordinal = ordinal};
}

/* Did it arrive, or would it have without a cut or a crash? */
static void note_end(struct messages *messages, const struct sim_record *r)
{
    for (uint32_t i = messages->count; i-- > 0;) {
        struct sim_fate_override *f = &messages->fates[i];
        if (f->from == r->peer && f->to == r->node && messages->link_ordinals[i] == r->a >> 8) {
            f->action = SIM_ACT_DELAY;
            f->delay_ns = r->time_ns - messages->sent_ns[i];
            return;
        }
    }
}

/* False if they are too many. */
static bool collect(struct shrink *s, struct messages *messages)
{
    const uint32_t kinds = 1u << SIM_REC_SEND | 1u << SIM_REC_DELIVER | 1u << SIM_REC_DROP;
    struct shrink_watch watch;
    struct sim_world *world;
    bool good = shrink_watch(s, kinds, &watch, &world);
    for (size_t i = 0; good && i < watch.count; i++) {
        const struct sim_record *r = &watch.records[i];
        if (r->time_ns > s->failure.at_ns) {
            break;
        }
        good = r->kind != SIM_REC_SEND || messages->count < MESSAGES_MAX;
        if (good && r->kind == SIM_REC_SEND) {
            note_sent(messages, r);
        } else if (good) {
            note_end(messages, r);
        }
    }
    free(watch.records);
    return good;
}

/* ---- Links without chance ------------------------------------------------------------------- */

/* True if there was any. */
static bool settle_link(struct sim_link_change *change)
{
    const uint32_t random =
        1u << SIM_LINK_LOSS | 1u << SIM_LINK_BURST | 1u << SIM_LINK_REORDER | 1u << SIM_LINK_JITTER;
    bool changed = (change->fields & random) != 0;
    change->fields &= ~random;
    if (change->fields >> SIM_LINK_LATENCY & 1) {
        changed = settle_dist(&change->knobs.latency) || changed;
    }
    shrink_reset_unused(change);
    return changed;
}

static bool settle_links(struct sim_plan *plan)
{
    bool changed = false;
    for (uint32_t i = plan->link_count; i-- > 0;) {
        changed = settle_link(&plan->links[i].change) || changed;
        if (plan->links[i].change.fields == 0) {
            shrink_remove(plan, SHRINK_LINKS, i, 1);
        }
    }
    for (uint32_t i = plan->fault_count; i-- > 0;) {
        struct sim_fault *f = &plan->faults[i];
        if (f->kind == SIM_FAULT_LINK) {
            changed = settle_link(&f->link) || changed;
            if (f->link.fields == 0) {
                shrink_remove(plan, SHRINK_FAULTS, i, 1);
            }
        }
    }
    return changed;
}

/* ---- Together ------------------------------------------------------------------------------- */

/* Replace the randomness of links by fates for all messages; false if the plan no longer fails. */
static bool write_down(struct shrink *s)
{
    struct sim_plan candidate;
    if (!shrink_copy(s, &candidate)) {
        return false;
    }
    struct messages messages = {.fates = calloc(MESSAGES_MAX, sizeof *messages.fates)};
    free(candidate.fates);
    candidate.fates = messages.fates;
    if (!messages.fates || !settle_links(&candidate) || !collect(s, &messages)) {
        sim_plan_release(&candidate);
        return false;
    }
    candidate.fate_count = messages.count;
    return shrink_try(s, &candidate);
}

bool shrink_fates(struct shrink *s)
{
    struct shrink branch;
    if (!shrink_branch(s, &branch)) {
        return false;
    }
    branch.luck = 0;
    bool good = write_down(&branch);
    branch.luck = s->luck;
    good = good && (shrink_ddmin(&branch, SHRINK_FATES) || branch.best.fate_count == 0) &&
           !shrink_is_over(&branch) && shrink_is_small(&branch);
    shrink_join(s, &branch, good);
    return good;
}
