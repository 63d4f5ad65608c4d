// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Map;

/**
 * One operation, attribute or table of a design.
 */
public final class DesignEntry extends DesignRecord {
    DesignEntry(Object json) {
        super(json);
    }

    /**
     * The name.
     *
     * @return the value
     */
    public String name() {
        return (String) field("name");
    }

    /**
     * The settings, such as a table's {@code partition}.
     *
     * @return the value
     */
    public Map<String, String> settings() {
        return toSettings(field("settings"));
    }
}
