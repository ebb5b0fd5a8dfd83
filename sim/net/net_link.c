/* Effective parameters of a link, from the plan's rules and the active faults, and its random
 * stream. A link is created when it is first used. */
#include "sim/net/stream.h"

enum sim_status sim_net_init(struct sim_world *world)
{
    const size_t pairs = (size_t)world->node_count * world->node_count;
    world->cuts = sim_world_alloc(world, pairs);
    sim_link_knobs_init(&world->link_defaults);
    return world->cuts ? sim_fate_init(world) : SIM_ENOMEM;
}

static bool has_rare_fates(const struct sim_link_knobs *k)
{
    return (k->duplicate_ppm | k->reorder_ppm | k->corrupt_ppm | k->tamper_ppm | k->forge_ppm |
            k->replay_ppm) != 0 ||
           k->queue_policy != SIM_QUEUE_TAIL;
}

static const struct sim_knob_set *intern(struct sim_world *world,
                                         const struct sim_link_knobs *knobs)
{
    /* Try the set that was found last first: a fault changes many links in the same way. */
    for (size_t i = 0; i <= world->knob_set_count; i++) {
        const size_t place = i == 0 ? world->knob_set_recent : i - 1;
        if (place < world->knob_set_count &&
            memcmp(&world->knob_sets[place]->knobs, knobs, sizeof *knobs) == 0) {
            world->knob_set_recent = place;
            return world->knob_sets[place];
        }
    }
    struct sim_knob_set *set = sim_world_alloc(world, sizeof *set);
    if (!set || !sim_arena_grow(world->arena, &world->knob_sets, &world->knob_set_capacity,
                                world->knob_set_count + 1, sizeof(struct sim_knob_set *))) {
        world->out_of_memory = true;
        return NULL;
    }
    memcpy(&set->knobs, knobs, sizeof *knobs);
    set->rare = has_rare_fates(knobs);
    set->plain = !set->rare && knobs->jitter.kind == SIM_DIST_CONSTANT &&
                 knobs->jitter.a == SIM_PPM && knobs->latency.kind != SIM_DIST_MIXTURE;
    set->certain = set->plain && knobs->latency.kind == SIM_DIST_CONSTANT &&
                   (knobs->loss_ppm | knobs->burst_enter_ppm) == 0;
    world->knob_set_recent = world->knob_set_count;
    world->knob_sets[world->knob_set_count++] = set;
    return set;
}

/* The knobs between two nodes without faults: the standard values, changed by the plan's rules in
 * order. */
static const struct sim_knob_set *standard_knobs(struct sim_world *world, uint32_t from,
                                                 uint32_t to)
{
    struct sim_link_knobs knobs;
    /* With the padding, since sets are compared as bytes. */
    memcpy(&knobs, &world->link_defaults, sizeof knobs);
    const bool like_linux = from < world->server_count && to < world->server_count &&
                            (world->nodes[from].linux_tcp || world->nodes[to].linux_tcp);
    if (like_linux) {
        knobs.user_timeout_ns = SIM_LINUX_TIMEOUT_NS;
    }
    const struct sim_plan *plan = world->plan;
    for (uint32_t i = 0; i < plan->link_count; i++) {
        const struct sim_link_rule *rule = &plan->links[i];
        const bool forth = sim_selection_holds(world, &rule->from, from) &&
                           sim_selection_holds(world, &rule->to, to);
        const bool back = rule->both_ways && sim_selection_holds(world, &rule->from, to) &&
                          sim_selection_holds(world, &rule->to, from);
        if (forth || back) {
            sim_link_knobs_apply(&knobs, &rule->change);
        }
    }
    return intern(world, &knobs);
}

/* New messages no longer wait for the arrival of earlier ones, and the queue drains at the new
 * rate. */
