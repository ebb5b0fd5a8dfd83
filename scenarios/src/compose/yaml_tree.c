#include "scenarios/src/compose/yaml_tree.h"

#include <stdarg.h>
#include <stdlib.h>
#include <yaml.h>

#include "scenarios/src/text/decode.h"

#define TREE_MIB_MAX 128 /* With all aliases expanded. */
#define NODE_BYTES 100   /* What a node costs besides its text. */
#define DEPTH_MAX 100
#define ANCHORS_MAX 1000
#define ANCHOR_BYTES_MAX 256

struct anchor {
    char *name;
    cJSON *copy;
    size_t bytes;
    uint32_t height;
};

struct reader {
    struct json_problem *problem;
    const char *text;
    yaml_parser_t parser;
    yaml_event_t event; /* The current one. */
    size_t bytes;       /* Of all nodes so far. */
    uint32_t deepest;   /* The depth of the deepest node in the current one. */
    struct anchor anchors[ANCHORS_MAX];
    uint32_t anchor_count;
};

__attribute__((format(printf, 3, 4))) static bool fail(const struct reader *r, uint32_t line,
                                                       const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    *r->problem = (struct json_problem){.place.line = line};
    (void)vsnprintf(r->problem->message, sizeof r->problem->message, format, arguments);
    va_end(arguments);
    return false;
}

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
            (is_near || strncmp(start, "{{", 2) == 0)) {
            return fail(r, number,
                        "this is a template; import the output of `helm template` instead");
        }
        if (number == line && memchr(at, '\t', (size_t)(start - at))) {
            return fail(r, line,
                        "YAML does not allow tabs in the indentation; replace them with spaces");
        }
        if (is_near && memmem(at, length, NO_BREAK_SPACE, strlen(NO_BREAK_SPACE))) {
            return fail(r, number, "this line has a no-break space; replace it with a plain one");
        }
        if (number == line && *start == '`') {
            return fail(r, line, "this line is Markdown, not YAML; remove it");
        }
        at += length + (at[length] == '\n');
    }
    return fail(r, line < number ? line : number - 1, "invalid YAML or JSON: %s; %s", problem,
                *at ? "check the indentation and the quotes" : "is the file cut off?");
}

static bool advance(struct reader *r)
{
    yaml_event_delete(&r->event);
    if (yaml_parser_parse(&r->parser, &r->event)) {
        return true;
    }
    if (r->parser.error == YAML_READER_ERROR) {
        return fail(r, 0, "invalid YAML or JSON at byte %zu: %s; remove that character",
                    r->parser.problem_offset, r->parser.problem);
    }
    return r->parser.problem &&
           explain(r, (uint32_t)r->parser.problem_mark.line + 1, r->parser.problem);
}

static bool charge(struct reader *r, size_t bytes, uint32_t depth)
{
    r->bytes += bytes;
    r->deepest = depth > r->deepest ? depth : r->deepest;
    if (depth > DEPTH_MAX) {
        return fail(r, line_of(r), "the YAML is nested too deeply; the limit is %d levels",
                    DEPTH_MAX);
    }
    return r->bytes <= (size_t)TREE_MIB_MAX << 20 ||
           fail(r, line_of(r),
                "the YAML is too large with its aliases expanded; the limit is %d MiB, or "
                "about a million values. Use a copy that has only the parts that you need",
                TREE_MIB_MAX);
}

/* ---- Nodes: each function starts at a node's first event, and ends at its last -------------- */

static cJSON *read_node(struct reader *r, uint32_t depth);

static cJSON *read_alias(struct reader *r, uint32_t depth)
{
    for (uint32_t i = r->anchor_count; i-- > 0;) {
        const struct anchor *anchor = &r->anchors[i];
        if (strcmp(anchor->name, (const char *)r->event.data.alias.anchor) == 0) {
            return charge(r, anchor->bytes, depth + anchor->height)
                       ? cJSON_Duplicate(anchor->copy, true)
                       : NULL;
        }
    }
    fail(r, line_of(r),
         "this alias has no complete anchor before it; define the anchor first, or quote a "
         "value that starts with *");
    return NULL;
}

