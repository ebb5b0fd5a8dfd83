/* The compose reader, and compose files on the command line. Nothing here starts a service. */
#include "scenarios/src/compose/compose_internal.h"
#include "scenarios/src/load/load.h"
#include "tests/support/command_line.h"

#define PROJECT "tests/services/compose/"
#define SERVICE "services:\n  a:\n    command: sleep 9\n    "

TestSuite(compose, .init = make_folder, .fini = remove_folder);

static void shorten_paths(cJSON *config)
{
    YAML_TREE_EACH (mount, config, "volumes") {
        const char *path = strstr(yaml_tree_text(mount, "source"), PROJECT);
        if (path) {
            compose_put_text(mount, "source", path + strlen(PROJECT));
        }
    }
}

/* The expected values agree with `docker compose config`. */
Test(compose, reads_the_forms_of_the_specification)
{
    struct compose c = {0};
    char *text = load_read_file(PROJECT "configs.json", &(size_t){0}, &(const char *){NULL});
    const cJSON *expected = compose_own(&c, cJSON_Parse(text));
    free(text);
    compose_open(&c, PROJECT,
                 compose_own(&c, cJSON_Parse("[\"compose.yaml\", \"compose.override.yaml\"]")));
    compose_review(&c, NULL);
    cr_expect_eq(cJSON_GetArraySize(yaml_tree_get(c.project, "services")),
                 cJSON_GetArraySize(expected));
    YAML_TREE_EACH (service, c.project, "services") {
        cJSON *config = compose_config(&c, service);
        shorten_paths(config);
        text = cJSON_PrintUnformatted(config);
        cr_expect(cJSON_Compare(config, compose_member(expected, service->string), true), "%s",
                  text);
        cJSON_free(text);
    }
    cr_expect_null(c.problem, "%s", c.problem);
    compose_release(&c);
}

Test(compose, imports_images_but_does_not_run_them)
{
    EXPECT_EXIT(0, ("import " PROJECT "compose.yaml"), "compose.override.yaml",
                "\"spare\": [\"web\"]",
                "no effect: db.labels, web.deploy.restart_policy.delay, networks.back.driver");
    EXPECT_EXIT(2, "run " PROJECT "compose.yaml -- true", "not supported yet (db, web, test)",
                "!reset");
    EXPECT_EXIT(2, "run " PROJECT "compose.yaml --profile tools", "(db, web, debug, test)");
    cr_assert_eq(setenv("COMPOSE_PROFILES", "a,tools", 1), 0);
    EXPECT_EXIT(2, "run " PROJECT "compose.yaml", "(db, web, debug, test)");
    EXPECT_EXIT(2, "run " PROJECT "compose.yaml pytest", "follows after --");
}

Test(compose, names_the_place_and_the_cause_of_bad_input)
{
    static const char *const wrong[][2] = {
        {SERVICE "enviroment: [A=hunter2]",
         "c.yaml:4: a has the unknown key 'enviroment'; did you mean 'environment'?"},
        {SERVICE "user: ${NO_SUCH:?who}", ":4: the variable NO_SUCH is missing: who"},
        {SERVICE "user: ${hunter2", ":4: ${ needs a name"},
        {SERVICE "depends_on: [b]\n  b: {command: b, links: [a]}",
         ":5: depends_on has a cycle: a -> b -> a"},
        {SERVICE "depends_on: [b]\n  b: {profiles: [p]}", "only with --profile p"},
        {SERVICE "depends_on: [db]", ":4: 'db' is not among the file's `services`"},
        {SERVICE "volumes: ['./docker.sock:/s']", ":4: a mounts the Docker socket"},
        {SERVICE "volumes: ['v:/v']", "`volumes`"},
        {SERVICE "ports: ['1-2:3-5']", ":4: ports: expected"},
        {SERVICE "ports: 80", ":4: ports: expected a list"},
        {SERVICE "entrypoint: a hunter2 && b", ":4: entrypoint: no shell"},
        {SERVICE "healthcheck: {test: a, interval: 5}", ":4: interval: expected a duration"},
        {SERVICE "env_file: absent", "absent cannot be read"},
        {SERVICE "env_file: bad.env", "bad.env:2: this value lacks its closing quote"},
        {SERVICE "extends: a", ":4: extends: a is part of a cycle"},
        {SERVICE "restart: often", ":4: a.restart: expected no, always"},
        {SERVICE "x-fallacy: {cpuz: 1}", ":4: a.cpuz: service has no setting"},
        {"include: [c.yaml]", "in a cycle"},
        {"name:" NO_BREAK_SPACE "a\n" SERVICE, ":1: this line has a no-break space"},
        {"```yaml\n" SERVICE, ":1: this line is Markdown"},
        {"", "no services"},
    };
    shell("printf 'A=1\\nB=\"hunter2' >$D/bad.env");
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        cr_assert_eq(setenv("TEXT", wrong[i][0], 1), 0);
        shell("printf %s \"$TEXT\" >$D/c.yaml");
        EXPECT_EXIT(2, "run $D/c.yaml -- true", wrong[i][1]);
        cr_expect_null(strstr(output, "hunter2"), "%s", output);
    }
}

Test(compose, lets_kafka_import_follow_extends_and_include)
{
    shell("cd $D; echo 'include: [b.yaml]' >a.yaml; echo 'services:' >>a.yaml; "
          "echo 'services: {k: {extends: {file: c.yaml, service: k}}}' >b.yaml; "
          "echo 'services: {k: {image: apache/kafka}}' >c.yaml");
    EXPECT_EXIT(0, "kafka import $D/a.yaml --out $D/c.json", "on 1 broker");
}
