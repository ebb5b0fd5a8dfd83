/* The loader's targets have no kind `server`. */
#include "scenarios/src/load/load.h"

void load_server(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
}

void load_server_change(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_fault *fault)
{
}
