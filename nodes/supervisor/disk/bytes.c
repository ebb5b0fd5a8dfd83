/* The bytes of regular files. Programs read and map a file in memory, which plays the page cache.
 * Each write is also kept as a change, which a sync applies to the durable image. */
#include "nodes/supervisor/disk/disk.h"
#include "sim/base/sort.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define PAGE 4096
#define SECTOR 512
#define FILE_BYTES_MAX (UINT64_C(64) << 30)

struct change {
    struct change *next;
    uint64_t order;
    uint64_t offset;
    size_t size_bytes;
    bool truncates; /* The file ends at `offset`. */
    uint8_t data[];
};

/* ---- The durable image ----------------------------------------------------------------------- */

static void image_write(struct image *image, uint64_t offset, const uint8_t *data,
                        size_t size_bytes)
{
    const uint64_t end = offset + size_bytes;
    const size_t needed = (end + PAGE - 1) / PAGE;
    if (needed > image->page_count) {
        image->pages = disk_resize(image->pages, needed * sizeof *image->pages);
        memset(image->pages + image->page_count, 0,
               (needed - image->page_count) * sizeof *image->pages);
        image->page_count = needed;
    }
    while (offset < end) {
        uint8_t **page = &image->pages[offset / PAGE];
        const size_t part = sim_min(PAGE - offset % PAGE, end - offset);
        *page = *page ? *page : disk_alloc(PAGE);
        memcpy(*page + offset % PAGE, data, part);
        data += part;
        offset += part;
    }
    image->size_bytes = end > image->size_bytes ? end : image->size_bytes;
}

static void image_truncate(struct image *image, uint64_t size_bytes)
{
    while (image->page_count > (size_bytes + PAGE - 1) / PAGE) {
        free(image->pages[--image->page_count]);
    }
    uint8_t *last = size_bytes / PAGE < image->page_count ? image->pages[size_bytes / PAGE] : NULL;
    if (last) {
        memset(last + size_bytes % PAGE, 0, PAGE - size_bytes % PAGE);
    }
    image->size_bytes = size_bytes;
}

static void image_apply(struct image *image, const struct change *change)
{
    if (change->truncates) {
        image_truncate(image, change->offset);
    } else {
        image_write(image, change->offset, change->data, change->size_bytes);
    }
}

/* Fill the page cache from the durable image. */
static void load_image(struct inode *inode)
{
    const struct image *image = &inode->durable;
    bool ok = ftruncate(inode->file, 0) == 0;
    for (size_t i = 0; i < image->page_count; i++) {
        ok = ok && (!image->pages[i] ||
                    pwrite(inode->file, image->pages[i], PAGE, (off_t)(i * PAGE)) == PAGE);
    }
    ok = ok && ftruncate(inode->file, (off_t)image->size_bytes) == 0;
    assert(ok);
    inode->size_bytes = image->size_bytes;
}

/* ---- The page cache -------------------------------------------------------------------------- */

void disk_recount(struct disk *disk, struct inode *inode)
{
    const uint64_t counted = inode->names || inode->opens ? inode->allocated_bytes : 0;
    disk->used_bytes += counted - inode->counted_bytes;
    inode->counted_bytes = counted;
}

static long copy_real(struct inode *inode)
{
    const int real = open(inode->real, O_RDONLY | O_CLOEXEC);
    if (real < 0) {
        return -errno;
    }
    uint8_t page[PAGE];
    for (ssize_t got; (got = read(real, page, sizeof page)) > 0;) {
        image_write(&inode->durable, inode->durable.size_bytes, page, (size_t)got);
    }
    (void)close(real);
    free(inode->real);
    inode->real = NULL;
    return 0;
}

