"""The two promises of docs/compatibility.md, against the files and lists of each release.

released_check.py BUILD     # prints TAP
"""

import csv
import hashlib
import io
import json
import os
import re
import resource
import shlex
import shutil
import signal
import sqlite3
import struct
import subprocess
import sys
import tempfile
import urllib.parse
from contextlib import closing
from functools import cache, partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent / "tools"))
import surface  # noqa: E402
import tap  # noqa: E402

BUILD = surface.Build(Path(sys.argv[1]).resolve())
RELEASES = sorted(path.stem for path in surface.DATA.glob("*.txt"))
FIRST = "0.1.0"
TESTS = []


def test(function):
    """The function gets a folder with the files of the first release, and the inputs."""
    TESTS.append((function, FIRST))
    return function


def each_release(function):
    TESTS.extend((function, release) for release in RELEASES)
    return function


def run(code, line, *words, **options):
    """Expects the exit code, and the words in the output. Returns stdout."""
    done = BUILD.run(line, Path.cwd(), **options)
    said = done.stdout + done.stderr
    codes = code if isinstance(code, tuple) else (code,)
    assert done.returncode in codes, f"exit code {done.returncode} of {line}: {said[-900:]}"
    for word in words:
        assert word in said, f"{line} does not say {word!r}: {said[-900:]}"
    return done.stdout


def sql(file, query):
    with closing(sqlite3.connect(file, isolation_level=None)) as db:
        return db.execute(query).fetchall()


def table(file, view):
    return list(csv.DictReader(io.StringIO(run(0, f"export {file} --format csv --view {view} --out -"))))


def digests():
    return {p.name: hashlib.sha256(p.read_bytes()).hexdigest() for p in Path().iterdir() if p.is_file()}


def listed(release):
    return set((surface.DATA / f"{release}.txt").read_text().splitlines())


# ---- What was written against a release ----------------------------------------------------------


@cache
def present():
    return surface.surface(BUILD, Path("now").resolve())


@each_release
def every_surface_is_still_there(release):
    missing = {line for line in listed(release) - present() if not line.startswith(("c ", "macro "))}
    for line in [line for line in missing if line.startswith("path ")]:  # It may have been renamed.
        if BUILD.run(f"compile {line.split()[1]} --out /dev/null", BUILD.source).returncode == 0:
            missing.remove(line)
    assert not missing, "\n".join(sorted(missing))


@each_release
def headers_keep_their_declarations_and_layouts(release):
    source = surface.copy_headers(BUILD, Path("now"))
    for kind, _, text in (line.partition(" ") for line in listed(release)):
        if kind == "macro":
            source += f"#ifndef {text}\n#error {text}\n#endif\n"
        elif kind == "c" and (struct.calcsize("P") == 8 or "compatible" in text):
            expression, value = text.rsplit(" == ", 1)
            source += f'_Static_assert((long long)({expression}) == {value}, "");\n'
    Path("all.c").write_text(source)
    subprocess.run(["cc", "-fsyntax-only", "-Inow", "all.c"], check=True)
    sanitized = any(
        o["name"] == "b_sanitize" and o["value"] != "none" for o in BUILD.info("intro-buildoptions")
    )
    if not Path("include").exists() or sanitized:  # AddressSanitizer cannot load plug-ins.
        return
    foreign = BUILD.folder / "nodes/plugin/libfallacy-foreign.a"
    compile_ = ["cc", "-shared", "-fPIC", "-fvisibility=hidden", "-Wl,-Bsymbolic", "-Iinclude"]
    for kind, more, words in ("mine", [], "150 sent, 150 delivered"), ("counter", [foreign], "counts_all"):
        subprocess.run([*compile_, f"{kind}.c", *more, "-o", f"{kind}.so"], check=True)
        nodes = [{"kind": kind, "name": "n", "count": 3}]
        Path("x.json").write_text(json.dumps({"title": "t", "why": "w", "duration": "5s", "nodes": nodes}))
        run(0, f"run x.json --plugin ./{kind}.so --verbose", words)


