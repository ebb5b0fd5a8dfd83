/* What a power cut leaves of the bytes that were not durable (rule 5). */
#include "nodes/supervisor/disk/disk_internal.h"

#include <inttypes.h>

#include "sim/base/text.h"
#include "sim/plan/product.h"

#define EARLY_PPM                                                                                  \
    (SIM_PPM / 4)  /* Far more often than in practice, so that a few seeds show it.                \
                    */
#define TOLD_MAX 8 /* Lines about names, and again about bytes, for each power cut. */
#define TIME_FORMAT "%" PRIu64 ".%03" PRIu64 " s"
#define TIME_PARTS(ns) (ns) / SIM_S, (ns) % SIM_S / SIM_MS

void power_tell(struct disk *disk, const char *verb, const struct inode *inode, const char *rest)
{
    char path[PATH_MAX];
    char line[512] = "";
    if (disk->told++ >= TOLD_MAX) {
        return;
    }
    disk_path(inode, path);
    sim_append(line, sizeof line, "the power cut %s %.300s%s", verb, path, rest);
    if (inode->written_ns) {
        sim_append(line, sizeof line, " (last written at " TIME_FORMAT,
                   TIME_PARTS(inode->written_ns));
        if (inode->synced_ns) {
            sim_append(line, sizeof line, ", last synced at " TIME_FORMAT ")",
                       TIME_PARTS(inode->synced_ns));
        } else {
            sim_append(line, sizeof line, ", never synced)");
        }
    }
    sim_narrate(disk->env, line);
}

static void tell_rest(struct disk *disk, const char *verb, const char *things)
{
    char line[100];
    if (disk->told > TOLD_MAX) {
        (void)snprintf(line, sizeof line, "the power cut %s other %s: %u", verb, things,
                       disk->told - TOLD_MAX);
        sim_narrate(disk->env, line);
    }
    disk->told = 0;
}

/* ---- Drawing what survives. A run of changes ends before `end`. ------------------------------ */

bool power_was_writing(struct disk *disk)
{
    return !knobs_of(disk)->is_lazy && disk_chance(disk, EARLY_PPM);
}

static uint64_t sectors_of(const struct change *change)
{
    return (change->size_bytes + DISK_SECTOR - 1) / DISK_SECTOR;
}

static uint64_t count_sectors(const struct change *change, const struct change *end)
{
    uint64_t count = 0;
    for (; change && change != end; change = TAILQ_NEXT(change, link)) {
        count += sectors_of(change);
    }
    return count;
}

/* Keep the first sectors. With a `fate`, about half of their pages are left out. */
static void keep(struct change *change, uint64_t sectors, uint64_t fate)
{
    for (; change && sectors > 0; change = TAILQ_NEXT(change, link)) {
        const uint64_t count = sim_min(sectors, sectors_of(change));
        if (!fate || sim_mix64(fate + change->offset / DISK_PAGE) & 1) {
            change->kept_bytes = (uint32_t)sim_max(change->kept_bytes, count * DISK_SECTOR);
        }
        sectors -= count;
    }
}

static void draw_by_write(struct disk *disk, struct change *change)
{
    const struct sim_disk_knobs *knobs = knobs_of(disk);
    for (uint32_t lost = 0; change && (lost == 0 || !keeps_order(disk));) {
        struct change *end = change;
        while (end && end->order == change->order) {
            end = TAILQ_NEXT(end, link);
        }
        const uint64_t sectors = count_sectors(change, end);
        if (disk_chance(disk, knobs->survive_ppm)) {
            keep(change, sectors, 0);
        } else if (lost++ == 0 && sectors > 1 && disk_chance(disk, knobs->torn_ppm)) {
            keep(change, sim_random_between(disk->env, 1, sectors - 1), 0);
        }
        change = end;
    }
}

/* Linux may write a file back at any time, and the disk may take its pages in any order. */
static void draw_write_back(struct disk *disk, struct change *first)
{
    const uint64_t sectors = count_sectors(first, NULL);
    if (sectors < 2 || !power_was_writing(disk)) {
        return;
    }
    const bool one_page = sectors <= DISK_PAGE / DISK_SECTOR && !TAILQ_NEXT(first, link);
    if (one_page || disk_chance(disk, HALF_PPM)) {
        keep(first, sim_random_between(disk->env, 1, sectors - 1), 0);
    } else {
        keep(first, sectors, sim_random_between(disk->env, 1, UINT32_MAX));
    }
}

static void draw_survivors(struct disk *disk, struct inode *inode)
{
    const struct change *change;
    uint64_t order = 0;
    mapped_collect(disk, inode, SPAN_ALL);
    draw_by_write(disk, TAILQ_FIRST(&inode->changes));
    draw_write_back(disk, TAILQ_FIRST(&inode->changes));
    TAILQ_FOREACH(change, &inode->changes, link)
    {
        if (change->kept_bytes && (inode->resizes > 0 || change_allocates(inode, change))) {
            order = change->order;
        }
    }
    if (order) {
        journal_commit_for(disk, inode, order, false);
    }
}

