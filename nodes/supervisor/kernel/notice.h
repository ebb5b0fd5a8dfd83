/* What a machine tells the node that owns it. */
#ifndef NODES_SUPERVISOR_KERNEL_NOTICE_H
#define NODES_SUPERVISOR_KERNEL_NOTICE_H

#include "sim/node.h"

#define MACHINE_BEGIN_S 1767225600 /* The wall clock when a run begins: 2026-01-01. */

/* TCP and UDP between machines. */
extern const struct sim_protocol machine_protocol;

enum machine_notice_kind {
    MACHINE_OUTPUT,  /* text: a line of standard output, without its end */
    MACHINE_LOG,     /* text: a line of standard error */
    MACHINE_ENDED,   /* status: as waitpid() gives it; text: "exited with code 1" */
    MACHINE_LISTENS, /* status: a TCP or UDP port that it has begun to serve; 0: a Unix socket */
    MACHINE_REPORT,  /* text: the summary of a sanitizer's report */
    /* The machine cannot go on. text: the rest of a sentence whose subject is the program, such as
     * "writes output endlessly". */
    MACHINE_FAILED,
    MACHINE_LIMIT, /* The same, but the program may be right: the host is too slow or too small. */
};

struct machine_notice {
    enum machine_notice_kind kind;
    uint32_t program;
    int status;
    const char *text; /* Valid until the next call with this machine. */
};

/* The signal that has ended a program, also as a shell reports it; 0: none. */
static inline int machine_signal_of(int status)
{
    const int reported = (status >> 8) - 128;
    return status & 0x7f ? status & 0x7f : reported > 0 && reported < 32 ? reported : 0;
}

/* SIGILL, SIGBUS, SIGFPE or SIGSEGV. No program means to end so. */
static inline bool machine_is_trap(int status)
{
    const int signal = machine_signal_of(status);
    return signal == 4 || signal == 7 || signal == 8 || signal == 11;
}

#endif
