import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exercise 5.4: store with cheap snapshots. */
public class SnapshotStore {
    /** {@code since} is the id of the first snapshot that can see this version. A null value records a delete. */
    private record Version(int since, String value) {}

    private final Map<String, List<Version>> histories = new HashMap<>();
    private int nextId;

    public void put(String key, String value) {
        write(key, value);
    }

    public boolean delete(String key) {
        if (get(key) == null) {
            return false;
        }
        write(key, null);
        return true;
    }

    public String get(String key) {
        List<Version> history = histories.get(key);
        return history == null ? null : history.get(history.size() - 1).value();
    }

    public int snapshot() {
        return nextId++;
    }

    public String getAt(int snapshotId, String key) {
        List<Version> history = histories.getOrDefault(key, List.of());
        // The snapshot can see the versions before low, and none from high on.
        int low = 0;
        int high = history.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (history.get(middle).since() <= snapshotId) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? null : history.get(low - 1).value();
    }

    private void write(String key, String value) {
        List<Version> history = histories.computeIfAbsent(key, unused -> new ArrayList<>());
        // No snapshot can see a version that was written after the latest snapshot.
        if (!history.isEmpty() && history.get(history.size() - 1).since() == nextId) {
            history.remove(history.size() - 1);
        }
        history.add(new Version(nextId, value));
    }
}
