/* The system calls on the file system of disk/. */
#ifndef NODES_SUPERVISOR_KERNEL_FILES_H
#define NODES_SUPERVISOR_KERNEL_FILES_H

#include "nodes/supervisor/kernel/io.h"

extern const struct call attribute_calls[], file_calls[], inotify_calls[], lock_calls[],
    memory_calls[], open_calls[], path_calls[], segment_calls[], status_calls[], sync_calls[];
#define FILES_FAMILIES                                                                             \
    attribute_calls, file_calls, inotify_calls, lock_calls, memory_calls, open_calls, path_calls,  \
        segment_calls, status_calls, sync_calls

/* ties.c. True: a fault strikes before the call. */
bool ties_before(struct thread *t);
void ties_after(struct thread *t, long result);

/* files.c */
struct file *inode_open(struct machine *m, struct inode *inode, int flags);

/* status.c */
void inode_status(struct inode *inode, struct stat *status);
void file_status(const struct file *file, struct stat *status);

/* syncs.c */
void sync_finish(struct machine *m, uint64_t token, bool ok);

/* paths.c: the place of the path at `address`, from a folder's descriptor or AT_FDCWD. */
long path_find(struct thread *t, int folder, uint64_t address, bool follow, struct place *place);
long path_walk(struct thread *t, int folder, const char *path, bool follow, struct place *place);

/* locks.c. `owner`: a process or an open file. */
long lock_control(struct thread *t, struct file *file, int command);
void locks_release(struct machine *m, struct inode *inode, const void *owner);

/* memory.c */
/* Equal for two addresses, in any memories, that show the same shared byte. It is slow. */
#define MEMORY_PRIVATE 1
uint64_t memory_key(const struct thread *t, uint64_t address);

/* segments.c: release all segments of shared memory, or only those that are removed and detached.
 */
void segments_release(struct machine *m, bool all);

#endif
