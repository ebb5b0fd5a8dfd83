/* Control messages: descriptors, credentials, and the fields of a packet's header. */
#include "nodes/supervisor/net/socket.h"

#include <linux/errqueue.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>

#define CONTROL_BYTES_MAX 131072 /* Linux's net.core.optmem_max. */
#define FILES_MAX 253            /* In one message. */
#define PASSED_FILES_MAX 4096    /* In all. */

static void add_file(struct network *n, struct envelope *envelope, struct file *file)
{
    envelope->files =
        disk_resize(envelope->files, (envelope->file_count + 1) * sizeof(struct file *));
    envelope->files[envelope->file_count++] = file;
    file->references++;
    n->passed_files++;
}

void envelope_copy(struct network *n, struct envelope *to, const struct envelope *from)
{
    *to = *from;
    to->files = NULL;
    to->file_count = 0;
    for (uint32_t i = 0; i < from->file_count; i++) {
        add_file(n, to, from->files[i]);
    }
}

void envelope_release(struct network *n, struct envelope *envelope)
{
    for (; envelope->file_count > 0; n->passed_files--) {
        file_release(n->machine, envelope->files[--envelope->file_count]);
    }
    free(envelope->files);
    envelope->files = NULL;
}

/* ---- From the sender ----------------------------------------------------------------------- */

static long take_files(const struct thread *t, const uint8_t *data, size_t count,
                       struct envelope *envelope)
{
    struct network *n = network_of(t->machine);
    if (envelope->file_count + count > FILES_MAX) {
        return -EINVAL;
    }
    for (size_t i = 0; i < count; i++) {
        struct file *file = descriptor_file(t->process, (int)sim_get32(data + i * sizeof(int)));
        if (!file || n->passed_files >= PASSED_FILES_MAX) {
            return file ? -ETOOMANYREFS : -EBADF;
        }
        add_file(n, envelope, file);
    }
    return 0;
}

static long take_sender(const struct thread *t, const uint8_t *data, struct ucred *sender)
{
    const struct credentials *u = &t->process->user;
    memcpy(sender, data, sizeof *sender);
    const bool is_own =
        sender->pid == t->process->id &&
        (sender->uid == u->id || sender->uid == u->real_id || sender->uid == u->saved_id) &&
        (sender->gid == u->group || sender->gid == u->real_group || sender->gid == u->saved_group);
    return is_own || u->id == 0 ? 0 : -EPERM;
}

static long take_byte(const uint8_t *data, size_t size_bytes, int *value)
{
    *value = size_bytes == sizeof(int) ? (int)sim_get32(data) : size_bytes == 1 ? *data : INT_MAX;
    return *value < -1 || *value > UINT8_MAX ? -EINVAL : 0;
}

static long take_source(const struct thread *t, const struct cmsghdr *c, struct in6_addr *source)
{
    const bool v4 = c->cmsg_level == SOL_IP;
    if (c->cmsg_len < CMSG_LEN(v4 ? sizeof(struct in_pktinfo) : sizeof(struct in6_pktinfo))) {
        return -EINVAL;
    }
    if (v4) {
        *source =
            address_v4(ntohl(sim_get32(CMSG_DATA(c) + offsetof(struct in_pktinfo, ipi_spec_dst))));
    } else {
        memcpy(source, CMSG_DATA(c), sizeof *source);
    }
    return address_node(t->machine->env, *source) == sim_self(t->machine->env) ? 0 : -EINVAL;
}

static long take(const struct thread *t, const struct socket *s, const struct cmsghdr *c,
                 struct envelope *envelope)
{
    const size_t size_bytes = c->cmsg_len - sizeof *c;
    const int level = c->cmsg_level;
    if (level != SOL_SOCKET && (s->protocol != &udp_protocol ||
                                (level != SOL_IP && level != SOL_IPV6 && level != IPPROTO_UDP))) {
        return 0; /* Linux skips those of other protocols. */
    }
    switch (BOTH(level, c->cmsg_type)) {
    case BOTH(SOL_SOCKET, SCM_RIGHTS):
        return s->family == AF_UNIX
                   ? take_files(t, CMSG_DATA(c), size_bytes / sizeof(int), envelope)
                   : 0;
    case BOTH(SOL_SOCKET, SCM_CREDENTIALS):
        return size_bytes == sizeof(struct ucred) ? take_sender(t, CMSG_DATA(c), &envelope->sender)
                                                  : -EINVAL;
    case BOTH(SOL_IP, IP_TTL):
    case BOTH(SOL_IPV6, IPV6_HOPLIMIT):
        return take_byte(CMSG_DATA(c), size_bytes, &envelope->hops);
    case BOTH(SOL_IP, IP_TOS):
    case BOTH(SOL_IPV6, IPV6_TCLASS):
        return take_byte(CMSG_DATA(c), size_bytes, &envelope->traffic_class);
    case BOTH(SOL_IP, IP_PKTINFO):
    case BOTH(SOL_IPV6, IPV6_PKTINFO):
        return take_source(t, c, &envelope->own_address);
    default:
        call_uses(t, "control message %d of level %d", c->cmsg_type, level);
        return -EINVAL;
    }
}

long envelope_get(struct thread *t, const struct socket *s, const struct msghdr *header,
                  struct envelope *envelope)
{
    const size_t size_bytes = header->msg_controllen;
    if (size_bytes > CONTROL_BYTES_MAX) {
        return -ENOBUFS;
    }
    long error =
        get(t, (uint64_t)header->msg_control, t->machine->buffer, size_bytes) ? 0 : -EFAULT;
    for (size_t at = 0; !error && at + sizeof(struct cmsghdr) <= size_bytes;) {
        const struct cmsghdr *c = (const void *)(t->machine->buffer + at);
        error = c->cmsg_len < sizeof *c || c->cmsg_len > size_bytes - at ? -EINVAL
                                                                         : take(t, s, c, envelope);
        at += CMSG_ALIGN(c->cmsg_len);
    }
    return error;
}

