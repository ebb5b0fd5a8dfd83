/* The journal: changes of names and sizes that are not durable yet, so that a power cut can undo
 * them. */
#include "nodes/supervisor/disk/disk_internal.h"

#define COMMIT_NS (5 * SIM_S) /* ext4's mount option "commit". */
#define NAME_SLOTS 4096

static bool changes_bytes(const struct record *record)
{
    return record->resizes || record->cleared.end;
}

void journal_add(struct disk *disk, struct record record)
{
    const struct inode *folder = record.to.folder ? record.to.folder : record.from.folder;
    if (!disk_stores(folder ? folder : record.subject)) {
        return;
    }
    struct record *added = disk_alloc(sizeof *added);
    *added = record;
    added->order = ++disk->order;
    added->at_ns = sim_monotonic_ns(disk->env);
    added->from.text = record.from.folder ? disk_copy_text(record.from.text) : NULL;
    added->to.text = record.to.folder ? disk_copy_text(record.to.text) : NULL;
    record.subject->records++;
    record.subject->resizes += changes_bytes(added);
    disk_hold(record.subject);
    disk_hold(record.replaced);
    TAILQ_INSERT_TAIL(&disk->journal, added, link);
}

static void forget(struct disk *disk, struct record *record)
{
    TAILQ_REMOVE(&disk->journal, record, link);
    record->subject->records--;
    record->subject->resizes -= changes_bytes(record);
    disk_drop(record->replaced);
    disk_drop(record->subject);
    free(record->from.text);
    free(record->to.text);
    free(record);
}

static void commit(struct disk *disk, uint64_t order, bool all)
{
    for (struct record *next, *record = TAILQ_FIRST(&disk->journal);
         record && record->order <= order; record = next) {
        next = TAILQ_NEXT(record, link);
        if (all || record->chosen) {
            changes_commit(disk, record);
            forget(disk, record);
        }
    }
}

void journal_commit(struct disk *disk, uint64_t order)
{
    commit(disk, order, true);
}

void journal_commit_old(struct disk *disk)
{
    const uint64_t age_ns = keeps_order(disk) ? COMMIT_NS : WRITE_BACK_NS;
    uint64_t order = 0;
    for (const struct record *record = TAILQ_FIRST(&disk->journal);
         record && sim_monotonic_ns(disk->env) - record->at_ns >= age_ns;
         record = TAILQ_NEXT(record, link)) {
        order = keeps_order(disk) ? disk->order : record->order;
    }
    journal_commit(disk, order);
}

/* ---- Without order, a commit takes only some records, and the older ones that they build on -- */

struct needs {
    uint64_t mark; /* In `needed` of inodes. */
    bool all;
    bool names[NAME_SLOTS]; /* By hash. A collision commits a record early, which is allowed. */
};

static size_t slot_of(const struct name *name)
{
    return (sim_hash_bytes(name->text, strlen(name->text)) ^ sim_mix64(name->folder->number)) %
           NAME_SLOTS;
}

static void need_path(const struct needs *needs, struct inode *inode)
{
    for (; inode && inode != inode->disk->root; inode = inode->parent) {
        inode->needed.name = needs->mark;
    }
}

static bool needs_name(const struct needs *needs, const struct name *name)
{
    return name->folder &&
           (name->folder->needed.entries == needs->mark || needs->names[slot_of(name)]);
}

static bool is_needed(const struct needs *needs, const struct record *record)
{
    if (!record->from.folder && !record->to.folder) {
        return record->subject->needed.bytes == needs->mark;
    }
    return record->subject->needed.name == needs->mark || needs_name(needs, &record->from) ||
           needs_name(needs, &record->to);
}

