//! The clusters that imitate real stores. `promises/real-stores.kv` checks each store's documented guarantees.

use kvorum::base::mutant::Mutant;
use kvorum::blocking::{ClusterConfig, RealStore};
use kvorum::node::ReplicationMode;
use kvorum::script::torture::{Plan, stores};
use kvorum::script::{RunOptions, override_mode, replay, run};

fn config_of(line: &str) -> ClusterConfig {
    let report = run("", line, &RunOptions::default()).unwrap();
    report.cluster.config().clone()
}

/// In these runs, a node restarts without its data after a membership change, or while its messages are on the way.
#[test]
fn the_replicas_of_redis_converge_after_a_restart() {
    let plan = Plan {
        nodes: 6,
        ..Plan::default()
    };
    for seed in [6, 73, 536] {
        let outcomes = stores::run_seed(RealStore::Redis, seed, &plan).unwrap();
        assert_eq!(outcomes.failure, None, "seed {seed}");
    }
}

#[test]
fn a_name_starts_its_row_and_each_rule_has_a_source() {
    for store in RealStore::ALL {
        assert_eq!(config_of(&format!("cluster like={store}")), store.config());
        let settings = store.settings().into_iter();
        let line = String::from_iter(settings.map(|(name, value)| format!(" {name}={value}")));
        let like = Some(store);
        let spelled_out = config_of(&format!("cluster{line}"));
        assert_eq!(
            ClusterConfig {
                like,
                ..spelled_out
            },
            store.config()
        );
        assert!(store.rules().iter().all(|rule| !rule.source.is_empty()));
    }
}

#[test]
fn other_settings_override_a_store_in_any_order() {
    let config = config_of("cluster repair=1s like=cassandra conflict=siblings");
    let expected = ClusterConfig {
        repair: ClusterConfig::default().repair,
        conflict: ClusterConfig::default().conflict,
        ..RealStore::Cassandra.config()
    };
    assert_eq!(config, expected);
}

#[test]
fn a_store_scales_to_its_nodes_and_its_replay_has_the_same_size() {
    for (settings, expected) in [
        ("like=etcd nodes=5", (5, 1, 1)),
        ("like=etcd nodes=1", (1, 1, 1)),
        ("like=etcd nodes=5 replication=3", (3, 1, 1)),
        ("like=redis nodes=8", (2, 4, 1)),
        ("like=redis nodes=1", (1, 1, 1)),
        ("like=redis nodes=9 replication=3", (3, 3, 1)),
        ("like=redis nodes=8 partitions=3", (2, 3, 1)),
        ("like=dynamodb nodes=2", (2, 4, 2)),
        ("like=dynamodb regions=2", (3, 4, 6)),
        ("like=dynamodb zones=1", (3, 4, 1)),
        ("like=cassandra nodes=1 fsync=0", (1, 4, 1)),
    ] {
        let config = config_of(&format!("cluster {settings}"));
        let sizes = (config.replication, config.leaders.partitions, config.zones);
        assert_eq!(sizes, expected, "{settings}");
        let replayed = replay(&config, &kvorum::blocking::Journal::default());
        assert_eq!(config_of(&replayed), config, "{replayed}");
    }
}

#[test]
fn a_store_keeps_its_mode() {
    let line = "cluster like=cassandra mode=raft";
    let error = run("", line, &RunOptions::default()).unwrap_err();
    assert!(error.message.contains("like=cassandra has mode=leaderless"));
    let script = override_mode("cluster like=cassandra", ReplicationMode::Raft);
    assert_eq!(script.ignored(), ["like=cassandra"]);
}

#[test]
fn a_store_keeps_its_guarantees_under_random_faults() {
    for store in RealStore::ALL {
        for seed in 1..=4 {
            let outcomes = stores::run_seed(store, seed, &Plan::default()).unwrap();
            assert!(outcomes.operations > 0);
            assert_eq!(outcomes.failure, None, "{store}");
        }
    }
}

/// The checks excuse what a store doesn't promise, and must still catch a bug in the rest.
#[test]
fn random_faults_expose_a_bug_in_each_store() {
    for (store, mutant) in [
        (RealStore::Dynamo, Mutant::DropSibling),
        (RealStore::Cassandra, Mutant::BackwardRepair),
        (RealStore::Redis, Mutant::IgnoreToken),
        (RealStore::Etcd, Mutant::SkipFsync),
        (RealStore::DynamoDb, Mutant::SkipFsync),
    ] {
        let plan = Plan {
            mutant: Some(mutant),
            ..Plan::default()
        };
        let fails = |seed| {
            let script = stores::script(store, seed, &plan).unwrap();
            !run("", &script, &RunOptions::default()).unwrap().passed()
        };
        assert!((1..=60).any(fails), "{store}");
    }
}
