//! Tests `kvorum store stats`, `verify`, `dump`, `compact` and `repair`.

#![allow(
    clippy::disallowed_methods,
    reason = "tests damage real files behind the command's back"
)]

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _};
use std::path::{Path, PathBuf};

use kvorum::live;
use kvorum::storage::compact::{FifoOptions, LeveledOptions};
use kvorum::storage::{Compaction, Durability, Options, WriteBatch};

use crate::command::Place;

/// The number of sorted runs that [`place`] creates. The first has every entry, and each later run overwrites a third
/// of them.
const RUNS: u64 = 3;
const ENTRIES: u64 = 300;

/// Returns options with FIFO compaction, so that each flush remains a separate sorted run.
fn options() -> Options {
    Options {
        compaction: Compaction::Fifo(FifoOptions::default()),
        ..Options::small()
    }
}

/// Creates a test folder with the store `cart`. It has the keys `item:000` to `item:299`, one of which is deleted, and
/// a few keys that need escaping.
fn place() -> Place {
    let place = Place::new();
    let store = live::open(&place.path("cart"), options()).unwrap();
    for run in 0..RUNS {
        let mut batch = WriteBatch::new();
        for number in (0..ENTRIES).filter(|number| run == 0 || number % RUNS == run) {
            batch.put(
                format!("item:{number:03}"),
                format!("{number} in run {run}"),
            );
        }
        if run == 0 {
            batch.put(b"\x00\xff", b"\x1b[2J");
            batch.put("tab\tkey", "back\\slash");
        }
        if run + 1 == RUNS {
            batch.delete("item:000");
        }
        store.write(&batch, Durability::Os).unwrap();
        store.flush().unwrap();
    }
    store
        .put_with(b"last", b"in the log", Durability::Os)
        .unwrap();
    store.close().unwrap();
    place
}

/// Returns the store's files with the extension `ending`, sorted by name.
fn files(place: &Place, ending: &str) -> Vec<PathBuf> {
    let mut files: Vec<PathBuf> = fs::read_dir(place.path("cart"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|its| its == ending))
        .collect();
    files.sort();
    files
}

fn name(path: &Path) -> String {
    path.file_name().unwrap().to_str().unwrap().to_owned()
}

/// Flips a bit in the middle of a file.
fn damage(path: &Path) {
    let mut bytes = fs::read(path).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x10;
    fs::write(path, bytes).unwrap();
}

/// Returns the rest of the `stats` line that begins with `start`.
fn figure(out: &str, start: &str) -> String {
    let line = out.lines().find(|line| line.starts_with(start)).unwrap();
    line[start.len()..].trim().to_owned()
}

