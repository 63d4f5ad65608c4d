import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** The adapter for growth tests, which times batches of calls. {@code workload.rs} defines the kinds of arguments. */
final class Adapter {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private record Call(Method method, Object[] arguments) {}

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

    /** Runs the rounds, and returns their duration in nanoseconds. */
    static long run(Object target, List<List<?>> calls, long start, long rounds, long size) throws Throwable {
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
        long wallStart = System.nanoTime();
        long cpuStart = THREADS.getCurrentThreadCpuTime();
        try {
            for (Call call : batch) {
                call.method().invoke(target, call.arguments());
            }
        } catch (InvocationTargetException wrapped) {
            throw wrapped.getCause();
        }
        long cpuNanos = THREADS.getCurrentThreadCpuTime() - cpuStart;
        long wallNanos = System.nanoTime() - wallStart;
        // CPU time leaves out other programs. On Windows it advances in steps of 16 ms, so it may be 0 or far too long.
        return cpuNanos > 0 ? Math.min(cpuNanos, wallNanos) : wallNanos;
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
            if (!kind.equals("fixed")) {
                long number = kind.startsWith("old") ? (i + size / 2) % size : i;
                value = kind.endsWith("key") ? "k" + number : (Object) number;
            }
            boolean isInt = types[at] == int.class || types[at] == Integer.class;
            values[at] = isInt ? (Object) ((Long) value).intValue() : value;
        }
        return values;
    }
}
