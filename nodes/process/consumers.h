/* The clients of the kafka workload as one node sees them. They poll only from offsets that they
 * have reached, and commit only offsets that exist, so the node completes their requests. */
#ifndef NODES_PROCESS_CONSUMERS_H
#define NODES_PROCESS_CONSUMERS_H

#include "nodes/process/body.h"

struct consumers {             /* Zeroed at first; in the node's memory. */
    struct consumed_log *logs; /* The newest comes first. */
};

/* Put the offsets into the body of a poll or a commit. If `follows`, a poll continues where the
 * client's last one ended, in every log that has new messages. Otherwise it names one log, and
 * begins at the operation's offset if the node has seen the offset before it. */
void consumers_request(struct consumers *consumers, struct sim_env *env,
                       const struct sim_operation *operation, bool follows, cJSON *body);

/* The program has acknowledged a send. */
void consumers_sent(struct consumers *consumers, struct sim_env *env,
                    const struct sim_operation *operation, uint64_t offset);

/* The program has answered a poll with `messages`, by log. `offsets` are those of the request; NULL
 * if another node got it. The last offset of each log is added to the object `last`. False if the
 * answer is invalid. */
bool consumers_polled(struct consumers *consumers, struct sim_env *env, uint32_t client,
                      const cJSON *offsets, const cJSON *messages, cJSON *last);

#endif
