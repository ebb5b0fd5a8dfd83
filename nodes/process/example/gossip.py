#!/usr/bin/env python3
"""Messages, a set and a counter that spread by gossip, and logs for a node that is alone."""
import json
import os
import select
import sys
import time

GOSSIP_EVERY = 0.5  # Seconds.

me, nodes = None, []
messages, elements = set(), set()
counts = {}  # By node: what was added there, up and down.
logs, committed = {}, {}
ids = 0
broadcasts = False  # Maelstrom sends a topology for that workload only.


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def gossip():
    for node in nodes:
        if node != me:
            send(node, {"type": "gossip", "messages": list(messages), "elements": list(elements), "counts": counts})


def listen(body):
    messages.update(body["messages"])
    elements.update(body["elements"])
    for node, (up, down) in body["counts"].items():
        known = counts.get(node, (0, 0))
        counts[node] = (max(known[0], up), max(known[1], down))


def add(body):
    if "element" in body:
        elements.add(body["element"])
    else:
        up, down = counts.get(me, (0, 0))
        counts[me] = (up + max(body["delta"], 0), down - min(body["delta"], 0))


def read():
    if broadcasts:
        return {"messages": list(messages)}
    total = sum(up - down for up, down in counts.values())
    return {"messages": list(messages), "value": total if counts else list(elements)}


def poll(offsets):
    return {key: [[i, m] for i, m in enumerate(logs.get(key, [])) if i >= first] for key, first in offsets.items()}


def answer(body):
    global me, nodes, ids, broadcasts
    kind = body["type"]
    if kind == "init":
        me, nodes = body["node_id"], body["node_ids"]
    elif kind == "topology":
        broadcasts = True
    elif kind == "echo":
        return {"echo": body["echo"]}
    elif kind == "generate":
        ids += 1
        return {"id": f"{me}-{ids}"}
    elif kind == "broadcast":
        messages.add(body["message"])
    elif kind == "add":
        add(body)
    elif kind == "read":
        return read()
    elif kind == "send":
        logs.setdefault(body["key"], []).append(body["msg"])
        return {"offset": len(logs[body["key"]]) - 1}
    elif kind == "poll":
        return {"msgs": poll(body["offsets"])}
    elif kind == "commit_offsets":
        committed.update(body["offsets"])
    elif kind == "list_committed_offsets":
        return {"offsets": {key: committed[key] for key in body["keys"] if key in committed}}
    return {}


def handle(message):
    body = message["body"]
    if body["type"] == "gossip":
        listen(body)
    else:
        reply = answer(body)
        send(message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **reply})


due = time.monotonic() + GOSSIP_EVERY
rest = b""
while True:
    if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        *lines, rest = (rest + os.read(0, 1 << 20)).split(b"\n")
        for line in lines:
            handle(json.loads(line))
    if time.monotonic() >= due:
        gossip()
        due = time.monotonic() + GOSSIP_EVERY
