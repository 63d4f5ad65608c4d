mod overwrites;

use proptest::prelude::*;

use super::*;
use crate::base::rng::Rng;
use crate::seeded::cases;

fn crashed(disk: &MemoryDisk, seed: u64) -> MemoryDisk {
    disk.crash(&mut Rng::from_seed(seed));
    disk.clone()
}

fn read(disk: &MemoryDisk, path: &str) -> Vec<u8> {
    disk.open(path).unwrap().read_all().unwrap()
}

/// Creates a disk with one durable file named `a` that contains `content`.
fn with_file(content: &[u8]) -> (MemoryDisk, Box<dyn File>) {
    let disk = MemoryDisk::new();
    let mut file = disk.open("a").unwrap();
    file.append(content).unwrap();
    file.sync().unwrap();
    disk.sync_dir().unwrap();
    (disk, file)
}

/// Runs `outcome` with 400 different seeds, and returns the distinct results in sorted order.
fn over_seeds<T: Ord>(outcome: impl FnMut(u64) -> T) -> Vec<T> {
    let outcomes: std::collections::BTreeSet<T> = (0..400).map(outcome).collect();
    outcomes.into_iter().collect()
}

#[test]
fn a_crash_keeps_synced_data_and_any_prefix_of_an_unsynced_page() {
    let lengths = over_seeds(|seed| {
        let (disk, mut file) = with_file(b"synced");
        file.append(b" and four more words").unwrap();
        let left = read(&crashed(&disk, seed), "a");
        assert!(left.starts_with(b"synced"));
        assert_eq!(
            (disk.bytes(), disk.synced_bytes()),
            (left.len() as u64, left.len() as u64)
        );
        left.len()
    });
    assert_eq!(lengths, (6..=26).collect::<Vec<_>>());
}

/// Returns the first byte of each 4 KiB page in `bytes`.
fn pages(bytes: &[u8]) -> Vec<u8> {
    bytes.chunks(4096).map(|page| page[0]).collect()
}

#[test]
fn files_survive_independently_of_each_other() {
    let lefts = over_seeds(|seed| {
        let (disk, mut first) = with_file(b"");
        let mut second = disk.open("b").unwrap();
        disk.sync_dir().unwrap();
        first.append(b"1").unwrap();
        second.append(b"2").unwrap();
        let disk = crashed(&disk, seed);
        (read(&disk, "a").len(), read(&disk, "b").len())
    });
    assert_eq!(lefts, [(0, 0), (0, 1), (1, 0), (1, 1)]);
}

#[test]
fn a_crash_may_garble_the_last_bytes_that_survive() {
    let garbled = over_seeds(|seed| {
        let (disk, mut file) = with_file(b"");
        file.append(&[7; 100]).unwrap();
        let mut left = read(&crashed(&disk, seed), "a");
        // The file's new length may have survived, with zeros in place of the lost data. Strip those zeros.
        let written = left.iter().rposition(|&byte| byte != 0);
        left.truncate(written.map_or(0, |last| last + 1));
        let garbled = left.iter().position(|&byte| byte != 7);
        garbled.map_or(0, |at| left.len() - at)
    });
    assert_eq!(garbled, (0..=8).collect::<Vec<_>>());
}

#[test]
fn an_unsynced_truncation_may_be_undone() {
    let lefts = over_seeds(|seed| {
        let (disk, mut file) = with_file(b"abcdef");
        file.truncate(4).unwrap();
        file.truncate(2).unwrap();
        read(&crashed(&disk, seed), "a")
    });
    assert_eq!(lefts, [b"ab".to_vec(), b"abcdef".to_vec()]);
    let (disk, mut file) = with_file(b"abcdef");
    file.truncate(2).unwrap();
    file.sync().unwrap();
    assert_eq!(read(&crashed(&disk, 1), "a"), b"ab");
}

#[test]
fn unsynced_directory_changes_may_or_may_not_survive_a_crash() {
    let lists = over_seeds(|seed| {
        let (disk, _) = with_file(b"");
        disk.open("b").unwrap();
        disk.rename("a", "c").unwrap();
        disk.remove("b").unwrap();
        crashed(&disk, seed).list().unwrap().join(" ")
    });
    assert_eq!(lists, ["a", "a b", "b c", "c"]);
}

#[test]
fn a_rename_replaces_its_target_atomically_across_a_crash() {
    let lefts = over_seeds(|seed| {
        let (disk, _) = with_file(b"old");
        let mut file = disk.open("new").unwrap();
        file.append(b"new").unwrap();
        file.sync().unwrap();
        disk.rename("new", "a").unwrap();
        file.append(b"!").unwrap();
        assert_eq!(read(&disk, "a"), b"new!");
        file.sync().unwrap();
        read(&crashed(&disk, seed), "a")
    });
    assert_eq!(lefts, [b"new!".to_vec(), b"old".to_vec()]);
}

