// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;

/**
 * One value that a question asks for.
 */
public final class AnswerField extends DesignRecord {
    AnswerField(Object json) {
        super(json);
    }

    /**
     * The answer's name, such as {@code problem}, {@code values}, {@code rate}, {@code path.get}, {@code
     * part.write-ahead-log} or {@code db.write}.
     *
     * @return the value
     */
    public String name() {
        return (String) field("name");
    }

    /**
     * What the value means.
     *
     * @return the value
     */
    public String label() {
        return (String) field("label");
    }

    /**
     * The given answer, or else the suggested one, or else empty. A path and {@code values} are lists of box IDs
     * with commas.
     *
     * @return the value
     */
    public String value() {
        return (String) field("value");
    }

    /**
     * That answer in words.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }

    /**
     * Whether an answer or a design file gave the value. A drawing only suggests one.
     *
     * @return the value
     */
    public boolean isStated() {
        return (Boolean) field("is_stated");
    }

    /**
     * Whether the review checks nothing until this value is stated.
     *
     * @return the value
     */
    public boolean isRequired() {
        return (Boolean) field("is_required");
    }

    /**
     * The drawing's labels that state the value. If they disagree, nothing is suggested.
     *
     * @return the value
     */
    public List<String> quotes() {
        return toList(field("quotes"), item -> (String) item);
    }

    /**
     * The possible answers. For traffic these are only offers, and for a path they are the boxes.
     *
     * @return the value
     */
    public List<AnswerChoice> choices() {
        return toList(field("choices"), item -> new AnswerChoice(item));
    }
}
