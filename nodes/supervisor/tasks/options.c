/* The limits of a process, and prctl(). */
#include "nodes/supervisor/kernel/kernel.h"

#include <linux/capability.h>
#include <sys/prctl.h>

#define STACK_BYTES (8 << 20)
#define OPEN_FILES_MAX (1 << 20) /* fs.nr_open */

void process_default_limits(struct process *process)
{
    struct rlimit *limits = process->limits;
    for (int resource = 0; resource < RLIM_NLIMITS; resource++) {
        limits[resource] = (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
    }
    limits[RLIMIT_STACK].rlim_cur = STACK_BYTES;
    limits[RLIMIT_CORE].rlim_cur = 0;
    limits[RLIMIT_NOFILE] = (struct rlimit){DESCRIPTORS_MAX, DESCRIPTORS_MAX};
    limits[RLIMIT_SIGPENDING] = (struct rlimit){QUEUED_SIGNALS_MAX, QUEUED_SIGNALS_MAX};
    limits[RLIMIT_NICE] = limits[RLIMIT_RTPRIO] = (struct rlimit){0, 0};
}

static long set_limit(const struct thread *t, struct process *process, uint32_t resource,
                      uint64_t address)
{
    static const char *const unenforced[RLIM_NLIMITS] = {[RLIMIT_CPU] = "CPU",
                                                         [RLIMIT_DATA] = "DATA",
                                                         [RLIMIT_AS] = "AS",
                                                         [RLIMIT_MEMLOCK] = "MEMLOCK",
                                                         [RLIMIT_RTTIME] = "RTTIME"};
    struct rlimit new;
    if (!get(t, address, &new, sizeof new)) {
        return -EFAULT;
    }
    if (new.rlim_cur > new.rlim_max) {
        return -EINVAL;
    }
    if ((new.rlim_max > process->limits[resource].rlim_max && !user_can(t, CAP_SYS_RESOURCE)) ||
        (resource == RLIMIT_NOFILE && new.rlim_max > OPEN_FILES_MAX)) {
        return -EPERM;
    }
    if (unenforced[resource] && new.rlim_cur != RLIM_INFINITY) {
        call_uses(t, "RLIMIT_%s", unenforced[resource]);
    }
    if (resource == RLIMIT_NOFILE && new.rlim_cur > DESCRIPTORS_MAX) {
        call_uses(t, "RLIMIT_NOFILE above %d", DESCRIPTORS_MAX);
    }
    process->limits[resource] = new;
    return 0;
}

static long on_limit(struct thread *t)
{
    const uint64_t *given = t->arguments;
    const bool sets = t->call == SYS_setrlimit;
    const uint64_t as_prlimit[] = {0, given[0], sets ? given[1] : 0, sets ? 0 : given[1]};
    const uint64_t *a = t->call == SYS_prlimit64 ? given : as_prlimit;
    const struct thread *named = thread_named(t, (int)a[0]);
    const uint32_t resource = (uint32_t)a[1];
    if (!named || resource >= RLIM_NLIMITS) {
        return named ? -EINVAL : -ESRCH;
    }
    if (named->process->user.real_id != t->process->user.real_id &&
        !user_can(t, CAP_SYS_RESOURCE)) {
        return -EPERM;
    }
    const struct rlimit old = named->process->limits[resource];
    const long error = a[2] || sets ? set_limit(t, named->process, resource, a[2]) : 0;
    return error ? error : put(t, a[3], &old, sizeof old);
}

static long get_option(const struct thread *t, uint64_t address)
{
    switch (int_argument(t, 0)) {
    case PR_GET_NAME:
        return put(t, address, t->name, sizeof t->name);
    case PR_GET_PDEATHSIG:
        return put(t, address, &t->traits.parent_death_signal, sizeof(int));
    case PR_GET_CHILD_SUBREAPER:
        return put(t, address, &(int){t->process->is_subreaper}, sizeof(int));
    case PR_GET_TID_ADDRESS:
        return put(t, address, &t->clear_id_at, sizeof t->clear_id_at);
    case PR_GET_DUMPABLE:
        return !t->process->options.undumpable;
    case PR_GET_THP_DISABLE:
        return t->process->options.no_huge_pages;
    case PR_GET_TIMERSLACK:
        return (long)t->traits.settings.slack_ns;
    case PR_GET_NO_NEW_PRIVS:
        return t->traits.settings.no_new_privileges;
    case PR_GET_TSC:
        return put(t, address, &(int){PR_TSC_ENABLE}, sizeof(int));
    case PR_GET_SECCOMP:
    case PR_GET_TIMING:
    case PR_GET_SPECULATION_CTRL:
        return 0;
    default:
        return CALL_UNKNOWN;
    }
}

static long set_name(struct thread *t, uint64_t address)
{
    char name[sizeof t->name] = "";
    if (guest_read_text(&t->guest, address, name, sizeof name - 1) == -EFAULT) {
        return -EFAULT;
    }
    memcpy(memset(t->name, 0, sizeof name), name, strlen(name) + 1);
    return 0;
}

static long set_option(struct thread *t, uint64_t value)
{
    switch (int_argument(t, 0)) {
    case PR_SET_NAME:
        return set_name(t, value);
    case PR_SET_PDEATHSIG:
        if (value > SIGNALS) {
            return -EINVAL;
        }
        t->traits.parent_death_signal = (int)value;
        return 0;
    case PR_SET_CHILD_SUBREAPER:
        t->process->is_subreaper = value;
        return 0;
    case PR_SET_DUMPABLE:
        if (value > 1) {
            return -EINVAL;
        }
        t->process->options.undumpable = !value;
        return 0;
    case PR_SET_THP_DISABLE:
        t->process->options.no_huge_pages = value;
        return 0;
    case PR_SET_TIMERSLACK:
        t->traits.settings.slack_ns = value ? sim_min(value, LONG_MAX) : TIMER_SLACK_NS;
        return 0;
    case PR_SET_NO_NEW_PRIVS:
        t->traits.settings.no_new_privileges |= value == 1;
        return value == 1 ? 0 : -EINVAL;
    case PR_SET_SECCOMP:
        call_uses(t, "PR_SET_SECCOMP");
        return -EINVAL;
    case PR_SET_VMA:
    case PR_SET_PTRACER:
        return -EINVAL; /* Many kernels are built without them. */
    default:
        return CALL_UNKNOWN;
    }
}

static long on_prctl(struct thread *t)
{
    long result = get_option(t, t->arguments[1]);
    result = result == CALL_UNKNOWN ? set_option(t, t->arguments[1]) : result;
    result = result == CALL_UNKNOWN ? user_option(t) : result;
    if (result == CALL_UNKNOWN) {
        call_uses(t, "prctl %d", int_argument(t, 0));
    }
    return result == CALL_UNKNOWN ? -EINVAL : result;
}

const struct call option_calls[] = {
    {on_limit, CALLS(SYS_getrlimit, SYS_setrlimit, SYS_prlimit64)},
    {on_prctl, CALLS(SYS_prctl)},
    {0},
};
