import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Exercise 10.3: build a Dynamo-style store. This class is one node. */
public class TinyDynamo {
    /** A request fails after this many timer ticks of 200 ms each. */
    private static final int PATIENCE = 9;

    /** What a client asks for. Do not change this enum. */
    public enum Op {
        ADD,
        REMOVE,
        GET
    }

    record Version(long counter, String node) implements Comparable<Version>, Serializable {
        private static final Comparator<Version> ORDER =
                Comparator.comparingLong(Version::counter).thenComparing(Version::node);

        @Override
        public int compareTo(Version other) {
            return ORDER.compare(this, other);
        }
    }

    /** An item's latest state. A removed item stays as a tombstone, so a stale replica can't bring it back. */
    record Entry(Version version, boolean present) implements Serializable {}

    /** The entries of a cart, by item. */
    record Cart(TreeMap<String, Entry> entries) implements Serializable {
        static final Cart EMPTY = new Cart(new TreeMap<>());

        /** Merges carts by keeping the entry with the highest version for each item. */
        static Cart newest(Collection<Cart> carts) {
            TreeMap<String, Entry> merged = new TreeMap<>();
            for (Cart cart : carts) {
                cart.entries.forEach((item, entry) -> merged.merge(
                        item, entry, (one, other) -> one.version.compareTo(other.version) < 0 ? other : one));
            }
            return new Cart(merged);
        }

        Set<String> present() {
            Set<String> items = new TreeSet<>(entries.keySet());
            items.removeIf(item -> !entries.get(item).present);
            return items;
        }
    }

    sealed interface Question extends Serializable {}

    /** Asks a replica for its copy of a cart. */
    record Read(long request, String cart) implements Question {}

    /** Asks a replica to store entries. */
    record Write(long request, String cart, Cart entries) implements Question {}

    /** The response to a {@link Read}. */
    record Held(long request, Cart entries) implements Serializable {}

    /** The acknowledgment of a {@link Write}. */
    record Kept(long request) implements Serializable {}

    /** Sends one replica's copy of a cart to another replica. */
    record Repair(String cart, Cart entries) implements Serializable {}

    /** A request in progress. It reads from a majority. A change then writes to a majority. */
    private static final class Pending {
        final Op op;
        final String cart;
        final String item;
        final Map<String, Cart> answers = new HashMap<>();
        Question question;
        int timers;

        Pending(Op op, String cart, String item, Question question) {
            this.op = op;
            this.cart = cart;
            this.item = item;
            this.question = question;
        }
    }

    private final Env env;
    private final Map<String, Cart> carts = new TreeMap<>();
    private final Map<Long, Pending> pending = new TreeMap<>();
    /** The highest version number that this node has used. Numbers are never reused. */
    private long counter;

    public TinyDynamo(Env env) {
        this.env = env;
        env.load().forEach((key, value) -> {
            if (value instanceof Cart cart) {
                carts.put(key, cart);
            } else {
                counter = (Long) value;
            }
        });
    }

    public void onRequest(long request, Op op, String cart, String item) {
        pending.put(request, new Pending(op, cart, item, new Read(request, cart)));
        ask(pending.get(request));
    }

    /** Sends the request to every replica that has not responded yet. */
    private void ask(Pending asked) {
        for (String owner : env.owners(asked.cart)) {
            if (!asked.answers.containsKey(owner)) {
                env.send(owner, asked.question);
            }
        }
    }

    public void onMessage(String sender, Object message) {
        if (message instanceof Read read) {
            env.send(sender, new Held(read.request, held(read.cart)));
        } else if (message instanceof Write write) {
            keep(write.cart, write.entries);
            env.send(sender, new Kept(write.request));
        } else if (message instanceof Held held) {
            answered(held.request, Read.class, sender, held.entries);
        } else if (message instanceof Kept kept) {
            answered(kept.request, Write.class, sender, Cart.EMPTY);
        } else if (message instanceof Repair repair) {
            keep(repair.cart, repair.entries);
        }
    }

    private Cart held(String cart) {
        return carts.getOrDefault(cart, Cart.EMPTY);
    }

    private void keep(String cart, Cart entries) {
        Cart merged = Cart.newest(List.of(held(cart), entries));
        if (!merged.equals(held(cart))) {
            carts.put(cart, merged);
            env.save(cart, merged);
        }
    }

    private void answered(long request, Class<? extends Question> question, String sender, Cart entries) {
        Pending asked = pending.get(request);
        if (asked == null || !question.isInstance(asked.question)) {
            return; // Ignore a late response.
        }
        asked.answers.put(sender, entries);
        if (2 * asked.answers.size() <= env.owners(asked.cart).size()) {
            return;
        }
        if (asked.op == Op.GET || asked.question instanceof Write) {
            pending.remove(request);
            env.reply(request, Cart.newest(asked.answers.values()).present());
        } else {
            write(request, asked);
        }
    }

    /** Writes the item with a version higher than any that the majority returned. */
    private void write(long request, Pending asked) {
        for (Entry entry : Cart.newest(asked.answers.values()).entries.values()) {
            counter = Math.max(counter, entry.version.counter);
        }
        counter++;
        env.save("counter", counter);
        Entry entry = new Entry(new Version(counter, env.name()), asked.op == Op.ADD);
        asked.question = new Write(request, asked.cart, new Cart(new TreeMap<>(Map.of(asked.item, entry))));
        asked.answers.clear();
        ask(asked);
    }

    public void onTimer() {
        for (long request : List.copyOf(pending.keySet())) {
            Pending asked = pending.get(request);
            asked.timers++;
            if (asked.timers < PATIENCE) {
                ask(asked);
            } else {
                pending.remove(request);
                env.fail(request);
            }
        }
        repair();
    }

    /** Picks a random cart and sends this node's copy to the other replicas. */
    private void repair() {
        if (carts.isEmpty()) {
            return;
        }
        List<String> names = new ArrayList<>(carts.keySet());
        String cart = names.get(env.random().nextInt(names.size()));
        for (String owner : env.owners(cart)) {
            if (!owner.equals(env.name())) {
                env.send(owner, new Repair(cart, held(cart)));
            }
        }
    }

    public Set<String> items(String cart) {
        return held(cart).present();
    }

    /** The node's only access to the outside world. Do not change this interface. */
    public interface Env {
        /** Returns this node's name. */
        String name();

        /**
         * Use this for all random choices. When you send messages in a loop, iterate over a list. The order of
         * {@code Set.of} and {@code Map.of} changes on every run, so a seed could not reproduce a failure.
         */
        RandomGenerator random();

        /** Returns the cart's replicas. Every node gets the same list. */
        List<String> owners(String cart);

        /** Returns this node's clock in milliseconds. The clock can be wrong and can jump. */
        long clock();

        /** Sends a copy of the message, which can contain numbers, strings, records and collections. */
        void send(String to, Serializable message);

        /** Saves a copy of the value to disk, replacing any previous value for this key. */
        void save(String key, Serializable value);

        /** Returns everything that this node has saved to disk. */
        Map<String, Object> load();

        /** Tells the client that its request succeeded. For a get, pass the cart's items. */
        void reply(long request, Collection<String> items);

        /** Tells the client that the outcome of its request is unknown. */
        void fail(long request);
    }
}
