//! Describes a store's SSTables, and the path of one lookup through them, for the course's pictures.

use std::collections::BTreeSet;

use super::Store;
use crate::Result;
use crate::base::hash::hash64;
use crate::cursor::EntryCursor;
use crate::table::{FillCache, TableCursor};

/// Counting the replaced entries reads every file, so a store with more bytes than this gets no count.
const SCANNED_BYTES_MAX: u64 = 4 << 20;

/// What a lookup does with one SSTable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableLookup {
    /// The lookup has ended before this file, or the key is outside the file's range.
    Unvisited,
    /// The file's filter rules the key out.
    RuledOut,
    /// The lookup searches the file in vain.
    Missed,
    /// The lookup finds the key there, and ends.
    Found,
}

/// One SSTable.
#[derive(Clone, Debug)]
pub struct TableSight {
    /// The file number.
    pub id: u64,
    /// The size of the file.
    pub bytes: u64,
    /// The fraction of its keys' and values' bytes that newer files have replaced.
    pub replaced: f64,
    /// What the lookup does with it.
    pub lookup: TableLookup,
    /// The key's bits in the built-in filter, if the lookup reaches one.
    pub bits: Vec<bool>,
}

/// Unlike a lookup, this changes none of the store's counters of searches.
fn has_key(cursor: &mut TableCursor, key: &[u8]) -> Result<bool> {
    cursor.seek(key, u64::MAX)?;
    Ok(cursor.entry().is_some_and(|it| it.key == key))
}

/// Returns whether a memtable has `key`, and the SSTables in the order in which [`Store::get`] considers them.
///
/// # Errors
/// Returns an error if a file is unreadable.
pub fn explain_lookup(store: &Store, key: Option<&[u8]>) -> Result<(bool, Vec<TableSight>)> {
    let (view, snapshot) = (store.views.load_full(), store.visible_sequence());
    let sealed = view.sealed.iter().map(|it| &it.memtable);
    let mut memtables = core::iter::once(&view.active).chain(sealed);
    let is_in_memory =
        key.is_some_and(|key| memtables.any(|it| it.get(key, hash64(key), snapshot).is_some()));
    let mut wanted = key.filter(|_| !is_in_memory);
    let is_scanned = view.levels.bytes_total() <= SCANNED_BYTES_MAX;
    let (mut newer_keys, mut tables) = (BTreeSet::new(), Vec::new());
    for run in view.levels.runs() {
        let visited = wanted.and_then(|key| Some((key, run.table_for(key)?.meta().id)));
        for table in run.tables() {
            let (meta, reader) = (table.meta(), table.reader_arc()?);
            let mut cursor = TableCursor::new(reader.clone(), FillCache::No);
            let (mut lookup, mut bits) = (TableLookup::Unvisited, Vec::new());
            if let Some((key, _)) = visited.filter(|it| it.1 == meta.id) {
                let hash = hash64(key);
                bits = reader.filter_bits(hash);
                lookup = if !reader.may_contain_key(key, hash) {
                    TableLookup::RuledOut
                } else if !has_key(&mut cursor, key)? {
                    TableLookup::Missed
                } else {
                    wanted = None;
                    TableLookup::Found
                };
            }
            let (mut all, mut replaced) = (0, 0);
            if is_scanned {
                cursor.seek_first()?;
                while let Some(entry) = cursor.entry() {
                    let bytes = entry.key.len() + entry.value.len();
                    all += bytes;
                    if !newer_keys.insert(entry.key.to_vec()) {
                        replaced += bytes;
                    }
                    cursor.next()?;
                }
            }
            tables.push(TableSight {
                id: meta.id,
                bytes: meta.bytes,
                replaced: replaced as f64 / all.max(1) as f64,
                lookup,
                bits,
            });
        }
    }
    Ok((is_in_memory, tables))
}
