"""The kinds service and test. usage: services_check.py [PREFIX]

Prints TAP. The program is $FALLACY. The prefix is test_, runner_ (the five test runners) or release_.
"""

import json
import os
import shutil
import subprocess
import sys
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
import runners
import tap

PROGRAM = os.path.abspath(os.environ["FALLACY"])
IDLE = "sleep 9999"


def python(code):
    return ["/usr/bin/python3", "-Sc", "import os, sys, time\nfrom socket import *\n" + code]


GREETER = python("""s = create_server(("", 80))
while True: s.accept()[0].send(os.environ.get("SAY", gethostname()).encode())""")
ASK = "ask = lambda host, port=80: create_connection((host, port), 1).recv(99).decode()\n"


def service(name, command, count=1, **config):
    return {"kind": "service", "name": name, "count": count, "config": {"command": command, **config}}


def a_test(command, **config):
    return {"kind": "test", "config": {"command": command, **config}}


def volume(source, target="/v", **keys):
    return {"source": source, "target": target, **keys}


def fallacy(*words, code=0, says=(), **variables):
    done = subprocess.run(
        [PROGRAM, *words],
        capture_output=True,
        text=True,
        timeout=100,
        check=False,
        env={**os.environ, **variables},
    )
    text = " ".join((done.stdout + done.stderr).split())
    assert done.returncode == code and all(part in text for part in says), (
        f"exit code {done.returncode}: {text}"
    )
    return text


def run(*nodes, code=0, says=(), **keys):
    Path("s.json").write_text(
        json.dumps({"title": "t", "why": "w", "faults_from": "test", "nodes": nodes, **keys})
    )
    return fallacy("run", "s.json", "--trust", code=code, says=says)


# ---- Compose files


def write_project():
    Path("p").mkdir()
    Path("p/compose.yaml").write_text("""services:
  db:
    command: sh -c 'echo ${FILED} ${SHELLS} $$OWN $$LISTED; sleep 999'
    environment: {OWN: hunter2-own}
    env_file: db.env
    init: true
""")
    Path("p/more.yaml").write_text("services: {db: {hostname: h}}")
    Path("p/.env").write_text("FILED=hunter2-filed")
    Path("p/db.env").write_text("LISTED=hunter2-listed")
    return partial(fallacy, SHELLS="hunter2-shell")


def test_a_compose_file_equals_its_import_in_any_checkout():
    given = write_project()
    command = ["--", "test", "-f", "db.env"]
    first = json.loads(given("run", "p/compose.yaml", "--json", *command))
    assert first["ignored_keys"] == ["db.init"]
    Path("p/saved").mkdir()
    given("import", "p/compose.yaml", "--out", "p/saved/s.json", *command)
    Path("p").rename("q")
    given("run", "q/saved/s.json", "--trust", says=[first["hash"], "no effect: db.init"])
    given("run", "q/saved/s.json", "--", "false", code=1)
    given("run", "q/saved/s.json", code=2, says=["--trust"])
    fallacy(
        "run", "q/saved/s.json", "--trust", code=2, says=["compose.yaml:3: the variable SHELLS is missing"]
    )
    Path("q/db.env").write_text("")
    given("run", "q/saved/s.json", "--trust", code=2, says=["LISTED is missing"])
    fallacy("run", "q/compose.yaml", "--trust", "--set", "duration=2s", says=["SHELLS is not set"])
    given("import", "q/compose.yaml", "--out", "bare.json")
    given("run", "bare.json", *command)
    given("run", "bare.json", "--set", "nodes[0].kind=echo", code=2, says=["only a service or a test"])


def test_a_compose_file_replays_and_keeps_its_secrets():
    given = write_project()
    command = ["--", "sleep 1; cat .env db.env; false"]
    text = given("run", "p/compose.yaml", "--out", "r.db", "--level", "trace", *command, code=1)
    text += given("shrink", "p/compose.yaml", "--out", "small.json", "--budget", "200", *command)
    text += given("explain", "p/compose.yaml", *command)
    text += given("export", "r.db", "--format", "scenario", "--out", "-", "--trust")
    text += given("run", "small.json", "--trust")
    assert "hunter2" not in text + Path("small.json").read_text() + Path("r.db").read_text("latin-1")
    given(
        "sweep",
        "p/compose.yaml",
        "p/more.yaml",
        "--profile",
        "x",
        "--seeds",
        "1..1",
        "--",
        "false",
        code=1,
        says=["p/compose.yaml p/more.yaml --profile x --seed 1", "-- false"],
    )
    Path("p/compose.yaml").write_text(Path("p/compose.yaml").read_text() + "# A change.")
    os.chdir("p")
    given("replay", "../r.db", "--trust", says=["identical", "compose.yaml has changed"])
    Path("../r.db").rename("r.db")
    given("replay", "r.db", "--trust", code=2, says=["in the folder that has p/compose.yaml"])