# ---- What a release stored -----------------------------------------------------------------------


@each_release
def every_row_survives(release):
    sql("history.db", "create table notes as select 'mine' as text")
    of_outcome = {name for (name,) in sql("outcome.db", "select name from sqlite_schema")}
    for file in Path().glob("*.db"):
        ((level,),) = sql(file, "select level from recording")
        for (view,) in sql(file, "select name from sqlite_schema where type in ('table', 'view')"):
            needs = "trace" if view in ("event", "events", "messages") else "history"
            if level == "outcome" and view not in of_outcome:
                continue
            if (level, needs) == ("history", "trace") and (release != FIRST or view == "messages"):
                continue  # The run is repeated for all its events, or none is stored.
            names = [c for (c,) in sql(file, f"select name from pragma_table_info('{view}')")]
            quoted = ", ".join(f"coalesce(cast(\"{c}\" as text), '')" for c in names)
            then = sql(file, f"select {quoted} from {view}")
            rows = [row for row in table(file, view) if view != "name" or row["what"] != "label"]
            # A text that begins like a formula is exported with a quote before it.
            now = [tuple(row[c].removeprefix("'") for c in names) for row in rows]
            assert now == [row for row in then if view != "name" or row[0] != "label"], f"{file}: {view}"


@each_release
def show_and_export_print_what_the_release_printed(release):
    for name in Path().glob("*.*.txt"):
        file, topic, _ = name.name.split(".")
        assert run(0, f"show {file}.db {topic}").split() == name.read_text().split(), name
    now = run(0, "export history.db --format edn --out -")
    assert now.replace(", :initial 0", "") == Path("history.edn").read_text().replace(", :initial 0", "")
    run(0, "show failure.db timeline", "VIOLATES vote_up_to_date", "boots", "role leader")
    voters = "voters 7 (was 0)" if release == FIRST else "voters n1 n2 n3"
    run(0, "show stale.db timeline", "VIOLATES linearizable", "fault partition begins", voters)


@each_release
def every_command_takes_every_recording_and_leaves_it_alone(_):
    for file in Path().iterdir():
        file.chmod(0o555)
    Path("out").mkdir()
    before = digests()
    Path().chmod(0o555)
    has_page = BUILD.run("report raft.json --out out/x.html", Path.cwd()).returncode == 0
    for file in Path().glob("*.db"):
        ((purpose, level),) = sql(f"{file}", "select purpose, level from recording")
        run(0, f"show {file}")
        run(0, f"show {file} measures")
        run(0, f"export {file} --format scenario --out out/scenario.json")
        run(0, "compile out/scenario.json --out out/plan")
        repeats = purpose == "run" and "identical" in run((0, 1), f"replay {file}")
        if has_page:
            run(
                0 if purpose == "sweep" or level != "outcome" or repeats else 2,
                f"report {file} --out out/x.html",
            )
        if purpose == "sweep":
            for topic in ("metrics", "causes", "slowest", "rare") if file.stem != "lab" else ("cells",):
                run(0, f"show {file} {topic}")
            continue
        for topic in ("timeline", "ops", "facts", "faults") if level != "outcome" else ():
            run(0, f"show {file} {topic}")
        for name in ("perfetto", "shiviz"):
            line = f"export {file} --format {name} --out out/x"
            if level == "trace" or repeats:
                run(0, line)
            else:
                run(2, line, "--format scenario")
        violated = sql(file, "select \"check\" from verdicts where verdict = 'violated'")
        if violated and (level == "trace" or repeats):
            run(0, f"explain {file}", "What led to it", "is violated", "becomes leader")
        elif violated:
            run(2, f"explain {file}", "level trace", "--format scenario")
        else:
            run(1, f"explain {file}", "no check was violated")
        run(1 if violated else 2, f"confirm {file} --futures 2")
    run(1, "merge out/all.db sweep.db sweep.db", "10 seeds")
    assert table("out/all.db", "verdicts") == table("sweep.db", "verdicts")
    if Path("part0.db").exists():
        run(0, "merge out/parts.db part1.db part0.db", "4 seeds")
        ((median,),) = sql("merged.db", "select value from over_seeds where expected like '%messages_sent%'")
        assert median in [row["value"] for row in table("out/parts.db", "over_seeds")]
    assert digests() == before


