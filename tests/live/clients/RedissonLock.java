import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Increments a counter under Redisson's lock from one client per address, and prints the total. */
public final class RedissonLock {
    private static final int INCREMENTS = 10;

    public static void main(String[] addresses) {
        var totals = new ArrayList<CompletableFuture<Long>>();
        for (String address : addresses) {
            var config = new Config();
            config.useSingleServer().setAddress(address);
            RedissonClient client = Redisson.create(config);
            totals.add(CompletableFuture.supplyAsync(() -> increment(client), task -> new Thread(task).start()));
        }
        System.out.println(
                totals.stream().mapToLong(CompletableFuture::join).max().orElseThrow());
        System.exit(0);
    }

    private static long increment(RedissonClient client) {
        var lock = client.getLock("lock");
        var counter = client.getAtomicLong("counter");
        long value = 0;
        for (int turn = 0; turn < INCREMENTS; turn++) {
            lock.lock();
            // The lock is reentrant. Without it, the separate read and write would lose increments.
            lock.lock();
            value = counter.get() + 1;
            lock.unlock();
            counter.set(value);
            lock.unlock();
        }
        return value;
    }
}
