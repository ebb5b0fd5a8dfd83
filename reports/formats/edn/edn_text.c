/* Contents of strings, and texts for errors: places in the text, names of tokens. */
#include "reports/formats/edn/edn.h"

#include <stdio.h>

#include "scenarios/src/text/decode.h"

size_t edn_string(const struct edn *edn, char *buffer)
{
    static const char from[] = "tnrbf", to[] = "\t\n\r\b\f";
    size_t size = 0;
    for (size_t i = 0; i < edn->length; i++) {
        char c = edn->text[i];
        if (c != '\\' || i + 1 == edn->length) {
            buffer[size++] = c;
            continue;
        }
        c = edn->text[++i];
        const char *simple = c ? strchr(from, c) : NULL;
        const int32_t code =
            c == 'u' ? decode_hex4(edn->text + i + 1, edn->text + edn->length) : -1;
        if (code >= 0) { /* Halves of surrogate pairs stay as they are written. */
            size = (size_t)(decode_put(buffer + size, (uint32_t)code) - buffer);
            i += 4;
        } else {
            buffer[size++] = simple ? to[simple - from] : c;
        }
    }
    buffer[size] = '\0';
    return size;
}

void edn_place(const struct edn *edn, const char *at, uint32_t *line, uint32_t *column)
{
    const char *start = edn->begin;
    *line = 1;
    for (const char *p = edn->begin; p < at; p++) {
        if (*p == '\n') {
            ++*line;
            start = p + 1;
        }
    }
    *column = (uint32_t)(at - start) + 1;
}

const char *edn_token_name(enum edn_token token)
{
    static const char *const names[] = {
        [EDN_END] = "the end of the text",
        [EDN_ERROR] = "an error",
        [EDN_CLOSE] = "a closing bracket",
        [EDN_NIL] = "nil",
        [EDN_TRUE] = "true",
        [EDN_FALSE] = "false",
        [EDN_INT] = "an integer",
        [EDN_NUMBER] = "a number that is not a 64-bit integer",
        [EDN_STRING] = "a string",
        [EDN_KEYWORD] = "a keyword",
        [EDN_SYMBOL] = "a symbol",
        [EDN_CHAR] = "a character",
        [EDN_VECTOR] = "a vector",
        [EDN_LIST] = "a list",
        [EDN_MAP] = "a map",
        [EDN_SET] = "a set",
    };
    return names[token];
}
