#include "scenarios/src/text/decode.h"

#include <stdlib.h>

#define MARK "\xef\xbb\xbf"

enum encoding { UTF8, LATIN1, UTF16_LITTLE, UTF16_BIG };

static bool begins(const char *bytes, size_t size_bytes, const char *prefix)
{
    return size_bytes >= strlen(prefix) && memcmp(bytes, prefix, strlen(prefix)) == 0;
}

/* Only the lengths of sequences are checked; that suffices to tell UTF-8 from Latin-1. */
static bool looks_like_utf8(const uint8_t *bytes, size_t size_bytes)
{
    int missing = 0;
    for (size_t i = 0; i < size_bytes; i++) {
        if ((missing > 0) != ((bytes[i] & 0xc0) == 0x80)) {
            return false;
        }
        missing =
            missing ? missing - 1 : (bytes[i] >= 0xc0) + (bytes[i] >= 0xe0) + (bytes[i] >= 0xf0);
    }
    return missing == 0;
}

static enum encoding encoding_of(const char *bytes, size_t size, enum decode_fallback fallback)
{
    const bool paired = size >= 4 && size % 2 == 0;
    if (begins(bytes, size, "\xff\xfe") ||
        (paired && bytes[0] && !bytes[1] && bytes[2] && !bytes[3])) {
        return UTF16_LITTLE;
    }
    if (begins(bytes, size, "\xfe\xff") ||
        (paired && !bytes[0] && bytes[1] && !bytes[2] && bytes[3])) {
        return UTF16_BIG;
    }
    const bool utf8 = fallback == DECODE_UTF8 || begins(bytes, size, MARK) ||
                      (fallback == DECODE_GUESS && looks_like_utf8((const uint8_t *)bytes, size));
    return utf8 ? UTF8 : LATIN1;
}

char *decode_put(char *out, uint32_t code)
{
    static const uint8_t first[] = {0, 0xc0, 0xe0, 0xf0};
    int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    *out++ = (char)(first[more] | code >> (6 * more));
    while (more-- > 0) {
        *out++ = (char)(0x80 | (code >> (6 * more) & 0x3f));
    }
    return out;
}

int32_t decode_hex4(const char *at, const char *end)
{
    char digits[5] = "";
    memcpy(digits, at, end - at < 4 ? 0 : 4);
    return strspn(digits, "0123456789abcdefABCDEF") == 4 ? (int32_t)strtoull(digits, NULL, 16) : -1;
}

static char *from_utf16(char *out, const uint8_t *bytes, size_t size_bytes, bool big)
{
    for (size_t i = 0; i + 1 < size_bytes; i += 2) {
        uint32_t code = (uint32_t)bytes[i + !big] << 8 | bytes[i + big];
        const uint32_t next =
            i + 3 < size_bytes ? (uint32_t)bytes[i + 2 + !big] << 8 | bytes[i + 2 + big] : 0;
        if ((code & 0xfc00) == 0xd800 && (next & 0xfc00) == 0xdc00) {
            code = 0x10000 + ((code & 0x3ff) << 10 | (next & 0x3ff));
            i += 2;
        }
        out = decode_put(out, (code & 0xfff800) == 0xd800 ? 0xfffd : code);
    }
    return size_bytes % 2 ? decode_put(out, 0xfffd) : out;
}

char *decode_text(const char *bytes, size_t *size_bytes, enum decode_fallback fallback)
{
    const size_t size = *size_bytes;
    const enum encoding encoding = encoding_of(bytes, size, fallback);
    char *text =
        size < SIZE_MAX / 2 - 4 ? calloc((encoding == UTF8 ? size : 2 * size) + 4, 1) : NULL;
    char *end = text;
    if (!text) {
        return NULL;
    }
    if (encoding == UTF16_LITTLE || encoding == UTF16_BIG) {
        end = from_utf16(text, (const uint8_t *)bytes, size, encoding == UTF16_BIG);
    }
    for (size_t i = 0; encoding <= LATIN1 && i < size; i++) {
        *end = bytes[i];
        end = encoding == UTF8 ? end + 1 : decode_put(end, (uint8_t)bytes[i]);
    }
    char *out = text;
    for (const char *at = text + (begins(text, (size_t)(end - text), MARK) ? 3 : 0); at < end;
         at++) {
        at += at[0] == '\r' && at[1] == '\n';
        *out++ = (char)(*at == '\r' ? '\n' : *at);
    }
    *out = '\0';
    *size_bytes = (size_t)(out - text);
    return text;
}

bool decode_is_needed(const char *bytes, size_t size_bytes)
{
    return encoding_of(bytes, size_bytes, DECODE_UTF8) != UTF8 || begins(bytes, size_bytes, MARK) ||
           memchr(bytes, '\r', size_bytes) || memmem(bytes, size_bytes, NO_BREAK_SPACE, 2);
}

size_t decode_blank(const char *text)
{
    if (*text == ' ' || *text == '\t') {
        return 1;
    }
    if (strncmp(text, NO_BREAK_SPACE, 2) == 0) {
        return 2;
    }
    return strncmp(text, "\xe2\x80\xaf", 3) == 0 || strncmp(text, "\xe2\x80\x89", 3) == 0 ? 3 : 0;
}

size_t decode_quote(const char *text)
{
    return strncmp(text, "\xe2\x80", 2) == 0 && text[2] && strchr("\x9c\x9d\x9e", text[2]) ? 3 : 0;
}
