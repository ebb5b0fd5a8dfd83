/* Distributions: "1ms", "1ms..10ms", {"exponential": "5ms"}, {"mixture": [...]}, a table's name. */
#include "scenarios/src/load/load.h"
#include "scenarios/src/values/regions.h"

#include <stdio.h>

/* An example of a value of the class, for messages. */
static void expected_text(enum units_class class, char *text, size_t size_bytes)
{
    snprintf(text, size_bytes,
             "%s, a range such as %s, or a distribution such as "
             "{\"exponential\": %s}",
             units_example(class),
             class == UNITS_DURATION ? "\"1ms..10ms\""
             : class == UNITS_SHARE  ? "\"95%..110%\""
                                     : "\"0ppm..50ppm\"",
             class == UNITS_DURATION ? "\"5ms\""
             : class == UNITS_SHARE  ? "\"5%\""
                                     : "\"20ppm\"");
}

static bool load_plain(struct load *l, const struct json_at *at, enum units_class class,
                       struct sim_dist *dist)
{
    const char *text = cJSON_IsString(at->json) ? at->json->valuestring : "";
    const bool named = (*text >= 'a' && *text <= 'z') || (*text >= 'A' && *text <= 'Z');
    if (named && class == UNITS_SHARE) {
        if (regions_jitter(text, dist)) {
            return true;
        }
        struct suggestion suggestion = {.word = text};
        suggest_among(&suggestion, regions_jitters);
        return load_unknown(l, at, "jitter table", &suggestion, "known: planetlab, cloud, devices");
    }
    uint64_t low = 0;
    uint64_t high = 0;
    if (!load_range(l, at, class, &low, &high)) {
        return false;
    }
    *dist = low == high ? (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a = low}
                        : (struct sim_dist){.kind = SIM_DIST_UNIFORM, .a = low, .b = high};
    return true;
}

static bool load_parameter(struct load *l, const struct json_at *object, const char *key,
                           enum units_class class, uint64_t *value)
{
    struct json_at at;
    return load_required(l, object, key, &at) && load_quantity(l, &at, class, value);
}

/* Load the value of a key such as "exponential", in a distribution or a mixture's part. */
static bool load_shape(struct load *l, const struct json_at *at, enum units_class class,
                       struct sim_dist *dist)
{
    if (strcmp(at->key, "lognormal") == 0) {
        dist->kind = SIM_DIST_LOGNORMAL;
        return load_object(l, at, LOAD_LOGNORMAL) &&
               load_parameter(l, at, "median", class, &dist->a) &&
               load_parameter(l, at, "sigma", UNITS_SHARE, &dist->b);
    }
    if (strcmp(at->key, "pareto") == 0) {
        dist->kind = SIM_DIST_PARETO;
        return load_object(l, at, LOAD_PARETO) &&
               load_parameter(l, at, "minimum", class, &dist->a) &&
               load_parameter(l, at, "alpha", UNITS_SHARE, &dist->b);
    }
    if (strcmp(at->key, "exponential") == 0) {
        dist->kind = SIM_DIST_EXPONENTIAL;
        return load_quantity(l, at, class, &dist->a);
    }
    if (strcmp(at->key, "constant") == 0) {
        dist->kind = SIM_DIST_CONSTANT;
        return load_quantity(l, at, class, &dist->a);
    }
    dist->kind = SIM_DIST_UNIFORM;
    return load_range(l, at, class, &dist->a, &dist->b);
}

/* The one key of the object that is not among `others`. False if there is none or another. */
static bool only_shape(struct load *l, const struct json_at *at, const char *other,
                       struct json_at *shape)
{
    uint32_t count = 0;
    JSON_EACH (member, at) {
        if (strcmp(member.key, other) != 0) {
            *shape = member;
            count++;
        }
    }
    return count == 1 ||
           load_error(l, at, "expected one of constant, uniform, exponential, lognormal, pareto%s",
                      strcmp(other, "cap") == 0 ? ", mixture, quantiles" : "");
}

