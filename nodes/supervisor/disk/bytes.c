/* The bytes of regular files, as programs see them in the page cache. */
#include "nodes/supervisor/disk/disk_internal.h"

#include "sim/world/program.h"

void disk_recount(struct disk *disk, struct inode *inode)
{
    const bool exists = inode->names || inode->opens;
    disk->space_bytes -= inode->counted.space_bytes;
    disk->used_bytes -= inode->counted.memory_bytes;
    inode->counted.space_bytes = exists && disk_stores(inode) ? inode->own.space_bytes : 0;
    inode->counted.memory_bytes = exists ? inode->own.memory_bytes : 0;
    disk->space_bytes += inode->counted.space_bytes;
    disk->used_bytes += inode->counted.memory_bytes;
}

static void note_write(struct disk *disk, struct inode *inode)
{
    inode->modified = inode->changed = disk_time(disk);
    inode->was_read = true; /* It is no input of the run. */
    inode->written_ns = sim_outside_now_ns(disk->env) | 1;
    disk_recount(disk, inode);
}

/* How much of the span lies in its first page? */
static size_t first_part(uint64_t begin, uint64_t end)
{
    return sim_min(DISK_PAGE - begin % DISK_PAGE, end - begin);
}

/* A page that was there before the run, and takes none of the disk's capacity. */
static void install_page(struct inode *inode, uint64_t offset, const void *data, size_t size_bytes)
{
    page_store(inode, offset, data, size_bytes);
    page_reload(inode, page_make(inode, offset));
}

struct inode *disk_text_inode(struct disk *disk, const char *text, size_t size_bytes)
{
    struct inode *inode = disk_new_inode(disk, S_IFREG | 0644);
    for (size_t at = 0; at < size_bytes; at += DISK_PAGE) {
        install_page(inode, at, text + at, first_part(at, size_bytes));
    }
    inode->size_bytes = size_bytes;
    return inode;
}

long disk_open(struct disk *disk, struct inode *inode, bool writes)
{
    const long error = inode->real ? real_open(inode) : 0;
    if (error || !inode->real || !writes || inode->is_open) {
        return error;
    }
    real_note_reading(inode);
    uint8_t page[DISK_PAGE];
    long got;
    for (uint64_t at = 0; (got = real_read(inode, at, page, sizeof page)) > 0; at += DISK_PAGE) {
        install_page(inode, at, page, (size_t)got);
    }
    inode->size_bytes = inode->durable_bytes;
    mapped_close(inode);
    free(inode->real);
    inode->real = NULL;
    return 0;
}

uint64_t disk_size(struct inode *inode)
{
    struct stat status; /* Other machines may share a file in an open folder. */
    if (inode->is_open && inode->file >= 0 && fstat(inode->file, &status) == 0) {
        inode->size_bytes = (uint64_t)status.st_size;
    }
    return inode->size_bytes;
}

long disk_read(struct disk *disk, struct inode *inode, uint64_t offset, void *data,
               size_t size_bytes)
{
    const long error = disk_open(disk, inode, false);
    real_note_reading(inode);
    disk->host->failed |= inode->corrupted;
    if (error || inode->file >= 0) {
        return error ? error : real_read(inode, offset, data, size_bytes);
    }
    const uint64_t end = sim_max(offset, sim_min(offset + size_bytes, inode->size_bytes));
    for (uint64_t at = offset; at < end; at += first_part(at, end)) {
        const struct page *page = page_find(inode, at);
        memcpy((uint8_t *)data + (at - offset),
               page_or_zeros(page ? page->cached : NULL) + at % DISK_PAGE, first_part(at, end));
    }
    return (long)(end - offset);
}

uint64_t disk_seek(struct disk *disk, struct inode *inode, uint64_t offset, bool data)
{
    if (inode->real) {
        return data ? offset : inode->size_bytes;
    }
    mapped_collect(disk, inode, (struct span){offset, UINT64_MAX});
    uint64_t at = offset - offset % DISK_PAGE;
    const struct page *page;
    while ((page = data ? page_next(inode, &at) : page_find(inode, at)) && !page->cached == data) {
        at += DISK_PAGE;
    }
    return data && !page ? inode->size_bytes : sim_min(sim_max(at, offset), inode->size_bytes);
}

/* ---- Changes ------------------------------------------------------------------------------- */

