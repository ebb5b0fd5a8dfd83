#include "nodes/server/rules.h"

#include <stdio.h>

#include "nodes/server/extension.h"
#include "nodes/supervisor/secrets.h"
#include "sim/base/text.h"
#include "sim/check/checker.h"

#define MASKED(text) secrets_mask_into((char[PANIC_BYTES]){0}, PANIC_BYTES, text)

enum group { GROUP_INDEX = 1, GROUP_VALUE, GROUP_COUNT };

static_assert(LOG_GOALS + LOG_RULES_MAX <= SIM_GOALS_MAX, "each rule can have a goal");

/* ---- Loading -------------------------------------------------------------------------------- */

bool log_compile(regex_t *compiled, const char *pattern, char *problem, size_t size_bytes)
{
    for (const char *at = strchr(pattern, '\\'); at && at[1]; at = strchr(at + 2, '\\')) {
        if (at[1] == 'd') { /* regcomp() would take it for the letter. */
            (void)snprintf(problem, size_bytes,
                           "the pattern \"%.80s\" has \\d, which POSIX lacks; write [0-9]",
                           pattern);
            return false;
        }
    }
    const int error = regcomp(compiled, pattern, REG_EXTENDED);
    if (error) {
        char why[80];
        (void)regerror(error, compiled, why, sizeof why);
        (void)snprintf(problem, size_bytes, "the pattern \"%.80s\" is invalid: %s", pattern, why);
    }
    return !error;
}

bool log_rules_compile(struct log_rules *rules, char *problem, size_t size_bytes)
{
    for (uint32_t i = rules->compiled; i < rules->count; i++) {
        if (!log_compile(&rules->patterns[i], rules->list[i].match, problem, size_bytes)) {
            return false;
        }
        rules->compiled++;
        if (rules->list[i].claims[LOG_AGREE] && rules->patterns[i].re_nsub < GROUP_VALUE) {
            (void)snprintf(problem, size_bytes,
                           "the pattern \"%.80s\" needs two groups for \"agree\": the index, and "
                           "the value",
                           rules->list[i].match);
            return false;
        }
    }
    return true;
}

void log_rules_release(struct log_rules *rules)
{
    while (rules->compiled > 0) {
        regfree(&rules->patterns[--rules->compiled]);
    }
    cJSON_Delete(rules->given);
}

/* A bit for each rule that makes the claim. */
static uint64_t claiming(const struct log_rules *rules, enum log_claim claim)
{
    uint64_t set = 0;
    for (uint32_t i = 0; i < rules->count; i++) {
        set |= (uint64_t)rules->list[i].claims[claim] << i;
    }
    return set;
}

void log_rules_declare(const struct log_rules *rules, const char **checks, struct sim_goal *goals)
{
    static const struct sim_check_kind kinds[] = {LOG_CHECKS};
    for (enum log_claim claim = 0; claim < LOG_CLAIM_COUNT; claim++) {
        if (claiming(rules, claim)) {
            checks[sim_name_count(checks)] = kinds[claim].name;
        }
    }
    for (uint32_t i = 0; i < rules->count; i++) {
        if (rules->list[i].claims[LOG_SOMETIMES]) {
            goals[LOG_GOALS + i] =
                (struct sim_goal){rules->list[i].match, kinds[LOG_SOMETIMES].name};
        }
    }
}

/* ---- Lines ---------------------------------------------------------------------------------- */

struct log_match log_rules_match(const struct log_rules *rules, const char *line)
{
    struct log_match match = {0};
    for (uint32_t i = 0; i < rules->count; i++) {
        if (regexec(&rules->patterns[i], line, 0, NULL, 0) == 0) {
            match.rules |= UINT64_C(1) << i;
            match.is_shown |= rules->list[i].show;
            match.is_allowed |= rules->list[i].allow;
        }
    }
    return match;
}

bool log_rules_allow(const struct log_rules *rules, const char *text)
{
    return log_rules_match(rules, text).is_allowed;
}

void log_judge(struct log_watch *watch, struct sim_env *env, const struct log_line *line)
{
    struct panic_reader *reader = &watch->readers[line->is_error];
    if (panic_read(reader, MASKED(line->text)) && !watch->panic[0] &&
        !log_rules_allow(line->rules, reader->summary)) {
        memcpy(watch->panic, reader->summary, sizeof watch->panic);
    }
    for (uint32_t i = 0; i < line->rules->count; i++) {
        if (line->match.rules >> i & 1) {
            sim_note_goal(env, LOG_GOALS + i, SIM_GOAL_REACHED);
        }
    }
    sim_observe(env, SIM_NOBODY, &(struct server_observation){SERVER_LINE, .line = line});
}

/* ---- Checks --------------------------------------------------------------------------------- */

/* NULL for other news. */
static const struct log_line *line_of(const struct server_observation *observation)
{
    return observation->line;
}

void log_never_observed(void *state, struct sim_checker *checker, uint32_t node,
                        const void *observation)
{
    const struct log_line *line = line_of(observation);
    const uint64_t forbidden = line ? claiming(line->rules, LOG_NEVER) : 0;
    if (!forbidden) {
        return;
    }
    sim_checker_exercise(checker);
    if ((line->match.rules & forbidden) && !line->match.is_allowed) {
        sim_checker_violate(checker, node, "%s logged a forbidden line: %s",
                            sim_checker_name(checker, node), MASKED(line->text));
    }
}

void log_sometimes_observed(void *state, struct sim_checker *checker, uint32_t node,
                            const void *observation)
{
    uint64_t *seen = state;
    const struct log_line *line = line_of(observation);
    const uint64_t expected = line ? claiming(line->rules, LOG_SOMETIMES) : 0;
    *seen |= line ? line->match.rules & expected : 0;
    if (expected && *seen == expected) {
        sim_checker_exercise(checker);
    }
}

/* Never 0, and fit for a check's map. */
static uint64_t hash_group(const char *text, regmatch_t group)
{
    const char *begin = group.rm_so < 0 ? "" : text + group.rm_so;
    return sim_hash_bytes(begin, (size_t)(group.rm_eo - group.rm_so)) / 2 + 1;
}

/* For a rule and an index, the map has the first value, and the node that logged it. */
static void compare(struct sim_checker *checker, uint32_t node, const struct log_line *line,
                    uint32_t rule)
{
    regmatch_t groups[GROUP_COUNT];
    (void)regexec(&line->rules->patterns[rule], line->text, GROUP_COUNT, groups, 0);
    const uint64_t index = hash_group(line->text, groups[GROUP_INDEX]);
    const uint64_t value = hash_group(line->text, groups[GROUP_VALUE]);
    const uint64_t first = sim_checker_get(checker, rule, index);
    if (!first) {
        sim_checker_put(checker, rule, index, value);
        sim_checker_put(checker, LOG_RULES_MAX + rule, index, node);
        return;
    }
    sim_checker_exercise(checker);
    if (first != value) {
        const uint32_t other = (uint32_t)sim_checker_get(checker, LOG_RULES_MAX + rule, index);
        sim_checker_violate(checker, node, "%s logged another value for this index than %s had: %s",
                            sim_checker_name(checker, node), sim_checker_name(checker, other),
                            MASKED(line->text));
    }
}

void log_agrees_observed(void *state, struct sim_checker *checker, uint32_t node,
                         const void *observation)
{
    const struct log_line *line = line_of(observation);
    for (uint32_t i = 0; line && !line->match.is_allowed && i < line->rules->count; i++) {
        if (line->rules->list[i].claims[LOG_AGREE] && (line->match.rules >> i & 1)) {
            compare(checker, node, line, i);
        }
    }
}
