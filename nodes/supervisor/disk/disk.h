/* A machine's file system: the real one, overlaid with all changes that its programs have made.
 *
 * Changed files are kept in memory, so nothing outlives the supervisor. A change is visible at
 * once. It becomes durable as in ext4 with its default options:
 *
 * 1. Changes of names and truncations enter a journal, and become durable in order.
 * 2. The journal commits after 5 s, and at each sync that needs it.
 * 3. Written bytes wait for a sync of their file, or for up to 30 s. Only then does it grow.
 * 4. If a file replaces another by a rename, or is closed after a truncation to nothing, its bytes
 *    are durable with the next commit (auto_da_alloc).
 * 5. A power cut leaves each sector of 512 bytes as it was at some time since its last sync. Of the
 *    bytes that extend a file, it leaves a prefix.
 * 6. A failed sync forgets its pages. No later sync covers them, and they may be evicted.
 *
 * The knob `survive_any` drops the order in 1 and the prefix in 5, and names then wait for 30 s.
 * The knob `posix` also drops 4, and a file's sync does not cover its name.
 *
 * Functions that can fail return 0 or -errno. */
#ifndef NODES_SUPERVISOR_DISK_DISK_H
#define NODES_SUPERVISOR_DISK_DISK_H

#include <limits.h>
#include <sys/queue.h>
#include <sys/stat.h>

#include "sim/host/outside.h"

#define DISK_PAGE 4096
#define DISK_SECTOR 512
#define DISK_FILE_BYTES_MAX ((UINT64_C(16) << 40) - DISK_PAGE) /* As in ext4. */
#define DISK_OWNER 1000 /* The user and group of files that no program has made. */

#define USER_GROUPS_MAX 32

/* Whom a process acts as. The id 0 is root, who passes every check. */
struct credentials {
    uid_t id; /* The effective ones. */
    gid_t group;
    uid_t real_id;
    gid_t real_group;
    uid_t saved_id;
    gid_t saved_group;
    uint32_t group_count;
    gid_t groups[USER_GROUPS_MAX];
};

struct inode;
struct machine_volume;
struct thread;

/* Makes the content of an inode on demand, as in /proc and /dev. Either function may be NULL. */
struct generator {
    /* A folder updates its entry `name`, or all (NULL). A link updates `target` and `jump`. */
    void (*refresh)(struct thread *t, struct inode *inode, const char *name);
    long (*open)(struct thread *t, struct inode *inode, int flags); /* Returns a descriptor. */
};

enum {
    MOUNT_ROOT,
    MOUNT_DATA,
    MOUNT_PROC,
    MOUNT_SYS,
    MOUNT_DEV,
    MOUNT_SHM,
    MOUNT_RUN,
    DISK_MOUNTS
};
struct disk_mount {
    const char *path;
    const char *source;
    const char *type;
    dev_t device;
    long magic; /* Of statfs(). */
    mode_t mode;
};
extern const struct disk_mount disk_mounts[DISK_MOUNTS];

struct span {
    uint64_t begin;
    uint64_t end; /* Excluded. */
};
#define SPAN_ALL ((struct span){0, UINT64_MAX})

struct entry {
    struct entry *next;
    struct inode *inode; /* NULL: it hides a real file that was removed. */
    uint64_t position;   /* In a listing; 0 and 1 are those of "." and "..". */
    char name[];
};

/* An extended attribute. */
struct attribute {
    struct attribute *next;
    char name[XATTR_NAME_MAX + 1];
    size_t size_bytes;
    uint8_t value[];
};

