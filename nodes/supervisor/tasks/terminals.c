/* /dev/ptmx, /dev/pts and /dev/tty, and the sessions that terminals control. */
#include "nodes/supervisor/tasks/terminal.h"

#include <sys/sysmacros.h>

#define TERMINALS_MAX 256
#define SLAVE_MAJOR 136
#define TTY_MAJOR 5
#define VTIME_NS (100 * SIM_MS)

struct terminal_file {
    struct file file;
    struct terminal_file *next;
    struct terminal *terminal;
    bool is_master;
};

static struct terminal *terminal_of(const struct file *file)
{
    return ((const struct terminal_file *)file)->terminal;
}

static bool is_master(const struct file *file)
{
    return ((const struct terminal_file *)file)->is_master;
}

static void announce(struct machine *m, const struct terminal *terminal)
{
    for (struct terminal_file *each = terminal->files; each; each = each->next) {
        file_announce(m, &each->file, true, true);
    }
}

/* ---- Sessions ------------------------------------------------------------------------------ */

static struct terminal *of_session(const struct machine *m, int session)
{
    struct terminal *terminal = m->tasks.terminals;
    while (terminal && terminal->session != session) {
        terminal = terminal->next;
    }
    return terminal;
}

uint32_t terminal_device(const struct machine *m, int session, int *foreground)
{
    const struct terminal *terminal = of_session(m, session);
    *foreground = terminal ? terminal->foreground : -1;
    return terminal ? terminal->inode->device : 0;
}

void terminal_leave(struct machine *m, int session)
{
    struct terminal *terminal = of_session(m, session);
    if (terminal) {
        terminal->session = 0;
        terminal->raised |= SIGNAL_BIT(SIGHUP) | SIGNAL_BIT(SIGCONT);
        m->changed = true;
    }
}

static long take_control(const struct thread *t, struct terminal *terminal)
{
    const struct process *process = t->process;
    if (process->session == process->id && !terminal->session &&
        !of_session(t->machine, process->id)) {
        terminal->session = process->id;
        terminal->foreground = process->group;
    }
    return terminal->session == process->id ? 0 : -EPERM;
}

static void send_raised(struct machine *m, struct terminal *terminal)
{
    if (!terminal->has_master && terminal->session) {
        const int leader = terminal->session;
        terminal_leave(m, leader);
        if (leader != terminal->foreground) {
            group_signal(m, leader, SIGHUP);
            group_signal(m, leader, SIGCONT);
        }
    }
    for (int number; (number = __builtin_ffsll((long long)terminal->raised));) {
        terminal->raised &= ~SIGNAL_BIT(number);
        group_signal(m, terminal->foreground, number);
    }
    terminal->foreground = terminal->session ? terminal->foreground : 0;
}

void terminals_settle(struct machine *m)
{
    for (struct terminal **link = &m->tasks.terminals; *link;) {
        struct terminal *terminal = *link;
        send_raised(m, terminal);
        if (terminal->files) {
            link = &terminal->next;
            continue;
        }
        *link = terminal->next;
        disk_drop(terminal->inode);
        free(terminal->shown.data);
        free(terminal);
    }
}

/* A job in the background gets SIGTTIN or SIGTTOU instead of the terminal. Returns 0 otherwise. */
static long check_job(struct thread *t, const struct file *file, int number)
{
    const struct terminal *terminal = terminal_of(file);
    const struct process *process = t->process;
    if (is_master(file) || terminal->session != process->session ||
        terminal->foreground == process->group) {
        return 0;
    }
    if (process->actions[number - 1].handler == (uintptr_t)SIG_IGN ||
        guest_signal_mask(&t->guest) & SIGNAL_BIT(number)) {
        return number == SIGTTIN ? -EIO : 0;
    }
    if (group_is_orphaned(t->machine, process->group)) {
        return -EIO;
    }
    t->restarts = true;
    t->wait = WAIT_CHANGE; /* First, so that a handler interrupts it. */
    if (!(process->pending.set & SIGNAL_BIT(number))) {
        group_signal(t->machine, process->group, number);
    }
    return CALL_WAITS;
}

/* ---- Reading and writing --------------------------------------------------------------------- */

static size_t readable_bytes(const struct file *file)
{
    return is_master(file) ? bytes_size(&terminal_of(file)->shown)
                           : typing_ready(terminal_of(file));
}

