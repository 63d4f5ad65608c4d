package dev.kvorum;

import dev.kvorum.internal.Request;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of a secondary index. Begin with {@link #defaults}.
 *
 * @param local whether each partition indexes its own keys; such an index doesn't lag, but a query reads every
 *     partition
 * @param field the field to index in values such as {@code name:Ann,city:Oslo}; if empty, the whole value
 * @param poll the pause between a global index's polls of the stream
 * @param rate the most keys per second that a global index backfills
 */
public record IndexSettings(boolean local, String field, Duration poll, int rate) {

    /**
     * Returns the defaults: a global index of whole values, which polls every 250 milliseconds and backfills 1,000 keys
     * per second.
     *
     * @return the settings
     */
    public static IndexSettings defaults() {
        return new IndexSettings(false, "", Duration.ofMillis(250), 1_000);
    }

    /**
     * Sets whether each partition indexes its own keys.
     *
     * @param local the new value
     * @return the changed settings
     */
    public IndexSettings withLocal(boolean local) {
        return new IndexSettings(local, field, poll, rate);
    }

    /**
     * Sets the field to index in JSON objects, or in values such as {@code name:Ann,city:Oslo}.
     *
     * @param field the new value
     * @return the changed settings
     */
    public IndexSettings withField(String field) {
        return new IndexSettings(local, Objects.requireNonNull(field, "field"), poll, rate);
    }

    /**
     * Sets the pause between a global index's polls of the stream.
     *
     * @param poll the new value
     * @return the changed settings
     */
    public IndexSettings withPoll(Duration poll) {
        return new IndexSettings(local, field, Objects.requireNonNull(poll, "poll"), rate);
    }

    /**
     * Sets the most keys per second that a global index backfills.
     *
     * @param rate the new value
     * @return the changed settings
     */
    public IndexSettings withRate(int rate) {
        return new IndexSettings(local, field, poll, rate);
    }

    Request addTo(Request request) {
        return request.flag(local).text(field).span(poll).number(rate);
    }
}
