/* What threads ask of the scheduler. The values are kept, but the seed alone chooses who runs. A
 * thread is said to run on the first of its cpus. */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/capability.h>
#include <linux/membarrier.h>
#include <linux/rseq.h>
#include <sched.h>

#define NICE_BIAS 20 /* The kernel and RLIMIT_NICE subtract a nice value from this. */
#define PRIORITY_MAX 99
#define ROUND_ROBIN_NS (100 * SIM_MS)
#define RSEQ_BYTES 32
#define IO_CLASS_SHIFT 13
enum { IO_CLASS_REAL_TIME = 1, IO_CLASS_IDLE = 3 };

uint64_t cpus_of_machine(const struct machine *m)
{
    return UINT64_MAX >> (64 - m->cpus);
}

static int cpu_of(const struct thread *t)
{
    return __builtin_ctzll(t->traits.settings.cpus);
}

static long publish_cpu(const struct thread *t)
{
    const int twice[] = {cpu_of(t), cpu_of(t)};
    return put(t, t->traits.rseq_at, twice, sizeof twice);
}

static bool may_change(const struct thread *t, const struct thread *other)
{
    const uid_t id = t->process->user.id;
    return id == other->process->user.id || id == other->process->user.real_id ||
           user_can(t, CAP_SYS_NICE);
}

static long on_affinity(struct thread *t)
{
    struct thread *named = thread_named(t, int_argument(t, 0));
    const uint32_t size_bytes = (uint32_t)t->arguments[1];
    uint64_t cpus = 0;
    if (!named) {
        return -ESRCH;
    }
    if (t->call == SYS_sched_getaffinity) {
        return !size_bytes || size_bytes % sizeof cpus ? -EINVAL
               : put(t, t->arguments[2], &named->traits.settings.cpus, sizeof cpus)
                   ? -EFAULT
                   : (long)sizeof cpus;
    }
    if (!get(t, t->arguments[2], &cpus, sim_min(size_bytes, sizeof cpus))) {
        return -EFAULT;
    }
    cpus &= cpus_of_machine(t->machine);
    if (!cpus || !may_change(t, named)) {
        return cpus ? -EPERM : -EINVAL;
    }
    named->traits.settings.cpus = cpus;
    return publish_cpu(named);
}

static long on_getcpu(struct thread *t)
{
    (void)put(t, t->arguments[1], &(int){0}, sizeof(int));
    return put(t, t->arguments[0], &(int){cpu_of(t)}, sizeof(int));
}

/* ---- Policies and priorities ----------------------------------------------------------------- */

static int highest_priority(int policy)
{
    return policy == SCHED_FIFO || policy == SCHED_RR                               ? PRIORITY_MAX
           : policy == SCHED_OTHER || policy == SCHED_BATCH || policy == SCHED_IDLE ? 0
                                                                                    : -EINVAL;
}

static long on_priority_range(struct thread *t)
{
    const int highest =
        int_argument(t, 0) == SCHED_DEADLINE ? 0 : highest_priority(int_argument(t, 0));
    return t->call == SYS_sched_get_priority_min && highest > 0 ? 1 : highest;
}

static long set_policy(const struct thread *t, struct thread *named, int policy,
                       uint64_t priority_at)
{
    struct thread_settings *settings = &named->traits.settings;
    const int highest = highest_priority(policy & ~SCHED_RESET_ON_FORK);
    int priority;
    if (!get(t, priority_at, &priority, sizeof priority)) {
        return priority_at ? -EFAULT : -EINVAL;
    }
    if (priority > highest || priority < (highest > 0)) {
        return -EINVAL;
    }
    if (!may_change(t, named) ||
        (priority > settings->priority &&
         (rlim_t)priority > named->process->limits[RLIMIT_RTPRIO].rlim_cur &&
         !user_can(t, CAP_SYS_NICE))) {
        return -EPERM;
    }
    if (priority) {
        call_uses(t, "real-time priorities");
    }
    settings->policy = policy;
    settings->priority = priority;
    return 0;
}