#[test]
fn retrying_a_failed_fsync_does_not_make_the_dropped_pages_durable() {
    let page = [7; 4096];
    let lefts = over_seeds(|seed| {
        let (disk, mut file) = with_file(&page);
        file.append(&page).unwrap();
        file.append(&page).unwrap();
        disk.fail_next_sync();
        assert!(file.sync().is_err());
        file.append(&page).unwrap();
        file.sync().unwrap();
        assert_eq!(pages(&read(&disk, "a")), [7; 4], "they can be read");
        pages(&read(&crashed(&disk, seed), "a"))
    });
    // Either page from the failed fsync may have reached the disk anyway.
    let (all, none) = ([7, 7, 7, 7], [7, 0, 0, 7]);
    assert_eq!(lefts, [none, [7, 0, 7, 7], [7, 7, 0, 7], all]);
}

#[test]
fn writing_to_a_page_dropped_by_a_failed_fsync_lets_the_next_fsync_persist_it() {
    let (disk, mut file) = with_file(b"old ");
    file.append(b"lost ").unwrap();
    disk.fail_next_sync();
    assert!(file.sync().is_err());
    file.append(b"new").unwrap();
    let lost = crash(Unsynced::Percent(0), Names::Lost);
    file.sync().unwrap();
    disk.crash_with(lost, &mut Rng::from_seed(1));
    assert_eq!(read(&disk, "a"), b"old lost new");
}

#[test]
fn directory_entries_are_lost_after_a_failed_directory_fsync() {
    let disk = MemoryDisk::new();
    disk.open("a").unwrap();
    disk.fail_next_sync();
    assert!(disk.sync_dir().is_err());
    disk.sync_dir().unwrap();
    assert!(crashed(&disk, 1).list().unwrap().is_empty());
}

#[test]
fn handles_from_before_a_crash_or_a_wipe_are_closed() {
    let (disk, mut file) = with_file(b"abc");
    disk.crash(&mut Rng::from_seed(1));
    assert_eq!(file.append(b"d"), Err(Error::Closed));
    assert_eq!(file.sync(), Err(Error::Closed));
    let file = disk.open("a").unwrap();
    disk.wipe();
    assert_eq!(file.len(), Err(Error::Closed));
    assert_eq!((disk.bytes(), disk.list().unwrap().len()), (0, 0));
}

#[test]
fn a_crash_is_deterministic_for_a_seed() {
    let run = |seed| {
        let (disk, mut file) = with_file(b"abc");
        file.append(&[9; 1000]).unwrap();
        disk.open("b").unwrap().append(&[8; 1000]).unwrap();
        let disk = crashed(&disk, seed);
        (disk.list().unwrap(), read(&disk, "a"))
    };
    assert_eq!(run(5), run(5));
    assert_ne!(run(5), run(6));
}

fn crash(unsynced: Unsynced, names: Names) -> Crash {
    Crash { unsynced, names }
}

#[test]
fn a_fake_fsync_persists_nothing_and_a_real_one_does() {
    let (disk, mut file) = with_file(b"a");
    disk.set_syncs(Syncs::Lying);
    file.append(b"b").unwrap();
    file.sync().unwrap();
    disk.open("b").unwrap();
    disk.sync_dir().unwrap();
    assert_eq!(disk.synced_bytes(), 1);
    let lost = crash(Unsynced::Percent(0), Names::Lost);
    disk.crash_with(lost, &mut Rng::from_seed(1));
    assert_eq!((disk.list().unwrap().len(), disk.bytes()), (1, 1));
    disk.set_syncs(Syncs::Honest);
    let mut file = disk.open("a").unwrap();
    file.append(b"b").unwrap();
    file.sync().unwrap();
    assert_eq!(disk.synced_bytes(), 2);
}

#[test]
fn reordered_directory_changes_stay_in_order_per_file_name() {
    let lists = |names| {
        over_seeds(|seed| {
            let (disk, _) = with_file(b"");
            disk.open("b").unwrap();
            disk.rename("a", "c").unwrap();
            disk.remove("b").unwrap();
            let crash = crash(Unsynced::Random, names);
            disk.crash_with(crash, &mut Rng::from_seed(seed));
            disk.list().unwrap().join(" ")
        })
    };
    assert_eq!(lists(Names::Lost), ["a"]);
    assert_eq!(lists(Names::Kept), ["c"]);
    assert_eq!(lists(Names::Ordered), ["a", "a b", "b c", "c"]);
    assert_eq!(lists(Names::Reordered), ["a", "a b", "b c", "c"]);

    let chained = over_seeds(|seed| {
        let (disk, _) = with_file(b"");
        disk.open("b").unwrap();
        disk.rename("b", "c").unwrap();
        disk.open("d").unwrap();
        let crash = crash(Unsynced::Random, Names::Reordered);
        disk.crash_with(crash, &mut Rng::from_seed(seed));
        disk.list().unwrap().join(" ")
    });
    assert_eq!(
        chained,
        ["a", "a b", "a b d", "a c", "a c d", "a d"],
        "the rename needs its file; 'd' needs nobody"
    );
}

