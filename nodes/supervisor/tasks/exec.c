/* execve. The kernel loads the program, but the machine finds its file and reads "#!" lines, since
 * both must use the machine's own file system. */
#include "nodes/supervisor/kernel.h"

#include <unistd.h>

#define SCRIPT_DEPTH_MAX 4
#define SCRIPT_LINE_BYTES 256
#define ARGUMENTS_MAX 4096

/* A script's new arguments, in the page that guests share. */
struct script_arguments {
    char lines[SCRIPT_DEPTH_MAX][SCRIPT_LINE_BYTES];
    uint64_t pointers[2 * SCRIPT_DEPTH_MAX + ARGUMENTS_MAX];
};
_Static_assert(sizeof(struct script_arguments) <= sizeof((struct guest_page *)0)->scratch, "fits");

static uint64_t in_guest(const struct machine *m, const void *here)
{
    return GUEST_PAGE_AT + (uint64_t)((const char *)here - (const char *)m->shared.page);
}

/* Copy the arguments, with the script's path in place of the first. NULL: too many. */
static uint64_t *copy_arguments(struct thread *t, struct script_arguments *script)
{
    uint64_t *first = &script->pointers[(size_t)2 * SCRIPT_DEPTH_MAX];
    for (uint64_t i = 1; i < ARGUMENTS_MAX; i++) {
        if (!get(t, t->arguments[1] + 8 * i, &first[i], 8) || first[i] == 0) {
            first[i] = 0;
            first[0] = t->arguments[0];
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

/* Follow scripts to a binary. Returns its descriptor, or -errno. */
static long find_binary(struct thread *t, struct place *place, uint64_t *arguments)
{
    struct machine *m = t->machine;
    struct script_arguments *script = (void *)m->shared.page->scratch;
    uint64_t *first = NULL;
    long error = path_find(t, AT_FDCWD, t->arguments[0], true, place);
    for (int depth = 0; error == 0 && depth < SCRIPT_DEPTH_MAX; depth++) {
        if (!place->inode || !S_ISREG(place->inode->mode) || !(place->inode->mode & 0111)) {
            return place->inode ? -EACCES : -ENOENT;
        }
        char *line = memset(script->lines[depth], 0, SCRIPT_LINE_BYTES);
        const int file = disk_file(m->disk, place->inode, false);
        if (file < 0 || pread(file, line, SCRIPT_LINE_BYTES - 1, 0) < 2 ||
            strncmp(line, "#!", 2) != 0) {
            return file < 0 || strncmp(line, "\177ELF", 4) == 0 ? file : -ENOEXEC;
        }
        first = first ? first : copy_arguments(t, script);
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
        error = path_walk(t, AT_FDCWD, interpreter, true, place);
    }
    return error ? error : -ELOOP;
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
            guest_exit(&t->guest);
            t->wait = WAIT_ENDED;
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

static void begin_program(struct thread *t, struct inode *binary)
{
    struct process *process = t->process;
    for (uint32_t i = 0; i < process->descriptor_count; i++) {
        if (process->descriptors[i].closes_on_exec) {
            descriptor_set(t->machine, process, (int)i, NULL, false);
        }
    }
    for (struct action *action = process->actions; action < process->actions + SIGNALS; action++) {
        *action = (struct action){.handler = action->handler == (uintptr_t)SIG_IGN};
    }
    disk_hold(binary);
    disk_drop(t->machine->disk, process->executable);
    process->executable = binary;
    (void)snprintf(t->name, sizeof t->name, "%s", binary->name);
    t->clear_id_at = 0;
    alarms_forget(t->machine, process);
    mappings_release(process);
    process_leave_vfork(t->machine, process);
}

static long on_execve(struct thread *caller)
{
    struct place place;
    uint64_t arguments = caller->arguments[1];
    const long file = find_binary(caller, &place, &arguments);
    if (file < 0) {
        return file;
    }
    uint8_t random[16];
    random_fill(caller->machine, random, sizeof random);
    struct thread *t = leave_one_thread(caller);
    const long error = guest_exec(&t->guest, &t->machine->shared, (int)file, arguments,
                                  caller->arguments[2], random);
    if (error == -ESRCH || (error && t != caller)) {
        process_end(t->machine, t->process, SIGSEGV);
    } else if (error == 0) {
        begin_program(t, place.inode);
        if (t != caller) {
            call_finish(t, 0);
        }
    }
    return error;
}

const struct call exec_calls[] = {{on_execve, CALLS(SYS_execve)}, {0}};
