"""No all-clear without evidence, the violations that a scenario accepts, and the same failure.

Prints TAP. The program is $FALLACY. tests/servers/servers_check.py has the cases that need a server.
"""

import json
import os
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path
from xml.etree import ElementTree

import tap

ROOT = Path(__file__).resolve().parent.parent
PROGRAM = os.path.abspath(os.environ["FALLACY"])
RAFT = {"kind": "raft", "name": "n", "count": 3}
CLIENTS = {"think": "50ms", "timeout": "200ms", "operations": {"read": 1, "write": 1}}
CUT_OFF = {"at": "0s", "partition": ["clients", "n"]}
NEVER = {"when": {"fact": "term", "at_least": 1000}, "crash": "n1"}
UNSENT = {"from": "n1", "to": "n2", "ordinal": 1000000, "drop": True}
SENT = {"from": "n1", "to": "n3", "ordinal": 1, "drop": True}


def fallacy(*words, code=0):
    done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=100,
                          check=False)
    assert done.returncode == code, f"{words}: exit code {done.returncode}\n{done.stdout[:2000]}{done.stderr}"
    return json.loads(done.stdout) if "--json" in words else done.stdout


def save(base, **keys):
    """A key that is None is left out."""
    Path("s.json").write_text(json.dumps({k: v for k, v in {**base, **keys}.items() if v is not None}))
    return "s.json"


def raft(**keys):
    return save({"title": "t", "why": "w", "duration": "2s", "nodes": [RAFT], "clients": [CLIENTS],
                 "checks": ["election_safety"]}, **keys)


# ---- Gaps


def assert_gaps(text, result, gaps):
    """Each of `gaps` is a kind and a part of its text."""
    assert len(result["gaps"]) == len(gaps), result["gaps"]
    for gap, (kind, part) in zip(result["gaps"], gaps, strict=True):
        assert gap["kind"] == kind and part in gap["text"], gap
    lines = [line for line in text.splitlines() if line.startswith("Not tested:")]
    assert lines == [f"Not tested: {gap['text']}." for gap in result["gaps"]], text
    assert set(lines) <= set(text.splitlines()[:5 + len(lines)]), text


def judged(file, *gaps, code):
    """Requires the same gaps and exit code of run, sweep and test, in all forms of their output."""
    for words in (["run", file], ["sweep", file, "--seeds", "1..3", "--junit", "sweep.xml"]):
        text, result = fallacy(*words, code=code), fallacy(*words, "--json", code=code)
        assert_gaps(text, result, gaps)
        assert all(gap["accepted"] for gap in result["gaps"]) == (code == 0), result["gaps"]
        assert result["met"] == (code == 0) and ("Inconclusive" in text) == (code == 1), text
        assert not gaps or "Every expectation was met" not in text, text
    words = ["test", save(json.loads(Path(file).read_text()), seeds=3), "--junit", "test.xml"]
    text, [result] = fallacy(*words, code=code), fallacy(*words, "--json", code=code)["tests"]
    assert_gaps(text, result, gaps)
    assert result["verdict"] == text.split()[0] == ("vacuous" if code else "passed"), text
    for report in ("sweep.xml", "test.xml"):
        suite = next(ElementTree.parse(report).iter("testsuite"))
        failures = [failure.get("message") for failure in suite.iter("failure")]
        assert len(failures) == int(suite.get("failures")) == code, failures
        assert all(gaps[0][1] in failure for failure in failures), failures
        assert int(suite.get("tests")) == len(suite.findall("testcase"))


def test_a_run_with_evidence_has_no_gap():
    file = raft(faults=[{"at": "1s", "crash": "n1"}], fates=[SENT])
    assert "Every expectation was met." in fallacy("run", file)
    judged(file, code=0)


def test_no_check_was_tested():
    judged(raft(checks=["snapshot_safety"]), ("nothing_tested", "no check was tested"), code=1)
    judged(raft(checks=[]), ("nothing_tested", "no check was on"), code=0)


