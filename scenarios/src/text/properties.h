/* Java properties files, such as Kafka's server.properties, as java.util.Properties.load() reads
 * them: "key=value", "key: value" or "key value"; comments that begin with # or !; continued lines;
 * escapes; and only the last value of a key counts. */
#ifndef SCENARIOS_PROPERTIES_H
#define SCENARIOS_PROPERTIES_H

#include "sim/base/base.h"

struct property {
    uint32_t line; /* From 1. */
    const char *key;
    char *value;
};

struct properties {
    struct property *items; /* In the order of the file; owned, to be freed. */
    size_t count;
    uint32_t bad_line; /* Of a malformed \u escape; 0: none. */
};

/* Read a text that decode_text() has made with DECODE_LATIN1. The keys and values lie in the text,
 * which is changed. False if an escape is malformed, or out of memory. */
SIM_NODISCARD bool properties_read(struct properties *properties, char *text);

/* A value without surrounding blanks, as Kafka's ConfigDef uses it. */
const char *properties_trimmed(const struct property *property);

#define PROPERTIES_TYPO_MAX 2 /* An unknown key this many edits from a real one is a typo. */

/* Is the key in a NULL-terminated list, in which a final '*' stands for any ending? */
bool properties_lists(const char *const *keys, const char *key);
/* Does a text look like a key? Anything else may be a piece of a password or a certificate. */
bool properties_may_print(const char *key);
/* Does a text have a word that the keys of passwords, tokens and private keys have? */
bool properties_names_secret(const char *text);

#endif
