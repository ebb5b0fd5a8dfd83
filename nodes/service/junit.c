/* JUnit XML: a <testcase> has failed if it holds a <failure> or an <error>. */
#include <assert.h>
#include <expat.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/service/failures.h"

struct reader {
    struct failures *failures;
    char *name;  /* Of the open test case; NULL: none. */
    FILE *trace; /* Collects the text of the open failure; NULL: none. */
    char *text;
    size_t text_bytes;
};

static const char *attribute(const char **attributes, const char *name)
{
    while (*attributes && strcmp(*attributes, name) != 0) {
        attributes += 2;
    }
    return *attributes ? attributes[1] : "";
}

static void on_start(void *context, const char *element, const char **attributes)
{
    struct reader *r = context;
    if (strcmp(element, "testcase") == 0 && !r->name) {
        const char *class = attribute(attributes, "classname");
        const int length =
            asprintf(&r->name, "%s%s%s", class, *class ? "." : "", attribute(attributes, "name"));
        assert(length >= 0);
    } else if (r->name && !r->trace &&
               (strcmp(element, "failure") == 0 || strcmp(element, "error") == 0)) {
        const char *message = attribute(attributes, "message");
        /* Go's converters have this message for all, and the assertion in the text. */
        failure_append(failures_add(r->failures, r->name),
                       strcmp(message, "Failed") == 0 ? "" : message);
        r->trace = open_memstream(&r->text, &r->text_bytes);
    }
}

static void on_text(void *context, const char *text, int length)
{
    const struct reader *r = context;
    if (r->trace) {
        (void)fwrite(text, 1, (size_t)length, r->trace);
    }
}

static void on_end(void *context, const char *element)
{
    struct reader *r = context;
    if (r->trace) {
        struct failure *failure = &r->failures->list[r->failures->count - 1];
        (void)fclose(r->trace);
        r->trace = NULL;
        failure_find_place(failure, r->text);
        failure_append(failure, failure->message[0] ? "" : r->text);
        free(r->text);
    }
    if (strcmp(element, "testcase") == 0) {
        free(r->name);
        r->name = NULL;
    }
}

void failures_read_junit(struct failures *failures, const char *data, size_t size_bytes)
{
    struct reader reader = {.failures = failures};
    XML_Parser parser = XML_ParserCreate(NULL);
    assert(parser);
    XML_SetUserData(parser, &reader);
    XML_SetElementHandler(parser, on_start, on_end);
    XML_SetCharacterDataHandler(parser, on_text);
    (void)XML_Parse(parser, data, size_bytes < INT_MAX ? (int)size_bytes : INT_MAX, XML_TRUE);
    on_end(&reader, "testcase"); /* The file may be cut off. */
    XML_ParserFree(parser);
}
