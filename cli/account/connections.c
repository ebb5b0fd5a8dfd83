#include "cli/account/connections.h"

#include <stdlib.h>

#include "nodes/supervisor/kernel/notice.h"
#include "nodes/supervisor/packets.h"
#include "nodes/supervisor/secrets.h"
#include "sim/base/sort.h"
#include "sim/base/text.h"

#define TURN_GAP_NS SIM_MS /* Data after a longer silence is a new request or reply. */

static struct connection *find(struct connections *all, const struct sim_sent *p, enum side *side)
{
    const uint32_t ports = sim_get32(p->data + PACKET_PORTS_AT);
    struct connection *spare = all->list;
    for (struct connection *c = all->list; c < all->list + CONNECTIONS_MAX && spare->used; c++) {
        *side = c->ends[SIDE_CLIENT].node == p->from ? SIDE_CLIENT : SIDE_SERVER;
        const struct connection_end *from = &c->ends[*side];
        const struct connection_end *to = &c->ends[!*side];
        if (from->node == p->from && to->node == p->to &&
            (from->port | (uint32_t)to->port << 16) == ports) {
            if (p->message != PACKET_CONNECT) {
                return c;
            }
            spare = c;
            break;
        }
        spare = c->used < spare->used ? c : spare;
    }
    *side = SIDE_CLIENT;
    *spare =
        (struct connection){.ends = {{p->from, (uint16_t)ports}, {p->to, (uint16_t)(ports >> 16)}}};
    return spare;
}

static enum connection_news take_data(struct connection *c, enum side side,
                                      const struct sim_sent *p)
{
    struct connection_end *end = &c->ends[side];
    const size_t header_bytes = p->message == PACKET_DATA ? TCP_HEADER_BYTES : UDP_HEADER_BYTES;
    const size_t size_bytes = p->size_bytes - header_bytes;
    if (p->message == PACKET_DATA) {
        const uint64_t next = sim_get64(p->data + PACKET_SEQUENCE_AT) + size_bytes;
        if (next <= end->sequence) {
            return CONNECTION_SAME;
        }
        end->sequence = next;
    }
    const bool is_new =
        !end->turn_bytes || side != c->speaker || p->time_ns > c->spoke_ns + TURN_GAP_NS;
    const size_t offset = is_new ? 0 : end->turn_bytes;
    end->turn_bytes = sim_min(offset + size_bytes, TURN_BYTES);
    memcpy(end->turn + offset, p->data + header_bytes, end->turn_bytes - offset);
    c->speaker = side;
    c->spoke_ns = p->time_ns;
    return is_new ? CONNECTION_NEW_TURN : CONNECTION_MORE;
}

enum connection_news connections_take(struct connections *all, const struct sim_sent *packet,
                                      struct connection **found)
{
    if (packet->protocol != &machine_protocol) {
        return CONNECTION_SAME;
    }
    enum side side;
    struct connection *c = *found = find(all, packet, &side);
    c->used = ++all->packets;
    if (packet->message == PACKET_DATA || packet->message == PACKET_DATAGRAM) {
        return take_data(c, side, packet);
    }
    if (c->is_closed || (packet->message != PACKET_CLOSE && packet->message != PACKET_RESET)) {
        return CONNECTION_SAME;
    }
    c->is_closed = true;
    return CONNECTION_CLOSED;
}

/* These headers hold secrets in an encoding that secrets_mask() does not recognise. */
static bool follows_secret_header(const char *text)
{
    static const char *const headers[] = {"authorization:", "cookie:"};
    bool found = false;
    for (size_t i = 0; i < sizeof headers / sizeof *headers; i++) {
        const size_t length = sim_min(strlen(headers[i]), strlen(text));
        found |= strcasecmp(text + strlen(text) - length, headers[i]) == 0;
    }
    return found;
}

void connection_quote(const struct connection_end *end, char *text, size_t size_bytes)
{
    size_t count = end->turn_bytes;
    char *masked = secrets_mask(end->turn, &count);
    char last = ' ';
    size_t i = 0;
    for (; i < count && strlen(text) + sizeof "..." < size_bytes; i++) {
        const bool prints = masked[i] > ' ' && masked[i] <= '~';
        const char shown = (char)(prints                                    ? masked[i]
                                  : masked[i] && strchr(" \r\n", masked[i]) ? ' '
                                                                            : '.');
        if (prints || shown != last) {
            sim_append(text, size_bytes, "%c", shown);
        }
        last = shown;
        if (follows_secret_header(text)) {
            i += strcspn(masked + i + 1, "\r\n");
            sim_append(text, size_bytes, " ...");
        }
    }
    sim_append(text, size_bytes, "%s", i < count ? "..." : "");
    free(masked);
}
