/* The check starts_again: a restarted server neither exits nor hangs before it works. */
#include "nodes/server/server.h"
#include "sim/check/checker.h"

enum key { FIRST_START, STARTING, HEALED_NS }; /* Of the check's map, for each node. */

void server_starts_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation)
{
    const struct server_observation *o = observation;
    if (o->news == SERVER_BOOTED) {
        sim_checker_put(checker, node, STARTING, o->again);
        sim_checker_put(checker, node, FIRST_START, !o->again);
        sim_checker_put(checker, node, HEALED_NS, 0);
    } else if (o->news == SERVER_HANGS) {
        sim_checker_put(checker, node, HEALED_NS, sim_checker_now_ns(checker) - SERVER_PATIENCE_NS);
    } else if (o->news == SERVER_STARTED && sim_checker_get(checker, node, FIRST_START)) {
        sim_checker_put(checker, node, FIRST_START, false);
    } else if (o->news == SERVER_STARTED && sim_checker_get(checker, node, STARTING)) {
        sim_checker_put(checker, node, STARTING, false);
        sim_checker_exercise(checker);
    } else if (o->news == SERVER_START_FAILED) {
        sim_checker_violate(checker, node, "%s does not start again; %s",
                            sim_checker_name(checker, node), o->text);
    }
}

uint32_t server_starts_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    if (!sim_checker_get(checker, node, STARTING)) {
        /* Even a short run must notice a server that never listens. */
        return sim_checker_get(checker, node, FIRST_START) ? SIM_ASK_LATER : SIM_NOBODY;
    }
    if (!sim_checker_get(checker, node, HEALED_NS)) {
        sim_checker_put(checker, node, HEALED_NS, sim_checker_now_ns(checker));
    }
    return SIM_ASK_LATER;
}

void server_starts_finish(void *state, struct sim_checker *checker)
{
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        if (!sim_checker_state(checker, sim_checker_node(checker, i))) {
            return; /* The others may be waiting for a quorum. */
        }
    }
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const uint64_t healed_ns = sim_checker_get(checker, node, HEALED_NS);
        const uint64_t waited_ns = sim_checker_now_ns(checker) - healed_ns;
        if (sim_checker_get(checker, node, STARTING) && healed_ns &&
            waited_ns >= SERVER_PATIENCE_NS) {
            sim_checker_violate(checker, node,
                                "%s does not start again; it still does not work after %u s",
                                sim_checker_name(checker, node), (unsigned)(waited_ns / SIM_S));
        }
    }
}
