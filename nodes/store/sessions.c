#include "nodes/store/sessions.h"

void store_wait(struct store *s, struct store_waiting *waiting, const struct sim_event *event)
{
    if (!store_reserve(s, &waiting->requests, waiting->count, sizeof(struct store_request))) {
        return;
    }
    struct store_request *requests = (void *)waiting->requests.bytes;
    uint32_t i = 0;
    while (i < waiting->count && requests[i].operation.client != event->operation->client) {
        i++;
    }
    if (i == waiting->count) {
        waiting->count++;
    } else if (requests[i].operation.sequence > event->operation->sequence) {
        return;
    }
    requests[i].operation = *event->operation;
    requests[i].has_token = sim_event_token(event, &requests[i].token);
    if (!requests[i].has_token) {
        requests[i].token.invoked_wall_ns = sim_wall_ns(s->env);
    }
}

void store_serve(struct store *s, struct store_waiting *waiting,
                 bool (*serve)(void *state, const struct store_request *request))
{
    struct store_request *requests = (void *)waiting->requests.bytes;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < waiting->count; i++) {
        if (!serve(s, &requests[i])) {
            requests[kept++] = requests[i];
        }
    }
    waiting->count = kept;
}
