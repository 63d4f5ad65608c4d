/*
 * Exercise 10.1: capacity estimation.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class Estimate {
    // Assumptions. Do not change these constants or the types below.
    static final double PEAK = 3; // peak load divided by average load
    static final double DISK_BYTES = 1e12;
    static final double DISK_FILL = 0.6;
    static final double DISK_RATE = 250e6; // bytes per second, reads and writes combined
    static final double MISS_RATE = 0.2; // fraction of a replica's reads that go to disk
    static final double READ_BYTES = 4096;
    static final double NETWORK_RATE = 600e6; // bytes per second, inbound and outbound combined
    static final double REBUILD_RATE = 100e6; // bytes per second

    /** dailyRequests is per user. writeShare is the fraction of requests that are writes, from 0.0 to 1.0. */
    record Workload(long users, int dailyRequests, double writeShare, int itemBytes) {}

    record Design(int copies, int readReplicas, double writeAmplification, double spaceAmplification, int zones) {}

    /** A requirement that can decide the size of the cluster. */
    enum Bottleneck {
        DISK,
        SPACE,
        NETWORK,
        COPIES
    }

    record Plan(int byDisk, int bySpace, int byNetwork, int nodes, Bottleneck decisive, int rebuildMinutes) {}

    public static Plan estimate(Workload workload, Design design) {
        return new Plan(0, 0, 0, 0, Bottleneck.DISK, 0);
    }
}
