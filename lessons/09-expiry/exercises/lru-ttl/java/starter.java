/*
 * Exercise 9.5: LRU cache with TTLs.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class LruTtl {
    // How can you find an expired entry without scanning the cache?

    public LruTtl(int capacity) {}

    public String put(long nowMs, String key, String value, long ttlMs) {
        return null;
    }

    public String get(long nowMs, String key) {
        return null;
    }

    public int size(long nowMs) {
        return 0;
    }
}
