/* Shapes of partitions, and whether the nodes that can still reach each other form a quorum.
 *
 * A pair of nodes is cut while at least one activation cuts it. world->cuts counts how many
 * do; a count that does not fit into its byte stays at the maximum until it is recomputed. */
#include "sim/fault/fault_internal.h"

/* ---- Shapes ------------------------------------------------------------------------------ */

bool sim_shape_is_random(uint32_t shape)
{
    return shape == SIM_CUT_HALVES || shape == SIM_CUT_BRIDGE || shape == SIM_CUT_RING;
}

/* The note of an isolated node: cut off alone, or together with the others of the same zones or
 * regions. */
#define ALONE (UINT32_C(1) << 31)
static_assert(SIM_SELECTORS_MAX < 31 && SIM_NODES_MAX < ALONE, "a note has a bit a selector");

uint32_t sim_partition_isolate(const struct sim_world *world, const struct sim_selection *selection,
                               struct sim_activation *a, struct sim_rng *rng)
{
    memset(a->notes, 0, world->node_count * sizeof *a->notes);
    for (uint32_t i = 0; i < selection->count; i++) {
        const struct sim_selection one = {.count = 1, .selectors = {selection->selectors[i]}};
        const bool place = sim_selector_is_place(one.selectors[0].kind);
        struct sim_set chosen = {.words = {0}};
        (void)sim_selection_resolve(world, &one, SIM_PRESENT, rng, chosen.words);
        for (uint32_t id = 0; id < world->node_count; id++) {
            if (sim_set_has(chosen.words, id)) {
                sim_set_add(a->targets, id);
            }
            /* Include absent nodes, which may join later. */
            if (place && !(a->notes[id] & ALONE) && sim_selection_holds(world, &one, id)) {
                a->notes[id] |= UINT32_C(1) << i;
            } else if (!place && sim_set_has(chosen.words, id)) {
                a->notes[id] = ALONE | id;
            }
        }
    }
    return sim_set_count(a->targets, 0, world->node_count);
}

void sim_partition_separate(const struct sim_world *world, struct sim_activation *a,
                            uint32_t *target_count)
{
    uint32_t both = 0;
    for (uint32_t id = 0; id < world->node_count; id++) {
        both += sim_set_has(a->targets, id) && sim_set_has(a->peers, id);
    }
    if (both == *target_count && both == a->peer_count) {
        return; /* The same nodes: each from each. */
    }
    const bool targets_keep = *target_count <= a->peer_count;
    for (uint32_t id = 0; id < world->node_count; id++) {
        if (sim_set_has(a->targets, id) && sim_set_has(a->peers, id)) {
            sim_set_remove(targets_keep ? a->peers : a->targets, id);
        }
    }
    *(targets_keep ? &a->peer_count : target_count) -= both;
}

/* A place is the number of a half, or a position on the ring. */
void sim_partition_draw(struct sim_world *world, struct sim_activation *a, struct sim_rng *rng)
{
    const uint32_t shape = sim_activation_fault(world, a)->shape;
    uint32_t nodes[SIM_NODES_MAX];
    uint32_t count = 0;
    for (uint32_t group = 0; group < world->plan->group_count; group++) {
        const struct sim_plan_group *g = &world->plan->groups[group];
        const bool wanted = sim_set_count(a->targets, g->first_node, g->node_count) > 0;
        for (uint32_t i = 0; wanted && i < g->node_count; i++) {
            if (!world->nodes[g->first_node + i].absent) {
                nodes[count++] = g->first_node + i;
            }
        }
    }
    sim_shuffle(rng, nodes, count);
    for (uint32_t i = 0; i < count; i++) {
        if (shape == SIM_CUT_RING) {
            a->notes[nodes[i]] = i;
        } else if (shape == SIM_CUT_BRIDGE && i == count - 1) {
            a->notes[nodes[i]] = SIM_PLACE_BRIDGE;
        } else {
            a->notes[nodes[i]] = i & 1;
        }
    }
    a->place_count = count;
}