static long set_nice(const struct thread *t, struct thread *named, int nice)
{
    nice = nice < -NICE_BIAS ? -NICE_BIAS : nice >= NICE_BIAS ? NICE_BIAS - 1 : nice;
    if (!may_change(t, named)) {
        return -EPERM;
    }
    if (nice < named->traits.settings.nice &&
        (rlim_t)(NICE_BIAS - nice) > named->process->limits[RLIMIT_NICE].rlim_cur &&
        !user_can(t, CAP_SYS_NICE)) {
        return -EACCES;
    }
    named->traits.settings.nice = nice;
    return 0;
}

struct attributes { /* The first version of struct sched_attr. */
    uint32_t size_bytes;
    int policy;
    uint64_t resets_on_fork;
    int nice;
    int priority;
    uint64_t deadline[3];
};

static long set_attributes(const struct thread *t, struct thread *named, uint64_t address)
{
    struct attributes new;
    if (!get(t, address, &new, sizeof new)) {
        return -EFAULT;
    }
    if (new.resets_on_fork > 1 || new.policy == SCHED_DEADLINE) {
        return CALL_UNKNOWN;
    }
    if (!new.priority && set_nice(t, named, new.nice)) {
        return -EPERM;
    }
    return set_policy(t, named, new.policy | (new.resets_on_fork ? SCHED_RESET_ON_FORK : 0),
                      address + offsetof(struct attributes, priority));
}

static long on_policy(struct thread *t)
{
    struct thread *named = thread_named(t, int_argument(t, 0));
    const uint64_t *a = t->arguments;
    if (!named) {
        return int_argument(t, 0) < 0 ? -EINVAL : int_argument(t, 0) == 1 ? -EPERM : -ESRCH;
    }
    const struct thread_settings *own = &named->traits.settings;
    const struct attributes old = {sizeof old, own->policy & ~SCHED_RESET_ON_FORK,
                                   (own->policy & SCHED_RESET_ON_FORK) != 0, own->nice,
                                   own->priority};
    switch (t->call) {
    case SYS_sched_getscheduler:
        return own->policy;
    case SYS_sched_setscheduler:
        return set_policy(t, named, int_argument(t, 1), a[2]);
    case SYS_sched_getparam:
        return a[1] ? put(t, a[1], &own->priority, sizeof(int)) : -EINVAL;
    case SYS_sched_setparam:
        return set_policy(t, named, own->policy, a[1]);
    case SYS_sched_getattr:
        return (uint32_t)a[2] < sizeof old ? -EINVAL : put(t, a[1], &old, sizeof old);
    case SYS_sched_setattr:
        return set_attributes(t, named, a[1]);
    default:
        return time_put(t, a[1], old.policy == SCHED_RR ? ROUND_ROBIN_NS : 0);
    }
}

static long set_io_priority(const struct thread *t, struct thread *named, int priority)
{
    const int class = priority >> IO_CLASS_SHIFT;
    if (class < 0 || class > IO_CLASS_IDLE) {
        return -EINVAL;
    }
    if (!may_change(t, named) || (class == IO_CLASS_REAL_TIME && !user_can(t, CAP_SYS_NICE))) {
        return -EPERM;
    }
    named->traits.settings.io_priority = priority;
    return 0;
}

static long use_priority(const struct thread *t, struct thread *named)
{
    switch (t->call) {
    case SYS_getpriority:
        return NICE_BIAS - named->traits.settings.nice;
    case SYS_setpriority:
        return set_nice(t, named, int_argument(t, 2));
    case SYS_ioprio_get:
        return named->traits.settings.io_priority;
    default:
        return set_io_priority(t, named, int_argument(t, 2));
    }
}

static int id_by_kind(const struct thread *t, uint32_t kind)
{
    return kind == PRIO_PROCESS ? t->id
           : kind == PRIO_PGRP  ? t->process->group
                                : (int)t->process->user.real_id;
}

