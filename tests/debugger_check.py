"""gdb takes over a supervised program, stops at breakpoints, and leaves the run unchanged. Prints TAP."""

import json
import platform
import shlex
import shutil
import subprocess
import sys

import tap

RUN = [sys.argv[1], "run", "nodes/process/example/gossip.json", "--trust", "--json"]
COMMANDS = ["break write", "continue", "continue", "stepi 40", "backtrace", "delete", "continue"]


def debugged():
    run = subprocess.Popen(
        [*RUN, "--stop-at", "200", "--debug", "n2"], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    try:
        assert "n2 waits for a debugger" in run.stderr.readline()
        gdb = [*shlex.split(run.stderr.readline()), "-nx", "-batch", *(f"-ex={line}" for line in COMMANDS)]
        said = subprocess.run(gdb, capture_output=True, text=True, timeout=90).stdout
        return said, json.loads(run.communicate(timeout=20)[0])
    finally:
        run.kill()


def main():
    if not shutil.which("gdb") or platform.machine() != "x86_64":
        print("1..0 # SKIP it needs gdb on x86-64")
        return
    plain = json.loads(subprocess.run(RUN, capture_output=True).stdout)
    said, result = debugged()
    unknown = subprocess.run([*RUN, "--stop-at", "200", "--debug", "x"], capture_output=True, text=True)
    results = {
        "gdb stops at a breakpoint twice": said.count("Breakpoint 1, ") == 2,
        "gdb unwinds the stack": "Py_BytesMain" in said,
        "the run stays the same": result["hash"] == plain["hash"],
        "a node without a program is named": "x runs no supervised program" in unknown.stderr,
    }
    tap.report((name, [] if ok else [said or "gdb said nothing"]) for name, ok in results.items())


main()
