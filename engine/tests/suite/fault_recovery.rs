//! Tests that a cluster recovers from slow disks, damaged stores, wrong clocks and nodes that die while they leave.

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::script::{RunOptions, Session};
use kvorum::storage::inspect;
use kvorum::storage::table::table_file_name;
use kvorum::vfs::{MemoryDisk, Vfs};

const MODES: [&str; 3] = ["leaderless", "raft", "primary"];
const CHECKS: &str = "expect converged within=30s\nexpect raft-safe\nexpect no-lost-writes\nexpect linearizable\nexpect scan";

/// Runs lines that must pass, and returns everything that they printed.
fn execute(session: &mut Session, lines: &str) -> String {
    let mut output = String::new();
    for line in lines.lines() {
        let step = session.execute("test.kv", 1, line).unwrap().unwrap();
        output += &format!("{}\n{}\n", step.printed, step.detail.unwrap_or_default());
        assert!(step.ok, "{line} failed in:\n{lines}\n{output}");
    }
    output
}

fn start(lines: &str) -> Session {
    let mut session = Session::new(&RunOptions::default());
    execute(&mut session, lines);
    session
}

#[track_caller]
fn assert_prints(session: &mut Session, lines: &str, expected: &str) {
    let output = execute(session, lines);
    assert!(output.contains(expected), "no '{expected}' in:\n{output}");
}

fn stores_set_aside(session: &Session) -> u64 {
    let world = session.cluster().unwrap().world();
    world
        .nodes()
        .into_iter()
        .map(|node| world.quarantined_store_count(node))
        .sum()
}

type ReplicaDisks = Vec<(NodeId, Arc<dyn Vfs>)>;

/// Starts a Raft cluster whose data is in SSTables. Returns it with the replicas and their disks, leader first.
fn loaded_cluster(replication: usize) -> (Session, ReplicaDisks) {
    let template = start(&format!(
        "cluster nodes=3 mode=raft partitions=1 memtable=4KiB replication={replication}"
    ));
    let disks: BTreeMap<NodeId, Arc<dyn Vfs>> = (1..=3)
        .map(|node| (NodeId(node), Arc::new(MemoryDisk::new()) as _))
        .collect();
    let config = template.cluster().unwrap().config().clone();
    let mut session = Session::on(Cluster::on_disks(config, disks.clone()).unwrap());
    for key in 0..150 {
        execute(&mut session, &format!("put k{key} {key:x>100} -> ok"));
    }
    let replicas = execute(&mut session, "show key k0");
    let nodes = replicas
        .split_whitespace()
        .map(|node| node.parse::<NodeId>().unwrap());
    (
        session,
        nodes
            .map(|node| (node, Arc::clone(&disks[&node])))
            .collect(),
    )
}

fn flip(disk: &Arc<dyn Vfs>, name: &str, offset: u64) {
    let (mut file, mut byte) = (disk.open(name).unwrap(), [0]);
    file.read_exact_at(offset, &mut byte).unwrap();
    file.write_at(offset, &[byte[0] ^ 1]).unwrap();
    file.sync().unwrap();
}

/// Flips a bit in the first block of the largest SSTable, or in all of its blocks. Returns the file's name.
fn damage_table(disk: &Arc<dyn Vfs>, everywhere: bool) -> String {
    let levels = inspect(disk).unwrap().levels;
    let (_, table) = levels.tables().max_by_key(|(_, it)| it.bytes).unwrap();
    let name = table_file_name(table.id);
    for offset in (40..if everywhere { table.bytes } else { 41 }).step_by(50) {
        flip(disk, &name, offset);
    }
    name
}

#[test]
fn a_node_serves_requests_soon_after_its_fault_ends() {
    for mode in MODES {
        for (fault, end) in [
            ("disk n1 slow=200ms", "disk n1 fine"),
            ("disk n1 slow=1h", "disk n1 slow=1us"),
            ("link n1 n2 delay=1m", "link n1 n2"),
            ("network loss=100%", "network loss=0%"),
            ("hold n1 n2", "release n1 n2"),
            ("isolate n1", "heal"),
            ("clock n1 +2h", "clock n1 fine"),
            ("clock n1 drift=-100000ppm", "clock n1 fine"),
        ] {
            start(&format!(
                "cluster nodes=3 mode={mode} seed=7\n{fault}\ntraffic 3s\n{end}\nrun 3s\nput cart milk via n1 -> ok\n\
                 expect took < 50ms\nrun 300ms\nget cart read=1 to=n1 via n1 -> milk"
            ));
        }
    }
}

#[test]
fn a_disk_that_gets_faster_does_only_the_remaining_work_at_the_new_speed() {
    start(
        "cluster nodes=1\ndisk n1 slow=400ms\nstart w: put k v\nrun 200ms\ndisk n1 slow=100ms\nwait w -> ok\n\
         expect took > 249ms\nexpect took < 252ms",
    );
}

