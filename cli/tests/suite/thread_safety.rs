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
