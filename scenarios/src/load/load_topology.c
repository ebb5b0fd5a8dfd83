/* Zones, the delays and prices between them, and the rules for links. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/values/regions.h"
#include "sim/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

static uint32_t add_region(struct load *l, const struct json_at *at, const char *name)
{
    struct sim_plan *plan = l->plan;
    for (uint32_t i = 0; i < plan->region_count; i++) {
        if (strcasecmp(plan->regions[i], name) == 0) {
            return i;
        }
    }
    char region[SIM_NAME_MAX] = "";
    SIM_APPEND(region, "%s", name);
    return load_append(l, at, &plan->regions, &plan->region_count, SIM_ZONES_MAX, region,
                       sizeof region)
               ? plan->region_count - 1
               : 0;
}

static void add_zone(struct load *l, const struct json_at *at, const char *name, const char *region)
{
    struct sim_plan *plan = l->plan;
    struct sim_plan_zone zone = {.name = ""};
    SIM_APPEND(zone.name, "%s", name);
    if (LOAD_FIND(plan, zone, name) < plan->zone_count) {
        load_error(l, at, "there is a zone \"%s\" already", name);
    } else if (load_append(l, at, &plan->zones, &plan->zone_count, SIM_ZONES_MAX, &zone,
                           sizeof zone)) {
        plan->zones[plan->zone_count - 1].region = add_region(l, at, region);
    }
}

/* A region that the matrix has. */
static bool is_region(struct load *l, const struct json_at *at, const struct regions *regions,
                      const char *name)
{
    if (regions_find(regions, name) < regions->count) {
        return true;
    }
    struct suggestion suggestion = {.word = name};
    for (uint32_t i = 0; i < regions->count; i++) {
        suggest_consider(&suggestion, regions->names[i]);
    }
    char known[200] = "known:";
    for (uint32_t i = 0; i < regions->count; i++) {
        const bool fits = strlen(known) + REGION_NAME_MAX + 8 < sizeof known;
        SIM_APPEND(known, "%s %s", i ? "," : "", fits ? regions->names[i] : "...");
        i = fits ? i : regions->count;
    }
    return load_unknown(l, at, "region", &suggestion, known);
}

/* "zones": {"a": "us-east-1", "b": "us-east-1"}, each in a region of the matrix. */
static void load_zone_map(struct load *l, const struct json_at *at, const struct regions *regions)
{
    JSON_EACH (zone, at) {
        const char *region;
        if (strlen(zone.key) == 0 || strlen(zone.key) >= SIM_NAME_MAX) {
            load_error_key(l, &zone, "a zone's name has from 1 to %d characters", SIM_NAME_MAX - 1);
        } else if (load_text(l, &zone, &region) && is_region(l, &zone, regions, region)) {
            add_zone(l, &zone, zone.key, region);
        }
    }
}

/* "zones": ["a", "b"]: zones of one region, or with a matrix each a region of it. */
static void load_zone_list(struct load *l, const struct json_at *at, const struct regions *regions)
{
    JSON_EACH (zone, at) {
        const char *name;
        if (regions && load_text(l, &zone, &name) && is_region(l, &zone, regions, name)) {
            add_zone(l, &zone, name, name);
        } else if (!regions && load_name(l, &zone, SIM_NAME_MAX - 1, &name)) {
            add_zone(l, &zone, name, "local");
        }
    }
}

/* "regions": {"a": {"b": "70ms"}} */
static bool load_round_trips(struct load *l, const struct json_at *at, struct regions *regions)
{
    const size_t errors = l->scenario->error_count;
    JSON_EACH (of_row, at) {
        const uint32_t from = regions_add(regions, of_row.key);
        if (!cJSON_IsObject(of_row.json) || from == REGIONS_MAX) {
            load_expected(l, &of_row,
                          "a region with its round-trip times, such as \"a\": {\"b\": \"70ms\"}");
            continue;
        }
        JSON_EACH (of_cell, &of_row) {
            const uint32_t to = regions_add(regions, of_cell.key);
            uint64_t time_ns;
            if (to == REGIONS_MAX) {
                load_error_key(l, &of_cell, "at most %d regions, with names of 1 to %d bytes",
                               REGIONS_MAX, REGION_NAME_MAX - 1);
            } else if (load_quantity(l, &of_cell, UNITS_DURATION, &time_ns) && from != to) {
                regions->one_way_ns[from][to] = time_ns / 2;
            }
        }
    }
    return errors == l->scenario->error_count;
}

