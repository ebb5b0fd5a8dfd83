/* YAML, and so JSON, as a cJSON tree. The `valueint` of a node is its line. */
#include "cli/kafka/import/survey.h"

#include <stdlib.h>
#include <yaml.h>

#include "reports/base/errors.h"

#define TREE_MIB_MAX 128 /* With all aliases expanded. */
#define NODE_BYTES 100   /* What a node costs besides its text. */
#define DEPTH_MAX 100
#define ANCHORS_MAX 1000

struct anchor {
    const char *name;
    cJSON *copy;
    size_t bytes;
    uint32_t height;
};

struct reader {
    struct survey *survey;
    const char *file;
    const char *text;
    yaml_parser_t parser;
    yaml_event_t event; /* The current one. */
    size_t bytes;       /* Of all nodes so far. */
    uint32_t deepest;   /* The depth of the deepest node in the current one. */
    struct anchor anchors[ANCHORS_MAX];
    uint32_t anchor_count;
};

static uint32_t line_of(const struct reader *r)
{
    return (uint32_t)r->event.start_mark.line + 1;
}

/* Report a syntax error by its likely cause. libyaml's own descriptions quote nothing. */
static bool explain(const struct reader *r, uint32_t line, const char *problem)
{
    const char *at = r->text;
    uint32_t number = 1;
    for (; *at && number <= line; number++) {
        const size_t length = strcspn(at, "\n");
        const char *start = at + strspn(at, " \t");
        const bool is_near = number + 1 >= line;
        if (*start != '#' && memmem(at, length, "{{", 2) &&
            (is_near || survey_starts(start, "{{"))) {
            return errors_in(r->file, number,
                             "this is a template; import the output of `helm template` instead");
        }
        if (number == line && memchr(at, '\t', (size_t)(start - at))) {
            return errors_in(
                r->file, line,
                "YAML does not allow tabs in the indentation; replace them with spaces");
        }
        at += length + (at[length] == '\n');
    }
    return errors_in(r->file, line < number ? line : number - 1, "invalid YAML or JSON: %s; %s",
                     problem,
                     *at ? "check the indentation and the quotes" : "is the file cut off?");
}

static bool advance(struct reader *r)
{
    yaml_event_delete(&r->event);
    if (yaml_parser_parse(&r->parser, &r->event)) {
        return true;
    }
    if (r->parser.error == YAML_READER_ERROR) {
        return errors_in(r->file, 0, "invalid YAML or JSON at byte %zu: %s; remove that character",
                         r->parser.problem_offset, r->parser.problem);
    }
    return r->parser.problem
               ? explain(r, (uint32_t)r->parser.problem_mark.line + 1, r->parser.problem)
               : errors_no_memory();
}

static bool charge(struct reader *r, size_t bytes, uint32_t depth)
{
    r->bytes += bytes;
    r->deepest = depth > r->deepest ? depth : r->deepest;
    if (depth > DEPTH_MAX) {
        return errors_in(r->file, line_of(r),
                         "the YAML is nested too deeply; the limit is %d levels", DEPTH_MAX);
    }
    return r->bytes <= (size_t)TREE_MIB_MAX << 20 ||
           errors_in(r->file, line_of(r),
                     "the YAML is too large with its aliases expanded; the limit is %d MiB, or "
                     "about a million values. Import a copy that has only Kafka's parts",
                     TREE_MIB_MAX);
}

static cJSON *made(cJSON *node)
{
    if (!node) {
        errors_no_memory();
    }
    return node;
}

/* ---- Nodes: each function starts at a node's first event, and ends at its last -------------- */

static cJSON *read_node(struct reader *r, uint32_t depth);

static cJSON *read_alias(struct reader *r, uint32_t depth)
{
    for (uint32_t i = r->anchor_count; i-- > 0;) {
        const struct anchor *anchor = &r->anchors[i];
        if (strcmp(anchor->name, (const char *)r->event.data.alias.anchor) == 0) {
            return charge(r, anchor->bytes, depth + anchor->height)
                       ? made(cJSON_Duplicate(anchor->copy, true))
                       : NULL;
        }
    }
    errors_in(r->file, line_of(r),
              "this alias has no complete anchor before it; define the anchor first, or quote a "
              "value that starts with *");
    return NULL;
}

static cJSON *read_scalar(struct reader *r)
{
    const char *text = (const char *)r->event.data.scalar.value;
    const bool is_null =
        r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE && IS_ONE_OF(text, "", "~", "null");
    r->bytes += r->event.data.scalar.length;
    return made(is_null ? cJSON_CreateNull() : cJSON_CreateString(text));
}

static cJSON *read_sequence(struct reader *r, uint32_t depth)
{
    cJSON *sequence = made(cJSON_CreateArray());
    while (sequence && advance(r)) {
        if (r->event.type == YAML_SEQUENCE_END_EVENT) {
            return sequence;
        }
        if (!cJSON_AddItemToArray(sequence, read_node(r, depth + 1))) {
            break;
        }
    }
    cJSON_Delete(sequence);
    return NULL;
}

static void move_children(cJSON *to, cJSON *from)
{
    while (from && from->child) {
        cJSON_AddItemToArray(to, cJSON_DetachItemViaPointer(from, from->child));
    }
}

/* The values of the merge key "<<" go to `merged`. */
static bool read_member(struct reader *r, uint32_t depth, cJSON *own, cJSON *merged)
{
    const uint32_t line = line_of(r);
    cJSON *key = read_node(r, depth + 1);
    const bool has_key = key && (cJSON_IsString(key) || cJSON_IsNull(key) ||
                                 explain(r, line, "a key must be a text"));
    cJSON *value = has_key && advance(r) ? read_node(r, depth + 1) : NULL;
    const char *name = yaml_tree_text(key, "");
    bool good = value != NULL;
    if (good && strcmp(name, "<<") != 0) {
        good = cJSON_AddItemToObject(own, name, value) || errors_no_memory();
        value = good ? NULL : value;
    } else if (cJSON_IsArray(value)) {
        move_children(merged, value);
    } else if (good) {
        cJSON_AddItemToArray(merged, value);
        value = NULL;
    }
    cJSON_Delete(key);
    cJSON_Delete(value);
    return good;
}

