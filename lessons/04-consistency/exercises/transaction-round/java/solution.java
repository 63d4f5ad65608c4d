import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Exercise 4.7: transactions, in four levels. */
public class TxStore {
    /** An uncommitted write. {@code previous} is null if the key was missing. */
    private record Undo(String key, String previous) {}

    /** Each key's values, by the id of the first snapshot that sees them. A null value is a delete. */
    private final Map<String, TreeMap<Integer, String>> versions = new HashMap<>();

    private final Map<String, Integer> counts = new HashMap<>();
    private final Deque<Undo> undoLog = new ArrayDeque<>();
    /** The length of the undo log when each open transaction began. */
    private final Deque<Integer> starts = new ArrayDeque<>();

    private int nextSnapshot;

    public void put(String key, String value) {
        write(key, value);
    }

    public String get(String key) {
        return getAt(nextSnapshot, key);
    }

    public boolean delete(String key) {
        return write(key, null) != null;
    }

    public int count(String value) {
        return counts.getOrDefault(value, 0);
    }

    public void begin() {
        starts.push(undoLog.size());
    }

    public boolean commit() {
        if (starts.poll() == null) {
            return false;
        }
        // An enclosing transaction still needs the records.
        if (starts.size() == 0) {
            undoLog.clear();
        }
        return true;
    }

    public boolean rollback() {
        if (starts.isEmpty()) {
            return false;
        }
        int start = starts.pop();
        while (undoLog.size() > start) {
            Undo undo = undoLog.pop();
            replace(undo.key(), undo.previous());
        }
        return true;
    }

    public int snapshot() {
        return nextSnapshot++;
    }

    public String getAt(int snapshotId, String key) {
        var version = versions.containsKey(key) ? versions.get(key).floorEntry(snapshotId) : null;
        return version == null ? null : version.getValue();
    }

    private String write(String key, String value) {
        String previous = replace(key, value);
        if (!starts.isEmpty()) {
            undoLog.push(new Undo(key, previous));
        }
        return previous;
    }

    /** Sets or removes the key, and returns its previous value. */
    private String replace(String key, String value) {
        String previous = get(key);
        counts.merge(previous, -1, Integer::sum);
        counts.merge(value, 1, Integer::sum);
        // This replaces any version that no snapshot has seen, so a rollback leaves no trace.
        versions.computeIfAbsent(key, unused -> new TreeMap<>()).put(nextSnapshot, value);
        return previous;
    }
}
