import java.util.*;

/** How many keys move when a fifth node joins? Change VNODES or NODES, and run it again. */
public class Playground {
    static final int NODES = 4;
    static final int VNODES = 100;
    static final int KEYS = 5_000;

    static long position(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes()).getMostSignificantBits();
    }

    static TreeMap<Long, Integer> ring(int nodes) {
        TreeMap<Long, Integer> ring = new TreeMap<>();
        for (int node = 0; node < nodes; node++) {
            for (int vnode = 0; vnode < VNODES; vnode++) {
                ring.put(position("n" + node + "#" + vnode), node);
            }
        }
        return ring;
    }

    static int owner(TreeMap<Long, Integer> ring, long position) {
        Map.Entry<Long, Integer> next = ring.ceilingEntry(position);
        return (next != null ? next : ring.firstEntry()).getValue();
    }

    public static void main(String[] args) {
        TreeMap<Long, Integer> before = ring(NODES);
        TreeMap<Long, Integer> after = ring(NODES + 1);
        int byModulo = 0;
        int byRing = 0;
        for (int number = 0; number < KEYS; number++) {
            long position = position("cart-" + number);
            byModulo += Math.floorMod(position, NODES) != Math.floorMod(position, NODES + 1) ? 1 : 0;
            byRing += owner(before, position) != owner(after, position) ? 1 : 0;
        }
        System.out.printf("hash mod N: %d%% of the keys move%n", 100 * byModulo / KEYS);
        System.out.printf("consistent hashing: %d%% of the keys move%n", 100 * byRing / KEYS);
    }
}
