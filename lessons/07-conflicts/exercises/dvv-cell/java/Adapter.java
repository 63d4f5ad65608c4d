import java.util.Map;

/** A client that holds on to a context while the cell changes. */
final class Adapter {
    /** The map that the client holds. It is the cell's own object, never a copy. */
    private static Object held;

    private Adapter() {}

    static Object keepContext(DvvCell cell) {
        held = cell.context();
        return held;
    }

    static void putAndKeep(DvvCell cell, String value, Map<String, Integer> context) {
        held = context;
        cell.put(value, context);
    }

    static Object keptContext(DvvCell cell) {
        return held;
    }
}
