#include "sim/world/program.h"

#include <stdarg.h>
#include <stdio.h>

#include "sim/base/text.h"
#include "sim/world/world_internal.h"

#define DEPARTURES_MAX 200
#define NOTES_BYTES 8192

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

void sim_departs(struct sim_env *env, const char *name, const char *level, const char *note,
                 bool harmless)
{
    struct sim_departure **link = &env->world->departures;
    for (uint32_t count = 0; *link; link = &(*link)->next) {
        if (strcmp((*link)->name, name) == 0 || ++count == DEPARTURES_MAX) {
            return;
        }
    }
    *link = sim_world_alloc(env->world, sizeof **link + strlen(name) + 1);
    if (*link) {
        **link = (struct sim_departure){NULL, level, note, harmless};
        memcpy((*link)->name, name, strlen(name) + 1);
    }
    if (!harmless) {
        sim_note(env, "A program used what is not simulated: %s (%s: %s)", name, level, note);
    }
}

const struct sim_departure *sim_world_departures(const struct sim_world *world)
{
    return world->departures;
}

void sim_hash_written(struct sim_env *env, const void *data, size_t size_bytes)
{
    struct sim_trace *trace = &env->world->trace;
    trace->hash = sim_trace_fold(trace->hash, sim_hash_bytes(data, size_bytes));
}

bool sim_world_is_in_program(const struct sim_world *world)
{
    const uint32_t node = sim_world_current_node(world);
    return node < world->server_count && world->nodes[node].outside.content;
}
