#include "nodes/kafka/common/protocol.h"

#define M(symbol, name) name, name "Response",
static const char *const messages[] = {KAFKA_MESSAGES(M) NULL};
#undef M

const struct sim_protocol kafka_protocol = {.name = "kafka", .messages = messages};

struct kafka_out kafka_message_new(struct sim_env *env, uint32_t capacity)
{
    uint8_t *bytes = sim_alloc(env, capacity > 0 ? capacity : 1);
    return (struct kafka_out){.bytes = bytes, .capacity = bytes ? capacity : 0, .full = !bytes};
}

struct kafka_out kafka_message_copy(struct sim_env *env, const uint8_t *bytes, uint32_t size_bytes)
{
    struct kafka_out out = kafka_message_new(env, size_bytes);
    kafka_put_bytes(&out, bytes, size_bytes);
    return out;
}

void kafka_send(struct sim_env *env, uint32_t node, uint32_t message, const struct kafka_out *out)
{
    assert(!out->full);
    sim_send_padded(env, node, &kafka_protocol, message, out->bytes, out->size, out->padding);
}

void kafka_send_and_release(struct sim_env *env, uint32_t node, uint32_t message,
                            const struct kafka_out *out)
{
    if (out->bytes) {
        kafka_send(env, node, message, out);
        sim_release(env, out->bytes);
    }
}

struct sim_event kafka_message_event(uint32_t from, uint32_t message, const uint8_t *bytes,
                                     uint32_t size_bytes)
{
    return (struct sim_event){.kind = SIM_EVENT_MESSAGE,
                              .protocol = &kafka_protocol,
                              .message_kind = message,
                              .from = from,
                              .data = bytes,
                              .size_bytes = size_bytes};
}
