/*
 * Exercise 9.7: LFU cache in O(1).
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class LfuCache {
    // How can you find a key with the fewest uses without looking at every key?

    public LfuCache(int capacity) {}

    public String get(String key) {
        return null;
    }

    public String put(String key, String value) {
        return null;
    }

    public boolean delete(String key) {
        return false;
    }

    public int size() {
        return 0;
    }
}
