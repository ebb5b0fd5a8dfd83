#include "sim/consistency/sessions/causal.h"

#include "sim/consistency/sessions/precedence.h"
#include "sim/consistency/sessions/sequential.h"

/* Judge by the known writers of what was read. False: the trial has a violation, or the budget is
 * used up. */
typedef bool (*judge_fn)(struct sim_precedence *p);

static uint32_t place_of_stuck(const struct sim_precedence *p)
{
    return p->sessions->nodes[p->stuck].place;
}

static bool reads_initial(const struct sim_precedence *p, uint32_t read)
{
    return p->sessions->nodes[read].source == SIM_SOURCE_INITIAL;
}

/* ---- Causal order ---------------------------------------------------------------------------- */

static bool is_causal(struct sim_precedence *p)
{
    if (!sim_precedence_has_no_thin_air(p, "ThinAirRead") || !sim_precedence_add_sources(p)) {
        return false;
    }
    enum sim_closure closure = sim_precedence_close(p);
    if (closure == SIM_CYCLE) {
        sim_trial_violated(p->trial, "CyclicCO", "an operation causally precedes itself",
                           place_of_stuck(p));
    } else if (closure == SIM_CLOSED) {
        p->stuck = sim_precedence_find_overwritten(p, SIM_NODE_NOTHING);
        if (p->stuck == SIM_NODE_NOTHING) {
            return true;
        }
        closure = SIM_OVERWRITTEN;
        sim_trial_violated(
            p->trial, reads_initial(p, p->stuck) ? "WriteCOInitRead" : "WriteCORead",
            "this read returned a value that had been overwritten in its causal past",
            place_of_stuck(p));
    } else {
        return false;
    }
    sim_precedence_blame(p, closure);
    return false;
}

static bool converges(struct sim_precedence *p)
{
    if (!is_causal(p)) {
        return false;
    }
    p->reasons = p->edge_count; /* Visibility depends on causal order alone. */
    const bool added = sim_precedence_add_conflicts(p);
    const enum sim_closure closure = added ? sim_precedence_close(p) : SIM_GAVE_UP;
    if (closure == SIM_CYCLE) {
        sim_trial_violated(p->trial, "CyclicCF",
                           "no single order of the writes explains what all processes read",
                           place_of_stuck(p));
        sim_precedence_blame(p, closure);
    }
    return closure == SIM_CLOSED;
}

/* ---- The view of each process ---------------------------------------------------------------- */

static bool reads_something(const struct sim_sessions *s, uint32_t session)
{
    uint32_t node = s->starts[session];
    while (node < s->starts[session + 1] && !sim_source_is_known(s->nodes[node].source)) {
        node++;
    }
    return node < s->starts[session + 1];
}

/* The constraints of the session's reads have been added to the common ones: is there an order of
 * all writes that explains them? */
static bool explains(struct sim_precedence *p, uint32_t session, bool pram)
{
    const enum sim_closure closure = sim_precedence_saturate(p, session);
    if (closure == SIM_CYCLE || closure == SIM_OVERWRITTEN) {
        const bool initial = closure == SIM_OVERWRITTEN && reads_initial(p, p->stuck);
        sim_trial_violated(p->trial,
                           pram      ? "not-pram"
                           : initial ? "WriteHBInitRead"
                                     : "CyclicHB",
                           closure == SIM_OVERWRITTEN
                               ? "in every order of writes that this process could have seen, the "
                                 "value of this read had been overwritten"
                               : "no order of all writes explains what one process read",
                           place_of_stuck(p));
        sim_precedence_blame(p, closure);
    }
    return closure == SIM_CLOSED;
}

static bool is_memory(struct sim_precedence *p)
{
    if (!is_causal(p)) {
        return false;
    }
    const size_t causal = p->edge_count;
    for (uint32_t t = 0; t < p->sessions->session_count; t++) {
        if (reads_something(p->sessions, t)) {
            sim_precedence_cut(p, causal);
            if (!explains(p, t, false)) {
                return false;
            }
        }
    }
    return true;
}

static bool is_pram(struct sim_precedence *p)
{
    const struct sim_sessions *s = p->sessions;
    const size_t given = p->edge_count;
    if (!sim_precedence_has_no_thin_air(p, "not-pram")) {
        return false;
    }
    for (uint32_t t = 0; t < s->session_count; t++) {
        if (!reads_something(s, t)) {
            continue;
        }
        sim_precedence_cut(p, given);
        for (uint32_t n = s->starts[t]; n < s->starts[t + 1]; n++) {
            const uint32_t source = s->nodes[n].source;
            if (source <= SIM_SOURCE_NODE_MAX &&
                !sim_precedence_add(p, source, n, SIM_NODE_NOTHING)) {
                return false;
            }
        }
        if (!explains(p, t, true)) {
            return false;
        }
    }
    return true;
}

/* ---- What is not known ----------------------------------------------------------------------- */

static void tell_unknown(struct sim_trial *trial, const struct sim_sessions *s)
{
    if (s->unresolved != SIM_NODE_NOTHING) {
        sim_trial_unknown(
            trial,
            s->unresolved_grows
                ? "undecided: a read of an appended string does not identify the write that it saw"
                : "undecided: the value read was written more than once",
            s->nodes[s->unresolved].place);
    } else {
        sim_trial_unknown(trial,
                          "undecided: a failed compare-and-set does not show which value it saw",
                          s->nodes[s->missed].place);
    }
}

enum variant { CAUSAL, CONVERGENCE, MEMORY, PRAM };

static void judge(struct sim_trial *trial)
{
    static const judge_fn judge_known[] = {is_causal, converges, is_memory, is_pram};
    struct sim_sessions sessions;
    struct sim_precedence p = {0};
    if (sim_sessions_init(&sessions, trial) && sim_precedence_init(&p, &sessions, trial)) {
        sim_sessions_forget_untold(&sessions);
        if (judge_known[trial->variant](&p)) {
            if (sessions.unresolved == SIM_NODE_NOTHING && sessions.missed == SIM_NODE_NOTHING) {
                trial->verdict = SIM_HOLDS;
            } else if (sim_trial_holds(trial, sim_check_sequential)) {
                trial->verdict = SIM_HOLDS;
            } else {
                tell_unknown(trial, &sessions);
            }
        } else if (trial->verdict == SIM_UNKNOWN) {
            sim_trial_unknown(trial, "undecided: the step limit was reached", SIM_HISTORY_NOTHING);
        }
    }
    sim_scratch_release_all(&p.scratch);
}

void sim_check_causal(const struct sim_history *history, const struct sim_budget *budget,
                      struct sim_consistency_result *result)
{
    sim_try(history, budget, result, judge, CAUSAL);
}

void sim_check_causal_convergence(const struct sim_history *history,
                                  const struct sim_budget *budget,
                                  struct sim_consistency_result *result)
{
    sim_try(history, budget, result, judge, CONVERGENCE);
}

void sim_check_causal_memory(const struct sim_history *history, const struct sim_budget *budget,
                             struct sim_consistency_result *result)
{
    sim_try(history, budget, result, judge, MEMORY);
}

void sim_check_pram(const struct sim_history *history, const struct sim_budget *budget,
                    struct sim_consistency_result *result)
{
    sim_try(history, budget, result, judge, PRAM);
}