static bool has_room(const struct file *file)
{
    return is_master(file) ? typing_has_room(terminal_of(file))
                           : bytes_size(&terminal_of(file)->shown) < SHOWN_BYTES_MAX;
}

static uint32_t terminal_events(const struct file *file)
{
    const struct terminal *terminal = terminal_of(file);
    if (!terminal->has_master) {
        return POLLIN | POLLOUT | POLLERR | POLLHUP;
    }
    return (readable_bytes(file) ? POLLIN : 0) | (has_room(file) ? POLLOUT : 0) |
           (terminal->was_opened && !terminal->slave_count ? POLLHUP : 0);
}

static long read_shown(struct thread *t, struct file *file, const struct transfer *transfer)
{
    struct bytes *shown = &terminal_of(file)->shown;
    if (bytes_size(shown) == 0) {
        return terminal_events(file) & POLLHUP ? -EIO : call_wait_for(t, file, POLLIN, 0);
    }
    const long count = transfer_give(t, transfer, shown->data + shown->begin, bytes_size(shown));
    shown->begin += count > 0 ? (size_t)count : 0;
    announce(t->machine, terminal_of(file));
    return count;
}

static bool awaits_typing(struct thread *t, const struct file *file, size_t wanted)
{
    const struct termios2 *modes = &terminal_of(file)->modes;
    const size_t ready = readable_bytes(file);
    const size_t least = modes->c_lflag & ICANON ? 1 : sim_min(modes->c_cc[VMIN], wanted);
    if (ready > 0 && (ready >= least || file->flags & O_NONBLOCK)) {
        return false;
    }
    if (t->deadline_ns == SIM_NEVER && (least == 0 || (ready > 0 && modes->c_cc[VTIME]))) {
        t->deadline_ns = now_ns(t->machine) + modes->c_cc[VTIME] * VTIME_NS;
    }
    return !time_is_up(t);
}

static long read_terminal(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct terminal *terminal = terminal_of(file);
    uint8_t data[TYPED_MAX];
    const long error = check_job(t, file, SIGTTIN);
    if (error || !terminal->has_master || transfer->size_bytes == 0) {
        return error;
    }
    if (is_master(file)) {
        return read_shown(t, file, transfer);
    }
    if (awaits_typing(t, file, transfer->size_bytes)) {
        return call_wait_for(t, file, POLLIN, 0);
    }
    announce(t->machine, terminal);
    return transfer_give(t, transfer, data, typing_take(terminal, data, transfer->size_bytes));
}

static long write_terminal(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct terminal *terminal = terminal_of(file);
    const long error = !terminal->has_master              ? -EIO
                       : terminal->modes.c_lflag & TOSTOP ? check_job(t, file, SIGTTOU)
                                                          : 0;
    if (error) {
        return error;
    }
    while (t->done_bytes < transfer->size_bytes && has_room(file)) {
        const long count = transfer_take(t, transfer, TYPED_MAX);
        if (count <= 0) {
            return -EFAULT;
        }
        for (long i = 0; i < count && has_room(file); i++, t->done_bytes++) {
            (is_master(file) ? typing_type : typing_show)(terminal, t->machine->buffer[i]);
        }
        announce(t->machine, terminal);
    }
    return t->done_bytes == transfer->size_bytes ? (long)t->done_bytes
                                                 : call_wait_for(t, file, POLLOUT, 0);
}

/* ---- Requests ------------------------------------------------------------------------------ */

static long open_slave(struct thread *t, struct inode *inode, int flags);

static long set_modes(struct thread *t, const struct file *file, uint32_t request, uint64_t address)
{
    struct terminal *terminal = terminal_of(file);
    struct termios2 modes = terminal->modes;
    const long error = check_job(t, file, SIGTTOU);
    if (error ||
        !get(t, address, &modes, _IOC_SIZE(request) ? sizeof modes : sizeof(struct termios))) {
        return error ? error : -EFAULT;
    }
    terminal->typed_count = request == TCSETSF || request == TCSETSF2 ? 0 : terminal->typed_count;
    typing_set_modes(terminal, &modes);
    announce(t->machine, terminal);
    return 0;
}

