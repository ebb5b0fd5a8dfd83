/* Shell scripts, by POSIX's rules for tokens. The calls of kafka-topics.sh and kafka-configs.sh are
 * applied. Nothing is run or expanded, so any other command that may change Kafka is named as not
 * read. It is named by its line, because its words may be passwords. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>

#define OPERATORS ";&|()<>\n"
#define COMPUTED "$`*?{"
#define NESTING_MAX 4

/* ---- Words --------------------------------------------------------------------------------- */

/* The length of `...`, $(...) or ${...} at the start of a text; else 1. */
static size_t unit_length(const char *text)
{
    size_t length = 1;
    if (*text == '`') {
        length += strcspn(text + 1, "`");
        return length + (text[length] != '\0');
    }
    for (int open = 0; *text == '$' && text[length] && (open || strchr("({", text[length]));) {
        open += !!strchr("({", text[length]) - !!strchr(")}", text[length]);
        length++;
    }
    return length;
}

/* Read a word, and remove its quotes. Compose splits a command in this way, too. */
static char *take_word(struct script *p, const char **text)
{
    char quote = '\0';
    struct cluster_text word;
    FILE *out = cluster_text_begin(&word);
    const char *at = *text;
    while (*at && (quote || !strchr(" \t" OPERATORS, *at))) {
        if (*at == '\\' && at[1] && (!quote || (quote == '"' && strchr("$`\"\\\n", at[1])))) {
            (void)fwrite(at + 1, 1, at[1] != '\n', out);
            at += 2;
        } else if (quote ? *at == quote : *at == '"' || *at == '\'') {
            quote = (char)(quote ^ *at++);
        } else {
            at += fwrite(at, 1, quote == '\'' ? 1 : unit_length(at), out);
        }
    }
    p->is_broken |= quote != '\0';
    *text = at;
    return survey_own(p->survey, cluster_text_end(&word));
}

static const char *skip_blanks(const char *at, const char *blanks)
{
    while (*(at += strspn(at, blanks)) == '\\' && at[1] == '\n') {
        at += 2;
    }
    return at;
}

void script_add_word(struct script_words *words, char *word)
{
    *(char **)cluster_append((void *)&words->of, &words->count, sizeof word) = word;
}

void script_split(struct script *p, const char *text, struct script_words *words)
{
    while (!strchr(OPERATORS, *(text = skip_blanks(text, " \t\n")))) {
        script_add_word(words, take_word(p, &text));
    }
    p->is_broken |= *text != '\0'; /* No shell gets the operator, or what follows it. */
}

static void leave_out(struct script *p, const char *what)
{
    SURVEY_ASSUME(p->survey, CLUSTER_UNREAD "line %u of the script in %s:%u %s; %s.", p->line,
                  p->at.file, p->at.line, what, p->is_server ? SURVEY_ADD_LOG : SURVEY_ADD_LISTING);
}

/* ---- Kafka's tools ------------------------------------------------------------------------- */

struct call {
    const char *action, *type, *name; /* The type and name of the entity. */
    char *deleted_keys;
    struct survey_topic topic;
    bool if_exists, assigns, computes, is_unknown;
};

/* "a=1,b=[x,y]" of --add-config, or the one pair of --config. */
static void take_configs(struct call *c, char *list, bool several)
{
    while (list) {
        const char *key = survey_trim(strsep(&list, "="));
        char *value = list ? survey_trim(list) : NULL;
        list = value && several ? value + (*value == '[' ? strcspn(value, "]") : 0) : NULL;
        (void)strsep(&list, ",");
        c->is_unknown |= !value;
        survey_add_pair(&c->topic.configs, key, value ? survey_trim(value) : "", c->topic.at);
    }
}

