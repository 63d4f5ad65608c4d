import java.util.HashMap;
import java.util.Map;

/** Exercise 9.4: LRU cache in O(1). */
public class LruCache {
    private static final class Node {
        final String key;
        String value;
        Node prev = this;
        Node next = this;

        Node(String key, String value) {
            this.key = key;
            this.value = value;
        }
    }

    private final int capacity;
    private final Map<String, Node> nodes = new HashMap<>();
    /** The list is circular. The oldest node follows the sentinel, and the newest precedes it. */
    private final Node sentinel = new Node("", "");

    public LruCache(int capacity) {
        this.capacity = capacity;
    }

    public String get(String key) {
        Node node = nodes.get(key);
        if (node == null) {
            return null;
        }
        touch(node);
        return node.value;
    }

    public String put(String key, String value) {
        Node existing = nodes.get(key);
        if (existing != null) {
            existing.value = value;
            touch(existing);
            return null;
        }
        String evicted = null;
        if (nodes.size() == capacity) {
            evicted = sentinel.next.key;
            delete(evicted);
        }
        Node added = new Node(key, value);
        nodes.put(key, added);
        append(added);
        return evicted;
    }

    public boolean delete(String key) {
        Node removed = nodes.remove(key);
        if (removed == null) {
            return false;
        }
        unlink(removed);
        return true;
    }

    public int size() {
        return nodes.size();
    }

    private void touch(Node used) {
        unlink(used);
        append(used);
    }

    private void unlink(Node node) {
        node.prev.next = node.next;
        node.next.prev = node.prev;
    }

    private void append(Node node) {
        node.prev = sentinel.prev;
        node.next = sentinel;
        node.prev.next = node;
        sentinel.prev = node;
    }
}
