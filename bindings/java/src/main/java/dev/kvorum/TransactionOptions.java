package dev.kvorum;

import dev.kvorum.internal.Request;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The options of a write transaction. Begin with {@link #none}.
 *
 * @param token the idempotency key; for ten minutes, a retry with the same one doesn't apply the items again
 * @param timeout how long the client waits
 */
public record TransactionOptions(Optional<Long> token, Optional<Duration> timeout) {

    /**
     * Returns the defaults: no idempotency key, and a timeout of 5 seconds.
     *
     * @return the settings
     */
    public static TransactionOptions none() {
        return new TransactionOptions(Optional.empty(), Optional.empty());
    }

    /**
     * Sets the idempotency key.
     *
     * @param token the new value
     * @return the changed settings
     */
    public TransactionOptions withToken(long token) {
        return new TransactionOptions(Optional.of(token), timeout);
    }

    /**
     * Sets the idempotency key to a 63-bit hash of a UUID.
     *
     * @param token the new value
     * @return the changed settings
     */
    public TransactionOptions withToken(UUID token) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES);
        bytes.putLong(token.getMostSignificantBits()).putLong(token.getLeastSignificantBits());
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes.array());
            return withToken(ByteBuffer.wrap(hash).getLong() >>> 1);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /**
     * Sets how long the client waits.
     *
     * @param timeout the new value
     * @return the changed settings
     */
    public TransactionOptions withTimeout(Duration timeout) {
        return new TransactionOptions(token, Optional.of(Objects.requireNonNull(timeout, "timeout")));
    }

    Request addTo(Request request) {
        return request.option(token, Request::number).option(timeout, Request::span);
    }
}
