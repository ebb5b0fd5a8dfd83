import java.io.StringReader;
import java.net.ServerSocket;
import java.util.Properties;
import kafka.Kafka;

/** Uses a server and each client once, so that the JVM can archive their classes. Later JVMs then start faster. */
final class Training {
    private static final String CLIENT = """
        bootstrap.servers=127.0.0.1:9092
        fallacy.topic=t
        """;

    public static void main(String[] arguments) throws Exception {
        Node.watchLog();
        new ServerSocket(0).close();
        Node server = node("""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:9093
            listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
            controller.listener.names=CONTROLLER
            auto.create.topics.enable=false
            group.initial.rebalance.delay.ms=0
            log.cleaner.dedupe.buffer.size=2097152
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            fallacy.address=127.0.0.1:9092
            fallacy.brokers=1
            fallacy.topics=t 1 min.insync.replicas=1
            fallacy.order.0=0 create
            """);
        Server.configure(server);
        start(() -> Kafka.main(new String[] {"/tmp/server.properties"}));
        new Operator(server, 0).run();
        start(() -> new Load(node(CLIENT + """
            transactional.id=t
            fallacy.throughput=10
            fallacy.num.records=10
            """)).run());
        for (String protocol : new String[] {"classic", "consumer"}) {
            start(() -> new Application(node(CLIENT + "fallacy.poison.offset=-1\nauto.offset.reset=earliest\ngroup.id="
                + protocol + "\ngroup.protocol=" + protocol)).run());
        }
        Thread.sleep(4000);
        Server.reportLogs();
        Runtime.getRuntime().halt(0);
    }

    private static Node node(String text) throws Exception {
        Properties all = new Properties();
        all.load(new StringReader(text));
        return new Node(all);
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void start(Work work) {
        new Thread(() -> {
            try {
                work.run();
            } catch (Exception e) {
                Node.fail(e);
            }
        }).start();
    }
}
