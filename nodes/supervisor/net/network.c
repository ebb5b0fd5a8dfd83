/* The messages between sockets. All connections between two nodes share one simulated stream, which
 * delivers in order until it breaks. A break or a gap resets the connections. */
#include "nodes/supervisor/net/socket.h"

#define FIRST_ADDRESS UINT32_C(0x0a000001) /* 10.0.0.1 */
#define HEADER_BYTES 24
#define REPORT_BYTES (SOCKET_WINDOW_BYTES / 8)
#define DATAGRAMS_BYTES_MAX 212992 /* Linux's net.core.rmem_default. */

const struct sim_protocol machine_protocol = {
    .name = "sockets",
    .messages = (const char *const[]){"tcp_connect", "tcp_accept", "tcp_data", "tcp_window",
                                      "tcp_close", "tcp_reset", "udp", "udp_unreachable", NULL}};

struct packet {
    enum network_message message;
    struct endpoint from;
    struct endpoint to;
    uint64_t offset; /* Of its data; of a window, what was read. */
    const uint8_t *data;
    size_t size_bytes;
};

uint32_t network_address(uint32_t node)
{
    return FIRST_ADDRESS + node;
}

void network_address_text(uint32_t node, char text[16])
{
    const uint32_t number = network_address(node);
    (void)snprintf(text, 16, "10.0.%u.%u", number >> 8 & 0xff, number & 0xff);
}

uint32_t network_node(const struct machine *m, uint32_t address)
{
    if (address == INADDR_ANY || address >> 24 == 127) {
        return sim_self(m->env);
    }
    return address - FIRST_ADDRESS < sim_server_count(m->env) ? address - FIRST_ADDRESS
                                                              : SIM_NOBODY;
}

/* ---- Sending ------------------------------------------------------------------------------- */

static void receive(struct machine *m, const struct packet *packet);

static void send_packet(struct machine *m, const struct packet *packet)
{
    if (packet->to.node == sim_self(m->env)) {
        receive(m, packet);
        return;
    }
    if (m->halted) {
        return;
    }
    static uint8_t bytes[HEADER_BYTES + SOCKET_DATAGRAM_BYTES_MAX];
    sim_put32(bytes, packet->from.port);
    sim_put32(bytes + 4, packet->from.address);
    sim_put32(bytes + 8, packet->to.port);
    sim_put32(bytes + 12, packet->to.address);
    sim_put64(bytes + 16, packet->offset);
    memcpy(bytes + HEADER_BYTES, packet->data, packet->size_bytes);
    sim_send_on(m->env, packet->message < NETWORK_DATAGRAM, packet->to.node, &machine_protocol,
                packet->message, bytes, (uint32_t)(HEADER_BYTES + packet->size_bytes));
}

static void answer(struct machine *m, const struct packet *packet, enum network_message message)
{
    send_packet(m, &(struct packet){message, packet->to, packet->from, 0, (const uint8_t *)"", 0});
}

void network_send(struct machine *m, struct socket *socket, enum network_message message,
                  const void *data, size_t size_bytes)
{
    const uint64_t offset = message == NETWORK_WINDOW ? socket->reported : socket->sent;
    socket->sent += size_bytes;
    send_packet(m,
                &(struct packet){message, socket->local, socket->remote, offset, data, size_bytes});
}

void network_send_datagram(struct machine *m, const struct socket *socket, struct endpoint to,
                           const void *data, size_t size_bytes)
{
    struct endpoint from = socket->local;
    if (from.address == INADDR_ANY) {
        from.address = to.address >> 24 == 127 ? INADDR_LOOPBACK : network_address(from.node);
    }
    send_packet(m, &(struct packet){NETWORK_DATAGRAM, from, to, 0, data, size_bytes});
}

void network_consumed(struct machine *m, struct socket *socket)
{
    const uint64_t read = socket->received - bytes_size(&socket->unread);
    if (socket->state == SOCKET_CONNECTED && read - socket->reported >= REPORT_BYTES) {
        socket->reported = read;
        network_send(m, socket, NETWORK_WINDOW, "", 0);
    }
}

/* ---- Receiving ----------------------------------------------------------------------------- */

static void reset(struct machine *m, struct socket *socket)
{
    socket->error = socket->state == SOCKET_CONNECTING       ? ECONNREFUSED
                    : !socket->read_ended                    ? ECONNRESET
                    : socket->write_ended || socket->is_unix ? 0
                                                             : EPIPE;
    socket->state = SOCKET_RESET;
    socket->read_ended = true;
    socket->write_ended = true;
    file_announce(m, &socket->file, true, true);
}

static bool is_linked(const struct socket *socket)
{
    return socket->state == SOCKET_CONNECTING || socket->state == SOCKET_CONNECTED;
}

