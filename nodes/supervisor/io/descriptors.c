/* Descriptors and open files. A guest's real descriptors are never used: all are the machine's. */
#include "nodes/supervisor/kernel.h"

#include <arpa/inet.h>
#include <linux/close_range.h>
#include <net/if.h>
#include <sys/ioctl.h>

void *file_new(struct machine *m, const struct file_type *type, size_t size_bytes, int flags)
{
    struct file *file = disk_alloc(size_bytes);
    *file = (struct file){.type = type,
                          .flags = flags & ~(O_CLOEXEC | O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY),
                          .number = ++m->numbers,
                          .input_edges = 1,
                          .output_edges = 1};
    return file;
}

void file_release(struct machine *m, struct file *file)
{
    if (--file->references == 0) {
        epolls_forget(m, file);
        if (file->type->close) {
            file->type->close(m, file);
        }
        free(file);
        m->changed = true;
    }
}

uint32_t file_events(const struct file *file)
{
    return file->type->events ? file->type->events(file) : POLLIN | POLLOUT;
}

void file_announce(struct machine *m, struct file *file, bool input, bool output)
{
    file->input_edges += input;
    file->output_edges += output;
    m->changed = true;
}

struct file *descriptor_file(const struct process *process, int descriptor)
{
    return (uint32_t)descriptor < process->descriptor_count ? process->descriptors[descriptor].file
                                                            : NULL;
}

struct file *first_file(const struct thread *t)
{
    return t->file ? t->file : descriptor_file(t->process, int_argument(t, 0));
}

void descriptor_set(struct machine *m, struct process *process, int descriptor, struct file *file,
                    bool closes_on_exec)
{
    if ((uint32_t)descriptor >= process->descriptor_count) {
        const uint32_t count = (uint32_t)descriptor + 16;
        process->descriptors =
            disk_resize(process->descriptors, count * sizeof *process->descriptors);
        while (process->descriptor_count < count) {
            process->descriptors[process->descriptor_count++] = (struct descriptor){0};
        }
    }
    struct file *old = process->descriptors[descriptor].file;
    process->descriptors[descriptor] = (struct descriptor){file, closes_on_exec};
    if (file) {
        file->references++;
    }
    if (old) {
        locks_release(m, old->inode, process);
        file_release(m, old);
    }
}

long descriptor_add(struct thread *t, struct file *file, int lowest, bool closes_on_exec)
{
    while (descriptor_file(t->process, lowest)) {
        lowest++;
    }
    if (lowest >= DESCRIPTORS_MAX) {
        file->references++;
        file_release(t->machine, file);
        return -EMFILE;
    }
    descriptor_set(t->machine, t->process, lowest, file, closes_on_exec);
    return lowest;
}

long descriptor_add_pair(struct thread *t, struct file *files[2], uint64_t address, int flags)
{
    int pair[2];
    for (int i = 0; i < 2; i++) {
        pair[i] = (int)descriptor_add(t, files[i], 0, flags & O_CLOEXEC);
    }
    const long error = pair[1] < 0 ? pair[1] : put(t, address, pair, sizeof pair);
    for (int i = 0; i < 2 && error; i++) {
        if (pair[i] >= 0) {
            descriptor_set(t->machine, t->process, pair[i], NULL, false);
        }
    }
    return error;
}

static long on_close(struct thread *t)
{
    if (!first_file(t)) {
        return -EBADF;
    }
    descriptor_set(t->machine, t->process, int_argument(t, 0), NULL, false);
    return 0;
}

static long on_close_range(struct thread *t)
{
    struct process *process = t->process;
    const uint32_t last = (uint32_t)t->arguments[1];
    for (uint32_t i = (uint32_t)t->arguments[0]; i <= last && i < process->descriptor_count; i++) {
        if (t->arguments[2] & CLOSE_RANGE_CLOEXEC) {
            process->descriptors[i].closes_on_exec = true;
        } else {
            descriptor_set(t->machine, process, (int)i, NULL, false);
        }
    }
    return 0;
}

static long on_dup(struct thread *t)
{
    struct file *file = first_file(t);
    return file ? descriptor_add(t, file, 0, false) : -EBADF;
}

static long on_dup2(struct thread *t)
{
    struct file *file = first_file(t);
    const int to = int_argument(t, 1);
    if (!file || to < 0 || to >= DESCRIPTORS_MAX) {
        return -EBADF;
    }
    if (to == int_argument(t, 0)) {
        return t->call == SYS_dup3 ? -EINVAL : to;
    }
    descriptor_set(t->machine, t->process, to, file,
                   t->call == SYS_dup3 && t->arguments[2] & O_CLOEXEC);
    return to;
}

