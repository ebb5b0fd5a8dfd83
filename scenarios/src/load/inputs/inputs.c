/* The files that a scenario names. A recording keeps the digest of each, and the part that was
 * used. */
#include "scenarios/src/load/load.h"
#include "sim/base/heap.h"

#include <stdlib.h>

/* Append to a text, which may be NULL. */
static void extend(struct load *l, char **text, const char *more)
{
    const size_t length = *text ? strlen(*text) : 0;
    char *longer = realloc(*text, length + strlen(more) + 1);
    if (longer) {
        memcpy(longer + length, more, strlen(more) + 1);
        *text = longer;
    }
    l->out_of_memory |= !longer;
}

static struct scenario_input *find_input(const struct scenario *scenario, const char *name)
{
    for (size_t i = 0; i < scenario->input_count; i++) {
        if (scenario->inputs[i].name && strcmp(scenario->inputs[i].name, name) == 0) {
            return &scenario->inputs[i];
        }
    }
    return NULL;
}

void load_add_input(struct load *l, const char *name, const char digest[SHA256_TEXT_BYTES])
{
    struct scenario *s = l->scenario;
    if (find_input(s, name)) {
        return;
    }
    const bool room = sim_heap_room(&s->inputs, s->input_count, sizeof *s->inputs);
    l->out_of_memory |= !room;
    if (room) {
        struct scenario_input *input = &s->inputs[s->input_count++];
        *input = (struct scenario_input){.name = NULL};
        memcpy(input->digest, digest, sizeof input->digest);
        extend(l, &input->name, name);
        extend(l, &input->used, "");
    }
}

void load_keep(struct load *l, const char *name, const char *text)
{
    struct scenario_input *input = find_input(l->scenario, name);
    if (input) {
        extend(l, &input->used, text);
    }
}

char *load_named_file(struct load *l, const struct json_at *at, const char *name,
                      enum decode_fallback fallback)
{
    for (size_t i = 0; i < l->stored_count; i++) {
        if (l->stored[i].used && strcmp(l->stored[i].name, name) == 0) {
            char *text = NULL;
            load_add_input(l, name, l->stored[i].digest);
            extend(l, &text, l->stored[i].used);
            return text;
        }
    }
    const char *why = "not a text file of at most 4 MiB";
    size_t size_bytes = 0;
    char digest[SHA256_TEXT_BYTES];
    char *path = load_path(l, name);
    char *bytes = path ? load_read_input(path, &size_bytes, &why, digest) : NULL;
    const bool fits = bytes && size_bytes <= JSON_SIZE_MAX;
    if (fits) {
        load_add_input(l, name, digest);
    }
    char *text = fits ? decode_text(bytes, &size_bytes, fallback) : NULL;
    l->out_of_memory |= !path || (fits && !text);
    if (!text || strlen(text) != size_bytes) {
        load_error(l, at, "%.160s cannot be read: %s", path ? path : name, why);
        free(text);
        text = NULL;
    }
    free(bytes);
    free(path);
    return text;
}
