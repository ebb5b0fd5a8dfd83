/* The files of /proc/ID, and of each thread in its folder `task`; see proc(5). */
#include "nodes/supervisor/proc/proc.h"

#include <sched.h>
#include <sys/sysmacros.h>

#define VIRTUAL_KIB (16 * RESIDENT_KIB)
#define PAGE_KIB 4
#define OOM_SCORE_MAX 1000

static const struct thread_settings *settings_of(const struct subject *s)
{
    static const struct thread_settings none;
    return s->thread ? &s->thread->traits.settings : &none;
}

static struct guest_layout layout_of(const struct subject *s)
{
    struct guest_layout layout;
    return s->thread && guest_layout(&s->thread->guest, &layout) ? layout
                                                                 : (struct guest_layout){0};
}

static const char *name_of(const struct subject *s)
{
    return s->thread ? s->thread->name : s->process->name;
}

static int id_of(const struct subject *s)
{
    return s->thread ? s->thread->id : s->process->id;
}

static int parent_of(const struct subject *s)
{
    return s->process->parent ? s->process->parent->id : 1;
}

static const char *state_of(const struct subject *s)
{
    const enum wait wait = s->thread ? s->thread->wait : WAIT_ENDED;
    return wait == WAIT_ENDED    ? "Z (zombie)"
           : s->process->stopped ? "T (stopped)"
           : wait == WAIT_NONE   ? "R (running)"
           : wait < WAIT_SYNC    ? "S (sleeping)"
                                 : "D (disk sleep)";
}

struct signal_sets {
    uint64_t pending, blocked, ignored, caught;
};

static struct signal_sets signals_of(const struct subject *s)
{
    struct signal_sets sets = {0};
    if (s->thread) {
        sets.pending = s->thread->pending.set;
        sets.blocked = guest_signal_mask(&s->thread->guest);
    }
    for (int number = 1; number <= SIGNALS; number++) {
        const uint64_t handler = s->process->actions[number - 1].handler;
        sets.ignored |= handler == (uintptr_t)SIG_IGN ? SIGNAL_BIT(number) : 0;
        sets.caught |= handler > (uintptr_t)SIG_IGN ? SIGNAL_BIT(number) : 0;
    }
    return sets;
}

static void print_user(FILE *out, const struct credentials *user, uint32_t descriptors)
{
    say(out, "Uid:\t%u\t%u\t%u\t%u\n", user->real_id, user->id, user->saved_id, user->id);
    say(out, "Gid:\t%u\t%u\t%u\t%u\n", user->real_group, user->group, user->saved_group,
        user->group);
    say(out, "FDSize:\t%u\nGroups:\t", descriptors);
    for (uint32_t i = 0; i < user->group_count; i++) {
        say(out, "%s%u", i ? " " : "", user->groups[i]);
    }
    say(out, " \n");
}

static void print_status(FILE *out, const struct subject *s)
{
    static const struct {
        const char *name;
        int kib;
    } sizes[] = {{"VmPeak", VIRTUAL_KIB},
                 {"VmSize", VIRTUAL_KIB},
                 {"VmLck"},
                 {"VmPin"},
                 {"VmHWM", RESIDENT_KIB},
                 {"VmRSS", RESIDENT_KIB},
                 {"RssAnon", RESIDENT_KIB},
                 {"RssFile"},
                 {"RssShmem"},
                 {"VmData", RESIDENT_KIB},
                 {"VmStk"},
                 {"VmExe"},
                 {"VmLib"},
                 {"VmPTE"},
                 {"VmSwap"}};
    const struct process *p = s->process;
    const struct thread_settings *own = settings_of(s);
    const struct capabilities *can = &own->capabilities;
    const struct signal_sets sets = signals_of(s);
    say(out, "Name:\t%s\nUmask:\t%04o\nState:\t%s\n", name_of(s), p->umask, state_of(s));
    say(out, "Tgid:\t%d\nNgid:\t0\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n", p->id, id_of(s),
        parent_of(s));
    print_user(out, s->thread ? &own->user : &p->user, p->descriptor_count);
    say(out, "NStgid:\t%d\nNSpid:\t%d\nNSpgid:\t%d\nNSsid:\t%d\n", p->id, id_of(s), p->group,
        p->session);
    for (size_t i = 0; s->thread && i < sizeof sizes / sizeof *sizes; i++) {
        say(out, "%s:\t%8d kB\n", sizes[i].name, sizes[i].kib);
    }
    say(out, "THP_enabled:\t%d\nThreads:\t%u\nSigQ:\t%u/%lu\n", !p->options.no_huge_pages,
        p->thread_count, p->pending.count, p->limits[RLIMIT_SIGPENDING].rlim_cur);
    say(out,
        "SigPnd:\t%016lx\nShdPnd:\t%016lx\nSigBlk:\t%016lx\nSigIgn:\t%016lx\nSigCgt:\t%016lx\n",
        sets.pending, p->pending.set, sets.blocked, sets.ignored, sets.caught);
    say(out,
        "CapInh:\t%016lx\nCapPrm:\t%016lx\nCapEff:\t%016lx\nCapBnd:\t%016lx\nCapAmb:\t%016lx\n",
        can->inheritable, can->permitted, can->effective, can->bounding, can->ambient);
    say(out, "NoNewPrivs:\t%d\nSeccomp:\t0\nCpus_allowed:\t", own->no_new_privileges);
    proc_print_cpu_mask(out, s->machine, own->cpus);
    say(out, "Cpus_allowed_list:\t");
    proc_print_cpu_list(out, own->cpus);
    say(out, "Mems_allowed:\t00000001\nMems_allowed_list:\t0\nvoluntary_ctxt_switches:"
             "\t0\nnonvoluntary_ctxt_switches:\t0\n");
}

