/* What a machine tells the node that owns it. */
#ifndef NODES_SUPERVISOR_NOTICE_H
#define NODES_SUPERVISOR_NOTICE_H

#include "sim/node.h"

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

#endif
