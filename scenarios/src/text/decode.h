/* Text files as editors, spreadsheets and Windows save them. */
#ifndef SCENARIOS_DECODE_H
#define SCENARIOS_DECODE_H

#include "sim/base/base.h"

#define NO_BREAK_SPACE "\xc2\xa0"

enum decode_fallback {
    DECODE_UTF8,   /* Bytes stay as they are. */
    DECODE_LATIN1, /* Each byte is a character, as Java reads .properties. */
    DECODE_GUESS,  /* UTF-8 if it is valid, else Latin-1. */
};

/* Convert a file's bytes to UTF-8 without a byte order mark, and its line ends to LF. UTF-16 is
 * recognised by its mark or by its zero bytes. `fallback` applies to other files without a mark.
 *
 * Returns a text with a NUL after it, to be freed, and its size in *size_bytes; NULL if out of
 * memory. The text may contain NULs, if the file is not a text. */
SIM_NODISCARD char *decode_text(const char *bytes, size_t *size_bytes,
                                enum decode_fallback fallback);

/* Would decode_text() with DECODE_UTF8 change these bytes, or do they have a no-break space? */
bool decode_is_needed(const char *bytes, size_t size_bytes);

/* The length of the blank at `text`: space, tab, or a no-break or thin space. 0 if there is none.
 */
size_t decode_blank(const char *text);
/* The length of the typographic double quote at `text`; 0 if there is none. */
size_t decode_quote(const char *text);

/* Write a code point as UTF-8; returns the end of what was written, at most four bytes. */
char *decode_put(char *out, uint32_t code);
/* The four hexadecimal digits of an escape such as \u00e9; -1 if they are not there. */
int32_t decode_hex4(const char *at, const char *end);

#endif