static cJSON *read_scalar(struct reader *r)
{
    const char *text = (const char *)r->event.data.scalar.value;
    const bool is_null = r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
                         IS_ONE_OF(text, "", "~", "null", "Null", "NULL");
    r->bytes += r->event.data.scalar.length;
    return is_null ? cJSON_CreateNull() : cJSON_CreateString(text);
}

static cJSON *read_sequence(struct reader *r, uint32_t depth)
{
    cJSON *sequence = cJSON_CreateArray();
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
        value->valueint = value->child ? (int)line : value->valueint;
        good = cJSON_AddItemToObject(own, name, value);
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
    bool good = mapping && own && merged;
    while (good && (good = advance(r)) && r->event.type != YAML_MAPPING_END_EVENT) {
        good = read_member(r, depth, own, merged);
    }
    while (good && merged && merged->child) {
        cJSON *last = cJSON_DetachItemViaPointer(merged, merged->child->prev);
        good = cJSON_IsObject(last) ||
               fail(r, (uint32_t)last->valueint, "<< needs a mapping, or a list of them");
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
        return fail(r, line_of(r), "too many anchors; the limit is %d", ANCHORS_MAX);
    }
    anchor.name = strdup(anchor.name);
    anchor.copy = anchor.name && charge(r, anchor.bytes, 0) ? cJSON_Duplicate(node, true) : NULL;
    r->anchors[r->anchor_count++] = anchor;
    return anchor.copy != NULL;
}

static int marks_of(const yaml_event_t *event)
{
    const bool is_scalar = event->type == YAML_SCALAR_EVENT;
    const yaml_char_t *tag = is_scalar ? event->data.scalar.tag
                             : event->type == YAML_SEQUENCE_START_EVENT
                                 ? event->data.sequence_start.tag
                                 : event->data.mapping_start.tag;
    const char *name = tag ? (const char *)tag : "";
    return (is_scalar && event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE ? YAML_TREE_PLAIN
                                                                             : 0) |
           (strcmp(name, "!reset") == 0 ? YAML_TREE_RESET : 0) |
           (strcmp(name, "!override") == 0 ? YAML_TREE_OVERRIDE : 0);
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
    char name[ANCHOR_BYTES_MAX];
    (void)snprintf(name, sizeof name, "%s", label ? (const char *)label : "");
    const int marks = marks_of(&r->event);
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
    node->type |= marks;
    r->deepest = deepest_before > r->deepest ? deepest_before : r->deepest;
    if (*name && !add_anchor(r, anchor, node)) {
        cJSON_Delete(node);
        return NULL;
    }
    return node;
}

cJSON *yaml_tree_read(const char *text, struct json_problem *problem)
{
    struct reader *r = &(struct reader){.problem = problem, .text = text};
    cJSON *documents = cJSON_CreateArray();
    /* Every other failure describes itself. */
    *problem = (struct json_problem){.message = "out of memory", .out_of_memory = true};
    bool good = documents && yaml_parser_initialize(&r->parser);
    if (good) {
        yaml_parser_set_input_string(&r->parser, (const unsigned char *)text, strlen(text));
    }
    while (good && (good = advance(r)) && r->event.type != YAML_STREAM_END_EVENT) {
        if (r->event.type == YAML_DOCUMENT_START_EVENT) {
            good = advance(r) && cJSON_AddItemToArray(documents, read_node(r, 0));
        }
    }
    for (uint32_t i = 0; i < r->anchor_count; i++) {
        free(r->anchors[i].name);
        cJSON_Delete(r->anchors[i].copy);
    }
    yaml_event_delete(&r->event);
    yaml_parser_delete(&r->parser);
    cJSON_Delete(good ? NULL : documents);
    return good ? documents : NULL;
}

/* ---- Queries ------------------------------------------------------------------------------- */

cJSON *yaml_tree_get(const cJSON *tree, const char *path)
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
    return cJSON_IsNull(tree) ? NULL : (cJSON *)tree;
}

cJSON *yaml_tree_first(const cJSON *tree, const char *path)
{
    tree = yaml_tree_get(tree, path);
    return tree ? tree->child : NULL;
}

const char *yaml_tree_text(const cJSON *tree, const char *path)
{
    const char *text = cJSON_GetStringValue(yaml_tree_get(tree, path));
    return text ? text : "";
}
