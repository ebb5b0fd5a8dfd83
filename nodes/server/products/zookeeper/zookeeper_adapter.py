"""Registers on ZooKeeper: register 1 is the znode /r1.

ZooKeeper answers reads locally, and sync() does not ask a quorum. So by default a read follows a
write to the root, which makes it linearizable. Options: reads=sync or reads=local, which do not.
"""

from __future__ import annotations

import struct

from fallacy_adapter import Body, Connection, Future, InDoubt, Mismatch, Refused, Unsupported, options, serve

CREATE, GET_DATA, SET_DATA, SYNC = 1, 4, 5, 9
NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
ANY_VERSION = -1
SESSION_MS = 40000


def number(value: int) -> bytes:
    return struct.pack(">i", value)


def sized(data: bytes) -> bytes:
    return number(len(data)) + data


OPEN_TO_ALL = number(1) + number(31) + sized(b"world") + sized(b"anyone")
BEFORE_READ = {
    "linearizable": (SET_DATA, sized(b"/") + sized(b"") + number(ANY_VERSION)),
    "sync": (SYNC, sized(b"/")),
    "local": None,
}[options().get("reads", "linearizable")]


class Session(Connection):
    """Each connection has a new session."""

    def greet(self) -> None:
        self.xid = 0
        self.send(sized(struct.pack(">iqiq", 0, 0, SESSION_MS, 0) + sized(bytes(16)) + b"\0"))

    def ask(self, operation: int, record: bytes) -> Future:
        """The answer is an error code and a record."""
        self.xid += 1
        return self.request(self.xid, sized(number(self.xid) + number(operation) + record))

    def parse(self, data: bytes) -> int:
        end = 4 + int.from_bytes(data[:4], "big")
        if len(data) < end:
            return 0
        if self.opened.done:
            xid, _, error = struct.unpack_from(">iqi", data, 4)
            expected = error in (0, NO_NODE, BAD_VERSION, NODE_EXISTS)
            self.finish(xid, (error, data[20:end]) if expected else InDoubt(f"error {error}"))
        self.opened.set()
        return end


session = Session("127.0.0.1", 2181)


async def read(path: bytes) -> tuple[int | None, int]:
    """The value and the version."""
    before = session.ask(*BEFORE_READ) if BEFORE_READ else None
    reading = session.ask(GET_DATA, path + b"\0")
    try:
        if before:
            await before
        error, record = await reading
    except InDoubt as doubt:
        raise Refused(str(doubt)) from None
    if error:
        return None, ANY_VERSION
    end = 4 + int.from_bytes(record[:4], "big")
    return int(record[4:end]), struct.unpack_from(">i", record, end + 32)[0]


async def create(path: bytes, value: int) -> bool:
    error, _ = await session.ask(CREATE, path + sized(b"%d" % value) + OPEN_TO_ALL + number(0))
    return not error


async def replace(path: bytes, value: int, version: int) -> bool:
    error, _ = await session.ask(SET_DATA, path + sized(b"%d" % value) + number(version))
    return not error


async def handle(request: Body) -> Body:
    if request["type"] not in ("read", "write", "cas"):
        raise Unsupported
    await session.open()
    path = sized(b"/r%d" % request["key"])
    if request["type"] == "read":
        return {"value": (await read(path))[0]}
    while request["type"] == "write":
        if await replace(path, request["value"], ANY_VERSION) or await create(path, request["value"]):
            return {}
    while True:
        value, version = await read(path)
        if value != request["from"]:
            raise Mismatch
        if await (create(path, request["to"]) if value is None else replace(path, request["to"], version)):
            return {}


serve(handle)
