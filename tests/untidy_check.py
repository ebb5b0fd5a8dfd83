"""Files as people save them give the same result as clean ones, or an error that names the cause.

Prints TAP. The program is $FALLACY.
"""

import json
import os
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import tap

ROOT = Path(__file__).resolve().parent.parent
PROGRAM = os.path.abspath(os.environ["FALLACY"])
ENCODINGS = [
    lambda text: text.replace("\n", "\r").encode(),
    lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    lambda text: text.encode("utf-16-le"),
    lambda text: ("\ufeff" + text).encode("utf-16-be"),
]
SCENARIO = """{"title": "a // b, ]", "why": "w", "duration": "90s",
 "nodes": [{"kind": "raft", "name": "n", "count": 3, "config": {"pre_vote": true}}],
 "faults": [{"at": "1s", "crash": "n1"}]}
"""
TOPICS = """Topic: a\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: min.insync.replicas=2
\tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3
\tTopic: a\tPartition: 1\tLeader: 2\tReplicas: 2,3,1\tIsr: 2,3,1
"""
RACKS = "1 a\n2 b\n3 c\n"
TABLE = "from,a,b,c\na,0,70.5,20\nb,70.5,0,50\nc,20,50,0\n"


def fallacy(*words, files=None):
    for name, content in (files or {}).items():
        Path(name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return subprocess.run([PROGRAM, *words], capture_output=True, text=True, check=False)


def hash_of(*words, files=None):
    run = fallacy("run", "--json", *words, files=files)
    assert run.returncode == 0, (files, run.stderr)
    return json.loads(run.stdout)["hash"]


def refused(run, cause):
    assert run.returncode == 2 and cause in run.stderr, (cause, run.returncode, run.stderr)


def forms(clean, *others):
    return [*others, *(encode(clean) for encode in ENCODINGS)]


def test_scenarios():
    right = hash_of("s.json", files={"s.json": SCENARIO})
    for text in forms(
        SCENARIO,
        "// note\n" + SCENARIO.replace('"why"', '/* "x",\n */ # y\n"why"'),
        SCENARIO.replace("}]", ",},\n// z\n]"),
        SCENARIO.replace(": ", ":\u00a0").replace("90s", "1m\u00a030s"),
        SCENARIO.replace('"raft"', "\u201craft\u201d"),
        SCENARIO.replace("crash", "Crash").replace("raft", "RAFT").replace("true", "True"),
        SCENARIO.replace("nodes", "Nodes").replace("pre_vote", "Pre_Vote").replace("90s", "90S"),
    ):
        assert hash_of("s.json", "--out", "s.db", files={"s.json": text}) == right, text
        assert fallacy("replay", "s.db").returncode == 0, text
    wrong = "/* two\r lines */\r" + SCENARIO.replace('"n1"', '"N1"').replace("\n", "\r")
    run = fallacy("run", "s.json", files={"s.json": wrong})
    refused(run, "s.json:5:35")
    refused(run, 'did you mean "n1"')


def test_histories():
    rows = ["0 :invoke :write 1", "0 :ok :write 1", "0 :invoke :write 2", "0 :ok :write 2"]
    text = "; a comment\n" + "\n".join([*rows, "1 :invoke :read nil", "1 :ok :read 1"]) + "\n"
    for form in forms(text, text, text.replace(" ", "\u00a0")):
        run = fallacy("check", "h.txt", "--json", files={"h.txt": form})
        found = json.loads(run.stdout)["files"][0]
        assert (found.get("verdict"), found.get("operations")) == ("violated", 3), form


def test_a_history_with_a_misspelled_key():
    rows = [("invoke", "write", 1), ("ok", "write", 1), ("invoke", "read", "nil"), ("ok", "read", 9)]
    text = "".join(f"{{:process 0, :type :{t}, :f :{f}, :Note 1, :value {v}}}\n" for t, f, v in rows)
    assert fallacy("check", "h.edn", files={"h.edn": text}).returncode == 1
    for key in (":Value", ":VALUE", '"value"', "value"):
        run = fallacy("check", "h.edn", files={"h.edn": text.replace(":value 9", key + " 9")})
        assert run.returncode == 2 and "expected the key :value" in run.stdout + run.stderr, run


def cluster(racks=RACKS, topics=TOPICS, *words):
    arguments = ["--topics", "t", "--racks", "r", "--out", "c.json", *words]
    run = fallacy("kafka", "import", *arguments, files={"t": topics, "r": racks})
    return Path("c.json").read_text() if run.returncode == 0 else run


def test_racks_and_topics():
    right = cluster()
    assert cluster("host,Zone,Broker ID,checked\nk1,a,1,yes\nk2,b,2,\nk3,c,3,no\n") == right
    for racks in forms(RACKS, 'Broker;Rack\n"1";"a"\n2;b;\n3;c', "id,rack\n1,a\n2,\u00a0b\n,\nbroker3,'c'\n"):
        assert cluster(racks) == right, racks
    quoted = TOPICS.replace("Isr: 1,2,3", '"Isr: 1,2,3"').replace("\t", ";")
    for topics in forms(TOPICS, quoted, TOPICS.replace(" ", "\u00a0"), TOPICS.replace("Leader", "LEADER")):
        assert cluster(RACKS, topics) == right, topics
    refused(cluster("1 a\n2 A\n3 c\n"), "differ only in letter case")
    refused(cluster("id,host\n1,h1\n2,h2\n3,h3\n"), "r:1: the header has no rack column")
    assert cluster("id,AZ\n1,a\n2,b\n3,c\n") == right


def test_runbooks():
    cluster()

    def outcome(steps):
        run = fallacy("kafka", "plan", "c.json", "steps", "--rate", "2", files={"steps": steps})
        assert run.returncode == 0, (steps, run.stderr)
        return [line.split()[-4:] for line in run.stdout.splitlines() if "a-0" in line]

    right = outcome("# first\nstop 1 2\n")
    assert right and right != outcome("stop 1\n")
    others = ["Stop 1-2", "1. STOP broker1, Broker2", "action;brokers\nstop;1;2", 'stop Zones "A" B']
    for steps in forms("# first\nstop 1 2\n", *others):
        assert outcome(steps) == right, steps
    refused(fallacy("kafka", "plan", "c.json", "steps", files={"steps": "stop 2-9"}), 'no broker "2-9"')


def test_properties():
    def imported(content):
        Path("p").write_bytes(content)
        return cluster(RACKS, TOPICS, "--properties", "p")

    right = imported(b"replica.lag.time.max.ms=12345\n")
    assert "12345" in right
    for content in [
        b"# z\xfcrich\\\nreplica.lag.time.max.ms : 12\\\r\n   345  ",
        b"replica.lag.time.max.ms=\nreplica\\.lag.time.max.\\u006ds 1234\\u0035\n",
        *forms("! note\nreplica.lag.time.max.ms=12345\n"),
    ]:
        assert imported(content) == right, content
    refused(imported(b"\nlog.dirs=c:\\users\n"), "p:2: \\u needs four")


def test_latency_tables():
    def scenario(regions):
        tree = json.loads(SCENARIO) | {"topology": {"regions": regions, "zones": ["a", "b", "c"]}}
        tree["nodes"][0]["zones"] = ["a", "b", "c"]
        return json.dumps(tree | {"duration": "3s"})

    inline = {"a": {"b": "70.5ms", "c": "20ms"}, "b": {"c": "50ms"}}
    right = hash_of("s.json", files={"s.json": scenario(inline)})
    assert right != hash_of("s.json", "--set=topology.regions.a.c=90ms", "--set=topology.regions.b.c=9ms")
    files = {"s.json": scenario("t.csv")}
    for table in forms(
        TABLE,
        TABLE,
        "Measured in May;;;\n\n" + TABLE.replace(",", ";").replace(".", ",") + ";;;\n",
        ',"A","B","C"\n"C",,,\n"A",-,"70,5",20 ms\nb,,,0.05s\n',
        "from\tto\tRTT (us)\na\tb\t70500\nc\ta\t20000\nb\tc\t50000\n",
        "a,b,70.50000000001\na,c,20\nb,c,50\n",
    ):
        assert hash_of("s.json", files=files | {"t.csv": table}) == right, table
    for times, headings in [
        ("70500 20000 50000", ["RTT (usecs)", "RTT (microseconds)", "RTT (micros)", "RTT usec", "RTT/us"]),
        ("70500 20000 50000", ["rttUs", "RTTus", "RTT_US", "rtt_us_p50", "RTT [\u03bcs]", "us"]),
        ("0.0705 0.020 0.050", ["RTT (sec)", "RTT (secs)", "seconds"]),
        ("70500000 20000000 50000000", ["RTT (nanos)", "latencyNs"]),
        ("70.500 20.000 50.000", ["RTT", "RTTs", "RTT (avg) msec", "US latencies", "status"]),
        ("70.5ms 20ms 50ms", ["RTT (avg)"]),
    ]:
        for heading in headings:
            table = "from;to;{}\na;b;{}\na;c;{}\nb;c;{}\n".format(heading, *times.split())
            assert hash_of("s.json", files={"t.csv": table}) == right, table
    for times, titles in [
        ("70500 20000 50000", ["Round trips in microseconds", "Latency (us);;", "Unit:;us", "p50 usec"]),
        ("0.0705 0.020 0.050", ["May 2024\nTimes in s", "RTT [seconds]"]),
        ("70.5 20 50", ["From us-east-1 (2024)", "Sites in US", "Pings every 5 s", "The last hour"]),
    ]:
        for title in titles:
            for table in ("{}\nfrom;to;RTT\na;b;{}\na;c;{}\nb;c;{}\n", "{}\n;a;b;c\na;;{};{}\nb;;;{}\n"):
                text = table.format(title, *times.split())
                assert hash_of("s.json", files={"t.csv": text}) == right, text
    for table, cause in [
        ("Times in minutes\n" + TABLE, 't.csv:1: the title "Times in minutes" has no clear unit'),
        ("Latency us\n" + TABLE, "has no clear unit"),
        ("Times in us\nfrom,to,RTT (ms)\na,b,7\n", "has no clear unit"),
        ("from,to,RTT (jiffies)\na,b,7\n", 'the heading "RTT (jiffies)" has no clear unit'),
        ("from,to,RTT centiseconds\na,b,7\n", "has no clear unit"),
        ("from,to,rtt_ms (us)\na,b,7\n", "has no clear unit"),
        (TABLE.replace("from", "Regions (US)"), "has no clear unit"),
        ("from;to;RTT (us)\na;b;18.000\n", 't.csv:2: the point in "18.000" is ambiguous'),
        ("from\tto\tRTT (us)\na\tb\t18,000\n", 't.csv:2: the comma in "18,000" is ambiguous'),
        (TABLE.replace("70.5", '"1,234"'), 't.csv:2: the comma in "1,234" is ambiguous'),
        (TABLE.replace("70.5", "70,5"), "t.csv:2: this row has 5 cells"),
        (TABLE.replace("50", ""), "no round-trip time between b and c"),
        (TABLE + "a,0,3,20\n", "t.csv:5: there is already another time"),
        (TABLE.replace("\nc", "\nd"), 'the region "d" of this row'),
        ("nothing\n", "expected a table"),
    ]:
        refused(fallacy("run", "s.json", files={"t.csv": table}), cause)


def test_a_shrunk_scenario_keeps_its_latencies():
    tree = json.loads(SCENARIO) | {"topology": {"regions": "t.csv", "zones": ["a", "b", "c"]}}
    tree["nodes"][0]["zones"] = ["a", "b", "c"]
    tree |= {"duration": "2s", "clients": [{"zone": "a"}], "expect": {"latency_max": "<= 15ms"}}
    files = {"s.json": json.dumps(tree), "t.csv": TABLE}
    run = fallacy("shrink", "s.json", "--budget", "1", "--out", "m.json", files=files)
    assert run.returncode == 0, run.stderr
    os.remove("t.csv")
    assert json.loads(Path("m.json").read_text())["topology"]["regions"]["b"]["a"] == "70.5ms"
    checks = json.loads(fallacy("run", "m.json", "--json").stdout)["checks"]
    assert [check["name"] for check in checks if check["verdict"] == "violated"] == ["latency_max"]


def test_text_stays_text_in_csv():
    systems = '--set=systems=[{"name": "=1+1", "set": {}}, {"name": "-x", "set": {}}]'
    run = fallacy("lab", "s.json", "--seeds", "1..1", "--csv", systems, files={"s.json": SCENARIO})
    assert "\n\"'=1+1\"," in run.stdout and "\n\"'-x\"," in run.stdout, run.stdout
    fallacy("run", "@s.json", "--out", "s.db", files={"@s.json": SCENARIO})
    run = fallacy("export", "s.db", "--format", "csv", "--view", "recording", "--out", "-")
    assert ",'@s.json," in run.stdout, run.stdout


def test_a_line_to_paste_is_whole():
    faults = json.dumps([{"at": f"{i}ms", "pause": "n1", "for": "1ms"} for i in range(100, 900, 10)])
    sets = [f"--set=faults={faults}", "--set=expect.crashes=5", "--set=why=it's"]
    run = fallacy("sweep", "s.json", "--seeds", "1..1", "--json", *sets, files={"s.json": SCENARIO})
    line = json.loads(run.stdout)["failures"][0]["replay"]
    assert subprocess.run(line, shell=True, capture_output=True, check=False).returncode == 1, line


def test_the_catalogue_is_found_by_name():
    path = "scenarios/raft/leader_isolated_then_healed.json"
    right = hash_of(str(ROOT / path))
    for name in (path, "raft/leader_isolated_then_healed", "leader_isolated_then_healed.json"):
        assert hash_of(name) == right, name
    assert hash_of(Path(path).name, files={Path(path).name: SCENARIO}) != right  # A local file wins.
    refused(fallacy("run", "isolated_then_healed"), "no file or scenario")
    refused(fallacy("run", "matrix"), "add the folder")
    assert path in fallacy("list", "scenarios").stdout
    assert json.loads(fallacy("list", "bugs", "R07_ack_before_fsync", "--json").stdout)["bugs"][0]["scenario"]


def test_completion():
    def complete(*words):
        script = fallacy("completion", "bash").stdout
        script += 'COMP_WORDS=(fallacy "$@") COMP_CWORD=$#; _fallacy_complete; echo "${COMPREPLY[*]}"'
        return subprocess.check_output(["bash", "-c", script, "bash", *words], text=True).split()

    assert complete("sw") == ["sweep"]
    assert complete("sweep", "--s") == ["--seeds", "--shard", "--set"]
    assert complete("run", "raft/leader_isolated_t") == ["raft/leader_isolated_then_healed"]
    assert complete("list", "me") == ["measures"]
    assert complete("run", "leader_isolated_t") == ["raft/leader_isolated_then_healed"]
    assert {"swarm_everything", "swarm_paxos"} <= set(complete("run", "swarm_"))
    assert complete("export", "n.db", "--format", "p") == ["perfetto", "pcap"]


def test_errors_name_the_mistake():
    fallacy("compile", "s.json", "--out", "s.plan", files={"s.json": SCENARIO})
    refused(fallacy("run", "s.plan"), "it is a compiled plan")
    fallacy("sweep", "s.json", "--seeds", "1..1", "--out", "s.db")
    export = ["export", "s.db", "--format", "csv", "--out", "-"]
    refused(fallacy(*export), "--view")
    for view in ("runs", "verdicts", "metrics", "failures"):
        assert fallacy(*export, "--view", view).returncode == 0, view
    for keys in ('"seed": 7, "Seed": 8', '"Seed": 8, "seed": 7', '"SEED": 7, "Seed": 8'):
        twice = SCENARIO.replace('"why"', keys + ', "why"')
        refused(fallacy("run", "s.json", files={"s.json": twice}), 'duplicate key: "Seed"')


def test_a_recording_without_its_input_files():
    config = {"controller.quorum.bootstrap.servers": "c", "server.properties": "p"}
    broker = {"kind": "kafka_broker", "name": "b", "config": config}
    nodes = [{"kind": "kafka_controller", "name": "c"}, broker]
    scenario = json.dumps({"title": "t", "why": "w", "duration": "3s", "nodes": nodes})
    hash_of("s.json", "--out", "s.db", files={"s.json": scenario, "p": "broker.heartbeat.interval.ms=500\n"})
    export = ["export", "s.db", "--format", "scenario", "--out", "-"]
    assert fallacy(*export).stderr == ""
    with closing(sqlite3.connect("s.db")) as db:
        db.executescript("delete from input; update recording set program_version = '0.5.0'")
    assert "did not record p, so the present file is used" in fallacy(*export).stderr
    assert "has changed" not in fallacy("replay", "s.db").stdout
    run = fallacy("replay", "s.db", files={"p": "broker.heartbeat.interval.ms=200\n"})
    assert run.returncode == 1 and "an input file such as p has changed" in run.stdout, run


tap.run(globals())