static long on_priority(struct thread *t)
{
    const uint32_t kind =
        (uint32_t)t->arguments[0] - (t->call == SYS_ioprio_get || t->call == SYS_ioprio_set);
    const int id = int_argument(t, 1) ? int_argument(t, 1) : id_by_kind(t, kind);
    long result = -ESRCH;
    if (kind > PRIO_USER) {
        return -EINVAL;
    }
    for (uint32_t i = 0; i < t->machine->thread_count; i++) {
        struct thread *each = t->machine->threads[i];
        if (id_by_kind(each, kind) == id) {
            const long own = use_priority(t, each);
            result = result == -ESRCH || own < 0 || (result >= 0 && own > result) ? own : result;
        }
    }
    return result;
}

/* ---- Restartable sequences and barriers ------------------------------------------------------ */

void rseq_interrupt(struct thread *t)
{
    const uint64_t pointer_at = t->traits.rseq_at + offsetof(struct rseq, rseq_cs);
    uint64_t address;
    struct rseq_cs section;
    if (!t->traits.rseq_at || !get(t, pointer_at, &address, sizeof address) || !address) {
        return;
    }
    if (get(t, address, &section, sizeof section) &&
        t->guest.registers.rip - section.start_ip < section.post_commit_offset) {
        t->guest.registers.rip = section.abort_ip;
        t->guest.changed = true;
    }
    (void)put(t, pointer_at, &(uint64_t){0}, sizeof address);
}

static long on_rseq(struct thread *t)
{
    const uint64_t address = t->arguments[0];
    const uint64_t old = t->traits.rseq_at;
    if (!address || address % RSEQ_BYTES || int_argument(t, 1) != RSEQ_BYTES ||
        (old && old != address)) {
        return -EINVAL;
    }
    if (old && int_argument(t, 2) == RSEQ_FLAG_UNREGISTER) {
        t->traits.rseq_at = 0;
        return put(t, address, (int[]){0, RSEQ_CPU_ID_UNINITIALIZED}, 2 * sizeof(int));
    }
    if (old || int_argument(t, 2)) {
        return int_argument(t, 2) ? -EINVAL : -EBUSY;
    }
    t->traits.rseq_at = address;
    return publish_cpu(t);
}

/* No other thread runs, so a barrier has nothing to do. The next bit registers a command. */
static long on_membarrier(struct thread *t)
{
    const uint32_t all = 2 * MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_RSEQ - 1;
    const uint32_t private = MEMBARRIER_CMD_PRIVATE_EXPEDITED |
                             MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE |
                             MEMBARRIER_CMD_PRIVATE_EXPEDITED_RSEQ;
    const uint32_t command = (uint32_t)t->arguments[0];
    if (command > all || command & (command - 1) ||
        (uint32_t)t->arguments[1] > (command == MEMBARRIER_CMD_PRIVATE_EXPEDITED_RSEQ)) {
        return -EINVAL;
    }
    t->process->barriers |= command >> 1 & private;
    return command == MEMBARRIER_CMD_QUERY             ? (long)all
           : command & private & ~t->process->barriers ? -EPERM
                                                       : 0;
}

const struct call priority_calls[] = {
    {on_affinity, CALLS(SYS_sched_getaffinity, SYS_sched_setaffinity)},
    {on_getcpu, CALLS(SYS_getcpu)},
    {on_priority_range, CALLS(SYS_sched_get_priority_min, SYS_sched_get_priority_max)},
    {on_policy,
     CALLS(SYS_sched_getscheduler, SYS_sched_setscheduler, SYS_sched_getparam, SYS_sched_setparam,
           SYS_sched_getattr, SYS_sched_setattr, SYS_sched_rr_get_interval)},
    {on_priority, CALLS(SYS_getpriority, SYS_setpriority, SYS_ioprio_get, SYS_ioprio_set)},
    {on_rseq, CALLS(SYS_rseq)},
    {on_membarrier, CALLS(SYS_membarrier)},
    {0},
};
