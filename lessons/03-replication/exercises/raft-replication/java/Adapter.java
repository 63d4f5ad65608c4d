import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Runs the learner's Raft node, alone or in a cluster, and returns its actions as data. */
final class Adapter {
    /** The longest election timeout, plus one tick of slack. */
    private static final int TICKS_MAX = 11;

    private Adapter() {}

    /** The machine that a node runs on. Its disk survives a restart. */
    static final class Machine implements RaftReplication.Env {
        private final String name;
        private final List<String> peers;
        private final long seed;
        private final List<String> applied = new ArrayList<>();
        private final List<RaftReplication.Message> sent = new ArrayList<>();
        private RaftReplication.PersistentState disk;
        private RaftReplication node;
        private RandomGenerator random;
        private long starts;
        /** The actions since the last call to {@code take}. */
        private List<List<Object>> actions = new ArrayList<>();
        /** The number of actions left before the node is killed. A negative number means no limit. */
        private long left = -1;

        Machine(String name, List<String> names, long seed, List<RaftReplication.Entry> log) {
            this.name = name;
            this.peers = names.stream().filter(other -> !other.equals(name)).toList();
            this.seed = seed;
            int term = log.isEmpty() ? 0 : log.get(log.size() - 1).term();
            this.disk = new RaftReplication.PersistentState(term, null, log);
        }

        void start() {
            starts++;
            left = -1;
            applied.clear();
            random = new SplittableRandom(1009 * (1009 * seed + name.hashCode()) + starts);
            node = new RaftReplication(this);
        }

        /** Records an action and returns true, unless the node has been killed. */
        private boolean happens(List<Object> action) {
            if (left == 0) {
                return false;
            }
            left = Math.max(left - 1, -1);
            return actions.add(action);
        }

        List<Object> status() {
            return action("status", node.role().name().toLowerCase(Locale.ROOT), node.currentTerm());
        }