static long set_foreground(struct thread *t, const struct file *file, uint64_t address)
{
    int group;
    const long error =
        terminal_of(file)->session == t->process->session ? check_job(t, file, SIGTTOU) : -ENOTTY;
    if (error || !get(t, address, &group, sizeof group)) {
        return error ? error : -EFAULT;
    }
    const struct process *member = group_find(t->machine, group);
    member = member ? member : process_find(t->machine, group);
    if (!member || member->session != t->process->session) {
        return group < 0 ? -EINVAL : member ? -EPERM : -ESRCH;
    }
    terminal_of(file)->foreground = group;
    return 0;
}

static long set_size(const struct thread *t, struct terminal *terminal, uint64_t address)
{
    const struct winsize old = terminal->size;
    if (!get(t, address, &terminal->size, sizeof old)) {
        return -EFAULT;
    }
    terminal->raised |= memcmp(&old, &terminal->size, sizeof old) != 0 ? SIGNAL_BIT(SIGWINCH) : 0;
    return 0;
}

/* Output has always arrived, so only input can be discarded. */
static long flush(struct machine *m, const struct file *file, uint64_t queue)
{
    struct terminal *terminal = terminal_of(file);
    if (queue != TCIFLUSH && queue != TCIOFLUSH) {
        return queue == TCOFLUSH ? 0 : -EINVAL;
    }
    if (is_master(file)) {
        terminal->shown.begin = terminal->shown.end;
    } else {
        terminal->typed_count = 0;
    }
    announce(m, terminal);
    return 0;
}

static long control_master(struct thread *t, struct terminal *terminal, uint32_t request,
                           uint64_t argument)
{
    int locks;
    if (request == TIOCGPTN) {
        return put(t, argument, &terminal->number, sizeof terminal->number);
    }
    if (request == TIOCGPTPEER) {
        return open_slave(t, terminal->inode, (int)argument);
    }
    if (!get(t, argument, &locks, sizeof locks)) {
        return -EFAULT;
    }
    terminal->is_locked = locks;
    return 0;
}

static long control(struct thread *t, struct file *file, uint32_t request, uint64_t argument)
{
    struct terminal *terminal = terminal_of(file);
    const bool knows_jobs = is_master(file) || terminal->session == t->process->session;
    switch (request) {
    case TCGETS:
    case TCGETS2:
        return put(t, argument, &terminal->modes,
                   request == TCGETS ? sizeof(struct termios) : sizeof terminal->modes);
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
    case TCSETS2:
    case TCSETSW2:
    case TCSETSF2:
        return set_modes(t, file, request, argument);
    case TIOCGWINSZ:
        return put(t, argument, &terminal->size, sizeof terminal->size);
    case TIOCSWINSZ:
        return set_size(t, terminal, argument);
    case TIOCGPTN:
    case TIOCGPTPEER:
    case TIOCSPTLCK:
        return is_master(file) ? control_master(t, terminal, request, argument) : -ENOTTY;
    case TIOCSCTTY:
        return take_control(t, terminal);
    case TIOCNOTTY:
        terminal_leave(t->machine, knows_jobs ? t->process->id : -1);
        return knows_jobs ? 0 : -ENOTTY;
    case TIOCGPGRP:
        return knows_jobs ? put(t, argument, &terminal->foreground, sizeof(int)) : -ENOTTY;
    case TIOCGSID:
        return knows_jobs && terminal->session ? put(t, argument, &terminal->session, sizeof(int))
                                               : -ENOTTY;
    case TIOCSPGRP:
        return set_foreground(t, file, argument);
    case TCFLSH:
        return flush(t->machine, file, argument);
    case TIOCOUTQ:
        return put(t, argument, &(int){0}, sizeof(int));
    case TCSBRK:
    case TCSBRKP:
        return 0;
    case TCXONC:
        if (argument != TCOON) {
            call_uses(t, "TCXONC");
        }
        return argument > TCION ? -EINVAL : 0;
    case FIONREAD:
    case FIONBIO:
    case FIOASYNC:
    case FIOCLEX:
    case FIONCLEX:
        return CALL_UNKNOWN;
    default:
        call_uses(t, "ioctl %#x", request);
        return -ENOTTY;
    }
}

/* ---- Opening and closing --------------------------------------------------------------------- */

