import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Exercise 9.7: LFU cache in O(1). */
public class LfuCache {
    private final int capacity;
    private final Map<String, Long> counts = new HashMap<>();
    /** Each bucket has the keys with one count, and their values, from the least to the most recently used. */
    private final Map<Long, Map<String, String>> buckets = new HashMap<>();
    /** A delete can leave this stale, but the cache can't be full again until a new key has reset it to 1. */
    private long minCount;

    public LfuCache(int capacity) {
        this.capacity = capacity;
    }

    public String get(String key) {
        if (!counts.containsKey(key)) {
            return null;
        }
        String found = buckets.get(counts.get(key)).get(key);
        touch(key, found);
        return found;
    }

    public String put(String key, String value) {
        if (counts.containsKey(key)) {
            touch(key, value);
            return null;
        }
        String evicted = null;
        if (counts.size() == capacity) {
            evicted = buckets.get(minCount).keySet().iterator().next();
            delete(evicted);
        }
        append(key, value, 1);
        minCount = 1;
        return evicted;
    }

    public boolean delete(String key) {
        Long count = counts.remove(key);
        if (count == null) {
            return false;
        }
        unlink(key, count);
        return true;
    }

    public int size() {
        return counts.size();
    }

    private void touch(String key, String value) {
        long count = counts.get(key);
        unlink(key, count);
        if (count == minCount && !buckets.containsKey(count)) {
            minCount = count + 1;
        }
        append(key, value, count + 1);
    }

    private void unlink(String key, long count) {
        Map<String, String> bucket = buckets.get(count);
        bucket.remove(key);
        if (bucket.isEmpty()) {
            buckets.remove(count);
        }
    }

    private void append(String key, String value, long count) {
        counts.put(key, count);
        buckets.computeIfAbsent(count, unused -> new LinkedHashMap<>()).put(key, value);
    }
}
