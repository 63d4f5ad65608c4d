//! Injects faults into a cluster. A fault is skipped if it doesn't apply, or if Raft doesn't promise to survive it.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::ring::slot;
use kvorum_keyspace::shard::shard_of_slot;

use crate::cluster::Sim;

/// The longest fsync of a healthy disk, in milliseconds.
const SYNC_MS: u64 = 3;
const SLOW_SYNC_MS: u64 = 400;
const MEMBERS_MIN: usize = 3;
/// The maximum number of nodes in a run, including removed ones.
const MACHINES_MAX: usize = 16;

#[derive(Clone, Copy, Debug)]
pub(crate) enum FaultTarget {
    Node(u32),
    /// The leader of the shard that holds the first group of keys.
    Leader,
    /// The next member after that leader.
    Follower,
    /// The sender of the latest snapshot piece.
    Sender,
    /// The recipient of the latest snapshot piece.
    Receiver,
    All,
}

impl FaultTarget {
    pub(crate) const NAMES: [(&str, Self); 5] = [
        ("leader", Self::Leader),
        ("follower", Self::Follower),
        ("sender", Self::Sender),
        ("receiver", Self::Receiver),
        ("all", Self::All),
    ];
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeFault {
    Kill,
    Crash,
    Restart,
    Pause,
    Resume,
    Isolate,
    SlowDisk,
    FullDisk,
    FlipBit,
    Wipe,
    Remove,
}

impl NodeFault {
    pub(crate) const NAMES: [(&str, Self); 11] = [
        ("kill", Self::Kill),
        ("crash", Self::Crash),
        ("restart", Self::Restart),
        ("pause", Self::Pause),
        ("resume", Self::Resume),
        ("isolate", Self::Isolate),
        ("disk-slow", Self::SlowDisk),
        ("disk-full", Self::FullDisk),
        ("disk-flip", Self::FlipBit),
        ("wipe", Self::Wipe),
        ("remove", Self::Remove),
    ];

    fn name(self) -> &'static str {
        let found = Self::NAMES.iter().find(|(_, fault)| *fault == self);
        found.expect("every fault must have a name").0
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum TableFault {
    Node(NodeFault, FaultTarget),
    Oneway(FaultTarget, FaultTarget),
    Disconnect(FaultTarget, FaultTarget),
    Network { delay_ms: u64, loss_percent: u64 },
    Clock { node: u32, skew_ms: i64 },
    Add,
}

pub(crate) struct FaultInjector {
    /// The shard whose roles the targets refer to.
    shard: usize,
    full_disks: BTreeSet<u32>,
    pub(crate) counts: BTreeMap<&'static str, u64>,
}

impl FaultInjector {
    pub(crate) fn new(shards: usize) -> Self {
        Self {
            shard: shard_of_slot(slot(b"0"), shards),
            full_disks: BTreeSet::new(),
            counts: BTreeMap::new(),
        }
    }

    pub(crate) fn select_nodes(&self, sim: &Sim, target: FaultTarget) -> Vec<u32> {
        let leader = sim.leader(self.shard);
        Vec::from_iter(match target {
            FaultTarget::Node(node) => Some(node),
            FaultTarget::Leader => leader,
            FaultTarget::Follower => leader.map(|leader| sim.member_at_or_after(leader + 1)),
            FaultTarget::Sender => sim.snapshot_link.map(|(from, _)| from),
            FaultTarget::Receiver => sim.snapshot_link.map(|(_, to)| to),
            FaultTarget::All => return sim.machines.keys().copied().collect(),
        })
    }

    fn select_links(&self, sim: &Sim, from: FaultTarget, to: FaultTarget) -> Vec<(u32, u32)> {
        let (senders, recipients) = (self.select_nodes(sim, from), self.select_nodes(sim, to));
        let links = senders
            .iter()
            .flat_map(|from| recipients.iter().map(|to| (*from, *to)));
        links.filter(|(from, to)| from != to).collect()
    }

