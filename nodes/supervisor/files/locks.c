/* Advisory locks. A process owns its fcntl locks; an open file owns its flock and OFD locks. */
#include "nodes/supervisor/files/files_internal.h"

#include <sys/file.h>

/* flock and fcntl do not see each other, so flock locks a byte beyond all others. */
#define FLOCK_BYTE (UINT64_MAX - 1)

#define DEADLOCK_STEPS_MAX 10 /* As in Linux. */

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
        machines_wake(m, inode);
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

/* Read the lock that the thread's fcntl() asks for. */
static long get_lock(const struct thread *t, const struct file *file, struct flock *request,
                     struct lock *lock)
{
    const bool of_file = int_argument(t, 1) >= F_OFD_GETLK;
    if (!get(t, t->arguments[2], request, sizeof *request)) {
        return -EFAULT;
    }
    if (!file || !file->inode || (uint16_t)request->l_whence > SEEK_END ||
        (uint16_t)request->l_type > F_UNLCK || (of_file && request->l_pid)) {
        return -EINVAL;
    }
    const uint64_t from = request->l_whence == SEEK_CUR   ? file->offset
                          : request->l_whence == SEEK_END ? disk_size(file->inode)
                                                          : 0;
    const uint64_t start = from + (uint64_t)request->l_start;
    const uint64_t other = request->l_len ? start + (uint64_t)request->l_len : FLOCK_BYTE;
    *lock = (struct lock){.owner = of_file ? (const void *)file : t->process,
                          .process_id = of_file ? -1 : t->process->id,
                          .exclusive = request->l_type == F_WRLCK,
                          .begin = sim_min(start, other),
                          .end = sim_max(start, other)};
    return start > INT64_MAX || (request->l_len < 0 && other > INT64_MAX) ? -EINVAL : 0;
}

/* The lock for which a thread of the process `owner` waits, or NULL. */
static const struct lock *awaited_by(const struct machine *m, const void *owner)
{
    for (uint32_t i = 0; i < m->thread_count; i++) {
        const struct thread *t = m->threads[i];
        struct flock request;
        struct lock wanted;
        if (t->process == owner && t->wait == WAIT_CHANGE && t->call == SYS_fcntl &&
            int_argument(t, 1) == F_SETLKW && get_lock(t, first_file(t), &request, &wanted) == 0) {
            return conflict(first_file(t)->inode, &wanted);
        }
    }
    return NULL;
}

static bool would_deadlock(const struct thread *t, const struct lock *held)
{
    for (int step = 0; held && held->owner != t->process && step < DEADLOCK_STEPS_MAX; step++) {
        held = awaited_by(t->machine, held->owner);
    }
    return held && held->owner == t->process;
}

/* Extend a lock over its owner's locks of the same type that touch it. */
static void merge(const struct inode *inode, struct lock *wanted)
{
    for (const struct lock *lock = inode->locks; lock; lock = lock->next) {
        if (lock->owner == wanted->owner && lock->process_id == wanted->process_id &&
            lock->exclusive == wanted->exclusive && lock->end >= wanted->begin &&
            lock->begin <= wanted->end) {
            wanted->begin = sim_min(wanted->begin, lock->begin);
            wanted->end = sim_max(wanted->end, lock->end);
        }
    }
}

static long change(struct thread *t, struct inode *inode, struct lock wanted, bool locks,
                   bool waits)
{
    const struct lock *held = locks ? conflict(inode, &wanted) : NULL;
    if (held && t->call == SYS_flock) { /* A conversion gives up the old lock first. */
        unlock(t->machine, inode, &wanted);
    }
    if (held) {
        t->restarts = true;
        return !waits                                                  ? -EAGAIN
               : wanted.owner == t->process && would_deadlock(t, held) ? -EDEADLK
                                                                       : call_wait(t, WAIT_CHANGE);
    }
    if (locks) {
        merge(inode, &wanted);
    }
    unlock(t->machine, inode, &wanted);
    if (locks) {
        add_lock(&inode->locks, wanted);
    }
    return 0;
}

long lock_control(struct thread *t, struct file *file, int command)
{
    struct flock request;
    struct lock wanted;
    const long error = file->flags & O_PATH ? -EBADF : get_lock(t, file, &request, &wanted);
    if (error) {
        return error;
    }
    if (command != F_GETLK && command != F_OFD_GETLK) {
        if (request.l_type != F_UNLCK &&
            (file->flags & O_ACCMODE) == (wanted.exclusive ? O_RDONLY : O_WRONLY)) {
            return -EBADF;
        }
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
    struct file *file = usable_file(t);
    const int operation = int_argument(t, 1);
    const int type = operation & ~LOCK_NB;
    if (!inode_file_of(file) || (type != LOCK_SH && type != LOCK_EX && type != LOCK_UN)) {
        return file ? -EINVAL : -EBADF;
    }
    const struct lock wanted = {
        .owner = file, .exclusive = operation & LOCK_EX, .begin = FLOCK_BYTE, .end = UINT64_MAX};
    return change(t, file->inode, wanted, !(operation & LOCK_UN), !(operation & LOCK_NB));
}

const struct call lock_calls[] = {{on_flock, CALLS(SYS_flock)}, {0}};
