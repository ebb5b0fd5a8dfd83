/* Start processes, send them input, and wait until they are idle.
 *
 * A process is idle when all its threads sleep and none can wake another. A program with a single
 * thread reports this itself, through the memory page that it shares with the simulator (page.h).
 * For all others the simulator reads the state of their threads from /proc (tasks.h). */
#include "nodes/process/preload/child.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "nodes/process/preload/page.h"
#include "nodes/process/preload/tasks.h"

#define SECOND UINT64_C(1000000000)
#define PATIENCE_NS (10 * SECOND) /* Longer computations count as endless loops. */
#define LOOK_NS_MIN 50000 /* Between two looks at a program that does not report by itself. */
#define LOOK_NS_MAX 2000000
#define PARTING_NS 2000000
#define PIPE_BYTES (1 << 20)
#define OUTPUT_MAX ((size_t)64 << 20) /* Written without becoming idle. */

struct process {
    /* 0 until there is input: a program started earlier might find none, and wait twice. */
    pid_t id;
    char *command;
    int input;    /* Writing end of the program's stdin. */
    int reader;   /* Its reading end, kept open: else writing to an ended program raises SIGPIPE. */
    int output;   /* Reading end of the program's stdout. */
    int writer;   /* Its writing end, for the program; -1 once it runs. */
    int log;      /* stderr is a file, so that writing to it never blocks the program. */
    off_t logged; /* Bytes of it that have been returned. */
    char log_line[1024];
    int page_file;
    struct page *page;
    uint32_t notices;   /* page->notices when it was last idle. */
    uint32_t offspring; /* page->offspring then. */
    struct tasks tasks;
    char *text; /* Its output that has not been returned yet: text[begin .. end - 1]. */
    size_t begin;
    size_t end;
    size_t capacity;
    char problem[512];
};

/* ---- Starting ----------------------------------------------------------------------------- */

/* The preloaded library, held by this program. */
extern const uint8_t process_shim[];
extern const size_t process_shim_bytes;

#define PATH_BYTES 40

/* "/proc/123/fd/4", which all descendants can open. Padded with slashes to a fixed length, because
 * the length of the environment changes the addresses of a program's stack. */
static void name_file(char path[PATH_BYTES], int file)
{
    char tail[32];
    const int length = snprintf(tail, sizeof tail, "%d/fd/%d", (int)getpid(), file);
    memset(path, '/', PATH_BYTES);
    memcpy(path, "/proc", 5);
    memcpy(path + PATH_BYTES - 1 - length, tail, (size_t)length + 1);
}

static int shim_file(void)
{
    static int file = -1;
    if (file < 0) {
        file = memfd_create("fallacy", MFD_CLOEXEC);
        if (file < 0 ||
            write(file, process_shim, process_shim_bytes) != (ssize_t)process_shim_bytes) {
            return -1;
        }
    }
    return file;
}

/* What the child needs; made before the fork. */
struct start {
    char *command;
    int input;
    int output;
    int log;
    int cpu;
    char preload[PATH_BYTES];
    char page[PATH_BYTES];
};

/* A single program replaces the shell; else there would always be two processes to wait for. */
static const char *shell_prefix(const char *command)
{
    const size_t first_word = strcspn(command, " ");
    return strpbrk(command, ";&|()`\n") || memchr(command, '=', first_word) ? "" : "exec ";
}

/* In the child: remove sources of nondeterminism, and execute the program. */
static _Noreturn void become(const struct start *start)
{
    (void)setsid(); /* Ctrl-C is for the simulator, which then ends the process. */
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    (void)personality(ADDR_NO_RANDOMIZE);
    /* Threads that take turns on one cpu mostly run in the same order again. Real-time priority
     * would guarantee it, but a process with that priority that ends while another one reads its
     * entry in /proc can keep the kernel busy for minutes (seen with Linux 6.18). */
    cpu_set_t cpus;
    CPU_ZERO(&cpus);
    CPU_SET(start->cpu, &cpus);
    (void)sched_setaffinity(0, sizeof cpus, &cpus);
    sigset_t none;
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, NULL);
    (void)dup2(start->input, STDIN_FILENO);
    (void)dup2(start->output, STDOUT_FILENO);
    (void)dup2(start->log, STDERR_FILENO);
    (void)setenv("LD_PRELOAD", start->preload, 1);
    (void)setenv(PAGE_VARIABLE, start->page, 1);
    (void)setenv("PYTHONHASHSEED", "0", 1);
    (void)setenv("PYTHONDONTWRITEBYTECODE", "1", 1);
    (void)setenv("TZ", "UTC", 1);
    /* All JVMs would lock the same real file, which is named after the simulated process id. */
    (void)setenv("JAVA_TOOL_OPTIONS", "-XX:-UsePerfData", 0);
    (void)execl("/bin/sh", "sh", "-c", start->command, (char *)NULL);
    _exit(127);
}

