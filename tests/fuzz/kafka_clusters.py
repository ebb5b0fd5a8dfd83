"""Random Kafka clusters for scenarios.py: any version, size and settings, with faults that Kafka must survive.

Faults end by FAULTS_END_S, and the load soon after. A run must keep every invariant, show no anomaly that Kafka does not
document, and recover: at the end all replicas are in sync, all groups are stable, and a new producer can write."""
import random
import re

FAULTS_BEGIN_S, FAULTS_END_S, LOAD_END_S, PROBE_S, END_S = 6, 24, 27, 56, 60
PROBE_RECORDS = 10
EVENTS_MAX = 600000  # A run with more has a message storm.
VERSIONS = {"zk-2.4": 204, "zk-2.8": 208, "zk-3.9": 309, "kraft-3.3": 303, "kraft-3.6": 306, "kraft-3.7": 307, "kraft-3.9": 309,
            "kraft-4.0": 400, "kraft-4.1": 401, "kraft-4.x": 403}  # Older versions lose records by design.
TOPICS = "--topic in; --topic out; --topic probe"
ZONES = ["a", "b", "c"]
# These may be violated if the verdict names a hazard of Kafka.
HAZARDS = {"acked_kept", "no_duplicates", "in_order", "committed_whole", "only_committed", "none_skipped", "one_owner",
           "transactions_end", "clients_agree"}


def some(rng, choices):
    """About a third of the settings, each with one of its values."""
    return {name: rng.choice(values) for name, values in choices.items() if rng.random() < 0.3}


