package dev.kvorum.internal;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Calls the solution to an exercise for one cluster. The solution implements none of Kvorum's interfaces, so this uses
 * reflection. The exercise runner's {@code cluster/in_process.rs} describes the requests.
 */
final class SolutionHost {

    private final Class<?> type;
    private final List<Method> methods;
    private final Map<Long, Object> objects = new HashMap<>();

    SolutionHost(Class<?> type) {
        this.type = type;
        this.methods = Stream.<Class<?>>iterate(type, it -> it != null && it != Object.class, Class::getSuperclass)
                .flatMap(it -> Arrays.stream(it.getDeclaredMethods()))
                .filter(method -> !method.isSynthetic())
                .toList();
    }

    /** Answers a request from the native side, and throws whatever the learner's code throws. */
    Object handle(String request, List<Object> fields) throws Throwable {
        String name = (String) fields.get(0);
        if (request.equals("has_method")) {
            return methods.stream().anyMatch(method -> method.getName().equals(name));
        }
        ((List<?>) fields.get(3)).forEach(objects::remove);
        try {
            return Json.write(encode(call(name, (Long) fields.get(1), (List<?>) Json.parse((String) fields.get(2)))));
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    private Object call(String name, Long object, List<?> arguments) throws ReflectiveOperationException {
        if (name.equals("new")) {
            objects.put(object, construct(type, arguments));
            return null;
        }
        for (Method method : methods) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.size()) {
                method.setAccessible(true);
                return method.invoke(objects.get(object), decodeAll(method, arguments));
            }
        }
        throw new NoSuchMethodException(
                type.getName() + " has no method " + name + " with " + arguments.size() + " arguments");
    }

    private Object construct(Class<?> wanted, List<?> arguments) throws ReflectiveOperationException {
        for (Constructor<?> constructor : wanted.getDeclaredConstructors()) {
            if (constructor.getParameterCount() == arguments.size()) {
                constructor.setAccessible(true);
                return constructor.newInstance(decodeAll(constructor, arguments));
            }
        }
        throw new NoSuchMethodException(
                wanted.getName() + " has no constructor with " + arguments.size() + " arguments");
    }

    private Object[] decodeAll(Executable target, List<?> arguments) throws ReflectiveOperationException {
        Type[] types = target.getGenericParameterTypes();
        Object[] decoded = new Object[types.length];
        for (int at = 0; at < types.length; at++) {
            decoded[at] = decode(arguments.get(at), types[at]);
        }
        return decoded;
    }

    /** Converts a JSON value to the type that the learner declared for it. */
    private Object decode(Object value, Type declared) throws ReflectiveOperationException {
        Type raw = declared instanceof ParameterizedType generic ? generic.getRawType() : declared;
        if (raw == Optional.class) {
            return Optional.ofNullable(decode(value, typeArgument(declared, 0)));
        } else if (value instanceof Number number && (raw == int.class || raw == Integer.class)) {
            return number.intValue();
        } else if (value instanceof List<?> items) {
            List<Object> list = new ArrayList<>();
            for (Object item : items) {
                list.add(decode(item, typeArgument(declared, 0)));
            }
            return list;
        }
        if (!(value instanceof Map<?, ?> tagged)) {
            return value;
        } else if (tagged.get("bytes") instanceof String hex) {
            return HexFormat.of().parseHex(hex);
        } else if (tagged.get("object") instanceof Long object) {
            return objects.get(object);
        } else if (tagged.get("record") instanceof List<?> record) {
            return construct((Class<?>) raw, (List<?>) record.get(1));
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object entry : (List<?>) tagged.values().iterator().next()) {
            List<?> pair = (List<?>) entry;
            map.put(decode(pair.get(0), typeArgument(declared, 0)), decode(pair.get(1), typeArgument(declared, 1)));
        }
        return tagged.containsKey("lookup") ? (UnaryOperator<Object>) map::get : map;
    }

    private static Type typeArgument(Type declared, int index) {
        Type[] arguments = declared instanceof ParameterizedType generic
                ? generic.getActualTypeArguments()
                : new Type[] {Object.class};
        return arguments[Math.min(index, arguments.length - 1)];
    }

    private static Object encode(Object value) throws ReflectiveOperationException {
        if (value == null || value instanceof Boolean || value instanceof Integer || value instanceof Long) {
            return value;
        } else if (value instanceof CharSequence) {
            return value.toString();
        } else if (value instanceof Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT);
        } else if (value instanceof Optional<?> optional) {
            return encode(optional.orElse(null));
        } else if (value instanceof Map<?, ?> map) {
            return Map.of("map", encode(map.entrySet()));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return encode(Arrays.asList(entry.getKey(), entry.getValue()));
        } else if (value.getClass().isArray()) {
            return encode(IntStream.range(0, Array.getLength(value))
                    .mapToObj(at -> Array.get(value, at))
                    .toList());
        }
        List<Object> list = new ArrayList<>();
        if (value instanceof Iterable<?> items) {
            for (Object item : items) {
                list.add(encode(item));
            }
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                list.add(encode(accessor.invoke(value)));
            }
        } else {
            return Map.of("other", value.toString());
        }
        return list;
    }
}