/* ---- Applying it --------------------------------------------------------------------------- */

/* Returns the number of writes that did not survive whole. */
static uint32_t store_survivors(struct disk *disk, struct inode *inode)
{
    uint32_t lost = 0;
    uint64_t lost_order = 0;
    uint64_t limit = UINT64_MAX; /* The file does not grow over bytes that it has lost. */
    for (struct change *next, *change = TAILQ_FIRST(&inode->changes); change; change = next) {
        const uint64_t room = limit - sim_min(limit, change->offset);
        const uint64_t kept_bytes = sim_min(sim_min(change->kept_bytes, change->size_bytes), room);
        page_store(inode, change->offset, change->data, kept_bytes);
        if (kept_bytes < change->size_bytes) {
            lost += change->order != lost_order;
            lost_order = change->order;
            if (keeps_order(disk) && change->offset + change->size_bytes > inode->durable_bytes) {
                limit = inode->durable_bytes;
            }
        }
        next = TAILQ_NEXT(change, link);
        change_drop(disk, inode, change);
    }
    return lost;
}

static void reload(struct disk *disk, struct inode *inode)
{
    char rest[100] = "";
    uint64_t stale = 0;
    struct page *page;
    for (uint64_t at = 0; (page = page_next(inode, &at)) && at < inode->durable_bytes;
         at += DISK_PAGE) {
        const size_t size_bytes = sim_min(DISK_PAGE, inode->durable_bytes - at);
        stale += at < inode->size_bytes &&
                 memcmp(page_or_zeros(page->cached), page_or_zeros(page->durable), size_bytes) != 0;
        page_reload(inode, page);
        page_set_space(inode, page, page->durable ? size_bytes : page->space_bytes);
    }
    pages_clear(inode, (struct span){inode->durable_bytes, UINT64_MAX}, false);
    if (inode->durable_bytes != inode->size_bytes) {
        sim_append(rest, sizeof rest, " with %" PRIu64 " bytes instead of %" PRIu64,
                   inode->durable_bytes, inode->size_bytes);
    }
    if (stale) {
        sim_append(rest, sizeof rest, "%s with old bytes in %" PRIu64 " page%s",
                   rest[0] ? ", and" : "", stale, stale > 1 ? "s" : "");
    }
    if (rest[0] && inode->names > 0) {
        power_tell(disk, "left", inode, rest);
    }
    inode->size_bytes = inode->durable_bytes;
    inode->written_ns = 0;
    inode->errors = inode->errors_seen = 0;
    inode->was_emptied = false;
    disk_recount(disk, inode);
}

uint32_t power_cut(struct disk *disk)
{
    struct inode *inode;
    disk->written_back_ns = 0;
    disk_write_back(disk);
    if (!knobs_of(disk)->is_lazy) { /* Another process may have synced, or filled the cache. */
        changes_write_older(disk, sim_random_between(disk->env, 0, WRITE_BACK_NS));
    }
    for (struct inode *next = LIST_FIRST(&disk->dirty); (inode = next);) {
        disk_hold(inode);
        draw_survivors(disk, inode);
        next = LIST_NEXT(inode, of_dirty);
        disk_drop(inode);
    }
    uint32_t lost = journal_cut_power(disk);
    tell_rest(disk, "undid", "changes of names");
    LIST_FOREACH(inode, &disk->inodes, of_disk)
    {
        mapped_close(inode);
        if (inode->written_ns && disk_stores(inode)) {
            lost += store_survivors(disk, inode);
            reload(disk, inode);
        }
    }
    tell_rest(disk, "damaged", "files");
    return lost;
}

/* ---- Corruption ---------------------------------------------------------------------------- */

/* The end of the last page that is on the disk. */
static uint64_t stored_bytes(const struct inode *inode)
{
    uint64_t end = 0;
    const struct page *page;
    for (uint64_t at = 0; (page = page_next(inode, &at)); at += DISK_PAGE) {
        end = page->durable ? at + DISK_PAGE : end;
    }
    return sim_min(end, sim_min(inode->durable_bytes, inode->size_bytes));
}

/* Flip a bit in one of the files that programs have written, each equally likely. */
void power_corrupt(struct disk *disk)
{
    struct inode *chosen = NULL;
    struct inode *inode;
    uint64_t seen = 0;
    LIST_FOREACH(inode, &disk->inodes, of_disk)
    {
        if (inode->counted.space_bytes > 0 && stored_bytes(inode) > 0 &&
            sim_random_between(disk->env, 0, seen++) == 0) {
            chosen = inode;
        }
    }
    if (chosen) {
        const uint64_t bit = sim_random_between(disk->env, 0, 8 * stored_bytes(chosen) - 1);
        const uint64_t at = bit / 8;
        mapped_collect(disk, chosen, SPAN_ALL);
        uint8_t *byte = page_cache(chosen, page_make(chosen, at)) + at % DISK_PAGE;
        *byte ^= (uint8_t)(1 << bit % 8);
        page_store(chosen, at, byte, 1);
        (void)mapped_update(chosen, at - at % DISK_PAGE);
        chosen->corrupted = true;
    }
}
