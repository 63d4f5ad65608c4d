import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Calls a learner's class for `kvorum exercise`: a line of JSON comes in, a line of JSON goes out.
 *
 * A line in is a list of orders, a line out the list of their answers: up to the first that fails, or as many as there
 * was time for.
 *
 * What the class prints is kept and goes out with the answer. A call that takes too long ends the process with the
 * line where it stood, an exception comes with the learner's own lines. The end of the input is the end of the
 * process.
 */
public final class Harness {
    /** Bytes kept of what one call prints. */
    private static final int PRINTED_MAX = 4_000;
    /** Characters of one line of answers, after which the other orders wait. */
    private static final int LINE_MAX = 1_000_000;
    /** Frames told of one exception; of a deep recursion the innermost ones. */
    private static final int FRAMES_MAX = 6;
    /** What the compiler may take: it runs in a cold JVM, and perhaps on a busy machine. It always ends. */
    private static final long COMPILE_NANOS = 120_000_000_000L;
    /** How much longer than its time on the processor a call may take. */
    private static final int WAIT_FACTOR = 4;
    /** An adapter that is slow to compile has these words in a comment, and its classes are then kept between checks. */
    private static final String KEEP_CLASSES = "The harness keeps this file's classes";
    /** The name of the loader of the learner's classes: it tells their frames from all others. */
    private static final String LEARNER = "learner";

    /** Matches the start of a file up to its package declaration, which only comments can precede. */
    private static final Pattern PACKAGE =
            Pattern.compile("(?s)(?:\\s++|//[^\\n]*+|/\\*.*?\\*/)*+package\\s+([\\p{javaJavaIdentifierPart}.]+)\\s*;");

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final PrintStream told;
    private final long limitNanos;
    private final Thread caller = Thread.currentThread();
    private final Printed printed = new Printed();
    /** The slots apart from the selected one, whose contents are in the fields below. */
    private final Map<Long, Slot> otherSlots = new HashMap<>();

    private long slot;
    private Map<Long, Object> objects = new HashMap<>();
    private Class<?> made;
    private Class<?> adapter;
    private boolean hasObjects;
    private Path classes;
    /** The loader of the libraries in pom.xml. It is separate so that their stack frames aren't shown as the learner's. */
    private URLClassLoader libraryLoader;
    /** The answers to the line under way. */
    private final StringBuilder answers = new StringBuilder();
    /** When the call under way must be over; 0 where there is none. */
    private volatile long due;
    /** And how much of the processor it may have taken by then: on a busy machine a call waits for its turn. */
    private volatile long dueOfProcessor;

    /** One loaded file and its objects. */
    private record Slot(
            Map<Long, Object> objects,
            Class<?> made,
            Class<?> adapter,
            boolean hasObjects,
            Path classes,
            URLClassLoader libraryLoader) {}

    private Harness(PrintStream told, long limitNanos) {
        this.told = told;
        this.limitNanos = limitNanos;
    }

    /** Creates a harness for classes that a JUnit test has already loaded. It has no time limit and captures nothing. */
    static Harness attached(Class<?> made, Class<?> adapter, boolean hasObjects) {
        Harness harness = new Harness(null, 0);
        harness.made = made;
        harness.adapter = adapter;
        harness.hasObjects = hasObjects;
        return harness;
    }

    /** Makes the call that an order describes, and returns its result in the types that JSON can hold. */
    Object invoke(Map<?, ?> order) throws Throwable {
        return Json.encoded(
                call((String) order.get("call"), (Long) order.get("on"), meant((List<?>) order.get("with"))));
    }

    public static void main(String[] arguments) throws Exception {
        PrintStream told = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        var asked = new BufferedReader(
                new InputStreamReader(new FileInputStream(FileDescriptor.in), StandardCharsets.UTF_8));
        Harness harness = new Harness(told, (long) (Double.parseDouble(arguments[0]) * 1e9));
        System.setIn(InputStream.nullInputStream());
        System.setOut(new PrintStream(harness.printed, true, StandardCharsets.UTF_8));
        System.setErr(System.out);
        harness.tell(Json.text(
                Map.of("version", List.of((long) Runtime.version().feature(), 0L))));
        Thread watch = new Thread(harness::watch);
        watch.setDaemon(true);
        watch.start();
        for (String line = asked.readLine(); line != null; line = asked.readLine()) {
            harness.follow((List<?>) new Json(line).value());
        }
        harness.forgetAll();
        Runtime.getRuntime().halt(0);
    }

