import java.util.Comparator;

/** Exercise 6.2: merging gossip updates. */
public class MergeMember {
    /** A member's status, ordered from best to worst. Do not change this enum. */
    public enum Status {
        ALIVE,
        SUSPECT,
        DEAD
    }

    /** What a node believes about one member. Don't change this type. */
    public record Belief(long incarnation, Status status) {}

    private static final Comparator<Belief> BY_WEIGHT =
            Comparator.comparingLong(Belief::incarnation).thenComparing(Belief::status);

    public static Belief mergeMember(Belief a, Belief b) {
        return BY_WEIGHT.compare(a, b) >= 0 ? a : b;
    }

    public static long refute(long incarnation, Belief heard) {
        if (heard.status() != Status.ALIVE && heard.incarnation() >= incarnation) {
            return heard.incarnation() + 1;
        }
        return Math.max(incarnation, heard.incarnation());
    }
}