int disk_file(struct disk *disk, struct inode *inode, bool writes)
{
    if (inode->real && writes && !inode->is_open) {
        const long error = copy_real(inode);
        if (error) {
            return (int)error;
        }
        if (inode->file >= 0) {
            (void)close(inode->file);
        }
        inode->file = -1;
    }
    if (inode->file >= 0) {
        return inode->file;
    }
    if (!inode->real) {
        inode->file = memfd_create("file", MFD_CLOEXEC);
        if (inode->file >= 0) {
            load_image(inode);
        }
    } else if (!inode->is_open || (inode->file = open(inode->real, O_RDWR | O_CLOEXEC)) < 0) {
        inode->file = open(inode->real, O_RDONLY | O_CLOEXEC);
    }
    return inode->file >= 0 ? inode->file : -errno;
}

uint64_t disk_size(struct inode *inode)
{
    struct stat status; /* Other machines may share a file in an open folder. */
    if (inode->is_open && inode->file >= 0 && fstat(inode->file, &status) == 0) {
        inode->size_bytes = (uint64_t)status.st_size;
    }
    return inode->size_bytes;
}

static struct change *add_change(struct disk *disk, struct inode *inode, uint64_t offset,
                                 const void *data, size_t size_bytes)
{
    struct change *change = disk_resize(NULL, sizeof *change + size_bytes);
    *change = (struct change){.order = ++disk->order, .offset = offset, .size_bytes = size_bytes};
    memcpy(change->data, data, size_bytes);
    if (!inode->changes && !inode->mapped) {
        inode->dirtied_ns = sim_monotonic_ns(disk->env);
    }
    *(inode->changes ? &inode->last_change->next : &inode->changes) = change;
    inode->last_change = change;
    inode->differs = true;
    disk->unsynced_bytes += size_bytes;
    return change;
}

static void drop_change(struct disk *disk, struct inode *inode)
{
    struct change *change = inode->changes;
    inode->changes = change->next;
    disk->unsynced_bytes -= change->size_bytes;
    free(change);
}

long disk_allocate(struct disk *disk, struct inode *inode, uint64_t end, bool keep_size)
{
    if (end > FILE_BYTES_MAX) {
        return -EFBIG;
    }
    if (!inode->is_open) {
        const uint64_t grows = end > inode->allocated_bytes ? end - inode->allocated_bytes : 0;
        const long error = disk_admit(disk, grows);
        if (error) {
            return error;
        }
        inode->allocated_bytes += grows;
        disk_recount(disk, inode);
    }
    return keep_size || end <= disk_size(inode) ? 0 : disk_truncate(disk, inode, end);
}

long disk_write(struct disk *disk, struct inode *inode, uint64_t offset, const void *data,
                size_t size_bytes)
{
    const long error = disk_allocate(disk, inode, offset + size_bytes, true);
    if (error) {
        return error;
    }
    if (pwrite(inode->file, data, size_bytes, (off_t)offset) != (ssize_t)size_bytes) {
        return -ENOSPC;
    }
    inode->size_bytes = sim_max(inode->size_bytes, offset + size_bytes);
    inode->mtime_ns = disk->wall_ns;
    if (!inode->is_open) {
        (void)add_change(disk, inode, offset, data, size_bytes);
    }
    return 0;
}

long disk_truncate(struct disk *disk, struct inode *inode, uint64_t size_bytes)
{
    const int file = disk_file(disk, inode, true);
    if (file < 0 || size_bytes > FILE_BYTES_MAX) {
        return file < 0 ? file : -EFBIG;
    }
    if (ftruncate(file, (off_t)size_bytes) != 0) {
        return -errno;
    }
    if (!inode->is_open && size_bytes != inode->size_bytes) {
        add_change(disk, inode, size_bytes, "", 0)->truncates = true;
    }
    inode->size_bytes = size_bytes;
    inode->mtime_ns = disk->wall_ns;
    if (inode->allocated_bytes > size_bytes) {
        inode->allocated_bytes = size_bytes;
        disk_recount(disk, inode);
    }
    return 0;
}

struct inode *disk_text_inode(struct disk *disk, const char *text, size_t size_bytes)
{
    struct inode *inode = disk_new_inode(disk, S_IFREG | 0644);
    image_write(&inode->durable, 0, (const uint8_t *)text, size_bytes);
    inode->size_bytes = size_bytes;
    return inode;
}

/* ---- Syncs and power cuts ----------------------------------------------------------------------
 */

