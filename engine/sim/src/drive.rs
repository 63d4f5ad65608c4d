//! Drives the simulated nodes: boots them, feeds them inputs and executes their outputs.

use std::sync::Arc;

use kvorum_node::internal::{ChangeCause, recreate_partitions};

use crate::base::hash::{hash64, hash64_with};
use crate::base::id::{OpId, TimerId};
use crate::base::mutant::Mutant;
use crate::base::time::Mono;
use crate::causal::{HLC_AHEAD_MS_MAX, Hlc, Stamp, StampClock};
use crate::clock::{describe_clock_correction, wall_offset_ms};
use crate::clusters::ClusterId;
use crate::event_queue::SimEvent;
use crate::host::{AppliedStorageOp, DiskEffect, DiskWork, Host, HostProcess};
use crate::membership::{Detector, Off, PhiAccrual, PhiSettings, Swim, SwimSettings};
use crate::node::{
    AdminCommand, Answer, Boot, Content, Disk, Edit, HintStore, HintWindow, Input, Keyspace, Node,
    Outbox, Output, OwnNode, Parts, Recovered, Replica, ReplicationMode, Request, RequestKind,
    ResolveRead, StoreOp, StoreResult, Tables, TopologyView, read_topology,
};
use crate::own_parts::{DetectorStart, WholeStart};
use crate::recorder;
use crate::refill;
use crate::ring::Placement;
use crate::scrub::StoreHealth;
use crate::timers::Timers;
use crate::trace::{EventKind, StoreCause};
use crate::world::{DetectorKind, World};
use crate::{Error, NodeId, Result};

/// The state recovered from a node's disk, from which the node boots.
#[derive(Debug)]
pub(crate) struct OpenedReplica {
    replica: Replica,
    recovered: Recovered,
    view: TopologyView,
}

impl World {
    /// Opens the disk of a node that is down, recovers its state and starts a new incarnation on it.
    pub(crate) fn recover_replica(&mut self, id: NodeId) -> Result<OpenedReplica> {
        refill::check_wal_tail(self, id)?;
        let settings = &self.cluster_of(id).config.settings;
        let founding = match self.custom_placement(id) {
            Some(own) => TopologyView::founding(own),
            None => self.cluster_of(id).epochs.founding.clone(),
        };
        let placement = Arc::clone(&founding.owners);
        let keys = Keyspace::new(placement, Arc::clone(&settings.tables), settings.mutant)
            .with_switches(settings.switches);
        let forgets = settings.mutant == Some(Mutant::ReuseDot);
        let host = self.host_mut(id)?;
        let open = |host: &Host| -> Result<(Replica, Recovered, TopologyView)> {
            let store = Arc::new(host.open_store()?);
            let locate = |error| match error {
                Error::Corruption { detail } => {
                    let damage = store.first_corruption().unwrap_or(&detail);
                    Error::corruption(format!("the disk of {id}: {damage}"))
                }
                other => other,
            };
            let view = match read_topology(&store).map_err(locate)? {
                Some(topology) => founding.for_topology(topology)?,
                None => founding.clone(),
            };
            let (replica, recovered) = Replica::open(
                Arc::clone(&store),
                id,
                keys.with_topology_view(view.clone()),
            )
            .map_err(locate)?;
            Ok((replica, recovered, view))
        };
        let (mut replica, mut recovered, mut view) = open(host)?;
        if recovered
            .life
            .is_some_and(|stored| stored < host.incarnation)
        {
            // The disk is a backup from an earlier incarnation and lacks what the node acknowledged since, so treat it
            // as lost.
            drop(replica);
            host.disk.wipe()?;
            (replica, recovered, view) = open(host)?;
        }
        if !forgets || host.incarnation == 0 {
            host.increment_incarnation()?;
        }
        replica.begin_incarnation(host.incarnation)?;
        if host.incarnation == 1 && recovered.content.is_none() {
            recovered.content = Some(replica.format()?);
        } else if !host.switches.has_wal && recovered.content == Some(Content::Whole) {
            recreate_partitions(&replica, host.incarnation)?;
        }
        let parts = self.cluster_of(id).config.parts.as_ref();
        if let Some(own) = parts.and_then(|parts| parts.diff_rows(id)) {
            replica.compare_by(own);
        }
        Ok(OpenedReplica {
            replica,
            recovered,
            view,
        })
    }

