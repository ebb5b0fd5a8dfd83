#include "cli/common/options.h"

#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "cli/common/catalogue.h"
#include "cli/common/given.h"
#include "cli/common/shell_word.h"
#include "nodes/plugin/load.h"
#include "reports/base/errors.h"
#include "reports/output/output.h"
#include "reports/recording/recording.h"
#include "scenarios/src/values/suggest.h"
#include "sim/base/heap.h"
#include "sim/base/text.h"
#include "sim/plan/checks.h"

#define OPTIONS_MAX 32

bool options_u64(const char *text, uint64_t *value)
{
    if (text[0] < '0' || text[0] > '9') {
        return false; /* strtoull would take signs and blanks. */
    }
    char *end;
    errno = 0;
    const int base = text[0] == '0' && (text[1] == 'x' || text[1] == 'X') ? 16 : 10;
    const unsigned long long number = strtoull(text, &end, base);
    *value = number;
    return errno == 0 && *end == '\0';
}

bool options_check(const struct sim_plan *plan, const char *name)
{
    struct suggestion suggestion = {.word = name};
    if (strcmp(name, "all") == 0 || sim_check_exists(plan, name)) {
        return true;
    }
    suggest_checks(&suggestion, plan);
    return errors_add("--check: there is no check '%s'%s\nSee: fallacy list checks", name,
                      suggest_text(&suggestion, "").text);
}

static bool store(const struct option_row *option, const char *value)
{
    if (option->given) {
        *option->given = true;
    }
    switch (option->type) {
    case OPTION_FLAG:
        *(bool *)option->target = true;
        return true;
    case OPTION_FILE:
    case OPTION_RECORDING:
        if (*value == '\0') {
            return errors_add("--%s: the file name is empty", option->name);
        }
        *(const char **)option->target = value;
        return true;
    case OPTION_TEXT:
        *(const char **)option->target = value;
        return true;
    case OPTION_U64:
        if (!options_u64(value, option->target)) {
            return errors_add("--%s: expected a whole number below 2^64, got '%s'", option->name,
                              value);
        }
        return true;
    case OPTION_PLUGIN: {
        char problem[PLUGIN_PROBLEM_MAX];
        const bool loaded = plugin_load(value, problem);
        shell_plugin_is(value);
        if (!loaded) {
            errors_add("--plugin %s: %s", value, problem);
        }
        return loaded;
    }
    case OPTION_LIST: {
        struct option_list *list = option->target;
        if (!sim_heap_room(&list->items, list->count, sizeof *list->items)) {
            return errors_no_memory();
        }
        list->items[list->count++] = value;
        return true;
    }
    }
    return false;
}

static void tell_unknown(const struct option_row *options, const char *command,
                         const char *argument)
{
    struct suggestion suggestion = {.word = argument + strspn(argument, "-")};
    for (; options->name; options++) {
        suggest_consider(&suggestion, options->name);
    }
    if (strcmp(argument, "--seeds") == 0 && suggestion.nearest) {
        errors_add("only one --seed is possible here; for several, use `%s sweep`",
                   shell_program());
        return;
    }
    const bool file = !suggestion.nearest && argument[0] == '-' && argument[1] != '-';
    errors_add("unknown option '%s'%s%s%s\nSee: %s help %s", argument,
               suggest_text(&suggestion, "--").text,
               file ? "; for a file of that name, write ./" : "", file ? argument : "",
               shell_program(), command);
}

/* The result of getopt_long() for our first row; letters are smaller. */
#define ROW_FIRST 256
#define PROFILE (ROW_FIRST + OPTIONS_MAX)

/* The word that getopt_long() did not recognise. It reads "-out" letter by letter, and increments
 * optind only after the last one. */
static const char *unknown_word(char *const *argv)
{
    const char *next = argv[optind];
    const bool letter = optopt > 0 && optopt < ROW_FIRST;
    return letter && next && next[0] == '-' && next[1] == optopt && next[2] ? next
                                                                            : argv[optind - 1];
}