def test_crash_free_is_evidence_only_if_no_other_check_is_named():
    idle = raft(nodes=[{"kind": "echo", "name": "n"}], clients=None, checks=None)
    judged(idle, ("nothing_tested", "other than crash_free"), code=0)
    judged(raft(checks=["crash_free"]), code=0)
    judged(raft(checks=["crash_free", "snapshot_safety"]), ("nothing_tested", "no check was tested"), code=1)


def test_no_operation_succeeded():
    file = raft(faults=[CUT_OFF])
    assert "  holds " not in fallacy("run", file, code=1)
    judged(file, ("nothing_tested", "no operation of n succeeded"), code=1)


def test_reads_and_writes_each_need_an_answer():
    for first, second in (("write", "read"), ("read", "write")):
        values = {"write": {"key": 1, "value": 1}, "read": {"key": 1}}
        script = [{"at": "1s", first: values[first]}, {"at": "3s", second: values[second]}]
        file = raft(duration="6s", clients=[{"timeout": "200ms", "script": script}],
                    faults=[{**CUT_OFF, "at": "2.9s"}])
        judged(file, ("nothing_tested", f"no {second} of n succeeded"), code=1)
    judged(raft(clients=[{**CLIENTS, "operations": {"write": 1}}]), code=0)


def test_the_write_of_a_check_is_no_evidence():
    file = raft(faults=[{**CUT_OFF, "for": "3s"}], checks=["liveness"],
                clients=[{"attempts": 1, "script": [{"at": "1s", "write": {"key": 1, "value": 1}}]}])
    judged(file, ("nothing_tested", "no operation of n succeeded"), code=1)


def test_a_limit_may_state_the_evidence():
    gap = ("nothing_tested", "no operation of n succeeded")
    judged(raft(faults=[CUT_OFF], expect={"operations_ok": 0}), gap, code=0)
    judged(raft(faults=[CUT_OFF], expect_over_seeds={"operations_ok": {"max": "<= 0"}}), gap, code=0)
    writers = [{**CLIENTS, "operations": {"write": 1}, "attempts": 1}]
    judged(raft(faults=[CUT_OFF], clients=writers, expect={"write_success": "<= 5%"}), gap, code=0)
    for expect in ({"operations_ok": "<= 1000"}, {"messages_sent": ">= 1"}, {"messages_sent": "<= 100000"}):
        judged(raft(faults=[CUT_OFF], expect=expect), gap, code=1)


def test_another_system_gives_no_evidence():
    file = raft(nodes=[RAFT, {**RAFT, "name": "m"}], faults=[CUT_OFF],
                clients=[{**CLIENTS, "target": "n"}, {**CLIENTS, "target": "m"}])
    judged(file, ("nothing_tested", "no operation of n succeeded"), code=1)


def test_other_clients_of_the_system_give_the_evidence():
    file = ROOT / "scenarios/kafka/K30_late_produce_is_refused.json"
    [gap] = fallacy("run", file, "--json")["gaps"]
    assert gap["accepted"] and "no operation of payments" in gap["text"], gap


def test_a_fault_never_took_effect():
    for faults, reason in [
        ([NEVER], "its condition was never met"),
        ([{"at": "0s", "crash": "leader"}], "it selected no node"),
        ([{"at": "1s", "before": "truncate", "crash": "n1"}], "did not make that call"),
    ]:
        judged(raft(faults=faults), ("no_effect", reason), code=1)
    down = [{"at": "1s", "crash": "n1"}, {"at": "1.5s", "pause": "n1"}]
    judged(raft(faults=[down[0], {"at": "1.5s", "kill": "n1"}]), ("no_effect", "its nodes were down"), code=0)
    judged(raft(faults=down), ("no_effect", "its nodes were down"), code=0)


