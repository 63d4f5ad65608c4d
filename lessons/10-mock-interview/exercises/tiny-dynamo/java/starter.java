import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/*
 * Exercise 10.3: build a Dynamo-style store.
 *
 * {{task}}
 */
public class TinyDynamo {
    /** What a client asks for. Do not change this enum. */
    public enum Op {
        ADD,
        REMOVE,
        GET
    }

    private final Env env;

    public TinyDynamo(Env env) {
        this.env = env;
    }

    /** Handles a client request. */
    public void onRequest(long request, Op op, String cart, String item) {}

    /** Handles a message that a node sent with {@code env.send}. */
    public void onMessage(String sender, Object message) {}

    /** Runs every 200 ms. */
    public void onTimer() {}

    /** Returns the items in the cart, using only this node's local data. */
    public Set<String> items(String cart) {
        return Set.of();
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
