/* Files that programs map. Each has a copy in the real kernel's memory. Stores into that copy make
 * no system call, so they are found by comparing it with the cache. */
#include "nodes/supervisor/disk/disk_internal.h"

#include <sys/mman.h>

bool mapped_update(const struct inode *inode, uint64_t offset)
{
    if (inode->file < 0 || offset >= inode->size_bytes) {
        return true;
    }
    const struct page *page = page_find(inode, offset);
    const size_t size_bytes = sim_min(DISK_PAGE, inode->size_bytes - offset);
    return pwrite(inode->file, page_or_zeros(page ? page->cached : NULL), size_bytes,
                  (off_t)offset) == (ssize_t)size_bytes;
}

void mapped_close(struct inode *inode)
{
    if (inode->file >= 0) {
        (void)close(inode->file);
    }
    inode->file = -1;
    inode->mapped = MAPPED_NOT;
}

int disk_file(struct disk *disk, struct inode *inode, bool writes)
{
    const long error = disk_open(disk, inode, writes);
    real_note_reading(inode);
    if (error || inode->file >= 0) {
        return error ? (int)error : inode->file;
    }
    struct stat status;
    inode->file = memfd_create("file", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    bool ok = inode->file >= 0 && fstat(inode->file, &status) == 0 &&
              ftruncate(inode->file, (off_t)inode->size_bytes) == 0;
    const struct page *page;
    for (uint64_t at = 0; ok && (page = page_next(inode, &at)); at += DISK_PAGE) {
        ok = !page->cached || mapped_update(inode, at);
    }
    if (!ok) {
        mapped_close(inode);
        return -ENOMEM;
    }
    inode->file_number = status.st_ino;
    return inode->file;
}

void disk_note_mapping(struct disk *disk, struct inode *inode, enum mapped mapped)
{
    if (disk_stores(inode)) {
        changes_expect(disk, inode);
    }
    if (!inode->real && mapped > inode->mapped) {
        mapped_collect(disk, inode, SPAN_ALL);
        inode->mapped = mapped;
    }
}

static void collect_page(struct disk *disk, struct inode *inode, uint64_t offset)
{
    uint8_t seen[DISK_PAGE];
    const struct page *page = page_find(inode, offset);
    const ssize_t got = pread(inode->file, seen, sizeof seen, (off_t)offset);
    if (got <= 0 || memcmp(seen, page_or_zeros(page ? page->cached : NULL), (size_t)got) == 0) {
        return;
    }
    disk->order++;
    bytes_put(disk, inode, offset, seen, (size_t)got);
    /* The program has used mprotect(). Databases map large files for reading, so fsync() does not
     * search those, and may have covered this store. */
    if (inode->mapped == MAPPED_READABLE && offset < inode->durable_bytes) {
        page_store(inode, offset, seen, sim_min((size_t)got, inode->durable_bytes - offset));
    }
}

void mapped_collect(struct disk *disk, struct inode *inode, struct span span)
{
    for (uint64_t at = span.begin - span.begin % DISK_PAGE; inode->mapped && at < span.end;
         at += DISK_PAGE) {
        at = (uint64_t)lseek(inode->file, (off_t)at, SEEK_DATA);
        if (at >= span.end) {
            return;
        }
        collect_page(disk, inode, at);
    }
}

void disk_evict(struct disk *disk, struct inode *inode)
{
    struct page *page;
    if (inode->errors == 0 || inode->resizes > 0) {
        return;
    }
    mapped_collect(disk, inode, SPAN_ALL);
    for (uint64_t at = 0; (page = page_next(inode, &at)); at += DISK_PAGE) {
        if (page->failed) {
            page_reload(inode, page);
            (void)mapped_update(inode, at);
        }
    }
    inode->evicts = false;
}
