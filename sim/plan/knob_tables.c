/* The lists of knobs, faults and families as tables. */
#include "sim/plan/plan.h"

#define BEGIN(...) {.type = SIM_KNOB_OBJECT, __VA_ARGS__},
#define FINISH {.type = SIM_KNOB_END},

const struct sim_knob sim_link_table[] = {
#define KNOB(knob_field, type, member, ...)                                                        \
    SIM_KNOB_ROW(struct sim_link_knobs, type, member, .field = knob_field, __VA_ARGS__),
#define OBJECT(object_field, ...) BEGIN(.field = object_field, __VA_ARGS__)
#define END FINISH
#include "sim/net/link_knobs.def"
    FINISH};

const struct sim_knob sim_disk_table[] = {
#define KNOB(knob_field, type, member, ...)                                                        \
    SIM_KNOB_ROW(struct sim_disk_knobs, type, member, .field = knob_field, __VA_ARGS__),
#include "sim/disk/disk_knobs.def"
    FINISH};

static const struct sim_knob sim_clock_table[] = {
#define KNOB(type, member, ...) SIM_KNOB_ROW(struct sim_clock_knobs, type, member, __VA_ARGS__),
#define OBJECT BEGIN
#define END FINISH
#include "sim/clock/clock_knobs.def"
    FINISH};

static const struct sim_knob sim_cpu_table[] = {
#define KNOB(type, member, ...) SIM_KNOB_ROW(struct sim_cpu_knobs, type, member, __VA_ARGS__),
#include "sim/host/cpu_knobs.def"
    FINISH};

const struct sim_knob sim_host_table[] = {
#define KNOB(type, member, ...) SIM_KNOB_ROW(struct sim_host_knobs, type, member, __VA_ARGS__),
#define OBJECT BEGIN
#define END FINISH
#include "sim/host/host_knobs.def"
    FINISH};

const struct sim_knob sim_client_table[] = {
#define KNOB(type, member, ...) SIM_KNOB_ROW(struct sim_workload, type, member, __VA_ARGS__),
#include "sim/client/client_knobs.def"
    FINISH};

const struct sim_knob sim_swarm_table[] = {
#define KNOB(type, member, ...) SIM_KNOB_ROW(struct sim_swarm_rule, type, member, __VA_ARGS__),
#include "sim/fault/swarm_knobs.def"
    FINISH};

/* An object for each kind, in their order. */
static const struct sim_knob fault_table[] = {
#define FAULT(kind, ...) BEGIN(.field = kind)
#define ARGUMENT(type, member, ...) SIM_KNOB_ROW(struct sim_fault, type, member, __VA_ARGS__),
#define USES ARGUMENT
#define CHANGE(structure, member, field_count, table, ...)                                         \
    ARGUMENT(uint32_t, member.fields, .type = SIM_KNOB_COUNT,                                      \
             .maximum = (UINT64_C(1) << (field_count)) - 1)                                        \
    BEGIN(.offset = offsetof(struct sim_fault, member.knobs), .part = (table), __VA_ARGS__)
#define END FINISH
#include "sim/fault/faults.def"
    FINISH};

const struct sim_knob *sim_fault_arguments(uint32_t kind)
{
    const struct sim_knob *fault = fault_table;
    assert(kind < SIM_FAULT_KIND_COUNT);
    while (fault->field != kind) {
        fault = sim_knob_next(fault);
    }
    return fault + 1;
}

const struct sim_fault_info sim_fault_infos[SIM_FAULT_KIND_COUNT] = {
#define FAULT(kind, ...) [kind] = {__VA_ARGS__ SIM_KNOB_ROW_END},
#include "sim/fault/faults.def"
};

const struct sim_swarm_info sim_swarm_infos[SIM_SWARM_FAMILY_COUNT] = {
#define FAMILY(family, ...) [family] = {__VA_ARGS__ SIM_KNOB_ROW_END},
#include "sim/fault/swarm_families.def"
};