class Cluster:
    def __init__(self, rng):
        self.rng = rng
        self.version = rng.choice([*VERSIONS, "kraft-4.x", "kraft-4.x"])
        self.release = VERSIONS[self.version]
        self.kraft = self.version.startswith("kraft")
        self.brokers = rng.choice([1, 2, 3, 3, 3, 4, 5, 7])
        self.replicas = min(self.brokers, rng.choice([1, 2, 3, 3, 3, 5]))
        self.partitions = rng.choice([1, 2, 3, 7, 20])
        self.deletes = rng.random() < 0.3
        # Without eligible leader replicas, a broker that has lost its page cache may lead as if it had everything.
        self.loses_data = self.release >= 401 and rng.random() < 0.5
        self.unclean = rng.random() < 0.15

    def control_plane(self):
        group = {"name": "quorum", "count": self.rng.choice([1, 3, 3, 5]), "zones": ZONES,
                 "host": {"disk": self.disk()}}
        if not self.kraft:
            return {"kind": "zookeeper", **group, "config": {"tickTime": 500, "fastleader.maxNotificationInterval": 1000}}
        return {"kind": "kafka_controller", **group, "config": some(self.rng, {
            "controller.quorum.append.linger.ms": [0, 200],
            "controller.quorum.fetch.max.bytes": [1 if self.partitions <= 3 else 2000],  # A record per fetch must suffice.
            "metadata.log.max.record.bytes.between.snapshots": [200, 3000], "kraft.version": [int(self.release >= 309)]})}

    def disk(self):
        return {"sync": self.rng.choice(["100us", "1ms..10ms"]), **some(self.rng, {"survive": ["50%", "95%"], "torn": ["100%"]})}

    def broker_group(self):
        rng = self.rng
        min_isr = rng.randint(1, self.replicas)
        config = {
            "kafka.version": self.version, "topics": TOPICS, "num.partitions": self.partitions,
            "default.replication.factor": self.replicas, "min.insync.replicas": min_isr,
            "unclean.leader.election.enable": self.unclean,
            "offsets.topic.num.partitions": 2, "offsets.topic.replication.factor": self.replicas,
            "transaction.state.log.num.partitions": 2, "transaction.state.log.replication.factor": self.replicas,
            "transaction.state.log.min.isr": min_isr, "replica.lag.time.max.ms": rng.choice([1500, 5000]),
            "replica.socket.timeout.ms": 3000, "controller.socket.timeout.ms": 3000,
            **some(rng, {"broker.rack": ["zone"], "replica.fetch.backoff.ms": [50], "replica.fetch.max.bytes": [0, 2000],
                         "replica.fetch.response.max.bytes": [3000], "log.flush.interval.messages": [1, 7],
                         "vm.dirty_expire_centisecs": [50, 500], "replica.high.watermark.checkpoint.interval.ms": [300],
                         "request.handler.time.us": [50, 2000], "num.io.threads": [1], "queued.max.requests": [1, 3],
                         "leader.imbalance.check.interval.seconds": [3], "consumer_byte_rate": [20000],
                         "replica.selector.class": ["org.apache.kafka.common.replica.RackAwareReplicaSelector"]})}
        session_ms = rng.choice([2000, 4000])
        config |= ({"controller.quorum.bootstrap.servers": "quorum", "broker.session.timeout.ms": session_ms,
                    "broker.heartbeat.interval.ms": 500, "group.consumer.session.timeout.ms": 8000,
                    "group.consumer.heartbeat.interval.ms": 1000, "group.consumer.min.session.timeout.ms": 8000,
                    "group.consumer.min.heartbeat.interval.ms": 1000}
                   if self.kraft else {"zookeeper.connect": "quorum", "zookeeper.session.timeout.ms": session_ms})
        if self.deletes:
            config |= {"log.retention.check.interval.ms": 500, "log.segment.bytes": rng.choice([200, 2000]),
                       "log.segment.delete.delay.ms": rng.choice([0, 3000]),
                       rng.choice(["log.retention.ms", "log.retention.bytes"]): 2000}
        return {"kind": "kafka_broker", "name": "broker", "count": self.brokers, "zones": ZONES, "config": config,
                "host": {"disk": self.disk() | some(rng, {"corrupt": ["100%" if self.loses_data else "0%"]})}}

    def client(self, kind, name, config):
        return {"kind": f"kafka_{kind}", "name": name, "count": self.rng.randint(1, 2), "zones": ZONES,
                "config": {"bootstrap.servers": "broker", "request.timeout.ms": self.rng.choice([1500, 4000]),
                           "metadata.max.age.ms": self.rng.choice([2000, 7000]), **config}}

    def membership(self, name):
        rng = self.rng
        classic = {"session.timeout.ms": 6000, "heartbeat.interval.ms": 1000,
                   "partition.assignment.strategy": rng.choice(["range", "roundrobin", "sticky", "cooperative-sticky"])}
        static = some(rng, {"group.instance.id": [name]})
        modern = {"group.protocol": "consumer", **({"restart.ms": 1000} if static else {})}  # For UNRELEASED_INSTANCE_ID.
        return {"group.id": name, "max.poll.interval.ms": 8000, **static,
                **(modern if self.release >= 400 and rng.random() < 0.5 else classic)}

    def clients(self):
        rng = self.rng
        transactions = {"transaction.timeout.ms": rng.choice([3000, 10000])}
        writes = rng.choice([{"acks": rng.choice([0, 1, "all"]), "enable.idempotence": False}, {"enable.idempotence": True},
                             {"transactional.id": "t", "transaction.duration.ms": 700, "transaction.aborts": 3, **transactions}])
        reads = {"auto.offset.reset": "earliest",
                 **some(rng, {"client.rack": ["zone"], "max.poll.records": [3], "work_per_record": ["5ms"]})}
        groups = [
            self.client("producer", "producer", {"topic": "in", "throughput": rng.choice([1, 4, 10]), **writes, **some(rng, {
                "keys": [1, 100], "linger.ms": [0, 300], "batch.size": [1, 400], "delivery.timeout.ms": [5000],
                "max.in.flight.requests.per.connection": [1, 2], "record.size": [1, 1000]})}),
            self.client("consumer", "consumer", {"topic": rng.choice(["in", "in,out", "out,in"]) if self.deletes else "in",
                                                 **reads, **rng.choice([{}, self.membership("readers")]),
                                                 **some(rng, {"isolation.level": ["read_committed"]})})]
        if self.release > 204 and not (self.deletes or self.loses_data or self.unclean) and rng.random() < 0.4:
            groups.append(self.client("processor", "processor", {
                "input.topic": "in", "output.topic": "out", "transactional.id": "p", "isolation.level": "read_committed",
                **transactions, **reads, **self.membership("processors")}))
        return groups

    def bounds(self, producer):
        bounds = {"probe.acked": PROBE_RECORDS, "under_replicated_partitions": 0}
        # With eligible leader replicas, even kills can end in the unclean election of the last known leader.
        if self.release < 401 and not self.unclean:
            if producer.get("acks", "all") == "all":
                bounds["producer.acked_lost"] = 0
            if "transactional.id" not in producer and not self.deletes:  # The lag counts markers and deleted records.
                bounds["consumer.lag"] = 0
        return bounds

    def growth(self):
        """Faults that add partitions to the topic of the load, up to twice."""
        times_ms = sorted(self.rng.sample(range(FAULTS_BEGIN_S * 1000, FAULTS_END_S * 1000), self.rng.choice([0, 0, 1, 2])))
        return [{"at": f"{at_ms}ms", "admin": {"by": "operator", "of": "quorum" if self.kraft else "broker", "set": {
            "topics": f"{TOPICS}; --alter --topic in --partitions {self.partitions + 2 * i + 1}"}}} for i, at_ms in enumerate(times_ms)]

    def fault(self, groups):
        """A fault and, if it does not end by itself, the one that ends it."""
        rng = self.rng
        group = rng.choice(groups + groups[:2] + groups[1:2] * 3)
        one = group["name"] + (str(rng.randint(1, group["count"])) if group["count"] > 1 else "")
        who = group["name"] if rng.random() < 0.15 else one
        at_ms = rng.randrange(FAULTS_BEGIN_S * 1000, FAULTS_END_S * 1000)
        length_ms = min(rng.choice([5, 100, 1000, 3000, 6000, 12000]), FAULTS_END_S * 1000 - at_ms)
        is_broker = group["name"] == "broker"
        if is_broker and rng.random() < 0.4:
            command = {"of": one, "name": rng.choice(["take_leadership", "take_leadership", "elect_preferred", "take_replicas",
                                                      "controlled_shutdown", "delete_controller_znode"])}
            command |= {"argument": "any:broker"} if command["name"] == "take_replicas" else {}
            restart = [{"at": f"{at_ms + length_ms}ms", "kill": one}, {"at": f"{at_ms + length_ms + 1}ms", "restart": one}]
            return [{"at": f"{at_ms}ms", "command": command}] + (restart if command["name"] == "controlled_shutdown" else [])
        if group["kind"] == "kafka_controller" and group["count"] > 1 and rng.random() < 0.2:
            # Always the same one, because a removal from two voters can deadlock (docs/kafka/kraft.md).
            name = rng.choice(["add_controller", "remove_controller"])
            return [{"at": f"{at_ms}ms", "command": {"of": "leader:quorum", "name": name, "argument": "quorum1"}}]
        if rng.random() < 0.1:
            return [{"at": f"{at_ms}ms", **rng.choice([{"disconnect": who}, {"clock": {"of": who, "step": rng.choice(["-5s", "1h"])}}])}]
        if is_broker and rng.random() < 0.05:  # A full disk stops the process.
            return [{"at": f"{at_ms}ms", "disk": {"of": one, "full": True}, "for": f"{length_ms}ms"},
                    {"at": f"{at_ms + length_ms + 1}ms", "restart": one}]
        actions = [{"kill": who}, {"kill": who}, {"pause": who}, {"isolate": who}, {"isolate": f"zone:{rng.choice(ZONES)}"},
                   {"partition": {"shape": rng.choice(["between", "one_way"]), "of": one, "from": rng.choice(["broker", "quorum"])}},
                   {"link": {"between": [who, "all"], **rng.choice([{"latency": "100ms..900ms"}, {"loss": "30%"}])}},
                   {"disk": {"of": who, "sync": "500ms"}}]
        actions += [{"crash": who}] * 3 if self.loses_data or not is_broker else []
        actions += [{"wipe": one}] if self.loses_data and is_broker else []
        return [{"at": f"{at_ms}ms", **rng.choice(actions), "for": f"{length_ms}ms"}]


