/* Reading a log by position. A missing position is either a transaction that will still commit or
 * one that was rolled back, and only the store can tell which. */
#include "nodes/event_sourcing/projection.h"

#define POLL_TIMEOUT_NS (500 * SIM_MS)

void projection_poll(struct projection *p)
{
    struct store *s = &p->store;
    const struct projection_gap *gap;
    /* A retry keeps the number, so that a slow answer still counts. */
    if (!p->poll) {
        p->poll = sim_random_between(s->env, 1, UINT64_MAX - 1);
        p->polled_ns = sim_wall_ns(s->env);
    }
    STORE_PACKET(s, ES_POLL, p->poll, p->cursor.position);
    for (uint32_t i = p->first_gap; (gap = store_row_at(&p->tables[PROJECTION_GAPS], i)); i++) {
        if (gap->until_ns <= p->answered_ns) {
            p->first_gap += i == p->first_gap;
        } else if (gap->position < p->cursor.position) {
            store_put(s, gap->position);
        }
    }
    store_send(s, store_member(s, PROJECTION_STORE, 0));
    sim_timer_set(s->env, 0, POLL_TIMEOUT_NS);
}

static void track_gap(struct projection *p, uint64_t position, uint64_t until_ns)
{
    struct projection_gap *gap = store_row(&p->store, &p->tables[PROJECTION_GAPS], position);
    if (gap) {
        gap->until_ns = until_ns;
        store_save_row(&p->store, PROJECTION_GAPS, gap);
    }
}

/* May the reader go from `last` to `next`? `newest` is the last position of the page. */
static bool may_pass(struct projection *p, uint64_t last, uint64_t next, uint64_t newest,
                     uint64_t horizon)
{
    const uint64_t now_ns = sim_wall_ns(p->store.env);
    const uint64_t timeout_ns = (uint64_t)sim_setting(p->store.env, PROJECTION_GAP_TIMEOUT);
    if (next <= last + 1) {
        return true;
    }
    switch (sim_setting(p->store.env, PROJECTION_READER)) {
    case READER_WAITS:
        if (next > p->gap_end) {
            p->gap_end = newest;
            p->gap_seen_ns = now_ns;
        }
        return p->polled_ns >= p->gap_seen_ns + timeout_ns;
    case READER_TRACKS_GAPS:
        while (++last < next) {
            track_gap(p, last, now_ns + timeout_ns);
        }
        return true;
    case READER_HORIZON:
        return next < horizon;
    default:
        return true;
    }
}

bool projection_take_page(struct projection *p, struct store_packet *page)
{
    if (store_take(page) != p->poll) {
        return false;
    }
    const uint64_t horizon = store_take(page);
    uint64_t last = p->cursor.position;
    uint32_t count = 0;
    for (; page->left > 0 && count < ES_PAGE_EVENTS; count++) {
        p->page[count].position = store_take(page);
        p->page[count].event = store_take(page);
    }
    p->poll = p->page_count = p->page_applied = 0;
    p->answered_ns = p->polled_ns;
    while (p->page_count < count && may_pass(p, last, p->page[p->page_count].position,
                                             p->page[count - 1].position, horizon)) {
        last = sim_max(last, p->page[p->page_count++].position);
    }
    return true;
}
