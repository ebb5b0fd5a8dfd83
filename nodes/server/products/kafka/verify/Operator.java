import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;

/** A thread beside a broker that does what an operator does with Kafka's tools. */
record Operator(Node node, long bootNs) implements Runnable {
    @Override
    public void run() {
        try {
            for (int i = 0; node.order(i) != null; i++) {
                String[] order = node.order(i);
                long atNs = Long.parseLong(order[0]);
                if (atNs >= bootNs || bootNs < Server.FIRST_BOOT_NS) {
                    Node.sleepNs(atNs - Node.nowNs());
                    Node.SERVING.await();
                    follow(order);
                }
            }
        } catch (Exception e) {
            Node.fail(e);
        }
    }

    private void follow(String[] order) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.text("address"),
                "enable.metrics.push", false))) {
            switch (order[1]) {
                case "create" -> create(admin);
                case "elect" -> admin.electLeaders(ElectionType.valueOf(order[2]), null).partitions().get();
                case "set" -> admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""),
                    List.of(new AlterConfigOp(new ConfigEntry(order[2], order[3]), AlterConfigOp.OpType.SET))))
                    .all().get();
                default -> throw new IllegalArgumentException(order[1]);
            }
            Node.tell("followed", String.join(" ", order));
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof RetriableException || e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
            System.err.println("the order \"" + order[1] + "\" failed: " + e.getCause());
        }
    }

    /** "topics" has "NAME 1:2,2:1 KEY=VALUE..." for each topic, with ";" between them. */
    private void create(Admin admin) throws Exception {
        while (admin.describeCluster().nodes().get().size() < node.number("brokers")) {
            Thread.sleep(50);
        }
        admin.createTopics(Arrays.stream(node.text("topics").split(";")).map(Operator::topic).toList()).all().get();
        Node.tell("created");
    }

    private static NewTopic topic(String text) {
        String[] words = text.split(" ");
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        Map<String, String> configs = new HashMap<>();
        for (String partition : words[1].split(",")) {
            replicas.put(replicas.size(), Arrays.stream(partition.split(":")).map(Integer::valueOf).toList());
        }
        for (int i = 2; i < words.length; i++) {
            configs.put(words[i].split("=")[0], words[i].split("=")[1]);
        }
        return new NewTopic(words[0], replicas).configs(configs);
    }
}
