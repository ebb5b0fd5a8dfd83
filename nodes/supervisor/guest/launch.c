/* Starting a guest: its filter, and the blank program into which load.c maps the real one. */
#include "nodes/supervisor/guest/guest.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define CODE_BYTES (GUEST_PAGE_AT - GUEST_HIDDEN_AT)
#define LISTENER_FILE 0 /* The lowest free descriptor, when the filter is installed. */

#ifndef SECCOMP_IOCTL_NOTIF_SET_FLAGS /* Linux 6.6 */
#define SECCOMP_IOCTL_NOTIF_SET_FLAGS SECCOMP_IOW(4, __u64)
#define SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP 1UL
#endif
#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV /* Linux 5.19 */
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif
#ifndef MFD_EXEC /* Linux 6.3 */
#define MFD_EXEC 0x10U
#endif

/* Until an old kernel or a container turns out to refuse notifications. */
static bool notifies = true;

/* syscall; mov %rax, %rdi; mov $39 (getpid), %eax; syscall. The filter lets the first call pass. */
static const uint8_t stub[] = {0x0f, 0x05, 0x48, 0x89, 0xc7, 0xb8, 39, 0, 0, 0, 0x0f, 0x05};

/* The shared file is also a program, which begins at the stub's second call. */
static const struct {
    Elf64_Ehdr header;
    Elf64_Phdr segments[2];
} blank = {{.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
            .e_type = ET_EXEC,
            .e_machine = EM_X86_64,
            .e_version = EV_CURRENT,
            .e_entry = GUEST_STUB_AT + 2,
            .e_phoff = sizeof(Elf64_Ehdr),
            .e_ehsize = sizeof(Elf64_Ehdr),
            .e_phentsize = sizeof(Elf64_Phdr),
            .e_phnum = 2},
           {{PT_LOAD, PF_R | PF_X, .p_vaddr = GUEST_HIDDEN_AT, .p_filesz = CODE_BYTES,
             .p_memsz = CODE_BYTES, .p_align = PAGE_SIZE},
            {PT_GNU_STACK, PF_R | PF_W}}};

bool guest_shared_open(struct guest_shared *shared)
{
    const int file = memfd_create("fallacy", MFD_CLOEXEC | MFD_EXEC);
    *shared =
        (struct guest_shared){.file = file >= 0 ? file : memfd_create("fallacy", MFD_CLOEXEC)};
    if (shared->file < 0 || ftruncate(shared->file, CODE_BYTES + GUEST_PAGE_BYTES) != 0 ||
        pwrite(shared->file, &blank, sizeof blank, 0) < 0 ||
        pwrite(shared->file, stub, sizeof stub, GUEST_STUB_AT - GUEST_HIDDEN_AT) < 0 ||
        pwrite(shared->file, guest_vdso, guest_vdso_bytes, GUEST_VDSO_AT - GUEST_HIDDEN_AT) < 0) {
        return false;
    }
    void *page = mmap(NULL, sizeof *shared->page, PROT_READ | PROT_WRITE, MAP_SHARED, shared->file,
                      CODE_BYTES);
    shared->page = page == MAP_FAILED ? NULL : page;
    return shared->page != NULL;
}

void guest_shared_close(struct guest_shared *shared)
{
    if (shared->page) {
        (void)munmap(shared->page, sizeof *shared->page);
    }
    if (shared->file >= 0) {
        (void)close(shared->file);
    }
}

/* ---- In the child -------------------------------------------------------------------------- */

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define LOAD_HIGH(field)                                                                           \
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + 4)
#define UNLESS_EQUAL_SKIP(value, count) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, count)
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define ALLOW_CALL(number) UNLESS_EQUAL_SKIP(number, 1), ALLOW
#define TRACE BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE)
#define TRACE_CALL(number) UNLESS_EQUAL_SKIP(number, 1), TRACE
/* A container's own filter answers the calls that it forbids, unless ours traps them: only a trap
 * takes precedence. They are those of Docker's default profile, for a process without capabilities.
 */
