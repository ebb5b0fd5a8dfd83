/* What the files of files/ share. */
#ifndef NODES_SUPERVISOR_FILES_FILES_INTERNAL_H
#define NODES_SUPERVISOR_FILES_FILES_INTERNAL_H

#include "nodes/supervisor/kernel/kernel.h"

#include <sys/inotify.h>
#include <unistd.h>

struct inode_file {
    struct file file;
    uint32_t errors_seen; /* Of the inode's failed syncs. */
};

/* The file of the call's first argument, unless it was opened with O_PATH. */
static inline struct file *usable_file(const struct thread *t)
{
    struct file *file = first_file(t);
    return file && !(file->flags & O_PATH) ? file : NULL;
}

static inline bool is_writable(const struct file *file)
{
    return (file->flags & O_ACCMODE) != O_RDONLY;
}

/* files.c */
struct inode_file *inode_file_of(struct file *file); /* NULL: it is of another type. */
void inode_drop_privileges(struct inode *inode);
long inode_truncate(struct thread *t, struct inode *inode, uint64_t size_bytes);

/* syncs.c: sync an inode, or all (NULL). The call then returns `result`, or an error that `file`
 * (may be NULL) has not seen yet. */
long sync_begin(struct thread *t, struct inode *inode, struct file *file, struct sync sync,
                long result);

/* paths.c. The arguments of a call, as its form with a folder has them. */
struct at {
    int folder;
    uint64_t path;
    const uint64_t *rest;
    bool modern;
};
struct at at_of(const struct thread *t, const uint64_t *arguments);
struct at at_descriptor(const struct thread *t); /* The first argument, for AT_EMPTY_PATH. */
struct walk walk_of(struct thread *t);
long path_walk_as(struct walk *walk, int folder, const char *path, enum last_link last,
                  struct place *place);
/* The file must exist. `flags`: AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH, with which `*inode` is NULL
 * for a pipe or socket. */
long path_inode_as(struct walk walk, struct at at, int flags, struct inode **inode);
long path_inode(struct thread *t, struct at at, int flags, struct inode **inode);

/* inotify.c: report an event of an inode to it and its folder, or one of a name to the folder. */
void notify_inode(struct machine *m, struct inode *inode, uint32_t event);
void notify_name(struct machine *m, const struct place *place, uint32_t event, uint32_t cookie);
void notify_self(struct machine *m, struct inode *inode, uint32_t event);
void notify_if_gone(struct machine *m, struct inode *inode);

/* memory.c */
struct region {
    uint64_t begin;
    uint64_t end;
    uint64_t offset; /* In the real file that `device` and `inode` name. */
    dev_t device;
    ino_t inode;
};
FILE *regions_open(const struct thread *t);
/* Reads the next shared region. After the last one, it closes `maps` and returns false. */
bool regions_next(FILE *maps, struct region *region);
bool region_at(const struct thread *t, uint64_t address, struct region *region);
bool region_shows(const struct region *region, const struct inode *inode);
long memory_map(struct thread *t, struct inode *inode, int access, uint64_t a[6]);
struct file *memory_file(struct thread *t);
long seal_control(struct thread *t, struct file *file, int command, uint64_t argument);

#endif
