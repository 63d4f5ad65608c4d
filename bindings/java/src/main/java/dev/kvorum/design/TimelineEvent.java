// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * An event, for marking on a chart.
 */
public final class TimelineEvent extends DesignRecord {
    TimelineEvent(Object json) {
        super(json);
    }

    /**
     * What happens, such as {@code fail zone 1}.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }

    /**
     * The time at which it starts.
     *
     * @return the value
     */
    public double startSeconds() {
        return toDouble(field("start_seconds"));
    }

    /**
     * The time at which it ends, or the end of the run.
     *
     * @return the value
     */
    public double endSeconds() {
        return toDouble(field("end_seconds"));
    }
}
