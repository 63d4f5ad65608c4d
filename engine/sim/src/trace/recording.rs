//! The recording of a run that the player shows: its events, the contents of its messages, and snapshots of node state.
//!
//! A trace keeps only the beginning of a long run. A recording is divided into segments ("takes"), keeps the beginning
//! of each one, and only counts the rest. An hour of heartbeats or a thousand similar puts therefore can't crowd out
//! the read that follows. The recording doesn't affect the trace hash.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::election_timers::{ElectionTimerChange, ElectionTimerTracker};
use super::internal::{EventData, EventType, RecorderEvent};
use super::origins::{MessageOrigin, OriginTracker};
use super::replicas::{GroupCaption, ReplicaChange, ReplicaTracker};
use super::stores::{StoreCause, StoreChange, StoreSight, StoreTracker};
use super::what::{EventKind, MessageId};
use crate::base::id::{NodeId, RequestId};
use crate::base::limits::{RECORDING_FRAMES_MAX, TAKE_ALIKE_MAX, TAKE_CALLS_MAX, TAKE_SIGHTS_MAX};
use crate::base::time::Mono;
use crate::membership::Liveness;
use crate::node::contents::display_bytes;
use crate::node::service_call::KEY_CALLS;
use crate::node::{HostedReplica, PartitionId, client_key, full_key};

/// The size in frames above which the recording of a leader-based cluster omits routine messages. Heartbeats never
/// stop, so in a long script they would otherwise fill the recording.
const ROUTINE_FRAMES_MAX: usize = RECORDING_FRAMES_MAX / 4;
/// The maximum number of heartbeats from one leader to one follower in one segment.
const TAKE_HEARTBEATS_MAX: usize = 40;
/// The maximum number of the data services' calls and notes in one segment.
const TAKE_SERVICE_EVENTS_MAX: usize = 160;

/// The recording of a run, for playback in the player.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    frames: Vec<(Mono, RecordingFrame)>,
    /// The keys whose versions are tracked, each with its table prefix.
    keys: Vec<Bytes>,
    keys_max: usize,
    /// The key of each recorded request.
    requests: BTreeMap<RequestId, Bytes>,
    cargo: BTreeMap<MessageId, Cargo>,
    /// The most recent snapshot of each node.
    sights: BTreeMap<NodeId, NodeSight>,
    /// The number of items of each kind in the current segment, used to enforce the per-segment limits.
    counts: BTreeMap<&'static str, usize>,
    /// The nodes whose stored data may have changed since their last snapshot.
    changed: BTreeSet<NodeId>,
    folded: u64,
    /// The cluster's initial number of partitions, or `None` in leaderless mode.
    partitions: Option<u32>,
    /// The point of each tracked key in the hash space of the partitions.
    key_points: Vec<PartitionId>,
    replicas: ReplicaTracker,
    election_timers: ElectionTimerTracker,
    /// The number of heartbeats from each leader to each follower in the current segment.
    heartbeats: BTreeMap<(NodeId, NodeId), usize>,
    captions: BTreeMap<MessageId, GroupCaption>,
    pub(crate) origins: OriginTracker,
    /// The sum of the applied indexes of each node's replicas. When it changes, the node's data may have changed.
    applied: BTreeMap<NodeId, u64>,
    pub(crate) stores: StoreTracker,
    /// The polls of the change stream that have no answer yet, or `None` before the first poll.
    polls: Option<BTreeSet<RequestId>>,
    /// The typed form of the event that the trace is about to add.
    next_data: Option<EventData>,
    pub(super) is_next_from_data_service: bool,
    /// The typed form of each frame that has one, in the order of `frames`.
    data: Vec<Option<EventData>>,
    /// Each locked key, with the number of its transaction.
    locks: Vec<(Bytes, u64)>,
    /// For each tracked key, the applied index at which a migration's new cluster was last read, and the value there.
    copies: Vec<(u64, Option<Bytes>)>,
}

/// One entry in a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecordingFrame {
    /// The start of a segment with this number. For a script, each line is a segment.
    Take(usize),
    /// An event from the trace, or a note about the data services that only the recording has.
    Event(EventKind),
    /// A new snapshot of a node whose data, hints or view of its peers changed.
    Sight(NodeId, NodeSight),
    /// The number of events omitted from the segment that ends here.
    Folded(u64),
}

