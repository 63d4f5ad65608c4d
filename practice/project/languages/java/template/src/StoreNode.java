import java.io.IOException;
import kvorum.Context;
import kvorum.Init;
import kvorum.Message;
import kvorum.Node;
import kvorum.RaftState;
import kvorum.Reply;
import kvorum.Request;

/** One node of your store. Every start and restart creates a new object, so keep state out of static fields. */
public final class StoreNode implements Node {
    private final Context context;

    StoreNode(Context context, Init init) {
        this.context = context;
        // Stage 2: recover from init.files().
    }

    @Override
    public void onRequest(Request request) {
        // Stage 1: handle get, put, delete and cas.
        context.reply(request, Reply.error(Reply.NOT_SUPPORTED));
    }

    @Override
    public void onMessage(Message message) {
        // Stage 3: handle a record that another node passed to context.send.
    }

    @Override
    public void onTimer(String name) {
        // Stage 3: start an election, or send heartbeats.
    }

    @Override
    public RaftState state() {
        // Stage 3: return the node's Raft state.
        return null;
    }

    public static void main(String[] args) throws IOException {
        Context.run(args, StoreNode::new);
    }
}
