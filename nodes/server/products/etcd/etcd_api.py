"""etcd's own operations: keys, revisions, compaction, watches and leases.

Key 1 is k/1, and the key of lease 1 is e/1. nodes/server/etcd/etcd.h describes the fields through
which replies and notes tell the checks what the server said.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Any

from etcd_grpc import Grpc, Message, Status, decode, field
from fallacy_adapter import Body, Error, Future, Mismatch, emit, sleep, spawn

TIME_TO_LIVE = 5
LEASES_MAX = 3  # That one adapter renews.
ALL_KEYS = field(1, b"k/") + field(2, b"k0")

etcd = Grpc("127.0.0.1", 2379)
newest = 1  # The highest revision that this adapter has seen.


def first(message: Message, number: int) -> Any:
    return message.get(number, [0])[0]


def revision_of(response: Message) -> int:
    global newest
    revision: int = first(decode(response[1][0]), 3)
    newest = max(newest, revision)
    return revision


def term_of(response: Message) -> int:
    term: int = first(decode(response[1][0]), 4)
    return term


# ---- Keys


def name(key: int) -> bytes:
    return field(1, b"k/%d" % key)


def state(key: int, at: int, pairs: list[bytes] | None) -> list[int | None]:
    pair = decode(pairs[0]) if pairs else None
    return [key, at, first(pair, 3), int(pair[5][0])] if pair else [key, at, 0, None]


def put_request(key: int, value: int) -> bytes:
    return name(key) + field(2, b"%d" % value) + field(4, 1)  # With the previous value.


def after_puts(request: Body, revision: int, responses: list[Message]) -> Body:
    keys = range(request["key"], request["key"] + len(responses))
    before = [state(key, revision - 1, each.get(2)) for key, each in zip(keys, responses, strict=True)]
    return {"revision": revision, "wrote": True, "states": before,
            "changes": [[key, revision, request["value"]] for key in keys]}


async def put(request: Body) -> Body:
    response = await etcd.call("KV/Put", put_request(request["key"], request["value"]))
    return after_puts(request, revision_of(response), [response])


async def put_pair(request: Body) -> Body:
    steps = (field(2, field(2, put_request(request["key"] + i, request["value"]))) for i in range(2))
    response = await etcd.call("KV/Txn", b"".join(steps))
    return after_puts(request, revision_of(response), [decode(decode(each)[2][0]) for each in response[3]])


async def delete(request: Body) -> Body:
    key = request["key"]
    response = await etcd.call("KV/DeleteRange", name(key) + field(3, 1))
    revision, wrote = revision_of(response), 3 in response
    return {"revision": revision, "wrote": wrote, "changes": [[key, revision, None]] * wrote,
            "states": [state(key, revision - wrote, response.get(3))]}


async def in_history(method: str, message: bytes) -> Message:
    try:
        return await etcd.call(method, message)
    except Status as status:
        if "required revision" in str(status):  # It is compacted, or in the future.
            raise Mismatch from status
        raise


async def get(request: Body) -> Body:
    past = max(newest - request["back"], 1) if "back" in request else 0
    response = await in_history("KV/Range", name(request["key"]) + field(4, past))
    revision = revision_of(response)
    return {"revision": revision, "states": [state(request["key"], past or revision, response.get(2))]}


async def compact(request: Body) -> Body:
    await in_history("KV/Compact", field(1, max(newest - request["back"], 1)))
    return {}


async def defragment(request: Body) -> Body:
    await etcd.call("Maintenance/Defragment", b"")
    return {}


# ---- Watches


class Watch:
    count = 0

    def __init__(self, start: int) -> None:
        """`start` is a revision, or 0 for now."""
        Watch.count += 1
        self.number, self.next, self.created = Watch.count, start, Future()
        self.stream = etcd.open_stream("Watch/Watch", self.receive)
        etcd.send_on(self.stream, field(1, ALL_KEYS + field(3, start)))

    def receive(self, response: Message) -> None:
        revision = revision_of(response)
        if 4 in response:  # Cancelled, because its next revision is compacted.
            self.next = first(response, 5)
            self.stop()
        elif 3 in response:
            self.next = self.next or revision + 1
            emit({"watch": self.number, "from": self.next})
        elif 11 in response:
            events = [self.event(decode(each)) for each in response[11]]
            emit({"watch": self.number, "events": events})
        else:
            emit({"watch": self.number, "progress": revision})
        self.created.set()

    def event(self, event: Message) -> list[int | None]:
        pair = decode(event[2][0])
        self.next = max(self.next, pair[3][0] + 1)
        return [int(pair[1][0][2:]), pair[3][0], None if first(event, 1) else int(pair[5][0])]

    def stop(self) -> None:
        etcd.cancel(self.stream)
        self.created.set()


watches: list[Watch] = []


async def watch(request: Body) -> Body:
    await etcd.open()
    distance, choice = divmod(request["choice"], 4)
    resumed = watches[-1].next if watches else 1
    watches[:] = [each for each in watches if each.stream in etcd.streams]
    if len(watches) > 1:
        watches.pop().stop()
    watches.append(Watch([0, max(newest - distance, 1), newest + 1 + distance % 10, resumed][choice]))
    await watches[-1].created
    return {}


async def watch_progress(request: Body) -> Body:
    for each in watches:
        if each.created.done:
            etcd.send_on(each.stream, field(3, b""))
    return {}


# ---- Leases

kept: list[int] = []


def drop(lease: int) -> None:
    if lease in kept:
        kept.remove(lease)
        emit({"lease": lease, "dropped": 1})


async def announce_renewal(lease: int, number: int) -> None:
    emit({"lease": lease, "renewing": number})
    await sleep(0.0001)  # The note must be written before the request is.


async def renew(lease: int, number: int) -> None:
    await announce_renewal(lease, number)
    try:
        response = await etcd.call("Lease/LeaseKeepAlive", field(1, lease))
    except Error:
        return
    if 0 < first(response, 3) <= TIME_TO_LIVE:
        emit({"lease": lease, "renewed": number, "term": term_of(response)})
    else:
        drop(lease)


async def keep_alive(lease: int) -> None:
    """As etcd's own client does, renew three times in each time to live."""
    number = 1
    while True:
        await sleep(TIME_TO_LIVE / 3)
        if lease not in kept:
            return
        number += 1
        spawn(renew(lease, number))


