"""Does an editor that knows scenarios/schema.json say of a scenario what the program says?

Changes one value or key of tests/fuzz/every_key.json at a time and compares the two verdicts. What
the program accepts, the schema must accept; what the program refuses, the schema must refuse too,
unless only the program can know. Prints TAP. Skipped without python3-jsonschema.

    schema_check.py FALLACY [--all]     # --all: every change, not each seventh
"""
import copy
import json
import re
import subprocess
import sys

import tap

try:
    import jsonschema
except ImportError:
    print("1..0 # SKIP python3-jsonschema is not installed")
    sys.exit(0)

# What a schema cannot express: names that refer to something elsewhere, and figures that depend on
# each other.
ONLY_THE_PROGRAM_KNOWS = re.compile(
    r"there is no (node|group|zone|region|administrator|fact|choice|command|setting|system)"
    r"|missing: there are \d"
    r"|(need|needs) \"(regions|zones)\""
    r"|the range is reversed|the range ends before it begins"
    r"|must be shorter than \"every\""
    r"|invalid distribution: "
    r"|is known only while the scenario runs"
    r"|is not among \"checks\""
    r"|(\.key|\.txn\[\d\]\.\w+): expected a number from 1 to"
    r"|nodes\[\d\]\.start: expected a number from 0 to \d+, found \d+$"  # Up to the group's count.
    r"|expected the name of one group"
    r"|at_least: expected a whole number"
    r"|a cpu's speed is above"
)

VALUES = [True, False, -1, 0, 3, 1.5, 1e9, "", "x y", "0s", "-1s", "5ms", "5ms..1ms", "150%",
          "20ppm", "64KiB", "leader", [], {}]


def places(value, path=()):
    """The path of every value in a tree but the root's."""
    if path:
        yield path
    if isinstance(value, (dict, list)):
        for key, member in value.items() if isinstance(value, dict) else enumerate(value):
            yield from places(member, path + (key,))


def changed(tree, path, change):
    tree = copy.deepcopy(tree)
    parent = tree
    for key in path[:-1]:
        parent = parent[key]
    change(parent, path[-1])
    return tree


def mutants(tree):
    """Each place without its value, under a wrong name, and with four other values."""
    for number, path in enumerate(places(tree)):
        if path[:3] == ("systems", 0, "set") and len(path) > 3:
            continue  # The key is a path, so only the program knows the type of its value.
        where = "$" + "".join(f"[{json.dumps(key)}]" for key in path)
        yield f"{where} removed", changed(tree, path, lambda parent, key: parent.pop(key))
        if isinstance(path[-1], str):
            yield f"{where} misspelt", changed(
                tree, path, lambda parent, key: parent.update({key + "_": parent.pop(key)}))
        for i in range(4):
            value = VALUES[(number * 4 + i) % len(VALUES)]
            yield f"{where} = {json.dumps(value)}", changed(
                tree, path, lambda parent, key, value=value: parent.__setitem__(key, value))


def problem(program, validator, mutant):
    """What is wrong with the verdicts; None if they agree."""
    run = subprocess.run([program, "compile", "/dev/stdin", "--out", "/dev/null"], text=True,
                         input=json.dumps(mutant), stderr=subprocess.PIPE, check=False)
    if run.returncode not in (0, 2):
        return f"the program ends with {run.returncode}: {run.stderr}"
    refusals = [line for line in run.stderr.splitlines() if not ONLY_THE_PROGRAM_KNOWS.search(line)]
    if run.returncode != 0 and not refusals:
        return None
    error = next(validator.iter_errors(mutant), None)
    if error and not refusals:
        return f"only the schema refuses it: {error.message[:200]}"
    return f"only the program refuses it: {refusals[0]}" if refusals and not error else None


def main():
    with open("scenarios/schema.json", encoding="utf-8") as file:
        validator = jsonschema.Draft202012Validator(json.load(file))
    with open("tests/fuzz/every_key.json", encoding="utf-8") as file:
        good = json.load(file)
    texts = [("unchanged", good)] + list(mutants(good))[::1 if "--all" in sys.argv else 7]
    said = [(what, problem(sys.argv[1], validator, mutant)) for what, mutant in texts]
    problems = [f"{what}: {text}" for what, text in said if text]
    tap.report([(f"the schema and the program agree on {len(texts)} texts", problems)])


main()
