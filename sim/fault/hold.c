/* Faults that make something wait: messages on a held link, and a starved thread.
 *
 * A held message has reached its receiver's machine, which acknowledges it. So a stream neither
 * retransmits nor breaks, however long the hold lasts. */
#include "sim/fault/fault_internal.h"
#include "sim/net/stream.h"

static bool is_held(const struct sim_world *world, uint32_t from, uint32_t to)
{
    for (const struct sim_activation *a = sim_schedule_of(world)->first; a; a = a->next) {
        if (sim_activation_fault(world, a)->kind == SIM_FAULT_HOLD &&
            sim_set_has(a->targets, from) && sim_set_has(a->peers, to)) {
            sim_fault_note(world, a->fault, SIM_STRUCK);
            return !sim_is_healed(world, from) || !sim_is_healed(world, to);
        }
    }
    return false;
}

bool sim_faults_hold(struct sim_world *world, struct sim_message *m)
{
    struct sim_schedule *s = sim_schedule_of(world);
    if (!is_held(world, m->from, m->to)) {
        return false;
    }
    if (sim_arena_grow(world->arena, &s->held, &s->held_capacity, s->held_count + 1,
                       sizeof(struct sim_message *))) {
        s->held[s->held_count++] = m;
    } else {
        world->out_of_memory = true;
    }
    return true;
}

void sim_hold_release(struct sim_world *world)
{
    struct sim_schedule *s = sim_schedule_of(world);
    const size_t count = s->held_count;
    s->held_count = 0; /* Messages that are still held return to the array, in their order. */
    for (size_t i = 0; i < count; i++) {
        (void)sim_net_deliver(world, s->held[i]);
    }
}

bool sim_starves(const struct sim_env *env)
{
    for (const struct sim_activation *a = sim_schedule_of(env->world)->first; a; a = a->next) {
        if (sim_activation_fault(env->world, a)->kind == SIM_FAULT_STARVE &&
            a->notes[env->id] == env->incarnation) {
            return env->up;
        }
    }
    return false;
}

bool sim_is_starved(const struct sim_env *env)
{
    return sim_starves(env) && !sim_is_healed(env->world, env->id);
}