#[test]
fn stats_shows_levels_the_wal_and_sorted_runs() {
    let place = place();
    let ran = place.run(&["store", "stats", "cart"]).ends_with(0);
    let level0: Vec<&str> = ran.out.lines().nth(1).unwrap().split_whitespace().collect();
    assert_eq!(level0[..3], ["0", "3", "3"], "{ran:#?}");
    assert_eq!(level0[5..], ["503", "1"], "{ran:#?}");
    assert!(figure(&ran.out, "write-ahead log").contains("1 write not yet flushed"));
    assert_eq!(figure(&ran.out, "closed"), "yes");
    assert_eq!(figure(&ran.out, "last write"), "504");
    assert!(figure(&ran.out, "runs to search").starts_with('3'));
    assert!(
        ran.out.contains(r#"keys "item:000" to "item:299\x00""#),
        "{ran:#?}"
    );
    assert!(ran.out.lines().all(|line| line.len() <= 80), "{ran:#?}");
}

/// Returns the path and contents of every file in the store.
fn content(place: &Place) -> Vec<(PathBuf, Vec<u8>)> {
    let mut files: Vec<_> = fs::read_dir(place.path("cart"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .map(|path| (path.clone(), fs::read(path).unwrap()))
        .collect();
    files.sort();
    files
}

#[test]
fn inspection_commands_change_nothing_and_need_no_write_access() {
    let place = place();
    fs::remove_file(place.path("cart/LOCK")).unwrap();
    let before = content(&place);
    let writable = |writable: bool| {
        let files = before.iter().map(|(path, _)| path.clone());
        for path in files.chain([place.path("cart")]) {
            let mut permissions = fs::metadata(&path).unwrap().permissions();
            permissions.set_readonly(!writable);
            fs::set_permissions(path, permissions).unwrap();
        }
    };
    writable(false);
    for action in ["stats", "verify", "dump"] {
        place.run(&["store", action, "cart"]).ends_with(0);
        assert!(before == content(&place), "{action} changes a file");
    }
    writable(true);
}

#[test]
fn stats_of_long_and_binary_keys_fit_the_terminal() {
    let place = Place::new();
    let options = Options {
        compaction: Compaction::Leveled(LeveledOptions::default()),
        ..Options::small()
    };
    let store = live::open(&place.path("cart"), options).unwrap();
    for number in 0..50_u64 {
        let long = [&number.to_be_bytes()[..], &[b'0'; 500]].concat();
        store.put_with(&long, b"v", Durability::Os).unwrap();
    }
    store.flush().unwrap();
    store.close().unwrap();
    let ran = place
        .run(&["store", "stats", "cart"])
        .ends_with(0)
        .says("keys 0x0000000000000000303030303030... to 0x0000000000000031303030303030...");
    assert!(ran.out.lines().all(|line| line.len() <= 80), "{ran:#?}");
}

#[test]
fn maintenance_commands_work_on_an_empty_store() {
    let place = Place::new();
    live::open(&place.path("cart"), Options::small())
        .unwrap()
        .close()
        .unwrap();
    place.run(&["store", "stats", "cart"]).ends_with(0);
    place
        .run(&["store", "verify", "cart"])
        .ends_with(0)
        .says("0 SSTables and the write-ahead log: 0 entries");
    assert_eq!(place.run(&["store", "dump", "cart"]).ends_with(0).out, "");
    place.run(&["store", "compact", "cart"]).ends_with(0);
    place.run(&["store", "repair", "cart"]).ends_with(0);
}

#[test]
fn verify_reads_every_sstable() {
    place()
        .run(&["store", "verify", "cart"])
        .ends_with(0)
        .says("3 SSTables and the write-ahead log: 503 entries")
        .says("intact: all checksums match and all keys are in order");
}

#[test]
fn dump_prints_the_latest_value_of_each_live_key() {
    let place = place();
    let ran = place.run(&["store", "dump", "cart"]).ends_with(0);
    let lines: Vec<&str> = ran.out.lines().collect();
    assert_eq!(lines.len() as u64, ENTRIES - 1 + 3, "{ran:#?}");
    assert_eq!(lines[0], r"\x00\xff	\x1b[2J");
    assert_eq!(lines[1], "item:001\t1 in run 1");
    assert_eq!(lines[3], "item:003\t3 in run 0");
    assert_eq!(lines[lines.len() - 2], "last\tin the log");
    assert_eq!(lines[lines.len() - 1], r"tab\tkey	back\\slash");
    // Dumping must not change the data or clear the store's clean shutdown marker.
    let again = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(again.out, ran.out);
    let stats = place.run(&["store", "stats", "cart"]).ends_with(0);
    assert_eq!(figure(&stats.out, "closed"), "yes");
}

#[test]
fn dump_respects_prefix_and_limit() {
    let place = place();
    let ran = place
        .run(&["store", "dump", "cart", "--prefix", "item:29"])
        .ends_with(0);
    assert_eq!(ran.out.lines().count(), 10, "{ran:#?}");
    assert_eq!(ran.err, "");
    let ran = place
        .run(&[
            "store", "dump", "cart", "--prefix", "item:29", "--limit", "10",
        ])
        .ends_with(0);
    assert_eq!((ran.out.lines().count(), ran.err.as_str()), (10, ""));
    let ran = place
        .run(&["store", "dump", "cart", "--limit", "2"])
        .ends_with(0)
        .complains("more keys exist; the output stopped at --limit 2");
    assert_eq!(ran.out.lines().count(), 2, "{ran:#?}");
    let ran = place
        .run(&["store", "dump", "cart", "--limit", "0"])
        .ends_with(0)
        .complains("more keys exist");
    assert_eq!(ran.out, "");
}

#[test]
fn a_prefix_accepts_the_escape_sequences_that_dump_prints() {
    let place = place();
    for (prefix, found) in [(r"\x00", r"\x00\xff"), (r"tab\t", r"tab\tkey")] {
        let ran = place
            .run(&["store", "dump", "cart", "--prefix", prefix])
            .ends_with(0);
        assert!(ran.out.starts_with(&format!("{found}\t")), "{ran:#?}");
        assert_eq!(ran.out.lines().count(), 1);
    }
    place
        .run(&["store", "dump", "cart", "--prefix", r"\q"])
        .ends_with(2)
        .complains(r"--prefix \q: a backslash must start an escape such as \xNN or \\");
}

#[test]
fn a_long_value_is_not_truncated_when_piped() {
    let place = Place::new();
    let store = live::open(&place.path("cart"), Options::small()).unwrap();
    store.put(b"k", &[b'v'; 10_000]).unwrap();
    store.close().unwrap();
    let ran = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(ran.out.len(), 10_003);
}

#[test]
fn dump_exits_cleanly_on_a_broken_pipe() {
    let place = Place::new();
    let store = live::open(&place.path("cart"), Options::small()).unwrap();
    for number in 0..20_000_u64 {
        let key = number.to_be_bytes();
        store.put_with(&key, b"value", Durability::Os).unwrap();
    }
    store.close().unwrap();
    let mut child = place.command(&["store", "dump", "cart"]).spawn().unwrap();
    let mut first = String::new();
    BufReader::with_capacity(1, child.stdout.take().unwrap())
        .read_line(&mut first)
        .unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(0));
    let mut said = String::new();
    child
        .stderr
        .take()
        .unwrap()
        .read_to_string(&mut said)
        .unwrap();
    assert_eq!(said, "");
    place.run(&["store", "verify", "cart"]).ends_with(0);
}

#[test]
fn compact_leaves_one_sorted_run_with_the_same_content() {
    let place = place();
    let before = place.run(&["store", "dump", "cart"]).ends_with(0);
    place
        .run(&["store", "compact", "cart"])
        .ends_with(0)
        .says("in 3 runs")
        .says("in 1 run\n");
    let after = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(after.out, before.out);
    let ran = place.run(&["store", "stats", "cart"]).ends_with(0);
    assert_eq!(figure(&ran.out, "space amplification")[..4], *"1.00");
    let line: Vec<&str> = ran.out.lines().nth(1).unwrap().split_whitespace().collect();
    // Overwritten versions and the tombstone are gone.
    assert_eq!(line[line.len() - 2..], ["302", "0"], "{ran:#?}");
    place.run(&["store", "compact", "cart"]).ends_with(0);
    place.run(&["store", "verify", "cart"]).ends_with(0);
}

#[test]
fn expired_values_are_neither_printed_nor_kept() {
    let place = Place::new();
    let store = live::open(&place.path("cart"), Options::small()).unwrap();
    let mut batch = WriteBatch::new();
    batch.put_until("brief", "1", 1_000).put("lasting", "2");
    store.write(&batch, Durability::Os).unwrap();
    store.close().unwrap();
    let ran = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(ran.out, "lasting\t2\n");
    place.run(&["store", "compact", "cart"]).ends_with(0);
    place
        .run(&["store", "verify", "cart"])
        .ends_with(0)
        .says("1 SSTable and the write-ahead log: 1 entry");
}

#[test]
fn verify_reports_a_corrupt_sstable_and_repair_recovers_the_rest() {
    let place = place();
    let before = place.run(&["store", "dump", "cart"]).ends_with(0);
    let table = files(&place, "kvt").remove(1);
    damage(&table);
    let ran = place
        .run(&["store", "verify", "cart"])
        .ends_with(1)
        .says(&format!("damaged: {}: ", name(&table)))
        .says("To recover the intact data: kvorum store repair cart");
    assert!(!ran.out.contains("all checksums"), "{ran:#?}");
    place
        .run(&["store", "repair", "cart"])
        .ends_with(0)
        .says("recovered: 2 SSTables with 403 entries")
        .says(&format!("not recovered: {}: ", name(&table)))
        .says("kvorum store verify cart");
    let aside = files(&place, "damaged");
    assert_eq!(
        aside.iter().map(|path| name(path)).collect::<Vec<_>>(),
        [name(&table) + ".damaged"]
    );
    place.run(&["store", "verify", "cart"]).ends_with(0);
    let after = place.run(&["store", "dump", "cart"]).ends_with(0);
    // Keys whose newest version was in the lost SSTable revert to their values from the older run.
    assert_eq!(after.out.lines().count(), before.out.lines().count());
    assert!(after.out.contains("item:001\t1 in run 0"), "{after:#?}");
    assert!(after.out.contains("last\tin the log"));
}

#[test]
fn verify_reports_a_missing_sstable_and_passes_after_repair() {
    let place = place();
    let table = files(&place, "kvt").remove(0);
    fs::remove_file(&table).unwrap();
    place
        .run(&["store", "verify", "cart"])
        .ends_with(1)
        .says(&format!("damaged: {}: ", name(&table)));
    place.run(&["store", "repair", "cart"]).ends_with(0);
    place.run(&["store", "verify", "cart"]).ends_with(0);
}

#[test]
fn a_missing_manifest_is_reported_as_repairable_corruption() {
    let place = place();
    let before = place.run(&["store", "dump", "cart"]).ends_with(0);
    for manifest in files(&place, "kvm") {
        fs::remove_file(manifest).unwrap();
    }
    place
        .run(&["store", "stats", "cart"])
        .ends_with(3)
        .complains("but no manifest")
        .complains("kvorum store repair cart");
    place
        .run(&["store", "verify", "cart"])
        .ends_with(1)
        .says("kvorum store repair cart");
    place
        .run(&["store", "repair", "cart"])
        .ends_with(0)
        .says("deleted keys may reappear");
    let after = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(after.out, before.out);
}

#[test]
fn a_corrupt_manifest_is_reported_and_repaired_without_data_loss() {
    let place = place();
    let before = place.run(&["store", "dump", "cart"]).ends_with(0);
    let manifest = files(&place, "kvm").remove(0);
    let mut bytes = fs::read(&manifest).unwrap();
    bytes[3] ^= 1;
    fs::write(&manifest, bytes).unwrap();
    place
        .run(&["store", "dump", "cart"])
        .ends_with(3)
        .complains("kvorum store repair cart");
    place
        .run(&["store", "verify", "cart"])
        .ends_with(1)
        .says("damaged: ");
    place
        .run(&["store", "repair", "cart"])
        .ends_with(0)
        .says(&format!("not recovered: {}: ", name(&manifest)));
    let after = place.run(&["store", "dump", "cart"]).ends_with(0);
    assert_eq!(after.out, before.out);
}

#[test]
fn repairing_a_healthy_store_changes_nothing() {
    let place = place();
    let before = place.run(&["store", "stats", "cart"]).ends_with(0);
    place
        .run(&["store", "repair", "cart"])
        .ends_with(0)
        .says("recovered: 3 SSTables with 503 entries");
    assert!(files(&place, "damaged").is_empty());
    let after = place.run(&["store", "stats", "cart"]).ends_with(0);
    assert_eq!(after.out, before.out);
}

#[test]
fn a_locked_store_allows_stats_and_verify_but_not_dump_compact_or_repair() {
    let place = place();
    let store = live::open(&place.path("cart"), options()).unwrap();
    store.put(b"newer", b"1").unwrap();
    for action in ["stats", "verify"] {
        place.run(&["store", action, "cart"]).ends_with(0);
    }
    for action in ["dump", "compact", "repair"] {
        place
            .run(&["store", action, "cart"])
            .ends_with(3)
            .complains(&format!("held by process {}", std::process::id()));
    }
    store.close().unwrap();
}

#[test]
fn a_path_that_is_not_a_store_is_rejected_and_left_unchanged() {
    let place = Place::new();
    fs::create_dir(place.path("empty")).unwrap();
    place.write("file", "text");
    for action in ["stats", "verify", "dump", "compact", "repair"] {
        place
            .run(&["store", action, "nowhere"])
            .ends_with(2)
            .complains("nowhere: no such folder");
        place
            .run(&["store", action, "file"])
            .ends_with(2)
            .complains("file: not a folder");
        place
            .run(&["store", action, "empty"])
            .ends_with(2)
            .complains("empty: the folder has no manifest, so it is not a Kvorum store");
    }
    assert!(!place.path("nowhere").exists());
    let left: Vec<_> = fs::read_dir(place.path("empty")).unwrap().collect();
    assert!(left.is_empty(), "{left:?}");
}

#[test]
fn a_path_with_a_space_is_quoted_in_suggested_commands() {
    let place = place();
    fs::rename(place.path("cart"), place.path("my cart")).unwrap();
    place
        .run(&["store", "repair", "my cart"])
        .ends_with(0)
        .says("kvorum store verify 'my cart'");
}
