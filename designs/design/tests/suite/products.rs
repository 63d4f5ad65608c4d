//! A product's name runs that product's behavior, and the files that named it before still open.

use kvorum::blocking::RealStore;
use kvorum_design::{
    BehaviorKind, DesignGraph, StoreOptions, StoreReadRepair, import_drawing, presets,
};

use crate::{arrows, assert_valid, boxes, read};

fn design(arrows: &str, boxes: &str) -> DesignGraph {
    let text = format!("arrows = ['{arrows}']\nboxes = {{ users = 'client', {boxes} }}");
    read(&text).expect(&text)
}

fn store(settings: &str) -> StoreOptions {
    let graph = design("users -> db", &format!("db = {{ {settings} }}"));
    let index = graph.main_store().expect(settings);
    graph.boxes[index].as_store().unwrap().clone()
}

#[test]
fn a_product_has_the_same_protocol_as_a_kind_and_as_a_list_of_parts() {
    let protocol = |it: StoreOptions| {
        let replication = (
            it.architecture,
            it.sloppy,
            it.replication,
            it.has_even_zones,
            it.fails_fast,
        );
        let repair = (
            it.read_repair,
            it.has_anti_entropy,
            it.purges_by_age,
            it.grace,
        );
        (replication, repair, it.is_in_memory, it.fsync_interval)
    };
    for name in ["dynamo", "riak", "cassandra", "scylladb", "redis cluster"] {
        assert_eq!(
            protocol(store(&format!("kind = '{name}'"))),
            protocol(store(&format!("kind = 'store', parts = ['{name}']"))),
            "{name}"
        );
    }
    assert!(store("kind = 'riak'").sloppy);
    assert_eq!(
        store("kind = 'cassandra'").read_repair,
        StoreReadRepair::Blocking
    );
}

#[test]
fn each_real_store_has_one_preset_with_its_rules() {
    for real in RealStore::ALL {
        let named = presets().iter().filter(|it| it.like == Some(real));
        let [preset] = Vec::from_iter(named)[..] else {
            panic!("{real} needs exactly one preset");
        };
        let (own, row) = (store(&format!("kind = '{}'", preset.name)), real.config());
        assert_eq!(own.replication, row.replication, "{real}");
        assert_eq!(
            own.fsync_interval,
            row.switches.fsync_every.as_secs_f64(),
            "{real}"
        );
        assert_eq!(own.has_wal, row.switches.has_wal, "{real}");
    }
    let cassandra = store("kind = 'cassandra'");
    assert!(!cassandra.has_anti_entropy && !cassandra.has_even_zones && cassandra.purges_by_age);
    assert_eq!(store("kind = 'dynamodb'").read_level, "replica");
    for other in ["architecture = 'raft'", "wal = false", "fsync = 0"] {
        assert_eq!(
            store(&format!("kind = 'cassandra', {other}")).fsync_interval,
            0.0,
            "{other}"
        );
    }
}

#[test]
fn every_node_of_etcd_votes_unless_the_design_says_otherwise() {
    for (settings, voters) in [
        ("nodes = 5", 5),
        ("nodes = 5, parts = ['raft', 'replication']", 5),
        ("nodes = 5, replication = 3", 3),
        ("nodes = 6, partitions = 8", 3),
    ] {
        let etcd = store(&format!("kind = 'etcd', {settings}"));
        assert_eq!(etcd.replication, voters, "{settings}");
    }
}

#[test]
fn a_label_brings_only_the_rules_of_a_real_store() {
    for (label, kind) in [
        ("Cassandra", "cassandra"),
        ("etcd", "etcd"),
        ("Amazon Aurora", "store"),
        ("HBase", "store"),
        ("Riak", "store"),
        ("ScyllaDB", "store"),
        ("Consul", "store"),
        ("MongoDB", "store"),
    ] {
        let imported = import_drawing(&format!("graph LR\nUsers --> db[{label}]")).unwrap();
        assert_eq!(boxes(&imported)[1], format!("db: {kind}"));
    }
}

