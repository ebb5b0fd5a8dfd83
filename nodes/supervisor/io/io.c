/* The many forms of read and write. Each becomes a transfer, which the file's type carries out. */
#include "nodes/supervisor/kernel.h"

#include <sys/socket.h>

#define PARTS_MAX 1024

/* The transfer's parts without their first `done_bytes`. */
static size_t rest_of(const struct thread *t, const struct transfer *transfer,
                      struct iovec rest[PARTS_MAX])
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
    struct iovec rest[PARTS_MAX];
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
    struct iovec rest[PARTS_MAX];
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

static long carry_out(struct thread *t, bool writes, struct transfer *transfer)
{
    struct file *file = first_file(t);
    if (!file || file->flags & O_PATH ||
        (file->flags & O_ACCMODE) == (writes ? O_RDONLY : O_WRONLY)) {
        return -EBADF;
    }
    if (transfer->offset != -1 && (!file->inode || transfer->offset < 0)) {
        return file->inode ? -EINVAL : -ESPIPE;
    }
    for (size_t i = 0; i < transfer->part_count; i++) {
        transfer->size_bytes += sim_min(transfer->parts[i].iov_len, INT_MAX);
    }
    if (writes) {
        return file->type->write ? file->type->write(t, file, transfer) : -EINVAL;
    }
    return file->type->read ? file->type->read(t, file, transfer) : -EINVAL;
}

static long carry_out_parts(struct thread *t, bool writes, uint64_t address, uint64_t count,
                            struct transfer *transfer)
{
    struct iovec parts[PARTS_MAX];
    if (count > PARTS_MAX || !get(t, address, parts, count * sizeof *parts)) {
        return count > PARTS_MAX ? -EINVAL : -EFAULT;
    }
    transfer->parts = parts;
    transfer->part_count = count;
    const long result = carry_out(t, writes, transfer);
    transfer->parts = NULL;
    return result;
}

static long on_plain(struct thread *t)
{
    const struct iovec part = {(void *)t->arguments[1], t->arguments[2]};
    const bool placed = t->call == SYS_pread64 || t->call == SYS_pwrite64;
    struct transfer transfer = {
        .parts = &part, .part_count = 1, .offset = placed ? (int64_t)t->arguments[3] : -1};
    return carry_out(t, t->call == SYS_write || t->call == SYS_pwrite64, &transfer);
}

static long on_vector(struct thread *t)
{
    const bool placed = t->call != SYS_readv && t->call != SYS_writev;
    const bool writes = t->call == SYS_writev || t->call == SYS_pwritev || t->call == SYS_pwritev2;
    if ((t->call == SYS_preadv2 || t->call == SYS_pwritev2) && int_argument(t, 5) != 0) {
        return -EOPNOTSUPP;
    }
    struct transfer transfer = {.offset = placed ? (int64_t)t->arguments[3] : -1};
    return carry_out_parts(t, writes, t->arguments[1], t->arguments[2], &transfer);
}

static bool is_no_socket(const struct thread *t)
{
    return first_file(t) && !S_ISSOCK(first_file(t)->type->mode);
}

static long on_addressed(struct thread *t)
{
    const bool writes = t->call == SYS_sendto;
    const struct iovec part = {(void *)t->arguments[1], t->arguments[2]};
    struct transfer transfer = {.parts = &part,
                                .part_count = 1,
                                .offset = -1,
                                .flags = int_argument(t, 3),
                                .address = t->arguments[4],
                                .address_bytes = (uint32_t)t->arguments[5]};
    if (is_no_socket(t)) {
        return -ENOTSOCK;
    }
    if (!writes && transfer.address && !get(t, t->arguments[5], &transfer.address_bytes, 4)) {
        return -EFAULT;
    }
    const long result = carry_out(t, writes, &transfer);
    if (!writes && transfer.address && result >= 0) {
        (void)put(t, t->arguments[5], &transfer.address_bytes, 4);
    }
    return result;
}

static long carry_out_message(struct thread *t, bool writes, uint64_t address, int flags)
{
    struct msghdr header;
    if (is_no_socket(t) || !get(t, address, &header, sizeof header)) {
        return is_no_socket(t) ? -ENOTSOCK : -EFAULT;
    }
    if (writes && header.msg_controllen > 0) {
        return CALL_UNKNOWN; /* Descriptors cannot be passed. */
    }
    struct transfer transfer = {.offset = -1,
                                .flags = flags,
                                .address = (uint64_t)header.msg_name,
                                .address_bytes = header.msg_namelen};
    const long result =
        carry_out_parts(t, writes, (uint64_t)header.msg_iov, header.msg_iovlen, &transfer);
    if (!writes && result >= 0) {
        header.msg_namelen = transfer.address_bytes;
        header.msg_controllen = 0;
        header.msg_flags = transfer.result_flags;
        (void)put(t, address, &header, sizeof header);
    }
    return result;
}

static long on_message(struct thread *t)
{
    return carry_out_message(t, t->call == SYS_sendmsg, t->arguments[1], int_argument(t, 2));
}

/* Handles the first message only, as the call may. */
static long on_messages(struct thread *t)
{
    const long result =
        carry_out_message(t, t->call == SYS_sendmmsg, t->arguments[1], int_argument(t, 3));
    if (result < 0) {
        return result;
    }
    (void)put(t, t->arguments[1] + offsetof(struct mmsghdr, msg_len), &(uint32_t){(uint32_t)result},
              4);
    return 1;
}

/* The bytes pass through the shared page, from where they are written like any others. */
static long on_sendfile(struct thread *t)
{
    struct machine *m = t->machine;
    struct file *from = descriptor_file(t->process, int_argument(t, 1));
    struct file *to = first_file(t);
    if (!from || !to || !from->inode || !S_ISREG(from->inode->mode)) {
        return from && to ? -EINVAL : -EBADF;
    }
    uint64_t offset = from->offset;
    if (t->arguments[2] && !get(t, t->arguments[2], &offset, sizeof offset)) {
        return -EFAULT;
    }
    const struct iovec here = {m->shared.page->scratch,
                               sim_min(t->arguments[3], sizeof m->shared.page->scratch)};
    const ssize_t count = preadv(disk_file(m->disk, from->inode, false), &here, 1, (off_t)offset);
    if (count <= 0) {
        return count < 0 ? -EINVAL : 0;
    }
    const struct iovec part = {(void *)(GUEST_PAGE_AT + offsetof(struct guest_page, scratch)),
                               (size_t)count};
    struct transfer transfer = {.parts = &part, .part_count = 1, .offset = -1};
    const long result = carry_out(t, true, &transfer);
    offset += result > 0 ? (uint64_t)result : 0;
    from->offset = t->arguments[2] ? from->offset : offset;
    (void)put(t, t->arguments[2], &offset, sizeof offset);
    return result;
}

const struct call io_calls[] = {
    {on_plain, CALLS(SYS_read, SYS_write, SYS_pread64, SYS_pwrite64)},
    {on_vector, CALLS(SYS_readv, SYS_writev, SYS_preadv, SYS_pwritev, SYS_preadv2, SYS_pwritev2)},
    {on_addressed, CALLS(SYS_recvfrom, SYS_sendto)},
    {on_message, CALLS(SYS_recvmsg, SYS_sendmsg)},
    {on_messages, CALLS(SYS_recvmmsg, SYS_sendmmsg)},
    {on_sendfile, CALLS(SYS_sendfile)},
    {0},
};
