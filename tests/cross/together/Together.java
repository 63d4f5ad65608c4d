import dev.kvorum.Cluster;
import dev.kvorum.ClusterConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Runs a script on all six solutions, and then again with a bug in each one. together.py prints the same. */
public class Together {
    static class RingThatIgnoresKeys extends Ring {
        @Override
        public List<String> preferenceList(byte[] key, int n, Function<String, String> zoneOf) {
            return super.preferenceList(new byte[] {'a'}, n, zoneOf);
        }
    }

    static class ResolveWithoutRepair {
        static Optional<ResolveRead.ReadPlan> resolveRead(List<ResolveRead.Held> replies, int r) {
            return ResolveRead.resolveRead(replies, r).map(plan -> new ResolveRead.ReadPlan(plan.value(), List.of()));
        }
    }

    static class BloomThatRejectsAll extends Bloom {
        BloomThatRejectsAll(int keys, int bitsPerKey) {
            super(keys, bitsPerKey);
        }

        @Override
        public boolean mayContain(byte[] key) {
            return false;
        }
    }

    static class VectorsThatNeverConflict extends VersionVector {
        public static Order compare(Map<String, Integer> a, Map<String, Integer> b) {
            return Order.BEFORE;
        }
    }

    static class HintStoreThatForgets extends HintStore {
        HintStoreThatForgets(long windowMs) {
            super(windowMs);
        }

        @Override
        public List<Hint> replay(String target, long now) {
            return List.of();
        }
    }

    static class MerkleThatFindsNothing extends Merkle {
        MerkleThatFindsNothing(Map<Integer, Integer> items, int depth) {
            super(items, depth);
        }

        @Override
        public List<Integer> diff(Merkle other) {
            return List.of();
        }
    }

    public static void main(String[] args) throws IOException {
        List<String> lines = Files.readAllLines(Path.of(args[0]));
        ClusterConfig sound = ClusterConfig.defaults()
                .withSeed(7)
                .withMemtable(2048)
                .withRepair(Duration.ofSeconds(5))
                .withPlacement(Ring.class)
                .withResolver(ResolveRead.class)
                .withFilter(Bloom.class)
                .withVersions(VersionVector.class)
                .withHints(HintStore.class)
                .withDifference(Merkle.class);
        run("none", sound, lines);
        run("placement", sound.withPlacement(RingThatIgnoresKeys.class), lines);
        run("resolver", sound.withResolver(ResolveWithoutRepair.class), lines);
        run("filter", sound.withFilter(BloomThatRejectsAll.class), lines);
        run("versions", sound.withVersions(VectorsThatNeverConflict.class), lines);
        run("hints", sound.withHints(HintStoreThatForgets.class), lines);
        run("difference", sound.withDifference(MerkleThatFindsNothing.class), lines);
    }

    static void run(String name, ClusterConfig config, List<String> lines) {
        try (Cluster cluster = Cluster.start(config)) {
            String result = lines.stream()
                    .filter(line -> !cluster.script(line).ok())
                    .findFirst()
                    .map(line -> "failed at " + line)
                    .orElse("passed");
            System.out.println(name + ": " + result + " " + cluster.trace().hash());
        }
    }
}