static uint64_t cpu_ns_of(const struct subject *s)
{
    return s->names_thread && s->thread ? s->thread->cpu_ns : s->process->cpu_ns;
}

static void print_stat(FILE *out, const struct subject *s)
{
    const struct process *p = s->process;
    const struct thread_settings *own = settings_of(s);
    const struct signal_sets sets = signals_of(s);
    const struct guest_layout at = layout_of(s);
    int foreground;
    const uint32_t terminal = terminal_device(s->machine, p->session, &foreground);
    say(out, "%d (%s) %c %d %d %d %u %d 0 0 0 0 0 ", id_of(s), name_of(s), *state_of(s),
        parent_of(s), p->group, p->session, terminal, foreground);
    say(out, "%lu 0 %lu 0 %d %d %u 0 %lu ", cpu_ns_of(s) / TICK_OF_USERS_NS,
        p->children_cpu_ns / TICK_OF_USERS_NS,
        own->priority ? -1 - own->priority : NZERO + own->nice, own->nice, p->thread_count,
        p->started_ns / TICK_OF_USERS_NS);
    say(out, "%d %d %lu 0 0 %lu 0 0 ", VIRTUAL_KIB << 10, RESIDENT_KIB / PAGE_KIB,
        p->limits[RLIMIT_RSS].rlim_cur, at.stack_pointer);
    say(out, "%lu %lu %lu %lu 0 0 0 ", sets.pending & INT_MAX, sets.blocked & INT_MAX,
        sets.ignored & INT_MAX, sets.caught & INT_MAX);
    say(out, "%d 0 %d %d 0 0 0 0 0 ", p->exit_signal, own->priority,
        own->policy & ~SCHED_RESET_ON_FORK);
    say(out, "%lu %lu %lu %lu %lu %d\n", at.heap_begin, at.arguments_begin, at.environment_begin,
        at.environment_begin, at.environment_end, p->status);
}

static void print_statm(FILE *out, const struct subject *s)
{
    say(out, "%d %d 0 0 0 %d 0\n", VIRTUAL_KIB / PAGE_KIB, RESIDENT_KIB / PAGE_KIB,
        RESIDENT_KIB / PAGE_KIB);
}

static void print_rollup(FILE *out, const struct subject *s)
{
    say(out,
        "00400000-%lx ---p 00000000 00:00 0 [rollup]\nRss: %d kB\nPss: %d kB\nPrivate_Dirty: %d "
        "kB\nSwap: 0 kB\n",
        GUEST_HIDDEN_AT, RESIDENT_KIB, RESIDENT_KIB, RESIDENT_KIB);
}

static void print_schedstat(FILE *out, const struct subject *s)
{
    say(out, "%lu 0 0\n", cpu_ns_of(s));
}

