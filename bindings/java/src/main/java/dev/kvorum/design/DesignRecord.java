package dev.kvorum.design;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** An immutable record of this package. Two records are equal if their fields are. A later release can add fields. */
public abstract class DesignRecord {

    static final Map<String, Object> NO_FIELDS = Map.of();

    private final Map<String, Object> fields;

    @SuppressWarnings("unchecked")
    DesignRecord(Object json) {
        fields = (Map<String, Object>) json;
    }

    /**
     * Returns the fields for a table or a JSON library, with names such as {@code p99_ms}.
     *
     * @return an unmodifiable map of maps, lists, strings, numbers, booleans and nulls
     */
    public final Map<String, Object> toMap() {
        return fields;
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof DesignRecord that && getClass() == that.getClass() && fields.equals(that.fields);
    }

    @Override
    public final int hashCode() {
        return fields.hashCode();
    }

    /** Returns the record's description if it has one, and otherwise its fields. */
    @Override
    public final String toString() {
        return field("description") instanceof String text ? text : getClass().getSimpleName() + fields;
    }

    final Object field(String name) {
        return fields.get(name);
    }

    final Map<String, Object> fieldsWith(String name, Object value) {
        Map<String, Object> changed = new LinkedHashMap<>(fields);
        changed.put(name, SettingText.format(name, value));
        return Collections.unmodifiableMap(changed);
    }

    /** JSON has null in place of a number that isn't finite. */
    static double toDouble(Object json) {
        return json == null ? Double.NaN : ((Number) json).doubleValue();
    }

    @SuppressWarnings("unchecked")
    static Map<String, String> toSettings(Object json) {
        return (Map<String, String>) json;
    }

    static <T extends Enum<T>> T toEnum(Class<T> type, Object json) {
        return Enum.valueOf(type, ((String) json).toUpperCase(Locale.ROOT));
    }

    static <T> List<T> toList(Object json, Function<Object, T> read) {
        return ((List<?>) json).stream().map(read).toList();
    }

    static <T> Optional<T> toOptional(Object json, Function<Object, T> read) {
        return Optional.ofNullable(json).map(read);
    }
}
