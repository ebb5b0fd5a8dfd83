"""As much of protocol buffers, HTTP/2 (RFC 9113, RFC 7541) and gRPC as a client of etcd needs."""

from __future__ import annotations

import struct
from collections.abc import Callable
from typing import Any

from fallacy_adapter import Connection, InDoubt

Message = dict[int, list[Any]]  # The values of each field: numbers or bytes.

DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM = ACK = 1
END_HEADERS = 4
CANCEL = 8
WINDOW = 1 << 30
# gRPC estimates the bandwidth with this ping after every request, unless the last one is unanswered.
BANDWIDTH_PING = bytes([2, 4, 16, 16, 9, 14, 7, 7])


def varint(number: int) -> bytes:
    data = bytearray()
    number &= (1 << 64) - 1
    while number > 127:
        data.append(number & 127 | 128)
        number >>= 7
    data.append(number)
    return bytes(data)


def field(number: int, value: int | bytes) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    number = shift = 0
    while data[at] > 127:
        number |= (data[at] & 127) << shift
        at, shift = at + 1, shift + 7
    return number | data[at] << shift, at + 1


def decode(data: bytes) -> Message:
    message: Message = {}
    at = 0
    while at < len(data):
        tag, at = read_varint(data, at)
        number, at = read_varint(data, at)
        has_length = tag & 7 == 2
        message.setdefault(tag >> 3, []).append(data[at:at + number] if has_length else number)
        at += number if has_length else 0
    return message


def huffman_codes() -> dict[str, str]:
    """HPACK's code is canonical, so the characters of each length define it. Rare ones are left out."""
    lengths = {5: "012aceiost", 6: " %-./3456789=A_bdfghlmnpru", 7: ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
               8: "&*,;XZ", 9: "", 10: '!"()?', 11: "'+|", 12: "#>", 13: "\0$@[]~", 14: "^}", 15: "<`{"}
    codes, code = {}, 0
    for length, characters in lengths.items():
        for character in characters:
            codes[format(code, f"0{length}b")] = character
            code += 1
        code <<= 1
    return codes


CODES = huffman_codes()


def read_integer(block: bytes, at: int, mask: int) -> tuple[int, int]:
    if block[at] & mask < mask:
        return block[at] & mask, at + 1
    more, at = read_varint(block, at + 1)
    return mask + more, at


def read_string(block: bytes, at: int) -> tuple[str, int]:
    length, start = read_integer(block, at, 127)
    data = block[start:start + length]
    if block[at] < 128:
        return data.decode(errors="replace"), start + length
    text = bits = ""
    for bit in "".join(format(byte, "08b") for byte in data):
        bits += bit
        if bits in CODES:
            text, bits = text + CODES[bits], ""
    return text, start + length


def read_headers(block: bytes) -> dict[str, str]:
    """The headers with literal names. The client allows no dynamic table."""
    headers, at = {}, 0
    while at < len(block):
        first = block[at]
        is_literal = first < 32 or 64 <= first < 128
        mask = 127 if first > 127 else 63 if first > 63 else 31 if first > 31 else 15
        index, at = read_integer(block, at, mask)
        if is_literal:
            name, at = ("", at) if index else read_string(block, at)
            headers[name], at = read_string(block, at)
    return headers


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def data_frame(flags: int, stream: int, message: bytes) -> bytes:
    return frame(DATA, flags, stream, struct.pack(">BI", 0, len(message)) + message)


def literal(text: str) -> bytes:
    return bytes([len(text)]) + text.encode()


class Status(InDoubt):
    """A call ended with an error; `text` is etcd's message."""


class Grpc(Connection):
    def greet(self) -> None:
        self.stream = -1
        self.received = 0
        self.bodies: dict[int, bytes] = {}
        self.streams: dict[int, Callable[[Message], None]] = {}
        no_table_and_wide_window = struct.pack(">HIHI", 1, 0, 4, WINDOW)
        self.send(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, no_table_and_wide_window)
                  + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW)))

    def begin(self, method: str) -> bytes:
        self.stream += 2
        # POST, http, :path, :authority and content-type, by their numbers in the static table.
        headers = (b"\x83\x86\x04" + literal("/etcdserverpb." + method) + b"\x01" + literal("etcd")
                   + b"\x0f\x10" + literal("application/grpc"))
        return frame(HEADERS, END_HEADERS, self.stream, headers)

    async def call(self, method: str, message: bytes) -> Message:
        """A call with one request and one response, such as "KV/Put"."""
        await self.open()
        headers = self.begin(method)
        body = await self.request(self.stream, headers + data_frame(END_STREAM, self.stream, message))
        return decode(body[5:])

    def open_stream(self, method: str, receive: Callable[[Message], None]) -> int:
        """A call with many requests and responses, on the open connection."""
        self.send(self.begin(method))
        self.streams[self.stream] = receive
        return self.stream

    def send_on(self, stream: int, message: bytes) -> None:
        if stream in self.streams:
            self.send(data_frame(0, stream, message))

    def cancel(self, stream: int) -> None:
        if self.streams.pop(stream, None):
            self.send(frame(RESET, 0, stream, struct.pack(">I", CANCEL)))

    def pass_on(self, stream: int) -> None:
        while stream in self.streams and len(body := self.bodies[stream]) >= 5:
            end = 5 + int.from_bytes(body[1:5], "big")
            if len(body) < end:
                return
            self.bodies[stream] = body[end:]
            self.streams[stream](decode(body[5:end]))

    def parse(self, data: bytes) -> int:
        end = 9 + int.from_bytes(data[:3], "big")
        if len(data) < end:
            return 0
        kind, flags, stream = struct.unpack_from(">BBI", data, 3)
        payload = data[9:end]
        if kind == DATA:
            self.bodies[stream] = self.bodies.get(stream, b"") + payload
            self.received += len(payload)
            self.pass_on(stream)
            if self.received > WINDOW // 2:
                self.send(frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", self.received)))
                self.received = 0
        elif kind == HEADERS and flags & END_STREAM:
            self.streams.pop(stream, None)
            body = self.bodies.pop(stream, None)  # A call that fails has no response.
            self.finish(stream, body or Status(read_headers(payload).get("grpc-message", "")))
        elif kind == RESET:
            self.streams.pop(stream, None)
            self.bodies.pop(stream, None)
            self.finish(stream, InDoubt("the server reset the stream"))
        elif kind == SETTINGS and not flags & ACK:
            self.send(frame(SETTINGS, ACK, 0, b""))
            self.opened.set()
        elif kind == PING and not flags & ACK and payload != BANDWIDTH_PING:
            self.send(frame(PING, ACK, 0, payload))
        elif kind == GO_AWAY:
            self.close()
        return end
