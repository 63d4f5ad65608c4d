/*
 * Exercise 9.6: an in-memory database in four levels.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class Database {
    // Later levels will add methods to this class.

    public void put(String key, String field, String value) {}

    public String get(String key, String field) {
        return null;
    }

    public boolean delete(String key, String field) {
        return false;
    }

    public int size() {
        return 0;
    }
}