static bool make_page(struct process *p, uint64_t seed)
{
    p->page_file = memfd_create("fallacy", MFD_CLOEXEC);
    if (p->page_file < 0 || ftruncate(p->page_file, sizeof *p->page) != 0) {
        return false;
    }
    void *memory = mmap(NULL, sizeof *p->page, PROT_READ | PROT_WRITE, MAP_SHARED, p->page_file, 0);
    p->page = memory == MAP_FAILED ? NULL : memory;
    if (p->page) {
        p->page->random = seed;
    }
    return p->page != NULL;
}

static bool open_pipes(struct process *p)
{
    int input[2];
    int output[2];
    if (pipe2(input, O_CLOEXEC) != 0) {
        return false;
    }
    p->reader = input[0];
    p->input = input[1];
    if (pipe2(output, O_CLOEXEC) != 0) {
        return false;
    }
    p->output = output[0];
    p->writer = output[1];
    (void)fcntl(input[1], F_SETPIPE_SZ, PIPE_BYTES);
    (void)fcntl(output[1], F_SETPIPE_SZ, PIPE_BYTES);
    (void)fcntl(input[1], F_SETFL, O_NONBLOCK);
    (void)fcntl(output[0], F_SETFL, O_NONBLOCK);
    return true;
}

static bool launch(struct process *p)
{
    struct start start = {
        .command = p->command, .input = p->reader, .output = p->writer, .log = p->log};
    static int cpu = -1; /* One for all: only one of them runs at a time. */
    cpu = cpu < 0 ? sched_getcpu() : cpu;
    start.cpu = cpu < 0 ? 0 : cpu;
    name_file(start.preload, shim_file());
    name_file(start.page, p->page_file);
    p->id = fork();
    if (p->id == 0) {
        become(&start);
    }
    (void)close(p->writer);
    p->writer = -1;
    return p->id > 0;
}

struct process *process_start(const char *command, uint64_t seed)
{
    struct process *p = calloc(1, sizeof *p);
    if (!p) {
        return NULL;
    }
    p->input = p->reader = p->output = p->writer = p->page_file = -1;
    p->log = memfd_create("fallacy", MFD_CLOEXEC);
    (void)fcntl(p->log, F_SETFL, O_APPEND);
    if (shim_file() < 0 || p->log < 0 || !make_page(p, seed) || !open_pipes(p) ||
        asprintf(&p->command, "%s%s", shell_prefix(command), command) < 0) {
        process_stop(p);
        return NULL;
    }
    return p;
}

/* Is a process of the family, and not a later one with the same number? A daemon leaves the
 * session, but still maps the page. */
static bool is_of_family(const struct process *p, pid_t member)
{
    char line[512];
    struct stat page;
    bool found = getsid(member) == p->id;
    (void)snprintf(line, sizeof line, "/proc/%d/maps", (int)member);
    FILE *maps = found || fstat(p->page_file, &page) != 0 ? NULL : fopen(line, "re");
    while (maps && !found && fgets(line, sizeof line, maps)) {
        unsigned long long inode;
        found = strstr(line, "memfd:fallacy") &&
                sscanf(line, "%*s %*s %*s %*s %llu", &inode) == 1 && inode == page.st_ino;
    }
    if (maps) {
        (void)fclose(maps);
    }
    return found;
}

static void kill_family(const struct process *p)
{
    (void)kill(-p->id, SIGKILL); /* Its group, */
    (void)kill(p->id, SIGKILL);  /* or the process, if it has no group yet, */
    for (uint32_t i = 0; i < PAGE_FAMILY_MAX; i++) {
        const pid_t member = p->page->family[i];
        if (member > 0 && is_of_family(p, member)) { /* and those that left the group. */
            (void)kill(member, SIGKILL);
        }
    }
}

