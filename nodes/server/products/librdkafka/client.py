"""client.py LIBRARY: what the kinds kafka_producer and kafka_consumer do, with librdkafka itself.

Its settings and events are those of ../kafka/verify/Node.java.
"""

import ctypes
import itertools
import os
import random
import re
import signal
import socket
import sys
import time
from ctypes import POINTER, c_char_p, c_int, c_int32, c_int64, c_size_t, c_void_p
from typing import Any

RUN_BEGINS_NS = 1767225600 * 10**9  # 2026-01-01
STARTED_NS = 5 * 10**9  # By then the cluster has its topics.
TIME_BITS = 54
PRODUCER, CONSUMER, ANY_PARTITION, COPY = 0, 1, -1, 2
FATAL = -150
RENAMED = {"max.request.size": "message.max.bytes", "fetch.max.wait.ms": "fetch.wait.max.ms",
           "metadata.max.age.ms": "topic.metadata.refresh.interval.ms",
           "max.poll.records": "fallacy.max.poll.records", "default.api.timeout.ms": "fallacy.unused"}


class Message(ctypes.Structure):
    _fields_ = (("err", c_int), ("topic", c_void_p), ("partition", c_int32), ("payload", c_void_p),
                ("len", c_size_t), ("key", c_void_p), ("key_len", c_size_t), ("offset", c_int64))


REPORT = ctypes.CFUNCTYPE(None, c_void_p, POINTER(Message), c_void_p)
P = c_void_p
SIGNATURES: dict[str, tuple[Any, ...]] = {  # The result, then the arguments.
    "conf_new": (P,), "conf_set": (c_int, P, c_char_p, c_char_p, c_char_p, c_size_t),
    "conf_set_dr_msg_cb": (None, P, REPORT), "new": (P, c_int, P, c_char_p, c_size_t),
    "topic_new": (P, P, c_char_p, P), "topic_name": (c_char_p, P), "poll": (c_int, P, c_int),
    "query_watermark_offsets": (c_int, P, c_char_p, c_int32, POINTER(c_int64), POINTER(c_int64), c_int),
    "produce": (c_int, P, c_int32, c_int, c_char_p, c_size_t, c_char_p, c_size_t, P),
    "destroy": (None, P),
    "flush": (c_int, P, c_int), "last_error": (c_int,), "err2name": (c_char_p, c_int),
    "init_transactions": (P, P, c_int), "begin_transaction": (P, P), "commit_transaction": (P, P, c_int),
    "abort_transaction": (P, P, c_int), "error_is_retriable": (c_int, P), "error_string": (c_char_p, P),
    "poll_set_consumer": (c_int, P), "topic_partition_list_new": (P, c_int),
    "topic_partition_list_add": (P, P, c_char_p, c_int32), "subscribe": (c_int, P, P),
    "assign": (c_int, P, P), "consumer_poll": (POINTER(Message), P, c_int),
    "message_destroy": (None, POINTER(Message)), "commit": (c_int, P, P, c_int), "consumer_close": (c_int, P),
}
LIBRARY = ctypes.CDLL(sys.argv[1])
for function, (result, *parameters) in SIGNATURES.items():
    getattr(LIBRARY, f"rd_kafka_{function}").restype = result
    getattr(LIBRARY, f"rd_kafka_{function}").argtypes = parameters


def rd(name: str, *arguments: object) -> Any:
    return getattr(LIBRARY, f"rd_kafka_{name}")(*arguments)


class Failure(Exception):
    """The client cannot go on, and the application may make a new one."""


def now_ns() -> int:
    """The time since the scenario began."""
    return time.time_ns() - RUN_BEGINS_NS


def tell(*words: object) -> None:
    os.write(1, f"@ {' '.join(map(str, words))}\n".encode())


def value_of(message: Message) -> int:
    return int.from_bytes(ctypes.string_at(message.payload, 8), "big")


