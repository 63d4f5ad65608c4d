import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.LambdaConversionException;
import java.lang.invoke.LambdaMetafactory;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;

/**
 * Runs calls on real threads, and decides when each thread may run.
 *
 * <p>The learner's classes are loaded a second time, with a call to {@link #pausePoint} before each instruction that
 * may touch shared state. A thread can't be paused inside the JDK, so {@link CollectionCall} finds the races there.
 *
 * <p>The harness compiles an adapter from one file, so the class file rewriter is here too.
 * The harness keeps this file's classes between checks, because compiling it takes longer than running it.
 */
public final class Adapter {
    /** The number of pause points in a turn that the schedule doesn't limit. A thread that spins then loses its turn. */
    private static final long TURN_POINTS_MAX = 1_000;
    /** The number of such turns after which the calls count as endless. */
    private static final int TURNS_MAX = 100;
    /** The threads are deadlocked if none moves for this many waits. A suspended process misses at most one. */
    private static final int DEADLOCK_WAITS = 40;

    private static final long DEADLOCK_WAIT_MS = 50;
    /** How often the scheduler looks whether the running thread has blocked. */
    private static final long POLL_MICROS = 50;
    /** A thread that spins inside a library looks runnable. It counts as blocked after this many polls. */
    private static final int POLLS_MAX = 5_000;
    /** The thread number of the calls that run before and after the others. */
    private static final int MAIN = -1;

    private static final ClassLoader PAUSING = new PausingLoader();
    /** The methods that the rewritten code calls. It passes an index into this list to {@link #beforeCall}. */
    private static final List<Callee> CALLEES = new CopyOnWriteArrayList<>();
    /** The collection behind each view, iterator, stream or wrapper that the latest object has made. */
    private static final Map<Object, Backing> VIEWS = Collections.synchronizedMap(new IdentityHashMap<>());
    /** The synchronized wrapper of each collection that has one. */
    private static final Map<Object, Object> WRAPPERS = Collections.synchronizedMap(new IdentityHashMap<>());

    private Adapter() {}

    /** Runs the calls on a new object of {@code sample}'s class. Each turn in the schedule is [thread, points]. */
    static List<List<Object>> race(
            Object sample,
            List<List<Object>> before,
            List<List<List<Object>>> threads,
            List<List<Object>> after,
            List<List<Long>> schedule)
            throws ReflectiveOperationException, InterruptedException {
        VIEWS.clear();
        WRAPPERS.clear();
        Object own = sample.getClass().getNestHost() == Adapter.class ? ((Supplier<?>) sample).get() : sample;
        Run run = new Run(PAUSING.loadClass(own.getClass().getName()));
        if (before.isEmpty() || !before.get(0).get(0).equals("new")) {
            run.create(List.of());
        }
        run.makeCalls(MAIN, before);
        List<Worker> workers = new ArrayList<>();
        for (List<List<Object>> calls : threads) {
            workers.add(new Worker(run, workers.size(), calls));
        }
        run.workers = workers;
        workers.forEach(Thread::start);
        for (List<Long> turn : schedule) {
            Worker worker = workers.get(turn.get(0).intValue());
            if (worker.isPaused) {
                worker.takeTurn(turn.get(1));
                if (!worker.isDone) {
                    worker.log(worker.isPaused ? "pause" : "wait");
                }
            }
        }
        if (finish(run, workers) && !run.hasThrown) {
            run.makeCalls(MAIN, after);
        }
        return new ArrayList<>(run.events);
    }

    /** Pauses the current thread if its turn is over. */
    public static void pausePoint() {
        if (Thread.currentThread() instanceof Worker worker
                && !worker.isInspecting
                && worker.pointsLeft.decrementAndGet() < 0) {
            worker.isPaused = true;
            worker.run.news.release();
            worker.awaitTurn();
        }
    }

    /**
     * Is the pause point before a call, and returns what {@link #afterCall} needs. The {@code key} is the first argument,
     * and {@code source} is a collection that the JDK gets as an argument. Each of the objects may be null.
     */
    public static Object beforeCall(Object receiver, Object key, Object source, int callee) {
        return beforeCallTo(CALLEES.get(callee), receiver, key, source);
    }

    private static StartedCall beforeCallTo(Callee callee, Object receiver, Object key, Object source) {
        Worker worker = Thread.currentThread() instanceof Worker current ? current : null;
        if (worker != null && worker.isInspecting) {
            return null;
        }
        Backing target = callee.isOverriddenBy(receiver) ? null : Backing.of(receiver);
        Backing argument = Backing.of(source);
        List<CollectionCall> uses = new ArrayList<>();
        if (worker != null) {
            if (target != null) {
                uses.add(new CollectionCall(worker, target, callee.name, key));
            }
            if (argument != null && !callee.makesWrapper) {
                uses.add(new CollectionCall(worker, argument, callee.name, null));
            }
            worker.nextCalls = uses;
            pausePoint();
            uses.forEach(use -> worker.inspect(use::start));
            worker.nextCalls = List.of();
        }
        return new StartedCall(callee, receiver, callee.makesWrapper ? argument : target, uses);
    }

