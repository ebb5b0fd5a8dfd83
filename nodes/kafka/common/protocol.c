#include "nodes/kafka/common/protocol.h"

#define M(symbol, name) name, name "Response",
static const char *const messages[] = {KAFKA_MESSAGES(M) NULL};
#undef M

const struct sim_protocol kafka_protocol = {.name = "kafka", .messages = messages};
