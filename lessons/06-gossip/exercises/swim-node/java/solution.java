import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Exercise 6.3: a SWIM node. */
public class SwimNode {
    /** The number of members that are asked to ping an unresponsive member. */
    private static final int HELPERS = 2;
    /** The number of periods that a suspect has to refute the suspicion. */
    private static final int SUSPECT_PERIODS = 8;

    /** A member's status, ordered from best to worst. Do not change this enum. */
    public enum Status {
        ALIVE,
        SUSPECT,
        DEAD
    }

    /** The type of a message. Do not change this enum. */
    public enum Kind {
        PING,
        PING_REQ,
        ACK
    }

    /** What a node believes about one member. Don't change this type. */
    public record Belief(int incarnation, Status status) {}

    /** {@code asker} wants to know whether {@code target} responds. Don't change this type. */
    public record Message(Kind kind, String sender, String to, String asker, String target, Map<String, Belief> news) {}

    private final String name;
    private final List<String> others;
    private final Random rng;
    private final Map<String, Belief> beliefs = new HashMap<>();
    /** The number of periods since each belief last changed. */
    private final Map<String, Integer> ages = new HashMap<>();
    /** The members that still have to be pinged in this round. */
    private final Deque<String> round = new ArrayDeque<>();
    /** The member that was pinged in this period, if it hasn't responded yet. */
    private String silent;

    public SwimNode(String name, List<String> members, Random rng) {
        this.name = name;
        this.others = members.stream().filter(member -> !member.equals(name)).toList();
        this.rng = rng;
        for (String member : members) {
            beliefs.put(member, new Belief(0, Status.ALIVE));
            ages.put(member, 0);
        }
    }

    public Status status(String member) {
        return beliefs.get(member).status();
    }

    public List<Message> beginPeriod() {
        if (silent != null) {
            believe(silent, new Belief(beliefs.get(silent).incarnation(), Status.SUSPECT));
        }
        for (String member : others) {
            Belief belief = beliefs.get(member);
            int age = ages.merge(member, 1, Integer::sum);
            if (belief.status() == Status.SUSPECT && age > SUSPECT_PERIODS) {
                believe(member, new Belief(belief.incarnation(), Status.DEAD));
            }
        }
        if (round.isEmpty()) {
            round.addAll(shuffled());
        }
        silent = round.pop();
        return List.of(message(Kind.PING, silent, name, silent));
    }

    public List<Message> halfPeriod() {
        if (silent == null) {
            return List.of();
        }
        return shuffled().stream()
                .filter(helper -> !helper.equals(silent))
                .limit(HELPERS)
                .map(helper -> message(Kind.PING_REQ, helper, name, silent))
                .toList();
    }

    public List<Message> receive(Message message) {
        message.news().forEach(this::believe);
        String asker = message.asker();
        String target = message.target();
        if (message.kind() == Kind.PING_REQ) {
            return List.of(message(Kind.PING, target, asker, target));
        }
        if (message.kind() == Kind.PING) {
            return List.of(message(Kind.ACK, message.sender(), asker, target));
        }
        if (!asker.equals(name)) {
            return List.of(message(Kind.ACK, asker, asker, target));
        }
        if (target.equals(silent)) {
            silent = null;
        }
        return List.of();
    }

    private Message message(Kind kind, String to, String asker, String target) {
        return new Message(kind, name, to, asker, target, Map.copyOf(beliefs));
    }

    private void believe(String member, Belief heard) {
        Belief before = beliefs.get(member);
        Belief after = rank(heard) > rank(before) ? heard : before;
        if (member.equals(name) && after.status() != Status.ALIVE) {
            after = new Belief(after.incarnation() + 1, Status.ALIVE);
        }
        if (!after.equals(before)) {
            beliefs.put(member, after);
            ages.put(member, 0);
        }
    }

    /** Ranks beliefs by incarnation first, and then by how bad the status is. */
    private static int rank(Belief belief) {
        return belief.incarnation() * Status.values().length + belief.status().ordinal();
    }

    private List<String> shuffled() {
        List<String> shuffled = new ArrayList<>(others);
        Collections.shuffle(shuffled, rng);
        return shuffled;
    }
}