    /** Follows a call that returned. The result is null unless it is an object. */
    public static void afterCall(Object result, Object started) {
        if (started instanceof StartedCall call) {
            call.uses.forEach(use -> use.worker.inspect(use::finish));
            call.rememberView(result);
        }
    }

    /** Lets the rewritten code pass a list's index as a key. */
    public static Object boxIndex(int index) {
        return index;
    }

    /**
     * Links a lambda in place of {@link LambdaMetafactory}. The JDK generates the code of a method reference such as
     * {@code map::get}, so the rewriter never sees its call. This sends that call through {@link #callReference}.
     */
    public static CallSite metafactory(
            MethodHandles.Lookup caller,
            String name,
            MethodType factory,
            MethodType erased,
            MethodHandle method,
            MethodType actual)
            throws ReflectiveOperationException, LambdaConversionException {
        MethodHandleInfo about = caller.revealDirect(method);
        Callee callee = Callee.of(
                about.getReferenceKind(),
                about.getDeclaringClass().getName().replace('.', '/'),
                about.getName(),
                about.getMethodType().toMethodDescriptorString());
        int count = method.type().parameterCount();
        if (!callee.mayUseCollection || count > Reference.ARGUMENTS_MAX) {
            return LambdaMetafactory.metafactory(caller, name, factory, erased, method, actual);
        }
        MethodType type = MethodType.genericMethodType(1 + count);
        MethodHandle hook = MethodHandles.lookup().findStatic(Adapter.class, "callReference", type);
        MethodType capturing =
                MethodType.genericMethodType(1 + factory.parameterCount()).changeReturnType(factory.returnType());
        CallSite linked = LambdaMetafactory.metafactory(caller, name, capturing, erased, hook, actual);
        Reference reference = new Reference(callee, method.asFixedArity());
        return new ConstantCallSite(linked.getTarget().bindTo(reference).asType(factory));
    }

    /** Links a serializable lambda as usual. */
    public static CallSite altMetafactory(MethodHandles.Lookup caller, String name, MethodType factory, Object... rest)
            throws LambdaConversionException {
        return LambdaMetafactory.altMetafactory(caller, name, factory, rest);
    }

    // A lambda can only be linked to a method with the same number of parameters.
    public static Object callReference(Object reference, Object a) throws Throwable {
        return ((Reference) reference).invoke(a);
    }

    public static Object callReference(Object reference, Object a, Object b) throws Throwable {
        return ((Reference) reference).invoke(a, b);
    }

    public static Object callReference(Object reference, Object a, Object b, Object c) throws Throwable {
        return ((Reference) reference).invoke(a, b, c);
    }

    public static Object callReference(Object reference, Object a, Object b, Object c, Object d) throws Throwable {
        return ((Reference) reference).invoke(a, b, c, d);
    }

    /** A method reference to the JDK. */
    private record Reference(Callee callee, MethodHandle method) {
        /** Enough for a map and the three arguments of {@code merge}. */
        static final int ARGUMENTS_MAX = 4;

        Object invoke(Object... arguments) throws Throwable {
            int first = callee.hasReceiver ? 1 : 0;
            StartedCall started = beforeCallTo(
                    callee,
                    callee.hasReceiver ? arguments[0] : null,
                    first < arguments.length ? arguments[first] : null,
                    callee.sourceIndex < 0 ? null : arguments[first + callee.sourceIndex]);
            Object result = method.invokeWithArguments(arguments);
            afterCall(result, started);
            return result;
        }
    }

