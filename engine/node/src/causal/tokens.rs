//! Idempotency keys (tokens), which make a retried write take effect only once.

use std::sync::Arc;

use super::dot::Dot;
use super::hlc::Stamp;
use super::vector::VersionVector;
use crate::base::codec::{Reader, put_varint, varint_len};
use crate::base::limits::TOKENS_MAX;
use crate::{Error, Result};

/// An idempotency key: a client-chosen ID for one write. A client that does not know whether its write succeeded
/// retries with the same token. Each distinct write must use a new token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Token(pub u64);

/// A record of one write that used an idempotency key, with its timestamp and dot. Records are ordered by timestamp.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TokenUse {
    pub(super) stamp: Stamp,
    pub(super) token: Token,
    pub(super) dot: Dot,
}

/// The idempotency keys that a cell remembers: the newest [`TOKENS_MAX`] records across all replicas.
///
/// A key that two coordinators both applied has two records, one per dot. Combining them would save space, but the
/// result would then depend on whether the older record was evicted before the merge. Keeping the newest records of a
/// plain set gives the same result in any merge order.
///
/// An empty log is the size of one pointer, and clones share the records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct TokenLog(Option<Arc<Vec<TokenUse>>>);

impl TokenLog {
    /// Returns all records, oldest first.
    pub(super) fn records(&self) -> &[TokenUse] {
        self.0.as_deref().map_or(&[], Vec::as_slice)
    }

    /// Returns the lowest dot (write ID) recorded for the idempotency key `token`.
    pub(super) fn first_dot_for_token(&self, token: Token) -> Option<Dot> {
        self.dots_for_token(token).min()
    }

    /// Returns every dot (write ID) recorded for the idempotency key `token`.
    pub(super) fn dots_for_token(&self, token: Token) -> impl Iterator<Item = Dot> + '_ {
        let known = self
            .records()
            .iter()
            .filter(move |known| known.token == token);
        known.map(|known| known.dot)
    }

    /// Returns the idempotency key recorded for the write `dot`, if any.
    pub(super) fn token_for_dot(&self, dot: Dot) -> Option<Token> {
        let known = self.records().iter().find(|known| known.dot == dot)?;
        Some(known.token)
    }

    pub(super) fn insert(&mut self, known: TokenUse) {
        let all = Arc::make_mut(self.0.get_or_insert_default());
        let at = all.partition_point(|other| *other < known);
        all.insert(at, known);
        evict_oldest(all);
    }

    /// Merges `other` into this log, and returns `true` if this log changed.
    pub(super) fn merge(&mut self, other: &Self) -> bool {
        let Some(theirs) = &other.0 else {
            return false;
        };
        let Some(mine) = &mut self.0 else {
            self.0 = Some(Arc::clone(theirs));
            return true;
        };
        if mine == theirs {
            return false;
        }
        let mut all: Vec<TokenUse> = mine.iter().chain(theirs.iter()).copied().collect();
        all.sort_unstable();
        all.dedup();
        evict_oldest(&mut all);
        let changed = all != **mine;
        if changed {
            *mine = Arc::new(all);
        }
        changed
    }

    pub(super) fn encode(&self, out: &mut Vec<u8>) {
        put_varint(out, self.records().len() as u64);
        for known in self.records() {
            known.stamp.encode(out);
            out.extend_from_slice(&known.token.0.to_le_bytes());
            known.dot.encode(out);
        }
    }

    /// Returns the number of bytes that `encode` appends.
    pub(super) fn encoded_len(&self) -> usize {
        let each = self
            .records()
            .iter()
            .map(|known| known.stamp.encoded_len() + size_of::<u64>() + known.dot.encoded_len());
        varint_len(self.records().len() as u64) + each.sum::<usize>()
    }

    /// Decodes the log, checking that the cell's version vector `seen` covers the dot of every record.
    pub(super) fn decode(input: &mut Reader<'_>, seen: &VersionVector) -> Result<Self> {
        let count = input.varint()?;
        if count == 0 {
            return Ok(Self(None));
        }
        if count > TOKENS_MAX as u64 {
            return Err(Error::corruption(format!(
                "a record has {count} idempotency keys, but the limit is {TOKENS_MAX}"
            )));
        }
        let mut all: Vec<TokenUse> = Vec::new();
        for _ in 0..count {
            let stamp = Stamp::decode(input)?;
            let mut token = [0; size_of::<u64>()];
            token.copy_from_slice(input.take(size_of::<u64>())?);
            let token = Token(u64::from_le_bytes(token));
            let dot = Dot::decode(input)?;
            let known = TokenUse { stamp, token, dot };
            if !seen.covers(dot) || all.last().is_some_and(|last| *last >= known) {
                return Err(Error::corruption(format!(
                    "the idempotency key of write {dot} is duplicated or out of order, or the write is missing from \
                     the version vector"
                )));
            }
            all.push(known);
        }
        Ok(Self(Some(Arc::new(all))))
    }
}

fn evict_oldest(all: &mut Vec<TokenUse>) {
    let old = all.len().saturating_sub(TOKENS_MAX);
    all.drain(..old);
}