static bool is_in_help(const struct command *command, const char *name)
{
    const struct command_option *o = command->options;
    while (o->summary && !(o->name && strcmp(o->name, name) == 0)) {
        o++;
    }
    return o->summary != NULL;
}

/* Does the command take compose files, and a test's command? See given.h. */
static bool takes_system(const struct command *command)
{
    return is_in_help(command, "profile");
}

/* getopt_long's table, from ours; `val` is the row's place plus ROW_FIRST. */
static void fill_table(const struct command *command, const struct option_row *options,
                       struct option *table)
{
    size_t count = 0;
    for (; options[count].name; count++) {
        assert(is_in_help(command, options[count].name));
        assert(count + 3 < OPTIONS_MAX);
        table[count] = (struct option){
            .name = options[count].name,
            .has_arg = options[count].type == OPTION_FLAG ? no_argument : required_argument,
            .val = ROW_FIRST + (int)count};
    }
    if (takes_system(command)) {
        table[count++] =
            (struct option){.name = "profile", .has_arg = required_argument, .val = PROFILE};
    }
    table[count++] = (struct option){.name = "help", .val = 'h'};
    table[count] = (struct option){.name = NULL};
}

/* The name of the file to write; NULL: it was not given, or the option is another. */
static const char *output_name(const struct option_row *row)
{
    return row->type == OPTION_FILE || row->type == OPTION_RECORDING ? *(const char **)row->target
                                                                     : NULL;
}

/* No output may overwrite what the command reads, or another output. */
static bool check_outputs(const struct option_row *options, const char *const *words,
                          int word_count)
{
    for (const struct option_row *row = options; row->name; row++) {
        const char *file = output_name(row);
        for (int i = 0; file && i < word_count; i++) {
            if (strcmp(words[i], "-") != 0 && output_is_same(file, words[i])) {
                return errors_add("--%s %s would overwrite the input %s", row->name, file,
                                  words[i]);
            }
        }
        for (const struct option_row *other = options; file && other != row; other++) {
            const char *second = output_name(other);
            if (second && output_is_same(file, second)) {
                return errors_add("--%s and --%s name the same file", other->name, row->name);
            }
        }
        struct output output;
        const enum output_kind kind =
            row->type == OPTION_RECORDING ? OUTPUT_RECORDING : OUTPUT_TEXT;
        if (file && !output_check(&output, file, kind)) {
            return false;
        }
        if (file) {
            output_reserve_stdout(file);
        }
    }
    return true;
}

static bool add_given(const char **list, const char *word)
{
    const uint32_t count = sim_name_count(list);
    if (count == GIVEN_LIST_MAX) {
        return errors_add("at most %d compose files or profiles are possible", GIVEN_LIST_MAX);
    }
    list[count] = word;
    return true;
}

/* The other words are then those from argv[optind] on. */
static bool read_options(const struct command *command, const struct option_row *options, int argc,
                         char **argv, struct given *given)
{
    struct option table[OPTIONS_MAX];
    fill_table(command, options, table);
    optind = 0; /* glibc: start anew, permuting options to the front. */
    opterr = 0;
    for (int c; (c = getopt_long(argc, argv, ":h", table, NULL)) != -1;) {
        if (c == 'h') {
            command_help(command);
            exit(EXIT_MET);
        } else if (c == ':') {
            return errors_add("option '%s' needs a value\nSee: %s help %s", argv[optind - 1],
                              shell_program(), argv[0]);
        } else if (c == '?') {
            tell_unknown(options, argv[0], unknown_word(argv));
            return false;
        } else if (!(c == PROFILE ? add_given(given->profiles, optarg)
                                  : store(&options[c - ROW_FIRST], optarg))) {
            return false;
        }
    }
    return true;
}

