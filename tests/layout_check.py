"""Checks the layout of the source, as docs/internals.md describes it. Prints TAP."""

import re
from collections import Counter
from pathlib import Path

import tap

ORDER = ["sim", "nodes", "scenarios", "reports", "cli"]
MODULES_MAX = 23  # A folder with two dozen C files needs subfolders.


def includes(root):
    """Every pair of a source file and a file of ours that it includes."""
    for top in ORDER:
        for path in sorted((root / top).rglob("*")):
            if path.suffix in (".c", ".h", ".def") and "node_modules" not in path.parts:
                for name in re.findall(r'^\s*#\s*include "([^"]+)"', path.read_text(), re.MULTILINE):
                    yield path.relative_to(root), Path(name)


def upward(edges):
    return [
        f"{a} includes {b}"
        for a, b in edges
        if b.parts[0] not in ORDER[: ORDER.index(a.parts[0]) + 1]
    ]


def mutual(edges):
    folders = {(a.parent, b.parent) for a, b in edges}
    return sorted(f"{a} and {b}" for a, b in folders if a < b and (b, a) in folders)


def crowded(edges):
    counts = Counter(path.parent for path in {a for a, _ in edges if a.suffix == ".c"})
    return [f"{folder} has {count}" for folder, count in counts.items() if count > MODULES_MAX]


def misplaced(edges):
    return sorted({str(a) for a, _ in edges if a.parts[0] == "scenarios" and a.parts[1] != "src"})


# Each rule comes with a layout that it must reject.
RULES = [
    ("a folder includes only those before it", upward, [("nodes/a.c", "cli/b.h")]),
    ("no two folders include each other", mutual, [("sim/a/a.c", "sim/b/b.h"), ("sim/b/b.c", "sim/a/a.h")]),
    ("no folder has dozens of C files", crowded, [(f"cli/{i}.c", "cli/a.h") for i in range(24)]),
    ("the catalogue holds no code", misplaced, [("scenarios/raft/a.c", "sim/node.h")]),
]


def results():
    edges = list(includes(Path(__file__).parent.parent))
    for name, rule, bad in RULES:
        assert rule([(Path(a), Path(b)) for a, b in bad]), name
        yield name, rule(edges) if edges else ["no source was found"]


tap.report(results())
