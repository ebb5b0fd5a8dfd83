"""Tests the definitions in docs/measures.md: known values, and properties across kinds. Prints TAP.

python3 tests/measures_check.py build/fallacy [SEEDS]
"""

import json
import random
import re
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

import tap

ROOT = Path(__file__).resolve().parent.parent
PROGRAM = sys.argv[1]
SEEDS = range(1, 1 + int(sys.argv[2] if len(sys.argv) > 2 else 3))
WORK = tempfile.TemporaryDirectory()
FOLDER = Path(WORK.name)
DESCRIPTION = (ROOT / "tests/measures.md").read_text()
QUERIES = re.findall(r"```sql\n(.*?)```", DESCRIPTION, re.DOTALL)
OUTAGES, PRODUCER_OUTAGES, AVAILABILITY, PRODUCER_AVAILABILITY, *OTHERS = QUERIES
STALE_READS, ACKED_LOST, MISSING_VALUES = OTHERS
KINDS = ["raft", "multi_paxos", "epaxos", "primary_backup", "dynamo", "zookeeper", "chain", "causal"]
S = 10**9
WRITES = {"write": 1}


def run(scenario, *more):
    file = FOLDER / "scenario.json"
    file.write_text(json.dumps({"title": "A test", "why": "Its result is known.", **scenario}))
    done = subprocess.run([PROGRAM, "run", file, *more], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done.stderr
    return done


def measures(scenario, *more):
    return json.loads(run(scenario, "--json", *more).stdout)["metrics"]


def headline(scenario):
    return run(scenario).stdout.split("\n\n")[1].split("\n")[0]


def recorded(scenario):
    path = FOLDER / "run.db"
    path.unlink(missing_ok=True)
    values = measures(scenario, "--out", path, "--level", "history")
    return values, sqlite3.connect(path)


def outages(db):
    return db.execute(
        "select node_group, what, from_ns, until_ns from outage "
        "where coalesce(zone, workload) is null order by 1, 2, 3"
    ).fetchall()


def store(kind, seconds, clients, faults=(), count=3, config=None, **more):
    nodes = [{"kind": kind, "name": "n", "count": count, "config": config or {}}]
    return {"duration": f"{seconds}s", "nodes": nodes, "clients": clients, "faults": list(faults), **more}


def kafka(seconds, faults, topic="1:2:3", more=(), **producer):
    nodes = [
        {"kind": "kafka_controller", "name": "controller", "count": 1,
         "config": {"topics": f"--topic t --replica-assignment {topic}"}},
        {"kind": "kafka_broker", "name": "broker", "count": 3,
         "config": {"controller.quorum.bootstrap.servers": "controller"}},
        {"kind": "kafka_producer", "name": "p", "count": 1,
         "config": {"bootstrap.servers": "broker", "topic": "t", "throughput": 50, **producer}},
        *more,
    ]  # fmt: skip
    return {"duration": f"{seconds}s", "nodes": nodes, "faults": faults}


def shop(seconds, faults, warehouse=None, **more):
    nodes = [
        {"kind": "shop", "name": "shop", "config": {"warehouses": "wh", "payments": "bank"}},
        {"kind": "warehouse", "name": "wh", "config": warehouse or {}},
        {"kind": "payments", "name": "bank"},
    ]
    clients = [{"target": "shop", "think": "100ms"}]
    return {"duration": f"{seconds}s", "nodes": nodes, "clients": clients, "faults": faults, **more}


def links(latency):
    return {"links": [{"latency": latency}]}


def random_runs():
    """For each kind and seed, a scenario without faults, and the generator that made it."""
    for kind in KINDS:
        for seed in SEEDS:
            rng = random.Random(f"{kind} {seed}")
            clients = [
                {
                    "name": name,
                    "count": rng.choice([1, 2, 5]),
                    "start": f"{rng.choice([0, 0, 3])}s",
                    "stop": f"{rng.choice([7, 20])}s",
                    "timeout": rng.choice(["1s", "5s"]),
                    "attempts": rng.choice([2, 10]),
                    "prefer": rng.choice(["last", "random"]),
                    "operations": rng.choice([WRITES, {"read": 1}, {"read": 3, "write": 1}]),
                    **rng.choice([{"think": "20ms"}, {"think": "100ms..400ms"}, {"rate": "5/s"}]),
                }
                for name in ["a", "b"][: rng.randint(1, 2)]
            ]
            latency = rng.choice(["1ms..2ms", "5ms..20ms"])
            far = {"between": ["clients", "n1"], "latency": rng.choice([latency, "90ms..100ms"])}
            yield store(kind, 12, clients, seed=seed, topology={"links": [{"latency": latency}, far]}), rng


def random_fault(rng, at_ms):
    action = rng.choice([{"crash": "n"}, {"pause": "n"}, {"crash": "n1"}, {"isolate": "n2"}])
    return {"at": f"{at_ms}ms", "for": f"{rng.randint(200, 3000)}ms", **action}


# ---- Properties ----


def test_a_run_without_faults_has_no_outage():
    for scenario, _ in random_runs():
        _, db = recorded(scenario)
        assert db.execute("select * from outage").fetchall() == [], scenario


def test_later_faults_change_no_earlier_outage():
    seen = 0
    for scenario, rng in random_runs():
        first = [random_fault(rng, rng.randint(2000, 4000))]
        slow = {"at": "9s", "link": {"between": ["clients", "n"], "latency": "200ms"}}
        one, two = (
            outages(recorded({**scenario, "faults": faults})[1])
            for faults in (first, [*first, slow, random_fault(rng, 10000)])
        )
        # An outage that is under way at 9 s may absorb an earlier one of reads and writes together.
        limit = min([9 * S] + [o[2] for o in one + two if o[3] >= 9 * S])
        early = [[o for o in each if o[3] <= limit] for each in (one, two)]
        assert early[0] == early[1], (scenario, first)
        seen += len(early[0])
    assert seen > 0


def test_the_query_of_the_manual_finds_the_same_outages():
    seen = 0
    for scenario, rng in random_runs():
        scenario["faults"] = [
            random_fault(rng, at) for at in (rng.randint(0, 4000), rng.randint(8000, 11000))
        ]
        values, db = recorded(scenario)
        rows = db.execute(OUTAGES).fetchall()
        assert rows == outages(db), (scenario, rows, outages(db))
        for what in ("write", "read"):
            lengths = [until - since for _, kind, since, until in rows if kind == what + "s"]
            assert (values[f"{what}_outages"] or 0) == len(lengths)
            assert (values[f"{what}_outage_total_ns"] or 0) == sum(lengths)
            assert (values[f"{what}_outage_max_ns"] or 0) == max(lengths, default=0)
        seen += len(rows)
    assert seen > 0


def test_the_query_of_the_manual_finds_the_same_availability():
    lowered = 0
    for scenario, rng in random_runs():
        scenario["faults"] = [
            random_fault(rng, at) for at in (rng.randint(0, 4000), rng.randint(8000, 11000))
        ]
        values, db = recorded(scenario)
        shares = {what: ppm for _, what, ppm in db.execute(AVAILABILITY)}
        for what in ("write", "read"):
            ppm = values[f"{what}_availability_ppm"]
            if ppm is not None:
                assert abs(shares[what + "s"] - ppm) <= 2, (scenario, what, shares, ppm)  # Rounding.
                lowered += ppm < 10**6
    assert lowered > 0


def test_the_query_of_the_manual_finds_the_same_availability_with_a_backlog():
    for kind in KINDS:
        for seed in SEEDS:
            rng = random.Random(f"{kind} {seed}")
            mix = rng.choice([WRITES, {"read": 1}, {"read": 3, "write": 1}])
            clients = [{"count": 2, "rate": "80/s", "timeout": "1s", "operations": mix}]
            faults = [random_fault(rng, rng.randint(2000, 8000))][: rng.randint(0, 1)]
            scenario = store(kind, 12, clients, faults, seed=seed, topology=links("30ms..50ms"), checks=[])
            values, db = recorded(scenario)
            (waiting,) = db.execute("select count(*) from backlog").fetchone()
            assert waiting == values["operations_waiting"] > 0
            for _, what, ppm in db.execute(AVAILABILITY):
                assert abs(values[f"{what[:-1]}_availability_ppm"] - ppm) <= 2, (scenario, what, ppm)


def random_kafka_runs():
    for seed in range(4 * len(SEEDS)):
        rng = random.Random(seed)
        targets = ["broker", "broker1", "broker1", "p"]
        faults = [
            {
                "at": f"{rng.randint(since, since + 12000)}ms",
                "for": f"{rng.randint(300, 15000)}ms",
                rng.choice(["crash", "pause", "isolate", "wipe"]): rng.choice(targets),
            }
            for since in (0, 16000)
        ]
        producer = {"acks": rng.choice(["1", "all", "0"]), "throughput": rng.choice([2, 50, 400])}
        if rng.random() < 0.5:
            producer |= {"request.timeout.ms": 1000, "delivery.timeout.ms": 2000}
        scenario = {**kafka(35, faults, **producer), "seed": seed}
        scenario["nodes"][2]["count"] = rng.choice([1, 2])
        yield scenario


def test_the_queries_of_the_manual_find_the_same_outages_and_losses_of_producers():
    seen = lost = 0
    for scenario in random_kafka_runs():
        m, db = recorded(scenario)
        rows = db.execute(PRODUCER_OUTAGES).fetchall()
        assert rows == outages(db), (scenario, rows, outages(db))
        (acked,) = db.execute("select total(count) from produced where what = 'acked'").fetchone()
        assert acked == m["acked"], scenario
        assert m["acked_lost"] in (None, *db.execute(ACKED_LOST).fetchone()), scenario
        ((_, _, ppm),) = db.execute(PRODUCER_AVAILABILITY)
        assert m["write_availability_ppm"] in (None, ppm - 1, ppm, ppm + 1), (scenario, ppm)
        seen += len(rows)
        lost += m["acked_lost"] or 0
    assert seen > 0 and lost > 0


def test_the_query_of_the_manual_finds_the_same_loss():
    lossy = set()
    for scenario, rng in random_runs():
        scenario["clients"][0]["operations"] = WRITES
        for nodes in ("n", ["n1", "n2"], "n1"):
            wipe = {"at": f"{rng.randint(4000, 6000)}ms", "wipe": nodes, **rng.choice([{"for": "1s"}, {}])}
            m, db = recorded({**scenario, "faults": [wipe], "checks": []})
            (lost,) = db.execute(ACKED_LOST).fetchone()
            assert lost == (m["acked_lost"] or 0), (scenario, wipe, lost, m["acked_lost"])
            lossy |= {scenario["nodes"][0]["kind"]} if lost else set()
    assert lossy == set(KINDS)


def test_the_data_at_the_end_shows_the_same_lost_writes():
    listed = "select operation from operation join lost_write using (client) where acked_ns = return_ns"
    erase = [{"at": "4s", "wipe": "n", "for": "1s"}]
    cases = [(kind, erase) for kind in KINDS if kind not in ("dynamo", "chain")]
    cases.append(("zookeeper", [{"at": "4s", "crash": "n3"}, {**erase[0], "wipe": ["n1", "n2"]}]))
    for kind, faults in cases:
        for seed in SEEDS:
            clients = [{"operations": WRITES, "keys": 10**6, "think": "100ms", "stop": "10s"}]
            for these in (faults, []):
                m, db = recorded(store(kind, 14, clients, these, seed=seed, checks=[]))
                missing = [row[0] for row in db.execute(MISSING_VALUES)]
                assert missing == sorted(row[0] for row in db.execute(listed)), (kind, seed, these)
                assert len(missing) == m["acked_lost"] and bool(missing) == bool(these), (kind, seed, these)


def test_the_query_of_the_manual_finds_the_same_stale_reads():
    clients = [{"count": 4, "prefer": "random", "keys": 2, "think": "10ms..50ms"}]
    topology = {"links": [{"between": ["n", "n"], "latency": "20ms..60ms"}]}
    stores = {"primary_backup": {"read_from": "any"}, "dynamo": {"r": 1, "w": 1}, "causal": {}}
    for kind, config in stores.items():
        for seed in SEEDS:
            faults = [random_fault(random.Random(seed), 3000)]
            m, db = recorded(store(kind, 6, clients, faults, config=config, topology=topology, seed=seed))
            (stale,) = db.execute(STALE_READS).fetchone()
            assert stale == m["stale_reads"] > 0, (kind, seed, stale, m["stale_reads"])


def test_erasing_all_disks_loses_all_acknowledged_writes():
    clients = [{"operations": WRITES, "keys": 1000, "think": "100ms", "stop": "4s"}]
    for kind in KINDS:
        for seed in SEEDS:
            for back in ({"for": "1s"}, {}):
                m, db = recorded(store(kind, 9, clients, [{"at": "6s", "wipe": "n", **back}], seed=seed))
                (acked,) = db.execute(
                    "select count(*) from operations where outcome = 'ok' and return_ns < 6e9"
                ).fetchone()
                assert m["acked_lost"] == acked > 0, (kind, seed, back, m["acked_lost"], acked)
    for back in ({"for": "1s"}, {}):
        m = measures(kafka(30, [{"at": "10s", "wipe": "broker", **back}], **{"num.records": 200}))
        assert m["acked_lost"] == m["acked"] == 200, (back, m["acked_lost"])


def test_a_crash_of_all_nodes_is_an_outage_and_loses_nothing_durable():
    clients = [{"count": 2, "start": "2s", "timeout": "5s", "operations": {"read": 9, "write": 1}}]
    for kind in KINDS:
        m = measures(store(kind, 30, clients, [{"at": "5s", "crash": "n", "for": "10s"}]))
        for what in ("write", "read"):
            assert 9.9 * S < m[f"{what}_outage_max_ns"] < 17 * S, (kind, what, m[f"{what}_outage_max_ns"])
            assert 390000 < m[f"{what}_availability_ppm"] < 650000, (kind, what)
        assert kind not in ("raft", "multi_paxos", "epaxos") or m["acked_lost"] == 0, kind


# ---- Known values ----


def test_slow_links_are_no_outage():
    for timeout in ("1s", "5s"):
        scenario = store("primary_backup", 30, [{"timeout": timeout}], count=1, topology=links("600ms"))
        m = measures(scenario)
        assert (m["write_outages"], m["write_availability_ppm"]) == (0, 10**6)
        assert "slow" in headline(scenario)


def test_each_short_pause_is_an_outage():
    clients = [{"timeout": "5s", "think": "300ms", "operations": WRITES}]
    faults = [{"at": "2s", "every": "3s", "pause": "n", "for": "800ms"}]
    assert measures(store("primary_backup", 16, clients, faults, count=1))["write_outages"] == 5


def test_idle_time_is_neither_outage_nor_uptime():
    clients = [
        {
            "timeout": "100ms",
            "attempts": 2,
            "operations": WRITES,
            "limit": 20,
            "think": "100ms",
            "start": "1s",
        }
    ]
    m = measures(store("raft", 100, clients, [{"at": "2.9s", "crash": "n", "for": "1s"}], checks="all"))
    assert 0 < m["write_outage_max_ns"] <= 1.5 * S and m["longest_gap_ns"] <= 1.5 * S
    assert m["write_availability_ppm"] < 900000
    late = [{"start": "50s", "operations": WRITES, "timeout": "100ms"}]
    m = measures(store("primary_backup", 60, late, [{"at": "1s", "crash": "n", "for": "58s"}], count=1))
    assert m["write_availability_ppm"] <= 100000


def test_failures_of_some_clients_lower_availability():
    clients = [
        {
            "count": 60,
            "rate": "100/s",
            "timeout": "200ms",
            "attempts": 1,
            "prefer": "random",
            "operations": WRITES,
        }
    ]
    scenario = store("causal", 10, clients, [{"at": "100ms", "crash": "n1"}], count=2)
    m = measures(scenario)
    assert 400000 < m["write_success_ppm"] < 600000 and 400000 < m["write_availability_ppm"] < 600000


def test_overtaken_operations_are_no_outage():
    m = measures(json.loads((ROOT / "scenarios/incidents/riak_2013_crdt.json").read_text()))
    assert m["write_outages"] == 0 and m["write_availability_ppm"] == m["write_success_ppm"] > 990000


def test_operations_that_still_wait_are_not_successes():
    m = measures(kafka(40, [{"at": "20s", "crash": "broker"}]))
    assert 450000 < m["write_success_ppm"] < 560000
    assert 19 * S < m["write_outage_max_ns"] == m["ack_gap_ns"] == m["longest_gap_ns"]
    clients = [{"count": 1, "rate": "50/s", "operations": WRITES}]
    overloaded = store("primary_backup", 60, clients, count=1, topology=links("50ms"))
    assert measures(overloaded)["write_success_ppm"] < 250000
    assert "never started" in headline(overloaded)


def test_a_server_that_cannot_do_an_operation_gives_no_service():
    scenario = shop(60, [{"at": "2s", "crash": "bank"}])
    m, db = recorded(scenario)
    assert m["write_availability_ppm"] < 40000 and m["write_success_ppm"] < 250000
    assert db.execute(OUTAGES).fetchall() == outages(db)
    assert abs(db.execute(AVAILABILITY).fetchone()[2] - m["write_availability_ppm"]) <= 2
    assert re.match(r"No write of shop was acknowledged for 5[78]\.\d+ s, from 2\.", headline(scenario))


def test_a_rejection_that_is_the_right_answer_is_service():
    sold_out = measures(shop(10, [], {"units": 2}))
    assert sold_out["units_sold"] < sold_out["operations"] / 2
    mismatches = measures(store("raft", 5, [{"count": 5, "keys": 1, "operations": {"cas": 1}}]))
    assert mismatches["cas_mismatches"] > 10
    for m in sold_out, mismatches:
        assert m["write_availability_ppm"] == m["write_success_ppm"] == 10**6


def test_a_dead_partition_costs_its_share_whenever_the_run_ends():
    for tenths in range(400, 408):
        scenario = kafka(tenths / 10, [{"at": "5s", "crash": "broker1"}], "1,2,3", throughput=20, keys=1000)
        m, db = recorded(scenario)
        assert 650000 < m["write_availability_ppm"] == m["write_success_ppm"] < 750000, tenths
        assert abs(db.execute(PRODUCER_AVAILABILITY).fetchone()[2] - m["write_availability_ppm"]) <= 1
        assert "failed or are overdue" in run(scenario).stdout, tenths


def test_erasing_a_shop_loses_its_orders():
    for nodes in "all", "shop":
        scenario = shop(10, [{"at": "5s", "wipe": nodes, "for": "1s"}])
        m, db = recorded(scenario)
        assert m["acked_lost"] == db.execute(ACKED_LOST).fetchone()[0] > 40, nodes
        assert run({**scenario, "checks": [], "expect": {"no_lost_order": "violated"}}).returncode == 0
    assert run(shop(10, [{"at": "5s", "crash": "all", "for": "1s"}])).returncode == 0


def test_a_limit_on_an_unmeasured_loss_gives_the_reason():
    for scenario, reason in (
        (shop(2, []), "no check looked up the acknowledged writes"),
        (store("raft", 3, [{}], [{"at": "2s", "crash": "n"}]), "on a node that is down"),
        (kafka(5, [], acks="0"), "no write was acknowledged"),
    ):
        assert reason in run({**scenario, "expect": {"acked_lost": 0}}).stdout, reason


def test_the_first_sentence_names_a_backlog():
    young = store("raft", 0.9, [{"operations": WRITES, "rate": "2000/s"}])
    slow_disk = [{"at": "1s", "disk": {"of": "n", "sync": "50ms"}}]
    old = store("raft", 10, [{"operations": WRITES, "rate": "100/s"}], slow_disk)
    for scenario in young, old:
        m = measures(scenario)
        waiting, due, overdue = map(int, re.findall(r"\d+", headline(scenario)))
        assert (waiting, due) == (m["operations_waiting"], m["operations"] + waiting)
        assert overdue < waiting and (overdue > 0) == (scenario is old)
    assert headline(store("raft", 5, [{"rate": "20/s"}])).startswith("There was no outage")


def test_a_producer_without_metadata_has_an_outage():
    m = measures(kafka(40, [{"at": "0s", "crash": "broker", "for": "25s"}]))
    assert 27 * S < m["write_outage_max_ns"] < 30 * S and m["write_availability_ppm"] < 375000
    assert measures(kafka(20, [{"at": "0s", "crash": "broker"}]))["write_availability_ppm"] == 0
    assert measures(kafka(20, []))["write_outages"] == 0


def test_read_gap_counts_records_that_could_not_be_sent():
    consumer = {"kind": "kafka_consumer", "name": "c", "count": 1,
                "config": {"bootstrap.servers": "broker", "topic": "t", "group.id": "g"}}  # fmt: skip
    for back in ({"for": "20s"}, {}):
        m = measures(kafka(45, [{"at": "15.5s", "crash": "broker", **back}], more=[consumer], throughput=1))
        assert m["read_gap_ns"] > 19 * S, back


def test_what_was_not_observed_is_unmeasured():
    m = measures(store("raft", 3, [{"operations": WRITES}]))
    assert [m[name] for name in ("stale_reads", "k_staleness_max", "read_availability_ppm")] == [None] * 3
    assert measures(store("raft", 3, [{"operations": {"read": 1}}]))["longest_gap_ns"] is None
    assert measures(store("raft", 3, [{}], [{"at": "2s", "crash": "n"}]))["acked_lost"] is None
    m = measures(kafka(10, [], acks="0"))
    assert [m[name] for name in ("write_availability_ppm", "write_success_ppm", "ack_gap_ns")] == [None] * 3


def test_no_loss_is_measured_without_an_acknowledged_write():
    assert measures(store("raft", 3, [], [{"at": "2s", "wipe": "n"}]))["acked_lost"] is None
    assert measures(kafka(10, [], acks="0"))["acked_lost"] is None
    assert measures(kafka(10, []))["acked_lost"] == 0


def test_the_write_of_the_final_checks_measures_no_availability():
    for kind in ("dynamo", "primary_backup"):
        m = measures(store(kind, 8, [{"operations": {"read": 1}}], [{"at": "3s", "crash": "n"}]))
        assert not m["acked"] and m["read_availability_ppm"] < 700000, kind
        assert [m["write_availability_ppm"], m["write_outage_max_ns"]] == [None] * 2, kind
    late = store("dynamo", 8, [{"start": "7.999s", "think": "10ms"}])
    assert measures(late)["operations"] == 0


def test_the_first_sentence_tells_of_clients_that_got_nothing():
    assert "began no operation" in headline(store("raft", 1, [{"start": "999ms", "think": "10ms"}]))
    assert headline(store("raft", 1, [])).startswith("Every expectation")
    consumer = {"kind": "kafka_consumer", "name": "c", "count": 1,
                "config": {"bootstrap.servers": "broker", "topic": "t", "group.id": "g"}}  # fmt: skip
    assert headline(kafka(30, [], more=[consumer])).startswith("There was no outage")
    cut = kafka(30, [{"at": "10s", "isolate": "c"}], more=[consumer])
    assert re.match(r"Consumers waited up to (19|20)\.\d+ s", headline(cut))


def test_snapshots_do_not_hide_lost_writes():
    clients = [{"operations": {"add": 1}, "keys": 1, "fixed_keys": True, "think": "100ms"}]
    faults = [{"at": at, "wipe": "n", "for": "1s"} for at in ("3s", "8s")]
    for threshold in (0, 20):
        config = {"snapshot_threshold": threshold, "snapshot_trailing": 5}
        m, db = recorded(store("raft", 20, clients, faults, config=config, checks=["liveness"]))
        (before,) = db.execute(
            "select count(*) from operations where outcome = 'ok' and return_ns < 8.5e9"
        ).fetchone()
        assert m["acked_lost"] == before > 40, threshold


def test_a_verdict_does_not_hold_beside_lost_writes():
    clients = [{"operations": WRITES, "keys": 1, "fixed_keys": True, "think": "100ms"}]
    for kind in ("dynamo", "primary_backup", "chain", "causal", "zookeeper"):
        check = "primary_integrity" if kind == "zookeeper" else "no_lost_writes"
        for fault, lost in ("wipe", True), ("crash", False):
            if lost or kind in ("dynamo", "zookeeper"):
                scenario = store(kind, 12, clients, [{"at": "4s", fault: "n", "for": "1s"}], checks=[check])
                done = run({**scenario, "expect": {check: "violated" if lost else "holds"}}, "--json")
                assert done.returncode == 0, (kind, fault)
                assert (json.loads(done.stdout)["metrics"]["acked_lost"] > 0) == lost, (kind, fault)


def test_zookeeper_loses_its_writes_if_erased_servers_elect_a_leader():
    clients = [{"operations": WRITES, "keys": 1000, "think": "50ms"}]
    for config in ({}, {"snapCount": 10, "commitLogCount": 2}):
        minority = [{"at": f"{4 + 5 * i}s", "wipe": f"n{i + 1}", "for": "1s"} for i in range(3)]
        assert measures(store("zookeeper", 25, clients, minority, config=config))["acked_lost"] == 0
        majority = [{"at": "4s", "crash": "n3"}, {"at": "4s", "wipe": ["n1", "n2"], "for": "1s"}]
        m, db = recorded(store("zookeeper", 15, clients, majority, config=config, checks=[]))
        (before,) = db.execute("select count(*) from operations where outcome = 'ok' and return_ns < 4.5e9")
        assert 0 < before[0] == m["acked_lost"] < m["acked"], (config, before, m["acked_lost"])
    assert measures(store("zookeeper", 6, clients, [{"at": "4s", "crash": "n"}]))["acked_lost"] is None


def test_a_run_without_checks_that_reaches_a_limit_meets_nothing():
    scenario = store("raft", 5, [{}], checks=[])
    assert run(scenario).returncode == 0
    done = run({**scenario, "max_events": 1000})
    assert done.returncode == 1 and "Every expectation" not in done.stdout and "Incomplete" in done.stdout
    sweep = [PROGRAM, "sweep", FOLDER / "scenario.json", "--seeds", "1..2", "--junit", FOLDER / "junit.xml"]
    assert subprocess.run(sweep, capture_output=True, check=False).returncode == 1
    assert 'tests="1" failures="1"' in (FOLDER / "junit.xml").read_text()


def test_stale_reads_of_every_object():
    def stale(read_from, **workload):
        clients = [{"prefer": "random", "keys": 1, **workload}]
        topology = {"links": [{"between": ["n", "n"], "latency": "100ms"}]}
        return measures(
            store("primary_backup", 4, clients, config={"read_from": read_from}, topology=topology)
        )["stale_reads"]

    pairs = [("write", "read"), ("append", "read_list"), ("add", "read_set"), ("increment", "read_counter")]
    workloads = [{"operations": {write: 1, read: 1}} for write, read in pairs]
    workloads.append({"operations": {"txn": 1, "read": 1}, "transactions": {"write": 1, "parts": 1}})
    for workload in workloads:
        assert stale("any", **workload) > 10, workload
        assert stale("primary", **workload) == 0, workload


def test_the_first_sentence_follows_the_harm():
    cut = [{"at": "10s", "partition": ["broker1", ["broker2", "broker3", "controller"]], "for": "30s"}]
    assert re.match(r"\d+ records sent with acks=0 were lost", headline(kafka(60, cut, acks="0")))
    assert re.match(r"\d+ acknowledged writes were lost", headline(kafka(60, cut, acks="1")))
    healthy = store("raft", 5, [{"count": 5, "start": "1s"}], topology=links("10ms"))
    assert headline(healthy).startswith("There was no outage")
    assert headline({**healthy, "faults": [{"at": "2s", "crash": "n", "for": "1s"}]}).startswith(
        "No write was"
    )
    buggy = store("raft", 5, [{}])
    buggy["nodes"][0]["bugs"] = ["R07_ack_before_fsync"]
    assert headline(buggy).startswith("The run violated")


def test_expectations_leave_the_invariants_on():
    scenario = store("raft", 5, [{}])
    scenario["nodes"][0]["bugs"] = ["R07_ack_before_fsync"]
    assert run({**scenario, "expect": {"liveness": "holds"}}).returncode == 1
    listed = {**scenario, "checks": ["liveness"]}
    assert run(listed).returncode == 0 and "not checked" in run(listed).stdout
    assert "commit_durable_quorum" in json.loads(run(listed, "--json").stdout)["checks_off"]
    assert (
        json.loads(run({**kafka(3, []), "checks": ["all", "committed_kept"]}, "--json").stdout)["checks_off"]
        == []
    )


def test_the_effects_of_an_expected_violation_do_not_fail_the_run():
    faults = [{"at": "0s", "partition": ["n3", "n2"]}]
    scenario = store("raft", 0.5, [], faults, seed=1, expect={"vote_up_to_date": "violated"})
    scenario["nodes"][0]["bugs"] = ["R08_no_election_restriction"]
    done = run(scenario)
    assert done.returncode == 0 and "accepted, see below" in done.stdout
    assert run({**scenario, "expect": {}}).returncode == 1


def pacelc(systems):
    """Each system's line of the lab, with so many keys that clients hardly ever share one."""
    keys = [f"--set=clients[{i}].keys=100000" for i in range(3)]
    lab = [PROGRAM, "lab", ROOT / "scenarios/pacelc/classify.json", "--jobs", "1", "--seeds", "1..1"]
    done = subprocess.run(
        [*lab, *keys, "--vary", f"system={systems}"], capture_output=True, text=True, check=True
    )
    return dict(re.findall(r"^(\w+): (P.*)", done.stdout, re.MULTILINE))


def test_pacelc_denies_c_if_one_side_reads_while_the_other_writes():
    lines = pacelc("pnuts,megastore")
    assert re.match(r"PA\*/.* not linearizable in 0 of the seeds with the partition", lines["pnuts"]), lines
    assert lines["megastore"].startswith("PC/"), lines


def test_pacelc_denies_c_if_answers_are_faster_than_messages_between_zones():
    lines = pacelc("cops,zookeeper")
    assert re.match(r"PA/EL;.* and 0 without", lines["cops"]), lines
    assert lines["zookeeper"].startswith("PC/EC;"), lines  # Its reads are local, but its writes are not.


def test_three_epaxos_replicas_commit_in_one_round_trip():
    clients = [
        {
            "count": 9,
            "start": "2s",
            "think": "0ms..10ms",
            "keys": 1,
            "prefer": "nearest",
            "operations": WRITES,
        }
    ]
    scenario = store("epaxos", 5, clients, topology={"links": [{"between": ["n", "n"], "latency": "25ms"}]})
    scenario["nodes"][0]["host"] = {"disk": {"sync": "0s"}}
    m = measures(scenario)
    assert m["slow_commits"] == 0 and 50e6 <= m["write_latency_p50_ns"] < 60e6


def test_a_far_follower_gets_a_snapshot():
    scenario = json.loads((ROOT / "scenarios/bugs/R62_snapshot_starts_over.json").read_text())
    scenario["nodes"][0]["bugs"] = []
    scenario["expect"] = {"starvation_free": "holds"}
    path = FOLDER / "far.db"
    assert run(scenario, "--out", path).returncode == 0
    timeline = subprocess.run(
        [PROGRAM, "show", path, "timeline"], capture_output=True, text=True, check=True
    ).stdout
    rows = [line.split() for line in timeline.splitlines()]
    assert any(row[1:3] == ["n3", "commit"] and float(row[0]) > 5 for row in rows)


if __name__ == "__main__":
    tap.report(tap.attempt(name, test) for name, test in dict(globals()).items() if name.startswith("test_"))
