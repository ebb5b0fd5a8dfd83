/* The safety property of consensus, as a check: at most one value is decided for a slot. */
#ifndef NODES_STORE_AGREEMENT_H
#define NODES_STORE_AGREEMENT_H

#include "nodes/store/store.h"

/* Report a decision. A kind with several logs numbers them from 0. Needs STORE_TELL_DECIDED as the
 * kind's first tell. */
void store_decided(struct store *s, uint32_t log, uint64_t slot, uint64_t digest);

void store_check_agreement(void *state, struct sim_checker *checker, const struct sim_told *told);

#define STORE_TELL_DECIDED                                                                         \
    {                                                                                              \
        "decided", (const char *const[]){"log", "slot", "digest", NULL}, true                      \
    }

/* The members of a kind that has no other tells or checks. */
extern const struct sim_tell_info store_tell_decided;
extern const struct sim_check_kind store_agreement;
#define STORE_AGREEMENT                                                                            \
    .tells = &store_tell_decided, .tell_count = 1, .checks = &store_agreement, .check_count = 1

#endif
