/* Creating, renaming and removing files. Errors are found in the same order as in Linux. */
#include "nodes/supervisor/disk/disk_internal.h"

static void set_name(struct disk *disk, const struct place *place, struct inode *inode)
{
    place->folder->modified = place->folder->changed = disk_time(disk);
    if (place->inode) {
        place->inode->changed = disk_time(disk);
    }
    if (inode) {
        inode->changed = disk_time(disk);
    }
    disk_set_entry(disk, place->folder, place->name, inode);
}

static struct name name_of(const struct place *place)
{
    return (struct name){place->folder, (char *)place->name};
}

static bool is_dots(const struct place *place)
{
    return strcmp(place->name, ".") == 0 || strcmp(place->name, "..") == 0;
}

/* Files can move between the two mounts of the disk, because one journal serves both. */
static bool crosses_devices(const struct inode *a, const struct inode *b)
{
    return a->disk != b->disk ||
           (a->mount != b->mount && (a->mount > MOUNT_DATA || b->mount > MOUNT_DATA));
}

static long may_change(const struct place *place)
{
    const struct inode *folder = place->folder;
    if (folder->names == 0 || (folder->mount == MOUNT_PROC && !place->inode)) {
        return -ENOENT;
    }
    if (folder->disk->read_only) {
        return -EROFS;
    }
    return folder->mount != MOUNT_PROC && folder->mount != MOUNT_SYS &&
                   disk_permits(place->user, folder, W_OK | X_OK)
               ? 0
               : -EACCES;
}

static long may_create(const struct place *place, bool is_folder)
{
    return place->inode ? -EEXIST : place->has_slash && !is_folder ? -ENOENT : may_change(place);
}

static long may_remove(const struct disk *disk, const struct place *place, bool is_folder)
{
    const long error = may_change(place);
    if (error) {
        return error;
    }
    if (place->folder->mode & S_ISVTX && !disk_owns(place->user, place->inode) &&
        !disk_owns(place->user, place->folder)) {
        return -EPERM;
    }
    if (S_ISDIR(place->inode->mode) != is_folder) {
        return is_folder ? -ENOTDIR : -EISDIR;
    }
    return place->inode->disk != disk || disk->mounts[place->inode->mount] == place->inode ? -EBUSY
                                                                                           : 0;
}

static bool has_files(struct disk *disk, struct inode *inode)
{
    return inode && S_ISDIR(inode->mode) && disk_list(disk, inode, 0);
}

struct inode *disk_new_inode_in(struct disk *disk, const struct inode *folder,
                                const struct credentials *user, mode_t mode)
{
    struct inode *inode = disk_new_inode(disk, mode | (S_ISDIR(mode) ? folder->mode & S_ISGID : 0));
    inode->mount = folder->mount;
    inode->user = user->id;
    inode->group = folder->mode & S_ISGID ? folder->group : user->group;
    if (!S_ISDIR(mode) && mode & S_IXGRP && !disk_in_group(user, inode->group)) {
        inode->mode &= ~(mode_t)S_ISGID;
    }
    return inode;
}

static void add_name(struct disk *disk, const struct place *place, struct inode *inode)
{
    journal_add(disk, (struct record){.subject = inode, .to = name_of(place)});
    set_name(disk, place, inode);
    inode->is_linkable = false;
}

long disk_create(struct disk *disk, struct place *place, mode_t mode, const char *target)
{
    long error = may_create(place, S_ISDIR(mode));
    error = !error && S_ISDIR(mode) ? disk_admit(disk, place->folder, 1) : error;
    if (error) {
        return error;
    }
    if (place->folder->is_open && (S_ISREG(mode) || S_ISDIR(mode) || S_ISLNK(mode))) {
        return real_create(disk, place, mode, target);
    }
    struct inode *inode = disk_new_inode_in(disk, place->folder, place->user, mode);
    inode->target = target ? disk_copy_text(target) : NULL;
    add_name(disk, place, inode);
    place->inode = inode;
    return 0;
}

