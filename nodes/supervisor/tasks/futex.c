/* Futexes. Waiters wake in the order of their arrival. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/futex.h>

#define LOCK_PI2 13

static bool is_public(const struct thread *t)
{
    return t->wait == WAIT_ENDED || !(t->arguments[1] & FUTEX_PRIVATE_FLAG);
}

/* `*key` is that of the address, once it has been needed. */
static bool waits_at(struct thread *t, const struct thread *waker, uint64_t address, uint64_t *key)
{
    if (t->process->memory == waker->process->memory) {
        return t->futex == address;
    }
    if (!is_public(t) || !is_public(waker) || t->futex % PAGE_SIZE != address % PAGE_SIZE) {
        return false;
    }
    t->futex_key = t->futex_key ? t->futex_key : memory_key(t, t->futex);
    *key = *key || t->futex_key == MEMORY_PRIVATE ? *key : memory_key(waker, address);
    return t->futex_key != MEMORY_PRIVATE && t->futex_key == *key;
}

static struct thread *first_waiter(const struct thread *waker, uint64_t address, uint32_t bits)
{
    const struct machine *m = waker->machine;
    struct thread *first = NULL;
    uint64_t key = 0;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->wait == WAIT_FUTEX && t->futex_bits & bits && (!first || t->order < first->order) &&
            waits_at(t, waker, address, &key)) {
            first = t;
        }
    }
    return first;
}

long futex_wake(const struct thread *waker, uint64_t address, uint64_t count, uint32_t bits)
{
    uint64_t woken = 0;
    for (struct thread *t; woken < count && (t = first_waiter(waker, address, bits)); woken++) {
        call_finish(t, 0);
    }
    return (long)woken;
}

static long expect(const struct thread *t, uint64_t expected)
{
    uint32_t value;
    return !get(t, t->arguments[0], &value, sizeof value) ? -EFAULT
           : value == (uint32_t)expected                  ? 0
                                                          : -EAGAIN;
}

static int command_of(const struct thread *t)
{
    return int_argument(t, 1) & FUTEX_CMD_MASK;
}

static long wait_at(struct thread *t, uint64_t expected, uint32_t bits)
{
    const bool absolute = command_of(t) != FUTEX_WAIT;
    uint64_t ns = 0;
    if (!bits || (t->arguments[3] && !time_get(t, t->arguments[3], &ns))) {
        return -EINVAL;
    }
    const long error = expect(t, expected);
    if (error) {
        return error;
    }
    if (t->arguments[3]) {
        t->on_wall_clock =
            command_of(t) == FUTEX_LOCK_PI || (absolute && t->arguments[1] & FUTEX_CLOCK_REALTIME);
        time_set_deadline(t, absolute ? time_absolute(t->machine, ns, t->on_wall_clock)
                                      : now_ns(t->machine) + ns);
    }
    t->restarts = !t->arguments[3];
    t->futex = t->arguments[0];
    t->futex_key = 0;
    t->futex_bits = bits;
    t->order = ++t->machine->order;
    return call_wait(t, WAIT_FUTEX);
}

static long requeue(struct thread *t)
{
    const uint64_t *a = t->arguments;
    const long woken = futex_wake(t, a[0], (uint32_t)a[2], UINT32_MAX);
    uint32_t moved = 0;
    for (struct thread *waiter;
         a[0] != a[4] && moved < (uint32_t)a[3] && (waiter = first_waiter(t, a[0], UINT32_MAX));
         moved++) {
        if (waiter->process->memory == t->process->memory) {
            waiter->futex = a[4];
            waiter->futex_key = 0;
        } else { /* The new address means nothing in its memory, and any waiter may wake early. */
            call_finish(waiter, 0);
        }
    }
    return woken + moved;
}

static int32_t twelve_bits(uint32_t word)
{
    return (int32_t)((word & 0xfff) ^ 0x800) - 0x800;
}

/* The last argument is packed as the macro FUTEX_OP does it. */
static long change_and_wake(const struct thread *t, uint32_t count)
{
    const uint64_t *a = t->arguments;
    const uint32_t code = (uint32_t)a[5];
    const uint32_t change = code >> 28 & ~(uint32_t)FUTEX_OP_OPARG_SHIFT;
    const uint32_t test = code >> 24 & 0xf;
    const uint32_t given = (uint32_t)twelve_bits(code >> 12);
    const uint32_t operand = code >> 28 & FUTEX_OP_OPARG_SHIFT ? 1U << given % 32 : given;
    uint32_t old;
    if (change > FUTEX_OP_XOR || test > FUTEX_OP_CMP_GE) {
        return -ENOSYS;
    }
    if (!get(t, a[4], &old, sizeof old)) {
        return -EFAULT;
    }
    const uint32_t changed[] = {operand, old + operand, old | operand, old & ~operand,
                                old ^ operand};
    const int64_t gap = (int64_t)(int32_t)old - twelve_bits(code);
    const bool holds[] = {gap == 0, gap != 0, (gap < 0), gap <= 0, (gap > 0), gap >= 0};
    if (put(t, a[4], &changed[change], sizeof old)) {
        return -EFAULT;
    }
    const long woken = futex_wake(t, a[0], count, UINT32_MAX);
    return woken + (holds[test] ? futex_wake(t, a[4], sim_max((uint32_t)a[3], 1), UINT32_MAX) : 0);
}

/* ---- Futexes that hold their owner's id ------------------------------------------------------ */

bool futex_is_locking(const struct thread *t)
{
    return t->call == SYS_futex && (command_of(t) == FUTEX_LOCK_PI || command_of(t) == LOCK_PI2);
}

