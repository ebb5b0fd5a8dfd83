/* What a program can learn of its machine. Every answer is the same everywhere. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/random.h>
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
    terminals_settle(m);
    ipc_release(m);
    disk_drop(m->tasks.nameless);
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
    if (int_argument(t, 2) & ~(GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE)) {
        return -EINVAL;
    }
    random_fill(t->machine, t->machine->buffer, size_bytes);
    return put(t, t->arguments[0], t->machine->buffer, size_bytes) ? -EFAULT : (long)size_bytes;
}

static long on_uname(struct thread *t)
{
    struct utsname names = {.sysname = "Linux",
                            .release = KERNEL_RELEASE,
                            .version = KERNEL_VERSION,
                            .domainname = "(none)",
                            .machine = "x86_64"};
    (void)snprintf(names.nodename, sizeof names.nodename, "%s", t->machine->hostname);
    return put(t, t->arguments[0], &names, sizeof names);
}

static long on_sysinfo(struct thread *t)
{
    struct sysinfo info;
    memset(&info, 0, sizeof info);
    info.uptime = (long)(now_ns(t->machine) / SIM_S);
    info.totalram = t->machine->memory_bytes;
    info.freeram = t->machine->memory_bytes / 2;
    info.procs = (unsigned short)t->machine->thread_count;
    info.mem_unit = 1;
    return put(t, t->arguments[0], &info, sizeof info);
}

const struct call system_calls[] = {
    {on_getrandom, CALLS(SYS_getrandom)},
    {on_uname, CALLS(SYS_uname)},
    {on_sysinfo, CALLS(SYS_sysinfo)},
    {0},
};
