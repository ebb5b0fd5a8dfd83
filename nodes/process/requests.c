/* Clients' operations at a node: their requests to the program, and its answers. */
#include "nodes/process/process.h"

#include <stdlib.h>

#include "nodes/process/dialect.h"
#include "nodes/process/workloads.h"
#include "sim/client/history.h"
#include "sim/world/program.h"

#define COMMIT_ID 1000000000 /* The commit after a poll has this plus the poll's "msg_id". */
#define LOGS_APART 1000      /* The name of a new log is that of the one it replaces, plus this. */

struct asked {
    struct asked *next;
    struct sim_operation operation; /* With the name of the log as its key. */
    bool waits;                     /* The program has not got its next request yet. */
    cJSON *offsets;                 /* Of a poll that was sent. */
    cJSON *commit;                  /* The request that follows a poll, until it is sent. */
    struct body_answer polled;      /* The client gets this once the commit is answered. */
};

static void forget(struct asked *asked)
{
    cJSON_Delete(asked->offsets);
    cJSON_Delete(asked->commit);
    free(asked->polled.words);
    asked->offsets = asked->commit = NULL;
    asked->polled = (struct body_answer){0};
    asked->waits = false;
}

void requests_release(struct process_node *node)
{
    for (struct asked *asked = node->asked; asked; asked = asked->next) {
        forget(asked);
    }
}

static struct asked *find(const struct process_node *node, uint32_t client)
{
    struct asked *asked = node->asked;
    while (asked && asked->operation.client != client) {
        asked = asked->next;
    }
    return asked;
}

/* Make an operation the latest of its session. NULL if the world is full. */
static struct asked *keep(struct process_node *node, struct sim_env *env,
                          const struct sim_operation *operation)
{
    struct asked *asked = find(node, operation->client);
    if (!asked && (asked = sim_alloc(env, sizeof *asked))) {
        asked->next = node->asked;
        node->asked = asked;
    }
    if (!asked) {
        return NULL;
    }
    forget(asked);
    asked->operation = *operation;
    const uint64_t every_ns = (uint64_t)sim_setting(env, PROCESS_NEW_LOGS_EVERY);
    const struct sim_history_row *row = sim_open_row(env, operation->client, operation->sequence);
    if (row && every_ns > 0 && operation->function >= WORKLOADS_SEND) {
        asked->operation.key += row->invoke_ns / every_ns * LOGS_APART;
    }
    return asked;
}

/* ---- Requests ------------------------------------------------------------------------------- */

void requests_add(struct process_node *node, struct sim_env *env,
                  const struct sim_operation *operation)
{
    struct asked *asked = keep(node, env, operation);
    if (asked) {
        asked->waits = true;
    }
}

bool requests_send_one(struct process_node *node, struct sim_env *env)
{
    struct asked *asked = node->asked;
    while (asked && !asked->waits) {
        asked = asked->next;
    }
    if (!asked) {
        return false;
    }
    const struct sim_operation *operation = &asked->operation;
    asked->waits = false;
    if (asked->commit) {
        process_tell(node, env, operation->client, COMMIT_ID + operation->sequence, asked->commit);
        asked->commit = NULL;
        return true;
    }
    const bool maelstrom = sim_setting(env, PROCESS_MAELSTROM);
    sim_tell(env, WORKLOADS_TELL_ASKED, (const uint64_t[]){operation->client}, 1);
    cJSON *body = body_of_request(operation);
    consumers_request(&node->consumers, env, operation, maelstrom, body);
    asked->offsets = cJSON_Duplicate(body_field(body, "offsets"), true);
    if (maelstrom) {
        dialect_request(operation, body);
    }
    process_tell(node, env, operation->client, operation->sequence, body);
    return true;
}

/* ---- Answers -------------------------------------------------------------------------------- */

/* The operation that an answer is for; NULL if the client has given up. A program may forward a
 * request, so the answer may come from a node that did not get the operation. */
