#include "nodes/kafka/common/protocol.h"

#define M(symbol, name) name, name "Response",
static const char *const messages[] = {KAFKA_MESSAGES(M) NULL};
#undef M

const struct sim_protocol kafka_protocol = {.name = "kafka", .messages = messages};

void kafka_send(struct sim_env *env, uint32_t node, uint32_t message, const struct kafka_out *out)
{
    assert(!out->full);
    sim_send_padded(env, node, &kafka_protocol, message, out->bytes, out->size, out->padding);
}
