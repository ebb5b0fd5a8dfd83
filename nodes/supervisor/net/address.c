#include "nodes/supervisor/net/address.h"

#include <net/if_arp.h>
#include <sys/ioctl.h>

#define PRIVATE_PREFIX UINT32_C(0xfd000000) /* RFC 4193. */

static uint32_t last_word(struct in6_addr a)
{
    return ntohl(a.s6_addr32[3]);
}

struct in6_addr address_v4(uint32_t number)
{
    return (struct in6_addr){.s6_addr32 = {0, 0, htonl(UINT16_MAX), htonl(number)}};
}

struct in6_addr address_of(uint32_t node, bool v4)
{
    const struct in6_addr v6 = {.s6_addr32 = {htonl(PRIVATE_PREFIX), 0, 0, htonl(node + 1)}};
    return v4 ? address_v4(ADDRESS_NETWORK + node + 1) : v6;
}

void network_address_text(uint32_t node, char text[16])
{
    (void)snprintf(text, 16, "10.0.%u.%u", (node + 1) >> 8 & 0xff, (node + 1) & 0xff);
}

struct in6_addr address_loopback(bool v4)
{
    return v4 ? address_v4(INADDR_LOOPBACK) : in6addr_loopback;
}

struct in6_addr address_all_nodes(bool v4)
{
    return v4 ? address_v4(INADDR_ALLHOSTS_GROUP)
              : (struct in6_addr){.s6_addr = {0xff, 2, [15] = 1}};
}

bool address_is_any(struct in6_addr a)
{
    return address_is_v4(a) ? last_word(a) == INADDR_ANY : address_equal(a, in6addr_any);
}

bool address_is_loopback(struct in6_addr a)
{
    return address_is_v4(a) ? last_word(a) >> 24 == IN_LOOPBACKNET
                            : address_equal(a, in6addr_loopback);
}

bool address_is_multicast(struct in6_addr a)
{
    return address_is_v4(a) ? IN_MULTICAST(last_word(a)) : IN6_IS_ADDR_MULTICAST(&a);
}

bool address_is_broadcast(struct in6_addr a)
{
    return address_is_v4(a) &&
           (last_word(a) == INADDR_BROADCAST || last_word(a) == ADDRESS_BROADCAST ||
            last_word(a) == (INADDR_LOOPBACK | ~ADDRESS_MASK));
}

bool address_is_group(struct in6_addr a)
{
    return address_is_multicast(a) || address_is_broadcast(a);
}

uint32_t address_node(const struct sim_env *env, struct in6_addr a)
{
    if (address_is_any(a) || address_is_loopback(a)) {
        return sim_self(env);
    }
    const uint32_t node = (last_word(a) & ~ADDRESS_MASK) - 1;
    return node < sim_server_count(env) && address_equal(a, address_of(node, address_is_v4(a)))
               ? node
               : SIM_NOBODY;
}

/* ---- Interfaces ---------------------------------------------------------------------------- */

struct interface interface_of(uint32_t node, int index)
{
    if (index == LOOPBACK) {
        return (struct interface){.name = "lo",
                                  .flags = IFF_UP | IFF_RUNNING | IFF_LOOPBACK,
                                  .mtu_bytes = 65536,
                                  .queue_packets = 1000,
                                  .type = ARPHRD_LOOPBACK,
                                  .addresses = {address_loopback(false), address_loopback(true)},
                                  .prefix_bits = {128, 8}};
    }
    return (struct interface){
        .name = "eth0",
        .flags = IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST,
        .mtu_bytes = ETHERMTU,
        .queue_packets = 1000,
        .type = ARPHRD_ETHER,
        .hardware = {2, 0, 10, 0, (uint8_t)((node + 1) >> 8), (uint8_t)(node + 1)},
        .addresses = {address_of(node, false), address_of(node, true)},
        .prefix_bits = {64, 8}};
}

int interface_named(const char *name)
{
    int index = ETHERNET;
    while (index > 0 && strncmp(name, interface_of(0, index).name, IFNAMSIZ) != 0) {
        index--;
    }
    return index;
}

static void set_address(struct ifreq *answer, uint32_t number)
{
    const struct sockaddr_in in = {.sin_family = AF_INET, .sin_addr = {htonl(number)}};
    memcpy(&answer->ifr_addr, &in, sizeof in);
}

/* False for an unknown request. */
static bool describe(const struct thread *t, int index, uint32_t request, struct ifreq *answer)
{
    const struct interface interface = interface_of(sim_self(t->machine->env), index);
    memset(answer, 0, sizeof *answer);
    (void)snprintf(answer->ifr_name, sizeof answer->ifr_name, "%s", interface.name);
    switch (request) {
    case SIOCGIFNAME:
    case SIOCGIFINDEX:
        answer->ifr_ifindex = index;
        return true;
    case SIOCGIFFLAGS:
        answer->ifr_flags = (short)interface.flags;
        return true;
    case SIOCGIFMTU:
        answer->ifr_mtu = (int)interface.mtu_bytes;
        return true;
    case SIOCGIFTXQLEN:
        answer->ifr_qlen = (int)interface.queue_packets;
        return true;
    case SIOCGIFHWADDR:
        answer->ifr_hwaddr.sa_family = interface.type;
        memcpy(answer->ifr_hwaddr.sa_data, interface.hardware, ETH_ALEN);
        return true;
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
        set_address(answer, last_word(interface.addresses[true]));
        return true;
    case SIOCGIFNETMASK:
        set_address(answer, ADDRESS_MASK);
        return true;
    case SIOCGIFBRDADDR:
        set_address(answer, index == ETHERNET ? ADDRESS_BROADCAST : 0);
        return true;
    default:
        return request == SIOCGIFMETRIC || request == SIOCGIFMAP;
    }
}

static long list_interfaces(const struct thread *t, uint64_t argument)
{
    struct ifreq both[2];
    struct ifconf list;
    if (!get(t, argument, &list, sizeof list)) {
        return -EFAULT;
    }
    (void)describe(t, LOOPBACK, SIOCGIFADDR, &both[0]);
    (void)describe(t, ETHERNET, SIOCGIFADDR, &both[1]);
    const size_t count = list.ifc_buf ? sim_min((uint32_t)list.ifc_len / sizeof *both, 2) : 2;
    list.ifc_len = (int)(count * sizeof *both);
    return put(t, (uint64_t)list.ifc_buf, both, count * sizeof *both)
               ? -EFAULT
               : put(t, argument, &list, sizeof list);
}

long interface_ioctl(struct thread *t, uint32_t request, uint64_t argument)
{
    struct ifreq asked;
    if (!describe(t, LOOPBACK, request, &asked)) {
        return request == SIOCGIFCONF ? list_interfaces(t, argument) : CALL_UNKNOWN;
    }
    if (!get(t, argument, &asked, sizeof asked)) {
        return -EFAULT;
    }
    const int index = request == SIOCGIFNAME ? asked.ifr_ifindex : interface_named(asked.ifr_name);
    if (index != LOOPBACK && index != ETHERNET) {
        return -ENODEV;
    }
    (void)describe(t, index, request, &asked);
    return put(t, argument, &asked, sizeof asked);
}
