/* Socket options. All are kept and can be read back; only timeouts and SO_LINGER have an effect. */
#include "nodes/supervisor/net/socket.h"

static const struct socket_option *find(const struct socket *socket, int level, int name)
{
    const struct socket_option *option = socket->options;
    while (option < socket->options + SOCKET_OPTIONS_MAX - 1 && option->size_bytes &&
           (option->level != level || option->name != name)) {
        option++;
    }
    return option; /* The last row always stays free. */
}

void socket_set_timeout(struct thread *t, const struct socket *socket, int name)
{
    const uint8_t *value = find(socket, SOL_SOCKET, name)->value;
    const uint64_t ns = (uint32_t)sim_get64(value) * SIM_S + sim_get64(value + 8) * SIM_US;
    if (ns > 0 && !t->again) {
        time_set_deadline(t, now_ns(t->machine) + ns);
    }
}

bool socket_aborts(const struct socket *socket)
{
    const uint8_t *linger = find(socket, SOL_SOCKET, SO_LINGER)->value;
    return sim_get32(linger) != 0 && sim_get32(linger + 4) == 0;
}

long on_setsockopt(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    struct socket_option given = {int_argument(t, 1), int_argument(t, 2),
                                  (uint32_t)sim_min((uint32_t)t->arguments[4], sizeof given.value)};
    if (!socket || !get(t, t->arguments[3], given.value, given.size_bytes)) {
        return socket ? -EFAULT : error;
    }
    if (given.level == IPPROTO_IPV6) {
        return -ENOPROTOOPT;
    }
    const ptrdiff_t row = find(socket, given.level, given.name) - socket->options;
    if (row < SOCKET_OPTIONS_MAX - 1) {
        socket->options[row] = given;
    }
    return 0;
}

static struct socket_option standard(const struct thread *t, struct socket *socket, int name)
{
    struct socket_option option = {.size_bytes = sizeof(int)};
    int value = 0;
    switch (name) {
    case SO_ERROR:
        value = socket->error;
        socket->error = 0;
        break;
    case SO_TYPE:
        value = socket->is_stream ? SOCK_STREAM : SOCK_DGRAM;
        break;
    case SO_DOMAIN:
        value = socket->is_unix ? AF_UNIX : AF_INET;
        break;
    case SO_ACCEPTCONN:
        value = socket->state == SOCKET_LISTENING;
        break;
    case SO_SNDBUF:
    case SO_RCVBUF:
        value = SOCKET_WINDOW_BYTES;
        break;
    case SO_LINGER:
        option.size_bytes = sizeof(struct linger);
        break;
    case SO_RCVTIMEO:
    case SO_SNDTIMEO:
        option.size_bytes = sizeof(struct timeval);
        break;
    case SO_PEERCRED:
        option.size_bytes = sizeof(struct ucred);
        value = t->process->id;
        sim_put32(option.value + 4, GUEST_USER);
        sim_put32(option.value + 8, GUEST_USER);
        break;
    default:
        break;
    }
    sim_put32(option.value, (uint32_t)value);
    return option;
}

long on_getsockopt(struct thread *t)
{
    long error;
    struct socket *socket = first_socket(t, &error);
    uint32_t size_bytes;
    if (!socket || !get(t, t->arguments[4], &size_bytes, sizeof size_bytes)) {
        return socket ? -EFAULT : error;
    }
    struct socket_option option = *find(socket, int_argument(t, 1), int_argument(t, 2));
    if (option.size_bytes == 0) {
        option = standard(t, socket, int_argument(t, 1) == SOL_SOCKET ? int_argument(t, 2) : 0);
    }
    size_bytes = (uint32_t)sim_min(size_bytes, option.size_bytes);
    (void)put(t, t->arguments[4], &size_bytes, sizeof size_bytes);
    return put(t, t->arguments[3], option.value, size_bytes);
}