long disk_link(struct disk *disk, const struct place *place, struct inode *inode)
{
    const long error = may_create(place, false);
    if (error || crosses_devices(inode, place->folder)) {
        return error ? error : -EXDEV;
    }
    if (S_ISDIR(inode->mode) || place->folder->is_open || inode->is_open) {
        return -EPERM;
    }
    if (inode->names == 0 && !inode->is_linkable) {
        return -ENOENT;
    }
    add_name(disk, place, inode);
    return 0;
}

long disk_remove(struct disk *disk, const struct place *place, bool is_folder)
{
    if (!place->inode) {
        return -ENOENT;
    }
    if (!is_folder && (is_dots(place) || place->has_slash)) {
        return S_ISDIR(place->inode->mode) ? -EISDIR : -ENOTDIR;
    }
    if (is_dots(place)) {
        return place->name[1] ? -ENOTEMPTY : -EINVAL;
    }
    const long error = may_remove(disk, place, is_folder);
    if (error || has_files(disk, place->inode)) {
        return error ? error : -ENOTEMPTY;
    }
    if (place->folder->is_open && place->inode->real && remove(place->inode->real) != 0) {
        return -errno;
    }
    journal_add(disk, (struct record){.subject = place->inode, .from = name_of(place)});
    set_name(disk, place, NULL);
    return 0;
}

/* ---- Renames ------------------------------------------------------------------------------- */

static bool is_within(const struct inode *inode, const struct inode *folder)
{
    while (inode != folder && inode->name) {
        inode = inode->parent;
    }
    return inode == folder;
}

static long check_paths(const struct place *from, const struct place *to, unsigned flags)
{
    const bool swaps = flags & RENAME_EXCHANGE;
    if (crosses_devices(from->folder, to->folder)) {
        return -EXDEV;
    }
    if (is_dots(from) || is_dots(to)) {
        return -EBUSY;
    }
    if (!from->inode || (swaps && !to->inode)) {
        return -ENOENT;
    }
    if (flags & RENAME_NOREPLACE && to->inode) {
        return -EEXIST;
    }
    if ((from->has_slash && !S_ISDIR(from->inode->mode)) ||
        (to->has_slash && !S_ISDIR((swaps ? to : from)->inode->mode))) {
        return -ENOTDIR;
    }
    if (is_within(to->folder, from->inode) || (swaps && to->folder->is_open)) {
        return -EINVAL;
    }
    return !to->inode || !is_within(from->folder, to->inode) ? 0 : swaps ? -EINVAL : -ENOTEMPTY;
}

static long may_rename(struct disk *disk, const struct place *from, const struct place *to,
                       bool swaps)
{
    const bool is_folder = S_ISDIR(from->inode->mode);
    long error = may_remove(disk, from, is_folder);
    if (!error) {
        error = to->inode ? may_remove(disk, to, swaps ? S_ISDIR(to->inode->mode) : is_folder)
                          : may_change(to);
    }
    if (!error && is_folder && from->folder != to->folder &&
        !disk_permits(from->user, from->inode, W_OK)) {
        return -EACCES;
    }
    return !error && !swaps && has_files(disk, to->inode) ? -ENOTEMPTY : error;
}

long disk_rename(struct disk *disk, const struct place *from, const struct place *to,
                 unsigned flags)
{
    const bool swaps = flags & RENAME_EXCHANGE;
    long error = check_paths(from, to, flags);
    if (error || from->inode == to->inode) {
        return error;
    }
    error = may_rename(disk, from, to, swaps);
    error =
        !error && (from->folder->is_open || to->folder->is_open) ? real_rename(from, to) : error;
    if (error) {
        return error;
    }
    struct record record = {
        .subject = from->inode, .from = name_of(from), .to = name_of(to), .replaced = to->inode};
    if (to->inode && !swaps && !knobs_of(disk)->posix) { /* Rule 4. */
        mapped_collect(disk, from->inode, SPAN_ALL);
        record.flushed = SPAN_ALL;
    }
    journal_add(disk, record);
    disk_hold(to->inode);
    set_name(disk, to, from->inode);
    set_name(disk, from, swaps ? to->inode : NULL);
    disk_drop(to->inode);
    return 0;
}
