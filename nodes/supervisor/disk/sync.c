/* How written bytes reach the disk: by a sync, with a commit of the journal, or by their age. */
#include "nodes/supervisor/disk/disk_internal.h"

#define WRITE_BACK_EVERY_NS SIM_S
#define CHANGE_BYTES_MAX (UINT64_C(256) << 20) /* Plays vm.dirty_background_bytes. */

/* ---- Changes ------------------------------------------------------------------------------- */

void changes_expect(struct disk *disk, struct inode *inode)
{
    if (TAILQ_EMPTY(&inode->changes) && inode->mapped != MAPPED_WRITABLE) {
        inode->dirtied_ns = sim_monotonic_ns(disk->env);
    }
    if (!inode->is_dirty) {
        inode->is_dirty = true;
        LIST_INSERT_HEAD(&disk->dirty, inode, of_dirty);
    }
}

void change_add(struct disk *disk, struct inode *inode, struct page *page, struct span written)
{
    const uint64_t unit = page->failed ? DISK_PAGE : DISK_SECTOR;
    const uint64_t begin = written.begin / unit * unit;
    const uint64_t end = sim_min((written.end + unit - 1) / unit * unit, inode->size_bytes);
    struct change *change = disk_resize(NULL, sizeof *change + (end - begin));
    *change = (struct change){.order = disk->order,
                              .at_ns = sim_monotonic_ns(disk->env),
                              .offset = begin,
                              .size_bytes = (uint32_t)(end - begin),
                              .written_bytes = (uint32_t)(written.end - written.begin)};
    memcpy(change->data, page->cached + begin % DISK_PAGE, change->size_bytes);
    page->order = disk->order;
    page->failed = false;
    changes_expect(disk, inode);
    TAILQ_INSERT_TAIL(&inode->changes, change, link);
    disk->unsynced_bytes += change->written_bytes;
    disk->change_bytes += change->written_bytes + DISK_SECTOR;
}

void change_drop(struct disk *disk, struct inode *inode, struct change *change)
{
    TAILQ_REMOVE(&inode->changes, change, link);
    disk->unsynced_bytes -= change->written_bytes;
    disk->change_bytes -= change->written_bytes + DISK_SECTOR;
    free(change);
}

bool change_allocates(const struct inode *inode, const struct change *change)
{
    const struct page *page = page_find(inode, change->offset);
    return !page || !page->durable || change->offset + change->size_bytes > inode->durable_bytes;
}

/* The first change from `change` on whose page the sync covers, or NULL. */
static struct change *covered(struct change *change, const struct sync *sync)
{
    for (; change && change->order <= sync->order; change = TAILQ_NEXT(change, link)) {
        const uint64_t page = change->offset - change->offset % DISK_PAGE;
        if (page < sync->span.end && page + DISK_PAGE > sync->span.begin) {
            return change;
        }
    }
    return NULL;
}

/* The loop's body may drop `change`. */
#define FOR_COVERED(change_, inode, sync)                                                          \
    for (struct change * next, *(change_) = covered(TAILQ_FIRST(&(inode)->changes), sync);         \
         (change_) && (next = covered(TAILQ_NEXT(change_, link), sync), true); (change_) = next)

/* Unless `ok`, about half of the pages fail (rule 6). */
static void write_out(struct disk *disk, struct inode *inode, const struct sync *sync, bool ok)
{
    const uint64_t fate = ok ? 0 : sim_random_u32(disk->env);
    FOR_COVERED(change, inode, sync)
    {
        struct page *page = page_make(inode, change->offset);
        if (ok || page->order > sync->order || sim_mix64(fate + change->offset / DISK_PAGE) & 1) {
            page_store(inode, change->offset, change->data, change->size_bytes);
        } else {
            page->failed = true;
        }
        change_drop(disk, inode, change);
    }
}

/* Earlier writes must not bring the cleared bytes back. */
static void clear(struct disk *disk, const struct record *record)
{
    const struct sync earlier = {.span = record->cleared, .order = record->order};
    pages_clear(record->subject, record->cleared, true);
    FOR_COVERED(change, record->subject, &earlier)
    {
        const uint64_t begin = sim_max(earlier.span.begin, change->offset);
        const uint64_t end = sim_min(earlier.span.end, change->offset + change->size_bytes);
        if (begin >= end) {
            continue;
        }
        if (!record->resizes) {
            memset(change->data + (begin - change->offset), 0, end - begin);
        } else if (begin > change->offset) {
            change->size_bytes = (uint32_t)(begin - change->offset);
        } else {
            change_drop(disk, record->subject, change);
        }
    }
}

void changes_commit(struct disk *disk, const struct record *record)
{
    if (record->cleared.begin < record->cleared.end) {
        clear(disk, record);
    }
    if (record->resizes) {
        record->subject->durable_bytes = record->cleared.begin;
    }
    if (record->flushed.end) {
        write_out(disk, record->subject,
                  &(struct sync){.span = record->flushed, .order = record->order}, true);
    }
}

void disk_start_writing(struct disk *disk, struct inode *inode, struct span span)
{
    mapped_collect(disk, inode, span);
    if (!TAILQ_EMPTY(&inode->changes) && !knobs_of(disk)->posix) {
        journal_add(disk, (struct record){.subject = inode, .flushed = span});
    }
}

