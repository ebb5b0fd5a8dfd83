"""Tests the kind `server` and `fallacy servers`: servers_check.py PROGRAM [--long] [NAME]... Prints TAP.

A test is skipped if its release is not in the cache; tests/servers/fetch puts it there.
"""

import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import corpus  # noqa: E402
import tap  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = Path(sys.argv[1]).resolve()
TOY = str(ROOT / "tests/servers/toy")
POWER_CUT = [{"at": "2s", "crash": "n", "for": "500ms"}]


def fallacy(*words, code=0, **environment):
    done = subprocess.run([PROGRAM, *map(str, words)], capture_output=True, text=True, timeout=900,
                          env={**os.environ, **environment}, check=False)
    output = done.stdout if "--json" in words else done.stdout + done.stderr
    if "real servers cannot run here" in done.stderr:
        raise tap.Skip(done.stderr.strip())
    assert done.returncode == code, f"{words}: exit code {done.returncode}\n{done.stdout[:3000]}{done.stderr}"
    return json.loads(output) if "--json" in words else output


def need(product, version=None):
    releases = fallacy("servers", "list", "--json")["releases"]
    of_product = [each for each in releases if each["product"] == product]
    if not any(each["version"] == version if version else each["default"] for each in of_product):
        raise tap.Skip(f"{product} {version or '(default)'} is not in the cache")


def scenario(config, **keys):
    Path("s.json").write_text(json.dumps({
        "title": "A test", "why": "A test.", "duration": "3s",
        "nodes": [{"kind": "server", "name": "n", "config": config}],
        **({"clients": [{"count": 3, "rate": "30/s", "timeout": "200ms"}]} if "product" in config else {}),
        **keys}))
    return "s.json"


def toy(defects="", **keys):
    return scenario({"product": TOY, "arguments": defects}, **keys)


def run(file, *words, code=0):
    result = fallacy("run", file, "--trust", "--json", *words, code=code)
    result["verdicts"] = {check["name"]: check["verdict"] for check in result["checks"]}
    result["details"] = {check["name"]: check["detail"] for check in result["checks"]}
    return result


def refused(config, *parts, **keys):
    output = fallacy("run", scenario(config, **keys), "--trust", code=2)
    assert all(part in output for part in parts) and "violated" not in output, output


def log_lines(recording):
    with sqlite3.connect(recording) as database:
        return [row[0] for row in database.execute("SELECT line FROM log")]


# ---- The checks, on a server with known defects


def test_a_correct_server_survives_a_power_cut():
    result = run(toy(faults=POWER_CUT), "--check-determinism")
    assert result["verdicts"] == dict.fromkeys(
        ["crash_free", "liveness", "linearizable", "no_lost_writes", "starts_again"], "holds"), result
    assert result["metrics"]["acked_lost"] == 0 and result["deterministic"]


def test_a_server_may_use_only_udp_or_a_unix_socket():
    for serve in ("type=SOCK_DGRAM); s.bind(('', 53))", "AF_UNIX); s.bind('s'); s.listen()"):
        program = f"from socket import *; import time; s = socket({serve}; time.sleep(999)"
        run(scenario({"command": f'python3 -S -c "{program}"'}, checks=["crash_free"]))


def test_starts_again_is_vacuous_without_a_restart():
    assert run(toy())["verdicts"]["starts_again"] == "vacuous"


def test_final_reads_find_lost_writes():
    clients = [{"count": 3, "rate": "30/s", "stop": "1.9s", "keys": 20, "operations": {"write": 1}}]
    result = run(toy("does_not_sync", faults=POWER_CUT, clients=clients, checks=["no_lost_writes"]), code=1)
    assert result["verdicts"] == {"no_lost_writes": "violated"}
    assert result["metrics"]["acked_lost"] > 20


def test_later_writes_do_not_hide_lost_ones():
    def result(defects, code, **keys):
        clients = [{"count": 3, "rate": "30/s", "timeout": "200ms", "operations": {"write": 1}, **keys}]
        return run(toy(defects, duration="6s", faults=POWER_CUT, clients=clients, checks=["no_lost_writes"]),
                   code=code)

    lost = result("does_not_sync", 1, keys=2)
    assert lost["verdicts"]["no_lost_writes"] == "violated" and lost["metrics"]["acked_lost"] > 20, lost
    kept = result("", 0, keys=2)
    assert kept["verdicts"]["no_lost_writes"] == "holds" and kept["metrics"]["acked_lost"] == 0, kept
    for keys in ({"keys": 1}, {"keys": 2, "fixed_keys": True}):
        hidden = result("does_not_sync", 1, **keys)
        assert hidden["verdicts"]["no_lost_writes"] == "vacuous", hidden
        assert hidden["metrics"]["acked_lost"] is None, hidden


