// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Map;

/**
 * One box of a design.
 */
public final class DesignBox extends DesignRecord {
    DesignBox(Object json) {
        super(json);
    }

    /**
     * The name that arrows and events use.
     *
     * @return the value
     */
    public String id() {
        return (String) field("id");
    }

    /**
     * What the box models, such as {@code cache} or {@code raft}.
     *
     * @return the value
     */
    public String kind() {
        return (String) field("kind");
    }

    /**
     * The settings, such as {@code nodes}.
     *
     * @return the value
     */
    public Map<String, String> settings() {
        return toSettings(field("settings"));
    }
}
