//! A copy of the examples in the API documentation of `kvorum`, `kvorum-storage` and `kvorum-replication`, as of 0.5.0.
//!
//! The doctests run today's examples, which change together with the code. These only have to compile. Change one only
//! together with an upgrade step in the changelog.

#![allow(unused, clippy::all, clippy::unwrap_used, reason = "these are copies")]

type Outcome = Result<(), Box<dyn std::error::Error>>;

fn base_shrink() {
    use kvorum::base::shrink::shrink_list;
    let fails = |rest: &[u32]| Ok::<bool, ()>(rest.contains(&7) && rest.contains(&40));
    assert_eq!(
        shrink_list((0..100).collect(), 0, 1_000, fails),
        Ok(vec![7, 40])
    );
}

fn node_crdt() -> Outcome {
    use kvorum::NodeId;
    use kvorum::causal::{Actor, Dot, Stamp};
    use kvorum::crdt::{Change, Kind, Origin, State, join};
    let origin = |node| Origin {
        dot: Dot {
            actor: Actor {
                node: NodeId(node),
                incarnation: 1,
                epoch: 0,
            },
            counter: 1,
        },
        stamp: Stamp {
            wall_ms: 1,
            logical: 0,
            node: NodeId(node),
        },
        token: None,
    };
    let mut left = State::empty(Kind::PnCounter);
    let mut right = left.clone();
    left.apply(&Change::Add(5), &origin(1))?;
    right.apply(&Change::Add(-2), &origin(2))?;
    let both = join(Kind::PnCounter, [left.encode(), right.encode()].iter())?;
    assert_eq!(both.values(), ["3"]);
    Ok(())
}

fn node_crdt_replica() -> Outcome {
    use kvorum::NodeId;
    use kvorum::crdt::{Change, Kind, StateReplica};
    let mut ann = StateReplica::new(Kind::OrSet, NodeId(1));
    let mut bob = StateReplica::new(Kind::OrSet, NodeId(2));
    ann.change(&Change::Insert("milk".into()))?;
    bob.merge(&ann)?;
    bob.change(&Change::Remove("milk".into()))?;
    ann.change(&Change::Insert("milk".into()))?; // Bob has not seen this one.
    bob.merge(&ann)?;
    assert_eq!(bob.values(), ["milk"]);
    Ok(())
}

fn node_membership_phi_accrual() {
    use core::time::Duration;
    use kvorum::base::time::Mono;
    use kvorum::membership::{PhiDetector, PhiSettings};
    let second = Duration::from_secs(1);
    let mut peer = PhiDetector::new(&PhiSettings::default(), Mono(0));
    let mut now = Mono(0);
    for _ in 0..100 {
        now = now.after(second);
        peer.heartbeat(now);
    }
    assert!(peer.phi(now.after(Duration::from_millis(18_400))) < 8.0);
    assert!(peer.phi(now.after(Duration::from_millis(18_500))) > 8.0);
}

fn node_replica_merkle_merkle_tree() {
    use kvorum::node::MerkleTree;
    let (mut mine, mut theirs) = (MerkleTree::default(), MerkleTree::default());
    for number in 0..10_000_u32 {
        mine.put(&number.to_be_bytes(), b"milk");
        theirs.put(
            &number.to_be_bytes(),
            if number == 7 { b"eggs" } else { b"milk" },
        );
    }
    let (keys, hashes) = mine.differing(&theirs);
    assert!(keys.contains(&7_u32.to_be_bytes().to_vec().into()));
    assert!(keys.len() < 40 && hashes == 1 + 32 + 32);
}

fn node_ring_bounded() -> Outcome {
    use kvorum::ring::{BoundedLoads, Member, Ring};
    use kvorum::{NodeId, Zone};
    let members = (1..=5)
        .map(|id| Member {
            node: NodeId(id),
            zone: Zone(1),
            weight: 1,
        })
        .collect();
    let mut loads = BoundedLoads::new(Ring::new(members, 1, 7)?, 25)?;
    for key in 0..1_000_u32 {
        loads.insert(&key.to_le_bytes())?;
    }
    assert_eq!(loads.capacity(NodeId(1)), 250, "1.25 means of 200 keys");
    assert!(loads.loads().values().all(|load| *load <= 250));
    Ok(())
}

