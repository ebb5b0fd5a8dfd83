/* The many forms of read and write. Each becomes a transfer, which the file's type carries out. */
#include "nodes/supervisor/kernel/kernel.h"

#include <sys/socket.h>

/* The transfer's parts without their first `done_bytes`. */
static size_t rest_of(const struct thread *t, const struct transfer *transfer,
                      struct iovec rest[IOV_MAX])
{
    size_t skip = t->done_bytes;
    for (size_t i = 0; i < transfer->part_count; i++) {
        const size_t skipped = sim_min(skip, transfer->parts[i].iov_len);
        rest[i].iov_base = (void *)((uintptr_t)transfer->parts[i].iov_base + skipped);
        rest[i].iov_len = transfer->parts[i].iov_len - skipped;
        skip -= skipped;
    }
    return transfer->part_count;
}

long transfer_take(struct thread *t, const struct transfer *transfer, size_t size_bytes)
{
    struct iovec rest[IOV_MAX];
    const struct iovec here = {t->machine->buffer, sim_min(size_bytes, TRANSFER_BYTES)};
    if (transfer->is_own) {
        size_bytes = sim_min(here.iov_len, transfer->size_bytes - t->done_bytes);
        memcpy(here.iov_base, (uint8_t *)transfer->parts->iov_base + t->done_bytes, size_bytes);
        return (long)size_bytes;
    }
    const ssize_t count =
        process_vm_readv(t->guest.id, &here, 1, rest, rest_of(t, transfer, rest), 0);
    return count < 0 ? -EFAULT : count;
}

long transfer_give(struct thread *t, const struct transfer *transfer, const void *data,
                   size_t size_bytes)
{
    struct iovec rest[IOV_MAX];
    const struct iovec here = {(void *)data, size_bytes};
    if (transfer->is_own) {
        size_bytes = sim_min(size_bytes, transfer->size_bytes - t->done_bytes);
        memcpy((uint8_t *)transfer->parts->iov_base + t->done_bytes, data, size_bytes);
        return (long)size_bytes;
    }
    const ssize_t count =
        process_vm_writev(t->guest.id, &here, 1, rest, rest_of(t, transfer, rest), 0);
    return count < 0 ? -EFAULT : count;
}

long transfer_get_parts(const struct thread *t, struct transfer *transfer, struct iovec *parts,
                        uint64_t address, uint64_t count)
{
    if (count > IOV_MAX || !get(t, address, parts, count * sizeof *parts)) {
        return count > IOV_MAX ? -EINVAL : -EFAULT;
    }
    for (size_t i = 0; i < count; i++) {
        if (parts[i].iov_len > SSIZE_MAX) {
            return -EINVAL;
        }
        parts[i].iov_len = sim_min(parts[i].iov_len, TRANSFER_BYTES_MAX - transfer->size_bytes);
        transfer->size_bytes += parts[i].iov_len;
    }
    transfer->parts = parts;
    transfer->part_count = count;
    return 0;
}

bool file_permits(const struct file *file, bool writes)
{
    return file && !(file->flags & O_PATH) &&
           (file->flags & O_ACCMODE) != (writes ? O_RDONLY : O_WRONLY);
}

bool file_has_offset(const struct file *file)
{
    return file->inode && !file->type->events;
}

static long carry_out(struct thread *t, bool writes, bool placed, struct transfer *transfer)
{
    struct file *file = first_file(t);
    transfer->offset = placed ? (int64_t)t->arguments[3] : -1;
    if (placed && (transfer->offset < 0 || (file && !file_has_offset(file)))) {
        return transfer->offset < 0 ? -EINVAL : -ESPIPE;
    }
    if (!file || !file_permits(file, writes)) {
        return -EBADF;
    }
    if (writes) {
        return file->type->write ? file->type->write(t, file, transfer) : -EINVAL;
    }
    return file->type->read ? file->type->read(t, file, transfer) : -EINVAL;
}

static long on_plain(struct thread *t)
{
    const struct iovec part = {(void *)t->arguments[1],
                               sim_min(t->arguments[2], TRANSFER_BYTES_MAX)};
    struct transfer transfer = {.parts = &part, .part_count = 1, .size_bytes = part.iov_len};
    return carry_out(t, t->call == SYS_write || t->call == SYS_pwrite64,
                     t->call == SYS_pread64 || t->call == SYS_pwrite64, &transfer);
}

static long on_vector(struct thread *t)
{
    const bool has_flags = t->call == SYS_preadv2 || t->call == SYS_pwritev2;
    const bool placed =
        has_flags ? t->arguments[3] != UINT64_MAX : t->call == SYS_preadv || t->call == SYS_pwritev;
    const bool writes = t->call == SYS_writev || t->call == SYS_pwritev || t->call == SYS_pwritev2;
    const int flags = has_flags ? int_argument(t, 5) : 0;
    if (flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)) {
        call_uses(t, "RWF flags 0x%x", (unsigned)flags);
        return -EOPNOTSUPP;
    }
    struct iovec parts[IOV_MAX];
    struct transfer transfer = {.flags = flags & RWF_NOWAIT ? MSG_DONTWAIT : 0,
                                .file_flags = (flags & RWF_DSYNC ? O_DSYNC : 0) |
                                              (flags & RWF_SYNC ? O_SYNC : 0) |
                                              (flags & RWF_APPEND ? O_APPEND : 0)};
    const long error = transfer_get_parts(t, &transfer, parts, t->arguments[1], t->arguments[2]);
    return error ? error : carry_out(t, writes, placed, &transfer);
}

const struct call io_calls[] = {
    {on_plain, CALLS(SYS_read, SYS_write, SYS_pread64, SYS_pwrite64)},
    {on_vector, CALLS(SYS_readv, SYS_writev, SYS_preadv, SYS_pwritev, SYS_preadv2, SYS_pwritev2)},
    {0},
};
