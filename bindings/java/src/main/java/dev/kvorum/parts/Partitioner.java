package dev.kvorum.parts;

/**
 * Decides which nodes store a key. This is {@link Placement} under a name that stays unambiguous in a file that imports
 * both {@code dev.kvorum.*} and {@code dev.kvorum.parts.*}. For the built-in algorithms, such a file can use {@link
 * dev.kvorum.Placements}.
 */
@FunctionalInterface
public interface Partitioner extends Placement {}
