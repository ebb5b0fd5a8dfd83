/* What Docker adds to a network: ports of other nodes at localhost, and isolated networks. */
#include "nodes/supervisor/machine.h"
#include "nodes/supervisor/net/tcp.h"

#define DNS_PORT 53
#define DNS_HEADER_BYTES 12
#define DNS_NAME_BYTES 256

void machine_forward(struct machine *machine, struct machine_forward forward)
{
    bytes_append(&machine->forwards, &forward, sizeof forward);
}

void machine_hide_node(struct machine *machine, uint32_t node)
{
    sim_node_set_add(&network_of(machine)->hidden, node);
}

/* Like Docker's proxy, it reaches the node over IPv4. A socket of this machine comes first. */
void forward_destination(struct socket *s, struct endpoint *to)
{
    const struct bytes *table = &s->network->machine->forwards;
    for (size_t at = 0; address_is_loopback(to->address) && at < table->end;
         at += sizeof(struct machine_forward)) {
        struct machine_forward forward;
        memcpy(&forward, table->data + at, sizeof forward);
        if (forward.port != to->port || forward.is_udp != !s->tcp ||
            inet_find(s->network, s->protocol, &(struct packet){.to = *to})) {
            continue;
        }
        s->forwarded.shown = *to;
        s->forwarded.real = *to = (struct endpoint){address_of(forward.node, true), forward.target};
        OPTION(s, IPV6_V6ONLY) = false;
        if (address_is_loopback(s->bound_address)) {
            s->local.address = s->bound_address =
                s->family == AF_INET ? address_v4(INADDR_ANY) : in6addr_any;
        }
    }
}

struct endpoint forward_shown(const struct socket *s, struct endpoint endpoint)
{
    if (!s->forwarded.real.port) {
        return endpoint;
    }
    if (endpoint_equal(s->remote, s->forwarded.real) && endpoint_equal(endpoint, s->local)) {
        endpoint.address = address_loopback(address_is_v4(s->forwarded.shown.address));
    }
    return endpoint_equal(endpoint, s->forwarded.real) ? s->forwarded.shown : endpoint;
}

/* Only a query for an address counts (RFC 1035, 4.1). Programs also ask for the IPv6 address of a
 * name that they know, so that does not. */
void forward_note_query(const struct network *n, const struct packet *p)
{
    char name[DNS_NAME_BYTES];
    size_t length = 0;
    size_t label = DNS_HEADER_BYTES;
    size_t at = label;
    if (p->to.port != DNS_PORT || !address_is_loopback(p->to.address) || !n->machine) {
        return;
    }
    for (; at < p->size_bytes && p->data[at] && length + 1 < sizeof name; at++) {
        const uint8_t byte = p->data[at];
        name[length++] = (char)(at == label ? '.' : byte > ' ' && byte <= '~' ? byte : '?');
        label += at == label ? byte + 1U : 0;
    }
    name[length] = '\0';
    if (length > 0 && at + 2 < p->size_bytes && p->data[at + 2] == 1) {
        notice_lack(n->machine, name + 1);
    }
}