        List<List<Object>> take() {
            List<List<Object>> taken = actions;
            actions = new ArrayList<>();
            return taken;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public List<String> peers() {
            return peers;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public void send(String to, RaftReplication.Message message) {
            if (!peers.contains(to)) {
                throw new IllegalArgumentException(name + " can send only to its peers, not to " + to);
            }
            List<Object> action = action("send", to, message.getClass().getSimpleName(), message.term());
            action.addAll(fieldsAfterTerm(message));
            if (happens(action)) {
                sent.add(message);
            }
        }

        @Override
        public void apply(int index, String command) {
            if (happens(action("apply", index, command))) {
                applied.add(command);
            }
        }

        @Override
        public void save(RaftReplication.PersistentState state) {
            if (happens(saveAction(state))) {
                disk = state;
            }
        }

        @Override
        public RaftReplication.PersistentState load() {
            return disk;
        }
    }

    /** Runs one node, n1, and plays its peers. */
    static final class Driver {
        private final Machine machine;

        Driver(int size, List<RaftReplication.Entry> log) {
            List<String> names =
                    IntStream.rangeClosed(1, size).mapToObj(n -> "n" + n).toList();
            machine = new Machine("n1", names, 1, log);
            machine.start();
            machine.take();
        }

        /** Returns the node's actions since the last report, followed by its role and term. */
        private List<List<Object>> report() {
            List<List<Object>> actions = machine.take();
            actions.add(machine.status());
            return actions;
        }

        private List<List<Object>> deliver(String sender, RaftReplication.Message message) {
            machine.node.onMessage(sender, message);
            return report();
        }
    }

    /** Runs several nodes. The checks provide the network. */
    static final class Cluster {
        private final Map<String, Machine> machines = new TreeMap<>();
        private final List<RaftReplication.Message> messages = new ArrayList<>();
        /** The effects of each event in the last call. */
        private List<List<Object>> done = new ArrayList<>();

        /** Delivers one event, and adds its effects to {@code done} even if the node throws an exception. */
        private void handle(Machine machine, String kind, List<Object> about) {
            List<Object> effects = new ArrayList<>();
            done.add(effects);
            List<Object> before = machine.node == null ? null : machine.status();
            List<Object> response;
            try {
                response = deliver(machine, kind, about);
            } finally {
                for (List<Object> action : machine.take()) {
                    if (action.get(0).equals("send")) {
                        effects.add(action("send", action.get(1), messages.size(), action.get(2)));
                        messages.add(machine.sent.remove(0));
                    } else {
                        effects.add(action("raft", action));
                    }
                }
            }
            if (machine.node == null) {
                return;
            }
            if (machine.left == 0) {
                machine.node = null;
                effects.add(action("dies"));
                return;
            }
            if (!machine.status().equals(before)) {
                effects.add(action("raft", machine.status()));
            }
            if (response != null) {
                effects.add(response);
            }
        }

        /** Calls the node. Returns its response if the event is a client's request, and null otherwise. */
        private List<Object> deliver(Machine machine, String kind, List<Object> about) {
            if (kind.equals("start")) {
                machine.actions.add(saveAction(machine.disk));
                machine.start();
            } else if (kind.equals("kill")) {
                machine.left = ((Number) about.get(0)).longValue();
            } else if (machine.node != null && kind.equals("message")) {
                String sender = (String) about.get(0);
                int number = ((Number) about.get(1)).intValue();
                machine.node.onMessage(sender, messages.get(number));
            } else if (machine.node != null && kind.equals("request")) {
                boolean accepted = machine.node.propose((String) about.get(2)).isPresent();
                return accepted ? action("reply", about.get(0), List.of()) : action("fail", about.get(0));
            } else if (machine.node != null && kind.equals("timer")) {
                machine.node.onTick();
            }
            return null;
        }
    }

    // The steps of a driver.

    static Driver make(int size) {
        return new Driver(size, List.of());
    }

    static Driver make(int size, List<RaftReplication.Entry> log) {
        return new Driver(size, log);
    }

    static List<List<Object>> tick(Driver driver) {
        driver.machine.node.onTick();
        return driver.report();
    }

    static List<List<Object>> timeOut(Driver driver) {
        List<Object> before = driver.machine.status();
        for (int ticks = 0; ticks < TICKS_MAX && driver.machine.status().equals(before); ticks++) {
            driver.machine.node.onTick();
        }
        return driver.report();
    }

    static List<List<Object>> winElection(Driver driver) {
        List<List<Object>> actions = timeOut(driver);
        actions.removeIf(action -> !action.get(0).equals("save"));
        RaftReplication node = driver.machine.node;
        List<String> peers = driver.machine.peers;
        for (String peer : peers.subList(peers.size() / 2, peers.size())) {
            node.onMessage(peer, new RaftReplication.RequestVoteReply(node.currentTerm(), true));
        }
        actions.addAll(driver.report());
        return actions;
    }

    static List<List<Object>> propose(Driver driver, String command) {
        OptionalInt index = driver.machine.node.propose(command);
        List<List<Object>> actions = driver.report();
        actions.add(0, action("return", index.isPresent() ? index.getAsInt() : null));
        return actions;
    }

    static List<List<Object>> appendEntries(
            Driver driver,
            String sender,
            int term,
            int prevLogIndex,
            int prevLogTerm,
            List<RaftReplication.Entry> entries,
            int leaderCommit) {
        return driver.deliver(
                sender, new RaftReplication.AppendEntries(term, prevLogIndex, prevLogTerm, entries, leaderCommit));
    }

    static List<List<Object>> appendEntriesReply(Driver driver, String sender, int term, boolean success, int index) {
        return driver.deliver(sender, new RaftReplication.AppendEntriesReply(term, success, index));
    }

    static List<String> saved(Driver driver) {
        return driver.machine.disk.log().stream()
                .map(RaftReplication.Entry::command)
                .toList();
    }

    static List<String> applied(Driver driver) {
        return List.copyOf(driver.machine.applied);
    }

    static List<List<Object>> restart(Driver driver) {
        driver.machine.start();
        return driver.report();
    }

    // The steps of a cluster.

    static Cluster make(List<String> names, Map<String, List<String>> owners, long seed) {
        Cluster cluster = new Cluster();
        names.forEach(name -> cluster.machines.put(name, new Machine(name, names, seed, List.of())));
        return cluster;
    }

    /** Delivers each event to its node and returns the effects that it caused. */
    static List<List<Object>> run(Cluster cluster, List<List<Object>> events) {
        cluster.done = new ArrayList<>();
        for (List<Object> event : events) {
            Machine machine = cluster.machines.get((String) event.get(0));
            cluster.handle(machine, (String) event.get(2), event.subList(3, event.size()));
        }
        return cluster.done;
    }

    /** Returns the effects of the last call, up to the point where it threw an exception. */
    static List<List<Object>> done(Cluster cluster) {
        return cluster.done;
    }

    /** Returns the contents of every message, in the order in which they were sent. */
    static List<String> describe(Cluster cluster) {
        return cluster.messages.stream().map(Object::toString).toList();
    }

    private static List<Object> action(Object... parts) {
        return new ArrayList<>(Arrays.asList(parts));
    }

    private static List<Object> saveAction(RaftReplication.PersistentState state) {
        return action("save", state.currentTerm(), state.votedFor(), state.log());
    }

    private static List<Object> fieldsAfterTerm(RaftReplication.Message message) {
        if (message instanceof RaftReplication.RequestVote request) {
            return action(request.lastLogIndex(), request.lastLogTerm());
        } else if (message instanceof RaftReplication.RequestVoteReply reply) {
            return action(reply.voteGranted());
        } else if (message instanceof RaftReplication.AppendEntries request) {
            return action(request.prevLogIndex(), request.prevLogTerm(), request.entries(), request.leaderCommit());
        } else if (message instanceof RaftReplication.AppendEntriesReply reply) {
            return action(reply.success(), reply.index());
        }
        return List.of();
    }
}
