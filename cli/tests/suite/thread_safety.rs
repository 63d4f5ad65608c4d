//! Tests the checks of exercise 4.6 with solutions that differ from the reference. `FULL=1` tries each wrong solution on
//! 20 seeds, and `SEED=n` sets the first.

use crate::command::{Place, Ran};

/// A store with a lock per key and mutable entries.
const PYTHON: &str = "
import threading

class Entry:
    value = version = 0

class CasStore:
    def __init__(self):
        self.entries, self.locks = {}, {}

    def lock(self, key):
        return self.locks.setdefault(key, threading.RLock())

    def get(self, key):
        with self.lock(key):
            entry = self.entries.get(key)
            return entry and (entry.value, entry.version)

    def put(self, key, value):
        with self.lock(key):
            entry = self.entries.setdefault(key, Entry())
            entry.value = value; entry.version += 1
            return entry.version

    def compare_and_set(self, key, expected_version, value):
        self.lock(key).acquire()
        if (self.get(key) or (0, 0))[1] != expected_version:
            self.lock(key).release()  # Failed.
            return False
        self.put(key, value)
        self.lock(key).release()
        return True

    def increment(self, key, delta):
        with self.lock(key):
            value = (self.get(key) or (0, 0))[0] + delta
            return value, self.put(key, value)
";

/// A lock-free store. Its package, switches, handler and wide constants also test the class file rewriter.
const JAVA: &str = r#"
package practice;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

public class CasStore {
    public record Versioned(long value, long version) {}
    enum Kind { PUT, ADD, SWAP }
    final ConcurrentHashMap<String, AtomicReference<Versioned>> cells = new ConcurrentHashMap<>();

    Versioned write(String name, String key, long expected, long number) {
        Kind kind = switch (name) { case "put" -> Kind.PUT; case "add" -> Kind.ADD; default -> Kind.SWAP; };
        var cell = cells.computeIfAbsent(key, unused -> new AtomicReference<>(new Versioned(0, 0)));
        for (int tries = 0; tries < 5_000_000_000L; tries += 1000) {
            Versioned old = cell.get();
            switch (kind) { case PUT: break; case ADD: break; case SWAP: if (old.version != expected) return null; }
            var next = new Versioned(kind == Kind.ADD ? old.value + number : number, old.version + 1);
            if (cell.compareAndSet(old, next)) return next;
        }
        throw new IllegalStateException();
    }

    public Versioned get(String key) {
        try {
            Versioned found = cells.get(key).get();
            return found.version > 0 ? found : null;
        } catch (NullPointerException missing) {
            return null;
        }
    }

    public int put(String key, int value) { return (int) write("put", key, 0, value).version; }
    public boolean compareAndSet(String key, long version, long value) { return write("", key, version, value) != null; }
    public Versioned increment(String key, long delta) { return write("add", key, 0, delta); }
}
"#;

/// A store whose methods take two locks around a mutable array.
const JAVA_WITH_LOCKS: &str = "
import java.util.concurrent.ConcurrentHashMap;

public class CasStore {
    public record Versioned(long value, long version) {}
    final ConcurrentHashMap<String, long[]> cells = new ConcurrentHashMap<>();
    final Object inner = new Object();

    long[] cell(String key) { return cells.computeIfAbsent(key, unused -> new long[2]); }

    public synchronized Versioned get(String key) {
        long[] cell = cell(key);
        return cell[1] == 0 ? null : new Versioned(cell[0], cell[1]);
    }
    public synchronized long put(String key, long value) {
        long[] cell = cell(key);
        synchronized (inner) { cell[0] = value; return ++cell[1]; }
    }
    public synchronized boolean compareAndSet(String key, long version, long value) {
        return cell(key)[1] == version && put(key, value) > 0;
    }
    public Versioned increment(String key, long delta) {
        synchronized (this) { put(key, cell(key)[0] + delta); return get(key); }
    }
}
";

const NOT_LINEARIZABLE: &str = "concurrent calls are not linearizable";
const DEADLOCK: &str = "deadlock: a call waits for a lock forever";

