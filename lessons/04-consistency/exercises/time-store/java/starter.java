/*
 * Exercise 4.4: time-based store.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class TimeStore {
    // How can you find the right version without looking at all of them?

    public void put(String key, String value, long timestamp) {}

    public void delete(String key, long timestamp) {}

    public String get(String key, long timestamp) {
        return null;
    }
}
