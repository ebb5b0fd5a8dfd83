/* Groups of real servers: their product, its release, and everything else that can be known before
 * a run. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/supervisor/machine.h"
#include "scenarios/src/load/load.h"
#include "scenarios/src/servers/cache.h"
#include "scenarios/src/servers/description.h"

struct group {
    struct load *l;
    struct json_at config;
    struct sim_plan_node *node;
    struct server_product *product;
    bool is_second; /* Its version or binary comes from the setting "upgrade". */
};

/* Plans point to their products' kinds, so these are never freed. */
static struct kept_product {
    struct server_product product;
    struct kept_product *next;
} * kept_products;

/* NULL if the setting is not given. */
static const char *text_of(const struct group *g, enum server_setting setting)
{
    const int64_t number = g->node->settings[setting].low;
    return number >= 0 ? g->l->plan->texts[number] : NULL;
}

static struct json_at place_of(const struct group *g, enum server_setting setting)
{
    return json_member(&g->config,
                       server_kind.settings[g->is_second ? SERVER_UPGRADE : setting].name);
}

#define REFUSE(g, setting, ...)                                                                    \
    (load_error((g)->l, (const struct json_at[]){place_of(g, setting)}, __VA_ARGS__), false)

/* Make the path in a setting absolute, so that a shrunk scenario works in another folder. */
static bool make_absolute(const struct group *g, enum server_setting setting)
{
    char *path = load_path(g->l, text_of(g, setting));
    char real[PATH_MAX];
    const bool exists = path && realpath(path, real);
    struct json_at at = place_of(g, setting);
    cJSON *json = exists ? cJSON_CreateString(real) : NULL;
    if (!exists) {
        load_error(g->l, &at, "%.200s does not exist", path ? path : "it");
    }
    at.json = json;
    const bool loaded = json && load_setting(g->l, &at, &server_kind.settings[setting],
                                             &g->node->settings[setting]);
    cJSON_Delete(json);
    free(path);
    return loaded;
}

static char *folder_of(const char *file)
{
    const char *slash = strrchr(file, '/');
    char *folder = slash ? strndup(file, (size_t)(slash - file) + 1) : strdup(".");
    char *real = folder ? realpath(folder, NULL) : NULL;
    free(folder);
    return real;
}

static bool describe(const struct group *g)
{
    struct server_product *product = g->product;
    char problem[CACHE_PROBLEM_MAX];
    char file[PATH_MAX];
    if (!text_of(g, SERVER_PRODUCT)) {
        if (!text_of(g, SERVER_COMMAND)) {
            return REFUSE(g, SERVER_PRODUCT,
                          "server needs the setting \"product\" or \"command\"; see `fallacy "
                          "servers list`");
        }
        product->folder = folder_of(g->l->scenario->file);
        return description_read(&product->description, "{}", 2, problem);
    }
    if (cache_is_path(text_of(g, SERVER_PRODUCT)) && !make_absolute(g, SERVER_PRODUCT)) {
        return false;
    }
    if (!cache_describe(text_of(g, SERVER_PRODUCT), &product->description, file, problem)) {
        return REFUSE(g, SERVER_PRODUCT, "%s", problem);
    }
    product->folder = folder_of(file);
    return true;
}

static bool find_release(const struct group *g)
{
    struct server_product *product = g->product;
    const char *name = product->description.name;
    const char *version = text_of(g, SERVER_VERSION);
    if (version && (text_of(g, SERVER_BINARY) || !product->description.sources)) {
        return REFUSE(g, SERVER_VERSION,
                      "a \"version\" needs a product with \"sources\", and no \"binary\"");
    }
    if (text_of(g, SERVER_BINARY)) {
        if (!make_absolute(g, SERVER_BINARY)) {
            return false;
        }
        product->binary = strdup(text_of(g, SERVER_BINARY));
        return access(text_of(g, SERVER_BINARY), X_OK) == 0 ||
               REFUSE(g, SERVER_BINARY, "%.200s is not executable", text_of(g, SERVER_BINARY));
    }
    if (!product->description.sources) {
        return true;
    }
    if (version && !cache_is_version(version)) {
        return REFUSE(g, SERVER_VERSION, "expected a version such as \"3.4.16\"");
    }
    struct cache_release release;
    (void)snprintf(product->wanted, sizeof product->wanted, "%s", version ? version : "default");
    if (!cache_find(name, product->wanted, &release) &&
        !(cache_find(name, "default", &release) && strcmp(release.version, product->wanted) == 0)) {
        return REFUSE(g, version ? SERVER_VERSION : SERVER_PRODUCT,
                      "%s%s%s is not in the cache; run `fallacy servers get %.150s%s%s`", name,
                      version ? " " : "", version ? version : "", text_of(g, SERVER_PRODUCT),
                      version ? " " : "", version ? version : "");
    }
    product->release = realpath(release.folder, NULL);
    memcpy(product->version, release.version, sizeof product->version);
    memcpy(product->release_digest, release.digest, sizeof product->release_digest);
    return true;
}

