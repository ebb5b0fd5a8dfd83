/* Shared by plan_io.c, which has the present format of plans, and plan_io_4.c. */
#ifndef SIM_PLAN_IO_INTERNAL_H
#define SIM_PLAN_IO_INTERNAL_H

#include "sim/plan/codec.h"

/* The parts in which the formats differ. */
struct sim_io_format {
    void (*host)(struct sim_codec *c, struct sim_host_knobs *knobs);
    void (*workload)(struct sim_codec *c, struct sim_workload *workload);
    void (*link)(struct sim_codec *c, struct sim_link_change *change);
    void (*fault_arguments)(struct sim_codec *c, struct sim_fault *fault);
    void (*swarm)(struct sim_codec *c, struct sim_swarm_rule *rule);
    bool is_old; /* Any kind may have gained settings since, and conditions name no kind. */
};

/* The parts that are equal in both formats. */
void sim_io_dist(struct sim_codec *c, struct sim_dist *dist);
void sim_io_sizes(struct sim_codec *c, struct sim_plan *plan);
/* The arrays from the zones to the fates. */
void sim_io_arrays(struct sim_codec *c, struct sim_plan *plan, const struct sim_io_format *format);

/* Read what follows the first 8 bytes of a plan of format 4. */
void sim_io_read_format_4(struct sim_codec *c, struct sim_plan *plan);

#endif