def option_values(command, start, end):
    """The words that a command's help lists between two texts, without those in brackets."""
    text = " ".join(run(0, f"help {command}").split()).split(start)[1].split(end)[0]
    return [word for word in re.findall(r"[a-z_]+", re.sub(r"\(.*?\)", "", text)) if word != "or"]


def export_refusal(file, name):
    """Words of the message if the file lacks the facts for a format; None if it has them."""
    ((purpose, level, text),) = sql(file, "select purpose, level, scenario_text from recording")
    if name == "scenario":
        return None
    if purpose == "sweep":
        return "sweep"
    has_facts = level == "trace" if name in ("shiviz", "perfetto") else level != "outcome" and name != "pcap"
    if not has_facts and "identical" not in run((0, 1), f"replay {file}"):
        return "--format scenario"
    if name == "pcap" and "kafka_broker" not in text:
        return "Kafka"
    if name in ("edn", "elle") and level != "outcome" and not sql(file, "select 1 from operation"):
        return "operation"
    return None


@each_release
def every_recording_is_exported_in_every_format(_):
    formats = option_values("export", "--format FORMAT edn", "--out FILE")
    assert {"elle", "csv", "pcap", "scenario"} < set(formats), formats
    for file in Path().glob("*.db"):
        for name in ["edn", *formats]:
            Path("x").unlink(missing_ok=True)
            refusal = export_refusal(file, name)
            model = "--model rw-register" if name in ("edn", "elle") else ""
            if refusal:
                run(2, f"export {file} --format {name} {model} --out x", refusal)
                continue
            run(0, f"export {file} --format {name} {model} --out x")
            assert Path("x").stat().st_size > 0, (file, name)
            if name in ("elle", "perfetto"):
                assert json.loads(Path("x").read_text()), (file, name)
            elif name == "edn":
                assert ":type :invoke" in Path("x").read_text(), file


@each_release
def every_command_takes_every_scenario(_):
    has_page = BUILD.run("report raft.json --out x.html", Path.cwd()).returncode == 0
    for file in sorted(set(Path().glob("*.json")) - {Path("cluster.json")}):
        run(0, f"compile {file} --out x.plan")
        checks = json.loads(run((0, 1), f"run {file} --json"))["checks"]
        violated = any(check["verdict"] == "violated" for check in checks)
        run((0, 1), f"sweep {file} --seeds 1..2", "2 seeds")
        run((0, 1), f"lab {file} --seeds 1..1 --vary ties=sequence", "met")
        run(0 if violated else 1, f"explain {file}", "violated")
        run(0 if violated else 2, f"shrink {file} --out x.shrunk")
        if has_page:
            run(0, f"report {file} --out x.html")


@each_release
def scenarios_histories_clusters_and_links_load(release):
    for file in sorted(Path("catalogue").glob("*.json"))[::10]:  # The next test runs them all.
        run(0, f"compile {file} --out x.plan")
    run((0, 1), "run shrunk.json")
    run(0, "check history.edn --initial 0")
    run(0, "check history.edn")
    if Path("cluster.json").exists():
        elsewhere = BUILD.run("replay ../kafka.db", Path("catalogue"))
        assert elsewhere.returncode in (0, 1)
        assert ("did not record server.properties" in elsewhere.stderr) == (release == "0.5.0")
        run((0, 1), "kafka what-if cluster.json", "broker")
        run((0, 1), "kafka plan cluster.json runbook.txt", "stop 1")
        link = dict(urllib.parse.parse_qsl(Path("link.txt").read_text().split("#")[1]))
        scenario = BUILD.source / "scenarios" / f"{link['run']}.json"
        run((0, 1), f"run {scenario} --seed {link['seed']} --set {shlex.quote(link['also'])}")


