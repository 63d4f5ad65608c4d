// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * The inputs of a capacity estimate. Each is a number, or text such as {@code 200m}, {@code 2KB} or {@code
 * 20%}.
 */
public final class CapacityInputs extends DesignRecord {
    private CapacityInputs(Object json) {
        super(json);
    }

    /**
     * Returns the example of lesson 10, which has 100 million shopping carts.
     *
     * @return the inputs
     */
    public static CapacityInputs defaults() {
        return new CapacityInputs(NO_FIELDS);
    }

    /**
     * The number of daily active users.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withUsers(String value) {
        return new CapacityInputs(fieldsWith("users", value));
    }

    /**
     * The number of daily active users.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withUsers(double value) {
        return new CapacityInputs(fieldsWith("users", value));
    }

    /**
     * The number of requests that each user makes per day.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRequests(String value) {
        return new CapacityInputs(fieldsWith("requests", value));
    }

    /**
     * The number of requests that each user makes per day.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRequests(double value) {
        return new CapacityInputs(fieldsWith("requests", value));
    }

    /**
     * The ratio of peak traffic to average traffic.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withPeak(String value) {
        return new CapacityInputs(fieldsWith("peak", value));
    }

    /**
     * The ratio of peak traffic to average traffic.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withPeak(double value) {
        return new CapacityInputs(fieldsWith("peak", value));
    }

    /**
     * The fraction of requests that are writes, such as 20% or 0.2 (the rest are {@code workload.reads} in a
     * design).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withWrites(String value) {
        return new CapacityInputs(fieldsWith("writes", value));
    }

    /**
     * The fraction of requests that are writes, such as 20% or 0.2 (the rest are {@code workload.reads} in a
     * design).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withWrites(double value) {
        return new CapacityInputs(fieldsWith("writes", value));
    }

    /**
     * The number of stored items ({@code workload.keys} in a design) [default: one per user].
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withItems(String value) {
        return new CapacityInputs(fieldsWith("items", value));
    }

    /**
     * The number of stored items ({@code workload.keys} in a design) [default: one per user].
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withItems(double value) {
        return new CapacityInputs(fieldsWith("items", value));
    }

    /**
     * The size of one item, including its key ({@code workload.size} in a design).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withItem(String value) {
        return new CapacityInputs(fieldsWith("item", value));
    }

    /**
     * The size of one item, including its key ({@code workload.size} in a design).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withItem(double value) {
        return new CapacityInputs(fieldsWith("item", value));
    }

    /**
     * The replication factor.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withReplication(String value) {
        return new CapacityInputs(fieldsWith("replication", value));
    }

    /**
     * The replication factor.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withReplication(double value) {
        return new CapacityInputs(fieldsWith("replication", value));
    }

    /**
     * The number of replicas that each read queries.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRead(String value) {
        return new CapacityInputs(fieldsWith("read", value));
    }

    /**
     * The number of replicas that each read queries.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRead(double value) {
        return new CapacityInputs(fieldsWith("read", value));
    }

    /**
     * The space amplification (bytes on disk for each byte of live data).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withSpaceAmp(String value) {
        return new CapacityInputs(fieldsWith("space_amp", value));
    }

    /**
     * The space amplification (bytes on disk for each byte of live data).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withSpaceAmp(double value) {
        return new CapacityInputs(fieldsWith("space_amp", value));
    }

    /**
     * The write amplification (bytes written to disk for each byte that a client writes).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withWriteAmp(String value) {
        return new CapacityInputs(fieldsWith("write_amp", value));
    }

    /**
     * The write amplification (bytes written to disk for each byte that a client writes).
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withWriteAmp(double value) {
        return new CapacityInputs(fieldsWith("write_amp", value));
    }

    /**
     * The cache miss rate, such as 20% or 0.2. This is the fraction of a replica's reads that go to disk.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withMiss(String value) {
        return new CapacityInputs(fieldsWith("miss", value));
    }

    /**
     * The cache miss rate, such as 20% or 0.2. This is the fraction of a replica's reads that go to disk.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withMiss(double value) {
        return new CapacityInputs(fieldsWith("miss", value));
    }

    /**
     * The disk capacity of each node.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withDisk(String value) {
        return new CapacityInputs(fieldsWith("disk", value));
    }

    /**
     * The disk capacity of each node.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withDisk(double value) {
        return new CapacityInputs(fieldsWith("disk", value));
    }

    /**
     * The disk throughput that each node can use, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withDiskRate(String value) {
        return new CapacityInputs(fieldsWith("disk_rate", value));
    }

    /**
     * The disk throughput that each node can use, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withDiskRate(double value) {
        return new CapacityInputs(fieldsWith("disk_rate", value));
    }

    /**
     * The network throughput that each node can use, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withNetworkRate(String value) {
        return new CapacityInputs(fieldsWith("network_rate", value));
    }

    /**
     * The network throughput that each node can use, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withNetworkRate(double value) {
        return new CapacityInputs(fieldsWith("network_rate", value));
    }

    /**
     * The rate at which a failed node is rebuilt, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRebuildRate(String value) {
        return new CapacityInputs(fieldsWith("rebuild_rate", value));
    }

    /**
     * The rate at which a failed node is rebuilt, such as 250MB/s or 2Gbps.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withRebuildRate(double value) {
        return new CapacityInputs(fieldsWith("rebuild_rate", value));
    }

    /**
     * The number of availability zones.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withZones(String value) {
        return new CapacityInputs(fieldsWith("zones", value));
    }

    /**
     * The number of availability zones.
     *
     * @param value the new value
     * @return the changed inputs
     */
    public CapacityInputs withZones(double value) {
        return new CapacityInputs(fieldsWith("zones", value));
    }
}
