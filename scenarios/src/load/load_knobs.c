/* The knobs of links and hosts. */
#include <stdio.h>

#include "scenarios/src/load/load.h"

/* ---- Knobs by their tables ---------------------------------------------------------------- */

/* An amount with a unit, within the knob's limits. */
static bool load_amount(struct load *l, const struct json_at *at, const struct sim_knob *k,
                        uint64_t *value)
{
    const enum units_class class = units_of_knob(k->type);
    if (!load_quantity(l, at, class, value)) {
        return false;
    }
    const bool tacit = *value == 0 && (k->flags & SIM_KNOB_0_IS_TACIT);
    if (!tacit && sim_knob_allows(k, *value)) {
        return true;
    }
    if (k->limits) {
        load_error(l, at, "%s", k->limits);
    } else if (tacit) {
        load_error(l, at, "must be more than %s; without \"%s\" there is no limit",
                   units_format(0, class).text, k->name);
    } else {
        load_error(l, at, "%s must be from %s to %s", k->name, units_format(k->minimum, class).text,
                   units_format(sim_knob_maximum(k), class).text);
    }
    return false;
}

static bool load_signed_amount(struct load *l, const struct json_at *at, const struct sim_knob *k,
                               uint64_t *value)
{
    int64_t amount = 0;
    if (!load_signed(l, at, units_of_knob(k->type), &amount)) {
        return false;
    }
    if (!sim_knob_allows(k, (uint64_t)amount)) {
        return load_error(l, at, "%s", k->limits ? k->limits : "the magnitude is too large");
    }
    *value = (uint64_t)amount;
    return true;
}

/* "20ppm", or "-50ppm..50ppm" for a group whose clocks drift apart. */
static bool load_signed_range(struct load *l, const struct json_at *at, const struct sim_knob *k,
                              void *knobs)
{
    const enum units_class class = units_of_knob(k->type);
    const char *text = cJSON_IsString(at->json) ? at->json->valuestring : "";
    const char *dots = strstr(text, "..");
    char first[64];
    char problem[UNITS_PROBLEM_MAX];
    uint64_t low = 0;
    uint64_t high = 0;
    if (!dots) {
        if (!load_signed_amount(l, at, k, &low)) {
            return false;
        }
        high = low;
    } else {
        (void)snprintf(first, sizeof first, "%.*s", (int)(dots - text < 63 ? dots - text : 63),
                       text);
        if (units_parse_signed(first, class, (int64_t *)&low, problem) ||
            units_parse_signed(dots + 2, class, (int64_t *)&high, problem)) {
            return load_error(l, at, "\"%.40s\": %s", text, problem);
        }
        if ((int64_t)low > (int64_t)high) {
            return load_error(l, at, "the range is reversed");
        }
        if (!sim_knob_allows(k, low) || !sim_knob_allows(k, high)) {
            return load_error(l, at, "%s", k->limits);
        }
    }
    sim_knob_set(k, knobs, low);
    sim_knob_set(k + 1, knobs, high - low);
    return true;
}

/* The integer of a knob. */
static bool load_figure(struct load *l, const struct json_at *at, const struct sim_knob *k,
                        uint64_t *value)
{
    bool flag = false;
    uint32_t figure = 0;
    bool good;
    switch ((enum sim_knob_type)k->type) {
    case SIM_KNOB_FLAG:
        good = load_bool(l, at, &flag);
        *value = flag;
        return good;
    case SIM_KNOB_CHOICE:
        good = load_choice(l, at, k->name, k->choices, &figure);
        *value = figure;
        return good;
    case SIM_KNOB_PROBABILITY:
        good = load_probability(l, at, &figure);
        *value = figure;
        return good;
    case SIM_KNOB_COUNT:
        return load_count(l, at, k->minimum, sim_knob_maximum(k), value);
    case SIM_KNOB_OFFSET:
    case SIM_KNOB_DEVIATION:
        return load_signed_amount(l, at, k, value);
    default:
        return load_amount(l, at, k, value);
    }
}

