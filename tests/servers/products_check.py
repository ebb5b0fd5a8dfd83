"""Log rules, panics, operations and upgrades of servers and services. Prints TAP; the program is $FALLACY."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402

PROGRAM = os.path.abspath(os.environ["FALLACY"])
TOY = Path(__file__).resolve().parent / "toy"
PYTHON = "/usr/bin/python3 -B -S"
KINDS = ("server", "service")


def python(code):
    return f"{PYTHON} -c {shlex.quote(code)}"


LISTEN = python("import _socket, time; s = _socket.socket(); s.bind(('', 80)); s.listen(); time.sleep(999)")
THREAD = python("import threading; threading.Thread(target=lambda: 1 / 0).start()")


def run(group, code=0, says="", words=("run",), **keys):
    scenario = {"title": "t", "why": "w", "duration": "3s", "nodes": [group], **keys}
    Path("s.json").write_text(json.dumps(scenario))
    done = subprocess.run([PROGRAM, *words, "s.json", "--trust"], capture_output=True, text=True,
                          timeout=100, check=False)
    text = " ".join((done.stdout + done.stderr).split())
    assert done.returncode == code and says in text, f"{group}: exit code {done.returncode}: {text}"
    return text


def server(product, count=1, **config):
    Path("product.json").write_text(json.dumps({"name": "p", **product}))
    return {"kind": "server", "name": "n", "count": count, "config": {"product": "./product.json", **config}}


def doing(kind, script, count=1, operations=None, **config):
    """Nodes that listen, and run the script after a second."""
    Path("do.sh").write_text(f"{LISTEN} &\nsleep 1\n{script}\nwait")
    own = {"operations": operations} if operations else {}
    if kind == "server":
        return server({"command": "sh {product}/do.sh", "checks": [], **own}, count, **config)
    return {"kind": kind, "name": "n", "count": count, "config": {"command": "sh do.sh", **own, **config}}


def printing(text):
    return f"echo {shlex.quote(text)} >&2"


def rule(match, key):
    return {"match": match, key: True}


def command(name, at="1s", of="n1", **keys):
    return {"at": at, "command": {"of": of, "name": name, **keys}}


# ---- Panics

UNCAUGHT = [
    "panic: boom\n\ngoroutine 7 [running]:\nmain.work()",
    "2026/01/01 00:00:01 http: panic serving 10.0.0.2:4: boom\ngoroutine 7 [running]:",
    "thread 'worker' (12) panicked at src/main.rs:2:5:\nboom",
    "thread '<unnamed>' panicked at 'boom', src/main.rs:2:5",
    'Exception in thread "pool-1" java.lang.IllegalStateException: boom',
    "/a.js:1\nthrow e\n^\n\nError: boom\n    at f (/a.js:1:7)\n\nNode.js v18.19.0",
    "terminate called after throwing an instance of 'boom'",
    "SUMMARY: AddressSanitizer: boom",
]
HANDLED = """panic: recovered
goroutine 1 [running]:
runtime/debug.Stack()
WARN Exception in thread pool, retrying
java.io.IOException: reset
\tat Main.run(Main.java:3)
Error: reset
    at f (/a.js:1:7)
