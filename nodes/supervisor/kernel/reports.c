#include "nodes/supervisor/kernel/reports.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#define SUMMARY "SUMMARY: "

static bool matches(const char *line, const char *pattern)
{
    return fnmatch(pattern, line, 0) == 0;
}

/* Go prints no summary. Its first stack has a function and a file for each frame. */
static bool read_race(struct report_reader *reader, const char *line)
{
    if (matches(line, "      *:[0-9]*") && !matches(line, "*/src/runtime/*") &&
        !matches(line, "*/src/internal/runtime/*")) {
        const char *place = line + strspn(line, " ");
        const char *offset = strstr(place, " +0x");
        (void)snprintf(reader->summary, sizeof reader->summary,
                       "Go's race detector: data race at %.*s",
                       offset ? (int)(offset - place) : (int)strlen(place), place);
        return true;
    }
    return matches(line, "=====*");
}

bool report_read(struct report_reader *reader, const char *line)
{
    if (reader->in_race) {
        reader->in_race = !read_race(reader, line);
        return !reader->in_race;
    }
    if (strcmp(line, "WARNING: DATA RACE") == 0) {
        (void)snprintf(reader->summary, sizeof reader->summary, "Go's race detector: data race");
        reader->in_race = true;
    } else if (line[0] == 'S' && matches(line, SUMMARY "*Sanitizer: *")) {
        (void)snprintf(reader->summary, sizeof reader->summary, "%s", line + strlen(SUMMARY));
        return true;
    } else if (strstr(line, ": runtime error: ") &&
               strstr(line, " runtime error: ") == strchr(line, ' ') &&
               matches(line, "*.*:[0-9]*:[0-9]*: runtime error: *")) {
        (void)snprintf(reader->summary, sizeof reader->summary, "UndefinedBehaviorSanitizer: %s",
                       line);
        return true;
    }
    return false;
}
