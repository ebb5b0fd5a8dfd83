#include "nodes/supervisor/guest/spin.h"

#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include "nodes/supervisor/guest/instruction.h"
#include "sim/base/base.h"
#include "sim/base/sort.h"

#define STEPS_MAX 16384
#define LAPS 6 /* Enough for the parity flag to show that a branch looks at a counter. */
#define ROUND_COUNT (UINT32_C(1) << 29) /* More laps than any cpu makes before it is looked at. */
#define STATUS_FLAGS 0x8d5
#define REGISTER_BYTES offsetof(struct user_regs_struct, orig_rax) /* The general ones but rsp. */
#define REGISTER_WORDS (REGISTER_BYTES / 4)
#define LINE_WORDS (SPIN_LINE_BYTES / 4)

/* What a loop can change. */
struct state {
    uint64_t rest; /* A hash of the stack pointer and the floating-point registers. */
    size_t word_count;
    uint32_t words[REGISTER_WORDS + (size_t)SPIN_LINES_MAX * LINE_WORDS];
};

struct loop {
    struct guest *guest;
    struct spin *spin;
    const uint64_t *path; /* The address of each instruction of a lap. */
    uint64_t flags;       /* A hash of the flags that the last lap tested. */
};

/* ---- States -------------------------------------------------------------------------------- */

static void add_line(const struct loop *loop, uint64_t address)
{
    struct spin *spin = loop->spin;
    const uint64_t line = address - address % SPIN_LINE_BYTES;
    uint32_t i = 0;
    while (i < spin->line_count && spin->lines[i] < line) {
        i++;
    }
    if ((i == spin->line_count || spin->lines[i] != line) && spin->line_count < SPIN_LINES_MAX &&
        line >= PAGE_SIZE && guest_read(loop->guest, line, &(char){0}, 1)) {
        memmove(&spin->lines[i + 1], &spin->lines[i], (spin->line_count++ - i) * sizeof line);
        spin->lines[i] = line;
    }
}

/* Returns a hash of what it could read. */
static uint64_t read_lines(const struct guest *guest, const struct spin *spin, void *data)
{
    struct iovec there[SPIN_LINES_MAX];
    for (uint32_t i = 0; i < spin->line_count; i++) {
        there[i] = (struct iovec){(void *)spin->lines[i], SPIN_LINE_BYTES};
    }
    const struct iovec here = {data, (size_t)spin->line_count * SPIN_LINE_BYTES};
    const ssize_t count = process_vm_readv(guest->id, &here, 1, there, spin->line_count, 0);
    return sim_hash_bytes(data, count > 0 ? (size_t)count : 0);
}

/* Returns its hash. */
static uint64_t read_state(const struct loop *loop, struct state *state)
{
    struct user_fpregs_struct floats = {0};
    (void)ptrace(PTRACE_GETFPREGS, loop->guest->id, NULL, &floats);
    state->rest = sim_hash_bytes(floats.st_space, sizeof floats.st_space) ^
                  sim_hash_bytes(floats.xmm_space, sizeof floats.xmm_space) ^
                  loop->guest->registers.rsp;
    state->word_count = REGISTER_WORDS + (size_t)loop->spin->line_count * LINE_WORDS;
    memcpy(state->words, &loop->guest->registers, REGISTER_BYTES);
    return state->rest ^ sim_hash_bytes(state->words, REGISTER_BYTES) ^
           read_lines(loop->guest, loop->spin, state->words + REGISTER_WORDS);
}

/* ---- Laps ---------------------------------------------------------------------------------- */

/* False if the guest leaves the path. */
static bool follow(struct loop *loop, const uint64_t *path, uint32_t steps)
{
    const struct user_regs_struct *registers = &loop->guest->registers;
    loop->flags = 0;
    for (uint32_t i = 0; i < steps; i++) {
        struct instruction next;
        if (registers->rip != path[i] || !instruction_read(loop->guest, &next)) {
            return false;
        }
        for (size_t a = 0; a < sizeof next.addresses / sizeof *next.addresses; a++) {
            add_line(loop, next.addresses[a]);
            add_line(loop, next.addresses[a] + next.size_bytes - 1);
        }
        loop->flags =
            sim_mix64(loop->flags + (next.tests_flags ? registers->eflags & STATUS_FLAGS : 0));
        if (!guest_step(loop->guest)) {
            return false;
        }
    }
    return registers->rip == loop->path[0] && loop->spin->line_count < SPIN_LINES_MAX;
}

static bool run_laps(struct loop *loop, uint32_t laps)
{
    while (laps > 0 && follow(loop, loop->path, loop->spin->lap_steps)) {
        laps--;
    }
    return laps == 0;
}

/* Step until a lap begins. Of all places in the loop, it begins where its path sorts first. */
static bool find_path(struct loop *loop, uint32_t steps)
{
    static uint64_t path[STEPS_MAX];
    for (uint32_t i = 0; i < steps; i++) {
        path[i] = loop->guest->registers.rip;
        struct instruction next;
        if (!instruction_read(loop->guest, &next) || !guest_step(loop->guest)) {
            return false;
        }
        loop->spin->last_page =
            next.addresses[2] ? next.addresses[2] / PAGE_SIZE : loop->spin->last_page;
    }
    uint32_t length = 1;
    while (2 * length <= steps &&
           memcmp(path, path + length, (steps - length) * sizeof *path) != 0) {
        length++;
    }
    if (2 * length > steps) {
        return false;
    }
    uint32_t first = 0;
    for (uint32_t i = 1; i < length; i++) {
        first = memcmp(path + i, path + first, length * sizeof *path) < 0 ? i : first;
    }
    loop->path = path + first;
    loop->spin->lap_steps = length;
    return follow(loop, path + steps % length, (first + length - steps % length) % length);
}

