/* Paths and permissions. */
#include "nodes/supervisor/disk/disk_internal.h"

#include <linux/openat2.h>

#define LINKS_MAX 40 /* Symbolic links in one path, as in Linux. */

bool disk_in_group(const struct credentials *user, gid_t group)
{
    bool found = user->id == 0 || user->group == group;
    for (uint32_t i = 0; i < user->group_count; i++) {
        found |= user->groups[i] == group;
    }
    return found;
}

bool disk_owns(const struct credentials *user, const struct inode *inode)
{
    return user->id == 0 || user->id == inode->user;
}

bool disk_permits(const struct credentials *user, const struct inode *inode, int access)
{
    const int shift = user->id == inode->user ? 6 : disk_in_group(user, inode->group) ? 3 : 0;
    int allowed = (int)inode->mode >> shift;
    if (user->id == 0 || inode->is_lenient) {
        allowed |= R_OK | (disk_owns(user, inode) ? W_OK : 0) |
                   (S_ISDIR(inode->mode) || inode->mode & 0111 ? X_OK : 0);
    }
    return (access & ~allowed) == 0;
}

static void refresh(const struct walk *walk, struct inode *inode, const char *name)
{
    if (walk->caller && inode->generator && inode->generator->refresh) {
        inode->generator->refresh(walk->caller, inode, name);
    }
}

static long look_up(const struct walk *walk, struct inode *folder, const char *name, size_t length,
                    struct place *place)
{
    if (!folder || !S_ISDIR(folder->mode)) {
        return folder ? -ENOTDIR : -ENOENT;
    }
    if (!disk_permits(walk->user, folder, X_OK)) {
        return -EACCES;
    }
    if (length > NAME_MAX) {
        return -ENAMETOOLONG;
    }
    memcpy(place->name, name, length);
    place->name[length] = '\0';
    place->folder = place->inode = folder;
    place->has_slash = name[length] == '/';
    const bool ascends = strcmp(place->name, "..") == 0;
    if (ascends && folder == walk->root) {
        return walk->resolve & RESOLVE_BENEATH ? -EXDEV : 0;
    }
    if (!ascends && strcmp(place->name, ".") != 0) {
        refresh(walk, folder, place->name);
    }
    place->inode = disk_child(folder, place->name);
    if (place->inode && S_ISLNK(place->inode->mode)) {
        refresh(walk, place->inode, NULL);
    }
    return walk->resolve & RESOLVE_NO_XDEV && place->inode && place->inode->mount != folder->mount
               ? -EXDEV
               : 0;
}

static long follow_link(struct walk *walk, struct place *place)
{
    const struct inode *link = place->inode;
    const bool has_slash = place->has_slash;
    if (++walk->links > LINKS_MAX || walk->resolve & RESOLVE_NO_SYMLINKS ||
        (link->jump && walk->resolve & RESOLVE_NO_MAGICLINKS)) {
        return -ELOOP;
    }
    if (link->jump) {
        place->inode = link->jump;
        return walk->resolve & (RESOLVE_BENEATH | RESOLVE_IN_ROOT | RESOLVE_NO_XDEV) ? -EXDEV : 0;
    }
    char *target = disk_copy_text(link->target ? link->target : ""); /* A generator may free it. */
    const long error = disk_walk_as(walk, place->folder, target, LINK_FOLLOWED, place);
    free(target);
    place->has_slash |= has_slash;
    return error;
}

long disk_walk_as(struct walk *walk, struct inode *from, const char *path, enum last_link last,
                  struct place *place)
{
    place->user = walk->user;
    if (!*path || (*path == '/' && walk->resolve & RESOLVE_BENEATH)) {
        return *path ? -EXDEV : -ENOENT;
    }
    place->inode = *path == '/' ? walk->root : from;
    path += strspn(path, "/");
    path = *path ? path : ".";
    do {
        const size_t length = strcspn(path, "/");
        long error = look_up(walk, place->inode, path, length, place);
        path += length + strspn(path + length, "/");
        if (!error && place->inode && S_ISLNK(place->inode->mode) &&
            (*path || last == LINK_FOLLOWED || (last == LINK_KEPT && place->has_slash))) {
            error = follow_link(walk, place);
        }
        if (error) {
            return error;
        }
    } while (*path);
    return last != LINK_NAMED && place->has_slash && place->inode && !S_ISDIR(place->inode->mode)
               ? -ENOTDIR
               : 0;
}

long disk_walk(struct disk *disk, struct inode *from, const char *path, bool follow,
               struct place *place)
{
    static const struct credentials root;
    struct walk walk = {.disk = disk, .user = &root, .root = disk->root};
    return disk_walk_as(&walk, from, path, follow ? LINK_FOLLOWED : LINK_KEPT, place);
}

bool disk_path_below(const struct inode *root, const struct inode *inode, char path[PATH_MAX])
{
    size_t at = PATH_MAX - 1;
    path[at] = '\0';
    for (; inode != root && inode->name && strlen(inode->name) < at; inode = inode->parent) {
        at -= strlen(inode->name);
        memcpy(path + at, inode->name, strlen(inode->name));
        path[--at] = '/';
    }
    if (at == PATH_MAX - 1) {
        path[--at] = '/';
    }
    memmove(path, path + at, PATH_MAX - at);
    return inode == root || !inode->name;
}

void disk_path(const struct inode *inode, char path[PATH_MAX])
{
    (void)disk_path_below(NULL, inode, path);
}

/* Create the folders above a path. Returns the last one, and the name in it. */
static struct inode *make_folders(struct disk *disk, const char *path, char name[NAME_MAX + 1])
{
    struct inode *folder = disk->root;
    for (;;) {
        path += strspn(path, "/");
        const size_t length = strcspn(path, "/");
        (void)snprintf(name, NAME_MAX + 1, "%.*s", (int)length, path);
        path += length;
        if (path[strspn(path, "/")] == '\0') {
            return folder;
        }
        struct place next;
        if (disk_walk(disk, folder, name, true, &next) != 0 || !next.inode ||
            !S_ISDIR(next.inode->mode)) {
            next.inode = disk_new_inode(folder->disk, S_IFDIR | 0755);
            disk_set_entry(folder->disk, folder, name, next.inode);
        }
        folder = next.inode;
    }
}

void disk_place(struct disk *disk, const char *path, struct inode *inode)
{
    char name[NAME_MAX + 1];
    struct inode *folder = make_folders(disk, path, name);
    disk_set_entry(disk, folder, name, inode);
}

struct inode *disk_make(struct disk *disk, const char *path, mode_t type)
{
    char name[NAME_MAX + 1];
    struct inode *folder = make_folders(disk, path, name);
    struct place place;
    if (disk_walk(disk, disk->root, path, true, &place) == 0 && place.inode) {
        return NULL;
    }
    struct inode *inode = disk_new_inode(folder->disk, type | 0755);
    disk_set_entry(folder->disk, folder, name, inode);
    return inode;
}
