/* Mapped files and shared memory. All other changes of a guest's memory run without the supervisor.
 */
#include "nodes/supervisor/kernel.h"

#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/sysmacros.h>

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

void mappings_copy(struct process *child, const struct process *parent)
{
    struct mapping **link = &child->mappings;
    for (const struct mapping *each = parent->mappings; each; each = each->next) {
        *link = disk_alloc(sizeof **link);
        **link = (struct mapping){NULL, each->begin, each->end, each->inode_number};
        link = &(*link)->next;
    }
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

static long map_inode(struct thread *t, struct inode *inode, int access, uint64_t a[6])
{
    struct machine *m = t->machine;
    const long real = guest_open(&t->guest, &m->shared, disk_file(m->disk, inode, false), access);
    if (real < 0) {
        return real;
    }
    m->disk->corrupted |= inode->corrupted;
    a[4] = (uint64_t)real;
    const long address = guest_call(&t->guest, SYS_mmap, a);
    (void)guest_call(&t->guest, SYS_close, (uint64_t[6]){(uint64_t)real});
    return address;
}

static long on_mmap(struct thread *t)
{
    const struct file *file = descriptor_file(t->process, int_argument(t, 4));
    uint64_t a[6];
    memcpy(a, t->arguments, sizeof a);
    if (!file || file->flags & O_PATH) {
        return -EBADF;
    }
    if (file->inode && file->inode->device == DEVICE_ZERO) {
        a[3] |= MAP_ANONYMOUS;
        return guest_call(&t->guest, SYS_mmap, a);
    }
    if (!file->inode || !S_ISREG(file->inode->mode)) {
        return -ENODEV;
    }
    const long address = map_inode(t, file->inode, file->flags & O_ACCMODE, a);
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
    const size_t pages = sim_min((t->arguments[1] + PAGE_SIZE - 1) / PAGE_SIZE, TRANSFER_BYTES);
    if (t->arguments[0] % PAGE_SIZE != 0) {
        return -EINVAL;
    }
    if (guest_call(&t->guest, SYS_msync,
                   (uint64_t[6]){t->arguments[0], t->arguments[1], MS_ASYNC})) {
        return -ENOMEM;
    }
    return put(t, t->arguments[2], memset(t->machine->buffer, 1, pages), pages);
}

static struct file *memory_file(struct machine *m)
{
    struct inode *inode = disk_new_inode(m->disk, S_IFREG | 0777);
    struct file *file = inode_open(m, inode, O_RDWR);
    (void)disk_file(m->disk, inode, true);
    return file;
}

static long on_memfd_create(struct thread *t)
{
    return descriptor_add(t, memory_file(t->machine), 0, t->arguments[1] & MFD_CLOEXEC);
}

/* ---- What processes share. The real kernel knows, also after fork, munmap and mremap. -------- */

struct region {
    uint64_t begin;
    uint64_t end;
    uint64_t offset; /* In the real file that `device` and `inode` name. */
    dev_t device;
    ino_t inode;
};

static FILE *open_regions(const struct thread *t)
{
    char path[40];
    (void)snprintf(path, sizeof path, "/proc/%d/maps", (int)t->guest.id);
    return fopen(path, "re");
}

/* Reads the next shared region. After the last one, it closes `maps` and returns false. */
static bool next_region(FILE *maps, struct region *region)
{
    char line[PATH_MAX + 128];
    while (maps && fgets(line, sizeof line, maps)) { /* begin-end rw-s offset major:minor inode */
        char *at = line;
        region->begin = strtoull(at, &at, 16);
        region->end = strtoull(at + 1, &at, 16);
        if (at[4] == 's') {
            region->offset = strtoull(at + 5, &at, 16);
            const unsigned major = (unsigned)strtoul(at, &at, 16);
            const unsigned minor = (unsigned)strtoul(at + 1, &at, 16);
            region->device = makedev(major, minor);
            region->inode = strtoull(at, NULL, 10);
            return true;
        }
    }
    if (maps) {
        (void)fclose(maps);
    }
    return false;
}

static bool region_at(const struct thread *t, uint64_t address, struct region *region)
{
    for (FILE *maps = open_regions(t); next_region(maps, region);) {
        if (address >= region->begin && address < region->end) {
            (void)fclose(maps);
            return true;
        }
    }
    return false;
}

bool memory_is_shared(const struct thread *a, uint64_t in_a, const struct thread *b, uint64_t in_b)
{
    struct region x;
    struct region y;
    return in_a % PAGE_SIZE == in_b % PAGE_SIZE && region_at(a, in_a, &x) &&
           region_at(b, in_b, &y) && x.device == y.device && x.inode == y.inode &&
           x.offset + (in_a - x.begin) == y.offset + (in_b - y.begin);
}

/* ---- System V shared memory. A segment is a file without a name. ----------------------------- */

struct segment {
    struct segment *next;
    struct file *file;
    int id;
    struct shmid_ds status;
};

static bool shows(struct machine *m, const struct region *region, const struct segment *segment)
{
    struct stat real;
    return fstat(disk_file(m->disk, segment->file->inode, false), &real) == 0 &&
           real.st_dev == region->device && real.st_ino == region->inode;
}

static uint32_t attachments(struct machine *m, const struct segment *segment)
{
    uint32_t count = 0;
    struct region region;
    for (const struct process *process = m->processes; process; process = process->next) {
        for (FILE *maps = process->first ? open_regions(process->first) : NULL;
             next_region(maps, &region);) {
            count += shows(m, &region, segment);
        }
    }
    return count;
}

void segments_release(struct machine *m, bool all)
{
    for (struct segment **link = &m->segments; *link;) {
        struct segment *segment = *link;
        if (all || (segment->status.shm_perm.mode & SHM_DEST && !attachments(m, segment))) {
            *link = segment->next;
            file_release(m, segment->file);
            free(segment);
        } else {
            link = &segment->next;
        }
    }
}

static struct segment *first_segment(const struct thread *t)
{
    segments_release(t->machine, false);
    struct segment *segment = t->machine->segments;
    while (segment && segment->id != int_argument(t, 0)) {
        segment = segment->next;
    }
    return segment;
}

static long segment_new(struct thread *t, key_t key, uint64_t size_bytes, int flags)
{
    struct machine *m = t->machine;
    if (size_bytes == 0) {
        return -EINVAL;
    }
    if (size_bytes > m->memory_bytes || flags & SHM_HUGETLB) {
        return -ENOMEM;
    }
    struct file *file = memory_file(m);
    file->references++;
    const long error = disk_truncate(m->disk, file->inode, size_bytes);
    if (error < 0) {
        file_release(m, file);
        return error;
    }
    struct segment *segment = disk_alloc(sizeof *segment);
    segment->next = m->segments;
    segment->file = file;
    segment->id = (int)file->number;
    segment->status.shm_perm = (struct ipc_perm){
        key, GUEST_USER, GUEST_USER, GUEST_USER, GUEST_USER, .mode = (mode_t)flags & 0777};
    segment->status.shm_segsz = size_bytes;
    segment->status.shm_cpid = t->process->id;
    m->segments = segment;
    return segment->id;
}

static long on_shmget(struct thread *t)
{
    const key_t key = int_argument(t, 0);
    const int flags = int_argument(t, 2);
    segments_release(t->machine, false);
    const struct segment *segment = key == IPC_PRIVATE ? NULL : t->machine->segments;
    while (segment && segment->status.shm_perm.__key != key) {
        segment = segment->next;
    }
    if (!segment) {
        return key == IPC_PRIVATE || flags & IPC_CREAT ? segment_new(t, key, t->arguments[1], flags)
                                                       : -ENOENT;
    }
    return flags & IPC_CREAT && flags & IPC_EXCL         ? -EEXIST
           : t->arguments[1] > segment->status.shm_segsz ? -EINVAL
                                                         : segment->id;
}

static long on_shmat(struct thread *t)
{
    const struct segment *segment = first_segment(t);
    const int flags = int_argument(t, 2);
    if (!segment) {
        return -EINVAL;
    }
    const uint64_t at = t->arguments[1] - (flags & SHM_RND ? t->arguments[1] % PAGE_SIZE : 0);
    const int fixed = !at ? 0 : flags & SHM_REMAP ? MAP_FIXED : MAP_FIXED_NOREPLACE;
    const long address = map_inode(t, segment->file->inode, O_RDWR,
                                   (uint64_t[6]){at, segment->status.shm_segsz,
                                                 PROT_READ | (flags & SHM_RDONLY ? 0 : PROT_WRITE),
                                                 (uint64_t)(MAP_SHARED | fixed)});
    return address == -EEXIST ? -EINVAL : address;
}

static long on_shmdt(struct thread *t)
{
    struct region region;
    const bool begins = region_at(t, t->arguments[0], &region) && region.begin == t->arguments[0];
    for (const struct segment *s = begins ? t->machine->segments : NULL; s; s = s->next) {
        if (shows(t->machine, &region, s)) {
            return guest_call(&t->guest, SYS_munmap,
                              (uint64_t[6]){region.begin, s->status.shm_segsz});
        }
    }
    return -EINVAL;
}

static long on_shmctl(struct thread *t)
{
    struct segment *segment = first_segment(t);
    const int command = int_argument(t, 1);
    if (command != IPC_STAT && command != IPC_RMID) {
        return CALL_UNKNOWN;
    }
    if (!segment) {
        return -EINVAL;
    }
    if (command == IPC_RMID) {
        segment->status.shm_perm.mode |= SHM_DEST;
        segment->status.shm_perm.__key = IPC_PRIVATE;
        return 0;
    }
    segment->status.shm_nattch = attachments(t->machine, segment);
    return put(t, t->arguments[2], &segment->status, sizeof segment->status);
}

const struct call memory_calls[] = {
    {on_shmget, CALLS(SYS_shmget)},
    {on_shmat, CALLS(SYS_shmat)},
    {on_shmdt, CALLS(SYS_shmdt)},
    {on_shmctl, CALLS(SYS_shmctl)},
    {on_mmap, CALLS(SYS_mmap)},
    {on_msync, CALLS(SYS_msync)},
    {on_mincore, CALLS(SYS_mincore)},
    {on_memfd_create, CALLS(SYS_memfd_create)},
    {call_succeeds, CALLS(SYS_mlock, SYS_munlock, SYS_mlockall, SYS_munlockall)},
    {0},
};
