package dev.kvorum.internal;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the examples in the engine's errors, which are script lines, as Java calls. */
final class Advice {

    private record Example(Pattern ending, String call) {
        Example(String ending, String call) {
            this(Pattern.compile("(,| with a line)? " + ending + "\\z"), call);
        }
    }

    /** The Python package has the same list in {@code _advice.py}. */
    private static final List<Example> EXAMPLES = List.of(
            new Example("like: cache ttl=60s", "cluster.cache().create()"),
            new Example("like: balancer healthcheck=2s", "cluster.balancer().create()"),
            new Example("like: metadata refresh=5s", "cluster.metadata().create()"),
            new Example(
                    "like: clients retries=2 backoff=50ms",
                    "cluster.clients().configure(ClientSettings.defaults().withRetries(2))"),
            new Example("like: cluster nodes=6 regions=3", "ClusterConfig.defaults().withNodes(6).withRegions(3)"),
            new Example("like: check alice if=exists", "TransactionItem.check(key, Condition.exists())"),
            new Example("like: consumer create .*", "cluster.stream().createConsumer(name)"),
            new Example("like: index create .*", "cluster.indexes().create(name)"),
            new Example("like: blob put video size=1MiB", "cluster.blobs().put(key, value)"),
            new Example("with 'table'", "cluster.table(name, conflict)"));

    private Advice() {}

    /** Returns the message with its closing example in Java, or unchanged if it has none. */
    static String translate(String message) {
        for (Example example : EXAMPLES) {
            Matcher found = example.ending().matcher(message);
            if (found.find()) {
                return message.substring(0, found.start()) + ", for example with " + example.call();
            }
        }
        return message;
    }
}
