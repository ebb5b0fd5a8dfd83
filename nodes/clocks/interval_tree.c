/* The paper's section 5. A function that builds a tree writes it at `out` and returns its end. */
#include "nodes/clocks/interval_tree.h"

enum { ZERO = 0, INNER = 1, ONE = 2 }; /* The words of an id. */
#define EXPANSION_COST 1000            /* More than any depth. */

static bool is_leaf(const uint32_t *tree)
{
    return !(*tree & INNER);
}

static uint32_t base(const uint32_t *tree)
{
    return *tree >> 1;
}

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

uint32_t itc_words(const uint32_t *tree)
{
    uint32_t count = 0;
    for (uint32_t open = 1; open > 0; count++) {
        open = is_leaf(tree + count) ? open - 1 : open + 1;
    }
    return count;
}

/* Child 0 or 1. An event leaf n is the same as (n, 0, 0). */
static const uint32_t *child(const uint32_t *tree, uint32_t side)
{
    static const uint32_t zero = ZERO;
    return is_leaf(tree) ? &zero : tree + 1 + (side ? itc_words(tree + 1) : 0);
}

static uint32_t *copy(uint32_t *out, const uint32_t *tree)
{
    const uint32_t count = itc_words(tree);
    memcpy(out, tree, count * sizeof *out);
    return out + count;
}

/* ---- Ids ---- */

/* Half 0 or 1 of an id that is not 0; NULL if it would be too deep. */
static uint32_t *split(uint32_t *out, const uint32_t *id, uint32_t half, uint32_t depth)
{
    if (depth == ITC_DEPTH_MAX) {
        return NULL;
    }
    const uint32_t *parts[] = {is_leaf(id) ? id : child(id, 0), is_leaf(id) ? id : child(id, 1)};
    *out++ = INNER;
    for (uint32_t side = 0; side < 2 && out; side++) {
        if (*parts[!side] == ZERO) {
            out = split(out, parts[side], half, depth + 1);
        } else if (side == half) {
            out = copy(out, parts[side]);
        } else {
            *out++ = ZERO;
        }
    }
    return out;
}

static uint32_t *sum(uint32_t *out, const uint32_t *a, const uint32_t *b)
{
    if (*a == ZERO || *b == ZERO) {
        return copy(out, *a == ZERO ? b : a);
    }
    assert(!is_leaf(a) && !is_leaf(b));
    uint32_t *right = sum(out + 1, child(a, 0), child(b, 0));
    uint32_t *end = sum(right, child(a, 1), child(b, 1));
    *out = out[1] == ONE && *right == ONE ? ONE : INNER;
    return *out == ONE ? out + 1 : end;
}

/* ---- Event trees ---- */

static uint32_t *leaf(uint32_t *out, uint32_t number)
{
    *out = number << 1;
    return out + 1;
}

/* Complete a node whose children are written, and normalise it. */
static uint32_t *close_node(uint32_t *out, uint32_t number, uint32_t *right, uint32_t *end)
{
    const uint32_t common = base(out + 1) < base(right) ? base(out + 1) : base(right);
    if (is_leaf(right) && out[1] == *right) {
        return leaf(out, number + common);
    }
    *out = (number + common) << 1 | INNER;
    out[1] -= common << 1;
    *right -= common << 1;
    return end;
}

static uint32_t height(const uint32_t *e)
{
    return base(e) + (is_leaf(e) ? 0 : larger(height(child(e, 0)), height(child(e, 1))));
}

/* `a_lift` and `b_lift` are the sums of the ancestors' numbers. */
static uint32_t *join(uint32_t *out, const uint32_t *a, uint32_t a_lift, const uint32_t *b,
                      uint32_t b_lift)
{
    a_lift += base(a);
    b_lift += base(b);
    if (is_leaf(a) && is_leaf(b)) {
        return leaf(out, larger(a_lift, b_lift));
    }
    uint32_t *right = join(out + 1, child(a, 0), a_lift, child(b, 0), b_lift);
    return close_node(out, 0, right, join(right, child(a, 1), a_lift, child(b, 1), b_lift));
}

static bool leq(const uint32_t *a, uint32_t a_lift, const uint32_t *b, uint32_t b_lift)
{
    a_lift += base(a);
    b_lift += base(b);
    return a_lift <= b_lift && (is_leaf(a) || (leq(child(a, 0), a_lift, child(b, 0), b_lift) &&
                                               leq(child(a, 1), a_lift, child(b, 1), b_lift)));
}

/* Raise the owned parts as far as that simplifies the tree. */
static uint32_t *fill(uint32_t *out, const uint32_t *id, const uint32_t *e)
{
    if (*id == ZERO || is_leaf(e)) {
        return copy(out, e);
    }
    if (*id == ONE) {
        return leaf(out, height(e));
    }
    uint32_t *right = fill(out + 1, child(id, 0), child(e, 0));
    uint32_t *end = fill(right, child(id, 1), child(e, 1));
    if (*child(id, 0) == ONE || *child(id, 1) == ONE) {
        (void)leaf(*child(id, 0) == ONE ? out + 1 : right, larger(base(out + 1), base(right)));
    }
    return close_node(out, base(e), right, end);
}

static uint32_t growth_cost(const uint32_t *id, const uint32_t *e)
{
    if (is_leaf(id)) {
        return *id == ONE ? 0 : UINT32_MAX;
    }
    const uint32_t left = growth_cost(child(id, 0), child(e, 0));
    const uint32_t right = growth_cost(child(id, 1), child(e, 1));
    return (left < right ? left : right) + 1 + (is_leaf(e) ? EXPANSION_COST : 0);
}

/* Increment the owned part that enlarges a filled tree least; the right one on a tie. */
static uint32_t *grow(uint32_t *out, const uint32_t *id, const uint32_t *e)
{
    if (*id == ONE) {
        return leaf(out, base(e) + 1);
    }
    const bool left =
        growth_cost(child(id, 0), child(e, 0)) < growth_cost(child(id, 1), child(e, 1));
    uint32_t *right = left ? grow(out + 1, child(id, 0), child(e, 0)) : copy(out + 1, child(e, 0));
    uint32_t *end = left ? copy(right, child(e, 1)) : grow(right, child(id, 1), child(e, 1));
    return close_node(out, base(e), right, end);
}

/* ---- Stamps ---- */

bool itc_fork(struct itc *stamp, struct itc *other)
{
    uint32_t kept[ITC_WORDS_MAX];
    if (*stamp->id == ZERO || !split(kept, stamp->id, 0, 0)) {
        return false;
    }
    (void)split(other->id, stamp->id, 1, 0);
    (void)copy(other->event, stamp->event);
    (void)copy(stamp->id, kept);
    return true;
}

void itc_event(struct itc *stamp)
{
    assert(*stamp->id != ZERO);
    uint32_t next[ITC_WORDS_MAX];
    (void)fill(next, stamp->id, stamp->event);
    if (itc_leq(next, stamp->event)) {
        (void)grow(next, stamp->id, stamp->event);
    }
    (void)copy(stamp->event, next);
}

void itc_join(struct itc *stamp, const struct itc *other)
{
    struct itc joined = {0};
    (void)sum(joined.id, stamp->id, other->id);
    (void)join(joined.event, stamp->event, 0, other->event, 0);
    *stamp = joined;
}

bool itc_leq(const uint32_t *a, const uint32_t *b)
{
    return leq(a, 0, b, 0);
}
