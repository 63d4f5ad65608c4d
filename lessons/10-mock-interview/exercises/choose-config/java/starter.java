import java.util.Optional;

/*
 * Exercise 10.2: choose a configuration.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class ChooseConfig {
    /** What must happen to two concurrent writes. Do not change this enum or the types below. */
    enum Rivals {
        BOTH,
        LATEST,
        FIRST
    }

    /** How the store resolves concurrent writes. */
    enum Conflict {
        SIBLINGS,
        LWW,
        CAS
    }

    record Requirements(int failures, boolean fresh, boolean alwaysWritable, Rivals rivals) {}

    record Config(int copies, int read, int write, boolean sloppy, Conflict conflict) {}

    public static Optional<Config> chooseConfig(Requirements needs) {
        return Optional.of(new Config(3, 2, 2, false, Conflict.SIBLINGS));
    }
}
