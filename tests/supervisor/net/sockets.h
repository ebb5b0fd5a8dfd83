/* What the probes of sockets share. */
#ifndef TESTS_SUPERVISOR_NET_SOCKETS_H
#define TESTS_SUPERVISOR_NET_SOCKETS_H

#include "tests/supervisor/guests/probe.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>

static struct sockaddr_in address;
#define ADDRESS (struct sockaddr *)&address, sizeof address

static inline int bound(int type)
{
    const int file = socket(AF_INET, type, 0);
    address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    (void)SHOW(bind(file, ADDRESS));
    (void)getsockname(file, (struct sockaddr *)&address, &(socklen_t){sizeof address});
    return file;
}

static inline void connect_pair(int ends[2])
{
    const int listener = bound(SOCK_STREAM);
    ends[0] = socket(AF_INET, SOCK_STREAM, 0);
    (void)SHOW(listen(listener, 4));
    (void)SHOW(connect(ends[0], ADDRESS));
    ends[1] = accept(listener, NULL, NULL);
    (void)close(listener);
}

static inline int error_of(int file)
{
    int error = -1;
    (void)getsockopt(file, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    return error;
}

static inline int set(int file, int level, int name, int value)
{
    return setsockopt(file, level, name, &value, sizeof value);
}

#endif
