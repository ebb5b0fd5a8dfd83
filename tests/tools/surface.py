"""What a build offers to scripts, queries, scenarios and plug-ins, as a set of lines.

tests/tools/release_data stores the lines of a release, and tests/released_check.py demands each of
them of every later build.
"""

import json
import re
import shlex
import shutil
import sqlite3
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

DATA = Path(__file__).resolve().parents[1] / "data" / "released"
BUG = """--set 'nodes[0].bugs=["R08_no_election_restriction"]'"""
NO_BUG = "--set 'nodes[0].bugs=[]'"

# Run in this order, in a copy of DATA/inputs. They also make the files that are stored. Add lines
# for new commands, but do not change one: the lists of releases quote them.
PROBES = [
    "run raft.json --level outcome --out outcome.db --json",
    "run raft.json --out history.db",
    "run raft.json --level trace --out trace.db",
    "run stale.json --level trace --out stale.db --json",
    "run missing.json --json",
    "run raft.json --no-such-option",
    "compile raft.json --out raft.plan",
    "replay trace.db --json",
    "show trace.db timeline",
    "show outcome.db messages",
    "export history.db --format edn --out history.edn",
    "export trace.db --format perfetto --out -",
    "export trace.db --format shiviz --out -",
    "export trace.db --format csv --view events --out -",
    "check history.edn --initial 0 --json",
    "check history.edn --initial 77 --model sequential --json",
    "explain stale.db --json",
    "explain raft.json",
    f"sweep swarm.json --seeds 1..10 {BUG} --out sweep.db --junit sweep.xml --json",
    "sweep raft.json --seeds 1..2 --jobs 1 --json",
    f"shrink swarm.json --seed 1 {BUG} --budget 3000000 --out shrunk.json --json",
    "run shrunk.json --out failure.db",
    "run shrunk.json --level trace --out failure_trace.db --json",
    "list scenarios missing",
    "list checks",
    "list nodes raft",
    "completion bash",
    "explain failure.db --inevitable --branches 2 --json",
    "confirm failure.db --futures 2 --json",
    "confirm failure.db --set 'nodes[0].bugs=[]' --futures 4 --json",
    *(
        f"sweep raft.json --seeds 1..4 --shard {i}/2 --out part{i}.db --set "
        """'expect_over_seeds={"messages_sent": {"median": ">= 50"}, """
        """"election_safety": {"holds": ">= 100%"}}'"""
        for i in (0, 1)
    ),
    "merge merged.db part0.db part1.db --json",
    "merge half.db part0.db --json",
    "lab raft.json --vary 'nodes[0].count=3,5' --seeds 1..3 --out lab.db --json",
    "run kafka.json --out kafka.db --json",
    "kafka import --topics topics.txt --racks racks.txt --out cluster.json",
    "kafka what-if cluster.json",
    "kafka plan cluster.json runbook.txt",
    "kafka what-if cluster.json --json",
    "kafka plan cluster.json runbook.txt --json",
    "hunt system.hunt --seeds 1..4 --jobs 1 --findings 1 --budget 1000000 --out found --json",
    # A hunt that stops at a finding may have tested fewer checks, which are keys of its JSON.
    f"hunt system.hunt --seeds 1..12 --jobs 1 {NO_BUG} --out nothing --json",
    "sweep found --json",
    "test found --json",
    f"sweep found {NO_BUG} --json",
    f"shrink swarm.json --seed 1 {BUG} --test --budget 1000000 --out found/saved.json --json",
    "help run --json",
    "list checks --json",
    "list nodes raft --json",
]
NEEDS = {"--inevitable": "explain", "--shard": "sweep"}  # Flags that the first release lacks.


class Build:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.program = folder / "fallacy"
        self.source = Path(self.info("meson-info")["directories"]["source"])

    def info(self, name: str) -> Any:
        return json.loads((self.folder / "meson-info" / f"{name}.json").read_text())

    def run(self, line: str, folder: Path, **options: Any) -> "subprocess.CompletedProcess[str]":
        words = ["fallacy", *shlex.split(line)]  # Files quote this name, so it has no folder.
        return subprocess.run(
            words, executable=self.program, cwd=folder, capture_output=True, text=True, check=False, **options
        )


def help_lines(build: Build, folder: Path) -> Iterator[str]:
    overview = build.run("help --all", folder).stdout or build.run("help", folder).stdout
    for command in set(re.findall(r"^  (?:fallacy )?([a-z]+) +[A-Z]", overview, re.MULTILINE)):
        yield f"command {command}"
        text = build.run(f"help {command}", folder).stdout
        if command == "kafka":  # Each subcommand has its own help.
            for part in re.findall(r"^  ([a-z][a-z-]*)  ", text, re.MULTILINE):
                text += build.run(f"help kafka {part}", folder).stdout
        for flag in re.findall(r"^ {2,4}(--[a-z][a-z-]*)", text, re.MULTILINE):
            yield f"flag {command} {flag}"


