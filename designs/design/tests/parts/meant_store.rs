//! An ordinary description of a store runs as that store, or its notes say what doesn't.

use kvorum_design::{DesignDrawing, PartChange};

use crate::{assert_says, behavior, drawing, names, notes};

const RING: &str = "'LSM tree', 'ring', 'vnodes', 'replicas', 'gossip', 'hints', 'read repair'";
const CASSANDRA_RULES: &str = "conflict = 'lww-wall', readrepair = 'blocking', fsync = '10s', purge = 'grace', grace = '10d', \
    evenzones = false, failfast = true";

fn list(design: &DesignDrawing) -> &str {
    &design.boxes[1].settings["parts"]
}

#[test]
fn ordinary_descriptions_run_as_the_store_that_they_describe() {
    let cassandra = |parts| format!("parts = [{RING}, {parts}], {CASSANDRA_RULES}");
    for (described, plain) in [
        (
            "parts = ['Cassandra'], read = 1, write = 1",
            &*cassandra("'zones'"),
        ),
        (
            "parts = ['Cassandra', 'tunable consistency'], read = 1, write = 1",
            &cassandra("'zones'"),
        ),
        (
            "parts = ['Cassandra'], zones = 1",
            &(cassandra("'quorums'") + ", zones = 1"),
        ),
        (
            &*format!("parts = ['Riak'], sloppy = false, antientropy = false, {CASSANDRA_RULES}"),
            "parts = ['Cassandra']",
        ),
        (
            "parts = ['ring', 'n_val=5']",
            "parts = ['ring', '5 replicas']",
        ),
        (
            "parts = ['raft', 'partition map', 'region split']",
            "parts = ['raft', 'partition map', 'splitting']",
        ),
        (
            "parts = ['consistent hashing', 'vnodes', 'fixed partitions'], partitions = 64",
            "parts = ['fixed partitions'], partitions = 64",
        ),
        (
            "parts = ['replica set', 'primary', 'leader election', 'log replication']",
            "parts = ['replicas', 'primary']",
        ),
        (
            "parts = ['replica set', 'primary', 'W=1']",
            "parts = ['replicas', 'primary'], write = 1",
        ),
        (
            "parts = ['leader-follower', 'Raft', '3 replicas', 'anti-entropy']",
            "parts = ['replicas', 'raft']",
        ),
        (
            "parts = ['single leader', 'Zab']",
            "parts = ['replicas', 'raft']",
        ),
        (
            "parts = ['Multi-Paxos with leader leases', 'tablets', '5 replicas']",
            "parts = ['raft', 'leases', 'fixed partitions', '5 replicas']",
        ),
        (
            "parts = ['Viewstamped Replication']",
            "parts = ['replicas', 'raft']",
        ),
        (
            "parts = ['B+ tree']",
            "parts = ['WAL', 'sstables', 'compaction', 'bloom']",
        ),
        ("parts = ['in-memory B-tree']", "parts = []"),
        (
            "parts = ['Raft'], nodes = 3",
            "parts = ['raft', 'replicas'], nodes = 3",
        ),
        (
            "parts = ['master-replica'], replication = 2",
            "parts = ['primary', '2 replicas']",
        ),
        ("parts = ['LFU']", "parts = ['LRU']"),
    ] {
        assert_eq!(
            behavior(&drawing(described)),
            behavior(&drawing(plain)),
            "{described}"
        );
    }
}

#[test]
fn a_note_says_what_runs_differently() {
    for (store, expected) in [
        ("parts = ['Zab']", "In db, 'Zab' runs as Raft."),
        (
            "parts = ['Cassandra'], read = 1, write = 1",
            "turn off its part 'quorums'",
        ),
        (
            "parts = ['merkel tree']",
            "Did you mean 'merkle trees'? The checks that it could affect are not tested.",
        ),
        (
            "parts = ['B-tree on each storage node']",
            "It understands only 'b-tree',",
        ),
        (
            "parts = ['a Multi-Paxos group spans 2 zones']",
            "It understands only 'multi-paxos' and '2 zones',",
        ),
        (
            "parts = ['RocksDB instances']",
            "It understands only 'rocksdb',",
        ),
        ("parts = ['fencing epochs']", "Try other words for it."),
        (
            "parts = ['Raft', 'conditional writes']",
            "because 'raft' does that job",
        ),
        ("parts = ['no replication']", "leave out 'no replication'"),
        (
            "parts = ['raft', 'vector clocks']",
            "no versions to merge. Keep either it or 'raft'.",
        ),
        (
            "parts = ['master', 'Paxos']",
            "can't run it beside the part 'primary'",
        ),
        (
            "parts = ['cache with LRU']",
            "If the store itself has the part 'eviction', list that separately.",
        ),
    ] {
        assert_says(&notes(&drawing(store)), expected);
    }
}