static void print_memory(FILE *out, const struct subject *s, uint64_t begin, uint64_t end,
                         bool is_text)
{
    char *bytes = (char *)s->machine->buffer;
    const size_t size_bytes = sim_min(end - begin, TRANSFER_BYTES);
    if (size_bytes && get(s->thread, begin, bytes, size_bytes)) {
        (void)fwrite(bytes, 1, is_text ? strnlen(bytes, size_bytes - 1) + 1 : size_bytes, out);
    }
}

/* A title that a program gives itself may reach into its environment. */
static void print_cmdline(FILE *out, const struct subject *s)
{
    const struct guest_layout at = layout_of(s);
    char last;
    const bool has_title = s->thread && get(s->thread, at.environment_begin - 1, &last, 1) && last;
    print_memory(out, s, at.arguments_begin, has_title ? at.environment_end : at.environment_begin,
                 has_title);
}

static void print_environ(FILE *out, const struct subject *s)
{
    print_memory(out, s, layout_of(s).environment_begin, layout_of(s).environment_end, false);
}

static void print_auxv(FILE *out, const struct subject *s)
{
    print_memory(out, s, layout_of(s).vector_begin, layout_of(s).vector_end, false);
}

static void print_limit(FILE *out, rlim_t limit)
{
    if (limit == RLIM_INFINITY) {
        say(out, "%-21s", "unlimited");
    } else {
        say(out, "%-21lu", limit);
    }
}

static void print_limits(FILE *out, const struct subject *s)
{
    static const char *const names[RLIM_NLIMITS][2] = {
        {"cpu time", "seconds"},    {"file size", "bytes"},      {"data size", "bytes"},
        {"stack size", "bytes"},    {"core file size", "bytes"}, {"resident set", "bytes"},
        {"processes", "processes"}, {"open files", "files"},     {"locked memory", "bytes"},
        {"address space", "bytes"}, {"file locks", "locks"},     {"pending signals", "signals"},
        {"msgqueue size", "bytes"}, {"nice priority", ""},       {"realtime priority", ""},
        {"realtime timeout", "us"}};
    say(out, "%-26s%-21s%-21s%-10s\n", "Limit", "Soft Limit", "Hard Limit", "Units");
    for (int i = 0; i < RLIM_NLIMITS; i++) {
        say(out, "Max %-22s", names[i][0]);
        print_limit(out, s->process->limits[i].rlim_cur);
        print_limit(out, s->process->limits[i].rlim_max);
        say(out, *names[i][1] ? "%-10s\n" : "%s\n", names[i][1]);
    }
}

static void print_children(FILE *out, const struct subject *s)
{
    for (const struct process *each = s->machine->processes; each; each = each->next) {
        if (each->parent == s->process && each->parent_thread_id == id_of(s)) {
            say(out, "%d ", each->id);
        }
    }
}

static void print_mounts(FILE *out, const struct subject *s)
{
    for (const struct disk_mount *each = disk_mounts; each < disk_mounts + DISK_MOUNTS; each++) {
        say(out, "%s %s %s rw,relatime 0 0\n", each->source, each->path, each->type);
    }
}

static void print_mountinfo(FILE *out, const struct subject *s)
{
    for (int i = 0; i < DISK_MOUNTS; i++) {
        const struct disk_mount *each = &disk_mounts[i];
        say(out, "%d %d %u:%u / %s rw,relatime - %s %s rw\n", i + 1,
            (i == MOUNT_SHM ? MOUNT_DEV : MOUNT_ROOT) + 1, major(each->device), minor(each->device),
            each->path, each->type, each->source);
    }
}

/* ---- Files that can be written --------------------------------------------------------------- */

static void print_comm(FILE *out, const struct subject *s)
{
    say(out, "%s\n", name_of(s));
}

static long write_comm(const struct subject *s, const char *text)
{
    if (s->process != s->caller->process) {
        return -EINVAL;
    }
    (void)snprintf(s->thread->name, sizeof s->thread->name, "%s", text);
    return 0;
}

static long store_number(const char *text, long size_max, int *number)
{
    char *end;
    const long value = strtol(text, &end, 0);
    if (end == text || value > size_max || value < -size_max) {
        return -EINVAL;
    }
    *number = (int)value;
    return 0;
}

static void print_oom_score(FILE *out, const struct subject *s)
{
    say(out, "%d\n", s->process->options.oom_score);
}

