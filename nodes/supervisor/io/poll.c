/* poll and select. A waiting thread keeps its list, so that looking again costs no system call. */
#include "nodes/supervisor/kernel/kernel.h"

static const short select_events[3] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

/* Fill in `revents`, and return how many descriptors have any. */
static long look(struct thread *t, bool selects)
{
    long ready = 0;
    for (struct pollfd *p = t->polled; p < t->polled + t->polled_count; p++) {
        const struct file *file = descriptor_file(t->process, p->fd);
        const uint32_t events = p->fd < 0                         ? 0
                                : file && !(file->flags & O_PATH) ? file_events(file)
                                                                  : POLLNVAL;
        p->revents =
            (short)(events & (uint16_t)(p->events | POLLNVAL | (selects ? 0 : POLLERR | POLLHUP)));
        ready += p->revents != 0;
    }
    return ready;
}

/* A struct timespec, or a struct timeval if `micro`; 0: no limit. */
static long set_timeout(struct thread *t, uint64_t address, bool micro)
{
    uint64_t ns;
    if (!address) {
        return 0;
    }
    if (!time_get(t, address, &ns)) {
        return -EINVAL;
    }
    time_set_deadline(t, now_ns(t->machine) + (micro ? ns - ns % SIM_S + ns % SIM_S * 1000 : ns));
    return 0;
}

static long begin_poll(struct thread *t)
{
    if ((uint32_t)t->arguments[1] > (uint32_t)descriptor_limit(t->process)) {
        return -EINVAL;
    }
    t->polled_count = (uint32_t)t->arguments[1];
    t->polled = disk_resize(t->polled, t->polled_count * sizeof *t->polled);
    if (!get(t, t->arguments[0], t->polled, t->polled_count * sizeof *t->polled)) {
        return -EFAULT;
    }
    if (t->call == SYS_ppoll) {
        const long error = set_timeout(t, t->arguments[2], false);
        return error ? error : signal_replace_mask(t, t->arguments[3]);
    }
    if (int_argument(t, 2) >= 0) {
        time_set_deadline(t, now_ns(t->machine) + (uint64_t)int_argument(t, 2) * SIM_MS);
    }
    return 0;
}

static long on_poll(struct thread *t)
{
    const long error = t->again ? 0 : begin_poll(t);
    if (error) {
        return error;
    }
    const long ready = look(t, false);
    if (ready == 0 && !time_is_up(t)) {
        return call_wait(t, WAIT_CHANGE);
    }
    return put(t, t->arguments[0], t->polled, t->polled_count * sizeof *t->polled) ? -EFAULT
                                                                                   : ready;
}

/* Each descriptor of each set becomes an entry of the list. */
static long begin_select(struct thread *t, size_t count)
{
    t->polled_count = 0;
    t->polled = disk_resize(t->polled, 3 * count * sizeof *t->polled);
    for (int set = 0; set < 3; set++) {
        uint8_t bits[DESCRIPTORS_MAX / 8] = {0};
        if (t->arguments[1 + set] && !get(t, t->arguments[1 + set], bits, (count + 7) / 8)) {
            return -EFAULT;
        }
        for (int i = 0; i < (int)count; i++) {
            if (bits[i / 8] >> i % 8 & 1) {
                t->polled[t->polled_count++] = (struct pollfd){i, select_events[set], 0};
            }
        }
    }
    uint64_t mask_at = 0;
    if (t->call == SYS_pselect6 && t->arguments[5]) {
        (void)get(t, t->arguments[5], &mask_at, sizeof mask_at);
    }
    const long error = set_timeout(t, t->arguments[4], t->call == SYS_select);
    return error ? error : signal_replace_mask(t, mask_at);
}

static long on_select(struct thread *t)
{
    /* Linux ignores what lies beyond its table, and some programs pass their limit. */
    const size_t count =
        sim_min((uint32_t)t->arguments[0],
                sim_min(sim_max(t->process->descriptor_count, FD_SETSIZE), DESCRIPTORS_MAX));
    const long error = int_argument(t, 0) < 0 ? -EINVAL : t->again ? 0 : begin_select(t, count);
    if (error) {
        return error;
    }
    const long ready = look(t, true);
    if (ready == 0 && !time_is_up(t)) {
        return call_wait(t, WAIT_CHANGE);
    }
    for (int set = 0; set < 3; set++) {
        uint8_t bits[DESCRIPTORS_MAX / 8] = {0};
        for (const struct pollfd *p = t->polled; p < t->polled + t->polled_count; p++) {
            if (p->revents & POLLNVAL) {
                return -EBADF;
            }
            bits[p->fd / 8] |= (p->events == select_events[set] && p->revents) << p->fd % 8;
        }
        (void)put(t, t->arguments[1 + set], bits, (count + 63) / 64 * 8);
    }
    const uint64_t left_ns = time_is_up(t) ? 0 : t->deadline_ns - now_ns(t->machine);
    const uint64_t unit_ns = t->call == SYS_select ? SIM_US : 1;
    (void)put(t, t->arguments[4], (uint64_t[2]){left_ns / SIM_S, left_ns % SIM_S / unit_ns}, 16);
    return ready;
}

const struct call poll_calls[] = {
    {on_poll, CALLS(SYS_poll, SYS_ppoll)}, {on_select, CALLS(SYS_select, SYS_pselect6)}, {0}};
