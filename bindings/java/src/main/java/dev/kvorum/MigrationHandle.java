package dev.kvorum;

import dev.kvorum.internal.Handle;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.Request;
import dev.kvorum.internal.Response;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Moves the data and the clients to a second cluster, the target. {@link Cluster#migration} returns it. Every method
 * throws {@link InvalidArgumentException} unless the mode is {@code raft}.
 */
public final class MigrationHandle {

    private final ServiceCalls calls;

    MigrationHandle(Handle cluster) {
        calls = new ServiceCalls(cluster);
    }

    /** Calls {@link #create(MigrationSettings)} with the default settings. */
    public void create() {
        create(MigrationSettings.defaults());
    }

    /**
     * Creates the target, and backfills it in the background. Consumers and indexes move at the cutover.
     *
     * @param settings the settings
     */
    public void create(MigrationSettings settings) {
        startCreate(settings).result();
    }

    /**
     * Starts {@link #create()} and returns immediately.
     *
     * @return the request
     */
    public Pending<Void> startCreate() {
        return startCreate(MigrationSettings.defaults());
    }

    /**
     * Starts {@link #create(MigrationSettings)} and returns immediately.
     *
     * @param settings the settings
     * @return the request
     */
    public Pending<Void> startCreate(MigrationSettings settings) {
        return calls.start(Op.MIGRATION_CREATE, settings.addTo(calls.request()));
    }

    /**
     * Compares the two clusters.
     *
     * @return the keys that differ
     */
    public List<byte[]> verify() {
        return startVerify().result();
    }

    /**
     * Starts {@link #verify()} and returns immediately.
     *
     * @return the request
     */
    public Pending<List<byte[]>> startVerify() {
        return calls.start(Op.MIGRATION_VERIFY, calls.request(), it -> it.list(Response::bytes));
    }

    /** Calls {@link #cutover(Duration)} with a timeout of 10 seconds. */
    public void cutover() {
        calls.run(Op.MIGRATION_CUTOVER, calls.request().flag(false));
    }

    /**
     * Blocks writes, drains the stream, verifies the copy, and then sends the clients to the target.
     *
     * @param timeout how long to wait
     * @throws ConflictException if keys differ
     * @throws UnavailableException during the backfill, or if the target doesn't catch up in time
     */
    public void cutover(Duration timeout) {
        startCutover(timeout).result();
    }

    /**
     * Starts {@link #cutover(Duration)} and returns immediately.
     *
     * @param timeout how long to wait
     * @return the request
     */
    public Pending<Void> startCutover(Duration timeout) {
        return calls.start(Op.MIGRATION_CUTOVER, calls.request().flag(true).span(timeout));
    }

    /** Ends the migration before its cutover, and discards the target. Another migration can then start. */
    public void cancel() {
        calls.run(Op.MIGRATION_CANCEL, calls.request());
    }

    /** Crashes the worker that copies the data. */
    public void kill() {
        calls.run(Op.SERVICE_KILL, calls.named("migration"));
    }

    /** Restarts the worker that copies the data. */
    public void restart() {
        calls.run(Op.SERVICE_RESTART, calls.named("migration"));
    }

    /**
     * Crashes nodes of the target. For {@link Cluster#kill}, their names start at {@code n101}.
     *
     * @param node a node, such as {@code n1}
     * @param more more nodes
     */
    public void killTarget(String node, String... more) {
        calls.run(Op.SERVICE_KILL, target(node, more));
    }

    /**
     * Restarts nodes of the target.
     *
     * @param node a node, such as {@code n1}
     * @param more more nodes
     */
    public void restartTarget(String node, String... more) {
        calls.run(Op.SERVICE_RESTART, target(node, more));
    }

    /**
     * Returns the progress of the copy.
     *
     * @return an immutable snapshot
     */
    public WorkerState state() {
        return calls.worker("migration");
    }

    /**
     * Returns how long the cutover blocked writes.
     *
     * @return the duration, or empty while the clients use the old cluster
     */
    public Optional<Duration> cutoverDuration() {
        return calls.inspect(Op.CUTOVER_DURATION).option(Response::span);
    }

    private Request target(String node, String... more) {
        List<String> nodes = Stream.concat(Stream.of(node), Stream.of(more)).toList();
        return calls.named("target").list(nodes, Request::text);
    }
}
