// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Optional;

/**
 * The load on some machines, with one value per window. Utilization is demand over capacity, so it can exceed
 * 1.
 */
public final class BoxLoad extends DesignRecord {
    BoxLoad(Object json) {
        super(json);
    }

    /**
     * The box's ID.
     *
     * @return the value
     */
    public String id() {
        return (String) field("id");
    }

    /**
     * The machines' job.
     *
     * @return the value
     */
    public MachineTier tier() {
        return toEnum(MachineTier.class, field("tier"));
    }

    /**
     * The region, counted from 1.
     *
     * @return the value
     */
    public long region() {
        return ((Number) field("region")).longValue();
    }

    /**
     * The zone, counted from 1, or empty for the whole region.
     *
     * @return the value
     */
    public Optional<Long> zone() {
        return toOptional(field("zone"), present -> ((Number) present).longValue());
    }

    /**
     * The number of machines when the run ends. It is 0 for a managed service or an in-process cache.
     *
     * @return the value
     */
    public long machines() {
        return ((Number) field("machines")).longValue();
    }

    /**
     * The requests or messages that the box accepts per second.
     *
     * @return the value
     */
    public List<Double> throughput() {
        return toList(field("throughput"), item -> toDouble(item));
    }

    /**
     * The utilization of the busiest machine's busiest resource.
     *
     * @return the value
     */
    public List<Double> utilization() {
        return toList(field("utilization"), item -> toDouble(item));
    }

    /**
     * The average of that figure over all the machines.
     *
     * @return the value
     */
    public List<Double> meanUtilization() {
        return toList(field("mean_utilization"), item -> toDouble(item));
    }

    /**
     * The number of requests in the longest queue, or of messages in the box's longest backlog.
     *
     * @return the value
     */
    public List<Double> queue() {
        return toList(field("queue"), item -> toDouble(item));
    }
}
