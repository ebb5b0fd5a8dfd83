/* "steps": a lesson for the page. The loader checks their form. The changes and expectations of a
 * step are checked when they are applied, like the values of a matrix. */
#include "scenarios/src/load/load.h"

#define STEPS_MAX 100

const char *const load_live_parts[] = {"servers", "timers", "clients", "logs",
                                       "terms",   "map",    "dial",    NULL};

static bool is_filled_array(const cJSON *json)
{
    return cJSON_IsArray(json) && json->child;
}

static void load_texts(struct load *l, const struct json_at *at, const char *expected)
{
    if (!is_filled_array(at->json)) {
        load_expected(l, at, expected);
        return;
    }
    JSON_EACH (choice, at) {
        const char *text;
        load_text(l, &choice, &text);
    }
}

static void load_parts(struct load *l, const struct json_at *at)
{
    if (!is_filled_array(at->json)) {
        load_expected(l, at, "an array of parts of the live cluster, such as [\"logs\"]");
        return;
    }
    JSON_EACH (part, at) {
        uint32_t number;
        load_choice(l, &part, "part", load_live_parts, &number);
    }
}

static void load_pairs(struct load *l, const struct json_at *at)
{
    if (!cJSON_IsObject(at->json) || !at->json->child) {
        load_expected(l, at, "an object with at least one member");
        return;
    }
    JSON_EACH (member, at) {
        if (strcmp(at->key, "knobs") == 0 && !is_filled_array(member.json)) {
            load_expected(l, &member, "an array of values, such as [true, false]");
        } else if (strcmp(at->key, "names") == 0 && !cJSON_IsString(member.json)) {
            load_texts(l, &member, "a name, or an array of names");
        }
    }
}

static void load_member(struct load *l, const struct json_at *at)
{
    const char *key = at->key;
    const char *text;
    uint64_t number;
    if (suggest_is_listed((const char *[]){"at", "for", NULL}, key)) {
        load_quantity(l, at, UNITS_DURATION, &number);
    } else if (suggest_is_listed(
                   (const char *[]){"set", "solution", "expect", "knobs", "names", NULL}, key)) {
        load_pairs(l, at);
    } else if (strcmp(key, "choices") == 0) {
        load_texts(l, at, "an array of answers");
    } else if (strcmp(key, "draw") == 0) {
        load_texts(l, at, "an array of names of fields");
    } else if (strcmp(key, "show") == 0) {
        load_parts(l, at);
    } else if (strcmp(key, "correct") == 0) {
        const int count = cJSON_GetArraySize(json_member(at->parent, "choices").json);
        if (load_count(l, at, 1, JSON_MEMBERS_MAX, &number) && number > (uint64_t)count) {
            load_error(l, at, "there is no choice %d; this step has %d", (int)number, count);
        }
    } else if (strcmp(key, "faults") == 0) {
        load_count(l, at, 0, SIM_FAULTS_MAX, &number);
    } else {
        load_text(l, at, &text);
    }
}

static void load_lesson_step(struct load *l, const struct json_at *at)
{
    if (!load_object(l, at, LOAD_LESSON_STEP)) {
        return;
    }
    const struct load_object_info *info = &load_objects[LOAD_LESSON_STEP];
    uint32_t kind_count = 0;
    for (const struct sim_knob *k = info->keys; k->name; k++) {
        struct json_at member = json_member(at, k->name);
        if (!member.json) {
            continue;
        }
        kind_count += suggest_is_listed(info->one_of, k->name);
        load_member(l, &member);
        if (k->needs) {
            load_required(l, at, k->needs, &member);
        }
    }
    if (kind_count != 1) {
        load_error(l, at, "expected exactly one of predict, run, see, change and task");
    } else if (json_member(at, "set").json && !json_member(at, "change").json &&
               !json_member(at, "show").json) {
        load_error(l, at, "\"set\" needs \"change\" or \"show\"");
    }
}

void load_steps(struct load *l, const struct json_at *root)
{
    load_each(l, root, "steps", STEPS_MAX, load_lesson_step);
}
