/* probe NAME runs one probe in the working folder. Without a name, it lists those that must give
 * the same output on the real kernel. */
#include "tests/supervisor/guests/probe.h"

int main(int count, char **arguments)
{
    const struct probe *const lists[] = {file_probes, process_probes, socket_probes,
                                         machine_probes};
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    for (size_t i = 0; i < 4; i++) {
        for (const struct probe *probe = lists[i]; probe->name; probe++) {
            if (count > 1 && strcmp(arguments[1], probe->name) == 0) {
                probe->run();
                return 0;
            }
            if (count == 1 && lists[i] != machine_probes) {
                (void)puts(probe->name);
            }
        }
    }
    return count > 1 ? 2 : 0;
}
