//! The layout of sorted sets.
//!
//! | Element | Value |
//! |---|---|
//! | `m` hash:6 key | the member's score |
//! | `t` key | a long member (see [`names`]) |
//! | `i`, `c`, `u` | the members in order (see [`index`](super::index)) |
//!
//! The hash is the cursor of `ZSCAN`. It doesn't depend on the score, so a scan can't miss a member whose score changes.
//! Every other range, whether of scores or of names, is first converted to a range of ranks.

use core::ops::{Bound, Range};

use bytes::{Buf as _, Bytes};
use kvorum_base::codec::Reader;

use super::index::{IndexStorage, OrderedScore, RankIndex};
use super::{
    CollectionPage, CombinedSize, ONE_PAGE_LEN_MAX, corruption_error, is_cheaper_to_rebuild, names,
    tagged_key,
};
use crate::data::{
    CURSOR_BYTES, DataKey, Fallible, KeyRecord, Keyspace, ScanOrder, ValueType, cursor_of,
};
use crate::limits::SCAN_PAGE_BYTES_MAX;
use crate::resp::scores::{MemberRange, NameEdge};
use crate::resp::{Resp, format_double, words};

const MEMBER: u8 = b'm';

/// A member and its score.
pub(in crate::commands) type ScoredMember = (Bytes, f64);

/// A sorted set. Changes are complete only after [`save`](Self::save).
#[derive(Debug)]
pub(in crate::commands) struct StoredSortedSet {
    record: KeyRecord,
    index: RankIndex,
}

fn cursor_key(cursor: u64) -> DataKey {
    tagged_key(MEMBER, &cursor.to_be_bytes()[8 - CURSOR_BYTES..])
}

fn member_key(key: &[u8]) -> DataKey {
    let mut element = cursor_key(cursor_of(key));
    element.extend_from_slice(key);
    element
}

fn decode_score(stored: &[u8]) -> Fallible<OrderedScore> {
    Ok(OrderedScore(u64::from_be_bytes(
        stored.try_into().map_err(|_| corruption_error())?,
    )))
}

impl StoredSortedSet {
    pub(in crate::commands) fn open(
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
    ) -> Fallible<Option<Self>> {
        keyspace
            .get_as(key, ValueType::SortedSet)?
            .map(Self::from_record)
            .transpose()
    }

    pub(in crate::commands) fn from_record(record: KeyRecord) -> Fallible<Self> {
        Ok(Self {
            index: RankIndex::open(record.len, &mut Reader::new(&record.body))?,
            record,
        })
    }

    pub(in crate::commands) fn create(keyspace: &mut Keyspace<'_>) -> Self {
        Self {
            record: keyspace.create(ValueType::SortedSet),
            index: RankIndex::empty(0),
        }
    }

    /// Creates a sorted set from distinct members in any order. It writes both the index and the scores in ascending
    /// order, which needs no search for each member.
    pub(super) fn from_members(
        keyspace: &mut Keyspace<'_>,
        members: Vec<ScoredMember>,
    ) -> Fallible<Self> {
        let mut set = Self::create(keyspace);
        let ordered = |(member, score)| (OrderedScore::new(score), member);
        let mut entries: Vec<_> = members.into_iter().map(ordered).collect();
        entries.sort_unstable();
        for (_, member) in entries.iter_mut().filter(|entry| names::is_long(&entry.1)) {
            let key = names::key_for_name(member);
            names::store_if_long(keyspace, &set.record, &key, member)?;
            *member = Bytes::copy_from_slice(&key);
        }
        let storage = &mut IndexStorage::new(keyspace, &set.record);
        set.index
            .insert_at(storage, 0, entries.iter().map(|(score, key)| (*score, key)))?;
        entries.sort_by_cached_key(|(_, key)| cursor_of(key));
        for (score, key) in entries {
            let score = Bytes::copy_from_slice(&score.0.to_be_bytes());
            keyspace.put_element(&set.record, &member_key(&key), score)?;
        }
        Ok(set)
    }

    pub(in crate::commands) fn save(
        mut self,
        keyspace: &mut Keyspace<'_>,
        key: &Bytes,
    ) -> Fallible<()> {
        self.record.len = self.len();
        if self.record.len > 0 {
            self.record.body = self
                .index
                .save_and_encode_header(&mut IndexStorage::new(keyspace, &self.record))?;
        }
        keyspace.save(key, &self.record)
    }

