#include "nodes/supervisor/guest/guest.h"

#include <stdlib.h>
#include <string.h>

static const char *const names[CURE_COUNT] = {
    [CURE_ADDRESSES] = "addresses",
    [CURE_RDTSC] = "rdtsc",
    [CURE_CPUID] = "cpuid",
    [CURE_VDSO] = "vdso",
    [CURE_AT_RANDOM] = "auxv",
    [CURE_RANDOM] = "random",
    [CURE_IDS] = "ids",
    [CURE_FILE_STATUS] = "stat",
};

bool guest_cures(enum guest_cure cure)
{
    static const char *without;
    if (!without) {
        const char *value = getenv("FALLACY_WITHOUT_CURES");
        without = value ? value : "";
    }
    return !*without || !strstr(without, names[cure]);
}