static void need_basis(const struct disk *disk, struct needs *needs, const struct record *record)
{
    struct inode *subject = record->subject;
    const bool moves =
        record->from.folder && record->to.folder && record->from.folder != record->to.folder;
    if (changes_bytes(record) || record->flushed.end) {
        subject->needed.bytes = needs->mark;
    }
    if (record->from.folder) {
        needs->names[slot_of(&record->from)] = true;
        subject->needed.name = subject->needed.entries = needs->mark;
    }
    if (record->to.folder) {
        needs->names[slot_of(&record->to)] = true;
        subject->needed.name = needs->mark;
    }
    if (record->replaced) {
        record->replaced->needed.entries = needs->mark;
    }
    if (moves || !knobs_of(disk)->posix) {
        need_path(needs, record->to.folder);
    }
    /* Otherwise folders could form a cycle. */
    needs->all |=
        moves && (S_ISDIR(subject->mode) || (record->replaced && S_ISDIR(record->replaced->mode)));
}

static void commit_needed(struct disk *disk, struct needs *needs, uint64_t order)
{
    struct record *record;
    TAILQ_FOREACH_REVERSE(record, &disk->journal, journal, link)
    {
        record->chosen |= record->order <= order && (needs->all || is_needed(needs, record));
        if (record->chosen) {
            need_basis(disk, needs, record);
        }
    }
    commit(disk, order, false);
}

void journal_commit_for(struct disk *disk, struct inode *inode, uint64_t order, bool names)
{
    const bool with_path = names && !knobs_of(disk)->posix;
    if (keeps_order(disk)) {
        journal_commit(disk, order);
    } else if (with_path || inode->resizes > 0 || S_ISDIR(inode->mode)) {
        struct needs needs = {.mark = ++disk->order};
        inode->needed.bytes = inode->needed.entries = needs.mark;
        need_path(&needs, with_path ? inode : NULL);
        commit_needed(disk, &needs, order);
    }
}

/* ---- Power cuts ---------------------------------------------------------------------------- */

static void commit_survivors(struct disk *disk)
{
    const struct sim_disk_knobs *knobs = knobs_of(disk);
    const struct record *last = TAILQ_LAST(&disk->journal, journal);
    struct record *record = TAILQ_FIRST(&disk->journal);
    const bool is_early = record && power_was_writing(disk);
    const uint64_t reached =
        is_early ? sim_random_between(disk->env, record->order, last->order) : 0;
    for (; record; record = TAILQ_NEXT(record, link)) {
        record->chosen =
            (knobs->posix ? is_early && disk_chance(disk, HALF_PPM) : record->order < reached) ||
            disk_chance(disk, knobs->survive_ppm);
        if (!record->chosen && !knobs->posix) {
            break;
        }
    }
    commit_needed(disk, &(struct needs){.mark = ++disk->order}, UINT64_MAX);
}

/* Files that came and went since the last commit are not worth a line. */
static void mark_transient(struct disk *disk)
{
    const struct record *record;
    disk->order++;
    TAILQ_FOREACH(record, &disk->journal, link)
    {
        if (record->to.folder && !record->from.folder && record->subject->names == 0) {
            record->subject->needed.name = disk->order;
        }
    }
}

static void undo(struct disk *disk, const struct record *record)
{
    if ((record->to.folder || record->from.folder) && record->subject->needed.name != disk->order) {
        power_tell(disk,
                   !record->to.folder    ? "undid the removal of"
                   : record->from.folder ? "undid the rename to"
                                         : "undid the creation of",
                   record->subject, "");
    }
    if (record->to.folder) {
        disk_set_entry(disk, record->to.folder, record->to.text, record->replaced);
    }
    if (record->from.folder) {
        disk_set_entry(disk, record->from.folder, record->from.text, record->subject);
    }
}

uint32_t journal_cut_power(struct disk *disk)
{
    uint32_t lost = 0;
    commit_survivors(disk);
    mark_transient(disk);
    for (struct record *older, *record = TAILQ_LAST(&disk->journal, journal); record;
         record = older) {
        older = TAILQ_PREV(record, journal, link);
        undo(disk, record);
        forget(disk, record);
        lost++;
    }
    return lost;
}