def link(loss):
    return {"link": {"between": ["n1", "n"], "loss": loss}}


def transfer(of):
    return {"command": {"of": of, "name": "transfer_leadership"}}


def admin(value):
    return {"admin": {"by": "a", "of": "n", "set": {"pre_vote": value}}}


def test_a_fault_that_changes_nothing_has_no_effect():
    nodes = [{**RAFT, "zones": ["a"], "config": {"pre_vote": False}}]
    keys = {"nodes": nodes, "topology": {"zones": ["a", "b"]}, "administrators": ["a"],
            "clients": [{**CLIENTS, "zone": "a"}]}
    for idle, effective in [
        ({"partition": ["n1", "n1"]}, {"partition": ["n1", "n2"]}),
        ({"firewall": {"by": "a", "from": "n1", "to": "n1"}},
         {"firewall": {"by": "a", "from": "n1", "to": "n2"}}),
        ({"hold": {"from": "n1", "to": "n1"}}, {"hold": {"from": "leader", "to": "n"}}),
        (link("0%"), link("1%")),
        ({"disk": {"of": "n1", "write_error": "0%"}}, {"disk": {"of": "n1", "sync": "20ms"}}),
        ({"clock": {"of": "n1", "step": "0s"}}, {"clock": {"of": "n1", "step": "1s"}}),
        ({"clock": {"of": "n1", "drift": "0%"}}, {"clock": {"of": "n1", "drift": "1%"}}),
        ({"move": {"of": "n1", "to": "a"}}, {"move": {"of": "n1", "to": "b"}}),
        ({"scale": {"of": "n", "to": 3}}, {"scale": {"of": "n", "to": 2}}),
        (admin(False), admin(True)),
    ]:
        judged(raft(faults=[{"at": "1s", **idle}], **keys), ("no_effect", "it changed nothing"), code=1)
        judged(raft(faults=[{"at": "1s", **effective}], **keys), code=0)


def test_a_disk_fault_must_fail_a_request():
    for knob in ({"write_error": "100%"}, {"sync_error": "100%"}, {"full": True}, {"capacity": "1B"}):
        faults = [{"at": "1.5s", "disk": {"of": "n1", **knob}}]
        judged(raft(faults=faults, clients=None), ("no_effect", "it changed nothing"), code=1)
        judged(raft(faults=faults), code=0)


def test_a_node_that_stays_down_takes_no_setting():
    change = {"at": "1.1s", "admin": {"by": "a", "of": "n1", "set": {"heartbeat_interval": "10ms"}}}
    crash = {"at": "1s", "crash": "n1"}
    judged(raft(faults=[crash, change], administrators=["a"]), ("no_effect", "none restarted"), code=1)
    judged(raft(faults=[{**crash, "for": "500ms"}, change], administrators=["a"]), code=0)


def test_reads_alone_test_no_consistency_model():
    judged(raft(checks=["linearizable"], clients=[{**CLIENTS, "operations": {"read": 1}}]),
           ("nothing_tested", "no check was tested"), code=1)
    judged(raft(checks=["linearizable"]), code=0)


def test_an_administrator_may_restate_a_setting():
    change = {"by": "a", "of": "n", "set": {"pre_vote": False, "heartbeat_interval": "10ms"}}
    judged(raft(faults=[{"at": "1s", "admin": change}], administrators=["a"],
                nodes=[{**RAFT, "config": {"pre_vote": False}}]), code=0)


def test_a_change_of_other_nodes_excuses_no_restated_setting():
    faults = [{"at": "1s", "admin": {"by": "a", "of": of, "set": {"pre_vote": value}}}
              for of, value in (("n1", False), ("n2", True))]
    judged(raft(faults=faults, administrators=["a"], nodes=[{**RAFT, "config": {"pre_vote": False}}]),
           ("no_effect", "it changed nothing"), code=1)


