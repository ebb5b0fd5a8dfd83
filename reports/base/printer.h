/* Standard output and error of the commands. Titles, paths and names come from files that may not
 * be trusted: a control character in them could clear the screen or hide a line. Only this module
 * escapes them, as \u001b; texts for other programs (--out -) are not changed. It also turns the
 * marks below into colours, if the output is a terminal that supports them. */
#ifndef SCENARIOS_PRINTER_H
#define SCENARIOS_PRINTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

/* The first byte never occurs in UTF-8, so no title can contain a mark. */
#define COLOUR_MARK "\377"
#define COLOUR_OFF "\377\001"
#define COLOUR_BOLD "\377\002"
#define COLOUR_RED "\377\003"
#define COLOUR_GREEN "\377\004"
#define COLOUR_YELLOW "\377\005"

/* From now on stdout and stderr are checked. */
void printer_start(void);

/* Write all bytes to a descriptor, unchanged. False, with errno, if that fails. */
bool printer_write(int fd, const void *bytes, size_t size);

#endif