static bool load_knob(struct load *l, const struct json_at *at, const struct sim_knob *k,
                      void *knobs)
{
    uint64_t value = 0;
    if (sim_knob_is_dist(k)) {
        return load_distribution(l, at, units_of_knob(k->type),
                                 (void *)((char *)knobs + k->offset));
    }
    if (k->type == SIM_KNOB_DRIFT_RANGE) {
        return load_signed_range(l, at, k, knobs);
    }
    const bool good = load_figure(l, at, k, &value);
    if (good) {
        sim_knob_set(k, knobs, value);
    }
    return good;
}

bool load_row(struct load *l, const struct json_at *object, const struct sim_knob *k, void *knobs)
{
    struct json_at member = json_member(object, k->name);
    if (!member.json) {
        return !(k->flags & SIM_KNOB_REQUIRED) || load_required(l, object, k->name, &member);
    }
    if (k->needs && !json_member(object, k->needs).json) {
        return load_error_key(l, &member, "\"%s\" does nothing without \"%s\"", k->name, k->needs);
    }
    if (k->type != SIM_KNOB_OBJECT) {
        return load_knob(l, &member, k, knobs);
    }
    const bool good = load_keys(l, &member, k->name, sim_knob_inside(k), NULL, 0);
    if (good) {
        load_knobs(l, &member, sim_knob_inside(k), (char *)knobs + k->offset);
    }
    return good;
}

uint32_t load_knobs(struct load *l, const struct json_at *at, const struct sim_knob *table,
                    void *knobs)
{
    uint32_t fields = 0;
    for (const struct sim_knob *k = table; k->type != SIM_KNOB_END; k = sim_knob_next(k)) {
        fields |= (uint32_t)(json_member(at, k->name).json != NULL) << k->field;
        load_row(l, at, k, knobs);
    }
    return fields;
}

/* ---- Links ------------------------------------------------------------------------------- */

/* A latency is the whole delay unless the scenario also asks for the zones' base. */
void load_link_knobs(struct load *l, const struct json_at *at, struct sim_link_change *change)
{
    sim_link_knobs_init(&change->knobs);
    change->knobs.use_base = !json_member(at, "latency").json;
    change->fields = load_knobs(l, at, sim_link_table, &change->knobs);
    if (change->fields >> SIM_LINK_LATENCY & 1) {
        change->fields |= UINT32_C(1) << SIM_LINK_USE_BASE;
    }
}

bool load_ends(struct load *l, const struct json_at *at, unsigned flags, struct sim_selection *from,
               struct sim_selection *to, bool *one_way)
{
    const struct json_at between = json_member(at, "between");
    const struct json_at from_at = json_member(at, "from");
    const struct json_at to_at = json_member(at, "to");
    *one_way = false;
    if (between.json) {
        if (from_at.json || to_at.json) {
            return load_error(
                l, at,
                "use either \"between\" (both directions), or \"from\" and \"to\" (one direction)");
        }
        if (!cJSON_IsArray(between.json) || cJSON_GetArraySize(between.json) != 2) {
            return load_expected(l, &between, "two selections, such as [\"n1\", \"zone:a\"]");
        }
        const struct json_at first = json_first(&between);
        const struct json_at second = json_next(&first);
        const bool good = load_selection(l, &first, flags, from);
        return load_selection(l, &second, flags, to) && good;
    }
    load_select_everybody(from);
    load_select_everybody(to);
    *one_way = from_at.json || to_at.json;
    const bool good = load_key_selection(l, at, "from", flags, false, from);
    return load_key_selection(l, at, "to", flags, false, to) && good;
}

/* ---- Hosts ------------------------------------------------------------------------------- */

void load_host_knobs(struct load *l, const struct json_at *object, const char *key,
                     struct sim_host_knobs *host)
{
    const struct json_at at = json_member(object, key);
    if (at.json && load_object(l, &at, LOAD_HOST)) {
        load_knobs(l, &at, sim_host_table, host);
    }
}
