// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * One measurement of a small, simulated copy of a store. A lower value is better.
 */
public final class StoreFigure extends DesignRecord {
    StoreFigure(Object json) {
        super(json);
    }

    /**
     * The figure's ID, such as {@code write-latency}.
     *
     * @return the value
     */
    public String id() {
        return (String) field("id");
    }

    /**
     * What the figure measures.
     *
     * @return the value
     */
    public String title() {
        return (String) field("title");
    }

    /**
     * The value, unless the store has nothing to measure or the requests failed.
     *
     * @return the value
     */
    public Optional<Double> value() {
        return toOptional(field("value"), present -> toDouble(present));
    }

    /**
     * The unit of the value, such as {@code ms}. It is empty for a count.
     *
     * @return the value
     */
    public String unit() {
        return (String) field("unit");
    }

    /**
     * The value with its unit.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }
}