#[test]
fn a_product_gives_way_to_the_settings_of_its_box() {
    for settings in [
        "sloppy = false",
        "hints = false",
        "architecture = 'raft'",
        "parts = ['ring', 'replicas']",
    ] {
        assert!(
            !store(&format!("kind = 'dynamo', {settings}")).sloppy,
            "{settings}"
        );
    }
    for name in ["kind = 'cassandra'", "parts = ['Cassandra']"] {
        let repair = |value| store(&format!("{name}, readrepair = {value}")).read_repair;
        assert_eq!(
            [false, true].map(repair),
            [StoreReadRepair::Off, StoreReadRepair::Background]
        );
    }
}

#[test]
fn cassandra_keeps_its_blocking_read_repair_when_its_parts_are_edited() {
    for name in ["kind = 'cassandra'", "parts = ['Cassandra']"] {
        let mut drawing = design("users -> db", &format!("db = {{ {name} }}")).drawing;
        drawing.remove_part("db", "gossip").unwrap();
        let graph = drawing.read().unwrap();
        let edited = graph.boxes[graph.main_store().unwrap()].as_store().unwrap();
        assert_eq!(edited.read_repair, StoreReadRepair::Blocking, "{name}");
    }
}

#[test]
fn zookeeper_is_a_store_only_where_it_holds_data() {
    use BehaviorKind::{Balancer, Store};
    let beside_store = "users -> api -> db', 'api -> zk";
    for (arrows, others, settings, kind) in [
        ("users -> zk", "", "", Store),
        ("users -> api -> zk", "api = {},", ", nodes = 5", Store),
        (
            beside_store,
            "api = {}, db = {},",
            ", fencing = true",
            Store,
        ),
        (beside_store, "api = {}, db = {},", "", Balancer),
        ("users -> zk -> api", "api = {},", "", Balancer),
        (
            "users -> api -> zk",
            "api = {},",
            ", refresh = '10s'",
            Balancer,
        ),
    ] {
        let graph = design(
            arrows,
            &format!("{others} zk = {{ kind = 'zookeeper'{settings} }}"),
        );
        let found = graph.boxes[graph.find_box("zk").unwrap()].kind();
        assert_eq!(found, kind, "{arrows}{settings}");
    }
    assert_eq!(store("kind = 'ZooKeeper', nodes = 5").replication, 5);
    for (rest, kind) in [("", "zk: zab"), ("api --> db[(Postgres)]", "zk: metadata")] {
        let text = format!("flowchart LR\nu[Users] --> api[API] --> zk[ZooKeeper]\n{rest}");
        assert_eq!(boxes(&import_drawing(&text).unwrap())[2], kind);
    }
}

#[test]
fn plain_lines_to_topics_carry_no_requests() {
    let start = "flowchart LR\nu[Users] --> api[API]\nw[Worker] --> db[(Postgres)]\n\
                 k[Kafka Cluster] --- a[Topic: jobs] & b[Topic: retries]\n";
    for (rest, expected) in [
        ("api --> k --> w", ["api -> k", "k -> w"]),
        ("api --> a --> w", ["api -> a", "a -> w"]),
        ("api --> k\na & b --> w", ["api -> k", "k -> w"]),
    ] {
        let imported = import_drawing(&format!("{start}{rest}")).unwrap();
        assert_valid(&imported);
        assert_eq!(arrows(&imported)[2..], expected, "{rest}");
    }
}

#[test]
fn servers_that_list_users_among_their_data_are_a_service() {
    let text = "flowchart LR\nu[Users, Admins] --> lb[Load Balancer] --> m[Users, Metadata Servers] --> db[(MySQL)]";
    let imported = import_drawing(text).unwrap();
    assert_eq!(
        boxes(&imported)[..3],
        ["u: client", "lb: balancer", "m: service"]
    );
    assert!(!imported.guesses[2].is_confident);
}
