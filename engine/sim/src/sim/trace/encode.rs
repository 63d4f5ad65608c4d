//! Encodes trace events into the platform-independent bytes from which the trace hash is computed.
//!
//! ```text
//! event     := at:u64 kind:u8 fields, in the order below
//! node      := u32       request, message, digest := u64
//! span      := u64, nanoseconds
//! text      := length:u32 bytes of UTF-8
//! nodes     := count:u32 node*
//! groups    := count:u32 nodes*
//! ```
//!
//! All numbers are little-endian. The display text of calls and responses is only for diagrams, so their digest is
//! encoded instead.

use super::what::{EventKind, Lost, MessagePurpose};
use crate::NodeId;
use crate::base::time::{Mono, nanos};
use crate::sim::clock::ClockFault;
use crate::sim::disks::DiskFault;

pub(super) fn event(at: Mono, what: &EventKind, bytes: &mut Vec<u8>) {
    let mut out = Encoder(bytes);
    out.u64(at.0);
    match what {
        EventKind::Call {
            request,
            node,
            digest,
            ..
        } => out.kind(0).u64(request.0).node(*node).u64(*digest),
        EventKind::Answer {
            request,
            node,
            digest,
            ..
        } => out.kind(1).u64(request.0).node(*node).u64(*digest),
        EventKind::Send {
            message,
            from,
            to,
            label,
            purpose,
        } => {
            let purpose = match purpose {
                MessagePurpose::Request => 0,
                MessagePurpose::Upkeep => 1,
            };
            let out = out.kind(2).u64(message.0).node(*from).node(*to);
            out.u8(purpose).text(label)
        }
        EventKind::Deliver { message, from, to } => {
            out.kind(3).u64(message.0).node(*from).node(*to)
        }
        EventKind::Drop {
            message,
            from,
            to,
            why,
        } => {
            let why = match why {
                Lost::Partition => 0,
                Lost::Network => 1,
                Lost::Down => 2,
                Lost::Full => 3,
            };
            out.kind(4).u64(message.0).node(*from).node(*to).u8(why)
        }
        EventKind::Stored { node, text } => out.kind(5).node(*node).text(text),
        EventKind::Kill { node } => out.kind(6).node(*node),
        EventKind::Restart { node } => out.kind(7).node(*node),
        EventKind::Pause { node, span } => out.kind(8).node(*node).u64(nanos(*span)),
        EventKind::Wipe { node } => out.kind(9).node(*node),
        EventKind::Disk { node, fault } => out.kind(10).node(*node).disk(*fault),
        EventKind::Clock { node, fault } => out.kind(11).node(*node).clock(*fault),
        EventKind::Partition { groups } => {
            let out = out.kind(12).count(groups.len());
            groups.iter().fold(out, |out, group| out.nodes(group))
        }
        EventKind::Oneway { from, to } => out.kind(13).node(*from).node(*to),
        EventKind::Isolate { node } => out.kind(14).node(*node),
        EventKind::Bridge { node, left, right } => {
            out.kind(15).node(*node).nodes(left).nodes(right)
        }
        EventKind::Hold { from, to } => out.kind(16).node(*from).node(*to),
        EventKind::Release { from, to } => out.kind(17).node(*from).node(*to),
        EventKind::Heal => out.kind(18),
        EventKind::Note { text } => out.kind(19).text(text),
    };
}

struct Encoder<'a>(&'a mut Vec<u8>);

impl Encoder<'_> {
    fn kind(&mut self, kind: u8) -> &mut Self {
        self.u8(kind)
    }

    fn u8(&mut self, byte: u8) -> &mut Self {
        self.0.push(byte);
        self
    }

    fn u32(&mut self, number: u32) -> &mut Self {
        self.0.extend_from_slice(&number.to_le_bytes());
        self
    }

    fn u64(&mut self, number: u64) -> &mut Self {
        self.0.extend_from_slice(&number.to_le_bytes());
        self
    }

    fn node(&mut self, node: NodeId) -> &mut Self {
        self.u32(node.0)
    }

    fn count(&mut self, count: usize) -> &mut Self {
        // No list in a trace can reach 2^32 elements. A longer text is still distinguished by its bytes, so saturating
        // is safe.
        self.u32(u32::try_from(count).unwrap_or(u32::MAX))
    }

    fn nodes(&mut self, nodes: &[NodeId]) -> &mut Self {
        let out = self.count(nodes.len());
        nodes.iter().fold(out, |out, node| out.node(*node))
    }

    fn text(&mut self, text: &str) -> &mut Self {
        self.count(text.len()).0.extend_from_slice(text.as_bytes());
        self
    }

    fn disk(&mut self, fault: DiskFault) -> &mut Self {
        match fault {
            DiskFault::Slow(by) => self.u8(0).u64(nanos(by)),
            DiskFault::Full => self.u8(1),
            DiskFault::Room => self.u8(2),
            DiskFault::Lie => self.u8(3),
            DiskFault::FailSync => self.u8(4),
            DiskFault::Flip => self.u8(5),
            DiskFault::Fine => self.u8(6),
            DiskFault::Backup => self.u8(7),
            DiskFault::Restore => self.u8(8),
        }
    }

    fn clock(&mut self, fault: ClockFault) -> &mut Self {
        match fault {
            ClockFault::Ahead(span) => self.u8(0).u64(nanos(span)),
            ClockFault::Behind(span) => self.u8(1).u64(nanos(span)),
            ClockFault::Drift { ppm } => self.u8(2).u32(ppm.cast_unsigned()),
            ClockFault::Fine => self.u8(3),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::id::RequestId;

    #[test]
    fn an_event_is_encoded_in_the_documented_layout() {
        let mut bytes = Vec::new();
        let what = EventKind::Bridge {
            node: NodeId(3),
            left: vec![NodeId(1)],
            right: vec![],
        };
        event(Mono(258), &what, &mut bytes);
        let expected = [
            2, 1, 0, 0, 0, 0, 0, 0, 15, 3, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0,
        ];
        assert_eq!(bytes, expected);
    }

    #[test]
    fn the_encoding_includes_the_digest_but_not_the_display_text() {
        let encoded = |digest, text: &str| {
            let mut bytes = Vec::new();
            let what = EventKind::Call {
                request: RequestId(1),
                node: NodeId(1),
                digest,
                text: text.to_owned(),
            };
            event(Mono(0), &what, &mut bytes);
            bytes
        };
        assert_eq!(encoded(5, "put a b"), encoded(5, ""));
        assert_ne!(encoded(5, ""), encoded(6, ""));
    }
}
