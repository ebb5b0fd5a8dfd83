/* The stores of a history: each group of nodes has separate registers and lists. */
#include "reports/export/export_internal.h"
#include "sim/base/heap.h"

#include <inttypes.h>
#include <stdlib.h>

uint32_t export_store(struct export_history *h, const char *name)
{
    uint32_t i = 0;
    while (i < h->store_count && strcmp(h->stores[i], name) != 0) {
        i++;
    }
    if (i == h->store_count) {
        if (!sim_heap_room(&h->stores, i, sizeof *h->stores)) {
            return UINT32_MAX;
        }
        (void)snprintf(h->stores[i], sizeof *h->stores, "%s", name);
        h->store_count++;
    }
    return i;
}

const char *export_store_of(const struct export_history *h, const struct export_operation *o)
{
    return h->store_count > 1 ? h->stores[o->store] : "";
}

void export_put_key(struct export *x, const struct export_history *h,
                    const struct export_operation *o, uint64_t key)
{
    if (h->store_count > 1) {
        fprintf(x->out, "\"%s/%" PRIu64 "\"", export_store_of(h, o), key);
    } else {
        fprintf(x->out, "%" PRIu64, key);
    }
}

enum sim_status export_check_only_store(struct export *x, const struct export_history *h)
{
    const char *first = NULL;
    for (size_t i = 0; x->request->one_key && i < h->operation_count; i++) {
        const char *store = export_store_of(h, &h->operations[i]);
        if (first && strcmp(first, store) != 0) {
            return reading_fail(x->reading,
                                "%s holds key %" PRIu64
                                " of several stores; choose --key %s/%" PRIu64
                                " or --key %s/%" PRIu64,
                                reading_file(x->reading), x->request->key, first, x->request->key,
                                store, x->request->key);
        }
        first = store;
    }
    return SIM_OK;
}