def test_a_stale_read_is_no_lost_write():
    result = run(toy("applies_late"), code=1)
    assert result["verdicts"]["linearizable"] == "violated", result
    assert result["verdicts"]["no_lost_writes"] == "holds" and result["metrics"]["acked_lost"] == 0, result


def test_final_reads_count_in_no_measure():
    clients = [{"script": [{"at": "1s", "write": {"key": 1, "value": 7}}]}]
    result = run(toy("applies_late", duration="1.1s", clients=clients, checks=["no_lost_writes"]))
    assert result["verdicts"] == {"no_lost_writes": "holds"}, result
    metrics = result["metrics"]
    assert (metrics["operations"], metrics["attempts"], metrics["stale_reads"]) == (1, 1, None), metrics


def test_lost_writes_are_unmeasured_without_final_reads():
    assert run(toy(checks=["linearizable"]))["metrics"]["acked_lost"] is None


def test_a_crash_is_reported_with_its_first_fatal_line():
    detail = run(toy("crashes"), code=1)["details"]["crash_free"]
    assert detail.endswith("exited with code 2: panic: index out of range"), detail


def test_an_exit_after_a_disk_error_is_no_crash():
    faults = [{"at": "1s", "disk": {"of": "n", "sync_error": "100%"}, "for": "1s"}]
    result = run(toy(faults=faults))
    assert result["verdicts"]["crash_free"] == result["verdicts"]["starts_again"] == "holds", result


def test_a_disk_error_does_not_excuse_a_bug():
    faults = [{"at": "1s", "disk": {"of": "n", "sync_error": "100%"}, "for": "1s"}]
    result = run(toy("mishandles_errors", faults=faults), code=1)
    assert result["details"]["crash_free"].endswith("panic: no file"), result


def test_a_disk_error_excuses_an_exit_for_two_seconds():
    keys = {"duration": "5s",
            "faults": [{"at": "1s", "disk": {"of": "n", "sync_error": "100%"}, "for": "1s"}]}
    assert run(toy("exits_soon", **keys))["verdicts"]["crash_free"] == "holds"
    assert run(toy("exits_late", **keys), code=1)["verdicts"]["crash_free"] == "violated"
    keys["faults"].append({"at": "1.5s", "pause": "n", "for": "2s"})  # A pause does not use that time up.
    assert run(toy("exits_soon", **keys))["verdicts"]["crash_free"] == "holds"


def test_a_disk_error_does_not_excuse_a_segmentation_fault():
    faults = [{"at": "1s", "disk": {"of": "n", "sync_error": "100%"}, "for": "1s"}]
    assert run(toy("segfaults_at_errors", faults=faults), code=1)["verdicts"]["crash_free"] == "violated"


def test_a_damaged_file_excuses_an_exit_only_after_it_was_read():
    for read, wait, code in (("file.read()", 1, 0), ("file.read()", 3, 1), ("", 1, 1),
                             ("mapped = mmap.mmap(file.fileno(), 1)", 3, 0)):
        Path("reads.py").write_text(
            "import mmap, os, socket, time\nlistener = socket.create_server(('', 1))\n"
            "file = open('a', 'ab+', 0)\nif not file.tell():\n"
            "    file.write(b'data')\n    os.sync()\n    time.sleep(99)\n"
            f"time.sleep(3)\nfile.seek(0)\n{read}\ntime.sleep({wait})\nos._exit(1)\n")
        file = scenario({"command": "/usr/bin/python3 -BS {product}/reads.py"}, faults=POWER_CUT,
                        duration="10s", checks=["crash_free"])
        text = fallacy("run", file, "--trust", "--set", 'nodes[0].host={"disk": {"corrupt": "100%"}}',
                       code=code)
        assert "exited with code 1" in text and ("followed a disk error" in text) == (code == 0), text


