/* Reads EDN (extensible data notation, github.com/edn-format/edn), the text that Clojure's tools
 * write, such as Jepsen's histories. A pull reader over bytes in memory: no copy, no allocation,
 * no recursion; a copy of the struct is a bookmark.
 *
 *     struct edn edn;
 *     edn_begin(&edn, bytes, size_bytes);
 *     while (edn_next(&edn) > EDN_ERROR) { ... }     // edn.token is the kind of token
 *     if (edn.token == EDN_ERROR) { ... }            // edn.reason says why
 *
 * A collection is its opening token, its elements and EDN_CLOSE; the elements of a map alternate
 * between keys and values, and the reader checks that no value is missing. Commas, comments and
 * values discarded by `#_` are skipped. Tags are dropped: `#inst "1985"` reads as the string,
 * `#jepsen.history.Op{...}` as the map. Duplicate keys are not detected. */
#ifndef REPORTS_FORMATS_EDN_H
#define REPORTS_FORMATS_EDN_H

#include "sim/base/base.h"

enum edn_token {
    EDN_END,   /* Of the text, outside every collection. */
    EDN_ERROR, /* Repeated by all later calls. */
    EDN_CLOSE, /* Of the innermost open collection. */
    EDN_NIL,
    EDN_TRUE,
    EDN_FALSE,
    EDN_INT,     /* `integer`: fits 64 bits with sign. */
    EDN_NUMBER,  /* Any other: larger, with a fraction, a ratio; only its text. */
    EDN_STRING,  /* `text` between the quotes, escapes as written; see edn_string(). */
    EDN_KEYWORD, /* `text` without the colon. */
    EDN_SYMBOL,
    EDN_CHAR, /* `text` without the backslash. */
    EDN_VECTOR,
    EDN_LIST,
    EDN_MAP,
    EDN_SET,
};

#define EDN_DEPTH_MAX 64 /* Collections inside each other; deeper is an error. */

struct edn {
    enum edn_token token; /* The last result of edn_next(). */
    const char *text;     /* Of the token, in the caller's bytes; no zero at its end. */
    size_t length;
    int64_t integer; /* Of EDN_INT. */

    const char *at; /* The current position. */
    const char *begin, *end;
    uint32_t depth;              /* Collections open. */
    uint8_t open[EDN_DEPTH_MAX]; /* enum edn_token of each. */
    uint64_t odd;                /* Bit d: collection d has an odd number of elements so far. */
    const char *reason;          /* Of EDN_ERROR; a constant. */
    const char *error_at;
};

/* Borrows the bytes, which need no zero at their end. */
void edn_begin(struct edn *edn, const char *bytes, size_t size_bytes);

/* Go back to the beginning of an earlier token, which is read as if it stood alone; line numbers
 * stay right. This is a bookmark of a single pointer, for where copies of the struct are too
 * large. */
void edn_return(struct edn *edn, const char *beginning);
/* The beginning of the last token. */
const char *edn_beginning(const struct edn *edn);

/* The next token, also in edn->token. */
enum edn_token edn_next(struct edn *edn);

/* Skip the rest of the current token's value, which for a collection is everything up to its
 * EDN_CLOSE. False on EDN_ERROR, and for EDN_CLOSE and EDN_END, which are no values. Little more
 * than the brackets is checked in the skipped text. */
SIM_NODISCARD bool edn_skip(struct edn *edn);

/* A fast path for repeated edn_next(): read the next integers of a vector, list or set as long as
 * they are written in plain digits, at most `room`. Returns their number; edn_next() continues
 * after them. */
size_t edn_integers(struct edn *edn, int64_t *integers, size_t room);

/* A fast path for calling edn_next() twice: if a keyword and an integer in plain digits come next,
 * the keyword becomes the token, and *integer is set. Otherwise false, with nothing changed. */
bool edn_keyword_integer(struct edn *edn, int64_t *integer);

/* The token is this keyword. */
static inline bool edn_keyword_is(const struct edn *edn, const char *name)
{
    return edn->token == EDN_KEYWORD && strlen(name) == edn->length &&
           memcmp(edn->text, name, edn->length) == 0;
}

/* The EDN_STRING's characters with escapes resolved, as UTF-8, into `buffer` of edn->length + 1
 * bytes (never more are needed), with a zero at the end. Returns their number. */
size_t edn_string(const struct edn *edn, char *buffer);

/* Set an error at the current token, for callers that did not expect it. Always returns false. */
bool edn_fail(struct edn *edn, const char *reason);

/* Line and column, from 1, of a place in the text. Counts from the beginning: for errors. */
void edn_place(const struct edn *edn, const char *at, uint32_t *line, uint32_t *column);

/* The token's name for errors: "a keyword". */
const char *edn_token_name(enum edn_token token);

#endif
