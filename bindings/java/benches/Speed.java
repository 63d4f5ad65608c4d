import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import dev.kvorum.Durability;
import dev.kvorum.Member;
import dev.kvorum.Ring;
import dev.kvorum.Scan;
import dev.kvorum.Store;
import dev.kvorum.parts.Placement;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * What Kvorum costs from Java, each figure as a ratio to something measured in the same run. The rounds of two rivals take
 * turns, and their medians are compared. Writes reach the system, and are not synced.
 *
 * <pre>
 * mvn -q dependency:copy -Dartifact=org.rocksdb:rocksdbjni:10.4.2:jar:linux64 -DoutputDirectory=/tmp/peers
 * java -cp "bindings/java/target/kvorum.jar:/tmp/peers/*" bindings/java/benches/Speed.java
 * </pre>
 */
public class Speed {
    static final int ROUNDS = 9;
    static final int CALLS = 1_000_000;
    static final int REQUESTS = 3_000;
    static final byte[] VALUE = new byte[100];
    static final List<byte[]> KEYS = IntStream.range(0, 50_000)
            .mapToObj(number -> "item:%011d".formatted(number).getBytes(StandardCharsets.UTF_8))
            .collect(Collectors.toList());
    static final MethodHandle NOTHING = nothing();

    interface Work {
        void run() throws Throwable;
    }

    /** The native method that finds no memory at address 0, and returns at once. */
    static MethodHandle nothing() {
        try {
            Class<?> scratch = Class.forName("dev.kvorum.internal.Scratch");
            Method perform = scratch.getDeclaredMethod(
                    "perform", int.class, long.class, long.class, int.class, int.class, int.class);
            perform.setAccessible(true);
            return MethodHandles.lookup().unreflect(perform);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    static void measure(String name, Work ours, Work theirs, String wanted) throws Throwable {
        double[][] times = new double[2][ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            for (int side = 0; side < 2; side++) {
                long start = System.nanoTime();
                (side == 0 ? ours : theirs).run();
                times[side][round] = System.nanoTime() - start;
            }
        }
        Arrays.sort(times[0]);
        Arrays.sort(times[1]);
        System.out.printf("%-46s %5.2f   %s%n", name, times[0][ROUNDS / 2] / times[1][ROUNDS / 2], wanted);
    }

    static void requests(ClusterConfig config) {
        try (Cluster cluster = Cluster.start(config)) {
            for (int number = 0; number < REQUESTS; number++) {
                cluster.put(KEYS.get(number % 500), VALUE);
                cluster.get(KEYS.get(number % 500));
            }
        }
    }

    /** The engine's own ring, asked from Java. */
    record OwnRing(Ring ring) implements Placement {
        @Override
        public List<String> owners(byte[] key, int copies, List<Member> members) {
            return ring.preferenceList(key, copies);
        }
    }

    public static void main(String[] args) throws Throwable {
        ClusterConfig usual = ClusterConfig.defaults().withNodes(5).withSeed(7);
        ClusterConfig own = usual.withPlacement(new OwnRing(Ring.of(5, 16, 0)));
        measure(
                "a cluster with a placement in Java / built in",
                () -> requests(own),
                () -> requests(usual),
                "at most 2");

        Path folder = Files.createTempDirectory("speed");
        Collections.shuffle(KEYS, new Random(7));
        try (Options options = new Options().setCreateIfMissing(true);
                WriteOptions write = new WriteOptions();
                RocksDB theirs = RocksDB.open(options, folder.resolve("rocksdb").toString());
                Store ours = Store.open(folder.resolve("kvorum"), Durability.OS)) {
            for (byte[] key : KEYS) {
                ours.put(key, VALUE);
                theirs.put(key, VALUE);
            }
            long[] bytes = new long[1];
            measure(
                    "Store.scan / rocksdbjni",
                    () -> {
                        try (Scan scan = ours.scan()) {
                            scan.forEach(pair -> bytes[0] += pair.key().length + pair.value().length);
                        }
                    },
                    () -> {
                        try (RocksIterator scan = theirs.newIterator()) {
                            for (scan.seekToFirst(); scan.isValid(); scan.next()) {
                                bytes[0] += scan.key().length + scan.value().length;
                            }
                        }
                    },
                    "at most 1");
            measure(
                    "Store.put / rocksdbjni",
                    () -> KEYS.forEach(key -> ours.put(key, VALUE)),
                    () -> {
                        for (byte[] key : KEYS) {
                            theirs.put(key, VALUE);
                        }
                    },
                    "at most 1");
            Work gets = () -> KEYS.forEach(ours::get);
            measure(
                    "Store.get / rocksdbjni",
                    gets,
                    () -> {
                        for (byte[] key : KEYS) {
                            theirs.get(key);
                        }
                    },
                    "at most 1");
            measure(
                    "Store.batch of 1000 / rocksdbjni",
                    () -> {
                        for (int first = 0; first < KEYS.size(); first += 1000) {
                            var batch = ours.batch();
                            KEYS.subList(first, first + 1000).forEach(key -> batch.put(key, VALUE));
                            batch.write();
                        }
                    },
                    () -> {
                        for (int first = 0; first < KEYS.size(); first += 1000) {
                            try (WriteBatch batch = new WriteBatch()) {
                                for (byte[] key : KEYS.subList(first, first + 1000)) {
                                    batch.put(key, VALUE);
                                }
                                theirs.write(write, batch);
                            }
                        }
                    },
                    "at most 1");
            // Of a thousand keys, so that the memory's own delays are not counted as the call's.
            List<byte[]> few = KEYS.subList(0, 1000);
            measure(
                    "Store.get / a native call that does nothing",
                    () -> {
                        for (int call = 0; call < CALLS; call++) {
                            ours.get(few.get(call % 1000));
                        }
                    },
                    () -> {
                        for (int call = 0; call < CALLS; call++) {
                            int ignored = (int) NOTHING.invokeExact(0, 0L, 0L, 0, 0, 0);
                        }
                    },
                    "at most 20");
        }
    }
}
