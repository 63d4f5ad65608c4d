package dev.kvorum;

import dev.kvorum.internal.Handle;
import dev.kvorum.internal.Op;
import dev.kvorum.internal.Request;
import dev.kvorum.internal.Response;
import dev.kvorum.internal.Utf8;
import java.util.List;
import java.util.Objects;

/**
 * Creates and queries secondary indexes. {@link Cluster#indexes} returns it. Every method throws {@link
 * InvalidArgumentException} unless the mode is {@code raft}.
 */
public final class IndexesHandle {

    private final ServiceCalls calls;

    IndexesHandle(Handle cluster) {
        calls = new ServiceCalls(cluster);
    }

    /**
     * Calls {@link #create(String, IndexSettings)} with the default settings.
     *
     * @param name the index's name
     */
    public void create(String name) {
        create(name, IndexSettings.defaults());
    }

    /**
     * Adds an index. A global index is backfilled in the background, and then follows the change stream.
     *
     * @param name the index's name
     * @param settings the settings
     */
    public void create(String name, IndexSettings settings) {
        startCreate(name, settings).result();
    }

    /**
     * Starts {@link #create(String)} and returns immediately.
     *
     * @param name the index's name
     * @return the request
     */
    public Pending<Void> startCreate(String name) {
        return startCreate(name, IndexSettings.defaults());
    }

    /**
     * Starts {@link #create(String, IndexSettings)} and returns immediately.
     *
     * @param name the index's name
     * @param settings the settings
     * @return the request
     */
    public Pending<Void> startCreate(String name, IndexSettings settings) {
        return calls.start(Op.INDEX_CREATE, settings.addTo(calls.named(name)));
    }

    /**
     * Calls {@link #query(String, byte[])} with text.
     *
     * @param name the index's name
     * @param value the value
     * @return the keys, in order
     * @throws InvalidArgumentException if a key isn't UTF-8
     */
    public List<String> query(String name, String value) {
        return startQuery(name, value).result();
    }

    /**
     * Returns the keys that an index lists under a value.
     *
     * @param name the index's name
     * @param value the value
     * @return the keys, in order
     * @throws UnavailableException during the backfill
     */
    public List<byte[]> query(String name, byte[] value) {
        return startQuery(name, value).result();
    }

    /**
     * Starts {@link #query(String, String)} and returns immediately.
     *
     * @param name the index's name
     * @param value the value
     * @return the request
     */
    public Pending<List<String>> startQuery(String name, String value) {
        Request request = calls.named(name).bytes(KeyOperations.bytes(value, "value"));
        return calls.start(Op.INDEX_QUERY, request, it -> it.list(key -> Utf8.decode(key.bytes())));
    }

    /**
     * Starts {@link #query(String, byte[])} and returns immediately.
     *
     * @param name the index's name
     * @param value the value
     * @return the request
     */
    public Pending<List<byte[]>> startQuery(String name, byte[] value) {
        return calls.start(Op.INDEX_QUERY, calls.named(name).bytes(value), it -> it.list(Response::bytes));
    }

    /**
     * Crashes a global index's worker. Queries still work, but they miss later writes.
     *
     * @param name the index's name
     */
    public void kill(String name) {
        calls.run(Op.SERVICE_KILL, calls.process("index", name));
    }

    /**
     * Restarts a global index's worker. It rebuilds the index if it has fallen behind the stream's retention.
     *
     * @param name the index's name
     */
    public void restart(String name) {
        calls.run(Op.SERVICE_RESTART, calls.process("index", name));
    }

    /**
     * Returns an index's progress.
     *
     * @param name the index's name
     * @return an immutable snapshot
     */
    public WorkerState state(String name) {
        return calls.worker("index " + Objects.requireNonNull(name, "name"));
    }
}
