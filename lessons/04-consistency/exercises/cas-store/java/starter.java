/*
 * Exercise 4.6: a thread-safe store with compare-and-set.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class CasStore {
    public record Versioned(long value, long version) {}

    // What can another thread do between your read and your write?

    public Versioned get(String key) {
        return null;
    }

    public long put(String key, long value) {
        return 0;
    }

    public boolean compareAndSet(String key, long expectedVersion, long value) {
        return false;
    }

    public Versioned increment(String key, long delta) {
        return new Versioned(0, 0);
    }
}
