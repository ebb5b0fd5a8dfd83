"""The model against what Kafka did inside the simulator, which record.py keeps. Prints TAP.

    tests/kafka/simulated_check.py PROGRAM [NAME]...

With names, it prints every row of those scenarios. real/differences.txt lists the rows that are known to
differ, and a row that agrees must not be there.
"""

import json
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402
from record import DATA, agrees, scenario_file  # noqa: E402

PROGRAM, *WANTED = sys.argv[1:]
SEEDS, ERROR_SEEDS = 20, 5


def fallacy(*words):
    command = [PROGRAM, *map(str, words), "--set", "checks=all"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def usual_errors(file, sets):
    """librdkafka does not report its retries."""
    verbs = "gives up on" if re.search(r'"librdkafka"[^]]*"throughput"|"throughput"[^}]*"librdkafka"',
                                       file.read_text()) else "retries|gives up on"
    seen = Counter(error for seed in range(1, ERROR_SEEDS + 1) for error in set(re.findall(
        rf"(?:{verbs}) records for \S+ (\w+)", fallacy("run", file, "--verbose", "--seed", seed, *sets))))
    return sorted(error for error, count in seen.items() if 2 * count > ERROR_SEEDS)


def rows(file, kafka):
    """Yield each row's name, whether it agrees, and both sides."""
    sets = [word for change in kafka.get("situation", []) for word in ("--set", change)]
    errors = usual_errors(file, sets)
    yield "errors", errors == kafka["errors"], f"Kafka {kafka['errors']}, model {errors}"
    measures = [name for name in kafka if name not in ("errors", "situation")]
    flags = [word for name in measures for word in ("--measure", name.removesuffix("_s"))]
    lab = json.loads(fallacy("lab", file, "--seeds", f"1..{SEEDS}", "--jobs", 1, "--json", *flags, *sets))
    for name, sample in zip(measures, lab["cells"][0]["measures"].values(), strict=True):
        if sample["median"] is None:
            yield name, "failover" in name, f"Kafka {kafka[name]}, model unmeasured"
        else:
            model = sample["median"] / (1e9 if name.endswith("_s") else 1)
            yield name, agrees(name, model, kafka[name]), f"Kafka {kafka[name]}, model {model:g}"


def results():
    lines = DATA.with_name("differences.txt").read_text().splitlines()
    known = {words[0]: set(words[1:]) for words in (line.split("#")[0].split() for line in lines) if words}
    data = json.loads(DATA.read_text())
    # agreement_check.py has the experiments of real/, which are slow.
    data = {name: data[name] for name in WANTED or data if WANTED or "/real/" not in name}
    with tempfile.TemporaryDirectory() as folder:
        for name, kafka in data.items():
            found = list(rows(scenario_file(name, folder), kafka))
            for row, ok, text in found:
                if WANTED or not ok:
                    print(f"# {name}: {row} {'agrees' if ok else 'differs'}: {text}")
            wrong = {row for row, ok, _ in found if not ok} ^ known.get(name, set())
            yield name, [f"differences.txt is wrong about {row}" for row in sorted(wrong)]


tap.report(results())
