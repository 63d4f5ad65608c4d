import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A cluster of the learner's nodes on a simulated network. Time is virtual, in ms. */
final class Adapter {
    private static final int HALF_MS = 500;
    private static final int LATENCY_MS_MAX = 50;

    /** {@code number} orders events that have the same time. */
    private record Event(long timeMs, long number, String node, boolean isMail, Supplier<List<SwimNode.Message>> act) {}

    private record Link(String from, String to) {}

    private record Change(long period, String observer, String member, String status) {}

    private final Random rng;
    private final double loss;
    private final Map<String, SwimNode> nodes = new LinkedHashMap<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::timeMs).thenComparingLong(Event::number));
    private final Set<String> stopped = new HashSet<>();
    /** The queued events of each paused node. */
    private final Map<String, List<Event>> waiting = new HashMap<>();

    private final Set<Link> cuts = new HashSet<>();
    private final Map<Link, String> seen = new HashMap<>();
    /** The member that n1 pinged in each period, when the checks call it directly. */
    private final List<String> pinged = new ArrayList<>();

    private List<Change> changes = new ArrayList<>();
    private long nowMs;
    private long count;

    private Adapter(int size, int loss, long seed) {
        this.rng = new Random(seed);
        this.loss = loss / 100.0;
        List<String> names =
                IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
        for (String name : names) {
            nodes.put(name, new SwimNode(name, new ArrayList<>(names), new Random(seed * 100 + nodes.size())));
            at(rng.nextInt(2 * HALF_MS), name, false, () -> tick(name, false));
        }
    }

    private void at(long timeMs, String node, boolean isMail, Supplier<List<SwimNode.Message>> act) {
        events.add(new Event(timeMs, count++, node, isMail, act));
    }

    private List<SwimNode.Message> tick(String name, boolean isHalf) {
        at(nowMs + HALF_MS, name, false, () -> tick(name, !isHalf));
        SwimNode node = nodes.get(name);
        return isHalf ? node.halfPeriod() : node.beginPeriod();
    }

    private void happen(Event event) {
        String name = event.node();
        if (stopped.contains(name)) {
            return;
        }
        if (waiting.containsKey(name)) {
            waiting.get(name).add(event);
            return;
        }
        for (SwimNode.Message message : event.act().get()) {
            String to = message.to();
            if (!cuts.contains(new Link(name, to)) && rng.nextDouble() >= loss) {
                at(
                        nowMs + 1 + rng.nextInt(LATENCY_MS_MAX),
                        to,
                        true,
                        () -> nodes.get(to).receive(message));
            }
        }
        for (String other : nodes.keySet()) {
            String status = word(nodes.get(name).status(other));
            String before = seen.put(new Link(name, other), status);
            if (!status.equals(before == null ? "alive" : before)) {
                changes.add(new Change(nowMs / (2 * HALF_MS), name, other, status));
            }
        }
    }

    /**
     * Converts a word or an enum constant to the type that the learner's code expects. That is an enum, or a string if
     * the file began as a starter of version 0.1. The empty array reveals the type that the compiler inferred.
     */
    @SafeVarargs
    @SuppressWarnings("unchecked")
    private static <T> T named(Object name, T... inferred) {
        Object[] constants = inferred.getClass().getComponentType().getEnumConstants();
        for (Object constant : constants == null ? new Object[0] : constants) {
            if (word(constant).equals(word(name))) {
                return (T) constant;
            }
        }
        return (T) word(name);
    }

    /** Returns the word that the checks use for an enum constant, such as "ping-req" for {@code PING_REQ}. */
    private static String word(Object name) {
        return name instanceof Enum<?> constant
                ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : (String) name;
    }

    static Adapter make(int size, int loss, long seed) {
        return new Adapter(size, loss, seed);
    }

    static List<Change> run(Adapter cluster, int periods) {
        cluster.changes = new ArrayList<>();
        long endMs = cluster.nowMs + periods * 2L * HALF_MS;
        while (!cluster.events.isEmpty() && cluster.events.peek().timeMs() < endMs) {
            Event event = cluster.events.remove();
            cluster.nowMs = event.timeMs();
            cluster.happen(event);
        }
        cluster.nowMs = endMs;
        return cluster.changes;
    }

    static void stop(Adapter cluster, String node) {
        cluster.stopped.add(node);
    }

    static void pause(Adapter cluster, String node) {
        cluster.waiting.putIfAbsent(node, new ArrayList<>());
    }

    static void wake(Adapter cluster, String node) {
        List<Event> waiting = cluster.waiting.remove(node);
        // The node processes its queued messages before its timers fire.
        for (Event event : waiting == null ? List.<Event>of() : waiting) {
            cluster.at(cluster.nowMs + (event.isMail() ? 0 : 1), node, event.isMail(), event.act());
        }
    }

    static void cut(Adapter cluster, List<String> senders, List<String> receivers) {
        senders.forEach(from -> receivers.forEach(to -> cluster.cuts.add(new Link(from, to))));
    }

    static void heal(Adapter cluster) {
        cluster.cuts.clear();
    }

    static Object status(Adapter cluster, String node, String member) {
        return cluster.nodes.get(node).status(member);
    }

    static List<SwimNode.Message> beginPeriod(Adapter cluster) {
        List<SwimNode.Message> messages = cluster.nodes.get("n1").beginPeriod();
        cluster.pinged.add(messages.isEmpty() ? "n2" : messages.get(0).to());
        return messages;
    }

    static List<SwimNode.Message> halfPeriod(Adapter cluster) {
        return cluster.nodes.get("n1").halfPeriod();
    }

    static List<SwimNode.Message> receive(
            Adapter cluster,
            Object kind,
            String sender,
            String asker,
            String target,
            Map<String, SwimNode.Belief> news) {
        Map<String, SwimNode.Belief> beliefs = new LinkedHashMap<>();
        cluster.nodes.keySet().forEach(member -> beliefs.put(member, new SwimNode.Belief(0, named("alive"))));
        beliefs.putAll(news);
        return cluster.nodes.get("n1").receive(new SwimNode.Message(named(kind), sender, "n1", asker, target, beliefs));
    }

    static List<SwimNode.Message> ack(Adapter cluster, int period, boolean forwarded) {
        String target = cluster.pinged.get(period - 1);
        String helper = target.equals("n2") ? "n3" : "n2";
        return receive(cluster, "ack", forwarded ? helper : target, "n1", target, Map.of());
    }

    static List<String> pings(Adapter cluster, int periods) {
        List<String> pinged = new ArrayList<>();
        for (int period = 0; period < periods; period++) {
            beginPeriod(cluster).forEach(message -> pinged.add(message.to()));
            halfPeriod(cluster);
        }
        return pinged;
    }
}
