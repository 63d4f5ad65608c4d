//! Streams a shard to a replica that the log can't bring up to date, while both nodes keep serving clients.
//!
//! The leader reads its data in key order, one piece at a time, and the receiver writes each piece to its spare region.
//! The data keeps changing in the meantime, so each piece also has the entries that were applied since the last one.
//! Entries are plain puts and deletes, which give the same result on a key that isn't copied yet. ZooKeeper's fuzzy
//! snapshots rely on the same property. The keys of a piece may be newer than its entries, but never older.
//!
//! The last piece therefore leaves the receiver at the leader's current index, however long the transfer took. Neither
//! node holds more than a window of pieces in memory, and the leader can keep compacting its log and its store.

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_slice, put_varint};
use kvorum_base::time::Mono;
use kvorum_replication::{GroupConfig, LogPosition, Payload, Raft, ReplicaId, Replicator as _};

use super::ShardOutput;
use super::disk::ShardDisk;
use super::export::export_pairs;
use crate::data::loader::{BackgroundRead, StoreLoader};
use crate::data::{DataKey, StoreRegion};
use crate::limits::{BATCH_BYTES_MAX, SNAPSHOT_PIECE_BYTES, SNAPSHOT_PIECES_IN_FLIGHT_MAX};

/// How long a sender first waits for a receipt before it repeats its pieces. The wait doubles with each repetition.
const RESEND_AFTER: Duration = Duration::from_millis(150);
const RESEND_AFTER_MAX: Duration = Duration::from_secs(2);
/// How long a transfer can be without any message from the other side before it's abandoned.
const SILENCE_MAX: Duration = Duration::from_secs(30);

/// The number of pieces in flight on a fast link, where more would only queue up ahead of the clients' traffic.
const WINDOW_PIECES_MIN: usize = 2;
/// The window has one piece for each such part of the round-trip time, which sustains 32 MiB per second.
const ROUND_TRIP_PER_PIECE: Duration = Duration::from_millis(2);

/// The leader's term, and a number that grows with each transfer that this leader starts.
type TransferId = [u64; 2];

#[derive(Clone, Debug)]
pub(crate) struct SnapshotPiece {
    transfer: TransferId,
    sequence: u64,
    /// The commands of the entries that the leader has applied since the previous piece.
    changes: Vec<Bytes>,
    /// The next keys and values, which were read after those entries were applied.
    pairs: Bytes,
    /// In the last piece, the entry that the copy is now exact for, and the members at that entry.
    end: Option<(LogPosition, GroupConfig)>,
}

impl SnapshotPiece {
    fn size_bytes(&self) -> usize {
        self.changes
            .iter()
            .chain([&self.pairs])
            .map(Bytes::len)
            .sum()
    }

    /// Has Raft acknowledge the last piece of a snapshot again, if the replica has already committed that far.
    ///
    /// A follower forgets what it has acknowledged when it times out. If the leader missed the acknowledgment, it sends
    /// nothing but this piece and heartbeats, so the follower would never catch up.
    pub(super) fn acknowledge_if_installed(&self, now: Mono, leader: ReplicaId, raft: &mut Raft) {
        if let Some((last, config)) = &self.end
            && last.index <= raft.status().commit
        {
            raft.install_staged_snapshot(now, leader, self.transfer[0], *last, config.clone());
        }
    }
}

#[derive(Debug)]
pub(crate) enum TransferMessage {
    Piece(Box<SnapshotPiece>),
    /// The number of pieces that the receiver has stored. It is 0 if the receiver doesn't know the transfer.
    Receipt(TransferId, u64),
}

impl TransferMessage {
    pub(crate) fn encode(&self, out: &mut Vec<u8>) {
        let (tag, [term, number], count) = match self {
            Self::Receipt(transfer, stored) => (0, *transfer, *stored),
            Self::Piece(piece) => (
                1 + u64::from(piece.end.is_some()),
                piece.transfer,
                piece.sequence,
            ),
        };
        for field in [tag, term, number, count] {
            put_varint(out, field);
        }
        if let Self::Piece(piece) = self {
            out.reserve(piece.size_bytes());
            put_varint(out, piece.changes.len() as u64);
            for string in piece.changes.iter().chain([&piece.pairs]) {
                put_slice(out, string);
            }
            if let Some((last, config)) = &piece.end {
                last.encode(out);
                config.encode(out);
            }
        }
    }

