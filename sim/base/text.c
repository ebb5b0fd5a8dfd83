#include "sim/base/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void sim_append(char *text, size_t size_bytes, const char *format, ...)
{
    const size_t used = strlen(text);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + used, size_bytes - used, format, arguments);
    va_end(arguments);
}

uint32_t sim_name_count(const char *const *names)
{
    uint32_t count = 0;
    while (names && names[count]) {
        count++;
    }
    return count;
}

int sim_name_index(const char *const *names, const char *name)
{
    for (int i = 0; names && names[i]; i++) {
        if (strcmp(names[i], name) == 0) {
            return i;
        }
    }
    return -1;
}
