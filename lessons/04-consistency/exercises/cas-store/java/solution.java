import java.util.HashMap;
import java.util.Map;

/** Exercise 4.6: a thread-safe store with compare-and-set. */
public class CasStore {
    public record Versioned(long value, long version) {}

    private static final Versioned MISSING = new Versioned(0, 0);

    /** The entries are immutable, so a caller can keep one after the lock is released. */
    private final Map<String, Versioned> entries = new HashMap<>();

    // A read needs the lock too, because a HashMap isn't safe to read while another thread changes it.
    public synchronized Versioned get(String key) {
        return entries.get(key);
    }

    public synchronized long put(String key, long value) {
        return write(key, value).version();
    }

    public synchronized boolean compareAndSet(String key, long expectedVersion, long value) {
        if (current(key).version() != expectedVersion) {
            return false;
        }
        write(key, value);
        return true;
    }

    public synchronized Versioned increment(String key, long delta) {
        return write(key, current(key).value() + delta);
    }

    private Versioned current(String key) {
        return entries.getOrDefault(key, MISSING);
    }

    private Versioned write(String key, long value) {
        Versioned entry = new Versioned(value, current(key).version() + 1);
        entries.put(key, entry);
        return entry;
    }
}
