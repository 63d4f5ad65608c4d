import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exercise 7.1: version vectors. */
public class VersionVector {
    /** How one vector relates to another. Do not change this enum. */
    public enum Order {
        EQUAL,
        BEFORE,
        AFTER,
        CONCURRENT
    }

    public static Order compare(Map<String, Integer> a, Map<String, Integer> b) {
        boolean aHasMore = hasMore(a, b);
        boolean bHasMore = hasMore(b, a);
        if (aHasMore && bHasMore) {
            return Order.CONCURRENT;
        } else if (aHasMore) {
            return Order.AFTER;
        }
        return bHasMore ? Order.BEFORE : Order.EQUAL;
    }

    private static boolean hasMore(Map<String, Integer> one, Map<String, Integer> other) {
        return one.entrySet().stream().anyMatch(entry -> entry.getValue() > other.getOrDefault(entry.getKey(), 0));
    }

    public static Map<String, Integer> join(Map<String, Integer> a, Map<String, Integer> b) {
        Map<String, Integer> joined = new HashMap<>(a);
        b.forEach((server, count) -> joined.merge(server, count, Math::max));
        return joined;
    }

    public static List<Map<String, Integer>> siblings(List<Map<String, Integer>> versions) {
        List<Map<String, Integer>> standing = new ArrayList<>();
        for (Map<String, Integer> version : versions) {
            boolean isReplaced = versions.stream().anyMatch(other -> compare(version, other) == Order.BEFORE);
            if (!isReplaced && !standing.contains(version)) {
                standing.add(version);
            }
        }
        return standing;
    }
}