static bool load_table(struct load *l, const struct json_at *at, struct regions *regions)
{
    struct regions_problem problem;
    char *text = load_named_file(l, at, at->json->valuestring, DECODE_GUESS);
    if (text) {
        load_keep(l, at->json->valuestring, text);
    }
    const bool good = text && regions_read_csv(regions, text, &problem);
    if (text && !good) {
        load_error(l, at, "%.60s:%u: %s", at->json->valuestring, (unsigned)problem.line,
                   problem.message);
    }
    free(text);
    return good;
}

/* The user's own times. One direction of a pair stands for the other, unless both are given. */
static struct regions *load_own_regions(struct load *l, const struct json_at *at)
{
    struct regions *regions = calloc(1, sizeof *regions);
    l->out_of_memory |= !regions;
    if (!regions || !(cJSON_IsObject(at->json) ? load_round_trips : load_table)(l, at, regions)) {
        free(regions);
        return NULL;
    }
    regions->is_own = true;
    for (uint32_t i = 0; i < regions->count * regions->count; i++) {
        uint64_t *time_ns = &regions->one_way_ns[i / regions->count][i % regions->count];
        *time_ns =
            *time_ns ? *time_ns : regions->one_way_ns[i % regions->count][i / regions->count];
    }
    return regions;
}

/* The matrix that "regions" names; NULL if there is none (an error unless the key is absent). */
static struct regions *load_regions(struct load *l, const struct json_at *topology)
{
    const struct json_at at = json_member(topology, "regions");
    uint32_t matrix = 0;
    const char *dot = cJSON_IsString(at.json) ? strrchr(at.json->valuestring, '.') : NULL;
    struct regions *regions = NULL;
    if (cJSON_IsObject(at.json) ||
        (dot && (strcasecmp(dot, ".csv") == 0 || strcasecmp(dot, ".tsv") == 0))) {
        regions = load_own_regions(l, &at);
    } else if (at.json && load_choice(l, &at, "region matrix", regions_matrices, &matrix)) {
        regions = regions_load(regions_matrices[matrix]);
        l->out_of_memory = l->out_of_memory || !regions;
    } else {
        return NULL;
    }
    if (!json_member(topology, "zones").json) {
        load_error(l, &at, "\"regions\" needs \"zones\", which selects the regions to use");
    }
    return regions;
}

/* One-way delay and price from zone to zone. */
static void fill_matrix(struct load *l, const struct json_at *at, const struct regions *regions)
{
    struct sim_plan *plan = l->plan;
    const size_t count = plan->zone_count;
    plan->base_ns = calloc(count * count, sizeof *plan->base_ns);
    plan->price_nano_per_gb = calloc(count * count, sizeof *plan->price_nano_per_gb);
    if (!plan->base_ns || !plan->price_nano_per_gb) {
        l->out_of_memory = true;
        return;
    }
    for (size_t i = 0; i < count * count; i++) {
        const uint32_t from = plan->zones[i / count].region;
        const uint32_t to = plan->zones[i % count].region;
        if (i / count == i % count) {
            plan->base_ns[i] = REGION_SAME_ZONE_NS;
        } else if (from == to) {
            plan->base_ns[i] = REGION_CROSS_ZONE_NS;
            plan->price_nano_per_gb[i] = REGION_CROSS_ZONE_PRICE;
        } else if (regions) {
            plan->base_ns[i] = regions->one_way_ns[regions_find(regions, plan->regions[from])]
                                                  [regions_find(regions, plan->regions[to])];
            plan->price_nano_per_gb[i] = REGION_CROSS_REGION_PRICE;
            if (regions->is_own && plan->base_ns[i] == 0 && from < to) {
                load_error(l, at, "\"regions\" has no round-trip time between %s and %s",
                           plan->regions[from], plan->regions[to]);
            }
        }
    }
}

