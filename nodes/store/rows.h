/* A service's local database: numbered tables in memory, whose rows are saved in the journal.
 *
 * A row is a struct of uint64_t members, of which the first is the key. All rows of one record
 * survive a crash together or not at all, so a record is a local transaction:
 *
 *     store_begin(s, 0);
 *     store_put_row(s, tables, STOCK, stock);
 *     store_put_row(s, tables, RESERVATIONS, reservation);
 *     store_append(s); */
#ifndef NODES_STORE_ROWS_H
#define NODES_STORE_ROWS_H

#include "nodes/store/store.h"

#define STORE_TABLE(type) ((struct kv_table){.row_words = sizeof(type) / sizeof(uint64_t)})

/* The functions of nodes/kv/table.h for such rows. A row is valid until its table grows. */
static inline void *store_row(struct store *s, struct kv_table *table, uint64_t key)
{
    return kv_table_put(table, s->env, key);
}

static inline void *store_find(const struct kv_table *table, uint64_t key)
{
    return kv_table_find(table, key);
}

/* NULL behind the last row. */
static inline void *store_row_at(const struct kv_table *table, uint64_t index)
{
    return index < table->count ? kv_table_row(table, (uint32_t)index) : NULL;
}

void store_put_row(struct store *s, uint32_t table, const void *row);
/* A transaction of one row. */
void store_save_row(struct store *s, uint32_t table, const void *row);
void store_replay_rows(void *state, struct store_packet *record);

/* The address of a member of the group that a setting names. */
uint32_t store_member(const struct store *s, uint32_t setting, uint32_t place);

/* Refuse a setting that names a group of another kind. */
void store_review_kind(const struct sim_plan *plan, uint32_t group, struct sim_review *review,
                       uint32_t setting, const struct sim_node_kind *kind);

#endif