# ---- Tests


def test_the_exit_code_is_the_verdict():
    run(a_test("true"))
    fallacy("run", "s.json", code=2, says=["--trust"])
    run(a_test("exit 3"), code=1, says=["test failed: it exited with code 3"])
    run(a_test("echo FAIL: 2 charges; printf done; false"), code=1, says=["test failed: FAIL: 2 charges"])
    Path("t.py").write_text("def f():\n    assert 1 == 2, 'odd'\nf()\n")
    run(a_test("/usr/bin/python3 t.py"), code=1, says=["test failed at t.py:2: AssertionError: odd"])


def test_a_limit_is_a_failure_but_a_pause_does_not_count():
    run(a_test(IDLE, limit="5s"), code=1, says=["did not end within its limit of 5"])
    run(a_test("sleep 2; sleep 1", limit="5s"), faults=[{"at": "1s", "pause": "test", "for": "20s"}])


def test_no_case_is_no_all_clear():
    for output, code in [
        (r"ss\nRan 2 tests in 0.0s\nOK (skipped=2)", 1),
        (r"s.\nRan 2 tests in 0.0s\nOK (skipped=1)", 0),
        ("Tests run: 3, Failures: 0, Errors: 0, Skipped: 3", 1),
        ("Tests run: 3, Failures: 0, Errors: 0, Skipped: 2", 0),
        (r"--- SKIP: TestA (0.00s)\nPASS\nok  \tshop\t0.1s", 1),
        (r"--- SKIP: TestA (0.00s)\n--- PASS: TestB (0.00s)\nPASS\nok  \tshop\t0.1s", 0),
    ]:
        run(a_test(["printf", "%b", output]), code=code)
    run(a_test("echo '3 skipped in 0.01s'"), code=1, says=["Inconclusive", "ran no test case"])
    run(
        a_test("true"),
        faults=[{"at": "9s", "pause": "test"}],
        code=1,
        says=["Inconclusive", "the run ended first"],
    )


def test_phases_run_in_order_and_finally_after_healing():
    last = python(ASK + "assert ask('db') == 'db'; assert open('log').read().split() == list('prarbcr')")
    test = a_test(
        "sleep 5; echo c >>log",
        prepare="sleep 3; echo p >log",
        repeat=["sleep 2; echo r >>log"],
        parallel=["sleep 3; echo a >>log", "sleep 4.5; echo b >>log"],
        **{"finally": last},
    )
    run(service("db", GREETER), test, faults=[{"at": "1s", "kill": "db"}, {"at": "1s", "isolate": "test"}])
    assert not Path("log").exists()
    run(a_test("sleep 9", repeat=["test ! -e x && touch x"]), code=1)
    only = {"kind": "test", "config": {"repeat": ["sleep 1; echo >>n"], "finally": "test $(wc -l <n) = 3"}}
    run(only, duration="3s")
    run(only, code=2, says=["duration"])


def test_the_run_waits_for_all_tests():
    run(
        a_test("true"),
        {**a_test("sleep 9; false"), "name": "slow"},
        duration="1s",
        code=1,
        says=["slow failed"],
    )


def test_a_test_is_killed_only_if_allowed():
    command = "test ! -e x && touch x && sleep 5"
    faults = [{"at": "1s", "kill": "all", "for": "1s"}]
    run(service("db", IDLE), a_test(command), faults=faults)
    run(service("db", IDLE), a_test(command, killable=True), faults=faults, code=1)


def test_an_accepted_failure_hides_no_other():
    Path("r").write_text(
        '<testsuite><testcase name="a1"><failure message="got &quot;x&quot; 5 times"/></testcase>'
        '<testcase name="a2"><error>t.py:3: broken</error></testcase></testsuite>'
    )
    command = "cat r >r.xml; echo 1 passed; false"
    same = 'test failed in a1: got "yz" 70 times'
    run(a_test(command, accept=[same.replace("a1", "a3")]), code=1, says=['failed in a1: got "x" 5 times'])
    run(a_test(command, accept=[same]), code=1, says=["failed in a2 at t.py:3"])
    run(a_test(command, accept=[same, "broken"]), says=["An accepted failure"])
    Path("r").write_text('<testcase name="a[x]"><error>t.py:3: broken</error></testcase>')
    run(a_test(command, accept=["test failed in a[y] at t.py:4: t.py:3: broken"]), code=1)
    run(a_test(command, accept=["test failed in a[y] at t.py:3: t.py:3: broken"]))


