"""Compares what `run` and `explain` print with the files in tests/golden/text/. Prints TAP.

    python3 tests/golden_text.py build/fallacy             compares
    python3 tests/golden_text.py build/fallacy --rewrite   writes the files anew; review their diff
"""

import argparse
import difflib
import re
import subprocess
import sys
from pathlib import Path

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


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("--rewrite", action="store_true")
    arguments = parser.parse_args()
    failures = 0
    print(f"1..{len(SCENARIOS)}")
    for number, scenario in enumerate(SCENARIOS, 1):
        path = FOLDER / f"{Path(scenario).name}.txt"
        text = transcript(arguments.program.resolve(), scenario)
        if arguments.rewrite:
            path.write_text(text)
        expected = path.read_text() if path.exists() else ""
        print(f"{'ok' if text == expected else 'not ok'} {number} - {scenario}")
        if text != expected:
            failures += 1
            lines = expected.splitlines(keepends=True), text.splitlines(keepends=True)
            sys.stderr.writelines(difflib.unified_diff(*lines, path.name, "printed"))
            print("If intended: python3 tests/golden_text.py build/fallacy --rewrite", file=sys.stderr)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
