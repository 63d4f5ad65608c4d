/*
 * Exercise 6.2: merging gossip updates.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class MergeMember {
    /** A member's status, ordered from best to worst. Do not change this enum. */
    public enum Status {
        ALIVE,
        SUSPECT,
        DEAD
    }

    /** What a node believes about one member. Don't change this type. */
    public record Belief(long incarnation, Status status) {}

    public static Belief mergeMember(Belief a, Belief b) {
        return a;
    }

    public static long refute(long incarnation, Belief heard) {
        return incarnation;
    }
}
