import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** Exercise 4.5: nested transactions. */
public class TransactionStore {
    /** An uncommitted write. {@code previous} is null if the key was missing. */
    private record Undo(String key, String previous) {}

    private final Map<String, String> values = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private final Deque<Undo> undoLog = new ArrayDeque<>();
    /** The length of the undo log when each open transaction began. */
    private final Deque<Integer> starts = new ArrayDeque<>();

    public void put(String key, String value) {
        write(key, value);
    }

    public String get(String key) {
        return values.get(key);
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

    public boolean commit() {
        if (starts.poll() == null) {
            return false;
        }
        // An enclosing transaction still needs the records.
        if (starts.isEmpty()) {
            undoLog.clear();
        }
        return true;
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
        String previous = value == null ? values.remove(key) : values.put(key, value);
        if (previous != null) {
            counts.computeIfPresent(previous, (unused, count) -> count == 1 ? null : count - 1);
        }
        if (value != null) {
            counts.merge(value, 1, Integer::sum);
        }
        return previous;
    }
}
