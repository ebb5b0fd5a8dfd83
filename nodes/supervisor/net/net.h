/* Sockets, as the rest of the kernel sees them. */
#ifndef NODES_SUPERVISOR_NET_NET_H
#define NODES_SUPERVISOR_NET_NET_H

#include "nodes/supervisor/io/io.h"

extern const struct call socket_calls[];
#define NET_FAMILIES socket_calls

/* network.c */
uint32_t network_address(uint32_t node); /* In the host's byte order. */
void network_address_text(uint32_t node, char text[16]);
void network_receive(struct machine *m, uint32_t from, uint32_t message, const uint8_t *data,
                     size_t size_bytes);
void network_closed(struct machine *m, uint32_t node);

#endif