static void take_option(struct call *c, const char *option, char *value)
{
    if (IS_ONE_OF(option, "bootstrap-server", "bootstrap-controller", "zookeeper",
                  "command-config")) {
        return;
    }
    c->computes |= strpbrk(value, COMPUTED) != NULL;
    if (IS_ONE_OF(option, "topic", "broker", "user", "client", "entity-name")) {
        c->type = *option == 'e' ? c->type : option;
        c->name = value;
    } else if (strcmp(option, "entity-type") == 0) {
        c->type = value;
    } else if (IS_ONE_OF(option, "partitions", "replication-factor") && survey_number(value) > 0) {
        *(*option == 'p' ? &c->topic.partitions : &c->topic.replicas) =
            (uint32_t)survey_number(value);
    } else if (IS_ONE_OF(option, "config", "add-config")) {
        take_configs(c, value, *option == 'a');
    } else if (strcmp(option, "delete-config") == 0 && !c->deleted_keys) {
        c->deleted_keys = value;
    } else if (strcmp(option, "replica-assignment") == 0) {
        c->assigns = true;
        for (c->topic.partitions = c->topic.replicas = 1; *value; value++) {
            c->topic.partitions += *value == ',';
            c->topic.replicas += *value == ':' && c->topic.partitions == 1;
        }
    } else {
        c->is_unknown = true;
    }
}

static void read_call(struct call *c, char **word, char **end)
{
    for (; word < end; word++) {
        char *value = *word + strspn(*word, "-");
        const char *option = strsep(&value, "=");
        if (option == *word) {
            c->computes |= strpbrk(option, COMPUTED) != NULL;
            c->is_unknown = true;
        } else if (IS_ONE_OF(option, "create", "alter", "delete", "list", "describe", "version")) {
            c->action = option;
        } else if (IS_ONE_OF(option, "if-exists", "if-not-exists", "force", "entity-default",
                             "broker-defaults")) {
            c->if_exists |= strcmp(option, "if-exists") == 0;
            c->type = *option == 'b' ? "broker" : c->type;
        } else if (value || (word + 1 < end && !survey_starts(word[1], "--"))) {
            take_option(c, option, value ? value : *++word);
        } else {
            c->is_unknown = true;
        }
    }
}

static void change_topic(struct script *p, struct call *c)
{
    struct survey_topic *topic = survey_topic(p->survey, c->name);
    if (*c->action == 'c' && !topic) { /* Kafka leaves a topic that exists as it is. */
        topic = survey_add_topic(p->survey, c->name, p->at);
        topic->declared = true;
        topic->replicas = c->topic.replicas;
    } else if (!topic || *c->action == 'c') {
        if (!topic && !(c->if_exists && *c->action == 'd')) {
            leave_out(p, "alters or deletes a topic that no earlier command creates");
        }
        return;
    }
    topic->deleted = *c->action == 'd';
    if (topic->deleted && (topic->at.file != p->at.file || topic->at.line != p->at.line)) {
        leave_out(p, "deletes a topic of another script, which is assumed to run first");
    }
    if (c->topic.partitions > topic->partitions) {
        topic->partitions = c->topic.partitions;
    }
    for (uint32_t i = 0; i < c->topic.configs.count; i++) {
        const struct survey_pair *pair = &c->topic.configs.items[i];
        survey_add_pair(&topic->configs, pair->key, pair->value, p->at);
    }
    for (char *key; (key = strsep(&c->deleted_keys, ","));) {
        survey_add_pair(&topic->configs, survey_trim(key), NULL, p->at);
    }
    if (c->assigns) {
        leave_out(p, "has a --replica-assignment, of which only the size is used");
    }
}

static void apply_call(struct script *p, struct call *c, bool is_certain)
{
    const bool of_topic = IS_ONE_OF(c->type, "topic", "topics");
    const int32_t id = survey_number(c->name);
    if (IS_ONE_OF(c->action, "list", "describe", "version") ||
        IS_ONE_OF(c->type, "user", "users", "client", "clients", "ips", "broker-loggers")) {
        return;
    }
    if (c->computes) {
        leave_out(p, "computes the arguments with which it creates or alters something");
    } else if (c->is_unknown || !*c->action ||
               (of_topic ? !c->name
                         : !IS_ONE_OF(c->type, "broker", "brokers") || c->deleted_keys ||
                               (c->name && id < 0))) {
        leave_out(p, "may create or alter something, with options that the import cannot apply");
    } else if (!is_certain && *c->action != 'c') {
        leave_out(p, "alters or deletes something under a condition");
    } else if (of_topic) {
        change_topic(p, c);
        if (!is_certain) {
            leave_out(p, "creates a topic under a condition, which is assumed to be true");
        }
    } else {
        const struct survey_scope scope = {id, c->name ? SURVEY_DYNAMIC : SURVEY_DYNAMIC_DEFAULT};
        for (uint32_t i = 0; i < c->topic.configs.count; i++) {
            p->failed = p->failed || !survey_set(p->survey, &c->topic.configs.items[i], scope);
        }
    }
}