#define TRAP BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP)
#define TRAP_CALL(number) UNLESS_EQUAL_SKIP(number, 1), TRAP
#define TRAP_CALLS(first, last)                                                                    \
    BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, first, 0, 2),                                              \
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, last, 1, 0), TRAP

static bool install_filter(void)
{
    const struct sock_filter rules[] = {
        LOAD(arch),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
        LOAD_HIGH(instruction_pointer),
        UNLESS_EQUAL_SKIP(GUEST_STUB_AT >> 32, 3),
        LOAD(instruction_pointer),
        UNLESS_EQUAL_SKIP((uint32_t)(GUEST_STUB_AT + 2), 1),
        ALLOW,
        LOAD(nr),
        ALLOW_CALL(SYS_rt_sigreturn),
        ALLOW_CALL(SYS_madvise),
        ALLOW_CALL(SYS_mprotect),
        ALLOW_CALL(SYS_munmap),
        ALLOW_CALL(SYS_mremap),
        ALLOW_CALL(SYS_sigaltstack),
        ALLOW_CALL(SYS_arch_prctl),
        TRACE_CALL(SYS_getpid), /* The stub's second call. */
        TRACE_CALL(SYS_brk),
        TRACE_CALL(SYS_execve),
        TRACE_CALL(SYS_execveat),
        TRACE_CALL(SYS_exit_group),
        TRACE_CALL(SYS_rt_sigaction),
        TRACE_CALL(SYS_rt_sigprocmask),
        TRAP_CALL(SYS_syslog),
        TRAP_CALLS(SYS_uselib, SYS_ustat),
        TRAP_CALL(SYS_sysfs),
        TRAP_CALL(SYS_vhangup),
        TRAP_CALLS(SYS_pivot_root, SYS__sysctl),
        TRAP_CALL(SYS_chroot),
        TRAP_CALLS(SYS_acct, SYS_security),
        TRAP_CALL(SYS_lookup_dcookie),
        TRAP_CALL(SYS_clock_settime),
        TRAP_CALLS(SYS_vserver, SYS_get_mempolicy),
        TRAP_CALL(SYS_kexec_load),
        TRAP_CALLS(SYS_add_key, SYS_keyctl),
        TRAP_CALL(SYS_migrate_pages),
        TRAP_CALL(SYS_unshare),
        TRAP_CALL(SYS_move_pages),
        TRAP_CALL(SYS_perf_event_open),
        TRAP_CALL(SYS_fanotify_init),
        TRAP_CALL(SYS_open_by_handle_at),
        TRAP_CALL(SYS_setns),
        TRAP_CALLS(SYS_kcmp, SYS_finit_module),
        TRAP_CALLS(SYS_kexec_file_load, SYS_bpf),
        TRAP_CALL(SYS_userfaultfd),
        TRAP_CALLS(SYS_io_uring_setup, SYS_fspick),
        TRAP_CALL(SYS_clone3),
        TRAP_CALL(SYS_pidfd_getfd),
        TRAP_CALL(SYS_process_madvise),
        TRAP_CALLS(SYS_mount_setattr, UINT32_MAX), /* Older profiles lack the newest calls. */
        UNLESS_EQUAL_SKIP(SYS_mmap, 4),
        LOAD(args[3]),
        BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, MAP_ANONYMOUS, 0, 1),
        ALLOW,
        TRACE,
        BPF_STMT(BPF_RET | BPF_K, notifies ? SECCOMP_RET_USER_NOTIF : SECCOMP_RET_TRACE),
    };
    const unsigned long listens =
        SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    const struct sock_fprog filter = {sizeof rules / sizeof *rules, (struct sock_filter *)rules};
    /* SPEC_ALLOW: else some kernels turn on a slow defence against Spectre. */
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                   SECCOMP_FILTER_FLAG_SPEC_ALLOW | (notifies ? listens : 0), &filter) >= 0;
}

