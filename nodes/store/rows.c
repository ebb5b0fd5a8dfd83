#include "nodes/store/rows.h"

#include <stdio.h>

void store_put_row(struct store *s, uint32_t table, const void *row)
{
    store_put(s, table);
    store_put_words(s, row, s->tables[table].row_words);
}

void store_save_row(struct store *s, uint32_t table, const void *row)
{
    store_begin(s, 0);
    store_put_row(s, table, row);
    store_append(s);
}

void store_replay_rows(void *state, struct store_packet *record)
{
    struct store *s = state;
    while (record->left > 0) {
        struct kv_table *table = &s->tables[store_take(record)];
        uint64_t *row = store_row(s, table, store_take(record));
        if (!row) {
            return;
        }
        store_take_words(record, row + 1, table->row_words - 1);
    }
}

uint32_t store_member(const struct store *s, uint32_t setting, uint32_t place)
{
    const uint32_t group = (uint32_t)sim_setting(s->env, setting);
    return store_address(s, sim_group_member_of(s->env, group, place));
}

void store_review_kind(const struct sim_plan *plan, uint32_t group, struct sim_review *review,
                       uint32_t setting, const struct sim_node_kind *kind)
{
    const struct sim_plan_node *node = sim_group_node(plan, group);
    const int64_t named = node->settings[setting].low;
    if (named >= 0 && sim_group_node(plan, (uint32_t)named)->kind != kind) {
        char text[100];
        (void)snprintf(text, sizeof text, "expected a group of kind %s", kind->name);
        review->refuse(review, node->kind->settings[setting].name, text);
    }
}