/* The last key counts, so the merged mappings come first, and in reverse order. */
static cJSON *read_mapping(struct reader *r, uint32_t depth)
{
    cJSON *mapping = cJSON_CreateObject(), *own = cJSON_CreateObject();
    cJSON *merged = cJSON_CreateArray();
    bool good = (mapping && own && merged) || errors_no_memory();
    while (good && (good = advance(r)) && r->event.type != YAML_MAPPING_END_EVENT) {
        good = read_member(r, depth, own, merged);
    }
    while (good && merged && merged->child) {
        cJSON *last = cJSON_DetachItemViaPointer(merged, merged->child->prev);
        good = cJSON_IsObject(last) || errors_in(r->file, (uint32_t)last->valueint,
                                                 "<< needs a mapping, or a list of them");
        move_children(mapping, last);
        cJSON_Delete(last);
    }
    if (good) {
        move_children(mapping, own);
    } else {
        cJSON_Delete(mapping);
        mapping = NULL;
    }
    cJSON_Delete(own);
    cJSON_Delete(merged);
    return mapping;
}

static bool add_anchor(struct reader *r, struct anchor anchor, const cJSON *node)
{
    if (r->anchor_count == ANCHORS_MAX) {
        return errors_in(r->file, line_of(r), "too many anchors; the limit is %d", ANCHORS_MAX);
    }
    anchor.copy = charge(r, anchor.bytes, 0) ? made(cJSON_Duplicate(node, true)) : NULL;
    r->anchors[r->anchor_count++] = anchor;
    return anchor.copy != NULL;
}

static cJSON *read_node(struct reader *r, uint32_t depth)
{
    const yaml_event_type_t type = r->event.type;
    if (type == YAML_ALIAS_EVENT) {
        return read_alias(r, depth);
    }
    const yaml_char_t *label = type == YAML_SCALAR_EVENT ? r->event.data.scalar.anchor
                               : type == YAML_SEQUENCE_START_EVENT
                                   ? r->event.data.sequence_start.anchor
                                   : r->event.data.mapping_start.anchor;
    const char *name = label ? survey_print(r->survey, "%s", (const char *)label) : NULL;
    const size_t bytes_before = r->bytes;
    const uint32_t line = line_of(r), deepest_before = r->deepest;
    r->deepest = 0;
    if (!charge(r, NODE_BYTES, depth)) {
        return NULL;
    }
    cJSON *node = type == YAML_SCALAR_EVENT           ? read_scalar(r)
                  : type == YAML_SEQUENCE_START_EVENT ? read_sequence(r, depth)
                                                      : read_mapping(r, depth);
    if (!node) {
        return NULL;
    }
    const struct anchor anchor = {name, NULL, r->bytes - bytes_before, r->deepest - depth};
    node->valueint = (int)line;
    r->deepest = deepest_before > r->deepest ? deepest_before : r->deepest;
    if (name && !add_anchor(r, anchor, node)) {
        cJSON_Delete(node);
        return NULL;
    }
    return node;
}

const cJSON *yaml_tree_read(struct survey *s, const char *file, const char *text)
{
    struct reader *r = cluster_alloc(1, sizeof *r);
    cJSON *documents = cJSON_CreateArray();
    *r = (struct reader){.survey = s, .file = file, .text = text};
    s->trees = s->trees ? s->trees : cJSON_CreateArray();
    bool good = (cJSON_AddItemToArray(s->trees, documents) && yaml_parser_initialize(&r->parser)) ||
                errors_no_memory();
    if (good) {
        yaml_parser_set_input_string(&r->parser, (const unsigned char *)text, strlen(text));
    }
    while (good && (good = advance(r)) && r->event.type != YAML_STREAM_END_EVENT) {
        if (r->event.type == YAML_DOCUMENT_START_EVENT) {
            good = advance(r) && cJSON_AddItemToArray(documents, read_node(r, 0));
        }
    }
    for (uint32_t i = 0; i < r->anchor_count; i++) {
        cJSON_Delete(r->anchors[i].copy);
    }
    yaml_event_delete(&r->event);
    yaml_parser_delete(&r->parser);
    free(r);
    return good ? documents : NULL;
}

/* ---- Queries ------------------------------------------------------------------------------- */

const cJSON *yaml_tree_get(const cJSON *tree, const char *path)
{
    while (tree && *path) {
        const size_t length = strcspn(path, " ");
        const cJSON *member = cJSON_IsObject(tree) ? tree->child : NULL;
        for (tree = NULL; member; member = member->next) {
            if (strncmp(member->string, path, length) == 0 && !member->string[length]) {
                tree = member;
            }
        }
        path += length + (path[length] == ' ');
    }
    return cJSON_IsNull(tree) ? NULL : tree;
}

const cJSON *yaml_tree_first(const cJSON *tree, const char *path)
{
    tree = yaml_tree_get(tree, path);
    return tree ? tree->child : NULL;
}

const char *yaml_tree_text(const cJSON *tree, const char *path)
{
    const char *text = cJSON_GetStringValue(yaml_tree_get(tree, path));
    return text ? text : "";
}

struct survey_place yaml_tree_place(const char *file, const cJSON *tree)
{
    return (struct survey_place){file, tree ? (uint32_t)tree->valueint : 0};
}
