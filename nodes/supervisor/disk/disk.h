/* A machine's file system: the real one, overlaid with all changes that its programs have made.
 *
 * Changed files are kept in memory, so nothing outlives the supervisor. A change is visible at
 * once, and durable after a sync or 30 s. A power cut loses the others, as the disk's knobs say.
 * The rules are those of ext4:
 *
 * 1. A sync of a file covers its bytes, its name, and the folders above it. It covers no other
 * file.
 * 2. A sync of a folder covers the names in it.
 * 3. A rename is atomic. If it replaces a file, the new file's bytes are durable before it is.
 * 4. Only whole sectors of 512 bytes survive of a torn write.
 * 5. A failed sync forgets its changes: they stay visible, but no later sync covers them.
 * 6. A rename is durable once a later change of any name is, unless the knob `survive_any` is set.
 *
 * Functions that can fail return 0 or -errno. */
#ifndef NODES_SUPERVISOR_DISK_DISK_H
#define NODES_SUPERVISOR_DISK_DISK_H

#include <limits.h>
#include <sys/stat.h>

#include "sim/host/outside.h"

#define DISK_WRITE_BACK_NS (30 * SIM_S) /* Linux's vm.dirty_expire_centisecs. */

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
struct thread;

/* Makes the content of an inode on demand, as in /proc and /dev. Either function may be NULL. */
struct generator {
    /* A folder updates its entry `name`, or all entries (NULL). A link updates `target` and `jump`.
     */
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
};
extern const struct disk_mount disk_mounts[DISK_MOUNTS];

struct entry {
    char *name;
    struct inode *inode; /* NULL: it hides a real file that was removed. */
};

/* What a power cut leaves of a file. */
struct image {
    uint8_t **pages; /* NULL: zeros. */
    size_t page_count;
    uint64_t size_bytes;
};

struct inode {
    struct inode *next; /* All of the disk. */
    struct inode **link;
    uint64_t number;
    mode_t mode;
    uint32_t names;       /* Entries that name it. */
    uint32_t opens;       /* Open files. */
    uint32_t holds;       /* Those, and name changes that can bring it back. */
    struct inode *parent; /* Where it got its last name. Folders are never released. */
    char *name;
    char *real;        /* The path of the real file that shows through; NULL: none. */
    bool is_open;      /* Changes go to the real file. */
    bool is_undated;   /* Real files in it show no time: it depends on when they were installed. */
    char *target;      /* Of a symbolic link. */
    uint32_t device;   /* Of a device: its minor number. */
    uint64_t mtime_ns; /* On the wall clock. */
    struct lock *locks;
    uid_t user;
    gid_t group;
    const struct generator *generator;
    uint64_t key;       /* For the generator. */
    struct inode *jump; /* Where a generated link leads, whatever its target says. */
    void *pipe;         /* Of a named pipe that is open. */
    /* Of a folder. */
    struct entry *entries; /* Sorted by name. */
    size_t entry_count;
    bool listed; /* `entries` has all real files. */
    /* Of a regular file. */
    int file; /* The supervisor's descriptor for its bytes; -1: none yet. */
    uint64_t size_bytes;
    uint64_t allocated_bytes; /* Without a hole at the end. */
    uint64_t counted_bytes;   /* Its share of the disk's `used_bytes`. */
    struct image durable;
    struct change *changes; /* Not durable; the oldest first. */
    struct change *last_change;
    uint64_t dirtied_ns; /* When it first differed from `durable`. */
    bool differs;        /* It may differ from `durable`. */
    bool mapped;         /* Programs may change it without a system call. */
    bool corrupted;      /* A fault has flipped one of its bits. */
};

struct disk {
    struct sim_env *env;
    struct thread *caller; /* Of the current walk. */
    struct inode *root;
    struct inode *inodes;
    struct renaming *renamings; /* Changes of names that are not durable; the newest first. */
    uint64_t numbers;
    uint64_t order; /* Counts changes. */
    uint64_t used_bytes;
    uint64_t unsynced_bytes;
    uint64_t written_back_ns;
    uint64_t wall_ns; /* For the times of files; the machine sets it. */
    bool failed;      /* A call has failed because of a fault, and the node has not been told. */
    bool corrupted;   /* A corrupted file has been mapped since the latest boot. */
};

/* Zeroed; asserts that there is memory. */
void *disk_alloc(size_t size_bytes);
void *disk_resize(void *block, size_t size_bytes);
char *disk_copy_text(const char *text);

