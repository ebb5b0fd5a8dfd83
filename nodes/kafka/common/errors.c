#include "nodes/kafka/common/errors.h"

const char *kafka_error_name(int error)
{
    switch (error) {
#define E(name, code)                                                                              \
    case (code):                                                                                   \
        return #name;
        KAFKA_ERRORS(E)
#undef E
    default:
        return "UNKNOWN";
    }
}
