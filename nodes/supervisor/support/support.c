#include "nodes/supervisor/support/support.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#define SUPPORT(kind, level, names, note) {SUPPORT_##kind, SUPPORT_##level, names, note},
const struct support support_rows[] = {
#include "nodes/supervisor/files/support.def"
#include "nodes/supervisor/guest/support.def"
#include "nodes/supervisor/io/support.def"
#include "nodes/supervisor/net/support.def"
#include "nodes/supervisor/tasks/support.def"
};
const size_t support_row_count = sizeof support_rows / sizeof *support_rows;

const char *const support_kind_names[] = {"System calls", "Socket families", "Options", "Files",
                                          "Others"};
const char *const support_level_names[] = {"full", "fallback", "partial", "refused"};

const struct support *support_of(const char *name)
{
    static const struct support unlisted = {SUPPORT_OTHER, SUPPORT_REFUSED, "",
                                            "it fails, as on a kernel that lacks it"};
    for (const struct support *row = support_rows; row < support_rows + support_row_count; row++) {
        for (const char *at = row->names; *at; at += strspn(at, ", ")) {
            char pattern[128];
            const size_t length = strcspn(at, ",");
            (void)snprintf(pattern, sizeof pattern, "%.*s", (int)length, at);
            if (fnmatch(pattern, name, 0) == 0) {
                return row;
            }
            at += length;
        }
    }
    return &unlisted;
}