fn node_ring_hash_ring() -> Outcome {
    use kvorum::ring::{Member, Placement, Ring};
    use kvorum::{NodeId, Zone};
    let members = (1..=5)
        .map(|id| Member {
            node: NodeId(id),
            zone: Zone(1),
            weight: 1,
        })
        .collect();
    let ring = Ring::new(members, 64, 7)?;
    let owners = ring.owners(b"cart", 3);
    assert_eq!(owners.len(), 3);
    let smaller = ring.without(owners[0])?;
    assert_eq!(
        smaller.owners(b"cart", 2),
        &owners[1..],
        "the others keep their places"
    );
    Ok(())
}

fn node_ring_names() -> Outcome {
    use kvorum::ring::NodeNames;
    let mut names = NodeNames::default();
    let eu = names.id("cache-eu-1")?;
    assert_eq!(names.name(eu), "cache-eu-1");
    assert_eq!(names.id("n7")?, kvorum::NodeId(7));
    Ok(())
}

fn node_ring_partitions() -> Outcome {
    use kvorum::ring::{Member, Partitions, Placement};
    use kvorum::{NodeId, Zone};
    let members = (1..=5)
        .map(|id| Member {
            node: NodeId(id),
            zone: Zone(1),
            weight: 1,
        })
        .collect();
    let partitions = Partitions::new(members, 100, 3)?;
    let first_of = |node| {
        partitions
            .lists()
            .iter()
            .filter(|list| list[0] == node)
            .count()
    };
    assert_eq!(first_of(NodeId(4)), 20);
    assert_eq!(
        partitions.owners(b"cart", 3),
        partitions.lists()[partitions.partition(b"cart")].to_vec()
    );
    Ok(())
}

fn node_ring_slots() {
    use kvorum::ring::slot;
    assert_eq!(slot(b"cart"), 15_997);
    assert_eq!(
        slot(b"{alice}:cart"),
        slot(b"{alice}:orders"),
        "one tag, one slot"
    );
}

fn replication() {
    use bytes::Bytes;
    use kvorum::replication::{
        DurableState, GroupConfig, GroupOptions, GroupRole, LogPosition, Raft, Ready, ReplicaId,
        Replicator,
    };
    use kvorum_base::{NodeId, base::time::Mono};
    use std::time::Duration;
    let ids = [1, 2, 3].map(|n| ReplicaId {
        node: NodeId(n),
        generation: 0,
    });
    let options = GroupOptions {
        heartbeat: Duration::from_millis(100),
        election: Duration::from_millis(500),
        pre_vote: true,
        check_quorum: true,
        lease_reads: false,
        min_replicas: 0,
        seed: 7,
        mutant: None,
    };
    let state = DurableState {
        base: LogPosition { term: 0, index: 1 },
        applied: 1,
        config: GroupConfig {
            voters: ids.into_iter().collect(),
            ..GroupConfig::default()
        },
        ..DurableState::default()
    };
    let now = Mono(0);
    let mut replicas = ids.map(|id| Raft::new(id, options, state.clone(), now));
    let run = |replicas: &mut [Raft; 3]| {
        for i in (0..3).cycle().take(30) {
            let mut ready = Ready::default();
            replicas[i].ready(now, &mut ready);
            for (to, message) in ready.messages.into_iter().chain(ready.heartbeats) {
                replicas[to.node.0 as usize - 1].step(now, ids[i], message);
            }
            if let Some(write) = ready.write {
                replicas[i].persisted(now, write.id);
            }
        }
    };
    replicas[0].campaign(now);
    run(&mut replicas);
    assert_eq!(replicas[0].status().role, GroupRole::Leader);
    let position = replicas[0]
        .propose(now, Bytes::from("put cart milk"))
        .unwrap();
    run(&mut replicas);
    assert_eq!(replicas[0].status().commit, position.index);
}