@each_release
def its_catalogue_keeps_its_exit_codes_except_as_the_manual_lists(release):
    manual = (BUILD.source / "docs/compatibility.md").read_text()
    rows = re.findall(rf"^\| {re.escape(release)} \| (.*?) \|", manual, re.MULTILINE)
    differ = dict.fromkeys(re.findall(r"`(\w+)`", " ".join(rows)), 1)
    files = sorted(Path("catalogue").glob("*.json"))
    codes = {file: BUILD.run(f"run {file}", Path.cwd()).returncode for file in files}
    print(f"# {release}: {list(codes.values()).count(0)} of {len(files)} scenarios exit with 0")
    assert len(files) > 100
    assert len(differ) <= 25
    failed = {file.stem.split("-", 1)[1]: code for file, code in codes.items() if code}
    assert failed == differ, failed.items() ^ differ.items()


@test
def saved_tests_run_as_tests_and_as_a_sweep(_):
    folder = BUILD.folder / "tests" / "released-0.8.0" / "found"
    for command in "test", "sweep":
        run(1, f"{command} {folder}", "failed", "0 of")
        run(0, f"{command} {folder} {surface.NO_BUG}", "passed")


@test
def only_an_export_starts_at_zero_without_saying_so(_):
    text = Path("history.edn").read_text()
    small = re.sub(r" 429496(\d{4})\]", r" \1]", text)
    reordered = re.sub(r"(:index \d+), (.*), (:time \d+)", r"\1, \3, \2", text)
    only_reads = "".join(text.splitlines(keepends=True)[:2])
    for other in small, reordered, only_reads:
        Path("other.edn").write_text(other)
        run(1, "check other.edn --type register", "try --initial 0")
    late = only_reads.replace(":index 0", ":index 12").replace(":index 1,", ":index 13,")
    Path("stale.edn").write_text(text + late.replace(":time ", ":time 9"))
    assert "--initial" not in run(1, "check stale.edn", "not-linearizable")


@test
def an_export_says_what_it_lacks(_):
    run(0, "export history.db --format csv --view events --out -", "only the events that level history")
    run(2, "export trace.db --format pcap --out x", "no recording stores the content of messages")


@test
def explain_uses_the_stored_trace(_):
    ((detail, event),) = sql(
        "stale.db", "select detail, event from verdicts where \"check\" = 'linearizable'"
    )
    told = json.loads(run(0, "explain stale.db --json", "stored trace"))
    assert (told["check"], told["detail"], told["event"]) == ("linearizable", detail, event)
    assert "linearizable" in told["causes"][-1]["words"]
    run(1, "explain stale.db --check election_safety", "was not violated")
    run(2, "explain stale.db --inevitable", "has to repeat the run")
    sql("stale.db", "update name set text = 'ballot' where text = 'term'")
    run(2, "explain stale.db", "means something else")


@test
def what_a_release_did_not_record_is_not_shown_as_none(_):
    run(2, "export history.db --format csv --view outage --out -", "did not record outages")
    sql("sweep.db", "update recording set state = 'unfinished'")
    run(2, "merge all.db sweep.db", "does not record its range")


@test
def merge_does_not_replace_an_old_recording(_):
    run(0, "sweep raft.json --seeds 1..2 --out new.db")
    before = digests()
    run(2, "merge sweep.db new.db", "would lose 10 runs")
    run(2, "merge all.db sweep.db new.db", "version differs")
    assert digests() == before


# ---- Another version -----------------------------------------------------------------------------


@test
def replay_compares_runs_and_verdicts(_):
    run(1, "replay history.db", "gives another run", "The verdicts are the same", "--format scenario")
    run(0, "run raft.json --set duration=1s --seed 18446744073709551615 --out new.db")
    sql("new.db", "update recording set program_version = '0.4.0'")
    run(0, "replay new.db", "still gives the same run", "The verdicts are the same")
    sql("new.db", "update judged set vector = json_set(vector, '$.0', 1)")
    told = json.loads(run(0, "replay new.db --json"))
    assert told["changed_verdicts"] == [
        {"check": "election_safety", "recorded": "violated", "replayed": "holds"}
    ]
    assert not told["same_verdicts"]
    run(0, "export new.db --format scenario --out again.json")
    assert json.loads(run(0, "run again.json --json"))["hash"] == told["hash"]


