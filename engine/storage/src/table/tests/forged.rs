//! Tests with malformed SSTables that have valid checksums. Reading them must not panic or allocate more memory than
//! the file's size justifies.

use std::sync::Arc;

use bytes::Bytes;
use proptest::prelude::*;

use super::model::*;
use crate::cursor::EntryCursor;
use crate::entry::SEQUENCE_MAX;
use crate::seeded::cases;
use crate::table::block::seal::{SEAL_BYTES, compress_and_checksum, verify_and_decompress};
use crate::table::block::{Block, BlockWriter};
use crate::table::footer::{FOOTER_BYTES, Section, TableFooter};
use crate::table::index::decode_handle_at;
use crate::table::{Compression, FillCache, TableCursor, TableReader};

/// Runs scans, seeks, lookups and verification on `table`. The results are ignored, because the test only checks for
/// panics.
fn exercise(table: &Arc<TableReader>) {
    let mut cursor = TableCursor::new(Arc::clone(table), FillCache::Yes);
    let _ = cursor.seek_first();
    for _ in 0..2000 {
        if cursor.entry().is_none() || cursor.next().is_err() {
            break;
        }
    }
    let _ = cursor.seek_last();
    for _ in 0..2000 {
        if cursor.entry().is_none() || cursor.prev().is_err() {
            break;
        }
    }
    for key in [&b""[..], b"key003", b"key0055", b"key900", &[255; 20]] {
        let _ = get(table, key, SEQUENCE_MAX);
        let _ = cursor.seek(key, 3);
        let _ = cursor.seek_before(key);
    }
    let _ = table.verify(&mut |_| {});
}

/// Returns the offset and payload length of every checksummed block in the SSTable.
fn sealed_blocks(table: &TableReader, footer: &TableFooter) -> Vec<Section> {
    let mut sections = vec![
        footer.filter,
        footer.top,
        footer.range_deletes,
        footer.properties,
    ];
    let top = table.top_index().unwrap();
    for number in 0..top.entry_count() {
        let handle = decode_handle_at(top, number, footer.filter.offset).unwrap();
        sections.push(Section {
            offset: handle.offset,
            bytes: u64::from(handle.bytes),
        });
        let partition = table.index_partition(number).unwrap();
        for index in 0..partition.entry_count() {
            let handle = decode_handle_at(&partition, index, table.data_end).unwrap();
            sections.push(Section {
                offset: handle.offset,
                bytes: u64::from(handle.bytes),
            });
        }
    }
    sections
}

#[test]
fn forged_bytes_with_valid_checksums_do_not_cause_a_panic() {
    let samples: Vec<Owned> = (0..60)
        .map(|n| Owned::put(format!("key{n:03}").as_bytes(), n + 1, &[9; 9]))
        .collect();
    let setup = Setup::default();
    let (bytes, meta) = file_of(&samples, &[], &setup.options);
    let table = open(&bytes, Some(&meta), &setup.context()).unwrap();
    let footer = table.footer;
    for section in sealed_blocks(&table, &footer) {
        let (start, len) = (section.offset as usize, section.bytes as usize);
        // In the filter section, modify only the first and last few bytes. The rest is a bit array in which any value
        // is valid.
        for at in (0..len).filter(|at| section != footer.filter || *at < 8 || at + 8 > len) {
            for value in [0, 1, 127, 128, 255] {
                let mut forged = bytes.clone();
                forged[start + at] = value;
                let mut sealed = forged[start..start + len].to_vec();
                compress_and_checksum(
                    &mut sealed,
                    0,
                    section.offset,
                    Compression::None,
                    &mut Vec::new(),
                );
                forged[start..start + sealed.len()].copy_from_slice(&sealed);
                let body_end = forged.len() - FOOTER_BYTES;
                let footer = TableFooter {
                    body_checksum: crc32fast::hash(&forged[..body_end]),
                    ..footer
                };
                forged[body_end..].copy_from_slice(&footer.encode());
                if let Ok(table) = open(&forged, None, &setup.context()) {
                    exercise(&table);
                }
            }
        }
    }
}