static void close_all_but_shared(int shared)
{
    (void)dup2(shared, GUEST_SHARED_FILE);
    (void)fcntl(GUEST_SHARED_FILE, F_SETFD, 0);
    for (int file = 0; file < GUEST_SHARED_FILE; file++) {
        (void)close(file);
    }
    if (syscall(SYS_close_range, GUEST_SHARED_FILE + 1, ~0U, 0) != 0) {
        for (int file = GUEST_SHARED_FILE + 1; file < 1024; file++) {
            (void)close(file);
        }
    }
}

static void reset_signals(void)
{
    const uint64_t none[4] = {0};
    for (int number = 1; number <= 64; number++) {
        (void)syscall(SYS_rt_sigaction, number, none, NULL, 8);
    }
    (void)syscall(SYS_rt_sigprocmask, SIG_SETMASK, none, NULL, 8);
}

enum refusal {
    REFUSED_NOTHING,
    REFUSED_PTRACE,
    REFUSED_ADDRESSES,
    REFUSED_BLANK,
    REFUSED_FILTER,
    REFUSED_FORK,
    REFUSED_MEMORY,
    REFUSED_PROC
};

static _Noreturn void become_guest(pid_t supervisor, int shared, char *const *arguments,
                                   char *const *environment)
{
    (void)setpgid(0, 0); /* Ctrl-C is for the simulator. */
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != supervisor) {
        _exit(REFUSED_PTRACE);
    }
    if (access("/proc/self/fd", R_OK) != 0) {
        _exit(REFUSED_PROC);
    }
    close_all_but_shared(shared);
    reset_signals();
    /* The stack's limit decides how many arguments a program may get. */
    (void)setrlimit(RLIMIT_STACK, &(struct rlimit){8 << 20, 8 << 20});
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, 64});
    if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0) {
        _exit(REFUSED_PTRACE);
    }
    (void)kill(getpid(), SIGSTOP);
    (void)prctl(PR_SET_TSC, guest_cures(CURE_RDTSC) ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
    if (!install_filter()) {
        _exit(REFUSED_FILTER);
    }
    (void)syscall(SYS_execveat, GUEST_SHARED_FILE, "", arguments, environment, AT_EMPTY_PATH);
    _exit(REFUSED_BLANK);
}

/* ---- In the supervisor --------------------------------------------------------------------- */

