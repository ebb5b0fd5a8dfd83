/* Futexes. Waiters wake in the order of their arrival. */
#include "nodes/supervisor/kernel.h"

#include <linux/futex.h>

static bool is_public(const struct thread *t)
{
    return t->call == SYS_futex && !(t->arguments[1] & FUTEX_PRIVATE_FLAG);
}

static bool waits_at(const struct thread *t, const struct thread *waker, uint64_t address)
{
    if (t->process->memory == waker->process->memory) {
        return t->futex == address;
    }
    return is_public(t) && is_public(waker) && memory_is_shared(t, t->futex, waker, address);
}

static struct thread *first_waiter(const struct thread *waker, uint64_t address, uint32_t bits)
{
    const struct machine *m = waker->machine;
    struct thread *first = NULL;
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->wait == WAIT_FUTEX && t->futex_bits & bits && (!first || t->order < first->order) &&
            waits_at(t, waker, address)) {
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

static long wait_at(struct thread *t, bool absolute, uint32_t bits)
{
    uint64_t ns = 0;
    if (t->again) {
        return -ETIMEDOUT;
    }
    if (t->arguments[3] && !time_get(t, t->arguments[3], &ns)) {
        return -EINVAL;
    }
    const long error = expect(t, t->arguments[2]);
    if (error) {
        return error;
    }
    if (t->arguments[3]) {
        t->on_wall_clock = absolute && t->arguments[1] & FUTEX_CLOCK_REALTIME;
        time_set_deadline(t, absolute ? time_absolute(t->machine, ns, t->on_wall_clock)
                                      : now_ns(t->machine) + ns);
    }
    t->restarts = !t->arguments[3];
    t->futex = t->arguments[0];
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
        } else { /* The new address means nothing in its memory, and any waiter may wake early. */
            call_finish(waiter, 0);
        }
    }
    return woken + moved;
}

static long on_futex(struct thread *t)
{
    const uint64_t *a = t->arguments;
    const uint32_t count = (uint32_t)a[2] ? (uint32_t)a[2] : 1;
    long error;
    switch (int_argument(t, 1) & FUTEX_CMD_MASK) {
    case FUTEX_WAIT:
        return wait_at(t, false, UINT32_MAX);
    case FUTEX_WAIT_BITSET:
        return wait_at(t, true, (uint32_t)a[5]);
    case FUTEX_WAKE:
        return futex_wake(t, a[0], count, UINT32_MAX);
    case FUTEX_WAKE_BITSET:
        return futex_wake(t, a[0], count, (uint32_t)a[5]);
    case FUTEX_REQUEUE:
        return requeue(t);
    case FUTEX_CMP_REQUEUE:
        error = expect(t, a[5]);
        return error ? error : requeue(t);
    default:
        return CALL_UNKNOWN;
    }
}

const struct call futex_calls[] = {
    {on_futex, CALLS(SYS_futex)}, {call_succeeds, CALLS(SYS_set_robust_list)}, {0}};
