"""Tests `fallacy exec`, and what results say about Linux: exec_check.py PROGRAM CONTAINED [--long].

Prints TAP. The long tests start other runtimes, and run a sample of Go's and CPython's own tests.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from fnmatch import fnmatchcase
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
PROGRAM, CONTAINED = (Path(path).resolve() for path in sys.argv[1:3])
PYTHON = "/usr/bin/python3"


def fallacy(*words, code=0, text="", before=(), **variables):
    done = subprocess.run([*before, PROGRAM, *words], input=text, capture_output=True, text=True,
                          env={**os.environ, **variables}, timeout=300, check=False)
    assert done.returncode == code, f"{words}: {done.returncode}\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done


def shell(line, *options, **keys):
    return fallacy("exec", *options, "--", "sh", "-c", line, **keys)


def run(kind, command, *words, **keys):
    Path("s.json").write_text(json.dumps({"title": "A test", "why": "A test.", "duration": "2s", "nodes": [
        {"kind": kind, "name": "n", "count": 1, "config": {"command": command}}]}))
    return fallacy("run", "s.json", "--trust", *words, **keys)


def crash_free(kind, command, **keys):
    checks = json.loads(run(kind, command, "--json", **keys).stdout)["checks"]
    return next(check for check in checks if check["name"] == "crash_free")


def need(program):
    if not shutil.which(program):
        raise tap.Skip(f"{program} is not installed")


def build(name, source, *compiler):
    need(compiler[0])
    Path(name).write_text(source)
    subprocess.run([*compiler, "-o", "program", name], check=True)
    return str(Path("program").resolve())


def test_streams_and_status_pass_through():
    done = shell("tr a b; printf 'x\\0y' >&2; : >made; exit 7", code=7, text="a\na")
    assert (done.stdout, done.stderr) == ("b\nb", "x\0y") and not Path("made").exists(), done
    assert "signal 11" in shell("kill -SEGV $$", code=139).stderr
    assert fallacy("exec", "--", "printf", "[%s]", "it's $a", "", "--json").stdout == "[it's $a][][--json]"


def test_the_seed_decides_the_run():
    first, again, other = (shell("od -N8 /dev/urandom; date +%N", "--seed", seed).stdout for seed in "112")
    assert first == again != other


def test_options_and_mistakes():
    assert shell("nproc; id -u", "--cpus", "3", "--user", "root").stdout == "3\n0\n"
    assert "not ended after" in shell("sleep 9", "--for", "5s", code=124).stderr
    assert "not ended after" in shell("sleep infinity", code=124).stderr
    assert "not found" in fallacy("exec", "--", "no-such-program", code=127).stderr
    assert "write -- before" in fallacy("exec", "ls", code=2).stderr
    assert "missing" in fallacy("exec", "--", code=2).stderr
    assert "--memory" in shell(":", "--memory", "much", code=2).stderr


AS_ROOT = """import os, unittest
fails = unittest.TestCase().assertRaises
os.mkdir("shared"); os.chmod("shared", 0o3777); os.chroot("shared")
fails(FileNotFoundError, os.getcwd)
os.chdir("/"); os.setgroups([]); os.setgid(55); os.setuid(55); os.umask(0)
assert os.getcwd() == "/"
fails(PermissionError, os.setxattr, ".", "user.a", b"a")
for asked, given in (0o2777, 0o777), (0o2666, 0o2666):
    assert os.fstat(os.open(str(asked), os.O_CREAT, asked)).st_mode & 0o7777 == given
