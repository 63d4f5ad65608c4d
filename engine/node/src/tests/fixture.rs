//! A test harness that steps a single node and its disk. The node belongs to a five-node cluster with replication
//! factor 3, in which n1, n2 and n3 replicate [`KEY`].

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use bytes::Bytes;

use crate::base::id::{OpId, RequestId, TimerId};
use crate::base::time::{Mono, Now, Wall};
use crate::causal::{Cell, Context, Hlc};
use crate::membership::{Change, Detector, Envelope, Gossip, Liveness, MemberView};
use crate::node::{
    AdminCommand, Answer, Boot, Disk, Hedge, HintCount, HintWindow, Hints, Input, Keyspace, Level,
    Message, Node, Outbox, Output, Parts, Purge, Quorum, ReadRepair, Reads, Recovered, Replica,
    Request, RequestKind, Settings, StoreOp, StoreResult, StoreSwitches, TimeMessage,
};
use crate::replica::tests::fixture::{WALL_MS, tables};
use crate::ring::{Member, Modulo, Placement};
use crate::storage::{Options, Store};
use crate::vfs::MemoryDisk;
use crate::{Code, NodeId, Zone};

/// A table-prefixed key whose replicas are n1, n2 and n3, in that order. Its fallback nodes are n4 and n5.
pub(crate) const KEY: Bytes = Bytes::from_static(b"\0k1");

/// The default client timeout in tests, in milliseconds.
pub(crate) const TIMEOUT_MS: u64 = 500;

/// Returns the default test settings, with periodic repair, periodic purging, hedging and rate limits disabled.
pub(crate) fn settings() -> Settings {
    Settings {
        tables: tables(),
        quorum: Quorum::Strict,
        sloppy_reads: false,
        fails_fast: false,
        read_repair: ReadRepair::Off,
        reads: Reads::Digests,
        hedge: Hedge::Off,
        hints: Hints::On,
        hint_window: Duration::from_secs(3_600),
        hints_from_outage: false,
        hint_rate: 0,
        repair_every: Duration::ZERO,
        repair_rate: 0,
        purge: Purge::Safe,
        purge_every: Duration::ZERO,
        grace: Duration::ZERO,
        admit_rate: 0,
        admit_burst: 1,
        switches: StoreSwitches::COMPLETE,
        mutant: None,
    }
}

pub(crate) fn placement() -> Arc<dyn Placement> {
    let member = |node| Member {
        node: NodeId(node),
        zone: Zone(1),
        weight: 1,
    };
    Arc::new(Modulo::new((1..=5).map(member).collect()).unwrap())
}

/// A fake failure detector in which the test sets which nodes are down, as a bit mask by node id.
#[derive(Clone, Debug, Default)]
struct ScriptedDetector(Arc<AtomicU32>);

impl Detector for ScriptedDetector {
    fn next_due(&self) -> Option<Mono> {
        None
    }

    fn tick(&mut self, _now: Mono, _out: &mut Vec<Envelope>) {}

    fn receive(&mut self, _: Mono, _: NodeId, _: Gossip, _out: &mut Vec<Envelope>) {}

    fn liveness(&self, node: NodeId) -> Liveness {
        match self.0.load(Ordering::Relaxed) >> node.0 & 1 {
            0 => Liveness::Alive,
            _ => Liveness::Dead,
        }
    }

    fn view(&self, _now: Mono) -> Vec<MemberView> {
        Vec::new()
    }

    fn set_members(&mut self, _now: Mono, _members: &[NodeId]) {}

    fn take_changes(&mut self) -> Vec<Change> {
        Vec::new()
    }
}

/// The outputs that a node produced, excluding timers and storage operations.
pub(crate) struct NodeOutputs(pub(crate) Vec<Output>);

impl NodeOutputs {
    /// Returns the recipient and label of each message sent, such as `"n2 put"`.
    pub(crate) fn sent(&self) -> Vec<String> {
        self.messages()
            .map(|(to, message)| format!("{to} {}", message.label()))
            .collect()
    }