    private synchronized void tell(String line) {
        told.println(line);
        told.flush();
    }

    private void follow(List<?> orders) {
        long end = System.nanoTime() + limitNanos;
        answers.setLength(0);
        for (Object each : orders) {
            Map<?, ?> order = (Map<?, ?>) each;
            Map<String, Object> answer = answer(order);
            answers.append(answers.isEmpty() ? "[" : ",").append(Json.text(answer));
            boolean goesOn = answer.containsKey("value") || Boolean.TRUE.equals(order.get("may_raise"));
            if (!goesOn || System.nanoTime() - end > 0 || answers.length() > LINE_MAX) {
                break;
            }
        }
        tell(answers.append("]").toString());
    }

    /** Ends the process when a call does not end. */
    private void watch() {
        while (true) {
            try {
                Thread.sleep(20);
            } catch (InterruptedException stop) {
                return;
            }
            long now = due;
            if (now != 0
                    && (System.nanoTime() - now > 0 || THREADS.getThreadCpuTime(caller.getId()) > dueOfProcessor)) {
                Map<String, Object> answer = new LinkedHashMap<>();
                answer.put("stuck", frames(caller.getStackTrace()));
                answer.put("restart", true);
                printed.addTo(answer);
                tell(answers + (answers.isEmpty() ? "[" : ",") + Json.text(answer) + "]");
                forgetAll();
                Runtime.getRuntime().halt(0);
            }
        }
    }

    private void select(long wanted) {
        if (wanted == slot) {
            return;
        }
        otherSlots.put(slot, new Slot(objects, made, adapter, hasObjects, classes, libraryLoader));
        Slot next = otherSlots.remove(wanted);
        if (next == null) {
            next = new Slot(new HashMap<>(), null, null, false, null, null);
        }
        slot = wanted;
        objects = next.objects();
        made = next.made();
        adapter = next.adapter();
        hasObjects = next.hasObjects();
        classes = next.classes();
        libraryLoader = next.libraryLoader();
    }

    private void beginCall() {
        dueOfProcessor = THREADS.getThreadCpuTime(caller.getId()) + limitNanos;
        due = System.nanoTime() + WAIT_FACTOR * limitNanos;
    }

    private Map<String, Object> answer(Map<?, ?> order) {
        printed.reset();
        select(order.get("slot") instanceof Long wanted ? wanted : 0);
        Map<String, Object> answer = new LinkedHashMap<>();
        try {
            if (order.get("load") instanceof Map<?, ?> load) {
                dueOfProcessor = Long.MAX_VALUE;
                due = System.nanoTime() + COMPILE_NANOS;
                List<Path> libraries = new ArrayList<>();
                if (load.get("libraries") instanceof List<?> jars) {
                    jars.forEach(jar -> libraries.add(Path.of((String) jar)));
                }
                String wrong = load(
                        (String) load.get("file"), (String) load.get("make"), (String) load.get("adapter"), libraries);
                if (wrong != null) {
                    answer.put("raised", "SyntaxError");
                    answer.put("text", wrong);
                    answer.put("frames", List.of());
                } else {
                    answer.put("value", null);
                }
            } else {
                beginCall();
                answer.put("value", invoke(order));
            }
        } catch (SetupException failed) {
            answer.put("setup_failed", failed.getMessage());
        } catch (InvocationTargetException wrapped) {
            raised(wrapped.getCause(), answer);
        } catch (Throwable thrown) {
            raised(thrown, answer);
        } finally {
            due = 0;
        }
        printed.addTo(answer);
        return answer;
    }

    private static void raised(Throwable thrown, Map<String, Object> answer) {
        answer.put("raised", thrown.getClass().getSimpleName());
        answer.put("text", thrown.toString().replace("java.lang.", ""));
        answer.put("frames", frames(thrown.getStackTrace()));
    }

