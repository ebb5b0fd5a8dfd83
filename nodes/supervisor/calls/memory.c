/* Mapped files. All other changes of a guest's memory run without the supervisor. */
#include "nodes/supervisor/calls/kernel.h"

#include <sys/mman.h>

/* A shared mapping through which a file can be changed. munmap is not seen, so a mapping is
 * forgotten only when another one covers it. */
struct mapping {
    struct mapping *next; /* The newest first. */
    uint64_t begin;
    uint64_t end;
    uint64_t inode_number;
};

static void forget_within(struct process *process, uint64_t begin, uint64_t end)
{
    for (struct mapping **link = &process->mappings; *link;) {
        struct mapping *mapping = *link;
        if (mapping->begin >= begin && mapping->end <= end) {
            *link = mapping->next;
            free(mapping);
        } else {
            link = &mapping->next;
        }
    }
}

void mappings_release(struct process *process)
{
    forget_within(process, 0, UINT64_MAX);
}

static void add_mapping(struct thread *t, struct inode *inode, uint64_t begin, uint64_t end)
{
    forget_within(t->process, begin, end);
    struct mapping *mapping = disk_alloc(sizeof *mapping);
    *mapping = (struct mapping){t->process->mappings, begin, end, inode->number};
    t->process->mappings = mapping;
    if (!inode->changes && !inode->mapped) {
        inode->dirtied_ns = sim_monotonic_ns(t->machine->env);
    }
    inode->mapped = true;
    inode->differs = true;
}

static long on_mmap(struct thread *t)
{
    struct machine *m = t->machine;
    const struct file *file = descriptor_file(t->process, int_argument(t, 4));
    uint64_t a[6];
    memcpy(a, t->arguments, sizeof a);
    if (file && file->inode && file->inode->device == DEVICE_ZERO) {
        a[3] |= MAP_ANONYMOUS;
        return guest_call(&t->guest, SYS_mmap, a);
    }
    if (!file || !file->inode || !S_ISREG(file->inode->mode)) {
        return file ? -ENODEV : -EBADF;
    }
    const int access = file->flags & O_ACCMODE;
    const long real =
        guest_open(&t->guest, &m->shared, disk_file(m->disk, file->inode, false), access);
    if (real < 0) {
        return real;
    }
    a[4] = (uint64_t)real;
    const long address = guest_call(&t->guest, SYS_mmap, a);
    (void)guest_call(&t->guest, SYS_close, (uint64_t[6]){(uint64_t)real});
    if (address >= 0 && a[3] & MAP_SHARED && a[2] & PROT_WRITE && !file->inode->is_open) {
        add_mapping(t, file->inode, (uint64_t)address, (uint64_t)address + a[1]);
    }
    return address;
}

/* It syncs the whole file, not only the range. */
static long on_msync(struct thread *t)
{
    const struct mapping *mapping = t->arguments[2] & MS_SYNC ? t->process->mappings : NULL;
    while (mapping && (t->arguments[0] < mapping->begin || t->arguments[0] >= mapping->end)) {
        mapping = mapping->next;
    }
    struct inode *inode = mapping ? t->machine->disk->inodes : NULL;
    while (inode && inode->number != mapping->inode_number) {
        inode = inode->next;
    }
    return inode ? sync_begin(t, inode, 0) : 0;
}

/* Every page is said to be in memory. */
static long on_mincore(struct thread *t)
{
    const size_t pages = smaller((t->arguments[1] + PAGE_SIZE - 1) / PAGE_SIZE, TRANSFER_BYTES);
    if (t->arguments[0] % PAGE_SIZE != 0) {
        return -EINVAL;
    }
    if (guest_call(&t->guest, SYS_msync,
                   (uint64_t[6]){t->arguments[0], t->arguments[1], MS_ASYNC})) {
        return -ENOMEM;
    }
    return put(t, t->arguments[2], memset(t->machine->buffer, 1, pages), pages);
}

static long on_memfd_create(struct thread *t)
{
    struct inode *inode = disk_new_inode(t->machine->disk, S_IFREG | 0777);
    struct file *file = inode_open(t->machine, inode, O_RDWR);
    (void)disk_file(t->machine->disk, inode, true);
    return descriptor_add(t, file, 0, t->arguments[1] & MFD_CLOEXEC);
}

const struct call memory_calls[] = {
    {SYS_mmap, on_mmap},
    {SYS_msync, on_msync},
    {SYS_mincore, on_mincore},
    {SYS_memfd_create, on_memfd_create},
    {SYS_mlock, call_succeeds},
    {SYS_munlock, call_succeeds},
    {SYS_mlockall, call_succeeds},
    {SYS_munlockall, call_succeeds},
    {0, NULL},
};
