/* The binary format of a plan. One function for each structure both reads and writes it, so that
 * the two cannot differ:
 *
 *     "FALPLAN" version | sizes and times | zones | groups | nodes | workloads | script | links |
 *     administrators | faults | swarm | fates | texts | ties | spreads
 *
 * Format 14 adds the ties of faults, and 15 the spreads of their times. Format 16 is 15 for a plan
 * with ends_all_faults. A plan is written in the oldest of these formats that can hold it. A
 * distribution has only the parts it uses. */
#include "sim/plan/plan_io_internal.h"

#define MAGIC UINT64_C(0x0d4e414c504c4146) /* "FALPLAN", version 13 */
#define MAGIC_14 UINT64_C(0x0e4e414c504c4146)
#define MAGIC_15 UINT64_C(0x0f4e414c504c4146)
#define MAGIC_16 UINT64_C(0x104e414c504c4146)
#define MAGIC_4 UINT64_C(0x044e414c504c4146)

#define IO_ARRAY(c, array, count, limit, encoded_min)                                              \
    sim_codec_array(c, &(array), &(count), limit, sizeof *(array), encoded_min)

void sim_io_dist(struct sim_codec *c, struct sim_dist *dist)
{
    sim_codec_u32(c, &dist->kind);
    sim_codec_u32(c, &dist->count);
    sim_codec_u64(c, &dist->a);
    sim_codec_u64(c, &dist->b);
    sim_codec_u64(c, &dist->cap);
    const uint32_t limit = dist->kind == SIM_DIST_MIXTURE     ? SIM_DIST_PARTS_MAX
                           : dist->kind == SIM_DIST_QUANTILES ? SIM_DIST_POINTS_MAX
                                                              : 0;
    if (dist->count > limit) {
        sim_codec_fail(c, SIM_EINVAL);
        return;
    }
    for (uint32_t i = 0; i < dist->count && dist->kind == SIM_DIST_MIXTURE; i++) {
        struct sim_dist_part *part = &dist->parts[i];
        sim_codec_u32(c, &part->weight_ppm);
        sim_codec_u32(c, &part->kind);
        sim_codec_u64(c, &part->a);
        sim_codec_u64(c, &part->b);
    }
    for (uint32_t i = 0; i < dist->count && dist->kind == SIM_DIST_QUANTILES; i++) {
        sim_codec_u32(c, &dist->points[i].ppb);
        sim_codec_u64(c, &dist->points[i].value);
    }
}

static void io_selection(struct sim_codec *c, struct sim_selection *selection)
{
    sim_codec_u32(c, &selection->count);
    if (selection->count > SIM_SELECTORS_MAX) {
        sim_codec_fail(c, SIM_EINVAL);
        return;
    }
    for (uint32_t i = 0; i < selection->count; i++) {
        sim_codec_u32(c, &selection->selectors[i].kind);
        sim_codec_u32(c, &selection->selectors[i].index);
    }
}

/* Every knob of a table, in its order; but not the nodes of a fault, which io_fault() does. */
/* A probability, whose unused high bits hold the packed flags after it. Plans that set none of them
 * keep their format. */
static void io_packed(struct sim_codec *c, const struct sim_knob *k, char *knobs)
{
    uint32_t *ppm = (void *)(knobs + k->offset);
    uint32_t word = *ppm;
    for (uint32_t i = 1; k[i].flags & SIM_KNOB_PACKED; i++) {
        word |= (uint32_t)knobs[k[i].offset] << (32 - i);
    }
    sim_codec_u32(c, &word);
    for (uint32_t i = 1; sim_codec_reads(c) && k[i].flags & SIM_KNOB_PACKED; i++) {
        knobs[k[i].offset] = (char)(word >> (32 - i) & 1);
        *ppm = word & UINT32_MAX >> i;
    }
}

static void io_knobs(struct sim_codec *c, const struct sim_knob *table, void *knobs)
{
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        void *place = (char *)knobs + k->offset;
        if (k->type == SIM_KNOB_NODES || k->flags & SIM_KNOB_PACKED) {
            continue;
        }
        if (k->type == SIM_KNOB_OBJECT) {
            io_knobs(c, sim_knob_inside(k), place);
        } else if (k[1].flags & SIM_KNOB_PACKED) {
            io_packed(c, k, knobs);
        } else if (sim_knob_is_dist(k)) {
            sim_io_dist(c, place);
        } else if (k->size_bytes == sizeof(bool)) {
            sim_codec_bool(c, place);
        } else if (k->size_bytes == sizeof(uint32_t)) {
            sim_codec_u32(c, place);
        } else {
            sim_codec_u64(c, place);
        }
    }
}

