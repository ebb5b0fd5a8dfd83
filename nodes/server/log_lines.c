/* A server's log lines: they go to the node's log, and the description's rules give them a meaning.
 */
#include <stdio.h>
#include <stdlib.h>

#include "nodes/server/server.h"
#include "sim/base/text.h"

/* A dying server writes many lines, and the first fatal one names the cause. */
#define BURST_NS (100 * SIM_MS)
#define FATAL_RECENT_NS (10 * SIM_S)

static void note_fatal(struct server *server, const struct sim_env *env, const char *line)
{
    const uint64_t now_ns = sim_monotonic_ns(env);
    if (!server->fatal_line[0] || now_ns - server->fatal_ns > BURST_NS) {
        (void)snprintf(server->fatal_line, sizeof server->fatal_line, "%s", line);
        server->fatal_ns = now_ns;
    }
}

const char *server_telling_line(const struct server *server, const struct sim_env *env)
{
    const bool recent = sim_monotonic_ns(env) - server->fatal_ns <= FATAL_RECENT_NS;
    return server->fatal_line[0] && recent ? server->fatal_line : server->last_line;
}

/* `term` is the text of the pattern's first group, or NULL. */
static void apply(struct server *server, struct sim_env *env, const struct log_rule *rule,
                  const char *term)
{
    if (rule->term && term) { /* Before the role, so that a new leader has its term. */
        const int base = strncmp(term, "0x", 2) == 0 ? 16 : 10;
        sim_publish(env, SERVER_FACT_TERM, strtoll(term, NULL, base));
    }
    if (rule->role >= 0) {
        sim_publish(env, SERVER_FACT_ROLE, rule->role);
        server->leads = rule->role == sim_name_index(SERVER_ROLES, "leader");
    }
    if (rule->controller >= 0) {
        sim_publish(env, SERVER_FACT_CONTROLLER, rule->controller);
    }
    server->hit_bug = server->hit_bug || rule->bug;
    server->is_removed |= rule->removed;
    if (rule->allow) {
        server->allowed_ns = sim_monotonic_ns(env) + LOG_EXCUSE_NS;
    }
    if (rule->started || rule->removed) {
        server_note_started(server, env);
    }
}

void server_log_line(struct server *server, struct sim_env *env, const char *line, bool is_error)
{
    const struct server_product *product = server->product;
    const struct server_description *description = &product->description;
    regmatch_t groups[2];
    const bool prefixed = description->log_prefix[0] &&
                          regexec(&product->log_prefix, line, 1, groups, 0) == 0 &&
                          groups[0].rm_so == 0;
    const char *words = line + (prefixed ? groups[0].rm_eo : 0);
    const struct log_rules *rules = &description->rules;
    const struct log_match match = log_rules_match(rules, line);
    if (match.is_shown) {
        sim_narrate(env, words);
    } else {
        sim_log(env, "%s", line);
    }
    if (words[0] && words[0] != ' ' && words[0] != '\t') { /* Stack traces are indented. */
        (void)snprintf(server->last_line, sizeof server->last_line, "%s", words);
    }
    log_judge(&server->watch, env, &(struct log_line){rules, line, match, is_error});
    for (uint32_t i = 0; i < rules->count; i++) {
        const struct log_rule *rule = &rules->list[i];
        char term[24] = "";
        if (!(match.rules >> i & 1)) {
            continue;
        }
        if (rule->term && regexec(&rules->patterns[i], line, 2, groups, 0) == 0 &&
            groups[1].rm_so >= 0) {
            (void)snprintf(term, sizeof term, "%.*s", (int)(groups[1].rm_eo - groups[1].rm_so),
                           line + groups[1].rm_so);
        }
        if (rule->fatal) {
            note_fatal(server, env, words);
        }
        apply(server, env, rule, term[0] ? term : NULL);
    }
}
