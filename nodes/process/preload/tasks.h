/* Do all threads of a process, and of those that it has started, sleep? */
#ifndef NODES_PROCESS_PRELOAD_TASKS_H
#define NODES_PROCESS_PRELOAD_TASKS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

struct page;
struct task;

struct tasks {
    struct task *rows; /* As listed last. */
    size_t count;
    size_t capacity;
    bool listed; /* Two lists made while all slept were equal, so this one is complete. */
};

/* True if all threads slept at one moment, so that none can wake another. `changed`: threads or
 * processes may have been begun since the last call. `page` has the numbers of the latter. */
bool tasks_sleep(struct tasks *tasks, pid_t process, struct page *page, bool changed);
/* Wait until this thread sleeps, for a moment at most. */
void tasks_await_sleep(pid_t thread);
void tasks_release(struct tasks *tasks);

#endif
