package kvorum;

import java.util.List;

/**
 * The state that a node reports.
 *
 * @param votedFor the node's vote in this term, or null
 * @param entries the whole log after the snapshot, as immutable records with a {@code term} and a {@code command}, such
 *     as {@code record Entry(long term, Request command)}
 */
public record RaftState(
        Role role, long term, String votedFor, long commitIndex, long snapshotIndex, List<? extends Record> entries) {
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    public RaftState {
        entries = List.copyOf(entries);
    }

    /** Creates the state of a node that has no log yet. */
    public RaftState(Role role, long term, String votedFor) {
        this(role, term, votedFor, 0, 0, List.of());
    }
}
