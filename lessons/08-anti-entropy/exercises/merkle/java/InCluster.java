import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.Conflict;
import dev.kvorum.PutOptions;
import java.time.Duration;
import java.util.List;

/** Anti-entropy uses your Merkle trees to find the write that a replica missed. Hints are off, and nobody reads. */
public class InCluster {
    public static void main(String[] args) {
        ClusterConfig config = ClusterConfig.defaults()
                .withNodes(3)
                .withSeed(7)
                .withConflict(Conflict.LWW)
                .withHints(false)
                .withRepair(Duration.ofSeconds(5))
                .withDifference(Merkle.class);
        try (Cluster cluster = Cluster.start(config)) {
            for (int number = 0; number < 50; number++) {
                cluster.put("cart-" + number, "milk", PutOptions.none().withWrite(3));
            }
            cluster.kill("n3");
            cluster.put("cart-7", "eggs", PutOptions.none().withVia("n1"));
            cluster.runFor(Duration.ofSeconds(5));
            cluster.restart("n3");
            System.out.println("n3 was down during a write, so it has " + cluster.peekStrings("n3", "cart-7"));

            cluster.runFor(Duration.ofSeconds(30));
            System.out.println("After 30 seconds of anti-entropy, n3 has " + cluster.peekStrings("n3", "cart-7"));
            check(
                    cluster.peekStrings("n3", "cart-7").equals(List.of("eggs")),
                    "diff should find the leaf that differs");
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
