// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * One line of the bill.
 */
public final class CostItem extends DesignRecord {
    CostItem(Object json) {
        super(json);
    }

    /**
     * What is paid for.
     *
     * @return the value
     */
    public String name() {
        return (String) field("name");
    }

    /**
     * The ID of the box, or empty for the traffic of all boxes.
     *
     * @return the value
     */
    public Optional<String> id() {
        return toOptional(field("id"), present -> (String) present);
    }

    /**
     * The price per month.
     *
     * @return the value
     */
    public double usd() {
        return toDouble(field("usd"));
    }
}
