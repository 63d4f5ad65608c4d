//! One turn of a node: the simulated counterpart of the live server's event loop.

use core::mem::take;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::base::mutant::Mutant;
use kvorum::base::time::Mono;
use kvorum_keyspace::host::{HealthReport, HostMessage};
use kvorum_keyspace::internal::{DiskTrouble, set_disk_trouble};

use super::connections::NoAdmin;
use super::{MILLISECOND, Process, RUNNING, START_WALL_MS, Sim};

const VALID_MESSAGE: &str = "a node must be able to decode its peer's message";
const SYNC_RETRY_MS: u64 = 1000;
/// How long a degraded disk counts as slow before it counts as stalled.
const STALL_AFTER_MS: u64 = 1000;

impl Sim {
    /// Prepares a node for input, by bringing its clocks up to date.
    pub(super) fn prepare_for_input(&mut self, node: u32) {
        let trouble = self
            .degraded_since_ms
            .get(&node)
            .map(|since| match self.now_ms - since {
                ..STALL_AFTER_MS => DiskTrouble::Slow,
                _ => DiskTrouble::Stalled,
            });
        let (now_ms, machine) = (self.now_ms, self.machine_mut(node));
        if let Some(process) = &mut machine.process {
            process.has_input = true;
            process.host.set_unverified_time(
                Mono(now_ms * MILLISECOND),
                (START_WALL_MS + now_ms).saturating_add_signed(machine.skew_ms),
            );
            set_disk_trouble(&mut process.host, trouble);
        }
    }

    pub(super) fn run_node(&mut self, node: u32) {
        let machine = &self.machines[&node];
        let Some(process) = &machine.process else {
            return self.links.discard_unread_where(|_, to| to == node);
        };
        if machine.is_paused {
            return;
        }
        process
            .loader
            .advance_to(self.now_ms, self.degraded_since_ms.contains_key(&node));
        let messages = self.links.receive(self.now_ms, node);
        if self.sleeps_when_idle && messages.is_empty() && !process.has_work_due(self.now_ms) {
            return;
        }
        self.prepare_for_input(node);
        let members = self.members.clone();
        self.process_mut(node)
            .host
            .set_members(members.into_iter().map(NodeId));
        for (from, message) in messages {
            self.deliver_peer_message(from, node, &message);
        }
        self.poll_node(node);
        match self.process_mut(node).host.should_replace_store() {
            true => self.replace_corrupt_store(node),
            false => self.send_to_peers(node),
        }
    }

    fn deliver_peer_message(&mut self, from: u32, to: u32, encoded: &Bytes) {
        if let Some(report) = HealthReport::decode(encoded).expect(VALID_MESSAGE) {
            return self
                .process_mut(to)
                .host
                .receive_health_report(NodeId(from), report);
        }
        let message = HostMessage::decode(encoded).expect(VALID_MESSAGE);
        if message.is_snapshot_piece() {
            self.snapshot_pieces += 1;
            self.snapshot_link = Some((from, to));
        }
        self.process_mut(to).host.receive(NodeId(from), message);
    }

    fn poll_node(&mut self, node: u32) {
        let (now_ms, machine) = (self.now_ms, self.machines.get_mut(&node).expect(RUNNING));
        let Process {
            host,
            store,
            sessions,
            sync_ends_ms,
            room_ends_ms,
            has_input,
            ..
        } = machine.process.as_mut().expect(RUNNING);
        *has_input = false;
        loop {
            if sync_ends_ms.take_if(|at| *at <= now_ms).is_some() {
                if self.mutant != Some(Mutant::SkipFsync)
                    && let Err(full) = store.sync()
                {
                    host.sync_is_delayed(full);
                    *sync_ends_ms = Some(now_ms + SYNC_RETRY_MS);
                } else {
                    host.synced();
                }
            }
            if room_ends_ms.take_if(|at| *at <= now_ms).is_some() {
                host.made_room(store.make_room().is_ok());
            }
            if let Err(error) = host.poll() {
                panic!("n{node} stopped: {error}");
            }
            if take(&mut host.output.wants_room) {
                // Making room takes several fsyncs.
                *room_ends_ms = Some(now_ms + self.rng.below(3 * machine.sync_ms + 1));
            }
            assert!(
                host.replicas()
                    .iter()
                    .all(|replica| !replica.status().diverged),
                "the log of n{node} has diverged from the leader's"
            );
            if take(&mut host.output.wants_sync) {
                *sync_ends_ms = Some(now_ms + self.rng.below(machine.sync_ms + 1));
            }
            sessions.deliver(host, &mut NoAdmin, &mut Vec::new());
            if self.has_slow_turns
                || !sessions.take_submitted()
                    && ![*sync_ends_ms, *room_ends_ms].contains(&Some(now_ms))
            {
                return;
            }
        }
    }

    fn send_to_peers(&mut self, node: u32) {
        let host = &mut self.process_mut(node).host;
        let (reports, messages) = (host.take_health_reports(), take(&mut host.output.messages));
        self.links.set_delay_and_loss(self.delay_ms, self.loss);
        let mut send = |NodeId(to), encode: &dyn Fn(&mut Vec<u8>)| {
            if !self.cut.contains(&(node, to)) {
                let mut encoded = Vec::new();
                encode(&mut encoded);
                self.links.send(self.now_ms, node, to, encoded.into());
            }
        };
        for (to, report) in reports {
            send(to, &|out| report.encode(out));
        }
        for (to, message) in messages {
            send(to, &|out| message.encode(out));
        }
    }
}

impl Process {
    fn has_work_due(&self, now_ms: u64) -> bool {
        self.has_input
            || self.sync_ends_ms.is_some_and(|at| at <= now_ms)
            || self.room_ends_ms.is_some_and(|at| at <= now_ms)
            || self.host.wake_at().0 <= now_ms * MILLISECOND
    }
}
