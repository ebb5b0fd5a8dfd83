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
    const char *without = getenv("FALLACY_WITHOUT_CURES");
    return !without || !strstr(without, names[cure]);
}