static void line_changed(struct sim_world *world, struct sim_link *link, uint64_t old_rate)
{
    const uint64_t rate = link->set->knobs.bytes_per_second;
    link->changed_ns = world->now_ns;
    link->last_arrival_ns = 0;
    link->last_ack_ns = 0;
    if (link->busy_until_ns > world->now_ns) {
        const uint64_t left_ns = link->busy_until_ns - world->now_ns;
        link->busy_until_ns =
            rate ? sim_add_sat(world->now_ns, sim_muldiv64(left_ns, old_rate, rate)) : 0;
    }
}

/* If memory runs out, the link keeps its old knobs, so that the current event can still be
 * completed. */
static void link_update_faults(struct sim_world *world, struct sim_link *link, uint32_t from,
                               uint32_t to)
{
    const struct sim_knob_set *old = link->set;
    struct sim_link_knobs knobs;
    if (!link->standard || !sim_faults_overlay(world, from, to, &link->standard->knobs, &knobs)) {
        link->set = link->standard;
    } else {
        const struct sim_knob_set *set = intern(world, &knobs);
        link->set = set ? set : link->set;
    }
    if (old && link->set != old) {
        line_changed(world, link, old->knobs.bytes_per_second);
    }
}

static void link_update(struct sim_world *world, struct sim_link *link, uint32_t from, uint32_t to)
{
    const struct sim_plan *plan = world->plan;
    const size_t pair = (size_t)world->nodes[from].zone * plan->zone_count + world->nodes[to].zone;
    link->base_ns = plan->base_ns ? plan->base_ns[pair] : 0;
    link->price_nano_per_gb = plan->price_nano_per_gb ? plan->price_nano_per_gb[pair] : 0;
    const struct sim_knob_set *standard = standard_knobs(world, from, to);
    link->standard = standard ? standard : link->standard;
    link_update_faults(world, link, from, to);
}

/* The name of a link, "net/FROM>TO", as a hash: no other node can change it. */
static uint64_t link_name(const struct sim_world *world, uint32_t from, uint32_t to)
{
    const uint64_t from_hash = sim_hash_name(world->nodes[from].plan->name);
    const uint64_t to_hash = sim_hash_name(world->nodes[to].plan->name);
    return sim_mix64(sim_hash_name("net/") ^ sim_mix64(from_hash) ^ (to_hash + 1));
}

struct sim_link *sim_net_link_new(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_env *sender = &world->nodes[from];
    if (!sender->links) {
        sender->links = sim_world_alloc(world, world->node_count * sizeof(struct sim_link *));
    }
    struct sim_link *link = sender->links ? sim_world_alloc(world, sizeof *link) : NULL;
    if (!link) {
        return NULL;
    }
    const uint64_t name = link_name(world, from, to);
    sim_rng_derive_hashed(&link->rng, world->seed, name);
    link->fate_key = sim_mix64(name ^ sim_hash_name("fate/"));
    link->overridden = sim_fate_is_overridden(world, from, to);
    link_update(world, link, from, to);
    if (world->out_of_memory) {
        return NULL; /* Incomplete, so it must not be stored. */
    }
    sender->links[to] = link;
    return link;
}

/* Position each link's new stream at the draws of its next message, as if it had been used from the
 * start. */
void sim_net_reseed(struct sim_world *world)
{
    for (uint32_t from = 0; from < world->node_count; from++) {
        struct sim_link **links = world->nodes[from].links;
        for (uint32_t to = 0; links && to < world->node_count; to++) {
            if (links[to]) {
                sim_rng_derive_hashed(&links[to]->rng, world->seed, link_name(world, from, to));
                sim_rng_advance(&links[to]->rng, SIM_FATE_OUTPUTS * links[to]->ordinal);
            }
        }
    }
}

void sim_net_refresh_link(struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link **links = world->nodes[from].links;
    if (links && links[to]) {
        link_update_faults(world, links[to], from, to);
    }
}

void sim_net_refresh(struct sim_world *world)
{
    for (uint32_t from = 0; from < world->node_count; from++) {
        struct sim_link **links = world->nodes[from].links;
        for (uint32_t to = 0; links && to < world->node_count; to++) {
            if (links[to]) {
                link_update(world, links[to], from, to);
            }
        }
    }
}
