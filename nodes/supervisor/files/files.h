/* The system calls on the file system of disk/. */
#ifndef NODES_SUPERVISOR_FILES_FILES_H
#define NODES_SUPERVISOR_FILES_FILES_H

#include "nodes/supervisor/io/io.h"

extern const struct call file_calls[], lock_calls[], memory_calls[], path_calls[];
#define FILES_FAMILIES file_calls, lock_calls, memory_calls, path_calls

/* ties.c. True: a fault strikes before the call. */
bool ties_before(struct thread *t);
void ties_after(struct thread *t, long result);

/* files.c */
struct file *inode_open(struct machine *m, struct inode *inode, int flags);
/* Open a generated file, whose content is `text`. Returns a descriptor. */
long inode_open_text(struct thread *t, struct inode *inode, int flags, const char *text,
                     size_t size_bytes);
void inode_status(struct inode *inode, struct stat *status);
void file_status(const struct file *file, struct stat *status);
/* Sync an inode, or all (NULL); the call then returns `result`. */
long sync_begin(struct thread *t, struct inode *inode, long result);
void sync_finish(struct machine *m, uint64_t token, bool ok);

/* paths.c: the place of the path at `address`, from a folder's descriptor or AT_FDCWD. */
long path_find(struct thread *t, int folder, uint64_t address, bool follow, struct place *place);
long path_walk(struct thread *t, int folder, const char *path, bool follow, struct place *place);

/* locks.c. `owner`: a process or an open file. */
long lock_control(struct thread *t, struct file *file, int command);
void locks_release(struct machine *m, struct inode *inode, const void *owner);

/* memory.c */
void mappings_copy(struct process *child, const struct process *parent);
void mappings_release(struct process *process);
/* Do two addresses, in different memories, show the same byte? */
bool memory_is_shared(const struct thread *a, uint64_t in_a, const struct thread *b, uint64_t in_b);
/* Release all segments of shared memory, or only those that are removed and detached. */
void segments_release(struct machine *m, bool all);

#endif