def upgrade(settings, faults=POWER_CUT):
    config = {"product": TOY, "binary": "/usr/bin/python3",
              "command": "{binary} -B -S {product}/toy_server.py"}
    return scenario(config, administrators=["ops"],
                    faults=[{"at": "1s", "admin": {"by": "ops", "of": "n", "set": settings}}, *faults])


def test_a_changed_binary_runs_at_the_next_start():
    newer = shutil.copy("/usr/bin/python3", os.path.abspath("python3"))
    assert run(upgrade({"binary": newer}))["gaps"] == []
    [gap] = run(upgrade({"binary": "/usr/bin/python3"}), code=1)["gaps"]
    assert "changed nothing" in gap["text"], gap
    assert run(upgrade({"binary": "/bin/false"}), code=1)["verdicts"]["starts_again"] == "violated"


def test_a_change_without_a_restart_is_a_gap():
    [gap] = run(upgrade({"binary": "/bin/false"}, faults=[]), code=1)["gaps"]
    assert gap["kind"] == "no_effect" and "none restarted" in gap["text"], gap


def test_an_upgrade_names_that_some_nodes_did_not_restart():
    file = upgrade({"binary": shutil.copy("/usr/bin/python3", os.path.abspath("python3"))})
    words = ["--set", "nodes[0].count=2", "--set", 'checks=["starts_again"]']
    assert run(file, *words)["gaps"] == []
    [gap] = run(file, *words, "--set", 'faults[1].crash="n1"')["gaps"]
    assert gap["accepted"] and "on some of its nodes" in gap["text"], gap


def test_an_impossible_change_is_refused_before_the_run():
    for settings, part in [({"binary": "nowhere"}, "nowhere does not exist"),
                           ({"product": "etcd"}, "the product cannot change"),
                           ({"binary": "/bin/false", "version": "2"}, "not both")]:
        assert part in fallacy("run", upgrade(settings), "--trust", code=2)


def test_a_server_that_fails_at_a_restart_does_not_start_again():
    result = run(toy("fails_at_restart", faults=POWER_CUT), code=1)
    assert result["details"]["starts_again"].endswith("panic: cannot read the log"), result
    assert result["verdicts"]["crash_free"] == "holds"


def test_a_failed_restart_is_a_crash_if_no_other_check_judges_it():
    result = run(toy("fails_at_restart", faults=POWER_CUT, checks=["crash_free", "linearizable"]), code=1)
    assert result["details"]["crash_free"].endswith("panic: cannot read the log"), result


def test_an_expected_violation_does_not_cover_a_failed_restart():
    keys = {"faults": POWER_CUT, "expect": {"linearizable": "violated"}}
    run(toy("applies_late", **keys))
    checks = run(toy("applies_late fails_at_restart", **keys), code=1)["checks"]
    assert [check["name"] for check in checks if not check["met"]] == ["starts_again"], checks


def test_a_server_that_hangs_at_a_restart_does_not_start_again():
    result = run(toy("hangs_at_restart", faults=POWER_CUT, checks=["starts_again"], clients=[]), code=1)
    assert "still does not work" in result["details"]["starts_again"], result


def test_a_pause_or_a_stalled_disk_during_a_restart_is_no_hang():
    Path("slow.py").write_text("import os, socket, time\nos.fsync(os.open('a', os.O_CREAT))\n"
                               "time.sleep(1.5)\nlistener = socket.create_server(('', 1))\ntime.sleep(99)\n")
    for fault in ({"at": "2.6s", "pause": "n"}, {"at": "2.4s", "disk": {"of": "n", "sync": "60s"}}):
        file = scenario({"command": "/usr/bin/python3 -S {product}/slow.py"}, faults=[*POWER_CUT, fault],
                        duration="40s", settle="1s", checks=["starts_again"])
        (check,) = json.loads(subprocess.run([PROGRAM, "run", file, "--trust", "--json"],
                                             capture_output=True, check=False).stdout)["checks"]
        assert check["verdict"] in ("holds", "vacuous"), check


def test_terminate_is_no_crash():
    faults = [{"at": "1s", "command": {"of": "leader", "name": "terminate"}}, {"at": "2s", "restart": "n"}]
    verdicts = run(toy(faults=faults))["verdicts"]
    assert verdicts["crash_free"] == verdicts["starts_again"] == "holds", verdicts


