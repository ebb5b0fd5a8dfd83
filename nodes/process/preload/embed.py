#!/usr/bin/env python3
"""Writes the preloaded library as C: embed.py OUT.c LIBRARY"""
import sys

with open(sys.argv[2], "rb") as f:
    data = f.read()
with open(sys.argv[1], "w", encoding="ascii") as f:
    f.write("#include <stddef.h>\n#include <stdint.h>\n\n")
    f.write("extern const uint8_t process_shim[];\nextern const size_t process_shim_bytes;\n")
    f.write("const uint8_t process_shim[] = {" + ",".join(map(str, data)) + "};\n")
    f.write("const size_t process_shim_bytes = sizeof process_shim;\n")