    pub(crate) fn messages(&self) -> impl Iterator<Item = (NodeId, &Message)> {
        self.0.iter().filter_map(|output| match output {
            Output::Send(to, message) => Some((*to, message)),
            _ => None,
        })
    }

    /// Returns the message sent to `node`. Panics unless there is exactly one.
    pub(crate) fn to(&self, node: u32) -> &Message {
        let mut to = self.messages().filter(|(to, _)| *to == NodeId(node));
        let (_, message) = to
            .next()
            .unwrap_or_else(|| panic!("nothing went to n{node}: {self:?}"));
        assert!(
            to.next().is_none(),
            "more than one message went to n{node}: {self:?}"
        );
        message
    }

    /// Returns the response to the client request `id`, if it is among these outputs.
    pub(crate) fn reply(&self, id: u64) -> Option<Result<Answer, Code>> {
        self.0.iter().find_map(|output| match output {
            Output::Reply(to, result) if *to == RequestId(id) => {
                Some(result.clone().map_err(|error| error.code()))
            }
            _ => None,
        })
    }

    pub(crate) fn answer(&self, id: u64) -> Answer {
        match self.reply(id) {
            Some(Ok(answer)) => answer,
            other => panic!("r{id}: {other:?}"),
        }
    }

    pub(crate) fn events(&self) -> Vec<String> {
        let events = self.0.iter().filter_map(|output| match output {
            Output::Note(note) => Some(note.to_string()),
            _ => None,
        });
        events.collect()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl fmt::Debug for NodeOutputs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(&self.0).finish()
    }
}

/// A single node under test, with an in-memory disk and a manual clock. Its storage operations are queued until
/// [`TestNode::run_disk`] runs them.
pub(crate) struct TestNode {
    pub(crate) node: Node,
    pub(crate) replica: Replica,
    disk: MemoryDisk,
    id: NodeId,
    settings: Settings,
    incarnation: u32,
    detector: ScriptedDetector,
    ms: u64,
    /// The offset of the node's wall clock from the true time, in milliseconds.
    pub(crate) skew_ms: i64,
    pub(crate) waiting: VecDeque<(OpId, StoreOp)>,
    armed: BTreeMap<TimerId, Mono>,
    /// The outputs that the node produced when it last booted.
    pub(crate) at_boot: NodeOutputs,
}

impl TestNode {
    /// Boots node `id` for the first time, on a blank disk with the default test settings.
    pub(crate) fn new(id: u32) -> Self {
        Self::with(id, settings())
    }

    pub(crate) fn with(id: u32, settings: Settings) -> Self {
        Self::boot(id, settings, 1, |_| {})
    }

    /// Boots node `id` with incarnation `incarnation`, on a disk that `before` has populated.
    pub(crate) fn boot(
        id: u32,
        settings: Settings,
        incarnation: u32,
        before: impl FnOnce(&mut Replica),
    ) -> Self {
        let (id, disk) = (NodeId(id), MemoryDisk::new());
        let (mut prepared, _) = open(&disk, id);
        before(&mut prepared);
        prepared.sync().unwrap();
        drop(prepared);
        Self::start(
            id,
            settings,
            incarnation,
            disk,
            ScriptedDetector::default(),
            0,
        )
        .with_time_known()
    }

    /// Restarts the node on the same disk with the next incarnation, and answers its time query.
    pub(crate) fn restart(self) -> Self {
        self.restart_unsure().with_time_known()
    }

    /// Restarts the node like [`restart`](Self::restart), but leaves its time query unanswered.
    pub(crate) fn restart_unsure(self) -> Self {
        drop(self.replica);
        Self::start(
            self.id,
            self.settings,
            self.incarnation + 1,
            self.disk,
            self.detector,
            self.ms,
        )
    }