/* How programs have mapped a file that they may change. */
enum mapped { MAPPED_NOT, MAPPED_READABLE, MAPPED_WRITABLE };

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): ordered by topic. */
struct inode {
    struct disk *disk; /* The node's, or a volume. Functions below must be given this one. */
    LIST_ENTRY(inode) of_disk;
    uint64_t number;
    mode_t mode;
    uid_t user;
    gid_t group;
    uint32_t mount;
    uint32_t names;       /* Entries that name it. */
    uint32_t opens;       /* Open files. */
    uint32_t holds;       /* Those, and records of the journal that can bring it back. */
    struct inode *parent; /* Where it got its last name. Folders are never released. */
    char *name;
    char *real;       /* The path of the real file that shows through; NULL: none. */
    bool is_open;     /* Changes go to the real file. */
    bool is_mounted;  /* It shows at another path than its real one. */
    bool is_project;  /* It belongs to the user's checkout. */
    bool is_lenient;  /* Its mode is a real file's: all may read it, and its owner may write. */
    bool is_linkable; /* It has no name yet (O_TMPFILE). */
    bool was_read;    /* The watcher of real files knows it. */
    char *target;     /* Of a symbolic link. */
    uint32_t device;  /* Of a device: its number, or only the minor one if the major is 1. */
    struct timespec accessed, modified, changed, born;
    struct attribute *attributes;
    struct lock *locks;
    LIST_HEAD(, file_watch) watches;
    const struct generator *generator;
    uint64_t key;       /* For the generator. */
    struct inode *jump; /* Where a generated link leads, whatever its target says. */
    void *pipe;         /* Of a named pipe that is open. */
    uint32_t records;   /* In the journal. */
    uint32_t resizes;   /* Those that change its bytes. */
    struct {
        uint64_t name, bytes, entries;
    } needed; /* The last partial commit that covered each. */
    /* Of a folder. */
    struct entry **buckets;
    uint32_t bucket_bits;
    uint32_t entry_count;
    uint32_t folder_count;
    bool listed; /* It has entries for all real files. */
    /* Of a regular file. */
    int file;          /* The real file, or a copy in memory that programs map; -1: none yet. */
    ino_t file_number; /* Of that copy. */
    enum mapped mapped;
    uint32_t mapper; /* The number of the open file that was mapped last. */
    uint32_t seals;
    uint64_t size_bytes;
    uint64_t durable_bytes; /* Its size after a power cut. */
    struct chunk **chunks;  /* Its pages. */
    size_t chunk_count;
    uint64_t page_count; /* That are written or reserved. */
    struct {
        uint64_t space_bytes, memory_bytes;
    } own, counted; /* Its share of the disk's totals is 0 once it is removed and closed. */
    TAILQ_HEAD(, change) changes; /* Not durable; the oldest first. */
    LIST_ENTRY(inode) of_dirty;
    bool is_dirty;       /* It is in that list. */
    uint64_t dirtied_ns; /* On the node's monotonic clock. */
    uint64_t written_ns; /* In the run's time; 0: not since the last power cut. */
    uint64_t synced_ns;
    uint32_t errors;      /* Failed syncs, */
    uint32_t errors_seen; /* and how many of them any program has been told of. */
    bool evicts;          /* The pages that a sync failed to write leave the cache soon. */
    bool was_emptied;     /* By a truncation, and has not been closed since. */
    bool corrupted;       /* A fault has flipped one of its bits. */
};

/* One of a node's file systems. */
struct mounted {
    struct mounted *next;
    struct disk *disk;
    struct inode *folder; /* Where it hides `name`; NULL: nowhere. */
    char name[NAME_MAX + 1];
    bool read_only;
};

