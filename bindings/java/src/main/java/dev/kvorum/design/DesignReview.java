// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;

/**
 * The review of a design.
 */
public final class DesignReview extends DesignRecord {
    DesignReview(Object json) {
        super(json);
    }

    /**
     * The outcome, in a sentence.
     *
     * @return the value
     */
    public String headline() {
        return (String) field("headline");
    }

    /**
     * At most three findings, with the worst first.
     *
     * @return the value
     */
    public List<ReviewFinding> findings() {
        return toList(field("findings"), item -> new ReviewFinding(item));
    }

    /**
     * What the runs leave out, and the questions that this design raises.
     *
     * @return the value
     */
    public List<String> warnings() {
        return toList(field("warnings"), item -> (String) item);
    }

    /**
     * The verdict on each requirement.
     *
     * @return the value
     */
    public List<ReviewCheck> checks() {
        return toList(field("checks"), item -> new ReviewCheck(item));
    }

    /**
     * Sentences about the first limit and the bill, or about what has to be confirmed first.
     *
     * @return the value
     */
    public List<String> capacity() {
        return toList(field("capacity"), item -> (String) item);
    }

    /**
     * The paths and values that the results rest on.
     *
     * @return the value
     */
    public List<ReviewValue> values() {
        return toList(field("values"), item -> new ReviewValue(item));
    }

    /**
     * The design file that was reviewed, with the answers applied.
     *
     * @return the value
     */
    public String design() {
        return (String) field("design");
    }

    /**
     * The whole review, as text.
     *
     * @return the value
     */
    public String description() {
        return (String) field("description");
    }

    /**
     * The questions that an interviewer asks about any design for this problem.
     *
     * @return the value
     */
    public List<String> standardQuestions() {
        return toList(field("standard_questions"), item -> (String) item);
    }

    /**
     * Whether the required answers, the kinds, the rate and the data are confirmed. A design file confirms them.
     *
     * @return the value
     */
    public boolean isConfirmed() {
        return (Boolean) field("is_confirmed");
    }
}