NO_BUG = "--set 'nodes[0].bugs=[]'"


@test
def another_version_is_no_fix(_):
    run(0, "run shrunk.json --set duration=3s --out new.db")
    run(0, f"confirm new.db {NO_BUG} --futures 4", "Fixed")
    # The same failure, which this version does not repeat, from this version and from another.
    sql("new.db", "insert into scenario_set values (9, 'nodes[0].bugs=[]')")
    run(0, "confirm new.db --futures 4", "Fixed")
    sql("new.db", "update recording set program_version = '0.1.0'")
    run(1, "confirm new.db --futures 4", "Not known", "version 0.1.0")
    script = '#!/bin/sh\n[ "$1" = --version ] && exec echo fallacy 0.1.0\n'
    Path("old").write_text(f'{script}exec {shlex.quote(str(BUILD.program))} "$@" {surface.BUG}\n')
    Path("old").chmod(0o755)
    run(
        1,
        f"confirm shrunk.json --set duration=3s {NO_BUG} --before ./old --futures 4",
        "Not known",
        "version 0.1.0",
    )


@test
def another_duration_or_timeout_is_no_fix(_):
    run(0, "run shrunk.json --set duration=3s --out new.db")
    run(1, "confirm new.db --set duration=290ms", "Not fixed", "keep the recorded one")
    run(0, f"confirm new.db --set duration=5s {NO_BUG}", "Fixed")
    for timeout in ("2s..3s", "20s..40s"):
        run(1, f"confirm new.db --set nodes[0].config.election_timeout={timeout}", "Moved, not fixed")


# ---- Input files ---------------------------------------------------------------------------------


ZONES = """--set 'topology.zones={"x": "a", "y": "b"}' --set 'nodes[0].zones=["x", "y"]'"""
ZONES += " --set clients[0].zone=x"


def sweep_part(scenario, part, more=""):
    run((0, 1), f"sweep {scenario} --seeds 1..2 --shard {part}/2 --out {part}.db {more}")


@test
def a_recording_has_the_settings_but_not_the_passwords(_):
    text = "min.insync.replicas=3\nssl.key.password=hunter2\n"
    Path("server.properties").write_text(text)
    Path("times.csv").write_text(",a,b\na,1,20\nb,20,1\n")
    first = json.loads(run((0, 1), "run kafka.json --out k.db --json"))
    assert sql("k.db", "select * from input") == [
        ("server.properties", hashlib.sha256(text.encode()).hexdigest(), "min.insync.replicas=3\n")
    ]
    run(0, f"run raft.json --set topology.regions=times.csv {ZONES} --out r.db")
    Path("server.properties").write_text("min.insync.replicas=1\n")
    run(0, "replay k.db", "identical")
    for name in ("server.properties", "times.csv"):
        Path(name).unlink()
    for name in ("r", "k"):
        run(0, f"replay {name}.db", "identical")
        run(0, f"export {name}.db --format scenario --out {name}.json")
    run(0, "run r.json")
    assert json.loads(run((0, 1), "run k.json --json"))["hash"] == first["hash"]
    assert b"hunter2" not in Path("k.db").read_bytes() + Path("k.json").read_bytes()


@test
def merge_refuses_other_properties(_):
    for part in (0, 1):
        sweep_part("kafka.json", part)
    run((0, 1), "merge all.db 0.db 1.db", "2 seeds")
    Path("server.properties").write_text("min.insync.replicas=1\n")
    sweep_part("kafka.json", 1)
    run(2, "merge other.db 0.db 1.db", "server.properties differs")


