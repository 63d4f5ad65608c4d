import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import kvorum.Context;
import kvorum.Init;
import kvorum.Json;
import kvorum.Node;
import kvorum.Reply;
import kvorum.Request;

/** Solves stages 1 and 2. A WAL record has a length, a CRC-32 and the key's new state as JSON. */
public final class StoreNode implements Node {
    private static final String WAL = "wal";
    private static final int HEADER_BYTES = 8;

    /** A null value is a tombstone, which keeps the key's version. */
    private record Item(String key, String value, long version) {}

    private final Context context;
    private final Map<String, Item> items = new HashMap<>();

    StoreNode(Context context, Init init) {
        this.context = context;
        var wal = ByteBuffer.wrap(init.files().getOrDefault(WAL, new byte[0]));
        int validBytes = 0;
        for (Item item = readRecord(wal); item != null; item = readRecord(wal)) {
            items.put(item.key, item);
            validBytes = wal.position();
        }
        context.truncate(WAL, validBytes);
    }

    @Override
    public void onRequest(Request request) {
        context.reply(request, execute(request));
    }

    private Reply execute(Request request) {
        Item item = items.getOrDefault(request.key(), new Item(request.key(), null, 0));
        Reply missing = Reply.error(Reply.KEY_DOES_NOT_EXIST);
        return switch (request.type()) {
            case "get" -> item.value == null ? missing : Reply.getOk(item.value, item.version);
            case "put" -> Reply.putOk(write(item, request.value()));
            case "delete" -> item.value == null ? missing : Reply.deleteOk(write(item, null));
            case "cas" ->
                Objects.equals(item.value, request.from())
                        ? Reply.casOk(write(item, request.to()))
                        : Reply.error(Reply.PRECONDITION_FAILED);
            default -> Reply.error(Reply.NOT_SUPPORTED);
        };
    }

    /** Stores a value durably, and returns its version. */
    private long write(Item previous, String value) {
        var item = new Item(previous.key, value, previous.version + 1);
        byte[] payload = Json.write(item).getBytes(UTF_8);
        var record = ByteBuffer.allocate(HEADER_BYTES + payload.length);
        record.putInt(payload.length).putInt(checksum(payload)).put(payload);
        context.append(WAL, record.array());
        context.fsync(WAL);
        items.put(item.key, item);
        return item.version;
    }

    /** Returns null if the next record is missing or damaged. */
    private static Item readRecord(ByteBuffer wal) {
        if (wal.remaining() < HEADER_BYTES) {
            return null;
        }
        int length = wal.getInt();
        int expected = wal.getInt();
        // A zeroed header would pass the checksum, because the CRC-32 of no bytes is 0.
        if (length <= 0 || length > wal.remaining()) {
            return null;
        }
        byte[] payload = new byte[length];
        wal.get(payload);
        return checksum(payload) == expected ? Json.read(new String(payload, UTF_8), Item.class) : null;
    }

    private static int checksum(byte[] payload) {
        var crc = new CRC32();
        crc.update(payload);
        return (int) crc.getValue();
    }

    public static void main(String[] args) throws IOException {
        Context.run(args, StoreNode::new);
    }
}
