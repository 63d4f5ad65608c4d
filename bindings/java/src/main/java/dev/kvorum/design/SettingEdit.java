// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * One changed line of a design file.
 */
public final class SettingEdit extends DesignRecord {
    SettingEdit(Object json) {
        super(json);
    }

    /**
     * The name of a setting, such as {@code zones} or {@code index.scope}, or {@code levels.} followed by the name
     * of an operation.
     *
     * @return the value
     */
    public String key() {
        return (String) field("key");
    }

    /**
     * The new value in script syntax, or empty to remove the line.
     *
     * @return the value
     */
    public Optional<String> value() {
        return toOptional(field("value"), present -> (String) present);
    }
}