static long store(const struct thread *t, uint64_t address, uint32_t word)
{
    return put(t, address, &word, sizeof word);
}

static bool is_owned(const struct thread *t, uint64_t address, int owner, uint32_t *word)
{
    return get(t, address, word, sizeof *word) && (int)(*word & FUTEX_TID_MASK) == owner;
}

static long lock(struct thread *t)
{
    const uint64_t address = t->arguments[0];
    uint32_t word;
    if (!get(t, address, &word, sizeof word)) {
        return -EFAULT;
    }
    const int owner = (int)(word & FUTEX_TID_MASK);
    if (owner == 0) {
        return store(t, address, (word & FUTEX_OWNER_DIED) | (uint32_t)t->id);
    }
    if (owner == t->id || !thread_find(t->machine, owner)) {
        return owner == t->id ? -EDEADLK : -ESRCH;
    }
    word |= FUTEX_WAITERS;
    return store(t, address, word) ? -EFAULT
           : futex_is_locking(t)   ? wait_at(t, word, UINT32_MAX)
                                   : -EAGAIN;
}

static long hand_over(const struct thread *t, uint64_t address, uint32_t flags)
{
    struct thread *next = first_waiter(t, address, UINT32_MAX);
    if (next) {
        call_finish(next, 0);
    }
    return store(t, address, next ? (uint32_t)next->id | FUTEX_WAITERS | flags : 0);
}

static long unlock(const struct thread *t)
{
    uint32_t word;
    return is_owned(t, t->arguments[0], t->id, &word) ? hand_over(t, t->arguments[0], 0) : -EPERM;
}

static void mark_dead(const struct thread *ended, uint64_t address)
{
    uint32_t word;
    if (is_owned(ended, address, ended->id, &word)) {
        (void)store(ended, address, (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
        (void)futex_wake(ended, address, 1, UINT32_MAX);
    } else if (is_owned(ended, address, 0, &word)) { /* It died between unlocking and waking. */
        (void)futex_wake(ended, address, 1, UINT32_MAX);
    }
}

static void walk_robust_list(const struct thread *ended, uint64_t head_at)
{
    const uint64_t address_bits = ~UINT64_C(1);
    struct {
        uint64_t next;
        uint64_t offset;
        uint64_t pending;
    } head;
    if (!head_at || !get(ended, head_at, &head, sizeof head)) {
        return;
    }
    for (int i = 0; i < ROBUST_LIST_LIMIT; i++) {
        const uint64_t entry = head.next & address_bits;
        if (entry == head_at || !get(ended, entry, &head.next, sizeof head.next)) {
            break;
        }
        mark_dead(ended, entry + head.offset);
    }
    if (head.pending) {
        mark_dead(ended, (head.pending & address_bits) + head.offset);
    }
}

void futex_abandon(struct thread *ended)
{
    const struct machine *m = ended->machine;
    for (uint32_t i = 0; i < m->thread_count && !m->halted; i++) {
        const struct thread *t = m->threads[i];
        uint32_t word;
        if (t->wait == WAIT_FUTEX && t->futex_bits && futex_is_locking(t) &&
            is_owned(t, t->futex, ended->id, &word)) {
            (void)hand_over(t, t->futex, FUTEX_OWNER_DIED);
        }
    }
    walk_robust_list(ended, ended->traits.robust_list_at);
    ended->traits.robust_list_at = 0;
}

static long on_set_robust_list(struct thread *t)
{
    if (t->arguments[1] != sizeof(struct robust_list_head)) {
        return -EINVAL;
    }
    t->traits.robust_list_at = t->arguments[0];
    return 0;
}

static long on_get_robust_list(struct thread *t)
{
    const struct thread *named = thread_named(t, int_argument(t, 0));
    (void)put(t, t->arguments[2], &(size_t){sizeof(struct robust_list_head)}, sizeof(size_t));
    return named ? put(t, t->arguments[1], &named->traits.robust_list_at, sizeof(uint64_t))
                 : -ESRCH;
}

static long on_futex(struct thread *t)
{
    const uint64_t *a = t->arguments;
    const uint32_t count = (uint32_t)a[2] ? (uint32_t)a[2] : 1;
    long error;
    if (t->again || a[0] % sizeof(uint32_t)) {
        return t->again ? -ETIMEDOUT : -EINVAL;
    }
    switch (command_of(t)) {
    case FUTEX_WAIT:
        return wait_at(t, a[2], UINT32_MAX);
    case FUTEX_WAIT_BITSET:
        return wait_at(t, a[2], (uint32_t)a[5]);
    case FUTEX_WAKE:
        return futex_wake(t, a[0], count, UINT32_MAX);
    case FUTEX_WAKE_BITSET:
        return futex_wake(t, a[0], count, (uint32_t)a[5]);
    case FUTEX_REQUEUE:
        return requeue(t);
    case FUTEX_CMP_REQUEUE:
        error = expect(t, a[5]);
        return error ? error : requeue(t);
    case FUTEX_WAKE_OP:
        return change_and_wake(t, count);
    case FUTEX_LOCK_PI:
    case LOCK_PI2:
    case FUTEX_TRYLOCK_PI:
        return lock(t);
    case FUTEX_UNLOCK_PI:
        return unlock(t);
    default:
        call_uses(t, "futex %d", command_of(t));
        return -ENOSYS;
    }
}

const struct call futex_calls[] = {{on_futex, CALLS(SYS_futex)},
                                   {on_set_robust_list, CALLS(SYS_set_robust_list)},
                                   {on_get_robust_list, CALLS(SYS_get_robust_list)},
                                   {0}};
