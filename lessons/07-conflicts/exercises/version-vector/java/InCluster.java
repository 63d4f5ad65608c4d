import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.GetOptions;
import dev.kvorum.PutOptions;
import dev.kvorum.Read;
import java.time.Duration;
import java.util.List;

/** Your version vectors decide whether a write replaces a value or becomes its sibling. */
public class InCluster {
    public static void main(String[] args) {
        ClusterConfig config = ClusterConfig.defaults()
                .withNodes(3)
                .withRead(1)
                .withWrite(1)
                .withSeed(7)
                .withVersions(VersionVector.class);
        PutOptions toAll = PutOptions.none().withWrite(3);
        GetOptions fromAll = GetOptions.none().withRead(3);
        try (Cluster cluster = Cluster.start(config)) {
            PutOptions edit = PutOptions.none().withContext(cluster.put("cart", "milk", toAll));
            cluster.partition(List.of("n1"), List.of("n2", "n3"));
            cluster.put("cart", "milk+eggs", edit.withVia("n1"));
            cluster.put("cart", "milk+tea", edit.withVia("n2"));
            cluster.heal();
            cluster.runFor(Duration.ofSeconds(10));

            Read read = cluster.get("cart", fromAll);
            System.out.println("Both sides of a network partition changed the cart. A read returns " + read.strings());
            check(
                    read.strings().equals(List.of("milk+eggs", "milk+tea")),
                    "both edits should survive, and replace the old cart");

            cluster.put("cart", "milk+eggs+tea", toAll.withContext(read.context()));
            read = cluster.get("cart", fromAll);
            System.out.println("The client merged them. A read returns " + read.strings());
            check(read.strings().equals(List.of("milk+eggs+tea")), "the merged cart should replace both siblings");
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
