//! A test harness for repair that steps several nodes and their in-memory disks over a simulated network.

mod diff;
mod exchange;
mod hostile;
mod rebuild;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;

use super::stats::RepairStats;
use super::validate::is_valid_repair_message;
use super::{EXCHANGE_TIMEOUT, Repair};
use crate::NodeId;
use crate::base::id::{OpId, TimerId};
use crate::base::limits::REPAIR_BYTES_MAX;
use crate::base::rng::Rng;
use crate::base::time::{Mono, Now, Wall};
use crate::causal::{Cell, Hlc};
use crate::context::NodeContext;
use crate::membership::Off;
use crate::messages::{Message, RepairMessage};
use crate::node::{Boot, HintWindow, Hints, Input, Node, Outbox, Output, Parts, Settings};
use crate::replica::tests::fixture::{WALL_MS, keyspace, open_of};
use crate::replica::{OwnerGroup, Page, Replica, StoreResult};
use crate::tests::fixture::settings;
use crate::vfs::MemoryDisk;

struct Side {
    node: Node,
    replica: Replica,
    disk: MemoryDisk,
    armed: BTreeMap<TimerId, Mono>,
    done: VecDeque<(OpId, StoreResult)>,
    events: Vec<String>,
}

/// The probabilities with which the simulated network drops, duplicates or reorders a message.
#[derive(Clone, Copy, Default)]
struct Weather {
    lost: f64,
    twice: f64,
    /// The probability that a message overtakes the message queued before it.
    early: f64,
}

/// The running nodes of a test cluster. Messages to nodes that are not running are dropped.
struct TestCluster {
    nodes: u32,
    rate: u64,
    sides: BTreeMap<NodeId, Side>,
    now: Mono,
    wire: VecDeque<(NodeId, NodeId, Message)>,
    weather: Weather,
    rng: Rng,
    sent: BTreeMap<&'static str, u64>,
}

impl TestCluster {
    /// Creates a cluster of `nodes` members and boots the first `up` of them.
    fn new(up: u32, nodes: u32, rate: u64) -> Self {
        let mut cluster = Self {
            nodes,
            rate,
            sides: BTreeMap::new(),
            now: Mono(0),
            wire: VecDeque::new(),
            weather: Weather::default(),
            rng: Rng::from_seed(11),
            sent: BTreeMap::new(),
        };
        (1..=up).for_each(|id| cluster.boot(id, MemoryDisk::new(), 1));
        cluster
    }

    fn at(&self) -> Now {
        Now {
            mono: self.now,
            wall: Wall(WALL_MS),
        }
    }

    fn boot(&mut self, id: u32, disk: MemoryDisk, incarnation: u32) {
        let parts = Parts {
            clock: Box::new(Hlc::default()),
            detector: Box::new(Off::new(&[])),
            reads: None,
            hints: Box::new(HintWindow(settings().hint_window)),
            whole: None,
        };
        let (replica, recovered) = open_of(&disk, id, self.nodes);
        let boot = Boot {
            id: NodeId(id),
            incarnation,
            settings: Settings {
                repair_rate: self.rate,
                hints: Hints::Off,
                ..settings()
            },
            shape: replica.topology_view().clone(),
            parts,
            recovered,
        };
        let mut out = Outbox::default();
        let node = Node::boot(boot, self.at(), &mut out);
        let side = Side {
            node,
            replica,
            disk,
            armed: BTreeMap::new(),
            done: VecDeque::new(),
            events: Vec::new(),
        };
        self.sides.insert(NodeId(id), side);
        self.execute(NodeId(id), out);
    }

    fn side(&mut self, id: u32) -> &mut Side {
        self.sides.get_mut(&NodeId(id)).unwrap()
    }

    fn stats(&mut self, id: u32) -> RepairStats {
        self.side(id).node.protocols.repair.stats()
    }

    fn with(&mut self, id: NodeId, call: impl FnOnce(&mut Node, Now, &mut Outbox)) {
        let now = self.at();
        let side = self.sides.get_mut(&id).unwrap();
        let mut out = Outbox::default();
        call(&mut side.node, now, &mut out);
        self.execute(id, out);
    }

    /// Calls `call` on the repair component of node `id`, then executes the resulting outputs.
    fn repair(&mut self, id: u32, call: impl FnOnce(&mut Repair, &mut NodeContext)) {
        self.with(NodeId(id), |node, now, out| {
            node.cx.swap_outbox(out);
            node.cx.set_now(now);
            call(&mut node.protocols.repair, &mut node.cx);
            node.cx.swap_outbox(out);
        });
    }

    fn execute(&mut self, id: NodeId, mut out: Outbox) {
        let side = self.sides.get_mut(&id).unwrap();
        for output in out.drain() {
            match output {
                Output::Send(to, message) => {
                    match &message {
                        Message::Repair(_, repair) => {
                            check_size(repair);
                            assert!(
                                is_valid_repair_message(repair, to, id),
                                "a peer would refuse {repair:?}"
                            );
                        }
                        Message::Stale(..)
                        | Message::Topology(_)
                        | Message::Paxos(..)
                        | Message::Time(_) => {}
                        other => panic!("{other:?}"),
                    }
                    *self.sent.entry(message.label()).or_default() += 1;
                    if self.rng.chance(self.weather.lost) {
                        continue;
                    }
                    if self.rng.chance(self.weather.twice) {
                        self.wire.push_back((id, to, message.clone()));
                    }
                    self.wire.push_back((id, to, message));
                    if self.rng.chance(self.weather.early) && self.wire.len() > 1 {
                        let last = self.wire.len() - 1;
                        self.wire.swap(last, last - 1);
                    }
                }
                Output::Store(op, store) => {
                    let (result, _) = side.replica.execute(store);
                    side.done.push_back((op, result));
                }
                Output::Arm(timer, at) => drop(side.armed.insert(timer, at)),
                Output::Cancel(timer) => drop(side.armed.remove(&timer)),
                Output::Note(note) => side.events.push(note.to_string()),
                Output::Reply(..) => panic!("nobody asked"),
            }
        }
    }