/// A snapshot of a node's stored versions, its hints and its view of the other members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeSight {
    /// The node's versions of each key in [`Recording::keys`], in the same order.
    pub holds: Vec<Vec<ShownVersion>>,
    /// The number of hints that the node holds for each target node.
    pub hints: Vec<(NodeId, u64)>,
    /// The members that the node considers suspect or dead.
    pub doubts: Vec<(NodeId, Liveness)>,
}

/// One version of a key, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownVersion {
    /// The formatted value, or `None` for a tombstone.
    pub value: Option<String>,
    /// The version's dot or, for a register, its version number.
    pub name: String,
    /// The virtual time at which the version expires, assuming that the node's clock doesn't change.
    pub deadline: Option<Mono>,
}

/// The contents of a message, formatted for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cargo {
    /// A short description of the message's request or response.
    pub text: String,
    /// The versions that the message carries.
    pub versions: Vec<ShownVersion>,
    /// Whether nodes send this message even when nothing is wrong, as with heartbeats and matching Merkle roots.
    pub is_routine: bool,
    /// Whether the message brings a replica data that the replica missed.
    pub repairs: bool,
}

impl Recording {
    /// Returns the recorded frames with their times, in order.
    #[must_use]
    pub fn frames(&self) -> &[(Mono, RecordingFrame)] {
        &self.frames
    }

    /// Returns the typed form of the request, response or note at this index of [`frames`](Self::frames).
    #[doc(hidden)]
    #[must_use]
    pub fn event_data(&self, frame: usize) -> Option<&EventData> {
        self.data.get(frame)?.as_ref()
    }

    pub(crate) fn attach_to_next_event(&mut self, event: &dyn EventType) {
        self.next_data = Some(event.to_data());
    }

    /// Returns the tracked keys, with their table prefixes. Each key is tracked from its first request onward.
    #[must_use]
    pub fn keys(&self) -> &[Bytes] {
        &self.keys
    }

    /// Returns the contents of `message`, if it was recorded.
    #[must_use]
    pub fn message_contents(&self, message: MessageId) -> Option<&Cargo> {
        self.cargo.get(&message)
    }

    /// Returns the caption of `message`, if it was recorded and is about one partition.
    #[must_use]
    pub fn caption(&self, message: MessageId) -> Option<&GroupCaption> {
        self.captions.get(&message)
    }

    /// Returns why `message` was sent, if it was recorded.
    #[doc(hidden)]
    #[must_use]
    pub fn message_origin(&self, message: MessageId) -> MessageOrigin {
        self.origins.of(message)
    }

    /// Returns the changes to the replicas' roles and logs, in order. A leaderless cluster has none.
    #[must_use]
    pub fn replica_changes(&self) -> &[ReplicaChange] {
        &self.replicas.changes
    }

    /// Returns the changes to the replicas' election timers, in order. A leaderless cluster has none.
    #[must_use]
    pub fn election_timer_changes(&self) -> &[ElectionTimerChange] {
        &self.election_timers.changes
    }

    /// Returns the snapshots of the nodes' storage engines, in order.
    #[must_use]
    pub fn store_changes(&self) -> &[StoreChange] {
        &self.stores.changes
    }

    /// Returns whether the recording has no room for more [`store_changes`](Self::store_changes).
    #[must_use]
    pub fn are_stores_full(&self) -> bool {
        self.stores.is_full() || self.is_full()
    }

    /// Returns the key of `request`, with its table prefix, if the request was recorded.
    #[must_use]
    pub fn key_of(&self, request: RequestId) -> Option<&Bytes> {
        self.requests.get(&request)
    }

