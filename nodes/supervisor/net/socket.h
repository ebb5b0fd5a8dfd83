/* Sockets: TCP and UDP over IPv4, and Unix sockets. No real socket is opened.
 *
 * An endpoint is a node and a port. Unix sockets get ports beyond 65535, so all sockets use the
 * same messages. Those within a machine arrive at once; the others cross the simulated network. */
#ifndef NODES_SUPERVISOR_NET_SOCKET_H
#define NODES_SUPERVISOR_NET_SOCKET_H

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "nodes/supervisor/kernel.h"

#define SOCKET_WINDOW_BYTES (2 << 20) /* Sent and not yet read. */
#define SOCKET_DATAGRAM_BYTES_MAX 65507
#define SOCKET_OPTIONS_MAX 16

struct endpoint {
    uint32_t node;
    uint32_t port;    /* 0: none yet. */
    uint32_t address; /* IPv4, in the host's byte order; 0: any. */
};

enum socket_state {
    SOCKET_NEW,
    SOCKET_LISTENING,
    SOCKET_CONNECTING,
    SOCKET_CONNECTED,
    SOCKET_RESET
};

struct socket_option {
    int level;
    int name;
    uint32_t size_bytes; /* 0: the row is free. */
    uint8_t value[16];
};

/* Precedes each datagram in `unread`. */
struct datagram {
    struct endpoint from;
    uint32_t size_bytes;
};

struct socket {
    struct file file;
    struct socket *next; /* Of the machine's, the oldest first. */
    bool is_unix;
    bool is_stream;
    enum socket_state state;
    struct endpoint local;
    struct endpoint remote;
    struct sockaddr_un name; /* Of a bound Unix socket. */
    uint32_t name_bytes;
    uint64_t name_inode;     /* The number of its file; 0: the name is abstract. */
    struct socket *listener; /* Which has yet to accept it, and holds a reference. */
    uint32_t waiting;        /* Of a listener: so many. */
    bool connect_returned;   /* connect() has reported success. */
    int error;               /* For the next call. */
    bool read_ended;
    bool write_ended;
    struct bytes unread;
    /* Offsets in the two streams. */
    uint64_t sent;
    uint64_t read_by_peer;
    uint64_t received;
    uint64_t reported; /* To the peer, as read. */
    struct socket_option options[SOCKET_OPTIONS_MAX];
};

/* ---- sockets.c ----------------------------------------------------------------------------- */

/* The socket of the call's first argument, or NULL with `*error`. */
struct socket *first_socket(const struct thread *t, long *error);
struct socket *socket_new(struct machine *m, bool is_unix, bool is_stream);

/* ---- socket_options.c ------------------------------------------------------------------------ */

long on_getsockopt(struct thread *t);
long on_setsockopt(struct thread *t);
/* Apply SO_RCVTIMEO or SO_SNDTIMEO to the call, before it first waits. */
void socket_set_timeout(struct thread *t, const struct socket *socket, int name);
bool socket_aborts(const struct socket *socket); /* SO_LINGER of 0: closing sends a reset. */

/* ---- network.c ----------------------------------------------------------------------------- */

enum network_message {
    NETWORK_CONNECT,
    NETWORK_ACCEPT,
    NETWORK_DATA,
    NETWORK_WINDOW,
    NETWORK_CLOSE,
    NETWORK_RESET,
    NETWORK_DATAGRAM,
    NETWORK_UNREACHABLE,
};

/* The node that has an address; SIM_NOBODY if none does. */
uint32_t network_node(const struct machine *m, uint32_t address);
void network_send(struct machine *m, struct socket *socket, enum network_message message,
                  const void *data, size_t size_bytes);
void network_send_datagram(struct machine *m, const struct socket *socket, struct endpoint to,
                           const void *data, size_t size_bytes);
/* The program has read: tell the peer if that has made much room. */
void network_consumed(struct machine *m, struct socket *socket);

#endif
