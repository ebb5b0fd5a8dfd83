#include "tests/supervisor/rig.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/supervisor/machine.h"
#include "sim/base/text.h"

const char *rig_commands[RIG_NODES];
uint64_t rig_memory_bytes = UINT64_C(1) << 30;
const char *rig_user;
const char *rig_open_folders;
char *rig_output[RIG_NODES];
char rig_departures[4096];

static void add_line(uint32_t node, const char *kind, const char *text)
{
    const size_t used = strlen(rig_output[node]);
    const size_t more = strlen(kind) + strlen(text) + 2;
    if (used < 1 << 20) {
        char *longer = realloc(rig_output[node], used + more);
        assert(longer);
        (void)snprintf(longer + used, more, "%s%s\n", kind, text);
        rig_output[node] = longer;
    }
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    static const char *const kinds[] = {
        [MACHINE_OUTPUT] = "",         [MACHINE_LOG] = "",
        [MACHINE_ENDED] = "ended: ",   [MACHINE_REPORT] = "report: ",
        [MACHINE_FAILED] = "failed: ", [MACHINE_LIMIT] = "limit: "};
    struct machine **machine = state;
    if (event->kind == SIM_EVENT_BOOT) {
        char folder[4096] = "/";
        *machine = machine_boot(env, &(struct machine_options){.cpus = 1,
                                                               .memory_bytes = rig_memory_bytes,
                                                               .user = rig_user,
                                                               .open_folders = rig_open_folders});
        (void)machine_start(*machine, rig_commands[sim_self(env)],
                            getcwd(folder, sizeof folder) ? folder : "/",
                            (const char *const[]){"PATH=/usr/bin:/bin", "HOME=/data", NULL});
        machine_run(*machine);
    } else {
        (void)machine_event(*machine, event);
    }
    for (struct machine_notice notice; machine_next(*machine, &notice);) {
        if (notice.kind >= MACHINE_FAILED) {
            rig_output[sim_self(env)][strnlen(rig_output[sim_self(env)], 1 << 19)] = '\0';
        }
        if (kinds[notice.kind]) {
            add_line(sim_self(env), kinds[notice.kind], notice.text);
        }
    }
}

static void on_stopped(void *state)
{
    struct machine **machine = state;
    machine_stop(*machine);
    *machine = NULL;
}

void rig_plan(struct stage *s, uint32_t nodes)
{
    static const struct sim_protocol *const protocols[] = {&machine_protocol, NULL};
    static const struct sim_node_kind kind = {.name = "shell",
                                              .state_bytes = sizeof(struct machine *),
                                              .event = on_event,
                                              .stopped = on_stopped,
                                              .protocols = protocols,
                                              .streams = true};
    stage_plan(s, nodes, 0);
    for (uint32_t i = 0; i < nodes; i++) {
        s->plan.nodes[i].kind = &kind;
    }
}

void rig_run(struct stage *s, uint64_t seed)
{
    for (uint32_t i = 0; i < RIG_NODES; i++) {
        free(rig_output[i]);
        rig_output[i] = calloc(1, 1);
    }
    rig_departures[0] = '\0';
    stage_run(s, seed);
    for (const struct sim_departure *each = sim_world_departures(s->world); each;
         each = each->next) {
        sim_append(rig_departures, sizeof rig_departures, "%s\n", each->name);
    }
    sim_world_close(s->world);
}

const char *rig_once(const char *command, uint64_t seed)
{
    struct stage s;
    rig_plan(&s, 1);
    rig_commands[0] = command;
    rig_run(&s, seed);
    stage_end(&s);
    return rig_output[0];
}
