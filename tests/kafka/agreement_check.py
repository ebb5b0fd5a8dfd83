#!/usr/bin/env python3
"""The model against the measurements of a running Kafka in real/. Prints TAP.

    tests/kafka/agreement_check.py PROGRAM [SEEDS]
"""
import json
import re
import statistics
import subprocess
import sys
from pathlib import Path

FOLDER = Path(__file__).parent / "real"
PROGRAM = sys.argv[1]
SEEDS = sys.argv[2] if len(sys.argv) > 2 else "5"


def fallacy(*words):
    return subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, check=False).stdout


def agrees(measure, model, real):
    """Times: within 20 % or 1 s of the real range. Counts: within a factor of 2 of the middle half of the runs."""
    if measure.endswith("_s"):
        return min(min(real) * 0.8, min(real) - 1) <= model <= max(max(real) * 1.2, max(real) + 1)
    middle = sorted(real)[len(real) // 4 : len(real) - len(real) // 4]
    return middle[0] // 2 <= model <= middle[-1] * 2


def compare(file, real):
    """Yield whether each measure agrees, and a description."""
    errors = real.pop("errors")
    seen = sorted(set(re.findall(r"(?:retries|gives up on) records for \S+ (\w+)", fallacy("run", file, "--verbose"))))
    yield seen == errors, f"errors: Kafka {errors}, model {seen}"
    flags = [word for measure in real for word in ("--measure", measure.removesuffix("_s"))]
    cell = json.loads(fallacy("lab", file, "--seeds", f"1..{SEEDS}", "--jobs", 1, "--json", *flags))["cells"][0]
    for (measure, values), sample in zip(real.items(), cell["measures"].values(), strict=True):
        model = sample["median"]
        if model is not None and measure.endswith("_s"):
            model = round(model / 1e9, 2)
        yield (model is not None and agrees(measure, model, values),
               f"{measure}: Kafka {statistics.median(values):g} ({min(values)} to {max(values)}), model {model}")


assert agrees("gap_s", 10.7, [8, 9]) and not agrees("gap_s", 11, [8, 9]) and not agrees("gap_s", 6, [8, 9])
assert agrees("lost", 10, [5, 5, 5, 26]) and not agrees("lost", 11, [5, 5, 5, 26]) and not agrees("lost", 1, [0])
results = [(ok, f"{name}, {text}") for name, real in json.loads((FOLDER / "measured.json").read_text()).items()
           for ok, text in compare(FOLDER / f"{name}.json", real)]
print(f"1..{len(results)}")
for number, (ok, text) in enumerate(results, 1):
    print(f"{'ok' if ok else 'not ok'} {number} - {text}")
sys.exit(not all(ok for ok, _ in results))
