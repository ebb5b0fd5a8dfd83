#!/usr/bin/env python3
"""record.py PROGRAM NAME [OPTION]...: plays a scenario with `kafka verify`, and keeps what Kafka did.

NAME is a scenario's path from the root of the project, or a number for draw.py. The figures replace those of
that name in real/simulated.json. The options go to `kafka verify`.
"""

import fcntl
import json
import subprocess
import sys
import tempfile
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
    return middle[0] // 2 <= model <= middle[-1] * 2


def scenario_file(name: str, folder: str) -> Path:
    if not name.isdigit():
        return ROOT / name
    file = Path(folder, f"{name}.json")
    file.write_text(json.dumps(draw(int(name))))
    return file


def kafka_side(result: dict[str, Any]) -> dict[str, Any]:
    """In the form of real/measured.json."""
    side: dict[str, Any] = {"errors": [error["name"] for error in result["producer_errors"]
                                       if 2 * error["kafka_runs"] > result["kafka_runs"]]}
    for figure in result["figures"]:
        values = [value for value in figure["kafka"]["values"] if value is not None]
        if figure["unit"] == "ns":
            side[f"{figure['name']}_s"] = [round(value / 1e9, 2) for value in values]
        else:
            side[figure["name"]] = values
    return side


def keep(name: str, side: dict[str, Any]) -> None:
    with DATA.open("r+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        data = json.load(file) | {name: side}
        names = sorted(data, key=lambda key: key.zfill(9))
        lines = [f"{json.dumps(key)}: {json.dumps(data[key])}" for key in names]
        file.seek(0)
        file.truncate()
        file.write("{\n" + ",\n".join(lines) + "\n}\n")


def main() -> int:
    program, name, *options = sys.argv[1:]
    with tempfile.TemporaryDirectory() as folder:
        file = scenario_file(name, folder)
        command = [program, "kafka", "verify", str(file), "--trust", "--json", *options]
        done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode <= 1:
        result = json.loads(done.stdout)
        keep(name, kafka_side(result))
        rows = result["figures"] + result["producer_errors"]
        differing = [row["name"] for row in rows if not row["agrees"]]
        print(f"{name}: {'differs in ' + ', '.join(differing) if differing else 'agrees'}")
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
