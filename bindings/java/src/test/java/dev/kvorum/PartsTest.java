package dev.kvorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.parts.Causality;
import dev.kvorum.parts.Compaction;
import dev.kvorum.parts.CompactionPicker;
import dev.kvorum.parts.Dot;
import dev.kvorum.parts.Env;
import dev.kvorum.parts.EvictionPolicy;
import dev.kvorum.parts.Filter;
import dev.kvorum.parts.Hint;
import dev.kvorum.parts.HintStore;
import dev.kvorum.parts.Node;
import dev.kvorum.parts.Placement;
import dev.kvorum.parts.ReadResolver;
import dev.kvorum.parts.Reply;
import dev.kvorum.parts.Resolution;
import dev.kvorum.parts.Run;
import dev.kvorum.parts.Stamp;
import dev.kvorum.parts.StampClock;
import dev.kvorum.parts.Suspicion;
import dev.kvorum.parts.TreeDifference;
import dev.kvorum.parts.Versions;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The engine's algorithms, written here as parts, leave the same trace; what a part does wrong is told. */
class PartsTest {

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** By the engine's own ring, asked from outside. */
    private static final Placement RING = (key, copies, members) -> {
        Ring.Builder builder = Ring.builder().seed(11);
        members.forEach(builder::add);
        try (Ring ring = builder.build()) {
            return ring.preferenceList(key, copies);
        }
    };

    /** The reply that has seen all that the others have; where there is none, they are merged. */
    private static final ReadResolver NEWEST = replies -> replies.stream()
            .filter(reply -> replies.stream().allMatch(other -> {
                VersionVector.Relation relation = reply.seen().compare(other.seen());
                return relation == VersionVector.Relation.EQUAL || relation == VersionVector.Relation.AFTER;
            }))
            .findFirst()
            .map(newest -> new Resolution(
                    newest.node(),
                    replies.stream()
                            .filter(reply -> !reply.seen().equals(newest.seen()))
                            .map(Reply::node)
                            .toList()));

    private static final class Phi implements Suspicion {
        private final Deque<Long> intervals = new ArrayDeque<>();
        private long last;

        Phi(long now) {
            last = now;
        }

        private double mean() {
            double sum = intervals.stream().mapToLong(Long::longValue).sum();
            return intervals.isEmpty() ? 1e9 : Math.max(sum * 1_000.0 / intervals.size(), 1e9);
        }

        @Override
        public void heartbeat(long now) {
            if (now < convictAt()) {
                intervals.addLast(Math.max(now - last, 0) / 1_000);
                if (intervals.size() > 1_000) {
                    intervals.removeFirst();
                }
            }
            restart(now);
        }

        @Override
        public void restart(long now) {
            last = Math.max(last, now);
        }

        @Override
        public double phi(long now) {
            return (now - last) / (mean() * Math.log(10));
        }

        @Override
        public long convictAt() {
            return last + (long) (8.0 * (mean() * Math.log(10)));
        }
    }

    private static byte[] union(List<byte[]> values) {
        Set<String> items = new TreeSet<>();
        for (byte[] value : values) {
            items.addAll(Arrays.asList(new String(value, StandardCharsets.UTF_8).split(",")));
        }
        items.remove("");
        return bytes(String.join(",", items));
    }

    private static final class Dotted implements Causality {
        @Override
        public Versions update(Versions versions, Dot dot, VersionVector context) {
            List<Dot> live = new ArrayList<>(versions.live());
            live.removeIf(context::covers);
            live.add(dot);
            return new Versions(versions.seen().join(context).see(dot), live);
        }

        @Override
        public Versions sync(Versions mine, Versions theirs) {
            List<Dot> live = new ArrayList<>();
            for (Dot dot : mine.live()) {
                if (theirs.live().contains(dot) || !theirs.seen().covers(dot)) {
                    live.add(dot);
                }
            }
            for (Dot dot : theirs.live()) {
                if (!mine.live().contains(dot) && !mine.seen().covers(dot)) {
                    live.add(dot);
                }
            }
            return new Versions(mine.seen().join(theirs.seen()), live);
        }
    }

    private static final class Hybrid implements StampClock {
        private Stamp last = new Stamp(0, 0);

