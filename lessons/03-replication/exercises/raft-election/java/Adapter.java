import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Runs the learner's Raft node, alone or in a cluster, and returns its actions as data. */
final class Adapter {
    /** The longest election timeout, plus one tick of slack. */
    private static final int TICKS_MAX = 11;
    /** The terms of the log entries of each node in a cluster. */
    private static final List<List<Integer>> LOGS =
            List.of(List.of(1, 2), List.of(1, 2, 2), List.of(1, 1, 1, 1), List.of(1, 2), List.of(1));

    private Adapter() {}

    /** The machine that a node runs on. Its disk survives a restart. */
    static final class Machine implements RaftElection.Env {
        private final String name;
        private final List<String> peers;
        private final long seed;
        private final List<Integer> log;
        private final List<RaftElection.Message> sent = new ArrayList<>();
        private RaftElection.PersistentState disk;
        private RaftElection node;
        private RandomGenerator random;
        private long starts;
        /** The actions since the last call to {@code take}. */
        private List<List<Object>> actions = new ArrayList<>();
        /** The number of actions left before the node is killed. A negative number means no limit. */
        private long left = -1;

        Machine(String name, List<String> names, long seed, int term, List<Integer> log) {
            this.name = name;
            this.peers = names.stream().filter(other -> !other.equals(name)).toList();
            this.seed = seed;
            this.log = log;
            this.disk = new RaftElection.PersistentState(term, null);
        }

        void start() {
            starts++;
            left = -1;
            random = new SplittableRandom(1009 * (1009 * seed + name.hashCode()) + starts);
            node = new RaftElection(this);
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
        public int lastLogIndex() {
            return log.size();
        }

        @Override
        public int lastLogTerm() {
            return lastTerm(log);
        }

        @Override
        public void send(String to, RaftElection.Message message) {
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
        public void save(int currentTerm, String votedFor) {
            if (happens(action("save", currentTerm, votedFor))) {
                disk = new RaftElection.PersistentState(currentTerm, votedFor);
            }
        }

        @Override
        public RaftElection.PersistentState load() {
            return disk;
        }
    }

    /** Runs one node, n1, and plays its peers. */
    static final class Driver {
        private final Machine machine;
        /** The nodes to which n1 has sent a vote. */
        private final List<String> granted = new ArrayList<>();

        Driver(int size, List<Integer> log) {
            List<String> names =
                    IntStream.rangeClosed(1, size).mapToObj(n -> "n" + n).toList();
            machine = new Machine("n1", names, 1, lastTerm(log), log);
            machine.start();
            machine.take();
        }

        /** Returns the node's actions since the last report, followed by its role and term. */
        private List<List<Object>> report() {
            List<List<Object>> actions = machine.take();
            actions.add(machine.status());
            return actions;
        }

        private List<List<Object>> deliver(String sender, RaftElection.Message message) {
            machine.node.onMessage(sender, message);
            return report();
        }
    }

    /** Runs several nodes. The checks provide the network. */
    static final class Cluster {
        private final Map<String, Machine> machines = new TreeMap<>();
        private final List<RaftElection.Message> messages = new ArrayList<>();
        /** The effects of each event in the last call. */
        private List<List<Object>> done = new ArrayList<>();

        /** Delivers one event, and adds its effects to {@code done} even if the node throws an exception. */
        private void handle(Machine machine, String kind, List<Object> about) {
            List<Object> effects = new ArrayList<>();
            done.add(effects);
            List<Object> before = machine.node == null ? null : machine.status();
            try {
                deliver(machine, kind, about);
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
            } else if (!machine.status().equals(before)) {
                effects.add(action("raft", machine.status()));
            }
        }

        private void deliver(Machine machine, String kind, List<Object> about) {
            if (kind.equals("start")) {
                machine.actions.add(action("last", machine.lastLogIndex(), machine.lastLogTerm()));
                machine.start();
            } else if (kind.equals("kill")) {
                machine.left = ((Number) about.get(0)).longValue();
            } else if (machine.node != null && kind.equals("message")) {
                String sender = (String) about.get(0);
                int number = ((Number) about.get(1)).intValue();
                machine.node.onMessage(sender, messages.get(number));
            } else if (machine.node != null && kind.equals("timer")) {
                machine.node.onTick();
            }
        }
    }

    // The steps of a driver.

    static Driver make(int size) {
        return new Driver(size, List.of());
    }

    static Driver make(int size, List<Integer> log) {
        return new Driver(size, log);
    }

    /** Returns the number of ticks that ran, followed by the actions of the last one. */
    static List<List<Object>> tick(Driver driver, int count) {
        List<Object> before = driver.machine.status();
        int ticks = 0;
        for (; ticks < count && driver.machine.status().equals(before); ticks++) {
            driver.machine.take();
            driver.machine.node.onTick();
        }
        List<List<Object>> actions = driver.report();
        actions.add(0, action("ticks", ticks));
        return actions;
    }

    static List<List<Object>> timeOut(Driver driver) {
        return tick(driver, TICKS_MAX);
    }

    static List<Object> timeouts(Driver driver, int count) {
        List<Object> ticks = new ArrayList<>();
        while (ticks.size() < count) {
            ticks.add(timeOut(driver).get(0).get(1));
        }
        return ticks;
    }

    static List<List<Object>> requestVote(Driver driver, String sender, int term, int lastLogIndex, int lastLogTerm) {
        List<List<Object>> actions =
                driver.deliver(sender, new RaftElection.RequestVote(term, lastLogIndex, lastLogTerm));
        for (List<Object> action : actions) {
            if (action.contains("RequestVoteReply") && action.contains(true)) {
                driver.granted.add((String) action.get(1));
            }
        }
        return actions;
    }

    static List<List<Object>> requestVoteReply(Driver driver, String sender, int term, boolean voteGranted) {
        return driver.deliver(sender, new RaftElection.RequestVoteReply(term, voteGranted));
    }

    static List<List<Object>> appendEntries(Driver driver, String sender, int term) {
        return driver.deliver(sender, new RaftElection.AppendEntries(term));
    }

    static List<List<Object>> appendEntriesReply(Driver driver, String sender, int term) {
        return driver.deliver(sender, new RaftElection.AppendEntriesReply(term));
    }

    static boolean isLeader(Driver driver) {
        return driver.machine.node.role() == RaftElection.Role.LEADER;
    }

    static int term(Driver driver) {
        return driver.machine.node.currentTerm();
    }

    static List<String> votesGranted(Driver driver) {
        return List.copyOf(driver.granted);
    }

    static List<List<Object>> restart(Driver driver) {
        driver.machine.start();
        return driver.report();
    }

    // The steps of a cluster.

    static Cluster make(List<String> names, Map<String, List<String>> owners, long seed) {
        Cluster cluster = new Cluster();
        for (int at = 0; at < names.size(); at++) {
            String name = names.get(at);
            cluster.machines.put(name, new Machine(name, names, seed, 2, LOGS.get(at % LOGS.size())));
        }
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

    private static int lastTerm(List<Integer> log) {
        return log.isEmpty() ? 0 : log.get(log.size() - 1);
    }

    private static List<Object> fieldsAfterTerm(RaftElection.Message message) {
        if (message instanceof RaftElection.RequestVote request) {
            return action(request.lastLogIndex(), request.lastLogTerm());
        } else if (message instanceof RaftElection.RequestVoteReply reply) {
            return action(reply.voteGranted());
        }
        return List.of();
    }
}
