//! Collects the [facts](Fact) about the watched keys.
//!
//! A node names the purpose of each storage operation. The log compares the node's copy around that one operation, so every
//! change has its true cause, and applying the facts in order reproduces every copy.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use kvorum_node::internal::{
    ChangeCause, CopyChange, Fact, FactBuffer, FactEvent, HeldHint, HintFate, KeyCopy, LoggedWrite,
    OpCause, RequestedWork, eviction_count, fact_buffer, unhinted_writes,
};
use kvorum_storage::internal::without_read_statistics;

use crate::NodeId;
use crate::base::id::{OpId, RequestId};
use crate::base::time::Mono;
use crate::causal::Dot;
use crate::counts::FaultKind;
use crate::crdt::Change;
use crate::node::{
    Edit, Message, Node, Outbox, PartitionId, ReadMessage, Replica, Request, RequestKind, Settings,
    WriteMessage,
};
use crate::replication::GroupRole;
use crate::world::World;

/// The memory that the facts of one run may use, in bytes. A run that reaches it stops reporting.
pub const FACT_BYTES_MAX: usize = 32 << 20;

/// The facts of a run, in order.
#[derive(Debug, Default)]
pub struct FactLog {
    facts: Vec<Fact>,
    bytes: usize,
    keys: Arc<BTreeSet<Bytes>>,
    now: Mono,
    causes: BTreeMap<(NodeId, OpId), OpCause>,
    /// Each store's sequence number when it was last observed.
    sequences: BTreeMap<NodeId, u64>,
    /// The state of each key on each node, as of the last fact.
    known: BTreeMap<(NodeId, Bytes), KnownKey>,
    /// The key and the client of each request.
    requests: BTreeMap<RequestId, (Bytes, Option<u32>)>,
    writers: BTreeMap<(Bytes, Dot), RequestId>,
}

#[derive(Debug, Default)]
struct KnownKey {
    copy: KeyCopy,
    /// The target, number and digest of each hint.
    hints: BTreeSet<(NodeId, u64, u64)>,
    logged: Vec<LoggedWrite>,
    term: Option<u64>,
    evictions: u64,
}

fn copy_bytes(copy: &KeyCopy) -> usize {
    size_of::<KeyCopy>() + 2 * copy.values.iter().map(Bytes::len).sum::<usize>()
}

fn fact_bytes(fact: &Fact) -> usize {
    let owned = match &fact.event {
        FactEvent::Changed(change) => copy_bytes(&change.before) + copy_bytes(&change.after),
        FactEvent::Counted(counted) => counted.copies.iter().map(|it| copy_bytes(&it.1)).sum(),
        FactEvent::Answered(Ok(values)) => values.iter().map(Bytes::len).sum(),
        FactEvent::Requested(RequestedWork::Write(Some(value))) => value.len(),
        FactEvent::Logged(
            LoggedWrite {
                edit: Edit::Put(value),
                ..
            },
            _,
        ) => value.len(),
        FactEvent::Hint {
            fate: HintFate::Stored(hint),
            ..
        } => copy_bytes(&hint.copy),
        _ => 0,
    };
    size_of::<Fact>() + owned
}

impl FactLog {
    #[must_use]
    pub fn facts(&self) -> &[Fact] {
        &self.facts
    }

    /// Returns whether the run has reached [`FACT_BYTES_MAX`], so that its later facts are missing.
    #[must_use]
    pub fn is_cut_short(&self) -> bool {
        self.bytes > FACT_BYTES_MAX
    }

    /// Asks the node that gets `out` to report facts.
    #[cold]
    pub(crate) fn request_facts(&self, out: &mut Outbox) {
        let keys = Arc::clone(&self.keys);
        *fact_buffer(out) = Some(Box::new(FactBuffer {
            keys,
            ..FactBuffer::default()
        }));
    }

    pub(crate) fn set_time(&mut self, now: Mono) {
        self.now = now;
    }

    fn push(&mut self, node: NodeId, key: &Bytes, request: Option<RequestId>, event: FactEvent) {
        if self.is_cut_short() {
            return;
        }
        let fact = Fact {
            at: self.now,
            node,
            key: key.clone(),
            request,
            client: request.and_then(|it| self.requests.get(&it)?.1),
            event,
        };
        self.bytes += fact_bytes(&fact);
        self.facts.push(fact);
        if self.is_cut_short() {
            self.keys = Arc::default();
        }
    }

