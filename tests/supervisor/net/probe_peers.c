/* The programs of test_net.c. They run only inside, where fd00::1 is the server's node. */
#include "tests/supervisor/net/sockets.h"

#include <sys/syscall.h>

#define PORT 7000
#define FLOOD_BYTES 1000000

static uint8_t block[FLOOD_BYTES];

static void end_if(bool ends, long result)
{
    struct timespec now;
    if (ends && clock_gettime(CLOCK_MONOTONIC, &now) == 0) {
        (void)printf("%s %ld\n", result < 0 ? strerrorname_np(errno) : "end of file",
                     now.tv_sec - 1000);
        exit(0);
    }
}

static int serve(void)
{
    const struct sockaddr_in6 any = {.sin6_family = AF_INET6, .sin6_port = htons(PORT)};
    const int file = socket(AF_INET6, SOCK_STREAM, 0);
    (void)set(file, SOL_TCP, TCP_MAXSEG, getenv("SMALL") ? 500 : 0);
    end_if(bind(file, (const struct sockaddr *)&any, sizeof any) || listen(file, 1), -1);
    (void)dprintf(STDOUT_FILENO, "listens\n");
    return accept(file, NULL, NULL);
}

static int call(void)
{
    const struct sockaddr_in6 server = {
        .sin6_family = AF_INET6, .sin6_port = htons(PORT), .sin6_addr.s6_addr = {0xfd, [15] = 1}};
    const int file = socket(AF_INET6, SOCK_STREAM, 0);
    (void)set(file, SOL_TCP, TCP_USER_TIMEOUT, getenv("IMPATIENT") ? 5000 : 0);
    (void)set(file, SOL_SOCKET, SO_KEEPALIVE, getenv("KEEP_ALIVE") != NULL);
    (void)set(file, SOL_TCP, TCP_KEEPIDLE, 10);
    (void)set(file, SOL_TCP, TCP_KEEPINTVL, 1);
    sleep_ms(1000);
    end_if(connect(file, (const struct sockaddr *)&server, sizeof server), -1);
    return file;
}

static void deaf_server(void)
{
    (void)serve();
    (void)pause();
}

static void silent_client(void)
{
    end_if(true, read(call(), block, 1));
}

static void asking_client(void)
{
    const int file = call();
    sleep_ms(2000);
    end_if(write(file, "?", 1) < 0, -1);
    end_if(true, read(file, block, 1));
}

static void lingering_client(void)
{
    const int file = call();
    (void)setsockopt(file, SOL_SOCKET, SO_LINGER, &(struct linger){1, 7}, sizeof(struct linger));
    sleep_ms(2000);
    end_if(true, close(file));
}

static void flooding_client(void)
{
    for (size_t i = 0; i < sizeof block; i++) {
        block[i] = (uint8_t)(i % 251);
    }
    (void)SHOW(write(call(), block, sizeof block));
}

static void checking_server(void)
{
    const int file = serve();
    long right = 0;
    long reads = 0;
    sleep_ms(3000); /* The window closes. */
    for (long count; (count = read(file, block, sizeof block)) > 0; reads++) {
        for (long i = 0; i < count; i++) {
            right += block[i] == right % 251;
        }
    }
    (void)printf("%ld right, %s\n", right, reads > 1 ? "in pieces" : "whole");
}

static void group_receiver(void)
{
    const int file = socket(AF_INET, SOCK_DGRAM, 0);
    const struct ip_mreq group = {.imr_multiaddr = {inet_addr("239.1.1.1")}};
    address = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(PORT)};
    end_if(bind(file, ADDRESS) || setsockopt(file, SOL_IP, IP_ADD_MEMBERSHIP, &group, sizeof group),
           -1);
    for (int i = 0; i < 2 && read(file, block, sizeof block) > 0; i++) {
        (void)puts((char *)block);
    }
}

static void group_sender(void)
{
    static const char *const targets[] = {"10.255.255.255", "239.2.2.2", "239.1.1.1", "192.0.2.1"};
    const int file = socket(AF_INET, SOCK_DGRAM, 0);
    (void)set(file, SOL_SOCKET, SO_BROADCAST, 1);
    for (int i = 0; i < 4; i++) {
        address = (struct sockaddr_in){
            .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {inet_addr(targets[i])}};
        sleep_ms(1000);
        end_if(sendto(file, targets[i], strlen(targets[i]) + 1, 0, ADDRESS) < 0, -1);
    }
}

static long draw(long count)
{
    static uint64_t state;
    state = state * UINT64_C(6364136223846793005) + 1;
    return (long)(state >> 33) % count;
}

static void noisy_call(int file)
{
    uint64_t words[8] = {16 + (uint64_t)draw(24), (uint64_t)(draw(2) | draw(9) << 32),
                         3 + (uint64_t)draw(8)};
    const uint16_t request[32] = {(uint16_t)draw(70),           0,
                                  (uint16_t)(18 + 4 * draw(3)), draw(2) ? 1 : 0x301,
                                  [14] = (uint16_t)draw(99),    1};
    uint16_t name[14] = {0};
    (void)getsockname(file, (struct sockaddr *)name, &(socklen_t){2});
    name[0] = draw(9) ? name[0] : AF_UNSPEC;
    name[1] = htons((uint16_t)draw(3));
    struct iovec part = {memcpy(block, request, sizeof request),
                         draw(4) ? sizeof request : (size_t)draw(300000)};
    struct msghdr header = {
        draw(2) ? name : NULL, sizeof name, &part, 1, words, (size_t)(draw(2) * draw(64)), 0};
    const long calls[][5] = {
        {SYS_bind, (long)name, sizeof name},
        {SYS_connect, (long)name, sizeof name},
        {SYS_listen, draw(3)},
        {SYS_accept4, 0, 0, SOCK_NONBLOCK},
        {SYS_shutdown, draw(9)},
        {SYS_sendmsg, (long)&header, MSG_NOSIGNAL},
        {SYS_recvmsg, (long)&header, 1L << draw(15)},
        {SYS_setsockopt, draw(2) ? SOL_SOCKET : SOL_TCP, draw(20), (long)words, draw(8)}};
    const long *c = calls[draw(sizeof calls / sizeof *calls)];
    (void)syscall(c[0], file, c[1], c[2], c[3], c[4]);
}

static void socket_noise(void)
{
    static const int families[] = {AF_INET, AF_INET6, AF_UNIX, AF_NETLINK};
    for (int i = 0; i < 1000; i++) {
        (void)close(3 + (int)draw(8));
        (void)socket(families[i / 250], (draw(3) ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK, 0);
        for (int j = 0; j < 10; j++) {
            noisy_call(3 + (int)draw(8));
        }
        sleep_ms(50);
    }
}

static const struct probe probes[] = {
    {"deaf_server", deaf_server},         {"silent_client", silent_client},
    {"asking_client", asking_client},     {"lingering_client", lingering_client},
    {"flooding_client", flooding_client}, {"checking_server", checking_server},
    {"group_receiver", group_receiver},   {"group_sender", group_sender},
    {"socket_noise", socket_noise},       {NULL, NULL}};
PROBES(probes, INSIDE_ONLY)
