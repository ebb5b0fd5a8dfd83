/* Requests and responses: compose the operations of a workload, and encode both messages.
 *
 *     request    | operation of SIM_OPERATION_BYTES | wall clock 8       | token | checksum 8 |
 *     response   | sequence 8 | answer 4 | token's words 4 | words of 8 | token | checksum 8 |
 *
 * Wall clock and token are present only for kinds with session tokens (sim/token.h).
 */
#include "sim/client/client_internal.h"
#include "sim/world/inspect.h"

/* ---- What travels ------------------------------------------------------------------------- */

uint32_t sim_request_encode(const struct sim_operation *operation, const struct sim_token *token,
                            uint8_t *bytes)
{
    sim_operation_encode(operation, bytes);
    uint32_t at = SIM_OPERATION_BYTES;
    if (token) {
        sim_put64(bytes + at, token->invoked_wall_ns);
        at += 8;
        for (uint32_t i = 0; i < token->count; i++, at += 8) {
            sim_put64(bytes + at, token->words[i]);
        }
    }
    sim_put64(bytes + at, sim_hash_bytes(bytes, at));
    return at + 8;
}

bool sim_request_decode(struct sim_operation *operation, const uint8_t *bytes, uint32_t size_bytes)
{
    if (size_bytes < SIM_REQUEST_BYTES || size_bytes > SIM_REQUEST_BYTES_MAX ||
        sim_get64(bytes + size_bytes - 8) != sim_hash_bytes(bytes, size_bytes - 8)) {
        return false;
    }
    sim_operation_decode(operation, bytes);
    return operation->function < SIM_FUNCTIONS_MAX;
}

void sim_response_encode(uint64_t sequence, enum sim_answer answer, const uint64_t *words,
                         uint32_t count, struct sim_words token, uint8_t *bytes)
{
    sim_put64(bytes, sequence);
    sim_put32(bytes + 8, answer);
    sim_put32(bytes + 12, token.count);
    for (uint32_t i = 0; i < count; i++) {
        sim_put64(bytes + 16 + 8 * (size_t)i, words[i]);
    }
    for (uint32_t i = 0; i < token.count; i++) {
        sim_put64(bytes + 16 + 8 * ((size_t)count + i), token.words[i]);
    }
    const size_t hashed_bytes = SIM_RESPONSE_BYTES(count + token.count) - 8;
    sim_put64(bytes + hashed_bytes, sim_hash_bytes(bytes, hashed_bytes));
}

bool sim_response_decode(struct sim_response *response, const uint8_t *bytes, uint32_t size_bytes)
{
    if (size_bytes < SIM_RESPONSE_BYTES(0) || size_bytes % 8 != 0 ||
        sim_get64(bytes + size_bytes - 8) != sim_hash_bytes(bytes, size_bytes - 8)) {
        return false;
    }
    const uint32_t count = (size_bytes - (uint32_t)SIM_RESPONSE_BYTES(0)) / 8;
    const uint32_t token_count = sim_get32(bytes + 12);
    *response = (struct sim_response){
        .sequence = sim_get64(bytes),
        .answer = sim_get32(bytes + 8),
        .count = count - token_count,
        .words = bytes + 16,
        .token_count = token_count,
    };
    return token_count <= count && token_count <= SIM_TOKEN_WORDS_MAX;
}

bool sim_response_fits(const struct sim_world *world, const struct sim_response *response,
                       const struct sim_history_row *row)
{
    const struct sim_operation *operation = &row->operation;
    if (operation->function != SIM_TXN) {
        return sim_row_type(world, row)->list || response->count == 1;
    }
    struct sim_part part;
    uint64_t at = 0;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        if (!sim_function_reads(part.function)) {
            continue;
        }
        if (at >= response->count) {
            return false;
        }
        const uint64_t word = sim_get64(response->words + 8 * at);
        at++;
        if (part.function == SIM_READ_LIST) {
            if (word > response->count - at) {
                return false;
            }
            at += word;
        }
    }
    return at == response->count;
}

/* ---- What is asked ------------------------------------------------------------------------ */

/* After this many appends a workload replaces a list by an empty one under another key. Every read
 * returns the whole list, so lists that grow without bound would make long runs slow. */
#define APPENDS_A_LIST 64

static uint32_t choose(const uint32_t *weights, uint32_t count, uint32_t draw)
{
    uint64_t total = 0;
    for (uint32_t i = 0; i < count; i++) {
        total += weights[i];
    }
    uint64_t at = ((uint64_t)draw * total) >> 32;
    uint32_t chosen = 0;
    while (chosen + 1 < count && at >= weights[chosen]) {
        at -= weights[chosen];
        chosen++;
    }
    return chosen;
}

/* The current key of list `key`: key, key + key_count, key + 2 key_count, ... up to the largest key
 * that fits a transaction's part. */
