import java.util.List;
import java.util.Map;
import java.util.Random;

/*
 * Exercise 6.3: a SWIM node.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class SwimNode {
    /** A member's status, ordered from best to worst. Do not change this enum. */
    public enum Status {
        ALIVE,
        SUSPECT,
        DEAD
    }

    /** The type of a message. Do not change this enum. */
    public enum Kind {
        PING,
        PING_REQ,
        ACK
    }

    /** What a node believes about one member. Don't change this type. */
    public record Belief(int incarnation, Status status) {}

    /** {@code asker} wants to know whether {@code target} responds. Don't change this type. */
    public record Message(Kind kind, String sender, String to, String asker, String target, Map<String, Belief> news) {}

    // What does a node need to remember from one period to the next?
    // Use lists to pick members and order messages. Set.of and Map.of iterate in a different order on every run.

    public SwimNode(String name, List<String> members, Random rng) {}

    public List<Message> beginPeriod() {
        return List.of();
    }

    public List<Message> halfPeriod() {
        return List.of();
    }

    public List<Message> receive(Message message) {
        return List.of();
    }

    public Status status(String member) {
        return Status.ALIVE;
    }
}