#[test]
fn forged_footer_offsets_and_lengths_are_reported_as_corruption() {
    let samples = [Owned::put(b"k", 1, b"v")];
    let setup = Setup::default();
    let (bytes, meta) = file_of(&samples, &[], &setup.options);
    let footer = open(&bytes, Some(&meta), &setup.context()).unwrap().footer;
    let body_end = bytes.len() - FOOTER_BYTES;
    for field in 0..8 {
        for claim in [0, 1, 5, bytes.len() as u64, 1 << 40, u64::MAX - 5, u64::MAX] {
            let mut forged = footer;
            let section = match field / 2 {
                0 => &mut forged.filter,
                1 => &mut forged.top,
                2 => &mut forged.range_deletes,
                _ => &mut forged.properties,
            };
            match field % 2 {
                0 => section.offset = claim,
                _ => section.bytes = claim,
            }
            if forged == footer {
                continue;
            }
            let mut file = bytes[..body_end].to_vec();
            file.extend_from_slice(&forged.encode());
            assert!(is_corruption(&open(&file, None, &setup.context())));
        }
    }
}

#[test]
fn a_forged_lz4_length_is_reported_as_corruption() {
    let mut block = vec![3; 5000];
    compress_and_checksum(&mut block, 0, 40, Compression::Lz4, &mut Vec::new());
    for claim in [0, 1, 4999, 5001, 100_000, u32::MAX] {
        let mut forged = block[..block.len() - SEAL_BYTES].to_vec();
        forged[..4].copy_from_slice(&claim.to_le_bytes());
        forged.push(1);
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(&forged);
        hasher.update(&40_u64.to_le_bytes());
        forged.extend_from_slice(&hasher.finalize().to_le_bytes());
        assert!(
            is_corruption(&verify_and_decompress(Bytes::from(forged), 40)),
            "{claim}"
        );
    }
    assert_eq!(
        verify_and_decompress(Bytes::from(block.clone()), 40)
            .unwrap()
            .len(),
        5000
    );
    assert!(
        is_corruption(&verify_and_decompress(Bytes::from(block), 41)),
        "another place"
    );
}

proptest! {
    #![proptest_config(cases(512))]

    #[test]
    fn parsing_arbitrary_bytes_as_a_block_does_not_panic(mut bytes in prop::collection::vec(any::<u8>(), 0..400)) {
        // Force a small entry count and prefix length, so that the header usually parses and entry decoding gets
        // tested.
        for (at, modulus) in [(0, 40), (1, 1), (2, 1), (3, 2), (4, 20), (5, 1)] {
            if let Some(byte) = bytes.get_mut(at) {
                *byte = (*byte % modulus) << if at == 3 { 7 } else { 0 };
            }
        }
        let Ok(block) = Block::parse(Bytes::from(bytes)) else {
            return Ok(());
        };
        for index in 0..block.entry_count() {
            if let Ok(slot) = block.decode_entry_header(index) {
                let mut key = block.shared_key_prefix().to_vec();
                block.rebuild_key(&slot, &mut key);
                let _ = block.find_visible_version(&key, slot.sequence);
                let _ = block.value(&slot).len() + block.shared_value(&slot).len();
            }
        }
    }

    #[test]
    fn a_block_finds_each_of_its_entries(samples in samples()) {
        let mut writer = BlockWriter::default();
        for sample in &samples {
            prop_assert!(writer.push_if_fits(&sample.entry(), usize::MAX));
        }
        let estimated = writer.estimated_bytes();
        let mut bytes = Vec::new();
        writer.finish_into(&mut bytes);
        prop_assert!(bytes.len() >= estimated);
        let block = Block::parse(Bytes::from(bytes)).unwrap();
        prop_assert_eq!(block.entry_count(), samples.len());
        for (index, sample) in samples.iter().enumerate() {
            let rank = block.count_entries_before(&sample.key, |newer| newer > sample.sequence).unwrap();
            prop_assert_eq!(rank, index);
        }
    }
}