def test_a_test_waits_for_a_server():
    Path("serve.py").write_text(GREETER[2].replace("s = ", "time.sleep(8)\ns = "))
    server = {"kind": "server", "name": "db", "config": {"command": "/usr/bin/python3 /opt/product/serve.py"}}
    run(server, a_test(python(ASK + "assert ask('db') == 'db'")))


def test_a_run_repeats_in_another_checkout_and_shell():
    os.mkdir("a")
    os.chdir("a")
    run(a_test('env; pwd; ls -la; test "${MINE-1}" = 1'))
    fallacy("run", "s.json", "--trust", MINE="2", code=1)
    first = fallacy("run", "s.json", "--trust", "--json", TOOLS=f"{Path.cwd()}/bin")
    os.chdir(shutil.copytree(".", "../another"))
    os.mkdir("__pycache__")
    os.mkdir("findings")
    Path("findings/.fallacy").touch()
    second = fallacy("run", "s.json", "--trust", "--json", TOOLS=f"{Path.cwd()}/bin", TERM="x", SSH_TTY="y")
    assert json.loads(first)["hash"] == json.loads(second)["hash"]


def test_a_recording_replays_and_holds_no_secret():
    variables = {"DB_PASSWORD": "hunter2", "URL": "pg://u:swordfish@db/x"}
    given = dict.fromkeys(variables)
    run(
        service("db", "echo $URL | cut -d@ -f1; " + IDLE, environment=given),
        a_test("ls -l; echo FAIL $DB_PASSWORD; false", environment=given),
        code=1,
    )
    text = fallacy(
        "run", "s.json", "--trust", "--out", "r.db", code=1, says=["FAIL ${DB_PASSWORD}"], **variables
    )
    stored = Path("r.db").read_bytes() + text.encode()
    assert b"pg://u:${URL}" in stored and b"hunter2" not in stored and b"swordfish" not in stored
    fallacy("replay", "r.db", "--trust", **variables)


# ---- Services


def test_dependencies_start_in_order_and_a_job_runs_once():
    shared = {"volumes": [volume("v")]}
    check = {"command": "test -e /v/log", "interval": "1s", "start_period": "20s", "start_interval": "1s"}
    run(
        service("app", "echo app >>/v/log; " + IDLE, depends_on={"job": "completed"}, **shared),
        service("job", "sleep 7; echo job >>/v/log", depends_on={"my.db-1": "healthy"}, **shared),
        service("my.db-1", "sleep 9; echo db >>/v/log; " + IDLE, healthcheck=check, **shared),
        a_test("sleep 20; test \"$(echo $(cat /v/log))\" = 'db job app'", **shared),
        faults=[{"at": "1s", "kill": "job", "for": "1s"}],
        expect={"my.db-1.crash_free": "holds"},
    )


def test_restarts_back_off():
    command = "date +%s.%N >>/v/t; test $(wc -l </v/t) = 5 && " + IDLE
    check = python(
        "t = [*map(float, open('/v/t'))]\n"
        "assert [round(b - a, 1) for a, b in zip(t, t[1:])] == [.1, .2, .4, .8], t"
    )
    shared = {"volumes": [volume("v")]}
    run(service("a", command, restart="on-failure", **shared), a_test(check, **shared))
    run(
        service("a", command, restart="on-failure:3", **shared),
        a_test("true"),
        code=2,
        says=["a does not start"],
    )


def test_which_exits_are_crashes():
    wait = a_test("sleep 9")
    run(service("a", "sleep 7; exit 1", restart="always"), wait)
    run(service("a", "sleep 7; echo oops; exit 1"), wait, code=1, says=["crash_free", "code 1: oops"])
    run(service("a", "sleep 7; kill -SEGV $$", restart="always"), wait, code=1, says=["signal 11"])
    run(service("a", "echo SUMMARY: AddressSanitizer: x; " + IDLE), wait, code=1, says=["AddressSanitizer"])


