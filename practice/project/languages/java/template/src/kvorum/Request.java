package kvorum;

/**
 * A client's request, which you can put in a log entry or a message. The fields that its type doesn't use are null.
 *
 * @param type get, put, delete, cas or move_shard
 * @param client the {@code src} of the event
 */
public record Request(
        String type,
        String client,
        long msgId,
        long seq,
        String key,
        String value,
        String from,
        String to,
        Integer shard,
        Integer epoch) {}
