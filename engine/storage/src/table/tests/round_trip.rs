//! Round-trip tests: entries written to an SSTable must be returned by lookups, seeks and scans in both directions.

use bytes::Bytes;
use proptest::prelude::*;

use super::model::*;
use crate::base::rng::Rng;
use crate::entry::{SEQUENCE_MAX, Sequence};
use crate::seeded::cases;
use crate::table::{Compression, FillCache, TableCursor, TableOptions};

/// Checks that full forward and backward scans with `cursor` both return `entries`.
fn scans(cursor: &mut TableCursor, entries: &[Owned]) {
    let steps = |step: Move| vec![step; entries.len()];
    walk(
        cursor,
        entries,
        &[vec![Move::First], steps(Move::Next)].concat(),
    );
    walk(
        cursor,
        entries,
        &[vec![Move::Last], steps(Move::Prev)].concat(),
    );
}

/// Checks `seek` and `seek_before` for `key`, and a step after each seek, against `entries`.
fn seeks(cursor: &mut TableCursor, entries: &[Owned], key: &Bytes, sequence: Sequence) {
    let (seek, before) = (Move::Seek(key.clone(), sequence), Move::Before(key.clone()));
    let moves = [
        seek.clone(),
        Move::Prev,
        seek,
        Move::Next,
        before,
        Move::Next,
    ];
    walk(cursor, entries, &moves);
}

proptest! {
    #![proptest_config(cases(192))]

    #[test]
    fn sstable_reads_match_a_sorted_list_of_entries(
        samples in samples(),
        setup in setups(),
        asked in prop::collection::vec((keys(), any::<prop::sample::Index>(), any::<Option<u8>>()), 40),
        seed in any::<u64>(),
    ) {
        let table = table_of(&samples, &setup);
        table.verify(&mut |_| {}).unwrap();
        let mut cursor = TableCursor::new(table.clone(), setup.fill);
        scans(&mut cursor, &samples);
        for (key, index, back) in asked {
            let near = index.get(&samples);
            let sequence = match back {
                None => SEQUENCE_MAX,
                Some(back) => near.sequence.saturating_sub(u64::from(back) % 3),
            };
            for key in [&key.into(), &near.key] {
                prop_assert_eq!(get(&table, key, sequence).unwrap(), found_in(&samples, key, sequence));
                seeks(&mut cursor, &samples, key, sequence);
            }
        }
        let mut rng = Rng::from_seed(seed);
        let any_move = |_| match rng.below(8) {
            0..=2 => Move::Next,
            3..=5 => Move::Prev,
            _ => {
                let near = &samples[rng.index(samples.len())];
                Move::Seek(near.key.clone(), near.sequence)
            }
        };
        let moves: Vec<Move> = [Move::First].into_iter().chain((0..200).map(any_move)).collect();
        walk(&mut cursor, &samples, &moves);
    }
}

#[test]
fn versions_of_one_key_fill_many_blocks_and_partitions() {
    for keys in [&[b"k".as_slice()][..], &[b"a", b"k", b"k\0", b"z"]] {
        let mut samples = Vec::new();
        for key in keys {
            let versions = if *key == b"k" { 20_000 } else { 3 };
            for version in 0..versions {
                samples.push(Owned::put(
                    key,
                    version * 3,
                    format!("{version}").as_bytes(),
                ));
            }
        }
        let samples = sorted(samples);
        for pin_bytes in [0, 1 << 20] {
            let setup = Setup {
                pin_bytes,
                ..Setup::default()
            };
            let table = table_of(&samples, &setup);
            assert!(
                table.top_index().unwrap().entry_count() > 2,
                "several partitions"
            );
            table.verify(&mut |_| {}).unwrap();
            let mut cursor = TableCursor::new(table.clone(), FillCache::Yes);
            scans(&mut cursor, &samples);
            for snapshot in (0..61_000).step_by(97) {
                let found = get(&table, b"k", snapshot).unwrap();
                assert_eq!(found, found_in(&samples, b"k", snapshot));
                seeks(&mut cursor, &samples, &Bytes::from_static(b"k"), snapshot);
            }
        }
    }
}

#[test]
fn large_values_round_trip() {
    let mut rng = Rng::from_seed(4);
    let noise: Vec<u8> = (0..1 << 20).map(|_| rng.next_u64() as u8).collect();
    let samples: Vec<Owned> = (0..12_u8)
        .map(|n| match n % 3 {
            0 => Owned::put(&[n], 9, &noise),
            1 => Owned::put(&[n], 9, &vec![n; 1 << 20]),
            _ => Owned::put(&[n], 9, &[n]),
        })
        .collect();
    for compression in [Compression::None, Compression::Lz4] {
        for block_bytes in [4 << 10, 1 << 20] {
            let setup = Setup {
                options: TableOptions {
                    compression,
                    block_bytes,
                    ..TableOptions::default()
                },
                ..Setup::default()
            };
            let table = table_of(&samples, &setup);
            table.verify(&mut |_| {}).unwrap();
            scans(
                &mut TableCursor::new(table.clone(), FillCache::No),
                &samples,
            );
            for sample in &samples {
                let found = get(&table, &sample.key, SEQUENCE_MAX).unwrap();
                assert_eq!(found.unwrap().value, sample.value);
            }
        }
    }
}

#[test]
fn large_values_share_block_memory_and_small_values_are_copied() {
    let samples = [
        Owned::put(b"k", 1, b"value"),
        Owned::put(b"l", 1, &[7; 9_000]),
    ];
    let table = table_of(&samples, &Setup::default());
    let is_shared = |key| {
        let one = get(&table, key, 1).unwrap().unwrap().value;
        let other = get(&table, key, 1).unwrap().unwrap().value;
        one.as_ptr() == other.as_ptr()
    };
    assert!(!is_shared(b"k"));
    assert!(is_shared(b"l"));
}