    /**
     * A method that the learner's code calls.
     *
     * @param parameters one letter for each parameter's type, as in a descriptor, with L for every kind of object
     * @param sourceIndex the index of the first parameter through which the JDK gets a collection, or -1
     */
    private record Callee(
            String name,
            String parameters,
            boolean returnsObject,
            boolean hasReceiver,
            boolean isVirtual,
            int sourceIndex,
            boolean mayUseCollection,
            boolean makesView,
            boolean makesWrapper) {
        private static final Pattern TYPE = Pattern.compile("\\[*(L[^;]*;|.)");
        private static final Pattern COLLECTION =
                Pattern.compile("Ljava/(lang/Iterable|util/\\w*(Collection|List|Set|Map|Queue|Deque));");
        private static final Pattern VIEW = Pattern.compile("keySet|values|entrySet|navigableKeySet|reversed|stream"
                + "|parallelStream|\\w*[iI]terator|(descending|sequenced)\\w+|(sub|head|tail)(List|Map|Set)");
        private static final Pattern WRAPPER =
                Pattern.compile("(synchronized|unmodifiable|checked)\\w+|new\\w*SetFromMap|asLifoQueue");

        /** The kind is one of the constants of {@link MethodHandleInfo}. */
        static Callee of(int kind, String owner, String name, String descriptor) {
            int end = descriptor.indexOf(')');
            boolean isInJdk = owner.startsWith("java/");
            StringBuilder parameters = new StringBuilder();
            int sourceIndex = -1;
            for (var type = TYPE.matcher(descriptor.substring(1, end)); type.find(); ) {
                if (isInJdk
                        && sourceIndex < 0
                        && COLLECTION.matcher(type.group()).matches()) {
                    sourceIndex = parameters.length();
                }
                parameters.append(type.group().length() == 1 ? type.group() : "L");
            }
            boolean hasReceiver = kind != MethodHandleInfo.REF_invokeStatic && !name.equals("<init>");
            return new Callee(
                    name,
                    parameters.toString(),
                    descriptor.length() > end + 2,
                    hasReceiver,
                    hasReceiver && kind != MethodHandleInfo.REF_invokeSpecial,
                    sourceIndex,
                    sourceIndex >= 0 || isInJdk && hasReceiver && !owner.equals("java/lang/String"),
                    VIEW.matcher(name).matches(),
                    owner.equals("java/util/Collections")
                            && WRAPPER.matcher(name).matches());
        }

        /** Returns whether the call goes to the learner's subclass, which may lock before it calls {@code super}. */
        boolean isOverriddenBy(Object receiver) {
            if (!isVirtual || !(receiver instanceof Map || receiver instanceof Collection)) {
                return false;
            }
            for (Class<?> type = receiver.getClass(); type.getClassLoader() != null; type = type.getSuperclass()) {
                for (Method method : type.getDeclaredMethods()) {
                    if (method.getName().equals(name) && method.getParameterCount() == parameters.length()) {
                        return true;
                    }
                }
            }
            return false;
        }
    }

    /** A call that hasn't returned yet. If its result is a view or a wrapper, {@code viewed} is behind that result. */
    private record StartedCall(Callee callee, Object receiver, Backing viewed, List<CollectionCall> uses) {
        void rememberView(Object result) {
            boolean isView = callee.makesView
                    || callee.makesWrapper
                    || receiver instanceof BaseStream && result instanceof BaseStream;
            if (viewed == null || result == null || !isView) {
                return;
            }
            boolean isNewWrapper = callee.makesWrapper && callee.name.startsWith("synchronized");
            if (isNewWrapper) {
                WRAPPERS.put(viewed.collection, result);
            }
            // A synchronized wrapper's key set takes its lock too, but its iterators and streams don't.
            boolean locks = isNewWrapper || viewed.locks && (result instanceof Map || result instanceof Collection);
            VIEWS.put(result, new Backing(viewed.collection, viewed.type, locks));
        }
    }

    /**
     * The standard collection that isn't thread-safe, and that a call to some object reaches.
     *
     * @param type the collection's class in the JDK
     * @param locks whether the call takes the lock of a synchronized wrapper on its way
     */
    private record Backing(Object collection, Class<?> type, boolean locks) {
        private static final Set<Class<?>> UNSAFE = Set.of(
                ArrayDeque.class,
                ArrayList.class,
                EnumMap.class,
                EnumSet.class,
                HashMap.class,
                HashSet.class,
                IdentityHashMap.class,
                LinkedHashMap.class,
                LinkedHashSet.class,
                LinkedList.class,
                PriorityQueue.class,
                TreeMap.class,
                TreeSet.class,
                WeakHashMap.class);

