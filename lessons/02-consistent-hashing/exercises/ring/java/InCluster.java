import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Your ring chooses the replicas of each key. A node crashes, and then another one joins. */
public class InCluster {
    static final int KEYS = 60;

    public static void main(String[] args) {
        ClusterConfig config = ClusterConfig.defaults().withZones(3).withSeed(7).withPlacement(Ring.class);
        try (Cluster cluster = Cluster.start(config)) {
            List<String> first = new ArrayList<>();
            for (int number = 0; number < KEYS; number++) {
                cluster.put("cart-" + number, "milk");
                first.add(cluster.owners("cart-" + number).get(0));
            }
            System.out.println("Your ring stores cart-0 on " + cluster.owners("cart-0"));

            cluster.kill(first.get(0));
            check(cluster.get("cart-0").strings().contains("milk"), "the other two replicas should have the value");
            System.out.println("The first replica crashed, and cart-0 is still readable.");
            cluster.restart(first.get(0));

            cluster.join("n6");
            cluster.runUntilMoved(Duration.ofMinutes(1));
            int moved = 0;
            for (int number = 0; number < KEYS; number++) {
                String now = cluster.owners("cart-" + number).get(0);
                if (!now.equals(first.get(number))) {
                    check(now.equals("n6"), "keys should move only to the new node");
                    moved++;
                }
            }
            System.out.printf("n6 joined, and became the first replica of %d of %d keys.%n", moved, KEYS);
            cluster.checkNoLostWrites();
        }
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