def test_names_and_packets_stay_on_shared_networks():
    outsider = python(
        ASK
        + """assert ask("door") == "box"
for host in "db", "store", "inner", "10.0.0.1":
    try: sys.exit(ask(host))
    except OSError: pass"""
    )
    run(
        service("db", GREETER, count=2, networks={"back": ["store"]}),
        service("api", GREETER, hostname="box", networks={"back": ["inner"], "default": ["door"]}),
        service("outsider", outsider, depends_on={"db": "healthy", "api": "healthy"}),
        a_test(
            python(
                ASK
                + """for name in "db", "store":
    assert sorted(map(ask, gethostbyname_ex(name)[2])) == ["db1", "db2"]
assert ask("box") == ask("api") == ask("inner")"""
            )
        ),
    )


def test_published_ports_suffer_faults():
    echo = python('s = socket(type=SOCK_DGRAM); s.bind(("", 7))\nwhile True: s.sendto(*s.recvfrom(9))')
    test = python(
        ASK
        + """for host in "127.0.0.1", "::1":
    c = create_connection((host, 8080))
    assert (c.recv(9), c.getpeername()[:2], c.getsockname()[0]) == (b"db", (host, 8080), host)
    u = socket(c.family, SOCK_DGRAM)
    u.sendto(b"x", (host, 8080))
    assert u.recvfrom(9)[1][:2] == (host, 8080)
time.sleep(3)
ask("localhost", 8080)"""
    )
    nodes = [
        service("db", GREETER, ports=[{"published": 8080, "target": 80}]),
        service("echo", echo, ports=[{"published": 8080, "target": 7, "protocol": "udp"}]),
        a_test(test),
    ]
    run(*nodes)
    run(*nodes, faults=[{"at": "2s", "isolate": "db"}], code=1, says=["timed out"])


def test_users_folders_and_odd_variables():
    check = python(
        "assert (os.getuid(), os.getcwd(), os.environ['a.b']) == (65534, '/new', \"it's\")\n"
        "open('x', 'w'); open('/data/x', 'w')"
    )
    run(service("a", check, user="nobody", working_dir="/new", environment={"a.b": "it's"}), a_test("true"))


def test_operations_and_upgrades():
    db = service(
        "db",
        GREETER,
        upgrade={"environment": {"SAY": "new"}},
        operations={"mark": "touch /v/x"},
        stop_signal="SIGWINCH",
        stop_grace_period="2s",
        volumes=[volume("v")],
    )
    test = python(
        ASK
        + """for want in "db", "new", "new":
    time.sleep(3)
    assert ask("db") == want and os.path.exists("/v/x")"""
    )
    run(
        db,
        a_test(test, volumes=[volume("v")]),
        faults=[
            {"at": "1s", "command": {"of": "db", "name": "mark"}},
            {"at": "2s", "command": {"of": "db", "name": "upgrade"}},
            {"at": "7s", "kill": "db", "for": "1s"},
        ],
    )


# ---- Volumes


def test_binds_are_copies_that_the_test_shares():
    os.mkdir("in")
    Path("in/f").write_text("old\n")
    Path("conf").write_text("c\n")
    mounts = [
        {"target": "/v/own"},
        volume("./in"),
        volume("./in", "/ro", read_only=True),
        volume("./out", "/out"),
        volume("./conf", "/etc/app/conf", read_only=True),
    ]
    command = (
        "cat /etc/app/conf >/v/f && cp /ro/f /out && touch /v/own/x && cd /v/own && test $(pwd -P) = /v/own"
        " && ! rm -f /ro/f && ! touch /ro/g && ! chmod 0 /ro/f && ! cp /v/f /etc/app/conf && ! rmdir /v/own"
    )
    run(
        service("a", command, volumes=mounts), a_test("cmp conf in/f && cmp conf out/f && test ! -e in/own/x")
    )
    assert sorted(map(str, Path().rglob("*"))) == ["conf", "in", "in/f", "s.json"]
    assert Path("in/f").read_text() == "old\n"