static long write_oom_score(const struct subject *s, const char *text)
{
    return *text == '-' && s->caller->process->user.id != 0
               ? -EACCES
               : store_number(text, OOM_SCORE_MAX, &s->process->options.oom_score);
}

static void print_core_filter(FILE *out, const struct subject *s)
{
    say(out, "%08x\n", (unsigned)s->process->options.core_filter);
}

static long write_core_filter(const struct subject *s, const char *text)
{
    return store_number(text, INT_MAX, &s->process->options.core_filter);
}

/* ---- Links --------------------------------------------------------------------------------- */

void proc_print_path(FILE *out, const struct inode *inode)
{
    char path[PATH_MAX];
    disk_path(inode, path);
    say(out, "%s%s", path, inode->names ? "" : " (deleted)");
}

static struct inode *to_executable(const struct subject *s)
{
    return s->process->executable;
}

static struct inode *to_folder(const struct subject *s)
{
    return s->process->folder;
}

static struct inode *to_root(const struct subject *s)
{
    return s->process->root ? s->process->root : s->machine->disk->root;
}

static struct inode *to_file(const struct subject *s)
{
    const struct file *file = descriptor_file(s->process, s->number);
    struct inode *nameless = s->machine->tasks.nameless;
    nameless->mode = file->type->mode | 0666;
    nameless->number = file->number;
    nameless->key = (uint64_t)s->process->id * DESCRIPTORS_MAX + (uint64_t)s->number;
    return file->inode ? file->inode : nameless;
}

static void print_target(FILE *out, const struct subject *s)
{
    const struct inode *inode = s->row->jump(s);
    if (inode == s->machine->tasks.nameless) {
        say(out, "%s:[%lu]",
            S_ISFIFO(inode->mode)   ? "pipe"
            : S_ISSOCK(inode->mode) ? "socket"
                                    : "anon_inode",
            inode->number);
    } else {
        proc_print_path(out, inode);
    }
}

static void print_fdinfo(FILE *out, const struct subject *s)
{
    const struct descriptor *own = &s->process->descriptors[s->number];
    say(out, "pos:\t%lu\nflags:\t0%o\nmnt_id:\t1\n", own->file->offset,
        (unsigned)(own->file->flags | (own->closes_on_exec ? O_CLOEXEC : 0)));
    if (pidfd_id(own->file)) {
        say(out, "Pid:\t%d\n", pidfd_id(own->file));
    }
}

const struct proc_row proc_process_rows[] = {
    {"/proc/N/status", .print = print_status},
    {"/proc/N/stat", .print = print_stat},
    {"/proc/N/statm", .print = print_statm},
    {"/proc/N/schedstat", .print = print_schedstat},
    {"/proc/N/cmdline", .print = print_cmdline},
    {"/proc/N/environ", .print = print_environ},
    {"/proc/N/auxv", .print = print_auxv},
    {"/proc/N/limits", .print = print_limits},
    {"/proc/N/children", .print = print_children},
    {"/proc/N/mounts", .print = print_mounts},
    {"/proc/N/mountinfo", .print = print_mountinfo},
    {"/proc/N/maps", .print = proc_print_maps},
    {"/proc/N/smaps", .print = proc_print_maps},
    {"/proc/N/smaps_rollup", .print = print_rollup},
    {"/proc/N/comm", .print = print_comm, .write = write_comm},
    {"/proc/N/oom_score_adj", .print = print_oom_score, .write = write_oom_score},
    {"/proc/N/coredump_filter", .print = print_core_filter, .write = write_core_filter},
    {"/proc/N/exe", .print = print_target, .is_link = true, .jump = to_executable},
    {"/proc/N/cwd", .print = print_target, .is_link = true, .jump = to_folder},
    {"/proc/N/root", .print = print_target, .is_link = true, .jump = to_root},
    {"/proc/N/fd/N", .print = print_target, .is_link = true, .jump = to_file},
    {"/proc/N/fdinfo/N", .print = print_fdinfo},
    {"/proc/N/task/N"},
    {"/proc/N/net", "/proc/net", .is_link = true},
    {"/proc/N/cgroup", "0::/"},
    {"/proc/N/oom_score", "0"},
    {"/proc/N/wchan", "0"},
    {"/proc/N/io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: "
                   "0\ncancelled_write_bytes: 0"},
    {NULL},
};