    pub(in crate::commands) fn len(&self) -> u64 {
        self.index.len()
    }

    pub(in crate::commands) fn score(
        &self,
        keyspace: &mut Keyspace<'_>,
        member: &[u8],
    ) -> Fallible<Option<f64>> {
        let stored = keyspace.element(&self.record, &member_key(&names::key_for_name(member)))?;
        stored
            .map(|stored| decode_score(&stored).map(OrderedScore::to_f64))
            .transpose()
    }

    /// Sets a member's score. `old` must be its present score, or `None` if the member is new.
    pub(in crate::commands) fn set_score(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        member: &Bytes,
        old: Option<f64>,
        new: f64,
    ) -> Fallible<()> {
        let (key, new) = (names::key_for_name(member), OrderedScore::new(new));
        keyspace.put_element(
            &self.record,
            &member_key(&key),
            Bytes::copy_from_slice(&new.0.to_be_bytes()),
        )?;
        match old {
            Some(old) => {
                let rank = self.rank_with_score(keyspace, member, old)?;
                self.index
                    .remove(&mut IndexStorage::new(keyspace, &self.record), rank)?;
            }
            None => names::store_if_long(keyspace, &self.record, &key, member)?,
        }
        self.index.insert(
            &mut IndexStorage::new(keyspace, &self.record),
            (new, member),
            &key,
        )
    }

    pub(in crate::commands) fn rank(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        member: &[u8],
    ) -> Fallible<Option<u64>> {
        self.score(keyspace, member)?
            .map(|score| self.rank_with_score(keyspace, member, score))
            .transpose()
    }

    /// Returns the member at `rank`, which must be less than the number of members.
    pub(in crate::commands) fn member_at_rank(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        rank: u64,
    ) -> Fallible<ScoredMember> {
        // Charge one operation explicitly. Most calls find their leaf in memory, so no store read is counted for them.
        keyspace.charge(1);
        let (score, key) = self
            .index
            .get(&mut IndexStorage::new(keyspace, &self.record), rank)?;
        Ok((
            names::load_full_name(keyspace, &self.record, key)?,
            score.to_f64(),
        ))
    }

    /// Removes the member at `rank`, which must be less than the number of members.
    pub(in crate::commands) fn remove_at_rank(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        rank: u64,
    ) -> Fallible<()> {
        let (_, key) = self
            .index
            .remove(&mut IndexStorage::new(keyspace, &self.record), rank)?;
        keyspace.delete_element(&self.record, &member_key(&key))?;
        names::delete_if_long(keyspace, &self.record, &key)
    }

    pub(in crate::commands) fn remove_ranks(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        ranks: Range<u64>,
    ) -> Fallible<()> {
        let removed = ranks.end - ranks.start;
        if removed < self.len() && !is_cheaper_to_rebuild(self.len() - removed, removed) {
            return ranks
                .rev()
                .try_for_each(|rank| self.remove_at_rank(keyspace, rank));
        }
        let mut rest = self.copy_ranks(keyspace, (0..ranks.start).chain(ranks.end..self.len()))?;
        rest.record.deadline_ms = self.record.deadline_ms;
        *self = rest;
        Ok(())
    }

    /// Returns a new sorted set with some of the members.
    pub(in crate::commands) fn copy_ranks(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        ranks: impl Iterator<Item = u64>,
    ) -> Fallible<Self> {
        let (mut members, mut size) = (Vec::new(), CombinedSize::default());
        for rank in ranks {
            let member = self.member_at_rank(keyspace, rank)?;
            size.track_member(&member.0)?;
            members.push(member);
        }
        Self::from_members(keyspace, members)
    }

    /// Returns the ranks of the members in a range.
    pub(in crate::commands) fn ranks_in_range(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        range: &MemberRange<'_>,
    ) -> Fallible<Range<u64>> {
        let (start, end) = match range {
            MemberRange::Ranks(first, last) => {
                let places = words::resolve_index_range(*first, *last, self.len() as usize);
                (places.start as u64, places.end as u64)
            }
            MemberRange::Scores(low, high) => {
                let mut count = |(score, with_equal): (&f64, bool)| {
                    match (*score, with_equal) {
                        (f64::NEG_INFINITY, false) => return Ok(0),
                        (f64::INFINITY, true) => return Ok(self.index.len()),
                        _ => {}
                    }
                    let above = OrderedScore(OrderedScore::new(*score).0 + u64::from(with_equal));
                    self.index
                        .rank(&mut IndexStorage::new(keyspace, &self.record), (above, b""))
                };
                (
                    count(bound_to_partition_point(low, false, &f64::NEG_INFINITY))?,
                    count(bound_to_partition_point(high, true, &f64::INFINITY))?,
                )
            }
            MemberRange::Names(low, high) => (
                self.count_members_before_name(
                    keyspace,
                    bound_to_partition_point(low, false, &NameEdge::BeforeAll),
                )?,
                self.count_members_before_name(
                    keyspace,
                    bound_to_partition_point(high, true, &NameEdge::AfterAll),
                )?,
            ),
        };
        Ok(start..end.max(start))
    }

