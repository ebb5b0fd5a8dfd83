/* Delta debugging of a list (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing
 * input", IEEE TSE 28(2), 2002): leave out halves, then quarters, ... then single elements, and
 * continue with each result that still fails. In the end every remaining element is needed. */
#include "scenarios/src/shrink/shrink.h"

struct array {
    void *elements;
    uint32_t *count;
    size_t element_bytes;
};

static struct array array_of(struct sim_plan *plan, enum shrink_list list)
{
    const struct array arrays[] = {
        [SHRINK_FAULTS] = {plan->faults, &plan->fault_count, sizeof *plan->faults},
        [SHRINK_FATES] = {plan->fates, &plan->fate_count, sizeof *plan->fates},
        [SHRINK_SCRIPT] = {plan->script, &plan->script_count, sizeof *plan->script},
        [SHRINK_LINKS] = {plan->links, &plan->link_count, sizeof *plan->links}};
    return arrays[list];
}

void shrink_remove(struct sim_plan *plan, enum shrink_list list, uint32_t first, uint32_t count)
{
    const struct array array = array_of(plan, list);
    char *at = (char *)array.elements + first * array.element_bytes;
    *array.count -= count;
    memmove(at, at + count * array.element_bytes, (*array.count - first) * array.element_bytes);
}

static bool try_without(struct shrink *s, enum shrink_list list, uint32_t first, uint32_t count)
{
    struct sim_plan candidate;
    if (!shrink_copy(s, &candidate)) {
        return false;
    }
    shrink_remove(&candidate, list, first, count);
    return shrink_try(s, &candidate);
}

/* Leave out each piece of this size, the last one first, since later elements are less likely to be
 * needed. */
static bool sweep(struct shrink *s, enum shrink_list list, uint32_t piece)
{
    bool smaller = false;
    uint32_t end = *array_of(&s->best, list).count;
    while (end > 0 && !shrink_is_over(s)) {
        const uint32_t first = end > piece ? end - piece : 0;
        smaller = try_without(s, list, first, end - first) || smaller;
        end = first;
    }
    return smaller;
}

bool shrink_ddmin(struct shrink *s, enum shrink_list list)
{
    bool smaller = false;
    uint32_t piece = *array_of(&s->best, list).count;
    while (piece > 0 && !shrink_is_over(s)) {
        const bool went = sweep(s, list, piece);
        smaller = smaller || went;
        /* Repeat single elements: once one is removed, another may no longer be needed. */
        if (piece > 1 || !went) {
            piece = piece > 1 ? (piece + 1) / 2 : 0;
        }
    }
    return smaller;
}
