/* Real files. Each gets its inode when a program first looks at it. Its owner and times are
 * replaced, because they depend on who installed it and when. */
#include "nodes/supervisor/disk/disk_internal.h"

#include <fnmatch.h>

#define INSTALLED_S 1735689600 /* 2025-01-01: the time of real files, unless they are mounted. */
#define BUILT_S (INSTALLED_S - 86400)
#define RECORDING_ID "FALC"
#define RECORDING_ID_AT 68

static machine_file_fn watcher;
static void *watcher_context;

void machine_watch_files(machine_file_fn watch, void *context)
{
    watcher = watch;
    watcher_context = context;
}

struct inode *disk_real_inode(struct disk *disk, const char *real, bool follow)
{
    struct stat status;
    if ((follow ? stat(real, &status) : lstat(real, &status)) != 0) {
        return NULL;
    }
    struct inode *inode = inode_add(disk, status.st_mode);
    inode->real = disk_copy_text(real);
    inode->is_lenient = true;
    inode->born.tv_sec = INSTALLED_S;
    inode->accessed = inode->modified = inode->changed = inode->born;
    if (S_ISREG(status.st_mode)) {
        inode->size_bytes = (uint64_t)status.st_size;
    } else if (S_ISLNK(status.st_mode)) {
        char target[PATH_MAX] = "";
        inode->target = disk_copy_text(readlink(real, target, PATH_MAX - 1) < 0 ? "" : target);
    }
    return inode;
}

static bool real_path(const struct inode *folder, const char *name, char path[PATH_MAX])
{
    return folder->real && snprintf(path, PATH_MAX, "%s/%s",
                                    strcmp(folder->real, "/") ? folder->real : "", name) < PATH_MAX;
}

static bool is_library(const char *real)
{
    return strstr(real, "/lib/python") || strstr(real, "/lib64/python");
}

/* Fallacy's own, by the application id in the header of SQLite, or one that is being written. */
static bool is_recording(const char *real, const char *name)
{
    char id[sizeof RECORDING_ID] = "";
    const int file =
        fnmatch("*.db", name, 0) == 0 ? open(real, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
    if (file < 0) {
        return fnmatch("*.db*.partial*", name, 0) == 0;
    }
    const bool has_id = pread(file, id, sizeof id - 1, RECORDING_ID_AT) > 0;
    (void)close(file);
    return has_id && strcmp(id, RECORDING_ID) == 0;
}

/* What earlier runs have left in a checkout must not change the next one. */
static bool is_leftover(const char *real, const char *name)
{
    char mark[PATH_MAX + sizeof MACHINE_HIDING_MARK];
    (void)snprintf(mark, sizeof mark, "%s/" MACHINE_HIDING_MARK, real);
    return (strcmp(name, "__pycache__") == 0 && !is_library(real)) ||
           strcmp(name, ".pytest_cache") == 0 || access(mark, F_OK) == 0 ||
           is_recording(real, name);
}

struct inode *real_child(struct disk *disk, const struct inode *folder, const char *name)
{
    char real[PATH_MAX];
    const bool shows =
        real_path(folder, name, real) && !(folder->is_project && is_leftover(real, name));
    struct inode *inode = shows ? disk_real_inode(disk, real, false) : NULL;
    if (inode) {
        inode->is_open = folder->is_open;
        inode->is_mounted = folder->is_mounted;
        inode->is_project = folder->is_project;
        inode->born = folder->born;
        /* What was built looks older than its sources, or a stale binary would be tested. */
        if (folder->is_project && (strcmp(name, "target") == 0 || strcmp(name, "build") == 0)) {
            inode->born.tv_sec = BUILT_S;
        }
        inode->accessed = inode->modified = inode->changed = inode->born;
    }
    return inode;
}

long real_open(struct inode *inode)
{
    if (inode->file < 0 && inode->is_open) {
        inode->file = open(inode->real, O_RDWR | O_CLOEXEC);
    }
    if (inode->file < 0) {
        inode->file = open(inode->real, O_RDONLY | O_CLOEXEC);
    }
    return inode->file < 0 ? -errno : 0;
}

void real_note_reading(struct inode *inode)
{
    if (watcher && inode->real && !inode->was_read) {
        char path[PATH_MAX];
        disk_path(inode, path);
        watcher(watcher_context, inode->is_mounted ? path : inode->real, inode->real);
    }
    inode->was_read = true;
}

/* Python compiles a module again unless the header of its cache (PEP 552) has the source's time. So
 * the valid caches of installed libraries show the same time as their sources. */
static void redate_python_cache(const char *real, uint8_t *data, size_t size_bytes)
{
    static const char caches[] = "/__pycache__/";
    struct {
        uint32_t magic, flags, time_s;
    } header;
    const char *folder = strstr(real, caches);
    if (!folder || size_bytes < sizeof header || !is_library(real)) {
        return;
    }
    const char *name = folder + strlen(caches);
    char source[PATH_MAX];
    struct stat status;
    memcpy(&header, data, sizeof header);
    (void)snprintf(source, sizeof source, "%.*s/%.*s.py", (int)(folder - real), real,
                   (int)strcspn(name, "."), name);
    if (header.flags == 0 && stat(source, &status) == 0 &&
        header.time_s == (uint32_t)status.st_mtime) {
        header.time_s = INSTALLED_S;
        memcpy(data, &header, sizeof header);
    }
}

long real_read(const struct inode *inode, uint64_t offset, void *data, size_t size_bytes)
{
    const ssize_t got = pread(inode->file, data, size_bytes, (off_t)offset);
    if (got > 0 && offset == 0 && inode->real && inode->born.tv_sec == INSTALLED_S) {
        redate_python_cache(inode->real, data, (size_t)got);
    }
    return got < 0 ? -errno : got;
}

/* ---- Open folders -------------------------------------------------------------------------- */

long real_create(struct disk *disk, struct place *place, mode_t mode, const char *target)
{
    char path[PATH_MAX];
    if (!real_path(place->folder, place->name, path)) {
        return -ENAMETOOLONG;
    }
    if ((S_ISDIR(mode)   ? mkdir(path, mode & 0777)
         : S_ISLNK(mode) ? symlink(target, path)
                         : mknod(path, S_IFREG | (mode & 0777), 0)) != 0 &&
        errno != EEXIST) {
        return -errno;
    }
    place->inode = disk_child(place->folder, place->name);
    return place->inode ? 0 : -ENOENT;
}

long real_rename(const struct place *from, const struct place *to)
{
    char path[PATH_MAX];
    /* The inodes within a folder hold its real path, so programs must copy it. */
    if (!from->folder->is_open || !to->folder->is_open || !from->inode->real ||
        S_ISDIR(from->inode->mode)) {
        return -EXDEV;
    }
    if (!real_path(to->folder, to->name, path)) {
        return -ENAMETOOLONG;
    }
    if (rename(from->inode->real, path) != 0) {
        return -errno;
    }
    free(from->inode->real);
    from->inode->real = disk_copy_text(path);
    return 0;
}
