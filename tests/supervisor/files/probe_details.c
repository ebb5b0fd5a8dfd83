/* Permissions, holes, attributes and the rarer calls on files. */
#include "tests/supervisor/guests/probe.h"

#include <dirent.h>
#include <linux/openat2.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/xattr.h>

#define PAGE 4096L
#define TRY(call) (void)shown(#call, (long)(call) == -1 ? -1 : 0)

static int new_file(const char *path)
{
    return open(path, O_RDWR | O_CREAT, 0644);
}

static void permissions(void)
{
    if (mkdir("d", 0) || chmod("d", 0777) || chdir("d") ||
        (getuid() == 0 && (setgid(1000) || setuid(1000)))) {
        return;
    }
    TRY(open("f", O_CREAT | O_WRONLY, 0400));
    TRY(open("f", O_WRONLY));
    TRY(truncate("f", 0));
    TRY(access("f", W_OK));
    TRY(access("f", R_OK));
    TRY(chown("f", 0, (gid_t)-1));
    TRY(chown("f", getuid(), getgid()));
    TRY(chown("none", 0, 0));
    TRY(mkdir("shut", 0600));
    TRY(access("shut/a", F_OK));
    TRY(chdir("shut"));
    TRY(chmod("shut", 0500));
    TRY(rename("f", "shut/f"));
    TRY(mknod("c", S_IFCHR, 0x103));
    TRY(mkfifo("p", 0600));
    TRY(open("p", O_WRONLY | O_NONBLOCK));
    TRY(chroot("."));
    TRY(open("/dev/null", O_DIRECT));
    TRY(open("/proc/self/stat", O_DIRECT));
    TRY(fcntl(open("/proc", O_RDONLY), F_SETFL, O_DIRECT));
}

static void slashes(void)
{
    static const char *const paths[] = {"f/", "to_f/", "to_d/", "dangling/", "d/.", "d/..", "new/"};
    TRY(new_file("f") | mkdir("d", 0755) | symlink("f", "to_f") | symlink("d", "to_d") |
        symlink("none", "dangling"));
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const char *path = paths[i];
        struct stat status;
        (void)puts(path);
        TRY(lstat(path, &status));
        TRY(new_file(path));
        TRY(unlink(path));
        TRY(rmdir(path));
        TRY(link("f", path));
        TRY(rename("f", path));
        TRY(rename(path, "g"));
        TRY(mkdir(path, 0755));
    }
}

static void holes(void)
{
    const int file = memfd_create("holes", MFD_ALLOW_SEALING);
    struct stat status;
    TRY(pwrite(file, "a", 1, 0));
    TRY(pwrite(file, "b", 1, 1L << 40));
    (void)SHOW(lseek(file, 0, SEEK_HOLE) < 1L << 30);
    (void)SHOW(lseek(file, 1L << 30, SEEK_DATA));
    TRY(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 1L << 30));
    (void)SHOW(lseek(file, 0, SEEK_DATA));
    (void)SHOW(fstat(file, &status) == 0 && status.st_blocks < 10000);
    TRY(fcntl(file, F_ADD_SEALS, F_SEAL_SHRINK | F_SEAL_WRITE));
    TRY(ftruncate(file, 0));
    TRY(write(file, "c", 1));
    TRY(mmap(NULL, PAGE, PROT_WRITE, MAP_SHARED, file, 0));
}

static void size_limit(void)
{
    const int file = new_file("f");
    (void)signal(SIGXFSZ, SIG_IGN);
    TRY(setrlimit(RLIMIT_FSIZE, &(struct rlimit){PAGE, PAGE}));
    (void)SHOW(pwrite(file, "abc", 3, PAGE - 2));
    TRY(pwrite(file, "abc", 3, PAGE));
    TRY(ftruncate(file, PAGE + 1));
}

