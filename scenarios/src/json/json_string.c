/* Strings of JSON: UTF-8 (RFC 3629), with escapes. */
#include "scenarios/src/json/json_internal.h"
#include "scenarios/src/text/utf8.h"

#include <stdlib.h>

#include "scenarios/src/text/decode.h"

/* The escape at s->at, which is a backslash; its code point in *code. */
static bool read_escape(struct json_scan *s, uint32_t *code)
{
    const size_t begin = s->at;
    const int c = begin + 1 < s->size ? s->text[begin + 1] : -1;
    if (c != 'u') {
        const char *const from = "\"\\/bfnrt";
        const char *const to = "\"\\/\b\f\n\r\t";
        const char *found = c > 0 ? strchr(from, c) : NULL;
        if (!found) {
            return json_fail_at(s, begin, "unknown escape in a string");
        }
        *code = (unsigned char)to[found - from];
        s->at += 2;
        return true;
    }
    const int32_t unit = decode_hex4(s->text + begin + 2, s->text + s->size);
    if (unit < 0) {
        return json_fail_at(s, begin, "\\u needs four hexadecimal digits");
    }
    if (unit == 0) {
        return json_fail_at(s, begin, "a string cannot hold a NUL character");
    }
    s->at += 6;
    *code = (uint32_t)unit;
    if (unit < 0xd800 || unit > 0xdfff) {
        return true;
    }
    const bool pair = s->at + 1 < s->size && s->text[s->at] == '\\' && s->text[s->at + 1] == 'u';
    const int32_t low = pair ? decode_hex4(s->text + s->at + 2, s->text + s->size) : -1;
    if (unit > 0xdbff || low < 0xdc00 || low > 0xdfff) {
        return json_fail_at(s, begin, "an incomplete surrogate pair");
    }
    *code = 0x10000 + ((uint32_t)(unit - 0xd800) << 10) + (uint32_t)(low - 0xdc00);
    s->at += 6;
    return true;
}

bool json_scan_string(struct json_scan *s, const char *what)
{
    if (json_peek(s) != '"') {
        return json_fail_expected(s, what);
    }
    const size_t begin = s->at++;
    while (true) {
        const int c = json_peek(s);
        if (c < 0) {
            return json_fail_at(s, begin, "this string has no closing quote");
        }
        if (c == '"') {
            s->at++;
            return true;
        }
        if (c < 0x20) {
            return json_fail_at(s, s->at,
                                c == 0 ? "a NUL byte"
                                       : "a control character in a string; "
                                         "write it as an escape such as \\n");
        }
        uint32_t code;
        if (c == '\\') {
            if (!read_escape(s, &code)) {
                return false;
            }
            continue;
        }
        char next[5] = "";
        memcpy(next, s->text + s->at, s->size - s->at < 4 ? s->size - s->at : 4);
        const size_t length = utf8_character(next, &code);
        if (length == 0) {
            return json_fail_at(s, s->at, "not UTF-8: byte 0x%02x", (unsigned)c);
        }
        s->at += length;
    }
}

/* Decode the next byte or escape of a valid string into `out`, and return the end. The result is
 * never longer than its source. */
static char *decode_next(struct json_scan *s, char *out)
{
    uint32_t code = 0;
    if (s->text[s->at] == '\\' && read_escape(s, &code)) {
        return decode_put(out, code);
    }
    *out = s->text[s->at++];
    return out + 1;
}

bool json_string_says(const struct json_scan *s, size_t at, const char *key)
{
    struct json_scan inner = {.text = s->text, .size = s->size, .at = at + 1};
    while (inner.text[inner.at] != '"') {
        char bytes[4];
        const size_t length = (size_t)(decode_next(&inner, bytes) - bytes);
        if (strncmp(key, bytes, length) != 0) {
            return false;
        }
        key += length;
    }
    return *key == '\0';
}

char *json_decode(const struct json_scan *s, size_t begin, size_t end)
{
    char *decoded = calloc(end - begin, 1);
    struct json_scan inner = {.text = s->text, .size = s->size, .at = begin + 1};
    for (char *out = decoded; out && inner.text[inner.at] != '"';) {
        out = decode_next(&inner, out);
    }
    return decoded;
}
