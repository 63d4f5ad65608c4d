//! The facts about watched keys are complete, name true causes, and change nothing.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::{
    ChangeCause, FACT_BYTES_MAX, Fact, FactEvent, HintFate, KeyCopy, Narrator, NodeNames, fact_log,
    storage_usage, watch_key,
};
use kvorum::node::{ReplicationMode, full_key};
use kvorum::script::internal::narrate_steps;
use kvorum::script::{RunOptions, Session, run, torture};
use proptest::prelude::*;

/// Runs a script while watching `keys`, and calls `check` after each line.
fn run_watched(
    script: &str,
    keys: &BTreeSet<Bytes>,
    mut check: impl FnMut(&Cluster, &str),
) -> Cluster {
    let mut session = Session::new(&RunOptions::default());
    for (number, line) in (1..).zip(script.lines()) {
        let step = session.execute("watched.kv", number, line).unwrap();
        assert!(step.as_ref().is_none_or(|it| it.ok), "{step:?}");
        for key in keys {
            watch_key(session.cluster_mut().unwrap().world_mut(), key.clone());
        }
        check(session.cluster().unwrap(), line);
    }
    session.into_cluster().unwrap()
}

/// The copies and the numbers of hints that the facts so far add up to.
#[derive(Default)]
struct Replayed {
    count: usize,
    copies: BTreeMap<(NodeId, Bytes), KeyCopy>,
    hints: BTreeSet<(NodeId, NodeId, u64, Bytes)>,
}

impl Replayed {
    fn apply(&mut self, fact: &Fact) {
        self.count += 1;
        match &fact.event {
            FactEvent::Changed(change) => {
                let copy = self
                    .copies
                    .entry((fact.node, fact.key.clone()))
                    .or_default();
                assert!(
                    copy.agrees_with(&change.before),
                    "a change is missing before {fact:?}"
                );
                assert_ne!(change.cause, ChangeCause::Other, "{fact:?}");
                *copy = change.after.clone();
            }
            FactEvent::Hint {
                target,
                fate: HintFate::Stored(hint),
            } => {
                assert!(
                    self.hints
                        .insert((fact.node, *target, hint.number, fact.key.clone())),
                    "{fact:?}"
                );
            }
            FactEvent::Hint {
                target,
                fate: HintFate::Removed(number, cause),
            } => {
                assert!(
                    self.hints
                        .remove(&(fact.node, *target, *number, fact.key.clone())),
                    "{fact:?}"
                );
                assert_ne!(*cause, ChangeCause::Other, "{fact:?}");
            }
            _ => {}
        }
    }

    /// Compares a copy with the node's disk. An unreadable disk has nothing to compare.
    fn check_copy(&self, cluster: &Cluster, node: NodeId, key: &Bytes, line: &str) {
        let (world, copy) = (
            cluster.world(),
            self.copies
                .get(&(node, key.clone()))
                .cloned()
                .unwrap_or_default(),
        );
        let register = match cluster.mode().has_leaders() {
            true => world
                .applied_key_state(node, key)
                .map(Option::unwrap_or_default),
            false => world.acceptor(node, key).map(|it| it.state),
        };
        let (Ok(register), cell) = (register, world.cell(node, key)) else {
            return;
        };
        let place = format!("{key:?} on {node} after '{line}'");
        // A key without a register reads as the node's low-water mark.
        if cluster.mode().has_leaders() || register.value.is_some() {
            assert_eq!(register.version, copy.version, "{place}");
        }
        match cell {
            Ok(cell) if !cell.is_empty() || !copy.cell.is_empty() => {
                assert!(cell.agrees_with(&copy.cell), "{place}")
            }
            Err(_) if !cluster.mode().has_leaders() => {}
            _ => assert_eq!(Vec::from_iter(register.value), copy.values, "{place}"),
        }
    }
}

