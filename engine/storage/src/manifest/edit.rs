//! Version edits, which describe changes to the LSM tree's set of SSTables, and their encoding.
//!
//! ```text
//! edit    = field*
//! field   = 1 level u8 run table | 2 level u8 run file | 3 log-min | 4 next-file | 5 last-sequence
//! table   = file bytes raw-bytes entries deletes range-deletes smallest-length smallest end-length end
//!           sequence-min sequence-max deadline-max-ms created-ms checksum
//! ```
//!
//! Integers shown without a width are LEB128 varints.

use std::sync::Arc;

use bytes::Bytes;

use crate::base::codec::{Reader, put_slice, put_varint};
use crate::describe::{FileId, TableMeta};
use crate::entry::Sequence;
use crate::levels::RunPlace;
use crate::wal::RANGE_BOUND_BYTES_MAX;
use crate::{Error, Result};

const FIELD_ADDED: u8 = 1;
const FIELD_REMOVED: u8 = 2;
const FIELD_LOG_MIN: u8 = 3;
const FIELD_NEXT_FILE: u8 = 4;
const FIELD_LAST_SEQUENCE: u8 = 5;

/// An atomic change to the manifest state. Removals are applied before additions, so one edit can move an SSTable by
/// removing it from one run and adding it to another.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VersionEdit {
    /// The SSTables to add, each with its level and sorted run.
    pub added: Vec<(RunPlace, Arc<TableMeta>)>,
    /// The file IDs of the SSTables to remove, each with its level and sorted run.
    pub removed: Vec<(RunPlace, FileId)>,
    /// If set, the ID of the oldest WAL segment that is still needed. Segments with lower IDs become obsolete.
    pub log_min: Option<FileId>,
    /// If set, the lowest ID that may be allocated to a new file or sorted run.
    pub next_file: Option<FileId>,
    /// If set, the sequence number up to which all writes have been flushed to SSTables.
    pub last_sequence: Option<Sequence>,
}

impl VersionEdit {
    /// Appends the encoded edit to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        for (place, file) in &self.removed {
            out.extend([FIELD_REMOVED, place.level]);
            put_varint(out, place.run);
            put_varint(out, *file);
        }
        for (place, meta) in &self.added {
            out.extend([FIELD_ADDED, place.level]);
            put_varint(out, place.run);
            put_table_meta(out, meta);
        }
        let numbers = [
            (FIELD_LOG_MIN, self.log_min),
            (FIELD_NEXT_FILE, self.next_file),
            (FIELD_LAST_SEQUENCE, self.last_sequence),
        ];
        for (field, number) in numbers {
            if let Some(number) = number {
                out.push(field);
                put_varint(out, number);
            }
        }
    }

    /// Decodes an edit from `bytes`.
    ///
    /// # Errors
    /// Returns [`Corruption`](Error::Corruption) if the bytes are not a valid edit.
    pub fn decode(bytes: &[u8]) -> Result<Self> {
        let mut reader = Reader::new(bytes);
        let mut edit = Self::default();
        while !reader.rest().is_empty() {
            match reader.byte()? {
                FIELD_ADDED => {
                    let place = read_level_and_run(&mut reader)?;
                    edit.added
                        .push((place, Arc::new(read_table_meta(&mut reader)?)));
                }
                FIELD_REMOVED => {
                    let place = read_level_and_run(&mut reader)?;
                    edit.removed.push((place, reader.varint()?));
                }
                FIELD_LOG_MIN => edit.log_min = Some(reader.varint()?),
                FIELD_NEXT_FILE => edit.next_file = Some(reader.varint()?),
                FIELD_LAST_SEQUENCE => edit.last_sequence = Some(reader.varint()?),
                field => {
                    return Err(Error::corruption(format!(
                        "a manifest edit has the unknown field tag {field}"
                    )));
                }
            }
        }
        Ok(edit)
    }
}

fn read_level_and_run(reader: &mut Reader<'_>) -> Result<RunPlace> {
    Ok(RunPlace {
        level: reader.byte()?,
        run: reader.varint()?,
    })
}

fn put_table_meta(out: &mut Vec<u8>, meta: &TableMeta) {
    for number in [
        meta.id,
        meta.bytes,
        meta.raw_bytes,
        meta.entries,
        meta.deletes,
        meta.range_deletes,
    ] {
        put_varint(out, number);
    }
    put_slice(out, &meta.smallest);
    put_slice(out, &meta.end);
    for number in [
        meta.sequence_min,
        meta.sequence_max,
        meta.deadline_max_ms,
        meta.created_ms,
        u64::from(meta.checksum),
    ] {
        put_varint(out, number);
    }
}

fn read_table_meta(reader: &mut Reader<'_>) -> Result<TableMeta> {
    Ok(TableMeta {
        id: reader.varint()?,
        bytes: reader.varint()?,
        raw_bytes: reader.varint()?,
        entries: reader.varint()?,
        deletes: reader.varint()?,
        range_deletes: reader.varint()?,
        smallest: Bytes::copy_from_slice(reader.slice(RANGE_BOUND_BYTES_MAX)?),
        end: Bytes::copy_from_slice(reader.slice(RANGE_BOUND_BYTES_MAX)?),
        sequence_min: reader.varint()?,
        sequence_max: reader.varint()?,
        deadline_max_ms: reader.varint()?,
        created_ms: reader.varint()?,
        checksum: reader.varint32()?,
    })
}