class Node:
    def __init__(self) -> None:
        self.kafka: dict[str, str] = {}
        self.own: dict[str, str] = {}
        with open("node.properties", encoding="utf-8") as file:
            for key, _, text in (line.rstrip("\n").partition("=") for line in file if "=" in line):
                name = RENAMED.get(key, key)
                value = re.sub(r"\\u(....)", lambda found: chr(int(found[1], 16)), text)
                settings = self.own if name.startswith("fallacy.") else self.kafka
                settings[name.removeprefix("fallacy.")] = value
        self.topics = self.own["topic"].replace(",", " ").split()

    def number(self, key: str) -> int:
        return int(self.own.get(key, 0))

    def draw_s(self, key: str) -> float:
        return random.uniform(*map(int, self.own[key].split())) / 1e9

    def await_topics(self) -> None:
        """Without the group, which would make Kafka create __consumer_offsets with replicas of its choice."""
        probe = connect(PRODUCER, {"bootstrap.servers": self.kafka["bootstrap.servers"],
                                   "reconnect.backoff.max.ms": "200", "allow.auto.create.topics": "false"})
        low, high = c_int64(), c_int64()
        for topic in self.topics:
            while rd("query_watermark_offsets", probe, topic.encode(), 0, low, high, 500) != 0:
                time.sleep(0.1)
        rd("destroy", probe)


def connect(kind: int, settings: dict[str, str], report: Any = None) -> int:
    conf, problem = rd("conf_new"), ctypes.create_string_buffer(512)
    for key, value in settings.items():
        if rd("conf_set", conf, key.encode(), value.encode(), problem, len(problem)) != 0:
            raise ValueError(problem.value.decode())
    if report:
        rd("conf_set_dr_msg_cb", conf, report)
    client: int = rd("new", kind, conf, problem, len(problem))
    if not client:
        raise ValueError(problem.value.decode())
    return client


