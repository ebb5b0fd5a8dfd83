/* On the real kernel these use only free ports of the loopback interface. */
#include "tests/supervisor/net/sockets.h"

static void connecting(void)
{
    const int listener = bound(SOCK_STREAM | SOCK_NONBLOCK);
    int client = socket(AF_INET, SOCK_STREAM, 0);
    (void)SHOW(events_of(client));
    show_read(client);
    (void)SHOW(send(client, "x", 1, MSG_NOSIGNAL));
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), ADDRESS));
    client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(events_of(client));
    (void)SHOW(error_of(client));
    (void)SHOW(error_of(client));
    (void)SHOW(accept(listener, NULL, NULL));
    (void)SHOW(listen(listener, 4) + events_of(listener));
    (void)SHOW(accept(listener, NULL, NULL));
    client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(events_of(client) + 1000 * events_of(listener));
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(close(listener) + events_of(client));
    show_read(client);
}

static void closing(void)
{
    int ends[2];
    connect_pair(ends);
    (void)SHOW(write(ends[0], "last", 4) + shutdown(ends[0], SHUT_WR));
    (void)SHOW(events_of(ends[0]) + 100000 * events_of(ends[1]));
    (void)SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
    show_read(ends[1]);
    show_read(ends[1]);
    (void)SHOW(write(ends[1], "reply", 5) + close(ends[1]));
    (void)SHOW(events_of(ends[0]));
    show_read(ends[0]);
    connect_pair(ends);
    (void)SHOW(close(ends[1]) + events_of(ends[0]));
    (void)SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
    (void)SHOW(events_of(ends[0]));
    show_read(ends[0]);
    (void)SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
    connect_pair(ends);
    (void)SHOW(write(ends[0], "unread", 6));
    (void)SHOW(events_of(ends[1]));
    (void)SHOW(close(ends[1]));
    (void)SHOW(events_of(ends[0]));
    show_read(ends[0]);
    show_read(ends[0]);
}

static void streaming(void)
{
    static uint8_t block[12 << 20];
    int ends[2];
    int waiting = 0;
    connect_pair(ends);
    (void)setsockopt(ends[1], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 50000}, 16);
    show_read(ends[1]);
    (void)setsockopt(ends[1], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 0}, 16);
    (void)SHOW(write(ends[0], "peek", 4));
    (void)SHOW(recv(ends[1], block, 2, MSG_PEEK));
    (void)SHOW(ioctl(ends[1], FIONREAD, &waiting));
    (void)SHOW(waiting);
    show_read(ends[1]);
    if (fork() == 0) {
        for (size_t i = 0; i < sizeof block; i++) {
            block[i] = (uint8_t)(i % 251);
        }
        _exit(write(ends[0], block, sizeof block) != sizeof block);
    }
    (void)SHOW(recv(ends[1], block, sizeof block, MSG_WAITALL));
    size_t wrong = 0;
    for (size_t i = 0; i < sizeof block; i++) {
        wrong += block[i] != i % 251;
    }
    (void)SHOW(wrong);
    (void)SHOW(status_of(-1));
}

static int reported(int epoll)
{
    struct epoll_event event = {0};
    sleep_ms(20);
    return epoll_wait(epoll, &event, 1, 0) < 0 ? -1 : (int)event.events;
}

static void edges(void)
{
    const int epoll = epoll_create1(0);
    int ends[2];
    connect_pair(ends);
    struct epoll_event wanted = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET};
    (void)SHOW(epoll_ctl(epoll, EPOLL_CTL_MOD, ends[1], &wanted));
    (void)SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[1], &wanted));
    (void)SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[1], &wanted));
    (void)SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, open("f", O_CREAT | O_RDWR, 0644), &wanted));
    (void)SHOW(reported(epoll));
    (void)SHOW(reported(epoll));
    for (int i = 0; i < 2; i++) {
        (void)SHOW(write(ends[0], "x", 1));
        (void)SHOW(reported(epoll));
        (void)SHOW(reported(epoll));
    }
    const uint32_t others[] = {EPOLLIN, EPOLLIN | EPOLLONESHOT};
    for (int i = 0; i < 2; i++) {
        (void)epoll_ctl(epoll, EPOLL_CTL_MOD, ends[1], &(struct epoll_event){.events = others[i]});
        (void)SHOW(reported(epoll));
        (void)SHOW(events_of(epoll));
        (void)SHOW(reported(epoll));
    }
    (void)epoll_ctl(epoll, EPOLL_CTL_MOD, ends[1], &wanted);
    (void)SHOW(reported(epoll));
    (void)SHOW(close(ends[0]));
    (void)SHOW(reported(epoll));
    (void)epoll_ctl(epoll, EPOLL_CTL_MOD, ends[1], &wanted);
    (void)SHOW(close(ends[1]));
    (void)SHOW(reported(epoll));
}

