"""Hunts of scenarios with a test. usage: hunt_check.py [PREFIX]

Prints TAP. The program is $FALLACY. The prefix is test_, or example_ for docs/examples/charge.
"""

import json
import os
import re
import signal
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))
import tap  # noqa: E402

PROGRAM = os.path.abspath(os.environ["FALLACY"])
SERVER = """from _socket import *
s = socket(); s.setsockopt(SOL_SOCKET, SO_REUSEADDR, 1); s.bind(("", 80)); s.listen()
while True:
    c = socket(fileno=s._accept()[0])
    try:
        request = c.recv(99)
        with open("/data/items", "ab") as f: f.write(request[4:5] if request[:3] == b"ADD" else b"")
        c.send(b"%d" % len(list(open("/data/items").read())))
    except OSError: pass
    c.close()
"""
CLIENT = """from _socket import *
import time
def ask(request):
    while True:
        try:
            s = socket(); s.settimeout(1); s.connect(("db", 80))
            s.send(request + b" hunter2-token\\r\\nAuthorization: Basic aHVudGVyMg\\r\\n")
            return int(s.recv(99))
        except (OSError, ValueError): time.sleep(0.5)
ask(b"ADD a")
assert ask(b"ADD b") == 2, "wrong count"
"""


def fallacy(*words, code=0, says=()):
    done = subprocess.run([PROGRAM, *words], capture_output=True, text=True, timeout=500, check=False,
                          env={**os.environ, "PATH": "/usr/bin:/bin"})
    text = done.stdout + done.stderr
    assert done.returncode == code and all(part in text for part in says), (done.returncode, text)
    return done.stdout


def edit(file, old, new):
    assert old in Path(file).read_text()
    Path(file).write_text(Path(file).read_text().replace(old, new))


def write_project(fixed=False, more=""):
    Path("p").mkdir()
    Path("p/server.py").write_text(SERVER.replace("list(", "set(") if fixed else SERVER)
    Path("p/client.py").write_text(CLIENT)
    Path("p/compose.yaml").write_text("""services:
  db:
    command: /usr/bin/python3 -S server.py
    environment: {TOKEN: hunter2-token}
""" + more)


def hunt(*words, seeds="1..3", **expected):
    return fallacy("hunt", "p/compose.yaml", "--jobs=1", "--seeds", seeds, "--out=p/findings", *words,
                   "--", "python3", "-S", "client.py", **expected)


def first_finding(*words, **keys):
    return json.loads(hunt("--findings=1", "--json", *words, code=1, **keys))["findings"][0]


def test_a_lost_reply_is_explained_and_its_test_lasts():
    write_project()
    found = first_finding()
    assert [fault["disconnect"] for fault in found["faults"]] == ["db"], found
    text = Path(found["explanation"]).read_text()
    assert all(part in text for part in ["db:80 has a reply in flight", "ADD", "${TOKEN}", "Traceback"]), text
    assert not re.search("hunter2|aHVudGVyMg", text + Path(found["test"]).read_text())
    fallacy(*found["replay"].split()[1:], says=["wrong count"])
    os.rename("p", "moved")
    edit("moved/client.py", 'ask(b"ADD a")', 'time.sleep(3)\nfor _ in range(4): ask(b"GET")\nask(b"ADD a")')
    fallacy("test", "moved/findings", "--trust", "--junit=r.xml", code=1)
    assert "wrong count" in Path("r.xml").read_text()
    edit("moved/server.py", "list(", "set(")
    fallacy("test", "moved/findings", "--trust")


def test_the_fixed_system_survives_each_default_fault():
    write_project(True, "    x-fallacy: {operations: {save: sync}, upgrade: {environment: {V: '2'}}}\n")
    Path("p/client.py").write_text(CLIENT + "time.sleep(1)")  # The operation needs time to end.
    result = json.loads(hunt("--json", seeds="1..9"))
    assert set(result["faults"]) == {"disconnect", "kill", "hold", "pause", "link", "partition", "command"}
    assert result["seeds"] == 9 and not Path("p/findings").exists()
    assert json.loads(hunt("--json", "--faults=clock_step,clock_drift,restart"))["seeds"] == 3