/* Is the command's program installed? Only an absolute path tells that before the run. */
static bool check_program(const struct group *g, enum server_setting setting, const char *standard)
{
    const char *command = text_of(g, setting) ? text_of(g, setting) : standard;
    char program[PATH_MAX];
    (void)snprintf(program, sizeof program, "%.*s", (int)strcspn(command, " \t;&|<>"), command);
    return program[0] != '/' || strpbrk(program, "{$'\"\\*") ||
           strstr(program, "/opt/") == program || access(program, X_OK) == 0 ||
           REFUSE(g, text_of(g, setting) ? setting : SERVER_PRODUCT,
                  "the %s needs the program %.200s, which is not installed",
                  setting == SERVER_COMMAND ? "server" : "adapter", program);
}

/* Does a text of the description or of the scenario have a place for the setting? */
static bool is_used(const struct group *g, enum server_setting setting)
{
    const struct server_description *d = &g->product->description;
    const char *command = text_of(g, SERVER_COMMAND) ? text_of(g, SERVER_COMMAND) : d->command;
    const char *adapter = text_of(g, SERVER_ADAPTER) ? text_of(g, SERVER_ADAPTER) : d->adapter;
    char placeholder[40];
    (void)snprintf(placeholder, sizeof placeholder, "{%s}", server_kind.settings[setting].name);
    bool used = strstr(command, placeholder) || strstr(adapter, placeholder);
    const cJSON *const objects[] = {d->files, d->environment};
    for (size_t i = 0; i < 2; i++) {
        const cJSON *member;
        cJSON_ArrayForEach(member, objects[i])
        {
            used = used || strstr(member->valuestring, placeholder);
        }
    }
    return used;
}

static bool check_texts(const struct group *g)
{
    for (enum server_setting i = SERVER_BINARY; i <= SERVER_ADAPTER_ARGUMENTS; i++) {
        const char *name = server_kind.settings[i].name;
        const char *text = text_of(g, i);
        const char *unknown = text ? server_unknown_placeholder(text) : NULL;
        if (unknown) {
            return REFUSE(g, i, "there is no placeholder %.*s; see docs/servers.md",
                          (int)strcspn(unknown, "}") + 1, unknown);
        }
        if (text && text[0] && i != SERVER_COMMAND && i != SERVER_ADAPTER && !is_used(g, i)) {
            return REFUSE(g, i, "\"%s\" has no effect: no command or file of this server has {%s}",
                          name, name);
        }
    }
    return check_program(g, SERVER_COMMAND, g->product->description.command) &&
           check_program(g, SERVER_ADAPTER, g->product->description.adapter);
}

static struct server_product *load_product(struct group g);

static bool load_second(const struct group *g)
{
    const char *text = text_of(g, SERVER_UPGRADE);
    if (!text) {
        return true;
    }
    const enum server_setting setting = strchr(text, '/') ? SERVER_BINARY : SERVER_VERSION;
    struct sim_plan_node node = *g->node;
    node.settings[SERVER_BINARY].low = node.settings[SERVER_VERSION].low = -1;
    node.settings[setting] = node.settings[SERVER_UPGRADE];
    node.settings[SERVER_UPGRADE].low = -1;
    struct server_product *second =
        load_product((struct group){g->l, g->config, &node, .is_second = true});
    if (second) {
        second->setting = SERVER_UPGRADE;
        g->node->settings[SERVER_UPGRADE] = node.settings[setting];
    }
    g->product->second = g->product->upgrade = second;
    return second;
}

