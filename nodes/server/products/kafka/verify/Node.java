import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/**
 * A node of `fallacy kafka verify`. Its node.properties has Kafka's settings, and its own ones after "fallacy.".
 * It reports events as lines "@ WHAT FIELD...", which cli/kafka/verify/figures.c reads.
 */
final class Node {
    static final Random RANDOM = new Random(new SecureRandom().nextLong());
    static final CountDownLatch SERVING = new CountDownLatch(1);
    private static final long RUN_BEGINS_S = Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();
    private static final FileOutputStream OUT = new FileOutputStream(FileDescriptor.out);

    /** Kafka has no other interface than its log for these events. */
    private record Clue(String what, String part, Pattern fields) {}

    private static final List<Clue> CLUES = List.of(
        new Clue("error", "Got error produce response", Pattern.compile("Error: ([A-Z_]+)")),
        new Clue("leads", "starts at leader epoch",
            Pattern.compile("Leader (\\S+)-(\\d+) .*starts at leader epoch (\\d+)")),
        new Clue("follows", "starts at leader epoch",
            Pattern.compile("Follower (\\S+)-(\\d+) starts at leader epoch (\\d+)")),
        new Clue("controls", "Becoming the active controller", Pattern.compile("at epoch (\\d+)")),
        new Clue("phase active", "Becoming the active controller", Pattern.compile("")),
        new Clue("phase isr_check", "from STARTING to RECOVERY", Pattern.compile("")),
        new Clue("phase heartbeat", "from RECOVERY to RUNNING", Pattern.compile("")));

    final Map<String, Object> kafka = new HashMap<>();
    private final Map<String, String> own = new HashMap<>();

    Node(Properties all) {
        for (String key : all.stringPropertyNames()) {
            if (key.startsWith("fallacy.")) {
                own.put(key.substring("fallacy.".length()), all.getProperty(key));
            } else {
                kafka.put(key, all.getProperty(key));
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        Properties all = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of("node.properties"))) {
            all.load(file);
        }
        Node node = new Node(all);
        watchLog();
        new ServerSocket(0).close(); // The kind `server` expects that every node listens.
        try {
            switch (node.text("role")) {
                case "producer" -> new Load(node).run();
                case "consumer" -> new Application(node).run();
                default -> Server.run(node);
            }
        } catch (Exception e) {
            fail(e);
        }
        Thread.sleep(Long.MAX_VALUE);
    }

    String text(String key) {
        return own.getOrDefault(key, "");
    }

    long number(String key) {
        return Long.parseLong(own.getOrDefault(key, "0"));
    }

    /** A time from a range "LOW HIGH". */
    long drawNs(String key) {
        String[] ends = own.getOrDefault(key, "0 0").split(" ");
        return RANDOM.nextLong(Long.parseLong(ends[0]), Long.parseLong(ends[1]) + 1);
    }

    /** The words of the order with this number: its time, and what to do then. Null after the last. */
    String[] order(int number) {
        return own.containsKey("order." + number) ? text("order." + number).split(" ") : null;
    }

    /** The time since the scenario began. */
    static long nowNs() {
        Instant now = Instant.now();
        return (now.getEpochSecond() - RUN_BEGINS_S) * 1_000_000_000 + now.getNano();
    }

    static void sleepNs(long ns) throws InterruptedException {
        if (ns > 0) {
            Thread.sleep((ns + 999_999) / 1_000_000);
        }
    }

    static void tell(Object... words) {
        StringBuilder line = new StringBuilder("@");
        for (Object word : words) {
            line.append(' ').append(word);
        }
        try {
            OUT.write(line.append('\n').toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The node cannot do what the scenario says, so there is nothing to compare. */
    static void fail(Throwable e) {
        e.printStackTrace();
        tell("cannot", cause(e).toString().replace('\n', ' '));
    }

    static Throwable cause(Throwable e) {
        return e.getCause() == null ? e : cause(e.getCause());
    }

    /** The name of an error in Kafka's protocol, or else of the exception that the client made. */
    static String errorName(Throwable thrown) {
        Throwable e = cause(thrown);
        Errors known = Errors.forException(e);
        String message = String.valueOf(e.getMessage());
        boolean local = message.startsWith("Expiring") || message.contains("max.request.size");
        return known.exception().getClass() == e.getClass() && !local ? known.name() : e.getClass().getSimpleName();
    }

    static void watchLog() {
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err)) {
            @Override
            public void println(String line) {
                super.println(line);
                if (line.endsWith("Kafka Server started")) {
                    SERVING.countDown();
                }
                for (Clue clue : CLUES) {
                    Matcher found = line.contains(clue.part) ? clue.fields.matcher(line) : null;
                    if (found != null && found.find()) {
                        Object[] words = new Object[found.groupCount() + 1];
                        for (int i = 0; i < words.length; i++) {
                            words[i] = i == 0 ? clue.what : found.group(i);
                        }
                        tell(words);
                    }
                }
            }
        });
    }
}
