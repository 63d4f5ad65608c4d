import java.io.File;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Helpers shared by the tests of all exercises. */
final class Kvorum {
    private Kvorum() {}

    /**
     * Fails unless the result equals the expected value. A list matches an array, an int matches a long, and a value
     * matches an Optional that contains it.
     */
    static void gives(Object expected, Object actual) {
        Object should = plain(expected);
        Object is = plain(actual);
        boolean isNear = should instanceof Double a && is instanceof Double b && Math.abs(a - b) <= 1e-6 * Math.abs(a);
        if (!isNear && !Objects.equals(should, is)) {
            throw new AssertionError("expected " + should + ", got " + is);
        }
    }

    /** Runs `kvorum exercise check NUMBER`. If the check fails, the test fails with its output. */
    static void check(String number) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(command());
        command.addAll(List.of("exercise", "check", number, "--lang", "java"));
        Process check = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (check.waitFor() != 0) {
            AssertionError failed = new AssertionError("\n" + said);
            // The output already names the relevant lines, so hide the stack trace.
            failed.setStackTrace(new StackTraceElement[0]);
            throw failed;
        }
    }

    /** Finds Kvorum on the PATH, in the JAR that started the exercise, or in a Python package. */
    private static List<String> command() throws IOException, InterruptedException {
        for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            for (String name : List.of("kvorum.exe", "kvorum")) {
                File program = new File(folder, name);
                if (program.isFile() && program.canExecute()) {
                    return List.of(program.getPath());
                }
            }
        }
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            Path saved = folder.resolve(".kvorum/jar-path");
            if (Files.isRegularFile(saved) && new File(Files.readString(saved)).isFile()) {
                Path java = Path.of(System.getProperty("java.home"), "bin", "java");
                return List.of(java.toString(), "-jar", Files.readString(saved));
            }
        }
        for (String name : List.of("python3", "python", "py")) {
            try {
                Process python = new ProcessBuilder(name, "-c", "import kvorum")
                        .redirectErrorStream(true)
                        .start();
                python.getInputStream().readAllBytes();
                if (python.waitFor() == 0) {
                    return List.of(name, "-m", "kvorum");
                }
            } catch (IOException none) {
                // Python isn't installed under this name.
            }
        }
        throw new AssertionError("the full check needs Kvorum; put the `kvorum` command on your PATH,"
                + " or run `java -jar kvorum.jar exercise check` once so that the tests can find the JAR");
    }

    private static Object plain(Object value) {
        if (value instanceof Optional<?> some) {
            return plain(some.orElse(null));
        } else if (value instanceof OptionalLong some) {
            return some.isPresent() ? some.getAsLong() : null;
        } else if (value instanceof OptionalInt some) {
            return some.isPresent() ? (long) some.getAsInt() : null;
        } else if (value instanceof OptionalDouble some) {
            return some.isPresent() ? some.getAsDouble() : null;
        } else if (value instanceof Byte || value instanceof Short || value instanceof Integer) {
            return ((Number) value).longValue();
        } else if (value instanceof Map<?, ?> map) {
            Map<Object, Object> plain = new HashMap<>();
            map.forEach((key, item) -> plain.put(plain(key), plain(item)));
            return plain;
        }
        List<Object> items = new ArrayList<>();
        if (value instanceof Iterable<?> all) {
            all.forEach(item -> items.add(plain(item)));
            return items;
        } else if (value != null && value.getClass().isArray()) {
            for (int at = 0; at < Array.getLength(value); at++) {
                items.add(plain(Array.get(value, at)));
            }
            return items;
        } else if (value instanceof Record record) {
            for (RecordComponent part : record.getClass().getRecordComponents()) {
                items.add(plain(part(record, part)));
            }
            return items;
        }
        return value;
    }

    private static Object part(Record record, RecordComponent part) {
        try {
            part.getAccessor().setAccessible(true);
            return part.getAccessor().invoke(record);
        } catch (ReflectiveOperationException wrong) {
            throw new AssertionError(wrong);
        }
    }
}
