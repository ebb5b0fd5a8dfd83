"""Message logs on Kafka. Option: acks=1, in place of acks=all.

All logs share one partition, so that the group has one leader; a record's key names its log. The
adapter talks only to its own broker, and redirects clients to the leader. It sends Metadata 4,
Produce 3 and Fetch 4, the oldest versions that Kafka 4 accepts.
"""

from __future__ import annotations

import struct
import time

from fallacy_adapter import Body, Connection, InDoubt, Refused, Unsupported, options, serve

PRODUCE, FETCH, METADATA = (0, 3), (1, 4), (3, 4)  # Keys and versions.
OFFSET_OUT_OF_RANGE, UNKNOWN_TOPIC, NOT_LEADER, NOT_ENOUGH_REPLICAS = 1, 3, 6, 19
BROKER = int(options()["index"])
ACKS = {"all": -1, "1": 1}[options().get("acks", "all")]
PRODUCE_TIMEOUT_MS = 1000
FETCH_BYTES = 1 << 20
METADATA_SECONDS = 0.25  # Between two requests, while this broker does not lead.
TOPIC = struct.pack(">ih", 1, 7) + b"fallacy"  # An array of one name.
PARTITION = TOPIC + struct.pack(">ii", 1, 0)


def crc_entry(crc: int) -> int:
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc


CRC_TABLE = [crc_entry(byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def short(data: bytes) -> bytes:
    """With its length as a zigzag varint of one byte."""
    assert len(data) < 64
    return bytes([2 * len(data)]) + data


def batch(key: str, value: int) -> bytes:
    now_ms = int(time.time() * 1000)
    record = short(bytes(3) + short(key.encode()) + short(b"%d" % value) + b"\0")
    checked = struct.pack(">hiqqqhii", 0, 0, now_ms, now_ms, -1, -1, -1, 1) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def records_in(data: bytes) -> list[tuple[int, str, int]]:
    """Offset, key and value of each whole batch. Only batch() writes them, so their layout is known."""
    records, at = [], 0
    while at + 12 <= len(data):
        offset, length = struct.unpack_from(">qi", data, at)
        record, at = data[at + 65:at + 12 + length], at + 12 + length
        if at <= len(data):
            key_end = 1 + record[0] // 2
            records.append((offset, record[1:key_end].decode(), int(record[key_end + 1:-1])))
    return records


def skip_string(data: bytes, at: int) -> int:
    return at + 2 + max(0, int.from_bytes(data[at:at + 2], "big", signed=True))


class Broker(Connection):
    """A broker handles the requests of a connection one at a time, so each open request has its own."""

    def parse(self, data: bytes) -> int:
        end = 4 + int.from_bytes(data[:4], "big")
        if len(data) < end:
            return 0
        self.finish(0, data[8:end])
        return end


idle: list[Broker] = []


async def call(api: tuple[int, int], body: bytes) -> bytes:
    broker = idle.pop() if idle else Broker(options()["address"], 9092)
    try:
        await broker.open()
        message = struct.pack(">hhih", *api, 0, -1) + body
        response: bytes = await broker.request(0, struct.pack(">i", len(message)) + message)
        return response
    finally:
        idle.append(broker)


class Leader:
    """What this broker last said about the partition's leader."""

    broker = -1
    asking = False
    asked = -METADATA_SECONDS

    async def look_up(self) -> int:
        """The request also creates the topic."""
        data = await call(METADATA, TOPIC + b"\1")
        at = 8
        for _ in range(int.from_bytes(data[4:8], "big")):
            at = skip_string(data, skip_string(data, at + 4) + 4)
        at = skip_string(data, skip_string(data, at) + 10) + 1
        has_partition = int.from_bytes(data[at:at + 4], "big") > 0
        return int.from_bytes(data[at + 10:at + 14], "big", signed=True) if has_partition else -1

    async def require(self) -> None:
        if self.broker != BROKER and not self.asking and time.monotonic() >= self.asked + METADATA_SECONDS:
            self.asking, self.asked = True, time.monotonic()
            try:
                self.broker = await self.look_up()
            except InDoubt:
                self.broker = -1
            finally:
                self.asking = False
        if self.broker != BROKER:
            raise Refused("this broker does not lead", leader=f"n{self.broker}")


leader = Leader()


async def send(key: str, value: int) -> int:
    records = batch(key, value)
    data = await call(PRODUCE, struct.pack(">hhi", -1, ACKS, PRODUCE_TIMEOUT_MS) + PARTITION
                      + struct.pack(">i", len(records)) + records)
    error, offset = struct.unpack_from(">hq", data, len(PARTITION))
    if error in (UNKNOWN_TOPIC, NOT_LEADER):
        leader.broker = -1
    if error:  # Even NOT_LEADER may come after the append, if the broker steps down while it waits.
        raise (Refused if error == NOT_ENOUGH_REPLICAS else InDoubt)(f"error {error}")
    return int(offset)


async def read(key: str, offset: int) -> list[list[int]]:
    """Offset and value of the key's records, from `offset` to the high watermark."""
    found: list[list[int]] = []
    while True:
        data = await call(FETCH, struct.pack(">iiiib", -1, 0, 0, FETCH_BYTES, 0) + PARTITION
                          + struct.pack(">qi", offset, FETCH_BYTES))
        error, high_watermark = struct.unpack_from(">hq", data, 4 + len(PARTITION))
        if error == OFFSET_OUT_OF_RANGE and offset > 0:
            return found
        if error:
            leader.broker = -1
            raise Refused(f"error {error}")
        records = records_in(data[4 + len(PARTITION) + 26:])
        found += [[at, value] for at, name, value in records if name == key and at >= offset]
        offset = records[-1][0] + 1 if records else high_watermark
        if offset >= high_watermark:
            return found


async def read_to_end(key: str) -> list[int]:
    """A new leader's high watermark may lag, so first commit a record of another key."""
    try:
        end = await send("end", 0)
    except InDoubt as doubt:
        raise Refused(str(doubt)) from None
    if not await read("end", end):
        raise Refused("the high watermark lags")
    return [value for _, value in await read(key, 0)]


async def handle(request: Body) -> Body:
    if request["type"] not in ("send", "poll", "read_log"):
        raise Unsupported
    await leader.require()
    if request["type"] == "send":
        return {"offset": await send(request["key"], request["msg"])}
    if request["type"] == "poll":
        return {"msgs": {key: await read(key, offset) for key, offset in request["offsets"].items()}}
    return {"values": await read_to_end(str(request["key"]))}


serve(handle)
