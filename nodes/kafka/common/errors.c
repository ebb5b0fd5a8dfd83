#include "nodes/kafka/common/errors.h"

const char *kafka_error_name(int error)
{
    switch (error) {
#define E(name, code)                                                                              \
    case (code):                                                                                   \
        return #name;
        KAFKA_ERRORS(E)
#undef E
#define C(name, code, text)                                                                        \
    case (code):                                                                                   \
        return text;
        KAFKA_CLIENT_ERRORS(C)
#undef C
    default:
        return "UNKNOWN";
    }
}