    /// Fills a page of a scan, and returns the next cursor.
    pub(in crate::commands) fn scan_page(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        page: &mut CollectionPage,
    ) -> Fallible<u64> {
        let add = |page: &mut CollectionPage, member, score| {
            page.add_if_matching(member, Some(format_double(score).into()))
        };
        let (cursor, count) = (page.options.cursor, page.options.count);
        if cursor == 0 && self.len() <= ONE_PAGE_LEN_MAX {
            for rank in 0..self.len() {
                let (member, score) = self.member_at_rank(keyspace, rank)?;
                add(page, member, score);
                if page.is_full() {
                    break;
                }
            }
            if !page.is_full() {
                return Ok(0);
            }
            // The members don't fit in one page. Start over in hash order, because a cursor can't resume in rank order.
            (page.items, page.examined_bytes) = (Vec::new(), 0);
        }
        if cursor >> (8 * CURSOR_BYTES) != 0 {
            return Ok(0);
        }
        let count = count.min(SCAN_PAGE_BYTES_MAX / size_of::<Resp>());
        let (mut found, mut next) = (Vec::<(u64, Bytes, _)>::new(), 0);
        keyspace.scan_elements(
            &self.record,
            (&cursor_key(cursor), Some(&[MEMBER + 1])),
            ScanOrder::Ascending,
            &mut |key, score| {
                let mut key = &key[1..];
                let hash = key.get_uint(CURSOR_BYTES);
                // Members with the same hash stay on one page, because a cursor can't point between them.
                if found.len() >= count && found.last().is_some_and(|(last, ..)| *last != hash) {
                    next = hash;
                    return false;
                }
                found.push((hash, Bytes::copy_from_slice(key), decode_score(score)));
                true
            },
        )?;
        let mut last = cursor;
        for (hash, key, score) in found {
            if page.is_full() && hash != last {
                return Ok(hash);
            }
            last = hash;
            add(
                page,
                names::load_full_name(keyspace, &self.record, key)?,
                score?.to_f64(),
            );
        }
        Ok(next)
    }

    /// Returns the rank of a member that has the given score.
    fn rank_with_score(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        member: &[u8],
        score: f64,
    ) -> Fallible<u64> {
        let rank = self.index.rank(
            &mut IndexStorage::new(keyspace, &self.record),
            (OrderedScore::new(score), member),
        )?;
        if rank < self.len() {
            Ok(rank)
        } else {
            Err(corruption_error())
        }
    }

    /// Counts the members before a name with a binary search. As in Redis, this assumes that the ranks are in the order of
    /// the names, which is true if all scores are equal.
    fn count_members_before_name(
        &mut self,
        keyspace: &mut Keyspace<'_>,
        (name, with_equal): (&NameEdge<'_>, bool),
    ) -> Fallible<u64> {
        let name = match name {
            NameEdge::BeforeAll => return Ok(0),
            NameEdge::At(name) => *name,
            NameEdge::AfterAll => return Ok(self.len()),
        };
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = low.midpoint(high);
            let (member, _) = self.member_at_rank(keyspace, middle)?;
            if member[..] < *name || with_equal && member == name {
                low = middle + 1
            } else {
                high = middle
            }
        }
        Ok(low)
    }
}

/// Returns a bound's value, and whether the members that equal it come before the bound.
fn bound_to_partition_point<'a, T>(
    bound: &'a Bound<T>,
    is_upper: bool,
    extreme: &'a T,
) -> (&'a T, bool) {
    match bound {
        Bound::Included(value) => (value, is_upper),
        Bound::Excluded(value) => (value, !is_upper),
        Bound::Unbounded => (extreme, is_upper),
    }
}
