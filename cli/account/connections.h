/* Follows the connections of real programs through the packets that a sink gets. It knows no
 * protocol: what the side that began a connection sends is a request, and the rest are replies. */
#ifndef CLI_ACCOUNT_CONNECTIONS_H
#define CLI_ACCOUNT_CONNECTIONS_H

#include "sim/world/world.h"

#define CONNECTIONS_MAX 256 /* A further one replaces the least recently used. */
#define TURN_BYTES 4096

enum side { SIDE_CLIENT, SIDE_SERVER };

struct connection {
    struct connection_end {
        uint32_t node;
        uint16_t port;
        uint64_t sequence;        /* Of its next new byte. */
        uint8_t turn[TURN_BYTES]; /* The start of its latest request or reply. */
        size_t turn_bytes;
    } ends[2];
    enum side speaker; /* Of the latest data, */
    uint64_t spoke_ns; /* and its time. */
    uint64_t used;     /* The number of its latest packet among all; 0: the entry is free. */
    bool is_closed;
    bool is_marked; /* For the caller. */
};

struct connections { /* All zero is empty. */
    struct connection list[CONNECTIONS_MAX];
    uint64_t packets;
};

enum connection_news {
    CONNECTION_SAME,
    CONNECTION_NEW_TURN, /* A request or reply begins, */
    CONNECTION_MORE,     /* or goes on. */
    CONNECTION_CLOSED,
};

/* Sets `found`, unless the result is CONNECTION_SAME. */
enum connection_news connections_take(struct connections *all, const struct sim_sent *packet,
                                      struct connection **found);

/* Append the start of an end's latest turn, as one line without secrets. */
void connection_quote(const struct connection_end *end, char *text, size_t size_bytes);

#endif
