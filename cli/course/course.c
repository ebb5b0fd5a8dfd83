/* `fallacy course`: the list of lessons, one lesson, and the notes for a teacher. */
#include "cli/course/course.h"

#include <stdlib.h>
#include <string.h>

#include "cli/common/catalogue.h"
#include "cli/common/options.h"
#include "cli/common/shell_word.h"
#include "reports/base/errors.h"
#include "reports/base/printer.h"
#include "scenarios/src/load/load.h"
#include "scenarios/src/text/decode.h"

struct course {
    const char *folder;
    cJSON *tree;
    const cJSON *lessons;
    int first; /* The number of the first lesson. */
    struct course_mode mode;
};

cJSON *course_load(const char *folder)
{
    char path[COURSE_PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/" COURSE_FILE, folder);
    size_t size_bytes;
    const char *why;
    struct json_problem problem;
    cJSON *tree = NULL;
    char *bytes = load_read_file(path, &size_bytes, &why);
    char *text = bytes ? decode_text(bytes, &size_bytes, DECODE_UTF8) : NULL;
    free(bytes);
    if (text) {
        json_relax(text);
    }
    if (!text) {
        errors_in(path, 0, "%s", why ? why : "out of memory");
    } else if (!json_check(text, size_bytes, &problem)) {
        errors_in(path, problem.place.line, "column %u: %s", problem.place.column, problem.message);
    } else {
        tree = cJSON_ParseWithLength(text, size_bytes);
        const cJSON *lesson = course_first(tree, "lessons");
        uint32_t index = 0;
        for (;
             course_first(lesson, "scenarios") && cJSON_IsNumber(course_member(lesson, "minutes"));
             lesson = lesson->next) {
            index++;
        }
        if (lesson || index == 0) {
            errors_in(path, 0,
                      "$.lessons[%u]: expected a lesson with \"scenarios\" and \"minutes\"", index);
            cJSON_Delete(tree);
            tree = NULL;
        }
    }
    free(text);
    return tree;
}

const char *course_path(const char *folder, const cJSON *name, char path[COURSE_PATH_MAX])
{
    (void)snprintf(path, COURSE_PATH_MAX, "%s/%s.json", folder, course_text(name));
    return path;
}

static void print_heading(const cJSON *lesson, int number)
{
    printf(COLOUR_BOLD "%d. %s" COLOUR_OFF " (%d min)\n", number,
           course_text(course_member(lesson, "title")), course_member(lesson, "minutes")->valueint);
}

static void print_notes(const struct course *c, const cJSON *lesson, int number)
{
    printf("\nGoal: %s\n\nCommon mistakes\n", course_text(course_member(lesson, "goal")));
    for (const cJSON *wrong = course_first(lesson, "wrong_answers"); wrong; wrong = wrong->next) {
        printf("  %s\n", course_text(wrong));
    }
    printf("\nDiscussion points\n");
    for (const cJSON *s = course_first(c->tree, "statements"); s; s = s->next) {
        for (const cJSON *n = course_first(s, "lessons"); n; n = n->next) {
            if (n->valueint == number) {
                printf("  \"%s\" %s\n", course_text(course_member(s, "claim")),
                       course_text(course_member(s, "verdict")));
            }
        }
    }
}

static int worse(int a, int b)
{
    return a > b ? a : b;
}

static int show_lesson(const struct course *c, int number)
{
    const cJSON *lesson = cJSON_GetArrayItem(c->lessons, number - c->first);
    char path[COURSE_PATH_MAX];
    int code = EXIT_MET;
    print_heading(lesson, number);
    for (const cJSON *term = course_first(lesson, "terms"); term; term = term->next) {
        printf("%s\n", course_text(term));
    }
    if (c->mode.teacher) {
        print_notes(c, lesson, number);
    }
    for (const cJSON *name = course_first(lesson, "scenarios"); name; name = name->next) {
        code = worse(code, course_steps(course_path(c->folder, name, path), &c->mode));
    }
    printf("\nFurther scenarios\n");
    for (const cJSON *name = course_first(lesson, "further"); name; name = name->next) {
        printf("  %s\n", course_path(c->folder, name, path));
    }
    if (!c->mode.run && !c->mode.teacher) {
        printf("\nAnswers: %s course %d --run", shell_program(), number);
    }
    if (lesson->next) {
        printf("\nNext: %s course %d  # %s\n\n", shell_program(), number + 1,
               course_text(course_member(lesson->next, "title")));
    } else {
        printf("\nThis was the last lesson. Next, write a scenario of your own: see "
               "docs/scenarios.md.\n");
    }
    return code;
}

static int list_lesson(const struct course *c, int number)
{
    const cJSON *lesson = cJSON_GetArrayItem(c->lessons, number - c->first);
    int code = EXIT_MET;
    print_heading(lesson, number);
    for (const cJSON *name = course_first(lesson, "scenarios"); name; name = name->next) {
        char path[COURSE_PATH_MAX];
        course_path(c->folder, name, path);
        const char *verdict = "";
        if (c->mode.run) {
            const int own = course_steps(path, &c->mode);
            verdict = own == EXIT_MET ? COLOUR_GREEN "met    " : COLOUR_RED "UNMET  ";
            code = worse(code, own);
        }
        printf("    %s" COLOUR_OFF "%s\n", verdict, path);
    }
    return code;
}

static void print_all_met(void)
{
    printf("\nEvery claim holds, and every task fails as given and passes with its solution.\n");
}

/* A lesson outside the course. A run is its author's check, so it shows the solutions. */
static int present_file(const char *file, struct course_mode mode)
{
    mode.print = true;
    mode.teacher |= mode.run;
    mode.try_knobs = mode.run;
    const int code = course_steps(file, &mode);
    if (mode.run && code == EXIT_MET) {
        print_all_met();
    } else if (code == EXIT_UNMET) {
        printf("\nAt least one step fails; see above.\n");
    }
    return code;
}

/* `word` is the number of a lesson, or NULL for all. */
static int present(struct course *c, const char *word)
{
    c->lessons = course_member(c->tree, "lessons");
    c->mode.print = word || c->mode.teacher;
    c->first = course_first_number(c->tree);
    const int last = c->first + cJSON_GetArraySize(c->lessons) - 1;
    if (word) {
        uint64_t chosen;
        if (!options_u64(word, &chosen) || chosen < (uint64_t)c->first || chosen > (uint64_t)last) {
            errors_add("there is no lesson \"%s\"; expected %d to %d, or a file", word, c->first,
                       last);
            return EXIT_INPUT;
        }
        return show_lesson(c, (int)chosen);
    }
    int code = EXIT_MET;
    for (int number = c->first; number <= last; number++) {
        code = worse(code, c->mode.print ? show_lesson(c, number) : list_lesson(c, number));
    }
    if (c->mode.run && code == EXIT_MET) {
        print_all_met();
    } else if (!c->mode.run && !c->mode.print) {
        printf("\nNext: %s course %d\nIn a browser: %s page --out playground.html\n",
               shell_program(), c->first, shell_program());
    }
    return code;
}

int command_course(int argc, char **argv)
{
    struct course c = {0};
    const char *word = NULL;
    const struct option_row options[] = {
        {"run", OPTION_FLAG, &c.mode.run, NULL},
        {"teacher", OPTION_FLAG, &c.mode.teacher, NULL},
        {NULL, OPTION_FLAG, NULL, NULL},
    };
    if (!options_read(options, argc, argv, &word, 0, 1)) {
        return EXIT_INPUT;
    }
    if (word && strpbrk(word, "./")) {
        return present_file(catalogue_file(word), c.mode);
    }
    c.folder = catalogue_folder();
    c.tree = course_load(c.folder);
    const int code = c.tree ? present(&c, word) : EXIT_INPUT;
    cJSON_Delete(c.tree);
    return code;
}