struct disk {
    struct sim_env *env;
    struct mounted own; /* Itself, followed by its volumes. */
    struct disk *host;  /* Itself, unless it is a volume. */
    struct inode *root;
    struct inode *mounts[DISK_MOUNTS];
    LIST_HEAD(, inode) inodes;
    LIST_HEAD(, inode) dirty;            /* Files that are mapped or may have changes. */
    TAILQ_HEAD(journal, record) journal; /* The oldest first. */
    uint64_t numbers;
    uint64_t order;          /* Counts changes. */
    uint64_t salt;           /* Decides the order of listings. */
    uint64_t space_bytes;    /* Taken of the disk's capacity. */
    uint64_t used_bytes;     /* Of the supervisor's memory. */
    uint64_t unsynced_bytes; /* That programs have written. */
    uint64_t change_bytes;   /* The memory that holds those. */
    uint64_t written_back_ns;
    uint64_t wall_ns; /* For the times of files; the machine sets it. */
    uint32_t told;    /* Damaged files of the current power cut. */
    bool failed;      /* A call has failed because of a fault, and the node has not been told. */
    bool corrupted;   /* A corrupted file has been mapped since the latest boot. */
    /* Of a volume. */
    bool read_only;
    char *key;                    /* NULL: it is not shared. */
    uint32_t users;               /* Mounts. */
    const struct sim_env *writer; /* The last one before `entered_order`. */
    uint64_t entered_order;
};

static inline bool disk_stores(const struct inode *inode)
{
    return inode->mount <= MOUNT_DATA && !inode->is_open;
}

static inline struct timespec disk_time(const struct disk *disk)
{
    return (struct timespec){(time_t)(disk->host->wall_ns / SIM_S),
                             (long)(disk->host->wall_ns % SIM_S)};
}

/* Zeroed; asserts that there is memory. */
void *disk_alloc(size_t size_bytes);
void *disk_resize(void *block, size_t size_bytes);
char *disk_copy_text(const char *text);

/* ---- disk.c -------------------------------------------------------------------------------- */

/* The node's disk, as its last incarnation left it. The world releases it. */
struct disk *disk_of(struct sim_env *env);
bool disk_chance(struct disk *disk, uint32_t ppm);
uint64_t disk_capacity_bytes(const struct disk *disk);
uint64_t disk_free_bytes(const struct disk *disk);

/* ---- volumes.c ----------------------------------------------------------------------------- */

/* Call before a node uses its disk, if another node may have run since. */
void disk_enter(struct disk *disk);
/* Mount the node's volume of this number, from 0 and in order, and return its root. */
struct inode *disk_mount_volume(struct disk *disk, uint32_t number,
                                const struct machine_volume *wanted);
void disk_unmount_volumes(struct disk *disk); /* They keep their content. */

/* ---- sync.c -------------------------------------------------------------------------------- */

struct sync {
    struct span span;
    bool data_only; /* As fdatasync(). */
    uint64_t order; /* Of the last change that it covers; set when it begins. */
};
/* Begin a sync of an inode, or of everything (NULL). Returns the bytes to write. */
uint64_t disk_begin_sync(struct disk *disk, struct inode *inode, struct sync *sync);
void disk_finish_sync(struct disk *disk, struct inode *inode, const struct sync *sync, bool ok);
/* Send bytes to the disk without waiting: they are durable with the journal's next commit. */
void disk_start_writing(struct disk *disk, struct inode *inode, struct span span);
/* Make durable what has waited long enough. Cheap enough to call at every event. */
void disk_write_back(struct disk *disk);

/* ---- tree.c -------------------------------------------------------------------------------- */

/* An inode without a name, which its first disk_drop() releases unless it gets one. */
struct inode *disk_new_inode(struct disk *disk, mode_t mode);
void disk_hold(struct inode *inode);
void disk_drop(struct inode *inode);

struct inode *disk_child(struct inode *folder, const char *name);
/* The first entry at or after `position`, or NULL. */
const struct entry *disk_list(struct disk *disk, struct inode *folder, uint64_t position);
/* Point a name at an inode or at nothing, durably. */
void disk_set_entry(struct disk *disk, struct inode *folder, const char *name, struct inode *inode);
void disk_clear(struct disk *disk, struct inode *folder); /* Remove all below it, durably. */

/* ---- real.c -------------------------------------------------------------------------------- */

/* An inode that shows a real file; NULL if there is none. */
struct inode *disk_real_inode(struct disk *disk, const char *real, bool follow);

/* ---- walk.c -------------------------------------------------------------------------------- */

