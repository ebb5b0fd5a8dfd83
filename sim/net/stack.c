#include "sim/net/stack.h"

#include "sim/net/stream.h"
#include "sim/process.h"

struct sim_stack **sim_stack_of(struct sim_env *env)
{
    return &env->stack;
}

uint64_t sim_stack_now_ns(const struct sim_env *env)
{
    return env->world->now_ns;
}

void sim_stack_set_alarm(struct sim_env *env, uint64_t when_ns)
{
    when_ns = sim_max(when_ns, env->world->now_ns + 1);
    if (env->stack->alarm_ns == 0 || when_ns < env->stack->alarm_ns) {
        env->stack->alarm_ns = when_ns;
        sim_world_push(env->world, when_ns, SIM_PEND_STACK, env->id, 0, 0);
    }
}

void sim_stack_ring(struct sim_env *env)
{
    if (env->stack && env->stack->alarm_ns == env->world->now_ns) {
        env->stack->alarm_ns = 0;
        env->stack->ring(env->stack);
    }
}

void sim_stack_close_files(struct sim_env *env)
{
    if (env->stack) {
        env->stack->close_files(env->stack);
    }
}

void sim_stack_release(struct sim_env *env)
{
    if (env->stack) {
        env->stack->release(env->stack);
        env->stack = NULL;
    }
}

bool sim_stack_disconnect(struct sim_env *env, uint32_t peer)
{
    return env->stack && env->id != peer && env->stack->disconnect(env->stack, peer);
}

static struct sim_link *link_to(struct sim_env *env, uint32_t to)
{
    return env->links && env->links[to] ? env->links[to]
                                        : sim_net_link_new(env->world, env->id, to);
}

struct sim_path sim_stack_path(struct sim_env *env, uint32_t to)
{
    sim_use_linux_tcp(env);
    const struct sim_link *link = link_to(env, to);
    const struct sim_link_knobs *k = link ? &link->set->knobs : &env->world->link_defaults;
    return (struct sim_path){
        .user_timeout_ns = k->user_timeout_ns == SIM_LINUX_TIMEOUT_NS ? 0 : k->user_timeout_ns,
        .is_clear = !(k->loss_ppm | k->burst_enter_ppm | k->mtu_bytes | k->bytes_per_second |
                      env->plan->host.egress_bytes_per_second)};
}

static uint32_t first_kind(const struct sim_env *env)
{
    uint32_t i = 0;
    while (env->kind->protocols[i] != env->stack->protocol) {
        i++;
    }
    return env->protocols[i];
}

static void send_ack(struct sim_env *env, uint32_t to, uint32_t kind, const void *data,
                     uint32_t size_bytes)
{
    struct sim_world *world = env->world;
    struct sim_link *link = link_to(env, to);
    const uint64_t delay_ns = link ? sim_fate_ack_delay_ns(world, link) : SIM_NEVER;
    struct sim_message *m =
        delay_ns == SIM_NEVER ? NULL : sim_world_alloc_raw(world, sizeof *m + size_bytes);
    if (m) {
        *m = (struct sim_message){.from = env->id,
                                  .to = to,
                                  .kind = kind,
                                  .data_bytes = size_bytes,
                                  .copies = 1,
                                  .packet = SIM_PACKET_ACK};
        memcpy(m->data, data, size_bytes);
        link->last_ack_ns = sim_max(link->last_ack_ns, sim_add_sat(world->now_ns, delay_ns));
        sim_world_push(world, link->last_ack_ns, SIM_PEND_ARRIVE, to, (uintptr_t)m, 0);
    }
}

void sim_stack_send(struct sim_env *env, enum sim_packet_class class, uint32_t to, uint32_t message,
                    const void *data, uint32_t size_bytes)
{
    struct sim_world *world = env->world;
    world->packet = (uint8_t) class;
    if (class == SIM_PACKET_ACK) {
        send_ack(env, to, first_kind(env) + message, data, size_bytes);
    } else if (world->current == env->id) {
        sim_send_as(env, to, env->stack->protocol, message, data, size_bytes);
    } else { /* The stack acts by itself, so the packet is not the node's work. */
        const struct sim_sink *sink = world->trace.sink;
        if (sink && sink->sent) {
            sink->sent(sink->context,
                       &(struct sim_sent){world->now_ns, env->id, to, env->stack->protocol, message,
                                          size_bytes, data});
        }
        sim_net_send(world, env->id, to, first_kind(env) + message, data, size_bytes, 0);
    }
    world->packet = SIM_PACKET_NONE;
}

void sim_stack_receive(struct sim_world *world, const struct sim_message *m, bool is_held)
{
    const struct sim_env *env = &world->nodes[m->to];
    if (env->stack) {
        const struct sim_event packet = {.from = m->from,
                                         .message_kind = m->kind - first_kind(env),
                                         .data = m->data,
                                         .size_bytes = m->data_bytes};
        env->stack->receive(env->stack, &packet, is_held);
    }
}
