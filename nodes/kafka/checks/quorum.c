/* The safety of the controllers' quorum. */
#include "nodes/kafka/checks/quorum.h"

#include <inttypes.h>

#include "nodes/kafka/controller/controller.h"
#include "sim/check/checker.h"

enum { ELECTIONS, VOTERS, SNAPSHOTS, FIGURES };
static const struct sim_figure figures[FIGURES] = {
    [ELECTIONS] = {"controller_elections", "elections that a controller won", false},
    [VOTERS] = {"quorum_voters", "voters of the active controller at the end; 0: none is active",
                false},
    [SNAPSHOTS] = {"snapshots_fetched", "metadata snapshots that controllers and brokers fetched",
                   false}};

enum { LEADER_OF_EPOCH, DIGEST_AT_OFFSET }; /* The checker's maps. */

/* Remember the first value of a key; false if `value` differs from it. */
static bool agrees(struct sim_checker *checker, uint64_t map, uint64_t key, uint64_t value)
{
    const uint64_t known = sim_checker_get(checker, map, key);
    sim_checker_exercise(checker);
    if (!known) {
        sim_checker_put(checker, map, key, value + 1);
    }
    return !known || known == value + 1;
}

static void told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *counts = state;
    if (told->kind != &kafka_controller_kind) {
        return;
    }
    const char *name = sim_checker_name(checker, told->node);
    counts[ELECTIONS] += told->tell == KAFKA_TELL_ELECTED;
    counts[SNAPSHOTS] += told->tell == KAFKA_TELL_SNAPSHOT;
    if (told->tell == KAFKA_TELL_ELECTED &&
        !agrees(checker, LEADER_OF_EPOCH, told->words[0], told->node)) {
        sim_checker_violate(checker, told->node, "%s is the second leader of epoch %" PRIu64, name,
                            told->words[0]);
    }
    if (told->tell == KAFKA_TELL_METADATA &&
        !agrees(checker, DIGEST_AT_OFFSET, told->words[0], told->words[1] % INT64_MAX)) {
        sim_checker_violate(checker, told->node,
                            "%s commits a metadata record at offset %" PRIu64
                            ", where another one was committed before",
                            name, told->words[0]);
    }
}

static void finish(void *state, struct sim_checker *checker)
{
    uint64_t *counts = state;
    int32_t epoch = -1;
    for (uint32_t i = 0; i < sim_checker_nodes(checker); i++) {
        const struct kafka_controller *c = sim_checker_state(checker, sim_checker_node(checker, i));
        if (c && c->quorum.role == KAFKA_QUORUM_LEADER && c->quorum.ballot.epoch > epoch) {
            epoch = c->quorum.ballot.epoch;
            counts[VOTERS] = kafka_set_size(c->quorum.voters.places);
        }
    }
    for (uint32_t i = 0; i < FIGURES; i++) {
        sim_checker_figure(checker, i, counts[i]);
    }
}

const struct sim_check_kind kafka_quorum_check = {
    .name = "metadata_agrees",
    .summary = "Controllers elect one leader an epoch, and commit the same record at each offset "
               "of the metadata log.",
    .state_bytes = FIGURES * sizeof(uint64_t),
    .told = told,
    .finish = finish,
    .figures = figures,
    .figure_count = FIGURES};
