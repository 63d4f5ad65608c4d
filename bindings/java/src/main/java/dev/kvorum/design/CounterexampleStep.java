// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;
import java.util.Optional;

/**
 * One step of a counterexample, on the design's own boxes.
 */
public final class CounterexampleStep extends DesignRecord {
    CounterexampleStep(Object json) {
        super(json);
    }

    /**
     * The virtual time since the first step.
     *
     * @return the value
     */
    public double seconds() {
        return toDouble(field("seconds"));
    }

    /**
     * {@code step}, {@code fault} or {@code violation}.
     *
     * @return the value
     */
    public String kind() {
        return (String) field("kind");
    }

    /**
     * The IDs of the boxes to highlight.
     *
     * @return the value
     */
    public List<String> boxes() {
        return toList(field("boxes"), item -> (String) item);
    }

    /**
     * Whether {@code boxes} are the two ends of an arrow.
     *
     * @return the value
     */
    public boolean arrow() {
        return (Boolean) field("arrow");
    }

    /**
     * What happens.
     *
     * @return the value
     */
    public String caption() {
        return (String) field("caption");
    }

    /**
     * The same moment inside the nearest store, unless the run has no store.
     *
     * @return the value
     */
    public Optional<StoreMoment> inside() {
        return toOptional(field("inside"), present -> new StoreMoment(present));
    }
}
