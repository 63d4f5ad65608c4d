import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.Conflict;
import java.time.Duration;
import java.util.List;

/** Starts the clusters of test_real_stores.py, in its order, and prints the settings and the trace hash of each. */
public final class SameClusters {
    private SameClusters() {}

    public static void main(String[] arguments) {
        for (ClusterConfig config : List.of(
                ClusterConfig.defaults(),
                ClusterConfig.defaults().withNodes(2),
                ClusterConfig.defaults().withReplication(5).withZones(3).withSloppy(true),
                ClusterConfig.like("dynamo"),
                ClusterConfig.like("cassandra"),
                ClusterConfig.like("redis"),
                ClusterConfig.like("etcd"),
                ClusterConfig.like("dynamodb"),
                ClusterConfig.like("etcd").withNodes(5),
                ClusterConfig.like("etcd").withReplication(3).withNodes(5),
                ClusterConfig.defaults().with("nodes", "7").with("like", "etcd"),
                ClusterConfig.like("redis").withNodes(8),
                ClusterConfig.like("dynamodb").withNodes(2),
                ClusterConfig.like("dynamodb").withZones(1).withRead(2),
                ClusterConfig.like("cassandra").withConflict(Conflict.SIBLINGS).withFsync(Duration.ZERO))) {
            try (Cluster cluster = Cluster.start(config);
                    Cluster copy = Cluster.start(cluster.config())) {
                cluster.put("cart", "milk");
                cluster.kill("n2");
                cluster.runFor(Duration.ofSeconds(40));
                System.out.println(firstLine(cluster));
                System.out.println(firstLine(copy));
                System.out.println(cluster.trace().hash());
            }
        }
    }

    private static String firstLine(Cluster cluster) {
        return cluster.toScript().lines().findFirst().orElseThrow();
    }
}
