/* Leases. A renewal counts from the moment before it was sent, and a key is absent only from the
 * moment after a read has returned; so delays can never raise an alarm.
 *
 * A leader renews leases without asking its quorum. So one that is already deposed may acknowledge
 * a renewal, and `leases_last` counts a renewal only within its term. */
#include <inttypes.h>

#include "nodes/server/etcd/etcd.h"
#include "sim/plan/measures.h"

#define TIME_TO_LIVE_NS (5 * SIM_S) /* As in the adapter. */
/* Every new leader extends all leases, so expiry is demanded only this long after healing. */
#define EXPIRY_NS (4 * TIME_TO_LIVE_NS)
#define RENEWALS 64 /* Remembered, for answers that come late. */

struct etcd_lease {
    struct etcd_lease *next;
    uint64_t id;
    uint32_t node;
    uint64_t attached; /* The revision of its key; 0: not known to exist. */
    uint64_t sent_ns[RENEWALS];
    uint64_t renewed_ns;
    uint64_t renewed_term;
    uint64_t gone_term;
    uint64_t dropped_ns; /* 0: it is being renewed. */
    uint64_t gone_ns;    /* When its key was first missed; 0: never. */
};

static struct etcd_lease *lease_of(struct etcd_checks *c, uint32_t node, uint64_t id)
{
    struct etcd_lease *lease = c->leases;
    while (lease && lease->id != id) {
        lease = lease->next;
    }
    if (!lease && (lease = sim_checker_alloc(c->checkers[0], sizeof *lease))) {
        *lease = (struct etcd_lease){.next = c->leases, .id = id, .node = node};
        c->leases = lease;
    }
    return lease;
}

static const enum etcd_check lasting[] = {ETCD_LEASES_OUTLAST_TERMS, ETCD_LEASES_LAST};

static void judge_absence(struct etcd_checks *c, const struct etcd_lease *lease)
{
    const bool early =
        lease->gone_ns > lease->renewed_ns && lease->gone_ns < lease->renewed_ns + TIME_TO_LIVE_NS;
    for (int i = 0; early && i < (lease->renewed_term >= lease->gone_term ? 2 : 1); i++) {
        struct sim_checker *checker = c->checkers[lasting[i]];
        sim_checker_violate(
            checker, lease->node,
            "%s renewed a lease of 5 s at %s, in term %" PRIu64
            ", but its key was gone at %s, in term %" PRIu64,
            sim_checker_name(checker, lease->node),
            sim_measure_text(lease->renewed_ns, SIM_UNIT_NS, (char[32]){0}), lease->renewed_term,
            sim_measure_text(lease->gone_ns, SIM_UNIT_NS, (char[32]){0}), lease->gone_term);
    }
}

static void note_lease(struct etcd_checks *c, struct etcd_lease *lease, const cJSON *body)
{
    const uint64_t now_ns = sim_checker_now_ns(c->checkers[0]);
    const uint64_t renewing = etcd_number(body, "renewing");
    const uint64_t renewed = etcd_number(body, "renewed");
    if (renewing) {
        lease->sent_ns[renewing % RENEWALS] = now_ns;
    }
    if (renewed && lease->sent_ns[renewed % RENEWALS] > lease->renewed_ns) {
        lease->renewed_ns = lease->sent_ns[renewed % RENEWALS];
        lease->renewed_term = etcd_number(body, "term");
        judge_absence(c, lease);
    }
    lease->attached = lease->attached ? lease->attached : etcd_number(body, "attached");
    lease->dropped_ns = etcd_number(body, "dropped") ? now_ns : lease->dropped_ns;
}

static void note_read(struct etcd_checks *c, struct etcd_lease *lease, uint32_t node, bool present)
{
    struct sim_checker *expire = c->checkers[ETCD_LEASES_EXPIRE];
    const uint64_t now_ns = sim_checker_now_ns(expire);
    if (!present) {
        lease->gone_ns = now_ns;
        judge_absence(c, lease);
        if (lease->dropped_ns) {
            sim_checker_exercise(expire);
        }
    } else if (now_ns < lease->renewed_ns + TIME_TO_LIVE_NS) {
        sim_checker_exercise(c->checkers[lasting[0]]);
        sim_checker_exercise(c->checkers[lasting[1]]);
    } else if (c->healed_ns && lease->dropped_ns && now_ns > c->healed_ns + EXPIRY_NS &&
               now_ns > lease->dropped_ns + EXPIRY_NS) {
        sim_checker_violate(
            expire, node,
            "%s still has the key of a lease of 5 s, which has not been renewed since %s",
            sim_checker_name(expire, node),
            sim_measure_text(lease->dropped_ns, SIM_UNIT_NS, (char[32]){0}));
        lease->gone_ns = now_ns;
    }
}

void etcd_note_leases(struct etcd_checks *c, uint32_t node, const cJSON *body)
{
    const uint64_t id = etcd_number(body, "lease");
    const cJSON *ids = body_field(body, "leases");
    struct etcd_lease *lease = id ? lease_of(c, node, id) : NULL;
    if (lease) {
        note_lease(c, lease, body);
    }
    for (lease = ids ? c->leases : NULL; lease; lease = lease->next) {
        bool present = false;
        for (int i = 0; i < cJSON_GetArraySize(ids); i++) {
            present = present || etcd_element(ids, i) == lease->id;
        }
        if (lease->attached && lease->attached <= etcd_number(body, "revision") &&
            !lease->gone_ns) {
            lease->gone_term = present ? 0 : etcd_number(body, "term");
            note_read(c, lease, node, present);
        }
    }
}

void etcd_note_boot(struct etcd_checks *c, uint32_t node)
{
    for (struct etcd_lease *lease = c->leases; lease; lease = lease->next) {
        if (lease->node == node && !lease->dropped_ns) {
            lease->dropped_ns = sim_checker_now_ns(c->checkers[0]);
        }
    }
}

bool etcd_awaits_expiry(struct etcd_checks *c)
{
    const struct etcd_lease *lease = c->leases;
    c->healed_ns = c->healed_ns ? c->healed_ns : sim_checker_now_ns(c->checkers[0]);
    while (lease && (!lease->attached || !lease->dropped_ns || lease->gone_ns)) {
        lease = lease->next;
    }
    return lease != NULL;
}