static void io_host(struct sim_codec *c, struct sim_host_knobs *knobs)
{
    io_knobs(c, sim_host_table, knobs);
}

static void io_link(struct sim_codec *c, struct sim_link_change *change)
{
    sim_codec_u32(c, &change->fields);
    io_knobs(c, sim_link_table, &change->knobs);
}

/* A kind by name; empty for none. */
static void io_kind(struct sim_codec *c, const struct sim_node_kind **kind)
{
    char name[SIM_NAME_MAX] = "";
    if (!sim_codec_reads(c) && *kind) {
        assert(strlen((*kind)->name) < SIM_NAME_MAX);
        memcpy(name, (*kind)->name, strlen((*kind)->name));
    }
    sim_codec_name(c, name);
    if (sim_codec_reads(c) && c->status == SIM_OK && name[0]) {
        *kind = c->find(name);
        if (!*kind) {
            sim_codec_fail(c, SIM_EINVAL);
        }
    }
}

/* Settings are stored by number, so a different count means a different version of the kind. The
 * models of products only append settings, so an older plan gets their defaults. */
static void io_settings(struct sim_codec *c, struct sim_plan_node *node,
                        const struct sim_io_format *format)
{
    const uint32_t expected = node->kind ? node->kind->setting_count : 0;
    uint32_t count = expected;
    sim_codec_u32(c, &count);
    const bool older =
        count < expected && (format->is_old || (count > 0 && node->kind->configuration));
    if ((count != expected && !older) || expected > SIM_SETTINGS_MAX) {
        sim_codec_fail(c, SIM_EINVAL);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_i64(c, &node->settings[i].low);
        sim_codec_i64(c, &node->settings[i].high);
    }
    for (uint32_t i = count; i < expected; i++) {
        node->settings[i] = node->kind->settings[i].standard;
    }
}

static void io_node(struct sim_codec *c, struct sim_plan_node *node,
                    const struct sim_io_format *format)
{
    sim_codec_name(c, node->name);
    io_kind(c, &node->kind);
    io_settings(c, node, format);
    sim_codec_u32(c, &node->group);
    sim_codec_u32(c, &node->zone);
    sim_codec_bool(c, &node->absent);
    format->host(c, &node->host);
    sim_codec_u64(c, &node->bugs);
}

static void io_workload(struct sim_codec *c, struct sim_workload *w)
{
    sim_codec_name(c, w->name);
    sim_codec_u32(c, &w->first_client);
    sim_codec_u32(c, &w->client_count);
    sim_codec_u32(c, &w->target_group);
    sim_codec_bool(c, &w->open_loop);
    sim_io_dist(c, &w->interval);
    for (uint32_t i = 0; i < SIM_FUNCTIONS_MAX; i++) {
        sim_codec_u32(c, &w->weight[i]);
    }
    sim_codec_u32(c, &w->txn_parts);
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        sim_codec_u32(c, &w->txn_weight[i]);
    }
    io_knobs(c, sim_client_table, w);
    sim_codec_bool(c, &w->scripted);
}

static void io_step(struct sim_codec *c, struct sim_script_step *step)
{
    sim_codec_u64(c, &step->at_ns);
    sim_codec_u32(c, &step->client);
    sim_codec_u32(c, &step->server);
    sim_codec_u32(c, &step->function);
    sim_codec_u64(c, &step->key);
    sim_codec_u64(c, &step->value);
    sim_codec_u64(c, &step->expected);
}

static void io_fault(struct sim_codec *c, struct sim_fault *f, const struct sim_io_format *format)
{
    sim_codec_u32(c, &f->kind);
    sim_codec_u64(c, &f->at_ns);
    sim_codec_bool(c, &f->when.present);
    io_selection(c, &f->when.nodes);
    if (!format->is_old) {
        io_kind(c, &f->when.kind);
    }
    sim_codec_u32(c, &f->when.fact);
    sim_codec_bool(c, &f->when.at_least);
    sim_codec_i64(c, &f->when.wanted);
    sim_codec_u64(c, &f->for_ns);
    sim_codec_u64(c, &f->every_ns);
    sim_codec_u32(c, &f->times);
    io_selection(c, &f->targets);
    io_selection(c, &f->peers);
    format->fault_arguments(c, f);
}

static void io_fault_arguments(struct sim_codec *c, struct sim_fault *f)
{
    if (sim_codec_reads(c)) {
        f->administrator = SIM_NOBODY;
    }
    if (f->kind < SIM_FAULT_KIND_COUNT) { /* Else the plan is refused. */
        io_knobs(c, sim_fault_arguments(f->kind), f);
    }
}