    /// Boots a new incarnation of a node from its recovered state.
    pub(crate) fn boot_node(&mut self, id: NodeId, opened: OpenedReplica) -> Result<()> {
        let settings = self.cluster_of(id).config.settings.clone();
        let now = self.now;
        let host = self.host_mut(id)?;
        let (incarnation, now) = (host.incarnation, host.now(now));
        let parts = Parts {
            clock: self.create_stamp_clock(id, opened.recovered.stamp),
            detector: self.create_failure_detector(id, incarnation, &opened.view),
            reads: self.custom_read_resolver(id),
            hints: self.create_hint_store(id),
            whole: self.create_custom_node(id, incarnation, &opened.view),
        };
        let mut out = Outbox::default();
        if let Some(log) = &self.facts {
            log.request_facts(&mut out);
        }
        let boot = Boot {
            id,
            incarnation,
            settings,
            parts,
            recovered: opened.recovered,
            shape: opened.view,
        };
        let node = Node::boot(boot, now, &mut out);
        let host = self.host_mut(id)?;
        host.process = Some(Box::new(HostProcess {
            node,
            replica: opened.replica,
            timers: Timers::default(),
            work: DiskWork::default(),
            health: StoreHealth::default(),
            ignored_skew_ms: 0,
        }));
        refill::start_scrub(self, id);
        recorder::snapshot_store(self, id, StoreCause::Restart);
        self.observe_node(id, ChangeCause::Crash);
        self.execute_outputs(id, &mut out);
        self.record_node_epoch(id);
        self.report_replicas_to_monitor(id);
        crate::routing::send_active_region(self, id);
        Ok(())
    }

    /// Shows the current state of a node's replicas to the monitor of the cluster's mode.
    fn report_replicas_to_monitor(&mut self, id: NodeId) {
        match self.leader_settings().mode {
            ReplicationMode::Raft => self.check_raft_safety_of(id),
            ReplicationMode::Primary => {
                if let Some(process) = self.hosts.get(id).and_then(|host| host.process.as_ref()) {
                    self.lineage.record_primary_epochs(&process.node);
                }
            }
            _ => {}
        }
    }

    /// Returns the custom placement that node `id` uses in the first epoch, or `None` if it uses the built-in one.
    fn custom_placement(&self, id: NodeId) -> Option<Arc<dyn Placement>> {
        let parts = self.cluster_of(id).config.parts.as_ref()?;
        parts.placement(id, self.cluster_of(id).config.placement.members())
    }

    /// Creates the timestamp clock for a node's next incarnation: a custom one if provided, and otherwise a hybrid
    /// logical clock.
    fn create_stamp_clock(&self, id: NodeId, seen: Stamp) -> Box<dyn StampClock> {
        let parts = self.cluster_of(id).config.parts.as_ref();
        let own = parts.and_then(|parts| parts.clock(id, seen));
        own.unwrap_or_else(|| Box::new(Hlc::starting_after(seen)))
    }

    fn create_hint_store(&self, id: NodeId) -> Box<dyn HintStore> {
        let window = self.cluster_of(id).config.settings.hint_lifetime();
        let parts = self.cluster_of(id).config.parts.as_ref();
        let own = parts.and_then(|parts| parts.hint_store(id, window));
        own.unwrap_or_else(|| Box::new(HintWindow(window)))
    }

    fn create_custom_node(
        &self,
        node: NodeId,
        incarnation: u32,
        view: &TopologyView,
    ) -> Option<Box<dyn OwnNode>> {
        let config = &self.cluster_of(node).config;
        let (parts, tables) = (config.parts.as_ref()?, &config.settings.tables);
        parts.whole_node(&WholeStart {
            node,
            life: incarnation,
            placement: Arc::clone(&view.owners),
            copies: tables.table_for_key(&[]).replication,
            seed: self.incarnation_seed(node, incarnation),
        })
    }

    /// Derives the random seed for one incarnation of a node.
    fn incarnation_seed(&self, id: NodeId, incarnation: u32) -> u64 {
        let of = [id.0.to_le_bytes(), incarnation.to_le_bytes()].concat();
        hash64_with(self.cluster_of(id).config.seed, &of)
    }

    fn custom_read_resolver(&self, id: NodeId) -> Option<Box<dyn ResolveRead>> {
        self.cluster_of(id).config.parts.as_ref()?.resolve_read(id)
    }

