import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.random.RandomGenerator;

/*
 * Exercise 3.5: Raft log replication.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class RaftReplication {
    static final int BATCH_ENTRIES_MAX = 3;
    static final int TIMEOUT_TICKS_MIN = 5;
    static final int TIMEOUT_TICKS_MAX = 10;

    private final Env env;
    private final List<Entry> log;
    private Role role = Role.FOLLOWER;
    private int currentTerm;
    private int commitIndex;

    public RaftReplication(Env env) {
        this.env = env;
        PersistentState saved = env.load();
        currentTerm = saved.currentTerm();
        votedFor = saved.votedFor();
        log = new ArrayList<>(saved.log());
        restartTimer();
    }

    /** Returns the index of the command's entry, or an empty result if this node isn't the leader. */
    public OptionalInt propose(String command) {
        return OptionalInt.empty();
    }

    /** Runs when this node becomes the leader. */
    private void onElected() {}

    /** Sends one AppendEntries to the peer. */
    private void sendAppendEntries(String peer) {}

    /** Handles a request, whose term may be lower than this node's. */
    private void onAppendEntries(String sender, AppendEntries request) {}

    /** Handles a reply, whatever its term and this node's role. */
    private void onAppendEntriesReply(String sender, AppendEntriesReply reply) {}

    // Two helpers for your methods.

    /** Returns the term of the entry at {@code index}, which is from 0 to the size of the log. */
    private int termAt(int index) {
        return index > 0 ? log.get(index - 1).term() : 0;
    }

    /** Writes the term, the vote and the log to disk. */
    private void persist() {
        env.save(new PersistentState(currentTerm, votedFor, log));
    }

    // Leader election. You don't need to change anything from here on.

    private final Set<String> votes = new HashSet<>();
    private String votedFor;
    private int ticksLeft;

    public Role role() {
        return role;
    }

    public int currentTerm() {
        return currentTerm;
    }

    public void onTick() {
        if (role == Role.LEADER) {
            sendToAll();
        } else if (--ticksLeft == 0) {
            startElection();
        }
    }

    public void onMessage(String sender, Message message) {
        if (message.term() > currentTerm) {
            role = Role.FOLLOWER;
            currentTerm = message.term();
            votedFor = null;
            persist();
        }
        if (message instanceof RequestVote request) {
            onRequestVote(sender, request);
        } else if (message instanceof RequestVoteReply vote) {
            onVote(sender, vote);
        } else if (message instanceof AppendEntries request) {
            if (request.term() == currentTerm) {
                role = Role.FOLLOWER;
                restartTimer();
            }
            onAppendEntries(sender, request);
        } else if (message instanceof AppendEntriesReply reply) {
            onAppendEntriesReply(sender, reply);
        }
    }

    private void startElection() {
        role = Role.CANDIDATE;
        currentTerm++;
        votedFor = env.name();
        persist();
        votes.clear();
        votes.add(env.name());
        restartTimer();
        for (String peer : env.peers()) {
            env.send(peer, new RequestVote(currentTerm, log.size(), termAt(log.size())));
        }
    }

    private void onRequestVote(String candidate, RequestVote request) {
        int lastTerm = termAt(log.size());
        boolean isUpToDate = request.lastLogTerm() == lastTerm
                ? request.lastLogIndex() >= log.size()
                : request.lastLogTerm() > lastTerm;
        boolean isFree = votedFor == null || votedFor.equals(candidate);
        boolean granted = request.term() == currentTerm && isFree && isUpToDate;
        if (granted) {
            votedFor = candidate;
            persist();
            restartTimer();
        }
        env.send(candidate, new RequestVoteReply(currentTerm, granted));
    }

    private void onVote(String voter, RequestVoteReply vote) {
        if (role == Role.CANDIDATE && vote.term() == currentTerm && vote.voteGranted()) {
            votes.add(voter);
            if (2 * votes.size() > env.peers().size() + 1) {
                role = Role.LEADER;
                onElected();
                sendToAll();
            }
        }
    }

    private void sendToAll() {
        env.peers().forEach(this::sendAppendEntries);
    }

    private void restartTimer() {
        ticksLeft = env.random().nextInt(TIMEOUT_TICKS_MIN, TIMEOUT_TICKS_MAX + 1);
    }

    // The checks use the types below, so don't change them.

    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    public record Entry(int term, String command) {}

    public sealed interface Message {
        int term();
    }

    /** The leader of {@code term} sends the entries that follow {@code prevLogIndex} in its log. */
    public record AppendEntries(int term, int prevLogIndex, int prevLogTerm, List<Entry> entries, int leaderCommit)
            implements Message {
        public AppendEntries {
            entries = List.copyOf(entries);
        }
    }

    /** {@code index} is the last verified index after a success, and the request's prevLogIndex after a rejection. */
    public record AppendEntriesReply(int term, boolean success, int index) implements Message {}

    public record RequestVote(int term, int lastLogIndex, int lastLogTerm) implements Message {}

    public record RequestVoteReply(int term, boolean voteGranted) implements Message {}

    /** {@code votedFor} is null if the node hasn't voted in {@code currentTerm}. */
    public record PersistentState(int currentTerm, String votedFor, List<Entry> log) {
        public PersistentState {
            log = List.copyOf(log);
        }
    }

    /** The node's only access to the outside world. */
    public interface Env {
        /** Returns this node's name. */
        String name();

        /** Returns the names of all the other nodes. */
        List<String> peers();

        /** Use this for all random choices. */
        RandomGenerator random();

        /** Sends a message to a peer. */
        void send(String to, Message message);

        /** Applies a committed command to this node's state machine. */
        void apply(int index, String command);

        /** Writes the state to disk atomically. */
        void save(PersistentState state);

        /** Returns the state that was saved last. */
        PersistentState load();
    }
}
