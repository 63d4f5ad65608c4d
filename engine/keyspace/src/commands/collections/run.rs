//! Reads elements that are stored at consecutive positions, such as a part of a list.

use core::ops::Range;
use std::collections::VecDeque;

use bytes::Bytes;

use super::{corruption_error, numbered_key, read_required_element};
use crate::data::{Fallible, KeyRecord, Keyspace, ScanOrder};

/// The length up to which a run is read with point reads, which never step over old versions of an element.
const POINT_READS_MAX: u64 = 32;
/// The maximum number of elements that one scan reads ahead.
const AHEAD_ELEMENTS_MAX: usize = 512;
/// The size at which a scan stops reading ahead, in bytes.
const AHEAD_BYTES_MAX: usize = 1 << 20;

/// A cursor over the elements with a tag and a range of positions. The caller can use the keyspace between two steps, but
/// must not change the elements that the cursor hasn't returned yet.
#[derive(Debug)]
pub(super) struct ElementRangeCursor {
    tag: u8,
    unread: Range<u64>,
    order: ScanOrder,
    ahead: VecDeque<Bytes>,
}

impl ElementRangeCursor {
    pub(super) fn new(tag: u8, positions: Range<u64>, order: ScanOrder) -> Self {
        Self {
            tag,
            unread: positions,
            order,
            ahead: VecDeque::new(),
        }
    }

    pub(super) fn next(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        of: &KeyRecord,
    ) -> Fallible<Option<Bytes>> {
        if self.ahead.is_empty() {
            if self.unread.end - self.unread.start <= POINT_READS_MAX {
                return self
                    .next_position()
                    .map(|position| {
                        read_required_element(keyspace, of, &numbered_key(self.tag, position))
                    })
                    .transpose();
            }
            let (from, to) = (
                numbered_key(self.tag, self.unread.start),
                numbered_key(self.tag, self.unread.end),
            );
            let mut bytes = 0;
            keyspace.scan_elements(of, (&from, Some(&to)), self.order, &mut |_, value| {
                self.next_position();
                self.ahead.push_back(Bytes::copy_from_slice(value));
                bytes += value.len();
                self.ahead.len() < AHEAD_ELEMENTS_MAX
                    && bytes < AHEAD_BYTES_MAX
                    && !self.unread.is_empty()
            })?;
        }
        self.ahead
            .pop_front()
            .map(Some)
            .ok_or_else(corruption_error)
    }

    fn next_position(&mut self) -> Option<u64> {
        match self.order {
            ScanOrder::Ascending => self.unread.next(),
            ScanOrder::Descending => self.unread.next_back(),
        }
    }
}