    /// Answers the time query that a restarted node sends at boot, with two peers confirming its clock.
    fn with_time_known(mut self) -> Self {
        let wall = self.now().wall;
        let answer = |(to, message): (NodeId, &Message)| match message {
            Message::Time(TimeMessage::Ask(at, _)) => {
                Some((to, TimeMessage::Tell(*at, wall, wall)))
            }
            _ => None,
        };
        let answers: Vec<_> = self.at_boot.messages().filter_map(answer).take(2).collect();
        for (node, tell) in answers {
            self.peer(node.0, Message::Time(tell));
        }
        self
    }

    fn start(
        id: NodeId,
        settings: Settings,
        incarnation: u32,
        disk: MemoryDisk,
        detector: ScriptedDetector,
        ms: u64,
    ) -> Self {
        let (mut replica, mut recovered) = open(&disk, id);
        // Format a new node's disk before its first boot, as a real driver does.
        if incarnation == 1 && recovered.content.is_none() {
            recovered.content = Some(replica.format().unwrap());
        }
        let parts = Parts {
            clock: Box::new(Hlc::starting_after(recovered.stamp)),
            detector: Box::new(detector.clone()),
            reads: None,
            hints: Box::new(HintWindow(settings.hint_window)),
            whole: None,
        };
        let boot = Boot {
            id,
            incarnation,
            settings: settings.clone(),
            shape: replica.topology_view().clone(),
            parts,
            recovered,
        };
        let mut out = Outbox::default();
        let node = Node::boot(boot, at(ms, 0), &mut out);
        let mut one = Self {
            node,
            replica,
            disk,
            id,
            settings,
            incarnation,
            detector,
            ms,
            skew_ms: 0,
            waiting: VecDeque::new(),
            armed: BTreeMap::new(),
            at_boot: NodeOutputs(Vec::new()),
        };
        one.at_boot = NodeOutputs(one.execute(out));
        one.run_disk();
        one
    }

    fn execute(&mut self, mut out: Outbox) -> Vec<Output> {
        let mut outputs = Vec::new();
        for output in out.drain() {
            match output {
                Output::Store(id, op) => self.waiting.push_back((id, op)),
                Output::Arm(timer, at) => drop(self.armed.insert(timer, at)),
                Output::Cancel(timer) => {
                    assert!(
                        self.armed.remove(&timer).is_some(),
                        "{timer:?} was not armed"
                    );
                }
                other => outputs.push(other),
            }
        }
        outputs
    }

    pub(crate) fn handle(&mut self, input: Input) -> NodeOutputs {
        let mut out = Outbox::default();
        self.node.handle(at(self.ms, self.skew_ms), input, &mut out);
        NodeOutputs(self.execute(out))
    }

    pub(crate) fn peer(&mut self, from: u32, message: Message) -> NodeOutputs {
        let epoch = self.node.epoch();
        self.handle(Input::Peer(NodeId(from), epoch, message))
    }

    pub(crate) fn command(&mut self, command: AdminCommand) -> NodeOutputs {
        self.handle(Input::Admin(command))
    }

    /// Runs all queued storage operations, including any that their completions trigger.
    pub(crate) fn run_disk(&mut self) -> NodeOutputs {
        let mut outputs = Vec::new();
        while !self.waiting.is_empty() {
            outputs.extend(self.run_one().0);
        }
        NodeOutputs(outputs)
    }

    /// Fails the oldest queued storage operation with `error`.
    pub(crate) fn disk_fails(&mut self, error: crate::Error) -> NodeOutputs {
        let (id, _) = self
            .waiting
            .pop_front()
            .expect("nothing waits for the disk");
        self.handle(Input::Stored(id, StoreResult::Failed(error)))
    }

    /// Runs the oldest queued storage operation, syncs it, and delivers its result to the node.
    pub(crate) fn run_one(&mut self) -> NodeOutputs {
        let (id, op) = self
            .waiting
            .pop_front()
            .expect("nothing waits for the disk");
        let (result, disk) = self.replica.execute(op);
        if disk == Disk::Dirty {
            self.replica.sync().unwrap();
        }
        self.handle(Input::Stored(id, result))
    }

