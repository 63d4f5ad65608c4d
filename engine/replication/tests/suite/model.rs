//! A stateright model whose replicas are the real [`Raft`](kvorum_replication::Raft).
//!
//! The clocks stand still, and a timeout is an action that can happen in any state. A message can be delivered at any
//! later time or never, so the model needs no action that loses one.

use core::hash::{Hash, Hasher};
use std::hash::DefaultHasher;
use std::sync::Arc;

use bytes::Bytes;
use kvorum_replication::{
    GroupConfig, GroupMessage, Payload, RaftMessage, ReadOutcome, Replicator,
};
use stateright::{Model, Property};

use crate::group::{Packet, TestGroup};
use crate::host::{TestHost, id};
use crate::safety::{Guarantee, SafetyMonitor};

/// A value that many states share, with its hash computed once.
#[derive(Clone, Debug, PartialEq)]
struct SharedPart<T>(u64, Arc<T>);

impl<T: Hash> SharedPart<T> {
    fn new(value: T) -> Self {
        let mut hasher = DefaultHasher::new();
        value.hash(&mut hasher);
        Self(hasher.finish(), Arc::new(value))
    }
}

impl<T> Hash for SharedPart<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0);
    }
}

/// How often each action can happen in one run, over all replicas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Hash)]
pub struct ActionBudget {
    pub elections: u8,
    pub commands: u8,
    pub reads: u8,
    pub heartbeats: u8,
    pub changes: u8,
    pub compactions: u8,
    pub crashes: u8,
    pub duplicates: u8,
}

/// A situation that the model checker must reach, to show that a model's bounds allow the behavior under test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Milestone {
    TwoLeadersAtOnce,
    CommandCommitted,
    EntryOverwritten,
    WriteLostInCrash,
    ReadConfirmed,
    ReadFailed,
    ChangeCommitted,
    ChangeRolledBack,
    SnapshotInstalled,
}

#[derive(Clone, Debug)]
pub struct RaftModel {
    /// The initial state, including its history and the messages in flight.
    pub start: TestGroup,
    pub budget: ActionBudget,
    /// The replicas that can time out.
    pub candidates: Vec<u32>,
    /// The replicas whose writes finish in a separate step. Other writes finish at once.
    pub slow_disks: Vec<u32>,
    /// The maximum number of messages in flight on a directed link. A further message replaces the oldest one.
    pub link_messages_max: usize,
    /// The members that a leader can propose.
    pub configs: Vec<GroupConfig>,
    pub guarantees: Vec<Guarantee>,
    pub milestones: Vec<Milestone>,
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub struct RaftModelState {
    hosts: Vec<SharedPart<TestHost>>,
    /// The messages in flight, ordered by link and then by age.
    network: Vec<SharedPart<Packet>>,
    monitor: SharedPart<SafetyMonitor>,
    budget: ActionBudget,
    /// One bit for each of the model's milestones that the last step reached.
    reached: u16,
}

#[derive(Clone, Debug, PartialEq)]
pub enum RaftAction {
    Campaign,
    Propose,
    Read,
    Heartbeat,
    Reconfigure(usize),
    Compact,
    Sync,
    Crash,
    Receive(Arc<Packet>),
    /// Receives a message that also stays in flight.
    ReceiveCopy(Arc<Packet>),
}

/// Returns whether the message is a reply that its receiver will always ignore, because it's from an earlier term.
fn is_obsolete(packet: &Packet, receiver: &TestHost) -> bool {
    let GroupMessage::Raft(message) = &packet.message else {
        return false;
    };
    let request = matches!(
        message,
        RaftMessage::RequestVote { .. }
            | RaftMessage::AppendEntries { .. }
            | RaftMessage::Heartbeat { .. }
            | RaftMessage::InstallSnapshot { .. }
    );
    !request && message.term() < receiver.disk.hard.term
}

impl RaftModel {
    fn reach(&self, state: &mut RaftModelState, milestone: Milestone, reached: bool) {
        if reached && self.milestones.contains(&milestone) {
            state.reached |= 1 << milestone as u16;
        }
    }

