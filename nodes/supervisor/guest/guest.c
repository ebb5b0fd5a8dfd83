/* Resuming, stopping and inspecting one thread. */
#include "nodes/supervisor/guest/guest.h"

#include <errno.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#define NO_CALL ((unsigned long long)-1) /* As orig_rax: the kernel skips the call. */
#define NOTIFIED (-3)
#define TICKED (-2)
#define GONE (-1)

static bool is_event(int status, int event)
{
    return status >> 8 == (SIGTRAP | event << 8);
}

/* The wait status of its next stop, GONE or TICKED. A first thread that was killed is not reported
 * while others remain, so a tick looks whether it still has memory. */
static int next_status(const struct guest *guest)
{
    int status;
    if (waitpid(guest->id, &status, __WALL) >= 0) {
        return WIFSTOPPED(status) ? status : GONE;
    }
    return errno == EINTR && guest_memory_bytes(guest) > 0 ? TICKED : GONE;
}

static int next_stop(const struct guest *guest)
{
    int status;
    while ((status = next_status(guest)) == TICKED) {
    }
    return status;
}

static void load_registers(struct guest *guest)
{
    (void)ptrace(PTRACE_GETREGS, guest->id, NULL, &guest->registers);
    guest->changed = false;
}

/* The kernel refuses to wait for a notification unless this is all zeros. So a signal handler can
 * end a wait that has not quite begun, which saves a poll() for each call. */
static struct seccomp_notif inbox;

void guest_end_wait(void)
{
    *(volatile __u32 *)&inbox.flags = 1;
}

static bool receive_notification(struct guest *guest)
{
    const bool received = ioctl(guest->listener, SECCOMP_IOCTL_NOTIF_RECV, &inbox) == 0;
    const struct seccomp_notif call = inbox;
    inbox = (struct seccomp_notif){0};
    if (!received) {
        return false;
    }
    const __u64 *a = call.data.args;
    guest->registers = (struct user_regs_struct){.orig_rax = (unsigned)call.data.nr,
                                                 .rdi = a[0],
                                                 .rsi = a[1],
                                                 .rdx = a[2],
                                                 .r10 = a[3],
                                                 .r8 = a[4],
                                                 .r9 = a[5]};
    guest->notification = call.id;
    guest->notified = true;
    return true;
}

static void answer_notification(struct guest *guest)
{
    struct seccomp_notif_resp answer = {.id = guest->notification,
                                        .val = (__s64)guest->registers.rax};
    while (ioctl(guest->listener, SECCOMP_IOCTL_NOTIF_SEND, &answer) != 0 && errno == EINTR) {
    }
    guest->notified = false;
    guest->changed = false;
}

/* As next_status(), or NOTIFIED. */
static int next_status_or_call(struct guest *guest)
{
    const uint64_t beats = guest_beats();
    while (guest->listener >= 0) {
        if (receive_notification(guest)) {
            return NOTIFIED;
        }
        int status = 0;
        if (waitpid(guest->id, &status, __WALL | WNOHANG) != 0) {
            return WIFSTOPPED(status) ? status : GONE;
        }
        if (guest_beats() != beats) {
            return guest_memory_bytes(guest) > 0 ? TICKED : GONE;
        }
    }
    return next_status(guest);
}

/* The signal stops the guest as it leaves the call, before its next instruction. */
void guest_hold(struct guest *guest)
{
    if (guest->notified) {
        const long result = (long)guest->registers.rax;
        (void)syscall(SYS_tgkill, guest->process, guest->id, SIGSTOP);
        answer_notification(guest);
        (void)next_stop(guest);
        load_registers(guest);
        guest_return(guest, result);
    }
}

void guest_resume(struct guest *guest, int signal)
{
    guest->interrupted = false;
    if (guest->cpu != guest_core()) {
        guest->cpu = guest_core();
        cpu_set_t core;
        CPU_ZERO(&core);
        CPU_SET(guest->cpu, &core);
        (void)sched_setaffinity(guest->id, sizeof core, &core);
    }
    if (guest->notified && !guest->steps) {
        answer_notification(guest);
        return;
    }
    guest_hold(guest);
    if (guest->changed) {
        (void)ptrace(PTRACE_SETREGS, guest->id, NULL, &guest->registers);
        guest->changed = false;
    }
    (void)ptrace(guest->steps ? PTRACE_SINGLESTEP : PTRACE_CONT, guest->id, NULL,
                 (void *)(intptr_t)signal);
}