        @Override
        public Stamp stamp(long nowMs) {
            last = nowMs > last.wallMs() ? new Stamp(nowMs, 0) : new Stamp(last.wallMs(), last.logical() + 1);
            return last;
        }

        @Override
        public void observe(Stamp seen, long nowMs) {
            Stamp other = new Stamp(seen.wallMs(), seen.logical());
            last = other.compareTo(last) > 0 ? other : last;
        }
    }

    private record Window(long windowMs) implements HintStore {
        @Override
        public boolean add(String target, byte[] key, OptionalLong oldestMs, long nowMs) {
            return oldestMs.isEmpty() || nowMs - oldestMs.getAsLong() <= windowMs;
        }

        @Override
        public List<Long> replay(String target, List<Hint> waiting, long nowMs) {
            return waiting.stream()
                    .filter(hint -> nowMs - hint.atMs() <= windowMs)
                    .map(Hint::number)
                    .toList();
        }

        @Override
        public void delivered(String target, List<Long> numbers) {}
    }

    private static final TreeDifference PLACE_BY_PLACE = (mine, theirs) -> IntStream.range(0, mine.length)
            .filter(place -> mine[place] != theirs[place])
            .boxed()
            .toList();

    private static final CompactionPicker FOUR_ALIKE = levels -> levels.get(0).size() < 4
            ? Optional.empty()
            : Optional.of(new Compaction(
                    Stream.concat(levels.get(0).stream(), levels.get(1).stream())
                            .map(Run::number)
                            .toList(),
                    1));

    /** All hashes, in order. */
    private static final class Exact implements Filter {
        @Override
        public byte[] build(long[] hashes, double bitsPerKey) {
            java.nio.ByteBuffer built = java.nio.ByteBuffer.allocate(Long.BYTES * hashes.length);
            Arrays.stream(hashes).forEach(built::putLong);
            return built.array();
        }

        @Override
        public boolean mayContain(byte[] built, long hash) {
            java.nio.LongBuffer hashes = java.nio.ByteBuffer.wrap(built).asLongBuffer();
            return IntStream.range(0, hashes.limit()).anyMatch(place -> hashes.get(place) == hash);
        }
    }

    private static final class Lru implements EvictionPolicy {
        private final LinkedHashSet<Integer> uses = new LinkedHashSet<>();

        @Override
        public void insert(int entry, long keyHash, long size) {
            uses.add(entry);
        }

        @Override
        public void hit(int entry) {
            uses.remove(entry);
            uses.add(entry);
        }

        @Override
        public void remove(int entry) {
            uses.remove(entry);
        }

        @Override
        public int victim() {
            return uses.iterator().next();
        }
    }

    private static String traceOf(ClusterConfig config) {
        try (Cluster cluster = Cluster.start(config.withZones(3).withSeed(11))) {
            String value = "x".repeat(400);
            PutOptions one = PutOptions.none().withWrite(1);
            for (int number = 0; number < 60; number++) {
                cluster.put("key" + number % 20, number + "," + value, one);
            }
            cluster.partition(List.of("n1", "n2"), List.of("n3", "n4", "n5"));
            for (int number = 0; number < 20; number++) {
                for (String via : List.of("n1", "n4")) {
                    try {
                        PutOptions there = one.withVia(via).withTimeout(Duration.ofMillis(100));
                        cluster.put("key" + number, via + number, there);
                    } catch (UnavailableException cutOff) {
                        assertSame(Code.UNAVAILABLE, cutOff.code());
                    }
                }
            }
            cluster.heal();
            cluster.kill("n3");
            cluster.runFor(Duration.ofSeconds(40));
            cluster.put("key1", "later");
            cluster.restart("n3");
            cluster.runFor(Duration.ofSeconds(10));
            for (int number = 0; number < 20; number++) {
                assertTrue(!cluster.get("key" + number).values().isEmpty());
            }
            cluster.checkConverged();
            return cluster.trace().hash();
        }
    }

    private static Arguments same(String part, UnaryOperator<ClusterConfig> builtIn, UnaryOperator<ClusterConfig> own) {
        return Arguments.of(part, builtIn, own);
    }