static void attributes(void)
{
    const int file = new_file("f");
    char text[16] = "";
    struct statx status;
    TRY(futimens(file, (struct timespec[]){{-5, 6}, {7, 8}}));
    TRY(futimens(file, (struct timespec[]){{0, UTIME_OMIT}, {9, 1}}));
    TRY(futimens(file, (struct timespec[]){{0, -1}, {0, 0}}));
    TRY(statx(AT_FDCWD, "f", 0, STATX_BASIC_STATS, &status));
    (void)SHOW(status.stx_atime.tv_sec);
    (void)SHOW(status.stx_mtime.tv_nsec);
    TRY(fsetxattr(file, "user.a", "one", 3, XATTR_REPLACE));
    TRY(setxattr("f", "user.a", "one", 3, 0));
    TRY(getxattr("f", "user.a", text, 2));
    (void)SHOW(lgetxattr("f", "user.a", text, sizeof text));
    TRY(removexattr("f", "user.a"));
    TRY(fgetxattr(file, "user.a", NULL, 0));
}

static long open_resolved(const char *path, uint64_t resolve)
{
    return syscall(SYS_openat2, AT_FDCWD, path, &(struct open_how){.resolve = resolve},
                   sizeof(struct open_how));
}

static void openings(void)
{
    TRY(dup2(open(".", O_TMPFILE | O_RDWR, 0600), 20));
    TRY(write(20, "nameless", 8));
    TRY(linkat(AT_FDCWD, "/proc/self/fd/20", AT_FDCWD, "a", AT_SYMLINK_FOLLOW));
    TRY(symlink("/b", "b"));
    TRY(renameat2(AT_FDCWD, "a", AT_FDCWD, "b", RENAME_EXCHANGE));
    show_read((int)open_resolved("../a", RESOLVE_IN_ROOT));
    TRY(open_resolved("a", RESOLVE_BENEATH));
    TRY(open_resolved("a", RESOLVE_NO_SYMLINKS));
    TRY(fsync(open("b", O_PATH)));
    DIR *folder = opendir(".");
    if (folder && readdir(folder) && readdir(folder) && readdir(folder)) {
        const long last = telldir(folder);
        (void)SHOW(readdir(folder) && !readdir(folder));
        seekdir(folder, last);
        (void)SHOW(readdir(folder) && !readdir(folder));
    }
}

static void watching(void)
{
    _Alignas(struct inotify_event) char events[PAGE];
    const int queue = inotify_init1(IN_NONBLOCK);
    TRY(mkdir("d", 0755));
    TRY(inotify_add_watch(queue, "d", IN_ALL_EVENTS));
    TRY(read(queue, events, PAGE));
    const int file = new_file("d/a");
    TRY(write(file, "a", 1));
    TRY(write(file, "a", 1));
    TRY(fchmod(file, 0600));
    TRY(close(file));
    TRY(rename("d/a", "d/b"));
    TRY(unlink("d/b"));
    TRY(rmdir("d"));
    TRY(read(queue, events, 1));
    for (long at = 0, end = read(queue, events, PAGE); at < end;) {
        const struct inotify_event *event = (void *)(events + at);
        (void)printf("%d %x %s\n", event->wd, event->mask, event->len ? event->name : "");
        at += (long)(sizeof *event + event->len);
    }
}

static int lock_byte(int file, int byte)
{
    return fcntl(file, F_SETLKW, &(struct flock){.l_type = F_WRLCK, .l_start = byte, .l_len = 1});
}

static void lock_cycle(void)
{
    const int file = new_file("f");
    int ready[2];
    TRY(pipe(ready));
    TRY(lock_byte(open("f", O_RDONLY), 0));
    TRY(lock_byte(file, 0));
    const pid_t child = fork();
    if (child == 0) {
        _exit(lock_byte(file, 1) || write(ready[1], "r", 1) != 1 || lock_byte(file, 0));
    }
    show_read(ready[0]);
    const bool refused = lock_byte(file, 1) && errno == EDEADLK;
    (void)close(file);
    (void)SHOW(refused + (status_of(child) != 0));
}

static const struct probe probes[] = {
    {"permissions", permissions}, {"slashes", slashes},       {"holes", holes},
    {"size_limit", size_limit},   {"attributes", attributes}, {"openings", openings},
    {"watching", watching},       {"lock_cycle", lock_cycle}, {NULL, NULL}};
