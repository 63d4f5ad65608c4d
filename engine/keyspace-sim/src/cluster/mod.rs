//! A simulated cluster: real sessions, hosts and stores, on virtual time, disks and links. Its methods panic if a node
//! fails in a way that no injected fault explains.

mod connections;
mod driver;
mod links;
mod loader;
mod storage;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use kvorum::base::mutant::Mutant;
use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::replication::{GroupRole, ReplicaId};
use kvorum::storage::{Options, ScrubCursor, Store};
use kvorum::vfs::{MemoryDisk, Vfs as _};
use kvorum::{Error, NodeId};
use kvorum_keyspace::host::{HostOptions, ShardHost};
use kvorum_keyspace::session::ClientSessions;
use kvorum_keyspace::shard::create_shards;

pub use self::connections::{Connection, format_reply};
use self::links::OrderedLinks;
use self::loader::SimLoader;
use self::storage::SimStorage;

const RUNNING: &str = "the node must be running";
const HEALTHY_DISK: &str = "the disk must be healthy";
const MILLISECOND: u64 = 1_000_000;
pub const START_WALL_MS: u64 = 1_800_000_000_000;

pub struct Process {
    pub host: ShardHost,
    pub store: Arc<Store>,
    pub sessions: ClientSessions,
    storage: SimStorage,
    has_input: bool,
    loader: Arc<SimLoader>,
}

#[derive(Default)]
pub struct Machine {
    pub disk: MemoryDisk,
    pub process: Option<Process>,
    pub is_paused: bool,
    pub skew_ms: i64,
    /// How long an fsync takes, at most.
    pub sync_ms: u64,
    pub generation: u64,
    /// Whether a bit has been flipped on the current disk.
    pub has_flipped_bit: bool,
}

pub struct Sim {
    pub rng: Rng,
    pub now_ms: u64,
    pub machines: BTreeMap<u32, Machine>,
    pub members: BTreeSet<u32>,
    /// The pairs of sender and recipient whose messages are dropped.
    pub cut: BTreeSet<(u32, u32)>,
    pub loss: f64,
    pub delay_ms: u64,
    /// Whether each turn of a node takes a millisecond. Otherwise turns take no time.
    pub has_slow_turns: bool,
    /// Whether the nodes that start from now on fsync each log entry.
    pub fsyncs_entries: bool,
    pub password: Option<Bytes>,
    shards: usize,
    store_options: fn() -> Options,
    /// Whether a node without input sleeps until `ShardHost::wake_at`, as on the live server. Otherwise it takes a turn
    /// every millisecond, so that a test can change its host directly.
    pub(crate) sleeps_when_idle: bool,
    pub(crate) has_background_io: bool,
    /// The bug that nodes get when they start.
    pub(crate) mutant: Option<Mutant>,
    pub(crate) links: OrderedLinks,
    /// The number of snapshot pieces that nodes have received.
    pub(crate) snapshot_pieces: u64,
    /// The sender and the recipient of the latest snapshot piece.
    pub(crate) snapshot_link: Option<(u32, u32)>,
    /// The nodes that report trouble with their disks, each with the time at which it began.
    pub(crate) degraded_since_ms: BTreeMap<u32, u64>,
    last_client: u64,
    default_connection: Option<Connection>,
}

impl Sim {
    /// One node with an instant disk, for tests of commands.
    pub fn single_node() -> Self {
        Self::with_store_options(1, 1, 0, Options::default)
    }

    /// Three nodes that have elected their leaders.
    pub fn three_nodes(shards: usize) -> Self {
        let mut sim = Self::new(3, shards, 7);
        sim.run_until(Self::has_membership_converged);
        sim.run_ms(200);
        sim
    }

    pub fn new(nodes: u32, shards: usize, seed: u64) -> Self {
        Self::with_store_options(nodes, shards, seed, || Options {
            memtable_bytes: 64 << 10,
            ..Options::default()
        })
    }

