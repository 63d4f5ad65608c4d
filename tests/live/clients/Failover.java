import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** Writes to three hash slots forever with Jedis or Lettuce, and prints a line after each round. */
public final class Failover {
    public static void main(String[] args) throws InterruptedException {
        int port = Integer.parseInt(args[2]);
        BiConsumer<String, String> set = args[0].equals("Jedis")
                ? RedisClusterClient.create(new HostAndPort(args[1], port))::set
                : lettuce(args[1], port);
        while (true) {
            try {
                List.of("a", "b", "c").forEach(key -> set.accept(key, args[0]));
                System.out.println("ok");
            } catch (RuntimeException error) {
                System.err.println(error);
            }
            Thread.sleep(50);
        }
    }

    /** By default, Lettuce queues commands for a dead node for a minute, and refreshes its topology seldom. */
    private static BiConsumer<String, String> lettuce(String host, int port) {
        var client = io.lettuce.core.cluster.RedisClusterClient.create(RedisURI.Builder.redis(host, port)
                .withTimeout(Duration.ofSeconds(1))
                .build());
        var refresh = ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(Duration.ofMillis(500));
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(refresh.build())
                .build());
        while (true) {
            try {
                return client.connect().sync()::set;
            } catch (io.lettuce.core.RedisConnectionException error) {
                // The short timeout also applies to the first handshake, which is slow in a new JVM.
                System.err.println(error);
            }
        }
    }
}
