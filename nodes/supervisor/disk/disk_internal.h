/* What the files of disk/ share. "Rule" refers to the list in disk.h. */
#ifndef NODES_SUPERVISOR_DISK_DISK_INTERNAL_H
#define NODES_SUPERVISOR_DISK_DISK_INTERNAL_H

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/supervisor/disk/disk.h"
#include "nodes/supervisor/machine.h"
#include "sim/base/sort.h"

#define WRITE_BACK_NS (30 * SIM_S) /* Linux's vm.dirty_expire_centisecs. */
#define HALF_PPM (SIM_PPM / 2)

struct page {
    uint8_t *cached;      /* What programs read; NULL: zeros. */
    uint8_t *durable;     /* What is on the disk; NULL: zeros. */
    uint64_t order;       /* Of its last change. */
    uint16_t space_bytes; /* Written or reserved, from its beginning. */
    bool failed;          /* A sync has failed to write it. */
};

/* The sectors of one page, as a write left them. They include all earlier writes (rule 5). */
struct change {
    TAILQ_ENTRY(change) link;
    uint64_t order; /* Equal in the changes of one write. */
    uint64_t at_ns;
    uint64_t offset;
    uint32_t size_bytes;
    uint32_t written_bytes; /* Without the rest of its sectors. */
    uint32_t kept_bytes;    /* By the current power cut. */
    uint8_t data[];
};

struct name {
    struct inode *folder; /* NULL: none. */
    char *text;
};

/* An atomic step in the journal. */
struct record {
    TAILQ_ENTRY(record) link;
    uint64_t order;
    uint64_t at_ns;
    struct inode *subject;
    struct name from;       /* The subject loses this name, */
    struct name to;         /* and gets this one, */
    struct inode *replaced; /* which belonged to this inode. */
    struct span cleared;    /* These bytes become a hole. */
    bool resizes;           /* The file ends at `cleared.begin`. */
    struct span flushed;    /* Earlier writes to these bytes become durable. */
    bool chosen;            /* For the current partial commit. */
};

static inline const struct sim_disk_knobs *knobs_of(const struct disk *disk)
{
    return sim_outside_disk_knobs(disk->env);
}

static inline bool keeps_order(const struct disk *disk)
{
    return !knobs_of(disk)->survive_any && !knobs_of(disk)->posix;
}

/* disk.c: may `grows_bytes` more be written? This is where faults of the disk strike. */
long disk_admit(struct disk *disk, const struct inode *inode, uint64_t grows_bytes);

struct disk *disk_empty(struct sim_env *env); /* Without a root. */
void disk_release(struct disk *disk);

/* volumes.c */
struct inode *volume_at(const struct inode *folder, const char *name); /* Its root, or NULL. */
uint32_t volumes_cut_power(struct disk *disk);
void volumes_release(struct disk *disk);

/* tree.c */
struct inode *inode_add(struct disk *disk, mode_t mode); /* Its name will decide its number. */
void inode_free(struct disk *disk, struct inode *inode);

/* real.c */
struct inode *real_child(struct disk *disk, const struct inode *folder, const char *name);
long real_open(struct inode *inode);
void real_note_reading(struct inode *inode);
long real_read(const struct inode *inode, uint64_t offset, void *data, size_t size_bytes);
long real_create(struct disk *disk, struct place *place, mode_t mode, const char *target);
long real_rename(const struct place *from, const struct place *to);

/* pages.c. A page is named by any offset in it. */
struct page *page_find(const struct inode *inode, uint64_t offset); /* May be NULL in a hole. */
struct page *page_make(struct inode *inode, uint64_t offset);
/* The first page at or after `*offset`, which becomes its beginning; or NULL. */
struct page *page_next(const struct inode *inode, uint64_t *offset);
const uint8_t *page_or_zeros(const uint8_t *bytes);
uint8_t *page_cache(struct inode *inode, struct page *page); /* Its `cached`, to be changed. */
void page_set_space(struct inode *inode, struct page *page, uint64_t space_bytes);
void page_store(struct inode *inode, uint64_t offset, const uint8_t *data, size_t size_bytes);
void page_reload(struct inode *inode, struct page *page); /* From the disk. */
void pages_clear(struct inode *inode, struct span span, bool durable);
void pages_release(struct inode *inode);

/* bytes.c: change the cache within one page, as part of the write `disk->order`. */
void bytes_put(struct disk *disk, struct inode *inode, uint64_t offset, const uint8_t *data,
               size_t size_bytes);

/* mapped.c */
void mapped_collect(struct disk *disk, struct inode *inode, struct span span); /* Notice stores. */
bool mapped_update(const struct inode *inode, uint64_t offset); /* Show a page of the cache. */
void mapped_close(struct inode *inode);

/* sync.c */
void changes_expect(struct disk *disk, struct inode *inode);
void change_add(struct disk *disk, struct inode *inode, struct page *page, struct span written);
void change_drop(struct disk *disk, struct inode *inode, struct change *change);
bool change_allocates(const struct inode *inode, const struct change *change);
/* Make durable all writes of at least this age, and the names before them. */
void changes_write_older(struct disk *disk, uint64_t age_ns);
/* Do to the subject's bytes what a record says. */
void changes_commit(struct disk *disk, const struct record *record);

/* journal.c. A commit covers records up to `order`, and may release inodes that are not held. */
void journal_add(struct disk *disk, struct record record); /* Copies the names. */
void journal_commit(struct disk *disk, uint64_t order);
/* Commit what the inode's bytes need, and with `names` all that its sync covers. */
void journal_commit_for(struct disk *disk, struct inode *inode, uint64_t order, bool names);
void journal_commit_old(struct disk *disk);
uint32_t journal_cut_power(struct disk *disk);

/* power.c */
uint32_t power_cut(struct disk *disk);     /* Returns how many changes were lost. */
bool power_was_writing(struct disk *disk); /* Draws whether Linux was writing back early. */
void power_tell(struct disk *disk, const char *verb, const struct inode *inode, const char *rest);
void power_corrupt(struct disk *disk);

#endif