    /// Returns the request that an operation served. A background copy belongs to the write of its newest version.
    fn request_for(&mut self, key: &Bytes, copy: &KeyCopy, origin: OpCause) -> Option<RequestId> {
        let newest = copy.cell.live().iter().max_by_key(|(_, it)| it.stamp);
        let version = newest.map(|(dot, _)| (key.clone(), dot));
        match (origin.request, version) {
            (Some(request), Some(version)) if origin.cause == ChangeCause::Write => {
                self.writers.entry(version).or_insert(request);
                Some(request)
            }
            (None, Some(version)) => self.writers.get(&version).copied(),
            (request, _) => request,
        }
    }

    fn known(&mut self, node: NodeId, key: &Bytes) -> &mut KnownKey {
        self.known.entry((node, key.clone())).or_default()
    }

    fn note_copy(&mut self, node: NodeId, key: &Bytes, after: KeyCopy, origin: OpCause) {
        if self.known(node, key).copy.agrees_with(&after) {
            return;
        }
        let request = self.request_for(key, &after, origin);
        let change = CopyChange {
            before: core::mem::replace(&mut self.known(node, key).copy, after.clone()),
            after,
            cause: origin.cause,
            sender: origin.sender.filter(|it| *it != node),
        };
        self.push(node, key, request, FactEvent::Changed(Box::new(change)));
    }

    fn note_hints(
        &mut self,
        node: NodeId,
        key: &Bytes,
        hints: Vec<(NodeId, HeldHint)>,
        origin: OpCause,
    ) {
        let id =
            |(target, hint): &(NodeId, HeldHint)| (*target, hint.number, hint.copy.cell.digest());
        let now = BTreeSet::from_iter(hints.iter().map(id));
        let before = core::mem::replace(&mut self.known(node, key).hints, now.clone());
        for &(target, number, _) in before.difference(&now) {
            let fate = HintFate::Removed(number, origin.cause);
            self.push(node, key, None, FactEvent::Hint { target, fate });
        }
        for (target, hint) in hints.into_iter().filter(|it| !before.contains(&id(it))) {
            let request = self.request_for(key, &hint.copy, origin);
            let fate = HintFate::Stored(Box::new(hint));
            self.push(node, key, request, FactEvent::Hint { target, fate });
        }
    }

    fn note_logged(
        &mut self,
        node: NodeId,
        key: &Bytes,
        (logged, cause): (Vec<LoggedWrite>, ChangeCause),
        is_applied: &dyn Fn(&LoggedWrite) -> bool,
    ) {
        let before = core::mem::replace(&mut self.known(node, key).logged, logged.clone());
        for write in before.iter().filter(|it| !logged.contains(it)) {
            let event = match is_applied(write) {
                true => FactEvent::Applied(write.clone()),
                false => FactEvent::Discarded(write.clone(), cause),
            };
            self.push(node, key, None, event);
        }
        for write in logged.into_iter().filter(|it| !before.contains(it)) {
            self.push(node, key, None, FactEvent::Logged(write, cause));
        }
    }

    /// Reports how a running node's copies and hints differ from the last facts.
    fn observe_replica(
        &mut self,
        node: NodeId,
        replica: &Replica,
        settings: &Settings,
        origin: OpCause,
    ) {
        for key in Arc::clone(&self.keys).iter() {
            let evictions = eviction_count(replica);
            let has_evicted =
                core::mem::replace(&mut self.known(node, key).evictions, evictions) < evictions;
            // An unreadable copy is the run's own problem, which its requests report.
            let (copy, hints) = without_read_statistics(replica.store(), || {
                (
                    KeyCopy::read(replica.store(), &settings.tables, key),
                    HeldHint::read_all((node, replica), key, settings),
                )
            });
            if let Ok(copy) = copy {
                let is_evicted = has_evicted && copy.values.is_empty() && !copy.is_tombstone();
                let origin = if is_evicted {
                    ChangeCause::Eviction.into()
                } else {
                    origin
                };
                self.note_copy(node, key, copy, origin);
            }
            if let Ok(hints) = hints {
                self.note_hints(node, key, hints, origin);
            }
        }
    }