def test_only_datagrams_are_duplicated_or_reordered():
    for knob in ("duplicate", "reorder"):
        faults = [{"at": "1s", "link": {"between": ["n", "n"], knob: "50%"}}]
        streams = {"links": [{"transport": "stream"}]}
        judged(raft(faults=faults, topology=streams), ("no_effect", "it changed nothing"), code=1)
        judged(raft(faults=faults, topology={"links": [{"transport": "datagram"}]}), code=0)


def test_a_kill_may_keep_a_node_down_for_longer():
    judged(raft(faults=[{"at": "1s", "crash": "n1", "for": "200ms"}, {"at": "1.1s", "kill": "n1"}]), code=0)


def test_a_fault_may_undo_another():
    judged(raft(faults=[{"at": "1s", **link("1%")}, {"at": "1.5s", **link("0%")}]), code=0)


def test_a_refused_command_has_no_effect():
    judged(raft(faults=[{"at": "1s", **transfer("follower")}]), ("no_effect", "refused it"), code=1)
    judged(raft(faults=[{"at": "1s", **transfer("leader")}]), code=0)


def test_a_slow_cpu_needs_work():
    faults = [{"at": "1s", "slow": {"of": "n", "speed": "10%"}}]
    judged(raft(faults=faults), ("no_effect", "need no cpu time"), code=1)
    judged(raft(faults=faults, nodes=[{**RAFT, "host": {"cpu": {"message": "10us"}}}]), code=0)


def test_a_reset_needs_a_connection():
    faults = [{"at": "1s", "disconnect": "n1"}]
    judged(raft(faults=faults), code=0)
    datagrams = {"links": [{"transport": "datagram"}]}
    judged(raft(faults=faults, topology=datagrams), ("no_effect", "it changed nothing"), code=1)


def test_a_heal_does_not_stand_in_for_a_fault():
    faults = [{"at": "1s", **link("0%")}, {"at": "1.5s", "heal": True}]
    judged(raft(faults=faults), ("no_effect", "it changed nothing"), code=1)


def test_a_swarm_must_strike_in_some_seed():
    for every, code in (("100s", 1), ("500ms", 0)):
        file = raft(swarm={"families": ["crash"], "every": every, "off": 0})
        assert len(fallacy("sweep", file, "--seeds", "1..3", "--json", code=code)["gaps"]) == code
        assert [gap["accepted"] for gap in fallacy("run", file, "--json")["gaps"]] == [True] * code


def test_a_recording_keeps_its_gaps():
    text = fallacy("run", raft(faults=[NEVER]), "--out", "gap.db", code=1)
    [line] = [line for line in text.splitlines() if line.startswith("Not tested:")]
    assert fallacy("show", "gap.db").splitlines()[0] == line
    with closing(sqlite3.connect("gap.db")) as db:
        assert db.execute('select "check", verdict from failures').fetchall() == [("no_effect", "not tested")]


def test_a_limit_on_faults_accepts_one_without_effect():
    gap = ("no_effect", 'the fault "crash"')
    for measure in ("faults", "faults_crash"):
        judged(raft(faults=[NEVER], expect={measure: 0}), gap, code=0)
    for expect in ({"operations_ok": ">= 1"}, {"faults": "<= 1"}, {"faults_pause": 0}):
        judged(raft(faults=[NEVER], expect=expect), gap, code=1)


def test_a_regression_test_states_what_must_still_happen():
    served = {"operations_ok": {">= 1": "> 0%"}}
    for keys, accepted, verdict in [
        ({"faults": [NEVER]}, True, "passed"),
        ({"checks": ["snapshot_safety"]}, True, "passed"),
        ({"faults": [{"at": "1s", **link("0%")}]}, False, "vacuous"),
        ({"faults": [NEVER], "expect_over_seeds": {"faults_crash": {">= 1": "> 0%"}}}, True, "vacuous"),
    ]:
        file = raft(**{"seeds": 3, "expect_over_seeds": served, **keys})
        [test] = fallacy("test", file, "--json", code=int(verdict != "passed"))["tests"]
        assert ([gap["accepted"] for gap in test["gaps"]], test["verdict"]) == ([accepted], verdict), test
    fallacy("sweep", raft(faults=[NEVER], expect_over_seeds=served), "--seeds", "1..3", code=1)


