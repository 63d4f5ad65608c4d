// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.Optional;

/**
 * The result of checking one claim or requirement.
 */
public final class ClaimResult extends DesignRecord {
    ClaimResult(Object json) {
        super(json);
    }

    /**
     * The text of the claim or requirement.
     *
     * @return the value
     */
    public String claim() {
        return (String) field("claim");
    }

    /**
     * Whether it holds, fails or is unknown.
     *
     * @return the value
     */
    public ClaimVerdict verdict() {
        return toEnum(ClaimVerdict.class, field("verdict"));
    }

    /**
     * The number of runs that were tried.
     *
     * @return the value
     */
    public long runs() {
        return ((Number) field("runs")).longValue();
    }

    /**
     * The extent of the search, or the reason why the verdict is unknown.
     *
     * @return the value
     */
    public String summary() {
        return (String) field("summary");
    }

    /**
     * The run that breaks the claim, if it fails.
     *
     * @return the value
     */
    public Optional<DesignCounterexample> counterexample() {
        return toOptional(field("counterexample"), present -> new DesignCounterexample(present));
    }

    /**
     * A change that makes a failed claim hold, if one was found.
     *
     * @return the value
     */
    public Optional<VerifiedCure> fix() {
        return toOptional(field("fix"), present -> new VerifiedCure(present));
    }

    /**
     * The verdict, the counterexample and the fix, as text.
     *
     * @return the value
     */
    public String description() {
        return (String) field("description");
    }
}