/* Admit a change of the span, which is shortened to the pages that fit on the disk. */
static long admit(struct disk *disk, const struct inode *inode, struct span *span)
{
    const uint64_t free_bytes = disk_stores(inode) ? disk_free_bytes(disk) : UINT64_MAX;
    uint64_t grows_bytes = 0;
    for (uint64_t at = span->begin; at < span->end; at += first_part(at, span->end)) {
        const struct page *page = page_find(inode, at);
        const uint64_t needed = at % DISK_PAGE + first_part(at, span->end);
        grows_bytes += needed - sim_min(needed, page ? page->space_bytes : 0);
        if (grows_bytes > free_bytes) {
            span->end = at;
            disk->host->failed = true;
        }
    }
    return disk_admit(disk, inode, span->end == span->begin ? grows_bytes : 0);
}

static struct page *reserve_page(struct inode *inode, uint64_t offset, size_t size_bytes)
{
    struct page *page = page_make(inode, offset);
    page_set_space(inode, page, sim_max(page->space_bytes, offset % DISK_PAGE + size_bytes));
    return page;
}

void bytes_put(struct disk *disk, struct inode *inode, uint64_t offset, const uint8_t *data,
               size_t size_bytes)
{
    struct page *page = reserve_page(inode, offset, size_bytes);
    memcpy(page_cache(inode, page) + offset % DISK_PAGE, data, size_bytes);
    inode->size_bytes = sim_max(inode->size_bytes, offset + size_bytes);
    sim_hash_written(disk->env, data, size_bytes);
    if (disk_stores(inode)) {
        change_add(disk, inode, page, (struct span){offset, offset + size_bytes});
    }
    note_write(disk, inode);
}

long disk_write(struct disk *disk, struct inode *inode, uint64_t offset, const void *data,
                size_t size_bytes)
{
    struct span span = {offset, offset + size_bytes};
    if (inode->seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE) ||
        (inode->seals & F_SEAL_GROW && span.end > inode->size_bytes)) {
        return -EPERM;
    }
    const long error = span.end > DISK_FILE_BYTES_MAX ? -EFBIG : admit(disk, inode, &span);
    if (error) {
        return error;
    }
    const long count = (long)(span.end - offset);
    mapped_collect(disk, inode, span);
    if (inode->file >= 0 && pwrite(inode->file, data, (size_t)count, (off_t)offset) != count) {
        return -ENOSPC;
    }
    if (inode->is_open) {
        sim_hash_written(disk->env, data, size_bytes);
        inode->size_bytes = sim_max(inode->size_bytes, span.end);
        note_write(disk, inode);
        return count;
    }
    disk->order++;
    for (uint64_t at = offset; at < span.end; at += first_part(at, span.end)) {
        bytes_put(disk, inode, at, (const uint8_t *)data + (at - offset), first_part(at, span.end));
    }
    return count;
}

long disk_reserve(struct disk *disk, struct inode *inode, struct span span)
{
    struct span fits = span;
    const bool is_huge = span.end - span.begin > disk_capacity_bytes(disk) && disk_stores(inode);
    const long error = is_huge ? 0 : admit(disk, inode, &fits);
    if (error || is_huge || fits.end < span.end) {
        return error ? error : disk_admit(disk, inode, UINT64_MAX);
    }
    for (uint64_t at = span.begin; at < span.end; at += first_part(at, span.end)) {
        (void)reserve_page(inode, at, first_part(at, span.end));
    }
    disk_recount(disk, inode);
    return 0;
}

long disk_truncate(struct disk *disk, struct inode *inode, uint64_t size_bytes)
{
    const long error = size_bytes > DISK_FILE_BYTES_MAX ? -EFBIG : disk_open(disk, inode, true);
    const bool shrinks = size_bytes < inode->size_bytes;
    const bool grows = size_bytes > inode->size_bytes;
    const struct span cleared = {size_bytes, grows ? size_bytes : UINT64_MAX};
    if (error || (shrinks && inode->seals & F_SEAL_SHRINK) ||
        (grows && inode->seals & F_SEAL_GROW)) {
        return error ? error : -EPERM;
    }
    mapped_collect(disk, inode, cleared);
    if (inode->file >= 0 && ftruncate(inode->file, (off_t)size_bytes) != 0) {
        return -errno;
    }
    if (shrinks || grows) {
        journal_add(disk, (struct record){.subject = inode, .cleared = cleared, .resizes = true});
    }
    pages_clear(inode, cleared, false);
    inode->size_bytes = size_bytes;
    inode->was_emptied |= size_bytes == 0;
    note_write(disk, inode);
    return 0;
}

long disk_punch(struct disk *disk, struct inode *inode, struct span span)
{
    if (inode->seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)) {
        return -EPERM;
    }
    mapped_collect(disk, inode, span);
    if (inode->file >= 0 && fallocate(inode->file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                      (off_t)span.begin, (off_t)(span.end - span.begin)) != 0) {
        return -errno;
    }
    journal_add(disk, (struct record){.subject = inode, .cleared = span});
    pages_clear(inode, span, false);
    note_write(disk, inode);
    return 0;
}
