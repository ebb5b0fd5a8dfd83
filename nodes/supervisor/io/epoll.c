/* epoll. An edge-triggered interest remembers the file's counts of edges when it last reported. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/epoll.h>

#define NESTING_MAX 4
#define OUTPUT_EVENTS ((uint32_t)(EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND))

struct interest {
    int descriptor;
    struct file *file; /* Not referenced: closing it ends the interest. */
    struct epoll_event wanted;
    uint64_t input_edges;
    uint64_t output_edges;
    bool disabled; /* By EPOLLONESHOT. */
};

struct epoll {
    struct file file;
    struct epoll *next; /* Of the machine's. */
    struct interest *interests;
    size_t count;
    size_t first; /* Where the next search begins, so that no interest starves. */
};

static uint32_t ready_events(const struct interest *interest)
{
    const struct file *file = interest->file;
    const uint32_t wanted = interest->wanted.events | EPOLLERR | EPOLLHUP;
    const bool input = interest->input_edges != file->input_edges;
    const bool output = interest->output_edges != file->output_edges;
    const bool by_edge = wanted & EPOLLET;
    if (interest->disabled || (by_edge && !input && !output)) {
        return 0;
    }
    const uint32_t events = file_events(file) & wanted;
    const bool is_news = (input && events & ~OUTPUT_EVENTS) || (output && wanted & OUTPUT_EVENTS);
    return !by_edge || is_news ? events : 0;
}

static uint32_t epoll_events(const struct file *file)
{
    const struct epoll *epoll = (const struct epoll *)file;
    for (size_t i = 0; i < epoll->count; i++) {
        if (ready_events(&epoll->interests[i])) {
            return POLLIN;
        }
    }
    return 0;
}

static void close_epoll(struct machine *m, struct file *file)
{
    struct epoll **link = &m->epolls;
    while (&(*link)->file != file) {
        link = &(*link)->next;
    }
    free((*link)->interests);
    *link = (*link)->next;
}

static const struct file_type epoll_type = {.events = epoll_events, .close = close_epoll};

void epolls_forget(struct machine *m, const struct file *file)
{
    for (struct epoll *epoll = m->epolls; epoll; epoll = epoll->next) {
        for (size_t i = epoll->count; i-- > 0;) {
            if (epoll->interests[i].file == file) {
                epoll->interests[i] = epoll->interests[--epoll->count];
            }
        }
    }
}

static long on_epoll_create(struct thread *t)
{
    if (t->call == SYS_epoll_create ? int_argument(t, 0) <= 0
                                    : int_argument(t, 0) & ~EPOLL_CLOEXEC) {
        return -EINVAL;
    }
    struct epoll *epoll = file_new(t->machine, &epoll_type, sizeof *epoll, O_RDWR);
    epoll->next = t->machine->epolls;
    t->machine->epolls = epoll;
    return descriptor_add(t, &epoll->file, 0,
                          t->call == SYS_epoll_create1 && t->arguments[0] & EPOLL_CLOEXEC);
}

/* Is `target` the file, or watched by it? Also true if epolls are nested too deeply. */
static bool reaches(const struct file *file, const struct file *target, int depth)
{
    const struct epoll *epoll = (const struct epoll *)file;
    for (size_t i = 0; file->type == &epoll_type && i < epoll->count; i++) {
        if (depth > NESTING_MAX || reaches(epoll->interests[i].file, target, depth + 1)) {
            return true;
        }
    }
    return file == target;
}

static long check_change(const struct epoll *epoll, int operation, const struct interest *interest)
{
    const uint32_t events = interest->wanted.events;
    if (!interest->file->type->events) {
        return -EPERM;
    }
    if (epoll->file.type != &epoll_type || interest->file == &epoll->file ||
        operation < EPOLL_CTL_ADD || operation > EPOLL_CTL_MOD ||
        (events & EPOLLEXCLUSIVE && (operation == EPOLL_CTL_MOD || events & EPOLLONESHOT))) {
        return -EINVAL;
    }
    return operation == EPOLL_CTL_ADD && reaches(interest->file, &epoll->file, 1) ? -ELOOP : 0;
}