fn check(place: &Place, language: &str, code: &str, seed: u64) -> Ran {
    let file = match language {
        "python" => "kvorum-exercises/4.6-cas-store/cas_store.py",
        _ => "kvorum-exercises/java/src/main/java/CasStore.java",
    };
    let start = ["exercise", "start", "4.6", "--lang", language];
    place.run(&start).ends_with(0);
    place.write(file, code);
    place.run(&["exercise", "check", "--seed", &seed.to_string()])
}

/// Asserts that `code` fails with `message` after each `from` in it is replaced, and returns the last report.
fn fails(
    place: &Place,
    language: &str,
    code: &str,
    (from, to): (&str, &str),
    message: &str,
) -> String {
    assert!(code.contains(from), "{from}");
    let first = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let count = if std::env::var_os("FULL").is_some() {
        20
    } else {
        1
    };
    let mut report = String::new();
    for seed in first..first + count {
        let ran = check(place, language, &code.replace(from, to), seed);
        report = ran.ends_with(1).says(message).out;
        let fits = |line: &str| line.chars().count() <= 80 || line.starts_with("Debug:");
        assert!(report.lines().all(fits), "{report}");
    }
    report
}

#[test]
fn python_races_and_deadlocks_are_found_and_explained() {
    let place = Place::new();
    check(&place, "python", PYTHON, 1).ends_with(0);
    let shared = "self.locks.setdefault(key, threading.RLock())";
    let no_lock = (shared, "__import__('unittest.mock').mock.MagicMock()");
    let report = fails(&place, "python", PYTHON, no_lock, NOT_LINEARIZABLE);
    for line in [
        "main      calls put(\"a\", 10), which returns 1",
        "thread 1  is paused at line",
        "thread 2  calls compare_and_set(\"a\", 1, 30), which returns True",
        "thread 1  resumes and returns True",
    ] {
        assert!(report.contains(line), "{report}");
    }
    let two_locks_for_a_new_key = (
        "return self.locks.setdefault(key, threading.RLock())\n\n    def get",
        "if key not in self.locks:\n            self.locks[key] = threading.RLock()\n        return self.locks[key]\n\n    def get",
    );
    let with_blocks_only = PYTHON.replace(
        "self.lock(key).acquire()",
        "lock = self.lock(key); lock.acquire()",
    );
    let with_blocks_only = with_blocks_only.replace("self.lock(key).release()", "lock.release()");
    fails(
        &place,
        "python",
        &with_blocks_only,
        two_locks_for_a_new_key,
        NOT_LINEARIZABLE,
    );
    fails(
        &place,
        "python",
        PYTHON,
        two_locks_for_a_new_key,
        "a concurrent call failed with RuntimeError",
    );
    let leak = ("self.lock(key).release()  # Failed.", "");
    let report = fails(&place, "python", PYTHON, leak, DEADLOCK);
    assert!(
        report.contains("thread 2  waits forever at line 15"),
        "{report}"
    );
}

#[test]
fn java_races_and_deadlocks_are_found_and_explained() {
    let place = Place::new();
    check(&place, "java", JAVA, 1).ends_with(0);
    let blind_write = (
        "if (cell.compareAndSet(old, next)) return",
        "cell.set(next); if (true) return",
    );
    fails(&place, "java", JAVA, blind_write, NOT_LINEARIZABLE);
    let stale_retry = ("Versioned old = cell.get();", "Versioned old = first;");
    let reads_once = JAVA.replace(
        "for (int tries",
        "Versioned first = cell.get(); for (int tries",
    );
    fails(
        &place,
        "java",
        &reads_once,
        stale_retry,
        "a call never finishes",
    );

    if std::env::var_os("FULL").is_some() {
        check(&place, "java", JAVA_WITH_LOCKS, 1).ends_with(0);
    }
    let lock_order = ("synchronized (this) {", "synchronized (inner) {");
    let consistent = JAVA_WITH_LOCKS.replace(
        "put(key, cell(key)[0] + delta); return get(key);",
        "synchronized (CasStore.this) { put(key, cell(key)[0] + delta); return get(key); }",
    );
    let report = fails(&place, "java", &consistent, lock_order, DEADLOCK);
    assert_eq!(
        report.matches("waits forever at line").count(),
        2,
        "{report}"
    );
    let no_lock = ("public synchronized", "public");
    fails(&place, "java", JAVA_WITH_LOCKS, no_lock, NOT_LINEARIZABLE);
}