def files_after_a_power_cut(code):
    """Runs Python code as a server. Returns its files on an ordered disk, and with survive_any."""
    Path("files.py").write_text(
        "import os, socket, time\nprint(*sorted(os.listdir()), flush=True)\n"
        f"{code}\nlistener = socket.create_server(('', 1))\ntime.sleep(100)\n")
    file = scenario({"command": "/usr/bin/python3 -S {product}/files.py"}, faults=POWER_CUT)
    files = []
    for survive_any in ("false", "true"):
        run(file, "--out", "r.db", "--level", "trace",
            "--set", f'nodes[0].host={{"disk": {{"lazy": true, "survive_any": {survive_any}}}}}')
        files.append(log_lines("r.db")[-1])
    return files


def test_the_sync_of_a_new_file_commits_earlier_renames():
    """ZooKeeper relies on this for its two epoch files."""
    files = files_after_a_power_cut(
        "for name in 'ab':\n    os.fsync(os.open(name + '.tmp', os.O_CREAT | os.O_WRONLY))\n"
        "    os.rename(name + '.tmp', name)")
    assert files == ["a b.tmp", "a.tmp b.tmp"], files


def test_the_sync_of_a_new_file_commits_earlier_new_files():
    """Redis relies on this when its manifest names a new log file."""
    files = files_after_a_power_cut(
        "os.open('log', os.O_CREAT | os.O_WRONLY)\nos.fsync(os.open('manifest', os.O_CREAT | os.O_WRONLY))")
    assert files == ["log manifest", "manifest"], files


def test_redis_serves_an_unsynced_write_after_a_kill():
    need("redis")
    file = ROOT / "scenarios/servers/redis_serves_unsynced_write.json"
    assert run(file)["verdicts"]["linearizable"] == "violated"
    synced = run(file, "--set", 'faults[0]={"at": "900ms", "after": "sync", "kill": "n", "for": "100ms"}',
                 "--set", "expect.linearizable=holds")
    assert synced["verdicts"]["linearizable"] == "holds"


def test_a_saved_test_keeps_the_final_reads_of_other_checks():
    need("redis")
    file = ROOT / "scenarios/servers/redis_serves_unsynced_write.json"
    script = [{"at": f"{at}ms", "append": {"key": 1, "value": at}} for at in (500, 1000)]
    script.append({"at": "2s", "read_list": {"key": 1}})
    fallacy("shrink", file, "--trust", "--test", "--budget", 1, "--out", "test.json",
            "--set", 'checks=["linearizable", "no_lost_writes"]',
            "--set", f"clients[0].script={json.dumps(script)}")
    assert "linearizable" in fallacy("sweep", "test.json", "--trust", code=1)


def test_a_write_in_doubt_is_not_repeated():
    result = run(toy("drops_answers"), "--out", "r.db", "--level", "trace")
    writes = [line for line in log_lines("r.db") if line.startswith("write ")]
    assert result["metrics"]["operations_info"] > 3 and len(writes) == len(set(writes)) > 20


# ---- Commands


def record_a_failed_restart():
    faults = [{"at": "500ms", "pause": "n", "for": "100ms"}, *POWER_CUT]
    file = toy("fails_at_restart", faults=faults, checks=["starts_again"], clients=[], settle="1s")
    fallacy("run", file, "--trust", "--out", "r.db", code=1)
    return file


def test_a_failure_is_explained():
    record_a_failed_restart()
    assert "panic: cannot read the log" in fallacy("explain", "r.db", "--trust")
    points = fallacy("explain", "r.db", "--trust", "--inevitable", "--branches", 2, "--json")["inevitable"]
    assert points["points"][0]["violated"] == 2, points


def long_a_failure_is_shrunk_and_confirmed():
    file = record_a_failed_restart()
    fallacy("shrink", file, "--trust", "--out", "small.json",
            "--set", 'nodes[0].config.command="/usr/bin/python3 -B -S {product}/toy_server.py {arguments}"')
    assert len(json.loads(Path("small.json").read_text())["faults"]) <= 2
    assert "pause" not in Path("small.json").read_text()
    assert "toy_server.py" in Path("small.json").read_text(), "it runs another program"
    assert "Fixed" in fallacy("confirm", "r.db", "--trust", "--futures", 10,
                              "--set", 'nodes[0].config.arguments=""')


