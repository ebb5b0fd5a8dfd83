/* The check catches_up. Clients do not notice a replica that stays behind, until the majority needs
 * it. So after healing, this check pauses all but a bare majority and demands a write, until each
 * node has been part of such a majority. It comes before the final reads, whose load may repair the
 * replica.
 *
 * The adapter's reply counts, because a distant majority may be too slow for the clients. */
#include "nodes/server/server.h"
#include "sim/base/text.h"
#include "sim/base/verdict.h"
#include "sim/check/checker.h"

enum key { PROVEN, PAUSED, FIRST_REQUEST }; /* Of the check's map, for each node. */

static uint64_t mark_of(const struct sim_checker *checker, uint32_t place, enum key key)
{
    return sim_checker_get(checker, sim_checker_node(checker, place), key);
}

void server_catches_observed(void *state, struct sim_checker *checker, uint32_t node,
                             const void *observation)
{
    struct server_probe *probe = state;
    const struct server_observation *o = observation;
    const char *type = o->news == SERVER_MESSAGE ? body_text(o->body, "type") : NULL;
    probe->members_may_differ |= o->news == SERVER_OPERATION;
    if (type && strcmp(type, "write_ok") == 0) {
        probe->takes_writes = true;
        probe->is_answered |= cJSON_GetNumberValue(body_field(o->body, "in_reply_to")) >=
                              (double)sim_checker_get(checker, node, FIRST_REQUEST);
    }
}

static bool all_work(const struct sim_checker *checker)
{
    bool all = true;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct server *server = sim_checker_state(checker, sim_checker_node(checker, i));
        all = all && server && server->started && !server->terminating && !server->is_removed;
    }
    return all;
}

/* The majority has the leader, then nodes that are not yet proven, then others. */
static void begin_round(struct server_probe *probe, struct sim_checker *checker, uint32_t leader)
{
    const uint32_t count = sim_checker_nodes(checker);
    uint32_t followers = 0;
    sim_checker_put(checker, leader, PROVEN, true);
    for (uint32_t i = 0; i < 2 * count; i++) {
        const uint32_t node = sim_checker_node(checker, i % count);
        const struct server *server = sim_checker_state(checker, node);
        sim_checker_put(checker, node, FIRST_REQUEST, server->last_id + 1);
        if (node != leader && mark_of(checker, i % count, PROVEN) == i / count &&
            ++followers > count / 2) {
            sim_checker_put(checker, node, PAUSED, true);
            sim_checker_pause(checker, node, true);
        }
    }
    probe->began_ns = sim_checker_now_ns(checker);
    probe->is_answered = false;
}

static void end_round(struct server_probe *probe, struct sim_checker *checker)
{
    probe->began_ns = 0;
    probe->is_done = true;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const uint32_t node = sim_checker_node(checker, i);
        const bool is_proven = mark_of(checker, i, PROVEN) || !mark_of(checker, i, PAUSED);
        sim_checker_put(checker, node, PROVEN, is_proven);
        if (mark_of(checker, i, PAUSED)) {
            sim_checker_put(checker, node, PAUSED, false);
            sim_checker_pause(checker, node, false);
        }
        probe->is_done &= is_proven;
    }
    if (probe->is_done) {
        sim_checker_exercise(checker);
    }
}

/* Returns whether the check has more to do. */
static bool advance(struct server_probe *probe, struct sim_checker *checker)
{
    const uint64_t now_ns = sim_checker_now_ns(checker);
    if (probe->began_ns && !probe->is_answered) {
        return true;
    }
    if (probe->began_ns) {
        end_round(probe, checker);
    }
    if (probe->is_done || !probe->takes_writes || probe->members_may_differ ||
        sim_checker_nodes(checker) < 3 || !all_work(checker) ||
        now_ns + SERVER_PATIENCE_NS > sim_checker_end_ns(checker)) {
        return false;
    }
    const uint32_t leader = sim_checker_sole_leader(checker);
    if (leader != SIM_NOBODY) {
        begin_round(probe, checker, leader);
    }
    return true;
}

uint32_t server_catches_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    struct server_probe *probe = state;
    if (probe->looked_ns != sim_checker_now_ns(checker)) {
        probe->is_busy = advance(probe, checker);
        probe->looked_ns = sim_checker_now_ns(checker);
    }
    const struct server *server = sim_checker_state(checker, node);
    if (probe->began_ns && server && server->leads && !sim_checker_get(checker, node, PAUSED) &&
        probe->looked_ns >= probe->next_write_ns) {
        /* Ever more rarely, since each write in doubt makes the history harder to check. */
        probe->next_write_ns = probe->looked_ns + (probe->looked_ns - probe->began_ns) / 4;
        return sim_checker_ask_key(checker, SIM_WRITE, SERVER_PROBE_KEY);
    }
    return probe->is_busy ? SIM_ASK_LATER : SIM_NOBODY;
}

void server_catches_finish(void *state, struct sim_checker *checker)
{
    const struct server_probe *probe = state;
    const uint64_t waited_ns = sim_checker_now_ns(checker) - probe->began_ns;
    if (!probe->began_ns || probe->is_answered || waited_ns < SERVER_PATIENCE_NS ||
        !all_work(checker)) {
        return;
    }
    char behind[SIM_DETAIL_MAX] = "";
    char paused[SIM_DETAIL_MAX] = "";
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const char *name = sim_checker_name(checker, sim_checker_node(checker, i));
        if (mark_of(checker, i, PAUSED)) {
            SIM_APPEND(paused, "%s%s", *paused ? ", " : "", name);
        } else if (!mark_of(checker, i, PROVEN)) {
            SIM_APPEND(behind, "%s%s", *behind ? " or " : "", name);
        }
    }
    sim_checker_violate(checker, SIM_NOBODY,
                        "%s does not catch up after healing: with %s paused, the remaining "
                        "majority acknowledged no write in %u s",
                        *behind ? behind : "a node", paused, (unsigned)(waited_ns / SIM_S));
}
