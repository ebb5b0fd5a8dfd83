/* Starting a guest, and preparing each program that it executes. */
#include "nodes/supervisor/guest/guest.h"

#include <asm/prctl.h>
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
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHARED_FILE 3   /* The only real descriptor that a guest keeps. */
#define LISTENER_FILE 0 /* The lowest free descriptor, when the filter is installed. */
#define PATH_BYTES 40

#ifndef SECCOMP_IOCTL_NOTIF_SET_FLAGS /* Linux 6.6 */
#define SECCOMP_IOCTL_NOTIF_SET_FLAGS SECCOMP_IOW(4, __u64)
#define SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP 1UL
#endif
#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV /* Linux 5.19 */
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

/* Until an old kernel or a container turns out to refuse notifications. */
static bool notifies = true;

/* syscall; mov %rax, %rdi; mov $39 (getpid), %eax; syscall. The filter lets the first call pass. */
static const uint8_t stub[] = {0x0f, 0x05, 0x48, 0x89, 0xc7, 0xb8, 39, 0, 0, 0, 0x0f, 0x05};

bool guest_shared_open(struct guest_shared *shared)
{
    *shared = (struct guest_shared){.file = memfd_create("fallacy", MFD_CLOEXEC)};
    if (shared->file < 0 || ftruncate(shared->file, GUEST_SHARED_BYTES) != 0 ||
        pwrite(shared->file, guest_vdso, guest_vdso_bytes, 0) < 0 ||
        pwrite(shared->file, stub, sizeof stub, GUEST_STUB_AT - GUEST_VDSO_AT) < 0) {
        return false;
    }
    void *page = mmap(NULL, sizeof *shared->page, PROT_READ | PROT_WRITE, MAP_SHARED, shared->file,
                      GUEST_PAGE_AT - GUEST_VDSO_AT);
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
        ALLOW_CALL(SYS_brk),
        ALLOW_CALL(SYS_sigaltstack),
        ALLOW_CALL(SYS_arch_prctl),
        TRACE_CALL(SYS_getpid), /* The stub's second call. */
        TRACE_CALL(SYS_execve),
        TRACE_CALL(SYS_exit_group),
        TRACE_CALL(SYS_rt_sigaction),
        TRACE_CALL(SYS_rt_sigprocmask),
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
    (void)dup2(shared, SHARED_FILE);
    (void)fcntl(SHARED_FILE, F_SETFD, 0);
    for (int file = 0; file < SHARED_FILE; file++) {
        (void)close(file);
    }
    if (syscall(SYS_close_range, SHARED_FILE + 1, ~0U, 0) != 0) {
        for (int file = SHARED_FILE + 1; file < 1024; file++) {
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
    REFUSED_PERSONALITY,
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
    /* The stack's limit decides where libraries are mapped. */
    (void)setrlimit(RLIMIT_STACK, &(struct rlimit){8 << 20, 8 << 20});
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, 64});
    if (guest_cures(CURE_ADDRESSES) && personality(ADDR_NO_RANDOMIZE) < 0) {
        _exit(REFUSED_PERSONALITY);
    }
    if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0) {
        _exit(REFUSED_PTRACE);
    }
    (void)kill(getpid(), SIGSTOP);
    (void)prctl(PR_SET_TSC, guest_cures(CURE_RDTSC) ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
    if (!install_filter()) {
        _exit(REFUSED_FILTER);
    }
    (void)execve(arguments[0], arguments, environment);
    _exit(REFUSED_FILTER);
}

/* ---- In the supervisor --------------------------------------------------------------------- */

static bool is_exec(int status)
{
    return status >> 8 == (SIGTRAP | PTRACE_EVENT_EXEC << 8);
}