    /// Delivers storage completions and messages until none are left.
    fn settle(&mut self) {
        for _ in 0..1_000_000 {
            let with_done = self.sides.iter().find(|(_, side)| !side.done.is_empty());
            if let Some((&id, _)) = with_done {
                let (op, result) = self.sides.get_mut(&id).unwrap().done.pop_front().unwrap();
                self.with(id, |node, now, out| {
                    node.handle(now, Input::Stored(op, result), out)
                });
            } else if let Some((from, to, message)) = self.wire.pop_front() {
                if self.sides.contains_key(&to) {
                    let epoch = self.sides[&from].node.epoch();
                    self.with(to, |node, now, out| {
                        node.handle(now, Input::Peer(from, epoch, message), out);
                    });
                }
            } else {
                return;
            }
        }
        panic!("it never ends: {:?}", self.sent);
    }

    /// Advances time by `span`, fires the timers that are due, and processes the resulting work.
    fn pass(&mut self, span: Duration) {
        self.now = self.now.after(span);
        let ids: Vec<NodeId> = self.sides.keys().copied().collect();
        for id in ids {
            let side = self.sides.get_mut(&id).unwrap();
            let due: Vec<TimerId> = side
                .armed
                .iter()
                .filter(|(_, at)| **at <= self.now)
                .map(|(timer, _)| *timer)
                .collect();
            for timer in due {
                self.sides.get_mut(&id).unwrap().armed.remove(&timer);
                self.with(id, |node, now, out| {
                    node.handle(now, Input::Timer(timer), out)
                });
            }
        }
        self.settle();
    }

    /// Runs a full anti-entropy exchange that `asker` initiates with `peer`.
    fn exchange(&mut self, asker: u32, peer: u32) {
        self.repair(asker, |repair, cx| repair.start_with_peer(cx, NodeId(peer)));
        self.settle();
    }

    /// Runs the next exchange between `asker` and `peer`, resuming where the previous one stopped.
    fn resume(&mut self, asker: u32, peer: u32) {
        self.now = self.now.after(EXCHANGE_TIMEOUT);
        let peer = NodeId(peer);
        self.repair(asker, |repair, cx| {
            let place = repair.resume.get(&peer).cloned().unwrap_or_default();
            repair.start_exchange(cx, peer, place);
        });
        self.settle();
    }

    /// Returns node `id`'s cells for the keys that both it and `peer` replicate.
    fn shared(&mut self, id: u32, peer: u32) -> BTreeMap<Bytes, Cell> {
        let cells = self.side(id).replica.cells().unwrap();
        let keys = keyspace(self.nodes);
        let both = |key: &Bytes| {
            let owners = keys.owners(key);
            owners.contains(&NodeId(id)) && owners.contains(&NodeId(peer))
        };
        cells.into_iter().filter(|(key, _)| both(key)).collect()
    }

    fn agree(&mut self, one: u32, two: u32) -> bool {
        let (here, there) = (self.shared(one, two), self.shared(two, one));
        let roots = |cluster: &mut Self, id: u32| -> BTreeMap<OwnerGroup, u64> {
            let roots = cluster.side(id).replica.merkle_trees().roots().into_iter();
            let both = [NodeId(one), NodeId(two)];
            roots
                .filter(|(group, _)| both.iter().all(|node| group.contains(*node)))
                .collect()
        };
        let same = roots(self, one) == roots(self, two);
        assert_eq!(same, here == there, "roots tell whether cells are the same");
        same
    }

    /// Returns the total stored size in bytes, on both nodes, of the keys that differ, and the number of those keys.
    fn differing(&mut self, one: u32, two: u32) -> (u64, u64) {
        let (here, there) = (self.shared(one, two), self.shared(two, one));
        let keys: BTreeSet<&Bytes> = here.keys().chain(there.keys()).collect();
        let differ = keys
            .into_iter()
            .filter(|key| here.get(*key) != there.get(*key));
        let size = |key: &Bytes, side: &BTreeMap<Bytes, Cell>| {
            side.get(key)
                .map_or(0, |cell| (key.len() + cell.encode().len()) as u64)
        };
        let sizes = differ.map(|key| size(key, &here) + size(key, &there));
        sizes.fold((0, 0), |(bytes, keys), size| (bytes + size, keys + 1))
    }
}

fn check_size(message: &RepairMessage) {
    let (RepairMessage::Cells(cells)
    | RepairMessage::StreamPage {
        page: Page { cells, .. },
        ..
    }) = message
    else {
        assert!(message.tree_bytes() < REPAIR_BYTES_MAX);
        return;
    };
    let size = |(key, cell): &(Bytes, Cell)| key.len() + cell.encode().len();
    let bytes: usize = cells.iter().map(size).sum();
    assert!(bytes <= REPAIR_BYTES_MAX || cells.len() == 1);
}
