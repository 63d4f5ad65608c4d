import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.util.stream.IntStream;

/** Orders through Lettuce; test_clients.py says what for. */
public final class LettuceOrders {
    public static void main(String[] args) {
        var node = RedisURI.create(args[0], Integer.parseInt(args[1]));
        int orders = 100 * Integer.parseInt(args[3]);
        if (args[2].equals("cluster")) {
            try (var client = RedisClusterClient.create(node)) {
                order(client.connect().sync(), orders);
            }
        } else {
            try (var client = RedisClient.create(node)) {
                order(client.connect().sync(), orders);
            }
        }
    }

    private static void order(RedisClusterCommands<String, String> client, int orders) {
        for (int order = orders - 100; order < orders; order++) {
            client.set("order:" + order, "milk " + order);
        }
        System.out.println(IntStream.range(0, orders)
                .filter(order -> ("milk " + order).equals(client.get("order:" + order)))
                .count());
    }
}
