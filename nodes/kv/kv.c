#include "nodes/kv/kv_internal.h"

#define LIST_CAPACITY_FIRST 4

void kv_init(struct kv *kv)
{
    *kv = (struct kv){
        .values.row_words = VALUE_WORDS,
        .lists.row_words = LIST_WORDS,
        .sessions.row_words = SESSION_WORDS,
        .reads.row_words = READS_WORDS,
    };
}

void kv_release(struct kv *kv, struct sim_env *env)
{
    kv_table_release(&kv->values, env);
    kv_lists_release(&kv->lists, env);
    kv_table_release(&kv->sessions, env);
    kv_table_release(&kv->reads, env);
    kv_objects_release(kv, env);
}

void kv_forget_sessions(struct kv *kv, struct sim_env *env)
{
    kv_table_release(&kv->sessions, env);
    kv_table_release(&kv->reads, env);
}

/* ---- Registers and lists ---------------------------------------------------------------- */

uint64_t kv_get(const struct kv *kv, uint64_t key)
{
    const uint64_t *row = kv_table_find(&kv->values, key);
    return row ? row[VALUE_VALUE] : 0;
}

const uint64_t *kv_list(const struct kv *kv, uint64_t key, uint64_t *count)
{
    const uint64_t *list = kv_table_find(&kv->lists, key);
    *count = list ? list[LIST_COUNT] : 0;
    return list ? kv_list_elements(list) : NULL;
}

size_t kv_item_count(const struct kv *kv)
{
    return (size_t)kv->values.count + kv->lists.count;
}

void kv_item(const struct kv *kv, size_t i, struct sim_item *item)
{
    const bool list = i >= kv->values.count;
    if (list) {
        const uint64_t *row = kv_table_row(&kv->lists, (uint32_t)(i - kv->values.count));
        *item = (struct sim_item){true, row[LIST_KEY], kv_list_elements(row), row[LIST_COUNT]};
    } else {
        const uint64_t *row = kv_table_row(&kv->values, (uint32_t)i);
        *item = (struct sim_item){false, row[VALUE_KEY], &row[VALUE_VALUE], 1};
    }
}

void kv_lists_release(struct kv_table *lists, struct sim_env *env)
{
    for (uint32_t i = 0; i < lists->count; i++) {
        sim_release(env, kv_list_elements(kv_table_row(lists, i)));
    }
    kv_table_release(lists, env);
}

uint64_t *kv_lists_reserve(struct kv_table *lists, struct sim_env *env, uint64_t key, uint64_t more)
{
    uint64_t *list = kv_table_put(lists, env, key);
    if (!list || list[LIST_CAPACITY] - list[LIST_COUNT] >= more) {
        return list;
    }
    uint64_t capacity = list[LIST_CAPACITY] ? list[LIST_CAPACITY] : LIST_CAPACITY_FIRST;
    while (capacity - list[LIST_COUNT] < more) {
        capacity *= 2;
    }
    uint64_t *larger = sim_alloc(env, (size_t)capacity * sizeof *larger);
    if (!larger) {
        return NULL;
    }
    uint64_t *elements = kv_list_elements(list);
    if (list[LIST_COUNT] > 0) {
        memcpy(larger, elements, (size_t)list[LIST_COUNT] * sizeof *larger);
    }
    sim_release(env, elements);
    list[LIST_ADDRESS] = (uint64_t)(uintptr_t)larger;
    list[LIST_CAPACITY] = capacity;
    return list;
}

bool kv_query(const struct kv *kv, const struct sim_operation *operation, uint64_t *result)
{
    switch ((enum sim_function)operation->function) {
    case SIM_READ:
        *result = kv_get(kv, operation->key);
        return true;
    case SIM_READ_LIST:
        (void)kv_list(kv, operation->key, result);
        return true;
    case SIM_READ_SET:
        (void)kv_set(kv, operation->key, result);
        return true;
    case SIM_POLL:
        (void)kv_set(kv, operation->key | KV_LOG_KEY, result);
        return true;
    case SIM_READ_COUNTER:
        *result = kv_counter(kv, operation->key);
        return true;
    default:
        return false;
    }
}

