/*
 * Exercise 9.4: LRU cache in O(1).
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class LruCache {
    // How can you move a key to the newest position without searching for it?

    public LruCache(int capacity) {}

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