/* The child stands at its execve, which will close its own copy. */
static int take_listener(pid_t child)
{
    const int process = (int)syscall(SYS_pidfd_open, child, 0);
    const int listener = (int)syscall(SYS_pidfd_getfd, process, LISTENER_FILE, 0);
    (void)close(process);
    (void)ioctl(listener, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
    return listener;
}

/* Fork, and follow the child until it has executed the blank program. */
static enum refusal fork_guest(struct guest *guest, int shared, const char *const *arguments,
                               const char *const *environment)
{
    const pid_t supervisor = getpid();
    const pid_t child = fork();
    if (child == 0) {
        become_guest(supervisor, shared, (char *const *)arguments, (char *const *)environment);
    }
    *guest = (struct guest){.id = child, .process = child, .cpu = -1, .listener = -1};
    for (int status = 0; child > 0;) {
        if (waitpid(child, &status, __WALL) < 0) {
            if (errno == EINTR) {
                continue;
            }
            break;
        }
        if (!WIFSTOPPED(status)) {
            return WIFEXITED(status) ? (enum refusal)WEXITSTATUS(status) : REFUSED_PTRACE;
        }
        if (status >> 16 == PTRACE_EVENT_EXEC) {
            return REFUSED_NOTHING;
        }
        if (notifies && guest->listener < 0 && status >> 16 == PTRACE_EVENT_SECCOMP) {
            guest->listener = take_listener(child);
            if (guest->listener < 0) {
                guest_kill(guest);
                return REFUSED_FILTER;
            }
        }
        (void)ptrace(PTRACE_SETOPTIONS, child, NULL,
                     PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC |
                         PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK);
        (void)ptrace(PTRACE_CONT, child, NULL, NULL);
    }
    return child < 0 ? REFUSED_FORK : REFUSED_PTRACE;
}

static enum refusal start_guest(struct guest *guest, int shared, const char *const *arguments,
                                const char *const *environment)
{
    const enum refusal refusal = fork_guest(guest, shared, arguments, environment);
    if (refusal != REFUSED_NOTHING) {
        (void)close(guest->listener);
    }
    if (refusal != REFUSED_FILTER || !notifies) {
        return refusal;
    }
    notifies = false;
    return fork_guest(guest, shared, arguments, environment);
}

/* Some containers allow ptrace, but not the calls that copy a guest's memory. */
static bool reaches_memory(struct guest *guest)
{
    uint64_t word;
    (void)ptrace(PTRACE_GETREGS, guest->id, NULL, &guest->registers);
    return guest_read(guest, guest->registers.rsp, &word, sizeof word) &&
           guest_write(guest, guest->registers.rsp, &word, sizeof word);
}

static enum refusal launch(struct guest *guest, const struct guest_shared *shared,
                           const char *const *arguments, const char *const *environment)
{
    guest_unshare_traps();
    enum refusal refusal = start_guest(guest, shared->file, arguments, environment);
    if (refusal != REFUSED_NOTHING) {
        return refusal;
    }
    refusal = !reaches_memory(guest)        ? REFUSED_MEMORY
              : !guest_arrange_space(guest) ? REFUSED_ADDRESSES
                                            : REFUSED_NOTHING;
    if (refusal != REFUSED_NOTHING) {
        guest_kill(guest);
        (void)close(guest->listener);
    }
    return refusal;
}

const char *guest_unavailable(void)
{
    static const char *const reasons[] = {
        [REFUSED_PTRACE] = "this system does not allow ptrace; a container needs "
                           "--cap-add=SYS_PTRACE, and kernel.yama.ptrace_scope must be 0 or 1. "
                           "Fallacy must not run under strace -f",
        [REFUSED_FORK] = "this system refused to create another process; see `ulimit -u`",
        [REFUSED_MEMORY] = "this system does not allow process_vm_readv and process_vm_writev; a "
                           "container needs --cap-add=SYS_PTRACE",
        [REFUSED_ADDRESSES] = "this system does not let a process reserve its addresses; "
                              "`ulimit -v` must be unlimited, and vm.legacy_va_layout 0",
        [REFUSED_BLANK] =
            "this system does not allow programs in memory files; see vm.memfd_noexec",
        [REFUSED_FILTER] = "this system does not allow seccomp filters",
        [REFUSED_PROC] = "this system has no /proc",
    };
    static int refusal = -1;
    if (refusal < 0) {
        struct guest guest;
        struct guest_shared shared;
        refusal = guest_shared_open(&shared)
                      ? (int)launch(&guest, &shared, (const char *const[]){"fallacy", NULL},
                                    (const char *const[]){NULL})
                      : REFUSED_BLANK;
        if (refusal == REFUSED_NOTHING) {
            guest_kill(&guest);
            (void)close(guest.listener);
        }
        guest_shared_close(&shared);
    }
    return reasons[refusal <= REFUSED_PROC ? refusal : REFUSED_PTRACE];
}

bool guest_launch(struct guest *guest, const struct guest_shared *shared,
                  const char *const *arguments, const char *const *environment)
{
    return launch(guest, shared, arguments, environment) == REFUSED_NOTHING;
}

long guest_open(struct guest *guest, const struct guest_shared *shared, int file, int flags)
{
    (void)snprintf(shared->page->path, sizeof shared->page->path, "/proc/%d/fd/%d", (int)getpid(),
                   file);
    return guest_call(
        guest, SYS_open,
        (uint64_t[6]){GUEST_PAGE_AT + offsetof(struct guest_page, path), (uint64_t)flags});
}
