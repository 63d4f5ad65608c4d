/*
 * Exercise 5.4: store with cheap snapshots.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class SnapshotStore {
    // If a snapshot copies nothing, where do the old values stay?

    public void put(String key, String value) {}

    public boolean delete(String key) {
        return false;
    }

    public String get(String key) {
        return null;
    }

    public int snapshot() {
        return 0;
    }

    public String getAt(int snapshotId, String key) {
        return null;
    }
}