async def keep_lease(request: Body) -> Body:
    lease = request["value"]
    if len(kept) >= LEASES_MAX:
        raise Mismatch
    await announce_renewal(lease, 1)
    granted = await etcd.call("Lease/LeaseGrant", field(1, TIME_TO_LIVE) + field(2, lease))
    kept.append(lease)
    spawn(keep_alive(lease))
    emit({"lease": lease, "renewed": 1, "term": term_of(granted)})
    revision = revision_of(await etcd.call("KV/Put", field(1, b"e/%d" % lease) + field(3, lease)))
    return {"revision": revision, "wrote": True, "lease": lease, "attached": revision}


async def drop_lease(request: Body) -> Body:
    if kept:
        drop(kept[0])
    return {}


async def get_leases(request: Body) -> Body:
    response = await etcd.call("KV/Range", field(1, b"e/") + field(2, b"e0"))
    return {"revision": revision_of(response), "term": term_of(response),
            "leases": [int(decode(pair)[1][0][2:]) for pair in response.get(2, [])]}


OPERATIONS: dict[str, Callable[[Body], Awaitable[Body]]] = {
    "put": put, "put_pair": put_pair, "delete_key": delete, "get": get, "get_past": get,
    "compact": compact, "defragment": defragment, "watch": watch, "watch_progress": watch_progress,
    "keep_lease": keep_lease, "drop_lease": drop_lease, "get_leases": get_leases}