static bool places_part(const struct sim_activation *a, uint32_t shape, uint32_t from, uint32_t to)
{
    const uint32_t p = a->notes[from];
    const uint32_t q = a->notes[to];
    if (p == SIM_NOBODY || q == SIM_NOBODY) {
        return false; /* A client, another group, or it joined later. */
    }
    if (shape == SIM_CUT_RING) {
        const uint32_t apart = p > q ? p - q : q - p;
        return apart != 1 && apart != a->place_count - 1;
    }
    return p != q && p != SIM_PLACE_BRIDGE && q != SIM_PLACE_BRIDGE;
}

/* Does this activation cut what `from` sends to `to`? */
static bool cuts(const struct sim_world *world, const struct sim_activation *a, uint32_t from,
                 uint32_t to)
{
    const struct sim_fault *f = sim_activation_fault(world, a);
    if (from == to || (f->kind != SIM_FAULT_PARTITION && f->kind != SIM_FAULT_FIREWALL)) {
        return false;
    }
    const bool from_target = sim_set_has(a->targets, from);
    const bool to_target = sim_set_has(a->targets, to);
    const bool forth = from_target && (a->everybody ? !to_target : sim_set_has(a->peers, to));
    const bool back = to_target && (a->everybody ? !from_target : sim_set_has(a->peers, from));
    switch (
        (enum sim_partition_shape)(f->kind == SIM_FAULT_FIREWALL ? SIM_CUT_ONE_WAY : f->shape)) {
    case SIM_CUT_BETWEEN:
        return forth || back;
    case SIM_CUT_ONE_WAY:
        return forth;
    case SIM_CUT_ISOLATE:
        return a->notes[from] != a->notes[to];
    case SIM_CUT_HALVES:
    case SIM_CUT_BRIDGE:
    case SIM_CUT_RING:
        return places_part(a, f->shape, from, to);
    case SIM_CUT_COUNT:
        break;
    }
    return false;
}

void sim_partition_begin(struct sim_world *world, const struct sim_activation *a)
{
    uint8_t *count = world->cuts;
    for (uint32_t from = 0; from < world->node_count; from++) {
        for (uint32_t to = 0; to < world->node_count; to++, count++) {
            if (cuts(world, a, from, to)) {
                *count += *count < UINT8_MAX;
                sim_fault_note(world, a->fault, SIM_STRUCK);
            }
        }
    }
}

static uint8_t count_afresh(const struct sim_world *world, uint32_t from, uint32_t to)
{
    uint8_t count = 0;
    for (const struct sim_activation *a = sim_schedule_of(world)->first; a; a = a->next) {
        count += count < UINT8_MAX && cuts(world, a, from, to);
    }
    return count;
}

void sim_partition_end(struct sim_world *world, const struct sim_activation *a)
{
    uint8_t *count = world->cuts;
    for (uint32_t from = 0; from < world->node_count; from++) {
        for (uint32_t to = 0; to < world->node_count; to++, count++) {
            if (*count == UINT8_MAX) {
                *count = count_afresh(world, from, to);
            } else if (cuts(world, a, from, to)) {
                (*count)--;
            }
        }
    }
    sim_net_healed(world);
}

/* ---- Quorums ----------------------------------------------------------------------------- */

static bool are_of(const struct sim_plan_group *g, const uint32_t *nodes, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (nodes[i] - g->first_node >= g->node_count) {
            return false;
        }
    }
    return count <= g->node_count;
}

static bool view_of(const struct sim_world *world, const struct sim_plan_group *g, uint32_t place,
                    struct sim_view *view)
{
    const struct sim_env *env = &world->nodes[g->first_node + place];
    const struct sim_consensus *consensus = sim_consensus_of(env);
    *view = (struct sim_view){.voter_count = 0};
    if (consensus && env->up) {
        consensus->view(env->state, view);
    }
    return view->voter_count > 0 && are_of(g, view->voters, view->voter_count) &&
           are_of(g, view->old_voters, view->old_voter_count);
}

static void add_set(struct sim_voter_sets *sets, const uint32_t *nodes, uint32_t count)
{
    bool known = sets->count == SIM_VOTER_SETS_MAX;
    for (uint32_t i = 0; i < sets->count; i++) {
        known |=
            sets->counts[i] == count && memcmp(sets->nodes[i], nodes, count * sizeof *nodes) == 0;
    }
    if (!known) {
        sets->nodes[sets->count] = nodes;
        sets->counts[sets->count++] = count;
    }
}

