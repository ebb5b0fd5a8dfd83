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
    MACHINE_LISTENS, /* status: a TCP port on which the program has begun to listen */
    MACHINE_REFUSED, /* text: a system call that is not simulated and failed; once for each */
    /* The machine cannot go on: a limit, an endless loop. text: the rest of a sentence whose
     * subject is the program, such as "computed for 10 s without a system call". */
    MACHINE_FAILED,
};

struct machine_notice {
    enum machine_notice_kind kind;
    uint32_t program;
    int status;
    const char *text; /* Valid until the next call with this machine. */
};

#endif