    /// Creates the failure detector for a node's next incarnation.
    fn create_failure_detector(
        &self,
        id: NodeId,
        incarnation: u32,
        view: &TopologyView,
    ) -> Box<dyn Detector> {
        let members: Vec<NodeId> = view
            .topology
            .current_and_joining_members()
            .map(|member| member.node)
            .collect();
        let (period, health) = (
            self.cluster_of(id).config.gossip,
            self.cluster_of(id).config.health,
        );
        let start = DetectorStart {
            node: id,
            life: incarnation,
            members: &members,
            now: self.monotonic(id),
            seed: self.incarnation_seed(id, incarnation),
            phi: PhiSettings {
                period,
                mean_min: period,
                pause_min: period / 4,
                health,
                ..PhiSettings::default()
            },
        };
        let parts = self.cluster_of(id).config.parts.as_ref();
        if let Some(own) = parts.and_then(|parts| parts.detector(&start)) {
            return own;
        }
        let DetectorStart { seed, phi, now, .. } = start;
        match self.cluster_of(id).config.detector {
            DetectorKind::Off => Box::new(Off::new(&members)),
            DetectorKind::Swim => {
                let settings = SwimSettings {
                    period,
                    probe_timeout: period / 2,
                    pause_min: period / 4,
                    health,
                    ..SwimSettings::default()
                };
                Box::new(Swim::new(id, incarnation, &members, settings, seed, now))
            }
            DetectorKind::Phi => {
                Box::new(PhiAccrual::new(id, incarnation, &members, phi, seed, now))
            }
        }
    }

    /// Sets the table definitions on every node, including nodes that start later.
    pub fn set_tables(&mut self, tables: &Arc<Tables>) {
        self.cluster_mut(ClusterId::FIRST).config.settings.tables = Arc::clone(tables);
        for node in self.nodes() {
            if let Some(process) = self.process_mut(node) {
                process.replica.set_tables(Arc::clone(tables));
                self.handle_input(node, Input::Admin(AdminCommand::Tables(Arc::clone(tables))));
            }
        }
    }

    /// Delivers an admin command to a node.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the node doesn't exist, or [`Error::Unavailable`] if it is down.
    pub fn command(&mut self, node: NodeId, command: AdminCommand) -> Result<()> {
        if self.find_host(node)?.process.is_none() {
            return Err(Error::Unavailable {
                detail: format!("{node} is down; restart it first"),
            });
        }
        self.handle_input(node, Input::Admin(command));
        Ok(())
    }

    pub(crate) fn handle_input(&mut self, id: NodeId, input: Input) {
        let mono = self.now;
        let Some(host) = self.hosts.get_mut(id) else {
            return;
        };
        let now = host.now(mono);
        let Some(process) = host.process.as_mut() else {
            return;
        };
        // All nodes can share one outbox, because a node's outputs are all executed before they cause any new input.
        let mut out = core::mem::take(&mut self.out);
        if let Some(log) = &self.facts {
            log.request_facts(&mut out);
        }
        if let Some(recording) = self.trace.recording_mut() {
            recording.origins.begin_input(id, &input);
        }
        process.node.handle(now, input, &mut out);
        self.skew
            .record_offset(mono, wall_offset_ms(process.node.now().wall, mono));
        let entered = process.node.epoch() != host.epoch;
        let skew_ms = now
            .wall
            .0
            .wrapping_sub(process.node.now().wall.0)
            .cast_signed();
        if skew_ms.abs_diff(process.ignored_skew_ms) > HLC_AHEAD_MS_MAX {
            process.ignored_skew_ms = skew_ms;
            self.add_notice(&describe_clock_correction(id, skew_ms));
        }
        self.execute_outputs(id, &mut out);
        if entered {
            self.record_node_epoch(id);
        }
        self.out = out;
        self.report_replicas_to_monitor(id);
        if let Some(recording) = self.trace.recording_mut() {
            recording.origins.end_input();
            recorder::snapshot_node(self, id);
        }
    }

    /// Starts a new segment ("take") of the recording. The keys of its requests are tracked until the recording has
    /// `keys_max` keys.
    #[doc(hidden)]
    pub fn begin_recording_segment(&mut self, number: usize, keys_max: usize) {
        recorder::start_recording(self);
        self.trace
            .start_recording()
            .begin_segment(self.now, number, keys_max);
    }

    #[doc(hidden)]
    pub fn end_recording_segment(&mut self) {
        recorder::snapshot_stores(self);
        self.trace.start_recording().end_segment(self.now);
        recorder::snapshot_all_nodes(self);
    }

    fn execute_outputs(&mut self, from: NodeId, out: &mut Outbox) {
        if self.facts.is_some() {
            self.collect_facts(from, out);
        }
        let epoch = self.node(from).map_or(0, Node::epoch);
        for output in out.drain() {
            match output {
                Output::Reply(id, result) => self.finish_request(id, result),
                Output::Send(to, message) => self.send_message(from, to, epoch, message),
                Output::Store(op, store_op) => self.queue_storage_op(from, op, store_op),
                Output::Arm(timer, at) => self.set_timer(from, timer, at),
                Output::Cancel(timer) => self.cancel_timer(from, timer),
                Output::Note(note) => recorder::report_node_note(self, from, &note),
            }
        }
    }