def compact(rng, groups, faults):
    """Make the topic of the load a compacted one."""
    lag = rng.choice(["", " --config min.compaction.lag.ms=3000", " --config min.cleanable.dirty.ratio=0"])
    configs = f"--topic in --config cleanup.policy=compact --config segment.ms={rng.choice([1, 500, 3000])}{lag}"
    for config in [groups[1]["config"], *(f["admin"]["set"] for f in faults if "admin" in f)]:
        config["topics"] = config["topics"].replace("--topic in", configs, 1)
    groups[1]["config"]["log.cleaner.backoff.ms"] = rng.choice([100, 2000])
    groups[2]["config"]["keys"] = rng.choice([1, 5, 30])


def generate(seed):
    """A description of the seed's cluster, and its scenario."""
    rng = random.Random(seed)
    cluster = Cluster(rng)
    groups = [cluster.control_plane(), cluster.broker_group(), *cluster.clients()]
    faults = [step for _ in range(rng.choice([4, 15, 30, 50])) for step in cluster.fault(groups)]
    faults += cluster.growth()
    probe = cluster.client("producer", "probe", {"topic": "probe", "acks": "all", "keys": 100, "num.records": PROBE_RECORDS})
    if rng.random() < 0.25 and not cluster.deletes:
        compact(rng, groups, faults)
    return cluster.version, {
        "title": f"Kafka cluster {seed}", "why": "Kafka must survive these faults.", "seed": seed, "duration": f"{END_S}s",
        "topology": {"zones": ZONES, "links": [{"latency": rng.choice(["200us..1ms", "1ms", "1ms..10ms", "5ms..25ms"])}]},
        "nodes": [*groups, probe | {"count": 1, "start": "absent"}], "administrators": ["operator"],
        "faults": [*faults, {"at": f"{LOAD_END_S}s", "admin": {"by": "operator", "of": "producer", "set": {"throughput": 0}}},
                   {"at": f"{PROBE_S}s", "join": "probe"}],
        "max_events": EVENTS_MAX, "checks": "all", "settle": "1s",
        "expect": cluster.bounds(groups[2]["config"])}


def is_allowed(check):
    """Is this violation a documented hazard?"""
    verdict = re.split("[:;]", check["detail"])[0]  # Without the example that follows.
    return check["name"].split(".")[-1] in HAZARDS and re.search(", (which|because|after) ", verdict) is not None
