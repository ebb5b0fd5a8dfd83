/* Mapped files and shared memory. All other changes of a guest's memory run without the supervisor.
 */
#include "nodes/supervisor/files/files_internal.h"

#include <fnmatch.h>
#include <sys/mman.h>
#include <sys/sysmacros.h>

long memory_map(struct thread *t, struct inode *inode, int access, uint64_t a[6])
{
    struct machine *m = t->machine;
    const int own = disk_file(inode->disk, inode, false);
    if (own == -ENOMEM) {
        notice_limit(m, t->process->program, "maps more files than this computer allows");
    }
    const long real = own < 0 ? own : guest_open(&t->guest, &m->shared, own, access);
    if (real < 0) {
        return real;
    }
    m->disk->corrupted |= inode->corrupted;
    a[4] = (uint64_t)real;
    const long address = guest_map_file(&t->guest, own, a);
    (void)guest_call(&t->guest, SYS_close, (uint64_t[6]){(uint64_t)real});
    return address;
}

static long on_mmap(struct thread *t)
{
    struct file *file = descriptor_file(t->process, int_argument(t, 4));
    uint64_t a[6];
    memcpy(a, t->arguments, sizeof a);
    if (!file || file->flags & O_PATH) {
        return -EBADF;
    }
    if (file->inode && file->inode->device && inode_file_of(file) &&
        minor(file->inode->device) == DEVICE_ZERO) {
        a[3] |= MAP_ANONYMOUS;
        return guest_call(&t->guest, SYS_mmap, a);
    }
    if (!inode_file_of(file) || !S_ISREG(file->inode->mode)) {
        return -ENODEV;
    }
    if (file->inode->name && fnmatch("lib[al]san.so*", file->inode->name, 0) == 0) {
        call_uses(t, "LeakSanitizer");
    }
    const long address = memory_map(t, file->inode, file->flags & O_ACCMODE, a);
    if (address >= 0 && a[3] & MAP_SHARED && is_writable(file)) {
        disk_note_mapping(file->inode->disk, file->inode,
                          a[2] & PROT_WRITE ? MAPPED_WRITABLE : MAPPED_READABLE);
        file->inode->mapper = file->number;
    }
    return address;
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

struct file *memory_file(struct thread *t)
{
    struct disk *disk = t->machine->disk;
    return inode_open(
        t->machine,
        disk_new_inode_in(disk, disk->mounts[MOUNT_SHM], &t->process->user, S_IFREG | ACCESSPERMS),
        O_RDWR);
}

static long on_memfd_create(struct thread *t)
{
    const unsigned flags = (unsigned)t->arguments[1];
    if (flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) {
        call_uses(t, "memfd_create flags %#x", flags);
        return -EINVAL;
    }
    struct file *file = memory_file(t);
    file->inode->seals = flags & MFD_ALLOW_SEALING ? 0 : F_SEAL_SEAL;
    return descriptor_add(t, file, 0, flags & MFD_CLOEXEC);
}

long seal_control(struct thread *t, struct file *file, int command, uint64_t argument)
{
    struct inode *inode = file->inode;
    if (inode->mount <= MOUNT_DATA || !S_ISREG(inode->mode)) {
        return -EINVAL;
    }
    if (command == F_GET_SEALS) {
        return inode->seals;
    }
    if (!is_writable(file) || inode->seals & F_SEAL_SEAL) {
        return -EPERM;
    }
    /* The real kernel knows the mappings, and guards against new ones. */
    if (fcntl(disk_file(inode->disk, inode, true), F_ADD_SEALS, (int)argument) != 0) {
        return -errno;
    }
    inode->seals |= (uint32_t)argument;
    return 0;
}

/* ---- What processes share. The real kernel knows, also after fork, munmap and mremap. -------- */

FILE *regions_open(const struct thread *t)
{
    char path[40];
    (void)snprintf(path, sizeof path, "/proc/%d/maps", (int)t->guest.id);
    return fopen(path, "re");
}

bool regions_next(FILE *maps, struct region *region)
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

bool region_at(const struct thread *t, uint64_t address, struct region *region)
{
    for (FILE *maps = regions_open(t); regions_next(maps, region);) {
        if (address >= region->begin && address < region->end) {
            (void)fclose(maps);
            return true;
        }
    }
    return false;
}

uint64_t memory_key(const struct thread *t, uint64_t address)
{
    struct region region;
    return region_at(t, address, &region) ? sim_mix64(sim_mix64(region.device) + region.inode) +
                                                region.offset + (address - region.begin)
                                          : MEMORY_PRIVATE;
}

bool region_shows(const struct region *region, const struct inode *inode)
{
    struct stat real;
    return inode->file_number == region->inode && fstat(inode->file, &real) == 0 &&
           real.st_dev == region->device;
}

const struct call memory_calls[] = {
    {on_mmap, CALLS(SYS_mmap)},
    {on_mincore, CALLS(SYS_mincore)},
    {on_memfd_create, CALLS(SYS_memfd_create)},
    {call_succeeds, CALLS(SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall, SYS_munlockall)},
    {0},
};
