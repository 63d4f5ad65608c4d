// Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
package dev.kvorum.design;

import java.util.List;

/**
 * One question about a drawing.
 */
public final class DrawingQuestion extends DesignRecord {
    DrawingQuestion(Object json) {
        super(json);
    }

    /**
     * {@code diagram}, {@code problem}, {@code kinds}, {@code values}, {@code replication}, {@code copies}, {@code
     * quorums}, {@code paths}, {@code waits}, {@code traffic}, {@code parts} or {@code details}.
     *
     * @return the value
     */
    public String id() {
        return (String) field("id");
    }

    /**
     * The question.
     *
     * @return the value
     */
    public String text() {
        return (String) field("text");
    }

    /**
     * The values that answer it.
     *
     * @return the value
     */
    public List<AnswerField> fields() {
        return toList(field("fields"), item -> new AnswerField(item));
    }
}
