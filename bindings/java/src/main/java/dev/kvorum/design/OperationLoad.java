// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * What the clients of one operation experienced. An operation without any traffic still has latencies and
 * error ratios.
 */
public final class OperationLoad extends DesignRecord {
    OperationLoad(Object json) {
        super(json);
    }

    /**
     * The operation's name.
     *
     * @return the value
     */
    public String name() {
        return (String) field("name");
    }

    /**
     * The figures of the whole run.
     *
     * @return the value
     */
    public LoadMetrics overall() {
        return new LoadMetrics(field("overall"));
    }

    /**
     * The figures of the last sixth of the run.
     *
     * @return the value
     */
    public LoadMetrics settled() {
        return new LoadMetrics(field("settled"));
    }
}
