/* Sets, message logs, queues, counters and locks: apart from the registers and lists, so that a
 * store without them is as small and as fast as if they did not exist. */
#include "nodes/kv/kv_internal.h"

struct kv_objects *kv_objects_reserve(struct kv *kv, struct sim_env *env)
{
    if (!kv->objects) {
        kv->objects = sim_alloc(env, sizeof *kv->objects);
        if (!kv->objects) {
            return NULL;
        }
        *kv->objects = (struct kv_objects){.sets.row_words = LIST_WORDS,
                                           .queues.row_words = LIST_WORDS,
                                           .counters.row_words = VALUE_WORDS,
                                           .locks.row_words = VALUE_WORDS};
    }
    return kv->objects;
}

void kv_objects_release(struct kv *kv, struct sim_env *env)
{
    if (kv->objects) {
        kv_lists_release(&kv->objects->sets, env);
        kv_lists_release(&kv->objects->queues, env);
        kv_table_release(&kv->objects->counters, env);
        kv_table_release(&kv->objects->locks, env);
        sim_release(env, kv->objects);
        kv->objects = NULL;
    }
}

/* ---- Operations -------------------------------------------------------------------------- */

static bool contains(const uint64_t *set, uint64_t value)
{
    const uint64_t *elements = kv_list_elements(set);
    uint64_t i = 0;
    while (i < set[LIST_COUNT] && elements[i] != value) {
        i++;
    }
    return i < set[LIST_COUNT];
}

/* Take the first value of a queue; 0 if it is empty. */
static uint64_t dequeue(uint64_t *queue)
{
    const uint64_t count = queue[LIST_COUNT];
    const uint64_t *elements = kv_list_elements(queue);
    const uint64_t first = count > 0 ? elements[0] : 0;
    queue[LIST_COUNT] = 0;
    queue[LIST_DIGEST] = 0;
    for (uint64_t i = 1; i < count; i++) {
        kv_list_append(queue, elements[i]);
    }
    return first;
}

static enum sim_answer set_lock(uint64_t *lock, bool held)
{
    if (lock[VALUE_VALUE] == held) {
        return SIM_ANSWER_FAILED;
    }
    lock[VALUE_VALUE] = held;
    return SIM_ANSWER_OK;
}

/* The object that an operation changes, with room for one more element. */
static uint64_t *find(struct kv_objects *objects, struct sim_env *env, uint32_t function,
                      uint64_t key)
{
    switch (sim_function_object(function)) {
    case SIM_OBJECT_SET:
        return kv_lists_reserve(&objects->sets, env, key, 1);
    case SIM_OBJECT_LOG:
        return kv_lists_reserve(&objects->sets, env, key | KV_LOG_KEY, 1);
    case SIM_OBJECT_QUEUE:
        return kv_lists_reserve(&objects->queues, env, key, 1);
    case SIM_OBJECT_COUNTER:
        return kv_table_put(&objects->counters, env, key);
    default:
        return kv_table_put(&objects->locks, env, key);
    }
}

enum sim_answer kv_objects_change(struct kv *kv, struct sim_env *env,
                                  const struct sim_operation *operation, uint64_t *result)
{
    struct kv_objects *objects = kv_objects_reserve(kv, env);
    uint64_t *object = objects ? find(objects, env, operation->function, operation->key) : NULL;
    if (!object) {
        return SIM_ANSWER_REFUSED;
    }
    *result = operation->value;
    switch ((enum sim_function)operation->function) {
    case SIM_ADD:
        if (!contains(object, operation->value)) {
            kv_list_append(object, operation->value);
        }
        return SIM_ANSWER_OK;
    case SIM_SEND:
        *result = object[LIST_COUNT];
        kv_list_append(object, operation->value);
        return SIM_ANSWER_OK;
    case SIM_ENQUEUE:
        kv_list_append(object, operation->value);
        return SIM_ANSWER_OK;
    case SIM_DEQUEUE:
        *result = dequeue(object);
        return SIM_ANSWER_OK;
    case SIM_INCREMENT:
        object[VALUE_VALUE] += operation->value;
        return SIM_ANSWER_OK;
    default:
        return set_lock(object, operation->function == SIM_ACQUIRE);
    }
}

uint64_t kv_counter(const struct kv *kv, uint64_t key)
{
    const uint64_t *row = kv->objects ? kv_table_find(&kv->objects->counters, key) : NULL;
    return row ? row[VALUE_VALUE] : 0;
}

const uint64_t *kv_set(const struct kv *kv, uint64_t key, uint64_t *count)
{
    const uint64_t *set = kv->objects ? kv_table_find(&kv->objects->sets, key) : NULL;
    *count = set ? set[LIST_COUNT] : 0;
    return set ? kv_list_elements(set) : NULL;
}