class Load:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.paced_due, self.rate = 0, node.number("throughput")
        time.sleep(random.random() / max(1, self.rate))  # Each seed has another phase.
        self.began_ms = max(1, now_ns() // 10**6)  # It selects the keys.
        self.paced_ns = self.began_ms * 10**6
        tell("phase", "send", self.began_ms)
        texts = itertools.takewhile(bool, (node.own.get(f"order.{i}", "") for i in itertools.count()))
        self.orders = [(int(text.split()[0]), int(text.split()[2])) for text in texts]
        self.sent = self.stamp_ns = self.client = 0
        self.failed = False  # A record of the open transaction has.
        self.ends_ns: int | None = None  # Of that transaction.
        self.report = REPORT(self.take_report)

    def take_report(self, _client: int, pointer: Any, _opaque: int) -> None:
        message = pointer.contents
        if message.err:
            self.failed = True
            tell("failed", value_of(message), rd("err2name", message.err).decode(), message.partition)
        else:
            tell("acked", value_of(message), message.partition, message.offset)

    def due(self) -> int:
        while self.orders and self.orders[0][0] <= now_ns():
            at_ns, rate = self.orders.pop(0)
            at_ns = max(at_ns, self.paced_ns)
            self.paced_due += (at_ns - self.paced_ns) * self.rate // 10**9
            self.paced_ns, self.rate = at_ns, rate
        return self.paced_due + (now_ns() - self.paced_ns) * self.rate // 10**9

    def persist(self, call: str) -> None:
        while error := rd(call, self.client, -1):
            if not rd("error_is_retriable", error):
                raise Failure(rd("error_string", error).decode())

    def end_transaction(self) -> None:
        aborts = self.node.number("transaction.aborts")
        commits = not self.failed and (aborts == 0 or random.randrange(aborts) > 0)
        try:
            if commits:
                self.persist("commit_transaction")
            else:
                rd("flush", self.client, -1)
        except Failure as failure:
            print(failure, file=sys.stderr)
            commits = False
        self.ends_ns = None
        tell("committed" if commits else "aborted")
        if not commits:
            self.persist("abort_transaction")

    def send(self, topics: list[int]) -> None:
        node, turn = self.node, self.sent % len(topics)
        self.stamp_ns = max(self.stamp_ns + 1, now_ns())
        value = node.number("node") << TIME_BITS | self.stamp_ns
        payload = value.to_bytes(8, "big").ljust(node.number("record.size"), b"\0")
        hot = random.randrange(100) < node.number("hot.key.percent")
        mixed = ((self.began_ms << 20) + self.sent) * 0x9e3779b97f4a7c15 % 2**64 >> 33
        number = 1 if hot else 1 + mixed % node.number("keys") if node.number("keys") else 0
        key = number.to_bytes(8, "little") if number else None
        parts = (payload, len(payload), key, len(key or b""))
        tell("send", value, node.topics[turn])
        self.sent += 1
        if rd("produce", topics[turn], ANY_PARTITION, COPY, *parts, None):
            self.failed, error = True, rd("last_error")
            tell("failed", value, rd("err2name", error).decode())
            if error == FATAL:
                raise Failure("a fatal error")

    def run(self) -> None:
        self.client, self.ends_ns = connect(PRODUCER, self.node.kafka, self.report), None
        topics = [rd("topic_new", self.client, topic.encode(), None) for topic in self.node.topics]
        transactional, most = "transactional.id" in self.node.kafka, self.node.number("num.records")
        if transactional:
            self.persist("init_transactions")
        while True:
            if self.ends_ns is not None and (now_ns() >= self.ends_ns or self.failed or self.sent >= most):
                self.end_transaction()
            due = min(most, self.due())
            if transactional and self.ends_ns is None and self.sent < due:
                if error := rd("begin_transaction", self.client):
                    raise Failure(rd("error_string", error).decode())
                tell("phase", "transaction")
                self.failed = False
                self.ends_ns = now_ns() + self.node.number("transaction.duration.ms") * 10**6
            while self.sent < due and not (transactional and self.failed):
                self.send(topics)
            next_ns = min(now_ns() + 50 * 10**6, self.ends_ns or 2**63)
            if self.rate and self.sent < most:
                next_ns = min(next_ns, self.paced_ns + (self.sent + 1 - self.paced_due) * 10**9 // self.rate)
            rd("poll", self.client, max(1, -((now_ns() - next_ns) // 10**6)))


class Application:
    def __init__(self, node: Node) -> None:
        self.node, self.closes, self.client = node, False, 0
        self.grouped = "group.id" in node.kafka
        if not self.grouped:  # The library needs a name even for partitions that are assigned by hand.
            node.kafka |= {"group.id": node.kafka["client.id"], "enable.auto.commit": "false"}
        signal.signal(signal.SIGTERM, lambda *_: setattr(self, "closes", True))

    def poll(self) -> list[tuple[str, int, int, int]]:
        """The topic, partition, offset and value of each record."""
        records: list[tuple[str, int, int, int]] = []
        while len(records) < max(1, self.node.number("max.poll.records")):
            pointer = rd("consumer_poll", self.client, 0 if records else 200)
            if not pointer:
                break
            m = pointer.contents
            if m.err == FATAL:
                raise Failure("a fatal error")
            if not m.err:
                records.append((rd("topic_name", m.topic).decode(), m.partition, m.offset, value_of(m)))
                tell("polled", *records[-1][:2], records[-1][3])
            rd("message_destroy", pointer)
        return records

    def run(self) -> None:
        node = self.node
        self.client, wanted = connect(CONSUMER, node.kafka), rd("topic_partition_list_new", 1)
        rd("poll_set_consumer", self.client)
        names = [f"{topic}:-1" for topic in node.topics] if self.grouped else node.own["assigned"].split()
        for name in names:
            rd("topic_partition_list_add", wanted, name.split(":")[0].encode(), int(name.split(":")[1]))
        rd("subscribe" if self.grouped else "assign", self.client, wanted)
        commit, slow, owed_s = node.own["manual_commit"], node.number("slow_records"), 0.0
        try:
            while not self.closes:
                records = self.poll()
                if records and commit == "before" and rd("commit", self.client, None, 0) != 0:
                    continue
                for topic, partition, offset, value in records:
                    is_slow = slow and random.Random(value).randrange(slow) == 0
                    owed_s += node.draw_s("work_per_slow_record" if is_slow else "work_per_record")
                    if owed_s >= 0.001:  # No sleep is shorter.
                        time.sleep(owed_s)
                        owed_s = 0
                    if offset == node.number("poison.offset"):
                        raise Failure("the application throws on the record at poison.offset")
                    tell("processed", topic, partition, offset, 1)
                if records and commit in ("async", "sync"):
                    rd("commit", self.client, None, commit == "async")
        finally:
            rd("consumer_close", self.client)
        os._exit(0)


def main() -> None:
    socket.create_server(("", 0)).close()  # The kind `server` expects that every node listens.
    node = Node()
    program = Load(node) if node.own["role"] == "producer" else Application(node)
    if now_ns() < STARTED_NS:
        node.await_topics()
        time.sleep(node.number("stagger.ms") / 1000)
    if isinstance(program, Application):
        tell("phase", "start")
    while True:
        try:
            program.run()
        except ValueError as refusal:
            tell("cannot", refusal)
            break
        except Failure as failure:
            print(failure, file=sys.stderr)
        if not node.number("restart.ms"):
            break
        time.sleep(node.number("restart.ms") / 1000)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    time.sleep(10**6)


main()