#[test]
fn an_edit_keeps_an_entry_as_it_is_written() {
    let mut design = drawing("parts = ['WAL', 'Multi-Paxos', 'xyzzy']");
    design.add_part("db", "B-tree").unwrap();
    design.add_part("db", "zones").unwrap();
    assert_eq!(
        list(&design),
        "write-ahead log, zones, Multi-Paxos, xyzzy, B-tree"
    );
    assert_says(
        &design.add_part("db", "plugh").unwrap_err().message,
        "there is no part 'plugh'",
    );
    design.remove_part("db", "xyzzy").unwrap();
    design.remove_part("db", "B-tree").unwrap();
    assert_eq!(names(&design), "write-ahead log, replication, zones, raft");
    let said = design.add_part("db", "primary").unwrap().notes.join(" ");
    assert_says(
        &said,
        "The entry 'Multi-Paxos' needs the part 'raft', so it was removed.",
    );
    assert_eq!(
        list(&design),
        "write-ahead log, replication, zones, primary"
    );
    design.add_part("db", "Paxos").unwrap();
    assert_eq!(list(&design), "write-ahead log, replication, zones, Paxos");
}

#[test]
fn a_leader_stays_without_replicas_once_they_are_removed() {
    let mut design = drawing("parts = ['raft']");
    let before = design.boxes[1].settings.clone();
    design.remove_part("db", "replication").unwrap();
    let change = PartChange::from_settings(&before, &design.boxes[1].settings).unwrap();
    assert_eq!(change.describe().unwrap(), "remove the part Replication");
    design.add_part("db", "WAL").unwrap();
    assert_eq!(names(&design), "write-ahead log, raft");
    design.add_part("db", "replication").unwrap();
    assert_eq!(
        design,
        drawing("parts = ['write-ahead log', 'replication', 'raft']")
    );
}

#[test]
fn a_list_with_parts_that_rule_each_other_out_can_be_edited() {
    let mut design = drawing("parts = ['raft', 'replicas', 'hints']");
    design.add_part("db", "WAL").unwrap();
    design.remove_part("db", "hints").unwrap();
    assert!(design.read().unwrap().unrun_notes().is_empty());
}

#[test]
fn a_drawn_part_with_an_unknown_name_joins_the_list() {
    let text = "arrows = ['users -> db -> x']\n[boxes]\nusers = {}\ndb.parts = []\nx = { kind = 'store-part', label = 'Fractal index' }";
    assert_says(
        &notes(&DesignDrawing::parse(text).unwrap()),
        "leave out 'Fractal index'",
    );
}

#[test]
fn a_store_with_one_copy_names_the_parts_that_need_replicas() {
    let notes = |parts: &str| {
        let text = format!(
            "arrows = ['users -> db']\n[boxes]\nusers = {{ kind = 'client' }}\ndb = {{ kind = 'store', parts = [{parts}] }}"
        );
        let drawing = kvorum_design::DesignDocument::parse(&text).unwrap().drawing;
        drawing.read().unwrap().unrun_notes().join(" ")
    };
    let lone = notes("'hash ring', 'hinted handoff', 'Merkle trees', 'W = 2'");
    for part in ["only one copy", "Hinted handoff", "Merkle trees", "Quorums"] {
        assert!(lone.contains(part), "{lone}");
    }
    assert_eq!(notes("'hash ring', '3 replicas', 'Merkle trees'"), "");
}

#[test]
fn read_index_takes_the_leases_out_of_a_preset() {
    let has_leases =
        |parts: &str| names(&drawing(&format!("parts = [{parts}]"))).contains("leases");
    assert!(has_leases("'a Raft group per partition'"));
    assert!(!has_leases(
        "'a Raft group per partition', 'ReadIndex reads'"
    ));
}
