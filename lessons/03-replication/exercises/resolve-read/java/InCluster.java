import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.Conflict;
import dev.kvorum.GetOptions;
import dev.kvorum.PutOptions;
import dev.kvorum.Read;
import java.time.Duration;
import java.util.List;

/** Your read plan repairs a replica that missed a write. Hints and anti-entropy are off, so nothing else can. */
public class InCluster {
    public static void main(String[] args) {
        ClusterConfig config = ClusterConfig.defaults()
                .withNodes(3)
                .withSeed(7)
                .withConflict(Conflict.LWW)
                .withHints(false)
                .withRepair(Duration.ZERO)
                .withResolver(ResolveRead.class);
        try (Cluster cluster = Cluster.start(config)) {
            cluster.put("cart", "milk", PutOptions.none().withWrite(3));
            cluster.kill("n3");
            cluster.put("cart", "eggs", PutOptions.none().withVia("n1"));
            cluster.restart("n3");
            cluster.runFor(Duration.ofSeconds(5));
            System.out.println("n3 was down during a write, so it has " + cluster.peekStrings("n3", "cart"));

            Read read = cluster.get("cart", GetOptions.none().withRead(3).withVia("n3"));
            cluster.runFor(Duration.ofSeconds(1));
            System.out.println(
                    "A read returned " + read.strings() + " and n3 now has " + cluster.peekStrings("n3", "cart"));
            check(read.strings().equals(List.of("eggs")), "the read should return the newest value");
            check(cluster.peekStrings("n3", "cart").equals(List.of("eggs")), "the read should repair n3");
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
