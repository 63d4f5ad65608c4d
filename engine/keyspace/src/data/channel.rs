//! The two namespaces of pub/sub channels.
//!
//! The log and the tables of subscriptions identify a channel by one string. That string is the name of an ordinary
//! channel, or a reserved prefix and the name of a shard channel. An ordinary name that starts with the prefix is escaped.

use bytes::Bytes;

const RESERVED: &[u8] = b"\xffkvorum:";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChannelKind {
    /// A channel of `PUBLISH` and `SUBSCRIBE`.
    Ordinary,
    /// A channel of `SPUBLISH` and `SSUBSCRIBE`. No pattern matches it.
    Shard,
}

impl ChannelKind {
    /// Returns the string that identifies a channel of this kind.
    pub(crate) fn encode(self, name: &[u8]) -> Bytes {
        match self {
            Self::Shard => [RESERVED, b"s", name].concat().into(),
            Self::Ordinary if name.starts_with(RESERVED) => [RESERVED, b"o", name].concat().into(),
            Self::Ordinary => Bytes::copy_from_slice(name),
        }
    }

    /// Returns the kind and the name of a channel.
    pub(crate) fn decode(channel: &[u8]) -> (Self, &[u8]) {
        match channel.strip_prefix(RESERVED) {
            Some([b's', name @ ..]) => (Self::Shard, name),
            Some([b'o', name @ ..]) => (Self::Ordinary, name),
            _ => (Self::Ordinary, channel),
        }
    }
}