static void datagrams(void)
{
    const int server = bound(SOCK_DGRAM);
    const int client = socket(AF_INET, SOCK_DGRAM, 0);
    struct sockaddr_in from;
    char text[8];
    (void)SHOW(write(client, "x", 1));
    (void)SHOW(sendto(client, "first", 5, 0, ADDRESS));
    (void)SHOW(sendto(client, "second", 6, 0, ADDRESS));
    (void)SHOW(recvfrom(server, text, 2, 0, (struct sockaddr *)&from, &(socklen_t){sizeof from}));
    show_read(server);
    (void)SHOW(sendto(server, "back", 4, 0, (struct sockaddr *)&from, sizeof from));
    show_read(client);
    (void)SHOW(close(server) + connect(client, ADDRESS));
    (void)SHOW(write(client, "x", 1));
    show_read(client);
}

static void local_sockets(void)
{
    const struct sockaddr_un name = {.sun_family = AF_UNIX, .sun_path = "socket"};
    const struct sockaddr *named = (const struct sockaddr *)&name;
    const int listener = socket(AF_UNIX, SOCK_STREAM, 0);
    const int client = socket(AF_UNIX, SOCK_STREAM, 0);
    (void)SHOW(connect(client, named, sizeof name));
    (void)SHOW(bind(listener, named, sizeof name));
    (void)SHOW(bind(socket(AF_UNIX, SOCK_STREAM, 0), named, sizeof name));
    (void)SHOW(connect(client, named, sizeof name));
    (void)SHOW(listen(listener, 1));
    (void)SHOW(connect(client, named, sizeof name));
    (void)SHOW(write(client, "hello", 5));
    show_read(accept(listener, NULL, NULL));
    int ends[2];
    (void)SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    (void)SHOW(write(ends[1], "bye", 3) + close(ends[1]));
    (void)SHOW(events_of(ends[0]));
    show_read(ends[0]);
    show_read(ends[0]);
    (void)SHOW(send(ends[0], "x", 1, MSG_NOSIGNAL));
}

/* As in a proxy's health check: the server never sees a client that resets at once. */
static void late_handshakes(void)
{
    const int listener = bound(SOCK_STREAM);
    (void)SHOW(listen(listener, 4));
    for (int defers = 0; defers < 2; defers++) {
        const int client = socket(AF_INET, SOCK_STREAM, 0);
        (void)SHOW(set(client, SOL_TCP, defers ? TCP_DEFER_ACCEPT : TCP_QUICKACK, defers));
        (void)setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0},
                         sizeof(struct linger));
        (void)SHOW(connect(client, ADDRESS) || close(client));
        (void)SHOW(events_of(listener));
    }
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    (void)SHOW(set(client, SOL_TCP, TCP_QUICKACK, 0) || connect(client, ADDRESS));
    (void)SHOW(poll(&(struct pollfd){listener, POLLIN, 0}, 1, 5000));
}

static void connecting_twice(void)
{
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    const int listener = bound(SOCK_STREAM);
    const struct timeval patience = {.tv_usec = 10000};
    (void)SHOW(listen(listener, 0) || connect(socket(AF_INET, SOCK_STREAM, 0), ADDRESS));
    (void)SHOW(events_of(listener));
    (void)SHOW(setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience));
    (void)SHOW(connect(client, ADDRESS));
    (void)SHOW(connect(client, ADDRESS));
}

static void packet_sizes(void)
{
    for (int asker = 0; asker < 2; asker++) {
        int ends[2] = {bound(SOCK_STREAM), socket(AF_INET, SOCK_STREAM, 0)};
        int size_bytes = 0;
        (void)SHOW(set(ends[asker], SOL_TCP, TCP_MAXSEG, 500));
        (void)SHOW(listen(ends[0], 1) || connect(ends[1], ADDRESS));
        ends[0] = accept(ends[0], NULL, NULL);
        (void)getsockopt(ends[!asker], SOL_TCP, TCP_MAXSEG, &size_bytes, &(socklen_t){sizeof(int)});
        (void)SHOW(size_bytes);
    }
    const int file = socket(AF_INET6, SOCK_DGRAM, 0);
    (void)SHOW(set(file, SOL_IPV6, IPV6_MTU, 1279));
    (void)SHOW(set(file, SOL_IPV6, IPV6_MTU, 1280));
}

static const struct probe probes[] = {{"connecting", connecting},
                                      {"late_handshakes", late_handshakes},
                                      {"connecting_twice", connecting_twice},
                                      {"packet_sizes", packet_sizes},
                                      {"closing", closing},
                                      {"streaming", streaming},
                                      {"edges", edges},
                                      {"datagrams", datagrams},
                                      {"local_sockets", local_sockets},
                                      {NULL, NULL}};
PROBES(probes, AS_ON_LINUX)
