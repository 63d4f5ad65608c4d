//! The causal context that a client gets from a read and sends back with its next write.

use bytes::Bytes;

use super::hlc::Stamp;
use super::vector::VersionVector;
use crate::base::codec::Reader;
use crate::base::hash::{hash64, hash64_with};
use crate::base::limits::CONTEXT_BYTES_MAX;
use crate::{Error, Result};

/// The causal context: a record of which writes of a key a client has seen. The client receives it as opaque bytes and
/// sends it with its next write of that key, which then supersedes the versions that the context covers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Context {
    /// The writes that the client has seen.
    pub seen: VersionVector,
    /// The highest timestamp that the client has seen. Its next write gets a higher one.
    pub stamp: Stamp,
    /// For a CRDT counter, the encoded state that the client read, so that a delete removes only the increments the
    /// client saw. It is empty for other data types and when the state is unknown.
    pub counted: Bytes,
}

impl Context {
    /// Merges `other` into this context. If the two contexts are concurrent, neither counter state covers both, so
    /// `counted` is cleared.
    pub fn join(&mut self, other: &Self) {
        let (mine, theirs) = (&self.seen, &other.seen);
        if !mine.includes(theirs) {
            self.counted = match theirs.includes(mine) {
                true => other.counted.clone(),
                false => Bytes::new(),
            };
        }
        self.seen.join(&other.seen);
        self.stamp = self.stamp.max(other.stamp);
    }

    /// Encodes the context as opaque bytes for the client.
    ///
    /// The checksum also covers `key`. This prevents a context from being used with a different key, where it would
    /// supersede writes that the client never saw.
    #[must_use]
    pub fn encode(&self, key: &[u8]) -> Vec<u8> {
        let bytes = self.seen.encoded_len() + self.stamp.encoded_len() + size_of::<u64>();
        // Omit the counter state if it would exceed the size limit. A later delete then has to read the state first.
        let counted = match bytes + self.counted.len() <= CONTEXT_BYTES_MAX {
            true => &self.counted[..],
            false => &[],
        };
        let mut out = Vec::with_capacity(bytes + counted.len());
        self.seen.encode(&mut out);
        self.stamp.encode(&mut out);
        out.extend_from_slice(counted);
        let tag = hash64_with(hash64(key), &out);
        out.extend_from_slice(&tag.to_le_bytes());
        out
    }

    /// Decodes a context sent by a client. Empty input decodes to the empty context.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the bytes are not a context for `key`, and [`Error::TooLarge`] if they
    /// exceed the size limit.
    pub fn decode(key: &[u8], bytes: &[u8]) -> Result<Self> {
        if bytes.is_empty() {
            return Ok(Self::default());
        }
        if bytes.len() > CONTEXT_BYTES_MAX {
            return Err(Error::TooLarge {
                what: "context",
                actual: bytes.len(),
                limit: CONTEXT_BYTES_MAX,
            });
        }
        let foreign = || {
            Error::invalid(
                "this context does not belong to this key: pass the context that a get of this key returned",
            )
        };
        let (body, tag) = bytes.split_last_chunk::<8>().ok_or_else(foreign)?;
        if hash64_with(hash64(key), body).to_le_bytes() != *tag {
            return Err(foreign());
        }
        let mut input = Reader::new(body);
        let seen = VersionVector::decode(&mut input)?;
        let stamp = Stamp::decode(&mut input)?;
        Ok(Self {
            seen,
            stamp,
            counted: Bytes::copy_from_slice(input.rest()),
        })
    }
}