bool disk_in_group(const struct credentials *user, gid_t group);
bool disk_owns(const struct credentials *user, const struct inode *inode);
bool disk_permits(const struct credentials *user, const struct inode *inode, int access); /* R_OK */

struct place {
    struct inode *folder;
    char name[NAME_MAX + 1];
    struct inode *inode;            /* NULL: the folder has no such name. */
    bool has_slash;                 /* The path ends with one. */
    const struct credentials *user; /* Who walked there. */
};

/* What a walk does with a symbolic link at the end of its path. */
enum last_link {
    LINK_FOLLOWED,
    LINK_KEPT,  /* Unless a slash follows. */
    LINK_NAMED, /* Always kept: the call changes the name. */
};

struct walk {
    struct disk *disk;
    struct thread *caller; /* For generators; NULL: they do not run. */
    const struct credentials *user;
    struct inode *root;
    uint64_t resolve; /* RESOLVE_* of openat2(). */
    uint32_t links;   /* Followed so far. */
};
long disk_walk_as(struct walk *walk, struct inode *from, const char *path, enum last_link last,
                  struct place *place);
/* The same for the supervisor itself. */
long disk_walk(struct disk *disk, struct inode *from, const char *path, bool follow,
               struct place *place);
/* False if only the end of the path fits. */
bool disk_path_below(const struct inode *root, const struct inode *inode, char path[PATH_MAX]);
void disk_path(const struct inode *inode, char path[PATH_MAX]);
/* Put an inode at an absolute path, durably, and create the folders above it. */
void disk_place(struct disk *disk, const char *path, struct inode *inode);
/* The same with a new inode of a type, which it returns; NULL if the path exists. */
struct inode *disk_make(struct disk *disk, const char *path, mode_t type);

/* ---- names.c: changes of names, if the place's user may make them ---------------------------- */

/* An inode without a name, owned as if the user had created it in the folder. */
struct inode *disk_new_inode_in(struct disk *disk, const struct inode *folder,
                                const struct credentials *user, mode_t mode);
/* Sets `place->inode`. `target`: of a symbolic link. */
long disk_create(struct disk *disk, struct place *place, mode_t mode, const char *target);
long disk_link(struct disk *disk, const struct place *place, struct inode *inode);
long disk_remove(struct disk *disk, const struct place *place, bool is_folder);
long disk_rename(struct disk *disk, const struct place *from, const struct place *to,
                 unsigned flags);

/* ---- bytes.c: the content of regular files --------------------------------------------------- */

/* Prepare for reading, or also for changes, for which a real file is copied. */
long disk_open(struct disk *disk, struct inode *inode, bool writes);
uint64_t disk_size(struct inode *inode);
/* These two return the count of bytes. A write that fills the disk is short. */
long disk_read(struct disk *disk, struct inode *inode, uint64_t offset, void *data,
               size_t size_bytes);
long disk_write(struct disk *disk, struct inode *inode, uint64_t offset, const void *data,
                size_t size_bytes);
long disk_truncate(struct disk *disk, struct inode *inode, uint64_t size_bytes);
long disk_reserve(struct disk *disk, struct inode *inode, struct span span);
long disk_punch(struct disk *disk, struct inode *inode, struct span span);
/* The next offset in data or in a hole, or else the file's size. */
uint64_t disk_seek(struct disk *disk, struct inode *inode, uint64_t offset, bool data);
/* A regular file with a durable text. */
struct inode *disk_text_inode(struct disk *disk, const char *text, size_t size_bytes);
void disk_recount(struct disk *disk, struct inode *inode);

/* ---- mapped.c ------------------------------------------------------------------------------ */

/* A descriptor of the supervisor through which the file can be mapped or executed, or -errno. */
int disk_file(struct disk *disk, struct inode *inode, bool writes);
void disk_note_mapping(struct disk *disk, struct inode *inode, enum mapped mapped);
/* Drop from the cache the pages that a sync has failed to write. */
void disk_evict(struct disk *disk, struct inode *inode);

#endif
