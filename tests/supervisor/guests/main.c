/* probe NAME runs one probe in the working folder. Without a name, it lists those that must give
 * the same output on the real kernel. */
#include "tests/supervisor/guests/probe.h"

#define LISTS_MAX 64

static const struct probe *lists[LISTS_MAX];
static enum probe_use uses[LISTS_MAX];
static size_t list_count;

void probes_add(const struct probe *list, enum probe_use use)
{
    if (list_count == LISTS_MAX) {
        abort();
    }
    lists[list_count] = list;
    uses[list_count++] = use;
}

int main(int count, char **arguments)
{
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    for (size_t i = 0; i < list_count; i++) {
        for (const struct probe *probe = lists[i]; probe->name; probe++) {
            if (count > 1 && strcmp(arguments[1], probe->name) == 0) {
                probe->run();
                return 0;
            }
            if (count == 1 && uses[i] == AS_ON_LINUX) {
                (void)puts(probe->name);
            }
        }
    }
    return count > 1 ? 2 : 0;
}
