package dev.kvorum;

/**
 * The constants of {@link Placement}, under a name that stays unambiguous in a file that imports both {@code
 * dev.kvorum.*} and {@code dev.kvorum.parts.*}. For a placement of its own, such a file can implement {@link
 * dev.kvorum.parts.Partitioner}.
 */
public final class Placements {

    /** A hash ring with random tokens. */
    public static final Placement RING = Placement.RING;

    /** Hash modulo the number of nodes. */
    public static final Placement MODULO = Placement.MODULO;

    /** Highest random weight. */
    public static final Placement RENDEZVOUS = Placement.RENDEZVOUS;

    /** Jump consistent hash. */
    public static final Placement JUMP = Placement.JUMP;

    /** A hash ring whose tokens are allocated, so that shares are even. */
    public static final Placement ALLOCATED = Placement.ALLOCATED;

    /** 1,024 fixed equal partitions. */
    public static final Placement PARTITIONS = Placement.PARTITIONS;

    /** 16,384 hash slots, with hash tags. */
    public static final Placement SLOTS = Placement.SLOTS;

    private Placements() {}
}
