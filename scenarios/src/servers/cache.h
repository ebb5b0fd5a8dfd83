/* Finds the products that come with the program, and their releases in the user's cache. */
#ifndef SCENARIOS_SERVERS_CACHE_H
#define SCENARIOS_SERVERS_CACHE_H

#include <limits.h>

#include "nodes/server/product.h"

#define CACHE_PROBLEM_MAX 320

/* The folder of the shipped products; "" if they are not installed. */
const char *cache_products_folder(void);
/* The folder that has a folder of releases for each product; "" if the user has no home. */
const char *cache_folder(void);

/* Is `product` the path of a description or of its folder, and not a shipped name? */
bool cache_is_path(const char *product);

/* Read the description of a product, and write the real path of its file. False, with a sentence
 * in `problem`, if that fails. Release description->tree in either case. */
bool cache_describe(const char *product, struct server_description *description,
                    char file[PATH_MAX], char problem[CACHE_PROBLEM_MAX]);

/* May `version` be the name of a release, and so of a folder? */
bool cache_is_version(const char *version);

struct cache_release {
    char folder[PATH_MAX];
    char version[64]; /* The number, also of the release "default". */
    char source[32];  /* "debian" */
    char digest[65];  /* The SHA-256 of all its files. */
};

/* False if the release is not in the cache; `folder` is set even then. */
bool cache_find(const char *name, const char *version, struct cache_release *release);

#endif