"""


def test_a_daemon_enters_a_shared_folder_and_drops_root():
    fallacy("exec", "--user", "root", "--", PYTHON, "-c", AS_ROOT)


def test_what_is_not_simulated_is_named():
    assert re.search("refused +unshare: ", shell("unshare -n true", code=1).stderr)
    command = "echo one; echo two; unshare -n true"
    done = run("server", command, code=2)
    assert "not fully simulated: unshare" in done.stderr, done
    assert "not simulated: unshare" in done.stdout and ":\n  one\n  two\n" in done.stdout, done
    named = json.loads(run("server", command, "--json", code=2).stdout)["not_simulated"]
    assert [(row["name"], row["level"]) for row in named] == [("unshare", "refused")], named


def test_every_system_call_has_one_row():
    rows = json.loads(fallacy("list", "linux", "--json").stdout)["linux"]
    names = [name for row in rows for name in row["name"].split(", ")]
    macros = subprocess.check_output(["gcc", "-dM", "-E", "-"], input="#include <sys/syscall.h>", text=True)
    calls = [name for name, number in re.findall(r"#define __NR_(\w+) (\d+)", macros)
             if int(number) < 335 or 424 <= int(number) <= 450]  # Those of Linux 6.1.
    wrong = [call for call in calls if sum(fnmatchcase(call, name) for name in names) != 1]
    assert len(calls) > 300 and not wrong, wrong
    assert all(row["summary"] == "full" or ": " in row["summary"] for row in rows)


def test_a_slow_run_is_no_finding():
    command = f"{PYTHON} -c 'import itertools; sum(itertools.count())'"
    assert crash_free("process", command, code=2, FALLACY_CPU_LIMIT="1")["verdict"] == "unknown"


def test_the_hash_covers_output():
    results = (run("server", f"echo {word}; sleep 9", "--json", code=2) for word in "aab")
    first, again, other = (json.loads(result.stdout)["hash"] for result in results)
    assert first == again != other


def test_a_container_gives_the_same_run():
    assert subprocess.run([CONTAINED, "setarch", "-R", "true"], capture_output=True, check=False).returncode
    line = (f"{PYTHON} -c 'import threading; threading.Timer(1, print, [object()]).start()'; "
            "unshare -n true; date +%N")
    outside, inside = shell(line), shell(line, before=[CONTAINED])
    assert "0x" in inside.stdout and (inside.stdout, inside.stderr) == (outside.stdout, outside.stderr)


def test_the_preloaded_library_warns():
    assert "write real files" in run("process", "true", code=1, FALLACY_PRELOAD="1").stderr


C_BUGS = """#include <pthread.h>
#include <stdlib.h>
int count = 2147483647;
void *add(void *p) { count++; return p; }
int main(int n) { char *p = malloc(4); pthread_t t;
    if (n > 1) { pthread_create(&t, 0, add, 0); add(0); pthread_join(t, 0); p[4] = 0; } free(p); }
"""
GO_RACE = """package main
import ("os"; "time")
func main() { m := map[int]int{}; if len(os.Args) > 1 { go func() { m[1] = 1 }() }; m[1] = 2
    time.Sleep(time.Second) }
"""
GO_SPIN = """package main
import ("sync/atomic"; "time")
func main() { var done int32; n := 0; time.AfterFunc(time.Second/10, func() { atomic.StoreInt32(&done, 1) })
    for atomic.LoadInt32(&done) == 0 { n++ }; println("spun", n, time.Now().UnixNano()) }
"""


def reports(program, words):
    fallacy("exec", "--", program, LSAN_OPTIONS="print_suppressions=0")
    for kind in ("process", "server"):
        check = crash_free(kind, f"{program} bug", code=1, ASAN_OPTIONS="", UBSAN_OPTIONS="")
        assert check["verdict"] == "violated" and re.search(words, check["detail"]), check


def long_sanitizers_report_findings():
    for name, words in {"thread": "data race", "address": "heap-buffer", "undefined": "overflow"}.items():
        reports(build("a.c", C_BUGS, "gcc", "-g", "-pthread", f"-fsanitize={name}"), f"Sanitizer: .*{words}")


def long_gos_race_detector_reports_findings():
    reports(build("a.go", GO_RACE, "go", "build", "-race"), r"data race at \S*/a.go:3")


def repeats(expected, *words):
    need(words[0])
    first, second = (fallacy("exec", "--", *words, before=before) for before in ([], [CONTAINED]))
    assert expected in first.stdout + first.stderr and "may not repeat" not in first.stderr, first
    assert (first.stdout, first.stderr) == (second.stdout, second.stderr), (first, second)


def long_go_and_python_spin():
    repeats("spun", build("a.go", GO_SPIN, "go", "build"))
    repeats("spun", PYTHON, "-c", "import threading as t, time; e = t.Event(); t.Timer(.1, e.set).start()\n"
            "while not e.is_set(): pass\nprint('spun', time.time())")


def long_erlang_starts():
    repeats("2026", "erl", "-noshell", "-eval", 'io:format(os:cmd("date +%Y.%N")), halt().')


def long_node_starts():
    repeats("2026", "node", "-e", "child_process.exec('date +%Y.%N', (e, out) => console.log(out))")


def long_etcd_is_the_same_in_a_container():
    if '"etcd"' not in json.dumps(json.loads(fallacy("servers", "list", "--json").stdout)["releases"]):
        raise tap.Skip("etcd is not in the cache")
    words = ("run", ROOT / "scenarios/servers/etcd_leader_cut_off.json", "--trust", "--json")
    outside, inside = (json.loads(fallacy(*words, before=before).stdout) for before in ([], [CONTAINED]))
    assert outside["hash"] == inside["hash"]


def long_a_sample_of_other_projects_tests_passes():
    need("go")
    done = subprocess.run([ROOT / "tests/bench/suites", "context", "os/exec", "test_posix", "test_fcntl",
                           "test_epoll", "test_mmap", "test_os"], env={**os.environ, "FALLACY": PROGRAM},
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


tap.run(globals(), "long_" if "--long" in sys.argv else "test_")