    pub fn with_store_options(
        nodes: u32,
        shards: usize,
        seed: u64,
        store_options: fn() -> Options,
    ) -> Self {
        let mut sim = Self {
            rng: Rng::from_seed(seed),
            now_ms: 0,
            machines: BTreeMap::new(),
            members: (1..=nodes).collect(),
            cut: BTreeSet::new(),
            loss: 0.0,
            delay_ms: 1,
            has_slow_turns: false,
            fsyncs_entries: true,
            password: None,
            shards,
            store_options,
            sleeps_when_idle: false,
            has_background_io: true,
            mutant: None,
            links: OrderedLinks::new(Rng::from_seed(seed).fork()),
            snapshot_pieces: 0,
            snapshot_link: None,
            degraded_since_ms: BTreeMap::new(),
            last_client: 0,
            default_connection: None,
        };
        let voters: Vec<_> = (1..=nodes)
            .map(|node| ReplicaId {
                node: NodeId(node),
                generation: 0,
            })
            .collect();
        for node in 1..=nodes {
            let disk = sim.machine_mut(node).disk.clone();
            create_shards(
                &Store::open(Arc::new(disk), store_options()).expect(HEALTHY_DISK),
                shards,
                &voters,
            )
            .expect(HEALTHY_DISK);
            sim.start_node(node);
        }
        sim
    }

    pub fn machine_mut(&mut self, node: u32) -> &mut Machine {
        self.machines.entry(node).or_default()
    }

    pub fn host(&self, node: u32) -> &ShardHost {
        &self.machines[&node].process.as_ref().expect(RUNNING).host
    }

    pub fn start_node(&mut self, node: u32) {
        let options = HostOptions {
            id: ReplicaId {
                node: NodeId(node),
                generation: self.machine_mut(node).generation,
            },
            shards: self.shards,
            heartbeat: Duration::from_millis(50),
            election: Duration::from_millis(750),
            timeout: Duration::from_secs(3),
            fsyncs_entries: self.fsyncs_entries,
            kept_log_percent: if self.members.len() > 1 { 1 } else { 100 },
            seed: self.rng.next_u64(),
        };
        let disk = Arc::new(self.machine_mut(node).disk.clone());
        let opened = Store::open(disk, (self.store_options)())
            .map(Arc::new)
            .and_then(|store| {
                Ok((
                    ShardHost::open_with_mutant(
                        &store,
                        options,
                        Mono(self.now_ms * MILLISECOND),
                        self.mutant,
                    )?,
                    store,
                ))
            });
        let (mut host, store) = match opened {
            Err(Error::Corruption { .. }) => return self.replace_corrupt_store(node),
            opened => opened.expect("an undamaged store must open"),
        };
        let (storage, loader) = (SimStorage::new(&store), Arc::new(SimLoader::default()));
        if self.has_background_io {
            host.use_background_io(&storage.writes, loader.clone());
        }
        let sessions = ClientSessions::new(self.password.clone());
        self.machine_mut(node).process = Some(Process {
            host,
            store,
            sessions,
            storage,
            has_input: false,
            loader,
        });
        self.links.discard_unread_where(|_, to| to == node);
        for other in self.machines.keys().copied().collect::<Vec<_>>() {
            self.break_connection(node, other);
        }
    }

    /// Breaks the connection that carries the messages of `from` to `to`. Those on their way are lost, and `to` notices.
    pub fn break_connection(&mut self, from: u32, to: u32) {
        self.links
            .discard_unread_where(|sender, recipient| (sender, recipient) == (from, to));
        if let Some(process) = self.machine_mut(to).process.as_mut().filter(|_| from != to) {
            process.has_input = true;
            process.host.peer_reconnected(NodeId(from));
        }
    }

    /// Makes a node report a slow disk from now on, and a stalled one a little later. Its cache misses park their commands.
    pub fn degrade_disk(&mut self, node: u32) {
        self.degraded_since_ms.entry(node).or_insert(self.now_ms);
    }

    /// Undoes [`degrade_disk`](Self::degrade_disk).
    pub fn restore_disk(&mut self, node: u32) {
        self.degraded_since_ms.remove(&node);
    }

    /// Makes the nodes that start from now on read and write their stores themselves.
    pub fn disable_background_io(&mut self) {
        self.has_background_io = false;
    }

    /// Like [`crash`](Self::crash), but the other nodes see the connections close, as they do after `kill -9`.
    pub fn kill(&mut self, node: u32) {
        self.crash(node);
        self.links.discard_unread_where(|from, _| from == node);
        for process in self
            .machines
            .values_mut()
            .filter_map(|it| it.process.as_mut())
        {
            process.has_input = true;
            process.host.peer_disconnected(NodeId(node));
        }
    }

    /// Cuts a node's power, which loses some or all of the writes that weren't fsynced.
    pub fn crash(&mut self, node: u32) {
        let machine = self.machines.get_mut(&node).expect("the node must exist");
        machine.disk.crash(&mut self.rng);
        (machine.process, machine.is_paused) = (None, false);
    }

    pub fn lose_disk(&mut self, node: u32) {
        self.crash(node);
        let machine = self.machine_mut(node);
        machine.disk = MemoryDisk::new();
        machine.generation += 1;
        machine.has_flipped_bit = false;
    }