enum guest_stop guest_wait(struct guest *guest, siginfo_t *signal)
{
    for (;;) {
        const int status = next_status_or_call(guest);
        if (status < 0) {
            return status == NOTIFIED ? GUEST_AT_CALL : status == TICKED ? GUEST_TICK : GUEST_GONE;
        }
        if (is_event(status, PTRACE_EVENT_SECCOMP)) {
            load_registers(guest);
            if (guest->registers.orig_rax != SYS_brk) {
                return GUEST_AT_CALL;
            }
            guest_return(guest, guest_brk(guest, guest->registers.rdi));
        } else if (ptrace(PTRACE_GETSIGINFO, guest->id, NULL, signal) == 0 && signal->si_code > 0) {
            load_registers(guest);
            return signal->si_signo == SIGSYS ? GUEST_AT_CALL : GUEST_FAULTED;
        } else if (guest->interrupted) {
            load_registers(guest);
            if ((long)guest->registers.orig_rax < 0) { /* It is not within a call. */
                return GUEST_INTERRUPTED;
            }
        }
        guest_resume(guest, 0); /* This drops a signal from outside of the simulation. */
    }
}

void guest_interrupt(struct guest *guest)
{
    guest->interrupted = true;
    (void)syscall(SYS_tgkill, guest->process, guest->id, SIGSTOP);
}

bool guest_step(struct guest *guest)
{
    guest->steps = true;
    guest_resume(guest, 0);
    guest->steps = false;
    const int status = next_stop(guest);
    load_registers(guest);
    return status != GONE && WSTOPSIG(status) == SIGTRAP;
}

void guest_return(struct guest *guest, long result)
{
    guest->registers.orig_rax = NO_CALL;
    guest->registers.rax = (unsigned long long)result;
    guest->changed = true;
}

/* ---- Calls of the supervisor's own --------------------------------------------------------- */

int guest_next_trap(struct guest *guest)
{
    for (;;) {
        (void)ptrace(PTRACE_CONT, guest->id, NULL, NULL);
        const int status = next_stop(guest);
        if (status == GONE || status >> 16 != 0) {
            return status;
        }
        if (WSTOPSIG(status) == SIGSEGV || WSTOPSIG(status) == SIGBUS) {
            return GONE; /* It has unmapped the stub, or a failed execve has left it nothing. */
        }
    }
}

int guest_begin_call(struct guest *guest, long number, const uint64_t arguments[6])
{
    guest_hold(guest);
    struct user_regs_struct registers = guest->registers;
    registers.rip = GUEST_STUB_AT;
    registers.orig_rax = NO_CALL;
    registers.rax = (unsigned long long)number;
    registers.rdi = arguments[0];
    registers.rsi = arguments[1];
    registers.rdx = arguments[2];
    registers.r10 = arguments[3];
    registers.r8 = arguments[4];
    registers.r9 = arguments[5];
    (void)ptrace(PTRACE_SETREGS, guest->id, NULL, &registers);
    guest->changed = true;
    return guest_next_trap(guest);
}

/* The stub moves the result to rdi, and stops at a second call. */
long guest_call_result(const struct guest *guest, int status)
{
    return status == GONE
               ? -ESRCH
               : ptrace(PTRACE_PEEKUSER, guest->id, offsetof(struct user_regs_struct, rdi), NULL);
}

long guest_call(struct guest *guest, long number, const uint64_t arguments[6])
{
    return guest_call_result(guest, guest_begin_call(guest, number, arguments));
}

