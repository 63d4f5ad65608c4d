import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Exercise 9.6: an in-memory database in four levels. */
public class Database {
    private static final long NEVER = Long.MAX_VALUE;

    private record Cell(String value, long expiresMs) {
        Cell delayed(long byMs) {
            return expiresMs == NEVER ? this : new Cell(value, expiresMs + byMs);
        }
    }

    private final Map<String, Map<String, Cell>> records = new TreeMap<>();
    /** The contents of the last backup at each time. */
    private final TreeMap<Long, Map<String, Map<String, Cell>>> backups = new TreeMap<>();

    private long nowMs;

    public void put(String key, String field, String value) {
        write(key, field, new Cell(value, NEVER));
    }

    public String get(String key, String field) {
        Cell cell = live(key).get(field);
        return cell == null ? null : cell.value();
    }

    public boolean delete(String key, String field) {
        if (!live(key).containsKey(field)) {
            return false;
        }
        records.get(key).remove(field);
        return true;
    }

    public int size() {
        return keys("").size();
    }

    public List<String> scan(String key, String prefix) {
        return live(key).entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .map(entry -> entry.getKey() + "=" + entry.getValue().value())
                .toList();
    }

    public List<String> keys(String prefix) {
        return records.keySet().stream()
                .filter(key -> key.startsWith(prefix) && !live(key).isEmpty())
                .toList();
    }

    public void setTime(long nowMs) {
        this.nowMs = nowMs;
    }

    public void putWithTtl(String key, String field, String value, long ttlMs) {
        write(key, field, new Cell(value, nowMs + ttlMs));
    }

    public OptionalLong ttl(String key, String field) {
        Cell cell = live(key).get(field);
        if (cell == null || cell.expiresMs() == NEVER) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(cell.expiresMs() - nowMs);
    }

    public int backup() {
        Map<String, Map<String, Cell>> saved = new HashMap<>();
        keys("").forEach(key -> saved.put(key, live(key)));
        backups.put(nowMs, saved);
        return saved.size();
    }

    public boolean restore(long atMs) {
        Long takenMs = backups.floorKey(atMs);
        if (takenMs == null) {
            return false;
        }
        long ageMs = nowMs - takenMs;
        records.clear();
        for (var saved : backups.get(takenMs).entrySet()) {
            saved.getValue().forEach((field, cell) -> write(saved.getKey(), field, cell.delayed(ageMs)));
        }
        return true;
    }

    private void write(String key, String field, Cell cell) {
        records.computeIfAbsent(key, unused -> new HashMap<>()).put(field, cell);
    }

    /** Returns a sorted copy of the record without its expired fields. Every read goes through here. */
    private Map<String, Cell> live(String key) {
        Map<String, Cell> cells = new TreeMap<>(records.getOrDefault(key, Map.of()));
        cells.values().removeIf(cell -> cell.expiresMs() <= nowMs);
        return cells;
    }
}