    /// Injects a fault, and describes what it affected.
    pub(crate) fn inject(&mut self, sim: &mut Sim, fault: TableFault) -> String {
        let describe = |(from, to): &(u32, u32)| format!("n{from} to n{to}");
        let (name, affected): (_, Vec<String>) = match fault {
            TableFault::Node(fault, target) => {
                let nodes = self.select_nodes(sim, target).into_iter();
                let affected = nodes.filter(|node| self.try_inject_node_fault(sim, fault, *node));
                (
                    fault.name(),
                    affected.map(|node| format!("n{node}")).collect(),
                )
            }
            TableFault::Oneway(from, to) => {
                let links = self.select_links(sim, from, to);
                sim.cut.extend(&links);
                ("oneway", links.iter().map(describe).collect())
            }
            TableFault::Disconnect(from, to) => {
                let links = self.select_links(sim, from, to);
                links
                    .iter()
                    .for_each(|(from, to)| sim.break_connection(*from, *to));
                ("disconnect", links.iter().map(describe).collect())
            }
            TableFault::Network {
                delay_ms,
                loss_percent,
            } => {
                (sim.delay_ms, sim.loss) = (delay_ms, loss_percent as f64 / 100.0);
                ("network", vec!["all links".to_owned()])
            }
            TableFault::Clock { node, skew_ms } => {
                sim.machine_mut(node).skew_ms = skew_ms;
                ("clock", vec![format!("n{node}")])
            }
            TableFault::Add if self.is_healthy(sim) && sim.machines.len() < MACHINES_MAX => {
                let node = sim.machines.len() as u32 + 1;
                sim.members.insert(node);
                sim.start_node(node);
                ("add", vec![format!("n{node}")])
            }
            TableFault::Add => ("add", Vec::new()),
        };
        *self.counts.entry(name).or_default() += affected.len() as u64;
        match affected.is_empty() {
            true => "skipped".to_owned(),
            false => affected.join(", "),
        }
    }

    /// Returns whether the fault took effect.
    pub(crate) fn try_inject_node_fault(
        &mut self,
        sim: &mut Sim,
        fault: NodeFault,
        node: u32,
    ) -> bool {
        let is_running = sim.machine_mut(node).process.is_some();
        let is_expendable = self.is_healthy(sim) && sim.members.contains(&node);
        match fault {
            NodeFault::Kill if is_running => sim.kill(node),
            NodeFault::Crash if is_running => sim.crash(node),
            NodeFault::Restart if !is_running => {
                self.restore_disk_capacity(sim, node);
                sim.start_node(node);
            }
            NodeFault::Pause if is_running => sim.machine_mut(node).is_paused = true,
            NodeFault::Resume if sim.machine_mut(node).is_paused => {
                sim.machine_mut(node).is_paused = false
            }
            NodeFault::Isolate => sim.isolate(node),
            NodeFault::SlowDisk => {
                sim.machine_mut(node).sync_ms = SLOW_SYNC_MS;
                sim.degrade_disk(node);
            }
            NodeFault::FullDisk if is_running => {
                let disk = &sim.machine_mut(node).disk;
                disk.set_capacity_bytes(disk.bytes());
                self.full_disks.insert(node);
            }
            NodeFault::FlipBit if is_expendable => {
                let offset = sim.rng.index(1 << 30);
                sim.flip_sstable_bit(node, |bytes| offset % bytes.len());
            }
            NodeFault::Wipe if is_expendable => sim.lose_disk(node),
            // The removal may overlap an `add`, which replaces the node.
            NodeFault::Remove if self.are_nodes_healthy(sim) && sim.members.len() > MEMBERS_MIN => {
                return sim.members.remove(&node);
            }
            _ => return false,
        }
        true
    }

    /// Ends every fault except a wrong clock. Removed nodes run too, because they may still be voters.
    pub(crate) fn heal(&mut self, sim: &mut Sim) {
        (sim.loss, sim.delay_ms) = (0.0, 1);
        sim.cut.clear();
        for node in self.select_nodes(sim, FaultTarget::All) {
            self.restore_disk_capacity(sim, node);
            sim.restore_disk(node);
            self.try_inject_node_fault(sim, NodeFault::Restart, node);
            let machine = sim.machine_mut(node);
            (machine.is_paused, machine.sync_ms) = (false, SYNC_MS);
            if machine.has_flipped_bit {
                sim.scrub(node);
            }
        }
    }

    fn restore_disk_capacity(&mut self, sim: &mut Sim, node: u32) {
        if self.full_disks.remove(&node) {
            sim.machine_mut(node).disk.set_capacity_bytes(u64::MAX);
        }
    }

    fn is_healthy(&self, sim: &Sim) -> bool {
        self.are_nodes_healthy(sim) && sim.has_membership_converged()
    }

    fn are_nodes_healthy(&self, sim: &Sim) -> bool {
        self.full_disks.is_empty()
            && sim
                .machines
                .values()
                .all(|it| it.process.is_some() && !it.is_paused && !it.has_flipped_bit)
    }
}
