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

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402
from record import agrees  # noqa: E402

FOLDER = Path(__file__).parent / "real"
PROGRAM = sys.argv[1]
SEEDS = sys.argv[2] if len(sys.argv) > 2 else "5"


def fallacy(*words):
    command = [PROGRAM, *map(str, words)]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def compare(file, real):
    """Yield whether each measure agrees, and a description."""
    errors = real.pop("errors")
    story = fallacy("run", file, "--verbose")
    seen = sorted(set(re.findall(r"(?:retries|gives up on) records for \S+ (\w+)", story)))
    yield seen == errors, f"errors: Kafka {errors}, model {seen}"
    flags = [word for measure in real for word in ("--measure", measure.removesuffix("_s"))]
    lab = fallacy("lab", file, "--seeds", f"1..{SEEDS}", "--jobs", 1, "--json", *flags)
    cell = json.loads(lab)["cells"][0]
    for (measure, values), sample in zip(real.items(), cell["measures"].values(), strict=True):
        model = sample["median"]
        if model is not None and measure.endswith("_s"):
            model = round(model / 1e9, 2)
        kafka = f"{statistics.median(values):g} ({min(values)} to {max(values)})"
        yield model is not None and agrees(measure, model, values), f"{measure}: Kafka {kafka}, model {model}"


assert [agrees("gap_s", model, [8, 9]) for model in (6, 10.7, 11)] == [False, True, False]
assert [agrees("lost", model, [5, 5, 5, 26]) for model in (1, 10, 11)] == [False, True, False]
measured = json.loads((FOLDER / "measured.json").read_text())
tap.report((f"{name}, {text}", [] if ok else ["They differ."]) for name, real in measured.items()
           for ok, text in compare(FOLDER / f"{name}.json", real))
