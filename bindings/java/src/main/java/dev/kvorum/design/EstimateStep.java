// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * One step of a capacity estimate.
 */
public final class EstimateStep extends DesignRecord {
    EstimateStep(Object json) {
        super(json);
    }

    /**
     * The name of the computed quantity.
     *
     * @return the value
     */
    public String name() {
        return (String) field("name");
    }

    /**
     * The formula, in terms of the inputs and earlier steps.
     *
     * @return the value
     */
    public String formula() {
        return (String) field("formula");
    }

    /**
     * The computed value.
     *
     * @return the value
     */
    public double value() {
        return toDouble(field("value"));
    }

    /**
     * The unit of the value: {@code /s}, {@code B}, {@code B/s}, {@code nodes}, {@code s}, or {@code x} for a
     * factor.
     *
     * @return the value
     */
    public String unit() {
        return (String) field("unit");
    }
}