    /// Returns whether the recording has reached [`RECORDING_FRAMES_MAX`] frames, after which it omits the rest of the
    /// run. Each change to a replica counts as a frame.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.item_count() >= RECORDING_FRAMES_MAX
    }

    fn item_count(&self) -> usize {
        self.frames.len() + self.replicas.changes.len()
    }

    /// Starts following the replicas of a leader-based cluster that began with this many partitions.
    pub(crate) fn start_tracking_replicas(&mut self, partitions: u32) {
        self.partitions = Some(partitions);
    }

    pub(crate) fn begin_segment(&mut self, at: Mono, number: usize, keys_max: usize) {
        self.keys_max = keys_max;
        self.push_frame(at, RecordingFrame::Take(number));
    }

    pub(crate) fn end_segment(&mut self, at: Mono) {
        if self.counts.get("a service event") > Some(&TAKE_SERVICE_EVENTS_MAX) {
            self.push_note(at, &RecorderEvent::ServiceEventsHidden);
        }
        self.counts.clear();
        self.replicas.end_segment();
        self.election_timers.end_segment();
        self.heartbeats.clear();
        self.stores.end_segment();
        let folded = core::mem::take(&mut self.folded);
        if folded > 0 {
            self.push_frame(at, RecordingFrame::Folded(folded));
        }
    }

    fn push_frame(&mut self, at: Mono, frame: RecordingFrame) {
        self.push_frame_with_data(at, frame, None);
    }

    fn push_frame_with_data(&mut self, at: Mono, frame: RecordingFrame, data: Option<EventData>) {
        if !self.is_full() {
            self.frames.push((at, frame));
            self.data.push(data);
        }
    }

    /// Counts one more item of `kind`, and returns whether the current segment, limited to `most` such items, has room
    /// for it.
    fn try_use_quota(&mut self, kind: &'static str, most: usize) -> bool {
        let count = self.counts.entry(kind).or_default();
        *count += 1;
        *count <= most && !self.is_full()
    }

    /// Records a request if the current segment has room. Returns true if this starts tracking the request's key.
    pub(crate) fn try_record_request(
        &mut self,
        request: RequestId,
        key: &Bytes,
        of_key: bool,
    ) -> bool {
        if !self.try_use_quota("a call", TAKE_CALLS_MAX) {
            return false;
        }
        self.requests.insert(request, key.clone());
        of_key && self.try_track_key(key)
    }

    /// Returns whether `key` is tracked, and the current segment isn't a workload, which tracks only one key.
    pub(crate) fn is_worth_watching(&self, key: &Bytes) -> bool {
        self.keys_max > 1 && !self.is_full() && self.keys.contains(key)
    }

    /// Like [`try_record_request`](Self::try_record_request), for a key in a reserved table. Such a key is never tracked, but
    /// the user's key that the call is about is.
    pub(crate) fn try_record_service_call(&mut self, request: RequestId, key: &Bytes) -> bool {
        if !self.try_admit_service_event() {
            return false;
        }
        self.requests.insert(request, key.clone());
        key.first() == Some(&KEY_CALLS) && self.try_track_key(&full_key(0, client_key(key)))
    }

    fn try_admit_service_event(&mut self) -> bool {
        self.try_use_quota("a service event", TAKE_SERVICE_EVENTS_MAX)
    }

    /// Leaves out a poll of the change stream. Polls never stop, and a reader's notes already say what it has received.
    pub(crate) fn omit_stream_poll(&mut self, request: RequestId) {
        self.polls.get_or_insert_default().insert(request);
    }

    pub(crate) fn pending_stream_polls(&self) -> Option<&BTreeSet<RequestId>> {
        self.polls.as_ref()
    }

    fn push_note(&mut self, at: Mono, event: &RecorderEvent) {
        let note = EventKind::Note {
            text: event.to_string(),
        };
        self.push_frame_with_data(at, RecordingFrame::Event(note), Some(event.to_data()));
    }

    /// Adds a note for each lock that was released or taken since the last call.
    pub(crate) fn record_lock_changes(&mut self, at: Mono, locks: Vec<(Bytes, u64)>) {
        let old = core::mem::take(&mut self.locks);
        for (is_locked, these, others) in [(false, &old, &locks), (true, &locks, &old)] {
            for (key, transaction) in these.iter().filter(|it| !others.contains(it)) {
                self.push_note(
                    at,
                    &RecorderEvent::LockChanged {
                        transaction: *transaction,
                        key: display_bytes(key),
                        is_locked,
                    },
                );
            }
        }
        self.locks = locks;
    }

    /// Adds a note if tracked key number `key` has changed in a migration's new cluster. `read` returns its value on a
    /// replica with this `applied` index.
    pub(crate) fn record_migrated_value(
        &mut self,
        at: Mono,
        key: usize,
        applied: u64,
        read: impl FnOnce() -> Option<Bytes>,
    ) {
        self.copies.resize(self.keys.len(), (0, None));
        if applied <= self.copies[key].0 {
            return;
        }
        let value = read();
        if value != self.copies[key].1 {
            let key = display_bytes(client_key(&self.keys[key]));
            let event = match value.as_deref().map(display_bytes) {
                Some(value) => RecorderEvent::TargetStored { key, value },
                None => RecorderEvent::TargetDeleted { key },
            };
            self.push_note(at, &event);
        }
        self.copies[key] = (applied, value);
    }

    /// Forgets the values of a discarded cluster, so that the next migration starts from nothing.
    pub(crate) fn forget_migrated_values(&mut self) {
        self.copies.clear();
    }

    /// Starts to track `key` if it is new and there is room. Returns whether it did.
    fn try_track_key(&mut self, key: &Bytes) -> bool {
        let is_new = self.keys.len() < self.keys_max && !self.keys.contains(key);
        if is_new {
            self.keys.push(key.clone());
            let point = self.partitions.map(|count| PartitionId::of_key(key, count));
            self.key_points.extend(point);
        }
        is_new
    }

    pub(crate) fn try_admit_message(&mut self, kind: &'static str) -> bool {
        self.try_use_quota(kind, TAKE_ALIKE_MAX)
    }

    /// Returns whether to record a heartbeat because it restarts a follower's election timer. These heartbeats have
    /// their own limit, so that other routine messages can't crowd them out.
    pub(crate) fn try_admit_heartbeat(&mut self, from: NodeId, to: NodeId) -> bool {
        if self.item_count() >= ROUTINE_FRAMES_MAX || !self.replicas.is_leader_of(from, to) {
            return false;
        }
        let count = self.heartbeats.entry((from, to)).or_default();
        *count += 1;
        *count <= TAKE_HEARTBEATS_MAX
    }

    /// Returns whether to record a message in a leader-based cluster, and counts it against the
    /// recording's limits.
    ///
    /// A message that doesn't fit normally increments `folded`, the number of omitted events that
    /// the recording reports. Background traffic is left out of that number, because the viewer
    /// isn't following it: routine messages such as heartbeats, and messages for partitions that
    /// the recording doesn't follow or that have no tracked key.
    pub(crate) fn try_admit_leader_mode_message(
        &mut self,
        from: NodeId,
        label: &'static str,
        partition: Option<PartitionId>,
        is_routine: bool,
    ) -> bool {
        let is_admitted = match partition {
            _ if is_routine => {
                return self.item_count() < ROUTINE_FRAMES_MAX && self.try_admit_message("routine");
            }
            Some(partition) if !self.replicas.is_tracking(partition) => return false,
            Some(partition) => {
                !self.is_full() && self.replicas.try_admit_message(partition, from, label)
            }
            None => self.try_admit_message(label),
        };
        let has_key =
            |partition: PartitionId| self.key_points.iter().any(|key| key.root == partition.root);
        self.folded += u64::from(!is_admitted && partition.is_none_or(has_key));
        is_admitted
    }

    pub(crate) fn record_message(
        &mut self,
        message: MessageId,
        cargo: Cargo,
        caption: Option<GroupCaption>,
    ) {
        self.cargo.insert(message, cargo);
        self.captions.extend(caption.map(|it| (message, it)));
    }

    pub(super) fn record_event(&mut self, at: Mono, what: &EventKind) {
        let data = self.next_data.take();
        let is_from_data_service = core::mem::take(&mut self.is_next_from_data_service);
        let is_kept = match what {
            EventKind::Call { request, .. } | EventKind::Answer { request, .. } => {
                if let Some(polls) = self.polls.as_mut().filter(|it| it.contains(request)) {
                    if matches!(what, EventKind::Answer { .. }) {
                        polls.remove(request);
                    }
                    return;
                }
                self.requests.contains_key(request)
            }
            EventKind::Send { message, .. }
            | EventKind::Deliver { message, .. }
            | EventKind::Drop { message, .. } => match self.cargo.contains_key(message) {
                // `try_admit_leader_mode_message` has already counted the message if it is worth counting.
                false if self.partitions.is_some() => return,
                is_kept => is_kept,
            },
            EventKind::Stored { .. } => self.try_use_quota("a sync", TAKE_ALIKE_MAX),
            EventKind::Note { .. } if is_from_data_service => self.try_admit_service_event(),
            EventKind::Note { .. } => self.try_use_quota("a note", TAKE_ALIKE_MAX),
            EventKind::Restart { node } | EventKind::Clock { node, .. } => {
                self.mark_node_changed(*node);
                true
            }
            EventKind::Wipe { node } => {
                self.record_node_snapshot(at, *node, NodeSight::default());
                true
            }
            _ => true,
        };
        match is_kept {
            true => {
                let event = what.clone();
                self.push_frame_with_data(at, RecordingFrame::Event(event), data);
            }
            false => self.folded += 1,
        }
        if let EventKind::Kill { node } | EventKind::Wipe { node } = *what {
            let is_gone = matches!(what, EventKind::Wipe { .. });
            for partition in self.replicas.partitions_hosted_by(node).collect::<Vec<_>>() {
                self.record_replica_stopped(at, node, partition, is_gone);
            }
        }
    }

    /// Records the running replicas of `node`. Returns the partitions whose recorded replica isn't among them.
    /// `virtual_time` converts a reading of the node's monotonic clock to virtual time.
    pub(crate) fn record_replicas<'n>(
        &mut self,
        at: Mono,
        node: NodeId,
        running: impl Iterator<Item = HostedReplica<'n>>,
        virtual_time: impl Fn(Mono) -> Mono,
    ) -> Vec<PartitionId> {
        let mut missing: Vec<PartitionId> = self.replicas.partitions_hosted_by(node).collect();
        let mut applied = 0_u64;
        for replica in running {
            missing.retain(|partition| *partition != replica.range.id);
            applied = applied.wrapping_add(replica.applied.index);
            if !self.is_full() {
                let place = (at, self.frames.len());
                self.replicas
                    .record_if_changed(place, &replica, &self.key_points);
                if self.replicas.is_tracking(replica.range.id) {
                    let deadline = replica.replicator.election_deadline().map(&virtual_time);
                    self.election_timers.record_deadline_if_changed(
                        place,
                        (node, replica.range.id),
                        deadline,
                    );
                }
            }
        }
        // Applying an entry needs no fsync, so the disk doesn't report it as a change.
        if self.applied.insert(node, applied) != Some(applied) {
            self.mark_node_changed(node);
        }
        missing
    }

    pub(crate) fn record_replica_stopped(
        &mut self,
        at: Mono,
        node: NodeId,
        partition: PartitionId,
        is_gone: bool,
    ) {
        if !self.is_full() {
            let place = (at, self.frames.len());
            self.replicas
                .record_replica_stopped(place, (node, partition), is_gone);
            self.election_timers
                .record_deadline_if_changed(place, (node, partition), None);
        }
    }

    pub(crate) fn record_store_snapshot(
        &mut self,
        at: Mono,
        node: NodeId,
        cause: StoreCause,
        sight: Option<StoreSight>,
    ) {
        self.stores
            .record_store_snapshot((at, self.frames.len()), node, cause, sight);
    }

    pub(crate) fn mark_node_changed(&mut self, node: NodeId) {
        self.changed.insert(node);
    }

    /// Returns the versions from the node's last snapshot, or `None` if they may be out of date.
    pub(crate) fn cached_versions(&self, node: NodeId) -> Option<&[Vec<ShownVersion>]> {
        let holds = &self.sights.get(&node)?.holds;
        (holds.len() == self.keys.len() && !self.changed.contains(&node)).then_some(holds)
    }

    pub(crate) fn can_record_node_snapshot(&self) -> bool {
        let count = self.counts.get("a sight");
        !self.is_full() && count.is_none_or(|count| *count < TAKE_SIGHTS_MAX)
    }

    pub(crate) fn record_node_snapshot(&mut self, at: Mono, node: NodeId, sight: NodeSight) {
        self.changed.remove(&node);
        if *self.sights.entry(node).or_default() != sight {
            *self.counts.entry("a sight").or_default() += 1;
            self.sights.insert(node, sight.clone());
            self.push_frame(at, RecordingFrame::Sight(node, sight));
        }
    }
}
