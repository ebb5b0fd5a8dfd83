/* `fallacy completion`: commands, options, topics and the names of the catalogue. All else
 * completes as files. */
#include <stdio.h>
#include <string.h>

#include "cli/common/catalogue.h"
#include "cli/common/command.h"
#include "cli/common/options.h"
#include "reports/base/errors.h"
#include "reports/export/export.h"

static void put_names(void)
{
    for (const struct command *c = commands; c->name; c++) {
        printf("%s%s", c == commands || !c->run ? "" : " ", c->run ? c->name : "");
    }
}

/* The options, or the words that select what the command does. */
static void put_options(const struct command *c, bool words)
{
    for (const struct command_option *o = c->options; o->summary; o++) {
        if (words && !o->name) {
            printf(" %.*s", (int)strcspn(o->value, " "), o->value);
        } else if (!words && o->name) {
            printf(" --%s", o->name);
        }
    }
    if (c[1].name && !c[1].run) {
        put_options(c + 1, words);
    }
}

/* "raft/swarm_everything". A name that a shell would have to quote is left out. */
static void put_scenarios(void)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./";
    glob_t all;
    catalogue_all(&all);
    for (size_t i = 0; i < all.gl_pathc; i++) {
        const char *name = all.gl_pathv[i] + strlen(catalogue_folder()) + 1;
        if (!name[strspn(name, plain)]) {
            printf("%.*s\n", (int)(strlen(name) - strlen(".json")), name);
        }
    }
    globfree(&all);
}

static void put_formats(void)
{
    for (int i = 0; i < EXPORT_FORMAT_COUNT; i++) {
        printf(" %s", export_format_name((enum export_format)i));
    }
}

static void put_bash(void)
{
    printf("_fallacy_scenarios='");
    put_scenarios();
    /* Not `compgen -W`, because zsh's imitation of it does not filter by the prefix. */
    printf("'\n_fallacy_match() {\n  local prefix=$1 name\n  shift\n  for name in \"$@\"; do\n"
           "    if [[ $name == \"$prefix\"* ]]; then echo \"$name\"; fi\n  done\n}\n");
    printf("_fallacy_complete() {\n  local word=${COMP_WORDS[COMP_CWORD]} options= words=\n  "
           "case ${COMP_WORDS[1]} in\n");
    for (const struct command *c = commands; c->name; c++) {
        if (!c->run) {
            continue;
        }
        printf("  %s) options='", c->name);
        put_options(c, false);
        printf("' words=\"%s", c->takes_scenario ? "$_fallacy_scenarios" : "");
        put_options(c, true);
        printf("\" ;;\n");
    }
    printf("  esac\n  if [ \"$COMP_CWORD\" = 1 ] || [ \"${COMP_WORDS[1]}\" = help ]; then\n    "
           "words='");
    put_names();
    printf("'\n  elif [[ $word == -* ]]; then\n    words=$options\n"
           "  elif [ \"${COMP_WORDS[1]} ${COMP_WORDS[COMP_CWORD-1]}\" = 'export --format' ]; then\n"
           "    COMPREPLY=($(_fallacy_match \"$word\"");
    put_formats();
    printf("))\n    return\n"
           "  elif [[ ${COMP_WORDS[COMP_CWORD-1]} == --* ]]; then\n    words=\n  fi\n"
           "  COMPREPLY=($(_fallacy_match \"$word\" $words))\n"
           "  if [ ${#COMPREPLY[@]} = 0 ]; then\n" /* A scenario's name without its folder. */
           "    local name\n    for name in $words; do\n"
           "      if [[ ${name#*/} == \"$word\"* ]]; then COMPREPLY+=(\"$name\"); fi\n"
           "    done\n"
           "    if [ ${#COMPREPLY[@]} -gt 1 ]; then COMPREPLY=(\"${COMPREPLY[@]#*/}\"); fi\n  fi\n"
           "  if [ ${#COMPREPLY[@]} != 0 ] && [ \"$COMP_CWORD\" != 1 ] && [[ $word != -* ]]; then\n"
           "    local IFS=$'\\n'\n    COMPREPLY+=($(compgen -f -- \"$word\"))\n  fi\n"
           "}\ncomplete -o default -o filenames -F _fallacy_complete fallacy\n");
}

static void put_fish(void)
{
    printf("set -g _fallacy_scenarios '");
    put_scenarios();
    printf("'\n");
    for (const struct command *c = commands; c->name; c++) {
        const char *word = c->run ? c->name : strchr(c->name, ' ') + 1;
        if (c->run) {
            printf("complete -c fallacy -n __fish_use_subcommand -a %s -d \"%s\"\n", word,
                   c->summary);
        }
        printf("complete -c fallacy -n '__fish_seen_subcommand_from %s' -a '%s", word,
               c->takes_scenario ? "(echo $_fallacy_scenarios)" : "");
        put_options(c, true);
        printf("'\n");
        for (const struct command_option *o = c->options; o->summary; o++) {
            if (o->name) {
                printf("complete -c fallacy -n '__fish_seen_subcommand_from %s' -l %s%s\n", word,
                       o->name, o->value ? " -r" : "");
            }
        }
    }
    printf("complete -c fallacy -n '__fish_seen_subcommand_from export' -l format -x -a '");
    put_formats();
    printf("'\n");
}

int command_completion(int argc, char **argv)
{
    const char *shell = NULL;
    const struct option_row options[] = {{NULL, OPTION_FLAG, NULL, NULL}};
    if (!options_read(options, argc, argv, &shell, 1, 1)) {
        return EXIT_INPUT;
    }
    if (strcmp(shell, "bash") == 0 || strcmp(shell, "zsh") == 0) {
        printf("%s", *shell == 'z' ? "autoload -U +X bashcompinit && bashcompinit\n" : "");
        put_bash();
        return EXIT_MET;
    }
    if (strcmp(shell, "fish") == 0) {
        put_fish();
        return EXIT_MET;
    }
    errors_add("expected bash, zsh or fish, got '%s'", shell);
    return EXIT_INPUT;
}