    /// Reports what one storage operation has changed.
    pub(crate) fn observe_op(
        &mut self,
        (node, op): (NodeId, OpId),
        replica: &Replica,
        settings: &Settings,
    ) {
        let origin = self.causes.remove(&(node, op));
        // Applying a log needs no fsync, so only the store's sequence number shows every write.
        let sequence = replica.store().visible_sequence();
        if self.sequences.insert(node, sequence) != Some(sequence) {
            self.observe_replica(
                node,
                replica,
                settings,
                origin.unwrap_or(ChangeCause::Other.into()),
            );
        }
    }

    /// Reports changes to the roles and logs of a node's partitions.
    fn observe_partitions(&mut self, id: NodeId, node: &Node, partitions: u32) {
        for key in Arc::clone(&self.keys).iter() {
            let point = PartitionId::of_key(key, partitions);
            let replicas = node
                .partition_replicas()
                .filter(|it| it.range.covers(point));
            let replica = replicas.last();
            let status = replica.as_ref().map(|it| it.replicator.status());
            let term = status
                .filter(|it| it.role == GroupRole::Leader)
                .map(|it| it.hard.term);
            if core::mem::replace(&mut self.known(id, key).term, term) != term {
                self.push(id, key, None, FactEvent::Leads(term));
            }
            // A node that hasn't loaded its replica yet still has the log on its disk.
            let Some(replica) = replica else { continue };
            let is_applied = |write: &LoggedWrite| {
                let term = replica.replicator.log().term_at(write.position.index);
                write.position.index <= replica.applied.index
                    && term.is_none_or(|it| it == write.position.term)
            };
            let mut unapplied = replica.replicator.log().after(replica.applied.index);
            let logged = LoggedWrite::among(&mut unapplied, key);
            self.note_logged(id, key, (logged, ChangeCause::Log), &is_applied);
        }
    }

    /// Records who is about to send a request.
    pub(crate) fn note_client(&mut self, id: RequestId, key: &Bytes, client: u32) {
        if self.keys.contains(key) {
            self.requests.insert(id, (key.clone(), Some(client)));
        }
    }

    /// Records that a service is about to send `attempt` for the client's request `origin`.
    pub(crate) fn note_attempt(&mut self, attempt: RequestId, origin: RequestId, key: &Bytes) {
        if let Some(&(_, Some(client))) = self.requests.get(&origin) {
            self.note_client(attempt, key, client);
        }
    }

    pub(crate) fn note_request(&mut self, node: NodeId, id: RequestId, request: &Request) {
        let work = match &request.kind {
            _ if !self.keys.contains(&request.key) => return,
            RequestKind::Scan { .. } | RequestKind::Reshape(_) => return,
            RequestKind::Get => RequestedWork::Read,
            RequestKind::Delete { .. }
            | RequestKind::Cas {
                edit: Edit::Delete, ..
            } => RequestedWork::Delete,
            RequestKind::Put { value, .. }
            | RequestKind::Cas {
                edit: Edit::Put(value),
                ..
            }
            | RequestKind::Update(Change::Insert(value) | Change::Assign(value)) => {
                RequestedWork::Write(Some(value.clone()))
            }
            _ => RequestedWork::Write(None),
        };
        self.requests
            .entry(id)
            .or_insert((request.key.clone(), None));
        self.push(node, &request.key, Some(id), FactEvent::Requested(work));
        if let Some(token) = request.token {
            self.push(node, &request.key, Some(id), FactEvent::Identified(token.0));
        }
    }

    /// Reports an event of a request, if its key is watched.
    pub(crate) fn note_request_event(
        &mut self,
        node: NodeId,
        id: RequestId,
        event: impl FnOnce() -> FactEvent,
    ) {
        if let Some((key, _)) = self.requests.get(&id).cloned() {
            self.push(node, &key, Some(id), event());
        }
    }

    pub(crate) fn note_lost_message(&mut self, to: NodeId, message: &Message, fault: FaultKind) {
        let is_down = match fault {
            FaultKind::Down => true,
            FaultKind::Partition | FaultKind::Oneway | FaultKind::Isolate | FaultKind::Bridge => {
                false
            }
            _ => return,
        };
        if let Message::Read(ReadMessage::Read(id, ..))
        | Message::Write(
            WriteMessage::Put(id, ..) | WriteMessage::Hold(id, ..) | WriteMessage::Ask(id, _),
        ) = message
        {
            self.note_request_event(to, *id, || FactEvent::Missed { is_down });
        }
    }
}

