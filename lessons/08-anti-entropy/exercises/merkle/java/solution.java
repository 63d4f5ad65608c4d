import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Exercise 8.2: Merkle tree. */
public class Merkle {
    static final int POSITIONS = 65536;

    /** Node 1 is the root. The children of node i are 2 * i and 2 * i + 1. Leaf j is node 2^depth + j. */
    private final long[] hashes;

    // begin solution
    private final int leaves;
    // end solution
    private int told;

    public Merkle(Map<Integer, Integer> items, int depth) {
        // begin solution
        leaves = 1 << depth;
        hashes = new long[2 * leaves];
        new TreeMap<>(items).forEach((position, version) -> {
            int leaf = leaves + position * leaves / POSITIONS;
            hashes[leaf] = hash64(hashes[leaf], position, version);
        });
        for (int node = leaves - 1; node > 0; node--) {
            hashes[node] = hash64(hashes[2 * node], hashes[2 * node + 1]);
        }
        // end solution
        // starter: hashes = new long[2 << depth];
    }

    public List<Integer> diff(Merkle other) {
        // begin solution
        List<Integer> differing = differing(IntStream.of(1), other);
        while (!differing.isEmpty() && differing.get(0) < leaves) {
            IntStream below = differing.stream().flatMapToInt(node -> IntStream.of(2 * node, 2 * node + 1));
            differing = differing(below, other);
        }
        return differing.stream().map(node -> node - leaves).toList();
    }

    private List<Integer> differing(IntStream nodes, Merkle other) {
        return nodes.filter(node -> other.hashOf(node) != hashes[node]).boxed().toList();
        // end solution
        // starter: return List.of();
    }

    /** Returns a node's hash and counts the call. Do not change this method. */
    public long hashOf(int node) {
        told++;
        return hashes[node];
    }

    /** Returns the number of calls to {@code hashOf}. Do not change this method. */
    public int told() {
        return told;
    }

    /** Hashes a sequence of numbers to one 64-bit value. Do not change this method. */
    static long hash64(long... numbers) {
        long h = 0xCBF29CE484222325L;
        for (long number : numbers) {
            h = (h ^ number) * 0xFF51AFD7ED558CCDL;
            h ^= h >>> 32;
        }
        return h;
    }
}
