import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs calls on real threads, and decides when each thread may run.
 *
 * <p>The learner's classes are loaded a second time, with a call to {@link #pausePoint} before each instruction that
 * may touch shared state. The harness compiles an adapter from one file, so the class file rewriter is here too.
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

    private Adapter() {}

    /** Runs the calls on a new object of {@code sample}'s class. Each turn in the schedule is [thread, points]. */
    static List<List<Object>> race(
            Object sample,
            List<List<Object>> before,
            List<List<List<Object>>> threads,
            List<List<Object>> after,
            List<List<Long>> schedule)
            throws ReflectiveOperationException, InterruptedException {
        Run run = new Run(PAUSING.loadClass(sample.getClass().getName()));
        run.makeCalls(MAIN, before);
        List<Worker> workers = new ArrayList<>();
        for (List<List<Object>> calls : threads) {
            workers.add(new Worker(run, workers.size(), calls));
        }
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
        if (Thread.currentThread() instanceof Worker worker && worker.pointsLeft.decrementAndGet() < 0) {
            worker.isPaused = true;
            worker.run.news.release();
            worker.awaitTurn();
        }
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

        final Object target;
        volatile boolean hasThrown;

        Run(Class<?> type) throws ReflectiveOperationException {
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            target = constructor.newInstance();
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
            String file = target.getClass().getSimpleName() + ".java";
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
        private final int number;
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
        /** The size of `invokestatic` and `nop`. A multiple of 4 keeps the padding of switch instructions valid. */
        private static final int INSERTED_BYTES = 4;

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
            out.writeShort(count + 6);
            String[] texts = constants(count);
            int pausePoint = addMethodReference(count);
            copy(6);
            copy(2 * copyShort());
            // The fields and the methods have the same layout.
            for (int table = 0; table < 2; table++) {
                for (int members = copyShort(); members > 0; members--) {
                    copy(2);
                    boolean isInitializer = texts[copyShort()].startsWith("<");
                    copy(2);
                    for (int attributes = copyShort(); attributes > 0; attributes--) {
                        boolean isCode = texts[copyShort()].equals("Code");
                        byte[] body = take(in.getInt());
                        writeSized(isCode && !isInitializer ? new Rewriter(body).code(texts, pausePoint) : body);
                    }
                }
            }
            copy(in.remaining());
            return bytes.toByteArray();
        }

        /** Copies the constant pool, and returns its strings by index. */
        private String[] constants(int count) throws IOException {
            String[] texts = new String[count];
            for (int index = 1; index < count; index++) {
                switch (copyByte()) {
                    case 1 -> texts[index] = new String(copy(copyShort()), StandardCharsets.UTF_8);
                    case 7, 8, 16, 19, 20 -> copy(2);
                    case 15 -> copy(3);
                    case 5, 6 -> {
                        // A long or a double takes two indexes.
                        copy(8);
                        index++;
                    }
                    default -> copy(4);
                }
            }
            return texts;
        }

        /** Appends the six constants that refer to {@link Adapter#pausePoint}, and returns the index of the last. */
        private int addMethodReference(int first) throws IOException {
            for (String text : List.of(Adapter.class.getName().replace('.', '/'), "pausePoint", "()V")) {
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

        private byte[] code(String[] texts, int pausePoint) throws IOException {
            copy(4);
            ByteBuffer code = ByteBuffer.wrap(take(in.getInt()));
            // The new offset of each instruction, or of the pause point before it.
            int[] moved = new int[code.limit() + 1];
            for (int at = 0; at < code.limit(); at += length(code, at)) {
                moved[at + length(code, at)] = moved[at] + length(code, at) + (pauses(code, at) ? INSERTED_BYTES : 0);
            }
            out.writeInt(moved[code.limit()]);
            for (int at = 0; at < code.limit(); at += length(code, at)) {
                if (pauses(code, at)) {
                    out.writeByte(184); // invokestatic
                    out.writeShort(pausePoint);
                    out.writeByte(0); // nop
                }
                moveJumps(code, at, moved);
                out.write(code.array(), at, length(code, at));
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

        /** Returns whether the instruction accesses an array or a field, calls an object or enters a monitor. */
        private static boolean pauses(ByteBuffer code, int at) {
            int opcode = code.get(at) & 0xff;
            return within(opcode, 46, 53)
                    || within(opcode, 79, 86)
                    || within(opcode, 178, 182)
                    || opcode == 185
                    || opcode == 194;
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
