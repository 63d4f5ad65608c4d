// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Map;

/**
 * One arrow of a design.
 */
public final class DesignArrow extends DesignRecord {
    DesignArrow(Object json) {
        super(json);
    }

    /**
     * The ID of the box where the arrow starts.
     *
     * @return the value
     */
    public String source() {
        return (String) field("source");
    }

    /**
     * The ID of the box that it points to.
     *
     * @return the value
     */
    public String target() {
        return (String) field("target");
    }

    /**
     * The settings, such as {@code retries}.
     *
     * @return the value
     */
    public Map<String, String> settings() {
        return toSettings(field("settings"));
    }
}
