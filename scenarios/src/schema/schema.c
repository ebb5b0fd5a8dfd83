#include "scenarios/src/schema/schema.h"

#include "scenarios/src/schema/schema_internal.h"
#include "scenarios/src/values/data.h"
#include "scenarios/src/values/regions.h"

static void put_lists(cJSON *defs)
{
    schema_all_names(defs, "cloud", regions_matrices);
    schema_all_names(defs, "live_part", load_live_parts);
    cJSON *shares =
        write_object(cJSON_GetObjectItemCaseSensitive(defs, "expect_over_seeds"), "properties");
    cJSON *verdicts = write_object(cJSON_GetObjectItemCaseSensitive(defs, "expect"), "properties");
    for (uint32_t i = 0; i < SIM_CHECK_COUNT; i++) {
        write_text(write_object(verdicts, sim_check_infos[i].name), "$ref", "#/$defs/verdict");
        write_text(write_object(shares, sim_check_infos[i].name), "$ref", "#/$defs/verdict_shares");
        schema_name(defs, "check", sim_check_infos[i].name);
    }
    for (uint32_t i = 0; i < sim_metric_count; i++) {
        const struct sim_measure measure = {i};
        const struct sim_measure_name name = sim_measure_name(NULL, &measure, false);
        schema_name(defs, "measure", name.text);
        if (sim_measure_unit(sim_measure_name(NULL, &measure, true).text, &(size_t){0}) ==
            SIM_UNIT_BYTES) {
            cJSON *size = write_object(verdicts, name.text);
            write_text(size, "$ref", "#/$defs/bound");
            write_text(size, "pattern", "[0-9B]$");
        }
    }
    for (uint32_t i = 0; i < SIM_VERDICT_COUNT; i++) {
        schema_name(defs, "verdict", sim_verdict_name(i));
    }
    schema_name(defs, "verdict", "sometimes");
    for (uint32_t i = 0; i < SIM_SWARM_FAMILY_COUNT; i++) {
        schema_name(defs, "family", sim_swarm_family_name(i));
    }
    schema_all_names(defs, "report", load_reports);
    schema_all_names(defs, "shape", load_partition_shapes);
}

char *scenario_schema(void)
{
    cJSON *root = cJSON_CreateObject();
    cJSON *defs = cJSON_Parse(data_text("", "values"));
    write_text(root, "$schema", "https://json-schema.org/draft/2020-12/schema");
    write_text(root, "title", "Fallacy scenario");
    schema_object(root, &load_objects[LOAD_SCENARIO]);
    schema_reference(write_element(write_array(root, "allOf")), "ends");
    for (uint32_t i = LOAD_SCENARIO + 1; i < LOAD_OBJECT_COUNT; i++) {
        schema_object(write_object(defs, load_objects[i].name), &load_objects[i]);
    }
    schema_fault(cJSON_GetObjectItemCaseSensitive(defs, load_objects[LOAD_FAULT].name));
    schema_families(cJSON_GetObjectItemCaseSensitive(defs, load_objects[LOAD_SWARM].name));
    if (defs) {
        schema_delays(defs);
    }
    schema_operations(defs);
    put_lists(defs);
    schema_kinds(defs);
    const bool whole = defs && cJSON_AddItemToObject(root, "$defs", defs);
    if (!whole) {
        cJSON_Delete(defs);
    }
    char *text = whole ? write_print(root) : NULL;
    cJSON_Delete(root);
    return text;
}
