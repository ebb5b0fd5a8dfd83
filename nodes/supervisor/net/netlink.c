/* NETLINK_ROUTE: programs can list the interfaces, addresses and routes, which never change. */
#include "nodes/supervisor/net/socket.h"

#include <linux/if.h>
#include <linux/rtnetlink.h>

struct reply {
    struct socket *socket;
    uint32_t node;
    const struct nlmsghdr *request;
    struct bytes bytes;
    size_t begin; /* Of its last message. */
};

/* ---- Writing ------------------------------------------------------------------------------- */

static bool is_dump(const struct reply *r)
{
    return r->request->nlmsg_flags & NLM_F_DUMP;
}

static void append(struct reply *r, const void *data, size_t size_bytes)
{
    bytes_append(&r->bytes, data, size_bytes);
    bytes_append(&r->bytes, &(uint32_t){0}, NLMSG_ALIGN(size_bytes) - size_bytes);
    sim_put32(r->bytes.data + r->begin, (uint32_t)(r->bytes.end - r->begin));
}

static void begin(struct reply *r, uint16_t type, const void *body, size_t size_bytes)
{
    const struct nlmsghdr header = {.nlmsg_type = type,
                                    .nlmsg_flags = type == NLMSG_ERROR ? NLM_F_CAPPED
                                                   : is_dump(r)        ? NLM_F_MULTI
                                                                       : 0,
                                    .nlmsg_seq = r->request->nlmsg_seq,
                                    .nlmsg_pid = r->socket->name.nl.nl_pid};
    r->begin = r->bytes.end;
    append(r, &header, sizeof header);
    append(r, body, size_bytes);
}

static void add(struct reply *r, uint16_t type, const void *data, size_t size_bytes)
{
    append(r, &(struct rtattr){(uint16_t)RTA_LENGTH(size_bytes), type}, sizeof(struct rtattr));
    append(r, data, size_bytes);
}

static void add_number(struct reply *r, uint16_t type, uint32_t number)
{
    add(r, type, &number, sizeof number);
}

static void add_address(struct reply *r, uint16_t type, struct in6_addr address)
{
    if (address_is_v4(address)) {
        add_number(r, type, address.s6_addr32[3]);
    } else {
        add(r, type, &address, sizeof address);
    }
}

static void deliver(struct reply *r)
{
    struct socket *s = r->socket;
    if (s->unread.charged_bytes > sim_max(s->options.buffer_bytes[INPUT], SOCKET_BUFFER_BYTES)) {
        s->error = ENOBUFS;
    } else if (r->bytes.end) {
        queue_add(s, &s->unread, &(struct envelope){.name = s->peer_name}, r->bytes.data,
                  r->bytes.end);
    }
    r->bytes.end = 0;
}

/* ---- Reading ------------------------------------------------------------------------------- */

/* Copy what the request has of these bytes of its body. */
static void read_body(const struct reply *r, size_t at, void *data, size_t size_bytes)
{
    const size_t body_bytes = r->request->nlmsg_len - sizeof *r->request;
    if (at < body_bytes) {
        memcpy(data, (const uint8_t *)(r->request + 1) + at, sim_min(size_bytes, body_bytes - at));
    }
}

static void read_attribute(const struct reply *r, size_t at, uint16_t type, void *data,
                           size_t size_bytes)
{
    for (;;) {
        struct rtattr attribute = {0};
        read_body(r, at, &attribute, sizeof attribute);
        if (attribute.rta_len < sizeof attribute) {
            return;
        }
        if (attribute.rta_type == type) {
            read_body(r, at + sizeof attribute, data,
                      sim_min(size_bytes, attribute.rta_len - sizeof attribute));
        }
        at += RTA_ALIGN(attribute.rta_len);
    }
}

static bool wants(const struct reply *r, bool v4)
{
    uint8_t family = AF_UNSPEC;
    read_body(r, 0, &family, sizeof family);
    return family != (v4 ? AF_INET6 : AF_INET);
}

/* ---- Answers ------------------------------------------------------------------------------- */