    /** The learner's own lines, the innermost last: file, line, method. */
    private static List<Object> frames(StackTraceElement[] stack) {
        List<Object> found = new ArrayList<>();
        for (StackTraceElement frame : stack) {
            boolean isOwn = LEARNER.equals(frame.getClassLoaderName()) && !"Adapter.java".equals(frame.getFileName());
            if (isOwn && found.size() < FRAMES_MAX) {
                found.add(0, List.of(frame.getFileName(), (long) frame.getLineNumber(), frame.getMethodName()));
            }
        }
        return found;
    }

    /** Compiles the learner's file and makes its class ready; gives the compiler's words where it does not compile. */
    private String load(String file, String make, String adapterSource, List<Path> libraries) throws Exception {
        forget(classes, libraryLoader);
        objects.clear();
        try {
            classes = Files.createTempDirectory("kvorum-classes");
        } catch (IOException failed) {
            throw new SetupException("cannot create a temporary folder (" + failed
                    + "); choose another one with JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=FOLDER");
        }
        Path source = Path.of(file);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new SetupException("this Java runtime has no compiler; set JAVA_HOME to the folder of a JDK");
        }
        String name = source.getFileName().toString().replace(".java", "");
        String ownPackage = packageOf(source);
        Path root = sourceRoot(source, ownPackage);
        try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            // As command-line options, these paths would be split at every colon.
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
            files.setLocationFromPaths(StandardLocation.CLASS_PATH, libraries);
            files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of(root, source.getParent()));
            List<String> options = List.of("-g", "-proc:none", "-nowarn", "-encoding", "UTF-8");
            Function<List<JavaFileObject>, String> wrong = sources -> {
                StringWriter words = new StringWriter();
                boolean isWhole = compiler.getTask(words, files, null, options, null, sources)
                        .call();
                return isWhole
                        ? null
                        : words.toString()
                                .replace(source.getParent() + File.separator, "")
                                .replace(root + File.separator, "")
                                .strip();
            };
            List<JavaFileObject> own = new ArrayList<>();
            for (JavaFileObject saved : files.getJavaFileObjects(source)) {
                own.add(decoded(source, saved));
            }
            List<JavaFileObject> all = new ArrayList<>(own);
            if (adapterSource != null) {
                all.add(new SimpleJavaFileObject(URI.create("string:///Adapter.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignored) {
                        // The adapter needs the learner's package-private types. Its line numbers stay the same.
                        return ownPackage.isEmpty() ? adapterSource : "package " + ownPackage + "; " + adapterSource;
                    }
                });
            }
            Path kept = null;
            if (adapterSource != null && adapterSource.contains(KEEP_CLASSES)) {
                String ownWords = wrong.apply(own);
                if (ownWords != null) {
                    return ownWords;
                }
                kept = keptAdapterFolder(adapterSource, ownPackage);
            }
            Path compiled = classes.resolve(ownPackage.replace('.', '/'));
            boolean isKept = kept != null && copyAdapterClasses(kept, compiled);
            // One call compiles both. Only where it fails a second one says whose fault that is.
            String words = isKept ? null : wrong.apply(all);
            if (words == null && kept != null && !isKept) {
                keepAdapterClasses(compiled, kept);
            }
            if (words != null && adapterSource != null) {
                String ownWords = wrong.apply(own);
                return ownWords != null ? ownWords : source.getFileName() + " doesn't match the task:\n" + words;
            } else if (words != null) {
                return words;
            }
        }
        List<URL> jars = new ArrayList<>();
        for (Path library : libraries) {
            jars.add(library.toUri().toURL());
        }
        libraryLoader = new URLClassLoader(jars.toArray(URL[]::new), Harness.class.getClassLoader());
        var loader = new URLClassLoader(LEARNER, new URL[] {classes.toUri().toURL()}, libraryLoader);
        loader.setDefaultAssertionStatus(true);
        String prefix = ownPackage.isEmpty() ? "" : ownPackage + ".";
        // From here on it is the learner's code that runs.
        beginCall();
        made = Class.forName(prefix + name, true, loader);
        adapter = adapterSource == null ? null : Class.forName(prefix + "Adapter", true, loader);
        hasObjects = make != null;
        return null;
    }

    /**
     * Returns the folder that keeps an adapter's classes, or null if they can't be kept. Its name covers the signatures
     * of the learner's classes that the adapter mentions, so a kept adapter is never linked against other ones.
     */
    private Path keptAdapterFolder(String adapterSource, String ownPackage) throws Exception {
        Set<String> words = new HashSet<>(Arrays.asList(adapterSource.split("\\W+")));
        Set<String> signatures = new TreeSet<>();
        try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, null);
                var files = Files.newDirectoryStream(classes.resolve(ownPackage.replace('.', '/')), "*.class")) {
            for (Path file : files) {
                String name = file.getFileName().toString().replace(".class", "");
                if (words.contains(name)) {
                    Class<?> type = loader.loadClass(ownPackage.isEmpty() ? name : ownPackage + "." + name);
                    signatures.add(type.toGenericString());
                    List<Executable> members = new ArrayList<>(List.of(type.getDeclaredMethods()));
                    members.removeIf(method -> !words.contains(method.getName()));
                    members.addAll(List.of(type.getDeclaredConstructors()));
                    members.forEach(it -> signatures.add(it.toGenericString().replace("synchronized ", "")));
                }
            }
        } catch (IOException | LinkageError unreadable) {
            return null;
        }
        String name = "adapter-" + Integer.toHexString(adapterSource.hashCode()) + "-"
                + Integer.toHexString((ownPackage + signatures).hashCode());
        return Path.of(System.getProperty("java.class.path")).toAbsolutePath().resolveSibling(name);
    }

    /** Returns whether the folder had the adapter's classes, and all of them were copied. */
    private static boolean copyAdapterClasses(Path from, Path to) {
        try (var files = Files.newDirectoryStream(from, "Adapter{,$*}.class")) {
            for (Path file : files) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
            return Files.exists(from.resolve("Adapter.class"));
        } catch (IOException failed) {
            return false;
        }
    }

    /** The folder appears all at once, because several checks may share it. */
    private static void keepAdapterClasses(Path compiled, Path kept) {
        Path staged = null;
        try {
            staged = Files.createTempDirectory(kept.getParent(), "staged");
            if (copyAdapterClasses(compiled, staged)) {
                Files.move(staged, kept, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException failed) {
            // The cache is read-only or another check came first, and neither affects this one.
        } finally {
            forget(staged, null);
        }
    }

    /** Returns the package that a file declares, or "" for the default package. */
    private static String packageOf(Path source) throws IOException {
        byte[] bytes = Files.readAllBytes(source);
        Matcher declared = PACKAGE.matcher(afterByteOrderMark(bytes).orElse(new String(bytes, StandardCharsets.UTF_8)));
        return declared.lookingAt() ? declared.group(1) : "";
    }

    /** Returns the folder in which the compiler finds the learner's other classes by their package names. */
    private Path sourceRoot(Path source, String ownPackage) throws IOException {
        Path folder = source.getParent();
        Path below = Path.of("", ownPackage.split("\\."));
        if (ownPackage.isEmpty()) {
            return folder;
        } else if (folder.endsWith(below)) {
            return folder.resolve("../".repeat(below.getNameCount())).normalize();
        }
        // Maven accepts a package line that doesn't match the folder, so arrange copies as the compiler expects them.
        Path root = classes.resolve("copied-sources");
        Files.createDirectories(root.resolve(below));
        try (var siblings = Files.newDirectoryStream(folder, "*.java")) {
            for (Path sibling : siblings) {
                if (Files.isRegularFile(sibling) && packageOf(sibling).equals(ownPackage)) {
                    Files.copy(sibling, root.resolve(below).resolve(sibling.getFileName()));
                }
            }
        }
        return root;
    }

    /** Decodes a file that starts with a byte order mark, which Windows tools add and the compiler rejects. */
    private static Optional<String> afterByteOrderMark(byte[] bytes) {
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            String text = new String(bytes, charset);
            if (text.startsWith("\uFEFF")) {
                return Optional.of(text.substring(1));
            }
        }
        return Optional.empty();
    }

    private static JavaFileObject decoded(Path source, JavaFileObject saved) throws Exception {
        Optional<String> text = afterByteOrderMark(Files.readAllBytes(source));
        if (text.isEmpty()) {
            return saved;
        }
        return new SimpleJavaFileObject(source.toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignored) {
                return text.get();
            }

            @Override
            public String getName() {
                return saved.getName();
            }
        };
    }

    private void forgetAll() {
        forget(classes, libraryLoader);
        otherSlots.values().forEach(other -> forget(other.classes(), other.libraryLoader()));
    }

    private static void forget(Path classes, URLClassLoader libraryLoader) {
        if (classes == null) {
            return;
        }
        try (var files = Files.walk(classes)) {
            files.sorted(Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
            if (libraryLoader != null) {
                libraryLoader.close();
            }
        } catch (IOException left) {
            // The system clears its folder for temporary files by itself.
        }
    }

    /** Arguments, with the objects that they name. */
    private List<Object> meant(List<?> with) {
        List<Object> meant = new ArrayList<>(with);
        meant.replaceAll(item -> item instanceof Json.Made made ? objects.get(made.number()) : item);
        return meant;
    }

    /** `new` makes an object. An adapter's static method of that name comes first; else it is the learner's own. */
    private Object call(String name, Long on, List<?> with) throws Throwable {
        Object target = hasObjects ? objects.get(on) : null;
        if (name.equals("new")) {
            Method own = adapter == null ? null : find(adapter.getDeclaredMethods(), "make", with.size());
            if (own != null) {
                objects.put(on, own.invoke(null, fitted(own, with)));
                return null;
            }
            for (Constructor<?> constructor : made.getDeclaredConstructors()) {
                if (constructor.getParameterCount() == with.size()) {
                    constructor.setAccessible(true);
                    objects.put(on, constructor.newInstance(fitted(constructor, with)));
                    return null;
                }
            }
            throw new NoSuchMethodException(made.getName() + " has no constructor with " + with.size() + " arguments");
        }
        if (adapter != null) {
            List<Object> all = new ArrayList<>(with);
            if (hasObjects) {
                all.add(0, target);
            }
            Method own = find(adapter.getDeclaredMethods(), name, all.size());
            if (own != null) {
                return own.invoke(null, fitted(own, all));
            }
        }
        Method method = find(made.getDeclaredMethods(), name, with.size());
        if (method == null || Modifier.isStatic(method.getModifiers()) == hasObjects) {
            throw new NoSuchMethodException(made.getName() + " has no " + (hasObjects ? "" : "static ") + "method "
                    + name + " with " + with.size() + " arguments");
        }
        return method.invoke(target, fitted(method, with));
    }

    private static Method find(Method[] methods, String name, int arguments) {
        for (Method method : methods) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments && !method.isSynthetic()) {
                method.setAccessible(true);
                return method;
            }
        }
        return null;
    }

    private static Object[] fitted(Executable call, List<?> with) {
        Type[] types = call.getGenericParameterTypes();
        Object[] fitted = new Object[types.length];
        for (int at = 0; at < types.length; at++) {
            fitted[at] = fit(with.get(at), types[at]);
        }
        return fitted;
    }

    /** An argument as the learner's parameter takes it. */
    private static Object fit(Object value, Type type) {
        Class<?> wanted = type instanceof ParameterizedType generic
                ? (Class<?>) generic.getRawType()
                : type instanceof Class<?> plain ? plain : Object.class;
        Type[] inside = type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        Type first = inside.length > 0 ? inside[0] : Object.class;
        Type second = inside.length > 1 ? inside[1] : first;
        if (wanted == OptionalLong.class) {
            return value == null ? OptionalLong.empty() : OptionalLong.of((Long) value);
        } else if (wanted == OptionalInt.class) {
            return value == null ? OptionalInt.empty() : OptionalInt.of(((Long) value).intValue());
        } else if (wanted == Optional.class) {
            return Optional.ofNullable(value).map(some -> fit(some, first));
        } else if (value instanceof String word && wanted.isEnum()) {
            for (Object constant : wanted.getEnumConstants()) {
                if (Json.word((Enum<?>) constant).equals(word)) {
                    return constant;
                }
            }
            throw new IllegalArgumentException("the enum " + wanted.getSimpleName() + " has no constant "
                    + word.toUpperCase(Locale.ROOT).replace('-', '_') + "; restore it as it was in the starter");
        } else if (value instanceof Number number) {
            if (wanted == int.class || wanted == Integer.class) {
                return number.intValue();
            }
            return wanted == double.class || wanted == Double.class ? (Object) number.doubleValue() : value;
        } else if (value instanceof List<?> fields && wanted.isRecord()) {
            return made(wanted, fields);
        } else if (value instanceof List<?> seed && wanted == Random.class) {
            return new Random((Long) seed.get(0));
        } else if (value instanceof List<?> list) {
            List<Object> fitted = new ArrayList<>();
            list.forEach(item -> fitted.add(fit(item, first)));
            return fitted;
        } else if (value instanceof Json.Pairs pairs) {
            Map<Object, Object> map = new LinkedHashMap<>();
            pairs.list().forEach(pair -> map.put(fit(pair.get(0), first), fit(pair.get(1), second)));
            if (!pairs.isLookup()) {
                return map;
            }
            return wanted == UnaryOperator.class
                    ? (UnaryOperator<Object>) map::get
                    : (Function<Object, Object>) map::get;
        }
        return value;
    }

    /** A record of the learner's, of its fields. */
    private static Object made(Class<?> type, List<?> fields) {
        try {
            RecordComponent[] parts = type.getRecordComponents();
            Class<?>[] types =
                    Arrays.stream(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(fitted(constructor, fields));
        } catch (ReflectiveOperationException wrong) {
            throw new IllegalArgumentException("cannot create an instance of " + type.getSimpleName(), wrong);
        }
    }

    /** A problem with the machine that prevents a check. It says nothing about the learner's code. */
    private static final class SetupException extends Exception {
        private static final long serialVersionUID = 1;

        SetupException(String message) {
            super(message);
        }
    }

    /** Keeps the beginning of what is printed, and counts the lines left out. */
    private static final class Printed extends OutputStream {
        private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        private long more;

        @Override
        public synchronized void write(int one) {
            if (kept.size() < PRINTED_MAX) {
                kept.write(one);
            } else if (one == '\n') {
                more++;
            }
        }

        synchronized void reset() {
            kept.reset();
            more = 0;
        }

        synchronized void addTo(Map<String, Object> answer) {
            answer.put("printed", kept.toString(StandardCharsets.UTF_8));
            answer.put("more", more);
        }
    }
}

