#include "nodes/registry.h"

/* By its meson.build: KIND(echo)KIND(raft)... */
#define KIND(name) extern const struct sim_node_kind name##_kind;
FALLACY_KINDS
#undef KIND

#ifdef FALLACY_LIBRAFT
const char node_registry_libraft[] = FALLACY_LIBRAFT;
#else
const char node_registry_libraft[] = "";
#endif

#define KIND(name) &name##_kind,
static const struct sim_node_kind *kinds[NODE_REGISTRY_MAX] = {FALLACY_KINDS};
#undef KIND

const struct sim_node_kind *const *node_registry_kinds(size_t *count)
{
    for (*count = 0; *count < NODE_REGISTRY_MAX && kinds[*count]; ++*count) {
    }
    return kinds;
}

bool node_registry_add(const struct sim_node_kind *kind)
{
    size_t count;
    (void)node_registry_kinds(&count);
    if (count == NODE_REGISTRY_MAX) {
        return false;
    }
    kinds[count] = kind;
    return true;
}

const struct sim_node_kind *node_registry_find(const char *name)
{
    for (size_t i = 0; i < NODE_REGISTRY_MAX && kinds[i]; i++) {
        if (strcmp(kinds[i]->name, name) == 0) {
            return kinds[i];
        }
    }
    return NULL;
}
