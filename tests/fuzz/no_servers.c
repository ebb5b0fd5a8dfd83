/* The loader's targets have no kind `server`, and run no service or test. */
#include "nodes/server/product.h"
#include "nodes/service/service_internal.h"
#include "scenarios/src/load/load.h"

void load_server(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
}

void load_server_change(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_fault *fault)
{
}

const char *server_unknown_placeholder(const char *text)
{
    return NULL;
}

void service_event(void *state, struct sim_env *env, const struct sim_event *event)
{
}

void test_event(void *state, struct sim_env *env, const struct sim_event *event)
{
}

void container_stop(void *state)
{
}

void test_stop(void *state)
{
}

void verdict_observed(void *state, struct sim_checker *checker, uint32_t node,
                      const void *observation)
{
}
