"""Tests `fallacy kafka verify`: verify_check.py PROGRAM [--long]. Prints TAP.

The long test runs Kafka, and is skipped if it is not in the cache or cannot run here.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402

PROGRAM = Path(sys.argv[1]).resolve()
SCENARIO = Path(__file__).with_name("leader_cut_loses.json").resolve()


def verify(*words, **environment):
    return subprocess.run([PROGRAM, "kafka", "verify", *map(str, words)], capture_output=True, text=True,
                          env={**os.environ, **environment}, check=False)


def refused(words, *parts):
    with tempfile.TemporaryDirectory() as empty:
        done = verify(*words, FALLACY_CACHE=empty)
        assert not os.listdir(empty)
    assert done.returncode == 2 and all(part in done.stderr for part in parts), done.stderr
    return done


def test_it_needs_trust():
    assert "cannot play" not in refused([SCENARIO], "--trust").stderr


def test_missing_releases_name_their_commands():
    refused([SCENARIO, "--trust", "--set", "nodes[2].config.client.library=librdkafka"],
            "servers get kafka`", "servers get librdkafka`")
    refused([SCENARIO, "--trust", "--set", "nodes[1].config.kafka.version=kraft-3.9"], "get kafka 3.9.1`")
    refused([SCENARIO, "--trust", "--release", "../x"], "--release: expected a version")


def test_all_that_cannot_be_played_is_named_at_once():
    faults = [{"at": "7s", "kill": "any"}, {"at": "8s", "clock": {"of": "broker1", "step": "1s"}},
              {"at": "9s", "command": {"of": "broker1", "name": "take_replicas", "argument": "broker2"}}]
    sets = [f"faults={json.dumps(faults)}", "nodes[1].config.kafka.version=kraft-3.6",
            "nodes[1].config.producer_byte_rate=1000", "nodes[2].config.throughput=1000000",
            "nodes[2].config.keys=9", "nodes[0].config.topics=--topic orders --config cleanup.policy=compact"]
    done = refused([SCENARIO, "--trust", "--json", *(word for each in sets for word in ("--set", each))],
                   "kill at 7", "clock_step at 8", "take_replicas at 9", "kraft-3.6", "producer_byte_rate",
                   "records with", "compacted topic orders")
    assert all("cannot play" in error["message"] for error in json.loads(done.stdout)["errors"])


def test_other_systems_are_refused():
    refused(["leader_isolated_then_healed", "--trust"], "the kind raft", '"clients"')
    refused(["K26_leader_killed_with_zookeeper", "--trust"], "the kind zookeeper")


def test_bad_options():
    refused([SCENARIO, "--seeds", "5..1"], "--seeds")
    refused([SCENARIO, "--seeds", "1..100000"], "at most 1000")
    refused(["none.json"], "none.json")
    refused([SCENARIO, "--trust", "--release", "3.8.1"], "from 3.9 on")
    refused([SCENARIO, "--trust", "--release", "3.9.0"], "servers get kafka 3.9.0`")
    refused([SCENARIO.parents[2] / "scenarios/kafka/K33/compose.yml", "--trust"], "`fallacy kafka import`")


def test_a_broker_setting_needs_no_path():
    refused([SCENARIO, "--trust", "--set", "producer_byte_rate=1000"], "cannot play", "producer_byte_rate")


def on_kafka(*words):
    done = verify(SCENARIO, "--trust", "--json", *words)
    if any(part in done.stderr for part in ("not in the cache", "not installed", "cannot run here")):
        raise tap.Skip(done.stderr.strip().splitlines()[0])
    return done


def long_both_sides_name_the_faults_without_effect():
    def elect(at, broker):
        return {"at": at, "command": {"of": broker, "name": "elect_preferred"}}

    faults = [elect("7s", "broker1"), {"at": "8s", "kill": "broker2"}, {"at": "9s", "pause": "broker2"},
              elect("10s", "broker2")]
    done = on_kafka("--set", f"faults={json.dumps(faults)}", "--set", "duration=12s")
    result = json.loads(done.stdout)
    assert done.returncode == 1 and not result["agrees"], done.stdout + done.stderr
    found = [(gap["text"].split(",")[0], gap["text"].split(" at ")[1].split(".")[0].split()[0])
             for gap in result["gaps"] if gap["kind"] == "no_effect"]
    assert found == [(side, at) for side in ("on Kafka", "in the model") for at in ("9", "10")], result


def long_kafka_confirms_a_loss():
    done = on_kafka()
    assert done.returncode == 0, done.stdout + done.stderr
    result = json.loads(done.stdout)
    kafka = {figure["name"]: figure["kafka"]["median"] for figure in result["figures"]}
    assert result["agrees"] and kafka["producer.acked_lost"] > 50 and kafka["consumer.processed"] > 50, kafka


tap.run(globals(), "long_" if "--long" in sys.argv else "test_")
