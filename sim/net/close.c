/* Tells nodes that a connection has ended, as TCP does with a FIN or a reset. A machine without
 * power sends neither until it is back. A cut delays the report until it heals, so no node waits
 * for ever on a connection that has lost its messages. */
#include "sim/net/stream.h"
#include "sim/process.h"

static struct sim_stream *stream_of(const struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link **links = world->nodes[from].links;
    return links && links[to] ? links[to]->stream : NULL;
}

static bool hears(const struct sim_world *world, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    return env->kind && env->kind->hears_closing && env->up;
}

void sim_net_close(struct sim_world *world, uint32_t node, uint32_t peer)
{
    const struct sim_stream *own = stream_of(world, node, peer);
    const struct sim_stream *s = own ? own : stream_of(world, peer, node);
    if (hears(world, node) && s) {
        sim_world_push(world, sim_add_sat(world->now_ns, s->rtt_ns / 2), SIM_PEND_CLOSED, node,
                       peer, world->nodes[node].incarnation);
    }
}

void sim_net_close_all(struct sim_world *world, uint32_t node)
{
    for (uint32_t peer = 0; peer < world->node_count; peer++) {
        if (world->nodes[node].links && world->nodes[node].links[peer]) {
            /* The node's next process knows nothing of this connection. */
            world->nodes[node].links[peer]->unreported = false;
        }
        /* Also one whose last messages came to nothing: the process there still waits for
         * answers. */
        if (peer != node) {
            sim_net_close(world, peer, node);
        }
    }
}

static void report_if_reachable(struct sim_world *world, uint32_t node, uint32_t peer)
{
    struct sim_link *link = world->nodes[node].links[peer];
    link->unreported = sim_net_is_cut(world, node, peer) || sim_net_is_cut(world, peer, node);
    if (!link->unreported && (world->nodes[peer].up || world->nodes[peer].refuses)) {
        sim_net_close(world, node, peer);
    }
}

void sim_stream_time_out(struct sim_world *world, struct sim_stream *s)
{
    sim_stream_break(world, s);
    report_if_reachable(world, s->from, s->to);
    report_if_reachable(world, s->to, s->from);
}

void sim_net_healed(struct sim_world *world)
{
    for (uint32_t node = 0; node < world->node_count; node++) {
        struct sim_link **links = hears(world, node) ? world->nodes[node].links : NULL;
        for (uint32_t peer = 0; links && peer < world->node_count; peer++) {
            if (links[peer] && links[peer]->unreported) {
                report_if_reachable(world, node, peer);
            }
        }
    }
}

void sim_net_closed(struct sim_world *world, const struct sim_pending *event)
{
    struct sim_env *env = &world->nodes[event->target];
    const uint32_t peer = (uint32_t)event->data;
    if (!env->up || env->incarnation != event->data2) {
        return;
    }
    if (sim_net_is_cut(world, peer, env->id)) {
        env->links[peer]->unreported = true;
    } else {
        sim_host_receive(world, env, SIM_PEND_CLOSED, peer, 0);
    }
}

void sim_close(struct sim_env *env, uint32_t peer)
{
    if (peer == SIM_NOBODY) {
        sim_net_close_all(env->world, env->id);
    } else {
        sim_net_close(env->world, peer, env->id);
    }
}

/* The next message stands for a packet of a handshake, so it must not wait for a back-off. */
static void hurry(struct sim_world *world, struct sim_stream *s)
{
    if (!s || s->epoch == 0) {
        return;
    }
    const bool waits = s->state == SIM_STREAM_LOSS || s->state == SIM_STREAM_CONNECTING;
    if (waits && s->timer_ns != SIM_NEVER && !sim_sender_is_eager(s)) {
        sim_sender_set_timer(world, s, (enum sim_stream_timer)s->timer, world->now_ns);
    }
    s->opening_end = s->written + 1;
}

void sim_reconnect(struct sim_env *env, uint32_t peer)
{
    hurry(env->world, stream_of(env->world, env->id, peer));
    hurry(env->world, stream_of(env->world, peer, env->id));
}

void sim_use_linux_tcp(struct sim_env *env)
{
    if (!env->linux_tcp) {
        env->linux_tcp = true;
        sim_net_refresh(env->world);
    }
}
