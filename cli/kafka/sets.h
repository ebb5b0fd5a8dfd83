/* The option --set of `fallacy kafka`, which takes a broker setting by its name alone. */
#ifndef CLI_KAFKA_SETS_H
#define CLI_KAFKA_SETS_H

#include "cli/common/options.h"
#include "cli/kafka/cluster/cluster.h"

/* "nodes[GROUP].config.NAME=VALUE" for a server setting, else a copy; to be freed. */
char *sets_with_path(const char *set, uint32_t group);
/* Replace the values by copies in which each broker setting has its path in the scenario `file`.
 * False after a message. Release them in either case. */
bool sets_place(const char *file, struct option_list *sets);
void sets_release(struct option_list *sets);

/* Load a scenario and its cluster. False after a message. Release both in either case. */
bool sets_load(struct cluster *c, struct scenario *scenario, const char *file,
               const struct option_list *sets);

/* Add a gap for each value whose key the model lacks. */
void sets_find_ignored(const struct scenario *scenario, const struct option_list *sets,
                       struct gaps *gaps);
/* Add a gap for each value without which `what-if`, or `plan`, would be given the same cluster. */
void sets_find_idle(struct cluster *c, const struct option_list *sets, bool plans,
                    struct gaps *gaps);

#endif
