"""Runs tests/tools/setup on a system without apt, whose programs are stubs. Prints TAP."""

import shutil
import subprocess
import tempfile
from pathlib import Path

import tap

SETUP = Path(__file__).resolve().parent / "tools" / "setup"
PROGRAMS = ["gcc", "meson", "ninja", "pkg-config", "sqlite3", "xz", "clang-format", "tshark"]
# The groups, the missing program, the exit code, and the end of each line on stderr.
CASES = [
    ("build test", None, 0, []),
    ("build test", "meson", 2, ["Debian packages: meson"]),
    ("build test", "tshark", 0, ["going on without tshark"]),
    ("test", "meson", 0, []),
    ("test", "pkg-config", 2, ["without pkg-config; install it first", ": libcriterion-dev"]),
]


def run(groups, missing):
    with tempfile.TemporaryDirectory() as folder:
        for name in ["bash", "cat"]:
            Path(folder, name).symlink_to(shutil.which(name))
        for name in set(PROGRAMS) - {missing}:
            stub = Path(folder, name)
            stub.write_text("#!/bin/sh\n" + ("cat\n" if name == "gcc" else ""))
            stub.chmod(0o755)
        command = [SETUP, *groups.split()]
        return subprocess.run(
            command, env={"PATH": folder}, capture_output=True, text=True, check=False
        )


def check(groups, missing, code, ends):
    result = run(groups, missing)
    lines = result.stderr.splitlines()
    ok = result.returncode == code and len(lines) == len(ends) and all(map(str.endswith, lines, ends))
    return f"{groups} without {missing or 'apt'}", [] if ok else [f"exit code {result.returncode}: {lines}"]


tap.report(check(*case) for case in CASES)
