"""Compares what `run` and `explain` print with the files in tests/golden/text/. Prints TAP.

    python3 tests/golden_text.py build/fallacy             compares
    python3 tests/golden_text.py build/fallacy --rewrite   writes the files anew; review their diff
"""

import argparse
import difflib
import re
import subprocess
from pathlib import Path

import tap

ROOT = Path(__file__).resolve().parent.parent
FOLDER = ROOT / "tests/golden/text"
# `explain` needs a violation, so each scenario lists its commands.
SCENARIOS = {
    "bugs/R25_over_ack": ["run", "explain"],
    "bugs/M01_truncate_to_hw": ["run", "explain"],
    "cap/new_value_then_old_value": ["run", "explain"],
    "commerce/charge_after_reload": ["run", "explain"],
    "dynamo/bug_hint_dropped_when_sent": ["run", "explain"],
    "fallacies/1_network_is_reliable_streams_late": ["run"],
    "incidents/cloudflare_2017_monotonic_clock": ["run"],
    "incidents/github_2018_lease_and_majority": ["run"],
    "kafka/K08_unclean_election_loses": ["run", "explain"],
    "kafka_questions/consumer_outlasts_retention": ["run", "explain"],
    "raft/lease_outlives_its_bound": ["run", "explain"],
    "raft/majority_left_unavailable": ["run"],
}


def transcript(program: Path, scenario: str) -> str:
    """The commands of a scenario, each with its output and exit code. The real time is masked."""
    text = ""
    for command in SCENARIOS[scenario]:
        words = [command, f"scenarios/{scenario}.json"]
        done = subprocess.run(["fallacy", *words], executable=program, cwd=ROOT, capture_output=True,
                              text=True, check=False)
        output = re.sub(r"events in \S+ \S+ of real time", "events in ... of real time", done.stdout)
        text += f"$ fallacy {' '.join(words)}\n{output}{done.stderr}[exit code {done.returncode}]\n"
    return text


def compare(program: Path, scenario: str, rewrite: bool) -> tap.Result:
    path = FOLDER / f"{Path(scenario).name}.txt"
    text = transcript(program, scenario)
    if rewrite:
        path.write_text(text)
    expected = path.read_text() if path.exists() else ""
    if text == expected:
        return scenario, []
    diff = difflib.unified_diff(expected.split("\n"), text.split("\n"), path.name, "printed", lineterm="")
    return scenario, [*diff, "If intended: python3 tests/golden_text.py build/fallacy --rewrite"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--rewrite", action="store_true")
    arguments = parser.parse_args()
    tap.report(compare(arguments.program.resolve(), scenario, arguments.rewrite) for scenario in SCENARIOS)


if __name__ == "__main__":
    main()
