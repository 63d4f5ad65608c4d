//! The data structures and helpers that hashes, lists, sets, sorted sets and streams share.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`names`] | turns a member or field of any length into a short key |
//! | [`run`] | reads elements that are stored at consecutive positions |
//! | [`sequence`] | the layout of lists, and of the entries of streams |
//! | [`maps`] | the ordered maps that hold a stream's consumer groups |
//! | [`table`] | the layout of hashes and sets |
//! | [`sorted`], [`index`] | the layout of sorted sets, and their order-statistic tree |
//! | [`algebra`] | unions, intersections and differences |
//! | [`picks`], [`pops`] | the commands that pick at random, and those that pop from one of several keys |
//!
//! Deleted elements stay in the LSM tree as tombstones until a compaction, and a scan has to step over them. These
//! layouts therefore know the key of every element that they need. Only `ZSCAN` searches a range that can have gaps.

pub(super) mod algebra;
mod index;
pub(super) mod maps;
pub(super) mod names;
pub(super) mod picks;
pub(super) mod pops;
mod run;
pub(super) mod sequence;
pub(super) mod sorted;
pub(super) mod table;

use bytes::Bytes;
use kvorum_base::Error;

use crate::data::{DataKey, Fallible, KeyRecord, Keyspace};
use crate::limits::{COMBINE_BYTES_MAX, REPLY_BYTES_MAX, SCAN_PAGE_BYTES_MAX};
use crate::resp::pattern::ScanWords;
use crate::resp::{Resp, words};

/// The length up to which a scan returns a collection in one page, as Redis does with its compact encodings.
const ONE_PAGE_LEN_MAX: u64 = 128;

/// The size of a reply that is being built.
#[derive(Debug, Default)]
pub(super) struct ReplySize(usize);

impl ReplySize {
    /// Counts some bytes, or fails if the reply has become too large.
    pub(super) fn add_bytes(&mut self, bytes: usize) -> Fallible<()> {
        self.0 += bytes;
        if self.0 > REPLY_BYTES_MAX {
            Err(Resp::too_long())
        } else {
            Ok(())
        }
    }

    /// Counts a string and returns it.
    pub(super) fn track_string(&mut self, string: Bytes) -> Fallible<Bytes> {
        self.add_bytes(size_of::<Resp>() + string.len())
            .map(|()| string)
    }

    /// Counts a part of the reply and returns it.
    pub(super) fn track_reply(&mut self, part: Resp) -> Fallible<Resp> {
        self.add_bytes(part.bytes()).map(|()| part)
    }

    /// Like [`track_string`](Self::track_string), but returns a bulk string.
    pub(super) fn track_bulk(&mut self, string: Bytes) -> Fallible<Resp> {
        self.track_string(string).map(Resp::Bulk)
    }
}

/// The size of the members that a command holds in memory while it computes a set or a sorted set.
#[derive(Debug, Default)]
struct CombinedSize(usize);

impl CombinedSize {
    fn track_member(&mut self, member: &[u8]) -> Fallible<()> {
        self.0 += size_of::<sorted::ScoredMember>() + member.len();
        if self.0 > COMBINE_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "the result can have at most {COMBINE_BYTES_MAX} bytes; use fewer or smaller keys, or a smaller range"
            )));
        }
        Ok(())
    }
}

/// One page of `HSCAN`, `SSCAN` or `ZSCAN`.
#[derive(Debug)]
pub(super) struct CollectionPage {
    options: ScanWords,
    items: Vec<Resp>,
    examined_bytes: usize,
}

impl CollectionPage {
    /// Runs a scan command. `fill` adds the elements and returns the next cursor.
    pub(super) fn run_scan_command<C>(
        keyspace: &mut Keyspace<'_>,
        words: &[Bytes],
        open: impl FnOnce(&mut Keyspace<'_>, &Bytes) -> Fallible<Option<C>>,
        fill: impl FnOnce(&mut C, &mut Keyspace<'_>, &mut Self) -> Fallible<u64>,
    ) -> Fallible<Resp> {
        // Redis checks the cursor first, and the options only if the key exists.
        let mut page = Self {
            options: ScanWords::read(&words[2..3])?,
            items: Vec::new(),
            examined_bytes: 0,
        };
        let mut next = 0;
        if let Some(mut collection) = open(keyspace, &words[1])? {
            page.options = ScanWords::read(&words[2..])?;
            if page.options.of_type.is_some() {
                return Err(words::syntax_error());
            }
            next = fill(&mut collection, keyspace, &mut page)?;
        }
        Ok(Resp::array([Resp::text(next), Resp::Array(page.items)]))
    }

    fn add_if_matching(&mut self, name: Bytes, value: Option<Bytes>) {
        self.examined_bytes +=
            size_of::<Resp>() + name.len() + value.as_ref().map_or(0, Bytes::len);
        if self.options.matches(&name) {
            self.items
                .extend([name].into_iter().chain(value).map(Resp::Bulk));
        }
    }

    fn is_full(&self) -> bool {
        self.examined_bytes >= SCAN_PAGE_BYTES_MAX
    }
}

/// Returns whether it is cheaper to copy the elements that remain to a new collection than to delete the others. The old
/// collection is then dropped with one range tombstone.
pub(super) fn is_cheaper_to_rebuild(kept: u64, removed: u64) -> bool {
    removed > 1024 && kept < removed / 8
}

/// Returns an element key that starts with a tag.
fn tagged_key(tag: u8, rest: &[u8]) -> DataKey {
    let mut key = DataKey::from_slice(&[tag]);
    key.extend_from_slice(rest);
    key
}

/// Returns an element key that consists of a tag and a number. These keys are ordered by their numbers.
pub(super) fn numbered_key(tag: u8, number: u64) -> DataKey {
    tagged_key(tag, &number.to_be_bytes())
}

/// Reads an element that the layout guarantees to exist.
pub(super) fn read_required_element(
    keyspace: &mut Keyspace<'_>,
    of: &KeyRecord,
    key: &[u8],
) -> Fallible<Bytes> {
    keyspace.element(of, key)?.ok_or_else(corruption_error)
}

pub(super) fn corruption_error() -> Resp {
    Error::corruption(
        "an element of this collection is missing or damaged; delete the key or restore a backup",
    )
    .into()
}
