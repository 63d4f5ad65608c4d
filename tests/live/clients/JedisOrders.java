import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/** Orders through Jedis; test_clients.py says what for. */
public final class JedisOrders {
    public static void main(String[] args) {
        var node = new HostAndPort(args[0], Integer.parseInt(args[1]));
        int orders = 100 * Integer.parseInt(args[3]);
        try (UnifiedJedis client =
                args[2].equals("cluster") ? RedisClusterClient.create(node) : RedisClient.create(node)) {
            for (int order = orders - 100; order < orders; order++) {
                client.set("order:" + order, "milk " + order);
                client.hset("states", "order:" + order, "paid");
            }
            var states = client.hgetAll("states");
            System.out.println(IntStream.range(0, orders)
                    .filter(order -> states.containsKey("order:" + order))
                    .filter(order -> ("milk " + order).equals(client.get("order:" + order)))
                    .count());
        }
    }
}