        /** Returns null unless the object is such a collection, or one of its views. */
        static Backing of(Object object) {
            Backing viewed = object == null ? null : VIEWS.get(object);
            if (object == null || viewed != null) {
                return viewed;
            }
            for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
                if (UNSAFE.contains(type)) {
                    return new Backing(object, type, false);
                }
            }
            return null;
        }
    }

    /**
     * A call that uses a standard collection that isn't thread-safe.
     *
     * <p>If two threads are both about to use one collection, nothing keeps them from being inside it at once. That is a
     * data race if either call adds, removes or reorders elements, or replaces the value that the other call is for.
     * Comparing the contents before and after the call finds that out, whichever method it was.
     */
    private static final class CollectionCall {
        final Worker worker;
        private final Backing backing;
        private final String method;
        private final Object key;
        /** Whether the call runs under the lock of the collection's synchronized wrapper. */
        private final boolean isGuarded;
        /** The calls that could have run at the same time as this one. */
        private final Queue<CollectionCall> overlapping = new ConcurrentLinkedQueue<>();

        private Contents before;

        CollectionCall(Worker worker, Backing backing, String method, Object key) {
            this.worker = worker;
            this.backing = backing;
            this.method = method;
            this.key = key;
            Object wrapper = WRAPPERS.get(backing.collection);
            isGuarded = backing.locks || wrapper != null && Thread.holdsLock(wrapper);
        }

        void start() {
            for (Worker other : worker.run.workers) {
                for (CollectionCall waiting : other.nextCalls) {
                    boolean isKeptApart = other == worker || isGuarded && waiting.isGuarded;
                    if (!isKeptApart && waiting.backing.collection == backing.collection) {
                        overlapping.add(waiting);
                        waiting.overlapping.add(this);
                    }
                }
            }
            before = overlapping.isEmpty() ? null : contents();
        }

        void finish() {
            Contents after = before == null ? null : contents();
            String change = after == null ? null : findRacingChange(after);
            if (change != null) {
                int line = worker.run.line(worker.getStackTrace());
                worker.run.log("share", worker.number, List.of(backing.type.getSimpleName(), line, change));
            }
        }

        private String findRacingChange(Contents after) {
            // Setting a list's element is like replacing a map's value: it leaves the structure alone.
            boolean isSet = backing.collection instanceof List && method.equals("set");
            if (!isSet && !areSame(before.elements, after.elements)) {
                Set<Object> old = Collections.newSetFromMap(new IdentityHashMap<>());
                old.addAll(before.elements);
                boolean isReordered =
                        before.elements.size() == after.elements.size() && old.containsAll(after.elements);
                return isReordered ? "reorder" : "resize";
            }
            int index = key == null ? -1 : before.elements.indexOf(key);
            boolean isReplaced = isSet
                    ? key instanceof Integer
                    : index >= 0 && !before.values.isEmpty() && before.values.get(index) != after.values.get(index);
            boolean isWanted = overlapping.stream()
                    .anyMatch(other -> Objects.equals(key, other.key) && !other.method.startsWith("contains"));
            return isReplaced && isWanted ? "replace" : null;
        }

        /** Returns null if another thread changes the collection meanwhile. That thread's call then reports it. */
        private Contents contents() {
            Contents contents = new Contents(new ArrayList<>(), new ArrayList<>());
            try {
                if (backing.collection instanceof Map<?, ?> map) {
                    for (Map.Entry<?, ?> entry : map.entrySet()) {
                        contents.elements.add(entry.getKey());
                        contents.values.add(entry.getValue());
                    }
                } else {
                    contents.elements.addAll((Collection<?>) backing.collection);
                }
            } catch (ConcurrentModificationException changed) {
                return null;
            }
            return contents;
        }

        private static boolean areSame(List<Object> first, List<Object> second) {
            boolean areSame = first.size() == second.size();
            for (int index = 0; areSame && index < first.size(); index++) {
                areSame = first.get(index) == second.get(index);
            }
            return areSame;
        }

        /** A collection's elements, or a map's keys and values, in the order of iteration. */
        private record Contents(List<Object> elements, List<Object> values) {}
    }

    /** Gives the threads turns until all are done. Returns false if they never will be. */
    private static boolean finish(Run run, List<Worker> workers) throws InterruptedException {
        int turns = 0;
        int waits = 0;
        List<Worker> unfinished = new ArrayList<>(workers);
        while (true) {
            unfinished.removeIf(worker -> worker.isDone);
            if (unfinished.isEmpty() || turns > TURNS_MAX || waits > DEADLOCK_WAITS) {
                break;
            }
            boolean hasMoved = false;
            // Spinning is normal while another thread is busy elsewhere, for example asleep.
            boolean areAllPaused = unfinished.stream().allMatch(worker -> worker.isPaused);
            for (Worker worker : unfinished) {
                if (worker.isPaused) {
                    worker.takeTurn(TURN_POINTS_MAX);
                    turns += worker.isPaused && areAllPaused ? 1 : 0;
                    hasMoved = true;
                }
            }
            waits = hasMoved || run.news.tryAcquire(DEADLOCK_WAIT_MS, TimeUnit.MILLISECONDS) ? 0 : waits + 1;
        }
        for (Worker worker : unfinished) {
            worker.log(turns > TURNS_MAX ? "spin" : "deadlock");
        }
        return unfinished.isEmpty();
    }

    /** One object, and the log of the calls on it. An event is [kind, thread, detail]. */
    private static final class Run {
        final Queue<List<Object>> events = new ConcurrentLinkedQueue<>();
        /** Gets a permit whenever a thread pauses or finishes. */
        final Semaphore news = new Semaphore(0);

        final Class<?> kind;
        /** The constructor and its arguments, which a restart passes again. */
        private Constructor<?> constructor;

        private Object[] constructorArguments;
        volatile Object target;
        volatile List<Worker> workers = List.of();
        volatile boolean hasThrown;

        Run(Class<?> kind) {
            this.kind = kind;
        }

        /** Creates the object. An argument that is a list stands for a new instance of the parameter's class. */
        void create(List<Object> given) throws ReflectiveOperationException {
            constructor = Arrays.stream(kind.getDeclaredConstructors())
                    .filter(it -> it.getParameterCount() == given.size())
                    .findFirst()
                    .orElseThrow(() -> new NoSuchMethodException(kind.getName()));
            constructor.setAccessible(true);
            constructorArguments = given.toArray();
            for (int at = 0; at < given.size(); at++) {
                Class<?> type = constructor.getParameterTypes()[at];
                if (given.get(at) instanceof List) {
                    Constructor<?> empty = type.getDeclaredConstructor();
                    empty.setAccessible(true);
                    constructorArguments[at] = empty.newInstance();
                } else if ((type == int.class || type == Integer.class) && given.get(at) instanceof Long number) {
                    constructorArguments[at] = number.intValue();
                }
            }
            target = constructor.newInstance(constructorArguments);
        }

        void log(String kind, int thread, Object detail) {
            events.add(Arrays.asList(kind, thread, detail));
        }

        void makeCalls(int thread, List<List<Object>> calls) {
            for (List<Object> call : calls) {
                log("call", thread, null);
                try {
                    log("return", thread, invoke((String) call.get(0), call.subList(1, call.size())));
                } catch (ReflectiveOperationException | IllegalArgumentException failed) {
                    Throwable thrown = failed instanceof InvocationTargetException ? failed.getCause() : failed;
                    String text = thrown.toString().replace("java.lang.", "");
                    log("raise", thread, List.of(text, line(thrown.getStackTrace())));
                    hasThrown = true;
                    return;
                }
            }
        }

        private Object invoke(String name, List<Object> given) throws ReflectiveOperationException {
            if (name.equals("new")) {
                create(given);
                return null;
            } else if (name.equals("restart")) {
                target = constructor.newInstance(constructorArguments);
                return null;
            }
            for (Method method : target.getClass().getDeclaredMethods()) {
                if (method.getName().equals(name) && method.getParameterCount() == given.size()) {
                    Object[] arguments = given.toArray();
                    for (int at = 0; at < arguments.length; at++) {
                        Class<?> type = method.getParameterTypes()[at];
                        if ((type == int.class || type == Integer.class) && arguments[at] instanceof Long number) {
                            arguments[at] = number.intValue();
                        }
                    }
                    method.setAccessible(true);
                    return method.invoke(target, arguments);
                }
            }
            throw new NoSuchMethodException(name);
        }

        /** Returns the innermost line of the stack that is in the learner's file, or 0. */
        int line(StackTraceElement[] stack) {
            String file = kind.getSimpleName() + ".java";
            for (StackTraceElement frame : stack) {
                if (file.equals(frame.getFileName())) {
                    return frame.getLineNumber();
                }
            }
            return 0;
        }
    }

    /** A thread that runs only during its turns. */
    private static final class Worker extends Thread {
        final Run run;
        final AtomicLong pointsLeft = new AtomicLong();
        volatile boolean isPaused = true;
        volatile boolean isDone;
        /** The uses of collections in the call that the thread is about to make. */
        volatile List<CollectionCall> nextCalls = List.of();

        boolean isInspecting;

        final int number;
        private final List<List<Object>> calls;
        private final Semaphore turns = new Semaphore(0);
        private final Semaphore resumed = new Semaphore(0);

        Worker(Run run, int number, List<List<Object>> calls) {
            this.run = run;
            this.number = number;
            this.calls = calls;
            setDaemon(true);
        }

        @Override
        public void run() {
            awaitTurn();
            try {
                run.makeCalls(number, calls);
            } finally {
                isDone = true;
                run.news.release();
            }
        }

        /** Looks into a collection. That can call the learner's {@code equals}, in which the thread mustn't pause. */
        void inspect(Runnable inspection) {
            isInspecting = true;
            try {
                inspection.run();
            } finally {
                isInspecting = false;
            }
        }

        void awaitTurn() {
            turns.acquireUninterruptibly();
            resumed.release();
        }

        /** Lets the paused thread pass this many pause points. Returns when it pauses, finishes or blocks. */
        void takeTurn(long points) throws InterruptedException {
            pointsLeft.set(points);
            isPaused = false;
            turns.release();
            resumed.acquire();
            // The JVM itself can block a thread briefly, for example to load a class, so one sighting isn't enough.
            int sightings = 0;
            for (int polls = 0; polls < POLLS_MAX && sightings < 2 && !isPaused && !isDone; polls++) {
                run.news.tryAcquire(POLL_MICROS, TimeUnit.MICROSECONDS);
                sightings = getState() == State.RUNNABLE ? 0 : sightings + 1;
            }
            pointsLeft.set(0);
        }

        void log(String kind) {
            run.log(kind, number, run.line(getStackTrace()));
        }
    }

    /** Loads the learner's classes with pause points, and leaves all other classes to its parent. */
    private static final class PausingLoader extends ClassLoader {
        PausingLoader() {
            super(Adapter.class.getClassLoader().getName(), Adapter.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            Class<?> original = getParent().loadClass(name);
            URL file = original.getResource("/" + name.replace('.', '/') + ".class");
            boolean isCompiledHere = original.getClassLoader() == getParent() && "file".equals(file.getProtocol());
            if (!isCompiledHere || original.getNestHost() == Adapter.class) {
                return original;
            }
            try (InputStream in = file.openStream()) {
                byte[] rewritten = new Rewriter(in.readAllBytes()).classFile();
                return defineClass(name, rewritten, 0, rewritten.length);
            } catch (IOException failed) {
                throw new ClassNotFoundException(name, failed);
            }
        }
    }

    /** Copies a class file or one of its attributes, and inserts the pause points (JVM specification, chapter 4). */
    private static final class Rewriter {
        /** The names and descriptors of the methods of {@link Adapter} that the inserted code calls. */
        private static final String[][] HOOKS = {
            {"pausePoint", "()V"},
            {"beforeCall", "(Ljava/lang/Object;Ljava/lang/Object;Ljava/lang/Object;I)Ljava/lang/Object;"},
            {"afterCall", "(Ljava/lang/Object;Ljava/lang/Object;)V"},
            {"boxIndex", "(I)Ljava/lang/Object;"}
        };

        private static final String OWN_NAME = Adapter.class.getName().replace('.', '/');

        private static final int CONSTANTS_PER_HOOK = 6;
        /** The operand stack slots that the inserted code needs. */
        private static final int INSERTED_SLOTS = 4;
        /** The most local variable slots that a call's receiver and arguments can take. */
        private static final int CALL_SLOTS_MAX = 255;

        private static final int ILOAD = 21;
        private static final int ISTORE = 54;
        private static final int TABLESWITCH = 170;
        private static final int LOOKUPSWITCH = 171;

        private final ByteBuffer in;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final DataOutputStream out = new DataOutputStream(bytes);

        Rewriter(byte[] original) {
            in = ByteBuffer.wrap(original);
        }

        byte[] classFile() throws IOException {
            copy(8);
            int count = in.getChar();
            out.writeShort(count + CONSTANTS_PER_HOOK * HOOKS.length);
            Constants constants = constants(count);
            String[] texts = constants.texts;
            int[] hooks = new int[HOOKS.length];
            for (int hook = 0; hook < hooks.length; hook++) {
                hooks[hook] = addMethodReference(count + CONSTANTS_PER_HOOK * hook, HOOKS[hook]);
            }
            copy(6);
            copy(2 * copyShort());
            // The fields and the methods have the same layout.
            for (int table = 0; table < 2; table++) {
                for (int members = copyShort(); members > 0; members--) {
                    copy(2);
                    String name = texts[copyShort()];
                    copy(2);
                    for (int attributes = copyShort(); attributes > 0; attributes--) {
                        boolean isCode = texts[copyShort()].equals("Code");
                        byte[] body = take(in.getInt());
                        // A thread that paused in a static initializer would block every user of its class.
                        boolean isRewritten = isCode && !name.equals("<clinit>");
                        writeSized(isRewritten ? new Rewriter(body).code(constants, hooks, name) : body);
                    }
                }
            }
            copy(in.remaining());
            return bytes.toByteArray();
        }

        /** The constant pool: its strings, and the one or two constants that each of the others refers to. */
        private record Constants(String[] texts, int[] firsts, int[] seconds) {
            /** Returns what the instruction calls, or null if it isn't a call that could use a collection. */
            Callee callee(ByteBuffer code, int at) {
                int kind = switch (code.get(at) & 0xff) {
                    case 182, 185 -> MethodHandleInfo.REF_invokeVirtual;
                    case 183 -> MethodHandleInfo.REF_invokeSpecial;
                    case 184 -> MethodHandleInfo.REF_invokeStatic;
                    default -> 0;
                };
                if (kind == 0) {
                    return null;
                }
                int method = code.getChar(at + 1);
                int member = seconds[method];
                Callee callee =
                        Callee.of(kind, texts[firsts[firsts[method]]], texts[firsts[member]], texts[seconds[member]]);
                return callee.isVirtual || callee.mayUseCollection ? callee : null;
            }
        }

        /** Copies the constant pool. In the copy, {@link Adapter#metafactory} links the lambdas. */
        private Constants constants(int count) throws IOException {
            Constants constants = new Constants(new String[count], new int[count], new int[count]);
            for (int index = 1; index < count; index++) {
                switch (copyByte()) {
                    case 1 -> {
                        byte[] text = take(in.getChar());
                        constants.texts[index] = new String(text, StandardCharsets.UTF_8);
                        if (constants.texts[index].equals("java/lang/invoke/LambdaMetafactory")) {
                            out.writeUTF(OWN_NAME);
                        } else {
                            out.writeShort(text.length);
                            out.write(text);
                        }
                    }
                    case 7, 8, 16, 19, 20 -> constants.firsts[index] = copyShort();
                    case 15 -> copy(3);
                    case 5, 6 -> {
                        // A long or a double takes two indexes.
                        copy(8);
                        index++;
                    }
                    default -> {
                        constants.firsts[index] = copyShort();
                        constants.seconds[index] = copyShort();
                    }
                }
            }
            return constants;
        }

        /** Appends the six constants that refer to one of {@link #HOOKS}, and returns the index of the last. */
        private int addMethodReference(int first, String[] hook) throws IOException {
            for (String text : List.of(OWN_NAME, hook[0], hook[1])) {
                out.writeByte(1);
                out.writeUTF(text);
            }
            out.writeByte(7); // Class
            out.writeShort(first);
            out.writeByte(12); // NameAndType
            out.writeShort(first + 1);
            out.writeShort(first + 2);
            out.writeByte(10); // Methodref
            out.writeShort(first + 3);
            out.writeShort(first + 4);
            return first + 5;
        }

        private byte[] code(Constants constants, int[] hooks, String method) throws IOException {
            String[] texts = constants.texts;
            out.writeShort(in.getChar() + INSERTED_SLOTS);
            int freeLocal = in.getChar();
            out.writeShort(freeLocal + CALL_SLOTS_MAX);
            ByteBuffer code = ByteBuffer.wrap(take(in.getInt()));
            // The new offset of each instruction, or of the code that is inserted before it.
            int[] moved = new int[code.limit() + 1];
            byte[][] replacements = new byte[code.limit()][];
            for (int at = 0; at < code.limit(); at += length(code, at)) {
                Callee callee = constants.callee(code, at);
                // No other thread sees an object's fields during its constructor, which may still copy a collection.
                if (callee != null || accessesSharedState(code, at) && !method.equals("<init>")) {
                    replacements[at] = new Rewriter(new byte[0]).withHooks(code, at, callee, hooks, freeLocal);
                }
                int size = replacements[at] == null ? length(code, at) : replacements[at].length;
                moved[at + length(code, at)] = moved[at] + size;
            }
            out.writeInt(moved[code.limit()]);
            for (int at = 0; at < code.limit(); at += length(code, at)) {
                if (replacements[at] == null) {
                    moveJumps(code, at, moved);
                    out.write(code.array(), at, length(code, at));
                } else {
                    out.write(replacements[at]);
                }
            }
            for (int handlers = copyShort(); handlers > 0; handlers--) {
                for (int offset = 0; offset < 3; offset++) {
                    out.writeShort(moved[in.getChar()]);
                }
                copy(2);
            }
            // The other attributes, such as the names of local variables, are optional.
            Rewriter kept = new Rewriter(new byte[0]);
            int keptCount = 0;
            for (int attributes = in.getChar(); attributes > 0; attributes--) {
                int name = in.getChar();
                Rewriter body = new Rewriter(take(in.getInt()));
                boolean isFrames = texts[name].equals("StackMapTable");
                if (isFrames || texts[name].equals("LineNumberTable")) {
                    kept.out.writeShort(name);
                    kept.writeSized(isFrames ? body.frames(moved) : body.lines(moved));
                    keptCount++;
                }
            }
            out.writeShort(keptCount);
            kept.bytes.writeTo(out);
            return bytes.toByteArray();
        }

        /** Returns the instruction with its pause point. A call also reports its receiver, arguments and result. */
        private byte[] withHooks(ByteBuffer code, int at, Callee callee, int[] hooks, int freeLocal)
                throws IOException {
            if (callee != null) {
                String arguments = callee.parameters;
                // The arguments are above the receiver on the stack, so they wait in new local variables.
                int[] locals = new int[arguments.length() + 1];
                locals[0] = freeLocal + 1;
                for (int index = 0; index < arguments.length(); index++) {
                    locals[index + 1] = locals[index] + ("JD".indexOf(arguments.charAt(index)) < 0 ? 1 : 2);
                }
                for (int index = arguments.length() - 1; index >= 0; index--) {
                    accessLocal(ISTORE, arguments.charAt(index), locals[index]);
                }
                out.writeByte(callee.hasReceiver ? 89 : 1); // dup or aconst_null
                if (arguments.startsWith("I")) {
                    accessLocal(ILOAD, 'I', locals[0]);
                    invokeStatic(hooks[3]);
                } else {
                    loadObjectOrNull(arguments.startsWith("L") ? 0 : -1, locals);
                }
                loadObjectOrNull(callee.sourceIndex, locals);
                out.writeByte(17); // sipush
                out.writeShort(CALLEES.size());
                CALLEES.add(callee);
                invokeStatic(hooks[1]);
                accessLocal(ISTORE, 'L', freeLocal);
                for (int index = 0; index < arguments.length(); index++) {
                    accessLocal(ILOAD, arguments.charAt(index), locals[index]);
                }
                out.write(code.array(), at, length(code, at));
                out.writeByte(callee.returnsObject ? 89 : 1); // dup or aconst_null
                accessLocal(ILOAD, 'L', freeLocal);
                invokeStatic(hooks[2]);
            } else {
                invokeStatic(hooks[0]);
                out.write(code.array(), at, length(code, at));
            }
            // Inserting a multiple of 4 bytes keeps the padding of switch instructions valid.
            while ((out.size() - length(code, at)) % 4 != 0) {
                out.writeByte(0); // nop
            }
            return bytes.toByteArray();
        }

        private void loadObjectOrNull(int argument, int[] locals) throws IOException {
            if (argument < 0) {
                out.writeByte(1); // aconst_null
            } else {
                accessLocal(ILOAD, 'L', locals[argument]);
            }
        }

        private void invokeStatic(int method) throws IOException {
            out.writeByte(184);
            out.writeShort(method);
        }

        /** Writes a load or a store. The opcodes for long, float, double and reference follow the one for int. */
        private void accessLocal(int intOpcode, char type, int local) throws IOException {
            out.writeByte(196); // wide
            out.writeByte(intOpcode + "JFDL".indexOf(type) + 1);
            out.writeShort(local);
        }

        /** Returns whether the instruction accesses an array or a field, or enters a monitor. */
        private static boolean accessesSharedState(ByteBuffer code, int at) {
            int opcode = code.get(at) & 0xff;
            return within(opcode, 46, 53) || within(opcode, 79, 86) || within(opcode, 178, 181) || opcode == 194;
        }

        private static boolean within(int opcode, int first, int last) {
            return first <= opcode && opcode <= last;
        }

        /** Returns the size of the instruction, in bytes. */
        private static int length(ByteBuffer code, int at) {
            int opcode = code.get(at) & 0xff;
            int table = (at + 4) & ~3;
            return switch (opcode) {
                case 16, 18, 21, 22, 23, 24, 25, 54, 55, 56, 57, 58, 188 -> 2;
                case 17, 19, 20, 132, 187, 189, 192, 193, 198, 199 -> 3;
                case 197 -> 4;
                case 185, 186, 200 -> 5;
                case 196 -> (code.get(at + 1) & 0xff) == 132 ? 6 : 4;
                case TABLESWITCH -> table - at + 12 + 4 * (code.getInt(table + 8) - code.getInt(table + 4) + 1);
                case LOOKUPSWITCH -> table - at + 8 + 8 * code.getInt(table + 4);
                default -> within(opcode, 153, 167) || within(opcode, 178, 184) ? 3 : 1;
            };
        }

        /** Updates the relative targets of a branch or a switch, in place. */
        private static void moveJumps(ByteBuffer code, int at, int[] moved) {
            int opcode = code.get(at) & 0xff;
            if (within(opcode, 153, 167) || within(opcode, 198, 199)) {
                code.putShort(at + 1, (short) (moved[at + code.getShort(at + 1)] - moved[at]));
            } else if (opcode == 200) {
                code.putInt(at + 1, moved[at + code.getInt(at + 1)] - moved[at]);
            } else if (opcode == TABLESWITCH || opcode == LOOKUPSWITCH) {
                int table = (at + 4) & ~3;
                code.putInt(table, moved[at + code.getInt(table)] - moved[at]);
                for (int jump = table + 12; jump < at + length(code, at); jump += opcode == TABLESWITCH ? 4 : 8) {
                    code.putInt(jump, moved[at + code.getInt(jump)] - moved[at]);
                }
            }
        }

        private byte[] lines(int[] moved) throws IOException {
            for (int lines = copyShort(); lines > 0; lines--) {
                out.writeShort(moved[in.getChar()]);
                copy(2);
            }
            return bytes.toByteArray();
        }

        /** Rewrites the verifier's frames. The short forms become extended ones, which can hold any offset. */
        private byte[] frames(int[] moved) throws IOException {
            int previous = -1;
            for (int frames = copyShort(); frames > 0; frames--) {
                int type = in.get() & 0xff;
                int offset = previous + 1 + (type < 128 ? type % 64 : in.getChar());
                type = type < 64 ? 251 : type < 128 ? 247 : type;
                out.writeByte(type);
                out.writeShort(moved[offset] - (previous < 0 ? 0 : moved[previous] + 1));
                previous = offset;
                if (type == 255) {
                    types(copyShort(), moved);
                    types(copyShort(), moved);
                } else {
                    types(type == 247 ? 1 : type - 251, moved);
                }
            }
            return bytes.toByteArray();
        }

        private void types(int count, int[] moved) throws IOException {
            for (int left = count; left > 0; left--) {
                int tag = copyByte();
                if (tag == 7) {
                    copy(2);
                } else if (tag == 8) {
                    // An uninitialized object is identified by the offset of its `new`.
                    out.writeShort(moved[in.getChar()]);
                }
            }
        }

        private byte[] take(int length) {
            byte[] taken = new byte[length];
            in.get(taken);
            return taken;
        }

        private byte[] copy(int length) throws IOException {
            byte[] taken = take(length);
            out.write(taken);
            return taken;
        }

        private int copyByte() throws IOException {
            return copy(1)[0] & 0xff;
        }

        private int copyShort() throws IOException {
            return ByteBuffer.wrap(copy(2)).getChar();
        }

        private void writeSized(byte[] body) throws IOException {
            out.writeInt(body.length);
            out.write(body);
        }
    }
}