#[test]
fn a_dead_node_whose_join_was_canceled_is_forgotten_or_removable() {
    for mode in MODES {
        for join in ["join n4", "replace n3 n4"] {
            let session = &mut start(&format!(
                "cluster nodes=3 mode={mode} seed=7\n{join} -> ok\nkill n4\nput k v -> ok\ncancel -> ok\nrun 5s"
            ));
            if mode != "leaderless" {
                assert_prints(session, "show members", "leave n4 dead=yes");
                assert_prints(session, "leave n4 -> error invalid-argument", "dead node");
                execute(session, "leave n4 dead=yes -> ok\nexpect moved within=30s");
            }
            assert!(
                !session
                    .cluster()
                    .unwrap()
                    .topology()
                    .accepts_messages_from(NodeId(4))
            );
            execute(
                session,
                "expect converged within=60s\nrestart n4\nrun 2s\njoin n4 -> ok\nexpect moved within=60s\nget k via n4 -> v",
            );
        }
    }
}

#[test]
fn a_node_that_dies_right_after_it_left_is_removable() {
    for mode in MODES {
        let session = &mut start(&format!(
            "cluster nodes=4 mode={mode}\nput k v\nleave n4 -> ok"
        ));
        let cluster = session.cluster_mut().unwrap();
        while cluster.is_moving() {
            cluster.world_mut().step().unwrap();
        }
        assert_prints(
            session,
            "kill n4\nrun 5s\nshow members",
            "leave n4 dead=yes",
        );
        execute(
            session,
            "leave n4 dead=yes -> ok\nexpect moved within=30s\nget k -> v",
        );
        assert!(
            !session
                .cluster()
                .unwrap()
                .topology()
                .accepts_messages_from(NodeId(4))
        );
    }
}

#[test]
fn a_damaged_leader_keeps_its_files_and_returns_as_a_new_replica() {
    for (lines, finder) in [
        ("scan limit=200", "a read"),
        ("run 6s", "the scrub"),
        ("old: leader k0\nkill old\nrestart old", "recovery"),
    ] {
        let (mut session, replicas) = loaded_cluster(3);
        let (leader, disk) = &replicas[0];
        let file = damage_table(disk, true);
        let notice = format!("{finder} finds damage on the disk of {leader}: {file}");
        assert_prints(&mut session, lines, &notice);
        execute(&mut session, CHECKS);
        assert!(disk.exists(&format!("damaged-{file}")).unwrap());
        let node = session.cluster().unwrap().world().node(*leader).unwrap();
        assert!(node.partition_replicas().next().unwrap().id.generation > 0);
        let other = replicas[1].0;
        execute(
            &mut session,
            &format!("settle\nkill {other}\nput k0 new timeout=10s via {leader} -> ok"),
        );
    }
}

#[test]
fn the_scrub_finds_damage_in_the_last_wal_record() {
    let (mut session, replicas) = loaded_cluster(3);
    let (node, disk) = &replicas[1];
    execute(
        &mut session,
        &format!("isolate {node}\nkill {node}\nrestart {node}\nrun 10ms"),
    );
    let (name, _) = inspect(disk).unwrap().segments.pop().unwrap();
    let bytes = disk.open(&name).unwrap().read_all().unwrap();
    let offset = bytes.iter().rposition(|byte| *byte != 0);
    flip(disk, &name, offset.unwrap() as u64);
    assert_prints(&mut session, "run 6s", &format!("{node}: {name}"));
    assert_prints(&mut session, "heal\nrun 2s", "sets its store aside");
    execute(&mut session, CHECKS);
}

#[test]
fn a_restart_finds_a_flipped_bit_in_the_last_wal_record() {
    for bytes_from_end in [20, 30, 40] {
        let (mut session, replicas) = loaded_cluster(3);
        let (node, disk) = &replicas[1];
        // After a restart, the WAL continues in a new file, which has only zeros after its last record.
        execute(
            &mut session,
            &format!("kill {node}\nrestart {node}\nput k0 new\nrun 1s\nkill {node}"),
        );
        let (name, _) = inspect(disk).unwrap().segments.pop().unwrap();
        let bytes = disk.open(&name).unwrap().read_all().unwrap();
        let end = bytes.iter().rposition(|byte| *byte != 0).unwrap();
        flip(disk, &name, (end - bytes_from_end) as u64);
        assert!(inspect(disk).is_ok());
        assert_prints(&mut session, &format!("restart {node}"), "flipped bit");
        assert_eq!(stores_set_aside(&session), 1);
        execute(&mut session, CHECKS);
    }
}

#[test]
fn a_damaged_store_is_kept_until_the_peers_can_refill_it() {
    for (fault, end) in [("kill", "restart peer"), ("isolate", "heal")] {
        let (mut session, replicas) = loaded_cluster(3);
        execute(&mut session, &format!("peer: follower k0\n{fault} peer"));
        let file = damage_table(&replicas[0].1, false);
        assert_prints(&mut session, "run 10s", "keeps its damaged store");
        assert_prints(&mut session, "show members", &file);
        assert_eq!(stores_set_aside(&session), 0);
        assert_prints(
            &mut session,
            &format!("{end}\nrun 10s"),
            "sets its store aside",
        );
        execute(&mut session, CHECKS);
    }
}