    /// Decodes a message from `reader`, which reads `input`.
    pub(crate) fn decode(input: &Bytes, reader: &mut Reader<'_>) -> Result<Self> {
        let (tag, transfer) = (reader.varint()?, [reader.varint()?, reader.varint()?]);
        if tag == 0 {
            return Ok(Self::Receipt(transfer, reader.varint()?));
        }
        let read_string =
            |reader: &mut Reader<'_>| reader.slice(input.len()).map(|it| input.slice_ref(it));
        Ok(Self::Piece(Box::new(SnapshotPiece {
            transfer,
            sequence: reader.varint()?,
            changes: (0..reader.varint()?)
                .map(|_| read_string(reader))
                .collect::<Result<_>>()?,
            pairs: read_string(reader)?,
            end: match tag {
                1 => None,
                _ => Some((LogPosition::decode(reader)?, GroupConfig::decode(reader)?)),
            },
        })))
    }
}

/// What a transfer does for its next piece.
#[derive(Debug)]
enum TransferStage {
    /// Reads the keys from this one on.
    Keys(DataKey),
    /// Waits for the piece, and for the stage after it.
    Reading(BackgroundRead<Result<(SnapshotPiece, Self)>>),
    /// Sends the entries that were applied while the last keys were read.
    LastEntries,
    Done,
}

#[derive(Debug)]
struct OutgoingTransfer {
    id: TransferId,
    stage: TransferStage,
    next_sequence: u64,
    /// The last log index that the pieces so far include.
    index: u64,
    /// The pieces without a receipt. The last piece stays here until Raft learns that the snapshot is durable.
    in_flight: VecDeque<SnapshotPiece>,
    heard_at: Mono,
    resend_at: Mono,
    backoff: Duration,
    /// How long the first receipt took. Later ones also include the time that a piece waits behind the others.
    round_trip: Option<Duration>,
    window_pieces: usize,
}

impl OutgoingTransfer {
    fn can_send(&self, disk: &ShardDisk) -> bool {
        let is_ready = match &self.stage {
            TransferStage::Keys(_) => self.index <= disk.written_index,
            TransferStage::Reading(read) => read.is_finished(),
            TransferStage::LastEntries => true,
            TransferStage::Done => false,
        };
        is_ready
            && self.in_flight.len() < self.window_pieces
            && self
                .in_flight
                .iter()
                .map(SnapshotPiece::size_bytes)
                .sum::<usize>()
                < 2 * BATCH_BYTES_MAX
    }

    /// Starts a piece with the entries up to `last`, or with as many as fit.
    fn start_piece(&mut self, raft: &Raft, last: u64) -> SnapshotPiece {
        let (mut changes, mut bytes) = (Vec::new(), 0);
        for entry in raft.log().after(self.index) {
            if self.index == last || bytes >= BATCH_BYTES_MAX {
                break;
            }
            if let Payload::Command(command) = &entry.payload {
                changes.push(command.clone());
                bytes += command.len();
            }
            self.index += 1;
        }
        self.next_sequence += 1;
        SnapshotPiece {
            transfer: self.id,
            sequence: self.next_sequence - 1,
            changes,
            pairs: Bytes::new(),
            end: None,
        }
    }

    /// Returns the next piece, or `None` while it's being read.
    fn next_piece(
        &mut self,
        raft: &Raft,
        disk: &ShardDisk,
        loader: Option<&dyn StoreLoader>,
        piece_bytes: usize,
    ) -> Result<Option<SnapshotPiece>> {
        if let TransferStage::Keys(from) = &self.stage {
            let (from, prefix) = (from.clone(), disk.region().prefix);
            let mut piece = self.start_piece(raft, disk.written_index);
            if self.index < disk.written_index {
                return Ok(Some(piece));
            }
            // The copy must advance faster than clients can add data ahead of it.
            let bytes = piece_bytes
                .max(2 * piece.size_bytes())
                .min(2 * BATCH_BYTES_MAX);
            self.stage =
                TransferStage::Reading(BackgroundRead::start(loader, &disk.store, move |store| {
                    let range = StoreRegion { store, prefix }.range(&from, &[u8::MAX])?;
                    let mut pairs = Vec::new();
                    let next = export_pairs(range, bytes, |_| true, &mut pairs)?;
                    piece.pairs = pairs.into();
                    Ok((
                        piece,
                        next.map_or(TransferStage::LastEntries, TransferStage::Keys),
                    ))
                }));
        }
        if let TransferStage::Reading(read) = &self.stage {
            return Ok(read.take_result().transpose()?.map(|(piece, stage)| {
                self.stage = stage;
                piece
            }));
        }
        let index = disk.state.applied;
        let mut piece = self.start_piece(raft, index);
        if let Some(term) = raft.log().term_at(index).filter(|_| self.index == index) {
            piece.end = Some((LogPosition { term, index }, disk.state.config.clone()));
            self.stage = TransferStage::Done;
        }
        Ok(Some(piece))
    }
}

