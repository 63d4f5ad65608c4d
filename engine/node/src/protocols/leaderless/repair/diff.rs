//! Compares two replicas' pages of key digests to find the keys that differ.

use core::cmp::Ordering;

use bytes::Bytes;

use crate::replica::KeyDigest;

/// The result of comparing two replicas' key digests over the same key range.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Diff {
    /// The keys to send to the peer, because its cell is missing or different.
    pub(super) give: Vec<Bytes>,
    /// The keys to request from the peer, because the local cell is missing or different.
    pub(super) want: Vec<Bytes>,
    /// The number of keys compared.
    pub(super) compared: u64,
    /// The number of keys that differ.
    pub(super) differing: u64,
    /// The total size in bytes of the differing keys and cells, summed over both replicas.
    pub(super) bytes: u64,
    /// Where and why the comparison stopped.
    pub(super) end: DiffEnd,
}

/// The reason that a comparison of two pages stopped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum DiffEnd {
    /// Both pages were compared completely.
    #[default]
    Whole,
    /// The differences found so far fill one message. All keys up to and including this key were compared.
    Full(Bytes),
    /// The rate limit allows nothing to be sent now. Holds the last key that was compared, if any.
    Empty(Option<Bytes>),
}

/// The number of bytes that a comparison may send to the peer (`give`) and request from it (`want`).
#[derive(Clone, Copy, Debug)]
pub(super) struct DiffBudget {
    pub(super) give: usize,
    pub(super) want: usize,
}

/// Compares two sorted pages of key digests that cover the same key range. Stops before the first difference that would
/// exceed `room`, but always includes at least one difference unless the send budget is zero.
pub(super) fn diff_digest_pages(
    mine: &[KeyDigest],
    theirs: &[KeyDigest],
    room: DiffBudget,
) -> Diff {
    let mut diff = Diff::default();
    let (mut give_bytes, mut want_bytes) = (0_usize, 0_usize);
    let (mut mine, mut theirs) = (mine.iter().peekable(), theirs.iter().peekable());
    let mut last: Option<&Bytes> = None;
    loop {
        let order = match (mine.peek(), theirs.peek()) {
            (None, None) => return diff,
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(mine), Some(theirs)) => mine.key.cmp(&theirs.key),
        };
        let local = mine.next_if(|_| order != Ordering::Greater);
        let other = theirs.next_if(|_| order != Ordering::Less);
        let same = local.map(|key| key.digest) == other.map(|key| key.digest);
        if !same {
            let size = |key: Option<&KeyDigest>| key.map_or(0, |key| key.bytes);
            let give = give_bytes.saturating_add(size(local));
            let want = want_bytes.saturating_add(size(other));
            if local.is_some() && room.give == 0 {
                diff.end = DiffEnd::Empty(last.cloned());
                return diff;
            }
            if let Some(last) = last
                && (give > room.give || want > room.want)
                && give_bytes + want_bytes > 0
            {
                diff.end = DiffEnd::Full(last.clone());
                return diff;
            }
            (give_bytes, want_bytes) = (give, want);
            diff.give.extend(local.map(|key| key.key.clone()));
            diff.want.extend(other.map(|key| key.key.clone()));
            diff.differing += 1;
            diff.bytes += (size(local) as u64).saturating_add(size(other) as u64);
        }
        diff.compared += 1;
        last = local.or(other).map(|key| &key.key);
    }
}
