import java.util.List;
import java.util.concurrent.CompletableFuture;

/*
 * Exercise 3.1: a quorum write.
 *
 * {{task}}
 *
 * An example:
 *
 *     {{example}}
 */
public class QuorumWrite {
    /** The coordinator's interface to a replica. Do not change this interface. */
    interface Replica {
        String name();

        /** Completes when the item is on the replica's disk. Completes exceptionally if the replica rejects it. */
        CompletableFuture<Void> put(String item);
    }

    /** Creates a future that completes after the given number of milliseconds. Do not change this interface. */
    interface Timer {
        CompletableFuture<Void> after(long ms);
    }

    /** What the client knows about its write. Do not change this enum. */
    enum Outcome {
        OK,
        UNAVAILABLE,
        AMBIGUOUS
    }

    /** The result that is returned to the client. Do not change this class. */
    record WriteResult(Outcome outcome, List<String> acks) {}

    static CompletableFuture<WriteResult> quorumWrite(
            List<Replica> replicas, String item, int w, long timeoutMs, Timer timer) {
        return timer.after(timeoutMs).thenApply(done -> new WriteResult(Outcome.AMBIGUOUS, List.of()));
    }
}
