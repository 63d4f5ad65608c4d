package dev.kvorum;

import dev.kvorum.internal.Handle;
import dev.kvorum.internal.Op;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Controls the change stream and its consumers. {@link Cluster#stream} returns it. Every method throws {@link
 * InvalidArgumentException} unless the mode is {@code raft}.
 */
public final class StreamHandle {

    private final ServiceCalls calls;

    StreamHandle(Handle cluster) {
        calls = new ServiceCalls(cluster);
    }

    /**
     * Turns the stream on, and sets its retention.
     *
     * @param retention how long it keeps new records, initially 24 hours
     */
    public void configure(Duration retention) {
        calls.run(Op.STREAM_CONFIGURE, calls.request().span(retention));
    }

    /**
     * Calls {@link #createConsumer(String, ConsumerSettings)} with the default settings.
     *
     * @param name the consumer's name
     */
    public void createConsumer(String name) {
        createConsumer(name, ConsumerSettings.defaults());
    }

    /**
     * Adds a consumer, which receives every later change at least once, in order for each key.
     *
     * @param name the consumer's name
     * @param settings the settings
     */
    public void createConsumer(String name, ConsumerSettings settings) {
        startCreateConsumer(name, settings).result();
    }

    /**
     * Starts {@link #createConsumer(String)} and returns immediately.
     *
     * @param name the consumer's name
     * @return the request
     */
    public Pending<Void> startCreateConsumer(String name) {
        return startCreateConsumer(name, ConsumerSettings.defaults());
    }

    /**
     * Starts {@link #createConsumer(String, ConsumerSettings)} and returns immediately.
     *
     * @param name the consumer's name
     * @param settings the settings
     * @return the request
     */
    public Pending<Void> startCreateConsumer(String name, ConsumerSettings settings) {
        return calls.start(Op.CONSUMER_CREATE, settings.addTo(calls.named(name)));
    }

    /**
     * Returns the records that a consumer has received.
     *
     * @param name the consumer's name
     * @return the records, in order and with any repeats
     */
    public List<KeyChange> changes(String name) {
        return calls.cluster().call(Op.STREAM_CHANGES, calls.named(name)).list(KeyChange::read);
    }

    /**
     * Crashes a consumer.
     *
     * @param name the consumer's name
     */
    public void kill(String name) {
        calls.run(Op.SERVICE_KILL, calls.process("consumer", name));
    }

    /**
     * Restarts a consumer from its checkpoint, so records can repeat. It misses those past the retention.
     *
     * @param name the consumer's name
     */
    public void restart(String name) {
        calls.run(Op.SERVICE_RESTART, calls.process("consumer", name));
    }

    /**
     * Returns a consumer's progress.
     *
     * @param name the consumer's name
     * @return an immutable snapshot
     */
    public WorkerState state(String name) {
        return calls.worker("consumer " + Objects.requireNonNull(name, "name"));
    }
}