def test_one_fate_must_take_effect():
    gap = ("no_effect", "message 1000000 from n1 to n2")
    judged(raft(fates=[UNSENT]), gap, code=1)
    judged(raft(fates=[SENT, UNSENT]), gap, code=0)


def test_seeds_have_a_gap_only_if_all_have_it():
    file = raft(faults=[{"at": "0s..600ms", "crash": "leader", "for": "100ms"}])
    runs = [subprocess.run([PROGRAM, "run", file, "--seed", str(seed)], capture_output=True, check=False)
            for seed in range(1, 13)]
    assert {run.returncode for run in runs} == {0, 1}
    for jobs in (1, 2):
        assert fallacy("sweep", file, "--seeds", "1..12", "--jobs", jobs, "--json")["gaps"] == []


def test_a_demonstrated_failure_accepts_gaps():
    judged(save(LOST_ENTRY, faults=[*LOST_ENTRY["faults"], NEVER]), ("no_effect", "never met"), code=0)
    file = raft(faults=[NEVER], expect={"election_safety": "sometimes"})
    assert "Inconclusive" in fallacy("run", file, code=1)


def test_a_hunt_without_evidence_is_inconclusive():
    for faults, gaps in (([], []), ([NEVER], [("no_effect", "never met")])):
        words = ["hunt", save({"nodes": [RAFT], "faults": faults}), "--seeds", "1..4", "--out", "found"]
        text, result = fallacy(*words, code=len(gaps)), fallacy(*words, "--json", code=len(gaps))
        assert_gaps(text, result, gaps)
        assert result["findings"] == [] and ("Inconclusive" in text) == bool(gaps), text


def test_confirm_needs_answers_and_every_fault():
    fallacy("run", save(LOST_ENTRY, checks=["leader_completeness"], expect=None), "--out", "r.db", code=1)
    for more, gaps, verdict in [
        ([], [], "fixed"),
        ([NEVER], [("no_effect", "never met")], "unknown"),
        ([CUT_OFF], [("nothing_tested", "no operation of n succeeded")], "unknown"),
    ]:
        words = ["confirm", "r.db", "--futures", 4, "--set", "nodes[0].bugs=[]",
                 "--set", f"faults={json.dumps(LOST_ENTRY['faults'] + more)}"]
        code = int(verdict != "fixed")
        text, result = fallacy(*words, code=code), fallacy(*words, "--json", code=code)
        assert_gaps(text, result, gaps)
        assert result["verdict"] == verdict and ("Fixed" in text) == (code == 0), text


def test_confirm_needs_answers_also_if_the_violation_is_expected():
    fallacy("run", save(LOST_ENTRY), "--out", "r.db")
    result = fallacy("confirm", "r.db", "--futures", 4, "--set", "nodes[0].bugs=[]", "--json",
                     "--set", f"faults={json.dumps([*LOST_ENTRY['faults'], CUT_OFF])}", code=1)
    assert result["verdict"] == "unknown" and result["gaps"][0]["kind"] == "nothing_tested", result


def test_a_lab_names_the_gaps_of_each_cell():
    file = raft(faults=[NEVER], expect_over_seeds={"election_safety": {"holds": ">= 50%"}})
    words = ["lab", file, "--seeds", "1..2", "--vary", "faults[0].when.at_least=1,1000"]
    assert fallacy(*words, code=1).count("Not tested:") == 1
    assert [len(cell["gaps"]) for cell in fallacy(*words, "--json", code=1)["cells"]] == [0, 1]


