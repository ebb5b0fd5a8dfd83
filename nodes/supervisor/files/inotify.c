/* inotify: queues of what happens to watched files and folders. */
#include "nodes/supervisor/files/files_internal.h"

#define EVENTS_MAX 16384 /* Linux's fs.inotify.max_queued_events. */
#define HEAD_BYTES sizeof(struct inotify_event)

struct notifier {
    struct file file;
    struct machine *machine; /* Others may change what it watches on a volume. */
    LIST_HEAD(, file_watch) watches;
    int ids;
    struct bytes queue;
    uint32_t event_count;
    size_t last_bytes; /* Of the newest event. */
};

struct file_watch {
    LIST_ENTRY(file_watch) of_inode;
    LIST_ENTRY(file_watch) of_notifier;
    struct notifier *notifier;
    struct inode *inode; /* Held. */
    int id;
    uint32_t mask;
};

static void enqueue(struct machine *m, const struct file_watch *watch, uint32_t mask,
                    uint32_t cookie, const char *name)
{
    struct notifier *n = watch->notifier;
    struct inotify_event head = {.wd = watch->id, .mask = mask, .cookie = cookie};
    uint8_t event[HEAD_BYTES + NAME_MAX + 1] = {0};
    if (n->event_count >= EVENTS_MAX) {
        head = (struct inotify_event){.wd = -1, .mask = IN_Q_OVERFLOW};
    } else if (name) {
        head.len = (uint32_t)((strlen(name) / HEAD_BYTES + 1) * HEAD_BYTES);
        memcpy(event + HEAD_BYTES, name, strlen(name) + 1);
    }
    memcpy(event, &head, HEAD_BYTES);
    const size_t size_bytes = HEAD_BYTES + head.len;
    const bool repeats = n->event_count > 0 && n->last_bytes == size_bytes &&
                         memcmp(n->queue.data + n->queue.end - size_bytes, event, size_bytes) == 0;
    if (!repeats) {
        bytes_append(&n->queue, event, size_bytes);
        n->last_bytes = size_bytes;
        n->event_count++;
        file_announce(n->machine, &n->file, true, false);
        machines_wake(m, watch->inode);
    }
}

static void remove_watch(struct machine *m, struct file_watch *watch)
{
    if (watch->notifier->file.references > 0) {
        enqueue(m, watch, IN_IGNORED, 0, NULL);
    }
    LIST_REMOVE(watch, of_inode);
    LIST_REMOVE(watch, of_notifier);
    disk_drop(watch->inode);
    free(watch);
}

static void deliver(struct machine *m, struct inode *inode, uint32_t event, uint32_t cookie,
                    const char *name)
{
    for (struct file_watch *next, *watch = LIST_FIRST(&inode->watches); watch; watch = next) {
        const bool is_wanted = watch->mask & event & IN_ALL_EVENTS;
        next = LIST_NEXT(watch, of_inode);
        if (is_wanted) {
            enqueue(m, watch, event, cookie, name);
        }
        if (event == IN_DELETE_SELF || (is_wanted && watch->mask & IN_ONESHOT)) {
            remove_watch(m, watch);
        }
    }
}

void notify_self(struct machine *m, struct inode *inode, uint32_t event)
{
    deliver(m, inode, event, 0, NULL);
}

void notify_inode(struct machine *m, struct inode *inode, uint32_t event)
{
    event |= S_ISDIR(inode->mode) ? IN_ISDIR : 0;
    if (inode->name && inode->names > 0) {
        deliver(m, inode->parent, event, 0, inode->name);
    }
    notify_self(m, inode, event);
}

void notify_name(struct machine *m, const struct place *place, uint32_t event, uint32_t cookie)
{
    deliver(m, place->folder, event | (place->inode && S_ISDIR(place->inode->mode) ? IN_ISDIR : 0),
            cookie, place->name);
}

void notify_if_gone(struct machine *m, struct inode *inode)
{
    if (inode->names == 0 && inode->opens == 0) {
        notify_self(m, inode, IN_DELETE_SELF);
    }
}

/* ---- The descriptor ------------------------------------------------------------------------ */

