/* Faults that cut or change links. They have forms of their own, because several of them are one
 * kind of fault, and links have two ends. */
#include "scenarios/src/load/load.h"

static bool load_isolate(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    fault->kind = SIM_FAULT_PARTITION;
    fault->shape = SIM_CUT_ISOLATE;
    return load_selection(l, at, 0, &fault->targets);
}

/* [["n1", "n2"], ["n3"]] */
static bool load_two_sides(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    fault->shape = SIM_CUT_BETWEEN;
    if (cJSON_GetArraySize(at->json) != 2) {
        return load_expected(l, at, "two sides, such as [[\"n1\", \"n2\"], [\"n3\"]]");
    }
    const struct json_at first = json_first(at);
    const struct json_at second = json_next(&first);
    const bool good = load_selection(l, &first, 0, &fault->targets);
    return load_selection(l, &second, 0, &fault->peers) && good;
}

const char *const load_partition_shapes[SIM_CUT_COUNT + 1] = {
    [SIM_CUT_BETWEEN] = "between", [SIM_CUT_ONE_WAY] = "one_way", [SIM_CUT_ISOLATE] = "isolate",
    [SIM_CUT_HALVES] = "halves",   [SIM_CUT_BRIDGE] = "bridge",   [SIM_CUT_RING] = "ring"};

static bool load_partition(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    struct json_at shape;
    fault->kind = SIM_FAULT_PARTITION;
    if (cJSON_IsArray(at->json)) {
        return load_two_sides(l, at, fault);
    }
    if (!cJSON_IsObject(at->json)) {
        return load_expected(l, at,
                             "two sides, such as [\"n1\", \"all\"], or an object with \"shape\"");
    }
    if (!load_object(l, at, LOAD_PARTITION) || !load_required(l, at, "shape", &shape) ||
        !load_choice(l, &shape, "shape of a partition", load_partition_shapes, &fault->shape)) {
        return false;
    }
    const struct json_at from = json_member(at, "from");
    const bool has_peers = fault->shape == SIM_CUT_BETWEEN || fault->shape == SIM_CUT_ONE_WAY;
    if (from.json && !has_peers) {
        load_error_key(l, &from, "\"from\" is for the shapes between and one_way only");
    }
    /* Halves, bridges and rings are made of all nodes unless the scenario names some. */
    const bool whole = !has_peers && fault->shape != SIM_CUT_ISOLATE;
    if (whole) {
        fault->targets = (struct sim_selection){.count = 1, .selectors = {{SIM_SELECT_ALL, 0}}};
    }
    const bool good = load_key_selection(l, at, "of", 0, !whole, &fault->targets);
    return load_key_selection(l, at, "from", 0, false, &fault->peers) && good;
}

static bool load_link_change(struct load *l, const struct json_at *at, struct sim_fault *fault,
                             enum load_object object)
{
    fault->kind = SIM_FAULT_LINK;
    if (!load_object(l, at, object)) {
        return false;
    }
    const bool good = load_ends(l, at, 0, &fault->targets, &fault->peers, &fault->one_way);
    load_link_knobs(l, at, &fault->link);
    if (fault->link.fields == 0) {
        load_error(l, at, "this fault changes nothing; expected a link setting such as \"loss\"");
    }
    return good;
}

static bool load_link(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    return load_link_change(l, at, fault, LOAD_LINK_FAULT);
}

static bool load_adversary(struct load *l, const struct json_at *at, struct sim_fault *fault)
{
    return load_link_change(l, at, fault, LOAD_ADVERSARY);
}

const struct load_action load_link_actions[] = {
    {"partition", load_partition, "partition_or_sides",
     .summary = "Cuts links. The shapes are between, one_way, isolate, halves, bridge and ring."},
    {"isolate", load_isolate, "selection",
     .summary = "Cuts nodes off from all others. A zone or region is cut off as a whole."},
    {"link", load_link, "link_fault",
     .summary = "Changes link settings, such as latency, loss and bandwidth."},
    {"adversary", load_adversary, "adversary",
     .summary = "An adversary reads, changes, forges or replays messages on the links."},
    {.key = NULL},
};