def json_keys(value: Any, path: str) -> Iterator[str]:
    """Each key, and its type unless it is null."""
    if isinstance(value, list):
        for element in value:
            yield from json_keys(element, f"{path}[]")
    elif isinstance(value, dict):
        for key, member in value.items():
            yield f"{path}.{key}"
            if key != "others":  # Its keys depend on the run.
                yield from json_keys(member, f"{path}.{key}")
    elif value is not None and ".metrics." not in path and ".measures." not in path:
        kind = {bool: "boolean", str: "string"}.get(type(value), "number")
        yield f"{path}: {kind}"


def probe_lines(build: Build, folder: Path, offered: set[str]) -> Iterator[str]:
    for probe in PROBES:
        command = probe.split()[0]
        lacks = [f for f, c in NEEDS.items() if f in probe and f"flag {c} {f}" not in offered]
        kafka = "kafka" in probe and "command kafka" not in offered
        if f"command {command}" not in offered or lacks or kafka:
            continue
        done = build.run(probe, folder)
        yield f"exit {done.returncode} of {probe}"
        if "--json" in probe and done.stdout:
            yield from (f"json {command} {key}" for key in json_keys(json.loads(done.stdout), ""))


def sql_lines(file: Path) -> Iterator[str]:
    with closing(sqlite3.connect(file)) as db:
        columns = """select t.name, c.name from sqlite_schema t, pragma_table_info(t.name) c
                     where t.type in ('table', 'view')"""
        yield from (f"sql {file.stem} {table}.{column}" for table, column in db.execute(columns))
        names = "select what, text from name where what not in ('value', 'zone')"
        yield from (f"name {what} {text}" for what, text in db.execute(names))


def scenario_keys(schema: Any, node: Any, path: str, seen: tuple[str, ...]) -> Iterator[str]:
    """Each key with the key that holds it, and each fixed value with its key."""
    if isinstance(node, list):
        for element in node:
            yield from scenario_keys(schema, element, path, seen)
    if not isinstance(node, dict):
        return
    reference = node.get("$ref", "")
    if reference and reference not in seen:
        target = schema
        for step in reference.split("/")[1:]:
            target = target[step]
        yield from scenario_keys(schema, target, path, (*seen, reference))
    last = path.rpartition(".")[2]
    yield from (f"value {last} {json.dumps(value)}" for value in node.get("enum", []))
    for key, member in node.get("properties", {}).items():
        yield f"key {last}.{key}"
        yield from scenario_keys(schema, member, f"{last}.{key.replace('.', '_')}", seen)
    for key in ("items", "prefixItems", "additionalProperties", "oneOf", "anyOf", "allOf", "then", "else"):
        yield from scenario_keys(schema, node.get(key), path, seen)


def installed_headers(build: Build) -> dict[str, str]:
    """The source of each, by the name that a plug-in includes."""
    places = build.info("intro-installed").items()
    return {to.split("/include/fallacy/")[1]: at for at, to in places if "/include/fallacy/" in to}


def copy_headers(build: Build, include: Path) -> str:
    """Returns C that includes them."""
    headers = installed_headers(build)
    for name, source in headers.items():
        (include / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, include / name)
    return "".join(f'#include "{name}"\n' for name in sorted(headers) if "banned" not in name)


def surface(build: Build, folder: Path) -> set[str]:
    """Leaves the files that the build writes in `folder`, which must not exist."""
    shutil.copytree(DATA / "inputs", folder)
    lines = set(help_lines(build, folder))
    lines |= set(probe_lines(build, folder, lines))
    for name in ("outcome.db", "trace.db", "kafka.db"):
        if (folder / name).exists():
            lines |= {line for line in sql_lines(folder / name) if not line.startswith("sql kafka")}
    schema = json.loads((build.source / "scenarios/schema.json").read_text())
    lines |= set(scenario_keys(schema, schema, "", ()))
    lines |= {f"path {p.relative_to(build.source)}" for p in build.source.glob("scenarios/*/**/*.json")}
    lines |= {f"header {name}" for name in installed_headers(build)}
    symbols = subprocess.check_output(["nm", "-D", "--defined-only", build.program], text=True)
    return lines | {f"symbol {name}" for name in re.findall(r" (sim_\w+)$", symbols, re.MULTILINE)}
