//! The elements of a collection. Each collection has its own ordered map, and its type decides what the keys mean.

use bytes::Bytes;

use super::header::push_id;
use super::{DataKey, Fallible, KeyRecord, Keyspace, ScanOrder, prefix_end};
use crate::limits::ELEMENT_KEY_BYTES_MAX;
use crate::resp::Resp;

pub(super) const ELEMENTS: u8 = b'e';
/// The length up to which a collection is deleted element by element. A larger collection gets a range tombstone. Range
/// tombstones are cheaper to write, but too many of them slow down reads.
const DELETED_SINGLY_MAX: u64 = 128;
/// The same limit for the number of stored elements. A short stream can have any number of pending entries.
const STORED_DELETED_SINGLY_MAX: usize = 1024;

impl Keyspace<'_> {
    /// Returns the value of an element.
    pub fn element(&mut self, of: &KeyRecord, key: &[u8]) -> Fallible<Option<Bytes>> {
        match key.len() <= ELEMENT_KEY_BYTES_MAX {
            true => self
                .read_raw(&self.element_key(of, key))
                .inspect_err(|_| self.widen_miss(of)),
            false => Ok(None),
        }
    }

    /// Stores an element. The caller must update the length in the collection's record, `of`, and save that record.
    pub fn put_element(&mut self, of: &KeyRecord, key: &[u8], value: Bytes) -> Fallible<()> {
        if key.len() > ELEMENT_KEY_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "the element is too large: its key can have at most {ELEMENT_KEY_BYTES_MAX} bytes"
            )));
        }
        self.write_raw(self.element_key(of, key), Some(value))
    }

    /// Deletes an element. The caller must update the length in the collection's record, `of`, and save that record.
    pub fn delete_element(&mut self, of: &KeyRecord, key: &[u8]) -> Fallible<()> {
        match key.len() <= ELEMENT_KEY_BYTES_MAX {
            true => self.write_raw(self.element_key(of, key), None),
            false => Ok(()),
        }
    }

    /// Calls `visit` with the key and value of each element from `from` up to but not including `to`, until it returns
    /// `false`. Without `to`, the range includes the last element.
    ///
    /// A scan has to step over recently deleted elements, and it looks ahead to the next element that exists. Keep both
    /// bounds tight if elements are often deleted at one end, as in a queue.
    pub fn scan_elements(
        &mut self,
        of: &KeyRecord,
        (from, to): (&[u8], Option<&[u8]>),
        order: ScanOrder,
        visit: &mut dyn FnMut(&[u8], &[u8]) -> bool,
    ) -> Fallible<()> {
        let prefix = self.element_key(of, b"");
        let to = to.map_or_else(|| prefix_end(&prefix), |to| self.element_key(of, to));
        let from = self.element_key(of, from);
        self.scan_raw((&from, &to), order, &mut |key, value| {
            visit(&key[prefix.len()..], value)
        })
        .inspect_err(|_| self.widen_miss(of))
    }

    #[cold]
    fn widen_miss(&mut self, of: &KeyRecord) {
        self.reads
            .widen_miss(self.region, self.element_key(of, b""), of.len);
    }

    /// Copies a value's elements to a database, and returns the record that the caller must save there.
    pub fn duplicate(&mut self, record: &KeyRecord, to_db: usize) -> Fallible<KeyRecord> {
        if !record.is_collection() {
            return Ok(record.clone());
        }
        let (mut elements, mut room) = (Vec::new(), self.write_limit);
        self.scan_elements(
            record,
            (b"", None),
            ScanOrder::Ascending,
            &mut |key, value| {
                elements.push((DataKey::from_slice(key), Bytes::copy_from_slice(value)));
                // Stop reading once the elements reach the write limit, because writing the copy will fail anyway.
                room = room.saturating_sub(key.len() + value.len());
                room > 0
            },
        )?;
        let copy = KeyRecord {
            id: self.allocate_id(),
            ..record.clone()
        };
        let db = core::mem::replace(&mut self.db, to_db);
        let written = elements
            .into_iter()
            .try_for_each(|(key, value)| self.put_element(&copy, &key, value));
        self.db = db;
        written.map(|()| copy)
    }

    pub(super) fn drop_elements(&mut self, of: &KeyRecord) -> Fallible<()> {
        let prefix = self.element_key(of, b"");
        if of.len > DELETED_SINGLY_MAX
            || !self.try_delete_prefix_individually(&prefix, STORED_DELETED_SINGLY_MAX)?
        {
            self.data.overlay.drop_prefix(prefix);
        }
        Ok(())
    }

    fn element_key(&self, of: &KeyRecord, element: &[u8]) -> DataKey {
        let mut key = self.section_prefix(ELEMENTS);
        push_id(&mut key, of.id);
        key.extend_from_slice(element);
        key
    }
}