PROBES(probes, AS_ON_LINUX)

/* ---- For faults ------------------------------------------------------------------------------ */

/* Syncs fail from 1 s to 2 s. */
static void failed_sync(void)
{
    const int first = new_file("f");
    const int second = new_file("f");
    TRY(write(first, "old", 3));
    TRY(fsync(first));
    TRY(pwrite(first, "new", 3, 0));
    for (int i = 0; i < 5; i++) {
        sleep_ms(1500);
        (void)printf("%d ", fsync(i < 2 ? first : i < 4 ? second : new_file("f")));
    }
    show_read(second);
}

static char *map_new(const char *path, int protection)
{
    const int file = new_file(path);
    TRY(ftruncate(file, 100 * PAGE));
    return mmap(NULL, PAGE, protection, MAP_SHARED, file, 0);
}

static void remapped(void)
{
    char *moved = mremap(map_new("m", PROT_WRITE), PAGE, 100 * PAGE, MREMAP_MAYMOVE);
    char *guarded = map_new("p", PROT_READ);
    TRY(mprotect(guarded, PAGE, PROT_WRITE));
    moved[0] = 'u';
    moved[99 * PAGE] = 's';
    guarded[0] = 'p';
    TRY(msync(moved + 99 * PAGE, 1, MS_SYNC));
    TRY(msync(guarded, 1, MS_SYNC));
}

static long below(long limit)
{
    uint32_t value = 0;
    return getrandom(&value, sizeof value, 0) < 0 ? 0 : value % limit;
}

static int change_names(void)
{
    static const char *const names[] = {"a", "b", "c", "a/a", "a/b", "b/a", "b/b", "a/a/a"};
    const char *one = names[below(8)];
    const char *other = names[below(8)];
    switch (below(7)) {
    case 0:
        return mkdir(one, 0755);
    case 1:
        return (int)write(creat(one, 0644), "x", 1);
    case 2:
        return remove(one);
    case 3:
        return link(one, other);
    case 4:
        return fsync(open(one, O_RDONLY));
    default:
        return renameat2(AT_FDCWD, one, AT_FDCWD, other, below(2) ? RENAME_EXCHANGE : 0);
    }
}

/* Makes the same changes to the file "kept" and to an array, which becomes the file "model". */
static void random_changes(void)
{
    static char model[8 * PAGE];
    const int file = new_file("kept");
    char *mapped = below(2) ? mmap(NULL, sizeof model, PROT_WRITE, MAP_SHARED, file, 0) : NULL;
    long size = 0;
    bool failed = false;
    for (int step = 0; step < 100; step++) {
        const long at = below(5 * PAGE);
        const long count = 1 + below(3 * PAGE);
        const long kind = below(6);
        if (kind == 0) {
            failed |= ftruncate(file, size = at) != 0;
            memset(model + at, 0, sizeof model - (size_t)at);
        } else if (kind == 1) {
            failed |= fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, count) != 0;
            memset(model + at, 0, (size_t)count);
        } else if (kind == 2) {
            failed |= sync_file_range(file, at, count, SYNC_FILE_RANGE_WRITE) != 0;
        } else if (kind == 3 && mapped && at < size) {
            mapped[at] = model[at] = (char)step;
        } else {
            failed |= pwrite(file, memset(model + at, step, (size_t)count), (size_t)count, at) < 0;
            size = at + count > size ? at + count : size;
        }
        (void)change_names();
    }
    const int copy = new_file("model");
    if (failed || write(copy, model, (size_t)size) < 0 || fdatasync(file) || fsync(copy) ||
        fsync(open(".", O_RDONLY))) {
        perror("failed");
    }
    for (int step = 0; step < 100; step++) {
        (void)change_names();
    }
}

static const struct probe faults[] = {{"failed_sync", failed_sync},
                                      {"remapped", remapped},
                                      {"random_changes", random_changes},
                                      {NULL, NULL}};
PROBES(faults, INSIDE_ONLY)
