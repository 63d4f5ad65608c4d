import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Vector;

/** The adapter for growth tests, which times batches of calls. {@code workload.rs} defines the kinds of arguments. */
final class Adapter {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    /** An array is watched if it has this many items. It has shifted if a call changes an eighth of its probes. */
    private static final int WATCHED_ITEMS_MIN = 20_000;

    private static final int PROBES = 64;
    /** The search for arrays follows this many references in a row, and only through collections of this size. */
    private static final int SEARCH_DEPTH_MAX = 4;

    private static final int SEARCH_ITEMS_MAX = 8;

    /** A call does linear work if it allocates this many bytes. */
    private static final long BYTES_MAX = 100_000;

    private static final int STAIR_CALLS = 5;

    private record Call(Method method, Object[] arguments) {
        void invoke(Object target) throws Throwable {
            try {
                method.invoke(target, arguments);
            } catch (InvocationTargetException wrapped) {
                throw wrapped.getCause();
            }
        }
    }

    private Adapter() {}

    static Object make(String name, List<?> arguments) throws Throwable {
        // The harness compiles this class in the learner's package.
        String prefix = Adapter.class.getName().replaceFirst("Adapter$", "");
        for (Constructor<?> constructor : Class.forName(prefix + name).getDeclaredConstructors()) {
            if (constructor.getParameterCount() == arguments.size()) {
                constructor.setAccessible(true);
                try {
                    return constructor.newInstance(arguments(constructor, arguments, 0, 1));
                } catch (InvocationTargetException wrapped) {
                    throw wrapped.getCause();
                }
            }
        }
        throw new NoSuchMethodException(name + " has no constructor with " + arguments.size() + " arguments");
    }

    private static List<Call> expand(Object target, List<List<?>> calls, long start, long rounds, long size)
            throws NoSuchMethodException {
        List<Method> methods = new ArrayList<>();
        for (List<?> call : calls) {
            methods.add(method(target, (String) call.get(0), ((List<?>) call.get(1)).size()));
        }
        List<Call> batch = new ArrayList<>();
        for (long i = start; i < start + rounds; i++) {
            for (int at = 0; at < calls.size(); at++) {
                List<?> arguments = (List<?>) calls.get(at).get(1);
                batch.add(new Call(methods.get(at), arguments(methods.get(at), arguments, i, size)));
            }
        }
        return batch;
    }

    /** Runs the rounds, and returns their duration in nanoseconds. */
    static long run(Object target, List<List<?>> calls, long start, long rounds, long size) throws Throwable {
        List<Call> batch = expand(target, calls, start, rounds, size);
        long wallStart = System.nanoTime();
        long cpuStart = THREADS.getCurrentThreadCpuTime();
        for (Call call : batch) {
            call.invoke(target);
        }
        long cpuNanos = THREADS.getCurrentThreadCpuTime() - cpuStart;
        long wallNanos = System.nanoTime() - wallStart;
        // CPU time leaves out other programs. On Windows it advances in steps of 16 ms, so it may be 0 or far too long.
        return cpuNanos > 0 ? Math.min(cpuNanos, wallNanos) : wallNanos;
    }

    /** Runs the rounds, and returns the position of the first call that does linear work, counted from 1, or else 0. */
    static long countWork(Object target, List<List<?>> calls, long start, long rounds, long size) throws Throwable {
        long position = 0;
        long first = 0;
        for (Call call : expand(target, calls, start, rounds, size)) {
            position++;
            long before = allocatedBytes();
            call.invoke(target);
            if (first == 0 && allocatedBytes() - before > BYTES_MAX) {
                first = position;
            }
        }
        return first;
    }

    private static long allocatedBytes() {
        return THREADS instanceof com.sun.management.ThreadMXBean threads
                ? threads.getCurrentThreadAllocatedBytes()
                : 0;
    }

    /** Runs the rounds, and returns how many more references the target then holds, at any depth. */
    static long countNewReferences(Object target, List<List<?>> calls, long start, long rounds, long size)
            throws Throwable {
        long before = countReferences(target);
        run(target, calls, start, rounds, size);
        return Math.max(0, countReferences(target) - before);
    }