Node.js v18.19.0
panic: false"""


def test_a_panic_of_a_worker_is_a_crash_unless_it_is_allowed():
    for kind in KINDS:
        for text in UNCAUGHT:
            run(doing(kind, printing(text)), 1, "boom")
        allowed = [rule("boom", "allow")]
        run(doing(kind, printing("\n".join(UNCAUGHT)) + "; exit 2", log=allowed))
        run(doing(kind, printing(UNCAUGHT[0]) + ";" + THREAD, log=allowed), 1, "error: ZeroDivisionError")


def test_python_loses_a_process_or_a_task():
    for code in ("import multiprocessing as m; m.Process(target=lambda: 1 / 0).start()",
                 "import asyncio as a\nasync def f(): 1 / 0\nasync def g(): a.create_task(f())\na.run(g())"):
        run(doing("service", python(code)), 1, "uncaught error: ZeroDivisionError")


def test_a_handled_exception_is_no_crash():
    logged = python("import logging\ntry: 1 / 0\nexcept Exception: logging.exception('retrying')")
    for kind in KINDS:
        run(doing(kind, f"{printing(HANDLED)}; {logged}"))


def test_a_disk_error_excuses_a_panic():
    faults = [{"at": "500ms", "disk": {"of": "n", "write_error": "100%"}}]
    for kind in KINDS:
        for then in ("", "exit 2"):
            run(doing(kind, f"echo a >/data/a; {printing(UNCAUGHT[0])}; {then}"), faults=faults)


def test_a_restart_policy_covers_a_panic_only_during_the_set_up():
    run(doing("service", python("1 / 0") + "; exit 1", restart="always"), 1, "ZeroDivisionError")
    group = doing("service", "exit 1", restart="always")
    group["config"]["command"] = f"mkdir /data/a && {printing(UNCAUGHT[0])} && sleep 1 && exit 2; sh do.sh"
    run(group)


def test_an_adapter_is_not_the_server():
    group = doing("server", "", adapter=f"{THREAD}; {PYTHON} {TOY}/toy_adapter.py")
    run(group, checks=["crash_free"])


def test_a_test_that_passes_may_not_lose_a_thread():
    def test(line, **config):
        return {"kind": "test", "config": {"command": line, **config}}

    run(test(THREAD), 1, "tests_pass")
    run(test(THREAD, accept=["ZeroDivisionError"]))
    run(test(printing(UNCAUGHT[2] + "\ntest result: ok. 1 passed; 0 failed")))
    assert "uncaught" not in run(test(printing(UNCAUGHT[2]) + "; exit 101"), 1, "tests_pass")


# ---- Rules


def test_never():
    for kind in KINDS:
        never = rule("corrupt", "never")
        run(doing(kind, "echo corrupt page", log=[never]), 1, "forbidden line: corrupt page")
        run(doing(kind, "echo a; echo corrupt tail", log=[never, rule("tail", "allow")]))


def test_sometimes_needs_one_node_and_one_seed_for_each_rule():
    rules = [rule("^n1", "sometimes"), rule("^n2", "sometimes")]
    coin = python("import os; print('n%d' % (os.urandom(1)[0] % 2 + 1))")
    for kind in KINDS:
        run(doing(kind, "uname -n", 2, log=rules), expect={"log_sometimes": "holds"})
        group = doing(kind, coin, log=[*rules, rule("^n3", "never")])
        assert "never tested: log_sometimes" in run(group, 1, "matched no log line of n")
        run(group, words=("sweep", "--seeds", "1..8"))


def test_agree():
    rules = [rule("entry (.*) is (.*)", "agree")]
    for kind in KINDS:
        run(doing(kind, "echo entry 1 is a; echo entry 2 is b", 2, log=rules), expect={"log_agrees": "holds"})
        run(doing(kind, "echo entry 1 is $(uname -n)", 2, log=rules), 1, "another value for this index")


def test_bad_input():
    for kind in KINDS:
        for log, says in (([rule("(", "never")], "invalid"), ([rule("(a)", "agree")], "two groups"),
                          ([rule("a", "nevr")], "never"), ([1], "object"), ("a", "array")):
            run(doing(kind, "", log=log), 2, says)
        run(doing(kind, "", operations={"upgrade": "true"}), 2, "of this name already")
        run(doing(kind, "", 2, {"a": "no-such-program"}), 2, "operation a", faults=[command("a")])
    run(server({"command": "{binary}"}, upgrade="./missing"), 2, "does not exist")


# ---- Operations and upgrades


def test_an_operation_must_succeed_once():
    for kind in KINDS:
        group = doing(kind, "", 2, {"move": "test $FALLACY_PEER = n2", "unused": "false"})
        failing = command("move", argument="n1")
        run(group, 1, "operation move of n never succeeded", faults=[failing])
        run(group, faults=[failing, command("move", "2s", argument="n2")])


def test_a_removed_member_may_exit():
    run(doing("server", "echo bye; sleep 5; exit 1", log=[rule("bye", "removed")]), duration="9s")


def two_versions(old, new, count=1, **product):
    for name, script in (("old", old), ("new", new)):
        Path(name).write_text(f"#!/bin/sh\n{script}\nexec {PYTHON} {TOY}/toy_server.py")
        Path(name).chmod(0o755)
    product = {"command": "{binary}", "adapter": f"{PYTHON} {TOY}/toy_adapter.py",
               "checks": ["linearizable", "no_lost_writes", "starts_again"], **product}
    return server(product, count, binary="./old", upgrade="./new")


def test_an_upgrade_keeps_the_data_and_outlasts_a_kill():
    keys = {"faults": [command("upgrade", of="n"), {"at": "12s", "kill": "n", "for": "100ms"}],
            "duration": "13s", "clients": [{"rate": "5/s"}]}
    for old in ("", "trap '' TERM"):
        run(two_versions(f"mkdir once || exit 1; {old}", ""), 0, "the second version starts", **keys)
    run(two_versions("", "echo unknown format; exit 1"), 1, "does not start again", **keys)


def test_a_hunt_draws_operations_and_upgrades():
    group = two_versions("", "test -e backup && exit 1", operations={"back_up": "touch backup"})
    words = ("hunt", "--seeds", "1..8", "--findings", "1", "--budget", "0", "--out", "found")
    run(group, 1, "does not start again", words, clients=[{"rate": "5/s"}])


def test_each_replica_must_catch_up():
    shutil.copytree(TOY, ".", dirs_exist_ok=True)
    product = {"command": PYTHON + " {product}/toy_quorum.py {name} {peers} {arguments}",
               "adapter": PYTHON + " {product}/toy_adapter.py", "checks": ["liveness"],
               "log": [{"match": "leads", "role": "leader"}, {"match": "stands", "role": "candidate"}]}
    clients = [{"count": 60, "limit": 3, "timeout": "200ms", "operations": {"write": 1}}]
    for count in (3, 5):
        run(server(product, count), clients=clients, expect={"catches_up": "holds"})
        run(server(product, count, arguments=f"n{count}"), 1, f"n{count} does not catch up", clients=clients)
    run(server({**product, "catches_up": False}, 3, arguments="n3"), clients=clients)


tap.run(globals(), "test_")
