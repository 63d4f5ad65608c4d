//! Tests that stores written by an earlier release open with all their data. `engine/tests/stores` holds one store that
//! was closed cleanly and one whose process was killed, each with its expected contents.
#![expect(
    clippy::disallowed_methods,
    reason = "a test reads its files from the repository"
)]

use std::fs;
use std::path::Path;
use std::sync::Arc;

use kvorum::storage::{Durability, inspect, scrub};
use kvorum::vfs::Vfs;

use crate::store_support::*;

/// Loads the files of a saved store and the text listing of its expected contents.
fn kept(name: &str) -> (Image, String) {
    let stores = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stores");
    let files = fs::read_dir(stores.join(name)).unwrap().map(|entry| {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap().to_owned();
        (name, fs::read(path).unwrap())
    });
    let shown = fs::read_to_string(stores.join(format!("{name}.txt"))).unwrap();
    (files.collect(), shown)
}

fn lines(pairs: &Pairs) -> String {
    let line = |(key, value): (&Vec<u8>, &Vec<u8>)| {
        format!("{}\t{}\n", key.escape_ascii(), value.escape_ascii())
    };
    pairs.iter().map(line).collect()
}

#[test]
fn a_store_of_every_released_format_opens_complete_and_accepts_writes() {
    for (name, closed) in [
        ("format-1-closed", true),
        ("format-1-killed", false),
        ("format-2-killed", false),
    ] {
        let (files, shown) = kept(name);
        let disk = disk_of(&files);
        let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
        let inspection = inspect(&vfs).unwrap();
        assert_eq!(inspection.log.closed, closed, "{name}");
        assert!(inspection.log.frames > 0 && inspection.levels.tables().count() > 1);
        assert_eq!(scrub(&vfs, |_, _| true).unwrap().damage, [] as [String; 0]);
        assert!(image(&disk) == files, "{name}: looking changes nothing");

        let (store, _) = open_tiny(Arc::clone(&vfs), 1).unwrap();
        assert_eq!(lines(&content(&store).unwrap()), shown, "{name}");
        store.put_with(b"new", b"1", Durability::Fsync).unwrap();
        disk.crash_with(worst(), &mut kvorum::base::rng::Rng::from_seed(1));
        drop(store);
        let (store, _) = open_tiny(Arc::clone(&vfs), 1).unwrap();
        store.compact(b"", None).unwrap();
        let mut wanted: Vec<&str> = shown.lines().collect();
        wanted.push("new\t1");
        wanted.sort_unstable();
        let found = lines(&content(&store).unwrap());
        assert_eq!(found.lines().collect::<Vec<_>>(), wanted, "{name}");
    }
}
