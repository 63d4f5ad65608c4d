// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * The messages that a queue, a change stream or a write-behind cache holds for one consumer.
 */
public final class BacklogLoad extends DesignRecord {
    BacklogLoad(Object json) {
        super(json);
    }

    /**
     * The ID of the box that holds the messages.
     *
     * @return the value
     */
    public String id() {
        return (String) field("id");
    }

    /**
     * The ID of the box that gets them.
     *
     * @return the value
     */
    public String consumer() {
        return (String) field("consumer");
    }

    /**
     * The most messages that waited.
     *
     * @return the value
     */
    public double peak() {
        return toDouble(field("peak"));
    }

    /**
     * The messages that wait when the run ends.
     *
     * @return the value
     */
    public double last() {
        return toDouble(field("last"));
    }

    /**
     * Whether the backlog grows during the last sixth of the run.
     *
     * @return the value
     */
    public boolean isGrowing() {
        return (Boolean) field("is_growing");
    }

    /**
     * The time by which the backlog is gone, if there was one and it drained.
     *
     * @return the value
     */
    public Optional<Double> drainedSeconds() {
        return toOptional(field("drained_seconds"), present -> toDouble(present));
    }

    /**
     * The acknowledged messages that will never be processed.
     *
     * @return the value
     */
    public double lost() {
        return toDouble(field("lost"));
    }
}
