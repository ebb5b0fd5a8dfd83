/* Reads any bytes as a product.json. There must be no crash, but a description whose texts all
 * exist, or a problem with its place. */
#include "nodes/server/server.h"
#include "nodes/supervisor/machine.h"
#include "scenarios/src/servers/description.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Only the expansion of placeholders needs these two. */
void machine_address(uint32_t node, char address[MACHINE_ADDRESS_BYTES])
{
    abort();
}

uint32_t server_place(const struct sim_env *env)
{
    abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct server_description d;
    char problem[DESCRIPTION_PROBLEM_MAX];
    if (description_read(&d, (const char *)data, size, problem)) {
        const char *const texts[] = {d.command, d.adapter, d.binary, d.peer, d.joins};
        for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
            REQUIRE(texts[i] && !server_unknown_placeholder(texts[i]));
        }
        const cJSON *file;
        cJSON_ArrayForEach(file, d.files)
        {
            REQUIRE(file->valuestring);
        }
        for (uint32_t i = 0; i < d.rules.count; i++) {
            REQUIRE(d.rules.list[i].match[0] && d.rules.list[i].role <= SIM_ROLE_LEADER);
        }
    } else {
        REQUIRE(strchr(problem, ':'));
    }
    cJSON_Delete(d.tree);
    return 0;
}
