package dev.kvorum;

import dev.kvorum.internal.Handle;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs transactions across partitions with two-phase commit. {@link Cluster#transactions} returns it. Every method
 * throws {@link InvalidArgumentException} unless the mode is {@code raft}.
 */
public final class TransactionsHandle {

    private final ServiceCalls calls;

    TransactionsHandle(Handle cluster) {
        calls = new ServiceCalls(cluster);
    }

    /** The step of two-phase commit after which the coordinator crashes. */
    public enum CrashPoint {
        /** All participants have voted, and there is no decision yet. */
        PREPARE,
        /** The decision is recorded, and no participant knows it. */
        DECISION,
        /** Only the first participant has committed. */
        FIRST_COMMIT
    }

    /**
     * Calls {@link #write(List, TransactionOptions)} without options.
     *
     * @param items the items, each for a different key
     * @return a result for each item
     */
    public List<VersionedValue> write(TransactionItem... items) {
        return write(List.of(items), TransactionOptions.none());
    }

    /**
     * Calls {@link #write(List, TransactionOptions)} without options.
     *
     * @param items the items, each for a different key
     * @return a result for each item
     */
    public List<VersionedValue> write(List<TransactionItem> items) {
        return write(items, TransactionOptions.none());
    }

    /**
     * Applies all items or none. The limits are 100 keys and 4 MiB.
     *
     * @param items the items, each for a different key
     * @param options the idempotency key and the timeout
     * @return a result for each item
     * @throws ConflictException if a condition fails; nothing has changed
     * @throws UnavailableException if a key is locked or unreachable; nothing has changed
     * @throws AmbiguousException if the coordinator crashes or the timeout passes; the transaction may still commit
     */
    public List<VersionedValue> write(List<TransactionItem> items, TransactionOptions options) {
        return startWrite(items, options).result();
    }

    /**
     * Starts {@link #write(TransactionItem...)} and returns immediately.
     *
     * @param items the items, each for a different key
     * @return the request
     */
    public Pending<List<VersionedValue>> startWrite(TransactionItem... items) {
        return startWrite(List.of(items));
    }

    /**
     * Starts {@link #write(List)} and returns immediately.
     *
     * @param items the items, each for a different key
     * @return the request
     */
    public Pending<List<VersionedValue>> startWrite(List<TransactionItem> items) {
        return startWrite(items, TransactionOptions.none());
    }

    /**
     * Starts {@link #write(List, TransactionOptions)} and returns immediately.
     *
     * @param items the items, each for a different key
     * @param options the idempotency key and the timeout
     * @return the request
     */
    public Pending<List<VersionedValue>> startWrite(List<TransactionItem> items, TransactionOptions options) {
        Request request = calls.request().list(items, (fields, item) -> item.addTo(fields));
        return calls.start(Op.TRANSACT, options.addTo(request), VersionedValue::readAll);
    }

    /**
     * Reads keys as of one instant.
     *
     * @param keys up to 100 distinct keys
     * @return the state of each key
     * @throws UnavailableException if a key is locked or unreachable
     */
    public List<VersionedValue> read(String... keys) {
        return startRead(keys).result();
    }

    /**
     * Starts {@link #read(String...)} and returns immediately.
     *
     * @param keys up to 100 distinct keys
     * @return the request
     */
    public Pending<List<VersionedValue>> startRead(String... keys) {
        return sendRead(
                Stream.of(keys).map(key -> KeyOperations.bytes(key, "key")).toList(), Optional.empty());
    }

    /**
     * Calls {@link #read(String...)} with the keys of a list.
     *
     * @param keys up to 100 distinct keys
     * @return the state of each key
     */
    public List<VersionedValue> read(List<String> keys) {
        return startRead(keys).result();
    }

    /**
     * Starts {@link #read(List)} and returns immediately.
     *
     * @param keys up to 100 distinct keys
     * @return the request
     */
    public Pending<List<VersionedValue>> startRead(List<String> keys) {
        return startRead(keys.toArray(String[]::new));
    }

    /**
     * Reads binary keys as of one instant.
     *
     * @param keys up to 100 distinct keys
     * @param timeout how long to wait
     * @return the state of each key
     * @throws UnavailableException if a key is locked or unreachable
     */
    public List<VersionedValue> read(List<byte[]> keys, Duration timeout) {
        return startRead(keys, timeout).result();
    }

    /**
     * Starts {@link #read(List, Duration)} and returns immediately.
     *
     * @param keys up to 100 distinct keys
     * @param timeout how long to wait
     * @return the request
     */
    public Pending<List<VersionedValue>> startRead(List<byte[]> keys, Duration timeout) {
        return sendRead(keys, Optional.of(timeout));
    }

    private Pending<List<VersionedValue>> sendRead(List<byte[]> keys, Optional<Duration> timeout) {
        Request request = calls.request().list(keys, Request::bytes).option(timeout, Request::span);
        return calls.start(Op.TRANSACT_READ, request, VersionedValue::readAll);
    }

    /**
     * Lets a standby finish the open transactions after the coordinator's next crash. This is the default.
     *
     * @param takeover how long the standby takes to notice the crash, initially 1 second
     */
    public void enableRecovery(Duration takeover) {
        calls.run(Op.COORDINATOR_CONFIGURE, calls.request().flag(true).span(takeover));
    }

    /** Leaves keys locked after the coordinator's next crash, until {@link #restart}. */
    public void disableRecovery() {
        calls.run(Op.COORDINATOR_CONFIGURE, calls.request().flag(false));
    }

    /**
     * Crashes the coordinator when a transaction next completes a step.
     *
     * @param step the step
     */
    public void killAfter(CrashPoint step) {
        calls.run(Op.COORDINATOR_KILL_AFTER, calls.request().choice(step));
    }

    /** Crashes the coordinator. */
    public void kill() {
        calls.run(Op.SERVICE_KILL, calls.named("coordinator"));
    }

    /** Restarts the coordinator, which finishes the open transactions from their records. */
    public void restart() {
        calls.run(Op.SERVICE_RESTART, calls.named("coordinator"));
    }

    /**
     * Returns the coordinator's state and the current locks.
     *
     * @return an immutable snapshot
     */
    public TransactionsState state() {
        return TransactionsState.read(calls.inspect(Op.TRANSACTIONS_STATE));
    }
}