def test_what_faults_leave_of_volumes():
    write = "echo >/v/synced; sync /v/synced /v; echo >/v/fresh; echo >/t/memory"
    for fault, shared, left in [
        ("kill", 0, "fresh synced"),
        ("crash", 0, "synced"),
        ("crash", 1, "synced"),
        ("wipe", 0, ""),
        ("wipe", 1, "synced"),
    ]:
        db = service(
            "db",
            "echo $(ls /v; ls /t) >/seen/x; " + IDLE,
            operations={"write": write},
            volumes=[volume("v"), volume("seen", "/seen"), {"type": "tmpfs", "target": "/t"}],
        )
        run(
            {**db, "host": {"disk": {"lazy": True}}},
            a_test(
                f'sleep 5; cat /seen/x; test "$(cat /seen/x)" = "{left}"',
                volumes=[volume("seen", "/seen"), *[volume("v")] * shared],
            ),
            faults=[
                {"at": "1s", "command": {"of": "db", "name": "write"}},
                {"at": "2s", fault: "db", "for": "1s"},
            ],
        )


def test_locks_and_watches_cross_nodes():
    shared = {"volumes": [volume("v")]}
    run(
        service("a", "flock /v/f sleep 7; sleep 1; echo hi >>/v/f; " + IDLE, **shared),
        a_test("! flock -n /v/f true && flock /v/f true && timeout 3 tail -f /v/f | grep hi", **shared),
    )


# ---- Bad input


def test_bad_input_names_its_cause():
    ok = a_test("true")
    for nodes, says in [
        (
            [service("a", "echo loading; " + IDLE, healthcheck={"command": "printf refused; false"}), ok],
            ["a never became healthy", "refused", "loading"],
        ),
        ([service("a", IDLE, healthcheck={"command": IDLE}), ok], ["timed out"]),
        ([service("a", "./nothing", restart="always"), ok], ["a does not start", "not found"]),
        ([service("a", python("import nothing")), ok], ["a does not start", "No module named"]),
        ([service("a", IDLE + " &"), ok], ["foreground"]),
        (
            [
                service("a", IDLE, depends_on={"b": "started"}),
                service("b", IDLE, depends_on={"a": "healthy"}),
                ok,
            ],
            ["cycle: a -> b -> a"],
        ),
        ([service("a", IDLE, depends_on={"b": "completed"}), service("b", IDLE), ok], ["which depends on b"]),
        ([service("a", IDLE, depends_on={"b": "started"}), ok], ["no such service"]),
        ([service("a", IDLE, volumes=[volume("./docker.sock")]), ok], ["Docker socket"]),
        (
            [
                service(
                    "a", 1, restart="x", ports=[{}], networks=[1], volumes=[volume("v", "v")], helthcheck=1
                ),
                ok,
            ],
            ["a command", "on-failure", "target", "an object", "absolute", 'mean "healthcheck"'],
        ),
        ([a_test("./nothing")], ["cannot run its command", "not found"]),
        ([a_test("/usr/bin/python3 nothing.py")], ["found no test", "nothing.py"]),
        ([a_test("read answer")], ["terminal"]),
        ([a_test("cat /dev/tty")], ["terminal"]),
        ([a_test(python("gethostbyname('packages.invalid')"))], ["packages.invalid", "internet"]),
        ([a_test(python("create_connection(('10.0.0.99', 80))"))], ["10.0.0.99", "internet"]),
    ]:
        run(*nodes, code=2, says=says)


# ---- Runners


def installed(name):
    if not runners.install(runners.RUNNERS[name]):
        raise tap.Skip(f"{name} is not installed")
    return runners.RUNNERS[name]


def quotes_and_repeats(name):
    runner = installed(name)
    first, second = (runners.run(PROGRAM, runner.commands[0], 7) for _ in range(2))
    assert first == second and first[0] == 1 and runner.quote in first[2], (first, second)


def passes_and_accepts(name):
    runner = installed(name)
    assert runners.run(PROGRAM, runner.commands[0], 42)[0] == 0
    for command in runner.commands:
        detail = runners.run(PROGRAM, command, 7, accept=[runner.quote])[2]
        assert "second" in detail, (command, detail)


def release_no_stale_binary_or_cached_result_passes():
    cargo = installed("cargo")
    Path("src/lib.rs").write_text("#[test] fn changed() { panic!() }")
    assert "changed" in runners.run(PROGRAM, cargo.commands[0], 42)[2]
    installed("go")
    twice = "go test . && go test -x . >log 2>&1 && ! grep -e '(cached)' -e 'compile.* -p runtime ' log"
    assert runners.run(PROGRAM, twice, 42)[0] == 0


for each in runners.RUNNERS:
    globals()[f"runner_{each}"] = partial(quotes_and_repeats, each)
    globals()[f"release_{each}"] = partial(passes_and_accepts, each)
tap.run(globals(), *sys.argv[1:])
