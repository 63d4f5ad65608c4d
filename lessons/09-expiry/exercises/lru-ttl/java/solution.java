import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Exercise 9.5: LRU cache with TTLs. */
public class LruTtl {
    private record Entry(String key, String value, long expiresMs) {}

    private final int capacity;
    /** The map is in access order, so the least recently used key comes first. */
    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    /** The same entries by expiration time. Unlike a heap, a tree can remove any of them in O(log n). */
    private final NavigableSet<Entry> byExpiration =
            new TreeSet<>(Comparator.comparingLong(Entry::expiresMs).thenComparing(Entry::key));

    public LruTtl(int capacity) {
        this.capacity = capacity;
    }

    public String put(long nowMs, String key, String value, long ttlMs) {
        expire(nowMs);
        remove(key);
        String evicted = null;
        if (entries.size() == capacity) {
            evicted = entries.keySet().iterator().next();
            remove(evicted);
        }
        Entry entry = new Entry(key, value, nowMs + ttlMs);
        entries.put(key, entry);
        byExpiration.add(entry);
        return evicted;
    }

    public String get(long nowMs, String key) {
        expire(nowMs);
        Entry entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    public int size(long nowMs) {
        expire(nowMs);
        return entries.size();
    }

    private void expire(long nowMs) {
        while (!byExpiration.isEmpty() && byExpiration.first().expiresMs() <= nowMs) {
            entries.remove(byExpiration.pollFirst().key());
        }
    }

    private void remove(String key) {
        Entry removed = entries.remove(key);
        if (removed != null) {
            byExpiration.remove(removed);
        }
    }
}