/// The leader's side.
#[derive(Debug)]
pub(super) struct SnapshotSender {
    transfers: BTreeMap<ReplicaId, OutgoingTransfer>,
    started: u64,
    piece_bytes: usize,
    window_pieces_max: usize,
    paused_until: Mono,
}

impl SnapshotSender {
    /// Creates a sender whose pieces have `size_percent` of the usual size.
    pub(super) fn new(size_percent: usize, shards: usize) -> Self {
        Self {
            transfers: BTreeMap::new(),
            started: 0,
            piece_bytes: (SNAPSHOT_PIECE_BYTES * size_percent.min(100) / 100).max(1),
            window_pieces_max: (SNAPSHOT_PIECES_IN_FLIGHT_MAX / shards).max(WINDOW_PIECES_MIN),
            paused_until: Mono(0),
        }
    }

    pub(super) fn can_send(&self, disk: &ShardDisk) -> bool {
        self.transfers.values().any(|it| it.can_send(disk))
    }

    /// Returns, for each transfer, the index after which it still needs the log.
    pub(super) fn needed_log_indexes(&self) -> impl Iterator<Item = u64> {
        self.transfers.values().map(|transfer| transfer.index)
    }

    /// Abandons all transfers, and starts none before `time`.
    pub(super) fn abort_and_pause_until(&mut self, time: Mono) {
        self.transfers.clear();
        self.paused_until = time;
    }

    /// Starts and ends transfers as Raft needs them, and sends at most one new piece for each.
    pub(super) fn send_next_pieces(
        &mut self,
        now: Mono,
        raft: &Raft,
        disk: &ShardDisk,
        loader: Option<&dyn StoreLoader>,
        out: &mut ShardOutput,
    ) -> Result<()> {
        let term = raft.status().hard.term;
        self.transfers.retain(|member, transfer| {
            transfer.id[0] == term
                && transfer.index >= raft.log().base().index
                && now.since(transfer.heard_at) < SILENCE_MAX
                && raft
                    .members_needing_snapshot()
                    .any(|other| other == *member)
        });
        for member in raft.members_needing_snapshot() {
            let is_active = raft
                .progress(now, member)
                .is_some_and(|progress| progress.active);
            let may_start = is_active
                && now >= self.paused_until
                && disk.state.applied >= raft.log().base().index;
            if !may_start && !self.transfers.contains_key(&member) {
                continue;
            }
            let transfer = self.transfers.entry(member).or_insert_with(|| {
                self.started += 1;
                disk.request_writes();
                OutgoingTransfer {
                    id: [term, self.started],
                    stage: TransferStage::Keys(DataKey::new()),
                    next_sequence: 0,
                    index: disk.state.applied,
                    in_flight: VecDeque::new(),
                    heard_at: now,
                    resend_at: now.after(RESEND_AFTER),
                    backoff: RESEND_AFTER,
                    round_trip: None,
                    window_pieces: WINDOW_PIECES_MIN,
                }
            });
            let mut sent = transfer.in_flight.len();
            if is_active && now >= transfer.resend_at {
                transfer.backoff = RESEND_AFTER_MAX.min(2 * transfer.backoff);
                (transfer.resend_at, sent) = (now.after(transfer.backoff), 0);
            }
            if transfer.can_send(disk) {
                let piece = transfer.next_piece(raft, disk, loader, self.piece_bytes)?;
                transfer.in_flight.extend(piece);
            }
            let pieces = transfer.in_flight.range(sent..).cloned();
            out.transfers
                .extend(pieces.map(|piece| (member, TransferMessage::Piece(Box::new(piece)))));
        }
        Ok(())
    }

