/* The tables of /proc/net. */
#include "nodes/supervisor/net/tcp.h"

#include <net/route.h>
#include <stdarg.h>

#define ACCEPTS_FLAG 0x10000
#define HOST_SCOPE 0x10

__attribute__((format(printf, 2, 3))) static void print(struct bytes *text, const char *format, ...)
{
    char line[256];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    bytes_append(text, line, strlen(line));
}

static void print_endpoint(struct bytes *text, int family, struct endpoint endpoint)
{
    for (int i = family == AF_INET ? 3 : 0; i < 4; i++) {
        print(text, "%08X", endpoint.address.s6_addr32[i]);
    }
    print(text, ":%04X ", endpoint.port);
}

static void list_inet(const struct network *n, const struct protocol *protocol, int family,
                      struct bytes *text)
{
    int row = 0;
    print(text, "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid "
                " timeout inode\n");
    for (const struct socket *s = NULL; (s = network_next(n, s));) {
        if (s->protocol != protocol || s->family != family ||
            (s->tcp ? s->state == TCP_CLOSE : !s->local.port)) {
            continue;
        }
        print(text, "%4d: ", row++);
        print_endpoint(text, family, s->local);
        print_endpoint(text, family, s->remote);
        print(text, "%02X %08zX:%08zX 00:00000000 %08X %5u        0 %u 1 0000000000000000 0\n",
              (unsigned)s->state, s->tcp ? bytes_size(&s->tcp->outgoing) : 0,
              s->tcp ? bytes_size(&s->tcp->incoming) + s->waiting : s->unread.charged_bytes,
              s->tcp ? s->tcp->backoff : 0, s->owner.uid, s->file ? s->file->number : 0);
    }
}

static void list_unix(const struct network *n, struct bytes *text)
{
    print(text, "Num       RefCount Protocol Flags    Type St Inode Path\n");
    for (const struct socket *s = network_list(n, 0); s; s = s->next) {
        const char *path = s->name.un.sun_path;
        if (s->family == AF_UNIX && s->file) {
            print(text, "0000000000000000: 00000002 00000000 %08X %04X %s %5u%s%.107s\n",
                  s->state == TCP_LISTEN ? ACCEPTS_FLAG : 0U, (unsigned)s->type,
                  s->state == TCP_ESTABLISHED ? "03" : "01", s->file->number,
                  path[0]   ? " "
                  : path[1] ? " @"
                            : "",
                  path + !path[0]);
        }
    }
}

static void print_v6(struct bytes *text, struct in6_addr address)
{
    for (int i = 0; i < 4; i++) {
        print(text, "%08x", ntohl(address.s6_addr32[i]));
    }
}

static void print_group(struct bytes *text, int index, struct in6_addr group)
{
    if (address_is_v4(group)) {
        print(text, "\t\t\t\t%08X     1 0:00000000\t\t0\n", group.s6_addr32[3]);
    } else {
        print(text, "%-4d %-15s ", index, interface_of(0, index).name);
        print_v6(text, group);
        print(text, "     1 00000004 0\n");
    }
}

static void list_groups(const struct network *n, int index, bool v4, struct bytes *text)
{
    if (v4) {
        print(text, "%s%d\t%-10s:     1      V3\n",
              index == LOOPBACK ? "Idx\tDevice    : Count Querier\tGroup    Users Timer\tReporter\n"
                                : "",
              index, interface_of(0, index).name);
    }
    for (const struct socket *s = NULL; (s = network_next(n, s));) {
        for (uint32_t i = 0; i < s->group_count; i++) {
            if (s->groups[i].interface == index && address_is_v4(s->groups[i].group) == v4) {
                print_group(text, index, s->groups[i].group);
            }
        }
    }
    print_group(text, index, address_all_nodes(v4));
}

static void list_addresses(uint32_t node, struct bytes *text)
{
    for (int index = LOOPBACK; index <= ETHERNET; index++) {
        const struct interface interface = interface_of(node, index);
        print_v6(text, interface.addresses[false]);
        print(text, " %02d %02x %02x 80 %8s\n", index, interface.prefix_bits[false],
              index == LOOPBACK ? HOST_SCOPE : 0U, interface.name);
    }
}

static void print_route(struct bytes *text, uint32_t to, uint32_t mask, uint32_t gateway)
{
    print(text, "eth0\t%08X\t%08X\t%04X\t0\t0\t0\t%08X\t0\t0\t0\n", htonl(to), htonl(gateway),
          RTF_UP | (gateway ? RTF_GATEWAY : 0U), htonl(mask));
}

void network_table(const struct machine *m, const char *name, struct bytes *text)
{
    if (strcmp(name, "unix") == 0) {
        list_unix(network_of(m), text);
    } else if (strcmp(name, "if_inet6") == 0) {
        list_addresses(sim_self(m->env), text);
    } else if (strstr(name, "igmp")) {
        list_groups(network_of(m), LOOPBACK, !strchr(name, '6'), text);
        list_groups(network_of(m), ETHERNET, !strchr(name, '6'), text);
    } else if (strcmp(name, "route") == 0) {
        print(text, "Iface\tDestination\tGateway "
                    "\tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n");
        print_route(text, INADDR_ANY, 0, ADDRESS_GATEWAY);
        print_route(text, ADDRESS_NETWORK, ADDRESS_MASK, 0);
    } else {
        list_inet(network_of(m), name[0] == 't' ? &tcp_protocol : &udp_protocol,
                  strchr(name, '6') ? AF_INET6 : AF_INET, text);
    }
}
