#!/usr/bin/env python3
"""draw.py NUMBER: prints a Kafka scenario for `fallacy kafka verify`. A number always gives the same one.

It draws sizes, settings, clients, and one to three faults. Rates are low, because real Kafka is slow in the
simulator.
"""

import json
import random
import sys
from typing import Any

Json = dict[str, Any]
BOOTSTRAP = {"bootstrap.servers": "broker", "topic": "orders"}


class Dice:
    """Python promises a stable sequence only for random()."""

    def __init__(self, number: int) -> None:
        self.source = random.Random(number)

    def pick(self, *choices: Any) -> Any:
        return choices[int(self.source.random() * len(choices))]

    def some(self, settings: dict[str, tuple[Any, ...]]) -> Json:
        """Each setting keeps its default two times in three."""
        return {key: self.pick(*values) for key, values in settings.items() if self.pick(0, 0, 1)}


def producer(dice: Dice, partitions: int) -> Json:
    """Without keys, chance would decide which partition a fault hits, and one run would say little."""
    config: Json = {**BOOTSTRAP, "throughput": dice.pick(10, 20, 40),
                    "keys": max(dice.pick(0, 1000), 1000 * (partitions > 1))}
    style = dice.pick("default", "default", "acks=1", "plain", "transactions", "librdkafka")
    if style == "librdkafka":
        return config | {"client.library": "librdkafka"} | dice.some(
            {"enable.idempotence": (True,), "message.timeout.ms": (6000, 15000)})
    config |= dice.some({"linger.ms": (0, 50), "max.in.flight.requests.per.connection": (1, 3),
                         "request.timeout.ms": (3000, 5000, 10000)})
    if "request.timeout.ms" in config and dice.pick(0, 1):
        config["delivery.timeout.ms"] = config["request.timeout.ms"] + dice.pick(1000, 5000)
    styles: dict[str, Json] = {
        "acks=1": {"acks": "1"}, "plain": {"enable.idempotence": False, **dice.some({"retries": (0, 3)})},
        "transactions": {"transactional.id": "t", "transaction.duration.ms": dice.pick(500, 2000)}}
    return config | styles.get(style, {})


def consumers(dice: Dice) -> Json:
    config: Json = {**BOOTSTRAP, "auto.offset.reset": "earliest", **dice.some(
        {"isolation.level": ("read_committed",), "request.timeout.ms": (5000, 10000)})}
    style = dice.pick("alone", "classic", "classic", "consumer", "librdkafka")
    if style == "librdkafka":
        config.pop("request.timeout.ms", None)
        config["client.library"] = style
    if style != "alone":
        config |= {"group.id": "g", **dice.some({"enable.auto.commit": (False,)})}
        config |= {"group.protocol": style} if style == "consumer" else {"session.timeout.ms": 10000}
    return {"kind": "kafka_consumer", "name": "consumer", "count": 1 if style == "alone" else 2,
            "config": config}


def fault(dice: Dice, at_s: int, brokers: int, grouped: bool) -> list[Json]:
    at, lasts_s = f"{at_s}s", dice.pick(4, 13, 13)
    broker = f"broker{dice.pick(1, *range(1, brokers + 1))}"
    lasting = {"at": at, "for": f"{lasts_s}s"}
    choices: list[list[Json]] = [
        [{**lasting, "kill": broker}], [{"at": at, "kill": broker}], [{**lasting, "crash": broker}],
        [{**lasting, "pause": broker}], [{**lasting, "isolate": broker}],
        [{**lasting, "partition": {"shape": "between", "of": broker, "from": ["broker", "controller"]}}],
        [{**lasting, "partition": {"shape": "between", "of": broker, "from": "controller"}}],
        [{"at": at, "command": {"of": broker, "name": "controlled_shutdown"}},
         {"at": f"{at_s + lasts_s + 1}s", "restart": broker}],
        [{**lasting, "kill": "leader:controller"}],
        [{**lasting, "link": {"between": [broker, "all"], "latency": "40ms"}}]]
    if grouped:
        choices += [[{"at": at, "kill": "consumer1"}],
                    [{"at": at, "command": {"of": "consumer2", "name": "close"}}]]
    chosen: list[Json] = dice.pick(*choices)
    return chosen


def draw(number: int) -> Json:
    dice = Dice(number)
    brokers, replicas = dice.pick((2, 2), (3, 2), (3, 3), (3, 3), (4, 3))
    partitions = dice.pick(1, 2, 4)
    topic = (f"--topic orders --partitions {partitions} --replication-factor {replicas} "
             f"--config min.insync.replicas={dice.pick(1, 2)}")
    settings = dice.some({"replica.lag.time.max.ms": (4000, 10000), "broker.session.timeout.ms": (5000,),
                          "unclean.leader.election.enable": (True,),
                          "eligible.leader.replicas.version": (0,)})
    for name in ("offsets.topic", "transaction.state.log"):
        settings |= {f"{name}.num.partitions": 2, f"{name}.replication.factor": replicas}
    settings |= {"group.consumer.session.timeout.ms": 10000, "group.consumer.min.session.timeout.ms": 10000}
    nodes: list[Json] = [
        {"kind": "kafka_controller", "name": "controller", "count": dice.pick(1, 1, 3),
         "config": {"topics": topic}},
        {"kind": "kafka_broker", "name": "broker", "count": brokers,
         "config": {"controller.quorum.bootstrap.servers": "controller", "kafka.version": "kraft-4.1",
                    **settings}},
        {"kind": "kafka_producer", "name": "producer", "config": producer(dice, partitions)}]
    if dice.pick(0, 1):
        nodes.append(consumers(dice))
    faults, at_s = [], 14
    for _ in range(dice.pick(1, 2, 3)):
        faults += fault(dice, at_s, brokers, nodes[-1].get("count", 1) > 1)
        at_s += dice.pick(2, 7)
    return {"title": f"Drawn scenario {number}",
            "why": "It looks for differences between the model and Kafka.",
            "duration": f"{at_s + 22}s",
            "topology": {"links": [{"latency": dice.pick("200us..1ms", "5ms")}]},
            "nodes": nodes, "faults": faults}


if __name__ == "__main__":
    print(json.dumps(draw(int(sys.argv[1]))))
