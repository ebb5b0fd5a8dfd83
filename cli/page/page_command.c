/* `fallacy page`: the playground, with all scenarios of a folder. */
#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/common/options.h"
#include "cli/course/course.h"
#include "reports/base/errors.h"
#include "reports/page/module/embed.h"

/* A trace takes about six bytes for an event. Longer native runs become excerpts. */
#define TRACE_EVENTS_MAX 8000
#define DEPTH_MAX 4

struct playground {
    struct page_html html;
    struct page_session session;
    const char *folder;
    const char *prefix; /* Replaces `folder` in the page, which shows no absolute path. */
    cJSON *course;      /* NULL if the folder has none. */
    uint32_t count;
    bool has_bad_steps;
};

static bool add_native(struct playground *p, cJSON *entry, struct scenario *scenario)
{
    struct page_session *s = &p->session;
    const bool opened = page_session_open(s, scenario, scenario->plan.seed);
    if (!opened) {
        errors_in(scenario->file, 0, "%s", s->runner.problem);
    }
    const bool done = opened && page_embed_trace(&p->html, entry, s, TRACE_EVENTS_MAX, true);
    page_session_release(s);
    return done;
}

/* If the scenario is part of the course, add its lesson and its place in the reading order. */
static void add_lesson(const struct playground *p, cJSON *entry, const char *path)
{
    int number = course_first_number(p->course) - 1;
    int order = 0;
    for (const cJSON *lesson = course_first(p->course, "lessons"); lesson; lesson = lesson->next) {
        number++;
        for (const cJSON *name = course_first(lesson, "scenarios"); name; name = name->next) {
            char text[COURSE_PATH_MAX];
            order++;
            if (strcmp(course_path(p->folder, name, text), path) == 0) {
                (void)snprintf(text, sizeof text, "%d. %s", number,
                               course_text(course_member(lesson, "title")));
                cJSON *place = cJSON_AddObjectToObject(entry, "course");
                cJSON_AddStringToObject(place, "lesson", text);
                cJSON_AddNumberToObject(place, "order", order);
                return;
            }
        }
    }
}

static bool load_course(struct playground *p)
{
    char path[COURSE_PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/" COURSE_FILE, p->folder);
    if (access(path, F_OK) != 0) {
        return true;
    }
    p->course = course_load(p->folder);
    cJSON_AddItemToObject(p->html.manifest, "course", cJSON_Duplicate(p->course, true));
    return p->course != NULL;
}

/* The commands in the page work in the folder where `fallacy page FOLDER` ran. */
static void add_path(const struct playground *p, cJSON *entry, const char *file)
{
    if (p->prefix[0] || p->folder[0] == '/') {
        return;
    }
    char path[COURSE_PATH_MAX];
    const char *slash = p->folder[strlen(p->folder) - 1] == '/' ? "" : "/";
    (void)snprintf(path, sizeof path, "%s%s%s", p->folder, slash, file);
    cJSON_AddStringToObject(entry, "path", path);
}

static bool add_scenario(struct playground *p, const char *path)
{
    struct scenario scenario;
    bool done = true;
    if (scenario_load(&scenario, path, NULL, 0) == SIM_OK) {
        char file[512];
        (void)snprintf(file, sizeof file, "%s%s", p->prefix, path + strlen(p->folder) + 1);
        cJSON *entry = page_embed_entry(&p->html);
        cJSON_AddStringToObject(entry, "file", file);
        cJSON_AddStringToObject(entry, "text", scenario.text);
        add_path(p, entry, file);
        add_lesson(p, entry, path);
        done = page_embed_live(&p->html, entry, &scenario) || add_native(p, entry, &scenario);
        p->has_bad_steps |= !course_validate(&scenario);
        p->count++;
    } else if (!p->prefix[0] ||
               scenario.untrusted_count == 0) { /* The catalogue has real servers. */
        errors_note("left out %s: %s", path,
                    scenario.error_count > 0 ? scenario.errors[0].message : "out of memory");
    }
    scenario_release(&scenario);
    return done;
}

/* A path that is no folder adds nothing. */
static bool add_folder(struct playground *p, const char *folder, uint32_t depth)
{
    struct dirent **names = NULL;
    const int count = depth < DEPTH_MAX ? scandir(folder, &names, NULL, alphasort) : 0;
    bool done = true;
    for (int i = 0; i < count; i++) {
        const char *name = names[i]->d_name;
        const char *dot = strrchr(name, '.');
        char *path;
        if (done && name[0] != '.' && strcmp(name, "schema.json") != 0 &&
            asprintf(&path, "%s/%s", folder, name) >= 0) {
            done = dot && strcmp(dot, ".json") == 0 ? add_scenario(p, path)
                                                    : add_folder(p, path, depth + 1);
            free(path);
        }
        free(names[i]);
    }
    free(names);
    return done;
}

int command_page(int argc, char **argv)
{
    struct playground p = {.prefix = ""};
    const char *out = NULL;
    const struct option_row options[] = {
        {"out", OPTION_FILE, &out, NULL},
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &p.folder, 0, 1)) {
        return EXIT_INPUT;
    }
    if (!out) {
        errors_add("--out is missing; for example: --out playground.html");
        return EXIT_INPUT;
    }
    char *catalogue = page_find_data("scenarios");
    if (!p.folder) {
        p.folder = catalogue ? catalogue : "scenarios";
        p.prefix = "scenarios/";
    }
    const bool complete =
        page_html_open(&p.html, out, true) && load_course(&p) && add_folder(&p, p.folder, 0);
    if (complete && p.count == 0) {
        errors_add("there are no scenarios in %s", p.folder);
    }
    cJSON_Delete(p.course);
    free(catalogue);
    return page_embed_finish(&p.html, out, complete && p.count > 0 && !p.has_bad_steps)
               ? EXIT_MET
               : EXIT_INPUT;
}
