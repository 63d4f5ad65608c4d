// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;

/**
 * The number of nodes that a workload needs, and the arithmetic behind it.
 */
public final class CapacityEstimate extends DesignRecord {
    CapacityEstimate(Object json) {
        super(json);
    }

    /**
     * The number of nodes. With several zones, it leaves room for the loss of one.
     *
     * @return the value
     */
    public long nodes() {
        return ((Number) field("nodes")).longValue();
    }

    /**
     * The name of the step that determines that number, or {@code N} for the replication factor.
     *
     * @return the value
     */
    public String decidingFactor() {
        return (String) field("deciding_factor");
    }

    /**
     * The name of the hardware profile.
     *
     * @return the value
     */
    public String hardware() {
        return (String) field("hardware");
    }

    /**
     * The fraction of the reads that go to disk. Unless you set it, it rises if the working set doesn't fit in
     * memory.
     *
     * @return the value
     */
    public double missRate() {
        return toDouble(field("miss_rate"));
    }

    /**
     * The steps, in order.
     *
     * @return the value
     */
    public List<EstimateStep> steps() {
        return toList(field("steps"), item -> new EstimateStep(item));
    }

    /**
     * The steps and the result, as text.
     *
     * @return the value
     */
    public String description() {
        return (String) field("description");
    }
}