def test_merge_keeps_only_the_gaps_that_all_parts_have():
    def merged(faults, *codes):
        for part, code in enumerate(codes[:2]):
            Path(f"{part}.db").unlink(missing_ok=True)
            fallacy("sweep", raft(faults=faults), "--seeds", "1..3", "--shard", f"{part}/2",
                    "--out", f"{part}.db", code=code)
        Path("all.db").unlink(missing_ok=True)
        return fallacy("merge", "all.db", "0.db", "1.db", code=codes[2])

    assert merged([NEVER], 1, 1, 1).startswith("Not tested: the fault")
    assert "never took effect" in fallacy("show", "all.db")
    with closing(sqlite3.connect("1.db", isolation_level=None)) as db:
        db.execute("delete from gap")
    assert "Not tested" not in fallacy("merge", "other.db", "0.db", "1.db")
    assert "Not tested" not in merged([], 0, 0, 0)


def test_a_read_of_nil_after_a_write_is_no_all_clear():
    def operation(f, asked, result):
        return (f"{{:process 0, :type :invoke, :f :{f}, :value {asked}}}\n"
                f"{{:process 0, :type :ok, :f :{f}, :value {result}}}\n")

    healthy, empty = operation("write", 1, 1) + operation("read", "nil", 1), operation("read", "nil", "nil")
    for text, code, verdict in (empty + healthy, 0, "holds"), (healthy + empty, 1, "unknown"):
        Path("h.edn").write_text(text)
        assert fallacy("check", "h.edn", "--json", code=code)["files"][0]["verdict"] == verdict


def test_a_read_before_all_writes_tests_only_a_stated_initial_value():
    read, write = (f"{{:process 0, :type :invoke, :f :{f}, :value {asked}}}\n"
                   f"{{:process 0, :type :ok, :f :{f}, :value {result}}}\n"
                   for f, asked, result in (("read", "nil", 0), ("write", 1, 1)))
    for text, code in (read + write, 0), (read + write.replace(":ok", ":fail"), 1):
        Path("h.edn").write_text(text)
        [file] = fallacy("check", "h.edn", "--initial", 0, "--json", code=code)["files"]
        assert [gap["accepted"] for gap in file["gaps"]] == [code == 0], file


# ---- Violations that a scenario accepts without naming them

LOST_ENTRY = {**json.loads((ROOT / "scenarios/bugs/R07_ack_before_fsync.json").read_text()),
              "checks": None, "expect": {"acked_durable": "violated"}}
CLOCKS = {"kind": "clocks", "name": "p", "count": 4}