def two_failures(product=TOY):
    """Its restart fails with "the index is corrupt", but without the write with "the log is empty"."""
    return scenario({"product": product, "arguments": "fails_by_its_log"}, duration="1s", settle="1s",
                    clients=[{"script": [{"at": "300ms", "write": {"key": 1, "value": 7}}]}],
                    faults=[{"at": "600ms", "kill": "n", "for": "100ms"}], checks=["starts_again"])


def long_confirm_tells_another_failure_from_the_same():
    run(two_failures(), "--out", "r.db", code=1)
    words = ["confirm", "r.db", "--trust", "--futures", 2]
    same = fallacy(*words, "--json", code=1)
    assert (same["verdict"], same["other_failure"]) == ("not_fixed", None), same
    words += ["--set", "nodes[0].config.arguments=fails_at_restart"]
    other = fallacy(*words, "--json", code=1)
    assert other["verdict"] == "replaced" and "cannot read the log" in other["other_failure"], other
    assert "Replaced, not fixed" in fallacy(*words, code=1)


def long_saved_files_keep_the_failure_in_another_checkout():
    shutil.copytree(TOY, "first/toy")
    os.mkdir("first/found")
    os.rename(two_failures("./toy"), "first/s.json")
    fallacy("shrink", "first/s.json", "--trust", "--budget", 5000000, "--out", "first/small.json")
    fallacy("shrink", "first/s.json", "--trust", "--test", "--budget", 1, "--out", "first/found/test.json")
    os.rename("first", "second")
    assert "the index is corrupt" in run("second/small.json")["details"]["starts_again"]
    assert "the index is corrupt" in fallacy("test", "second/found", "--trust", code=1)


def test_replay_names_a_changed_import_whose_writes_change_the_hash():
    os.mkdir("parts")
    Path("parts/value.py").write_text("TEXT = 'a'\n")
    Path("outside").write_text("1")
    Path("main.py").write_text(
        f"import socket, time, parts.value\nopen({os.path.abspath('outside')!r}).read()\n"
        "open('f', 'w').write(parts.value.TEXT)\n"
        "listener = socket.create_server(('', 1))\ntime.sleep(1000)\n")
    run(scenario({"command": "/usr/bin/python3 -BS {product}/main.py"}, faults=POWER_CUT), "--out", "r.db")
    Path("parts/value.py").write_text("TEXT = 'b'\n")
    Path("outside").write_text("2")
    done = subprocess.run([PROGRAM, "replay", "r.db", "--trust"], capture_output=True, text=True, check=False)
    assert done.returncode == 1 and done.stderr.count("has changed") == 2, done
    assert "parts/value.py has changed" in done.stderr and "outside has changed" in done.stderr, done


def test_a_power_cut_names_the_files_that_it_damages():
    files_after_a_power_cut("f = os.open('f', os.O_CREAT | os.O_WRONLY)\nos.fsync(f)\nos.write(f, b'abc')")
    told = [line for line in log_lines("r.db") if line.startswith("the power cut")]
    assert len(told) == 1 and "left /data/f with 0 bytes instead of 3 (last written at" in told[0], told


def test_replay_names_a_changed_adapter():
    shutil.copytree(TOY, "mine")
    fallacy("run", scenario({"product": "mine/product.json"}), "--trust", "--out", "r.db")
    assert "changed" not in fallacy("replay", "r.db", "--trust")
    with open("mine/toy_adapter.py", "a") as file:
        file.write("# Changed.\n")
    done = subprocess.run([PROGRAM, "replay", "r.db", "--trust"], capture_output=True, text=True, check=False)
    assert "toy_adapter.py of the product toy has changed" in done.stderr, done


# ---- Bad input


def test_a_server_needs_trust():
    for config in ({"product": "etcd"}, {"command": "true"}):
        assert "--trust" in fallacy("run", scenario(config), code=2)


def test_a_missing_release_names_the_remedy():
    file = scenario({"product": "etcd", "version": "3.4.16"})
    output = fallacy("run", file, "--trust", code=2, FALLACY_CACHE=os.getcwd())
    assert "run `fallacy servers get etcd 3.4.16`" in output and os.listdir() == [file]


def test_wrong_settings_are_refused_before_the_run():
    refused({}, 'needs the setting "product" or "command"')
    refused({"product": "etc"}, 'there is no product "etc"')
    refused({"product": "etcd", "binary": "nowhere"}, "nowhere does not exist")
    refused({"product": "etcd", "version": "../redis"}, "expected a version")
    refused({"product": "etcd", "arguments": "{adress}"}, "no placeholder {adress}")
    refused({"product": "etcd", "configuration": "a=1"}, '"configuration" has no effect')
    refused({"command": "/usr/bin/nowhere --fast"}, "/usr/bin/nowhere, which is not installed")