def test_faults_end_before_a_long_test_does():
    write_project(True)
    Path("p/client.py").write_text(CLIENT.replace("import time", "import time; end = time.time() + 20") + """
while time.time() < end: ask(b"GET"); time.sleep(1)
end = time.time() + 0.1; ask(b"GET"); assert time.time() < end""")
    hunt("--faults=kill,lost_reply", says=["Faults end after 16", "test -> db"])


def test_a_failure_without_faults_is_bad_input():
    write_project()
    edit("p/client.py", "== 2", "== 3")
    hunt(code=2, says=["fails without any fault", "Traceback"])


def test_a_failure_shows_its_own_lines_and_the_warnings():
    write_project(more="    hostname: db${UNSET_SUFFIX}\n")
    Path("p/client.py").write_text("""print("before\\n" * 50 + "the clue\\n--- FAIL: TestA (0.00s)")
print("    a_test.go:1: wrong count\\n" + "after\\n" * 50); raise SystemExit(1)""")
    hunt(code=2, says=["the clue", "later lines", "UNSET_SUFFIX is not set"])


def test_a_node_error_without_a_message_shows_its_code():
    write_project()
    Path("p/client.py").write_text("""print("not ok 1 - a\\n  error: ''\\n  code: 'EPIPE'")
raise SystemExit(1)""")
    hunt(code=2, says=["failed in a: EPIPE"])


def test_a_run_that_skips_or_is_cut_short_has_not_survived():
    write_project()
    edit("p/client.py", "time.sleep(0.5)", "print('=== 1 skipped in 0.01s ==='); raise SystemExit")
    hunt("--faults=lost_reply", code=1, says=["despite faults in 0"])
    edit("p/client.py", "raise SystemExit", "raise SystemExit(127)")
    hunt("--faults=lost_reply,kill,pause", seeds="1..6", code=1, says=["most seeds were cut short"])


def test_a_drawn_operation_names_a_peer():
    write_project(more="""    scale: 2
    x-fallacy: {operations: {join: 'test $$FALLACY_PEER'}}
""")
    Path("p/client.py").write_text(CLIENT.split("assert")[0] + "time.sleep(1)")
    hunt("--faults=operations")


def test_secrets_in_files_and_parameters_are_masked():
    write_project(more="    secrets: [s]\nsecrets: {s: {file: s.txt}}\n")
    edit("p/compose.yaml", "TOKEN: hunter2-token", "PW: one, DSN: user=u password=two ssl=no")
    Path("p/s.txt").write_text("three\n")
    Path("p/client.py").write_text("assert False, 'one two three'")
    hunt(code=2, says=["${PW} ${DSN} ${secrets.s}"])


def test_a_hunt_spares_the_folder_of_another():
    write_project()
    words = [PROGRAM, "hunt", "p/compose.yaml", "--jobs=1", "--out=p/findings", "--", "true"]
    with subprocess.Popen(words, stdout=subprocess.PIPE) as idle:
        try:
            idle.stdout.readline()
            first_finding("--budget=0")
        finally:
            idle.send_signal(signal.SIGINT)
            idle.communicate()
    assert Path("p/findings/.fallacy").exists()


def test_a_hasty_finding_says_so_and_needs_only_trust():
    write_project()
    Path("p/findings").mkdir()
    hunt("--budget=0", "--findings=1", code=1, says=["fewer faults or none"])
    assert Path("p/findings/.fallacy").exists()
    refused = subprocess.run([PROGRAM, "test", "p/findings"], capture_output=True, text=True, check=False)
    assert all("--trust" in line for line in refused.stderr.strip().split("\n")), refused.stderr


def test_a_test_without_services_says_so():
    Path("s.json").write_text('{"nodes": [{"kind": "test", "config": {"command": "true"}}]}')
    fallacy("hunt", "s.json", "--trust", "--seeds=1..1", says=["no data with any service"])


