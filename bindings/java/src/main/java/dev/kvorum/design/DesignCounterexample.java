// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Optional;

/**
 * A run that breaks a claim.
 */
public final class DesignCounterexample extends DesignRecord {
    DesignCounterexample(Object json) {
        super(json);
    }

    /**
     * The fault, and what the clients observed.
     *
     * @return the value
     */
    public String description() {
        return (String) field("description");
    }

    /**
     * The steps, if this is a run of the whole design.
     *
     * @return the value
     */
    public List<CounterexampleStep> steps() {
        return toList(field("steps"), item -> new CounterexampleStep(item));
    }

    /**
     * The scenario script that replays what the store did, unless this is a load run.
     *
     * @return the value
     */
    public Optional<String> script() {
        return toOptional(field("script"), present -> (String) present);
    }

    /**
     * The charts as an SVG document, if this is a load run.
     *
     * @return the value
     */
    public Optional<String> svg() {
        return toOptional(field("svg"), present -> (String) present);
    }
}
