package dev.kvorum.internal;

import dev.kvorum.InvalidArgumentException;
import dev.kvorum.Member;
import dev.kvorum.VersionVector;
import dev.kvorum.parts.Causality;
import dev.kvorum.parts.CompactionPicker;
import dev.kvorum.parts.Dot;
import dev.kvorum.parts.EvictionPolicy;
import dev.kvorum.parts.Filter;
import dev.kvorum.parts.Hint;
import dev.kvorum.parts.HintStore;
import dev.kvorum.parts.Merge;
import dev.kvorum.parts.Placement;
import dev.kvorum.parts.ReadResolver;
import dev.kvorum.parts.Reply;
import dev.kvorum.parts.Run;
import dev.kvorum.parts.Stamp;
import dev.kvorum.parts.StampClock;
import dev.kvorum.parts.Suspicion;
import dev.kvorum.parts.TreeDifference;
import dev.kvorum.parts.Versions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The learner's objects that decide inside of clusters, by number; the native side calls them here, on the thread that runs
 * the cluster.
 */
public final class Parts {

    private static final Map<Long, Object> OPEN = new ConcurrentHashMap<>();
    private static final AtomicLong LAST = new AtomicLong();
    /** Whether this thread runs a part's method: from there the cluster cannot be asked, it waits for the answer. */
    private static final ThreadLocal<Boolean> DECIDING = ThreadLocal.withInitial(() -> false);

    private static final ThreadLocal<Throwable> RAISED = new ThreadLocal<>();

    private Parts() {}

    /** Makes the objects of a part that each life of each node has for itself. */
    @FunctionalInterface
    public interface Maker {
        /**
         * Makes one.
         *
         * @param told what its constructor is given
         * @return the object
         */
        Object make(List<Object> told);
    }

    /**
     * Keeps an object until the native side lets go of it.
     *
     * @param part the object
     * @return its number
     */
    public static long open(Object part) {
        long number = LAST.incrementAndGet();
        OPEN.put(number, part instanceof Solution solution ? new SolutionHost(solution.type()) : part);
        return number;
    }

    /** Throws if a custom component is running on this thread. */
    public static void refuseInsideAPart() {
        if (DECIDING.get()) {
            throw new InvalidArgumentException(
                    "invalid argument: a custom component cannot call a cluster while its own cluster is"
                            + " waiting for it; use the arguments passed to its method");
        }
    }

    /** What a part threw in the call that has just failed, with the learner's own frames alone. */
    static Throwable takeRaised() {
        Throwable raised = RAISED.get();
        RAISED.remove();
        return raised;
    }

    /** Called by the native side between two events. */
    static boolean isInterrupted() {
        return Thread.currentThread().isInterrupted();
    }

    /** Called by the native side: a method and its arguments in, whether it threw and its answer out. */
    static byte[] call(long number, byte[] asked) {
        Response fields = Response.fields(asked);
        String method = fields.text();
        if (method.equals("close")) {
            OPEN.remove(number);
            return answer(false, null);
        }
        DECIDING.set(true);
        try {
            List<Object> told = fields.list(Values::read);
            Object part = OPEN.get(number);
            if (part instanceof SolutionHost host) {
                return answer(false, host.handle(method, told));
            }
            return answer(false, method.equals("new") ? open(((Maker) part).make(told)) : invoke(part, method, told));
        } catch (Throwable raised) { // Whatever a learner's method throws ends the request, and not the process.
            StackTraceElement[] frames = raised.getStackTrace();
            int own = 0;
            while (own < frames.length && !frames[own].getClassName().startsWith("dev.kvorum.")) {
                own++;
            }
            raised.setStackTrace(Arrays.copyOf(frames, own));
            RAISED.set(raised);
            return answer(true, raised.toString());
        } finally {
            DECIDING.set(false);
        }
    }

    private static byte[] answer(boolean raised, Object value) {
        Request request = new Request().flag(raised);
        Values.write(request, value);
        return request.toBytes();
    }

    private static long number(List<Object> told, int place) {
        return (Long) told.get(place);
    }