@test
def a_lab_identifies_the_files_of_every_cell(_):
    for size in (0, 55, 56, 63, 64, 119, 120):  # Around the ends of SHA-256's blocks.
        Path(f"{size}.csv").write_text(",a,b\na,1,20\nb,20,1\n".ljust(size, "\n"))
    files = sorted(p.name for p in Path().glob("*.csv"))
    cells = f"--set topology.regions=0.csv {ZONES} --vary topology.regions={','.join(files)}"
    run(0, f"lab raft.json --seeds 1..1 {cells} --out lab.db")
    assert sorted(sql("lab.db", "select file, digest from input")) == [(f, digests()[f]) for f in files]


@test
def merge_refuses_another_program(_):
    Path("my node.sh").write_text("cat >/dev/null\n")
    Path("log").write_text("output")
    nodes = [{"kind": "process", "name": "n", "config": {"command": "exec sh 'my node.sh' 2>>log"}}]
    Path("p.json").write_text(json.dumps({"title": "t", "why": "w", "duration": "10ms", "nodes": nodes}))
    sweep_part("p.json", 0, "--trust")
    run((0, 1), "run p.json --trust --out p.db")
    assert sql("0.db", "select file, used from input") == [("sh", None), ("my node.sh", None)]
    Path("my node.sh").write_text("cat >/dev/null # changed\n")
    sweep_part("p.json", 1, "--trust")
    run(2, "merge all.db 0.db 1.db", "my node.sh differs")
    run((0, 1), "replay p.db --trust", "my node.sh has changed")
    run(0, "export p.db --format scenario --out -", "my node.sh")


# ---- Large numbers -------------------------------------------------------------------------------


@test
def seeds_around_the_powers_of_two(_):
    for first in (0, 2**63 - 3, 2**64 - 6):
        line = f"sweep raft.json --set expect.election_safety=violated --seeds {first}..{first + 5}"
        for part in (0, 1, 2):
            run(1, f"{line} --shard {part}/3 --out {first}-{part}.db")
        run(1, f"{line} --shard 1/3 --out {first}-1.db")
        run(2, f"{line} --shard 1/3 --out {first}-0.db", "holds another part")
        for parts, missing in ("0", [(2, 5)]), ("1", [(0, 1), (4, 5)]), ("02", [(2, 3)]), ("012", []):
            names = " ".join(f"{first}-{part}.db" for part in parts)
            told = json.loads(run(1, f"merge {first}-all{parts}.db {names} --json"))
            assert told["missing"] == 6 - 2 * len(parts)
            assert told["missing_seeds"] == ", ".join(f"{first + a}..{first + b}" for a, b in missing)
        (cause,) = table(f"{first}-all012.db", "causes")
        assert (cause["first_seed"], cause["before_any_fault"]) == (str(first), "0")
        told = json.loads(run(1, f"{line} --json --junit all.xml"))
        assert (told["last_seed"], told["last_seed_text"]) == (first + 5, str(first + 5))
        assert told["failures"][1]["seed_text"] == str(first + 1)
        assert (told["interrupted"], told["stopped"]) == (False, False)
        report = Path("all.xml").read_text()
        assert "other seeds" not in report
        assert re.search('tests="6" failures="6"', report)
    run(0, "sweep raft.json --seeds 1..2 --junit all.xml")
    assert "other seeds" in Path("all.xml").read_text()


# ---- Bad input -----------------------------------------------------------------------------------


def kill_while_writing(file, *statements):
    """As an SQLite tool that ends without closing the file."""
    program = "import os, sqlite3, sys\ndb = sqlite3.connect(sys.argv[1], isolation_level=None)\n"
    program += "for statement in sys.argv[2:]: db.execute(statement)\nos._exit(0)"
    subprocess.run([sys.executable, "-c", program, file, *statements], check=True)


WAL = ("pragma journal_mode = wal", "create table notes as select 'kept' as text")
JOURNAL = (
    "pragma cache_size = 1",
    "pragma synchronous = off",
    "begin",
    "update event set time_ns = 0",
    "delete from name",
)


