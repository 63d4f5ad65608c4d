import java.util.List;

/*
 * Exercise 8.1: hint store.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class HintStore {
    /** A write saved for a replica that missed it. Do not change this type. */
    record Hint(int number, String write) {}

    // What do you need to store for each hint and for each replica?

    public HintStore(long ttlMs) {}

    public boolean add(String target, String write, long now) {
        return false;
    }

    public List<Hint> replay(String target, long now) {
        return List.of();
    }

    public void delivered(String target, int number) {}
}
