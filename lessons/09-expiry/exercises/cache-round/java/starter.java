/*
 * Exercise 9.8: a cache, in three levels.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class Cache {
    // Later levels will add methods to this class.

    public Cache(int capacity) {}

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
