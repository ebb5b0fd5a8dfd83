/* Packets for nodes that have a network stack of their own, as those with real programs do.
 *
 * A stack belongs to the machine, not to the process. It answers while the node is paused and
 * after a kill, and ends with a power cut. Links lose its packets, and it must send them again. */
#ifndef SIM_NET_STACK_H
#define SIM_NET_STACK_H

#include "sim/node.h"

enum sim_packet_class {
    SIM_PACKET_NONE,
    SIM_PACKET_DATAGRAM,
    SIM_PACKET_SEGMENT, /* Never duplicated or reordered. */
    SIM_PACKET_RESENT,  /* The same, and recorded as a retransmission. */
    SIM_PACKET_ACK,     /* Not recorded, counted or held, and no event for the node. */
};

struct sim_stack {
    const struct sim_protocol *protocol;
    /* A recorded packet then also reaches the node as a message, if it is up. One that a fault
     * holds comes twice: with `is_held` when it arrives, and without when the hold ends. */
    void (*receive)(struct sim_stack *stack, const struct sim_event *packet, bool is_held);
    void (*ring)(struct sim_stack *stack);        /* The alarm's time has come. */
    void (*close_files)(struct sim_stack *stack); /* Those of a process that has ended. */
    /* Reset the connections with a node; false if there are none. */
    bool (*disconnect)(struct sim_stack *stack, uint32_t peer);
    void (*release)(struct sim_stack *stack);
    uint64_t alarm_ns; /* 0: none. */
};

/* Where the node keeps its stack; NULL at the first boot and after a power cut. */
struct sim_stack **sim_stack_of(struct sim_env *env);
uint64_t sim_stack_now_ns(const struct sim_env *env); /* True time. */
/* Ring at that time, unless the alarm is set for an earlier one. */
void sim_stack_set_alarm(struct sim_env *env, uint64_t when_ns);
void sim_stack_send(struct sim_env *env, enum sim_packet_class class, uint32_t to, uint32_t message,
                    const void *data, uint32_t size_bytes);

/* How long a timer of Linux really takes. */
uint64_t sim_linux_timer_ns(uint64_t now_ns, uint64_t timeout_ns);

struct sim_path {
    uint64_t user_timeout_ns; /* 0: the link has none of its own. */
    bool is_clear;            /* It has no loss or limit, so several packets may travel as one. */
};
struct sim_path sim_stack_path(struct sim_env *env, uint32_t to);

#endif
