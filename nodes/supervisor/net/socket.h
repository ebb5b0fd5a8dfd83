/* Sockets. No real one is opened.
 *
 *     sockets.c, messages.c, options.c    the system calls
 *     tcp*.c, udp.c, unix.c, netlink.c    a protocol each
 *     inet.c                              the ports and routes that TCP and UDP share
 *     network.c                           the node's sockets, and the packets between them
 *
 * A socket can outlive its file, and its machine: a closed connection still sends. */
#ifndef NODES_SUPERVISOR_NET_SOCKET_H
#define NODES_SUPERVISOR_NET_SOCKET_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <linux/netlink.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "nodes/supervisor/net/address.h"
#include "nodes/supervisor/packets.h"
#include "sim/net/stack.h"
#include "sim/world/check.h"

#define SOCKET_BUFFER_BYTES 212992 /* Linux's net.core.rmem_default, and its like. */
#define SOCKET_GROUPS_MAX 20       /* net.ipv4.igmp_max_memberships */
#define NETWORK_LISTS 251

struct name {
    union {
        struct sockaddr_storage storage;
        sa_family_t family;
        struct sockaddr_in in;
        struct sockaddr_in6 in6;
        struct sockaddr_un un;
        struct sockaddr_nl nl;
    };
    uint32_t size_bytes; /* 0: none. */
};

/* What accompanies the bytes of a message. */
struct envelope {
    struct name name; /* Of the other socket. */
    struct ucred sender;
    struct file **files; /* Referenced. */
    uint32_t file_count;
    struct in6_addr own_address;
    int interface;
    int hops; /* -1: as the socket's options say; also the next. */
    int traffic_class;
    uint64_t arrived_ns; /* On the wall clock; 0: nothing was received. */
    int flags;           /* MSG_*, for the receiver. */
};

struct message {
    struct message *next;
    struct envelope envelope;
    size_t begin; /* A stream has read so much of it. */
    size_t size_bytes;
    uint8_t data[];
};

struct queue {
    struct message *first;
    struct message *last;
    uint32_t count;
    size_t charged_bytes; /* With the kernel's overhead. */
};

enum option {
#define FLAG(level, name, ...) OPTION_##name,
#define NUMBER(level, name, ...) OPTION_##name,
#include "nodes/supervisor/net/options.def"
    OPTION_COUNT
};
#define OPTION(socket, name) ((socket)->options.numbers[OPTION_##name])
/* A level and a name as one number, for a switch. */
#define BOTH(level, name) ((uint64_t)(uint32_t)(level) << 32 | (uint32_t)(name))

enum direction { INPUT, OUTPUT };

struct options {
    int numbers[OPTION_COUNT];
    struct linger linger;
    uint64_t timeout_ns[2]; /* By direction; 0: none. */
    size_t buffer_bytes[2];
    bool buffer_is_fixed[2];
    int multicast_interface; /* Of IPv4. */
};

struct membership {
    struct in6_addr group;
    int interface;
};

struct socket {
    struct socket *next; /* In the network's list for its port. */
    struct socket **link;
    struct network *network;
    const struct protocol *protocol;
    struct file *file; /* NULL: not yet accepted, or closed. */
    struct {
        struct endpoint shown, real;
    } forwarded; /* Its last destination that was a published port. */
    int family;
    int type;
    int state;         /* TCP_*. Other protocols use CLOSE, LISTEN and ESTABLISHED. */
    int error;         /* For the next call. */
    bool ended[2];     /* By direction. */
    bool is_bound;     /* By bind(). */
    bool is_abandoned; /* Its process was killed, and Linux has yet to close it. */
    bool is_discarded;
    bool lacks_room; /* A writer may wait. */
    struct endpoint local;
    struct endpoint remote;
    struct in6_addr bound_address;
    struct ucred owner;
    struct options options;
    struct queue unread;
    /* A listener's connections, until they are accepted. */
    struct socket *listener;
    struct socket *next_waiting;
    uint32_t waiting;
    uint32_t backlog;
    struct socket *next_discarded;
    struct connection *tcp;
    /* UDP */
    struct queue errors;
    struct membership *groups;
    uint32_t group_count;
    /* Unix; netlink uses only the name. */
    struct name name;
    struct name peer_name;
    uint64_t name_inode; /* The number of its file; 0: the name is abstract. */
    struct socket *peer;
    struct ucred peer_owner;
};

typedef long socket_transfer_fn(struct thread *t, struct socket *s, struct transfer *transfer,
                                struct envelope *envelope);

/* `listen`, `shutdown` and `close` may be NULL, and `events` if there is always room to send. */
struct protocol {
    int number; /* SO_PROTOCOL */
    long (*bind)(struct thread *t, struct socket *s, const struct name *name);
    long (*connect)(struct thread *t, struct socket *s, const struct name *name);
    long (*listen)(struct thread *t, struct socket *s);
    long (*shutdown)(struct socket *s, int how);
    socket_transfer_fn *send;
    socket_transfer_fn *receive;
    uint32_t (*events)(const struct socket *s);
    void (*close)(struct socket *s); /* It must discard the socket, at once or later. */
};
extern const struct protocol tcp_protocol, udp_protocol, unix_protocol, netlink_protocol;

struct network {
    struct sim_stack stack;
    struct sim_env *env;
    struct machine *machine; /* NULL: its process is down. */
    /* By local port, the newest first. List 0 has the sockets without a port. */
    struct socket *lists[NETWORK_LISTS];
    struct socket *discarded;
    struct looped *looped; /* Packets to the node itself. */
    struct looped *last_looped;
    struct sim_node_set hidden; /* They share no network with this node. */
    uint32_t next_port;
    uint32_t passed_files; /* In envelopes. */
    uint32_t strays;       /* Packets to addresses outside the simulation. */
    bool has_news;         /* For a program. */
};