def test_accepting_or_sparing_everything_is_no_all_clear():
    write_project(more="x-fallacy: {faults: [lost_reply]}\n")
    accept = re.search("--accept '(.*)'", hunt("--budget=0", code=1))[1]
    hunt("--accept", accept, code=1, says=["Inconclusive: 0 findings", "failures were accepted"])
    hunt("--accept", accept, "--faults=lost_reply,disconnect", seeds="1..8", says=["an accepted failure"])
    hunt("--spare=db", code=1, says=["no fault struck"])
    hunt("--spare=dc", code=2, says=["no service 'dc'"])
    hunt("--faults=fire", code=2, says=["no fault family 'fire'"])
    hunt("--accept", "", code=2)


def test_a_power_cut_names_the_damaged_file():
    write_project(True)
    text = Path(first_finding("--faults=crash", seeds="1..30")["explanation"]).read_text()
    assert "Files that a power cut damaged" in text and "/data/items" in text, text


def test_shrinking_leaves_one_short_fault():
    write_project()
    late = {"at": "0s", "after": "send", "to": "db", "hold": {"from": "test", "to": "db"}, "for": "1min"}
    scenario = {"title": "t", "why": "w", "faults_from": "test", "duration": "2min", "nodes": [
        {"kind": "service", "name": "db", "config": {"command": "python3 -S server.py"}},
        {"kind": "test", "config": {"command": "python3 -S client.py"}}],
        "faults": [late], "swarm": {"group": "db", "families": ["pause"], "off": 0, "after": "90s"}}
    Path("p/s.json").write_text(json.dumps(scenario))
    fallacy("shrink", "p/s.json", "--trust", "--out=small.json")
    (fault,) = json.loads(Path("small.json").read_text())["faults"]
    assert re.fullmatch(r"1(\.\d)?s|1\d00ms", fault["for"]), fault
    fallacy("shrink", "small.json", "--trust", "--test", "--out=t.json")
    fallacy("test", "t.json", "--trust", code=1, says=["wrong count"])
    for change, message in [("to=dc", "name of a node"), ("after=sync", '"send"'), ("skip=3..1", "skip")]:
        fallacy("run", "p/s.json", "--trust", "--set", "faults[0]." + change, code=2, says=[message])


def test_the_faults_of_a_scenario_keep_their_clock():
    write_project()
    Path("p/s.json").write_text(json.dumps({"faults": [{"at": "1s", "pause": "db", "for": "1ms"}], "nodes": [
        {"kind": "service", "name": "db", "config": {"command": "python3 -S server.py"}},
        {"kind": "test", "config": {"prepare": "sleep 5", "command": "python3 -S client.py"}}]}))
    fallacy("hunt", "p/s.json", "--trust", "--seeds=1..1", "--budget=0", code=1, says=["wrong count"])
    assert "faults_from" not in Path("findings/tests_pass-1.json").read_text()


def test_each_command_names_what_is_not_simulated():
    write_project()
    edit("p/client.py", "import time", "import time, ctypes; ctypes.CDLL(None).acct(None)")
    test = first_finding("--budget=0")["test"]
    hunt("--budget=0", seeds="1..1", code=1, says=["acct"])
    fallacy("sweep", test, "--trust", "--seeds=1..1", code=1, says=["acct"])
    assert "acct" in str(json.loads(fallacy("explain", test, "--trust", "--json"))["not_simulated"])


def example_charges_twice_until_it_is_fixed():
    if subprocess.run(["/usr/bin/python3", "-c", "import psycopg2, pytest"], check=False).returncode:
        raise tap.Skip("python3-psycopg2 or python3-pytest is missing")
    subprocess.run([ROOT / "tests/tools/example", "charge"], stdout=sys.stderr, check=True)
    os.chdir("charge")
    fallacy("hunt", "compose.yaml", "--findings=1", "--jobs=1", "--budget=0", "--seeds=1..20",
            "--", "pytest", code=1, says=["assert [500, 500"])
    subprocess.run(["patch", "-sp1", "-i", "fix.patch"], check=True)
    fallacy("test", "findings", "--trust")


tap.run(globals(), *sys.argv[1:])
