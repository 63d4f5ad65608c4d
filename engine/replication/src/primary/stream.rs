//! The primary's connection to one replica: flow control, retransmission and full resynchronization.

use std::collections::VecDeque;

use kvorum_base::time::Mono;

use super::message::{PrimaryMessage, command_bytes};
use crate::transfer::{SnapshotReceipt, SnapshotSender};
use crate::{GroupMessage, GroupOptions, PeerProgress, ReplicaId, ReplicatedLog};

/// The maximum number of entries in one batch.
pub(super) const BATCH_ENTRIES_MAX: usize = 1024;
/// A batch ends with the entry that brings it to this size, in bytes.
const BATCH_BYTES_MAX: usize = 256 << 10;
/// The maximum number of unacknowledged batches for one replica.
pub(super) const IN_FLIGHT_BATCHES_MAX: usize = 32;

#[derive(Debug)]
enum StreamPhase {
    /// The primary sends only heartbeats until the replica says what it has.
    Probing,
    Streaming {
        /// The last index of each unacknowledged batch, oldest first.
        in_flight: VecDeque<u64>,
        /// When the primary started waiting for the replica's next acknowledgment.
        waiting_since: Mono,
    },
    WantsSnapshot,
    SendingSnapshot(SnapshotSender),
}

/// What the primary of one epoch knows about one replica.
#[derive(Debug)]
pub(super) struct ReplicaStream {
    to: ReplicaId,
    epoch: u64,
    options: GroupOptions,
    phase: StreamPhase,
    /// The last index of this primary's history that is on the replica's disk, and when the replica last confirmed it.
    matched: u64,
    matched_at: Option<Mono>,
    heard_at: Option<Mono>,
    /// The highest index of this history that the replica can have received.
    sent: u64,
}

impl ReplicaStream {
    pub fn new(to: ReplicaId, epoch: u64, options: GroupOptions, last_index: u64) -> Self {
        Self {
            to,
            epoch,
            options,
            phase: StreamPhase::Probing,
            matched: 0,
            matched_at: None,
            heard_at: None,
            sent: last_index,
        }
    }

    fn is_recent(&self, now: Mono, at: Option<Mono>) -> bool {
        at.is_some_and(|at| now.since(at) < self.options.election)
    }

    pub fn progress(&self, now: Mono) -> PeerProgress {
        PeerProgress {
            matched: self.matched,
            active: self.is_recent(now, self.heard_at),
        }
    }

    pub fn could_have_entry(&self, index: u64) -> bool {
        index <= self.sent
    }

    /// Gives up on whatever is in flight if the replica has stalled. Its reply to the next heartbeat restarts the stream.
    pub fn tick(&mut self, now: Mono) {
        let stalled = match &self.phase {
            StreamPhase::Streaming {
                in_flight,
                waiting_since,
            } => !in_flight.is_empty() && now.since(*waiting_since) >= self.options.heartbeat,
            _ => false,
        };
        if stalled || !self.is_recent(now, self.heard_at) {
            self.phase = StreamPhase::Probing;
        }
    }

    /// Handles an acknowledgment of this primary's history.
    pub fn on_ack(&mut self, now: Mono, index: u64, log: &ReplicatedLog) {
        if index < self.matched && !self.on_regressed_ack(now) {
            return;
        }
        let advanced = index > self.matched;
        (self.matched, self.matched_at, self.heard_at) = (index, Some(now), Some(now));
        match &mut self.phase {
            StreamPhase::Streaming {
                in_flight,
                waiting_since,
            } => {
                in_flight.retain(|&last| last > index);
                if advanced {
                    *waiting_since = now;
                }
            }
            StreamPhase::SendingSnapshot(sender)
                if index < sender.last_included_position().index && index < log.base().index => {}
            phase => {
                *phase = StreamPhase::Streaming {
                    in_flight: VecDeque::new(),
                    waiting_since: now,
                }
            }
        }
    }

    /// Handles an acknowledgment that is below `matched` or belongs to another history. Returns whether the stream must
    /// restart. No restart is needed if the message may just be late, or if a snapshot is already on its way.
    pub fn on_regressed_ack(&mut self, now: Mono) -> bool {
        self.heard_at = Some(now);
        if self.is_recent(now, self.matched_at) {
            return false;
        }
        self.matched = 0;
        if let StreamPhase::Streaming { .. } = self.phase {
            self.phase = StreamPhase::Probing;
        }
        matches!(self.phase, StreamPhase::Probing)
    }

    pub fn start_full_resync(&mut self) {
        self.phase = StreamPhase::WantsSnapshot;
    }

    pub fn wants_snapshot(&self) -> bool {
        matches!(self.phase, StreamPhase::WantsSnapshot)
    }

    pub fn start_snapshot_if_needed(&mut self, sender: &SnapshotSender) {
        if self.wants_snapshot() {
            self.phase = StreamPhase::SendingSnapshot(sender.clone());
        }
    }

    pub fn on_snapshot_receipt(&mut self, now: Mono, receipt: SnapshotReceipt) {
        self.heard_at = Some(now);
        if let StreamPhase::SendingSnapshot(sender) = &mut self.phase {
            sender.on_receipt(receipt);
        }
    }

    /// Sends as much of the log up to index `durable` as flow control allows.
    pub fn send_pending_data(
        &mut self,
        now: Mono,
        log: &ReplicatedLog,
        durable: u64,
        out: &mut Vec<(ReplicaId, GroupMessage)>,
    ) {
        let epoch = self.epoch;
        let mut send = |message| out.push((self.to, GroupMessage::Primary(message)));
        match &mut self.phase {
            StreamPhase::Streaming {
                in_flight,
                waiting_since,
            } => {
                let mut previous = in_flight.back().copied().unwrap_or(self.matched);
                if previous < log.base().index {
                    return self.start_full_resync();
                }
                if in_flight.is_empty() {
                    *waiting_since = now;
                }
                while previous < durable && in_flight.len() < IN_FLIGHT_BATCHES_MAX {
                    let (mut entries, mut bytes) = (Vec::new(), 0);
                    for entry in log.after(previous).take(BATCH_ENTRIES_MAX) {
                        if previous == durable || bytes >= BATCH_BYTES_MAX {
                            break;
                        }
                        bytes += command_bytes(entry);
                        previous += 1;
                        entries.push(entry.clone());
                    }
                    in_flight.push_back(previous);
                    self.sent = self.sent.max(previous);
                    send(PrimaryMessage::Append { epoch, entries });
                }
            }
            StreamPhase::SendingSnapshot(sender)
                if sender.last_included_position().index <= durable =>
            {
                if let Some(chunk) = sender
                    .next_chunk_to_send(now, self.options.heartbeat)
                    .map(Box::new)
                {
                    self.sent = self.sent.max(chunk.last.index);
                    send(PrimaryMessage::Snapshot { epoch, chunk });
                }
            }
            _ => {}
        }
    }
}