static void describe_link(struct reply *r, int index)
{
    const struct interface i = interface_of(r->node, index);
    const struct ifinfomsg body = {
        .ifi_type = i.type, .ifi_index = index, .ifi_flags = i.flags | IFF_LOWER_UP};
    uint8_t broadcast[ETH_ALEN];
    memset(broadcast, index == ETHERNET ? UINT8_MAX : 0, sizeof broadcast);
    begin(r, RTM_NEWLINK, &body, sizeof body);
    add(r, IFLA_IFNAME, i.name, strlen(i.name) + 1);
    add_number(r, IFLA_TXQLEN, i.queue_packets);
    add(r, IFLA_OPERSTATE, &(uint8_t){index == ETHERNET ? IF_OPER_UP : IF_OPER_UNKNOWN}, 1);
    add_number(r, IFLA_MTU, i.mtu_bytes);
    add(r, IFLA_ADDRESS, i.hardware, sizeof i.hardware);
    add(r, IFLA_BROADCAST, broadcast, sizeof broadcast);
    add(r, IFLA_STATS, &(struct rtnl_link_stats){0}, sizeof(struct rtnl_link_stats));
}

static int list_links(struct reply *r)
{
    struct ifinfomsg asked = {0};
    char name[IFNAMSIZ] = "";
    read_body(r, 0, &asked, sizeof asked);
    read_attribute(r, sizeof asked, IFLA_IFNAME, name, sizeof name);
    for (int index = LOOPBACK; index <= ETHERNET; index++) {
        if (is_dump(r) || index == (asked.ifi_index ? asked.ifi_index : interface_named(name))) {
            describe_link(r, index);
        }
    }
    return r->bytes.end ? 0 : -ENODEV;
}

static void list_addresses(struct reply *r, bool v4)
{
    for (int index = LOOPBACK; index <= ETHERNET && wants(r, v4); index++) {
        const struct interface i = interface_of(r->node, index);
        const struct ifaddrmsg body = {v4 ? AF_INET : AF_INET6, i.prefix_bits[v4], IFA_F_PERMANENT,
                                       index == LOOPBACK ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                       (uint32_t)index};
        begin(r, RTM_NEWADDR, &body, sizeof body);
        add_address(r, IFA_ADDRESS, i.addresses[v4]);
        if (v4) {
            add_address(r, IFA_LOCAL, i.addresses[v4]);
            if (index == ETHERNET) {
                add_address(r, IFA_BROADCAST, address_v4(ADDRESS_BROADCAST));
            }
            add(r, IFA_LABEL, i.name, strlen(i.name) + 1);
        }
    }
}

static void describe_route(struct reply *r, struct in6_addr to, uint8_t prefix_bits)
{
    const bool v4 = address_is_v4(to);
    const int index = address_is_loopback(to) ? LOOPBACK : ETHERNET;
    const bool is_far =
        v4 && index == ETHERNET && (ntohl(to.s6_addr32[3]) & ADDRESS_MASK) != ADDRESS_NETWORK;
    const struct rtmsg body = {.rtm_family = v4 ? AF_INET : AF_INET6,
                               .rtm_dst_len = prefix_bits,
                               .rtm_table = RT_TABLE_MAIN,
                               .rtm_protocol = is_far ? RTPROT_BOOT : RTPROT_KERNEL,
                               .rtm_scope = is_far || !v4 ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK,
                               .rtm_type = index == LOOPBACK ? RTN_LOCAL : RTN_UNICAST};
    begin(r, RTM_NEWROUTE, &body, sizeof body);
    add_number(r, RTA_TABLE, RT_TABLE_MAIN);
    if (prefix_bits) {
        add_address(r, RTA_DST, to);
        add_address(r, RTA_PREFSRC, interface_of(r->node, index).addresses[v4]);
    }
    if (is_far) {
        add_address(r, RTA_GATEWAY, address_v4(ADDRESS_GATEWAY));
    }
    add_number(r, RTA_OIF, (uint32_t)index);
}

