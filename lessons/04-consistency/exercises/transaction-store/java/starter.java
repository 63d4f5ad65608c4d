/*
 * Exercise 4.5: nested transactions.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class TransactionStore {
    // What is the least that you must remember to undo a write?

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

    public void begin() {}

    public boolean rollback() {
        return false;
    }

    public boolean commit() {
        return false;
    }
}