/* The child stands at its execve, which will close its own copy. */
static int take_listener(pid_t child)
{
    const int process = (int)syscall(SYS_pidfd_open, child, 0);
    const int listener = (int)syscall(SYS_pidfd_getfd, process, LISTENER_FILE, 0);
    (void)close(process);
    (void)ioctl(listener, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
    return listener;
}

/* Fork, and follow the child until it has executed the shell. */
static enum refusal fork_shell(struct guest *guest, int shared, const char *command,
                               const char *const *environment)
{
    const char *const arguments[] = {"/bin/sh", "-c", command, NULL};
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
        if (is_exec(status)) {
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

static enum refusal start_shell(struct guest *guest, int shared, const char *command,
                                const char *const *environment)
{
    const enum refusal refusal = fork_shell(guest, shared, command, environment);
    if (refusal != REFUSED_NOTHING) {
        (void)close(guest->listener);
    }
    if (refusal != REFUSED_FILTER || !notifies) {
        return refusal;
    }
    notifies = false;
    return fork_shell(guest, shared, command, environment);
}

/* Some containers allow ptrace, but not the calls that copy a guest's memory. */
static bool reaches_memory(struct guest *guest)
{
    uint64_t word;
    (void)ptrace(PTRACE_GETREGS, guest->id, NULL, &guest->registers);
    return guest_read(guest, guest->registers.rsp, &word, sizeof word) &&
           guest_write(guest, guest->registers.rsp, &word, sizeof word);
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
        [REFUSED_PERSONALITY] = "this system does not allow turning off address randomisation; a "
                                "container needs --security-opt seccomp=unconfined",
        [REFUSED_FILTER] = "this system does not allow seccomp filters, or has no /bin/sh",
        [REFUSED_PROC] = "this system has no /proc",
    };
    static int refusal = -1;
    if (refusal < 0) {
        struct guest guest;
        refusal = (int)start_shell(&guest, STDERR_FILENO, "", (const char *const[]){NULL});
        if (refusal == REFUSED_NOTHING) {
            refusal = reaches_memory(&guest) ? REFUSED_NOTHING : REFUSED_MEMORY;
            guest_kill(&guest);
            (void)close(guest.listener);
        }
    }
    return reasons[refusal <= REFUSED_PROC ? refusal : REFUSED_PTRACE];
}

/* A new program has no stub yet, so its first instructions are replaced for a moment. */
static bool map_shared(struct guest *guest)
{
    /* xchg %eax, %ebx; syscall; jmp *%rbp. It is needed because execve has yet to set rax. */
    const uint64_t code = 0xe5ff050f93;
    struct user_regs_struct registers = guest->registers;
    const long original = ptrace(PTRACE_PEEKTEXT, guest->id, registers.rip, NULL);
    (void)ptrace(PTRACE_POKETEXT, guest->id, registers.rip, code);
    registers.rbx = SYS_mmap;
    registers.rbp = GUEST_STUB_AT + 2;
    registers.rdi = GUEST_VDSO_AT;
    registers.rsi = GUEST_SHARED_BYTES;
    registers.rdx = PROT_READ | PROT_EXEC;
    registers.r10 = MAP_SHARED | MAP_FIXED;
    registers.r8 = SHARED_FILE;
    registers.r9 = 0;
    (void)ptrace(PTRACE_SETREGS, guest->id, NULL, &registers);
    for (int stop = 0; stop < 2; stop++) { /* At mmap, and at the stub's second call. */
        if (guest_next_trap(guest) < 0) {
            return false;
        }
    }
    (void)ptrace(PTRACE_POKETEXT, guest->id, guest->registers.rip, original);
    const uint64_t size_bytes = GUEST_VDSO_AT + GUEST_SHARED_BYTES - GUEST_PAGE_AT;
    return guest_call(guest, SYS_mprotect,
                      (uint64_t[6]){GUEST_PAGE_AT, size_bytes, PROT_READ | PROT_WRITE}) == 0;
}

/* The kernel has left facts of the real machine on the stack, after the environment. */
static void rewrite_auxiliary_vector(const struct guest *guest, const uint8_t random[16])
{
    uint64_t at = guest->registers.rsp;
    uint64_t entry[2] = {0, 0};
    (void)guest_read(guest, at, entry, 8);
    for (at += 8 * (entry[0] + 2); guest_read(guest, at, entry, 8) && entry[0] != 0; at += 8) {
    }
    for (at += 8; guest_read(guest, at, entry, 16) && entry[0] != AT_NULL; at += 16) {
        if (entry[0] == AT_SYSINFO_EHDR && guest_cures(CURE_VDSO)) {
            (void)guest_write(guest, at + 8, &(uint64_t){GUEST_VDSO_AT}, 8);
        } else if (entry[0] >= AT_UID && entry[0] <= AT_EGID) {
            (void)guest_write(guest, at + 8, &(uint64_t){GUEST_USER}, 8);
        } else if (entry[0] == AT_RANDOM && guest_cures(CURE_AT_RANDOM)) {
            (void)guest_write(guest, entry[1], random, 16);
        } else if (entry[0] == AT_EXECFN) {
            char name[PATH_BYTES] = "";
            if (guest_read_text(guest, entry[1], name, sizeof name) == 0 &&
                strlen(name) == PATH_BYTES - 1) {
                (void)guest_write(guest, entry[1], (char[PATH_BYTES]){"/proc/self/exe"},
                                  PATH_BYTES);
            }
        }
    }
}

static bool prepare_program(struct guest *guest, const uint8_t random[16])
{
    (void)ptrace(PTRACE_GETREGS, guest->id, NULL, &guest->registers);
    if (!map_shared(guest)) {
        return false;
    }
    if (guest_cures(CURE_CPUID)) { /* Not every cpu can trap it. */
        (void)guest_call(guest, SYS_arch_prctl, (uint64_t[6]){ARCH_SET_CPUID, 0});
    }
    rewrite_auxiliary_vector(guest, random);
    guest_return(guest, 0);
    return true;
}

bool guest_launch(struct guest *guest, const struct guest_shared *shared, const char *command,
                  const char *const *environment, const uint8_t random[16])
{
    guest_unshare_traps();
    if (start_shell(guest, shared->file, command, environment) != REFUSED_NOTHING) {
        return false;
    }
    if (!prepare_program(guest, random)) {
        guest_kill(guest);
        (void)close(guest->listener);
        return false;
    }
    return true;
}

/* The path under which a guest finds a descriptor of the supervisor. It is padded with slashes,
 * because its length changes the addresses on a new program's stack. */
static uint64_t name_file(const struct guest_shared *shared, int file)
{
    char name[PATH_BYTES];
    const int length = snprintf(name, sizeof name, "proc/%d/fd/%d", (int)getpid(), file);
    memset(shared->page->path, '/', PATH_BYTES);
    memcpy(shared->page->path + PATH_BYTES - 1 - length, name, (size_t)length + 1);
    return GUEST_PAGE_AT + offsetof(struct guest_page, path);
}

long guest_exec(struct guest *guest, const struct guest_shared *shared, int file,
                uint64_t arguments, uint64_t environment, const uint8_t random[16])
{
    const int status = guest_begin_call(
        guest, SYS_execve, (uint64_t[6]){name_file(shared, file), arguments, environment});
    if (status < 0) {
        return -ESRCH;
    }
    if (!is_exec(status)) {
        return ptrace(PTRACE_PEEKUSER, guest->id, offsetof(struct user_regs_struct, rdi), NULL);
    }
    return prepare_program(guest, random) ? 0 : -ESRCH;
}

long guest_open(struct guest *guest, const struct guest_shared *shared, int file, int flags)
{
    return guest_call(guest, SYS_open, (uint64_t[6]){name_file(shared, file), (uint64_t)flags});
}
