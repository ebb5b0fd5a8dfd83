"""What adapters share: Maelstrom's protocol on standard input and output, and sockets that never block.

An adapter passes serve() an async function from the body of a request to the body of its reply.
Requests overlap. The function raises Refused if the request definitely had no effect, and InDoubt
if it may have one. This module replaces asyncio, which makes many more system calls.
"""

from __future__ import annotations

import errno
import json
import os
import select
import socket
import sys
import time
from collections.abc import Awaitable, Callable, Coroutine, Generator
from typing import Any

Body = dict[str, Any]


class Error(Exception):
    """An error of Maelstrom's protocol."""

    code = 13

    def __init__(self, text: str = "", **fields: object) -> None:
        super().__init__(text)
        self.body = {"type": "error", "code": self.code, "text": text, **fields}


class InDoubt(Error):
    """The request may take effect, even later."""


class Refused(Error):
    """The request had no effect. With leader="n2", the client asks that node next."""

    code = 11


class Mismatch(Error):
    """A compare-and-set found another value."""

    code = 22


class Unsupported(Error):
    code = 10


class Future:
    """A result, or an Error, that comes later. Any number of tasks may await it."""

    def __init__(self) -> None:
        self.done = False
        self.value: Any = None
        self.tasks: list[Coroutine[Future, None, None]] = []

    def set(self, value: object = None) -> None:
        if not self.done:
            self.done, self.value = True, value
            _runnable.extend(self.tasks)

    def __await__(self) -> Generator[Future, None, Any]:
        if not self.done:
            yield self
        if isinstance(self.value, Error):
            raise self.value
        return self.value


_poller = select.epoll()
_connections: dict[int, Connection] = {}
_runnable: list[Coroutine[Future, None, None]] = []
_timers: list[tuple[float, Future]] = []
_output: list[str] = []
_encode = json.JSONEncoder(separators=(",", ":")).encode


def spawn(task: Coroutine[Any, None, None]) -> None:
    _runnable.append(task)


def sleep(seconds: float) -> Future:
    future = Future()
    _timers.append((time.monotonic() + seconds, future))
    return future


def emit(body: Body, to: str = "c0", sender: str = "") -> None:
    """Write a message. One that is not a reply reaches only the checks of the product's extension."""
    _output.append(_encode({"src": sender, "dest": to, "body": body}) + "\n")


def options() -> dict[str, str]:
    """The arguments of the form NAME=VALUE; a later one replaces an earlier one."""
    return dict(argument.split("=", 1) for argument in sys.argv[1:])


class Connection:
    """A TCP connection, opened on demand. A subclass implements greet() and parse().

    Its requests wait in `pending`, and end in doubt if the connection is lost.
    """

    OPEN_SECONDS = 0.2  # A server may accept connections long before it serves them.

    def __init__(self, address: str, port: int) -> None:
        self.address = (address, port)
        self.socket: socket.socket | None = None
        self.opened = Future()
        self.connected = False
        self.incoming = b""
        self.outgoing = b""
        self.wants_room = False
        self.pending: dict[int, Future] = {}

    def greet(self) -> None:
        """The connection is new: send the handshake. Call self.opened.set() once the server serves."""
        self.opened.set()

    def parse(self, data: bytes) -> int:
        """Handle the first message in `data`, and return its length; 0 if it is incomplete."""
        raise NotImplementedError

    async def open(self) -> None:
        """Return when requests can be sent; else raise Refused."""
        if self.socket is None:
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.opened, self.wants_room = Future(), True
            _connections[self.socket.fileno()] = self
            failure = self.socket.connect_ex(self.address)
            _poller.register(self.socket, select.EPOLLIN | select.EPOLLOUT)
            if failure not in (0, errno.EINPROGRESS):
                self.close()
        opened = self.opened
        if not opened.done:
            either = sleep(self.OPEN_SECONDS)
            spawn(_forward(opened, either))
            await either
        if self.socket is None or opened is not self.opened or not opened.done:
            raise Refused("the server does not serve")

    def request(self, number: int, data: bytes) -> Future:
        """Send a request on the open connection; parse() passes its answer to finish()."""
        future = Future()
        if self.socket is None or not self.opened.done:
            future.set(Refused("the connection is closed"))
        else:
            self.pending[number] = future
            self.send(data)
        return future

    def finish(self, number: int, answer: object) -> None:
        if number in self.pending:
            self.pending.pop(number).set(answer)

    def send(self, data: bytes) -> None:
        self.outgoing += data

    def close(self) -> None:
        if self.socket is not None:
            del _connections[self.socket.fileno()]
            _poller.unregister(self.socket)
            self.socket.close()
        self.socket, self.connected, self.incoming, self.outgoing = None, False, b"", b""
        self.opened.set()
        for number in list(self.pending):
            self.finish(number, InDoubt("the connection was lost"))

    def _flush(self) -> None:
        if self.socket is None or not self.connected:
            return
        try:
            if self.outgoing:
                self.outgoing = self.outgoing[self.socket.send(self.outgoing):]
        except BlockingIOError:
            pass
        except OSError:
            self.close()
            return
        if self.wants_room != bool(self.outgoing):
            self.wants_room = bool(self.outgoing)
            _poller.modify(self.socket, select.EPOLLIN | (select.EPOLLOUT if self.wants_room else 0))

    def _handle(self, events: int) -> None:
        assert self.socket is not None
        if events & ~select.EPOLLOUT:
            try:
                data = self.socket.recv(65536)
            except BlockingIOError:
                return
            except OSError:
                data = b""
            if not data:
                self.close()
                return
            self.incoming += data
        if not self.connected:
            self.connected = True
            self.greet()
        while self.incoming and (length := self.parse(self.incoming)):
            self.incoming = self.incoming[length:]


async def _forward(source: Future, target: Future) -> None:
    target.set(await source)


async def _reply(message: Body, handle: Callable[[Body], Awaitable[Body]]) -> None:
    request = message["body"]
    try:
        body = {} if request["type"] == "init" else await handle(request)
    except Error as error:
        body = error.body
    emit({"type": request["type"] + "_ok", **body, "in_reply_to": request["msg_id"]},
         message["src"], message["dest"])


def _run_tasks() -> None:
    while _runnable:
        while _runnable:
            task = _runnable.pop(0)
            try:  # noqa: SIM105
                task.send(None).tasks.append(task)
            except StopIteration:
                pass
        for connection in list(_connections.values()):
            connection._flush()
    data = "".join(_output).encode()
    _output.clear()
    while data:
        data = data[os.write(1, data):]


def _fire_timers() -> float:
    """Return the seconds until the next timer, or -1."""
    if not _timers:
        return -1
    now = time.monotonic()
    for due, future in _timers:
        if due <= now:
            future.set()
    _timers[:] = [timer for timer in _timers if not timer[1].done]
    return 0 if _runnable else min((due - now for due, _ in _timers), default=-1)


def serve(handle: Callable[[Body], Awaitable[Body]]) -> None:
    """Answer requests until the standard input ends. The type of a reply may be left out."""
    _poller.register(0, select.EPOLLIN)
    unfinished = b""
    while True:
        for descriptor, events in _poller.poll(_fire_timers(), 16):
            if connection := _connections.get(descriptor):
                connection._handle(events)
                connection._flush()
            elif descriptor == 0:
                data = os.read(0, 65536)
                if not data:
                    return
                *lines, unfinished = (unfinished + data).split(b"\n")
                for line in lines:
                    spawn(_reply(json.loads(line.decode()), handle))
        _run_tasks()
