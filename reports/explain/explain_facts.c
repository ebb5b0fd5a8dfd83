/* Choose the changes of facts to report: not every step of a commit index, but its last value. */
#include "reports/explain/explain_internal.h"

#include <stdlib.h>

/* By convention these facts come first, and matter most: role and term. */
#define LEADING_FACTS 2

/* For each fact of a node, its latest change, which a later one may still replace. */
struct pending {
    size_t at[SIM_FACTS_MAX];
};

static void forget(struct pending *pending)
{
    for (uint32_t fact = 0; fact < SIM_FACTS_MAX; fact++) {
        pending->at[fact] = EXPLAIN_NONE;
    }
}

/* Changes of other facts before a change of a leading fact are final. */
static void settle_before(const struct explain *e, struct pending *pending,
                          const struct sim_record *leading)
{
    for (uint32_t fact = leading->detail + 1; fact < SIM_FACTS_MAX; fact++) {
        const size_t at = pending->at[fact];
        if (at != EXPLAIN_NONE && e->records[at].record.time_ns != leading->time_ns) {
            pending->at[fact] = EXPLAIN_NONE;
        }
    }
}

/* Did a number change its direction? Then its last value is not enough: "term 4 (was 3)" would hide
 * a term that went from 4 to 1 and back. Facts that name a node have no direction. */
static bool turns(const struct sim_fact *fact, const struct explain_record *before,
                  const struct sim_record *now)
{
    const bool rose = (int64_t)before->record.a > (int64_t)before->was;
    return fact->values != sim_fact_is_node && rose != ((int64_t)now->a > (int64_t)now->b);
}

static void choose_fact(struct explain *e, size_t at, struct pending *pending)
{
    struct explain_record *r = &e->records[at];
    const uint32_t fact = r->record.detail;
    const struct sim_fact *about = &e->plan->nodes[r->record.node].kind->facts[fact];
    const bool named = explain_is_named(about);
    r->told = true;
    r->was = r->record.b;
    if (named || fact < LEADING_FACTS) {
        settle_before(e, pending, &r->record);
    }
    if (!named && pending->at[fact] != EXPLAIN_NONE &&
        !turns(about, &e->records[pending->at[fact]], &r->record)) {
        const uint64_t was = e->records[pending->at[fact]].was;
        r->was = was == r->record.a ? r->record.b : was; /* It has its old value again. */
        e->records[pending->at[fact]].told = false;
    }
    pending->at[fact] = named ? EXPLAIN_NONE : at;
}

/* A number that keeps changing is reported once, with its last value, unless something else
 * happened to the node in between. */
bool explain_choose_facts(struct explain *e)
{
    struct pending *pending = malloc((e->plan->node_count + 1) * sizeof *pending);
    for (uint32_t node = 0; pending && node < e->plan->node_count; node++) {
        forget(&pending[node]);
    }
    for (size_t i = 0; pending && i < e->count; i++) {
        struct explain_record *r = &e->records[i];
        r->told = false;
        if (!r->kept || r->record.node >= e->plan->node_count || !explain_is_milestone(e, r)) {
            continue;
        }
        if (r->record.kind == SIM_REC_FACT) {
            choose_fact(e, i, &pending[r->record.node]);
        } else {
            forget(&pending[r->record.node]);
        }
    }
    const bool chosen = pending != NULL;
    free(pending);
    return chosen;
}
