//! The wire format between nodes. Each node opens its own connection to each peer, completes a handshake, and then uses
//! that connection only for sending.
//!
//! ```text
//! greeting = cb 'K' 'V' 'P'  oldest version:4  newest version:4  cluster:8  from:4  to:4
//! answer   = negotiated version:4,  or 0:4 followed by the reason for rejection
//! frame    = length:4  crc32:4  body
//! body     = sender's epoch:varint  message,  or a message of the Raft table
//! ```
//!
//! Field sizes are in bytes, and integers are little-endian. The greeting's format never changes, so that nodes from
//! different releases can negotiate a protocol version.

use bytes::{Buf as _, BufMut as _, Bytes, BytesMut};
use kvorum::base::codec::{Reader, put_varint};
use kvorum::node::{Message, WIRE_VERSION};
use kvorum::{Error, NodeId, Result};

use crate::limits::FRAME_BYTES_MAX;

/// The bytes that start a peer's handshake. No client request starts with the same first byte.
pub const MAGIC: [u8; 4] = *b"\xcbKVP";
/// The size of the handshake message, in bytes.
pub const GREETING_BYTES: usize = 28;
const HEADER_BYTES: usize = 8;

/// Builds the handshake message that a node sends when it connects to a peer.
#[must_use]
pub fn greeting(cluster: u64, from: NodeId, to: NodeId) -> Vec<u8> {
    encode_greeting_for_version(WIRE_VERSION, cluster, from, to)
}

pub(crate) fn encode_greeting_for_version(
    version: u32,
    cluster: u64,
    from: NodeId,
    to: NodeId,
) -> Vec<u8> {
    let mut out = MAGIC.to_vec();
    out.put_u32_le(version);
    out.put_u32_le(version);
    out.put_u64_le(cluster);
    out.put_u32_le(from.0);
    out.put_u32_le(to.0);
    out
}

/// Validates a handshake that the node `here` received, and returns the sender's ID.
///
/// # Errors
/// Returns [`Error::InvalidArgument`] if the magic bytes, protocol version, cluster ID or target node don't match.
pub fn parse_greeting(bytes: &[u8; GREETING_BYTES], cluster: u64, here: NodeId) -> Result<NodeId> {
    parse_greeting_for_version(WIRE_VERSION, bytes, cluster, here)
}

pub(crate) fn parse_greeting_for_version(
    version: u32,
    bytes: &[u8; GREETING_BYTES],
    cluster: u64,
    here: NodeId,
) -> Result<NodeId> {
    let Some(mut rest) = bytes.strip_prefix(&MAGIC) else {
        return Err(Error::invalid("this is not a Kvorum node handshake"));
    };
    let (oldest, newest) = (rest.get_u32_le(), rest.get_u32_le());
    let (theirs, from, to) = (rest.get_u64_le(), rest.get_u32_le(), rest.get_u32_le());
    let problem = if !(oldest..=newest).contains(&version) {
        format!(
            "{here} uses protocol version {version}, but the peer supports only {oldest} to {newest}"
        )
    } else if theirs != cluster {
        format!("{here} belongs to another cluster; give each cluster its own ports")
    } else if to != here.0 {
        format!("this is {here}, not n{to}")
    } else {
        return Ok(NodeId(from));
    };
    Err(Error::invalid(problem))
}

/// Encodes a message as a frame and appends it to `out`.
pub fn put_frame(epoch: u64, message: &Message, out: &mut Vec<u8>) {
    put_frame_with(out, |out| encode_message(epoch, message, out));
}

pub(crate) fn encode_message(epoch: u64, message: &Message, out: &mut Vec<u8>) {
    put_varint(out, epoch);
    message.encode(out);
}

pub(crate) fn decode_message(body: &[u8]) -> Result<(u64, Message)> {
    let mut body = Reader::new(body);
    Ok((body.varint()?, Message::decode(body.rest())?))
}

/// Appends a frame, whose body `encode` appends.
pub(crate) fn put_frame_with(out: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
    let start = out.len();
    out.put_bytes(0, HEADER_BYTES);
    encode(out);
    let (mut header, body) = out[start..].split_at_mut(HEADER_BYTES);
    header.put_u32_le(body.len() as u32);
    header.put_u32_le(crc32fast::hash(body));
}

/// Removes the next frame from `input`, and returns the sender's epoch and the message. Returns `None` if the frame is
/// incomplete.
///
/// # Errors
/// Returns [`Error::Corruption`] if the frame is too long or damaged.
pub fn take_frame(input: &mut BytesMut) -> Result<Option<(u64, Message)>> {
    take_frame_body(input)?
        .map(|body| decode_message(&body))
        .transpose()
}

/// Like [`take_frame`], but returns the body without decoding it.
pub(crate) fn take_frame_body(input: &mut BytesMut) -> Result<Option<Bytes>> {
    let Some((mut header, rest)) = input.split_at_checked(HEADER_BYTES) else {
        return Ok(None);
    };
    let (length, checksum) = (header.get_u32_le() as usize, header.get_u32_le());
    if length > FRAME_BYTES_MAX {
        return Err(Error::corruption(format!(
            "a frame has {length} bytes, the limit is {FRAME_BYTES_MAX}"
        )));
    }
    let Some(body) = rest.get(..length) else {
        return Ok(None);
    };
    if crc32fast::hash(body) != checksum {
        return Err(Error::corruption("a frame fails its checksum"));
    }
    input.advance(HEADER_BYTES);
    Ok(Some(input.split_to(length).freeze()))
}