    static Stream<Arguments> parts() {
        UnaryOperator<ClusterConfig> usual = UnaryOperator.identity();
        UnaryOperator<ClusterConfig> small = config -> config.withMemtable(8192);
        return Stream.of(
                same("placement", usual, config -> config.withPlacement(RING)),
                same(
                        "resolver",
                        config -> config.withDigests(false).withConflict(Conflict.LWW),
                        config -> config.withDigests(false)
                                .withConflict(Conflict.LWW)
                                .withResolver(NEWEST)),
                same("compaction", small, config -> config.withMemtable(8192).withCompaction(FOUR_ALIKE)),
                same("filter", small, config -> config.withMemtable(8192).withFilter(new Exact())),
                same("detector", config -> config.withDetector("phi"), config -> config.withDetector(Phi::new)),
                same(
                        "conflict",
                        config -> config.withConflict(Conflict.MERGE),
                        config -> config.withConflict(PartsTest::union)),
                same("versions", usual, config -> config.withVersions(new Dotted())),
                same(
                        "clock",
                        config -> config.withConflict(Conflict.LWW),
                        config -> config.withConflict(Conflict.LWW).withClock(Hybrid::new)),
                same(
                        "hints",
                        config -> config.withHintWindow(Duration.ofSeconds(20)),
                        config -> config.withHintWindow(Duration.ofSeconds(20)).withHints(Window::new)),
                same(
                        "difference",
                        config -> config.withHints(false),
                        config -> config.withHints(false).withDifference(PLACE_BY_PLACE)),
                same("eviction", small, config -> config.withMemtable(8192).withEviction(bytes -> new Lru())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("parts")
    void theEnginesAlgorithmLeavesTheSameTraceAsAPart(
            String part, UnaryOperator<ClusterConfig> builtIn, UnaryOperator<ClusterConfig> own) {
        ClusterConfig usual = ClusterConfig.defaults();
        assertEquals(traceOf(builtIn.apply(usual)), traceOf(own.apply(usual)));
    }

    private record Message(String kind, long number, String key, Long version, String value) implements Serializable {}

    /** Each owner keeps the newest value; a majority of them answers reads and writes (Attiya, Bar-Noy, Dolev 1995). */
    private static final class Register implements Node {
        private static final class Asked {
            long request;
            String key;
            String value;
            Map<String, Message> told = new HashMap<>();
            Message back;
        }

        private final Env env;
        private final Map<String, Message> held = new HashMap<>();
        private final Map<Long, Asked> asked = new HashMap<>();
        private long number;

        Register(Env env) {
            this.env = env;
            env.load().forEach((key, value) -> held.put(key, (Message) value));
            number = env.random().nextInt() * 1_000_000L;
        }

        @Override
        public void onRequest(long request, String op, byte[] key, byte[] value) {
            Asked next = new Asked();
            next.request = request;
            next.key = new String(key, StandardCharsets.UTF_8);
            next.value = op.equals("put") ? new String(value, StandardCharsets.UTF_8) : null;
            asked.put(++number, next);
            tell(new Message("read", number, next.key, null, null));
        }

        private void tell(Message message) {
            env.owners(bytes(message.key)).forEach(owner -> env.send(owner, message));
        }

        @Override
        public void onMessage(String sender, Object told) {
            Message message = (Message) told;
            Message here = held.get(message.key);
            switch (message.kind) {
                case "read" -> {
                    Long version = here == null ? 0L : here.version;
                    String value = here == null ? null : here.value;
                    env.send(sender, new Message("held", message.number, message.key, version, value));
                }
                case "write" -> {
                    if (here == null || here.version < message.version) {
                        held.put(message.key, message);
                        env.save(message.key, message);
                    }
                    env.send(sender, new Message("kept", message.number, message.key, null, null));
                }
                default -> answer(sender, message);
            }
        }

        private void answer(String sender, Message message) {
            Asked of = asked.get(message.number);
            if (of == null || message.kind.equals("held") != (of.back == null)) {
                return;
            }
            of.told.put(sender, message);
            if (of.told.size() < 2) {
                return;
            }
            if (of.back == null) {
                Message newest = of.told.values().stream()
                        .max(java.util.Comparator.comparing(Message::version))
                        .orElseThrow();
                boolean put = of.value != null;
                of.back = new Message(
                        "write",
                        message.number,
                        of.key,
                        put ? newest.version + 1 : newest.version,
                        put ? of.value : newest.value);
                of.told.clear();
                tell(of.back);
            } else {
                asked.remove(message.number);
                boolean found = of.value == null && of.back.value != null;
                env.reply(of.request, found ? new byte[][] {bytes(of.back.value)} : new byte[0][]);
            }
        }

        @Override
        public void onTimer() {}
    }

    private static String historyOf(long seed) {
        ClusterConfig config = ClusterConfig.defaults().withSeed(seed).withNode(Register::new);
        try (Cluster cluster = Cluster.start(config)) {
            for (int number = 0; number < 30; number++) {
                if (number % 10 == 3) {
                    cluster.kill("n2");
                }
                if (number % 10 == 7) {
                    cluster.restart("n2");
                }
                cluster.put("seat" + number % 3, "" + number, PutOptions.none().withVia("n1"));
                assertEquals(
                        List.of("" + number),
                        cluster.get("seat" + number % 3, GetOptions.none().withVia("n4"))
                                .strings());
            }
            cluster.checkLinearizable();
            assertThrows(CheckFailedException.class, cluster::checkConverged);
            return cluster.trace().hash();
        }
    }

    @Test
    void aWholeNodeKeepsRegistersThroughKillsAndRunsTheSameForOneSeed() {
        assertEquals(historyOf(5), historyOf(5));
        assertNotEquals(historyOf(5), historyOf(6));
    }

    @Test
    void anExceptionEndsTheRequestKeepsItsFramesAndTheClusterGoesOn() {
        RuntimeException mine = new IllegalStateException("mine");
        boolean[] fails = {true};
        Placement part = (key, copies, members) -> {
            if (fails[0]) {
                throw mine;
            }
            return List.of("n1", "n2", "n3");
        };
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(part))) {
            PartFailedException failed = assertThrows(PartFailedException.class, () -> cluster.put("cart", "milk"));
            assertTrue(failed.getMessage().contains("placement.owners(\"cart\", 3, "), failed.getMessage());
            assertTrue(failed.getMessage().endsWith("raised java.lang.IllegalStateException: mine"));
            assertSame(mine, failed.getCause());
            fails[0] = false;
            cluster.put("cart", "milk");
            assertEquals(List.of("milk"), cluster.get("cart").strings());
        }
    }

    @Test
    void aPlacementThatThrowsForOneKeyFailsNoOtherKey() {
        Placement part = (key, copies, members) -> {
            if (key[0] == 'b') {
                throw new IllegalStateException("no place for it");
            }
            return List.of("n1", "n2", "n3");
        };
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(part))) {
            assertThrows(PartFailedException.class, () -> cluster.put("bad", "1"));
            cluster.put("good", "1");
            cluster.runFor(Duration.ofSeconds(5));
            assertEquals(List.of("1"), cluster.get("good").strings());
            assertThrows(PartFailedException.class, () -> cluster.get("bad"));
        }
    }

    @Test
    void anAnswerThatMakesNoSenseIsToldWithWhatWasWanted() {
        Placement part = (key, copies, members) -> List.of("n1");
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(part))) {
            PartFailedException failed = assertThrows(PartFailedException.class, () -> cluster.put("cart", "milk"));
            assertTrue(failed.getMessage().contains("must be a list of 3 distinct members"), failed.getMessage());
        }
    }

    @Test
    void aPartCannotCallItsCluster() {
        Cluster[] clusters = new Cluster[1];
        Placement part = (key, copies, members) -> clusters[0].owners(key);
        try (Cluster cluster = Cluster.start(ClusterConfig.defaults().withPlacement(part))) {
            clusters[0] = cluster;
            PartFailedException failed = assertThrows(PartFailedException.class, () -> cluster.put("cart", "milk"));
            assertTrue(failed.getMessage().contains("cannot call a cluster"), failed.getMessage());
        }
    }

    @Test
    void anInterruptEndsARunAndTheClusterGoesOn() throws InterruptedException {
        try (Cluster cluster = Cluster.start()) {
            Thread runs = Thread.currentThread();
            Thread interrupts = new Thread(() -> {
                try {
                    Thread.sleep(200);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                runs.interrupt();
            });
            interrupts.start();
            assertThrows(CallInterruptedException.class, () -> cluster.runFor(Duration.ofDays(10)));
            assertTrue(Thread.interrupted());
            interrupts.join();
            cluster.put("cart", "milk");
        }
    }
}