#define PACKET_BYTES_MAX 65535

struct packet {
    enum packet_kind kind;
    struct endpoint from;
    struct endpoint to;
    const uint8_t *data;
    size_t size_bytes;
    uint8_t hops;
    uint8_t traffic_class;
    /* TCP. Sequence numbers have 64 bits, so they never wrap. */
    bool is_probe;      /* It asks for an acknowledgement. */
    uint16_t mss_bytes; /* The sender's TCP_MAXSEG. */
    uint32_t window_bytes;
    uint64_t sequence;
    uint64_t acknowledged;
    uint64_t stamp_ns; /* When it was sent; an acknowledgement echoes this, */
    uint64_t echoed;   /* and the place of the packet that it answers. */
    uint32_t echoed_bytes;
};

/* ---- network.c ----------------------------------------------------------------------------- */

struct network *network_of(const struct machine *m);
/* The first socket of the list that has all with this port, among others. */
struct socket *network_list(const struct network *n, uint16_t port);
/* The socket after `s` in all lists, or with NULL the first. */
struct socket *network_next(const struct network *n, const struct socket *s);
void network_send(struct network *n, uint32_t node, enum sim_packet_class class,
                  const struct packet *packet);
/* Deliver the node's packets to itself, and free discarded sockets. Every call and event ends with
 * this, so that a protocol is never entered twice at a time. */
void network_flush(struct network *n);

struct socket *socket_new(struct network *n, const struct protocol *protocol, int family, int type);
void socket_set_port(struct socket *s, uint16_t port);
void socket_announce(const struct socket *s, bool input, bool output);
void socket_offer_room(struct socket *s); /* Announce it, if a writer has lacked it. */
void socket_close(struct socket *s);
void socket_discard(struct socket *s);

/* ---- sockets.c ----------------------------------------------------------------------------- */

struct socket *socket_of(const struct file *file); /* NULL: it is none. */
/* The socket of the call's first argument, or NULL with `*error`. */
struct socket *first_socket(const struct thread *t, long *error);
struct ucred socket_user(const struct thread *t);
long socket_take_error(struct socket *s);
/* Wait for data or room, as the flags and the socket's timeout allow. */
long socket_wait(struct thread *t, struct socket *s, enum direction direction, int flags);
uint32_t socket_events(const struct socket *s); /* Those that all protocols share. */
void socket_end(struct socket *s, int how);     /* SHUT_* */
void socket_serves(const struct thread *t, const struct socket *s); /* MACHINE_LISTENS */
struct socket *listener_spawn(struct socket *listener);
void listener_add(struct socket *listener, struct socket *s);
struct socket *listener_take(struct socket *listener);
long name_get(const struct thread *t, uint64_t address, uint32_t size_bytes, struct name *name);
/* Store as much as the size at `size_at` allows, and replace that by the full size. */
long name_put(const struct thread *t, const struct name *name, uint64_t address, uint64_t size_at);

/* ---- messages.c ---------------------------------------------------------------------------- */

long socket_read(struct thread *t, struct file *file, struct transfer *transfer);
long socket_write(struct thread *t, struct file *file, struct transfer *transfer);
/* The message takes the envelope's files. */
void queue_add(struct socket *s, struct queue *queue, struct envelope *envelope, const void *data,
               size_t size_bytes);
void queue_drop_first(struct network *n, struct queue *queue);
void queue_clear(struct network *n, struct queue *queue);
socket_transfer_fn datagram_receive;
/* Take a whole datagram into the machine's buffer; returns its size. */
long datagram_take(struct thread *t, const struct transfer *transfer, size_t most_bytes);

/* ---- envelope.c: control messages ------------------------------------------------------------ */

long envelope_get(struct thread *t, const struct socket *s, const struct msghdr *header,
                  struct envelope *envelope);
/* Also sets the header's flags and its size of control messages. */
void envelope_put(struct thread *t, const struct socket *s, const struct envelope *envelope,
                  struct msghdr *header, int flags);
void envelope_copy(struct network *n, struct envelope *to, const struct envelope *from);
void envelope_release(struct network *n, struct envelope *envelope);

/* ---- forward.c ----------------------------------------------------------------------------- */

void forward_destination(struct socket *s, struct endpoint *to);
struct endpoint forward_shown(const struct socket *s,
                              struct endpoint endpoint); /* To its program. */
/* No socket takes this datagram. If it looks up a name, tell notice_lack(). */
void forward_note_query(const struct network *n, const struct packet *p);

/* ---- inet.c -------------------------------------------------------------------------------- */

struct name inet_name(const struct socket *s, struct endpoint endpoint);
long inet_bind(struct thread *t, struct socket *s, const struct name *name);
/* Give the socket a free port, unless it has one. A connection to `to` may share it with others. */
bool inet_take_port(struct socket *s, const struct endpoint *to);
bool inet_conflicts(const struct socket *s, struct endpoint at);
long inet_destination(struct socket *s, const struct name *name, struct endpoint *to);
/* The node to which the socket sends for an address, or -errno. */
long inet_route(const struct thread *t, const struct socket *s, struct in6_addr to);
struct in6_addr inet_source(const struct socket *s, struct in6_addr to);
void inet_disconnect(struct socket *s);
bool inet_accepts(const struct socket *s, const struct packet *packet);
struct socket *inet_find(const struct network *n, const struct protocol *protocol,
                         const struct packet *packet);

/* ---- The others ---------------------------------------------------------------------------- */

void options_init(struct options *options);
void udp_input(struct network *n, const struct packet *packet);
long udp_set_membership(struct socket *s, struct membership membership, bool joins);
void unix_pair(struct socket *a, struct socket *b);

#endif
