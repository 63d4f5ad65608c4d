import java.util.List;
import java.util.Map;

/*
 * Exercise 7.1: version vectors.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class VersionVector {
    /** How one vector relates to another. Do not change this enum. */
    public enum Order {
        EQUAL,
        BEFORE,
        AFTER,
        CONCURRENT
    }

    public static Order compare(Map<String, Integer> a, Map<String, Integer> b) {
        return Order.EQUAL;
    }

    public static Map<String, Integer> join(Map<String, Integer> a, Map<String, Integer> b) {
        return Map.of();
    }

    public static List<Map<String, Integer>> siblings(List<Map<String, Integer>> versions) {
        return versions;
    }
}