/* ---- Commands ------------------------------------------------------------------------------ */

/* clang-format off */
static const char *const harmless[] = {
    ":", "[", "[[", "break", "case", "cat", "cd", "continue", "cub", "date", "echo", "exit", "export",
    "false", "for", "grep", "head", "kafka-acls", "kafka-broker-api-versions", "kafka-cluster",
    "kafka-console-consumer", "kafka-consumer-groups", "kafka-storage",
    "ls", "mkdir", "nc", "printf", "seq", "set", "sleep", "tail", "test", "true", "wait", "wc",
    "zookeeper-server-start", NULL};
/* clang-format on */

/* "bin/kafka-topics.sh" becomes "kafka-topics". */
static const char *program_of(struct script *p, const char *word)
{
    const char *name = strrchr(word, '/') ? strrchr(word, '/') + 1 : word;
    const size_t length = strlen(name);
    const bool has_suffix = length > 3 && strcmp(name + length - 3, ".sh") == 0;
    return survey_print(p->survey, "%.*s", (int)length - (has_suffix ? 3 : 0), name);
}

static bool is_shell(const char *program)
{
    return IS_ONE_OF(program, "sh", "bash", "ash", "dash", "zsh");
}

/* Do these words, or with `inner` the commands within them, look like a change of Kafka? */
static bool mention_change(char **word, char **end, bool inner)
{
    bool topic = false, verb = false, tool = false;
    for (; word < end; word++) {
        const char *text = !inner ? *word : strchr(*word, '`') ? *word : strstr(*word, "$(");
        topic |= text && strstr(text, "topic");
        verb |= text && (strstr(text, "create") || strstr(text, "alter") || strstr(text, "delete"));
        tool |= text && (strstr(text, "--alter") || strstr(text, "kafka-reassign") ||
                         strstr(text, "kafka-features"));
    }
    return tool || (topic && verb);
}

/* Skip assignments, and a program such as `timeout 5` that only runs the rest. */
static char **skip_prefix(struct script *p, char **word, char **end)
{
    while (word < end && ((*word)[strspn(*word, VARIABLE_LETTERS)] == '=' ||
                          IS_ONE_OF(program_of(p, *word), "exec", "export", "entrypoint"))) {
        if (p->is_server && survey_starts(*word, "KAFKA_") && !strstr(*word, "_OPTS=")) {
            leave_out(p, "sets a variable of the server");
        }
        word++;
    }
    const bool wraps = word < end && IS_ONE_OF(program_of(p, *word), "docker", "docker-compose",
                                               "env", "kubectl", "nohup", "sudo", "timeout");
    for (char **inner = word; wraps && inner < end; inner++) {
        const char *program = program_of(p, *inner);
        if (is_shell(program) || IS_ONE_OF(program, "kafka-topics", "kafka-configs")) {
            return inner;
        }
    }
    return word;
}

/* `sh -ec SCRIPT`; false if the shell runs a file or its input. */
static bool read_shell(struct script *p, char **word, char **end, bool is_certain)
{
    bool has_script = false;
    for (word++; word < end && (!has_script || **word == '-'); word++) {
        has_script |= **word == '-' && (*word)[1] != '-' && strchr(*word, 'c');
    }
    if (word == end || p->nesting == NESTING_MAX) {
        return false;
    }
    if (end - word > 2) {
        leave_out(p, "gives the shell several words, of which it runs only the first");
    }
    script_read(p, *word, is_certain);
    return true;
}

static void read_command(struct script *p, char **first, char **end, bool is_certain, bool writes)
{
    char **word = skip_prefix(p, first, end);
    const char *program = word < end ? program_of(p, *word) : ":";
    const bool starts = IS_ONE_OF(program, "run", "launch", "start-kafka");
    if (is_shell(program) && read_shell(p, word, end, is_certain)) {
        return;
    }
    for (char **other = word; other < end; other++) {
        p->starts |= starts || strstr(*other, "kafka-server-start") || strstr(*other, "/run");
        p->runs_tools |= strstr(*other, "kafka-topics") || strstr(*other, "kafka-con");
    }
    if (IS_ONE_OF(program, "kafka-topics", "kafka-configs", "kafka-console-producer")) {
        struct call call = {.action = "", .type = "", .topic.at = p->at};
        read_call(&call, word + 1, end);
        if (!strstr(program, "producer")) {
            apply_call(p, &call, is_certain);
        } else if (call.name && !survey_topic(p->survey, call.name)) {
            leave_out(p, "writes to an unknown topic, which may create it");
        }
        free(call.topic.configs.items);
    } else if ((starts && p->is_server) || suggest_is_listed(harmless, program)
                   ? mention_change(first, end, true) || (writes && p->is_server)
                   : p->names_all || mention_change(first, end, false)) {
        leave_out(p, "runs a command that may create or alter topics or settings");
    }
}

