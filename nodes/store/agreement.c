#include "nodes/store/agreement.h"

#include "sim/check/checker.h"

#include <inttypes.h>

#define NODE_BITS 16

void store_decided(struct store *s, uint32_t log, uint64_t slot, uint64_t digest)
{
    sim_tell(s->env, 0, (const uint64_t[]){log, slot, digest}, 3);
}

/* The check's map has, for each slot, the digest of its first decision and the node plus 1. */
void store_check_agreement(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    const uint64_t log = told->words[0];
    const uint64_t slot = told->words[1];
    const uint64_t digest = told->words[2] >> NODE_BITS;
    const uint64_t first = sim_checker_get(checker, log, slot);
    if (first == 0) {
        sim_checker_put(checker, log, slot, digest << NODE_BITS | (told->node + 1));
        return;
    }
    sim_checker_exercise(checker);
    if (first >> NODE_BITS != digest) {
        sim_checker_violate(checker, told->node,
                            "%s decided a value for slot %" PRIu64 " of log %" PRIu64
                            ", but %s had decided a different one",
                            sim_checker_name(checker, told->node), slot, log,
                            sim_checker_name(checker, (uint16_t)first - 1U));
    }
}

const struct sim_tell_info store_tell_decided = STORE_TELL_DECIDED;

const struct sim_check_kind store_agreement = {
    .name = "agreement",
    .summary = "All nodes decide the same value for a slot, also across restarts.",
    .told = store_check_agreement,
};
