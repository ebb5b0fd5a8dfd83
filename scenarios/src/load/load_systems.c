/* "systems": named variants of a scenario, of which "system" chooses one and a lab compares all.
 * The changes of a variant are checked when it is chosen. */
#include "scenarios/src/load/load.h"

#define SYSTEMS_MAX 100

const char *const load_reports[] = {"measures", "ladder", "pacelc", "violations", NULL};

static const char *const classes[] = {"PA/EL", "PA/EC", "PC/EL", "PC/EC", "PA*/EL", "PA*/EC", NULL};

static void check_system(struct load *l, const struct json_at *at, struct suggestion *suggestion)
{
    struct json_at member;
    const char *text;
    if (load_required(l, at, "name", &member) && load_text(l, &member, &text)) {
        suggest_consider(suggestion, text);
        if (scenario_system(at->parent->parent->json, text) != at->json) {
            load_error(l, &member, "another system has this name");
        } else if (!*text || strpbrk(text, "\t\n\r")) {
            load_expected(l, &member, "a name on one line");
        }
    }
    if (load_required(l, at, "set", &member) && !cJSON_IsObject(member.json)) {
        load_expected(l, &member, "paths and their values, such as {\"nodes[0].kind\": \"raft\"}");
    }
    if (cJSON_GetObjectItemCaseSensitive(member.json, "system")) {
        load_error(l, &member, "a system cannot choose another system");
    }
    uint32_t class;
    load_key_choice(l, at, "published", "PACELC class", classes, &class);
    load_key_text(l, at, "note", &text);
}

const cJSON *scenario_system(const cJSON *tree, const char *name)
{
    const cJSON *systems = cJSON_GetObjectItemCaseSensitive(tree, "systems");
    for (const cJSON *system = systems && name ? systems->child : NULL; system;
         system = system->next) {
        const char *own = cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(system, "name"));
        if (own && strcmp(own, name) == 0) {
            return system;
        }
    }
    return NULL;
}

void load_systems(struct load *l, const struct json_at *root)
{
    const struct json_at systems = json_member(root, "systems");
    const struct json_at chosen = json_member(root, "system");
    const char *name = "";
    const bool named = chosen.json && load_text(l, &chosen, &name);
    struct suggestion suggestion = {.word = name};
    if (systems.json && load_array(l, &systems, SYSTEMS_MAX)) {
        JSON_EACH (system, &systems) {
            if (load_object(l, &system, LOAD_SYSTEM)) {
                check_system(l, &system, &suggestion);
            }
        }
    }
    if (named && !scenario_system(root->json, name)) {
        load_unknown(l, &chosen, "system", &suggestion, "expected the name of one of \"systems\"");
    }
    load_key_choice(l, root, "report", "report", load_reports, &l->scenario->report);
    struct json_at faults;
    if (l->scenario->report == SCENARIO_PACELC) {
        load_required(l, root, "faults", &faults);
    }
}