/* ---- Scripts ------------------------------------------------------------------------------- */

/* Read a simple command up to its operator, without its redirections. Returns whether it writes a
 * file. `delimiter` gets the last line of a here-document. */
static bool take_command(struct script *p, const char **text, struct script_words *words,
                         const char **delimiter)
{
    bool writes = false;
    const char *at = *text;
    while (*(at = skip_blanks(at, " \t")) != '#') {
        const char *sign = at + (*at == '&' ? 1 : strspn(at, "0123456789"));
        const size_t length = *sign == '<' || *sign == '>' ? strspn(sign, "<>&|-") : 0;
        if (length == 0 && strchr(OPERATORS, *at)) {
            break;
        }
        at = length ? skip_blanks(sign + length, " \t") : at;
        char *word = take_word(p, &at);
        if (length == 0) {
            script_add_word(words, word);
        } else if (survey_starts(sign, "<<") && sign[2] != '<') {
            *delimiter = word;
        } else {
            writes |= *sign == '>' && sign[1] != '&' && !survey_starts(word, "/dev/");
        }
    }
    *text = at + (*at == '#' ? strcspn(at, "\n") : 0);
    return writes;
}

static const char *skip_document(const char *at, const char *delimiter)
{
    for (bool ends = false; *at && !ends; at += *at == '\n') {
        at += strspn(at, "\t");
        const size_t length = strcspn(at, "\n");
        ends = length == strlen(delimiter) && survey_starts(at, delimiter);
        at += length;
    }
    return at;
}

/* Skip reserved words, and count in `depth` the branches, loops and functions that are open. */
static char **skip_reserved(char **word, char **end, int *depth)
{
    for (; word < end; word++) {
        *depth += IS_ONE_OF(*word, "then", "do", "{", "case") -
                  (*depth > 0 && IS_ONE_OF(*word, "elif", "fi", "done", "}", "esac"));
        if (!IS_ONE_OF(*word, "if", "then", "elif", "else", "fi", "while", "until", "do", "done",
                       "{", "}", "esac", "!")) {
            break;
        }
    }
    return word;
}

void script_read(struct script *p, const char *text, bool is_certain)
{
    const char *delimiter = NULL, *counted = text;
    const uint32_t outer_line = p->line;
    bool depends = false; /* On the result of the previous command. */
    int depth = 0;
    p->nesting++;
    for (bool exits = false; *text && !exits;) {
        struct script_words words = {0};
        for (text = skip_blanks(text, " \t"); counted < text; counted++) {
            p->line += *counted == '\n';
        }
        const bool writes = take_command(p, &text, &words, &delimiter);
        if (words.count > 0) {
            char **end = words.of + words.count, **word = skip_reserved(words.of, end, &depth);
            const char *name = word < end ? *word : "";
            const bool runs = is_certain && depth == 0 && !depends;
            exits = runs && strcmp(name, "exit") == 0;
            depends = survey_starts(text, "||") || (*text == '|' && depends) ||
                      (survey_starts(text, "&&") &&
                       (depends || IS_ONE_OF(name, "[", "[[", "test", "grep", "false")));
            read_command(p, word, end, runs, writes);
        } else {
            depends |= survey_starts(text, "||");
        }
        free((void *)words.of);
        if (*text == '\n' && delimiter) {
            text = skip_document(text + 1, delimiter);
            delimiter = NULL;
        } else {
            text += *text != '\0';
        }
    }
    p->nesting--;
    p->line = outer_line;
}

void script_run(struct script *p, struct script_words *words, bool is_certain)
{
    if (words->count > 0) {
        read_command(p, words->of, words->of + words->count, is_certain, false);
    }
    if (p->is_broken && (p->names_all || p->runs_tools)) {
        leave_out(p, "has an open quote, or an operator that no shell gets");
    }
    free((void *)words->of);
}