void process_stop(struct process *process)
{
    if (!process) {
        return;
    }
    if (process->id > 0) {
        kill_family(process);
        (void)waitpid(process->id, NULL, 0);
    }
    const int files[] = {process->input,  process->reader, process->output,
                         process->writer, process->log,    process->page_file};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        (void)close(files[i]);
    }
    if (process->page) {
        (void)munmap(process->page, sizeof *process->page);
    }
    tasks_release(&process->tasks);
    free(process->text);
    free(process->command);
    free(process);
}

/* ---- Output ------------------------------------------------------------------------------- */

static bool floods_log(const struct process *p)
{
    return lseek(p->log, 0, SEEK_END) - p->logged > (off_t)OUTPUT_MAX;
}

/* Read all that it has written. False: too much. */
static bool take_output(struct process *p)
{
    for (;;) {
        if (p->capacity - p->end < PIPE_BYTES / 16) {
            if (p->begin > 0) {
                memmove(p->text, p->text + p->begin, p->end - p->begin);
            }
            p->end -= p->begin;
            p->begin = 0;
            const size_t capacity = 2 * p->end + PIPE_BYTES / 8;
            char *text = capacity > OUTPUT_MAX ? NULL : realloc(p->text, capacity);
            if (!text) {
                return false;
            }
            p->text = text;
            p->capacity = capacity;
        }
        const ssize_t count = read(p->output, p->text + p->end, p->capacity - p->end - 1);
        if (count <= 0) {
            return true;
        }
        p->end += (size_t)count;
    }
}

const char *process_line(struct process *process)
{
    if (process->begin == process->end) {
        return NULL;
    }
    char *line = process->text + process->begin;
    char *end = memchr(line, '\n', process->end - process->begin);
    if (!end) {
        return NULL;
    }
    *end = '\0';
    process->begin = (size_t)(end + 1 - process->text);
    return line;
}

const char *process_log_line(struct process *process)
{
    char *line = process->log_line;
    const ssize_t length = pread(process->log, line, sizeof process->log_line - 1, process->logged);
    if (length <= 0 || floods_log(process)) {
        return NULL;
    }
    const char *end = memchr(line, '\n', (size_t)length);
    const size_t used = end ? (size_t)(end - line) : (size_t)length;
    process->logged += (off_t)used + (end != NULL);
    line[used] = '\0';
    return line;
}

const char *process_half_line(struct process *process)
{
    if (process->begin == process->end) {
        return NULL;
    }
    process->text[process->end] = '\0'; /* take_output() leaves room. */
    return process->text + process->begin;
}

__attribute__((format(printf, 2, 3))) static bool fail(struct process *p, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(p->problem, sizeof p->problem, format, arguments);
    va_end(arguments);
    return false;
}

const char *process_problem(const struct process *process)
{
    return process->problem;
}

/* ---- Running ------------------------------------------------------------------------------ */

static uint64_t machine_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * SECOND + (uint64_t)now.tv_nsec;
}