/* Keep what belongs to the first file. Further compose files are taken out of *count. */
static bool keep_system(struct given *given, const char *first, char *const *words, int *count)
{
    const bool is_compose = given_is_compose(first);
    given->files[0] = first;
    for (int i = 1; is_compose && i < *count; i++) {
        if (!given_is_compose(words[i]) || access(words[i], R_OK) != 0) {
            return errors_add(
                "%s is not a readable compose file; a test's command follows after --", words[i]);
        }
        if (!add_given(given->files, words[i])) {
            return false;
        }
    }
    if (given->profiles[0] && !is_compose) {
        return errors_add("--profile goes with a compose file");
    }
    if (given->command && recording_exists(first)) {
        return errors_add("a recording has its own test, so no command can follow it");
    }
    *count = is_compose ? 1 : *count;
    given_keep(given);
    return true;
}

static bool read_all(const struct option_row *options, int argc, char **argv, const char **words,
                     int words_min, int words_max)
{
    const struct command *command = command_find(argv[0]);
    const int own_count = takes_system(command) ? options_before_command(argc, argv) : argc;
    struct given given = {.command = NULL};
    if (!read_options(command, options, own_count, argv, &given)) {
        return false;
    }
    int count = own_count - optind;
    if (count == 0 && own_count < argc) { /* Before any file, -- only ends the options. */
        count = argc - ++optind;
    } else if (own_count + 1 < argc) {
        given.command = (const char *const *)argv + own_count + 1;
    }
    const char *first = count > 0 ? argv[optind] : NULL;
    if (first && command->takes_scenario && !(first = catalogue_scenario(first))) {
        return false;
    }
    if (first && takes_system(command) && !keep_system(&given, first, argv + optind, &count)) {
        return false;
    }
    for (int i = 0; i < count && i < words_max; i++) {
        words[i] = i == 0 ? first : argv[optind + i];
    }
    if (count < words_min || count > words_max) {
        return errors_add("%s arguments\nUsage: fallacy %s %s\nSee: %s help %s",
                          count < words_min ? "too few" : "too many", argv[0], command->usage,
                          shell_program(), argv[0]);
    }
    return given.files[1] ? check_outputs(options, given.files, (int)sim_name_count(given.files))
                          : check_outputs(options, words, count);
}

bool options_read(const struct option_row *options, int argc, char **argv, const char **words,
                  int words_min, int words_max)
{
    if (read_all(options, argc, argv, words, words_min, words_max)) {
        return true;
    }
    for (const struct option_row *row = options; row->name; row++) {
        if (row->type == OPTION_LIST) {
            struct option_list *list = row->target;
            free(list->items);
            *list = (struct option_list){0};
        }
    }
    return false;
}

static bool parse_seeds(const char *text, uint64_t *first, uint64_t *last)
{
    char low[24];
    const char *dots = text ? strstr(text, "..") : NULL;
    const size_t length = dots ? (size_t)(dots - text) : 0;
    if (length == 0 || length >= sizeof low) {
        return false;
    }
    memcpy(low, text, length);
    low[length] = '\0';
    return options_u64(low, first) && options_u64(dots + 2, last) && *first <= *last &&
           *last - *first < UINT64_C(1) << 32;
}

bool options_seeds(const char *text, uint64_t *first, uint64_t *last)
{
    if (parse_seeds(text, first, last)) {
        return true;
    }
    return errors_add("--seeds: expected FIRST..LAST, at most 2^32 of them, got '%s'", text);
}

bool options_jobs(uint64_t given, uint32_t *jobs)
{
    if (given < 1 || given > 256) {
        return errors_add("--jobs: expected 1 to 256, got %" PRIu64 "", given);
    }
    *jobs = (uint32_t)given;
    return true;
}

bool options_load(struct scenario *scenario, const char *file, const struct option_list *sets)
{
    if (given_load(scenario, file, sets->items, sets->count) == SIM_OK) {
        return true;
    }
    if (given_is_compose(file) && scenario->warnings) { /* An unset variable may be the cause. */
        (void)fputs(scenario->warnings, stderr);
    }
    return errors_of_scenario(scenario);
}

bool options_is_scenario(const char *file)
{
    const char *dot = strrchr(file, '.');
    return given_is_compose(file) || (dot && strncasecmp(dot, ".json", 5) == 0);
}

int options_before_command(int argc, char **argv)
{
    int count = 0;
    while (count < argc && strcmp(argv[count], "--") != 0) {
        count++;
    }
    return count;
}