    /// Arms a timer that expires when the node's own clock reads `deadline`.
    pub(crate) fn set_timer(&mut self, id: NodeId, timer: TimerId, deadline: Mono) {
        let host = self.hosts.get(id);
        let at = host.map_or(deadline, |host| host.mono.time_of_reading(deadline));
        let at = at.max(self.now);
        let slot = self
            .event_queue
            .push(at, SimEvent::Timer { node: id, timer });
        let Some(process) = self.process_mut(id) else {
            return self.event_queue.cancel(slot);
        };
        if let Some(slot) = process.timers.arm(timer, slot, deadline) {
            self.event_queue.cancel(slot);
        }
    }

    fn cancel_timer(&mut self, id: NodeId, timer: TimerId) {
        let Some(process) = self.process_mut(id) else {
            return;
        };
        if let Some(Some(slot)) = process.timers.disarm(timer) {
            self.event_queue.cancel(slot);
        }
    }

    /// Fires an expired timer, unless it was canceled.
    pub(crate) fn fire_timer(&mut self, id: NodeId, timer: TimerId) {
        let armed = self
            .process_mut(id)
            .and_then(|process| process.timers.disarm(timer));
        if armed.is_some() {
            self.handle_input(id, Input::Timer(timer));
        }
    }

    fn queue_storage_op(&mut self, id: NodeId, op: OpId, store_op: StoreOp) {
        let changes = disk_effect(&store_op);
        self.first_timestamps.observe(&store_op);
        if let Some(recording) = self.trace.recording_mut() {
            recording.origins.record_operation(id, op);
        }
        let now = self.now;
        let Some(host) = self.hosts.get_mut(id) else {
            return;
        };
        if !host.queue_storage_op(op, store_op, changes) {
            let detail = format!("the disk of {id} has a full queue");
            let refused = SimEvent::Refused {
                node: id,
                incarnation: host.incarnation,
                op,
                result: StoreResult::Failed(Error::Overloaded { detail }),
            };
            self.event_queue.push(now, refused);
            return;
        }
        self.unsettled += usize::from(changes == DiskEffect::Maybe);
        self.start_batch_and_record_events(id);
    }

    fn start_batch_and_record_events(&mut self, id: NodeId) {
        // The first call makes a replica that has just started record its events.
        crate::data_services::record_applied_events(self, id);
        self.start_disk_batch(id);
        crate::data_services::record_applied_events(self, id);
    }

    fn start_disk_batch(&mut self, id: NodeId) {
        let Some(host) = self.hosts.get_mut(id) else {
            return;
        };
        let tracker = self
            .trace
            .recording_mut()
            .filter(|_| host.cluster == ClusterId::FIRST)
            .map(|it| &mut it.stores);
        let (now, clusters, facts) = (self.now, &self.clusters, &mut self.facts);
        let cluster = host.cluster;
        let observe = |op, replica: &Replica| {
            if let Some(log) = facts {
                log.set_time(now);
                log.observe_op((id, op), replica, &clusters[cluster.0].config.settings);
            }
        };
        if let Some(takes) = host.start_storage_batch(&mut self.counts, tracker, observe) {
            let done = SimEvent::Disk {
                node: id,
                incarnation: host.incarnation,
            };
            self.event_queue.push(self.now.after(takes), done);
            if self
                .trace
                .recording()
                .is_some_and(|it| it.stores.has_appends_since_snapshot(id))
            {
                recorder::snapshot_store(self, id, StoreCause::Work);
            }
        }
    }