void network_closed(struct machine *m, uint32_t node)
{
    for (struct socket *socket = m->sockets; socket; socket = socket->next) {
        if (socket->is_stream && is_linked(socket) && socket->remote.node == node) {
            /* The peer may have opened this connection after the break, and must learn its end. */
            if (socket->state == SOCKET_CONNECTED) {
                network_send(m, socket, NETWORK_RESET, "", 0);
            }
            reset(m, socket);
        }
    }
}

/* The socket for a packet: the one connected to its sender, else one that takes any sender. */
static struct socket *addressee(const struct machine *m, const struct packet *packet)
{
    const bool stream = packet->message < NETWORK_DATAGRAM;
    struct socket *open = NULL;
    for (struct socket *socket = m->sockets; socket; socket = socket->next) {
        if (socket->is_stream != stream || socket->local.port != packet->to.port ||
            (socket->local.address && socket->local.address != packet->to.address)) {
            continue;
        }
        if (is_linked(socket) && socket->remote.node == packet->from.node &&
            socket->remote.port == packet->from.port) {
            return socket;
        }
        open = socket->state == (stream ? SOCKET_LISTENING : SOCKET_NEW) ? socket : open;
    }
    return open;
}

static void receive_connect(struct machine *m, struct socket *listener, const struct packet *packet)
{
    struct socket *socket = socket_new(m, listener->is_unix, true);
    socket->file.references = 1;
    socket->state = SOCKET_CONNECTED;
    socket->connect_returned = true;
    socket->local = packet->to;
    socket->remote = packet->from;
    socket->listener = listener;
    socket->name = listener->name;
    socket->name_bytes = listener->name_bytes;
    memcpy(socket->options, listener->options, sizeof socket->options);
    listener->waiting++;
    file_announce(m, &listener->file, true, false);
    answer(m, packet, NETWORK_ACCEPT);
}

static void receive_in_order(struct machine *m, struct socket *socket, const struct packet *packet)
{
    if (packet->offset > socket->received || socket->state == SOCKET_CONNECTING) {
        answer(m, packet, NETWORK_RESET);
        reset(m, socket);
    } else if (packet->offset == socket->received) {
        bytes_append(&socket->unread, packet->data, packet->size_bytes);
        socket->received += packet->size_bytes;
        socket->read_ended |= packet->message == NETWORK_CLOSE;
        file_announce(m, &socket->file, true, packet->message == NETWORK_CLOSE);
    }
}

static void receive_datagram(struct machine *m, struct socket *socket, const struct packet *packet)
{
    if (!socket) {
        answer(m, packet, NETWORK_UNREACHABLE);
    } else if (socket->is_unix || bytes_size(&socket->unread) < DATAGRAMS_BYTES_MAX) {
        const struct datagram header = {packet->from, (uint32_t)packet->size_bytes};
        bytes_append(&socket->unread, &header, sizeof header);
        bytes_append(&socket->unread, packet->data, packet->size_bytes);
        file_announce(m, &socket->file, true, false);
    }
}

static void receive(struct machine *m, const struct packet *packet)
{
    struct socket *socket = addressee(m, packet);
    const enum network_message message = packet->message;
    if (message == NETWORK_DATAGRAM) {
        receive_datagram(m, socket, packet);
    } else if (message == NETWORK_CONNECT && socket && socket->state == SOCKET_LISTENING) {
        receive_connect(m, socket, packet);
    } else if (!socket || !is_linked(socket)) {
        if (message <= NETWORK_DATA) {
            answer(m, packet, NETWORK_RESET);
        }
    } else if (message == NETWORK_ACCEPT) {
        socket->state = SOCKET_CONNECTED;
        file_announce(m, &socket->file, false, true);
    } else if (message == NETWORK_WINDOW) {
        socket->read_by_peer = sim_min(packet->offset, socket->sent);
        file_announce(m, &socket->file, false, true);
    } else if (message == NETWORK_UNREACHABLE) {
        socket->error = ECONNREFUSED;
        file_announce(m, &socket->file, true, true);
    } else if (message == NETWORK_RESET || message == NETWORK_CONNECT) {
        reset(m, socket);
    } else {
        receive_in_order(m, socket, packet);
    }
}

void network_receive(struct machine *m, uint32_t from, uint32_t message, const uint8_t *data,
                     size_t size_bytes)
{
    if (size_bytes >= HEADER_BYTES && sim_get32(data + 8) <= UINT16_MAX) {
        receive(
            m, &(struct packet){.message = (enum network_message)message,
                                .from = {from, sim_get32(data), sim_get32(data + 4)},
                                .to = {sim_self(m->env), sim_get32(data + 8), sim_get32(data + 12)},
                                .offset = sim_get64(data + 16),
                                .data = data + HEADER_BYTES,
                                .size_bytes = size_bytes - HEADER_BYTES});
    }
}