static long read_events(struct thread *t, struct file *file, struct transfer *transfer)
{
    struct notifier *n = (struct notifier *)file;
    if (n->event_count == 0) {
        return call_wait_for(t, file, POLLIN, 0);
    }
    const uint8_t *first = n->queue.data + n->queue.begin;
    size_t size_bytes = 0;
    for (struct inotify_event head; n->event_count > 0; n->event_count--) {
        memcpy(&head, first + size_bytes, HEAD_BYTES);
        if (size_bytes + HEAD_BYTES + head.len > transfer->size_bytes) {
            break;
        }
        size_bytes += HEAD_BYTES + head.len;
    }
    n->queue.begin += size_bytes;
    return size_bytes ? transfer_give(t, transfer, first, size_bytes) : -EINVAL;
}

static size_t queued_bytes(const struct file *file)
{
    return bytes_size(&((const struct notifier *)file)->queue);
}

static uint32_t notifier_events(const struct file *file)
{
    return queued_bytes(file) ? POLLIN : 0;
}

static void close_notifier(struct machine *m, struct file *file)
{
    struct notifier *n = (struct notifier *)file;
    for (struct file_watch *next, *watch = LIST_FIRST(&n->watches); watch; watch = next) {
        next = LIST_NEXT(watch, of_notifier);
        remove_watch(m, watch);
    }
    free(n->queue.data);
}

static const struct file_type notifier_type = {.read = read_events,
                                               .events = notifier_events,
                                               .readable_bytes = queued_bytes,
                                               .close = close_notifier};

static long on_init(struct thread *t)
{
    const int flags = t->call == SYS_inotify_init1 ? int_argument(t, 0) : 0;
    if (flags & ~(IN_NONBLOCK | IN_CLOEXEC)) {
        return -EINVAL;
    }
    struct notifier *n = file_new(t->machine, &notifier_type, sizeof *n, flags);
    n->machine = t->machine;
    return descriptor_add(t, &n->file, 0, flags & IN_CLOEXEC);
}

static long set_watch(struct notifier *n, struct inode *inode, uint32_t mask)
{
    struct file_watch *watch = LIST_FIRST(&inode->watches);
    while (watch && watch->notifier != n) {
        watch = LIST_NEXT(watch, of_inode);
    }
    if (!watch) {
        watch = disk_alloc(sizeof *watch);
        *watch = (struct file_watch){.notifier = n, .inode = inode, .id = ++n->ids};
        LIST_INSERT_HEAD(&inode->watches, watch, of_inode);
        LIST_INSERT_HEAD(&n->watches, watch, of_notifier);
        disk_hold(inode);
    } else if (mask & IN_MASK_CREATE) {
        return -EEXIST;
    }
    watch->mask = mask | (mask & IN_MASK_ADD ? watch->mask : 0);
    return watch->id;
}

static long on_add_watch(struct thread *t)
{
    struct file *file = first_file(t);
    const uint32_t mask = (uint32_t)t->arguments[2];
    struct inode *inode;
    if (!file || file->type != &notifier_type || mask == 0) {
        return file ? -EINVAL : -EBADF;
    }
    const long error = path_inode(t, at_of(t, t->arguments + 1),
                                  mask & IN_DONT_FOLLOW ? AT_SYMLINK_NOFOLLOW : 0, &inode);
    if (error || (mask & IN_ONLYDIR && !S_ISDIR(inode->mode))) {
        return error ? error : -ENOTDIR;
    }
    return disk_permits(&t->process->user, inode, R_OK)
               ? set_watch((struct notifier *)file, inode, mask)
               : -EACCES;
}

static long on_remove_watch(struct thread *t)
{
    struct file *file = first_file(t);
    struct file_watch *watch = file && file->type == &notifier_type
                                   ? LIST_FIRST(&((struct notifier *)file)->watches)
                                   : NULL;
    while (watch && watch->id != int_argument(t, 1)) {
        watch = LIST_NEXT(watch, of_notifier);
    }
    if (!watch) {
        return file ? -EINVAL : -EBADF;
    }
    remove_watch(t->machine, watch);
    return 0;
}

const struct call inotify_calls[] = {
    {on_init, CALLS(SYS_inotify_init, SYS_inotify_init1)},
    {on_add_watch, CALLS(SYS_inotify_add_watch)},
    {on_remove_watch, CALLS(SYS_inotify_rm_watch)},
    {0},
};
