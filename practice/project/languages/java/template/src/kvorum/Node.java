package kvorum;

/** The event handlers of a node. Each call is one step. */
public interface Node {
    /** Handles a client's request. Answer it with {@link Context#reply}, now or in a later step. */
    void onRequest(Request request);

    /** Handles a message from a node. */
    default void onMessage(Message message) {}

    /** Handles a timer that has fired. */
    default void onTimer(String name) {}

    /** Returns the Raft state, or null before stage 3. The library calls this after every step. */
    default RaftState state() {
        return null;
    }
}
