package kvorum;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.InvocationTargetException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Calls your code as the checks do, and remembers the results. Kvorum keeps this package up to date, so don't edit it.
 *
 * <p>A test uses this class to call a method by name if it needs fakes or a rule from the checks, or if your class didn't
 * have the method's usual signature at the last check. Your code always runs in the test's own JVM, where a debugger can
 * stop it. {@code kvorum exercise attach} provides the rules and the simulated cluster from a child process.
 */
@SuppressWarnings("auxiliaryclass") // Json is in Harness.java, which is always compiled with this file.
public final class Solution {
    /** The limit of the checks on one call. It doesn't apply while a debugger is attached. */
    private static final int CPU_SECONDS_MAX = 2;

    private static final boolean IS_DEBUGGING =
            ManagementFactory.getRuntimeMXBean().getInputArguments().toString().contains("jdwp");
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final String number;
    private final Class<?> type;
    private final boolean hasObjects;
    private final Harness harness;
    private final List<Object> calls = new ArrayList<>();
    private final List<Object> results = new ArrayList<>();
    private long nextObject;

    private Solution(String number, Class<?> type, Class<?> fakes, boolean hasObjects) {
        this.number = number;
        this.type = type;
        this.hasObjects = hasObjects;
        this.harness = Harness.attached(type, fakes, hasObjects);
    }

    /** Tests objects of a class. */
    public static Solution of(String exercise, Class<?> type) {
        return new Solution(exercise, type, null, true);
    }

    /** Tests the static methods of a class. */
    public static Solution ofStatic(String exercise, Class<?> type) {
        return new Solution(exercise, type, null, false);
    }

    /** Returns a solution whose calls go to the static method of the same name in {@code fakes}, if there is one. */
    public Solution withFakes(Class<?> fakes) {
        return new Solution(number, type, fakes, hasObjects);
    }

    /** One of your objects. */
    public final class Instance {
        private final long id;

        private Instance(long id) {
            this.id = id;
        }

        /**
         * Calls a method. Records, arrays and iterables come back as lists, whole numbers as {@code Long}, and
         * enum constants as words, such as "ping-req" for {@code PING_REQ}.
         */
        public Object call(String method, Object... arguments) throws Throwable {
            return send(method, id, arguments, false);
        }

        /** Calls a method, and returns the name of the exception's class if it throws one. */
        public Object callOrCatch(String method, Object... arguments) throws Throwable {
            return send(method, id, arguments, true);
        }
    }

    /** Calls the constructor. */
    public Instance create(Object... arguments) throws Throwable {
        return createNumbered(nextObject, arguments);
    }

    /** Calls the constructor. The number identifies the object to a rule that involves several objects. */
    public Instance createNumbered(long id, Object... arguments) throws Throwable {
        nextObject = Math.max(nextObject, id + 1);
        send("new", id, arguments, false);
        return new Instance(id);
    }

    /** Calls a static method, like {@link Instance#call}. */
    public Object call(String method, Object... arguments) throws Throwable {
        return send(method, 0, arguments, false);
    }

    /** Calls a static method, like {@link Instance#callOrCatch}. */
    public Object callOrCatch(String method, Object... arguments) throws Throwable {
        return send(method, 0, arguments, true);
    }

    /** Fails unless the results of all calls so far follow the rule with this name. */
    public void assertRule(String rule) throws Throwable {
        Iterator<Object> recorded = results.iterator();
        attach(Map.of("rule", rule, "calls", calls), order -> recorded.next());
    }

    /** Runs a script on a simulated cluster that uses your code, and fails if the cluster violates a guarantee. */
    public void runScript(String script) throws Throwable {
        attach(Map.of("script", script), this::follow);
    }

    /** Runs the checks, except for those of the time complexity. */
    public void runChecks(String seed) throws Throwable {
        attach(Map.of("seed", new BigInteger(seed)), this::follow);
    }

    /** Runs calls on real threads in a fixed interleaving, and fails unless their results are linearizable. */
    public void assertThreadSafe(List<?> before, List<?> threads, List<?> after, List<?> schedule) throws Throwable {
        Object with = encode(List.of(before, threads, after, schedule));
        attach(Map.of("race", Map.of("call", "race", "on", 0L, "with", with)), this::follow);
    }