static uint64_t list_key(const struct sim_workload *workload, uint64_t *appends, uint64_t key,
                         bool append)
{
    const uint64_t last = key > SIM_TXN_KEY_MAX ? 0 : (SIM_TXN_KEY_MAX - key) / workload->key_count;
    const uint64_t full = workload->fixed_keys ? 0 : appends[key - 1] / APPENDS_A_LIST;
    appends[key - 1] += append;
    return key + (full < last ? full : last) * workload->key_count;
}

static void compose_parts(const struct sim_workload *workload, struct sim_rng *rng,
                          uint64_t *appends, struct sim_operation *operation)
{
    const uint32_t count = 1 + sim_rng_bounded(rng, workload->txn_parts);
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t draw = sim_rng_u32(rng);
        const uint32_t chosen = choose(workload->txn_weight, SIM_TXN_FUNCTION_COUNT, draw);
        const uint32_t function = sim_txn_function(chosen);
        uint64_t key = sim_rng_between(rng, 1, workload->key_count);
        if (sim_function_object(function) == SIM_OBJECT_LIST) {
            key = list_key(workload, appends, key, function == SIM_APPEND);
        }
        operation->expected |= sim_txn_pack(i, chosen, key);
    }
    operation->key = operation->expected & SIM_TXN_KEY_MAX;
}

static uint64_t draw_argument(const struct sim_argument *argument, struct sim_rng *rng,
                              uint64_t usual)
{
    return !argument->name       ? 0
           : argument->high == 0 ? usual
                                 : sim_rng_between(rng, argument->low, argument->high);
}

void sim_request_compose(const struct sim_workload *workload, const struct sim_operation_type *type,
                         struct sim_rng *rng, uint64_t *appends, struct sim_operation *operation)
{
    switch (operation->function) {
    case SIM_READ:
    case SIM_WRITE:
    case SIM_CAS:
        break;
    case SIM_READ_LIST:
    case SIM_READ_SET:
        operation->key = list_key(workload, appends, operation->key, false);
        break;
    case SIM_APPEND:
    case SIM_ADD:
        operation->key = list_key(workload, appends, operation->key, true);
        break;
    case SIM_TXN:
        compose_parts(workload, rng, appends, operation);
        break;
    default:
        operation->key = draw_argument(&type->key, rng, operation->key);
        operation->value = draw_argument(&type->value, rng, operation->value);
        operation->expected = draw_argument(&type->expected, rng, 0);
        break;
    }
}

uint32_t sim_workload_functions(const struct sim_workload *workload)
{
    uint32_t count = SIM_FUNCTIONS_MAX;
    while (count > 0 && workload->weight[count - 1] == 0) {
        count--;
    }
    return count;
}

uint32_t sim_workload_function(const struct sim_workload *workload, uint32_t functions,
                               uint32_t draw)
{
    return choose(workload->weight, functions, draw);
}

bool sim_workload_uses(const struct sim_workload *workload, enum sim_object object)
{
    bool uses = false;
    for (uint32_t i = 0; i < SIM_FUNCTION_COUNT; i++) {
        uses |= workload->weight[i] && sim_function_object(i) == object;
    }
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        uses |= workload->weight[SIM_TXN] && workload->txn_weight[i] &&
                sim_function_object(sim_txn_function(i)) == object;
    }
    return uses;
}

uint32_t sim_workload_plain_write(const struct sim_workload *workload,
                                  const struct sim_node_kind *kind)
{
    if (sim_workload_uses(workload, SIM_OBJECT_REGISTER)) {
        return SIM_WRITE;
    }
    if (sim_workload_uses(workload, SIM_OBJECT_LIST)) {
        return SIM_APPEND;
    }
    uint32_t asked = 0; /* The workload's first function that writes, else its last one. */
    bool reads = true;
    for (uint32_t i = 0; i < SIM_FUNCTIONS_MAX && reads; i++) {
        if (workload->weight[i]) {
            asked = i;
            reads = sim_operation_type(kind, i)->reads;
        }
    }
    return asked;
}

/* Does the workload draw an operation that reads, or one that does not? */
static bool draws(const struct sim_workload *workload, const struct sim_node_kind *kind, bool reads)
{
    bool found = false;
    for (uint32_t i = 0; i < SIM_FUNCTIONS_MAX; i++) {
        found |= i != SIM_TXN && workload->weight[i] && sim_operation_type(kind, i)->reads == reads;
    }
    for (uint32_t i = 0; i < SIM_TXN_FUNCTION_COUNT; i++) {
        found |= workload->weight[SIM_TXN] && workload->txn_weight[i] &&
                 sim_function_reads(sim_txn_function(i)) == reads;
    }
    return found;
}

bool sim_workload_mixes(const struct sim_workload *workload, const struct sim_node_kind *kind)
{
    return !workload->scripted && draws(workload, kind, true) && draws(workload, kind, false);
}