/* ---- To the receiver ----------------------------------------------------------------------- */

struct writer {
    struct thread *thread;
    struct msghdr *header;
    size_t room_bytes;
};

static void add(struct writer *w, int level, int type, const void *data, size_t size_bytes)
{
    const struct cmsghdr c = {.cmsg_len = sim_min(CMSG_LEN(size_bytes), w->room_bytes),
                              .cmsg_level = level,
                              .cmsg_type = type};
    const uint64_t at = (uint64_t)w->header->msg_control + w->header->msg_controllen;
    w->header->msg_flags |= c.cmsg_len < CMSG_LEN(size_bytes) ? MSG_CTRUNC : 0;
    if (c.cmsg_len >= sizeof c) {
        const size_t used_bytes = sim_min(CMSG_SPACE(size_bytes), w->room_bytes);
        (void)put(w->thread, at, &c, sizeof c);
        (void)put(w->thread, at + sizeof c, data, c.cmsg_len - sizeof c);
        w->header->msg_controllen += used_bytes;
        w->room_bytes -= used_bytes;
    }
}

static void add_files(struct writer *w, const struct envelope *e, bool close_on_exec)
{
    int descriptors[FILES_MAX];
    size_t count = 0;
    while (count < e->file_count && CMSG_LEN((count + 1) * sizeof(int)) <= w->room_bytes &&
           descriptor_lowest(w->thread->process, 0) >= 0) {
        descriptors[count] = (int)descriptor_add(w->thread, e->files[count], 0, close_on_exec);
        count++;
    }
    w->header->msg_flags |= count < e->file_count ? MSG_CTRUNC : 0;
    if (count > 0) {
        add(w, SOL_SOCKET, SCM_RIGHTS, descriptors, count * sizeof(int));
    }
}

static void add_error(struct writer *w, const struct envelope *e)
{
    const bool v4 = address_is_v4(e->own_address);
    struct {
        struct sock_extended_err error;
        struct sockaddr_in6 offender;
    } report = {{.ee_errno = ECONNREFUSED,
                 .ee_origin = v4 ? SO_EE_ORIGIN_ICMP : SO_EE_ORIGIN_ICMP6,
                 .ee_type = v4 ? ICMP_DEST_UNREACH : ICMP6_DST_UNREACH,
                 .ee_code = v4 ? ICMP_PORT_UNREACH : ICMP6_DST_UNREACH_NOPORT},
                e->name.in6};
    report.offender.sin6_port = 0;
    const bool is_inet = e->name.family == AF_INET;
    add(w, is_inet ? SOL_IP : SOL_IPV6, is_inet ? IP_RECVERR : IPV6_RECVERR, &report,
        sizeof report.error + e->name.size_bytes);
}

static void add_header_fields(struct writer *w, const struct socket *s, const struct envelope *e)
{
    const bool v4 = address_is_v4(e->own_address);
    if (OPTION(s, IPV6_RECVPKTINFO)) {
        const struct in6_pktinfo info = {e->own_address, (unsigned)e->interface};
        add(w, SOL_IPV6, IPV6_PKTINFO, &info, sizeof info);
    }
    if (v4 && OPTION(s, IP_PKTINFO)) {
        const struct in6_addr own =
            address_is_group(e->own_address)
                ? interface_of(sim_self(s->network->env), e->interface).addresses[v4]
                : e->own_address;
        const struct in_pktinfo info = {
            e->interface, {own.s6_addr32[3]}, {e->own_address.s6_addr32[3]}};
        add(w, SOL_IP, IP_PKTINFO, &info, sizeof info);
    }
    const int level = v4 ? SOL_IP : SOL_IPV6;
    if (v4 ? OPTION(s, IP_RECVTTL) : OPTION(s, IPV6_RECVHOPLIMIT)) {
        add(w, level, v4 ? IP_TTL : IPV6_HOPLIMIT, &e->hops, sizeof(int));
    }
    if (v4 ? OPTION(s, IP_RECVTOS) : OPTION(s, IPV6_RECVTCLASS)) {
        add(w, level, v4 ? IP_TOS : IPV6_TCLASS, &e->traffic_class, v4 ? 1 : sizeof(int));
    }
    if (e->flags & MSG_ERRQUEUE) {
        add_error(w, e);
    }
}

void envelope_put(struct thread *t, const struct socket *s, const struct envelope *envelope,
                  struct msghdr *header, int flags)
{
    struct writer w = {t, header, header->msg_control ? header->msg_controllen : 0};
    const uint64_t ns = envelope->arrived_ns;
    header->msg_controllen = 0;
    header->msg_flags = envelope->flags | (flags & MSG_CMSG_CLOEXEC);
    if (!ns) {
        return;
    }
    const bool precise = OPTION(s, SO_TIMESTAMPNS);
    if (s->type != SOCK_STREAM && (precise || OPTION(s, SO_TIMESTAMP))) {
        const uint64_t time[2] = {ns / SIM_S, ns % SIM_S / (precise ? 1 : SIM_US)};
        add(&w, SOL_SOCKET, precise ? SO_TIMESTAMPNS : SO_TIMESTAMP, time, sizeof time);
    }
    if (s->protocol == &udp_protocol) {
        add_header_fields(&w, s, envelope);
    } else if (OPTION(s, SO_PASSCRED)) {
        add(&w, SOL_SOCKET, SCM_CREDENTIALS, &envelope->sender, sizeof envelope->sender);
    }
    add_files(&w, envelope, flags & MSG_CMSG_CLOEXEC);
}