fn script_draw_intervals() {
    use kvorum::draw::{IntervalPanel, IntervalRow, intervals_svg};
    let row = |label: &str, mean| IntervalRow {
        label: label.to_owned(),
        mean,
        error: 0.02,
    };
    let panel = IntervalPanel {
        title: "Day 30".to_owned(),
        rows: vec![row("with", 0.9), row("without", 0.4)],
    };
    assert!(intervals_svg("Recall", &[panel]).contains("90.0%"));
}

fn script_draw_ring_svg() -> Outcome {
    use kvorum::draw::ring_svg;
    use kvorum::ring::{Member, Ring};
    use kvorum::{NodeId, Zone};
    let members = (1..=5)
        .map(|id| Member {
            node: NodeId(id),
            zone: Zone(1),
            weight: 1,
        })
        .collect();
    let svg = ring_svg(&Ring::new(members, 8, 7)?, Some((b"cart", 3)));
    assert!(svg.starts_with("<svg"));
    Ok(())
}

fn script_draw_spacetime_paint() {
    use kvorum::NodeId;
    use kvorum::draw::{SpacetimeOptions, spacetime_svg};
    use kvorum::sim::trace::Trace;
    let trace = Trace::new(vec![NodeId(1), NodeId(2)]);
    let svg = spacetime_svg(&trace, &SpacetimeOptions::default());
    assert!(svg.contains("Nothing happened"));
}

fn script_draw_timeline_timeline_svg() {
    use kvorum::check::History;
    use kvorum::draw::timeline_svg;
    assert!(timeline_svg(&History::default(), &[]).contains("No requests were made"));
}

fn script_draw_timeline_timeline_text() {
    use kvorum::check::History;
    use kvorum::draw::timeline_text;
    assert!(timeline_text(&History::default(), &[], 80).contains("no requests were made"));
}

fn script_mode() -> Outcome {
    use kvorum::node::ReplicationMode;
    use kvorum::script::{RunOptions, override_mode};
    let script = override_mode(
        "cluster nodes=3 sloppy=on\nput cart milk -> ok",
        ReplicationMode::Raft,
    );
    assert_eq!(script.ignored(), ["sloppy=on"]);
    assert!(script.run("demo.kv", &RunOptions::default())?.passed());
    Ok(())
}

fn script() -> Outcome {
    use kvorum::script::{RunOptions, run};
    let report = run(
        "demo.kv",
        "cluster nodes=3 seed=1\nput cart milk\nget cart -> milk",
        &RunOptions::default(),
    )?;
    assert!(report.passed());
    Ok(())
}

fn script_2() -> Outcome {
    use kvorum::check::CheckVerdict;
    use kvorum::script::{RunOptions, run_typed};
    let (_, results) = run_typed(
        "demo.kv",
        "put cart milk\nget cart\nexpect sessions",
        &RunOptions::default(),
    )?;
    assert_eq!(results[1].values(), ["milk"]);
    assert_eq!(results[2].verdict(), Some(CheckVerdict::Unknown));
    Ok(())
}

fn script_session() -> Outcome {
    use kvorum::script::{RunOptions, Session};
    let mut session = Session::new(&RunOptions::default());
    session.execute("demo.kv", 1, "cluster nodes=5 seed=7")?;
    session.execute("demo.kv", 2, "put cart milk")?;
    let step = session
        .execute("demo.kv", 3, "get cart -> milk")?
        .expect("the line has a command");
    assert!(step.ok);
    Ok(())
}

fn sim_blocking_checks() -> Outcome {
    use kvorum::blocking::CheckKind;
    use kvorum::script::{RunOptions, run};
    let script = "table sets conflict=orset\nput name ann\nadd cart milk table=sets";
    let cluster = run("cart.kv", script, &RunOptions::default())?.cluster;
    assert!(cluster.check_linearizable().is_ok());
    assert_eq!(
        cluster.skipped(CheckKind::Linearizable),
        ["CRDTs (key cart)"]
    );
    Ok(())
}

