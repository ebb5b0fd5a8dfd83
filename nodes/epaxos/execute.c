/* The execution algorithm (the paper's section 4.3.2): the strongly connected components of the
 * dependency graph, dependencies first, found by Tarjan's algorithm without recursion. */
#include "nodes/clocks/vector.h"
#include "nodes/epaxos/epaxos.h"

static bool interfere(const struct sim_operation *a, const struct sim_operation *b)
{
    return b->sequence != 0 && a->key == b->key &&
           !(sim_function_reads(a->function) && sim_function_reads(b->function));
}

/* The next dependency that is not executed; NULL after the last. */
static struct epaxos_instance *next_dependency(const struct epaxos *e, struct epaxos_instance *of)
{
    struct epaxos_visit *v = &of->visit;
    for (; v->owner < e->store.size; v->owner++, v->number = 0) {
        v->number = sim_max(v->number, e->executed[v->owner]);
        while (v->number < of->vote.value.deps[v->owner]) {
            struct epaxos_instance *next = epaxos_at(e, v->owner, ++v->number);
            if (!next->executed &&
                interfere(&of->vote.value.operation, &next->vote.value.operation)) {
                return next;
            }
        }
    }
    return NULL;
}

/* Within a component. Equal values of seq occur, and all replicas must order them alike. */
static bool precedes(const struct epaxos_instance *a, const struct epaxos_instance *b)
{
    if (a->vote.value.seq != b->vote.value.seq) {
        return a->vote.value.seq < b->vote.value.seq;
    }
    return a->owner != b->owner ? a->owner < b->owner : a->number < b->number;
}

/* Execute and pop the instances of the stack that lie above `rest`. */
static void execute_component(struct epaxos *e, struct epaxos_instance **top,
                              const struct epaxos_instance *rest, epaxos_apply_fn apply)
{
    while (*top != rest) {
        struct epaxos_instance **first = top;
        for (struct epaxos_instance **link = top; *link != rest; link = &(*link)->visit.below) {
            first = precedes(*link, *first) ? link : first;
        }
        struct epaxos_instance *instance = *first;
        *first = instance->visit.below;
        instance->executed = true;
        apply(e, instance);
    }
}

/* An instance that `of` is known to depend on, or `of` itself, with an uncommitted dependency; NULL
 * if there is none. */
static const struct epaxos_instance *blocker(const struct epaxos *e,
                                             const struct epaxos_instance *of)
{
    const struct epaxos_instance *suspect = of->visit.blocker ? of->visit.blocker : of;
    return vector_leq(suspect->vote.value.deps, e->committed, e->store.size) ? NULL : suspect;
}

/* The search ends at a blocked instance. All on the stack depend on it, and remember that. */
static void search(struct epaxos *e, struct epaxos_instance *root, epaxos_apply_fn apply)
{
    const uint64_t before = e->visits;
    struct epaxos_instance *top = NULL;
    struct epaxos_instance *at = NULL;
    for (struct epaxos_instance *next = root; next || at;
         next = at ? next_dependency(e, at) : NULL) {
        if (!next) {
            struct epaxos_instance *parent = at->visit.parent;
            if (at->visit.low == at->visit.index) {
                execute_component(e, &top, at->visit.below, apply);
            } else {
                parent->visit.low = sim_min(parent->visit.low, at->visit.low);
            }
            at = parent;
        } else if (at && next->visit.index > before) {
            at->visit.low = sim_min(at->visit.low, next->visit.index);
        } else if (blocker(e, next)) {
            for (; top; top = top->visit.below) {
                top->visit.blocker = blocker(e, next);
            }
            return;
        } else {
            e->visits++;
            next->visit = (struct epaxos_visit){e->visits, e->visits, at, top};
            at = top = next;
        }
    }
}

void epaxos_execute(struct epaxos *e, epaxos_apply_fn apply)
{
    for (uint32_t i = 0; i < e->store.size; i++) {
        for (uint64_t number = e->executed[i] + 1; number <= e->highest[i]; number++) {
            struct epaxos_instance *instance = epaxos_at(e, i, number);
            if (instance->vote.status == EPAXOS_COMMITTED && !instance->executed) {
                search(e, instance, apply);
            }
            e->executed[i] += instance->executed && number == e->executed[i] + 1;
        }
    }
}
