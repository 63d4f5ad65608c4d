import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kvorum.Context;
import kvorum.Init;
import kvorum.Message;
import kvorum.Node;
import kvorum.RaftState;
import kvorum.Reply;
import kvorum.Request;

/** Calls every function of the library, for test_libraries.py. */
public final class StoreNode implements Node {
    private record Entry(long term, String command) {}

    private record Forward(Request request) {}

    private record SetLog(long snapshot, List<Entry> entries) {}

    private final Context context;
    private final List<Entry> entries = new ArrayList<>();
    private long snapshot;

    StoreNode(Context context, Init init) {
        this.context = context;
        context.append("copy", init.files().get("wal"));
        context.setTimer("random", context.random().nextInt(1_000_000));
    }

    @Override
    public void onRequest(Request request) {
        context.send("n2", new Forward(request));
    }

    @Override
    public void onMessage(Message message) {
        if (message.type().equals("set_log")) {
            SetLog log = message.as(SetLog.class);
            snapshot = log.snapshot;
            entries.clear();
            entries.addAll(log.entries);
        } else {
            context.reply(message.as(Forward.class).request, Reply.notLeader(message.src()));
        }
    }

    @Override
    public void onTimer(String name) {
        context.cancelTimer(name);
        context.fsync("copy");
        context.truncate("copy", 0);
        context.rename("copy", "wal");
        context.remove("wal");
        context.log(Long.toString(context.nowMs()));
    }

    @Override
    public RaftState state() {
        return new RaftState(RaftState.Role.FOLLOWER, 2, "n2", snapshot, snapshot, entries);
    }

    public static void main(String[] args) throws IOException {
        Context.run(args, StoreNode::new);
    }
}