static void add_view(struct sim_voter_sets *sets, const struct sim_view *view)
{
    if (view->voter_count > 0) {
        add_set(sets, view->voters, view->voter_count);
    }
    if (view->old_voter_count > 0) {
        add_set(sets, view->old_voters, view->old_voter_count);
    }
}

/* A configuration is in force as soon as it is in a node's log, and is void again if its entry is
 * removed. So every node's configuration that is not older than the last committed one can decide
 * an election. */
void sim_group_voters(const struct sim_world *world, uint32_t group, struct sim_voter_sets *sets)
{
    const struct sim_plan_group *g = &world->plan->groups[group];
    struct sim_view best = {.voter_count = 0};
    struct sim_view view;
    uint64_t committed = 0;
    for (uint32_t i = 0; i < g->node_count; i++) {
        if (!view_of(world, g, i, &view)) {
            continue;
        }
        if (best.voter_count == 0 || view.commit_index > best.commit_index) {
            best = view;
        }
        if (view.config_index <= view.commit_index && view.config_index > committed) {
            committed = view.config_index;
        }
    }
    sets->count = 0;
    add_view(sets, &best);
    for (uint32_t i = 0; i < g->node_count; i++) {
        if (view_of(world, g, i, &view) && view.config_index >= committed) {
            add_view(sets, &view);
        }
    }
    if (sets->count > 0) {
        return;
    }
    /* No node is up, or the kind has no voters: all nodes that are there. After all have left this
     * set is empty, and no majority of it can be had. */
    uint32_t count = 0;
    for (uint32_t i = 0; i < g->node_count; i++) {
        if (!world->nodes[g->first_node + i].absent) {
            sets->all[count++] = g->first_node + i;
        }
    }
    add_set(sets, sets->all, count);
}

/* A link that loses everything counts as cut. */
static bool hears(const struct sim_world *world, uint32_t from, uint32_t to)
{
    struct sim_link **links = world->nodes[from].links;
    const struct sim_link *link = links ? links[to] : NULL;
    return !sim_net_is_cut(world, from, to) &&
           !(link && link->set->knobs.loss_ppm >= SIM_PPM && !link->set->knobs.burst_enter_ppm);
}

static bool connected(const struct sim_world *world, uint32_t a, uint32_t b)
{
    return hears(world, a, b) && hears(world, b, a);
}

static bool has_client(const struct sim_world *world, uint32_t group, uint32_t node)
{
    for (uint32_t i = 0; i < world->plan->workload_count; i++) {
        const struct sim_workload *w = &world->plan->workloads[i];
        for (uint32_t k = 0; w->target_group == group && k < w->client_count; k++) {
            if (connected(world, w->first_client + k, node)) {
                return true;
            }
        }
    }
    return false;
}

static bool works(const struct sim_world *world, uint32_t node)
{
    const struct sim_env *env = &world->nodes[node];
    return env->up && !env->paused && !sim_host_is_gone(env);
}

bool sim_is_in_service(const struct sim_world *world, uint32_t group, uint32_t node)
{
    return works(world, node) && has_client(world, group, node);
}

/* Working nodes, and how many of each set of voters a quorum needs. */
struct quorum {
    uint32_t count;
    uint32_t nodes[SIM_NODES_MAX];
    uint32_t votes[SIM_NODES_MAX]; /* A bit for each set. */
    uint32_t sets;
    uint32_t wanted[SIM_VOTER_SETS_MAX];
};

static void quorum_add(struct quorum *q, uint32_t set, uint32_t node)
{
    uint32_t at = 0;
    while (at < q->count && q->nodes[at] != node) {
        at++;
    }
    if (at == q->count) {
        q->nodes[at] = node;
        q->votes[at] = 0;
        q->count++;
    }
    q->votes[at] |= UINT32_C(1) << set;
}

#define ALL_NODES UINT32_MAX