static void io_swarm(struct sim_codec *c, struct sim_swarm_rule *r)
{
    sim_codec_u32(c, &r->family);
    sim_codec_u32(c, &r->group);
    sim_codec_u32(c, &r->index);
    sim_io_dist(c, &r->amount);
    io_knobs(c, sim_swarm_table, r);
}

static void io_fate(struct sim_codec *c, struct sim_fate_override *fate)
{
    sim_codec_u32(c, &fate->from);
    sim_codec_u32(c, &fate->to);
    sim_codec_u32(c, &fate->message_kind);
    sim_codec_u32(c, &fate->action);
    sim_codec_u64(c, &fate->ordinal);
    sim_codec_u64(c, &fate->delay_ns);
}

void sim_io_sizes(struct sim_codec *c, struct sim_plan *plan)
{
    sim_codec_u64(c, &plan->duration_ns);
    sim_codec_u64(c, &plan->settle_ns);
    sim_codec_u64(c, &plan->seed);
    sim_codec_bool(c, &plan->shuffle_ties);
    sim_codec_u64(c, &plan->max_events);
    uint64_t memory_bytes = plan->memory_bytes;
    sim_codec_u64(c, &memory_bytes);
    if (memory_bytes > SIZE_MAX) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    plan->memory_bytes = (size_t)memory_bytes;
}

/* A table with a value for each pair of zones. */
static void io_pairs(struct sim_codec *c, uint64_t **table, uint32_t pairs)
{
    uint32_t count = pairs;
    if (sim_codec_array(c, table, &count, pairs, sizeof **table, 8) != pairs) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_u64(c, &(*table)[i]);
    }
}

static void io_zones(struct sim_codec *c, struct sim_plan *plan)
{
    uint32_t count = IO_ARRAY(c, plan->regions, plan->region_count, SIM_ZONES_MAX, 1);
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_name(c, plan->regions[i]);
    }
    count = IO_ARRAY(c, plan->zones, plan->zone_count, SIM_ZONES_MAX, 5);
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_name(c, plan->zones[i].name);
        sim_codec_u32(c, &plan->zones[i].region);
    }
    io_pairs(c, &plan->base_ns, count * count);
    io_pairs(c, &plan->price_nano_per_gb, count * count);
}

static void io_members(struct sim_codec *c, struct sim_plan *plan,
                       const struct sim_io_format *format)
{
    uint32_t count = IO_ARRAY(c, plan->groups, plan->group_count, SIM_NODES_MAX, 9);
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_name(c, plan->groups[i].name);
        sim_codec_u32(c, &plan->groups[i].first_node);
        sim_codec_u32(c, &plan->groups[i].node_count);
    }
    count = IO_ARRAY(c, plan->nodes, plan->node_count, SIM_NODES_MAX, 200);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        io_node(c, &plan->nodes[i], format);
    }
    count = IO_ARRAY(c, plan->workloads, plan->workload_count, SIM_NODES_MAX, 100);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        format->workload(c, &plan->workloads[i]);
    }
    count = IO_ARRAY(c, plan->script, plan->script_count, SIM_SCRIPT_MAX, 44);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        io_step(c, &plan->script[i]);
    }
}

static void io_rules(struct sim_codec *c, struct sim_plan *plan, const struct sim_io_format *format)
{
    uint32_t count = IO_ARRAY(c, plan->links, plan->link_count, SIM_LINK_RULES_MAX, 100);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        io_selection(c, &plan->links[i].from);
        io_selection(c, &plan->links[i].to);
        sim_codec_bool(c, &plan->links[i].both_ways);
        format->link(c, &plan->links[i].change);
    }
    count = IO_ARRAY(c, plan->administrators, plan->administrator_count, SIM_ADMINISTRATORS_MAX, 1);
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_name(c, plan->administrators[i]);
    }
    count = IO_ARRAY(c, plan->faults, plan->fault_count, SIM_FAULTS_MAX, 50);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        io_fault(c, &plan->faults[i], format);
    }
    count = IO_ARRAY(c, plan->swarm, plan->swarm_count, SIM_SWARM_RULES_MAX, 100);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        format->swarm(c, &plan->swarm[i]);
    }
    count = IO_ARRAY(c, plan->fates, plan->fate_count, SIM_FATES_MAX, 32);
    for (uint32_t i = 0; i < count && c->status == SIM_OK; i++) {
        io_fate(c, &plan->fates[i]);
    }
}

void sim_io_arrays(struct sim_codec *c, struct sim_plan *plan, const struct sim_io_format *format)
{
    io_zones(c, plan);
    io_members(c, plan, format);
    io_rules(c, plan, format);
}

