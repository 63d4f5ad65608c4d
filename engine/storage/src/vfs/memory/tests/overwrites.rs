//! Tests how unsynced overwrites survive a simulated crash.

use super::*;

/// Returns the first byte of each 512-byte sector in `bytes`.
fn sectors(bytes: &[u8]) -> Vec<u8> {
    bytes.chunks(512).map(|sector| sector[0]).collect()
}

#[test]
fn an_unsynced_overwrite_survives_sector_by_sector() {
    let lefts = over_seeds(|seed| {
        let (disk, mut file) = with_file(&[1; 4 * 512]);
        file.write_at(0, &[2; 700]).unwrap();
        file.write_at(1000, &[3; 30]).unwrap();
        assert_eq!(read(&disk, "a")[..700], [2; 700]);
        let left = read(&crashed(&disk, seed), "a");
        assert_eq!(left.len(), 4 * 512);
        assert_eq!(left[1024 + 6..], [1; 1018]);
        // Sectors are atomic: both writes to the second sector survive, or neither does.
        assert_eq!(left[512 + 187] == 2, left[1000] == 3);
        (left[0], left[512], left[1024])
    });
    let mut expected = Vec::new();
    for first in [1, 2] {
        for second in [1, 2] {
            expected.extend([1, 3].map(|third| (first, second, third)));
        }
    }
    assert_eq!(lefts, expected);

    let (disk, mut file) = with_file(&[1; 1024]);
    file.write_at(100, &[2; 800]).unwrap();
    file.sync().unwrap();
    assert_eq!(read(&crashed(&disk, 1), "a")[100..900], [2; 800]);
}

#[test]
fn a_write_past_the_end_is_split_into_an_overwrite_and_an_append() {
    let kept = |percent| {
        let (disk, mut file) = with_file(&[1; 100]);
        file.write_at(50, &[2; 100]).unwrap();
        let crash = crash(Unsynced::Percent(percent), Names::Lost);
        disk.crash_with(crash, &mut Rng::from_seed(1));
        read(&disk, "a")
    };
    assert_eq!(kept(0), [1; 100]);
    assert_eq!(kept(50), [[1; 100].as_slice(), &[2; 25]].concat());
    assert_eq!(kept(100), [[1; 50].as_slice(), &[2; 100]].concat());
}

#[test]
fn exactly_the_configured_percentage_of_unsynced_data_survives_a_crash() {
    for (percent, kept) in [(0, 0), (25, 2), (50, 4), (99, 7), (100, 8), (255, 8)] {
        let lefts = over_seeds(|seed| {
            let (disk, mut file) = with_file(&[1; 8 * 512]);
            file.append(&[9; 8]).unwrap();
            file.write_at(0, &[2; 8 * 512]).unwrap();
            let crash = crash(Unsynced::Percent(percent), Names::Lost);
            disk.crash_with(crash, &mut Rng::from_seed(seed));
            let left = read(&disk, "a");
            assert_eq!(left.len(), 8 * 512 + kept);
            assert!(left[8 * 512..].iter().all(|&byte| byte == 9));
            sectors(&left[..8 * 512])
        });
        for left in &lefts {
            assert_eq!(left.iter().filter(|&&sector| sector == 2).count(), kept);
        }
        let ways = [1, 8, 28, 56, 70, 56, 28, 8, 1][kept];
        assert!(
            lefts.len() > ways * 9 / 10,
            "any of them may survive: {} ways of {ways}",
            lefts.len()
        );
    }
}

#[test]
fn the_survival_percentage_also_applies_to_unsynced_truncations() {
    let left = |percent| {
        over_seeds(|seed| {
            let (disk, mut file) = with_file(b"abcdef");
            file.truncate(2).unwrap();
            file.append(b"XY").unwrap();
            let crash = crash(Unsynced::Percent(percent), Names::Lost);
            disk.crash_with(crash, &mut Rng::from_seed(seed));
            String::from_utf8(read(&disk, "a")).unwrap()
        })
    };
    assert_eq!(left(0), ["abcdef"]);
    assert_eq!(left(50), ["abX", "abcdef"]);
    assert_eq!(left(100), ["abXY"]);
}

#[test]
fn an_overwrite_that_a_failed_sync_dropped_is_lost_until_its_page_is_written_again() {
    let (disk, mut file) = with_file(&[1; 2 * 4096]);
    file.write_at(0, &[2; 10]).unwrap();
    file.write_at(4096, &[2; 10]).unwrap();
    disk.fail_next_sync();
    assert_eq!(file.sync().unwrap_err().code(), crate::Code::Io);
    file.write_at(5000, &[3; 10]).unwrap();
    file.sync().unwrap();
    assert_eq!(pages(&read(&disk, "a")), [2, 2]);
    let lost = crash(Unsynced::Percent(0), Names::Lost);
    disk.crash_with(lost, &mut Rng::from_seed(1));
    assert_eq!(pages(&read(&disk, "a")), [1, 2]);
}

#[test]
fn a_dropped_page_rewritten_without_fsync_is_still_lost_in_a_crash() {
    let (disk, mut file) = with_file(b"old ");
    file.append(b"lost").unwrap();
    disk.fail_next_sync();
    assert!(file.sync().is_err());
    // The second fsync skips the page because it is marked clean. The write then makes it dirty again.
    file.sync().unwrap();
    file.write_at(5, b"O").unwrap();
    let lost = crash(Unsynced::Percent(0), Names::Lost);
    disk.crash_with(lost, &mut Rng::from_seed(1));
    assert_eq!(read(&disk, "a"), b"old \0\0\0\0");
}

#[test]
fn a_crash_may_undo_both_an_overwrite_and_a_later_truncation() {
    for percent in [0, 100] {
        let (disk, mut file) = with_file(&[1; 1200]);
        file.write_at(500, &[2; 600]).unwrap();
        file.truncate(600).unwrap();
        file.append(&[3; 10]).unwrap();
        let crash = crash(Unsynced::Percent(percent), Names::Lost);
        disk.crash_with(crash, &mut Rng::from_seed(1));
        let now = [[1; 500].as_slice(), &[2; 100], &[3; 10]].concat();
        let expected = if percent == 0 { vec![1; 1200] } else { now };
        assert_eq!(read(&disk, "a"), expected);
    }
}

#[test]
fn unsynced_pages_survive_independently_of_each_other() {
    let lefts = over_seeds(|seed| {
        let (disk, mut file) = with_file(&[1; 2 * 4096]);
        file.write_at(0, &[2; 4 * 4096]).unwrap();
        let mut left = read(&crashed(&disk, seed), "a");
        left.resize(4 * 4096, 0);
        pages(&left)
    });
    // Each overwritten page may be old or new, and each appended page may be present or lost. A later page can survive
    // without an earlier one.
    for pages in [
        [1, 1, 0, 0],
        [1, 2, 0, 2],
        [2, 1, 0, 2],
        [2, 2, 2, 2],
        [1, 1, 2, 0],
    ] {
        assert!(lefts.contains(&pages.to_vec()), "{pages:?} in {lefts:?}");
    }
}