@each_release
def a_log_or_journal_is_applied_to_a_copy(_):
    run(0, "run raft.json --level trace --out new.db")
    events = {file: table(file, "events") for file in ("trace.db", "new.db")}
    for file in events:
        shutil.copy(file, f"wal-{file}")
        kill_while_writing(f"wal-{file}", *WAL)
        kill_while_writing(file, *JOURNAL)
    sql("sweep.db", "pragma journal_mode = wal")
    before = digests()
    assert {"new.db-journal", "wal-new.db-wal"} <= set(before)
    for file, rows in events.items():
        assert table(file, "events") == rows
        assert table(f"wal-{file}", "notes") == [{"text": "kept"}]
    run(0, "show new.db", "recovered with new.db-journal")
    run(2, "show new.db", "new.db-journal", "TMPDIR", env=os.environ | {"TMPDIR": "missing"})
    run(0, "show sweep.db", "10 seeds")
    assert digests() == before
    run(1, "merge all.db sweep.db sweep.db", "10 seeds")


@test
def a_log_of_another_file_does_no_harm(_):
    for level in ("outcome", "history"):
        run(0, "run raft.json --out run.db")
        kill_while_writing("run.db", *WAL)
        shutil.copy("run.db-wal", "left")
        run(0, f"run raft.json --seed 2 --set duration=20s --level {level} --out run.db")
        assert not list(Path().glob("run.db-*"))
        assert sql("run.db", "pragma integrity_check") == [("ok",)]
    shutil.copy("left", "run.db-wal")
    shutil.copy("left", "gone.db-wal")
    before = digests()
    run(0, "replay run.db", "identical", "run.db-wal is left over")
    run(2, "run raft.json --out gone.db", "gone.db-wal")
    assert digests() == before
    run(0, "run raft.json --set duration=20s --out long.db")
    kill_while_writing("long.db", *JOURNAL)
    shutil.move("long.db-journal", "history.db-journal")
    before = digests()
    run(2, "show history.db", "history.db-journal is left over")
    assert digests() == before


@each_release
def damaged_and_newer_recordings_are_refused(_):
    whole = Path("sweep.db").read_bytes()
    Path("cut.db").write_bytes(whole[: len(whole) // 2])
    ((page,),) = sql("sweep.db", "select rootpage from sqlite_schema where name = 'run'")
    Path("holed.db").write_bytes(whole[: 4096 * (page - 1)] + bytes(4096) + whole[4096 * page :])
    sql("history.db", "pragma user_version = 99")
    before = digests()
    for file, cause in ("cut.db", "damaged"), ("holed.db", "damaged"), ("history.db", "newer version"):
        run(2, f"show {file}", cause)
        run(2, f"merge all.db sweep.db {file}", cause)
        run(2, f"merge {file} sweep.db", cause)
    assert digests() == before


@test
def a_full_disk_stops_a_migration(_):
    def fill():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (100000, 100000))

    sql("trace.db", "create table large as select zeroblob(20000000)")  # More than SQLite caches.
    before = digests()
    run(2, "show trace.db", "temporary file", "TMPDIR", "unchanged", preexec_fn=fill)
    assert digests() == before
    run(0, "show trace.db")


@test
def names_that_sqlite_would_interpret(_):
    for name in ("file:x.db", ":memory:", "a?mode=ro#%41.db"):
        run(0, f"run raft.json --out '{name}'")
        run(0, f"replay '{name}'", "identical")
        over = '--set \'expect_over_seeds={"election_safety": {"holds": ">= 50%"}}\''
        run(0, f"sweep raft.json --seeds 1..2 --shard 0/1 {over} --out '{name}'")
        run(0, f"merge '{name}' '{name}' '{name}'", "2 seeds")
        assert table(f"'{name}'", "over_seeds")[0]["met"] == "1"


def results():
    for function, release in TESTS:
        with tempfile.TemporaryDirectory() as scratch:
            folder = Path(scratch) / "files"
            shutil.copytree(BUILD.folder / "tests" / f"released-{release}", folder)
            os.chdir(folder)
            yield tap.attempt(f"{function.__name__}, {release}", partial(function, release))
            folder.chmod(0o755)
            os.chdir("/")


tap.report(results())
