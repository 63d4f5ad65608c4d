package kvorum;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts between JSON and records, because the JDK has no JSON library.
 *
 * <p>A field can be a string, int, long, double, boolean, enum, {@code byte[]}, {@code List}, {@code Set}, {@code Map}
 * with string or integer keys, non-generic record, or sealed interface of records. Names are written in snake case, and
 * null fields are left out. A record of a sealed interface also gets a {@code type}. Decoded collections are mutable.
 */
public final class Json {
    private record Shape(String name, boolean isTagged, Map<String, Method> accessors, Constructor<?> constructor) {}

    private static final Map<Class<?>, Shape> SHAPES = new HashMap<>();

    private Json() {}

    /** Encodes a value as one line. Maps and sets are sorted, so equal values give equal text. */
    public static String write(Object value) {
        var out = new StringBuilder();
        write(value, out);
        return out.toString();
    }

    /** Decodes text, or throws {@link IllegalArgumentException}. {@code Object.class} gives maps, lists and longs. */
    public static <T> T read(String text, Class<T> target) {
        return convert(JsonParser.parse(text), target);
    }

    @SuppressWarnings("unchecked") // Class.cast rejects primitive types.
    static <T> T convert(Object parsed, Class<T> target) {
        return (T) decode(parsed, target);
    }

    static String typeName(Class<?> type) {
        return shape(type).name;
    }

    static Map<String, Object> fields(Record record) {
        Shape shape = shape(record.getClass());
        var fields = new TreeMap<String, Object>();
        if (shape.isTagged) {
            fields.put("type", shape.name);
        }
        shape.accessors.forEach((name, accessor) -> {
            try {
                Object value = accessor.invoke(record);
                if (value != null) {
                    fields.put(name, value);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("Can't call " + accessor, e);
            }
        });
        return fields;
    }

    private static void write(Object value, StringBuilder out) {
        if (value == null || value instanceof Number || value instanceof Boolean) {
            out.append(value);
        } else if (value instanceof String text) {
            quote(text, out);
        } else if (value instanceof byte[] bytes) {
            quote(Base64.getEncoder().encodeToString(bytes), out);
        } else if (value instanceof Enum<?> constant) {
            quote(constant.name().toLowerCase(Locale.ROOT), out);
        } else if (value instanceof Record record) {
            write(fields(record), out);
        } else if (value instanceof Collection<?> items) {
            var texts = items.stream().map(Json::write);
            var ordered = items instanceof Set ? texts.sorted() : texts;
            out.append('[').append(String.join(",", ordered.toList())).append(']');
        } else if (value instanceof Map<?, ?> map) {
            out.append('{');
            String separator = "";
            for (var entry : new TreeMap<Object, Object>(map).entrySet()) {
                quote(entry.getKey().toString(), out.append(separator));
                write(entry.getValue(), out.append(':'));
                separator = ",";
            }
            out.append('}');
        } else {
            throw new IllegalArgumentException(
                    "Can't write " + value.getClass().getTypeName() + " as JSON. Use a record, a List or a Map.");
        }
    }

    private static void quote(String text, StringBuilder out) {
        out.append('"');
        for (char c : text.toCharArray()) {
            if (c < ' ') {
                out.append(String.format("\\u%04x", (int) c));
            } else if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    private static Object decode(Object value, Type type) {
        if (value == null) {
            return null;
        } else if (type instanceof ParameterizedType generic) {
            return decodeCollection(value, generic);
        } else if (type instanceof Class<?> target) {
            return decodeValue(
                    value,
                    target.isPrimitive() ? MethodType.methodType(target).wrap().returnType() : target);
        }
        throw mismatch(value, type);
    }

    private static Object decodeValue(Object value, Class<?> target) {
        if (target.isInstance(value)) {
            return value;
        } else if (target == Integer.class && value instanceof Long number && number == number.intValue()) {
            return number.intValue();
        } else if (target == Double.class && value instanceof Long number) {
            return number.doubleValue();
        } else if (target == byte[].class && value instanceof String text) {
            return Base64.getDecoder().decode(text);
        } else if (target.isEnum() && value instanceof String name) {
            for (Object constant : target.getEnumConstants()) {
                if (((Enum<?>) constant).name().equalsIgnoreCase(name)) {
                    return constant;
                }
            }
        } else if (value instanceof Map<?, ?> fields) {
            for (Class<?> record : records(target).toList()) {
                if (record == target || typeName(record).equals(fields.get("type"))) {
                    return decodeRecord(fields, record);
                }
            }
        }
        throw mismatch(value, target);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        if (type.isRecord()) {
            return Stream.of(type);
        }
        return type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()).flatMap(Json::records) : Stream.empty();
    }

    private static Object decodeRecord(Map<?, ?> fields, Class<?> target) {
        Shape shape = shape(target);
        var arguments = new ArrayList<Object>();
        shape.accessors.forEach((name, accessor) -> {
            if (fields.get(name) == null && accessor.getReturnType().isPrimitive()) {
                throw new IllegalArgumentException(target.getName() + " needs the field " + name + ": " + fields);
            }
            arguments.add(decode(fields.get(name), accessor.getGenericReturnType()));
        });
        try {
            return shape.constructor.newInstance(arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Can't create " + target.getName(), e);
        }
    }

    private static Object decodeCollection(Object value, ParameterizedType type) {
        var target = (Class<?>) type.getRawType();
        Type[] arguments = type.getActualTypeArguments();
        Collection<Object> items = Set.class.isAssignableFrom(target) ? new LinkedHashSet<>() : new ArrayList<>();
        if (value instanceof List<?> list && target.isInstance(items)) {
            list.forEach(item -> items.add(decode(item, arguments[0])));
            return items;
        }
        Map<Object, Object> map = SortedMap.class.isAssignableFrom(target) ? new TreeMap<>() : new LinkedHashMap<>();
        if (value instanceof Map<?, ?> fields && target.isInstance(map)) {
            boolean hasIntegerKeys = arguments[0] == Integer.class || arguments[0] == Long.class;
            fields.forEach((name, item) -> {
                Object key = hasIntegerKeys ? Long.valueOf((String) name) : name;
                map.put(decode(key, arguments[0]), decode(item, arguments[1]));
            });
            return map;
        }
        throw mismatch(value, type);
    }

    private static IllegalArgumentException mismatch(Object value, Type type) {
        return new IllegalArgumentException("Can't read a " + type.getTypeName() + " from " + write(value));
    }

    private static Shape shape(Class<?> type) {
        return SHAPES.computeIfAbsent(type, Json::inspect);
    }

    private static Shape inspect(Class<?> type) {
        var accessors = new LinkedHashMap<String, Method>();
        for (RecordComponent component : type.getRecordComponents()) {
            component.getAccessor().setAccessible(true);
            accessors.put(snakeCase(component.getName()), component.getAccessor());
        }
        boolean isTagged = Arrays.stream(type.getInterfaces()).anyMatch(Class::isSealed);
        if (isTagged && accessors.containsKey("type")) {
            throw new IllegalArgumentException(
                    "Rename the field `type` of " + type.getName() + ". JSON uses it as a tag.");
        }
        try {
            var parameters = accessors.values().stream().map(Method::getReturnType);
            var constructor = type.getDeclaredConstructor(parameters.toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Shape(snakeCase(type.getSimpleName()), isTagged, accessors, constructor);
        } catch (NoSuchMethodException e) {
            throw new AssertionError("Every record has a canonical constructor.", e);
        }
    }

    private static String snakeCase(String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
    }
}
