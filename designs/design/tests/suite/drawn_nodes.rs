//! A drawn node, replica or shard is that machine.

use kvorum_design::{BehaviorKind, DesignGraph, import_drawing};

use crate::read;

fn flowchart(text: &str) -> DesignGraph {
    import_drawing(&format!("flowchart LR\nu[Users] --> api[API]\n{text}"))
        .unwrap()
        .document
        .drawing
        .read()
        .expect(text)
}

fn node_names(graph: &DesignGraph) -> Vec<&str> {
    let each = graph.boxes.last().unwrap();
    (0..each.machines.nodes)
        .map(|it| each.node_name(it).unwrap_or(""))
        .collect()
}

#[test]
fn a_database_is_one_more_copy_than_its_replicas() {
    for name in ["Database", "Postgres"] {
        for count in 1..=3 {
            let replicas =
                String::from_iter((1..=count).map(|it| format!("\ndb --> r{it}[(Replica {it})]")));
            let graph = flowchart(&format!("api --> db[({name})]{replicas}"));
            assert_eq!(graph.boxes[2].as_store().unwrap().replication, count + 1);
            assert_eq!(
                node_names(&graph),
                [name, "Replica 1", "Replica 2", "Replica 3"][..=count]
            );
        }
    }
}

#[test]
fn shards_and_primaries_with_their_own_replicas_are_one_store() {
    for (name, replica, followers, is_in_memory) in [
        ("Shard", "Replica", 1, false),
        ("Partition", "Follower", 2, false),
        ("Primary", "Replica", 1, false),
        ("MySQL", "Standby", 2, false),
        ("Redis primary", "Redis replica", 1, true),
    ] {
        let mut text = String::new();
        for shard in 1..=3 {
            text += &format!("api --> s{shard}[{name} {shard}]\n");
            for copy in 1..=followers {
                text += &format!("s{shard} --> r{shard}{copy}[{replica} {shard}{copy}]\n");
            }
        }
        let graph = flowchart(&text);
        assert_eq!(graph.boxes.len(), 3, "{name}");
        let store = graph.boxes[2].as_store().unwrap();
        assert_eq!(
            (
                store.architecture.word(),
                store.replication,
                store.is_in_memory
            ),
            ("primary", followers + 1, is_in_memory),
            "{name}"
        );
    }
    let separate =
        flowchart("api --> a[Orders DB] --> Replica1\napi --> b[Billing DB] --> Replica2");
    assert_eq!(separate.boxes_of_kind(BehaviorKind::Store).len(), 2);
}

#[test]
fn nodes_follow_their_leader_or_their_zone_and_a_detail_is_no_node() {
    for boxes in [
        "b = 'follower', a = 'leader', c = 'follower'",
        "c = { kind = 'node', zone = 3 }, a = { kind = 'node', zone = 1 }, b = { kind = 'node', zone = 2 }",
    ] {
        let graph = read(&format!("arrows = ['users -> a -> b', 'a -> c -> wal']\nboxes = {{ users = {{}}, wal = {{}}, {boxes} }}")).unwrap();
        assert_eq!(node_names(&graph)[..3], ["a", "b", "c"]);
    }
}

#[test]
fn numbered_caches_with_the_same_arrows_are_shards() {
    for [a, b] in [
        ["Cache node 1", "Cache node 2"],
        ["Redis A", "Redis B"],
        ["Cache shard 1", "Cache shard N"],
    ] {
        let graph = flowchart(&format!(
            "api -->|keys a-m| a[{a}]\napi -->|keys n-z| b[{b}]"
        ));
        assert_eq!((node_names(&graph), graph.arrows.len()), (vec![a, b], 2));
    }
    let graph = read("arrows = ['users -> cache1', 'users -> cache2']\n[boxes]\nusers = {}\n\
         cache1 = { kind = 'cache', capacity = '1k' }\ncache2 = { kind = 'cache', capacity = '1k' }").unwrap();
    assert_eq!(graph.boxes[1].as_cache().unwrap().capacity, 2_000.0);
}

#[test]
fn levels_and_caches_with_different_jobs_stay_separate() {
    for text in [
        "api --> a[Cache L1] & b[Cache L2]",
        "api --> a[Cache tier 1] & b[Cache tier 2]",
        "api --> a[User cache] & b[Post cache]",
        "api --> a[Cache 1] --> b[Cache 2]",
        "api -->|reads| a[Cache 1]\napi -->|writes| b[Cache 2]",
    ] {
        assert_eq!(
            flowchart(text).boxes_of_kind(BehaviorKind::Cache).len(),
            2,
            "{text}"
        );
    }
}