    private static byte[] bytes(List<Object> told, int place) {
        return (byte[]) told.get(place);
    }

    private static String text(List<Object> told, int place) {
        return (String) told.get(place);
    }

    @SuppressWarnings("unchecked") // The engine's table of parts says what each method is told.
    private static <T> T of(List<Object> told, int place) {
        return (T) told.get(place);
    }

    private static long[] longs(List<Object> told, int place) {
        List<Long> all = of(told, place);
        return all.stream().mapToLong(Long::longValue).toArray();
    }

    private static Object invoke(Object part, String method, List<Object> told) {
        return switch (method) {
            case "owners" -> ((Placement) part).owners(bytes(told, 0), (int) number(told, 1), of(told, 2));
            case "resolve" -> ((ReadResolver) part).resolve(of(told, 0)).orElse(null);
            case "pick" -> ((CompactionPicker) part).pick(of(told, 0)).orElse(null);
            case "build" -> ((Filter) part).build(longs(told, 0), (Double) told.get(1));
            case "may_contain" -> ((Filter) part).mayContain(bytes(told, 0), number(told, 1));
            case "phi" -> ((Suspicion) part).phi(number(told, 0));
            case "convict_at" -> ((Suspicion) part).convictAt();
            case "merge" -> ((Merge) part).merge(of(told, 0));
            case "update" -> ((Causality) part).update(of(told, 0), of(told, 1), of(told, 2));
            case "sync" -> ((Causality) part).sync(of(told, 0), of(told, 1));
            case "stamp" -> ((StampClock) part).stamp(number(told, 0));
            case "add" ->
                ((HintStore) part)
                        .add(
                                text(told, 0),
                                bytes(told, 1),
                                told.get(2) == null ? OptionalLong.empty() : OptionalLong.of(number(told, 2)),
                                number(told, 3));
            case "replay" -> ((HintStore) part).replay(text(told, 0), of(told, 1), number(told, 2));
            case "differing" -> ((TreeDifference) part).differing(longs(told, 0), longs(told, 1));
            case "victim" -> ((EvictionPolicy) part).victim();
            case "on_start", "on_request", "on_message", "on_timer" -> ((Living) part).live(method, told);
            default -> tell(part, method, told);
        };
    }

    /** The methods that answer nothing. */
    private static Object tell(Object part, String method, List<Object> told) {
        switch (method) {
            case "heartbeat" -> ((Suspicion) part).heartbeat(number(told, 0));
            case "restart" -> ((Suspicion) part).restart(number(told, 0));
            case "observe" -> ((StampClock) part).observe(of(told, 0), number(told, 1));
            case "delivered" -> ((HintStore) part).delivered(text(told, 0), of(told, 1));
            case "insert" -> ((EvictionPolicy) part).insert((int) number(told, 0), number(told, 1), number(told, 2));
            case "hit" -> ((EvictionPolicy) part).hit((int) number(told, 0));
            case "remove" -> ((EvictionPolicy) part).remove((int) number(told, 0));
            default -> throw new IllegalArgumentException("a part has no method " + method);
        }
        return null;
    }

    /** A record of the engine's, by its name. */
    static Object record(String name, List<Object> fields) {
        return switch (name) {
            case "Member" -> new Member(text(fields, 0), text(fields, 1), (int) number(fields, 2));
            case "Stamp" -> new Stamp(number(fields, 0), (int) number(fields, 1), text(fields, 2));
            case "Reply" -> new Reply(text(fields, 0), of(fields, 1), of(fields, 2), (VersionVector) fields.get(3));
            case "Run" -> new Run(number(fields, 0), number(fields, 1), number(fields, 2), number(fields, 3));
            case "Dot" -> new Dot(text(fields, 0), number(fields, 1));
            case "Versions" -> new Versions((VersionVector) fields.get(0), of(fields, 1));
            case "Hint" -> new Hint(number(fields, 0), bytes(fields, 1), number(fields, 2));
            default -> throw new IllegalArgumentException("there is no record " + name);
        };
    }
}