static bool add_rules(const struct group *g)
{
    struct log_rules *rules = &g->product->description.rules;
    char problem[DESCRIPTION_PROBLEM_MAX];
    return !text_of(g, SERVER_LOG) ||
           (description_add_rules(rules, text_of(g, SERVER_LOG), problem) &&
            log_rules_compile(rules, problem, sizeof problem)) ||
           REFUSE(g, SERVER_LOG, "%s", problem);
}

static bool build(const struct group *g)
{
    struct server_product *product = g->product;
    char problem[CACHE_PROBLEM_MAX];
    if (!describe(g) || !check_texts(g) || !find_release(g) || !add_rules(g) || !load_second(g)) {
        return false;
    }
    const char *adapter = text_of(g, SERVER_ADAPTER);
    if (!(adapter ? adapter : product->description.adapter)[0]) {
        product->description.objects = 0;
    }
    if (!server_product_finish(product, problem, sizeof problem)) {
        return REFUSE(g, SERVER_PRODUCT, "in the description, %s", problem);
    }
    if (machine_unavailable()) {
        return REFUSE(g, SERVER_PRODUCT, "real servers cannot run here: %s", machine_unavailable());
    }
    if (!cache_products_folder()[0]) {
        return true; /* The program was copied without its files; own adapters need none. */
    }
    return asprintf(&product->library, "%s/library", cache_products_folder()) >= 0;
}

/* NULL after an error. */
static struct server_product *load_product(struct group g)
{
    struct load *l = g.l;
    if (l->scenario->error_count > 0) {
        return NULL; /* A setting may be missing, or not be trusted. */
    }
    struct kept_product *kept = calloc(1, sizeof *kept);
    if (kept) {
        kept->next = kept_products;
        kept_products = kept;
        g.product = &kept->product;
    }
    const bool built = kept && build(&g);
    l->out_of_memory |= !built && l->scenario->error_count == 0;
    return built ? &kept->product : NULL;
}

void load_server(struct load *l, const struct json_at *group, struct sim_plan_node *node)
{
    const struct server_product *product =
        load_product((struct group){l, json_member(group, "config"), node});
    node->kind = product ? &product->kind : node->kind;
}

void load_server_change(struct load *l, const struct json_at *at, const struct sim_node_kind *kind,
                        struct sim_fault *fault)
{
    struct kept_product *first = kept_products;
    while (first && &first->product.kind != kind) {
        first = first->next;
    }
    if (!first) {
        return; /* The group has an error. */
    }
    struct server_product *product = &first->product;
    const bool upgrades = fault->index == SERVER_BINARY || fault->index == SERVER_VERSION;
    if (fault->index == SERVER_PRODUCT) {
        load_error_key(l, at, "the product cannot change; change its \"version\" or \"binary\"");
        return;
    }
    if (fault->index == SERVER_LOG || fault->index == SERVER_UPGRADE ||
        (upgrades && product->second)) {
        load_error_key(l, at, "this setting cannot change%s",
                       upgrades ? " in a group that has an \"upgrade\"" : "");
        return;
    }
    if (upgrades && product->upgrade && product->upgrade->setting != fault->index) {
        load_error_key(l, at,
                       "change either the \"version\" or the \"binary\" of a group, not both");
        return;
    }
    struct sim_plan_node node = {0};
    for (uint32_t i = 0; node.kind != kind; i++) {
        node = l->plan->nodes[i];
    }
    if (upgrades) {
        node.settings[SERVER_BINARY].low = node.settings[SERVER_VERSION].low = -1;
    }
    node.settings[fault->index] = fault->value;
    struct server_product *changed = load_product((struct group){l, *at->parent, &node});
    fault->value = node.settings[fault->index];
    if (changed && upgrades) {
        changed->setting = fault->index;
        changed->value = strdup(l->plan->texts[fault->value.low]);
        changed->upgrade = product->upgrade;
        product->upgrade = changed;
        l->out_of_memory |= !changed->value;
    }
}
