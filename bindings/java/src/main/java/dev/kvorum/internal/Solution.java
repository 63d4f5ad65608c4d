package dev.kvorum.internal;

import java.util.Objects;

/**
 * Marks a class as the solution to an exercise, among a configuration's parts.
 *
 * @param type the learner's class
 */
public record Solution(Class<?> type) {

    /** Rejects null. */
    public Solution {
        Objects.requireNonNull(type, "solution");
    }
}