/** As much JSON as a line of the harness holds. Bytes, maps and lookups are objects with one name. */
final class Json {
    /** A map, or a function that looks into one. */
    record Pairs(List<List<?>> list, boolean isLookup) {}

    /** Stands for an object that `new` made. */
    record Made(Long number) {}

    private final String text;
    private int at;

    Json(String text) {
        this.text = text;
    }

    Object value() {
        char first = next();
        if (first == '"') {
            return string();
        } else if (first == '[') {
            List<Object> list = new ArrayList<>();
            for (char c = peek(); c != ']'; c = peek()) {
                if (c == ',') {
                    at++;
                }
                list.add(value());
            }
            at++;
            return list;
        } else if (first == '{') {
            Map<String, Object> map = new LinkedHashMap<>();
            for (char c = peek(); c != '}'; c = peek()) {
                if (c == ',') {
                    at++;
                }
                String name = (String) value();
                next();
                map.put(name, value());
            }
            at++;
            return typed(map);
        }
        int start = at - 1;
        while (at < text.length() && ",]}".indexOf(text.charAt(at)) < 0) {
            at++;
        }
        String word = text.substring(start, at).strip();
        return switch (word) {
            case "null" -> null;
            case "true", "false" -> word.equals("true");
            default ->
                word.chars().anyMatch(c -> ".eE".indexOf(c) >= 0)
                        ? (Object) Double.parseDouble(word)
                        : word.startsWith("-") ? (Object) Long.parseLong(word) : (Object) Long.parseUnsignedLong(word);
        };
    }

