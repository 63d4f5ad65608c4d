/*
 * Exercise 9.3: TinyLFU admission policy.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class TinyLfu {
    // You need a sketch that counts all keys, and a collection of the cached keys.

    public TinyLfu(int capacity) {}

    public void record(long key) {}

    public int estimate(long key) {
        return 0;
    }

    public boolean admit(long candidate, long victim) {
        return true;
    }

    public boolean access(long key) {
        return false;
    }

    /** Returns the index of the key's counter in a row. Do not change this method. */
    static int spot(long key, int row, int width) {
        long mixed = (key + 1) * (0x9E3779B97F4A7C15L + 2 * row * 0x632BE59BD9B4E019L);
        return (int) ((mixed >>> 32) % width);
    }
}
