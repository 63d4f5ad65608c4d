import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.PutOptions;
import java.time.Duration;
import java.util.List;

/** Your hint store delivers the writes that a replica missed. Anti-entropy is off, so nothing else can. */
public class InCluster {
    public static void main(String[] args) {
        ClusterConfig config = ClusterConfig.defaults()
                .withNodes(3)
                .withSeed(7)
                .withRepair(Duration.ZERO)
                .withHints(HintStore.class);
        try (Cluster cluster = Cluster.start(config)) {
            cluster.kill("n3");
            cluster.put("cart", "milk", PutOptions.none().withVia("n1"));
            cluster.runFor(Duration.ofSeconds(5));
            long stored = cluster.stats().get("hints_stored");
            System.out.println("n3 is down during a write. Hints stored: " + stored);

            cluster.restart("n3");
            cluster.runFor(Duration.ofSeconds(30));
            System.out.println("n3 is back, and has " + cluster.peekStrings("n3", "cart"));
            check(cluster.peekStrings("n3", "cart").equals(List.of("milk")), "n1 should replay its hint to n3");
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