static void collect_stores(struct disk *disk, struct inode *inode)
{
    static const uint8_t zeros[PAGE];
    const struct image *image = &inode->durable;
    uint8_t page[PAGE];
    for (off_t at = 0; (at = lseek(inode->file, at, SEEK_DATA)) >= 0; at += PAGE) {
        const size_t i = (size_t)at / PAGE;
        const ssize_t got = pread(inode->file, page, PAGE, at);
        const uint8_t *durable = i < image->page_count && image->pages[i] ? image->pages[i] : zeros;
        if (got > 0 && memcmp(page, durable, (size_t)got) != 0) {
            (void)add_change(disk, inode, (uint64_t)at, page, (size_t)got);
        }
    }
}

uint64_t bytes_collect(struct disk *disk, struct inode *inode)
{
    if (inode->mapped) {
        collect_stores(disk, inode);
    }
    uint64_t size_bytes = 0;
    for (const struct change *change = inode->changes; change; change = change->next) {
        size_bytes += change->size_bytes;
    }
    return size_bytes;
}

void bytes_sync(struct disk *disk, struct inode *inode, uint64_t order, bool ok)
{
    while (inode->changes && inode->changes->order <= order) {
        if (ok || disk_chance(disk, SIM_PPM / 2)) {
            image_apply(&inode->durable, inode->changes);
        }
        drop_change(disk, inode);
    }
    inode->dirtied_ns = sim_monotonic_ns(disk->env);
}

/* Keep some of the sectors before the last one. */
static void tear(struct disk *disk, struct image *image, const struct change *change)
{
    const uint64_t first = change->offset / SECTOR + 1;
    const uint64_t last = (change->offset + change->size_bytes - 1) / SECTOR;
    if (!change->truncates && first <= last) {
        const uint64_t end = sim_random_between(disk->env, first, last) * SECTOR;
        image_write(image, change->offset, change->data, end - change->offset);
    }
}

uint32_t bytes_cut_power(struct disk *disk, struct inode *inode)
{
    const struct sim_disk_knobs *knobs = sim_outside_disk_knobs(disk->env);
    uint32_t lost = 0;
    (void)bytes_collect(disk, inode);
    for (; inode->changes; drop_change(disk, inode)) {
        if ((lost == 0 || knobs->survive_any) && disk_chance(disk, knobs->survive_ppm)) {
            image_apply(&inode->durable, inode->changes);
        } else if (lost++ == 0 && disk_chance(disk, knobs->torn_ppm)) {
            tear(disk, &inode->durable, inode->changes);
        }
    }
    if (inode->differs) {
        load_image(inode);
        if (inode->allocated_bytes > inode->size_bytes) {
            inode->allocated_bytes = inode->size_bytes;
            disk_recount(disk, inode);
        }
    }
    inode->differs = false;
    inode->mapped = false;
    return lost;
}

void bytes_corrupt(struct disk *disk, struct inode *inode)
{
    const uint64_t paged_bytes = inode->durable.page_count * PAGE;
    const uint64_t end = sim_min(paged_bytes, inode->durable.size_bytes);
    const uint64_t bit = sim_random_between(disk->env, 0, 8 * end - 1);
    uint8_t byte = 0;
    if (pread(inode->file, &byte, 1, (off_t)(bit / 8)) == 1) {
        byte ^= (uint8_t)(1 << bit % 8);
        if (pwrite(inode->file, &byte, 1, (off_t)(bit / 8)) == 1) {
            image_write(&inode->durable, bit / 8, &byte, 1);
        }
    }
}

void bytes_release(struct disk *disk, struct inode *inode)
{
    while (inode->changes) {
        drop_change(disk, inode);
    }
    image_truncate(&inode->durable, 0);
    free(inode->durable.pages);
    if (inode->file >= 0) {
        (void)close(inode->file);
    }
}

long disk_read(struct disk *disk, struct inode *inode, uint64_t offset, void *data,
               size_t size_bytes)
{
    const ssize_t got = pread(disk_file(disk, inode, false), data, size_bytes, (off_t)offset);
    return got < 0 ? -EIO : got;
}
