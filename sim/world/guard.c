/* Detects runs that make no progress: message storms (check/storm.c), more events than the plan
 * allows, and virtual time that does not advance because nodes and clients act without any delay.
 * Checked once every GUARD_EVERY records of the trace, so that single events cost nothing. At the
 * same points the checks and the history discard what they no longer need.
 *
 * Time has stalled after STALL_MIN records at one instant; the limit is higher in worlds so large
 * that all nodes may send to all others at once. The next STALL_WATCHED records then go to a sink
 * of this file, which describes the loop. They replace the run's own records, because the run
 * ends with them. */
#include "sim/base/text.h"
#include "sim/plan/messages.h"
#include "sim/world/world_internal.h"

#include <inttypes.h>
#include <stdio.h>

#define GUARD_EVERY 16384 /* Records. */
#define STALL_MIN 1048576
#define STALL_WATCHED 4096

/* Describe a record in stall.words, unless an equal one is described already. */
static void tell(void *context, const struct sim_record *record)
{
    struct sim_world *world = context;
    struct sim_stall *stall = &world->stall;
    const struct sim_env *env = &world->nodes[record->node];
    const bool sends = record->kind == SIM_REC_SEND;
    const uint64_t step = (uint64_t)record->node << 48 |
                          (sends ? (uint64_t)(record->peer + 1) << 32 | record->detail : 0);
    for (uint32_t i = 0; i < stall->step_count; i++) {
        if (stall->steps[i] == step) {
            return;
        }
    }
    if (stall->step_count == sizeof stall->steps / sizeof *stall->steps) {
        return;
    }
    stall->steps[stall->step_count++] = step;
    if (sends) {
        SIM_APPEND(stall->words, "; %s sends %s %s", env->plan->name,
                   world->nodes[record->peer].plan->name,
                   sim_message_name(world->plan, env->kind, record->detail));
    } else {
        SIM_APPEND(stall->words, "; a timer of %s fires", env->plan->name);
    }
}

static void stalled(struct sim_world *world)
{
    struct sim_stall *stall = &world->stall;
    if (stall->sink.record) {
        stall->over = true;
        return;
    }
    (void)snprintf(stall->words, sizeof stall->words,
                   "virtual time does not advance: %" PRIu64 " events at %" PRIu64 ".%09" PRIu64
                   " s",
                   world->trace.count - stall->first, world->now_ns / SIM_S, world->now_ns % SIM_S);
    stall->sink = (struct sim_sink){
        .context = world, .kinds = 1u << SIM_REC_SEND | 1u << SIM_REC_TIMER, .record = tell};
    world->trace.sink = &stall->sink;
    world->guard_after = world->trace.count + STALL_WATCHED;
}

void sim_world_guard(struct sim_world *world)
{
    const uint64_t count = world->trace.count;
    const uint64_t max = world->plan->max_events;
    if (world->given_up) {
        world->stall.over = true;
        sim_world_cut_short(world);
        return;
    }
    sim_checks_guard(world);
    if (max > 0 && count > max) {
        world->too_many_events = true;
        sim_world_cut_short(world);
        return;
    }
    sim_clients_discard(world);
    const uint64_t next = count - count % GUARD_EVERY + GUARD_EVERY;
    world->guard_after = max > 0 && max < next ? max : next;
    if (world->stall.at_ns != world->now_ns) {
        world->stall.at_ns = world->now_ns;
        world->stall.first = count;
    } else if (count - world->stall.first >
               STALL_MIN + 8 * (uint64_t)world->node_count * world->node_count) {
        stalled(world);
    }
}
