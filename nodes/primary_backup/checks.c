/* The checks of a group of servers, and the view of the log that they use. */
#include "nodes/primary_backup/primary_backup.h"

#include <inttypes.h>

/* ---- The log ------------------------------------------------------------------------------- */

/* Other settings roll back commits by design; `no_lost_writes` counts what that costs. */
static bool promises_commits(const struct pb *p)
{
    const bool falls_back =
        pb_setting(p, PB_MODE) == PB_SEMI_SYNC && pb_setting(p, PB_AFTER_TIMEOUT) == PB_FALL_BACK;
    return pb_setting(p, PB_PROMOTION) == PB_OF_QUORUM && !falls_back &&
           pb_setting(p, PB_FSYNC_INTERVAL) == 0;
}

/* A backup has dropped its diverging entries once its log ends in the current epoch. */
static bool view_log(const void *state, uint32_t log, struct sim_log_view *view)
{
    const struct pb *p = state;
    const bool promises = p->store.started && promises_commits(p);
    const bool follows =
        promises && p->known_primary != SIM_NOBODY && pb_entry(p, p->last_index)->epoch == p->epoch;
    *view = (struct sim_log_view){.epoch = p->epoch,
                                  .leader = p->primary.active || follows
                                                ? sim_group_member(p->store.env, p->known_primary)
                                                : SIM_NOBODY,
                                  .first = 1,
                                  .end = p->last_index + 1,
                                  .commit = promises ? p->commit_index + 1 : 1};
    return p->store.started;
}

static bool read_entry(const void *state, struct sim_env *env, uint32_t log, uint64_t index,
                       struct sim_entry_id *entry)
{
    const struct pb_entry *own = pb_entry(state, index);
    *entry = (struct sim_entry_id){own->epoch, store_digest(&own->operation)};
    return true;
}

const struct sim_logs pb_logs = {"log", store_one_log, view_log, read_entry};

void pb_log_moved(struct pb *p)
{
    if (promises_commits(p)) {
        sim_log_moved(p->store.env, 0);
    }
}

static void lost_told(void *state, struct sim_checker *checker, const struct sim_told *t)
{
    if (t->tell == PB_PROMOTED) {
        store_note_leader(state, checker, t->node);
        return;
    }
    const struct pb *p = sim_checker_state(checker, t->node);
    for (uint64_t index = t->words[0]; index <= t->words[1]; index++) {
        store_note_rollback(checker, t->node, store_digest(&pb_entry(p, index)->operation));
    }
}

/* Losses are counted when all servers follow one primary. */
static uint32_t lost_asks(void *state, struct sim_checker *checker, uint32_t node)
{
    const uint32_t leader = store_final_leader(checker, 0);
    const struct pb *primary = leader == SIM_NOBODY ? NULL : sim_checker_state(checker, leader);
    const struct pb *p = sim_checker_state(checker, node);
    const bool follows = primary && p && p->store.started && p->epoch == primary->epoch &&
                         p->known_primary == primary->store.self;
    return follows ? SIM_NOBODY : SIM_ASK_LATER;
}

/* ---- single_primary ------------------------------------------------------------------------ */

struct newest_primary {
    uint64_t epoch;
    uint32_t node;
    uint64_t since_ns;
    uint64_t split_max_ns;
};

static void single_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation)
{
    struct newest_primary *newest = state;
    const uint64_t epoch = ((const struct pb_observation *)observation)->epoch;
    const uint64_t now_ns = sim_checker_now_ns(checker);
    if (epoch > 1) {
        sim_checker_exercise(checker);
    }
    if (epoch > newest->epoch) {
        newest->epoch = epoch;
        newest->node = node;
        newest->since_ns = now_ns;
    } else if (node != newest->node) {
        newest->split_max_ns = sim_max(newest->split_max_ns, now_ns - newest->since_ns);
        sim_checker_figure(checker, 0, newest->split_max_ns);
        sim_checker_violate(checker, node,
                            "%s accepts an operation as the primary of epoch %" PRIu64
                            ", after %s accepted one in epoch %" PRIu64,
                            sim_checker_name(checker, node), epoch,
                            sim_checker_name(checker, newest->node), newest->epoch);
    }
}

const struct sim_check_kind pb_checks[PB_CHECK_COUNT] = {
    {STORE_NO_LOST_WRITES, .told = lost_told, .ended = store_note_write, .asks = lost_asks,
     .finish = store_judge_by_leader},
    {.name = "single_primary",
     .is_trade_off = true,
     .summary = "No primary accepts an operation after its successor has accepted one.",
     .state_bytes = sizeof(struct newest_primary),
     .observed = single_observed,
     .figures =
         &(const struct sim_figure){
             "split_brain_max", "Longest time in which two primaries accepted operations.", true},
     .figure_count = 1},
    {STORE_AGREEMENT},
    {STORE_LEADERSHIP},
    {STORE_LOGS_MATCH},
};
