"""The evidence that `fallacy check` needs of a history, for each type and model.

Prints TAP. The program is $FALLACY.
"""

import json
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import tap  # noqa: E402

PROGRAM = os.path.abspath(os.environ["FALLACY"])
GAPS = {"holds": [], "violated": [], "vacuous": ["nothing_tested"], "unknown": ["not_understood"]}


def op(process, f, value, result=None, outcome="ok"):
    result = value if result is None else result
    return f"{process} :invoke :{f} {value}\n{process} :{outcome} :{f} {result}\n"


def read(process, result, outcome="ok"):
    return op(process, "read", "nil", result, outcome)


def expect(verdict, operations, *words):
    Path("h.txt").write_text("".join(operations))
    text, as_json = (subprocess.run([PROGRAM, "check", "h.txt", *words, *more], capture_output=True,
                                    text=True, check=False) for more in ([], ["--json"]))
    [found] = json.loads(as_json.stdout)["files"]
    assert found.get("verdict") == verdict, (operations, words, found)
    assert [gap["kind"] for gap in found["gaps"]] == GAPS[verdict], found
    assert text.returncode == as_json.returncode == int(verdict != "holds")
    assert ("\nNot tested: " in text.stdout) == bool(GAPS[verdict]), text.stdout


OBJECTS = {  # A write, a read before it, and a read after it.
    "register": (op(0, "write", 1), read(1, "nil"), read(1, 1)),
    "kv": (op(0, "put", '"a"'), op(1, "get", "nil", '""'), op(1, "get", "nil", '"a"')),
    "list": (op(0, "append", 1), read(1, "[]"), read(1, "[1]")),
    "set": (op(0, "add", 1), read(1, "#{}"), read(1, "#{1}")),
    "counter": (op(0, "add", 1), read(1, 0), read(1, 1)),
    "queue": (op(0, "enqueue", 1), op(1, "dequeue", "nil"), op(1, "dequeue", "nil", 1)),
    "stack": (op(0, "push", 1), op(1, "pop", "nil"), op(1, "pop", "nil", 1)),
    "txn": (op(0, "txn", "[[:append 1 1]]"), op(1, "txn", "[[:r 1 nil]]"),
            op(1, "txn", "[[:r 1 nil]]", "[[:r 1 [1]]]")),
}


def test_a_read_must_be_able_to_see_a_write():
    for name, (write, before, after) in OBJECTS.items():
        for model in ("serializable", "read-committed") if name == "txn" else ("linearizable", "sequential"):
            words = ["--type", name, "--model", model]
            expect("holds", [before, write, after], *words)
            expect("holds", [write.replace(":ok", ":info"), after], *words)
            expect("vacuous", [before, write], *words)
            expect("vacuous", [before, write, after.replace(":ok", ":fail")], *words)
            expect("vacuous", [write.replace(":ok", ":info"), before], *words)
            expect("vacuous", [before, before], *words)


def test_a_read_of_another_key_is_no_evidence():
    write = op(0, "write", "[1 5]")
    for model in "linearizable", "sequential", "causal", "causal-memory", "causal-convergence", "pram":
        expect("vacuous", [write, op(1, "read", "[2 nil]", "[2 0]")], "--model", model, "--initial", "0")
        expect("holds", [write, op(1, "read", "[1 nil]", "[1 5]")], "--model", model, "--initial", "0")
    expect("vacuous", [op(0, "txn", "[[:append 1 1]]"), op(0, "txn", "[[:r 2 nil]]")])


def test_a_read_that_misses_a_write_is_evidence_if_the_model_allows_that():
    expect("holds", [op(0, "write", 1), read(1, 0)], "--model", "sequential", "--initial", "0")
    first, second = op(0, "txn", "[[:r 1 nil] [:w 2 1]]"), op(1, "txn", "[[:r 2 nil] [:w 1 1]]")
    expect("holds", [first, second], "--model", "snapshot-isolation")


def test_an_operation_is_no_evidence_for_itself():
    own = op(0, "txn", "[[:w 1 1] [:r 1 nil]]", "[[:w 1 1] [:r 1 1]]")
    expect("vacuous", [own])
    expect("holds", [own, op(0, "txn", "[[:r 1 nil]]", "[[:r 1 1]]")])
    expect("vacuous", [op(0, "cas", "[nil 1]")])
    expect("holds", [op(0, "write", 1, outcome="info"), op(1, "cas", "[1 2]")])
    expect("vacuous", [op(0, "acquire", "nil")])
    expect("holds", [op(0, "acquire", "nil"), op(0, "release", "nil"), op(1, "acquire", "nil")])


def test_a_session_guarantee_needs_both_of_its_operations():
    one, other, own = op(0, "append", 1), read(1, "[1]"), read(0, "[1]")
    for model, enough in (("read-your-writes", [one, own]), ("monotonic-reads", [one, other, other]),
                          ("monotonic-writes", [one, op(0, "append", 2), read(1, "[1 2]")]),
                          ("writes-follow-reads", [one, other, op(1, "append", 2), read(2, "[1 2]")])):
        expect("holds", enough, "--model", model)
        expect("vacuous", [one, other], "--model", model)
        late = [op(0, "append", 2), op(1, "append", 3)]
        expect("vacuous", [read(0, "[]"), one, other, *late], "--model", model)


def test_a_bank_needs_a_transfer_and_two_reads():
    transfer = op(0, "transfer", "{:from 0 :to 1 :amount 1}")
    before, after = read(1, "{0 5, 1 5}"), read(1, "{0 4, 1 6}")
    expect("holds", [before, transfer, after])
    expect("holds", [before, transfer.replace(":ok", ":info"), after])
    expect("vacuous", [before, transfer.replace(":ok", ":fail"), before])
    expect("vacuous", [before, before, transfer])
    expect("vacuous", [transfer, after])
    expect("unknown", [before, transfer, after, read(1, "nil")])


def test_a_read_of_nil_may_be_a_loss():
    for name in "register", "kv", "list", "set", "counter":
        write, _, after = OBJECTS[name]
        nil = op(1, "get" if name == "kv" else "read", "nil")
        expect("holds", [nil, write, after], "--type", name)
        expect("unknown", [write, after, nil], "--type", name)


def test_a_violation_needs_no_other_evidence():
    expect("violated", [read(1, 7), op(0, "write", 1)])


tap.run(globals())
