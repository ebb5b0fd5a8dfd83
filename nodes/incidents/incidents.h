/* What the kinds of this folder share: messages of two words, and calls to a backend. */
#ifndef NODES_INCIDENTS_INCIDENTS_H
#define NODES_INCIDENTS_INCIDENTS_H

#include "nodes/store/store.h"

/* A call has a request's id and a number of the caller's choice. Its answer repeats both. */
enum backend_message { BACKEND_CALL, BACKEND_ANSWER };
extern const struct sim_protocol backend_protocol;
extern const struct sim_protocol *const backend_protocols[];
extern const struct sim_node_kind backend_kind; /* Tells both words when it executes a call. */

/* A client's operation that waits for a backend. */
struct incident_request {
    uint64_t id; /* Random, so that it differs after a restart; 0: there is no request. */
    uint64_t sequence;
    uint32_t client;
};

static inline struct incident_request incident_accept(struct sim_env *env,
                                                      const struct sim_operation *operation)
{
    return (struct incident_request){sim_random_between(env, 1, INT64_MAX), operation->sequence,
                                     operation->client};
}

static inline void incident_finish(struct sim_env *env, struct incident_request *request,
                                   enum sim_answer answer)
{
    sim_reply(env, request->client, request->sequence, answer, 0);
    request->id = 0;
}

static inline void incident_reply(struct sim_env *env, const struct sim_operation *operation,
                                  enum sim_answer answer)
{
    sim_reply(env, operation->client, operation->sequence, answer, 0);
}

static inline uint64_t incident_setting(const struct sim_env *env, uint32_t setting)
{
    return (uint64_t)sim_setting(env, setting);
}

/* Member `index`, modulo their number, of the group that a setting names. */
static inline uint32_t incident_member(const struct sim_env *env, uint32_t setting, uint64_t index)
{
    const uint32_t group = (uint32_t)sim_setting(env, setting);
    return sim_group_member_of(env, group, (uint32_t)(index % sim_group_size_of(env, group)));
}

static inline void incident_send(struct sim_env *env, uint32_t to,
                                 const struct sim_protocol *protocol, uint32_t message,
                                 uint64_t first, uint64_t second)
{
    uint8_t bytes[16];
    sim_put64(bytes, first);
    sim_put64(bytes + 8, second);
    if (to != sim_self(env)) {
        sim_send_as(env, to, protocol, message, bytes, sizeof bytes);
    }
}

static inline void backend_call(struct sim_env *env, uint32_t setting, uint64_t id, uint64_t number)
{
    incident_send(env, incident_member(env, setting, number), &backend_protocol, BACKEND_CALL, id,
                  number);
}

/* False if the event is not a message of two words, or its first word is 0. */
static inline bool incident_receive(const struct sim_event *event, uint64_t words[2])
{
    if (event->kind != SIM_EVENT_MESSAGE || event->size_bytes != 16) {
        return false;
    }
    words[0] = sim_get64(event->data);
    words[1] = sim_get64(event->data + 8);
    return words[0] != 0;
}

#endif