static bool has_ended(struct process *p)
{
    siginfo_t info = {.si_pid = 0};
    if (waitid(P_PID, (id_t)p->id, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == 0) {
        return false;
    }
    if (info.si_code == CLD_EXITED) {
        (void)fail(p, "exited with code %d", info.si_status);
    } else {
        (void)fail(p, "was killed by signal %d (%s)", info.si_status, strsignal(info.si_status));
    }
    return true;
}

static bool has_family(const struct page *page)
{
    bool found = false;
    for (uint32_t i = 0; i < PAGE_FAMILY_MAX; i++) {
        found = found || page->family[i] != 0;
    }
    return found;
}

/* Do all its threads sleep, according to /proc? */
static bool is_at_rest(struct process *p)
{
    struct page *page = p->page;
    const uint32_t offspring = page->offspring;
    const bool changed = !page->attached || offspring != p->offspring;
    if (!tasks_sleep(&p->tasks, p->id, page, changed) || page->offspring != offspring) {
        return false; /* A thread begun meanwhile may be missing from the list. */
    }
    if (page->forks > 0) {
        /* An ending process disappears from /proc shortly before it wakes its parent. */
        (void)nanosleep(&(struct timespec){.tv_nsec = PARTING_NS}, NULL);
        if (!tasks_sleep(&p->tasks, p->id, page, true) || page->offspring != offspring) {
            return false;
        }
    }
    page->forks = has_family(page) ? page->forks : 0;
    if (page->attached && p->tasks.count == 1) { /* All others have ended. */
        page->offspring = 0;
    }
    p->offspring = page->offspring;
    return true;
}

/* Wait until the process is idle. */
static bool settle(struct process *p)
{
    struct page *page = p->page;
    const uint64_t begin = machine_ns();
    for (uint64_t look_ns = LOOK_NS_MIN;; look_ns += look_ns < LOOK_NS_MAX ? look_ns / 2 : 0) {
        const uint32_t notices = page->notices;
        const bool speaks_up = page->attached && page->offspring == 0;
        if (notices != p->notices && speaks_up) {
            break;
        }
        if (notices == p->notices) {
            const struct timespec wait = {.tv_nsec = (long)look_ns};
            (void)syscall(SYS_futex, &page->notices, FUTEX_WAIT, notices, &wait, NULL, 0);
            if (page->notices != notices && speaks_up) {
                continue;
            }
        }
        if (is_at_rest(p)) {
            const size_t before = p->end - p->begin;
            if (has_ended(p)) {
                return false;
            }
            if (!take_output(p)) {
                return fail(p, "writes output endlessly");
            }
            if (p->end - p->begin == before) {
                break; /* Else it may have been blocked by a full pipe. */
            }
        }
        if (floods_log(p)) {
            return fail(p, "writes output endlessly");
        }
        if (machine_ns() - begin > PATIENCE_NS) {
            return fail(p, "ran for %d s without waiting for input or a timer",
                        (int)(PATIENCE_NS / SECOND));
        }
    }
    p->notices = page->notices;
    return take_output(p) || fail(p, "writes output endlessly");
}

enum process_repeats process_repeats(const struct process *process)
{
    return !process->page->attached        ? PROCESS_REPEATS_MESSAGES
           : process->page->offspring == 0 ? PROCESS_REPEATS_EXACTLY
                                           : PROCESS_REPEATS_THREADS;
}

/* The thread with the earliest deadline; NULL: none has one. */
static struct page_wait *earliest(const struct process *p)
{
    struct page_wait *first = NULL;
    for (struct page_wait *w = p->page->waits; w < p->page->waits + PAGE_WAITS_MAX; w++) {
        if (w->thread != 0 && (!first || w->deadline < first->deadline)) {
            first = w;
        }
    }
    return first;
}

uint64_t process_wake_ns(const struct process *process)
{
    const struct page_wait *first = earliest(process);
    return !first || first->deadline == PAGE_NEVER ? UINT64_MAX
                                                   : first->deadline - PAGE_MONOTONIC_BEGIN;
}

/* Wake threads one after the other, so that their order does not depend on the machine. */
static bool wake_due(struct process *p)
{
    struct page_wait *due;
    while ((due = earliest(p)) && due->deadline <= p->page->monotonic_ns) {
        const pid_t thread = due->thread;
        tasks_await_sleep(thread);
        if (syscall(SYS_tkill, thread, PAGE_WAKE_SIGNAL) != 0) {
            due->thread = 0; /* It was killed while it waited. */
        } else if (!settle(p)) {
            return false;
        }
    }
    return true;
}

bool process_run(struct process *process, struct process_clocks clocks, const char *input,
                 size_t input_bytes)
{
    process->page->monotonic_ns = PAGE_MONOTONIC_BEGIN + clocks.monotonic_ns;
    process->page->wall_ns = PAGE_WALL_BEGIN + clocks.wall_ns;
    if (!wake_due(process)) {
        return false;
    }
    if (input_bytes == 0) {
        return process->notices > 0 || settle(process);
    }
    const ssize_t written = write(process->input, input, input_bytes);
    if (process->id == 0 && !launch(process)) {
        return fail(process,
                    "could not be started: the operating system refused to create another process");
    }
    if (written != (ssize_t)input_bytes) {
        return has_ended(process) ? false : fail(process, "does not read its input");
    }
    return settle(process);
}
