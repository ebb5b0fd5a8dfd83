#include "sim/world/program.h"

#include <stdarg.h>
#include <stdio.h>

#include "sim/base/text.h"
#include "sim/world/world_internal.h"

#define NOTES_BYTES 2048

const struct sim_history_row *sim_open_row(const struct sim_env *env, uint32_t client,
                                           uint64_t sequence)
{
    const struct sim_world *world = env->world;
    const struct sim_operation operation = {.client = client, .sequence = sequence};
    const uint32_t place = client >= world->server_count && client < world->node_count
                               ? sim_calls_cause(world, &operation)
                               : 0;
    const struct sim_history_row *row = place > 0 ? &world->history[place - 1] : NULL;
    return row && row->outcome == SIM_OUTCOME_OPEN && row->group == env->plan->group ? row : NULL;
}

void sim_note(struct sim_env *env, const char *format, ...)
{
    struct sim_world *world = env->world;
    char line[SIM_DETAIL_MAX];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    if (!world->notes) {
        world->notes = sim_world_alloc(world, NOTES_BYTES);
    }
    if (world->notes && !strstr(world->notes, line) &&
        strlen(world->notes) + strlen(line) + 2 <= NOTES_BYTES) {
        sim_append(world->notes, NOTES_BYTES, "%s\n", line);
    }
}

const char *sim_world_notes(const struct sim_world *world)
{
    return world->notes ? world->notes : "";
}

void sim_uses_real_clock(struct sim_env *env)
{
    env->world->real_clock = true;
}