/// Starts to collect facts about a table-prefixed key. Its first facts say what each node already has.
///
/// Watching changes no result and no trace hash. Its reads aren't counted as lookups, but do pass through the block cache.
pub fn watch_key(world: &mut World, key: Bytes) {
    let log = world.facts.get_or_insert_default();
    if !log.is_cut_short() && Arc::make_mut(&mut log.keys).insert(key) {
        for node in world.nodes() {
            world.observe_node(node, ChangeCause::Earlier);
            world.collect_facts(node, &mut Outbox::default());
        }
    }
}

/// Returns the facts so far, or `None` if no key is watched.
#[must_use]
pub fn fact_log(world: &World) -> Option<&FactLog> {
    world.facts.as_deref()
}

/// Returns whether the network now carries messages from one node to another, apart from random loss.
#[must_use]
pub fn is_linked(world: &World, from: NodeId, to: NodeId) -> bool {
    world.network.reach.blocking_fault(from, to).is_none()
}

impl World {
    /// Returns the log, set to the current time, if any key is watched.
    #[inline]
    pub(crate) fn fact_log(&mut self) -> Option<&mut FactLog> {
        let log = self.facts.as_deref_mut()?;
        log.set_time(self.now);
        Some(log)
    }

    /// Takes the facts that a node has reported in `out`, and observes its partitions.
    #[cold]
    pub(crate) fn collect_facts(&mut self, id: NodeId, out: &mut Outbox) {
        let (buffer, leaders) = (
            fact_buffer(out).take().unwrap_or_default(),
            self.cluster_of(id).leader_settings(),
        );
        let partitions = leaders.partitions;
        let has_leaders = leaders.mode.has_leaders();
        let Some(mut log) = self.facts.take() else {
            return;
        };
        log.set_time(self.now);
        log.causes.extend(
            buffer
                .causes
                .into_iter()
                .map(|(op, cause)| ((id, op), cause)),
        );
        if let Some(node) = self.node(id).filter(|_| has_leaders) {
            log.observe_partitions(id, node, partitions);
        }
        for (key, request, mut event) in buffer.events {
            if let FactEvent::Compared(found) = &mut event {
                found.roots = [id, found.peer].map(|it| self.tree_roots(it).unwrap_or_default());
            }
            log.push(id, &key, request, event);
        }
        self.facts = Some(log);
    }

    /// Reports the writes that a node is about to forget in a crash, while some replica has neither them nor a hint.
    pub(crate) fn note_crash(&mut self, id: NodeId) {
        let writes = self.facts.as_ref().and(self.node(id)).map(unhinted_writes);
        let (Some(writes), Some(log)) = (writes, self.fact_log()) else {
            return;
        };
        log.causes.retain(|(node, _), _| *node != id);
        for (request, target) in writes {
            log.note_request_event(id, request, || FactEvent::Hint {
                target,
                fate: HintFate::Abandoned,
            });
        }
        for key in Arc::clone(&log.keys).iter() {
            let known = log.known(id, key);
            (known.term, known.evictions) = (None, 0);
        }
        log.push(id, &Bytes::new(), None, FactEvent::Crashed);
    }

    /// Reports what an event outside of any storage operation has changed on a node, whether it is up or down.
    pub(crate) fn observe_node(&mut self, id: NodeId, cause: ChangeCause) {
        let Some(mut log) = self.facts.take() else {
            return;
        };
        log.set_time(self.now);
        log.sequences.remove(&id);
        let settings = &self.cluster_of(id).config.settings;
        let leaders = settings.tables.leaders();
        for key in Arc::clone(&log.keys)
            .iter()
            .filter(|_| leaders.mode.has_leaders())
        {
            let read = self.with_store(id, |store| {
                without_read_statistics(store, || {
                    LoggedWrite::read_all(store, key, leaders.partitions)
                })
            });
            if let Ok((logged, applied)) = read {
                log.note_logged(id, key, (logged, cause), &|it| it.position.index <= applied);
            }
        }
        if let Some(process) = self.hosts.get(id).and_then(|host| host.process.as_ref()) {
            log.observe_replica(id, &process.replica, settings, cause.into());
        } else {
            for key in Arc::clone(&log.keys).iter() {
                if let Ok(copy) =
                    self.with_store(id, |store| KeyCopy::read(store, &settings.tables, key))
                {
                    log.note_copy(id, key, copy, cause.into());
                }
                if cause == ChangeCause::Wipe {
                    log.note_hints(id, key, Vec::new(), cause.into());
                }
            }
        }
        self.facts = Some(log);
    }
}