fn check_random_run(mode: ReplicationMode, seed: u64) {
    let plan = torture::Plan {
        steps: 25,
        ..torture::Plan::default()
    };
    let script = torture::script_in(mode, seed, &plan).unwrap();
    let plain = run("plain.kv", &script, &RunOptions::default()).unwrap();
    let keys = BTreeSet::from_iter(
        plain
            .cluster
            .history()
            .operations()
            .iter()
            .map(|it| it.key.clone()),
    );
    let mut replayed = Replayed::default();
    let watched = run_watched(&script, &keys, |cluster, line| {
        let Some(log) = fact_log(cluster.world()) else {
            return;
        };
        assert!(!log.is_cut_short());
        log.facts()[replayed.count..]
            .iter()
            .for_each(|it| replayed.apply(it));
        // Reading a node that is down copies its disk, so that is done only when something has struck it.
        let is_fault = ["kill", "wipe"].iter().any(|it| line.starts_with(it));
        for node in cluster
            .nodes()
            .into_iter()
            .filter(|it| is_fault || cluster.is_up(*it))
        {
            keys.iter()
                .for_each(|key| replayed.check_copy(cluster, node, key, line));
        }
    });
    assert_eq!(watched.trace_hash(), plain.trace_hash());
    let holders = BTreeSet::from_iter(watched.hints().into_iter().map(|it| (it.0, it.1)));
    assert!(
        replayed
            .hints
            .iter()
            .all(|it| !watched.is_up(it.0) || holders.contains(&(it.0, it.1)))
    );
}

proptest! {
    #![proptest_config(crate::seeded::cases(if std::env::var_os("EXHAUSTIVE").is_some() { 200 } else { 12 }))]

    #[test]
    fn the_facts_of_a_random_run_reproduce_every_copy_and_leave_its_hash_alone(seed in 1..1_000_000_u64) {
        for &(_, mode) in ReplicationMode::NAMED {
            check_random_run(mode, seed);
        }
    }
}

fn facts_of(script: &str) -> Vec<Fact> {
    let cluster = run_watched(
        &script.replace("; ", "\n"),
        &BTreeSet::from([full_key(0, b"k")]),
        |_, _| {},
    );
    fact_log(cluster.world()).unwrap().facts().to_vec()
}

#[test]
fn each_mechanism_is_named_as_the_cause_of_its_change() {
    use ChangeCause::*;
    let missed = "put k 1 write=3; kill n3; put k 2 via n1; run 20s; restart n3";
    for (settings, moves, cause, sender) in [
        ("repair=off", format!("{missed}; run 20s"), Hint, Some(1)),
        (
            "repair=off hints=off",
            format!("{missed}; get k read=3 via n2; run 1s"),
            ReadRepair,
            Some(2),
        ),
        (
            "repair=off hints=off readrepair=blocking",
            format!("{missed}; get k read=3 via n3"),
            ReadRepair,
            None,
        ),
        (
            "repair=off hints=off",
            format!("{missed}; kill n2; repair n1; run 1s"),
            AntiEntropy,
            Some(1),
        ),
        (
            "repair=off",
            "put k 1 write=3; wipe n3".to_owned(),
            Wipe,
            None,
        ),
        (
            "repair=off",
            "put k 1 write=3; kill n2; wipe n3; restart n3; run 1s".to_owned(),
            Refill,
            Some(1),
        ),
        (
            "wal=off",
            "put k 1 write=3; kill n3".to_owned(),
            Crash,
            None,
        ),
        (
            "grace=1s purgeevery=1s",
            "put k 1; delete k; run 10s".to_owned(),
            Purge,
            None,
        ),
        (
            "sstables=off memory=16KiB eviction=lru",
            "put k 1; load 60 mix=0% size=1000".to_owned(),
            Eviction,
            None,
        ),
        ("", "put k 1 write=3 via n2".to_owned(), Write, Some(2)),
    ] {
        let facts = facts_of(&format!("cluster nodes=3 conflict=lww {settings}; {moves}"));
        let mut changes = facts.iter().filter_map(|it| match &it.event {
            FactEvent::Changed(change) if it.node == NodeId(3) => {
                Some((change.cause, change.sender))
            }
            _ => None,
        });
        assert_eq!(
            changes.next_back(),
            Some((cause, sender.map(NodeId))),
            "{settings}: {moves}"
        );
    }
}