    private static long countReferences(Object target) throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> found = new ArrayList<>(List.of(target));
        for (int at = 0; at < found.size(); at++) {
            Object value = found.get(at);
            if (value == null || !seen.add(value)) {
                continue;
            }
            if (value instanceof Object[] items) {
                Collections.addAll(found, items);
            } else if (value instanceof Map<?, ?> map) {
                found.addAll(map.keySet());
                found.addAll(map.values());
            } else if (value instanceof Collection<?> items) {
                found.addAll(items);
            } else if (value.getClass().getClassLoader() == Adapter.class.getClassLoader()) {
                for (Field field : value.getClass().getDeclaredFields()) {
                    field.setAccessible(true);
                    found.add(field.getType().isPrimitive() ? null : field.get(value));
                }
            }
        }
        return found.size();
    }

    /** Runs the rounds, and returns the number of calls that moved much of a long array. */
    static long countShifts(Object target, List<List<?>> calls, long start, long rounds, long size) throws Throwable {
        List<Object> arrays = new ArrayList<>();
        findArrays(target, SEARCH_DEPTH_MAX, arrays);
        long shifts = 0;
        for (Call call : expand(target, calls, start, rounds, size)) {
            List<Probe> probes = arrays.stream().map(Probe::new).toList();
            call.invoke(target);
            shifts += probes.stream().anyMatch(Probe::hasShifted) ? 1 : 0;
        }
        return shifts;
    }

    private static void findArrays(Object value, int depth, List<Object> found) throws IllegalAccessException {
        if (value == null || depth < 0) {
            return;
        }
        Class<?> type = value.getClass();
        boolean isArray = type.isArray() || value instanceof ArrayList || value instanceof Vector;
        if (isArray && length(value) >= WATCHED_ITEMS_MIN) {
            found.add(value);
        } else if (type.getClassLoader() == Adapter.class.getClassLoader()) {
            for (Field field : type.getDeclaredFields()) {
                field.setAccessible(true);
                findArrays(field.get(value), depth - 1, found);
            }
        } else if (value instanceof Map<?, ?> map) {
            findArrays(map.values(), depth, found);
        } else if (value instanceof Collection<?> items && items.size() <= SEARCH_ITEMS_MAX) {
            for (Object item : items) {
                findArrays(item, depth - 1, found);
            }
        }
    }

    private static int length(Object array) {
        return array instanceof List<?> list ? list.size() : Array.getLength(array);
    }

    /** The items at evenly spaced positions of an array or an array-backed list. */
    private static final class Probe {
        private final Object array;
        private final int stride;
        private final Object[] before = new Object[PROBES];

        Probe(Object array) {
            this.array = array;
            stride = Math.max(1, length(array) / PROBES);
            for (int at = 0; at < PROBES; at++) {
                before[at] = item(at * stride);
            }
        }

        boolean hasShifted() {
            boolean isPrimitive = !(array instanceof List || array instanceof Object[]);
            int changed = 0;
            for (int at = 0; at < PROBES; at++) {
                Object now = item(at * stride);
                boolean isSame = isPrimitive ? Objects.equals(now, before[at]) : now == before[at];
                changed += isSame ? 0 : 1;
            }
            return 8 * changed >= PROBES;
        }

        private Object item(int index) {
            if (index >= length(array)) {
                return null;
            }
            return array instanceof List<?> list ? list.get(index) : Array.get(array, index);
        }
    }

    private static Method method(Object target, String name, int arguments) throws NoSuchMethodException {
        for (Method method : target.getClass().getDeclaredMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments && !method.isSynthetic()) {
                method.setAccessible(true);
                return method;
            }
        }
        throw new NoSuchMethodException(target.getClass().getName() + " has no method " + name);
    }

    private static Object[] arguments(Executable callee, List<?> arguments, long i, long size) {
        Class<?>[] types = callee.getParameterTypes();
        Object[] values = new Object[types.length];
        for (int at = 0; at < types.length; at++) {
            List<?> argument = (List<?>) arguments.get(at);
            String kind = (String) argument.get(0);
            Object value = argument.get(1);
            if (kind.equals("stair key")) {
                value = "s" + (long) ((Math.sqrt(8 * (STAIR_CALLS * i + (Long) value) + 1) - 1) / 2);
            } else if (!kind.equals("fixed")) {
                long number = kind.startsWith("old") ? (i + size / 2) % size : i;
                value = kind.endsWith("key") ? "k" + number : (Object) number;
            }
            boolean isInt = types[at] == int.class || types[at] == Integer.class;
            values[at] = isInt ? (Object) ((Long) value).intValue() : value;
        }
        return values;
    }
}
