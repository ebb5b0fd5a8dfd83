#include "reports/page/module/html.h"

#include <stdlib.h>
#include <zlib.h>

#include "reports/base/errors.h"
#include "reports/page/module/recorded.h"
#include "scenarios/src/load/load.h"

static const char marker[] = "<!--fallacy:data-->";

char *page_find_data(const char *name)
{
    static const char *const places[] = {"..", "../share/fallacy"};
    char *program = realpath("/proc/self/exe", NULL);
    char *found = NULL;
    for (size_t i = 0; program && !found && i < sizeof places / sizeof *places; i++) {
        char *path;
        if (asprintf(&path, "%.*s/%s/%s", (int)(strrchr(program, '/') - program), program,
                     places[i], name) >= 0) {
            found = realpath(path, NULL);
            free(path);
        }
    }
    free(program);
    return found;
}

/* A file of the built page with a NUL after it, to be freed; NULL if it cannot be read. */
static char *read_part(const struct page_html *html, const char *name, size_t *size_bytes)
{
    char *path;
    if (!html->folder || asprintf(&path, "%s/%s", html->folder, name) < 0) {
        return NULL;
    }
    const char *why;
    char *bytes = load_read_file(path, size_bytes, &why);
    free(path);
    if (bytes && (*size_bytes == 0 || *size_bytes > JSON_SIZE_MAX)) {
        free(bytes);
        return NULL;
    }
    return bytes;
}

static bool say_not_built(const struct page_html *html)
{
    return errors_add(
        "there is no built page in %s. Run tests/tools/page in the source tree, which installs "
        "Node and clang and builds it, and install again if you had; or set FALLACY_PAGE to a "
        "folder with a built page",
        html->folder ? html->folder : "this program's source tree or installation");
}

bool page_html_open(struct page_html *html, const char *out, bool playground)
{
    const char *given = getenv("FALLACY_PAGE");
    size_t size_bytes;
    *html = (struct page_html){.folder = given ? strdup(given) : page_find_data("build-page"),
                               .playground = playground};
    html->page = read_part(html, playground ? "playground.html" : "page.html", &size_bytes);
    html->kinds = read_part(html, "kinds.txt", &size_bytes);
    if (!html->page || !html->kinds || !strstr(html->page, marker)) {
        return say_not_built(html);
    }
    html->opened = output_open(&html->output, out, OUTPUT_TEXT);
    if (!html->opened) {
        return false;
    }
    fwrite(html->page, 1, (size_t)(strstr(html->page, marker) - html->page), html->output.stream);
    html->manifest = cJSON_CreateObject();
    cJSON_AddStringToObject(html->manifest, "version", FALLACY_VERSION);
    cJSON_AddArrayToObject(html->manifest, "entries");
    return true;
}

bool page_html_can_run(const struct page_html *html, const struct sim_plan *plan)
{
    for (uint32_t group = 0; group < plan->group_count; group++) {
        char word[128];
        (void)snprintf(word, sizeof word, " %s ", sim_plan_group_kind(plan, group)->name);
        if (!strstr(html->kinds, word)) {
            return false;
        }
    }
    return true;
}

static int seven_bits(const uint8_t *bytes, size_t size, uint64_t bit)
{
    const int pair = bytes[bit / 8] << 8 | (bit / 8 + 1 < size ? bytes[bit / 8 + 1] : 0);
    return pair >> (9 - bit % 8) & 127;
}

/* The encoding of reports/page/src/base/base128.ts, in UTF-8. */
static void put_base128(FILE *stream, const uint8_t *bytes, size_t size)
{
    static const char unsafe[] = {'\0', '\n', '\r', '<'};
    for (uint64_t bit = 0; bit / 8 < size; bit += 7) {
        int code = seven_bits(bytes, size, bit);
        const char *found = memchr(unsafe, code, sizeof unsafe);
        if (found) {
            bit += 7;
            code = bit / 8 < size ? (int)(found - unsafe + 2) << 7 | seven_bits(bytes, size, bit)
                                  : code | 128;
            putc_unlocked(0xc0 | code >> 6, stream);
            code = 0x80 | (code & 63);
        }
        putc_unlocked(code, stream);
    }
}

static void put_deflated(struct page_html *html, const char *name, const void *data, size_t size)
{
    FILE *stream = html->output.stream;
    fprintf(stream, "<script type=\"application/octet-stream\" id=\"fallacy-%s\">", name);
    put_base128(stream, data, size);
    fputs("</script>\n", stream);
}

/* Frees `data`, which is NULL if memory has run out. */
static bool put_block(struct page_html *html, const char *name, void *data, size_t size)
{
    uLongf packed_size = compressBound(size);
    uint8_t *packed = data ? malloc(packed_size) : NULL;
    const bool done = packed && compress(packed, &packed_size, data, size) == Z_OK;
    if (done) {
        put_deflated(html, name, packed, packed_size);
    } else {
        errors_add("out of memory for the page");
    }
    free(packed);
    free(data);
    return done;
}

bool page_html_add_trace(struct page_html *html, cJSON *entry, const struct page_trace *trace)
{
    char name[32];
    (void)snprintf(name, sizeof name, "trace-%u", html->trace_count++);
    cJSON_AddStringToObject(entry, "trace", name);
    const struct page_bytes bytes = page_trace_encode(trace);
    return put_block(html, name, bytes.data, bytes.size);
}

static bool put_simulator(struct page_html *html)
{
    size_t size_bytes;
    char *module = read_part(
        html, html->playground ? "playground.wasm.zlib" : "simulator.wasm.zlib", &size_bytes);
    if (!module) {
        return say_not_built(html);
    }
    cJSON_AddItemToObject(html->manifest, "recording", page_recording_schema());
    put_deflated(html, "simulator", module, size_bytes);
    free(module);
    return true;
}

static bool put_rest(struct page_html *html)
{
    if (html->needs_simulator && !put_simulator(html)) {
        return false;
    }
    char *manifest = cJSON_PrintUnformatted(html->manifest);
    const bool done = put_block(html, "manifest", manifest, manifest ? strlen(manifest) : 0);
    fputs(strstr(html->page, marker) + strlen(marker), html->output.stream);
    return done;
}

bool page_html_close(struct page_html *html, bool complete)
{
    bool written = false;
    if (html->opened && complete && put_rest(html)) {
        written = output_finish(&html->output);
    } else if (html->opened) {
        output_discard(&html->output);
    }
    cJSON_Delete(html->manifest);
    free(html->folder);
    free(html->page);
    free(html->kinds);
    return written;
}