    /// Completes a node's current disk batch: fsyncs it, reports the results to the node and starts the next batch.
    pub(crate) fn complete_disk_batch(&mut self, id: NodeId, incarnation: u32) {
        let mutant = self.cluster_of(id).config.settings.mutant;
        let is_drawn = recorder::is_drawn(self, id);
        let Some(host) = self.hosts.get_mut(id) else {
            return;
        };
        if host.incarnation != incarnation {
            return;
        }
        let Some(process) = host.process.as_mut() else {
            return;
        };
        let mut batch = core::mem::take(&mut process.work.batch);
        self.unsettled -= core::mem::take(&mut process.work.changes_under_way);
        let changes = batch.iter().filter(|done| done.disk == Disk::Dirty).count();
        let is_due = process.work.is_fsync_due(self.now);
        let defers = changes > 0 && process.work.defers_fsync && !is_due;
        let syncs = (changes > 0 || is_due) && !defers && mutant != Some(Mutant::SkipFsync);
        let sequence = process.replica.store().visible_sequence();
        let synced = if syncs {
            host.sync_store(&mut self.counts)
        } else {
            Ok(())
        };
        if syncs
            && synced.is_ok()
            && host.switches.has_wal
            && !host.disk.has_lying_fsync()
            && is_drawn
            && let Some(recording) = self.trace.recording_mut()
        {
            recording.stores.record_fsync(id, sequence);
        }
        if synced.is_ok()
            && let Some(error) = host.run_maintenance_if_due(changes, &mut self.counts)
        {
            self.note(&format!("{id}: flush or compaction failed: {error}"));
            refill::on_store_error(self, id, "a compaction", &error);
        }
        if synced.is_err() {
            self.observe_node(id, ChangeCause::FailedSync);
        }
        if defers {
            self.schedule_periodic_fsync(id);
        }
        if (changes > 0 || is_due)
            && is_drawn
            && let Some(recording) = self.trace.recording_mut()
        {
            recording.mark_node_changed(id);
            recorder::snapshot_store(self, id, StoreCause::Work);
        }
        for AppliedStorageOp { op, result, disk } in batch.drain(..) {
            let result = match (&synced, disk) {
                (Ok(()), Disk::Dirty) => self.trace_store_result(id, result),
                // The fsync failed. Even a read or a no-op write may have seen a change from this batch, which is now
                // lost.
                (Err(error), _) if !matches!(result, StoreResult::Failed(_)) => {
                    StoreResult::Undurable(error.clone())
                }
                (_, _) => result,
            };
            if let StoreResult::Failed(error) | StoreResult::Undurable(error) = &result {
                refill::on_store_error(self, id, "a read", error);
            }
            self.handle_input(id, Input::Stored(op, result));
        }
        if let Some(process) = self.process_mut(id) {
            process.work.batch = batch;
            process.work.busy = false;
            self.start_batch_and_record_events(id);
        }
        if self.cluster_of(id).raft.has_pending_vote(id) {
            self.report_replicas_to_monitor(id);
        }
    }

    fn trace_store_result(&mut self, node: NodeId, result: StoreResult) -> StoreResult {
        let text = match result {
            StoreResult::Written(..) => "write",
            StoreResult::Merged { .. } => "copy",
            StoreResult::Hinted(_) => "hint",
            StoreResult::Purged(_) => "purge",
            // Other results, such as writes of the node's own metadata, are not shown in diagrams.
            _ => return result,
        };
        let text = text.into();
        self.trace.push(self.now, EventKind::Stored { node, text });
        result
    }

    pub(crate) fn process_mut(&mut self, id: NodeId) -> Option<&mut HostProcess> {
        let host: &mut Host = self.hosts.get_mut(id)?;
        host.process.as_deref_mut()
    }
}

fn disk_effect(op: &StoreOp) -> DiskEffect {
    match op {
        StoreOp::Write { .. }
        | StoreOp::Update { .. }
        | StoreOp::Remove { .. }
        | StoreOp::Merge(_)
        | StoreOp::MergeOne(..)
        | StoreOp::Overwrite(_)
        | StoreOp::Register(_)
        | StoreOp::Save(..) => DiskEffect::Maybe,
        StoreOp::Partition(op) if op.changes_data() => DiskEffect::Maybe,
        _ => DiskEffect::Nothing,
    }
}

/// Hashes a request's kind, key and value for the trace.
pub(crate) fn request_digest(request: &Request) -> u64 {
    let (kind, value): (u64, &[u8]) = match &request.kind {
        RequestKind::Get => (0, &[]),
        RequestKind::Put { value, .. } => (1, value),
        RequestKind::Delete { .. } => (2, &[]),
        RequestKind::Update(_) | RequestKind::Remove { .. } => (3, &[]),
        RequestKind::Scan { .. } => (4, &[]),
        RequestKind::Reshape(_) => (8, &[]),
        RequestKind::Cas { edit, .. } => match edit {
            Edit::Put(value) => (5, value),
            Edit::Delete => (6, &[]),
            Edit::Add(_) => (7, &[]),
        },
    };
    hash64_with(hash64_with(kind, &request.key), value)
}

/// Hashes a response's values, or its error code, for the trace.
pub(crate) fn response_digest(result: &Result<Answer>) -> u64 {
    match result {
        Ok(answer) => {
            let values = answer.values.iter();
            values.fold(0, |digest, value| hash64_with(digest, value))
        }
        Err(error) => hash64(error.code().name().as_bytes()),
    }
}
