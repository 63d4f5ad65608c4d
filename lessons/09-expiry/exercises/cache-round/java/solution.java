import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;

/** Exercise 9.8: a cache, in three levels. */
public class Cache {
    private record Entry(String key, String value, long deadlineMs) {}

    private final int capacity;
    /** The live entries, least recently used first. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    /** An item is outdated if its key has been written again or removed. */
    private final PriorityQueue<Entry> deadlines = new PriorityQueue<>(Comparator.comparingLong(Entry::deadlineMs));

    private long nowMs;

    public Cache(int capacity) {
        this.capacity = capacity;
    }

    public synchronized String get(String key) {
        Entry entry = entries.remove(key);
        if (entry == null) {
            return null;
        }
        entries.put(key, entry);
        return entry.value();
    }

    public synchronized String put(String key, String value) {
        return store(new Entry(key, value, Long.MAX_VALUE));
    }

    public synchronized String putWithTtl(String key, String value, long ttlMs) {
        Entry entry = new Entry(key, value, nowMs + ttlMs);
        deadlines.add(entry);
        return store(entry);
    }

    public synchronized boolean putIfAbsent(String key, String value) {
        if (entries.containsKey(key)) {
            return false;
        }
        put(key, value);
        return true;
    }

    public synchronized boolean delete(String key) {
        return entries.remove(key) != null;
    }

    public synchronized int size() {
        return entries.size();
    }

    /** Keys expire only here, so the other methods never see an expired one. */
    public synchronized void setTime(long nowMs) {
        this.nowMs = nowMs;
        while (!deadlines.isEmpty() && deadlines.peek().deadlineMs() <= nowMs) {
            Entry expired = deadlines.poll();
            entries.remove(expired.key(), expired);
        }
    }

    /** Returns the evicted key. The caller holds the lock. */
    private String store(Entry entry) {
        entries.remove(entry.key());
        entries.put(entry.key(), entry);
        if (entries.size() <= capacity) {
            return null;
        }
        String oldest = entries.keySet().iterator().next();
        entries.remove(oldest);
        return oldest;
    }
}
