import java.util.List;

/*
 * Exercise 4.3: is it linearizable?
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class IsLinearizable {
    /** Whether an operation is a write or a read. Do not change this enum. */
    enum Kind {
        PUT,
        GET
    }

    /** What the client learned about its operation. Do not change this enum. */
    enum Outcome {
        OK,
        AMBIGUOUS,
        UNAVAILABLE
    }

    /** One operation in a history. Don't change this record. */
    record Op(Kind kind, String value, int called, int ended, Outcome outcome) {}

    public static boolean isLinearizable(List<Op> ops, String init) {
        return true;
    }
}
