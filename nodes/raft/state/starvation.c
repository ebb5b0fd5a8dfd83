/* A transfer that is merely slow never violates the check, because it stays with one snapshot. A
 * new term, a silent link, a new admission and any acknowledgement start the count again. */
#include "nodes/raft/state/starvation.h"

#include "sim/check/checker.h"

#include <inttypes.h>

#define ABANDONED_MAX 3

enum { TERM, SNAPSHOT, MATCH, HEARD_NS, ABANDONED }; /* The words for a leader and a follower. */

static void observed(void *state, struct sim_checker *checker, uint32_t node,
                     const void *observation)
{
    const struct raft_transfer *t = observation;
    const uint64_t link = (uint64_t)node << 32 | t->place;
    const uint64_t now_ns = sim_checker_now_ns(checker);
    uint64_t abandoned = 0;
    if (t->snapshot <= t->match) {
        sim_checker_put(checker, link, TERM, 0);
        return;
    }
    if (sim_checker_get(checker, link, TERM) == t->term &&
        sim_checker_get(checker, link, MATCH) == t->match &&
        now_ns - sim_checker_get(checker, link, HEARD_NS) <= t->silence_ns) {
        abandoned = sim_checker_get(checker, link, ABANDONED) +
                    (t->snapshot > sim_checker_get(checker, link, SNAPSHOT));
    }
    sim_checker_put(checker, link, TERM, t->term);
    sim_checker_put(checker, link, SNAPSHOT, t->snapshot);
    sim_checker_put(checker, link, MATCH, t->match);
    sim_checker_put(checker, link, HEARD_NS, now_ns);
    sim_checker_put(checker, link, ABANDONED, abandoned);
    sim_checker_exercise(checker);
    if (abandoned >= ABANDONED_MAX) {
        sim_checker_violate(
            checker, node,
            "%s abandoned %" PRIu64 " snapshots in a row in term %" PRIu64
            ", although %s kept answering; that follower has not completed any of them",
            sim_checker_name(checker, node), abandoned, t->term,
            sim_checker_name(checker, sim_checker_node(checker, t->place)));
    }
}

const struct sim_check_kind raft_starvation_check = {
    .name = "starvation_free",
    .summary = "A follower that keeps answering its leader receives a whole snapshot, even if the "
               "leader takes newer ones.",
    .observed = observed};
