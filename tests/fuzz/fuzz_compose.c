/* Reads any bytes as a compose project. Form feeds separate the first file, an override file, the
 * text of every env file, and that of every other file. There must be no crash, but the configs of
 * all services or a problem with its file. */
#include "scenarios/src/compose/compose_internal.h"
#include "tests/fuzz/require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum part { FIRST, SECOND, ENV, OTHER, PART_COUNT };
static const char *parts[PART_COUNT];

static char *read_part(const char *file)
{
    const char *text = parts[strcmp(file, "1") == 0   ? FIRST
                             : strcmp(file, "2") == 0 ? SECOND
                             : strstr(file, "env")    ? ENV
                                                      : OTHER];
    return text ? strdup(text) : NULL;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct compose c = {.read_file = read_part};
    char *text = size ? strndup((const char *)data, size) : NULL, *rest = text;
    for (size_t i = 0; i < PART_COUNT; i++) {
        parts[i] = strsep(&rest, "\f");
    }
    compose_read_files(&c,
                       compose_own(&c, cJSON_Parse(parts[SECOND] ? "[\"1\", \"2\"]" : "[\"1\"]")));
    compose_review(&c, NULL);
    if (!c.problem) {
        YAML_TREE_EACH (service, c.project, "services") {
            REQUIRE(compose_config(&c, service));
        }
        REQUIRE(compose_config(&c, NULL));
    }
    REQUIRE(!c.problem || (*c.problem && c.problem_file));
    compose_release(&c);
    free(text);
    return 0;
}
