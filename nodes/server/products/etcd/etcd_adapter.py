"""Registers, lists and transactions on etcd. Option: reads=serializable, for local reads.

Register 1 is the key r/1. Each element of list 1 is a key l/1/VALUE, and the revisions order them.
Field numbers are those of etcd's api/etcdserverpb/rpc.proto and api/mvccpb/kv.proto.
"""

from __future__ import annotations

from etcd_api import OPERATIONS, etcd
from etcd_grpc import Message, decode, field
from fallacy_adapter import Body, Mismatch, Unsupported, options, serve

SERIALIZABLE = {"linearizable": b"", "serializable": field(7, 1)}[options().get("reads", "linearizable")]


def get_register(key: int) -> bytes:
    return field(1, b"r/%d" % key) + SERIALIZABLE


def put_register(key: int, value: int) -> bytes:
    return field(1, b"r/%d" % key) + field(2, b"%d" % value)


def register_in(response: Message) -> int | None:
    return int(decode(response[2][0])[5][0]) if 2 in response else None


def list_in(response: Message) -> list[int]:
    """An element's value is its place in the transaction, which orders those of one revision."""
    pairs = sorted(map(decode, response.get(2, [])), key=lambda pair: (pair[3], pair[5]))
    return [int(pair[1][0].split(b"/")[2]) for pair in pairs]


async def compare_and_set(key: int, old: int | None, new: int) -> None:
    name = field(3, b"r/%d" % key)
    has_no_version = field(2, 0) + name + field(4, 0)
    compare = has_no_version if old is None else field(2, 3) + name + field(7, b"%d" % old)
    response = await etcd.call("KV/Txn", field(1, compare) + field(2, field(2, put_register(key, new))))
    if response.get(2) != [1]:
        raise Mismatch


async def transact(parts: list[list[object]], register_reads: list[int]) -> list[list[object]]:
    """etcd refuses two puts of one key, so only the last is sent; reads between them stay here."""
    steps: dict[int, bytes] = {}
    written: dict[object, object] = {}
    for i, (function, key, value) in enumerate(parts):
        assert isinstance(key, int)
        overwritten = any(later[:2] == ["w", key] for later in parts[i + 1:])
        if function == "append":
            steps[i] = field(2, field(1, f"l/{key}/{value}".encode()) + field(2, b"%d" % i))
        elif function == "w":
            assert isinstance(value, int)
            written[key] = value
            if not overwritten:
                steps[i] = field(2, put_register(key, value))
        elif i not in register_reads:
            steps[i] = field(1, field(1, b"l/%d/" % key) + field(2, b"l/%d0" % key) + SERIALIZABLE)
        elif key in written and overwritten:
            parts[i][2] = written[key]
        else:
            steps[i] = field(1, get_register(key))
    response = await etcd.call("KV/Txn", b"".join(field(2, step) for step in steps.values()))
    for i, result in zip(steps, response[3], strict=True):
        if parts[i][0] == "r":
            found = decode(decode(result)[1][0])
            parts[i][2] = register_in(found) if i in register_reads else list_in(found)
    return parts


async def handle(request: Body) -> Body:
    if request["type"] in OPERATIONS:
        return await OPERATIONS[request["type"]](request)
    if request["type"] == "read":
        return {"value": register_in(await etcd.call("KV/Range", get_register(request["key"])))}
    if request["type"] == "txn":
        return {"txn": await transact(request["txn"], request.get("register_reads", []))}
    if request["type"] == "write":
        await etcd.call("KV/Put", put_register(request["key"], request["value"]))
    elif request["type"] == "cas":
        await compare_and_set(request["key"], request["from"], request["to"])
    else:
        raise Unsupported
    return {}


serve(handle)