    pub fn process_mut(&mut self, node: u32) -> &mut Process {
        self.machine_mut(node).process.as_mut().expect(RUNNING)
    }

    /// Compacts a running node's store, flips a bit in its first SSTable, and returns that file's name. `choose` picks
    /// the byte.
    pub fn flip_sstable_bit(&mut self, node: u32, choose: impl FnOnce(&[u8]) -> usize) -> String {
        let store = &self.process_mut(node).store;
        store
            .compact(b"", None)
            .and_then(|()| store.settle())
            .expect(HEALTHY_DISK);
        let disk = self.machine_mut(node).disk.clone();
        let listed = kvorum::storage::manifest::Manifest::inspect(&disk).expect(HEALTHY_DISK);
        let name = kvorum::storage::table::table_file_name(
            listed
                .levels
                .tables()
                .next()
                .expect("compaction must leave an SSTable")
                .1
                .id,
        );
        let mut file = disk.open(&name).expect(HEALTHY_DISK);
        let bytes = file.read_all().expect(HEALTHY_DISK);
        let at = choose(&bytes);
        file.write_at(at as u64, &[bytes[at] ^ 4])
            .expect(HEALTHY_DISK);
        file.sync().expect(HEALTHY_DISK);
        self.machine_mut(node).has_flipped_bit = true;
        name
    }

    /// Scrubs a node's store up to the first damaged SSTable.
    pub fn scrub(&mut self, node: u32) {
        let mut cursor = ScrubCursor::default();
        while let Ok(Some(_)) = self
            .process_mut(node)
            .store
            .scrub_step(&mut cursor, 1 << 20)
        {}
    }

    /// Checks the store too, because the host only learns what a scrub has found in its next turn.
    pub(crate) fn has_known_damage(&self, node: u32) -> bool {
        let process = self.machines[&node].process.as_ref().expect(RUNNING);
        process.host.damage_description().is_some() || process.store.first_corruption().is_some()
    }

    fn replace_corrupt_store(&mut self, node: u32) {
        assert!(self.machine_mut(node).has_flipped_bit, "n{node} is intact");
        self.kill(node);
        self.lose_disk(node);
        self.start_node(node);
    }

    pub fn isolate(&mut self, node: u32) {
        self.cut.extend(
            self.machines
                .keys()
                .flat_map(|other| [(node, *other), (*other, node)]),
        );
    }

    /// Returns `node` if it is a member, or else the next member in cyclic order.
    pub(crate) fn member_at_or_after(&self, node: u32) -> u32 {
        let next = self.members.range(node..).next();
        *next
            .or(self.members.first())
            .expect("a cluster must have a member")
    }

    /// Returns the leader with the highest term.
    pub fn leader(&self, shard: usize) -> Option<u32> {
        let running = self
            .machines
            .iter()
            .filter_map(|(node, machine)| Some((*node, machine.process.as_ref()?)));
        let statuses =
            running.map(|(node, process)| (node, process.host.replicas()[shard].status()));
        let leaders = statuses.filter(|(_, status)| status.role == GroupRole::Leader);
        leaders
            .max_by_key(|(_, status)| status.hard.term)
            .map(|(node, _)| node)
    }

    /// Returns whether the voters of every shard are exactly the wanted members, with their current disks.
    pub fn has_membership_converged(&self) -> bool {
        let id = |node: &u32| ReplicaId {
            node: NodeId(*node),
            generation: self.machines[node].generation,
        };
        (0..self.shards).all(|shard| {
            self.leader(shard).is_some_and(|leader| {
                let config = self.host(leader).replicas()[shard].members();
                config.learners.is_empty()
                    && config
                        .voters
                        .iter()
                        .copied()
                        .eq(self.members.iter().map(id))
            })
        })
    }

    pub fn run_ms(&mut self, ms: u64) {
        (0..ms).for_each(|_| self.advance_one_ms());
    }

    #[track_caller]
    pub fn run_until(&mut self, holds: impl Fn(&Self) -> bool) {
        let until = self.now_ms + 60_000;
        while !holds(self) {
            assert!(
                self.now_ms < until,
                "the condition didn't come true within a simulated minute"
            );
            self.advance_one_ms();
        }
    }

    /// Advances the time by one millisecond.
    pub fn advance_one_ms(&mut self) {
        self.now_ms += 1;
        for node in self.machines.keys().copied().collect::<Vec<_>>() {
            self.run_node(node);
        }
    }
}
