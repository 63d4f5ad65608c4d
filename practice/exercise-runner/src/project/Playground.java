import dev.kvorum.*;

public class Playground {
    public static void main(String[] args) {
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withSeed(7))) {
            cluster.put("cart", "milk");
            System.out.println(cluster.get("cart").strings());
        }
    }
}