#[test]
fn a_rename_survives_a_crash_only_if_earlier_changes_to_that_name_do() {
    let lefts: Vec<Vec<(char, String)>> = over_seeds(|seed| {
        let disk = MemoryDisk::new();
        for (name, content) in [("a", b"A"), ("b", b"B")] {
            let mut file = disk.open(name).unwrap();
            file.append(content).unwrap();
            file.sync().unwrap();
        }
        disk.sync_dir().unwrap();
        disk.rename("a", "b").unwrap();
        disk.rename("b", "c").unwrap();
        let crash = crash(Unsynced::Random, Names::Reordered);
        disk.crash_with(crash, &mut Rng::from_seed(seed));
        let content = |name: String| (read(&disk, &name)[0] as char, name);
        disk.list().unwrap().into_iter().map(content).collect()
    });
    let left = |files: &[(char, &str)]| -> Vec<(char, String)> {
        files.iter().map(|(c, name)| (*c, (*name).into())).collect()
    };
    assert_eq!(
        lefts,
        [
            left(&[('A', "a"), ('B', "b")]),
            left(&[('A', "b")]),
            left(&[('A', "c")])
        ]
    );
}

#[test]
fn a_hard_link_survives_a_crash_once_both_directories_are_synced() {
    let (disk, mut file) = with_file(b"synced");
    disk.link("a", "in", "b").unwrap();
    file.append(b" not").unwrap();
    assert_eq!((disk.bytes(), disk.synced_bytes()), (10, 6));
    let lefts = over_seeds(|seed| {
        let (disk, mut file) = with_file(b"synced");
        disk.link("a", "in", "b").unwrap();
        let inside = disk.folder("in").unwrap();
        file.append(b" not").unwrap();
        let sync = seed % 4;
        if sync & 1 != 0 {
            inside.sync_dir().unwrap();
        }
        if sync & 2 != 0 {
            disk.sync_dir().unwrap();
        }
        disk.remove("a").unwrap();
        let names = Names::Lost;
        disk.crash_with(
            crash(Unsynced::Percent(50), names),
            &mut Rng::from_seed(seed),
        );
        assert!(inside.list().is_err(), "the folder's handle is closed");
        assert_eq!(read(&disk, "a"), b"synced n");
        assert_eq!((disk.bytes(), disk.synced_bytes()), (8, 8));
        let inside = disk.folder("in").unwrap();
        let linked = inside.exists("b").unwrap();
        if linked {
            disk.open("a").unwrap().append(b"!").unwrap();
            let content = inside.open("b").unwrap().read_all().unwrap();
            assert_eq!(content, b"synced n!", "still one file");
        }
        (sync, linked)
    });
    assert_eq!(lefts, [(0, false), (1, false), (2, false), (3, true)]);
}

#[test]
fn a_crash_and_a_wipe_free_the_lock() {
    let disk = MemoryDisk::new();
    let before = disk.lock().unwrap();
    disk.crash(&mut Rng::from_seed(1));
    let held = disk.lock().unwrap();
    drop(before);
    assert!(disk.lock().is_err(), "only its own holder lets go");
    disk.wipe();
    let again = disk.lock().unwrap();
    drop(held);
    assert!(disk.lock().is_err());
    drop(again);
    disk.lock().unwrap();
}

#[test]
fn a_disk_fills_to_exactly_its_capacity_and_removing_files_frees_space() {
    let disk = MemoryDisk::with_capacity_bytes(10);
    let mut file = disk.open("a").unwrap();
    let full = |result: Result<()>| assert_eq!(result.unwrap_err().code(), crate::Code::DiskFull);
    file.append(b"1234567").unwrap();
    full(file.append(b"abcdef"));
    assert_eq!(read(&disk, "a"), b"1234567abc", "what fits was written");
    full(file.append(b"x"));
    full(disk.open("b").map(drop));
    full(disk.link("a", "in", "b"));
    file.write_at(0, b"in place").unwrap();
    full(file.write_at(8, b"....."));
    file.sync().unwrap();
    file.truncate(8).unwrap();
    let mut second = disk.open("b").unwrap();
    second.append(b"xy").unwrap();
    full(second.append(b"z"));
    disk.rename("b", "a").unwrap();
    assert_eq!(disk.bytes(), 2);
    file.append(b"nameless files take no room").unwrap();
    second.append(b"12345678").unwrap();
    disk.set_capacity_bytes(12);
    full(second.append(b"90ab"));
    assert_eq!(disk.bytes(), 12);
    second.sync().unwrap();
    disk.sync_dir().unwrap();
    disk.crash(&mut Rng::from_seed(1));
    assert_eq!(disk.bytes(), 12);
    full(disk.open("c").map(drop));
    disk.remove("a").unwrap();
    disk.open("c").unwrap().append(&[1; 12]).unwrap();
}