    pub(super) fn on_ack(&mut self, now: Mono, from: ReplicaId, id: TransferId, stored: u64) {
        let Some(transfer) = self
            .transfers
            .get_mut(&from)
            .filter(|transfer| transfer.id == id)
        else {
            return;
        };
        let round_trip = *transfer
            .round_trip
            .get_or_insert(now.since(transfer.heard_at));
        transfer.window_pieces = (round_trip.div_duration_f64(ROUND_TRIP_PER_PIECE) as usize)
            .clamp(WINDOW_PIECES_MIN, self.window_pieces_max);
        transfer.heard_at = now;
        if stored == 0 {
            // The receiver has restarted, or has missed the first piece.
            self.transfers.remove(&from);
            return;
        }
        let is_stored = |piece: &mut SnapshotPiece| piece.sequence < stored && piece.end.is_none();
        while transfer.in_flight.pop_front_if(is_stored).is_some() {
            transfer.backoff = (2 * round_trip).clamp(RESEND_AFTER, RESEND_AFTER_MAX);
            transfer.resend_at = now.after(transfer.backoff);
        }
    }
}

/// The follower's side of one transfer.
#[derive(Debug)]
struct IncomingTransfer {
    id: TransferId,
    leader: ReplicaId,
    stored: u64,
    /// The pieces that wait for room in the store.
    queue: VecDeque<SnapshotPiece>,
    heard_at: Mono,
}

#[derive(Debug, Default)]
pub(super) struct SnapshotReceiver(Option<IncomingTransfer>);

impl SnapshotReceiver {
    /// Queues a piece if it is the next one. Otherwise, returns the receipt that tells the leader where to continue.
    pub(super) fn on_piece(
        &mut self,
        now: Mono,
        leader: ReplicaId,
        piece: SnapshotPiece,
    ) -> Option<TransferMessage> {
        let id = piece.transfer;
        if piece.sequence == 0 && self.0.as_ref().is_none_or(|current| current.id < id) {
            self.0 = Some(IncomingTransfer {
                id,
                leader,
                stored: 0,
                queue: VecDeque::new(),
                heard_at: now,
            });
        }
        let Some(transfer) = self.0.as_mut().filter(|current| current.id == id) else {
            return Some(TransferMessage::Receipt(id, 0));
        };
        transfer.heard_at = now;
        let queued = transfer.queue.len();
        if piece.sequence == transfer.stored + queued as u64
            && queued < SNAPSHOT_PIECES_IN_FLIGHT_MAX
        {
            transfer.queue.push_back(piece);
            return None;
        }
        (transfer.stored > 0).then_some(TransferMessage::Receipt(id, transfer.stored))
    }

    /// Returns whether [`store_next_piece`](Self::store_next_piece) has something to write.
    pub(super) fn has_pending_write(&self, now: Mono) -> bool {
        self.0
            .as_ref()
            .is_some_and(|it| !it.queue.is_empty() || now.since(it.heard_at) >= SILENCE_MAX)
    }

    /// Stores one piece, or deletes what an abandoned transfer has stored. After the last piece, Raft asks for the write
    /// that switches regions. The caller must make that write before it calls this again.
    pub(super) fn store_next_piece(
        &mut self,
        now: Mono,
        raft: &mut Raft,
        disk: &mut ShardDisk,
        out: &mut ShardOutput,
    ) -> Result<()> {
        let Some(transfer) = &mut self.0 else {
            return Ok(());
        };
        let Some(piece) = transfer.queue.front() else {
            disk.clear_spare_region()?;
            self.0 = None;
            return Ok(());
        };
        if piece.sequence == 0 {
            disk.clear_spare_region()?;
        }
        disk.write_spare_region(&piece.changes, &piece.pairs)?;
        if let Some((last, config)) = piece.end.clone() {
            raft.install_staged_snapshot(now, transfer.leader, transfer.id[0], last, config);
        }
        transfer.queue.pop_front();
        transfer.stored += 1;
        out.transfers.push((
            transfer.leader,
            TransferMessage::Receipt(transfer.id, transfer.stored),
        ));
        Ok(())
    }
}
