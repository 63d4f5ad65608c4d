// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * A place in the scenario script that replays what a store's nodes did in a counterexample.
 */
public final class StoreMoment extends DesignRecord {
    StoreMoment(Object json) {
        super(json);
    }

    /**
     * The store's name, with its region if each region has its own cluster.
     *
     * @return the value
     */
    public String store() {
        return (String) field("store");
    }

    /**
     * The line's number, from 1.
     *
     * @return the value
     */
    public long line() {
        return ((Number) field("line")).longValue();
    }

    /**
     * The script. Only the first of the steps that are in one store has it.
     *
     * @return the value
     */
    public Optional<String> script() {
        return toOptional(field("script"), present -> (String) present);
    }
}