def unmet(file, accepted=()):
    """The names of the checks that fail the run. Those in `accepted` must be violated, and not fail it."""
    done = subprocess.run([PROGRAM, "run", file, "--json"], capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done.stderr
    checks = {check["name"]: check for check in json.loads(done.stdout)["checks"]}
    names = {name for name, check in checks.items() if not check["met"]}
    code = int(bool(names))
    assert done.returncode == code
    text = fallacy("run", file, code=code)
    assert ("An expectation was NOT met" in text) == bool(names), text
    for name in accepted:
        assert checks[name]["verdict"] == "violated" and name not in names, checks[name]
        assert any(name in line and "accepted" in line for line in text.splitlines()), text
    fallacy("sweep", file, "--seeds", "1..1", code=code)
    return names


def test_an_expected_violation_covers_its_effects():
    for verdict in ("violated", "sometimes"):
        assert not unmet(save(LOST_ENTRY, expect={"acked_durable": verdict}), ["leader_completeness"])
    assert "leader_completeness" in unmet(save(LOST_ENTRY, expect=None))


def test_a_violation_that_does_not_happen_covers_nothing():
    for expect in ({"election_safety": "sometimes"}, {"election_safety": "violated"}):
        assert "leader_completeness" in unmet(save(LOST_ENTRY, expect=expect))


def test_a_check_that_the_scenario_names_is_not_covered():
    expect = {"acked_durable": "violated", "leader_completeness": "holds"}
    assert unmet(save(LOST_ENTRY, expect=expect)) == {"leader_completeness"}
    assert unmet(save(LOST_ENTRY, checks=["acked_durable", "leader_completeness"])) == {"leader_completeness"}


def test_another_system_is_not_covered():
    file = save(LOST_ENTRY, nodes=[*LOST_ENTRY["nodes"], CLOCKS],
                clients=[{**LOST_ENTRY["clients"][0], "target": "n"}])
    assert {name.split(".")[-1] for name in unmet(file)} >= {"lamport_converse"}
    assert not any("leader_completeness" in name for name in unmet(file))


def clocks(expect, **group):
    return raft(nodes=[{**CLOCKS, **group}], clients=None, checks=None, expect=expect)


def test_a_chosen_check_accepts_the_trade_offs_of_its_model():
    assert not unmet(clocks({"vector_order": "holds"}), accepted=["lamport_converse"])
    for expect in (None, {"ordered_pairs": ">= 1"}, {"crash_free": "holds"},
                   {"vector_order": "holds", "lamport_converse": "holds"}):
        assert "lamport_converse" in unmet(clocks(expect)), expect


def test_a_planted_bug_has_no_trade_offs():
    assert "lamport_converse" in unmet(clocks({"vector_order": "holds"}, bugs=["naive_hybrid_clock"]))


# ---- Measures and saved files


def test_the_operations_of_a_check_count_in_no_measure():
    shop = {"warehouses": "store", "payments": "bank", "idempotency_keys": False}
    file = raft(
        duration="3s", checks=None, topology={"links": [{"latency": "10ms", "transport": "datagram"}]},
        nodes=[{"kind": "shop", "name": "shop", "config": shop}, {"kind": "warehouse", "name": "store"},
               {"kind": "payments", "name": "bank"}],
        clients=[{"target": "shop", "timeout": "5s",
                  "script": [{"at": "100ms", "buy": {"item": 1, "count": 2}}]}],
        fates=[{"from": "bank", "to": "shop", "message": "charged", "ordinal": 1, "drop": True}],
        expect={"no_double_charge": "violated"})
    for words in ([], ["--set", "checks=[]"]):
        metrics = fallacy("run", file, "--json", *words)["metrics"]
        assert (metrics["operations"], metrics["charges"]) == (1, 2), metrics


def test_the_write_of_liveness_counts_in_no_measure():
    file = raft(clients=[{"script": [{"at": "1s", "write": {"key": 1, "value": 1}}]}])
    without = fallacy("run", file, "--json")["metrics"]
    result = fallacy("run", file, "--json", "--set", 'checks=["liveness"]')
    assert [check["verdict"] for check in result["checks"]] == ["holds"]
    for name in ("operations", "operations_ok", "attempts", "acked", "latency_max_ns", "latency_p50_ns"):
        assert result["metrics"][name] == without[name], name


def test_saved_files_keep_their_failure_in_another_folder():
    os.makedirs("first/found")
    Path("first/rtt.csv").write_text("from,a\na,2\n")
    topology = {**LOST_ENTRY["topology"], "regions": "rtt.csv", "zones": {"z": "a"}}
    os.rename(save(LOST_ENTRY, topology=topology), "first/s.json")
    fallacy("shrink", "first/s.json", "--out", "first/small.json")
    fallacy("shrink", "first/s.json", "--test", "--budget", 100000, "--out", "first/found/test.json")
    os.rename("first", "second")
    checks = fallacy("run", "second/small.json", "--json")["checks"]
    assert {check["name"]: check["verdict"] for check in checks}["acked_durable"] == "violated"
    [test] = fallacy("test", "second/found", "--json", code=1)["tests"]
    assert test["verdict"] == "failed" and test["failures"][0]["check"] == "acked_durable", test


tap.run(globals())