    fn send(&self, state: &mut RaftModelState, packet: Packet) {
        let link = (packet.from, packet.to);
        let network = &mut state.network;
        let start = network.partition_point(|p| (p.1.from, p.1.to) < link);
        let end = network.partition_point(|p| (p.1.from, p.1.to) <= link);
        network.insert(end, SharedPart::new(packet));
        if end - start == self.link_messages_max {
            network.remove(start);
        }
    }

    /// Handles a replica's pending work until it has none left.
    fn finish_step(&self, state: &mut RaftModelState, mut host: TestHost, read: Option<u64>) {
        let from = host.id.node.0;
        let mut monitor = (*state.monitor.1).clone();
        read.inspect(|&ticket| monitor.start_read(ticket));
        loop {
            let ready = host.poll();
            monitor.observe(&host, &ready);
            for entry in &ready.committed {
                match entry.payload {
                    Payload::Command(_) => self.reach(state, Milestone::CommandCommitted, true),
                    Payload::Config(_) => self.reach(state, Milestone::ChangeCommitted, true),
                    Payload::Noop => {}
                }
            }
            for (_, outcome) in ready.reads {
                let confirmed = outcome == ReadOutcome::Confirmed;
                self.reach(state, Milestone::ReadConfirmed, confirmed);
                self.reach(state, Milestone::ReadFailed, !confirmed);
            }
            let installing = host.unsynced.iter().any(|write| write.snapshot.is_some());
            self.reach(state, Milestone::SnapshotInstalled, installing);
            for (to, message) in ready.messages.into_iter().chain(ready.heartbeats) {
                let to = to.node.0;
                self.send(state, Packet { from, to, message });
            }
            if ready.snapshot_wanted {
                host.offer_snapshot();
            } else if self.slow_disks.contains(&from) || !host.sync_one() {
                break;
            }
        }

        let place = from as usize - 1;
        let before = core::mem::replace(&mut state.hosts[place], SharedPart::new(host)).1;
        let (hosts, host) = (&state.hosts, Arc::clone(&state.hosts[place].1));
        monitor.compare(&host, hosts.iter().map(|host| &*host.1));
        if monitor != *state.monitor.1 {
            state.monitor = SharedPart::new(monitor);
        }
        let network = &mut state.network;
        network.retain(|packet| !is_obsolete(&packet.1, &hosts[packet.1.to as usize - 1].1));

        let leaders = hosts.iter().filter(|host| host.1.is_leader()).count();
        self.reach(state, Milestone::TwoLeadersAtOnce, leaders > 1);
        for old in before.raft.log().after(0) {
            let new = host.raft.log().get(old.position.index);
            let overwritten = new.is_some_and(|new| new.position != old.position);
            let change = matches!(old.payload, Payload::Config(_));
            self.reach(state, Milestone::EntryOverwritten, overwritten);
            self.reach(state, Milestone::ChangeRolledBack, overwritten && change);
        }
    }
}

impl Model for RaftModel {
    type State = RaftModelState;
    /// A replica's number, and what happens to that replica.
    type Action = (u32, RaftAction);

    fn init_states(&self) -> Vec<RaftModelState> {
        let mut state = RaftModelState {
            hosts: Vec::from_iter(self.start.hosts.iter().cloned().map(SharedPart::new)),
            network: Vec::new(),
            monitor: SharedPart::new(self.start.monitor.clone()),
            budget: self.budget,
            reached: 0,
        };
        for packet in &self.start.network {
            self.send(&mut state, packet.clone());
        }
        vec![state]
    }

