/* The conversation with the adapter: clients' operations as messages of Maelstrom's protocol. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "nodes/process/topology.h"
#include "nodes/server/server.h"

#define INIT_ID 1

struct server_request {
    struct server_request *next;
    struct sim_operation operation;
    uint64_t id;
    bool refused; /* It had no effect, so the client may send it again. */
};

/* Deletes `body`. */
static void tell(struct server *server, struct sim_env *env, uint32_t client, cJSON *body)
{
    char head[80];
    (void)cJSON_AddNumberToObject(body, "msg_id", (double)++server->last_id);
    sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_REQUEST, .body = body});
    const int length =
        snprintf(head, sizeof head, "{\"src\":\"c%u\",\"dest\":\"n%u\",\"body\":", client,
                 server_place(env) + 1);
    char *text = cJSON_PrintUnformatted(body);
    assert(text);
    machine_input(server->machine, server->adapter, head, (size_t)length);
    machine_input(server->machine, server->adapter, text, strlen(text));
    machine_input(server->machine, server->adapter, "}\n", 2);
    cJSON_free(text);
    cJSON_Delete(body);
}

void server_greet_adapter(struct server *server, struct sim_env *env)
{
    for (struct server_request *request = server->requests; request; request = request->next) {
        request->id = UINT64_MAX; /* The adapter before an upgrade had it. */
    }
    tell(server, env, 0, topology_init(env, 1));
}

/* ---- Requests ------------------------------------------------------------------------------- */

/* As in Maelstrom's workload "kafka", whose keys are strings. */
static cJSON *log_request(const struct sim_operation *operation)
{
    char key[24];
    (void)snprintf(key, sizeof key, "%" PRIu64, operation->key);
    cJSON *body = body_new(operation->function == SIM_SEND ? "send" : "poll");
    if (operation->function == SIM_SEND) {
        (void)cJSON_AddStringToObject(body, "key", key);
        (void)cJSON_AddNumberToObject(body, "msg", (double)operation->value);
    } else {
        (void)cJSON_AddNumberToObject(cJSON_AddObjectToObject(body, "offsets"), key,
                                      (double)operation->expected);
    }
    return body;
}

static cJSON *request_of(const struct server *server, const struct sim_operation *operation)
{
    if (operation->function >= SIM_FUNCTION_OWN) {
        return server->product->extension->request(operation);
    }
    if (sim_function_object(operation->function) == SIM_OBJECT_LOG) {
        return log_request(operation);
    }
    cJSON *body = body_of_request(operation);
    /* In Maelstrom's transactions, "r" does not tell a register from a list. */
    cJSON *registers =
        operation->function == SIM_TXN ? cJSON_AddArrayToObject(body, "register_reads") : NULL;
    struct sim_part part;
    for (uint32_t i = 0; registers && sim_operation_part(operation, i, &part); i++) {
        if (part.function == SIM_READ) {
            (void)cJSON_AddItemToArray(registers, cJSON_CreateNumber(i));
        }
    }
    return body;
}

void server_ask(struct server *server, struct sim_env *env, const struct sim_operation *operation)
{
    if (!server->listens || !server->adapter_is_ready) {
        sim_reply(env, operation->client, operation->sequence, SIM_ANSWER_REFUSED, SIM_NOBODY);
        return;
    }
    struct server_request *request = server->requests;
    while (request && request->operation.client != operation->client) {
        request = request->next;
    }
    if (!request) {
        request = sim_alloc(env, sizeof *request);
        if (!request) {
            return;
        }
        request->next = server->requests;
        server->requests = request;
    } else if (operation->sequence < request->operation.sequence ||
               (operation->sequence == request->operation.sequence && !request->refused &&
                !sim_operation_reads(sim_own_kind(env), operation))) {
        return; /* The network has repeated it. */
    }
    tell(server, env, operation->client, request_of(server, operation));
    request->operation = *operation;
    request->id = server->last_id;
    request->refused = false;
}

/* ---- Replies -------------------------------------------------------------------------------- */