#[test]
fn two_damaged_nodes_are_refilled_in_turn() {
    let (mut session, replicas) = loaded_cluster(3);
    execute(&mut session, "settle");
    for (_, disk) in &replicas[1..] {
        damage_table(disk, false);
    }
    execute(&mut session, &format!("run 20s\n{CHECKS}"));
    assert_eq!(stores_set_aside(&session), 2);
}

#[test]
fn two_nodes_that_are_damaged_under_load_recover_or_report_a_lost_majority() {
    let mut lost = 0;
    for seed in 1..=30 {
        let session = &mut start(&format!(
            "cluster nodes=3 mode=raft partitions=2 memtable=4KiB seed={seed}\ntraffic 500ms\ndisk n1 flip\ndisk n2 flip"
        ));
        if !execute(session, "traffic 500ms\nrun 20s").contains("has lost its majority") {
            execute(session, CHECKS);
            continue;
        }
        lost += 1;
        assert_prints(
            session,
            "run 30s\nscan -> error unavailable",
            "start a new cluster",
        );
        execute(session, "expect raft-safe");
    }
    assert!((1..5).contains(&lost), "{lost}");
}

#[test]
fn two_nodes_that_are_too_damaged_to_restart_report_a_lost_majority() {
    let (mut session, replicas) = loaded_cluster(3);
    let [(first, _), (second, _)] = &replicas[1..] else {
        unreachable!()
    };
    execute(&mut session, &format!("kill {first}\nkill {second}"));
    let restart = format!("restart {first} -> error corruption");
    damage_table(&replicas[1].1, true);
    assert_prints(&mut session, &restart, "again later");
    damage_table(&replicas[2].1, true);
    assert_prints(&mut session, &restart, "p1 has lost its majority");
}

#[test]
fn a_store_that_its_group_needs_is_never_set_aside() {
    for replication in [1, 2] {
        let (mut session, replicas) = loaded_cluster(replication);
        let (node, disk) = &replicas[0];
        let file = damage_table(disk, true);
        let scan = format!(
            "scan limit=200 via n{} -> error unavailable",
            node.0 % 3 + 1
        );
        assert_prints(&mut session, &scan, &format!("{node} is damaged: {file}"));
        let restart = format!("run 10s\nkill {node}\nrestart {node} -> error corruption");
        assert_prints(&mut session, &restart, &format!("{node}: {file}"));
        assert!(disk.exists(&file).unwrap());
    }
}

#[test]
fn a_cluster_survives_flipped_bits_on_one_node_after_another() {
    let session = &mut start("cluster nodes=3 mode=raft partitions=2 memtable=4KiB");
    for round in 0..9 {
        let flips = format!("disk n{} flip\n", round % 3 + 1).repeat(8);
        execute(session, &format!("traffic 200ms\n{flips}run 10s\n{CHECKS}"));
    }
    assert!(stores_set_aside(session) > 3);
}

#[test]
fn a_run_notes_when_a_node_ignores_its_clock() {
    for mode in MODES {
        let session = &mut start(&format!("cluster nodes=3 mode={mode}\nput k a ttl=5m"));
        assert!(!execute(session, "clock n1 +50s\nrun 2s\nclock n1 fine").contains("note"));
        for (jump, skew) in [("+2h", "7200s ahead"), ("-70s", "70s behind")] {
            execute(session, &format!("clock n1 {jump}"));
            let step = session
                .execute("test.kv", 1, "get k via n1")
                .unwrap()
                .unwrap();
            assert_eq!(step.printed, "a");
            assert!(step.note().unwrap().contains(skew), "{step:?}");
            assert!(!execute(session, "run 5s").contains("note"));
            assert_prints(
                session,
                "clock n1 fine\nrun 2s",
                "n1 uses its own wall clock",
            );
        }
    }
}

#[test]
fn an_expired_value_stays_expired_when_the_leaders_clock_is_set_back() {
    for (settings, fault) in [
        ("mode=raft", "run 1ms"),
        ("mode=primary", "run 1ms"),
        // The primary rejects writes now, but it must still serve reads.
        ("mode=primary replication=2 minreplicas=1", "kill other"),
    ] {
        for read in ["get k", "scan"] {
            let session = &mut start(&format!(
                "cluster nodes=3 partitions=1 {settings}\nrun 1s\nput k v ttl=20s -> ok\nmain: leader k\n\
                 other: follower k\n{fault}\nrun 5s\nclock main +30s"
            ));
            assert_prints(session, &format!("{read} via main"), "(nothing)");
            execute(
                session,
                "clock main fine\nget k via main -> (nothing)\nexpect linearizable",
            );
        }
    }
}
