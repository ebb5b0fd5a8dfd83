/* System V shared memory. A segment is a file without a name. */
#include "nodes/supervisor/files/files_internal.h"

#include <sys/mman.h>
#include <sys/shm.h>

struct segment {
    struct segment *next;
    struct file *file;
    int id;
    struct shmid_ds status;
};

static uint32_t attachments(struct machine *m, const struct segment *segment)
{
    uint32_t count = 0;
    struct region region;
    for (const struct process *process = m->processes; process; process = process->next) {
        for (FILE *maps = process->first ? regions_open(process->first) : NULL;
             regions_next(maps, &region);) {
            count += region_shows(&region, segment->file->inode);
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
    struct file *file = memory_file(t);
    file->references++;
    const long error = disk_truncate(file->inode->disk, file->inode, size_bytes);
    if (error < 0) {
        file_release(m, file);
        return error;
    }
    struct segment *segment = disk_alloc(sizeof *segment);
    segment->next = m->segments;
    segment->file = file;
    segment->id = (int)file->number;
    segment->status.shm_perm = (struct ipc_perm){key,
                                                 file->inode->user,
                                                 file->inode->group,
                                                 file->inode->user,
                                                 file->inode->group,
                                                 .mode = (mode_t)flags & 0777};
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
    const long address = memory_map(t, segment->file->inode, O_RDWR,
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
        if (region_shows(&region, s->file->inode)) {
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

const struct call segment_calls[] = {
    {on_shmget, CALLS(SYS_shmget)},
    {on_shmat, CALLS(SYS_shmat)},
    {on_shmdt, CALLS(SYS_shmdt)},
    {on_shmctl, CALLS(SYS_shmctl)},
    {0},
};
