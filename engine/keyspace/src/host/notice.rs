//! The messages that hosts exchange about themselves and their snapshots, and the codec for them.
//!
//! On the wire, a notice has the layout of a result with a reserved ticket. Drivers carry it without looking inside,
//! and only this module knows that layout.

use kvorum_base::codec::Reader;
use kvorum_base::{Error, Result};

use super::HostMessage;
use super::disk_health::DiskTrouble;
use super::message::put_varints;
use crate::shard::{FinishedRequests, ShardMark, TransferMessage, WorkDone, WorkResult};

/// The ticket that marks a notice. No request has it.
const NOTICE_TICKET: u64 = u64::MAX;

#[derive(Debug)]
pub(super) enum Notice {
    /// The sender is alive, but a slow command keeps it from sending anything else.
    Busy,
    /// The sender's disk is in trouble. A healthy node sends no such notice.
    Disk(DiskTrouble),
    /// The requests that the sender will never send again.
    Finished(FinishedRequests),
    /// A part of a snapshot transfer.
    Transfer {
        shard: usize,
        /// The generations of the sender's and the recipient's replicas.
        generations: [u64; 2],
        message: TransferMessage,
    },
}

impl Notice {
    pub(super) fn to_message(&self) -> HostMessage {
        let mut out = Vec::new();
        match self {
            Self::Busy => out.push(0),
            Self::Disk(DiskTrouble::Slow) => out.push(3),
            Self::Disk(DiskTrouble::Stalled) => out.push(4),
            Self::Finished(finished) => {
                out.push(1);
                finished.encode(&mut out);
            }
            Self::Transfer {
                shard,
                generations: [from, to],
                message,
            } => {
                put_varints(&mut out, &[2, *shard as u64, *from, *to]);
                message.encode(&mut out);
            }
        }
        let done = WorkDone {
            steps: 0,
            db: 0,
            replies: out,
            mark: ShardMark::default(),
        };
        HostMessage::Result(NOTICE_TICKET, WorkResult::Done(done))
    }

    /// Takes the notice out of `message`, without copying a snapshot's data. Returns `None` for any other message.
    pub(super) fn take_from(message: &mut HostMessage) -> Option<Result<Self>> {
        let HostMessage::Result(NOTICE_TICKET, WorkResult::Done(done)) = message else {
            return None;
        };
        Some(Self::decode(&core::mem::take(&mut done.replies).into()))
    }

    fn decode(input: &bytes::Bytes) -> Result<Self> {
        let mut reader = Reader::new(input);
        let notice = match reader.byte()? {
            0 => Self::Busy,
            1 => Self::Finished(FinishedRequests::decode(&mut reader)?),
            2 => Self::Transfer {
                shard: reader.varint32()? as usize,
                generations: [reader.varint()?, reader.varint()?],
                message: TransferMessage::decode(input, &mut reader)?,
            },
            3 => Self::Disk(DiskTrouble::Slow),
            4 => Self::Disk(DiskTrouble::Stalled),
            tag => {
                return Err(Error::corruption(format!(
                    "a notice has the unknown type {tag}"
                )));
            }
        };
        reader.end().map(|()| notice)
    }
}

impl HostMessage {
    /// Returns whether the message is a piece of a snapshot, so that a simulation can interrupt the transfer.
    #[doc(hidden)]
    #[must_use]
    pub fn is_snapshot_piece(&self) -> bool {
        let Self::Result(NOTICE_TICKET, WorkResult::Done(done)) = self else {
            return false;
        };
        matches!(
            Notice::decode(&done.replies.clone().into()),
            Ok(Notice::Transfer {
                message: TransferMessage::Piece(_),
                ..
            })
        )
    }
}
