/* The checks that a plan can switch on, by number and by name.
 *
 * The checks of enum sim_check apply to groups of any kind. A kind of node may have its own checks,
 * numbered from SIM_CHECKS_OF_KIND. A scenario says "election_safety" for every group that a check
 * fits, and "orders.election_safety" for one group.
 *
 * A bound on a measure is a check as well, judged when the run is over: its number is derived from
 * the measure. So code that lists, records or shrinks checks also handles bounds. */
#ifndef SIM_CHECKS_H
#define SIM_CHECKS_H

#include "sim/plan/measures.h"
#include "sim/plan/plan.h"

/* Numbers I.. are those of the invariant catalogue in sim/check/logs/consensus.c. A violation
 * enters the trace, and so the hash, with its number here: new invariants go before convergence. */
enum sim_check {
    SIM_CHECK_ELECTION_SAFETY,       /* I1 */
    SIM_CHECK_ONE_VOTE_PER_TERM,     /* I2 */
    SIM_CHECK_TERM_MONOTONIC,        /* I3 */
    SIM_CHECK_LEADER_APPEND_ONLY,    /* I4 */
    SIM_CHECK_LOG_MATCHING,          /* I5 */
    SIM_CHECK_LEADER_COMPLETENESS,   /* I6 */
    SIM_CHECK_STATE_MACHINE_SAFETY,  /* I7 */
    SIM_CHECK_COMMIT_DURABLE_QUORUM, /* I8 */
    SIM_CHECK_COMMIT_OWN_TERM,       /* I9 */
    SIM_CHECK_COMMIT_MONOTONIC,      /* I10 */
    SIM_CHECK_MATCH_HONEST,          /* I11 */
    SIM_CHECK_NEXT_AFTER_MATCH,      /* I12 */
    SIM_CHECK_ACKED_DURABLE,         /* I13 */
    SIM_CHECK_VOTE_UP_TO_DATE,       /* I14 */
    SIM_CHECK_LOG_CONTINUITY,        /* I17 */
    SIM_CHECK_EXACTLY_ONCE,          /* I19 */
    SIM_CHECK_CRASH_FREE,            /* I22 */
    SIM_CHECK_LIVENESS,              /* Progress after healing: holds, stuck or unavailable. */
    SIM_CHECK_LEASE_SAFETY,          /* I20 */
    SIM_CHECK_CONFIG_SAFETY,         /* I15 */
    SIM_CHECK_SNAPSHOT_SAFETY,       /* I16 */
    SIM_CHECK_DISRUPTION_FREE,       /* I23 */
    SIM_CHECK_MESSAGE_STORM,         /* I24 */
    SIM_CHECK_CONVERGENCE,  /* This and the following are judged at the end, and only if named. */
    SIM_CHECK_LINEARIZABLE, /* The consistency models: sim/consistency/models.c. */
    SIM_CHECK_STRICT_SERIALIZABLE,
    SIM_CHECK_STRONG_SESSION_SERIALIZABLE,
    SIM_CHECK_SERIALIZABLE,
    SIM_CHECK_SNAPSHOT_ISOLATION,
    SIM_CHECK_READ_COMMITTED,
    SIM_CHECK_SEQUENTIAL,
    SIM_CHECK_CAUSAL_CONVERGENCE,
    SIM_CHECK_CAUSAL_MEMORY,
    SIM_CHECK_CAUSAL,
    SIM_CHECK_PRAM,
    SIM_CHECK_READ_YOUR_WRITES,
    SIM_CHECK_MONOTONIC_READS,
    SIM_CHECK_MONOTONIC_WRITES,
    SIM_CHECK_WRITES_FOLLOW_READS,
    SIM_CHECK_MESSAGE_LOG,
    SIM_CHECK_COUNT
};
#define SIM_CHECKS_OF_KIND 256      /* The first check of the group's kind. */
#define SIM_CHECKS_OF_MEASURES 1024 /* The first bound. */

static inline bool sim_check_is_bound(uint32_t check)
{
    return check >= SIM_CHECKS_OF_MEASURES;
}
/* Is it a check of the group's kind? */
static inline bool sim_check_is_own(uint32_t check)
{
    return check >= SIM_CHECKS_OF_KIND && check < SIM_CHECKS_OF_MEASURES;
}
/* The check that bounds a measure; *group is 0 unless the measure is of one group. */
uint32_t sim_check_of_measure(const struct sim_measure *measure, uint32_t *group);
struct sim_measure sim_check_measure(uint32_t group, uint32_t check);
/* Is the value at most, less than, ... the bound? */
bool sim_bound_holds(const struct sim_bound *bound, uint64_t value);

struct sim_check_info {
    const char *name;    /* "election_safety" */
    const char *summary; /* A sentence, for `fallacy list checks`. */
};
extern const struct sim_check_info sim_check_infos[SIM_CHECK_COUNT];

/* The check of a group with this number; without a name if it has none. */
struct sim_check_info sim_check_info(const struct sim_plan *plan, uint32_t group, uint32_t check);
/* Resolve the name of a check for a group; SIM_NOBODY if the name does not include that group.
 * "orders.election_safety" is the check of one group, "election_safety" that of every group that
 * could violate it. If no group could, it belongs to the first, and is vacuous. */
uint32_t sim_check_meant(const struct sim_plan *plan, uint32_t group, const char *name);
/* Does any group of the plan have a check of this name? */
bool sim_check_exists(const struct sim_plan *plan, const char *name);

/* The name of a check in a plan: "election_safety", or "orders.election_safety" if the short name
 * is ambiguous. */
struct sim_check_name {
    char text[128];
};
struct sim_check_name sim_check_name(const struct sim_plan *plan, uint32_t group, uint32_t check);
/* Does a name include this check of the plan? "all" includes every check. */
bool sim_check_is_called(const struct sim_plan *plan, const struct sim_plan_check *check,
                         const char *name);
/* Does the check heal all nodes at the end of the run, to compare or ask them? */
bool sim_check_heals(const struct sim_plan *plan, const struct sim_plan_check *c);
/* "holds", "sometimes"; "" if nothing is expected. */
const char *sim_expected_name(uint32_t expected);

/* The check in the plan's list; NULL if it is not there, or does not exist. */
struct sim_plan_check *sim_plan_check(const struct sim_plan *plan, uint32_t group, uint32_t check);
/* The same, but adds a missing check, without an expectation. NULL: out of memory. */
SIM_NODISCARD struct sim_plan_check *sim_plan_add_check(struct sim_plan *plan, uint32_t group,
                                                        uint32_t check);
/* Add `check` (enum sim_check) for every group that its short name includes. False: out of
 * memory. */
SIM_NODISCARD bool sim_plan_add_checks(struct sim_plan *plan, uint32_t check);
/* Add the default checks: invariants, and the checks of the groups' kinds; `settles`: liveness as
 * well, which is "all". False: out of memory. */
SIM_NODISCARD bool sim_plan_add_all_checks(struct sim_plan *plan, bool settles);

/* Is this check of enum sim_check on for any group? */
bool sim_plan_checks(const struct sim_plan *plan, uint32_t check);
/* Has the plan a check that is judged once all nodes are healed and clients have stopped? */
bool sim_plan_heals(const struct sim_plan *plan);
/* The same, or a check that demands progress of a healed majority: both need time after the
 * faults. */
bool sim_plan_settles(const struct sim_plan *plan);

bool sim_group_has_clients(const struct sim_plan *plan, uint32_t group);
/* Does a check of the group ask its clients to replace their registers by new ones? */
bool sim_group_retires_keys(const struct sim_plan *plan, uint32_t group);

#endif