/* ---- Executing operations ---------------------------------------------------------------- */

static enum sim_answer set_register(struct kv *kv, struct sim_env *env,
                                    const struct sim_operation *operation, uint64_t *result)
{
    uint64_t *row = kv_table_put(&kv->values, env, operation->key);
    if (!row) {
        return SIM_ANSWER_REFUSED;
    }
    *result = row[VALUE_VALUE];
    if (operation->function == SIM_CAS && row[VALUE_VALUE] != operation->expected) {
        return SIM_ANSWER_FAILED;
    }
    row[VALUE_VALUE] = operation->value;
    *result = operation->value;
    return SIM_ANSWER_OK;
}

/* Reserve memory for all changes of a transaction, so that it cannot fail in the middle. */
static bool reserve_parts(struct kv *kv, struct sim_env *env, const struct sim_operation *operation)
{
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        if (part.function == SIM_WRITE && !kv_table_put(&kv->values, env, part.key)) {
            return false;
        }
        if (part.function == SIM_APPEND &&
            !kv_lists_reserve(&kv->lists, env, part.key, SIM_TXN_PARTS_MAX)) {
            return false;
        }
    }
    return kv_table_put(&kv->reads, env, operation->client) != NULL;
}

static enum sim_answer transact(struct kv *kv, struct sim_env *env,
                                const struct sim_operation *operation)
{
    if (!reserve_parts(kv, env, operation)) {
        return SIM_ANSWER_REFUSED;
    }
    uint64_t *reads = kv_table_find(&kv->reads, operation->client) + READS_FIRST;
    struct sim_part part;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        reads[i] = 0;
        switch ((enum sim_function)part.function) {
        case SIM_READ:
            reads[i] = kv_get(kv, part.key);
            break;
        case SIM_READ_LIST:
            (void)kv_list(kv, part.key, &reads[i]);
            break;
        case SIM_WRITE:
            kv_table_find(&kv->values, part.key)[VALUE_VALUE] = part.value;
            break;
        default:
            kv_list_append(kv_table_find(&kv->lists, part.key), part.value);
        }
    }
    return SIM_ANSWER_OK;
}

static enum sim_answer execute(struct kv *kv, struct sim_env *env,
                               const struct sim_operation *operation, uint64_t *result)
{
    switch ((enum sim_function)operation->function) {
    case SIM_APPEND: {
        uint64_t *list = kv_lists_reserve(&kv->lists, env, operation->key, 1);
        if (!list) {
            return SIM_ANSWER_REFUSED;
        }
        kv_list_append(list, operation->value);
        *result = operation->value;
        return SIM_ANSWER_OK;
    }
    case SIM_TXN:
        return transact(kv, env, operation);
    case SIM_WRITE:
    case SIM_CAS:
        return set_register(kv, env, operation, result);
    default:
        return kv_query(kv, operation, result) ? SIM_ANSWER_OK
                                               : kv_objects_change(kv, env, operation, result);
    }
}

/* ---- Sessions ---------------------------------------------------------------------------- */

enum sim_answer kv_apply(struct kv *kv, struct sim_env *env, const struct sim_operation *operation,
                         uint64_t *result, bool *took_effect)
{
    *result = 0;
    *took_effect = false;
    if (operation->function >= SIM_FUNCTION_COUNT || operation->sequence == 0) {
        return SIM_ANSWER_REFUSED;
    }
    /* Before executing: without memory for the session the operation must have no effect. */
    uint64_t *session = kv_table_put(&kv->sessions, env, operation->client);
    if (!session) {
        return SIM_ANSWER_REFUSED;
    }
    if (operation->sequence <= session[SESSION_SEQUENCE] && !kv->without_sessions) {
        if (operation->sequence < session[SESSION_SEQUENCE]) {
            return SIM_ANSWER_REFUSED;
        }
        *result = session[SESSION_RESULT];
        return (enum sim_answer)session[SESSION_ANSWER];
    }
    const enum sim_answer answer = execute(kv, env, operation, result);
    if (answer != SIM_ANSWER_REFUSED) {
        session[SESSION_SEQUENCE] = operation->sequence;
        session[SESSION_ANSWER] = (uint64_t)answer;
        session[SESSION_RESULT] = *result;
        *took_effect = true;
    }
    return answer;
}

