/* For each thread Linux shows whether it sleeps (/proc/ID/stat) and how often it has got a cpu
 * (/proc/ID/schedstat). Both are read twice for all threads: if each slept both times and none ran
 * in between, there was a moment at which all slept. A thread counts as running from the instant at
 * which another one wakes it. */
#include "nodes/process/preload/tasks.h"

#include <dirent.h>
#include <fcntl.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "nodes/process/preload/page.h"

struct task {
    pid_t id;
    int stat;
    int schedstat;
    uint64_t runs; /* How often it has got a cpu. */
};

static int open_file(pid_t process, pid_t thread, const char *name)
{
    char path[80];
    (void)snprintf(path, sizeof path, "/proc/%d/task/%d/%s", (int)process, (int)thread, name);
    return open(path, O_RDONLY | O_CLOEXEC);
}

static void forget(struct tasks *tasks)
{
    for (size_t i = 0; i < tasks->count; i++) {
        (void)close(tasks->rows[i].stat);
        (void)close(tasks->rows[i].schedstat);
    }
    tasks->count = 0;
}

void tasks_release(struct tasks *tasks)
{
    forget(tasks);
    free(tasks->rows);
    *tasks = (struct tasks){0};
}

static bool add(struct tasks *tasks, pid_t process, pid_t thread)
{
    if (tasks->count == tasks->capacity) {
        const size_t capacity = tasks->capacity ? 2 * tasks->capacity : 16;
        struct task *rows = realloc(tasks->rows, capacity * sizeof *rows);
        if (!rows) {
            return false;
        }
        tasks->rows = rows;
        tasks->capacity = capacity;
    }
    tasks->rows[tasks->count++] =
        (struct task){.id = thread,
                      .stat = open_file(process, thread, "stat"),
                      .schedstat = open_file(process, thread, "schedstat")};
    return true;
}

static bool list(struct tasks *tasks, pid_t process);

static void list_children(struct tasks *tasks, pid_t process, pid_t thread)
{
    char text[4096];
    const int file = open_file(process, thread, "children");
    const ssize_t length = file < 0 ? 0 : read(file, text, sizeof text - 1);
    (void)close(file);
    text[length > 0 ? length : 0] = '\0';
    char *end;
    for (char *at = text; *at; at = end) {
        const long child = strtol(at, &end, 10);
        if (end == at) {
            return;
        }
        (void)list(tasks, (pid_t)child);
    }
}

/* False if there is no such process. */
static bool list(struct tasks *tasks, pid_t process)
{
    for (size_t i = 0; i < tasks->count; i++) {
        if (tasks->rows[i].id == process) {
            return true;
        }
    }
    char path[40];
    (void)snprintf(path, sizeof path, "/proc/%d/task", (int)process);
    DIR *folder = opendir(path);
    for (const struct dirent *entry; folder && (entry = readdir(folder));) {
        const pid_t thread = (pid_t)strtol(entry->d_name, NULL, 10);
        if (thread > 0 && add(tasks, process, thread)) {
            list_children(tasks, process, thread);
        }
    }
    if (folder) {
        (void)closedir(folder);
    }
    return folder != NULL;
}

/* The letter of its state; 'X' if it has ended. */
static char state_of(int stat)
{
    char text[512];
    const ssize_t length = pread(stat, text, sizeof text - 1, 0);
    text[length > 0 ? length : 0] = '\0';
    const char *name_end = strrchr(text, ')');
    return name_end && name_end[1] ? name_end[2] : 'X';
}

static uint64_t runs_of(int schedstat)
{
    char text[80];
    const ssize_t length = pread(schedstat, text, sizeof text - 1, 0);
    text[length > 0 ? length : 0] = '\0';
    const char *last = strrchr(text, ' ');
    return last ? strtoull(last, NULL, 10) : 0;
}

static bool sleeps(char state)
{
    return state == 'S' || state == 'Z' || state == 'X';
}

/* Read the states twice, as explained above. */
static bool all_sleep(struct tasks *tasks)
{
    for (size_t i = 0; i < tasks->count; i++) {
        struct task *task = &tasks->rows[i];
        task->runs = runs_of(task->schedstat);
        if (!sleeps(state_of(task->stat))) {
            return false;
        }
    }
    for (size_t i = 0; i < tasks->count; i++) {
        const struct task *task = &tasks->rows[i];
        if (!sleeps(state_of(task->stat)) || runs_of(task->schedstat) != task->runs) {
            return false;
        }
    }
    return true;
}

/* Hash of the threads in the list. */
static uint64_t members(const struct tasks *tasks)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < tasks->count; i++) {
        sum = sum * 31 + (uint64_t)tasks->rows[i].id;
    }
    return sum;
}

static void list_anew(struct tasks *tasks, pid_t process, struct page *page)
{
    forget(tasks);
    (void)list(tasks, process);
    for (uint32_t i = 0; i < PAGE_FAMILY_MAX; i++) {
        const pid_t member = page->family[i];
        if (member != 0 && !list(tasks, member)) {
            page->family[i] = 0;
        }
    }
}

bool tasks_sleep(struct tasks *tasks, pid_t process, struct page *page, bool changed)
{
    if (tasks->listed && !changed) {
        return all_sleep(tasks);
    }
    tasks->listed = false;
    list_anew(tasks, process, page);
    const uint64_t before = members(tasks);
    if (!all_sleep(tasks)) {
        return false;
    }
    /* A thread may have been begun while the list was made. */
    list_anew(tasks, process, page);
    tasks->listed = members(tasks) == before;
    return tasks->listed && all_sleep(tasks);
}

void tasks_await_sleep(pid_t thread)
{
    const int stat = open_file(thread, thread, "stat");
    for (uint32_t i = 0; i < 1000000 && !sleeps(state_of(stat)); i++) {
        (void)sched_yield();
    }
    (void)close(stat);
}
