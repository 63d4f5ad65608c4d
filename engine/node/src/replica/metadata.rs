//! A replica's metadata, stored as small records under the key prefix `0xf2`.

use bytes::Bytes;

use super::keyspace::METADATA;
use super::op::Content;
use super::topology_change::StreamProgressByPeer;
use crate::base::codec::Reader;
use crate::storage::STORED_KEY_BYTES_MAX;
use crate::types::LowWaterMark;
use crate::{Error, NodeId, Result};

pub(super) const REPAIR_EPOCH: &[u8] = &[METADATA, b'e'];

pub(super) const CONTENT: &[u8] = &[METADATA, b'c'];

/// The key of the latest topology document.
pub(super) const TOPOLOGY: &[u8] = &[METADATA, b't'];

/// The key of a marker that exists while the cleanup of keys that this node no longer replicates is unfinished.
pub(super) const DROPPING: &[u8] = &[METADATA, b'd'];

/// The key that stores the starting epoch of the last topology change whose ranges this node fully received.
pub(super) const MOVED: &[u8] = &[METADATA, b'm'];

/// The key prefix for the progress of a peer's stream. The peer's node id follows the prefix.
pub(super) const PROGRESS: &[u8] = &[METADATA, b'p'];

/// The key of the `LowWaterMark`, the low-water mark for erased registers.
pub(super) const LOW_WATER_MARK: &[u8] = &[METADATA, b'f'];

/// The key that stores the id of the node that this disk belongs to.
pub(super) const IDENTITY: &[u8] = &[METADATA, b'i'];

/// The key that stores the incarnation that last used this disk.
pub(super) const INCARNATION: &[u8] = &[METADATA, b'l'];

/// The key prefix for values saved by a custom node. The custom node's own key follows the prefix.
pub(super) const CUSTOM_NODE: &[u8] = &[METADATA, b'o'];

/// An in-memory copy of the replica's metadata records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Metadata {
    pub(super) repair_epoch: u64,
    pub(super) content: Option<Content>,
    pub(super) dropping: bool,
    pub(super) moved: u64,
    pub(super) progress: StreamProgressByPeer,
    pub(super) identity: Option<NodeId>,
    pub(super) incarnation: Option<u32>,
    pub(super) low_water_mark: LowWaterMark,
    /// The key-value pairs saved by a custom node, in key order.
    pub(super) saved: Vec<(Bytes, Bytes)>,
}

impl Metadata {
    /// Parses one stored metadata record into the matching field. Ignores records with unknown keys.
    pub(super) fn load_record(&mut self, key: &[u8], value: &[u8]) -> Result<()> {
        match key {
            REPAIR_EPOCH => {
                let number = value.try_into().map_err(|_| corruption_error(key))?;
                self.repair_epoch = u64::from_be_bytes(number);
            }
            CONTENT => {
                self.content = Some(match value {
                    [0] => Content::Whole,
                    [1] => Content::Rebuilding,
                    _ => return Err(corruption_error(key)),
                });
            }
            LOW_WATER_MARK => self.low_water_mark = LowWaterMark::decode(value)?,
            DROPPING => self.dropping = true,
            MOVED => {
                let number = value.try_into().map_err(|_| corruption_error(key))?;
                self.moved = u64::from_be_bytes(number);
            }
            IDENTITY => {
                let number = value.try_into().map_err(|_| corruption_error(key))?;
                self.identity = Some(NodeId(u32::from_be_bytes(number)));
            }
            INCARNATION => {
                let number = value.try_into().map_err(|_| corruption_error(key))?;
                self.incarnation = Some(u32::from_be_bytes(number));
            }
            _ if key.starts_with(CUSTOM_NODE) => {
                let copy = Bytes::copy_from_slice;
                self.saved
                    .push((copy(&key[CUSTOM_NODE.len()..]), copy(value)));
            }
            _ if key.starts_with(PROGRESS) => {
                let number = key[PROGRESS.len()..]
                    .try_into()
                    .map_err(|_| corruption_error(key))?;
                let peer = NodeId(u32::from_be_bytes(number));
                let mut reader = Reader::new(value);
                let since = reader.varint()?;
                let place = match reader.byte()? {
                    0 => None,
                    _ => Some(Bytes::copy_from_slice(reader.slice(STORED_KEY_BYTES_MAX)?)),
                };
                self.progress.insert(peer, (since, place));
            }
            _ => {}
        }
        Ok(())
    }
}

fn corruption_error(key: &[u8]) -> Error {
    Error::corruption(format!(
        "the node metadata record '{}' is malformed",
        key.escape_ascii()
    ))
}

pub(super) fn encode_rebuild_state(content: Content) -> u8 {
    match content {
        Content::Whole => 0,
        Content::Rebuilding => 1,
    }
}