#[test]
fn a_hard_linked_file_counts_once_toward_disk_usage() {
    let disk = MemoryDisk::with_capacity_bytes(10);
    disk.open("a").unwrap().append(b"1234").unwrap();
    disk.link("a", "in", "b").unwrap();
    assert_eq!(disk.bytes(), 4);
    disk.remove("a").unwrap();
    assert_eq!(disk.bytes(), 4);
    disk.folder("in").unwrap().remove("b").unwrap();
    assert_eq!(disk.bytes(), 0);
}

#[derive(Clone, Debug)]
enum Step {
    Append(Vec<u8>),
    WriteAt(u16, Vec<u8>),
    Truncate(u16),
    Sync,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let bytes = || (any::<u8>(), 0..900_usize).prop_map(|(byte, len)| vec![byte; len]);
    let step = prop_oneof![
        3 => bytes().prop_map(Step::Append),
        3 => (0..3000_u16, bytes()).prop_map(|(at, bytes)| Step::WriteAt(at, bytes)),
        1 => (0..3000_u16).prop_map(Step::Truncate),
        1 => Just(Step::Sync),
    ];
    prop::collection::vec(step, 1..25)
}

/// A reference model of one file: its durable contents, its cached contents, and the shortest length it has had since
/// the last fsync.
#[derive(Default)]
struct TwoCopies {
    platter: Vec<u8>,
    now: Vec<u8>,
    shortest: usize,
}

impl TwoCopies {
    fn step(&mut self, file: &mut dyn File, step: &Step) {
        match step {
            Step::Append(bytes) => {
                file.append(bytes).unwrap();
                self.now.extend(bytes);
            }
            Step::WriteAt(at, bytes) => {
                let at = usize::from(*at) % (self.now.len() + 1);
                file.write_at(at as u64, bytes).unwrap();
                let end = (at + bytes.len()).min(self.now.len());
                self.now.splice(at..end, bytes.iter().copied());
            }
            Step::Truncate(len) => {
                file.truncate(u64::from(*len)).unwrap();
                self.now.truncate(usize::from(*len));
                self.shortest = self.shortest.min(self.now.len());
            }
            Step::Sync => {
                file.sync().unwrap();
                self.platter.clone_from(&self.now);
                self.shortest = self.now.len();
            }
        }
    }
}

proptest! {
    #![proptest_config(cases(300))]

    #[test]
    fn a_crash_leaves_each_sector_entirely_old_or_entirely_new(
        steps in steps(),
        percent in prop::sample::select(vec![0_u8, 25, 50, 100]),
        seed in any::<u64>(),
    ) {
        let disk = MemoryDisk::new();
        let mut file = disk.open("a").unwrap();
        disk.sync_dir().unwrap();
        let mut copies = TwoCopies::default();
        for step in &steps {
            copies.step(&mut *file, step);
            prop_assert_eq!(&file.read_all().unwrap(), &copies.now);
        }
        let TwoCopies { platter, now, shortest } = copies;
        prop_assert_eq!(disk.bytes(), now.len() as u64);
        prop_assert_eq!(disk.synced_bytes(), platter.len() as u64);
        let names = Names::Ordered;
        disk.crash_with(crash(Unsynced::Percent(percent), names), &mut Rng::from_seed(seed));
        let left = read(&disk, "a");
        match percent {
            0 => prop_assert_eq!(&left, &platter),
            100 => prop_assert_eq!(&left, &now),
            _ => {
                let undone = left.len() == platter.len() && left[shortest..] == platter[shortest..];
                let tail = (now.len() - shortest) * usize::from(percent) / 100;
                // If the file grew, each appended byte must either have survived or read as zero.
                let mut added = left[shortest..].iter().zip(&now[shortest.min(now.len())..]);
                let grown = (shortest + tail..=now.len()).contains(&left.len())
                    && added.all(|(left, now)| left == now || *left == 0);
                prop_assert!(undone || grown, "{} bytes left", left.len());
                for (number, sector) in left[..shortest].chunks(512).enumerate() {
                    let place = number * 512..number * 512 + sector.len();
                    prop_assert!(
                        *sector == platter[place.clone()] || *sector == now[place],
                        "sector {} is neither", number
                    );
                }
            }
        }
        prop_assert_eq!(disk.synced_bytes(), left.len() as u64);
    }
}