    /** Times your code at two sizes, and fails if it slows down too much. The fakes must be the exercise's timer. */
    public void assertTimeComplexity() throws Throwable {
        attach(Map.of("growth", true), this::follow);
    }

    /** Runs {@code kvorum exercise check}. If the check fails, the test fails with its output. */
    public static void check(String exercise) throws IOException, InterruptedException {
        Process check = start("check", exercise, true);
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (check.waitFor() != 0) {
            AssertionError failed = new AssertionError("\n" + output);
            // The output already names the relevant lines, so hide the stack trace.
            failed.setStackTrace(new StackTraceElement[0]);
            throw failed;
        }
    }

    /** Compares as the checks do. For example, an int matches a long, and doubles match to nine digits. */
    public static void assertResult(Object expected, Object actual) throws ReflectiveOperationException {
        Object wanted = plain(Json.encoded(expected));
        Object found = plain(Json.encoded(actual));
        if (!matches(wanted, found)) {
            throw new AssertionError("expected " + show(wanted) + ", got " + show(found));
        }
    }

    /** Returns a list that may contain null. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only copied.
    public static <T> List<T> list(T... items) {
        return new ArrayList<>(Arrays.asList(items));
    }

    /** Returns a map that keeps the order of its entries. */
    @SuppressWarnings("unchecked") // The caller alternates keys and values.
    public static <K, V> Map<K, V> map(Object... keysAndValues) {
        Map<K, V> map = new LinkedHashMap<>();
        for (int at = 0; at < keysAndValues.length; at += 2) {
            map.put((K) keysAndValues[at], (V) keysAndValues[at + 1]);
        }
        return map;
    }

    /** Returns an argument that is a function, which looks up its input in these entries. */
    public static Object lookup(Object... keysAndValues) {
        return new Lookup(map(keysAndValues));
    }

    /** Returns an argument that is an instance of a record in your file or in the fakes. */
    public static Object record(String name, Object... fields) {
        return new Fields(name, list(fields));
    }

    /** Returns an argument that is a {@code long} whose bits represent this unsigned number. */
    public static Object unsigned(String number) {
        return new BigInteger(number);
    }

    private record Lookup(Map<Object, Object> entries) {}

    private record Fields(String name, List<Object> fields) {}

    private interface Responder {
        Object follow(Map<?, ?> order) throws Throwable;
    }

    private Object send(String method, long id, Object[] arguments, boolean mayThrow) throws Throwable {
        Object order = Map.of("call", method, "on", id, "with", encode(list(arguments)), "may_raise", mayThrow);
        Object result = follow((Map<?, ?>) new Json(Json.text(order)).value());
        calls.add(order);
        results.add(result);
        return plain(result);
    }

    private Object follow(Map<?, ?> order) throws Throwable {
        try {
            long start = THREADS.getCurrentThreadCpuTime();
            Object result = harness.invoke(order);
            if (!IS_DEBUGGING && THREADS.getCurrentThreadCpuTime() - start > CPU_SECONDS_MAX * 1e9) {
                throw new AssertionError(order.get("call") + " did not finish within " + CPU_SECONDS_MAX + " s");
            }
            return result;
        } catch (InvocationTargetException wrapped) {
            if (Boolean.TRUE.equals(order.get("may_raise"))) {
                return wrapped.getCause().getClass().getSimpleName();
            }
            throw wrapped.getCause();
        }
    }