fn sim_blocking_cluster() -> Outcome {
    use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
    let mut cluster = Cluster::simulated(ClusterConfig {
        seed: 7,
        ..ClusterConfig::default()
    })?;
    let seen = cluster.put(b"cart", b"milk", &PutOptions::default())?;
    cluster.put(
        b"cart",
        b"eggs",
        &PutOptions {
            context: Some(seen),
            ..PutOptions::default()
        },
    )?;
    assert_eq!(
        cluster.get(b"cart", &GetOptions::default())?.values,
        [b"eggs".as_slice()]
    );
    Ok(())
}

fn sim_blocking_data_services() -> Outcome {
    use kvorum::blocking::{ServiceCommand, TransactionItem};
    use kvorum::node::Edit;
    use kvorum::script::{RunOptions, run};
    let mut cluster = run(
        "bank.kv",
        "cluster mode=raft\nput alice 100",
        &RunOptions::default(),
    )?
    .cluster;
    let items = vec![
        TransactionItem::new("alice", Some(Edit::Add(-30))),
        TransactionItem::new("bob", Some(Edit::Add(30))),
    ];
    cluster.services().run(ServiceCommand::Transact {
        items,
        token: None,
        timeout: None,
    })?;
    assert_eq!(cluster.get(b"alice", &Default::default())?.values, ["70"]);
    Ok(())
}

fn sim_blocking_leaders() -> Outcome {
    use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
    use kvorum::node::{LeaderSettings, ReplicationMode};
    let leaders = LeaderSettings::of(ReplicationMode::Raft);
    let mut cluster = Cluster::simulated(ClusterConfig {
        leaders,
        ..ClusterConfig::default()
    })?;
    cluster.put(b"cart", b"milk", &PutOptions::default())?;
    let old = cluster.leader(b"cart")?;
    cluster.kill(old)?;
    assert_ne!(cluster.leader(b"cart")?, old);
    assert_eq!(
        cluster.get(b"cart", &GetOptions::default())?.values,
        [b"milk".as_slice()]
    );
    Ok(())
}

fn sim_blocking_lease() -> Outcome {
    use core::time::Duration;
    use kvorum::Code;
    use kvorum::blocking::{Cluster, ClusterConfig, Conflict, PutOptions};
    #[derive(Default)]
    struct File {
        newest: u64,
        text: String,
    }
    impl File {
        fn write(&mut self, token: u64, text: &str) -> bool {
            if token < self.newest {
                return false;
            }
            (self.newest, self.text) = (token, text.to_owned());
            true
        }
    }
    let config = ClusterConfig {
        conflict: Conflict::Cas,
        seed: 7,
        ..ClusterConfig::default()
    };
    let (mut cluster, mut file) = (Cluster::simulated(config)?, File::default());
    let (ttl, usual) = (Duration::from_secs(10), PutOptions::default());
    let ann = cluster.acquire_lease("file", "ann", ttl, &usual)?;
    assert!(file.write(ann.token, "by ann"));
    let refused = cluster
        .acquire_lease("file", "bob", ttl, &usual)
        .unwrap_err();
    assert_eq!(refused.code(), Code::Conflict);
    assert!(refused.to_string().contains("found 'ann'"));
    cluster.run_for(Duration::from_secs(11))?; // Ann is paused.
    let bob = cluster.acquire_lease("file", "bob", ttl, &usual)?;
    assert!(bob.token > ann.token && file.write(bob.token, "by bob"));
    assert!(!file.write(ann.token, "by ann again")); // Ann resumes, unaware that her lease expired.
    assert_eq!(
        cluster.renew_lease(&ann, ttl, &usual).unwrap_err().code(),
        Code::Conflict
    );
    assert_eq!(file.text, "by bob");
    Ok(())
}

fn sim_counts() {
    use kvorum::sim::{FaultCounts, FaultKind};
    let counts = FaultCounts::default();
    assert_eq!(counts.count(FaultKind::Kill), 0);
    assert!(counts.iter().all(|(_, count)| count == 0));
}

fn overview() -> Outcome {
    use kvorum::blocking::{Cluster, ClusterConfig, GetOptions, PutOptions};
    let mut cluster = Cluster::simulated(ClusterConfig {
        nodes: 5,
        seed: 7,
        ..ClusterConfig::default()
    })?;
    cluster.put(b"cart", b"milk", &PutOptions::default())?;
    let read = cluster.get(b"cart", &GetOptions::default())?;
    assert_eq!(read.values, [b"milk".as_slice()]);
    Ok(())
}