def test_a_wrong_description_is_refused():
    for keys, part in [('"prot": 1', 'product.json:1:42: there is no key "prot"; did you mean "port"?'),
                       ('"log": [{"match": "("}]', 'the pattern "(" is invalid'),
                       (r'"log": [{"match": "term \\d+"}]', "write [0-9]"),
                       ('"checks": ["fast"]', 'there is no check "fast"'),
                       ('"files": {"a": ""}', "must begin with /")]:
        Path("product.json").write_text('{"name": "a", "command": "true", ' + keys + "}")
        refused({"product": "product.json"}, part, clients=[])


def test_a_server_that_cannot_work_is_no_finding():
    refused({"command": "nowhere"}, "exited with code 127 before it listened", "not found")
    refused({"command": "echo wrong flag; exit 3"}, "exited with code 3 before it listened: wrong flag")
    refused({"command": "sleep 100"}, "did not listen on any port within 30 s")
    refused({"product": TOY, "adapter": "echo hello; sleep 100"}, "wrote an invalid message: hello")
    refused({"product": TOY, "adapter": "false"}, "has an adapter that exited with code 1")
    refused({"product": TOY}, "does not support the operation cas", clients=[{"operations": {"cas": 1}}])


def test_a_wrong_port_is_no_finding_in_a_short_run():
    toy_files = (Path(TOY) / "product.json").read_text().replace("{product}", TOY)
    Path("product.json").write_text(toy_files.replace("7000", "7001"))
    refused({"product": "product.json"}, "did not listen on port 7001 before the end", settle="5s")


def test_a_file_of_the_description_hides_a_real_one():
    real = Path("real.conf").resolve()
    real.write_text("real\n")
    Path("product.json").write_text(json.dumps(
        {"name": "a", "command": f"cat {real}; exit 3", "files": {str(real): ["described"]}}))
    refused({"product": "product.json"}, "before it listened: described", clients=[])
    assert real.read_text() == "real\n"


def test_a_placeholder_may_contain_itself():
    Path("product.json").write_text('{"name": "a", "command": "echo {peers}; exit 3", "peer": "a{peers}"}')
    refused({"product": "product.json"}, "exited with code 3 before it listened: aa{peers}", clients=[])


def test_a_daemon_is_told_to_stay_in_the_foreground():
    refused({"command": "sleep 100 & exit 0"}, "must stay in the foreground")


def test_a_sweep_and_a_lab_stop_if_the_server_cannot_work():
    file = scenario({"command": "true; exit 3"})
    result = fallacy("sweep", file, "--trust", "--seeds", "1..1000", "--jobs", 1, "--json", code=2)
    assert 3 <= result["seeds"] < 100 and result["stopped"] and not result["met"], result
    assert "no verdict" in fallacy("sweep", file, "--trust", "--seeds", "1..2", code=2)
    assert "exited with code 3" in fallacy("lab", file, "--trust", "--vary", "nodes[0].config.cpus=1,2",
                                           "--seeds", "1..2", code=2)


def test_a_recording_without_trust_asks_only_for_that():
    run(toy(), "--out", "r.db")
    output = fallacy("replay", "r.db", code=2)
    assert "add --trust" in output and "does not load" not in output, output


def test_extensions_are_listed():
    schema = fallacy("list", "schema")
    for topic in ("operations", "checks"):
        rows = fallacy("list", topic, "--json")[topic]
        names = [row["name"] for row in rows if row["section"].endswith("extension etcd")]
        assert names and all(f'"{name}"' in schema for name in names), names


# ---- fallacy servers


def test_get_names_what_is_missing():
    os.mkdir("bin")
    os.symlink(os.path.realpath(sys.executable), "bin/python3")
    alone = {"FALLACY_CACHE": os.getcwd(), "PATH": os.path.abspath("bin")}
    assert "mvn, which is not installed" in fallacy("servers", "get", "kafka", code=2, **alone)
    assert "no source has the version 9" in fallacy("servers", "get", "etcd", "9", code=2, **alone)
    assert "expected a version" in fallacy("servers", "get", "etcd", "..", code=2, **alone)
    assert fallacy("servers", "list", "--json", **alone)["releases"] == []