/// A correct store whose `HashMap` gains keys only under a write lock, while each key has a lock of its own.
const JAVA_WITH_HASH_MAP: &str = "
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.*;
import java.util.function.Supplier;

public class CasStore {
    public record Versioned(long value, long version) {}
    final Map<String, Versioned> entries = new HashMap<>();
    final Map<String, Object> locks = new ConcurrentHashMap<>();
    final ReadWriteLock table = new ReentrantReadWriteLock();

    <T> T holding(Lock lock, Supplier<T> work) {
        lock.lock();
        try { return work.get(); } finally { lock.unlock(); }
    }
    Object lock(String key) { return locks.computeIfAbsent(key, unused -> new Object()); }
    Versioned find(String key) { return holding(table.readLock(), () -> entries.get(key)); }
    Versioned current(String key) { return Objects.requireNonNullElse(find(key), new Versioned(0, 0)); }
    Versioned write(String key, long value) {
        Versioned next = new Versioned(value, current(key).version + 1);
        holding(next.version == 1 ? table.writeLock() : table.readLock(), () -> entries.put(key, next));
        return next;
    }

    public Versioned get(String key) { synchronized (lock(key)) { return find(key); } }
    public long put(String key, long value) { synchronized (lock(key)) { return write(key, value).version; } }
    public boolean compareAndSet(String key, long version, long value) {
        synchronized (lock(key)) { return current(key).version == version && write(key, value) != null; }
    }
    public Versioned increment(String key, long delta) {
        synchronized (lock(key)) { return write(key, current(key).value + delta); }
    }
}
";

#[test]
fn a_java_collection_must_be_thread_safe_or_locked() {
    let place = Place::new();
    check(&place, "java", JAVA_WITH_HASH_MAP, 1).ends_with(0);
    let only_key_locks = ("table.writeLock()", "table.readLock()");
    let racy = JAVA_WITH_HASH_MAP.replace(only_key_locks.0, only_key_locks.1);
    let shared = |name| format!("two threads can be inside one {name} at once");
    let report = fails(
        &place,
        "java",
        JAVA_WITH_HASH_MAP,
        only_key_locks,
        &shared("HashMap"),
    );
    assert!(report.contains("changes the HashMap at line"), "{report}");
    fails(
        &place,
        "java",
        &racy,
        ("new HashMap<>", "new TreeMap<>"),
        &shared("TreeMap"),
    );

    let locked_read = "holding(table.readLock(), () -> entries.get(key));";
    fails(
        &place,
        "java",
        JAVA_WITH_HASH_MAP,
        (locked_read, "entries.get(key);"),
        &shared("HashMap"),
    );
    let view_outside_the_lock = "holding(table.readLock(), () -> entries.keySet()).contains(key)
        ? holding(table.readLock(), () -> entries.get(key)) : null;";
    fails(
        &place,
        "java",
        JAVA_WITH_HASH_MAP,
        (locked_read, view_outside_the_lock),
        &shared("HashMap"),
    );

    for safe in [
        "new ConcurrentSkipListMap<>()",
        "Collections.synchronizedMap(new HashMap<>())",
    ] {
        check(&place, "java", &racy.replace("new HashMap<>()", safe), 1).ends_with(0);
    }
}

/// A lock-free store, which also records each use in a collection. The tests fill in the words in capitals.
const JAVA_WITH_USES: &str = "
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.*;
import java.util.function.*;

public class CasStore {
    public record Versioned(long value, long version) {}
    final Map<String, Versioned> entries = new ConcurrentHashMap<>();
    final ReadWriteLock table = new ReentrantReadWriteLock();
    final Lock shared = table.readLock(), alone = table.writeLock();
    FIELDS

    void holding(Lock lock, Runnable work) {
        lock.lock();
        try { work.run(); } finally { lock.unlock(); }
    }
    Versioned write(String key, LongUnaryOperator change, long version) {
        ON_WRITE;
        while (true) {
            Versioned old = entries.get(key), from = old == null ? new Versioned(0, 0) : old;
            if (version >= 0 && from.version != version) return null;
            Versioned next = new Versioned(change.applyAsLong(from.value), from.version + 1);
            if (old == null ? entries.putIfAbsent(key, next) == null : entries.replace(key, old, next)) return next;
        }
    }