fn storage_cache() {
    use bytes::Bytes;
    use kvorum::storage::cache::{BlockCache, CachePolicy};
    let cache = BlockCache::new(1 << 20, CachePolicy::default());
    cache.insert(7, 4096, Bytes::from_static(b"a block"));
    assert_eq!(cache.get(7, 4096).as_deref(), Some(b"a block".as_slice()));
    assert_eq!(cache.get(7, 0), None);
}

fn storage_expiry_cache() -> Outcome {
    use kvorum::expiry::NEVER_MS;
    use kvorum::expiry::cache::{ByteCache, CacheConfig};
    let mut cache = ByteCache::new(CacheConfig::default())?;
    cache.put(b"session", b"alice", 1_000, 0)?;
    cache.put(b"page", b"<html>", NEVER_MS, 0)?;
    assert_eq!(cache.get(b"session", 999), Some(b"alice".as_slice()));
    assert_eq!(cache.get(b"session", 1_000), None);
    assert_eq!(cache.stats().expired_lazily, 1);
    Ok(())
}

fn storage_expiry_policy() {
    use kvorum::expiry::NEVER_MS;
    use kvorum::expiry::policy::{EvictionPolicy, Item, Lru};
    let item = |key_hash| Item {
        key_hash,
        weight_bytes: 1,
        deadline_ms: NEVER_MS,
    };
    let mut policy: Box<dyn EvictionPolicy> = Box::new(Lru::default());
    policy.on_insert(0, item(10), 0);
    policy.on_insert(1, item(11), 0);
    policy.on_hit(0, 0);
    let victim = policy.victim(item(12), 0).expect("two slots are taken");
    assert_eq!(victim, 1, "slot 0 was used since");
    assert!(policy.admit(item(12), victim));
    policy.on_evict(victim);
    policy.on_insert(victim, item(12), 0);
}

fn storage_expiry_wheel() {
    use kvorum::expiry::wheel::Wheel;
    let mut wheel = Wheel::new(0);
    wheel.insert(5_000, 1);
    wheel.insert(20, 2);
    wheel.insert(20, 3);
    assert_eq!(wheel.advance(19), []);
    assert_eq!(wheel.advance(20), [2, 3]);
    assert!(wheel.cancel(1));
    assert_eq!(wheel.advance(6_000), []);
}

fn storage_live() -> Outcome {
    use kvorum::storage::{Durability, Options, WriteBatch};
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("cart.store");
    let store = kvorum::live::open(&path, Options::default())?;
    store.put(b"cart", b"milk")?; // The write is fsynced before this returns.
    let mut batch = WriteBatch::new();
    batch.put("cart", "eggs").delete("wishlist");
    store.write(&batch, Durability::Os)?; // Atomic. Survives a process crash, but not a power failure.
    assert_eq!(store.get(b"cart")?.as_deref(), Some(&b"eggs"[..]));
    store.close()?;
    Ok(())
}

fn storage_options() {
    use kvorum::base::time::Wall;
    use kvorum::storage::{Clock, ManualClock};
    let clock = ManualClock::default();
    clock.set(Wall(1_000));
    assert_eq!(clock.now(), Wall(1_000));
}

fn storage_options_2() {
    use kvorum::storage::compact::SizeTieredOptions;
    use kvorum::storage::{Compaction, FilterBits, Options};
    let many_writes = Options {
        memtable_bytes: 128 << 20,
        compaction: Compaction::SizeTiered(SizeTieredOptions::default()),
        filter_bits: FilterBits::Monkey(10.0),
        ..Options::default()
    };
}

fn storage() -> Outcome {
    use kvorum::storage::{Durability, Options, Store, WriteBatch};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    let mut batch = WriteBatch::new();
    batch.put("cart", "milk").delete("wishlist");
    store.write(&batch, Durability::Fsync)?;
    assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
    Ok(())
}