static enum body_verdict read_log_answer(const struct sim_operation *operation, const cJSON *body,
                                         struct body_answer *answer)
{
    if (operation->function == SIM_SEND) {
        body_add_word(answer, body_field(body, "offset"));
        return cJSON_IsNumber(body_field(body, "offset")) ? BODY_ANSWERED : BODY_STRANGE;
    }
    const cJSON *pair;
    const cJSON *pairs = cJSON_GetArrayItem(body_field(body, "msgs"), 0);
    cJSON_ArrayForEach(pair, pairs)
    {
        if (cJSON_GetArraySize(pair) != 2) {
            return BODY_STRANGE;
        }
        body_add_word(answer, pair->child);
        body_add_word(answer, pair->child->next);
    }
    return cJSON_IsObject(body_field(body, "msgs")) ? BODY_ANSWERED : BODY_STRANGE;
}

static enum body_verdict read_answer(const struct server *server,
                                     const struct sim_operation *operation, const cJSON *body,
                                     struct body_answer *answer)
{
    *answer = (struct body_answer){.answer = SIM_ANSWER_OK};
    if (!body_has_fitting_type(request_of(server, operation), body)) {
        return BODY_STRANGE;
    }
    if (!body_is_error(body) && operation->function >= SIM_FUNCTION_OWN) {
        return server->product->extension->answer(operation, body, answer);
    }
    if (!body_is_error(body) && sim_function_object(operation->function) == SIM_OBJECT_LOG) {
        return read_log_answer(operation, body, answer);
    }
    return body_read_answer(operation, body, answer);
}

/* A refusal may name the node to ask instead: "leader": "n2". */
static void refuse(struct sim_env *env, struct server_request *request, const cJSON *body)
{
    const char *leader = body_text(body, "leader");
    const unsigned long number = leader && leader[0] == 'n' ? strtoul(leader + 1, NULL, 10) : 0;
    const bool known = number >= 1 && number <= sim_group_size(env);
    request->refused = true;
    sim_reply(env, request->operation.client, request->operation.sequence,
              known ? SIM_ANSWER_NOT_LEADER : SIM_ANSWER_REFUSED,
              known ? sim_group_member(env, (uint32_t)number - 1) : SIM_NOBODY);
}

static void answer(struct server *server, struct sim_env *env, struct server_request *request,
                   const cJSON *body, const char *line)
{
    const struct sim_operation *operation = &request->operation;
    struct body_answer said;
    const enum body_verdict verdict = read_answer(server, operation, body, &said);
    if (verdict == BODY_UNSUPPORTED) {
        server_give_up(server, env, "has an adapter that does not support the operation %s: %.200s",
                       sim_operation_type(sim_own_kind(env), operation->function)->name, line);
    } else if (verdict == BODY_STRANGE) {
        server_give_up(server, env, "has an adapter that sent an invalid answer: %.200s", line);
    } else if (verdict == BODY_IN_DOUBT) {
        if (sim_operation_reads(sim_own_kind(env), operation)) {
            refuse(env, request, body);
        }
    } else if (said.answer == SIM_ANSWER_OK) {
        sim_reply_words(env, operation->client, operation->sequence, said.answer, said.words,
                        said.count);
    } else if (said.answer == SIM_ANSWER_REFUSED) {
        refuse(env, request, body);
    } else {
        sim_reply(env, operation->client, operation->sequence, said.answer, SIM_NOBODY);
    }
    free(said.words);
}

void server_adapter_line(struct server *server, struct sim_env *env, const char *line)
{
    cJSON *message = body_parse(line, strlen(line));
    const cJSON *body = body_field(message, "body");
    const cJSON *number = body_field(body, "in_reply_to");
    const bool replies = cJSON_IsNumber(number) && number->valuedouble >= 1 &&
                         number->valuedouble <= (double)server->last_id;
    const uint64_t id = replies ? (uint64_t)number->valuedouble : 0;
    struct server_request *request = server->requests;
    while (request && request->id != id) {
        request = request->next;
    }
    if (!cJSON_IsObject(body)) {
        server_give_up(server, env, "has an adapter that wrote an invalid message: %.200s", line);
    } else if (id == INIT_ID && body_is_error(body)) {
        server_give_up(server, env, "has an adapter that failed to start: %.200s", line);
    } else {
        server->adapter_is_ready = server->adapter_is_ready || id == INIT_ID;
        sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_MESSAGE, .body = body});
        if (request) {
            answer(server, env, request, body, line);
        }
    }
    cJSON_Delete(message);
}
