import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What the kind kafka_producer does, with Kafka's client. A value has the node and the time of its send(). */
final class Load {
    private static final int TIME_BITS = 54;

    private final Node node;
    private final String[] topics;
    private final boolean transactional;
    private long rate;
    private final long beganMs; // It selects the keys.
    private long pacedNs; // Since then `rate` applies,
    private long pacedDue; // and so many records were due before.
    private int nextOrder;
    private long sent;
    private long stampNs;
    private long endsNs = -1; // Of the open transaction.
    private volatile boolean failed; // A record of that transaction has.

    Load(Node node) throws InterruptedException {
        this.node = node;
        topics = node.text("topic").split("[, ]+");
        transactional = node.kafka.containsKey("transactional.id");
        rate = node.number("throughput");
        Node.sleepNs(Node.RANDOM.nextLong(1 + 1_000_000_000 / Math.max(1, rate))); // Each seed has another phase.
        beganMs = Math.max(1, Node.nowNs() / 1_000_000);
        pacedNs = beganMs * 1_000_000;
        Node.tell("phase", "send", beganMs);
    }

    void run() throws InterruptedException {
        do {
            Producer<byte[], byte[]> producer =
                new KafkaProducer<>(node.kafka, new ByteArraySerializer(), new ByteArraySerializer());
            try {
                produce(producer);
                return;
            } catch (KafkaException e) {
                e.printStackTrace();
                if (endsNs >= 0) {
                    Node.tell("aborted");
                }
                endsNs = -1;
                producer.close(Duration.ZERO);
            }
            Thread.sleep(node.number("restart.ms"));
        } while (node.number("restart.ms") > 0);
    }

    private void produce(Producer<byte[], byte[]> producer) throws InterruptedException {
        for (String topic : topics) {
            persist(() -> producer.partitionsFor(topic));
        }
        if (transactional) {
            persist(producer::initTransactions);
        }
        long most = node.number("num.records");
        while (sent < most || endsNs >= 0) {
            if (endsNs >= 0 && (Node.nowNs() >= endsNs || failed || sent >= most)) {
                Node.tell("phase", "transaction");
                if (sent < most && rate > 0) {
                    Node.tell("blocks");
                }
                endTransaction(producer);
            }
            long due = Math.min(most, due());
            if (transactional && endsNs < 0 && sent < due) {
                producer.beginTransaction();
                failed = false;
                endsNs = Node.nowNs() + node.number("transaction.duration.ms") * 1_000_000;
            }
            for (; sent < due && !(transactional && failed); sent++) {
                send(producer);
            }
            long nextNs = rate == 0 ? Long.MAX_VALUE : pacedNs + (sent + 1 - pacedDue) * 1_000_000_000 / rate;
            Node.sleepNs(Math.min(Math.min(nextNs, endsNs < 0 ? nextNs : endsNs) - Node.nowNs(), 50_000_000));
        }
    }

    /** These calls may be repeated after they have waited for max.block.ms. */
    private static void persist(Runnable call) {
        while (true) {
            try {
                call.run();
                return;
            } catch (TimeoutException e) {
                System.err.println("tries again after " + e);
            }
        }
    }

    /** The number of records that are due by now. An order is "TIME throughput RATE". */
    private long due() {
        long nowNs = Node.nowNs();
        for (String[] order; (order = node.order(nextOrder)) != null && Long.parseLong(order[0]) <= nowNs;) {
            long atNs = Math.max(pacedNs, Long.parseLong(order[0]));
            pacedDue += (atNs - pacedNs) * rate / 1_000_000_000;
            pacedNs = atNs;
            rate = Long.parseLong(order[2]);
            nextOrder++;
        }
        return pacedDue + (nowNs - pacedNs) * rate / 1_000_000_000;
    }

    private void endTransaction(Producer<byte[], byte[]> producer) {
        long aborts = node.number("transaction.aborts");
        boolean commits = !failed && (aborts == 0 || Node.RANDOM.nextLong(aborts) > 0);
        try {
            if (commits) {
                persist(producer::commitTransaction);
            } else {
                producer.flush();
            }
        } catch (KafkaException e) {
            e.printStackTrace();
            commits = false;
        }
        if (!commits) {
            persist(producer::abortTransaction); // It throws if the error was fatal.
        }
        Node.tell(commits ? "committed" : "aborted");
        endsNs = -1;
    }

    private byte[] key() {
        long keys = node.number("keys");
        long key = Node.RANDOM.nextInt(100) < node.number("hot.key.percent") ? 1
            : keys > 0 ? 1 + (((beganMs << 20) + sent) * 0x9e3779b97f4a7c15L >>> 33) % keys : 0;
        return key == 0 ? null : ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(key).array();
    }

    private void send(Producer<byte[], byte[]> producer) {
        stampNs = Math.max(stampNs + 1, Node.nowNs());
        long value = node.number("node") << TIME_BITS | stampNs;
        String topic = topics[(int) (sent % topics.length)];
        byte[] bytes = ByteBuffer.allocate((int) Math.max(8, node.number("record.size"))).putLong(value).array();
        Node.tell("send", value, topic);
        try {
            producer.send(new ProducerRecord<>(topic, key(), bytes), (where, e) -> {
                if (e == null) {
                    Node.tell("acked", value, where.partition(), where.offset());
                } else {
                    failed = true;
                    Node.tell("failed", value, Node.errorName(e), where == null ? -1 : where.partition());
                }
            });
        } catch (KafkaException e) { // The transaction has failed meanwhile.
            failed = true;
            Node.tell("failed", value, Node.errorName(e));
        }
    }
}
