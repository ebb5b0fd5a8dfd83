/* What a program can learn of its machine and its user. Every answer is the same everywhere. */
#include "nodes/supervisor/kernel.h"

#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

void tasks_boot(struct machine *m, const char *user)
{
    if (!accounts_find(user && *user ? user : "node", &m->tasks.user)) {
        notice_failure(
            m, 0, "cannot start as the unknown user \"%s\"; give root, nobody or uid[:gid]", user);
    }
}

void tasks_halt(struct machine *m)
{
}

void random_fill(struct machine *m, uint8_t *data, size_t size_bytes)
{
    for (size_t i = 0; i < size_bytes; i += 4) {
        const uint32_t word = sim_random_u32(m->env);
        memcpy(data + i, &word, sim_min(4, size_bytes - i));
    }
    if (!guest_cures(CURE_RANDOM) && getrandom(data, size_bytes, 0) < 0) {
        memset(data, 0, size_bytes);
    }
}

static long on_getrandom(struct thread *t)
{
    const size_t size_bytes = sim_min(t->arguments[1], TRANSFER_BYTES);
    random_fill(t->machine, t->machine->buffer, size_bytes);
    return put(t, t->arguments[0], t->machine->buffer, size_bytes) ? -EFAULT : (long)size_bytes;
}

static long on_uname(struct thread *t)
{
    struct utsname names = {
        .sysname = "Linux", .release = "6.1.0", .version = "#1", .machine = "x86_64"};
    (void)snprintf(names.nodename, sizeof names.nodename, "%s",
                   sim_node_name(t->machine->env, sim_self(t->machine->env)));
    return put(t, t->arguments[0], &names, sizeof names);
}

static long on_sysinfo(struct thread *t)
{
    struct sysinfo info;
    memset(&info, 0, sizeof info);
    info.uptime = (long)(now_ns(t->machine) / SIM_S);
    info.totalram = t->machine->memory_bytes;
    info.freeram = t->machine->memory_bytes / 2;
    info.mem_unit = 1;
    return put(t, t->arguments[0], &info, sizeof info);
}

static long on_sched_getaffinity(struct thread *t)
{
    const uint64_t cpus = UINT64_MAX >> (64 - t->machine->cpus);
    return t->arguments[1] < 8 ? -EINVAL : put(t, t->arguments[2], &cpus, 8) ? -EFAULT : 8;
}

static long on_getcpu(struct thread *t)
{
    (void)put(t, t->arguments[1], &(int){0}, sizeof(int));
    return put(t, t->arguments[0], &(int){0}, sizeof(int));
}

static long on_sched_getparam(struct thread *t)
{
    return put(t, t->arguments[1], &(int){0}, sizeof(int));
}

static long on_getpriority(struct thread *t)
{
    return 20; /* The kernel's form of nice 0. */
}

/* Limits are fixed: a change succeeds without effect. */
static long on_limit(struct thread *t)
{
    const bool newer = t->call == SYS_prlimit64;
    const int resource = int_argument(t, newer);
    const rlim_t limit = resource == RLIMIT_STACK    ? 8 << 20
                         : resource == RLIMIT_NOFILE ? DESCRIPTORS_MAX
                         : resource == RLIMIT_CORE   ? 0
                                                     : RLIM_INFINITY;
    return put(t, t->arguments[newer ? 3 : 1], &(struct rlimit){limit, limit},
               sizeof(struct rlimit));
}

static long on_get_user(struct thread *t)
{
    return GUEST_USER;
}

static long on_get_users(struct thread *t)
{
    long error = 0;
    for (int i = 0; i < 3 && error == 0; i++) {
        error = put(t, t->arguments[i], &(uid_t){GUEST_USER}, sizeof(uid_t));
    }
    return error;
}

static long on_set_user(struct thread *t)
{
    return int_argument(t, 0) == GUEST_USER || int_argument(t, 0) == -1 ? 0 : -EPERM;
}

static long on_capget(struct thread *t)
{
    return put(t, t->arguments[1], (uint32_t[6]){0}, 24);
}

static long on_prctl(struct thread *t)
{
    switch (int_argument(t, 0)) {
    case PR_SET_NAME:
        (void)guest_read_text(&t->guest, t->arguments[1], t->name, sizeof t->name - 1);
        return 0;
    case PR_GET_NAME:
        return put(t, t->arguments[1], t->name, sizeof t->name);
    case PR_SET_PDEATHSIG:
    case PR_SET_DUMPABLE:
    case PR_SET_TIMERSLACK:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_THP_DISABLE:
        return 0;
    default:
        return -EINVAL;
    }
}

const struct call system_calls[] = {
    {on_getrandom, CALLS(SYS_getrandom)},
    {on_uname, CALLS(SYS_uname)},
    {on_sysinfo, CALLS(SYS_sysinfo)},
    {on_sched_getaffinity, CALLS(SYS_sched_getaffinity)},
    {call_succeeds, CALLS(SYS_sched_setaffinity, SYS_sched_getscheduler, SYS_sched_setscheduler,
                          SYS_sched_get_priority_min, SYS_sched_get_priority_max, SYS_setpriority,
                          SYS_setrlimit, SYS_getgroups)},
    {on_sched_getparam, CALLS(SYS_sched_getparam)},
    {on_getcpu, CALLS(SYS_getcpu)},
    {on_getpriority, CALLS(SYS_getpriority)},
    {on_limit, CALLS(SYS_getrlimit, SYS_prlimit64)},
    {on_get_user, CALLS(SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid)},
    {on_get_users, CALLS(SYS_getresuid, SYS_getresgid)},
    {on_set_user, CALLS(SYS_setuid, SYS_setgid, SYS_setresuid, SYS_setresgid)},
    {on_capget, CALLS(SYS_capget)},
    {on_prctl, CALLS(SYS_prctl)},
    {0},
};
