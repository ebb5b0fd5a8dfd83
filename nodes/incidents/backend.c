/* A service that executes calls and answers them. */
#include "nodes/incidents/incidents.h"
#include "sim/drawing.h"

#define REMEMBERED 256

struct backend {
    uint64_t recent[REMEMBERED][2];
    uint64_t executed;
};

const struct sim_protocol backend_protocol = {"backend", NODE_NAMES("call", "answer")};
const struct sim_protocol *const backend_protocols[] = {&backend_protocol, NULL};

enum { DEDUPLICATE, SETTING_COUNT };
static const struct sim_setting settings[SETTING_COUNT] = {
    NODE_FLAG("deduplicate", false,
              "Remember the ids of the last 256 calls in memory, and answer a retry without "
              "executing it again."),
};

static bool remembers(const struct backend *b, const uint64_t call[2])
{
    for (uint32_t i = 0; i < REMEMBERED; i++) {
        if (b->recent[i][0] == call[0] && b->recent[i][1] == call[1]) {
            return true;
        }
    }
    return false;
}

static void on_event(void *state, struct sim_env *env, const struct sim_event *event)
{
    struct backend *b = state;
    uint64_t call[2];
    if (!incident_receive(event, call)) {
        return;
    }
    if (!sim_setting(env, DEDUPLICATE) || !remembers(b, call)) {
        memcpy(b->recent[b->executed++ % REMEMBERED], call, sizeof call);
        sim_tell(env, 0, call, 2);
    }
    incident_send(env, event->from, &backend_protocol, BACKEND_ANSWER, call[0], call[1]);
}

static void drawn_fields(const void *state, const struct sim_env *env, struct sim_drawn_field *out)
{
    const struct backend *b = state;
    out[0] = (struct sim_drawn_field){"calls executed", 1, {b->executed}, 0};
}

const struct sim_node_kind backend_kind = {
    .name = "backend",
    .summary = "A service that executes the calls of other nodes and answers them.",
    .state_bytes = sizeof(struct backend),
    .event = on_event,
    .settings = settings,
    .setting_count = SETTING_COUNT,
    .tells = (const struct sim_tell_info[]){{"executed", NODE_NAMES("request", "call"), true}},
    .tell_count = 1,
    .protocols = backend_protocols,
    .objects = SIM_NO_OBJECTS,
    .drawing = &(const struct sim_drawing){.fields = drawn_fields},
};
