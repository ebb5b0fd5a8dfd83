/* An address space that is the same in every run, although the kernel randomises addresses.
 *
 * A guest executes the blank program of launch.c. The kernel then gives each new mapping the
 * highest free address below a random limit. So everything above GUEST_STACK_AT is reserved, and
 * the limit no longer matters. If the limit is lower than that, the guest executes again. */
#include "nodes/supervisor/guest/guest.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include "sim/base/sort.h"

#define TRIES_MAX 1000 /* One in 16 succeeds with the most random bits that Linux offers. */
#define REGIONS_MAX 16
#define EMPTY_TEXT_AT (GUEST_STUB_AT - 1)

long guest_map_zeros(struct guest *guest, uint64_t at, uint64_t size_bytes, int access, int flags)
{
    return guest_call(guest, SYS_mmap,
                      (uint64_t[6]){at, size_bytes, (uint64_t)access,
                                    (uint64_t)(flags | MAP_PRIVATE | MAP_ANONYMOUS), UINT64_MAX});
}

/* The beginnings and ends of its mappings, up to its stack. Returns their count. */
static size_t list_regions(const struct guest *guest, uint64_t regions[REGIONS_MAX][2])
{
    char line[256];
    size_t count = 0;
    (void)snprintf(line, sizeof line, "/proc/%d/maps", (int)guest->id);
    FILE *maps = fopen(line, "re");
    while (maps && count < REGIONS_MAX && fgets(line, sizeof line, maps)) {
        char *end;
        regions[count][0] = strtoull(line, &end, 16);
        regions[count][1] = strtoull(end + 1, NULL, 16);
        count += regions[count][0] <= guest->registers.rsp;
    }
    if (maps) {
        (void)fclose(maps);
    }
    return count;
}

static bool reserve_top(struct guest *guest)
{
    uint64_t regions[REGIONS_MAX][2];
    const size_t count = list_regions(guest, regions);
    if (count < 2 || regions[0][0] != GUEST_HIDDEN_AT ||
        regions[1][0] < GUEST_PAGE_AT + GUEST_PAGE_BYTES) {
        return false;
    }
    for (size_t i = 0; i < (guest_cures(CURE_ADDRESSES) ? count : 1); i++) {
        const uint64_t gap_at = i ? regions[i - 1][1] : GUEST_STACK_AT;
        if (gap_at < regions[i][0]) {
            (void)guest_map_zeros(guest, gap_at, regions[i][0] - gap_at, PROT_NONE, MAP_FIXED);
        }
    }
    return !guest_cures(CURE_ADDRESSES) ||
           guest_map_zeros(guest, 0, PAGE_SIZE, PROT_NONE, 0) == GUEST_STACK_AT - PAGE_SIZE;
}

static long execute_blank(struct guest *guest, uint64_t arguments, uint64_t environment)
{
    const int status = guest_begin_call(
        guest, SYS_execveat,
        (uint64_t[6]){GUEST_SHARED_FILE, EMPTY_TEXT_AT, arguments, environment, AT_EMPTY_PATH});
    return status >> 16 == PTRACE_EVENT_EXEC ? 0 : guest_call_result(guest, status);
}

bool guest_arrange_space(struct guest *guest)
{
    for (int tries = 0; tries < TRIES_MAX; tries++) {
        uint64_t count;
        (void)ptrace(PTRACE_GETREGS, guest->id, NULL, &guest->registers);
        const uint64_t arguments = guest->registers.rsp + 8;
        if (guest_next_trap(guest) < 0 || !guest_read(guest, arguments - 8, &count, 8)) {
            return false;
        }
        if (reserve_top(guest)) {
            return guest_call(guest, SYS_mmap,
                              (uint64_t[6]){GUEST_PAGE_AT, GUEST_PAGE_BYTES, PROT_READ | PROT_WRITE,
                                            MAP_SHARED | MAP_FIXED, GUEST_SHARED_FILE,
                                            GUEST_PAGE_AT - GUEST_HIDDEN_AT}) > 0;
        }
        if (execute_blank(guest, arguments, arguments + 8 * (count + 1)) != 0) {
            return false;
        }
    }
    return false;
}

long guest_exec(struct guest *guest, uint64_t arguments, uint64_t environment)
{
    const long error = execute_blank(guest, arguments, environment);
    return error ? error : guest_arrange_space(guest) ? 0 : -ESRCH;
}

/* ---- The heap and the stack ------------------------------------------------------------------ */

bool guest_layout(const struct guest *guest, struct guest_layout *layout)
{
    *layout = (struct guest_layout){0};
    return guest_read(guest, GUEST_LAYOUT_AT, layout, sizeof *layout);
}

long guest_brk(struct guest *guest, uint64_t wanted)
{
    struct guest_layout layout;
    if (!guest_layout(guest, &layout) || wanted < layout.heap_begin || wanted > GUEST_STACK_AT) {
        return (long)layout.heap_end;
    }
    const uint64_t old_end = guest_page_end(layout.heap_end);
    const uint64_t end = guest_page_end(wanted);
    if (end < old_end) {
        (void)guest_call(guest, SYS_munmap, (uint64_t[6]){end, old_end - end});
    } else if (end > old_end && guest_map_zeros(guest, old_end, end - old_end,
                                                PROT_READ | PROT_WRITE, MAP_FIXED_NOREPLACE) < 0) {
        return (long)layout.heap_end;
    }
    layout.heap_end = wanted;
    (void)guest_write(guest, GUEST_LAYOUT_AT, &layout, sizeof layout);
    return (long)wanted;
}

uint64_t guest_stack_begin(uint64_t limit_bytes)
{
    return GUEST_HIDDEN_AT - (sim_min(limit_bytes, GUEST_HIDDEN_AT - GUEST_STACK_AT) & PAGE_MASK);
}

bool guest_grow_stack(struct guest *guest, uint64_t address, uint64_t limit_bytes)
{
    struct guest_layout layout;
    const uint64_t begin = guest_stack_begin(limit_bytes);
    if (address < begin || !guest_layout(guest, &layout) || address >= layout.stack_begin) {
        return false;
    }
    (void)guest_map_zeros(guest, begin, layout.stack_begin - begin, PROT_READ | PROT_WRITE,
                          GUEST_STACK_FLAGS);
    layout.stack_begin = begin;
    return guest_write(guest, GUEST_LAYOUT_AT, &layout, sizeof layout);
}
