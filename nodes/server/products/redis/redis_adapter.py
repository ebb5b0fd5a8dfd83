"""Registers, lists and transactions on Redis. Option: reads=replica, to let replicas answer reads.

The first node is the master. Register 1 is the key r1, and list 1 the key l1.
"""

from __future__ import annotations

from typing import Any

from fallacy_adapter import Body, Connection, Error, InDoubt, Mismatch, Refused, Unsupported, options, serve

IS_MASTER = options()["index"] == "1"
SERVES_READS = {"master": IS_MASTER, "replica": True}[options().get("reads", "master")]
COMPARE_AND_SET = ("if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end "
                   "redis.call('SET', KEYS[1], ARGV[2]) return 1")
NOT_EXECUTED = ("LOADING", "READONLY", "MISCONF", "NOREPLICAS", "MASTERDOWN", "EXECABORT", "OOM")


def read_reply(data: bytes, at: int) -> tuple[Any, int]:
    """A reply and its end. Raises ValueError if it is incomplete."""
    end = data.index(b"\r\n", at) + 2
    kind, line = data[at:at + 1], data[at + 1:end - 2].decode()
    if kind == b"-":
        return (Refused if line.startswith(NOT_EXECUTED) else InDoubt)(line), end
    if kind in b"+:":
        return line, end
    if int(line) < 0:
        return None, end
    if kind == b"$":
        return int(data[end:data.index(b"\r\n", end)]), end + int(line) + 2
    elements = []
    for _ in range(int(line)):
        element, end = read_reply(data, end)
        elements.append(element)
    return elements, end


class Redis(Connection):
    def greet(self) -> None:
        self.sent = self.answered = 0
        self.opened.set()

    async def run(self, *commands: tuple[object, ...]) -> Any:
        """Send commands together, and return the reply to the last."""
        await self.open()
        self.sent += len(commands)
        text = "".join(f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
                       for words in commands)
        return await self.request(self.sent, text.encode())

    def parse(self, data: bytes) -> int:
        try:
            reply, end = read_reply(data, 0)
        except ValueError:
            return 0
        self.answered += 1
        self.finish(self.answered, reply)
        return end


redis = Redis("127.0.0.1", 6379)


async def transact(parts: list[list[object]], register_reads: list[int]) -> list[list[object]]:
    commands = [("RPUSH", f"l{key}", value) if function == "append"
                else ("SET", f"r{key}", value) if function == "w"
                else ("GET", f"r{key}") if i in register_reads
                else ("LRANGE", f"l{key}", 0, -1) for i, (function, key, value) in enumerate(parts)]
    replies = await redis.run(("MULTI",), *commands, ("EXEC",)) if parts[1:] else [await redis.run(*commands)]
    if any(isinstance(reply, Error) for reply in replies):
        raise InDoubt("a part of the transaction failed")
    return [[function, key, reply if function == "r" else value]
            for (function, key, value), reply in zip(parts, replies, strict=True)]


async def handle(request: Body) -> Body:
    kind, key = request["type"], f"r{request.get('key')}"
    reads = kind == "read" or (kind == "txn" and all(part[0] == "r" for part in request["txn"]))
    if not (SERVES_READS if reads else IS_MASTER):
        raise Refused("this is a replica", leader="n1")
    if kind == "read":
        return {"value": await redis.run(("GET", key))}
    if kind == "txn":
        return {"txn": await transact(request["txn"], request.get("register_reads", []))}
    if kind == "write":
        await redis.run(("SET", key, request["value"]))
    elif kind != "cas":
        raise Unsupported
    elif await redis.run(("EVAL", COMPARE_AND_SET, 1, key, request["from"] or "", request["to"])) == "0":
        raise Mismatch
    return {}


serve(handle)