fn storage_store_inspect() -> Outcome {
    use kvorum::storage::{Options, Store, scrub};
    use kvorum::vfs::{MemoryDisk, Vfs};
    use std::sync::Arc;
    let disk: Arc<dyn Vfs> = Arc::new(MemoryDisk::new());
    let store = Store::open(Arc::clone(&disk), Options::small())?;
    store.put(b"cart", b"milk")?;
    store.flush()?;
    let report = scrub(&disk, |_done, _all| true)?;
    assert_eq!((report.entries, report.damage.len()), (1, 0));
    Ok(())
}

fn storage_store_maintenance() -> Outcome {
    use kvorum::storage::{Options, Step, Store};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    store.put(b"cart", b"milk")?;
    store.flush()?;
    while store.step(1 << 20)? != Step::Idle {}
    Ok(())
}

fn storage_store() -> Outcome {
    use kvorum::storage::{Options, Store};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let disk = MemoryDisk::new();
    let store = Store::open(Arc::new(disk.clone()), Options::small())?;
    store.put(b"cart", b"milk")?;
    drop(store);
    let store = Store::open(Arc::new(disk), Options::small())?;
    assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
    Ok(())
}

fn storage_store_range() -> Outcome {
    use core::ops::Bound;
    use kvorum::storage::{Options, Store};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    store.put(b"cart:1", b"milk")?;
    store.put(b"cart:2", b"eggs")?;
    let mut carts = store.prefix(b"cart:")?;
    assert_eq!(
        carts.next()?,
        Some((b"cart:1".as_slice(), b"milk".as_slice()))
    );
    assert_eq!(
        carts.next()?,
        Some((b"cart:2".as_slice(), b"eggs".as_slice()))
    );
    assert_eq!(carts.next()?, None);
    assert_eq!(
        carts.prev()?,
        Some((b"cart:2".as_slice(), b"eggs".as_slice()))
    );
    Ok(())
}

fn storage_store_snapshot() -> Outcome {
    use kvorum::storage::{Options, Store};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    store.put(b"cart", b"milk")?;
    let before = store.snapshot()?;
    store.put(b"cart", b"eggs")?;
    assert_eq!(
        store.get_at(&before, b"cart")?.as_deref(),
        Some(&b"milk"[..])
    );
    Ok(())
}

fn storage_store_stats() -> Outcome {
    use kvorum::storage::{Options, Store};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    for number in 0..1_000_u32 {
        store.put(&number.to_be_bytes(), &[7; 100])?;
    }
    store.flush()?;
    let stats = store.stats();
    assert_eq!((stats.writes, stats.user_bytes), (1_000, 104_000));
    assert_eq!((stats.flushes, stats.runs()), (1, 1));
    assert!((2.0..3.0).contains(&stats.write_amplification()));
    Ok(())
}

fn storage_store_write() -> Outcome {
    use kvorum::storage::{Condition, Durability, Options, Store, WriteBatch};
    use kvorum::vfs::MemoryDisk;
    use std::sync::Arc;
    let store = Store::open(Arc::new(MemoryDisk::new()), Options::small())?;
    let mut mine = WriteBatch::new();
    mine.put("lock", "me");
    let free = [Condition::Absent("lock".into())];
    store.write_if(&free, &mine, Durability::Fsync)?;
    assert!(store.write_if(&free, &mine, Durability::Fsync).is_err());
    Ok(())
}

fn storage_table_builder() -> Outcome {
    use kvorum::storage::entry::{Entry, EntryKind, NEVER_MS};
    use kvorum::storage::table::{TableBuilder, TableOptions, table_file_name};
    use kvorum::vfs::{MemoryDisk, Vfs};
    let disk = MemoryDisk::new();
    let file = disk.open(&table_file_name(7))?;
    let mut builder = TableBuilder::new(file, TableOptions::default());
    for (sequence, key) in [(2, b"a"), (1, b"b")] {
        builder.add(Entry {
            key,
            sequence,
            kind: EntryKind::Put,
            deadline_ms: NEVER_MS,
            value: b"v",
        })?;
    }
    let meta = builder.finish(7)?;
    assert_eq!((meta.entries, meta.sequence_max), (2, 2));
    assert_eq!(
        (meta.smallest.as_ref(), meta.end.as_ref()),
        (b"a".as_slice(), b"b\0".as_slice())
    );
    Ok(())
}

