/* The safety of the controllers' quorum. */
#include "nodes/kafka/checks/quorum.h"

#include "nodes/kafka/controller/controller.h"
#include "sim/check/checker.h"

enum { ELECTIONS, VOTERS, SNAPSHOTS, FIGURES };
static const struct sim_figure figures[FIGURES] = {
    [ELECTIONS] = {"controller_elections", "KRaft controller elections that had a winner", false},
    [VOTERS] = {"quorum_voters",
                "voters in the active controller's quorum at the end; 0: no controller is active",
                false},
    [SNAPSHOTS] = {"snapshots_fetched", "metadata snapshots that controllers and brokers fetched",
                   false}};

static uint32_t one_log(const void *state)
{
    return 1;
}

static bool view(const void *state, uint32_t number, struct sim_log_view *out)
{
    const struct kafka_controller *c = state;
    const struct kafka_quorum *q = &c->quorum;
    *out = (struct sim_log_view){.epoch = (uint64_t)q->ballot.epoch,
                                 .leader = q->role == KAFKA_QUORUM_LEADER ? c->node : SIM_NOBODY,
                                 .first = (uint64_t)q->log.start.offset,
                                 .end = (uint64_t)q->log.end,
                                 .commit = (uint64_t)q->hw};
    return true;
}

static bool entry(const void *state, struct sim_env *env, uint32_t number, uint64_t offset,
                  struct sim_entry_id *out)
{
    const struct kafka_controller *c = state;
    const struct kafka_metalog_record record =
        kafka_metalog_read(&c->quorum.log, env, (int64_t)offset);
    *out = (struct sim_entry_id){(uint64_t)record.epoch,
                                 sim_hash_bytes(record.bytes, record.size_bytes)};
    return true;
}

const struct sim_logs kafka_metadata_logs = {"metadata log", one_log, view, entry};

static void told(void *state, struct sim_checker *checker, const struct sim_told *told)
{
    uint64_t *counts = state;
    if (told->kind != &kafka_controller_kind) {
        return;
    }

    counts[ELECTIONS] += told->tell == KAFKA_TELL_ELECTED;
    counts[SNAPSHOTS] += told->tell == KAFKA_TELL_SNAPSHOT;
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
    .summary = "The KRaft quorum has one leader per epoch, that leader has all committed records, "
               "and all controllers commit the same record at each offset of the metadata log.",
    .state_bytes = FIGURES * sizeof(uint64_t),
    .promises = SIM_PROMISE_ONE_LEADER | SIM_PROMISE_COMMIT_KEPT | SIM_PROMISE_LEADER_COMPLETE |
                SIM_PROMISE_COMMIT_MONOTONIC,
    .told = told,
    .finish = finish,
    .figures = figures,
    .figure_count = FIGURES};