/* ---- Syncs --------------------------------------------------------------------------------- */

static uint64_t begin_file(struct disk *disk, struct inode *inode, struct sync *sync)
{
    uint64_t size_bytes = 0;
    if (inode->mapped == MAPPED_WRITABLE) {
        mapped_collect(disk, inode, sync->span);
    }
    sync->order = disk->order;
    FOR_COVERED(change, inode, sync)
    {
        size_bytes += change->written_bytes;
    }
    return size_bytes;
}

uint64_t disk_begin_sync(struct disk *disk, struct inode *inode, struct sync *sync)
{
    if (inode) {
        return begin_file(disk, inode, sync);
    }
    uint64_t size_bytes = 0;
    sync->order = disk->order;
    LIST_FOREACH(inode, &disk->dirty, of_dirty)
    {
        size_bytes += begin_file(disk, inode, sync);
    }
    return size_bytes;
}

/* A clean file needs no commit, nor does fdatasync() after writes in place. */
static bool needs_commit(const struct inode *inode, const struct sync *sync)
{
    FOR_COVERED(change, inode, sync)
    {
        if (!sync->data_only || change_allocates(inode, change)) {
            return true;
        }
    }
    return inode->records > 0 || S_ISDIR(inode->mode);
}

static void finish_file(struct disk *disk, struct inode *inode, const struct sync *sync, bool ok)
{
    if (ok ? needs_commit(inode, sync) : inode->resizes > 0) {
        journal_commit_for(disk, inode, sync->order, ok);
    }
    write_out(disk, inode, sync, ok);
    if (!ok) {
        inode->errors++;
        inode->evicts |= disk_chance(disk, HALF_PPM);
    }
    if (sync->span.end == UINT64_MAX) {
        inode->dirtied_ns = sim_monotonic_ns(disk->env);
    }
}

void disk_finish_sync(struct disk *disk, struct inode *inode, const struct sync *sync, bool ok)
{
    const bool lies = ok && disk_chance(disk, knobs_of(disk)->lie_ppm);
    disk->host->failed |= !ok;
    for (const struct mounted *each = disk->own.next; each && !inode; each = each->next) {
        struct sync all = {.span = SPAN_ALL};
        (void)disk_begin_sync(each->disk, NULL, &all);
        disk_finish_sync(each->disk, NULL, &all, ok);
    }
    if (!inode && !lies) {
        journal_commit(disk, sync->order);
    }
    for (struct inode *each = inode ? inode : LIST_FIRST(&disk->dirty); each;
         each = inode ? NULL : LIST_NEXT(each, of_dirty)) {
        each->synced_ns = ok ? sim_outside_now_ns(disk->env) : each->synced_ns;
        if (!lies && (inode || !TAILQ_EMPTY(&each->changes))) {
            finish_file(disk, each, sync, ok);
        }
    }
}

void changes_write_older(struct disk *disk, uint64_t age_ns)
{
    struct sync sync = {.span = SPAN_ALL};
    struct inode *inode;
    LIST_FOREACH(inode, &disk->dirty, of_dirty)
    {
        for (const struct change *change = TAILQ_FIRST(&inode->changes);
             change && sim_monotonic_ns(disk->env) - change->at_ns >= age_ns;
             change = TAILQ_NEXT(change, link)) {
            sync.order = sim_max(sync.order, change->order);
        }
    }
    journal_commit(disk, sync.order);
    LIST_FOREACH(inode, &disk->dirty, of_dirty)
    {
        write_out(disk, inode, &sync, true);
    }
}

/* As in Linux, a file is written whole once its oldest change has waited long enough. */
static void write_back_file(struct disk *disk, struct inode *inode, bool is_urgent)
{
    if (inode->evicts) {
        disk_evict(disk, inode);
    }
    if (is_urgent || sim_monotonic_ns(disk->env) - inode->dirtied_ns >= WRITE_BACK_NS) {
        struct sync sync = {.span = SPAN_ALL, .data_only = true};
        (void)begin_file(disk, inode, &sync);
        finish_file(disk, inode, &sync, true);
    }
}

void disk_write_back(struct disk *disk)
{
    const uint64_t now_ns = sim_monotonic_ns(disk->env);
    const bool is_urgent = disk->change_bytes > CHANGE_BYTES_MAX;
    for (const struct mounted *each = disk->own.next; each; each = each->next) {
        disk_write_back(each->disk);
    }
    journal_commit_old(disk);
    if (!is_urgent && now_ns - disk->written_back_ns < WRITE_BACK_EVERY_NS) {
        return;
    }
    disk->written_back_ns = now_ns;
    for (struct inode *next, *inode = LIST_FIRST(&disk->dirty); inode; inode = next) {
        disk_hold(inode);
        write_back_file(disk, inode, is_urgent);
        next = LIST_NEXT(inode, of_dirty);
        if (TAILQ_EMPTY(&inode->changes) && !inode->mapped) {
            inode->is_dirty = false;
            LIST_REMOVE(inode, of_dirty);
        }
        disk_drop(inode);
    }
}