static void load_topology_zones(struct load *l, const struct json_at *topology)
{
    struct regions *regions = load_regions(l, topology);
    const struct json_at at = json_member(topology, "zones");
    const bool named_matrix = json_member(topology, "regions").json != NULL;
    if (at.json && named_matrix && !regions) {
        l->groups_are_known = false; /* An error was reported already, and the zones are unknown. */
    } else if (cJSON_IsArray(at.json) && at.json->child) {
        load_zone_list(l, &at, regions);
    } else if (cJSON_IsObject(at.json) && at.json->child && !regions) {
        load_error(l, &at,
                   "zones in regions need \"regions\", the name of a matrix such as \"aws-2025\"; "
                   "zones within one region are an array of names");
    } else if (cJSON_IsObject(at.json) && at.json->child) {
        load_zone_map(l, &at, regions);
    } else if (at.json) {
        load_expected(l, &at,
                      "zones: an array of names, or an object such as "
                      "{\"a\": \"us-east-1\"}");
    }
    if (l->plan->zone_count == 0) {
        add_zone(l, topology, "local", "local");
    }
    if (!l->out_of_memory) {
        fill_matrix(l, &at, regions);
    }
    free(regions);
}

void load_topology(struct load *l, const struct json_at *root)
{
    const struct json_at at = json_member(root, "topology");
    sim_host_knobs_init(&l->host);
    if (at.json && !load_object(l, &at, LOAD_TOPOLOGY)) {
        l->groups_are_known = false;
    }
    load_topology_zones(l, &at);
    load_host_knobs(l, &at, "hosts", &l->host);
}

bool load_zone(struct load *l, const struct json_at *at, uint32_t *zone)
{
    const struct load_list list = {l->plan->zones, sizeof *l->plan->zones, l->plan->zone_count,
                                   l->groups_are_known ? "zone" : NULL,
                                   "zones are in topology.zones"};
    return load_listed(l, at, &list, zone);
}

void load_zones(struct load *l, const struct json_at *at, struct load_zones *zones)
{
    const struct json_at one = json_member(at, "zone");
    const struct json_at many = json_member(at, "zones");
    *zones = (struct load_zones){.count = 1};
    if (one.json && many.json) {
        load_error(l, &many, "either \"zone\" or \"zones\", not both");
    } else if (one.json) {
        load_zone(l, &one, &zones->zones[0]);
    } else if (many.json && load_array(l, &many, SIM_ZONES_MAX)) {
        uint32_t count = 0;
        JSON_EACH (element, &many) {
            load_zone(l, &element, &zones->zones[count++]);
        }
        if (count == 0) {
            load_expected(l, &many, "at least one zone");
        }
        zones->count = count ? count : 1;
    } else if (!many.json && l->plan->zone_count > 1 && l->groups_are_known) {
        load_error(l, at,
                   "\"zone\" (or \"zones\", assigned round-robin) is missing: there are %u zones",
                   (unsigned)l->plan->zone_count);
    }
}

static void review_jitter(struct load *l, const struct json_at *rule,
                          const struct sim_link_change *change)
{
    static const struct sim_dist zero;
    const struct json_at at = json_member(rule, "jitter");
    if (at.json && l->plan->region_count > 1 && sim_dist_equal(&change->knobs.jitter, &zero)) {
        char path[200];
        json_path(&at, path, sizeof path);
        load_warning(l, path,
                     "jitter multiplies the delay between regions, so 0% removes all distance; "
                     "\"100%\" means no jitter");
    }
}

static void load_rule(struct load *l, const struct json_at *at)
{
    struct sim_link_rule rule = {.both_ways = true};
    if (!load_object(l, at, LOAD_LINK)) {
        return;
    }
    bool one_way;
    load_ends(l, at, LOAD_STATIC, &rule.from, &rule.to, &one_way);
    rule.both_ways = !one_way;
    load_link_knobs(l, at, &rule.change);
    review_jitter(l, at, &rule.change);
    load_append(l, at, &l->plan->links, &l->plan->link_count, SIM_LINK_RULES_MAX, &rule,
                sizeof rule);
}

void load_links(struct load *l, const struct json_at *root)
{
    const struct json_at topology = json_member(root, "topology");
    const struct json_at at = json_member(&topology, "links");
    if (!cJSON_IsObject(at.json)) {
        load_each(l, &topology, "links", SIM_LINK_RULES_MAX, load_rule);
        return;
    }
    /* {"default": knobs}: the same for every link. */
    JSON_EACH (rule, &at) {
        if (strcmp(rule.key, "default") == 0) {
            load_rule(l, &rule);
        } else {
            load_error_key(l, &rule,
                           "unknown key \"%.60s\"; links are an array of rules, or "
                           "an object with the key default",
                           rule.key);
        }
    }
}
