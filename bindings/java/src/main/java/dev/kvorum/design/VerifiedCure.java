// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Optional;

/**
 * A fix for a failed claim: a design change with which the claim passed every planned simulator run.
 */
public final class VerifiedCure extends DesignRecord {
    VerifiedCure(Object json) {
        super(json);
    }

    /**
     * A sentence that describes the change.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }

    /**
     * The lines of the design file to change.
     *
     * @return the value
     */
    public List<SettingEdit> changes() {
        return toList(field("changes"), item -> new SettingEdit(item));
    }

    /**
     * A claim that held before the change and fails after it, if there is one.
     *
     * @return the value
     */
    public Optional<String> breaks() {
        return toOptional(field("breaks"), present -> (String) present);
    }

    /**
     * The number of runs that tested the claim with the fix applied.
     *
     * @return the value
     */
    public long runs() {
        return ((Number) field("runs")).longValue();
    }
}
