/* The semaphores of System V. */
#include "nodes/supervisor/tasks/ipc.h"

#define SEMAPHORES_MAX 32000 /* In a set. */
#define OPERATIONS_MAX 500
#define VALUE_MAX 32767

static struct ipc_item **undo_of(struct ipc_object *set, const struct process *process)
{
    struct ipc_item **link = &set->items;
    while (*link && (*link)->tag != process->id) {
        link = &(*link)->next;
    }
    return link;
}

static int within(int value, int lowest)
{
    return value < lowest ? lowest : value > VALUE_MAX ? VALUE_MAX : value;
}

void ipc_undo(struct machine *m, const struct process *ended)
{
    for (struct ipc_object *set = m->tasks.ipc_objects; set; set = set->next) {
        struct ipc_item **link = undo_of(set, ended);
        if (set->kind != IPC_SEMAPHORES || !*link) {
            continue;
        }
        for (uint32_t i = 0; i < set->count; i++) {
            set->semaphores[i].value = within(set->semaphores[i].value + (*link)->data[i], 0);
        }
        ipc_remove(link);
    }
}

static long on_semget(struct thread *t)
{
    const uint32_t count = (uint32_t)t->arguments[1];
    return count > SEMAPHORES_MAX ? -EINVAL : ipc_get(t, IPC_SEMAPHORES, count, int_argument(t, 2));
}

/* What a waiting thread notes as its `result`, so that waiters can be counted. */
static long obstacle(uint32_t number, bool wants_zero)
{
    return 2L * number + wants_zero;
}

static long try_operation(struct thread *t, struct ipc_object *set, const struct sembuf *operation)
{
    if (operation->sem_num >= set->count) {
        return -EFBIG;
    }
    const int value = set->semaphores[operation->sem_num].value + operation->sem_op;
    if (operation->sem_op ? value < 0 : value != 0) {
        t->result = obstacle(operation->sem_num, operation->sem_op == 0);
        return operation->sem_flg & IPC_NOWAIT || time_is_up(t) ? -EAGAIN
                                                                : call_wait(t, WAIT_CHANGE);
    }
    if (value > VALUE_MAX) {
        return -ERANGE;
    }
    set->semaphores[operation->sem_num].value = value;
    return 0;
}

/* All or none. */
static long operate(struct thread *t, struct ipc_object *set, const struct sembuf *operations,
                    uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const long error = try_operation(t, set, &operations[i]);
        if (error) {
            while (i-- > 0) {
                set->semaphores[operations[i].sem_num].value -= operations[i].sem_op;
            }
            return error;
        }
    }
    struct ipc_item *undo = *undo_of(set, t->process);
    for (const struct sembuf *each = operations; each < operations + count; each++) {
        set->semaphores[each->sem_num].process_id = t->process->id;
        if (each->sem_flg & SEM_UNDO) {
            undo = undo ? undo : ipc_append(set, t->process->id, set->count * sizeof(int));
            undo->data[each->sem_num] =
                within(undo->data[each->sem_num] - each->sem_op, -VALUE_MAX);
        }
    }
    set->status.set.sem_otime = ipc_time(t);
    t->machine->changed = true;
    return 0;
}

static long on_semop(struct thread *t)
{
    struct sembuf operations[OPERATIONS_MAX];
    const uint32_t count = (uint32_t)t->arguments[2];
    if (count == 0 || count > OPERATIONS_MAX) {
        return count ? -E2BIG : -EINVAL;
    }
    if (!get(t, t->arguments[1], operations, count * sizeof *operations)) {
        return -EFAULT;
    }
    if (t->call == SYS_semtimedop && t->arguments[3] && !t->again) {
        uint64_t ns;
        if (!time_get(t, t->arguments[3], &ns)) {
            return -EINVAL;
        }
        time_set_deadline(t, now_ns(t->machine) + ns);
    }
    int access = R_OK;
    for (uint32_t i = 0; i < count; i++) {
        access = operations[i].sem_op ? W_OK : access;
    }
    struct ipc_object *set;
    const long error = ipc_find(t, IPC_SEMAPHORES, access, &set);
    return error ? error : operate(t, set, operations, count);
}

static long count_waiters(const struct machine *m, int id, long awaited)
{
    long count = 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        const struct thread *t = m->threads[i];
        count += t->wait == WAIT_CHANGE && (t->call == SYS_semop || t->call == SYS_semtimedop) &&
                 int_argument(t, 0) == id && t->result == awaited;
    }
    return count;
}

static long set_value(const struct thread *t, struct ipc_object *set, uint32_t number, int value)
{
    if (value != within(value, 0)) {
        return -ERANGE;
    }
    set->semaphores[number] = (struct semaphore){value, t->process->id};
    for (struct ipc_item *undo = set->items; undo; undo = undo->next) {
        undo->data[number] = 0;
    }
    set->status.set.sem_ctime = ipc_time(t);
    t->machine->changed = true;
    return 0;
}

static long copy_values(const struct thread *t, struct ipc_object *set, bool sets)
{
    uint16_t *values = (void *)t->machine->buffer;
    const size_t size_bytes = set->count * sizeof *values;
    if (!get(t, t->arguments[3], values, size_bytes)) {
        return -EFAULT;
    }
    for (uint32_t i = 0; i < set->count; i++) {
        values[i] = sets ? values[i] : (uint16_t)set->semaphores[i].value;
        if (values[i] > VALUE_MAX) {
            return -ERANGE;
        }
    }
    for (uint32_t i = 0; sets && i < set->count; i++) {
        (void)set_value(t, set, i, values[i]);
    }
    return sets ? 0 : put(t, t->arguments[3], values, size_bytes);
}

static long on_semctl(struct thread *t)
{
    const uint32_t number = (uint32_t)t->arguments[1];
    const int command = int_argument(t, 2);
    struct ipc_object *set;
    if (command < GETPID || command > SETALL) {
        return ipc_control(t, IPC_SEMAPHORES, command, t->arguments[3]);
    }
    const long error = ipc_find(t, IPC_SEMAPHORES, command >= SETVAL ? W_OK : R_OK, &set);
    if (error || command == GETALL || command == SETALL) {
        return error ? error : copy_values(t, set, command == SETALL);
    }
    if (number >= set->count) {
        return -EINVAL;
    }
    switch (command) {
    case GETPID:
        return set->semaphores[number].process_id;
    case GETVAL:
        return set->semaphores[number].value;
    case SETVAL:
        return set_value(t, set, number, int_argument(t, 3));
    default:
        return count_waiters(t->machine, set->id, obstacle(number, command == GETZCNT));
    }
}

const struct call semaphore_calls[] = {
    {on_semget, CALLS(SYS_semget)},
    {on_semop, CALLS(SYS_semop, SYS_semtimedop)},
    {on_semctl, CALLS(SYS_semctl)},
    {0},
};