/* ---- Answers ----------------------------------------------------------------------------- */

/* The first elements of the list or set that `function` reads. A corrupt snapshot may claim more
 * than exist. */
static const uint64_t *prefix(const struct kv *kv, uint32_t function, uint64_t key, uint64_t length,
                              uint32_t *count)
{
    uint64_t present;
    const uint64_t *elements =
        function == SIM_READ_SET ? kv_set(kv, key, &present) : kv_list(kv, key, &present);
    *count = (uint32_t)(length < present ? length : present);
    return elements;
}

/* Write what a transaction read; with `words` NULL, only count the words. */
static uint32_t gather(const struct kv *kv, const struct sim_operation *operation,
                       const uint64_t *reads, uint64_t *words)
{
    struct sim_part part;
    uint32_t at = 0;
    for (uint32_t i = 0; sim_operation_part(operation, i, &part); i++) {
        if (!sim_function_reads(part.function)) {
            continue;
        }
        uint32_t count = 0;
        const uint64_t *elements = part.function == SIM_READ_LIST
                                       ? prefix(kv, part.function, part.key, reads[i], &count)
                                       : NULL;
        if (words) {
            words[at] = part.function == SIM_READ_LIST ? count : reads[i];
        }
        at++;
        if (words && count > 0) {
            memcpy(words + at, elements, count * sizeof *words);
        }
        at += count;
    }
    return at;
}

static void reply_transaction(const struct kv *kv, struct sim_env *env,
                              const struct sim_operation *operation)
{
    const uint64_t *row = kv_table_find(&kv->reads, operation->client);
    if (!row) {
        return; /* From a corrupt snapshot. */
    }
    const uint32_t count = gather(kv, operation, row + READS_FIRST, NULL);
    uint64_t *words = count > 0 ? sim_alloc(env, count * sizeof *words) : NULL;
    if (count > 0 && !words) {
        return; /* The world is full: the run ends. */
    }
    (void)gather(kv, operation, row + READS_FIRST, words);
    sim_reply_words(env, operation->client, operation->sequence, SIM_ANSWER_OK, words, count);
    sim_release(env, words);
}

/* `length`: of the log when the poll was executed. */
static void reply_poll(const struct kv *kv, struct sim_env *env,
                       const struct sim_operation *operation, uint64_t length)
{
    enum { MESSAGES_MAX = 16 };
    uint64_t words[2 * MESSAGES_MAX];
    uint32_t count = 0;
    uint32_t end;
    const uint64_t *messages = prefix(kv, SIM_READ_SET, operation->key | KV_LOG_KEY, length, &end);
    for (uint64_t offset = operation->expected; offset < end && count < 2 * MESSAGES_MAX;
         offset++) {
        words[count++] = offset;
        words[count++] = messages[offset];
    }
    sim_reply_words(env, operation->client, operation->sequence, SIM_ANSWER_OK,
                    count ? words : NULL, count);
}

void kv_reply(const struct kv *kv, struct sim_env *env, const struct sim_operation *operation,
              enum sim_answer answer, uint64_t result)
{
    if (answer == SIM_ANSWER_OK && operation->function == SIM_TXN) {
        reply_transaction(kv, env, operation);
    } else if (answer == SIM_ANSWER_OK && operation->function == SIM_POLL) {
        reply_poll(kv, env, operation, result);
    } else if (answer == SIM_ANSWER_OK && sim_operation_types[operation->function].list) {
        uint32_t count;
        const uint64_t *elements = prefix(kv, operation->function, operation->key, result, &count);
        sim_reply_words(env, operation->client, operation->sequence, answer, elements, count);
    } else {
        sim_reply(env, operation->client, operation->sequence, answer, result);
    }
}
