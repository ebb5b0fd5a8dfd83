/* execve: finds the program and its loader in the machine's file system, and reads "#!" lines. */
#include "nodes/supervisor/kernel/kernel.h"

#include <unistd.h>

#define SCRIPT_DEPTH_MAX 4
#define SCRIPT_LINE_BYTES 256
#define ARGUMENTS_MAX 4096

/* A script's new arguments, in the page that guests share. */
struct script_arguments {
    char path[PATH_MAX];
    char lines[SCRIPT_DEPTH_MAX][SCRIPT_LINE_BYTES];
    uint64_t pointers[2 * SCRIPT_DEPTH_MAX + ARGUMENTS_MAX];
};
_Static_assert(sizeof(struct script_arguments) <= sizeof((struct guest_page *)0)->scratch, "fits");

static uint64_t in_guest(const struct machine *m, const void *here)
{
    return GUEST_PAGE_AT + (uint64_t)((const char *)here - (const char *)m->shared.page);
}

/* Copy the arguments, with the script's path in place of the first. NULL: too many. */
static uint64_t *copy_arguments(struct thread *t, struct script_arguments *script,
                                uint64_t arguments)
{
    uint64_t *first = &script->pointers[(size_t)2 * SCRIPT_DEPTH_MAX];
    for (uint64_t i = 1; i < ARGUMENTS_MAX; i++) {
        if (!get(t, arguments + 8 * i, &first[i], 8) || first[i] == 0) {
            first[i] = 0;
            first[0] = in_guest(t->machine, script->path);
            return first;
        }
    }
    return NULL;
}

/* Split a "#!" line into the interpreter and its one optional argument. */
static char *split_line(char *line, char **argument)
{
    size_t end = strcspn(line, "\n");
    while (line[end - 1] == ' ' || line[end - 1] == '\t') {
        end--;
    }
    line[end] = '\0';
    char *interpreter = line + 2 + strspn(line + 2, " \t");
    char *gap = interpreter + strcspn(interpreter, " \t");
    *argument = gap + strspn(gap, " \t");
    *gap = '\0';
    return interpreter;
}

/* Returns the supervisor's descriptor, or -errno. */
static int open_executable(const struct thread *t, struct inode *inode)
{
    if (!inode) {
        return -ENOENT;
    }
    return S_ISREG(inode->mode) && disk_permits(&t->process->user, inode, X_OK)
               ? disk_file(inode->disk, inode, false)
               : -EACCES;
}

/* Replace `*inode` by the binary that runs it, and `*arguments` by that binary's. */
static long follow_scripts(struct thread *t, const char *path, struct inode **inode,
                           uint64_t *arguments)
{
    struct machine *m = t->machine;
    struct script_arguments *script = (void *)m->shared.page->scratch;
    uint64_t *first = NULL;
    (void)snprintf(script->path, sizeof script->path, "%.*s", PATH_MAX - 1, path);
    for (int depth = 0; depth < SCRIPT_DEPTH_MAX; depth++) {
        char *line = memset(script->lines[depth], 0, SCRIPT_LINE_BYTES);
        const int file = open_executable(t, *inode);
        if (file < 0 || pread(file, line, SCRIPT_LINE_BYTES - 1, 0) < 2 ||
            strncmp(line, "#!", 2) != 0) {
            return file < 0 ? file : strncmp(line, ELFMAG, SELFMAG) == 0 ? 0 : -ENOEXEC;
        }
        first = first ? first : copy_arguments(t, script, *arguments);
        if (!first) {
            return -E2BIG;
        }
        char *argument;
        const char *interpreter = split_line(line, &argument);
        if (*argument) {
            *--first = in_guest(m, argument);
        }
        *--first = in_guest(m, interpreter);
        *arguments = in_guest(m, first);
        struct place place;
        const long error =
            *interpreter ? path_walk(t, AT_FDCWD, interpreter, true, &place) : -ENOEXEC;
        if (error) {
            return error;
        }
        *inode = place.inode;
    }
    return -ELOOP;
}

static long read_binary(const struct thread *t, struct inode *inode, struct binary *binary)
{
    const int file = open_executable(t, inode);
    if (file >= 0 && !binary_read(file, binary)) {
        if (binary->header.e_machine != EM_X86_64) {
            call_uses(t, "a program for another cpu");
        }
        return -ENOEXEC;
    }
    return file < 0 ? file : 0;
}

