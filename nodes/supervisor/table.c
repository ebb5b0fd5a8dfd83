/* Finds the handler of a call, and keeps the state of a call that waits. */
#include "nodes/supervisor/kernel/kernel.h"

#include <inttypes.h>
#include <stdarg.h>
#include <sys/socket.h>

#include "nodes/supervisor/support/support.h"
#include "sim/world/program.h"

typedef long (*handler_fn)(struct thread *t);

static handler_fn handler_of(long number)
{
    static const struct call *const families[] = {FILES_FAMILIES, IO_FAMILIES, NET_FAMILIES,
                                                  TASKS_FAMILIES, NULL};
    static handler_fn handlers[GUEST_CALLS];
    if (!handlers[SYS_read]) {
        for (const struct call *const *family = families; *family; family++) {
            for (const struct call *call = *family; call->handle; call++) {
                for (const long *each = call->numbers; *each >= 0; each++) {
                    handlers[*each] = call->handle;
                }
            }
        }
    }
    return handlers[number];
}

static const char *call_name(long number)
{
    return guest_call_names[number] ? guest_call_names[number] : "unknown";
}

/* With FALLACY_CALLS=FILE every call is logged: two such files show where two runs part. */
static void trace(const struct thread *t, long result)
{
    static FILE *file;
    static bool looked;
    if (!looked) {
        const char *path = getenv("FALLACY_CALLS");
        file = path ? fopen(path, "we") : NULL;
        looked = true;
    }
    if (file) {
        const uint64_t *a = t->arguments;
        const uint64_t at_ns = now_ns(t->machine) - MONOTONIC_BEGIN_NS;
        (void)fprintf(file, "%" PRIu64 ".%09" PRIu64 " %s %d %s(", at_ns / SIM_S, at_ns % SIM_S,
                      sim_node_name(t->machine->env, sim_self(t->machine->env)), t->id,
                      call_name(t->call));
        (void)fprintf(file, "%" PRIx64 ", %" PRIx64 ", %" PRIx64 ", %" PRIx64 ")", a[0], a[1], a[2],
                      a[3]);
        char path[200];
        for (int i = 0; i < 2; i++) {
            if (guest_read_text(&t->guest, a[i], path, sizeof path) == 0 && path[0] == '/') {
                (void)fprintf(file, " %s", path);
            }
        }
        (void)(result == CALL_WAITS ? fputs(" waits\n", file) : fprintf(file, " = %ld\n", result));
        (void)fflush(file);
    }
}

void call_release(struct thread *t)
{
    if (t->file) {
        file_release(t->machine, t->file);
        t->file = NULL;
    }
    disk_drop(t->synced);
    t->synced = NULL;
    free(t->spinner);
    t->spinner = NULL;
    free(t->created);
    t->created = NULL;
    t->deadline_ns = SIM_NEVER;
}

void call_finish(struct thread *t, long result)
{
    trace(t, result);
    ties_after(t, result);
    call_release(t);
    guest_return(&t->guest, result);
    t->wait = WAIT_NONE;
    if (t->mask_replaced && result != -EINTR) {
        guest_set_signal_mask(&t->guest, t->usual_mask);
        t->mask_replaced = false;
    }
}

void call_uses(const struct thread *t, const char *format, ...)
{
    struct bytes *used = &t->machine->used;
    char name[128];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(name, sizeof name, format, arguments);
    va_end(arguments);
    for (size_t at = 0; at < used->end; at += strlen((char *)used->data + at) + 1) {
        if (strcmp((char *)used->data + at, name) == 0) {
            return;
        }
    }
    bytes_append(used, name, strlen(name) + 1);
    const struct support *row = support_of(name);
    if (row->level != SUPPORT_FULL) {
        sim_departs(t->machine->env, name, support_level_names[row->level], row->note,
                    row->level == SUPPORT_FALLBACK);
    }
}

static long refuse(const struct thread *t)
{
    if (handler_of(t->call)) {
        call_uses(t, "a form of %s", call_name(t->call));
    }
    return -ENOSYS;
}

static void handle(struct thread *t)
{
    const handler_fn handler = handler_of(t->call);
    const long result = handler ? handler(t) : CALL_UNKNOWN;
    if (t->wait == WAIT_ENDED) {
        return;
    }
    if (result != CALL_WAITS) {
        call_finish(t, result == CALL_UNKNOWN ? refuse(t) : result);
    } else if (!t->again) {
        trace(t, result);
        signal_interrupt(t);
    }
}

void call_begin(struct thread *t)
{
    const struct user_regs_struct *r = &t->guest.registers;
    const uint64_t arguments[6] = {r->rdi, r->rsi, r->rdx, r->r10, r->r8, r->r9};
    memcpy(t->arguments, arguments, sizeof arguments);
    t->call = (long)sim_min(r->orig_rax, GUEST_CALLS - 1);
    if (!t->machine->called[t->call]) {
        t->machine->called[t->call] = true;
        call_uses(t, "%s", call_name(t->call));
    }
    t->again = false;
    t->done_bytes = 0;
    t->restarts = false;
    t->on_wall_clock = false;
    t->remaining_at = 0;
    t->awaited_signals = 0;
    if (t->call != SYS_sched_yield && t->call != SYS_clock_gettime) {
        t->spins = 0;
    }
    if (ties_before(t)) {
        t->wait = WAIT_FAULT;
        t->deadline_ns = now_ns(t->machine);
        return;
    }
    handle(t);
}

void call_retry(struct thread *t)
{
    t->again = t->wait != WAIT_FAULT;
    t->deadline_ns = t->again ? t->deadline_ns : SIM_NEVER;
    handle(t);
}

long call_succeeds(struct thread *t)
{
    return 0;
}

long call_wait(struct thread *t, enum wait wait)
{
    t->wait = wait;
    return CALL_WAITS;
}

long call_wait_for(struct thread *t, struct file *file, uint32_t events, int flags)
{
    if (file->flags & O_NONBLOCK || flags & MSG_DONTWAIT || time_is_up(t)) {
        return t->done_bytes ? (long)t->done_bytes : -EAGAIN;
    }
    if (!t->file) {
        t->file = file;
        file->references++;
    }
    t->events = events | POLLERR | POLLHUP;
    t->restarts = t->deadline_ns == SIM_NEVER;
    return call_wait(t, WAIT_FILE);
}