    /** Makes the calls that {@code kvorum exercise attach} asks for, until it gives its verdict. */
    private void attach(Object request, Responder responder) throws Throwable {
        Process kvorum = start("attach", number, false);
        try (var out = new PrintStream(kvorum.getOutputStream(), true, StandardCharsets.UTF_8);
                BufferedReader in = kvorum.inputReader(StandardCharsets.UTF_8)) {
            out.println(Json.text(request));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                Object message = new Json(line).value();
                if (message instanceof Map<?, ?> verdict) {
                    if (verdict.get("failure") instanceof String failure) {
                        throw new AssertionError(failure);
                    }
                    return;
                }
                List<Object> answers = new ArrayList<>();
                for (Object order : (List<?>) message) {
                    answers.add(map("value", responder.follow((Map<?, ?>) order)));
                }
                out.println(Json.text(answers));
            }
            throw new IllegalStateException(new String(kvorum.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** Starts the command that the last check saved, which has one argument on each line. */
    private static Process start(String subcommand, String exercise, boolean mergesErrors) throws IOException {
        List<String> command = new ArrayList<>(List.of("kvorum"));
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            Path saved = folder.resolve(".kvorum/command");
            if (Files.isRegularFile(saved)) {
                command = new ArrayList<>(Files.readAllLines(saved));
                break;
            }
        }
        command.addAll(List.of("exercise", subcommand, exercise, "--lang", "java"));
        try {
            return new ProcessBuilder(command).redirectErrorStream(mergesErrors).start();
        } catch (IOException failed) {
            String advice = "run `kvorum exercise check " + exercise + "` once, so that the tests can find it";
            throw new IOException("could not start Kvorum; " + advice, failed);
        }
    }

    /** Converts an argument to the format of the harness. */
    private static Object encode(Object argument) throws ReflectiveOperationException {
        if (argument instanceof Instance instance) {
            return Map.of("object", instance.id);
        } else if (argument instanceof Fields record) {
            return Map.of("record", List.of(record.name(), encode(record.fields())));
        } else if (argument instanceof Lookup lookup) {
            return Map.of("lookup", encode(lookup.entries().entrySet()));
        } else if (argument instanceof Map<?, ?> map) {
            return Map.of("map", encode(map.entrySet()));
        } else if (argument instanceof Map.Entry<?, ?> entry) {
            return encode(list(entry.getKey(), entry.getValue()));
        } else if (argument instanceof Iterable<?> items) {
            List<Object> encoded = new ArrayList<>();
            for (Object item : items) {
                encoded.add(encode(item));
            }
            return encoded;
        }
        return argument instanceof BigInteger ? argument : Json.encoded(argument);
    }

    /** Converts a result from the format of the harness to lists, maps and simple values. */
    private static Object plain(Object result) {
        if (result instanceof List<?> items) {
            return items.stream().map(Solution::plain).toList();
        } else if (!(result instanceof Map<?, ?> tagged)) {
            return result;
        } else if (tagged.get("map") instanceof List<?> entries) {
            Map<Object, Object> map = new HashMap<>();
            entries.forEach(entry -> map.put(plain(((List<?>) entry).get(0)), plain(((List<?>) entry).get(1))));
            return map;
        } else if (tagged.get("bytes") instanceof String hex) {
            return HexFormat.of().parseHex(hex);
        } else {
            return tagged.get("other");
        }
    }

    private static boolean matches(Object expected, Object actual) {
        if (expected instanceof Double wanted && actual instanceof Number found) {
            return Math.abs(wanted - found.doubleValue()) <= Math.max(1e-9 * Math.abs(wanted), 1e-12);
        } else if (expected instanceof List<?> wanted && actual instanceof List<?> found) {
            return wanted.size() == found.size()
                    && IntStream.range(0, wanted.size()).allMatch(at -> matches(wanted.get(at), found.get(at)));
        } else if (expected instanceof Map<?, ?> wanted && actual instanceof Map<?, ?> found) {
            return wanted.size() == found.size()
                    && wanted.entrySet().stream().allMatch(entry -> contains(found, entry));
        }
        return Objects.deepEquals(expected, actual);
    }

    /** Searches the entries one by one, because a key may be an array. */
    private static boolean contains(Map<?, ?> map, Map.Entry<?, ?> wanted) {
        return map.entrySet().stream()
                .anyMatch(entry ->
                        matches(wanted.getKey(), entry.getKey()) && matches(wanted.getValue(), entry.getValue()));
    }

    private static String show(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(Solution::show).toList().toString();
        }
        return value instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(value);
    }
}
