/* The evidence that a history must have before it holds. Every model needs a read that could have
 * seen a write. A session guarantee also needs the two operations of one process that it relates.
 */
#include <stdlib.h>

#include "cli/check/check.h"

static const struct guarantee {
    uint32_t check;   /* enum sim_check */
    bool after_write; /* The first operation is a write, or else a read that saw one. */
    bool of_reads;    /* The second is a read of the same key, or else a write of any key. */
    const char *lack;
} guarantees[] = {
    {SIM_CHECK_READ_YOUR_WRITES, true, true, "no process read a key after writing it"},
    {SIM_CHECK_MONOTONIC_READS, false, true, "no process read a key again after seeing a write"},
    {SIM_CHECK_MONOTONIC_WRITES, true, false, "no read could have seen a process's second write"},
    {SIM_CHECK_WRITES_FOLLOW_READS, false, false,
     "no read could have seen a write that a process made after seeing another"},
};

struct first_writes { /* Of a key: the invocations of the two earliest operations that wrote it. */
    uint32_t first, second;
};

/* Could a read have seen the write of another operation? */
static bool has_evidence(const struct check_accesses *all, struct first_writes *keys)
{
    for (size_t key = 0; key < all->key_count; key++) {
        keys[key] = (struct first_writes){UINT32_MAX, UINT32_MAX};
    }
    for (const struct check_access *a = all->list; a < all->list + all->count; a++) {
        struct first_writes *w = &keys[a->key];
        if (a->writes && a->invoked < w->first) {
            *w = (struct first_writes){a->invoked, w->first};
        } else if (a->writes && a->invoked > w->first && a->invoked < w->second) {
            w->second = a->invoked;
        }
    }
    for (const struct check_access *a = all->list; a < all->list + all->count; a++) {
        const struct first_writes *w = &keys[a->key];
        if (a->reads && (a->saw || (w->first == a->invoked ? w->second : w->first) < a->returned)) {
            return true;
        }
    }
    return false;
}

static int by_session(const void *left, const void *right)
{
    const struct check_access *a = left, *b = right;
    return a->process != b->process ? (a->process > b->process) - (a->process < b->process)
                                    : (a->invoked > b->invoked) - (a->invoked < b->invoked);
}

/* Of the reads or of the writes, keep only those that the guarantee constrains. `began` has a zero
 * for each key. */
static void keep_constrained(struct check_accesses *all, const struct guarantee *g, uint32_t *began)
{
    qsort(all->list, all->count, sizeof *all->list, by_session);
    for (struct check_access *a = all->list; a < all->list + all->count; a++) {
        uint32_t *process = &began[g->of_reads ? a->key : 0]; /* With a first operation, from 1. */
        const bool follows = *process == a->process + 1;
        if (g->after_write ? a->writes : a->saw) {
            *process = a->process + 1;
        }
        a->reads &= follows || !g->of_reads;
        a->writes &= follows || g->of_reads;
        a->saw &= g->of_reads; /* It may have seen a write that does not count. */
    }
}

/* A read before the writes of its key has still tested a stated initial value: `accepted`. */
static const char *general_lack(const struct check_accesses *all, const struct first_writes *keys,
                                bool *accepted)
{
    bool read = false, written = false;
    for (const struct check_access *a = all->list; a < all->list + all->count; a++) {
        read |= a->reads;
        written |= a->writes;
        *accepted |= a->initial && keys[a->key].first != UINT32_MAX;
    }
    return read && written ? "no read could have seen a write, because each ended before another "
                             "operation wrote its key"
           : read          ? "no write succeeded"
           : written       ? "no read succeeded"
                           : "no operation succeeded";
}

bool check_weigh(struct check_accesses all, uint32_t check, struct check_answer *answer)
{
    struct first_writes *keys = calloc(all.key_count + 1, sizeof *keys);
    uint32_t *began = calloc(all.key_count + 1, sizeof *began);
    const bool good = all.list && keys && began;
    if (good && answer->result.verdict != SIM_VIOLATED) { /* A violation is its own evidence. */
        bool accepted = false;
        const char *lack = has_evidence(&all, keys) ? NULL : general_lack(&all, keys, &accepted);
        for (size_t i = 0; i < sizeof guarantees / sizeof *guarantees; i++) {
            accepted &= guarantees[i].check != check;
            if (!lack && guarantees[i].check == check) {
                keep_constrained(&all, &guarantees[i], began);
                lack = has_evidence(&all, keys) ? NULL : guarantees[i].lack;
            }
        }
        if (lack) {
            gaps_note(&answer->gaps, accepted, GAP_NOTHING_TESTED, "%s", lack);
        }
    }
    free(all.list);
    free(keys);
    free(began);
    return good;
}