static long on_epoll_ctl(struct thread *t)
{
    struct epoll *epoll = (struct epoll *)first_file(t);
    const int operation = int_argument(t, 1);
    struct interest interest = {.descriptor = int_argument(t, 2),
                                .file = descriptor_file(t->process, int_argument(t, 2))};
    if (!epoll || !interest.file) {
        return -EBADF;
    }
    if (operation != EPOLL_CTL_DEL &&
        !get(t, t->arguments[3], &interest.wanted, sizeof interest.wanted)) {
        return -EFAULT;
    }
    const long error = check_change(epoll, operation, &interest);
    if (error) {
        return error;
    }
    size_t i = 0;
    while (i < epoll->count && (epoll->interests[i].file != interest.file ||
                                epoll->interests[i].descriptor != interest.descriptor)) {
        i++;
    }
    if ((i < epoll->count) == (operation == EPOLL_CTL_ADD)) {
        return operation == EPOLL_CTL_ADD ? -EEXIST : -ENOENT;
    }
    if (operation == EPOLL_CTL_DEL) {
        epoll->interests[i] = epoll->interests[--epoll->count];
        return 0;
    }
    if (operation == EPOLL_CTL_ADD) {
        epoll->interests = disk_resize(epoll->interests, ++epoll->count * sizeof interest);
    }
    if (interest.file->type == &epoll_type && interest.wanted.events & EPOLLET) {
        call_uses(t, "EPOLLET on an epoll");
        interest.wanted.events &= ~(uint32_t)EPOLLET;
    }
    epoll->interests[i] = interest;
    t->machine->changed = true;
    return 0;
}

static size_t collect(struct epoll *epoll, struct epoll_event *events, size_t most)
{
    size_t count = 0;
    size_t seen = 0;
    for (; seen < epoll->count && count < most; seen++) {
        struct interest *interest = &epoll->interests[(epoll->first + seen) % epoll->count];
        const uint32_t ready = ready_events(interest);
        if (ready) {
            events[count++] = (struct epoll_event){ready, interest->wanted.data};
            interest->input_edges = interest->file->input_edges;
            interest->output_edges = interest->file->output_edges;
            interest->disabled = interest->wanted.events & EPOLLONESHOT;
        }
    }
    epoll->first += seen < epoll->count ? seen : 0;
    return count;
}

static long set_timeout(struct thread *t)
{
    const bool precise = t->call == SYS_epoll_pwait2;
    uint64_t ns = (uint64_t)int_argument(t, 3) * SIM_MS;
    if (precise && t->arguments[3] && !time_get(t, t->arguments[3], &ns)) {
        return -EINVAL;
    }
    if (precise ? t->arguments[3] != 0 : int_argument(t, 3) >= 0) {
        /* 0.1 %, and at most 100 ms (select_estimate_accuracy() in fs/select.c). A program that
         * asks whether more than its timeout has passed would otherwise wait twice. */
        const uint64_t slack_ns = sim_min(ns / 1000, 100 * SIM_MS);
        time_set_deadline(t, now_ns(t->machine) + ns + slack_ns);
    }
    return signal_replace_mask(t, t->call == SYS_epoll_wait ? 0 : t->arguments[4]);
}

static long on_epoll_wait(struct thread *t)
{
    struct file *file = first_file(t);
    if (!file || file->type != &epoll_type || int_argument(t, 2) <= 0) {
        return file ? -EINVAL : -EBADF;
    }
    struct epoll_event *events = (struct epoll_event *)t->machine->buffer;
    const size_t count =
        collect((struct epoll *)file, events,
                sim_min((uint32_t)t->arguments[2], TRANSFER_BYTES / sizeof *events));
    if (count > 0) {
        return put(t, t->arguments[1], events, count * sizeof *events) ? -EFAULT : (long)count;
    }
    const long error = t->again ? 0 : set_timeout(t);
    if (error || time_is_up(t)) {
        return error;
    }
    file->flags &= ~O_NONBLOCK; /* It means nothing to epoll. */
    const long waits = call_wait_for(t, file, POLLIN, 0);
    t->restarts = false;
    return waits;
}

const struct call epoll_calls[] = {
    {on_epoll_create, CALLS(SYS_epoll_create, SYS_epoll_create1)},
    {on_epoll_ctl, CALLS(SYS_epoll_ctl)},
    {on_epoll_wait, CALLS(SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2)},
    {0},
};