def test_get_refuses_malformed_sources():
    Path("product.json").write_text('{"name": "a", "command": "true", '
                                    '"sources": [{"from": "maven", "default": "1", "artifacts": ["a"]}]}')
    output = fallacy("servers", "get", "product.json", code=2, FALLACY_CACHE=os.getcwd())
    assert "wrong form" in output and "Traceback" not in output, output


def mock_maven():
    os.mkdir("bin")
    Path("bin/mvn").write_text(f"#!/bin/sh\necho called >>'{os.getcwd()}/calls'\nsleep 0.3\n"
                               "mkdir release/jars && echo jar >release/jars/a.jar\n")
    os.chmod("bin/mvn", 0o755)
    return {"FALLACY_CACHE": os.getcwd(), "PATH": os.path.abspath("bin") + ":" + os.environ["PATH"]}


def test_get_repairs_a_damaged_release():
    mock = mock_maven()
    jar = Path(fallacy("servers", "get", "kafka", "--json", **mock)["folder"], "jars/a.jar")
    for damage in (jar.unlink, lambda: jar.write_text("cut"), jar.parent.with_name("release.json").unlink):
        damage()
        assert "is damaged" in fallacy("servers", "get", "kafka", **mock) and jar.read_text() == "jar\n"
    assert "damaged" not in fallacy("servers", "get", "kafka", **mock)