#[test]
fn a_background_copy_carries_the_request_and_the_client_of_its_write() {
    for retries in ["run 1ms", "clients retries=2"] {
        let facts = facts_of(&format!(
            "cluster nodes=3; {retries}; kill n3; put k 1 client=7 via n1; run 20s; restart n3; run 20s"
        ));
        let request = facts
            .iter()
            .find(|it| matches!(it.event, FactEvent::Requested(_)))
            .unwrap()
            .request;
        let copy = facts
            .iter()
            .rfind(|it| matches!(it.event, FactEvent::Changed(_)))
            .unwrap();
        assert_eq!(
            (copy.node, copy.request, copy.client),
            (NodeId(3), request, Some(7)),
            "{retries}"
        );
    }
}

#[test]
fn a_run_that_reaches_the_limit_says_so() {
    let mut session = Session::new(&RunOptions::default());
    session
        .execute("", 1, "cluster nodes=3 conflict=lww")
        .unwrap();
    let cluster = session.cluster_mut().unwrap();
    let mut narrator = Narrator::watch(cluster, full_key(0, b"k"));
    let value = vec![b'v'; 1 << 19];
    for _ in 0..FACT_BYTES_MAX / value.len() / 8 {
        cluster.put(b"k", &value, &Default::default()).unwrap();
    }
    let count = fact_log(cluster.world()).unwrap().facts().len();
    cluster.put(b"k", b"1", &Default::default()).unwrap();
    assert_eq!(fact_log(cluster.world()).unwrap().facts().len(), count);
    let told = narrator.tell(cluster, &NodeNames::default());
    assert!(
        told.requests.is_empty() && told.background[0].text.contains("reached its limit"),
        "{told:?}"
    );
}

#[test]
fn watching_adds_no_lookups_to_the_statistics() {
    let script =
        "cluster nodes=3 memtable=4KiB bloom=off\nput k 1\nload 200 mix=0% size=200\nget k";
    let searched = |keys: BTreeSet<Bytes>| {
        let cluster = run_watched(script, &keys, |_, _| {});
        storage_usage(&cluster, NodeId(1))
            .unwrap()
            .sstables_searched
    };
    let plain = searched(BTreeSet::new());
    assert!(plain > 0);
    assert_eq!(searched(BTreeSet::from([full_key(0, b"k")])), plain);
}

#[test]
fn a_step_gets_the_evidence_of_the_request_that_it_sent() {
    let script =
        "cluster nodes=3 detector=off\nkill n3\nstart w: put k 1 via n1\nrun 1ms\nrun 1s\nwait w";
    let told = narrate_steps(script, "k", &[2, 3, 5], &NodeNames::default());
    let evidence = Vec::from_iter(told.iter().map(|it| it.evidence.as_str()));
    assert_eq!(
        evidence,
        ["", " n1 and n2 confirmed it, which meets W = 2.", ""]
    );
}

#[test]
fn a_step_says_when_its_evidence_is_about_a_retry_through_another_node() {
    let script = "cluster nodes=3\nisolate n2\nput k v via n2\nput k v via n3\nput k w via n3";
    let told = narrate_steps(script, "k", &[2, 3, 5], &NodeNames::default());
    assert!(
        told[1]
            .evidence
            .starts_with(" The last attempt goes through n3."),
        "{told:?}"
    );
    assert!(!told[2].evidence.contains("attempt"), "{told:?}");
}

#[test]
fn attempts_that_fail_alike_are_told_once() {
    let script = "cluster nodes=3 write=all\nkill n1\nput k v via n2\nput k v via n3\nrun 5s";
    let told = narrate_steps(script, "k", &[2, 3], &NodeNames::default()).remove(1);
    assert!(!told.evidence.contains("attempt"), "{told:?}");
    assert!(told.evidence.contains("n2 and n3 stored v"), "{told:?}");
}

#[test]
fn a_read_of_every_replica_is_not_credited_to_the_stores_own_r() {
    for (level, words) in [("1", "asks every replica"), ("3", "meet R = 3")] {
        let script = format!("cluster nodes=3 read={level}\nput k v\nget k read=all");
        let told = narrate_steps(&script, "k", &[2, 3], &NodeNames::default());
        assert!(told[1].evidence.contains(words), "{told:?}");
    }
}