static void io_checks(struct sim_codec *c, struct sim_plan *plan)
{
    const uint32_t count = IO_ARRAY(c, plan->checks, plan->check_count, UINT32_MAX, 24);
    for (uint32_t i = 0; i < count; i++) {
        sim_codec_u32(c, &plan->checks[i].group);
        sim_codec_u32(c, &plan->checks[i].check);
        sim_codec_u32(c, &plan->checks[i].expected);
        sim_codec_u32(c, &plan->checks[i].bound.relation);
        sim_codec_u64(c, &plan->checks[i].bound.value);
        sim_codec_u64(c, &plan->checks[i].bound.high);
    }
}

static void io_texts(struct sim_codec *c, struct sim_plan *plan)
{
    const uint32_t count = IO_ARRAY(c, plan->texts, plan->text_count, SIM_TEXTS_MAX, 4);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t size_bytes = sim_codec_reads(c) ? 0 : (uint32_t)strlen(plan->texts[i]) + 1;
        if (sim_codec_array(c, &plan->texts[i], &size_bytes, SIM_TEXT_MAX, 1, 1) == 0) {
            sim_codec_fail(c, SIM_EINVAL);
            return;
        }
        sim_codec_text(c, plan->texts[i], size_bytes);
        if (strlen(plan->texts[i]) + 1 != size_bytes) {
            sim_codec_fail(c, SIM_EINVAL);
        }
    }
}

static void io_ties(struct sim_codec *c, struct sim_plan *plan)
{
    for (uint32_t i = 0; i < plan->fault_count && c->status == SIM_OK; i++) {
        struct sim_tie *tie = &plan->faults[i].tie;
        sim_codec_bool(c, &tie->present);
        if (tie->present) {
            sim_codec_bool(c, &tie->after);
            sim_codec_u32(c, &tie->call);
            sim_codec_u32(c, &tie->skip);
            sim_codec_name(c, tie->file);
            if (tie->call == SIM_CALL_SEND) {
                sim_codec_u32(c, &tie->skip_spread);
            }
        }
    }
}

static uint64_t magic_of(const struct sim_plan *plan)
{
    uint64_t magic = MAGIC;
    if (plan->ends_all_faults) {
        return MAGIC_16;
    }
    for (uint32_t i = 0; i < plan->fault_count; i++) {
        if (plan->faults[i].spread_ns > 0) {
            return MAGIC_15;
        }
        magic = plan->faults[i].tie.present ? MAGIC_14 : magic;
    }
    return magic;
}

static void io_plan(struct sim_codec *c, struct sim_plan *plan)
{
    static const struct sim_io_format format = {io_host, io_workload, io_link, io_fault_arguments,
                                                io_swarm};
    uint64_t magic = magic_of(plan);
    sim_codec_u64(c, &magic);
    if (magic == MAGIC_4) {
        sim_io_read_format_4(c, plan);
        return;
    }
    if (magic != MAGIC && magic != MAGIC_14 && magic != MAGIC_15 && magic != MAGIC_16) {
        sim_codec_fail(c, SIM_EINVAL);
    }
    plan->ends_all_faults = magic == MAGIC_16;
    sim_io_sizes(c, plan);
    sim_io_arrays(c, plan, &format);
    io_checks(c, plan);
    io_texts(c, plan);
    if (magic != MAGIC) {
        io_ties(c, plan);
    }
    for (uint32_t i = 0; magic >= MAGIC_15 && i < plan->fault_count && c->status == SIM_OK; i++) {
        sim_codec_u64(c, &plan->faults[i].spread_ns);
    }
    if (c->status == SIM_OK && magic != magic_of(plan)) {
        sim_codec_fail(c, SIM_EINVAL); /* Each plan has one form. */
    }
}

size_t sim_plan_write(const struct sim_plan *plan, uint8_t *bytes, size_t capacity_bytes)
{
    struct sim_codec c = {.out = bytes, .size = bytes ? capacity_bytes : 0, .status = SIM_OK};
    struct sim_plan copy = *plan; /* io_plan() only reads it when writing. */
    io_plan(&c, &copy);
    assert(c.status == SIM_OK);
    return c.at;
}

enum sim_status sim_plan_read(struct sim_plan *plan, const uint8_t *bytes, size_t size_bytes,
                              sim_find_kind_fn find)
{
    static const uint8_t nothing[1];
    struct sim_codec c = {
        .in = bytes ? bytes : nothing, .size = size_bytes, .status = SIM_OK, .find = find};
    sim_plan_init(plan);
    io_plan(&c, plan);
    if (c.at != c.size || (c.status == SIM_OK && sim_plan_problem(plan))) {
        sim_codec_fail(&c, SIM_EINVAL);
    }
    if (c.status != SIM_OK) {
        sim_plan_release(plan);
    }
    return c.status;
}
