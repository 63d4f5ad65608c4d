// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

/**
 * The outcome of a check.
 */
public enum ClaimVerdict {
    /**
     * No run contradicted the claim. This is evidence, not proof.
     */
    HOLDS,

    /**
     * A run contradicted the claim.
     */
    FAILS,

    /**
     * The runs couldn't test the claim. This never passes.
     */
    UNKNOWN,
}
