/* Options, control messages, interfaces, and moving bytes between files. */
#include "tests/supervisor/net/sockets.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

static void show_message(int file, int flags, size_t control_bytes)
{
    char text[8] = "";
    uint64_t control[32];
    struct msghdr m = {NULL, 0, &(struct iovec){text, 4}, 1, control, control_bytes, 0};
    if (SHOW(recvmsg(file, &m, flags)) >= 0) {
        (void)printf("'%s' flags %d\n", text, m.msg_flags);
        for (struct cmsghdr *c = CMSG_FIRSTHDR(&m); c; c = CMSG_NXTHDR(&m, c)) {
            (void)printf("control %d %d %zu\n", c->cmsg_level, c->cmsg_type, c->cmsg_len);
        }
    }
}

static long send_file(int file, int passed)
{
    uint64_t control[3] = {0};
    memcpy(control, &(struct cmsghdr){CMSG_LEN(sizeof passed), SOL_SOCKET, SCM_RIGHTS},
           sizeof(struct cmsghdr));
    memcpy(&control[2], &passed, sizeof passed);
    return sendmsg(file,
                   &(struct msghdr){NULL, 0, &(struct iovec){(char[]){"f"}, 1}, 1, control,
                                    CMSG_SPACE(sizeof passed), 0},
                   0);
}

static void passing(void)
{
    static const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET};
    for (int i = 0; i < 3; i++) {
        int ends[2];
        struct ucred user = {0};
        (void)SHOW(socketpair(AF_UNIX, types[i] | SOCK_NONBLOCK, 0, ends));
        (void)getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &user, &(socklen_t){sizeof user});
        (void)SHOW(user.pid == getpid() && user.uid == geteuid());
        (void)set(ends[1], SOL_SOCKET, SO_PASSCRED, 1);
        (void)SHOW(send_file(ends[0], -1));
        (void)SHOW(write(ends[0], "longer", 6));
        (void)SHOW(send_file(ends[0], 1) + send_file(ends[0], 1));
        for (int j = 0; j < 4; j++) {
            show_message(ends[1], 0, j == 2 ? 40 : 200);
        }
        (void)SHOW(write(ends[1], "x", 1));
        (void)close(ends[0]);
        (void)SHOW(events_of(ends[1]));
        show_read(ends[1]);
        (void)SHOW(send(ends[1], "x", 1, MSG_NOSIGNAL));
    }
}

static void datagram_details(void)
{
    const int server = bound(SOCK_DGRAM);
    const int client = socket(AF_INET, SOCK_DGRAM, 0);
    struct mmsghdr m[3];
    struct iovec part = {(char[]){"hello"}, 5};
    for (int i = 0; i < 3; i++) {
        m[i].msg_hdr = (struct msghdr){ADDRESS, &part, 1, NULL, 0, 0};
    }
    (void)SHOW(set(server, SOL_IP, IP_PKTINFO, 1) + set(server, SOL_IP, IP_RECVTTL, 1) +
               set(server, SOL_SOCKET, SO_TIMESTAMP, 1) + set(client, SOL_IP, IP_RECVERR, 1));
    (void)SHOW(sendmmsg(client, m, 3, 0));
    (void)SHOW(events_of(server));
    show_message(server, MSG_TRUNC, 200);
    m[0].msg_hdr.msg_name = m[1].msg_hdr.msg_name = NULL;
    (void)SHOW(recvmmsg(server, m, 3, MSG_WAITFORONE, NULL));
    (void)close(server);
    (void)SHOW(sendto(client, "x", 1, 0, ADDRESS));
    (void)SHOW(events_of(client));
    show_message(client, MSG_ERRQUEUE, 200);
    (void)SHOW(events_of(client));
}

static void crowding(void)
{
    static char block[1 << 20];
    const int listener = bound(SOCK_STREAM);
    int clients[3];
    (void)SHOW(set(listener, SOL_SOCKET, SO_REUSEPORT, 1) +
               set(listener, SOL_SOCKET, SO_RCVBUF, 4096));
    (void)SHOW(listen(listener, 1));
    for (int i = 0; i < 3; i++) {
        clients[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        (void)set(clients[i], SOL_SOCKET, SO_SNDBUF, 4096);
        (void)SHOW(connect(clients[i], ADDRESS));
        (void)SHOW(events_of(clients[i]));
    }
    (void)SHOW(write(clients[0], block, sizeof block) < 100000);
    const int second = socket(AF_INET, SOCK_STREAM, 0);
    (void)set(second, SOL_SOCKET, SO_REUSEADDR, 1);
    (void)SHOW(bind(second, ADDRESS));
    (void)set(second, SOL_SOCKET, SO_REUSEPORT, 1);
    (void)SHOW(bind(second, ADDRESS));
}

static void interfaces(void)
{
    struct ifaddrs *all = NULL;
    (void)SHOW(getifaddrs(&all));
    for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
        if (i->ifa_addr && i->ifa_addr->sa_family == AF_INET && i->ifa_flags & IFF_LOOPBACK) {
            memcpy(&address, i->ifa_addr, sizeof address);
            (void)printf("%u %x %s\n", if_nametoindex(i->ifa_name), i->ifa_flags,
                         inet_ntoa(address.sin_addr));
            break;
        }
    }
    freeifaddrs(all);
}

static void splicing(void)
{
    int ends[2];
    int a[2];
    int b[2];
    off_t offset = 1;
    const int file = open("spliced", O_CREAT | O_TRUNC | O_RDWR | O_DSYNC, 0644);
    connect_pair(ends);
    (void)SHOW(pipe(a) + pipe(b) + write(ends[0], "abcdef", 6));
    (void)SHOW(fcntl(a[0], F_SETPIPE_SZ, 5000));
    (void)SHOW(splice(a[0], NULL, file, NULL, 9, SPLICE_F_NONBLOCK));
    (void)SHOW(splice(ends[1], NULL, file, NULL, 9, 0));
    (void)SHOW(splice(ends[1], NULL, a[1], NULL, 9, 0));
    (void)SHOW(tee(a[0], b[1], 4, 0));
    show_read(b[0]);
    (void)SHOW(splice(a[0], NULL, file, NULL, 9, 0));
    (void)SHOW(copy_file_range(file, &offset, file, NULL, 2, 0));
    (void)SHOW(pwritev2(file, &(struct iovec){(char[]){"z"}, 1}, 1, 0, RWF_APPEND));
    (void)SHOW(sendfile(ends[0], file, &offset, 6));
    (void)SHOW(offset);
    show_read(ends[1]);
}

static void async_input(void)
{
    int ends[2];
    sigset_t signals;
    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGIO);
    (void)sigprocmask(SIG_BLOCK, &signals, NULL);
    (void)SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    (void)SHOW(ioctl(ends[0], FIOASYNC, &(int){1}) + fcntl(ends[0], F_SETOWN, getpid()));
    for (int i = 0; i < 2; i++) {
        (void)SHOW(write(ends[i], "x", 1));
        show_read(ends[!i]);
        (void)SHOW(sigtimedwait(&signals, NULL, &(struct timespec){0}));
    }
}

static const struct probe probes[] = {{"passing", passing},
                                      {"datagram_details", datagram_details},
                                      {"crowding", crowding},
                                      {"interfaces", interfaces},
                                      {"splicing", splicing},
                                      {"async_input", async_input},
                                      {NULL, NULL}};
PROBES(probes, AS_ON_LINUX)
