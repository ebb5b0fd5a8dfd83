/* Advisory locks. A process owns its fcntl locks; an open file owns its flock and OFD locks. */
#include "nodes/supervisor/kernel.h"

#include <sys/file.h>

/* flock and fcntl do not see each other, so flock locks a byte beyond all others. */
#define FLOCK_BYTE (UINT64_MAX - 1)

struct lock {
    struct lock *next;
    const void *owner;
    int process_id;
    bool exclusive;
    uint64_t begin;
    uint64_t end;
};

static void add_lock(struct lock **list, struct lock lock)
{
    lock.next = *list;
    *list = memcpy(disk_alloc(sizeof lock), &lock, sizeof lock);
}

static void unlock(struct machine *m, struct inode *inode, const struct lock *range)
{
    for (struct lock **link = &inode->locks; *link;) {
        struct lock *lock = *link;
        if (lock->owner != range->owner || lock->end <= range->begin || lock->begin >= range->end) {
            link = &lock->next;
            continue;
        }
        *link = lock->next;
        struct lock before = *lock;
        struct lock behind = *lock;
        before.end = range->begin;
        behind.begin = range->end;
        free(lock);
        if (before.begin < before.end) {
            add_lock(link, before);
        }
        if (behind.begin < behind.end) {
            add_lock(link, behind);
        }
        m->changed = true;
    }
}

void locks_release(struct machine *m, struct inode *inode, const void *owner)
{
    if (inode) {
        unlock(m, inode, &(struct lock){.owner = owner, .end = UINT64_MAX});
    }
}

static const struct lock *conflict(const struct inode *inode, const struct lock *wanted)
{
    const struct lock *lock = inode->locks;
    while (lock && (lock->owner == wanted->owner || !(lock->exclusive || wanted->exclusive) ||
                    lock->end <= wanted->begin || lock->begin >= wanted->end)) {
        lock = lock->next;
    }
    return lock;
}

static long change(struct thread *t, struct inode *inode, struct lock wanted, bool locks,
                   bool waits)
{
    if (locks && conflict(inode, &wanted)) {
        t->restarts = true;
        return waits ? call_wait(t, WAIT_CHANGE) : -EAGAIN;
    }
    unlock(t->machine, inode, &wanted);
    if (locks) {
        add_lock(&inode->locks, wanted);
    }
    return 0;
}

long lock_control(struct thread *t, struct file *file, int command)
{
    const bool of_file = command >= F_OFD_GETLK;
    struct flock request;
    if (!file->inode || !get(t, t->arguments[2], &request, sizeof request)) {
        return -EINVAL;
    }
    const uint64_t from = request.l_whence == SEEK_CUR   ? file->offset
                          : request.l_whence == SEEK_END ? disk_size(file->inode)
                                                         : 0;
    const uint64_t start = from + (uint64_t)request.l_start;
    const uint64_t other = request.l_len ? start + (uint64_t)request.l_len : FLOCK_BYTE;
    const struct lock wanted = {.owner = of_file ? (void *)file : (void *)t->process,
                                .process_id = of_file ? -1 : t->process->id,
                                .exclusive = request.l_type == F_WRLCK,
                                .begin = sim_min(start, other),
                                .end = start < other ? other : start};
    if (command != F_GETLK && command != F_OFD_GETLK) {
        return change(t, file->inode, wanted, request.l_type != F_UNLCK,
                      command == F_SETLKW || command == F_OFD_SETLKW);
    }
    const struct lock *held = conflict(file->inode, &wanted);
    request.l_type = (short)(!held ? F_UNLCK : held->exclusive ? F_WRLCK : F_RDLCK);
    if (held) {
        request.l_whence = SEEK_SET;
        request.l_start = (off_t)held->begin;
        request.l_len = held->end == FLOCK_BYTE ? 0 : (off_t)(held->end - held->begin);
        request.l_pid = held->process_id;
    }
    return put(t, t->arguments[2], &request, sizeof request);
}

static long on_flock(struct thread *t)
{
    struct file *file = first_file(t);
    const int operation = int_argument(t, 1);
    if (!file || !file->inode) {
        return file ? -EINVAL : -EBADF;
    }
    const struct lock wanted = {
        .owner = file, .exclusive = operation & LOCK_EX, .begin = FLOCK_BYTE, .end = UINT64_MAX};
    return change(t, file->inode, wanted, !(operation & LOCK_UN), !(operation & LOCK_NB));
}

const struct call lock_calls[] = {{on_flock, CALLS(SYS_flock)}, {0}};