/* ---- Counters ------------------------------------------------------------------------------ */

#define COUNTERS_MAX 8

struct counters {
    uint32_t count;
    size_t words[COUNTERS_MAX]; /* Their places in a state. */
    uint32_t signs[COUNTERS_MAX];
};

static bool find_counters(const struct state *before, const struct state *after, struct counters *c)
{
    for (size_t i = 0; i < before->word_count; i++) {
        const uint32_t change = after->words[i] - before->words[i];
        if (change != 0) {
            if ((change != LAPS && -change != LAPS) || c->count == COUNTERS_MAX) {
                return false;
            }
            c->words[c->count] = i;
            c->signs[c->count++] = change == LAPS ? 1 : UINT32_MAX;
        }
    }
    return c->count > 0 && before->rest == after->rest && before->word_count == after->word_count;
}

static void write_word(const struct loop *loop, size_t word, uint32_t value)
{
    if (word < REGISTER_WORDS) {
        memcpy((char *)&loop->guest->registers + 4 * word, &value, 4);
        loop->guest->changed = true;
    } else {
        word -= REGISTER_WORDS;
        (void)guest_write(loop->guest, loop->spin->lines[word / LINE_WORDS] + word % LINE_WORDS * 4,
                          &value, 4);
    }
}

/* A counter's width is unknown, so the loop itself makes each carry out of 8, 16 and 32 bits. It
 * also runs the last laps, which set all copies of the counters and the flags. */
static bool round_counters(struct loop *loop, struct state *state, const struct counters *c)
{
    uint32_t masks[COUNTERS_MAX] = {0};
    uint32_t left = -(state->words[c->words[0]] * c->signs[0]) % ROUND_COUNT;
    while (left > 0) {
        uint32_t room[COUNTERS_MAX];
        uint32_t expected[COUNTERS_MAX];
        uint32_t skipped = left - 1;
        for (uint32_t i = 0; i < c->count; i++) {
            const uint32_t value = state->words[c->words[i]];
            room[i] = (c->signs[i] == 1 ? ~value : value) & (masks[i] | UINT8_MAX);
            skipped = (uint32_t)sim_min(skipped, room[i]);
        }
        for (uint32_t i = 0; i < c->count; i++) {
            expected[i] = state->words[c->words[i]] + (skipped + 1) * c->signs[i];
            write_word(loop, c->words[i], expected[i] - c->signs[i]);
            masks[i] = room[i] > skipped ? masks[i] : masks[i] ? INT32_MAX : UINT16_MAX;
        }
        const uint32_t line_count = loop->spin->line_count;
        bool ok = run_laps(loop, 1) && loop->spin->line_count == line_count;
        (void)read_state(loop, state);
        for (uint32_t i = 0; i < c->count; i++) {
            ok = ok && state->words[c->words[i]] == expected[i];
        }
        if (!ok) {
            return false;
        }
        left -= skipped + 1;
    }
    return true;
}

/* ---- The whole ----------------------------------------------------------------------------- */

static bool settle(struct loop *loop)
{
    static struct state first;
    static struct state last;
    const uint64_t flags = loop->flags;
    const uint64_t first_hash = read_state(loop, &first);
    uint64_t least_hash = first_hash;
    uint32_t least_lap = 0;
    bool same_flags = true;
    for (uint32_t lap = 1; lap <= LAPS; lap++) {
        if (!run_laps(loop, 1)) {
            return false;
        }
        const uint64_t hash = read_state(loop, &last);
        if (hash == first_hash) {
            return run_laps(loop, least_lap);
        }
        least_lap = hash < least_hash ? lap : least_lap;
        least_hash = sim_min(hash, least_hash);
        same_flags = same_flags && loop->flags == flags;
    }
    struct counters counters = {0};
    loop->spin->counts = true;
    return same_flags && find_counters(&first, &last, &counters) &&
           round_counters(loop, &last, &counters);
}

/* Linux removes the handler of a blocked signal that a step raises. Returns the old mask. */
static uint64_t unblock_signals(struct guest *guest)
{
    const uint64_t mask = guest_signal_mask(guest);
    guest_set_signal_mask(guest, 0);
    return mask;
}

bool spin_find(struct guest *guest, uint32_t steps, struct spin *spin)
{
    struct loop loop = {guest, spin};
    const uint64_t mask = unblock_signals(guest);
    *spin = (struct spin){0};
    const bool found = find_path(&loop, (uint32_t)sim_min(steps, STEPS_MAX)) &&
                       run_laps(&loop, 2) && settle(&loop);
    guest_set_signal_mask(guest, mask);
    return found;
}

static uint64_t memory_hash(const struct guest *guest, const struct spin *spin)
{
    static uint8_t data[SPIN_LINES_MAX * SPIN_LINE_BYTES];
    return read_lines(guest, spin, data);
}

void spin_park(struct guest *guest, struct spin *spin, uint32_t steps)
{
    const uint64_t mask = unblock_signals(guest);
    while (steps-- > 0 && guest_step(guest)) {
    }
    guest_set_signal_mask(guest, mask);
    spin->memory_hash = memory_hash(guest, spin);
}

bool spin_memory_changed(const struct guest *guest, const struct spin *spin)
{
    return memory_hash(guest, spin) != spin->memory_hash;
}
