/* A machine's interfaces and addresses. Node i has 10.0.0.1 + i and fd00::1 + i on eth0.
 * An IPv4 address is kept in its mapped form, ::ffff:10.0.0.1. */
#ifndef NODES_SUPERVISOR_NET_ADDRESS_H
#define NODES_SUPERVISOR_NET_ADDRESS_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/in.h>

#include "nodes/supervisor/kernel/kernel.h"

#define ADDRESS_NETWORK UINT32_C(0x0a000000)
#define ADDRESS_MASK UINT32_C(0xff000000)
#define ADDRESS_BROADCAST (ADDRESS_NETWORK | ~ADDRESS_MASK)
#define ADDRESS_GATEWAY (ADDRESS_BROADCAST - 1) /* It forwards nothing. */

struct endpoint {
    struct in6_addr address;
    uint16_t port; /* 0: none yet. */
};

enum { LOOPBACK = 1, ETHERNET = 2 }; /* The indexes of the interfaces. */

struct interface {
    const char *name;
    uint32_t flags; /* IFF_* */
    uint32_t mtu_bytes;
    uint32_t queue_packets;
    uint16_t type; /* ARPHRD_* */
    uint8_t hardware[ETH_ALEN];
    struct in6_addr addresses[2]; /* IPv6, then IPv4. */
    uint8_t prefix_bits[2];
};
struct interface interface_of(uint32_t node, int index);
int interface_named(const char *name); /* 0: none. */
long interface_ioctl(struct thread *t, uint32_t request, uint64_t argument);

static inline bool address_is_v4(struct in6_addr a)
{
    return IN6_IS_ADDR_V4MAPPED(&a);
}

static inline bool address_equal(struct in6_addr a, struct in6_addr b)
{
    return memcmp(&a, &b, sizeof a) == 0;
}

static inline bool endpoint_equal(struct endpoint a, struct endpoint b)
{
    return a.port == b.port && address_equal(a.address, b.address);
}

struct in6_addr address_v4(uint32_t number); /* In the host's byte order. */
struct in6_addr address_of(uint32_t node, bool v4);
struct in6_addr address_loopback(bool v4);
struct in6_addr address_all_nodes(bool v4); /* The group that every interface has joined. */
bool address_is_any(struct in6_addr a);
bool address_is_loopback(struct in6_addr a);
bool address_is_multicast(struct in6_addr a);
bool address_is_broadcast(struct in6_addr a);
bool address_is_group(struct in6_addr a); /* Either of the two. */
/* The node that has an address; SIM_NOBODY if none does. */
uint32_t address_node(const struct sim_env *env, struct in6_addr a);

#endif
