#!/usr/bin/env python3
"""A node for all of Maelstrom's workloads: maelstrom_node.py WORKLOAD [BUG]...

The first node holds all data, and the others forward requests to it. Like a typed program, it exits
if a request is not as Maelstrom's tool would send it. Broadcasts are sent to all peers, once."""

import json
import os
import sys
import time
from collections.abc import Iterator
from typing import Any

Body = dict[str, Any]

workload, bugs = sys.argv[1], sys.argv[2:]
me, nodes = "", []
registers: dict[int, int] = {}
lists: dict[int, list[int]] = {}
logs: dict[str, list[int]] = {}
committed: dict[str, int] = {}
elements: list[int] = []
deltas: list[tuple[float, int]] = []
ids = [1 << 62]


def send(src: str, dest: str, body: Body) -> None:
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def small(value: object) -> int:
    assert isinstance(value, int) and 0 <= value < 1 << 31, f"{value} is no int"
    return value


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def transact(parts: list[Any]) -> Iterator[list[Any]]:
    for f, key, value in parts:
        if f == "r":
            value = (lists if workload == "txn-list-append" else registers).get(key)
            value = list(value) if isinstance(value, list) else value
            if "reverses" in bugs and isinstance(value, list) and len(value) % 2:
                value.reverse()
        elif f == "append":
            lists.setdefault(key, []).append(small(value))
        else:
            registers[key] = small(value)
        yield [f, key + ("other_key" in bugs), value]


def poll(offsets: dict[str, int]) -> Iterator[tuple[str, list[list[int]]]]:
    assert "one_log" not in bugs or len(offsets) == 1, "a poll names several logs"
    for key, first in offsets.items():
        log = logs.get(key, [])
        assert first <= len(log), "a poll beyond the log"
        first += "skips" in bugs and first > 0
        last = len(log) - ("withholds" in bugs)
        yield key, [[i, log[i]] for i in range(first, last)]


def read(body: Body) -> Body:
    if workload == "lin-kv":
        return {"value": registers[body["key"]]} if body["key"] in registers else error(20)
    if workload.endswith("counter"):
        late = [delta for at, delta in deltas if "counts_again" in bugs and time.time() > at + 3]
        return {"value": sum(delta for _, delta in deltas) + sum(late)}
    return {"messages" if workload == "broadcast" else "value": elements or None}


def answer(body: Body) -> Body:
    kind = body["type"]
    if kind in bugs:
        return error(10)
    if kind == "echo":
        return {"echo": body["echo"].upper() if "shouts" in bugs else body["echo"] + ""}
    if kind == "generate":
        ids.append(ids[-1] + ("repeats" not in bugs))
        return {"id": ids[-1]}
    if kind == "read":
        return read(body)
    if kind == "txn":
        return {"txn": list(transact(body["txn"]))}
    if kind == "poll":
        if "needs_logs" in bugs and not body["offsets"].keys() <= logs.keys():
            return error(20)
        return {"msgs": dict(poll(body["offsets"]))}
    if kind == "list_committed_offsets":
        return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}
    if kind == "send":
        log = logs.setdefault(body["key"], [])
        log.extend([small(body["msg"])] * (1 + ("doubles" in bugs)))
        return {"offset": len(log) - (0.5 if "fraction" in bugs else 1)}
    if kind == "cas" and registers.get(body["key"]) != small(body["from"]):
        return error(22)
    if kind in ("cas", "write"):
        registers[body["key"]] = small(body.get("to", body.get("value")))
    elif kind == "commit_offsets":
        assert all(at < len(logs[key]) for key, at in body["offsets"].items()), "a commit beyond the log"
        committed.update(body["offsets"])
    elif "delta" in body:
        deltas.append((time.time(), body["delta"]))
    elif kind in ("add", "broadcast"):
        elements.append(small(body.get("element", body.get("message"))))
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        me, nodes = request["node_id"], request["node_ids"]
        if "starts_slowly" in bugs:
            time.sleep(0.5)
    if request["type"] in ("init", "topology"):
        print(me, request.get("topology", {}).get(me), os.getenv("GREETING"), file=sys.stderr, flush=True)
        send(me, message["src"], {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]})
    elif request["type"] == "copy":
        elements.append(request["message"])
        if "circulates" in bugs:
            send(me, message["src"], request)
    elif me != nodes[0] and workload not in ("broadcast", "kafka") and "alone" not in bugs:
        send(message["src"], nodes[0], request)
    else:
        for peer in nodes if request["type"] == "broadcast" else []:
            if peer != me:
                send(me, peer, {"type": "copy", "message": request["message"]})
        reply = {"type": "ok" if "wrong_type" in bugs else request["type"] + "_ok", **answer(request)}
        reply.update({"more": 1} if "extra_field" in bugs else {})
        send(me, message["src"], {**reply, "in_reply_to": request["msg_id"]})