fn storage_table_filter_monkey() {
    use kvorum::storage::table::filter::monkey_bits;
    let bits = monkey_bits(&[1_000, 10_000, 100_000], 10.0);
    assert!((bits[0] - bits[1] - 4.79).abs() < 0.01);
    assert!((bits[1] - bits[2] - 4.79).abs() < 0.01);
    assert!(bits[2] > 9.0);
}

fn storage_vfs_fault() -> Outcome {
    use kvorum::base::rng::Rng;
    use kvorum::vfs::{
        CallFault, Calls, Crash, FaultAt, FaultDisk, MemoryDisk, Names, Unsynced, Vfs,
    };
    fn workload(disk: &dyn Vfs) -> kvorum::Result<()> {
        let mut file = disk.open("a")?;
        disk.sync_dir()?;
        file.append(b"promised")?;
        file.sync()
    }
    for point in 1.. {
        let memory = MemoryDisk::new();
        let disk = FaultDisk::over_memory(&memory);
        disk.fail(CallFault::PowerLoss, Calls::Changing, FaultAt::Nth(point));
        let outcome = workload(&disk);
        memory.crash_with(
            Crash {
                unsynced: Unsynced::Percent(50),
                names: Names::Reordered,
            },
            &mut Rng::from_seed(point),
        );
        if outcome.is_ok() {
            assert_eq!(memory.open("a")?.read_all()?, b"promised");
            assert_eq!((disk.is_down(), point), (false, 5));
            break;
        }
    }
    Ok(())
}

fn storage_vfs_memory() -> Outcome {
    use kvorum::vfs::{MemoryDisk, Vfs};
    let disk = MemoryDisk::new();
    disk.open("a")?.append(b"xyz")?;
    assert_eq!((disk.bytes(), disk.synced_bytes()), (3, 0));
    Ok(())
}

fn storage_vfs() -> Outcome {
    use kvorum::base::rng::Rng;
    use kvorum::vfs::{MemoryDisk, Vfs};
    let disk = MemoryDisk::new();
    let mut file = disk.open("notes")?;
    file.append(b"kept")?;
    file.sync()?;
    disk.sync_dir()?;
    file.append(b" or perhaps not")?;
    disk.crash(&mut Rng::from_seed(7));
    assert!(disk.open("notes")?.read_all()?.starts_with(b"kept"));
    Ok(())
}

fn storage_vfs_os() -> Outcome {
    use kvorum::vfs::{OsDisk, Vfs};
    let folder = std::env::temp_dir().join(format!("kvorum-doc-{}", std::process::id()));
    let disk = OsDisk::open(&folder)?;
    disk.open("a")?.append(b"xyz")?;
    assert_eq!(disk.list()?, ["a"]);
    std::fs::remove_dir_all(folder).expect("the folder is there");
    Ok(())
}

fn storage_vfs_scratch() -> Outcome {
    use kvorum::storage::{Options, Store};
    use kvorum::vfs::{MemoryDisk, ScratchDisk, Vfs};
    use std::sync::Arc;
    let disk = MemoryDisk::new();
    Store::open(Arc::new(disk.clone()), Options::small())?.put(b"cart", b"milk")?;
    let before = disk.list()?;
    let scratch = ScratchDisk::over(Arc::new(disk.clone()));
    let store = Store::open(Arc::new(scratch), Options::small())?;
    assert_eq!(store.get(b"cart")?.as_deref(), Some(b"milk".as_slice()));
    assert_eq!(disk.list()?, before);
    Ok(())
}

fn storage_wal_batch() {
    use kvorum::storage::wal::WriteBatch;
    let mut batch = WriteBatch::new();
    batch
        .put("cart", "milk")
        .delete("wishlist")
        .delete_range("tmp/", "tmp0");
    assert_eq!(batch.len(), 3);
}
