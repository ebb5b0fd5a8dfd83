#!/usr/bin/env python3
"""Plays scenarios with `kafka verify`, and keeps what Kafka did in real/simulated.json.

A name is a scenario's path from the root of the project, a number for draw.py, or a range such as 1..12.
Names that the file has are skipped, so an interrupted command can be repeated.
"""

import argparse
import fcntl
import json
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
from draw import draw  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
DATA = ROOT / "tests/kafka/real/simulated.json"


def agrees(measure: str, model: float, real: list[float]) -> bool:
    """A time: within 20 % or 1 s of the real range. A count: within a factor of 2 of the middle half."""
    if measure.endswith("_s"):
        return min(min(real) * 0.8, min(real) - 1) <= model <= max(max(real) * 1.2, max(real) + 1)
    middle = sorted(real)[len(real) // 4 : len(real) - len(real) // 4]
    return middle[0] // 2 <= model <= middle[-1] * 2 and (model > 0 or middle[0] == 0)


def scenario_file(name: str, folder: str) -> Path:
    if not name.isdigit():
        return ROOT / name
    file = Path(folder, f"{name}.json")
    file.write_text(json.dumps(draw(int(name))))
    return file


def kafka_side(result: dict[str, Any]) -> dict[str, Any]:
    """In the form of real/measured.json, with the changes that put the model into the same situation."""
    side: dict[str, Any] = {"errors": [error["name"] for error in result["producer_errors"]
                                       if 2 * error["kafka_runs"] > result["kafka_runs"]]}
    for figure in result["figures"]:
        values = [value for value in figure["kafka"]["values"] if value is not None]
        if figure["unit"] == "ns":
            side[f"{figure['name']}_s"] = [round(value / 1e9, 2) for value in values]
        else:
            side[figure["name"]] = values
    return side | {"situation": result["situations"][0]}


def keep(name: str, side: dict[str, Any]) -> None:
    with DATA.open("r+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        data = json.load(file) | {name: side}
        names = sorted(data, key=lambda key: key.zfill(9))
        lines = [f"{json.dumps(key)}: {json.dumps(data[key])}" for key in names]
        file.seek(0)
        file.truncate()
        file.write("{\n" + ",\n".join(lines) + "\n}\n")


def record(name: str, options: argparse.Namespace) -> int:
    log = ["--log", str(options.logs / f"{Path(name).stem}.log")] if options.logs else []
    with tempfile.TemporaryDirectory() as folder:
        command = [options.program, "kafka", "verify", str(scenario_file(name, folder)), "--trust", "--json"]
        done = subprocess.run(command + log, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        print(f"{name}: could not be played\n{done.stderr}{done.stdout}", flush=True)
        return 2
    result = json.loads(done.stdout)
    keep(name, kafka_side(result))
    differing = [row["name"] for row in result["figures"] + result["producer_errors"] if not row["agrees"]]
    print(f"{name}: {'differs in ' + ', '.join(differing) if differing else 'agrees'}", flush=True)
    return done.returncode


def expand(word: str) -> list[str]:
    first, _, last = word.partition("..")
    return list(map(str, range(int(first), int(last) + 1))) if first.isdigit() and last.isdigit() else [word]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("names", nargs="+")
    parser.add_argument("--jobs", type=int, default=1, help="runs at a time; each needs a core and 1.3 GB")
    parser.add_argument("--again", action="store_true", help="replace the figures that the file has")
    parser.add_argument("--logs", type=Path, help="an existing folder for Kafka's logs")
    options = parser.parse_args()
    kept = {} if options.again else json.loads(DATA.read_text())
    names = [name for word in options.names for name in expand(word) if name not in kept]
    with ThreadPoolExecutor(options.jobs) as pool:
        return max(pool.map(lambda name: record(name, options), names), default=0)


if __name__ == "__main__":
    sys.exit(main())