    @SuppressWarnings("unchecked")
    private static Object typed(Map<String, Object> map) {
        if (map.size() == 1 && map.get("bytes") instanceof String hex) {
            return HexFormat.of().parseHex(hex);
        }
        if (map.size() == 1 && map.get("object") instanceof Long number) {
            return new Made(number);
        }
        if (map.size() == 1 && map.get("record") instanceof List<?> record) {
            return record.get(1);
        }
        for (String name : List.of("map", "lookup")) {
            if (map.size() == 1 && map.get(name) instanceof List<?> pairs) {
                return new Pairs((List<List<?>>) pairs, name.equals("lookup"));
            }
        }
        return map;
    }

    private char peek() {
        while (text.charAt(at) == ' ') {
            at++;
        }
        return text.charAt(at);
    }

    private char next() {
        char next = peek();
        at++;
        return next;
    }

    private String string() {
        StringBuilder string = new StringBuilder();
        for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
            if (c != '\\') {
                string.append(c);
                continue;
            }
            char escaped = text.charAt(at++);
            switch (escaped) {
                case 'n' -> string.append('\n');
                case 't' -> string.append('\t');
                case 'r' -> string.append('\r');
                case 'b' -> string.append('\b');
                case 'f' -> string.append('\f');
                case 'u' -> {
                    string.append((char) Integer.parseInt(text.substring(at, at + 4), 16));
                    at += 4;
                }
                default -> string.append(escaped);
            }
        }
        return string.toString();
    }

    /** Returns the word that the checks use for an enum constant, such as "ping-req" for {@code PING_REQ}. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** What a learner's method gave, in the types that {@link #text} writes. */
    static Object encoded(Object value) throws ReflectiveOperationException {
        if (value == null || value instanceof Boolean || value instanceof Long || value instanceof Double) {
            return value;
        } else if (value instanceof Byte || value instanceof Short || value instanceof Integer) {
            return ((Number) value).longValue();
        } else if (value instanceof CharSequence) {
            return value.toString();
        } else if (value instanceof Enum<?> constant) {
            return word(constant);
        } else if (value instanceof byte[] bytes) {
            return Map.of("bytes", HexFormat.of().formatHex(bytes));
        } else if (value instanceof Optional<?> optional) {
            return encoded(optional.orElse(null));
        } else if (value instanceof OptionalLong optional) {
            return optional.isPresent() ? optional.getAsLong() : null;
        }
        List<Object> list = new ArrayList<>();
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                list.add(Arrays.asList(encoded(entry.getKey()), encoded(entry.getValue())));
            }
            return Map.of("map", list);
        } else if (value instanceof Iterable<?> items) {
            for (Object item : items) {
                list.add(encoded(item));
            }
            return list;
        } else if (value.getClass().isArray()) {
            for (int at = 0; at < Array.getLength(value); at++) {
                list.add(encoded(Array.get(value, at)));
            }
            return list;
        } else if (value.getClass().isRecord()) {
            for (RecordComponent part : value.getClass().getRecordComponents()) {
                part.getAccessor().setAccessible(true);
                list.add(encoded(part.getAccessor().invoke(value)));
            }
            return list;
        }
        return Map.of("other", value.toString());
    }

    static String text(Object value) {
        StringBuilder text = new StringBuilder();
        write(value, text);
        return text.toString();
    }

    private static void write(Object value, StringBuilder text) {
        if (value instanceof Map<?, ?> map) {
            String lead = "{";
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(entry.getKey(), text.append(lead));
                write(entry.getValue(), text.append(':'));
                lead = ",";
            }
            text.append(map.isEmpty() ? "{}" : "}");
        } else if (value instanceof List<?> list) {
            String lead = "[";
            for (Object item : list) {
                write(item, text.append(lead));
                lead = ",";
            }
            text.append(list.isEmpty() ? "[]" : "]");
        } else if (value instanceof Double number && !Double.isFinite(number)) {
            write(Map.of("other", number.toString()), text);
        } else if (value instanceof String string) {
            text.append('"');
            for (int at = 0; at < string.length(); at++) {
                char c = string.charAt(at);
                if (c == '"' || c == '\\') {
                    text.append('\\').append(c);
                } else if (c < ' ' || Character.isSurrogate(c)) {
                    text.append(String.format("\\u%04x", (int) c));
                } else {
                    text.append(c);
                }
            }
            text.append('"');
        } else {
            text.append(value);
        }
    }
}
