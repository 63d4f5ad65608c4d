package kvorum;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/** A node's access to time, randomness, the network and the disk. Kvorum executes the effects in order. */
public final class Context {
    private static final int PROTOCOL = 1;
    private static final String KVORUM = "kvorum";

    private record Event(String src, long nowMs, Map<String, Object> body) {}

    private final StringBuilder output = new StringBuilder();
    private final String nodeId;
    private final RandomGenerator random;
    private long nowMs;
    private RaftState reported;

    private Context(Init init, long nowMs) {
        if (init.protocol() != PROTOCOL) {
            throw new IllegalStateException(
                    "Protocol " + init.protocol() + " isn't supported. Copy the library from a new starter.");
        }
        this.nodeId = init.nodeId();
        this.random = new SplittableRandom(init.seed());
        this.nowMs = nowMs;
    }

    /** Returns the node's monotonic clock. */
    public long nowMs() {
        return nowMs;
    }

    /** Returns the seeded generator. Any other source of randomness breaks replay. */
    public RandomGenerator random() {
        return random;
    }

    /** Answers a request that this node received. */
    public void reply(Request request, Reply reply) {
        var body = Json.fields(reply);
        body.put("in_reply_to", request.msgId());
        emit(request.client(), body);
    }

    /** Sends a record to a node. Unless it has a {@code type} field, its type is its class name in snake case. */
    public void send(String dest, Record message) {
        var body = Json.fields(message);
        body.putIfAbsent("type", Json.typeName(message.getClass()));
        emit(dest, body);
    }

    /** Sets a timer that fires once. It replaces a pending timer with the same name. */
    public void setTimer(String name, long afterMs) {
        emit(KVORUM, Map.of("type", "set_timer", "name", name, "after_ms", afterMs));
    }

    public void cancelTimer(String name) {
        emit(KVORUM, Map.of("type", "cancel_timer", "name", name));
    }

    /** Appends to a file. A crash can damage the data until you call {@link #fsync}. */
    public void append(String file, byte[] data) {
        emit(KVORUM, Map.of("type", "append", "file", file, "data", data));
    }

    /** Makes a file's contents durable before any later effect happens. */
    public void fsync(String file) {
        emit(KVORUM, Map.of("type", "fsync", "file", file));
    }

    public void truncate(String file, long sizeBytes) {
        emit(KVORUM, Map.of("type", "truncate", "file", file, "size", sizeBytes));
    }

    /** Renames a file atomically, and replaces any file called {@code to}. */
    public void rename(String file, String to) {
        emit(KVORUM, Map.of("type", "rename", "file", file, "to", to));
    }

    public void remove(String file) {
        emit(KVORUM, Map.of("type", "remove", "file", file));
    }

    /** Records a line of debugging output. {@code System.out.println} works too. */
    public void log(String text) {
        emit(KVORUM, Map.of("type", "log", "text", String.valueOf(text)));
    }

    /** Handles the events on standard input, or in the file that the only argument names. */
    public static void run(String[] args, BiFunction<Context, Init, Node> newNode) throws IOException {
        if (args.length > 1) {
            throw new IllegalArgumentException("Pass one file of events, or no arguments.");
        }
        var input = args.length == 0 ? System.in : new FileInputStream(args[0]);
        try (var lines = new BufferedReader(new InputStreamReader(input, UTF_8))) {
            Context context = null;
            Node node = null;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.isBlank()) {
                    continue;
                }
                Event event = Json.read(line, Event.class);
                if (event.src.equals(KVORUM) && event.body.get("type").equals("init")) {
                    Init init = Json.convert(event.body, Init.class);
                    context = new Context(init, event.nowMs);
                    node = newNode.apply(context, init);
                } else if (node == null) {
                    throw new IllegalStateException("The first event must be init.");
                } else {
                    context.nowMs = event.nowMs;
                    dispatch(event, node);
                }
                context.report(node.state());
                context.finishStep();
            }
        }
    }

    private static void dispatch(Event event, Node node) {
        if (event.src.equals(KVORUM)) {
            node.onTimer((String) event.body.get("name"));
        } else if (event.src.startsWith("c")) {
            event.body.put("client", event.src);
            node.onRequest(Json.convert(event.body, Request.class));
        } else {
            node.onMessage(new Message(event.src, (String) event.body.get("type"), event.body));
        }
    }

    /** Reports the state if it has changed, without the entries that Kvorum already has. */
    private void report(RaftState state) {
        if (state == null || state.equals(reported)) {
            return;
        }
        var entries = state.entries();
        int unchanged = 0;
        if (reported != null && reported.snapshotIndex() == state.snapshotIndex()) {
            var previous = reported.entries();
            int shared = Math.min(entries.size(), previous.size());
            while (unchanged < shared && entries.get(unchanged).equals(previous.get(unchanged))) {
                unchanged++;
            }
        }
        var body = Json.fields(state);
        body.put("type", "state");
        body.put("log_from", state.snapshotIndex() + unchanged + 1);
        body.put("entries", entries.subList(unchanged, entries.size()));
        emit(KVORUM, body);
        reported = state;
    }

    private void emit(String dest, Map<String, Object> body) {
        output.append(Json.write(Map.of("src", nodeId, "dest", dest, "body", body)));
        output.append('\n');
    }

    private void finishStep() {
        emit(KVORUM, Map.of("type", "done"));
        System.out.writeBytes(output.toString().getBytes(UTF_8));
        System.out.flush();
        output.setLength(0);
    }
}