static void name_slave(struct machine *m, uint32_t number, struct inode *inode)
{
    char name[16];
    (void)snprintf(name, sizeof name, "%u", number);
    disk_set_entry(m->disk, m->tasks.pts, name, inode);
}

static void close_terminal(struct machine *m, struct file *file)
{
    struct terminal *terminal = terminal_of(file);
    struct terminal_file **link = &terminal->files;
    while (&(*link)->file != file) {
        link = &(*link)->next;
    }
    *link = (*link)->next;
    if (is_master(file)) {
        terminal->has_master = false;
        name_slave(m, terminal->number, NULL);
    } else {
        terminal->slave_count--;
    }
    announce(m, terminal);
    locks_release(m, file->inode, file);
    disk_drop(file->inode);
}

static long add_file(struct thread *t, struct terminal *terminal, struct inode *inode, int flags)
{
    static const struct file_type type = {.mode = S_IFCHR,
                                          .read = read_terminal,
                                          .write = write_terminal,
                                          .events = terminal_events,
                                          .readable_bytes = readable_bytes,
                                          .close = close_terminal,
                                          .ioctl = control};
    struct terminal_file *own = file_new(t->machine, &type, sizeof *own, flags);
    own->file.inode = inode;
    disk_hold(inode);
    own->terminal = terminal;
    own->is_master = !terminal->files;
    own->next = terminal->files;
    terminal->files = own;
    terminal->slave_count += !own->is_master;
    terminal->was_opened |= !own->is_master;
    return descriptor_add(t, &own->file, 0, flags & O_CLOEXEC);
}

static long open_slave(struct thread *t, struct inode *inode, int flags)
{
    struct terminal *terminal = t->machine->tasks.terminals;
    while (terminal && terminal->inode != inode) {
        terminal = terminal->next;
    }
    if (!terminal || terminal->is_locked || !terminal->has_master) {
        return -EIO;
    }
    if (!(flags & O_NOCTTY) && (flags & O_ACCMODE) != O_WRONLY) {
        (void)take_control(t, terminal);
    }
    return add_file(t, terminal, inode, flags);
}

static long open_own(struct thread *t, struct inode *inode, int flags)
{
    struct terminal *terminal = of_session(t->machine, t->process->session);
    if (!terminal && !(flags & O_NONBLOCK)) { /* With that flag, bash only looks for one. */
        notice_lack(t->machine, NULL);
    }
    return terminal && terminal->has_master ? add_file(t, terminal, inode, flags) : -ENXIO;
}

static long open_master(struct thread *t, struct inode *inode, int flags)
{
    static const struct generator slave = {.open = open_slave};
    struct machine *m = t->machine;
    struct terminal **link = &m->tasks.terminals; /* Sorted by number. */
    uint32_t number = 0;
    for (; *link && (*link)->number == number; number++) {
        link = &(*link)->next;
    }
    if (number == TERMINALS_MAX) {
        return -ENOSPC;
    }
    struct terminal *terminal = disk_alloc(sizeof *terminal);
    *terminal = (struct terminal){.next = *link,
                                  .number = number,
                                  .inode = disk_new_inode(m->disk, S_IFCHR | 0620),
                                  .has_master = true,
                                  .is_locked = true};
    *link = terminal;
    typing_begin(terminal);
    terminal->inode->device = (uint32_t)makedev(SLAVE_MAJOR, number);
    terminal->inode->user = t->process->user.id;
    terminal->inode->group = TERMINAL_GROUP;
    terminal->inode->generator = &slave;
    disk_hold(terminal->inode);
    name_slave(m, number, terminal->inode);
    return add_file(t, terminal, inode, flags);
}

void terminals_install(struct machine *m)
{
    static const struct {
        const char *path;
        unsigned minor;
        struct generator generator;
    } devices[] = {{"/dev/tty", 0, {.open = open_own}}, {"/dev/ptmx", 2, {.open = open_master}}};
    for (size_t i = 0; i < sizeof devices / sizeof *devices; i++) {
        struct inode *inode = install_inode(m, devices[i].path, S_IFCHR | 0666);
        inode->device = (uint32_t)makedev(TTY_MAJOR, devices[i].minor);
        inode->generator = &devices[i].generator;
    }
    m->tasks.pts = install_inode(m, "/dev/pts", S_IFDIR | 0755);
}
