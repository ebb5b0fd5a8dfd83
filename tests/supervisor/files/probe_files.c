#include "tests/supervisor/guests/probe.h"

#include <dirent.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>

static int create(const char *path, const char *text)
{
    const int file = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
    (void)SHOW(pwrite(file, text, strlen(text), 0));
    return file;
}

static void show_status(const char *path)
{
    struct stat s;
    if (SHOW(lstat(path, &s)) == 0) {
        (void)printf("%s: %o, %ld links, %ld bytes\n", path, s.st_mode,
                     S_ISDIR(s.st_mode) ? 0 : (long)s.st_nlink,
                     S_ISDIR(s.st_mode) ? 0 : (long)s.st_size);
    }
}

static void bytes(void)
{
    const int file = create("f", "hello");
    char one[3] = "";
    char two[9] = "";
    (void)SHOW(readv(file, (struct iovec[]){{one, 2}, {two, 8}}, 2));
    (void)printf("%s %s\n", one, two);
    (void)SHOW(lseek(file, 10, SEEK_END));
    (void)SHOW(write(file, "x", 1));
    (void)SHOW(lseek(file, -100, SEEK_CUR));
    (void)SHOW(pread(file, two, 8, 12));
    (void)SHOW(ftruncate(file, 3));
    (void)SHOW(fsync(file));
    const int appender = open("f", O_WRONLY | O_APPEND);
    (void)SHOW(write(appender, "p", 1));
    show_read(appender);
    (void)SHOW(lseek(file, 0, SEEK_SET));
    const int copy = dup(file);
    show_read(copy);
    show_read(file);
    (void)SHOW(posix_fallocate(file, 0, 10000));
    show_status("f");
    (void)SHOW(write(open("f", O_RDONLY), "x", 1));
    (void)SHOW(sendfile(create("g", ""), file, &(off_t){1}, 3));
    show_read(open("g", O_RDONLY));
    (void)SHOW(close(copy));
    (void)SHOW(close(copy));
}

static void names(void)
{
    (void)umask(027);
    (void)SHOW(mkdir("d", 0777));
    (void)SHOW(mkdir("d", 0777));
    (void)SHOW(mkdir("x/y", 0777));
    const int file = create("d/a", "A");
    (void)SHOW(open("d/a", O_CREAT | O_EXCL | O_RDWR, 0600));
    (void)SHOW(open("d/a/", O_RDONLY));
    (void)SHOW(open("d/a/b", O_RDONLY));
    (void)SHOW(open("d", O_WRONLY));
    (void)SHOW(open("d/a", O_DIRECTORY));
    (void)SHOW(open("", O_RDONLY));
    (void)SHOW(link("d/a", "b"));
    show_status("b");
    (void)SHOW(rmdir("d"));
    (void)SHOW(unlink("d"));
    (void)SHOW(rmdir("b"));
    (void)SHOW(rename("d", "d/e"));
    (void)SHOW(rename("b", "d"));
    (void)SHOW(rename("d", "b"));
    (void)SHOW(rename("none", "b"));
    (void)SHOW(rename("d", "e"));
    (void)create("c", "C");
    (void)SHOW(renameat2(AT_FDCWD, "c", AT_FDCWD, "b", RENAME_NOREPLACE));
    (void)SHOW(rename("c", "b"));
    (void)SHOW(unlink("e/../e/./a"));
    show_read(file);
    show_read(open("b", O_RDONLY));
    (void)SHOW(chmod("b", 0700));
    (void)SHOW(access("b", X_OK));
    show_status("e");
    (void)SHOW(chdir("e"));
    char path[4096];
    (void)puts(getcwd(path, sizeof path) ? strrchr(path, '/') : "none");
}

static void links(void)
{
    char target[16] = "";
    (void)SHOW(mkdir("d", 0755));
    (void)create("d/f", "text");
    (void)SHOW(symlink("d", "to_d"));
    (void)SHOW(symlink("../to_d/f", "d/to_f"));
    (void)SHOW(symlink("loop", "loop"));
    (void)SHOW(symlink("new", "dangling"));
    show_read(open("to_d/to_f", O_RDONLY));
    (void)SHOW(open("loop", O_RDONLY));
    (void)SHOW(open("d/to_f", O_RDONLY | O_NOFOLLOW));
    (void)SHOW(readlink("d/to_f", target, 5));
    (void)SHOW(readlink("d", target, 5));
    (void)create("dangling", "through");
    show_status("new");
    show_status("to_d");
}

static void listing(void)
{
    for (int i = 0; i < 2000; i++) {
        char name[40];
        (void)snprintf(name, sizeof name, "a_long_name_of_a_file_%d", i);
        (void)close(open(name, O_CREAT | O_WRONLY, 0644));
    }
    DIR *folder = opendir(".");
    int removed = 0;
    for (const struct dirent *entry; folder && (entry = readdir(folder));) {
        removed += entry->d_type == DT_REG && unlink(entry->d_name) == 0;
    }
    (void)SHOW(removed);
    struct dirent **left = NULL;
    (void)SHOW(scandir(".", &left, NULL, NULL));
}

static void mappings(void)
{
    const int file = create("m", "0123456789");
    char *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    char *own = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0);
    shared[0] = 's';
    own[1] = 'p';
    (void)SHOW(pwrite(file, "w", 1, 2));
    (void)SHOW(msync(shared, 4096, MS_SYNC));
    (void)printf("%s %s\n", shared, own);
    show_read(file);
    (void)SHOW(mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, open("m", O_RDONLY), 0));
    const int path_only = open("m", O_PATH | O_RDWR | O_TRUNC);
    (void)SHOW(mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, path_only, 0) == MAP_FAILED ? errno : 0);
    (void)SHOW(fcntl(path_only, F_GETFL) & O_ACCMODE);
}

static void locks(void)
{
    const int file = create("l", "");
    (void)SHOW(flock(file, LOCK_EX));
    (void)SHOW(flock(open("l", O_RDWR), LOCK_SH | LOCK_NB));
    (void)SHOW(fcntl(file, F_SETLK, &(struct flock){.l_type = F_WRLCK, .l_len = 30}));
    (void)SHOW(fcntl(file, F_SETLK, &(struct flock){.l_type = F_UNLCK, .l_start = 10, .l_len = 5}));
    const pid_t child = fork();
    if (child == 0) {
        struct flock asked = {.l_type = F_RDLCK, .l_start = 12, .l_len = 5};
        (void)SHOW(fcntl(file, F_SETLK, &asked));
        (void)SHOW(fcntl(file, F_GETLK, &asked));
        (void)printf("%ld %ld\n", (long)asked.l_start, (long)asked.l_len);
        (void)SHOW(fcntl(file, F_SETLK, &(struct flock){.l_start = 10, .l_len = 5}));
        (void)SHOW(fcntl(file, F_SETLKW, &(struct flock){.l_type = F_WRLCK}));
        _exit(0);
    }
    sleep_ms(300);
    (void)close(file);
    (void)SHOW(status_of(child));
}

static const struct probe probes[] = {
    {"bytes", bytes},       {"names", names}, {"links", links}, {"listing", listing},
    {"mappings", mappings}, {"locks", locks}, {NULL, NULL}};
PROBES(probes, AS_ON_LINUX)
