#!/usr/bin/env python3
"""Writes the vDSO and the names of the system calls as C: generate.py OUT.c VDSO COMPILER..."""

import re
import subprocess
import sys
from pathlib import Path

# From number 451 on. The headers of Linux 6.1 lack them.
NEWER = """cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue statmount listmount
    lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal setxattrat getxattrat listxattrat
    removexattrat"""


def main() -> None:
    out, vdso, *compiler = sys.argv[1:]
    source = "#include <sys/syscall.h>"
    macros = subprocess.check_output([*compiler, "-dM", "-E", "-"], input=source, text=True)
    calls = dict(enumerate(NEWER.split(), 451))
    calls |= {int(number): name for name, number in re.findall(r"#define __NR_(\w+) (\d+)\b", macros)}
    names = ", ".join(f'[{number}] = "{name}"' for number, name in sorted(calls.items()) if number < 512)
    image = ", ".join(map(str, Path(vdso).read_bytes()))
    Path(out).write_text(
        '#include "nodes/supervisor/guest/guest.h"\n\n'
        f"const char *const guest_call_names[GUEST_CALLS] = {{{names}}};\n"
        f"const uint8_t guest_vdso[] = {{{image}}};\n"
        "const size_t guest_vdso_bytes = sizeof guest_vdso;\n"
        '_Static_assert(sizeof guest_vdso <= GUEST_PAGE_AT - GUEST_VDSO_AT, "the vDSO fits");\n',
        encoding="ascii",
    )


main()