    fn actions(&self, state: &RaftModelState, actions: &mut Vec<Self::Action>) {
        let left = state.budget;
        for (node, SharedPart(_, host)) in (1..).zip(&state.hosts) {
            let (leader, synced) = (host.is_leader(), host.unsynced.is_empty());
            let candidate = !leader && self.candidates.contains(&node);
            let compactable = leader && synced && host.applied != host.raft.log().base();
            let changes = (0..self.configs.len()).map(RaftAction::Reconfigure);
            let choices = [
                (RaftAction::Campaign, candidate && left.elections > 0),
                (RaftAction::Propose, leader && left.commands > 0),
                (RaftAction::Read, leader && left.reads > 0),
                (RaftAction::Heartbeat, leader && left.heartbeats > 0),
                (RaftAction::Compact, compactable && left.compactions > 0),
                (RaftAction::Sync, !synced),
                (RaftAction::Crash, left.crashes > 0),
            ];
            let changes = changes.map(|change| (change, leader && left.changes > 0));
            let choices = choices.into_iter().chain(changes);
            actions.extend(choices.filter_map(|(action, on)| on.then_some((node, action))));
        }
        for SharedPart(_, packet) in &state.network {
            actions.push((packet.to, RaftAction::Receive(Arc::clone(packet))));
            if left.duplicates > 0 {
                actions.push((packet.to, RaftAction::ReceiveCopy(Arc::clone(packet))));
            }
        }
    }

    fn next_state(&self, last: &RaftModelState, action: Self::Action) -> Option<RaftModelState> {
        let (node, action) = action;
        let mut state = RaftModelState {
            reached: 0,
            ..last.clone()
        };
        let mut host = (*state.hosts[node as usize - 1].1).clone();
        let (raft, now, left) = (&mut host.raft, host.now, &mut state.budget);
        let mut read = None;
        match action {
            RaftAction::Campaign => {
                left.elections -= 1;
                raft.campaign(now);
            }
            RaftAction::Propose => {
                left.commands -= 1;
                raft.propose(now, Bytes::from(vec![left.commands])).ok()?;
            }
            RaftAction::Read => {
                left.reads -= 1;
                raft.read(now, *read.insert(left.reads.into())).ok()?;
            }
            RaftAction::Heartbeat => {
                left.heartbeats -= 1;
                raft.tick(now);
            }
            RaftAction::Reconfigure(choice) => {
                left.changes -= 1;
                let config = Some(&self.configs[choice]).filter(|&new| new != raft.config().0)?;
                raft.reconfigure(now, config.clone()).ok()?;
            }
            RaftAction::Compact => {
                left.compactions -= 1;
                host.compact();
            }
            RaftAction::Sync => _ = host.sync_one(),
            RaftAction::Crash => {
                left.crashes -= 1;
                let lost = !host.unsynced.is_empty();
                self.reach(&mut state, Milestone::WriteLostInCrash, lost);
                host.restart();
            }
            RaftAction::Receive(packet) => {
                let place = state.network.iter().position(|other| other.1 == packet)?;
                state.network.remove(place);
                raft.step(now, id(packet.from), packet.message.clone());
            }
            RaftAction::ReceiveCopy(packet) => {
                left.duplicates -= 1;
                raft.step(now, id(packet.from), packet.message.clone());
            }
        }
        self.finish_step(&mut state, host, read);
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // A property is a function pointer, so it can't capture the value that it checks.
        macro_rules! always {
            ($guarantee:expr => $($name:ident),+) => {
                match $guarantee {
                    $(Guarantee::$name => Property::<Self>::always(stringify!($name), |_, state| {
                        !state.monitor.1.violated.contains(&Guarantee::$name)
                    }),)+
                }
            };
        }
        macro_rules! sometimes {
            ($milestone:expr => $($name:ident),+) => {
                match $milestone {
                    $(Milestone::$name => Property::<Self>::sometimes(stringify!($name), |_, state| {
                        state.reached & (1 << Milestone::$name as u16) != 0
                    }),)+
                }
            };
        }
        let always = self.guarantees.iter().map(|guarantee| {
            always!(guarantee =>
                ElectionSafety, LogMatching, LeaderCompleteness, StateMachineSafety, LinearizableReads)
        });
        let sometimes = self.milestones.iter().map(|milestone| {
            sometimes!(milestone =>
                TwoLeadersAtOnce, CommandCommitted, EntryOverwritten, WriteLostInCrash, ReadConfirmed,
                ReadFailed, ChangeCommitted, ChangeRolledBack, SnapshotInstalled)
        });
        always.chain(sometimes).collect()
    }
}
