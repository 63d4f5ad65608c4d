//! Programs that use the Rust names of earlier releases still compile and get the same results.
#![allow(deprecated)]

use std::sync::Arc;
use std::time::Duration;

use kvorum::base::limits;
use kvorum::blocking::{self, Cluster, ClusterConfig, Journal};
use kvorum::causal::Actor;
use kvorum::node::{self, Keyspace, Message, Node, Replica, paxos};
use kvorum::ring::{self, Topology};
use kvorum::script::{RunOptions, Session, torture};
use kvorum::sim::trace;
use kvorum::storage::Store;
use kvorum::{NodeId, Result};
use kvorum_lessons::exercise::whole;

/// Compiles only if each old path and its new path name the same type.
macro_rules! same_types {
    ($($old:ty => $new:ty,)*) => { $(const _: fn($old) -> $new = |value| value;)* };
}

same_types! {
    blocking::JournalDeed => blocking::JournalEntry,
    kvorum_quiz::ListLedger => kvorum_quiz::MemoryAnswerStore,
    Box<dyn kvorum_quiz::Ledger> => Box<dyn kvorum_quiz::AnswerStore>,
    node::Deed => node::NodeAction,
    node::Forest => node::MerkleTrees,
    node::Shape => node::TopologyView,
    node::topology::Shape => node::TopologyView,
    paxos::Floor => paxos::LowWaterMark,
    ring::Coming => ring::PendingRanges,
    ring::Reshape => ring::TopologyChange,
    ring::topology::Coming => ring::PendingRanges,
    ring::topology::Reshape => ring::TopologyChange,
    torture::Ordeal => torture::FaultProfile,
    trace::Film => trace::Recording,
    trace::FilmFrame => trace::RecordingFrame,
    whole::Ordeal => whole::NodeFaultProfile,
}

// These functions keep their signatures.
const _: fn(Actor, Actor) -> bool = Actor::same_life;
const _: fn(&Keyspace) -> &node::Shape = Keyspace::shape;
const _: fn(&Keyspace, node::Shape) -> Keyspace = Keyspace::shaped;
const _: fn(&Message) -> bool = Message::is_upkeep;
const _: fn(&Node) -> &node::Shape = Node::shape;
const _: fn(&mut Replica, u32) -> Result<()> = Replica::begin_life;
const _: fn(&Replica) -> &node::Forest = Replica::forest;
const _: fn(&Replica) -> &node::Shape = Replica::shape;
const _: fn(&Store) -> Result<paxos::Floor> = node::read_floor;
const _: fn(&Journal) -> &[blocking::JournalDeed] = Journal::deeds;

#[test]
fn old_constants_keep_their_values() {
    assert_eq!(limits::DEEDS_MAX, 1 << 16);
    assert_eq!(limits::JOURNAL_DEEDS_MAX, 1 << 17);
    assert_eq!(limits::FILM_FRAMES_MAX, 1 << 14);
    assert_eq!(limits::FILM_KEYS_MAX, 8);
    assert_eq!(node::FORWARD_PATIENCE, Duration::from_millis(40));
}

#[test]
fn old_names_change_the_topology() {
    use kvorum::ring::Reshape::{Cancel, Leave};

    let config = ClusterConfig {
        nodes: 5,
        ..ClusterConfig::default()
    };
    let mut cluster = Cluster::simulated(config).unwrap();
    let first: node::Shape = cluster.world().shape().clone();
    let leave = Leave(NodeId(5));

    let moving: Topology = first.topology.reshaped(&leave, 3).unwrap();
    let pending = first.of(moving).unwrap().coming_of(b"\0cart", 4);
    assert_eq!(pending.len(), 4);
    assert!(!pending.contains(&NodeId(5)));

    cluster.keep_journal();
    assert_eq!(cluster.reshape(&leave, None).unwrap(), first.epoch() + 1);
    assert!(!Arc::ptr_eq(
        &cluster.world().shape().topology,
        &first.topology
    ));
    cluster.start_reshape(&Cancel, None, None).unwrap();
    let entries = cluster.journal().deeds().iter();
    let changes = entries.filter(|entry| matches!(entry, blocking::JournalDeed::Reshaped(..)));
    assert_eq!(changes.count(), 2);
}

#[test]
fn old_names_record_a_run() {
    let mut session = Session::filmed(&RunOptions::default());
    for (number, line) in (1..).zip(["cluster seed=1", "put cart milk"]) {
        session.execute("old.kv", number, line).unwrap();
    }
    let recording: &trace::Film = session.cluster().unwrap().trace().film().unwrap();
    assert!(!recording.frames().is_empty());
}

#[test]
fn old_paths_name_the_same_items() {
    use std::any::type_name_of_val;

    let answers = kvorum_quiz::ListLedger(Vec::new().into());
    assert!(answers.0.borrow().is_empty());
    assert_eq!(
        type_name_of_val(&kvorum_cli::upkeep::record),
        type_name_of_val(&kvorum_cli::maintenance::record)
    );
}
