#include "nodes/process/topology.h"

#include <stdio.h>

#include "nodes/process/body.h"

const char *const topology_names[] = {"none", "total", "line",  "ring",  "grid",
                                      "tree", "tree2", "tree3", "tree4", NULL};

uint32_t topology_place(const struct sim_env *env)
{
    return sim_self(env) - sim_group_member(env, 0);
}

static cJSON *name(uint32_t number)
{
    char text[16];
    (void)snprintf(text, sizeof text, "n%u", number);
    return cJSON_CreateString(text);
}

cJSON *topology_init(const struct sim_env *env, uint32_t first)
{
    cJSON *body = body_new("init");
    (void)cJSON_AddItemToObject(body, "node_id", name(first + topology_place(env)));
    cJSON *ids = cJSON_AddArrayToObject(body, "node_ids");
    for (uint32_t i = 0; i < sim_group_size(env); i++) {
        (void)cJSON_AddItemToArray(ids, name(first + i));
    }
    return body;
}

/* The number of columns of a grid that is as square as possible. */
static uint32_t columns(uint32_t count)
{
    uint32_t side = 1;
    while (side * side < count) {
        side++;
    }
    return side;
}

/* Nodes fill a tree level by level. */
static bool is_parent(uint32_t parent, uint32_t child, uint32_t branches)
{
    return child > 0 && (child - 1) / branches == parent;
}

static bool are_neighbours(enum topology shape, uint32_t a, uint32_t b, uint32_t count)
{
    const uint32_t low = a < b ? a : b;
    const uint32_t high = a < b ? b : a;
    const uint32_t side = columns(count);
    switch (shape) {
    case TOPOLOGY_NONE:
        return false;
    case TOPOLOGY_TOTAL:
        return low != high;
    case TOPOLOGY_LINE:
        return high - low == 1;
    case TOPOLOGY_RING:
        return high - low == 1 || (low == 0 && high == count - 1 && low != high);
    case TOPOLOGY_GRID:
        return high - low == side || (high - low == 1 && high % side != 0);
    case TOPOLOGY_TREE:
    case TOPOLOGY_TREE2:
        return is_parent(low, high, 2);
    case TOPOLOGY_TREE3:
        return is_parent(low, high, 3);
    case TOPOLOGY_TREE4:
        return is_parent(low, high, 4);
    }
    return false;
}

cJSON *topology_message(const struct sim_env *env, uint32_t first, enum topology shape)
{
    const uint32_t count = sim_group_size(env);
    cJSON *body = body_new("topology");
    cJSON *all = cJSON_AddObjectToObject(body, "topology");
    for (uint32_t i = 0; i < count; i++) {
        cJSON *node = name(first + i);
        cJSON *neighbours = cJSON_AddArrayToObject(all, cJSON_GetStringValue(node));
        cJSON_Delete(node);
        for (uint32_t j = 0; j < count; j++) {
            if (are_neighbours(shape, i, j, count)) {
                (void)cJSON_AddItemToArray(neighbours, name(first + j));
            }
        }
    }
    return body;
}