static long describe(struct thread *t, struct inode *inode, const char *path,
                     struct guest_program *program)
{
    const struct credentials *user = &t->process->user;
    *program =
        (struct guest_program){.path = path,
                               .stack_bytes = t->process->limits[RLIMIT_STACK].rlim_cur,
                               .ids = {user->real_id, user->id, user->real_group, user->group}};
    random_fill(t->machine, program->random, sizeof program->random);
    long error = read_binary(t, inode, &program->binary);
    if (!error && inode->mode & S_ISUID && user->id != 0) {
        call_uses(t, "a set-user-ID program");
    }
    if (!error && program->binary.loader[0]) {
        struct place place;
        error = path_walk(t, AT_FDCWD, program->binary.loader, true, &place);
        error = error ? error : read_binary(t, place.inode, &program->loader);
    }
    return error;
}

long exec_first(struct thread *t, const char *path)
{
    struct place place;
    struct guest_program program;
    long error = path_walk(t, AT_FDCWD, path, true, &place);
    error = error ? error : describe(t, place.inode, path, &program);
    if (error || !guest_load(&t->guest, &t->machine->shared, &program)) {
        return error ? error : -ENOEXEC;
    }
    process_begin_program(t, place.inode, path);
    return 0;
}

/* Only the first thread remains, and it takes the place of the caller. */
static struct thread *leave_one_thread(struct thread *caller)
{
    struct machine *m = caller->machine;
    struct thread *first = caller->process->first;
    guest_set_signal_mask(&first->guest, guest_signal_mask(&caller->guest));
    for (uint32_t i = 0; i < m->thread_count; i++) {
        struct thread *t = m->threads[i];
        if (t->process == caller->process && t != first && t->wait != WAIT_ENDED) {
            call_release(t);
            t->wait = WAIT_ENDED;
            futex_abandon(t);
            guest_exit(&t->guest);
        }
    }
    for (struct process *child = m->processes; child; child = child->next) {
        if (child->parent == caller->process) { /* No thread waits for it any more. */
            child->vfork_parent = NULL;
        }
    }
    caller->process->thread_count = 1;
    return first;
}

/* The call's file, and a path under which an interpreter can open it. */
static long find_file(struct thread *t, char path[PATH_MAX + 32], struct inode **inode)
{
    const bool at = t->call == SYS_execveat;
    const int folder = at ? int_argument(t, 0) : AT_FDCWD;
    const int flags = at ? int_argument(t, 4) : 0;
    char given[PATH_MAX];
    struct place place = {0};
    long error = guest_read_text(&t->guest, t->arguments[at], given, sizeof given);
    if (error) {
        return error;
    }
    const bool is_plain = folder == AT_FDCWD || given[0] == '/';
    const int length =
        is_plain ? 0 : snprintf(path, 32, "/dev/fd/%d%s", folder, given[0] ? "/" : "");
    memcpy(path + length, given, strlen(given) + 1);
    if (!given[0] && flags & AT_EMPTY_PATH) {
        *inode = first_file(t) ? first_file(t)->inode : NULL;
        return *inode ? 0 : first_file(t) ? -EACCES : -EBADF;
    }
    error = path_walk(t, folder, given, !(flags & AT_SYMLINK_NOFOLLOW), &place);
    *inode = place.inode;
    return !error && place.inode && S_ISLNK(place.inode->mode) ? -ELOOP : error;
}

static long on_execve(struct thread *caller)
{
    const uint64_t *lists = caller->arguments + (caller->call == SYS_execveat ? 2 : 1);
    uint64_t arguments = lists[0];
    char path[PATH_MAX + 32];
    struct inode *inode = NULL;
    struct guest_program program;
    long error = find_file(caller, path, &inode);
    error = error ? error : follow_scripts(caller, path, &inode, &arguments);
    error = error ? error : describe(caller, inode, path, &program);
    if (error) {
        return error;
    }
    struct thread *t = leave_one_thread(caller);
    error = guest_exec(&t->guest, arguments, lists[1]);
    if (error ? error == -ESRCH || t != caller
              : !guest_load(&t->guest, &t->machine->shared, &program)) {
        process_end(t->machine, t->process, SIGSEGV);
    } else if (error == 0) {
        process_begin_program(t, inode, path);
        if (t != caller) {
            call_finish(t, 0);
        }
    }
    return error;
}

const struct call exec_calls[] = {{on_execve, CALLS(SYS_execve, SYS_execveat)}, {0}};
