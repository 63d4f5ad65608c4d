import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Exercise 10.4: rate limiter. */
public class RateLimiter {
    /** One token is {@code windowMs} units, so the level is always an integer. */
    private record Bucket(long level, long refilledMs) {}

    private final int limit;
    private final long windowMs;
    private final Map<String, Bucket> buckets = new HashMap<>();
    /** The times of each client's allowed requests, oldest first. */
    private final Map<String, Deque<Long>> logs = new HashMap<>();

    public RateLimiter(int limit, long windowMs) {
        this.limit = limit;
        this.windowMs = windowMs;
    }

    public boolean allowBucket(long nowMs, String client) {
        long token = windowMs;
        long full = limit * token;
        Bucket bucket = buckets.getOrDefault(client, new Bucket(full, nowMs));
        long level = Math.min(full, bucket.level() + (nowMs - bucket.refilledMs()) * limit);
        boolean allowed = level >= token;
        if (allowed) {
            level -= token;
        }
        buckets.put(client, new Bucket(level, nowMs));
        return allowed;
    }

    public boolean allowWindow(long nowMs, String client) {
        Deque<Long> log = logs.computeIfAbsent(client, unused -> new ArrayDeque<>());
        while (!log.isEmpty() && log.getFirst() <= nowMs - windowMs) {
            log.removeFirst();
        }
        if (log.size() >= limit) {
            return false;
        }
        log.addLast(nowMs);
        return true;
    }
}