static int find_route(struct reply *r)
{
    const bool v4 = wants(r, true);
    struct in6_addr to = in6addr_any;
    read_attribute(r, sizeof(struct rtmsg), RTA_DST, &to, sizeof to);
    if (!v4 && address_node(r->socket->network->env, to) == SIM_NOBODY) {
        return -ENETUNREACH;
    }
    describe_route(r, v4 ? address_v4(ntohl(to.s6_addr32[0])) : to, v4 ? 32 : 128);
    return 0;
}

static int list_routes(struct reply *r)
{
    struct interface i = interface_of(r->node, ETHERNET);
    if (wants(r, true)) {
        describe_route(r, address_v4(INADDR_ANY), 0);
        describe_route(r, address_v4(ADDRESS_NETWORK), i.prefix_bits[true]);
    }
    if (wants(r, false)) {
        i.addresses[false].s6_addr32[3] = 0;
        describe_route(r, i.addresses[false], i.prefix_bits[false]);
    }
    return 0;
}

static void answer(const struct thread *t, struct reply *r)
{
    const uint16_t type = r->request->nlmsg_type;
    struct nlmsgerr result = {.msg = *r->request};
    if (type == RTM_GETLINK) {
        result.error = list_links(r);
    } else if (type == RTM_GETROUTE) {
        result.error = is_dump(r) ? list_routes(r) : find_route(r);
    } else if (type == RTM_GETADDR && is_dump(r)) {
        list_addresses(r, true);
        list_addresses(r, false);
    } else if (type >= NLMSG_MIN_TYPE) {
        call_uses(t, "netlink request %d", type);
        result.error = -EOPNOTSUPP;
    }
    deliver(r);
    if (is_dump(r) && !result.error) {
        begin(r, NLMSG_DONE, &result.error, sizeof result.error);
    } else if (result.error || r->request->nlmsg_flags & NLM_F_ACK) {
        begin(r, NLMSG_ERROR, &result, sizeof result);
    }
    deliver(r);
}

/* ---- Calls --------------------------------------------------------------------------------- */

static bool is_taken(const struct socket *s, uint32_t id)
{
    const struct socket *o = network_list(s->network, 0);
    while (o && (o == s || o->family != AF_NETLINK || o->name.nl.nl_pid != id)) {
        o = o->next;
    }
    return o != NULL;
}

static void take_id(const struct thread *t, struct socket *s)
{
    const uint32_t id = (uint32_t)t->process->id;
    if (!s->name.nl.nl_pid) {
        s->name.nl.nl_pid = is_taken(s, id) ? ~s->file->number : id;
    }
}

static long bind_netlink(struct thread *t, struct socket *s, const struct name *name)
{
    if (name->family != AF_NETLINK || name->size_bytes < sizeof name->nl) {
        return -EINVAL;
    }
    if (name->nl.nl_pid && is_taken(s, name->nl.nl_pid)) {
        return -EADDRINUSE;
    }
    s->name.nl = name->nl;
    take_id(t, s);
    return 0;
}

static long connect_netlink(struct thread *t, struct socket *s, const struct name *name)
{
    take_id(t, s);
    return name->nl.nl_pid ? -EPERM : 0;
}

static long send_netlink(struct thread *t, struct socket *s, struct transfer *transfer,
                         struct envelope *envelope)
{
    const long error = connect_netlink(t, s, &envelope->name);
    const long count = error ? error : datagram_take(t, transfer, s->options.buffer_bytes[OUTPUT]);
    struct reply r = {.socket = s, .node = sim_self(t->machine->env)};
    for (long at = 0; at + NLMSG_HDRLEN <= count; at += NLMSG_ALIGN(r.request->nlmsg_len)) {
        r.request = (const void *)(t->machine->buffer + at);
        if (r.request->nlmsg_len < sizeof *r.request || r.request->nlmsg_len > count - at) {
            break;
        }
        if (r.request->nlmsg_flags & NLM_F_REQUEST) {
            answer(t, &r);
        }
    }
    free(r.bytes.data);
    return count;
}

const struct protocol netlink_protocol = {.bind = bind_netlink,
                                          .connect = connect_netlink,
                                          .send = send_netlink,
                                          .receive = datagram_receive};
