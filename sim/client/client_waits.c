#include "sim/client/client_waits.h"

#include "sim/base/sort.h"

#define GRACE_FACTOR 4
#define GRACE_NS_MIN (100 * SIM_MS)
#define GRACE_NS_FIRST SIM_S /* Before the first answer, the usual response time is unknown. */

uint64_t sim_waits_usual_ns(const struct sim_waits *waits)
{
    return sim_max(sim_max(waits->fastest_ns, waits->slowest_ns),
                   sim_min(waits->recent_ns[0], waits->recent_ns[1]));
}

/* Does a wait of this length, which ends at the clock's time, exhaust the clients' patience? */
static bool is_too_long(const struct sim_waits *waits, struct sim_wait_clock clock,
                        uint64_t length_ns)
{
    if (SIM_LIKELY(length_ns < GRACE_NS_MIN)) {
        return false;
    }
    const uint64_t usual_ns = sim_waits_usual_ns(waits);
    uint64_t grace_ns = waits->timeout_ns;
    if (clock.fault_ns < clock.now_ns) {
        grace_ns = sim_min(grace_ns, waits->answers > 0 ? GRACE_FACTOR * usual_ns : GRACE_NS_FIRST);
    }
    return length_ns >= sim_add_sat(usual_ns, sim_max(grace_ns, GRACE_NS_MIN));
}

static struct sim_span end_wait(struct sim_waits *waits, struct sim_wait_clock clock,
                                uint64_t until_ns)
{
    const uint64_t length_ns = until_ns - waits->since_ns;
    const bool outage = is_too_long(waits, clock, length_ns);
    waits->longest_ns = sim_max(waits->longest_ns, length_ns);
    waits->missed += outage ? 0 : waits->failures;
    waits->failures = 0;
    waits->waiting = false;
    return (struct sim_span){outage ? waits->since_ns : until_ns, until_ns};
}

struct sim_span sim_waits_finish(struct sim_waits *waits, struct sim_wait_clock clock)
{
    const struct sim_wait_clock last = {waits->last_end_ns, clock.fault_ns};
    const struct sim_span outage =
        waits->waiting ? end_wait(waits, last, last.now_ns) : (struct sim_span){0};
    waits->observed_ns += last.now_ns - waits->counted_ns;
    waits->counted_ns = waits->last_end_ns = clock.now_ns;
    return outage;
}

struct sim_span sim_waits_ask(struct sim_waits *waits, struct sim_wait_clock clock, uint64_t count,
                              uint64_t timeout_ns, bool afresh)
{
    struct sim_span outage = {0};
    if (waits->open == 0) {
        if (SIM_UNLIKELY(afresh || waits->timeout_ns == 0)) {
            outage = sim_waits_finish(waits, clock);
        }
        waits->resumed_ns = clock.now_ns;
    }
    if (!waits->waiting) {
        waits->waiting = true;
        waits->since_ns = clock.now_ns;
    }
    waits->timeout_ns = sim_max(waits->timeout_ns, timeout_ns);
    waits->open += count;
    waits->asked = count + (waits->asked_ns == clock.now_ns ? waits->asked : 0);
    waits->asked_ns = clock.now_ns;
    return outage;
}

/* Operations that began before the first answer include the start-up, and those that exceeded the
 * timeout may include an outage. Neither kind makes a long response time the usual one. */
static void learn(struct sim_waits *waits, struct sim_wait_clock clock, uint64_t response_ns)
{
    if (SIM_UNLIKELY(waits->answers++ == 0)) {
        waits->first_answer_ns = clock.now_ns;
        waits->fastest_ns = response_ns;
    }
    waits->fastest_ns = sim_min(waits->fastest_ns, response_ns);
    if (response_ns < waits->timeout_ns && response_ns <= clock.now_ns - waits->first_answer_ns) {
        waits->recent_ns[1] = waits->recent_ns[0];
        waits->recent_ns[0] = response_ns;
        if (clock.now_ns <= clock.fault_ns) {
            waits->slowest_ns = sim_max(waits->slowest_ns, response_ns);
        }
    }
}

struct sim_span sim_waits_answer(struct sim_waits *waits, struct sim_wait_clock clock,
                                 uint64_t response_ns)
{
    struct sim_span outage = {0};
    const bool overtaken =
        !waits->waiting || (waits->asked == 1 && response_ns <= clock.now_ns - waits->asked_ns);
    if (SIM_UNLIKELY(waits->answers == 0 && clock.now_ns <= clock.fault_ns)) { /* The start-up. */
        waits->failures = 0;
        waits->counted_ns = clock.now_ns;
    } else if (waits->waiting) {
        /* If the first request after a pause is answered in time, the pause is not part of the
         * wait. */
        const bool recovered = waits->since_ns < waits->resumed_ns &&
                               waits->last_end_ns <= waits->resumed_ns &&
                               !is_too_long(waits, clock, clock.now_ns - waits->resumed_ns);
        outage = end_wait(waits, clock, recovered ? waits->last_end_ns : clock.now_ns);
    }
    learn(waits, clock, response_ns);
    waits->waiting = --waits->open > 0 && !overtaken;
    waits->since_ns = waits->last_end_ns = clock.now_ns;
    return outage;
}

void sim_waits_drop(struct sim_waits *waits, struct sim_wait_clock clock, bool failed)
{
    waits->open--;
    *(waits->waiting ? &waits->failures : &waits->missed) += failed;
    waits->last_end_ns = clock.now_ns;
}
