/* A product's named commands, which run beside the server. They may fail, since they meet faults.
 */
#include <stdio.h>

#include "nodes/server/server.h"
#include "sim/base/text.h"
#include "sim/base/verdict.h"
#include "sim/host/outside.h"

static const cJSON *operation_at(const struct server *server, uint32_t i)
{
    return cJSON_GetArrayItem(server->product->description.operations, (int)i);
}

/* The server's variables, and those that describe the argument. */
static cJSON *variables_for(const struct server *server, const struct sim_env *env, uint32_t peer)
{
    const cJSON *own = server->product->description.environment;
    cJSON *variables = own ? cJSON_Duplicate(own, true) : cJSON_CreateObject();
    char address[MACHINE_ADDRESS_BYTES] = "";
    char index[16] = "";
    if (peer != SIM_NOBODY) {
        machine_address(peer, address);
        SIM_APPEND(index, "%u", server_place(sim_env_of(env, peer)) + 1);
    }
    (void)cJSON_AddStringToObject(variables, "FALLACY_PEER",
                                  peer == SIM_NOBODY ? "" : sim_node_name(env, peer));
    (void)cJSON_AddStringToObject(variables, "FALLACY_PEER_ADDRESS", address);
    (void)cJSON_AddStringToObject(variables, "FALLACY_PEER_INDEX", index);
    return variables;
}

bool server_operate(struct server *server, struct sim_env *env, const struct sim_event *event)
{
    const uint32_t i = event->command - SERVER_FIRST_OPERATION;
    sim_note_goal(env, i, SIM_GOAL_TRIED);
    if (server->operations[i] != SIM_NOBODY || server->terminating) {
        return false;
    }
    cJSON *variables = variables_for(server, env, event->from);
    server->operations[i] =
        server_start_program(server, env, operation_at(server, i)->valuestring, variables);
    cJSON_Delete(variables);
    sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_OPERATION});
    return true;
}

static void ended(struct server *server, struct sim_env *env, uint32_t i,
                  const struct machine_notice *end)
{
    const char *name = operation_at(server, i)->string;
    char text[SIM_DETAIL_MAX] = "";
    SIM_APPEND(text, "the operation %s %s", name, end->text);
    sim_narrate(env, text);
    if (end->status == 0) {
        sim_note_goal(env, i, SIM_GOAL_REACHED);
    } else if (end->status == 126 << 8 || end->status == 127 << 8) { /* The shell's own codes. */
        machine_note_last_lines(server->machine, end->program);
        server_give_up(server, env, "cannot run the command of its operation %s", name);
    }
    machine_release(server->machine, end->program);
    server->operations[i] = SIM_NOBODY;
}

void server_operation_notice(struct server *server, struct sim_env *env,
                             const struct machine_notice *notice)
{
    for (uint32_t i = 0; i < SERVER_OPERATIONS_MAX; i++) {
        if (server->operations[i] != notice->program) {
            continue;
        }
        if (notice->kind == MACHINE_OUTPUT || notice->kind == MACHINE_LOG) {
            sim_log(env, "%s: %s", operation_at(server, i)->string, notice->text);
        } else if (notice->kind == MACHINE_ENDED) {
            ended(server, env, i, notice);
        }
    }
}