static long on_fcntl(struct thread *t)
{
    const int changeable = O_NONBLOCK | O_APPEND | O_DIRECT | O_NOATIME;
    struct file *file = first_file(t);
    const int command = int_argument(t, 1);
    const int value = int_argument(t, 2);
    if (!file) {
        return -EBADF;
    }
    struct descriptor *descriptor = &t->process->descriptors[int_argument(t, 0)];
    switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
        return value < 0 || value >= DESCRIPTORS_MAX
                   ? -EINVAL
                   : descriptor_add(t, file, value, command == F_DUPFD_CLOEXEC);
    case F_GETFD:
        return descriptor->closes_on_exec;
    case F_SETFD:
        descriptor->closes_on_exec = value & FD_CLOEXEC;
        return 0;
    case F_GETFL:
        return file->flags;
    case F_SETFL:
        file->flags = (file->flags & ~changeable) | (value & changeable);
        return 0;
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
        return lock_control(t, file, command);
    case F_GETPIPE_SZ:
    case F_SETPIPE_SZ:
        return S_ISFIFO(file->type->mode) ? 65536 : -EBADF;
    default:
        return -EINVAL;
    }
}

/* The machine has the interfaces "lo" and "eth0". Java lists them with these requests. */
static struct ifreq interface(const struct thread *t, bool loopback, uint32_t request)
{
    struct ifreq answer;
    memset(&answer, 0, sizeof answer);
    (void)snprintf(answer.ifr_name, sizeof answer.ifr_name, loopback ? "lo" : "eth0");
    const uint32_t own = loopback ? INADDR_LOOPBACK : network_address(sim_self(t->machine->env));
    const uint32_t address = request == SIOCGIFNETMASK   ? 0xff000000
                             : request == SIOCGIFBRDADDR ? own | 0x00ffffff
                                                         : own;
    if (request == SIOCGIFINDEX) {
        answer.ifr_ifindex = loopback ? 1 : 2;
    } else if (request == SIOCGIFFLAGS) {
        answer.ifr_flags = IFF_UP | IFF_RUNNING | (loopback ? IFF_LOOPBACK : IFF_BROADCAST);
    } else if (request == SIOCGIFMTU) {
        answer.ifr_mtu = loopback ? 65536 : 1500;
    } else if (request != SIOCGIFHWADDR) {
        const struct sockaddr_in in = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
        memcpy(&answer.ifr_addr, &in, sizeof in);
    }
    return answer;
}

static long describe_interfaces(struct thread *t, uint32_t request, uint64_t address)
{
    struct ifreq both[2] = {interface(t, true, request), interface(t, false, request)};
    if (request != SIOCGIFCONF) {
        char name[IFNAMSIZ] = "";
        (void)get(t, address, name, sizeof name - 1);
        const int i = strcmp(name, both[0].ifr_name) != 0;
        return strcmp(name, both[i].ifr_name) ? -ENODEV : put(t, address, &both[i], sizeof *both);
    }
    struct ifconf list;
    if (!get(t, address, &list, sizeof list)) {
        return -EFAULT;
    }
    list.ifc_len = (int)sim_min(list.ifc_buf ? (uint32_t)list.ifc_len : sizeof both, sizeof both);
    (void)put(t, (uint64_t)list.ifc_buf, both, (size_t)list.ifc_len);
    return put(t, address, &list, sizeof list);
}

static long on_ioctl(struct thread *t)
{
    struct file *file = first_file(t);
    const uint32_t request = (uint32_t)t->arguments[1];
    int value = 0;
    if (!file) {
        return -EBADF;
    }
    switch (request) {
    case FIOCLEX:
    case FIONCLEX:
        t->process->descriptors[int_argument(t, 0)].closes_on_exec = request == FIOCLEX;
        return 0;
    case FIONBIO:
        if (!get(t, t->arguments[2], &value, sizeof value)) {
            return -EFAULT;
        }
        file->flags = (file->flags & ~O_NONBLOCK) | (value ? O_NONBLOCK : 0);
        return 0;
    case FIONREAD:
        value = file->type->readable_bytes ? (int)file->type->readable_bytes(file) : 0;
        return put(t, t->arguments[2], &value, sizeof value);
    case SIOCGIFCONF:
    case SIOCGIFINDEX:
    case SIOCGIFFLAGS:
    case SIOCGIFMTU:
    case SIOCGIFADDR:
    case SIOCGIFNETMASK:
    case SIOCGIFBRDADDR:
    case SIOCGIFHWADDR:
        return describe_interfaces(t, request, t->arguments[2]);
    default:
        return -ENOTTY;
    }
}

const struct call descriptor_calls[] = {
    {on_close, CALLS(SYS_close)},
    {on_close_range, CALLS(SYS_close_range)},
    {on_dup, CALLS(SYS_dup)},
    {on_dup2, CALLS(SYS_dup2, SYS_dup3)},
    {on_fcntl, CALLS(SYS_fcntl)},
    {on_ioctl, CALLS(SYS_ioctl)},
    {0},
};
