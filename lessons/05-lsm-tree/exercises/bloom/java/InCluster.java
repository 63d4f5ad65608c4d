import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import java.time.Duration;

/** Each SSTable gets one of your Bloom filters. A read skips the files whose filter says no. */
public class InCluster {
    static int skipped;
    static int searched;

    static class CountingBloom extends Bloom {
        CountingBloom(int keys, int bitsPerKey) {
            super(keys, bitsPerKey);
        }

        @Override
        public boolean mayContain(byte[] key) {
            boolean answer = super.mayContain(key);
            searched += answer ? 1 : 0;
            skipped += answer ? 0 : 1;
            return answer;
        }
    }

    public static void main(String[] args) {
        // The tiny memtable makes each node write many SSTables.
        ClusterConfig config = ClusterConfig.defaults()
                .withNodes(3)
                .withSeed(7)
                .withMemtable(2048)
                .withFilter(CountingBloom.class);
        try (Cluster cluster = Cluster.start(config)) {
            for (int number = 0; number < 200; number += 2) {
                cluster.put("cart-" + number, "milk".repeat(25));
            }
            for (String node : cluster.nodes()) {
                cluster.kill(node);
                cluster.restart(node);
            }
            cluster.runFor(Duration.ofSeconds(5));
            for (int number = 0; number < 200; number += 2) {
                check(cluster.get("cart-" + number).value().isPresent(), "a filter should never hide a key");
            }

            skipped = 0;
            searched = 0;
            for (int number = 1; number < 200; number += 2) {
                cluster.get("cart-" + number);
            }
            System.out.printf("Reads of 100 missing keys skipped %d files, and searched %d.%n", skipped, searched);
            check(skipped > 10 * searched, "the filters should rule out almost every file");
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
