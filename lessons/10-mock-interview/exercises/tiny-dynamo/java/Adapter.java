import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Runs instances of the learner's node class and returns their actions as data. */
final class Adapter {
    private static final int MESSAGE_BYTES_MAX = 16 << 10;
    private static final int DISK_BYTES_MAX = 64 << 10;

    private Adapter() {}

    static final class Cluster {
        final Map<String, List<String>> owners;
        final long seed;
        final Map<String, Machine> machines = new TreeMap<>();
        final List<byte[]> messages = new ArrayList<>();
        /** The actions caused by each event in the last call. */
        List<List<Object>> done = new ArrayList<>();

        Cluster(Map<String, List<String>> owners, long seed) {
            this.owners = owners;
            this.seed = seed;
        }
    }

    /** The machine that a node runs on. Its state survives a restart. */
    static final class Machine implements TinyDynamo.Env {
        private final Cluster cluster;
        private final String name;
        private final Map<String, byte[]> disk = new TreeMap<>();
        private RandomGenerator random = new Random(0);
        private long lives;
        private long wall;
        /** The number of actions left before the node is killed. A negative number means no limit. */
        private long left = -1;

        private TinyDynamo node;

        Machine(Cluster cluster, String name) {
            this.cluster = cluster;
            this.name = name;
        }

        void start() {
            lives++;
            left = -1;
            random = new Random(31 * (31 * cluster.seed + name.hashCode()) + lives);
            node = new TinyDynamo(this);
        }

        /** Records an action and returns true, unless the node has been killed. */
        private boolean happens(Object... effect) {
            if (left == 0) {
                return false;
            }
            left = Math.max(left - 1, -1);
            cluster.done.get(cluster.done.size() - 1).add(Arrays.asList(effect));
            return true;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public List<String> owners(String cart) {
            return List.copyOf(cluster.owners.get(cart));
        }

        @Override
        public long clock() {
            return wall;
        }

        @Override
        public void send(String to, Serializable message) {
            if (!cluster.machines.containsKey(to)) {
                throw new IllegalArgumentException("there is no node " + to);
            }
            byte[] data = bytes(message);
            if (data.length > MESSAGE_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "message too large: " + data.length + " bytes, limit " + MESSAGE_BYTES_MAX);
            }
            String kind = message.getClass().getSimpleName();
            if (happens("send", to, (long) cluster.messages.size(), kind)) {
                cluster.messages.add(data);
            }
        }

        @Override
        public void save(String key, Serializable value) {
            byte[] data = bytes(value);
            int others = disk.entrySet().stream()
                    .filter(entry -> !entry.getKey().equals(key))
                    .mapToInt(entry -> entry.getValue().length)
                    .sum();
            if (others + data.length > DISK_BYTES_MAX) {
                throw new IllegalStateException("the disk is full: the limit is " + (DISK_BYTES_MAX >> 10) + " KiB");
            }
            if (happens("save", key)) {
                disk.put(key, data);
            }
        }

        @Override
        public Map<String, Object> load() {
            Map<String, Object> all = new TreeMap<>();
            disk.forEach((key, data) -> all.put(key, value(data)));
            return all;
        }

        @Override
        public void reply(long request, Collection<String> items) {
            happens("reply", request, new ArrayList<>(new TreeSet<>(items)));
        }

        @Override
        public void fail(long request) {
            happens("fail", request);
        }
    }

    static Cluster make(List<String> names, Map<String, List<String>> owners, long seed) {
        Cluster cluster = new Cluster(owners, seed);
        names.forEach(name -> cluster.machines.put(name, new Machine(cluster, name)));
        return cluster;
    }

    /** Delivers each event to its node and returns the actions that it caused. */
    static List<List<Object>> run(Cluster cluster, List<List<Object>> events) {
        cluster.done = new ArrayList<>();
        for (List<Object> event : events) {
            Machine machine = cluster.machines.get((String) event.get(0));
            machine.wall = (Long) event.get(1);
            cluster.done.add(new ArrayList<>());
            happen(cluster, machine, (String) event.get(2), event.subList(3, event.size()));
            if (machine.left == 0 && machine.node != null) {
                machine.node = null;
                cluster.done.get(cluster.done.size() - 1).add(List.of("dies"));
            }
        }
        return cluster.done;
    }

    private static void happen(Cluster cluster, Machine machine, String kind, List<Object> about) {
        if (kind.equals("start")) {
            machine.start();
        } else if (kind.equals("kill")) {
            machine.left = (Long) about.get(0);
        } else if (machine.node == null) {
            return;
        } else if (kind.equals("request")) {
            machine.node.onRequest(
                    (Long) about.get(0), named(about.get(1)), (String) about.get(2), (String) about.get(3));
        } else if (kind.equals("message")) {
            int message = ((Long) about.get(1)).intValue();
            machine.node.onMessage((String) about.get(0), value(cluster.messages.get(message)));
        } else {
            machine.node.onTimer();
        }
    }

    /** Returns the actions of the last call, up to the point where it threw an exception. */
    static List<List<Object>> done(Cluster cluster) {
        return cluster.done;
    }

    /** Returns each replica's items for each cart, ordered by cart and then by replica. */
    static List<List<String>> held(Cluster cluster) {
        List<List<String>> held = new ArrayList<>();
        new TreeMap<>(cluster.owners)
                .forEach((cart, owners) -> owners.forEach(owner -> held.add(new ArrayList<>(
                        new TreeSet<>(cluster.machines.get(owner).node.items(cart))))));
        return held;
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

    /** Returns the word that the checks use for an enum constant, such as "add" for {@code ADD}. */
    private static String word(Object name) {
        return name instanceof Enum<?> constant
                ? constant.name().toLowerCase(Locale.ROOT).replace('_', '-')
                : (String) name;
    }

    /** Returns the contents of every message, in the order in which they were sent. */
    static List<String> describe(Cluster cluster) throws ReflectiveOperationException {
        List<String> all = new ArrayList<>();
        for (byte[] data : cluster.messages) {
            all.add(contents(value(data)));
        }
        return all;
    }

    private static String contents(Object message) throws ReflectiveOperationException {
        Class<?> type = message.getClass();
        if (message instanceof Object[] items) {
            return Arrays.deepToString(items);
        } else if (type.getMethod("toString").getDeclaringClass() != Object.class) {
            return message.toString();
        }
        List<String> fields = new ArrayList<>();
        for (var field : type.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                fields.add(field.getName() + "=" + field.get(message));
            }
        }
        return type.getSimpleName() + fields;
    }

    private static byte[] bytes(Object value) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException wrong) {
            throw new UncheckedIOException("the value is not serializable", wrong);
        }
        return bytes.toByteArray();
    }

    private static Object value(byte[] data) {
        try (var in = new ObjectInputStream(new ByteArrayInputStream(data))) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException wrong) {
            throw new IllegalStateException(wrong);
        }
    }
}
