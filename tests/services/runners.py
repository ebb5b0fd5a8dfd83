"""A small project for each test runner. Its cases ask the service `web` for a file with "42".

With WANT=42 all pass. With another number, `first` and `second` fail.
"""

import json
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

PYTHON = """import os, unittest, urllib.request
WANT = os.environ["WANT"]
def ask():
    return urllib.request.urlopen("http://localhost:8080/answer").read().decode()
"""
PYTEST = (
    PYTHON
    + """def test_first():
    assert ask() == WANT
def test_second():
    assert WANT in ask()
def test_third():
    assert ask()
"""
)
UNITTEST = (
    PYTHON
    + """class Web(unittest.TestCase):
    def test_first(self):
        self.assertEqual(ask(), WANT)
    def test_second(self):
        self.assertIn(WANT, ask())
    def test_third(self):
        self.assertTrue(ask())
"""
)
GO = r"""package web
import ("io"; "net"; "os"; "testing")
func ask() string {
    c, _ := net.Dial("tcp", "localhost:8080")
    io.WriteString(c, "GET /answer\r\n\r\n")
    all, _ := io.ReadAll(c)
    return string(all)
}
func Test_first(t *testing.T) {
    t.Log("asking")
    if ask() != os.Getenv("WANT") { t.Fatalf("got %s", ask()) }
}
func TestMore(t *testing.T) {
    t.Run("second", func(t *testing.T) { if ask() != os.Getenv("WANT") { t.Error("differs") } })
    t.Run("third", func(t *testing.T) { t.Log(ask()) })
}
"""
RUST = r"""#![cfg(test)]
use std::io::{Read, Write};
fn ask() -> String {
    let mut c = std::net::TcpStream::connect("localhost:8080").unwrap();
    let mut all = String::new();
    c.write_all(b"GET /answer\r\n\r\n").unwrap();
    c.read_to_string(&mut all).unwrap();
    all
}
#[test] fn first() { assert_eq!(ask(), std::env::var("WANT").unwrap()); }
#[test] fn second() { assert!(ask() == std::env::var("WANT").unwrap()); }
#[test] fn third() { ask(); }
"""
JAVA = """import org.junit.*;
@FixMethodOrder(org.junit.runners.MethodSorters.NAME_ASCENDING)
public class WebTest {
    String ask() throws Exception {
        return new String(new java.net.URL("http://localhost:8080/answer").openStream().readAllBytes());
    }
    @Test public void first() throws Exception { Assert.assertEquals(System.getenv("WANT"), ask()); }
    @Test public void second() throws Exception { Assert.assertTrue(ask().equals(System.getenv("WANT"))); }
    @Test public void third() throws Exception { ask(); }
}
"""
NODE = """const { test } = require("node:test"), assert = require("node:assert"), http = require("node:http");
const ask = () => new Promise((f) => http.get("http://localhost:8080/answer", (r) => r.on("data", f)));
test("first", async () => {
  assert.strictEqual(`${await ask()}`, process.env.WANT);
});
test("more", async (t) => { await t.test("second", async () => assert(await ask() == process.env.WANT)); });
test("third", async () => { await ask(); });
"""
JARS = "/usr/share/java/junit4.jar:."


class Runner(NamedTuple):
    commands: list[str]  # The usual one, and others that print differently.
    files: dict[str, str]
    quote: str  # Of the first failure.
    native: str  # Builds what a developer would have built; fails if the runner is not installed.


RUNNERS = {
    "pytest": Runner(
        ["pytest -q", "pytest --color=yes --tb=short", "pytest --junitxml=out/r.xml >/dev/null"],
        {"test_web.py": PYTEST},
        "test_first at test_web.py:6: AssertionError: assert '42' == '7'",
        "pytest --version",
    ),
    "unittest": Runner(
        ["/usr/bin/python3 -m unittest"],
        {"test_web.py": UNITTEST},
        "at test_web.py:7: AssertionError: '42' != '7'",
        "true",
    ),
    "go": Runner(
        ["go test ./...", "go test -v"],
        {"go.mod": "module web\ngo 1.19\n", "web_test.go": GO},
        "Test_first at web_test.go:11: got 42",
        "go test -run none",
    ),
    "cargo": Runner(
        ["cargo test"],
        {"Cargo.toml": '[package]\nname = "web"\nversion = "0.1.0"\nedition = "2021"\n', "src/lib.rs": RUST},
        "first at lib.rs:10: assertion",
        "cargo test --no-run",
    ),
    "junit": Runner(
        [f"java -cp {JARS} org.junit.runner.JUnitCore WebTest"],
        {"WebTest.java": JAVA},
        "first(WebTest) at WebTest.java:7: org.junit.ComparisonFailure: expected:<[7]> but was:<[42]>",
        f"javac -cp {JARS} WebTest.java",
    ),
    "node": Runner(
        ["node --test", "node --test --test-reporter=spec"],
        {"web.test.js": NODE},
        "first at web.test.js:4: ",
        "node --version",
    ),
}


def install(runner: Runner) -> bool:
    """Writes the project into the current folder. False if the runner is missing."""
    for name, text in {**runner.files, "answer": "42"}.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_text(text)
    words = runner.native.split()
    if not shutil.which(words[0]):
        return False
    return subprocess.run(words, capture_output=True, check=False).returncode == 0


def run(
    program: str, command: str, want: int, seed: int = 1, accept: Sequence[str] = ()
) -> tuple[int, str, str]:
    """Returns the exit code, the hash, and what tests_pass quotes."""
    web = {"command": "/usr/bin/python3 -m http.server 80", "ports": [{"published": 8080, "target": 80}]}
    test = {"command": command, "environment": {"WANT": str(want)}, "accept": accept}
    nodes = [{"kind": "service", "name": "web", "config": web}, {"kind": "test", "config": test}]
    Path("s.json").write_text(json.dumps({"title": "t", "why": "w", "seed": seed, "nodes": nodes}))
    done = subprocess.run(
        [program, "run", "s.json", "--trust", "--json"],
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode in (0, 1), done.stdout[:3000] + done.stderr
    result = json.loads(done.stdout)
    return done.returncode, result["hash"], "".join(check.get("detail") or "" for check in result["checks"])
