import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import kafka.Kafka;
import kafka.tools.StorageTool;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;

/** A broker or controller. One that is started after the end of the scenario reports its logs instead. */
final class Server {
    static final long FIRST_BOOT_NS = 1_000_000_000; // A JVM that starts before this has begun with the run.
    static final long STARTED_NS = 5_000_000_000L; // By then the cluster has its topics.
    private static final String FILE = "/tmp/server.properties";
    private static final File LOGS = new File("/data/kafka");

    static void run(Node node) throws Exception {
        long bootNs = Node.nowNs();
        if (bootNs >= node.number("end")) {
            reportLogs();
            return;
        }
        // Computing takes no virtual time, so a JVM would start at once.
        long startNs = bootNs < FIRST_BOOT_NS ? node.drawNs("phase") : node.number("jvm.start.time");
        configure(node);
        Node.sleepNs(startNs - (Node.nowNs() - bootNs));
        Thread operator = new Thread(new Operator(node, bootNs));
        operator.setDaemon(true);
        operator.start();
        Kafka.main(new String[] {FILE});
    }

    /** Write the settings, and format an empty disk as kafka-storage.sh does. */
    static Properties configure(Node node) throws IOException {
        Properties settings = new Properties();
        settings.putAll(node.kafka);
        settings.put("log.dirs", LOGS.getPath());
        try (Writer file = Files.newBufferedWriter(Path.of(FILE))) {
            settings.store(file, null);
        }
        if (!new File(LOGS, "meta.properties").exists()) {
            List<String> words = new ArrayList<>(List.of("format", "-t", "ZmFsbGFjeS1jbHVzdGVyMQ", "-c", FILE));
            for (String feature : node.text("features").split(" ")) {
                words.addAll(feature.isEmpty() ? List.of() : List.of("--feature", feature));
            }
            StorageTool.execute(words.toArray(String[]::new), System.err);
            for (File file : LOGS.listFiles(File::isFile)) { // The tool leaves this to Linux, in 30 s.
                try (FileChannel channel = FileChannel.open(file.toPath())) {
                    channel.force(true);
                }
            }
        }
        return settings;
    }

    static void reportLogs() throws IOException {
        File[] folders = LOGS.listFiles((parent, name) -> name.matches("(?!__).*-\\d+"));
        for (File folder : folders == null ? new File[0] : folders) {
            File[] segments = folder.listFiles((parent, name) -> name.endsWith(".log"));
            Arrays.sort(segments);
            int dash = folder.getName().lastIndexOf('-');
            Node.tell("log", folder.getName().substring(0, dash), folder.getName().substring(dash + 1),
                segments.length == 0 ? 0 : Long.parseLong(segments[0].getName().replace(".log", "")));
            for (File segment : segments) {
                reportSegment(segment);
            }
        }
        Node.tell("reported");
    }

    private static void reportSegment(File segment) throws IOException {
        List<Object> line = new ArrayList<>(List.of("stored"));
        try (FileRecords file = FileRecords.open(segment, false)) {
            for (RecordBatch batch : file.batches()) {
                if (!batch.isValid()) {
                    break; // Recovery would cut the log here.
                }
                for (Record record : batch.isControlBatch() ? List.<Record>of() : batch) {
                    line.add(record.value().getLong());
                    if (line.size() > 8) {
                        Node.tell(line.toArray());
                        line.subList(1, line.size()).clear();
                    }
                }
            }
        } catch (org.apache.kafka.common.KafkaException torn) {
            System.err.println(segment + " ends with a damaged batch: " + torn);
        }
        Node.tell(line.toArray());
    }
}
