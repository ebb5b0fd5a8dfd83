#include "nodes/supervisor/tasks/ipc.h"

#define OBJECTS_MAX 1024
#define QUEUE_BYTES 16384 /* kernel.msgmnb */

time_t ipc_time(const struct thread *t)
{
    return (time_t)(t->machine->disk->wall_ns / SIM_S);
}

struct ipc_item *ipc_append(struct ipc_object *object, long tag, size_t size_bytes)
{
    struct ipc_item **link = &object->items;
    while (*link) {
        link = &(*link)->next;
    }
    *link = disk_alloc(sizeof **link + size_bytes);
    (*link)->tag = tag;
    (*link)->size_bytes = size_bytes;
    return *link;
}

void ipc_remove(struct ipc_item **link)
{
    struct ipc_item *item = *link;
    *link = item->next;
    free(item);
}

static void destroy(struct ipc_object **link)
{
    struct ipc_object *object = *link;
    *link = object->next;
    while (object->items) {
        ipc_remove(&object->items);
    }
    free(object);
}

void ipc_release(struct machine *m)
{
    while (m->tasks.ipc_objects) {
        destroy(&m->tasks.ipc_objects);
    }
}

static bool is_owner(const struct thread *t, const struct ipc_perm *rights)
{
    const uid_t id = t->process->user.id;
    return id == 0 || id == rights->uid || id == rights->cuid;
}

static bool permits(const struct thread *t, const struct ipc_perm *rights, int access)
{
    const struct credentials *user = &t->process->user;
    const struct inode as_file = {.mode = rights->mode,
                                  .user = is_owner(t, rights) ? user->id : rights->uid,
                                  .group = rights->gid};
    return disk_permits(user, &as_file, access & (R_OK | W_OK));
}

static long create(struct thread *t, enum ipc_kind kind, uint32_t count, int flags)
{
    const struct credentials *user = &t->process->user;
    struct ipc_object *object = disk_alloc(sizeof *object + count * sizeof(struct semaphore));
    object->next = t->machine->tasks.ipc_objects;
    object->kind = kind;
    object->id = (int)++t->machine->numbers;
    object->count = count;
    object->status.rights =
        (struct ipc_perm){int_argument(t, 0), user->id,    user->group,
                          user->id,           user->group, .mode = (mode_t)flags & ACCESSPERMS};
    if (kind == IPC_QUEUE) {
        object->status.queue.msg_qbytes = QUEUE_BYTES;
    } else {
        object->status.set.sem_nsems = count;
    }
    object->status.set.sem_ctime = ipc_time(t); /* A queue has it in the same place. */
    t->machine->tasks.ipc_objects = object;
    return object->id;
}

long ipc_get(struct thread *t, enum ipc_kind kind, uint32_t count, int flags)
{
    const key_t key = int_argument(t, 0);
    uint32_t objects = 0;
    for (const struct ipc_object *each = t->machine->tasks.ipc_objects; each; each = each->next) {
        objects += each->kind == kind;
        if (key != IPC_PRIVATE && each->kind == kind && each->status.rights.__key == key) {
            return flags & IPC_CREAT && flags & IPC_EXCL                               ? -EEXIST
                   : count > each->count                                               ? -EINVAL
                   : permits(t, &each->status.rights, flags >> 6 | flags >> 3 | flags) ? each->id
                                                                                       : -EACCES;
        }
    }
    if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) {
        return -ENOENT;
    }
    return kind == IPC_SEMAPHORES && count == 0 ? -EINVAL
           : objects >= OBJECTS_MAX             ? -ENOSPC
                                                : create(t, kind, count, flags);
}

static struct ipc_object **link_of(const struct thread *t, enum ipc_kind kind)
{
    struct ipc_object **link = &t->machine->tasks.ipc_objects;
    while (*link && ((*link)->kind != kind || (*link)->id != int_argument(t, 0))) {
        link = &(*link)->next;
    }
    return link;
}

long ipc_find(const struct thread *t, enum ipc_kind kind, int access, struct ipc_object **found)
{
    *found = *link_of(t, kind);
    if (!*found) {
        return t->again ? -EIDRM : -EINVAL;
    }
    return permits(t, &(*found)->status.rights, access) ? 0 : -EACCES;
}

static long set_status(const struct thread *t, struct ipc_object *object, uint64_t address,
                       size_t size_bytes)
{
    struct msqid_ds new;
    if (!get(t, address, &new, size_bytes)) {
        return -EFAULT;
    }
    if (object->kind == IPC_QUEUE) {
        if (new.msg_qbytes >
            (t->process->user.id == 0 ? t->machine->memory_bytes / OBJECTS_MAX : QUEUE_BYTES)) {
            return -EPERM;
        }
        object->status.queue.msg_qbytes = new.msg_qbytes;
    }
    object->status.rights.uid = new.msg_perm.uid;
    object->status.rights.gid = new.msg_perm.gid;
    object->status.rights.mode = new.msg_perm.mode &ACCESSPERMS;
    object->status.set.sem_ctime = ipc_time(t);
    return 0;
}

long ipc_control(struct thread *t, enum ipc_kind kind, int command, uint64_t address)
{
    const size_t size_bytes = kind == IPC_QUEUE ? sizeof(struct msqid_ds) : sizeof(struct semid_ds);
    struct ipc_object *object;
    if (command != IPC_STAT && command != IPC_SET && command != IPC_RMID) {
        return CALL_UNKNOWN;
    }
    const long error = ipc_find(t, kind, command == IPC_STAT ? R_OK : 0, &object);
    if (error || command == IPC_STAT) {
        return error ? error : put(t, address, &object->status, size_bytes);
    }
    if (!is_owner(t, &object->status.rights)) {
        return -EPERM;
    }
    t->machine->changed = true;
    if (command == IPC_SET) {
        return set_status(t, object, address, size_bytes);
    }
    destroy(link_of(t, kind));
    return 0;
}
