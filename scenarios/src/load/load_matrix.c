/* "matrix": {"nodes[0].config.pre_vote": [true, false]}: what a lab varies. The values are checked
 * when the lab puts them in place. */
#include "scenarios/src/load/load.h"

void load_matrix(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "matrix");
    if (!at.json) {
        return;
    }
    const int count = cJSON_GetArraySize(at.json);
    if (!cJSON_IsObject(at.json) || count == 0) {
        load_expected(l, &at, "settings and their values, such as {\"nodes[0].count\": [3, 5]}");
        return;
    }
    if (count > SCENARIO_AXES_MAX) {
        load_error(l, &at, "the limit is %d settings, but there are %d", SCENARIO_AXES_MAX, count);
        return;
    }
    uint64_t cells = 1;
    JSON_EACH (axis, &at) {
        const int values = cJSON_IsArray(axis.json) ? cJSON_GetArraySize(axis.json) : 0;
        if (values == 0) {
            load_expected(l, &axis, "an array of values, such as [true, false]");
        }
        cells *= (uint64_t)values;
        if (cells > SCENARIO_CELLS_MAX) {
            load_error(l, &at, "too many combinations; the limit is %d", SCENARIO_CELLS_MAX);
            return;
        }
    }
}
