//! One turn of a node: the simulated counterpart of the live server's event loop.

use core::mem::take;

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::base::mutant::Mutant;
use kvorum::base::time::Mono;
use kvorum_keyspace::host::{DiskTrouble, HealthReport, HostMessage};

use super::connections::NoAdmin;
use super::{MILLISECOND, Process, RUNNING, START_WALL_MS, Sim};

const VALID_MESSAGE: &str = "a node must be able to decode its peer's message";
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
            process.host.set_disk_trouble(trouble);
        }
    }

    pub(super) fn run_node(&mut self, node: u32) {
        let machine = &self.machines[&node];
        if machine.process.is_none() {
            return self.links.discard_unread_where(|_, to| to == node);
        }
        if machine.is_paused {
            return;
        }
        self.run_background_io(node);
        let process = self.machines[&node].process.as_ref().expect(RUNNING);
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

    /// Lets a node's other threads work, and returns whether they have woken it.
    fn run_background_io(&mut self, node: u32) -> bool {
        let machine = self.machines.get_mut(&node).expect(RUNNING);
        let process = machine.process.as_mut().expect(RUNNING);
        let is_degraded = self.degraded_since_ms.contains_key(&node);
        let skips_fsync = self.mutant == Some(Mutant::SkipFsync);
        process.has_input |=
            process
                .storage
                .advance_to(self.now_ms, machine.sync_ms, skips_fsync, &mut self.rng);
        process.has_input |= process
            .loader
            .advance_to(self.now_ms, is_degraded, &process.store);
        process.has_input
    }

    fn poll_node(&mut self, node: u32) {
        let (now_ms, has_background_io) = (self.now_ms, self.has_background_io);
        loop {
            let Process {
                host,
                store,
                sessions,
                storage,
                has_input,
                ..
            } = self.process_mut(node);
            let sequence = store.visible_sequence();
            match storage.synced.take() {
                Some(Ok(())) => host.synced(),
                Some(Err(why)) => host.sync_is_delayed(why),
                None => {}
            }
            if let Err(error) = host.poll() {
                panic!("n{node} stopped: {error}");
            }
            assert!(
                host.replicas()
                    .iter()
                    .all(|replica| !replica.status().diverged),
                "the log of n{node} has diverged from the leader's"
            );
            if take(&mut host.output.wants_sync) {
                storage.sync_at_ms = Some(now_ms);
            }
            sessions.deliver(host, &mut NoAdmin, &mut Vec::new());
            assert!(
                !has_background_io || store.visible_sequence() == sequence,
                "n{node} has written to its store during a turn"
            );
            *has_input = sessions.take_submitted();
            if take(&mut host.output.wants_room) {
                host.made_room(store.make_room().is_ok());
                *has_input = true;
            }
            if !self.run_background_io(node) || self.has_slow_turns {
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
        self.has_input || self.host.wake_at().0 <= now_ms * MILLISECOND
    }
}
