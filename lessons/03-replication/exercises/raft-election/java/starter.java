import java.util.List;
import java.util.random.RandomGenerator;

/*
 * Exercise 3.4: Raft leader election.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class RaftElection {
    static final int TIMEOUT_TICKS_MIN = 5;
    static final int TIMEOUT_TICKS_MAX = 10;

    private final Env env;
    private Role role = Role.FOLLOWER;
    private int currentTerm;

    public RaftElection(Env env) {
        this.env = env;
    }

    /** Runs every 200 ms. */
    public void onTick() {}

    /** Handles a message from a peer. */
    public void onMessage(String sender, Message message) {}

    public Role role() {
        return role;
    }

    public int currentTerm() {
        return currentTerm;
    }

    // The checks use the types below, so don't change them.

    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    public sealed interface Message {
        int term();
    }

    /** A candidate asks for a vote, and describes the last entry of its log. */
    public record RequestVote(int term, int lastLogIndex, int lastLogTerm) implements Message {}

    public record RequestVoteReply(int term, boolean voteGranted) implements Message {}

    /** A heartbeat from the leader of {@code term}. */
    public record AppendEntries(int term) implements Message {}

    public record AppendEntriesReply(int term) implements Message {}

    /** {@code votedFor} is null if the node hasn't voted in {@code currentTerm}. */
    public record PersistentState(int currentTerm, String votedFor) {}

    /** The node's only access to the outside world. */
    public interface Env {
        /** Returns this node's name. */
        String name();

        /** Returns the names of all the other nodes. */
        List<String> peers();

        /** Use this for all random choices. */
        RandomGenerator random();

        /** Returns the length of this node's log. */
        int lastLogIndex();

        /** Returns the term of the log's last entry, or 0 if the log is empty. */
        int lastLogTerm();

        /** Sends a message to a peer. */
        void send(String to, Message message);

        /** Writes both values to disk atomically. Pass null for no vote. */
        void save(int currentTerm, String votedFor);

        /** Returns the values that were saved last. A new node has term 0 and no vote. */
        PersistentState load();
    }
}