    /// Advances time by `ms` milliseconds, firing each timer when it is due.
    pub(crate) fn pass(&mut self, ms: u64) -> NodeOutputs {
        let (end, mut outputs) = (self.ms + ms, Vec::new());
        loop {
            let due = self.armed.iter().map(|(timer, at)| (*at, *timer)).min();
            let Some((when, timer)) = due.filter(|(when, _)| *when <= at(end, 0).mono) else {
                break;
            };
            self.ms = self.ms.max(when.0.div_ceil(1_000_000));
            self.armed.remove(&timer);
            outputs.extend(self.handle(Input::Timer(timer)).0);
        }
        self.ms = end;
        NodeOutputs(outputs)
    }

    /// Sets whether the failure detector reports `node` as dead or alive.
    pub(crate) fn sees(&mut self, node: u32, liveness: Liveness) {
        match liveness {
            Liveness::Dead => self.detector.0.fetch_or(1 << node, Ordering::Relaxed),
            _ => self.detector.0.fetch_and(!(1 << node), Ordering::Relaxed),
        };
    }

    pub(crate) fn ask(&mut self, id: u64, request: Request) -> NodeOutputs {
        self.handle(Input::Client(RequestId(id), request))
    }

    /// Sends a client put of `value` under [`KEY`], and runs storage operations until the write is durable locally.
    pub(crate) fn put(&mut self, id: u64, value: &'static str) -> NodeOutputs {
        let mut outputs = self.ask(id, put(value)).0;
        outputs.extend(self.run_disk().0);
        NodeOutputs(outputs)
    }

    /// Returns the cell stored under [`KEY`] on the node's disk.
    pub(crate) fn held(&self) -> Cell {
        self.replica.cell(&KEY).unwrap()
    }

    /// Returns the number of hints on disk for the target `node`.
    pub(crate) fn hints_for(&self, node: u32) -> usize {
        self.replica
            .hint_counts()
            .get(&NodeId(node))
            .map_or(0, |kept| kept.count)
    }

    /// Sets the node's hint counts as if it had recovered them from disk at boot.
    pub(crate) fn finds_hints(&mut self, hints: BTreeMap<NodeId, HintCount>) {
        self.node.protocols.hints.set_counts(&hints);
    }

    pub(crate) fn now(&self) -> Now {
        at(self.ms, self.skew_ms)
    }
}

fn open(disk: &MemoryDisk, id: NodeId) -> (Replica, Recovered) {
    let keys = Keyspace::new(placement(), tables(), None);
    let store = Store::open(Arc::new(disk.clone()), Options::small()).unwrap();
    Replica::open(store, id, keys).unwrap()
}

fn at(ms: u64, skew_ms: i64) -> Now {
    Now {
        mono: Mono(ms * 1_000_000),
        wall: Wall((WALL_MS + ms).saturating_add_signed(skew_ms)),
    }
}

/// Returns a request for [`KEY`] that needs responses from two replicas.
pub(crate) fn request(kind: RequestKind) -> Request {
    Request {
        key: KEY,
        kind,
        level: Level::Count(2),
        timeout: Duration::from_millis(TIMEOUT_MS),
        pinned: crate::base::id::Nodes::new(),
        floor: Context::default(),
        token: None,
        ttl: None,
    }
}

pub(crate) fn put(value: &'static str) -> Request {
    request(RequestKind::Put {
        value: Bytes::from_static(value.as_bytes()),
        context: Context::default(),
    })
}

pub(crate) fn get() -> Request {
    request(RequestKind::Get)
}

#[test]
fn the_fixture_key_is_replicated_on_the_first_three_nodes() {
    let all = placement().owners(crate::node::client_key(&KEY), 5);
    assert_eq!(all, [1, 2, 3, 4, 5].map(NodeId));
}
