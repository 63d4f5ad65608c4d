/*
 * Exercise 4.7: transactions, in four levels.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class TxStore {
    // Later levels will add methods to this class.

    public void put(String key, String value) {}

    public String get(String key) {
        return null;
    }

    public boolean delete(String key) {
        return false;
    }

    public int count(String value) {
        return 0;
    }
}
