//! How `EXEC` tells whether the keys that `WATCH` named have changed.
//!
//! A register without a value always has version 0, even after a key was created and deleted again. `WATCH` therefore
//! stores a placeholder in an empty register. Clients can't see the placeholder, and any write replaces it.

use bytes::Bytes;
use kvorum::Result;
use kvorum::base::codec::{Reader, put_varint};
use kvorum::node::Answer;

use super::{moves, table};
use crate::commands::CommandCall;
use crate::driver::LiveNode;
use crate::keys::{KeyGroup, PLACEHOLDER_PREFIX};
use crate::limits::EMPTY_WATCH_MAX;

/// A value that changes whenever a key in a register is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WatchedVersion {
    Version(u64),
    /// The version at which the placeholder was first stored. Renewing the placeholder doesn't change it.
    Placeholder(u64),
}

impl WatchedVersion {
    pub(super) fn from_answer(seen: &Answer) -> Result<Self> {
        Ok(match Placeholder::from_answer(seen)? {
            Some(placeholder) => Self::Placeholder(placeholder.first_version),
            None => Self::Version(seen.version),
        })
    }
}

struct Placeholder {
    /// The register version at which the placeholder was first stored. It is encoded as 0 until the first renewal,
    /// because until then it equals the register's own version.
    first_version: u64,
    renew_at_ms: u64,
}

impl Placeholder {
    fn from_answer(seen: &Answer) -> Result<Option<Self>> {
        let stored = seen.values.first();
        let Some(fields) = stored.and_then(|stored| stored.strip_prefix(PLACEHOLDER_PREFIX)) else {
            return Ok(None);
        };
        let mut input = Reader::new(fields);
        Ok(Some(Self {
            first_version: match input.varint()? {
                0 => seen.version,
                version => version,
            },
            renew_at_ms: input.varint()?,
        }))
    }

    fn encode(&self) -> Bytes {
        let mut out = PLACEHOLDER_PREFIX.to_vec();
        put_varint(&mut out, self.first_version);
        put_varint(&mut out, self.renew_at_ms);
        out.into()
    }
}

/// The state of a register when a client watched it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Watch {
    stamp: WatchedVersion,
    /// The earliest expiration time of the watched keys. Expiration isn't a write, so it doesn't change `stamp`.
    expires_ms: Option<i64>,
}

impl Watch {
    /// Watches the keys of `call`, which are all in the register `name`.
    pub(super) async fn start(node: &LiveNode, name: &Bytes, call: &CommandCall) -> Result<Self> {
        let until = table::command_deadline(node);
        loop {
            let (seen, now) = (moves::read_unlocked(node, name, until).await?, node.now());
            let (keys, old) = (
                KeyGroup::decode(name, &seen.values, now)?,
                Placeholder::from_answer(&seen)?,
            );
            if !keys.entries.is_empty()
                || old.as_ref().is_some_and(|old| now.wall.0 < old.renew_at_ms)
            {
                return Ok(Self {
                    stamp: WatchedVersion::from_answer(&seen)?,
                    expires_ms: call.keys().filter_map(|key| keys.deadline_ms(key)).min(),
                });
            }
            let new = Placeholder {
                first_version: old.map_or(0, |old| old.first_version),
                renew_at_ms: now.wall.0 + EMPTY_WATCH_MAX.as_millis() as u64,
            };
            // The placeholder outlives its renewal time, so a watch that starts just before then gets the full limit.
            let ttl = Some(EMPTY_WATCH_MAX * 2);
            moves::none_if_retryable(
                moves::compare_and_swap(node, name, seen.version, Some(new.encode()), ttl, until)
                    .await,
            )?;
        }
    }

    /// Adds the keys of a later `WATCH` on the same register.
    pub(super) fn merge(self, later: Self) -> Self {
        Self {
            expires_ms: self.expires_ms.into_iter().chain(later.expires_ms).min(),
            ..self
        }
    }

    /// Returns whether the watched keys are unchanged. `stamp` is `None` if the register has just been written.
    pub(super) fn is_unchanged(self, stamp: Option<WatchedVersion>, now_ms: i64) -> bool {
        stamp == Some(self.stamp) && self.expires_ms.is_none_or(|ms| now_ms < ms)
    }
}
