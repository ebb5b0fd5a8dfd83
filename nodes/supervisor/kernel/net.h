/* Sockets, as the rest of the kernel sees them. */
#ifndef NODES_SUPERVISOR_KERNEL_NET_H
#define NODES_SUPERVISOR_KERNEL_NET_H

#include "nodes/supervisor/kernel/io.h"

extern const struct call socket_calls[], message_calls[], socket_option_calls[];
#define NET_FAMILIES socket_calls, message_calls, socket_option_calls

/* Connect the machine to the node's network stack, which outlives a kill. */
void network_attach(struct machine *m);
void network_detach(struct machine *m); /* After its processes have ended. */

void network_address_text(uint32_t node, char text[16]);
/* Append the text of /proc/net/NAME: tcp, tcp6, udp, udp6, unix, igmp, igmp6, if_inet6 or route. */
void network_table(const struct machine *m, const char *name, struct bytes *text);

/* For close(): CALL_WAITS while the file is a socket that SO_LINGER holds open, or else 0. */
long socket_linger(struct thread *t, struct file *file);

#endif
