/* The read side. Node i of n keeps the accounts whose number modulo n is i. It polls the store for
 * a page of events (subscription.c), and applies them one by one (projection.c).
 *
 * A rebuild fills a new generation of the read model from position 0. The old generation stops,
 * and answers queries until the new one has reached its position. */
#ifndef NODES_EVENT_SOURCING_PROJECTION_H
#define NODES_EVENT_SOURCING_PROJECTION_H

#include "nodes/event_sourcing/events.h"

enum projection_setting {
    PROJECTION_STORE,
    PROJECTION_READER,
    PROJECTION_GAP_TIMEOUT,
    PROJECTION_POLL_INTERVAL,
    PROJECTION_WORK,
    PROJECTION_CHECKPOINT,
    PROJECTION_GUARD,
    PROJECTION_MUTE,
    PROJECTION_SETTINGS
};
enum projection_reader { READER_NAIVE, READER_WAITS, READER_TRACKS_GAPS, READER_HORIZON };
enum projection_table { PROJECTION_ROWS, PROJECTION_CURSOR, PROJECTION_GAPS, PROJECTION_TABLES };

struct projection_cursor {
    uint64_t key; /* Always 0. */
    uint64_t generation;
    uint64_t position;     /* The checkpoint. */
    uint64_t old_position; /* Of the previous generation during a rebuild; else 0. */
};

struct projection_gap {
    uint64_t position;
    uint64_t until_ns; /* By the wall clock; 0: its event has been applied. */
};

struct projection {
    struct store store;
    struct kv_table tables[PROJECTION_TABLES];
    struct projection_cursor cursor;
    struct {
        uint64_t position;
        uint64_t event;
    } page[ES_PAGE_EVENTS];
    uint32_t page_count;
    uint32_t page_applied;
    uint64_t poll;        /* The number of the open poll; 0: none. */
    uint64_t polled_ns;   /* When the last poll was sent, */
    uint64_t answered_ns; /* and the last one that was answered. */
    uint64_t gap_end;     /* The reader waits for the gaps before this position, */
    uint64_t gap_seen_ns; /* which it first saw at this time. */
    uint32_t first_gap;   /* Earlier rows of PROJECTION_GAPS are closed. */
};

/* Send a poll, and set timer 0 for its retry. */
void projection_poll(struct projection *p);
/* Fill `page` with the events that the reader accepts. False if this answers no open poll. */
bool projection_take_page(struct projection *p, struct store_packet *page);

#endif
