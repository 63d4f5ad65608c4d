import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Exercise 4.4: time-based store. */
public class TimeStore {
    /** Each key's values by timestamp. A null value is a tombstone, which records a delete. */
    private final Map<String, NavigableMap<Long, String>> histories = new HashMap<>();

    public void put(String key, String value, long timestamp) {
        write(key, value, timestamp);
    }

    public void delete(String key, long timestamp) {
        write(key, null, timestamp);
    }

    public String get(String key, long timestamp) {
        NavigableMap<Long, String> history = histories.get(key);
        if (history == null) {
            return null;
        }
        Map.Entry<Long, String> version = history.floorEntry(timestamp);
        return version == null ? null : version.getValue();
    }

    private void write(String key, String value, long timestamp) {
        NavigableMap<Long, String> history = histories.computeIfAbsent(key, unused -> new TreeMap<>());
        history.put(timestamp, value);
    }
}