/* Do these nodes (a bit mask, or ALL_NODES) contain a majority of every set? */
static bool quorum_is_enough(const struct quorum *q, uint32_t some)
{
    for (uint32_t set = 0; set < q->sets; set++) {
        uint32_t votes = 0;
        for (uint32_t i = 0; i < q->count; i++) {
            votes += (some == ALL_NODES || (some >> i & 1)) && (q->votes[i] >> set & 1);
        }
        if (votes < q->wanted[set]) {
            return false;
        }
    }
    return true;
}

/* With at most 16 nodes every subset is tried, so the answer is exact. */
static bool clique_exact(const struct sim_world *world, const struct quorum *q)
{
    uint32_t friends[16];
    for (uint32_t i = 0; i < q->count; i++) {
        friends[i] = 1u << i;
        for (uint32_t k = 0; k < q->count; k++) {
            friends[i] |= i != k && connected(world, q->nodes[i], q->nodes[k]) ? 1u << k : 0;
        }
    }
    for (uint32_t set = 0; set < 1u << q->count; set++) {
        uint32_t common = set;
        for (uint32_t i = 0; i < q->count; i++) {
            common &= set >> i & 1 ? friends[i] : UINT32_MAX;
        }
        if (common == set && quorum_is_enough(q, set)) {
            return true;
        }
    }
    return false;
}

/* With more nodes, the one with the fewest connections is removed until all others reach each
 * other. What remains is a quorum if it is large enough. In general this can miss a quorum, but not
 * with the shapes that partitions have (halves, isolated nodes, a bridge, a ring). */
static bool clique_by_peeling(const struct sim_world *world, struct quorum *q)
{
    uint32_t degrees[SIM_NODES_MAX];
    for (uint32_t i = 0; i < q->count; i++) {
        degrees[i] = 0;
        for (uint32_t k = 0; k < q->count; k++) {
            degrees[i] += i != k && connected(world, q->nodes[i], q->nodes[k]);
        }
    }
    while (quorum_is_enough(q, ALL_NODES)) {
        uint32_t least = 0;
        for (uint32_t i = 1; i < q->count; i++) {
            least = degrees[i] < degrees[least] ? i : least;
        }
        if (q->count == 0 || degrees[least] == q->count - 1) {
            return true;
        }
        const uint32_t gone = q->nodes[least];
        const uint32_t last = --q->count;
        q->nodes[least] = q->nodes[last];
        q->votes[least] = q->votes[last];
        degrees[least] = degrees[last];
        for (uint32_t i = 0; i < q->count; i++) {
            degrees[i] -= connected(world, q->nodes[i], gone);
        }
    }
    return false;
}

/* Collect the working voters that reach `leader`. With SIM_NOBODY they must reach a client instead,
 * since each may become the leader. Returns whether they are enough. */
static bool gather(const struct sim_world *world, uint32_t group, uint32_t leader, struct quorum *q)
{
    struct sim_voter_sets sets;
    sim_group_voters(world, group, &sets);
    *q = (struct quorum){.sets = sets.count};
    for (uint32_t set = 0; set < sets.count; set++) {
        q->wanted[set] = sets.counts[set] / 2 + 1;
        for (uint32_t i = 0; i < sets.counts[set]; i++) {
            const uint32_t node = sets.nodes[set][i];
            const bool reaches = leader == SIM_NOBODY
                                     ? has_client(world, group, node)
                                     : node == leader || connected(world, leader, node);
            if (reaches && works(world, node)) {
                quorum_add(q, set, node);
            }
        }
    }
    return quorum_is_enough(q, ALL_NODES);
}

bool sim_faults_quorum_possible(const struct sim_world *world, uint32_t group)
{
    struct quorum q;
    const uint32_t leader = sim_leader_of(world, group);
    /* If a leader that no client can reach has a quorum, its followers have no reason to elect
     * another one, even if clients can reach all of them. */
    const bool led_out_of_reach = leader != SIM_NOBODY && works(world, leader) &&
                                  !has_client(world, group, leader) &&
                                  gather(world, group, leader, &q);
    if (led_out_of_reach || !gather(world, group, SIM_NOBODY, &q)) {
        return false;
    }
    return q.count <= 16 ? clique_exact(world, &q) : clique_by_peeling(world, &q);
}