def test_two_gets_at_once_fetch_once():
    mock = mock_maven()
    both = [subprocess.Popen([PROGRAM, "servers", "get", "kafka"], env={**os.environ, **mock},
                             stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for _ in range(2)]
    assert [each.wait() for each in both] == [0, 0] and Path("calls").read_text() == "called\n"
    [release] = fallacy("servers", "list", "--json", **mock)["releases"]
    assert (release["version"], release["default"]) == ("4.1.1", True)


# ---- Real products


def catalogue(product, name, *words):
    need(product)
    return run(ROOT / f"scenarios/servers/{name}.json", *words)


def test_etcd_elects_a_new_leader_and_replays():
    need("etcd")
    output = fallacy("run", ROOT / "scenarios/servers/etcd_leader_cut_off.json", "--trust", "--out", "r.db")
    assert re.search(r"Real servers in group n: etcd 3\.\d+", output), output
    assert len(set(re.findall(r"(n\d): .*became leader at term", output))) >= 2, output
    release = fallacy("servers", "get", "etcd", "--json")["folder"]
    shutil.copytree(release, "another cache/servers/etcd/default", copy_function=shutil.copy)
    fallacy("replay", "r.db", "--trust", FALLACY_CACHE=os.path.abspath("another cache"), LANG="de_DE.UTF-8")


def test_etcd_local_reads_are_not_linearizable():
    need("etcd")
    config = {"product": "etcd", "adapter_arguments": "reads=serializable"}
    result = run(scenario(
        config, duration="8s", nodes=[{"kind": "server", "name": "n", "count": 3, "config": config}],
        clients=[{"count": 6, "rate": "30/s", "start": "2s", "prefer": "random", "timeout": "200ms"}],
        faults=[{"at": "3s", "partition": ["n1", ["n2", "n3"]], "for": "4s"}]), code=1)
    assert result["verdicts"]["linearizable"] == "violated"
    assert result["verdicts"]["no_lost_writes"] == "holds"


def test_etcd_transactions_are_strictly_serializable():
    need("etcd")
    clients = [{"count": 5, "rate": "50/s", "operations": {"txn": 1}}]
    expect = {"strict_serializable": "holds", "no_lost_writes": "holds"}
    run(scenario({"product": "etcd"}, clients=clients, faults=POWER_CUT, checks=[], expect=expect))


def long_etcd_keeps_the_guarantees_of_its_api():
    need("etcd", "3.6.17")
    result = run(ROOT / "scenarios/servers/swarm_etcd_api.json", "--set", 'nodes[0].config.version="3.6.17"')
    own = [name for name in result["verdicts"] if name.startswith(("revisions_", "watch_", "leases_"))]
    assert [result["verdicts"][name] for name in own] == ["holds"] * 10, result


def long_a_deposed_etcd_leader_renews_a_lease():
    need("etcd", "3.6.17")
    run(ROOT / "scenarios/servers/etcd_deposed_leader_renews.json")


def long_a_former_etcd_leader_revokes_renewed_leases():
    need("etcd", "3.6.17")
    file = ROOT / "scenarios/servers/etcd_follower_revokes_leases.json"
    assert "leases_last violated" in fallacy("sweep", file, "--trust", "--jobs", 1, code=1)


def long_etcd_never_serves_after_a_kill_in_its_first_start():
    need("etcd", "3.6.17")
    file = ROOT / "scenarios/servers/etcd_killed_in_first_start.json"
    assert run(file)["verdicts"]["liveness"] == "stuck"
    later = run(file, "--set", 'faults[0]={"at": "1s", "kill": "n", "for": "100ms"}',
                "--set", "expect.liveness=holds")
    assert later["verdicts"]["liveness"] == "holds"


def long_zookeeper_never_starts_after_a_kill_before_its_new_epoch():
    need("zookeeper", "3.9.3")
    file = ROOT / "scenarios/servers/zookeeper_killed_before_new_epoch.json"
    assert run(file)["verdicts"]["starts_again"] == "violated"
    later = run(file, "--set", "faults[1].after=rename", "--set", "faults[1].file=currentEpoch",
                "--set", "expect.starts_again=holds")
    assert later["verdicts"]["starts_again"] == "holds"


def long_a_hunt_cuts_the_power_during_a_stalled_sync():
    need("etcd", "3.4.16")
    group = {"kind": "server", "count": 1, "config": {"product": "etcd", "version": "3.4.16"}}
    Path("system.json").write_text(json.dumps({"nodes": [group], "checks": ["no_lost_writes"]}))
    words = ("--seeds", "1..80", "--jobs", 1, "--findings", 1, "--budget", 0)
    result = fallacy("hunt", "system.json", "--trust", "--json", *words, code=1)
    assert [finding["check"] for finding in result["findings"]] == ["no_lost_writes"], result


def long_etcd_swarm():
    need("etcd")
    fallacy("sweep", ROOT / "scenarios/servers/swarm_etcd.json", "--trust", "--seeds", "1..6", "--jobs", 1)


def long_redis_loses_writes_unless_it_syncs():
    assert catalogue("redis", "redis_power_cut", "--check-determinism")["metrics"]["acked_lost"] > 0
    catalogue("redis", "redis_power_cut", "--set", 'nodes[0].config.configuration="appendfsync always"',
              "--set", "expect.no_lost_writes=holds")


def long_zookeeper_elects_a_new_leader():
    assert catalogue("zookeeper", "zookeeper_leader_killed")["metrics"]["leader_changes"] >= 2


def long_zookeeper_swarm():
    assert catalogue("zookeeper", "swarm_zookeeper")["metrics"]["operations_ok"] > 200


def long_kafka_elects_a_new_leader():
    assert catalogue("kafka", "kafka_leader_killed")["metrics"]["leader_changes"] >= 2


def long_members_change():
    for product, name in (("etcd", "etcd_member_replaced"), ("zookeeper", "zookeeper_reconfigured")):
        need(product)
        assert not run(name)["gaps"]


def long_nats_is_a_product_of_its_own():
    need("nats")
    assert run(ROOT / "docs/examples/nats/leader_killed.json")["metrics"]["operations_ok"] > 100


def fails_until_fixed(bug):
    for is_fixed in (False, True):
        need(bug.product, bug.settings(is_fixed)["version"])
    run(toy())  # Skips the test where servers cannot run.
    seeds = range(1, bug.seeds + 1)
    assert any(bug.shows_in(bug.run(PROGRAM, seed, is_fixed=False)) for seed in seeds), "no seed fails"
    for seed in seeds:
        result = bug.run(PROGRAM, seed, is_fixed=True)
        assert bug.passes_in(result), result


globals().update({f"long_bug_{bug.name}": partial(fails_until_fixed, bug) for bug in corpus.bugs()})


def long_every_bug_is_listed():
    assert {path.stem for path in corpus.FOLDER.glob("*.json")} == {bug.name for bug in corpus.bugs()}


def main():
    prefix = "long_" if "--long" in sys.argv else "test_"
    wanted = [word for word in sys.argv[2:] if word != "--long"] or [""]
    tap.run({name: test for name, test in globals().items() if any(word in name for word in wanted)}, prefix)


main()
