/* Shared by the two passes over Jepsen's histories of objects: jepsen_survey.c determines the
 * object, jepsen_object.c reads the operations. */
#ifndef REPORTS_FORMATS_JEPSEN_OBJECT_INTERNAL_H
#define REPORTS_FORMATS_JEPSEN_OBJECT_INTERNAL_H

#include "reports/formats/jepsen/jepsen_event.h"
#include "reports/formats/jepsen/jepsen_object.h"

/* The value of an :invoke. */
enum { JEPSEN_TAKES_NOTHING, JEPSEN_TAKES_VALUE, JEPSEN_TAKES_PAIR };

struct jepsen_function {
    const char *name;
    uint8_t action; /* enum sim_action */
    uint8_t takes;  /* JEPSEN_TAKES_.. */
    bool of_kv;     /* Only key-value stores have this function. */
};

/* The function of this name; NULL if there is none. */
const struct jepsen_function *jepsen_function_of(const struct edn *keyword);

/* Determine the object, if it is SIM_OBJECT_COUNT (it stays so if it is ambiguous), and whether
 * values come with a key. Reads only as far as needed. Problems are not reported here, since the
 * second pass finds them again. */
void jepsen_survey(const char *bytes, size_t size_bytes, uint32_t *object, bool *pairs);

static inline bool jepsen_is_collection(const struct edn *edn)
{
    return edn->token >= EDN_VECTOR;
}

#endif
