import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exercise 8.1: hint store. */
public class HintStore {
    /** A write saved for a replica that missed it. Do not change this type. */
    record Hint(int number, String write) {}

    /** A hint and the time it was added. */
    private record Waiting(long at, Hint hint) {}

    private final long ttlMs;
    /** Each replica's hints, oldest first. */
    private final Map<String, List<Waiting>> queues = new HashMap<>();

    private int kept;

    public HintStore(long ttlMs) {
        this.ttlMs = ttlMs;
    }

    public boolean add(String target, String write, long now) {
        List<Waiting> queue = queue(target);
        if (!queue.isEmpty() && isOld(queue.get(0), now)) {
            return false;
        }
        kept++;
        queue.add(new Waiting(now, new Hint(kept, write)));
        return true;
    }

    public List<Hint> replay(String target, long now) {
        List<Waiting> queue = queue(target);
        queue.removeIf(waiting -> isOld(waiting, now));
        return queue.stream().map(Waiting::hint).toList();
    }

    public void delivered(String target, int number) {
        queue(target).removeIf(waiting -> waiting.hint().number() == number);
    }

    private List<Waiting> queue(String target) {
        return queues.computeIfAbsent(target, any -> new ArrayList<>());
    }

    private boolean isOld(Waiting waiting, long now) {
        return now - waiting.at() > ttlMs;
    }
}
