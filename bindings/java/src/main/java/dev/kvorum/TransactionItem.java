package dev.kvorum;

import dev.kvorum.internal.Request;
import dev.kvorum.internal.Utf8;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One key's part of a write transaction. It is immutable. */
public final class TransactionItem {

    /** What the item does to its key. The operand is a put's value or an increment's amount. */
    private record Edit(String verb, Consumer<Request> addOperand, Supplier<String> operandText) {
        Edit(String verb) {
            this(verb, request -> {}, () -> "");
        }
    }

    private final byte[] key;
    private final Edit edit;
    private final List<Condition> conditions;
    private final Optional<Long> minimum;

    private TransactionItem(byte[] key, Edit edit, List<Condition> conditions, Optional<Long> minimum) {
        this.key = Objects.requireNonNull(key, "key").clone();
        this.edit = edit;
        this.conditions = conditions;
        this.minimum = minimum;
    }

    /**
     * Writes a value.
     *
     * @param key the key
     * @param value the value
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem put(byte[] key, byte[] value, Condition... conditions) {
        byte[] copy = Objects.requireNonNull(value, "value").clone();
        Edit edit = new Edit("put", request -> request.bytes(copy), () -> " " + Utf8.shown(copy));
        return new TransactionItem(key, edit, List.of(conditions), Optional.empty());
    }

    /**
     * Writes a value. Text is encoded as UTF-8.
     *
     * @param key the key
     * @param value the value
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem put(String key, String value, Condition... conditions) {
        return put(KeyOperations.bytes(key, "key"), KeyOperations.bytes(value, "value"), conditions);
    }

    /**
     * Deletes a key.
     *
     * @param key the key
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem delete(byte[] key, Condition... conditions) {
        return new TransactionItem(key, new Edit("delete"), List.of(conditions), Optional.empty());
    }

    /**
     * Deletes a key. Text is encoded as UTF-8.
     *
     * @param key the key
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem delete(String key, Condition... conditions) {
        return delete(KeyOperations.bytes(key, "key"), conditions);
    }

    /**
     * Adds to a number.
     *
     * @param key the key
     * @param by the amount, which may be negative
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem increment(byte[] key, long by, Condition... conditions) {
        Edit edit = new Edit("incr", request -> request.number(by), () -> " " + by);
        return new TransactionItem(key, edit, List.of(conditions), Optional.empty());
    }

    /**
     * Adds to a number. Text is encoded as UTF-8.
     *
     * @param key the key
     * @param by the amount, which may be negative
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem increment(String key, long by, Condition... conditions) {
        return increment(KeyOperations.bytes(key, "key"), by, conditions);
    }

    /**
     * Checks one or more conditions without changing the key.
     *
     * @param key the key
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem check(byte[] key, Condition... conditions) {
        return new TransactionItem(key, new Edit("check"), List.of(conditions), Optional.empty());
    }

    /**
     * Checks one or more conditions without changing the key. Text is encoded as UTF-8.
     *
     * @param key the key
     * @param conditions the conditions, all of which must hold
     * @return the item
     */
    public static TransactionItem check(String key, Condition... conditions) {
        return check(KeyOperations.bytes(key, "key"), conditions);
    }

    /**
     * Makes an increment abort the transaction if its sum would be too low.
     *
     * @param minimum the lowest allowed sum
     * @return the changed item
     */
    public TransactionItem withMinimum(long minimum) {
        return new TransactionItem(key, edit, conditions, Optional.of(minimum));
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ", "TransactionItem[", "]");
        text.add(edit.verb() + " " + Utf8.shown(key) + edit.operandText().get());
        conditions.forEach(condition -> text.add(condition.toString()));
        minimum.ifPresent(lowest -> text.add("minimum " + lowest));
        return text.toString();
    }

    void addTo(Request request) {
        edit.addOperand().accept(request.bytes(key).text(edit.verb()));
        request.list(conditions, (fields, condition) -> condition.addTo(fields)).option(minimum, Request::number);
    }
}
