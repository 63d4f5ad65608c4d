import java.util.List;
import java.util.Map;

/*
 * Exercise 8.2: Merkle tree.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class Merkle {
    static final int POSITIONS = 65536;

    /** Node 1 is the root. The children of node i are 2 * i and 2 * i + 1. Leaf j is node 2^depth + j. */
    private final long[] hashes;

    private int told;

    public Merkle(Map<Integer, Integer> items, int depth) {
        hashes = new long[2 << depth];
    }

    public List<Integer> diff(Merkle other) {
        return List.of();
    }

    /** Returns a node's hash and counts the call. Do not change this method. */
    public long hashOf(int node) {
        told++;
        return hashes[node];
    }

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
