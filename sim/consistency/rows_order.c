#include "sim/consistency/rows_internal.h"

#include "sim/base/sort.h"

/* A row's return. */
struct ending {
    uint64_t event;
    size_t row;
};

struct builder {
    const struct sim_history_row *rows;
    struct sim_rows_order *order;
    size_t *open; /* By client: its open row plus 1; 0: none. */
};

static int compare_endings(const void *left, const void *right)
{
    const struct ending *a = left;
    const struct ending *b = right;
    return a->event < b->event ? -1 : a->event > b->event;
}

static void put(struct builder *b, size_t row, bool ended)
{
    b->order->events[b->order->count++] = (uint64_t)row * 2 + ended;
}

/* End a row, unless its session has begun another one meanwhile. */
static void end(struct builder *b, size_t row)
{
    size_t *open = &b->open[b->rows[row].operation.client];
    if (*open == row + 1) {
        *open = 0;
        put(b, row, true);
    }
}

static void begin(struct builder *b, size_t row)
{
    size_t *open = &b->open[b->rows[row].operation.client];
    if (*open > 0) {
        end(b, *open - 1);
    }
    *open = row + 1;
    put(b, row, false);
}

/* Every return goes between the rows that began before and after it. */
static void build(struct builder *b, size_t count, struct ending *endings)
{
    size_t ending_count = 0;
    for (size_t i = 0; i < count; i++) {
        assert(i == 0 || b->rows[i - 1].invoke_event < b->rows[i].invoke_event);
        if (b->rows[i].return_event > 0) {
            endings[ending_count++] = (struct ending){b->rows[i].return_event, i};
        }
    }
    sim_sort(endings, ending_count, sizeof *endings, compare_endings);
    size_t next = 0;
    for (size_t i = 0; i < count; i++) {
        for (; next < ending_count && endings[next].event < b->rows[i].invoke_event; next++) {
            end(b, endings[next].row);
        }
        begin(b, i);
    }
    for (; next < ending_count; next++) {
        end(b, endings[next].row);
    }
}

enum sim_status sim_rows_order(struct sim_scratch *scratch, const struct sim_history_row *rows,
                               size_t count, struct sim_rows_order *order)
{
    *order = (struct sim_rows_order){0};
    for (size_t i = 0; i < count; i++) {
        const uint32_t client = rows[i].operation.client;
        order->sessions = client >= order->sessions ? (size_t)client + 1 : order->sessions;
    }
    if (count >= UINT32_MAX / 2) {
        return SIM_ENOMEM;
    }
    order->events = sim_scratch_alloc(scratch, 2 * count, sizeof *order->events);
    struct builder b = {.rows = rows, .order = order};
    struct ending *endings = sim_scratch_alloc(scratch, count, sizeof *endings);
    b.open = sim_scratch_alloc(scratch, order->sessions, sizeof *b.open);
    const bool fine = order->events && endings && b.open;
    if (fine) {
        build(&b, count, endings);
    }
    sim_scratch_release(scratch, endings);
    sim_scratch_release(scratch, b.open);
    return fine ? SIM_OK : SIM_ENOMEM;
}