    public Versioned get(String key) { ON_READ; return entries.get(key); }
    public long put(String key, long value) { return write(key, old -> value, -1).version; }
    public boolean compareAndSet(String key, long version, long value) { return write(key, old -> value, version) != null; }
    public Versioned increment(String key, long delta) { return write(key, old -> old + delta, -1); }
}
";

fn with_uses([fields, on_write, on_read]: [&str; 3]) -> String {
    JAVA_WITH_USES
        .replace("FIELDS", fields)
        .replace("ON_WRITE", on_write)
        .replace("ON_READ", on_read)
}

#[test]
fn every_kind_of_unsynchronized_use_of_a_java_collection_fails() {
    let place = Place::new();
    let (plain, in_access_order) = (
        "final Map<String, Long> uses = new HashMap<>();",
        "final Map<String, Long> uses = new LinkedHashMap<>(16, 0.75f, true);",
    );
    let locked_put = "holding(alone, () -> uses.put(key, 1L))";
    let (moved, resized) = ("moved an entry", "added or removed an element");
    let cases = [
        ([in_access_order, locked_put, "holding(shared, () -> uses.get(key))"], moved),
        // The JDK calls the method reference, so the learner's class has no such call.
        ([plain, locked_put, "Optional.of(key).map(uses::get)"], resized),
        ([plain, locked_put, "new TreeMap<>(uses)"], resized),
        // Each put evicts an entry, so the size never changes.
        (
            [
                r#"static class Latest extends LinkedHashMap<Object, Long> {
                    Latest() { put("", 1L); }
                    protected boolean removeEldestEntry(Map.Entry<Object, Long> eldest) { return size() > 1; }
                    void touch() { super.put(new Object(), 1L); }
                }
                final Latest uses = new Latest();"#,
                "uses.touch()",
                "",
            ],
            resized,
        ),
        (
            [
                r#"final Map<String, Long> uses = new HashMap<>(Map.of("all", 0L));"#,
                r#"holding(shared, () -> uses.merge("all", 1L, Long::sum))"#,
                "",
            ],
            "replaced a value",
        ),
        (
            [
                "final Map<String, Long> raw = new HashMap<>(), uses = Collections.synchronizedMap(raw);
                final Set<String> keys = Collections.unmodifiableSet(raw.keySet());",
                "uses.put(key, 1L)",
                "keys.contains(key)",
            ],
            resized,
        ),
    ];
    for (uses, change) in cases {
        let ran = check(&place, "java", &with_uses(uses), 1).ends_with(1);
        let report = Vec::from_iter(ran.out.split_whitespace()).join(" ");
        assert!(report.contains(change), "{uses:?}\n{report}");
    }
}

#[test]
fn java_collections_that_are_used_correctly_pass() {
    let uses = [
        "final Map<String, Long> lru = new LinkedHashMap<>(16, 0.75f, true), inOrder = new LinkedHashMap<>();
        final Map<String, Long> raw = new HashMap<>(), wrapped = Collections.synchronizedMap(raw);
        final Set<String> own = new HashSet<>() {
            public synchronized boolean add(String key) { return super.add(key); }
        };
        volatile Map<String, Long> copied = new HashMap<>();
        final BiFunction<String, Long, Long> put = wrapped::put;
        final IntSupplier size = wrapped::size;",
        "holding(alone, () -> { lru.put(key, 1L); inOrder.put(key, 1L); });
        put.apply(key, 1L);
        own.add(key);
        var copy = new HashMap<>(copied);
        copy.put(key, 1L);
        copied = copy",
        "holding(alone, () -> lru.get(key));
        holding(shared, () -> Optional.of(key).map(inOrder::get));
        synchronized (wrapped) { raw.keySet().stream().map(String::length).forEach(length -> size.getAsInt()); }
        wrapped.keySet().contains(key);
        copied.get(key)",
    ];
    check(&Place::new(), "java", &with_uses(uses), 1).ends_with(0);
}
