import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** What the kind kafka_consumer does, with Kafka's client. SIGTERM is its command `close`. */
final class Application implements ConsumerRebalanceListener {
    private final Node node;
    private final List<String> topics;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean closes;
    private int gained; // Partitions that are not set up yet.

    Application(Node node) {
        this.node = node;
        topics = List.of(node.text("topic").split("[, ]+"));
    }

    void run() throws InterruptedException {
        if (Node.nowNs() < Server.STARTED_NS) {
            awaitTopics();
            Thread.sleep(node.number("stagger.ms"));
        }
        Node.tell("phase", "start");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            closes = true;
            try {
                closed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        do {
            Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(node.kafka, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            try (consumer) {
                subscribe(consumer);
                while (!closes) {
                    process(consumer, consumer.poll(Duration.ofMillis(200)));
                }
            } catch (KafkaException e) {
                e.printStackTrace();
                Thread.sleep(node.number("restart.ms"));
            }
        } while (!closes && node.number("restart.ms") > 0);
        closed.countDown();
    }

    /** Without a group.id, "assigned" has "TOPIC:PARTITION" for each partition of this node. */
    private void subscribe(Consumer<byte[], byte[]> consumer) throws InterruptedException {
        if (node.kafka.containsKey("group.id")) {
            consumer.subscribe(topics, this);
            return;
        }
        List<TopicPartition> own = new ArrayList<>();
        for (String name : node.text("assigned").split(" ")) {
            if (!name.isEmpty()) {
                own.add(new TopicPartition(name.split(":")[0], Integer.parseInt(name.split(":")[1])));
            }
        }
        consumer.assign(own);
        while (own.isEmpty() && !closes) {
            Thread.sleep(200);
        }
    }

    /** Without the group, which would make Kafka create __consumer_offsets with replicas of its own choice. */
    private void awaitTopics() throws InterruptedException {
        try (Consumer<byte[], byte[]> probe = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.kafka.get("bootstrap.servers"), "reconnect.backoff.max.ms", 200,
                    "metadata.recovery.strategy", "none"),
                new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            while (!probe.listTopics().keySet().containsAll(topics)) {
                Thread.sleep(100);
            }
        }
    }

    private void process(Consumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
            throws InterruptedException {
        String commit = records.isEmpty() ? "" : node.text("manual_commit");
        for (TopicPartition partition : records.partitions()) {
            Node.tell("polled", partition.topic(), partition.partition(),
                ByteBuffer.wrap(records.records(partition).get(0).value()).getLong());
        }
        if (commit.equals("before") && !commitSync(consumer)) {
            return;
        }
        long readyNs = Node.nowNs();
        for (TopicPartition partition : records.partitions()) {
            readyNs = work(partition, records.records(partition), readyNs);
        }
        for (; gained > 0; gained--) {
            Node.sleepNs(node.drawNs("work_per_partition"));
        }
        if (commit.equals("async")) {
            consumer.commitAsync();
        } else if (commit.equals("sync")) {
            commitSync(consumer);
        }
    }

    /** Work on the records from `readyNs` on, and return when that ends. A sleep takes at least 1 ms. */
    private long work(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records, long readyNs)
            throws InterruptedException {
        long slow = node.number("slow_records");
        for (int first = 0, i = 0; i < records.size(); i++) {
            long value = ByteBuffer.wrap(records.get(i).value()).getLong();
            boolean isSlow = slow > 0 && (value * 0x9e3779b97f4a7c15L >>> 33) % slow == 0;
            long workNs = node.drawNs(isSlow ? "work_per_slow_record" : "work_per_record");
            long offset = records.get(i).offset();
            boolean poisons = i + 1 < records.size() && records.get(i + 1).offset() == node.number("poison.offset");
            if (offset == node.number("poison.offset")) {
                throw new KafkaException("the application throws on the record at poison.offset");
            }
            readyNs += workNs;
            boolean waits = workNs > 0 && readyNs - Node.nowNs() >= 1_000_000;
            if (waits || poisons || i + 1 == records.size() || records.get(i + 1).offset() != offset + 1) {
                Node.sleepNs(waits ? readyNs - Node.nowNs() : 0);
                Node.tell("processed", partition.topic(), partition.partition(), offset - (i - first), i + 1 - first);
                first = i + 1;
            }
        }
        return readyNs;
    }

    private static boolean commitSync(Consumer<byte[], byte[]> consumer) {
        try {
            consumer.commitSync();
            return true;
        } catch (KafkaException e) {
            System.err.println("commitSync() fails: " + e);
            return false;
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        gained += partitions.size();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
}
