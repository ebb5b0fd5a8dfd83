#include "cli/common/programs.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "nodes/server/product.h"
#include "nodes/supervisor/machine.h"
#include "scenarios/src/text/sha256.h"

/* False if the path names no regular file that can be read. */
static bool digest_file(const char *path, char digest[SHA256_TEXT_BYTES])
{
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
        return false;
    }
    const size_t size_bytes = (size_t)about.st_size;
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    void *bytes = size_bytes > 0 ? mmap(NULL, size_bytes, PROT_READ, MAP_PRIVATE, fd, 0) : NULL;
    (void)close(fd);
    if (bytes == MAP_FAILED) {
        return false;
    }
    sha256_text(bytes ? bytes : "", size_bytes, digest);
    if (bytes) {
        (void)munmap(bytes, size_bytes);
    }
    return true;
}

static bool digest_program(const char *name, char digest[SHA256_TEXT_BYTES])
{
    for (const char *folder = getenv("PATH"); folder;) {
        char path[2 * PATH_MAX];
        const int length = (int)strcspn(folder, ":");
        (void)snprintf(path, sizeof path, "%.*s%s%s", length, folder, length ? "/" : "", name);
        if (access(path, X_OK) == 0 && digest_file(path, digest)) {
            return true;
        }
        folder = folder[length] ? folder + length + 1 : NULL;
    }
    return false;
}

static const char separators[] = " \t\n;&|()<>";

/* Copy the word at `at` without its quotes, and return its end. Nothing is expanded. */
static const char *read_word(const char *at, char word[PATH_MAX])
{
    size_t length = 0;
    const char *quote = NULL; /* The one that is open. */
    for (; *at && (quote || !strchr(separators, *at)); at++) {
        if (quote ? *at == *quote : *at == '\'' || *at == '"') {
            quote = quote ? NULL : at;
            continue;
        }
        at += *at == '\\' && !(quote && *quote == '\'') && at[1];
        if (length < PATH_MAX - 1) {
            word[length++] = *at;
        }
    }
    word[length] = '\0';
    return at;
}

static void visit_command(const char *at, programs_fn visit, void *context)
{
    bool is_program = true;
    bool is_output = false;
    while (*at) {
        if (strchr(separators, *at)) {
            is_output |= *at == '>';
            is_program |= !is_output && strchr("\n;&|(", *at);
            at++;
            continue;
        }
        char word[PATH_MAX];
        char digest[SHA256_TEXT_BYTES];
        at = read_word(at, word);
        const char *equals = strchr(word, '='); /* --config=FILE, or CONFIG=FILE */
        const bool searched = is_program && !equals && !strchr(word, '/');
        if (is_output) {
            is_output = false;
            continue;
        }
        if (searched ? digest_program(word, digest) : digest_file(word, digest)) {
            visit(context, word, digest);
        } else if (equals && digest_file(equals + 1, digest)) {
            visit(context, equals + 1, digest);
        }
        is_program &= equals || strcmp(word, "exec") == 0 || strcmp(word, "env") == 0;
    }
}

/* A file, or the files directly in a folder. Their names do not depend on where they are. */
static void visit_place(const char *what, const char *path, programs_fn visit, void *context)
{
    char digest[SHA256_TEXT_BYTES];
    struct dirent **files = NULL;
    if (digest_file(path, digest)) {
        visit(context, what, digest);
    }
    const int count = scandir(path, &files, NULL, alphasort);
    for (int i = 0; i < count; i++) {
        char text[2 * PATH_MAX];
        (void)snprintf(text, sizeof text, "%s/%s", path, files[i]->d_name);
        if (digest_file(text, digest)) {
            (void)snprintf(text, sizeof text, "%s of %s", files[i]->d_name, what);
            visit(context, text, digest);
        }
        free(files[i]);
    }
    free(files);
}

static void visit_product(const struct server_product *p, programs_fn visit, void *context)
{
    const char *name = p->about.name[0] ? p->about.name : "the server";
    char what[200];
    if (p->binary) {
        (void)snprintf(what, sizeof what, "the binary of %s%s%s", name, p->value ? " named " : "",
                       p->value ? strrchr(p->value, '/') + 1 : "");
        visit_place(what, p->binary, visit, context);
    } else if (p->release) {
        (void)snprintf(what, sizeof what, "the release of %s %s", name, p->wanted);
        visit(context, what, p->release_digest);
    }
    if (p->about.name[0]) {
        (void)snprintf(what, sizeof what, "the product %s", name);
        visit_place(what, p->folder, visit, context);
    }
    if (p->library) {
        visit_place("the adapters' library", p->library, visit, context);
    }
    visit_command(p->description.command, visit, context);
    visit_command(p->description.adapter, visit, context);
}

void programs_visit(const struct sim_plan *plan, programs_fn visit, void *context)
{
    for (uint32_t g = 0; g < plan->group_count; g++) {
        const struct sim_plan_node *node = &plan->nodes[plan->groups[g].first_node];
        for (const struct server_product *p = server_product_of(node->kind); p; p = p->upgrade) {
            visit_product(p, visit, context);
        }
        /* A server's product and binary are not commands. */
        for (uint32_t i = node->kind->product ? SERVER_COMMAND : 0; i < node->kind->setting_count;
             i++) {
            const uint64_t text = (uint64_t)node->settings[i].low;
            if (node->kind->settings[i].starts && text < plan->text_count) {
                visit_command(plan->texts[text], visit, context);
            }
        }
    }
}

void programs_visit_file(const char *path, programs_fn visit, void *context)
{
    char digest[SHA256_TEXT_BYTES];
    visit(context, path, digest_file(path, digest) ? digest : "");
}

/* ---- The files that a run reads -------------------------------------------------------------- */

struct watch {
    programs_fn visit;
    void *context;
    bool mounted_only;
    void *seen; /* A tree of real paths, because all nodes read the same files. */
};

static int compare_paths(const void *a, const void *b)
{
    return strcmp(a, b);
}

static void visit_read_file(void *context, const char *path, const char *real_path)
{
    struct watch *watch = context;
    const bool is_mounted = strcmp(path, real_path) != 0;
    char digest[SHA256_TEXT_BYTES];
    char name[2 * PATH_MAX];
    if ((watch->mounted_only && !is_mounted) || tfind(real_path, &watch->seen, compare_paths)) {
        return;
    }
    char *copy = strdup(real_path);
    if (copy && !tsearch(copy, &watch->seen, compare_paths)) {
        free(copy);
    }
    if (digest_file(real_path, digest)) {
        (void)snprintf(name, sizeof name, "%s%s", is_mounted ? "the nodes' file " : "", path);
        watch->visit(watch->context, name, digest);
    }
}

void programs_watch(programs_fn visit, void *context, bool mounted_only)
{
    static struct watch watch;
    while (watch.seen) {
        char *path = *(char **)watch.seen;
        (void)tdelete(path, &watch.seen, compare_paths);
        free(path);
    }
    watch = (struct watch){visit, context, mounted_only, NULL};
    machine_watch_files(visit ? visit_read_file : NULL, &watch);
}
