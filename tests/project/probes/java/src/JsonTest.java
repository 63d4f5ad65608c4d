import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kvorum.Json;
import kvorum.RaftState.Role;

/** Tests the Java starter's JSON library. Run it with assertions enabled. */
public final class JsonTest {
    private sealed interface Command {}

    private sealed interface Move extends Command {}

    private record NoOp() implements Command {}

    private record Install(TreeMap<Integer, Map<String, List<Long>>> byShard) implements Move {}

    private record Entry(int term, boolean isNew, double load, Role role, Set<String> votes, List<Command> commands) {}

    public static void main(String[] args) {
        var install = new Install(new TreeMap<>(Map.of(3, Map.of("camelKey", List.of(Long.MIN_VALUE)))));
        var entry = new Entry(-1, true, 1e-9, Role.LEADER, Set.of("n2", "n1"), List.of(new NoOp(), install));
        String text = Json.write(entry);
        assert text.contains("{\"type\":\"no_op\"},{\"by_shard\":{\"3\":{\"camelKey\":") : text;
        assert text.contains("[\"n1\",\"n2\"]") : text;
        assert Json.read(text, Entry.class).equals(entry);
        assert Json.read(" \"\\ud83d\\ude00\\/\" ", String.class).equals(Character.toString(0x1f600) + "/");
        for (int length = 0; length < text.length(); length++) {
            assertRejected(text.substring(0, length), "");
        }
        assertRejected(text + "}", "the end of the text");
        assertRejected("{}", "needs the field term");
        assertRejected(text.replace(":-1", ":4294967296"), "Integer from 4294967296");
        assertRejected(text.replace("no_op", "unknown"), "Command from");
    }

    private static void assertRejected(String text, String reason) {
        try {
            throw new AssertionError(text + " was read as " + Json.read(text, Entry.class));
        } catch (IllegalArgumentException e) {
            assert e.getMessage().contains(reason) : e;
        }
    }
}