long guest_clone(struct guest *guest, uint64_t flags, uint64_t stack, uint64_t tls,
                 struct guest *child)
{
    /* Every process is a child of the supervisor, so that none is left as a zombie. */
    flags |= flags & CLONE_THREAD ? 0 : CLONE_PARENT | SIGCHLD;
    int status = guest_begin_call(guest, SYS_clone, (uint64_t[6]){flags, stack, 0, 0, tls});
    if (is_event(status, PTRACE_EVENT_CLONE) || is_event(status, PTRACE_EVENT_FORK)) {
        status = guest_next_trap(guest);
    }
    const long id = guest_call_result(guest, status);
    if (id < 0) {
        return id;
    }
    *child = *guest;
    child->id = (pid_t)id;
    child->steps = false;
    child->process = flags & CLONE_THREAD ? guest->process : child->id;
    (void)next_stop(child);
    child->registers.rsp = stack ? stack : guest->registers.rsp;
    child->registers.fs_base = flags & CLONE_SETTLS ? tls : guest->registers.fs_base;
    guest_return(child, 0);
    return 0;
}

static void reap(const struct guest *guest)
{
    int status = 0;
    while (waitpid(guest->id, &status, __WALL) < 0 ? errno == EINTR : WIFSTOPPED(status)) {
    }
}

void guest_exit(struct guest *guest)
{
    (void)guest_begin_call(guest, SYS_exit, (uint64_t[6]){0});
}

void guest_kill(struct guest *guest)
{
    (void)syscall(SYS_tgkill, guest->process, guest->id, SIGKILL);
    reap(guest);
}

/* ---- Signals ------------------------------------------------------------------------------- */

void guest_raise(struct guest *guest, const siginfo_t *info)
{
    guest_hold(guest);
    (void)syscall(SYS_tgkill, guest->process, guest->id, info->si_signo);
    int status;
    do {
        guest_resume(guest, 0);
        status = next_stop(guest);
    } while (status != GONE && WSTOPSIG(status) != info->si_signo);
    (void)ptrace(PTRACE_SETSIGINFO, guest->id, NULL, info);
}

void guest_enter_handler(struct guest *guest, int signal, uint64_t mask)
{
    (void)ptrace(PTRACE_SINGLESTEP, guest->id, NULL, (void *)(intptr_t)signal);
    (void)next_stop(guest);
    load_registers(guest);
    (void)guest_write(guest, guest->registers.rdx + offsetof(ucontext_t, uc_sigmask), &mask,
                      sizeof mask);
}

uint64_t guest_signal_mask(struct guest *guest)
{
    uint64_t mask = 0;
    guest_hold(guest);
    (void)ptrace(PTRACE_GETSIGMASK, guest->id, sizeof mask, &mask);
    return mask;
}

void guest_set_signal_mask(struct guest *guest, uint64_t mask)
{
    guest_hold(guest);
    (void)ptrace(PTRACE_SETSIGMASK, guest->id, sizeof mask, &mask);
}

/* ---- Memory -------------------------------------------------------------------------------- */

bool guest_read(const struct guest *guest, uint64_t address, void *data, size_t size_bytes)
{
    const struct iovec here = {data, size_bytes};
    const struct iovec there = {(void *)address, size_bytes};
    return size_bytes == 0 ||
           process_vm_readv(guest->id, &here, 1, &there, 1, 0) == (ssize_t)size_bytes;
}

bool guest_write(const struct guest *guest, uint64_t address, const void *data, size_t size_bytes)
{
    const struct iovec here = {(void *)data, size_bytes};
    const struct iovec there = {(void *)address, size_bytes};
    return size_bytes == 0 ||
           process_vm_writev(guest->id, &here, 1, &there, 1, 0) == (ssize_t)size_bytes;
}

long guest_read_text(const struct guest *guest, uint64_t address, char *text, size_t size_bytes)
{
    for (size_t done = 0; done < size_bytes;) {
        const size_t in_page = PAGE_SIZE - (address + done) % PAGE_SIZE;
        const size_t part = in_page < size_bytes - done ? in_page : size_bytes - done;
        if (!guest_read(guest, address + done, text + done, part)) {
            return -EFAULT;
        }
        if (memchr(text + done, '\0', part)) {
            return 0;
        }
        done += part;
    }
    return -ENAMETOOLONG;
}
