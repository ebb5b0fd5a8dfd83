/* The limits that end a run early, and how to raise them. */
#include "sim/base/text.h"
#include "sim/plan/configuration.h"
#include "sim/world/world_internal.h"

#include <inttypes.h>

const char *sim_limit_name(enum sim_limit limit)
{
    static const char *const names[] = {[SIM_LIMIT_NONE] = "",
                                        [SIM_LIMIT_EVENTS] = "max_events",
                                        [SIM_LIMIT_MEMORY] = "memory",
                                        [SIM_LIMIT_STALL] = "stalled",
                                        [SIM_LIMIT_PROGRAM] = "program"};
    return names[limit];
}

enum sim_limit sim_world_limit(const struct sim_world *world)
{
    return world->out_of_memory     ? SIM_LIMIT_MEMORY
           : world->given_up        ? SIM_LIMIT_PROGRAM
           : world->stall.over      ? SIM_LIMIT_STALL
           : world->too_many_events ? SIM_LIMIT_EVENTS
                                    : SIM_LIMIT_NONE;
}

/* Could the nodes of a group compact their logs, but are set not to? */
static bool lacks_snapshots(const struct sim_plan *plan, uint32_t group)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const uint32_t threshold = sim_setting_named(node->kind, "snapshot_threshold");
    return threshold != SIM_NOBODY && node->settings[threshold].low == 0;
}

static void append_memory(const struct sim_world *world, char *text)
{
    const struct sim_plan *plan = world->plan;
    sim_append(text, SIM_DETAIL_MAX, "it needs more than %zu MiB; raise the scenario's \"memory\"",
               plan->memory_bytes >> 20);
    for (uint32_t group = 0; group < plan->group_count; group++) {
        if (lacks_snapshots(plan, group)) {
            sim_append(text, SIM_DETAIL_MAX,
                       ", or set \"snapshot_threshold\" of %s to compact the logs",
                       plan->groups[group].name);
            break;
        }
    }
    const struct sim_plan_check *check = sim_history_needed_by(plan);
    const uint64_t history_bytes = (uint64_t)world->history_capacity * sizeof *world->history;
    if (world->history_discards || history_bytes < plan->memory_bytes / 8) {
        return;
    }
    if (check) {
        sim_append(text, SIM_DETAIL_MAX, "; the check %s keeps every operation in memory",
                   sim_check_name(plan, check->group, check->check).text);
    } else {
        sim_append(text, SIM_DETAIL_MAX,
                   "; a recording above level outcome keeps every operation in memory");
    }
}

static void append_departures(const struct sim_world *world, char text[SIM_DETAIL_MAX])
{
    const char *before = "; not fully simulated: ";
    for (const struct sim_departure *each = world->departures; each; each = each->next) {
        if (!each->harmless) {
            sim_append(text, SIM_DETAIL_MAX, "%s%s", before, each->name);
            before = ", ";
        }
    }
}

void sim_world_stop_text(const struct sim_world *world, char text[SIM_DETAIL_MAX])
{
    const enum sim_limit limit = sim_world_limit(world);
    text[0] = '\0';
    sim_append(text, SIM_DETAIL_MAX, "the run stopped early at %s, after %" PRIu64 " event%s%s",
               sim_measure_text(world->now_ns, SIM_UNIT_NS, (char[32]){0}), world->trace.count,
               SIM_PLURAL(world->trace.count),
               limit == SIM_LIMIT_NONE ? world->cut_short_by : ", because ");
    switch (limit) {
    case SIM_LIMIT_EVENTS:
        sim_append(text, SIM_DETAIL_MAX,
                   "the limit is %" PRIu64 "; raise the scenario's \"max_events\"",
                   world->plan->max_events);
        break;
    case SIM_LIMIT_MEMORY:
        append_memory(world, text);
        break;
    case SIM_LIMIT_STALL:
        sim_append(text, SIM_DETAIL_MAX,
                   "a loop has no delay (no setting raises this limit), so %s", world->stall.words);
        break;
    case SIM_LIMIT_PROGRAM:
        sim_append(text, SIM_DETAIL_MAX, "%s", world->stall.words);
        append_departures(world, text);
        break;
    case SIM_LIMIT_NONE:
        break;
    }
}