static struct asked *answered(struct process_node *node, struct sim_env *env, uint32_t client,
                              uint64_t sequence)
{
    struct asked *asked = find(node, client);
    if (asked && asked->operation.sequence == sequence) {
        return asked;
    }
    const struct sim_history_row *row = sim_open_row(env, client, sequence);
    return row ? keep(node, env, &row->operation) : NULL;
}

/* As in Maelstrom, a poll with messages ends only when their offsets are committed. Then this takes
 * the words of `said`, and the client gets no answer yet. */
static enum body_verdict take_poll(struct process_node *node, struct sim_env *env,
                                   struct asked *asked, const cJSON *body, struct body_answer *said)
{
    cJSON *commit = body_new("commit_offsets");
    cJSON *last = cJSON_AddObjectToObject(commit, "offsets");
    const bool valid = consumers_polled(&node->consumers, env, asked->operation.client,
                                        asked->offsets, body_field(body, "msgs"), last);
    if (!valid || !sim_setting(env, PROCESS_MAELSTROM) || cJSON_GetArraySize(last) == 0) {
        cJSON_Delete(commit);
        return valid ? BODY_ANSWERED : BODY_STRANGE;
    }
    forget(asked);
    asked->commit = commit;
    asked->waits = true;
    asked->polled = *said;
    *said = (struct body_answer){0};
    return BODY_IN_DOUBT;
}

static void reply(struct sim_env *env, const struct sim_operation *operation,
                  const struct body_answer *said)
{
    /* With `maelstrom`, a cas of an absent key is one from 0, whose failure tells nothing. */
    const bool tells_nothing = operation->function == SIM_CAS && operation->expected == 0 &&
                               sim_setting(env, PROCESS_MAELSTROM);
    if (said->answer == SIM_ANSWER_OK) {
        sim_reply_words(env, operation->client, operation->sequence, SIM_ANSWER_OK, said->words,
                        said->count);
    } else {
        sim_reply(env, operation->client, operation->sequence,
                  tells_nothing ? SIM_ANSWER_REFUSED : said->answer, SIM_NOBODY);
    }
}

void requests_answer(struct process_node *node, struct sim_env *env, uint32_t client, cJSON *body,
                     const char *line)
{
    int64_t id;
    if (!body_integer(body_field(body, "in_reply_to"), &id) || id < 0) {
        return;
    }
    const bool commits = id >= COMMIT_ID;
    struct asked *asked = answered(node, env, client, (uint64_t)id % COMMIT_ID);
    if (!asked) {
        return;
    }
    struct sim_operation operation = asked->operation;
    operation.function = commits ? WORKLOADS_COMMIT_OFFSETS : operation.function;
    const char *defect = !body_has_fitting_type(body_of_request(&operation), body)
                             ? "an answer of the wrong type"
                         : sim_setting(env, PROCESS_MAELSTROM) ? dialect_answer(&operation, body)
                                                               : NULL;
    struct body_answer said = {0};
    enum body_verdict verdict = defect ? BODY_STRANGE : body_read_answer(&operation, body, &said);
    const bool done = verdict == BODY_ANSWERED && said.answer == SIM_ANSWER_OK;
    if (done && operation.function == WORKLOADS_POLL) {
        verdict = take_poll(node, env, asked, body, &said);
    } else if (done && operation.function == WORKLOADS_SEND) {
        consumers_sent(&node->consumers, env, &operation, said.words[0]);
    }
    switch (verdict) {
    case BODY_ANSWERED:
        reply(env, &operation, done && commits ? &asked->polled : &said);
        break;
    case BODY_IN_DOUBT:
        break;
    case BODY_UNSUPPORTED:
        sim_note(env, "A program rejected a request as unsupported or malformed (error 10 or 12).");
        sim_reply(env, client, operation.sequence, SIM_ANSWER_REFUSED, SIM_NOBODY);
        break;
    case BODY_STRANGE:
        process_fail(node, "sent a client %s: %s", defect ? defect : "an invalid answer", line);
        break;
    }
    free(said.words);
}