/* ---- disk.c -------------------------------------------------------------------------------- */

/* The node's disk, as its last incarnation left it. The world releases it. */
struct disk *disk_of(struct sim_env *env);

/* Make durable what has waited for 30 s. Cheap enough to call at every event. */
void disk_write_back(struct disk *disk);

/* Begin a sync of an inode, or of everything (NULL). Returns the bytes to write; `*order` names the
 * changes that it covers. */
uint64_t disk_begin_sync(struct disk *disk, struct inode *inode, uint64_t *order);
void disk_finish_sync(struct disk *disk, struct inode *inode, uint64_t order, bool ok);

/* May `grows_bytes` more be written? This is where faults of the disk strike. */
long disk_admit(struct disk *disk, uint64_t grows_bytes);

bool disk_chance(struct disk *disk, uint32_t ppm);

/* ---- tree.c -------------------------------------------------------------------------------- */

/* An inode without a name, which its first disk_drop() releases unless it gets one. */
struct inode *disk_new_inode(struct disk *disk, mode_t mode);
/* One that shows a real file; NULL if there is none. */
struct inode *disk_real_inode(struct disk *disk, const char *real, bool follow);
void disk_hold(struct inode *inode);
void disk_drop(struct disk *disk, struct inode *inode);
void disk_free_inode(struct disk *disk, struct inode *inode);

struct inode *disk_child(struct disk *disk, struct inode *folder, const char *name);
void disk_list(struct disk *disk, struct inode *folder); /* Complete its `entries`. */
/* Point a name at an inode or at nothing, durably. */
void disk_set_entry(struct disk *disk, struct inode *folder, const char *name, struct inode *inode);

void disk_clear(struct disk *disk, struct inode *folder);
bool disk_permits(const struct credentials *user, const struct inode *inode, int access);
long disk_read(struct disk *disk, struct inode *inode, uint64_t offset, void *data,
               size_t size_bytes);

struct place {
    struct inode *folder;
    char name[NAME_MAX + 1];
    struct inode *inode; /* NULL: the folder has no such name. */
};
/* `follow`: also a symbolic link at the end. */
long disk_walk(struct disk *disk, struct inode *from, const char *path, bool follow,
               struct place *place);
void disk_path(const struct inode *inode, char path[PATH_MAX]);

/* Put an inode at an absolute path, durably, and create the folders above it. */
void disk_place(struct disk *disk, const char *path, struct inode *inode);

/* ---- names.c: changes of names, which become durable later ----------------------------------- */

/* Sets `place->inode`. `target`: of a symbolic link. */
long disk_create(struct disk *disk, struct place *place, mode_t mode, const char *target);
long disk_link(struct disk *disk, const struct place *place, struct inode *inode);
long disk_remove(struct disk *disk, const struct place *place);
long disk_rename(struct disk *disk, const struct place *from, const struct place *to);

/* Make durable the changes up to `order` that a sync of `inode` covers (NULL: all). */
void names_sync(struct disk *disk, const struct inode *inode, uint64_t order);
void names_write_back(struct disk *disk, uint64_t before_ns);
uint32_t names_cut_power(struct disk *disk);

/* ---- bytes.c: the content of regular files -----------------------------------------------------
 */

/* The descriptor that holds its bytes, or -errno. `writes`: a real file is copied first. */
int disk_file(struct disk *disk, struct inode *inode, bool writes);
uint64_t disk_size(struct inode *inode);
long disk_write(struct disk *disk, struct inode *inode, uint64_t offset, const void *data,
                size_t size_bytes);
long disk_truncate(struct disk *disk, struct inode *inode, uint64_t size_bytes);
long disk_allocate(struct disk *disk, struct inode *inode, uint64_t end, bool keep_size);
/* A regular file with a durable text. */
struct inode *disk_text_inode(struct disk *disk, const char *text, size_t size_bytes);
void disk_recount(struct disk *disk, struct inode *inode);

/* Turn stores into a mapping into changes. Returns the bytes of all changes. */
uint64_t bytes_collect(struct disk *disk, struct inode *inode);
/* Make durable the changes up to `order`; if not `ok`, each only by chance. */
void bytes_sync(struct disk *disk, struct inode *inode, uint64_t order, bool ok);
uint32_t bytes_cut_power(struct disk *disk, struct inode *inode);
void bytes_corrupt(struct disk *disk, struct inode *inode);
void bytes_release(struct disk *disk, struct inode *inode);

#endif