static bool load_part(struct load *l, const struct json_at *at, enum units_class class,
                      struct sim_dist_part *part)
{
    struct json_at weight;
    struct json_at shape;
    const size_t errors = l->scenario->error_count;
    if (!load_object(l, at, LOAD_MIXTURE_PART) || l->scenario->error_count != errors ||
        !load_required(l, at, "weight", &weight) ||
        !load_probability(l, &weight, &part->weight_ppm) || !only_shape(l, at, "weight", &shape)) {
        return false;
    }
    struct sim_dist dist = {0};
    if (!load_shape(l, &shape, class, &dist)) {
        return false;
    }
    part->kind = dist.kind;
    part->a = dist.a;
    part->b = dist.b;
    return true;
}

static bool load_mixture(struct load *l, const struct json_at *at, enum units_class class,
                         struct sim_dist *dist)
{
    dist->kind = SIM_DIST_MIXTURE;
    if (!load_array(l, at, SIM_DIST_PARTS_MAX)) {
        return false;
    }
    bool good = true;
    JSON_EACH (element, at) {
        good = load_part(l, &element, class, &dist->parts[dist->count++]) && good;
    }
    return good;
}

static bool load_quantiles(struct load *l, const struct json_at *at, enum units_class class,
                           struct sim_dist *dist)
{
    dist->kind = SIM_DIST_QUANTILES;
    if (!cJSON_IsObject(at->json)) {
        return load_expected(l, at, "an object such as {\"50%\": \"1ms\", \"99%\": \"5ms\"}");
    }
    bool good = true;
    JSON_EACH (point, at) {
        uint64_t ppb = 0;
        uint64_t value = 0;
        char problem[UNITS_PROBLEM_MAX];
        if (dist->count == SIM_DIST_POINTS_MAX) {
            return load_error(l, at, "too many: at most %d quantiles", SIM_DIST_POINTS_MAX);
        }
        if (units_parse(point.key, UNITS_DRIFT, &ppb, problem) || ppb > 1000 * SIM_PPM) {
            good = load_error_key(l, &point,
                                  "expected a quantile from \"0%%\" to \"100%%\", found "
                                  "\"%.40s\"",
                                  point.key);
            continue;
        }
        good = load_quantity(l, &point, class, &value) && good;
        dist->points[dist->count++] = (struct sim_dist_point){(uint32_t)ppb, value};
    }
    return good;
}

static bool load_described(struct load *l, const struct json_at *at, enum units_class class,
                           struct sim_dist *dist)
{
    struct json_at shape;
    const size_t errors = l->scenario->error_count;
    if (!load_object(l, at, LOAD_DISTRIBUTION) || l->scenario->error_count != errors ||
        (json_member(at, "cap").json && !load_parameter(l, at, "cap", class, &dist->cap)) ||
        !only_shape(l, at, "cap", &shape)) {
        return false;
    }
    if (strcmp(shape.key, "mixture") == 0) {
        return load_mixture(l, &shape, class, dist);
    }
    if (strcmp(shape.key, "quantiles") == 0) {
        return load_quantiles(l, &shape, class, dist);
    }
    return load_shape(l, &shape, class, dist);
}

static bool has_mean(const struct sim_dist *dist)
{
    bool infinite = dist->kind == SIM_DIST_PARETO && dist->b <= SIM_PPM;
    for (uint32_t i = 0; dist->kind == SIM_DIST_MIXTURE && i < dist->count; i++) {
        infinite |= dist->parts[i].kind == SIM_DIST_PARETO && dist->parts[i].b <= SIM_PPM;
    }
    return !infinite || dist->cap > 0;
}

bool load_distribution(struct load *l, const struct json_at *at, enum units_class class,
                       struct sim_dist *dist)
{
    struct sim_dist loaded = {0};
    bool good;
    if (cJSON_IsObject(at->json)) {
        good = load_described(l, at, class, &loaded);
    } else if (cJSON_IsString(at->json) || (cJSON_IsNumber(at->json) && class == UNITS_SHARE)) {
        good = load_plain(l, at, class, &loaded);
    } else {
        char expected[200];
        expected_text(class, expected, sizeof expected);
        return load_expected(l, at, expected);
    }
    if (!good) {
        return false;
    }
    const char *problem = sim_dist_problem(&loaded);
    if (problem) {
        return load_error(l, at, "invalid distribution: %s", problem);
    }
    if (!has_mean(&loaded)) {
        char path[200];
        json_path(at, path, sizeof path);
        load_warning(l, path,
                     "a Pareto distribution with alpha <= 1 has no mean, so measured means and "
                     "rates do not converge; compare quantiles, or give a \"cap\"");
    }
    *dist = loaded;
    return true;
}
