//! The load balancer, the metadata service and the clients' retry policy, in every replication mode.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::blocking::{
    BalancerSettings, ClientCounters, ClientSettings, Cluster, ClusterConfig, MetadataSettings,
    PutOptions,
};
use kvorum::script::{RunOptions, replay, run};
use proptest::prelude::*;

use crate::scripts::{MODES, passes};

fn run_lines(settings: &str, lines: &str) -> Cluster {
    passes(&format!("cluster nodes=3 seed=7 {settings}; {lines}"))
}

fn counters(cluster: &mut Cluster) -> ClientCounters {
    cluster.clients().state().unwrap().counters()
}

fn nodes_used(cluster: &Cluster) -> Vec<u32> {
    cluster
        .history()
        .operations()
        .iter()
        .map(|it| it.via.0)
        .collect()
}

#[test]
fn a_load_balancer_drops_a_node_after_two_missed_checks_and_takes_it_back() {
    for fault in ["kill n3", "pause n3 4s"] {
        let recover = if fault == "kill n3" {
            "restart n3"
        } else {
            "settle"
        };
        let three = "get k; get k; get k";
        let cluster = run_lines(
            "",
            &format!(
                "balancer healthcheck=1s; clients timeout=100ms; {fault}; run 1.5s; {three} -> error unavailable; run 1s; \
             {three}; {recover}; run 1.1s; {three}"
            ),
        );
        assert_eq!(nodes_used(&cluster), [1, 2, 3, 2, 1, 2, 1, 2, 3], "{fault}");
    }
}

#[test]
fn a_health_check_does_not_notice_a_node_that_cannot_reach_its_peers() {
    run_lines(
        "",
        "balancer healthcheck=1s; isolate n1; run 10s; get k -> error unavailable; get k -> (nothing)",
    );
}

#[test]
fn slower_health_checks_fail_more_requests_and_a_retry_hides_them() {
    for mode in MODES {
        let failed = |lines: &str| {
            let lines = format!("{lines}; kill n3; traffic 5s; settle");
            let cluster = passes(&format!("cluster nodes=5 seed=7 {mode}; {lines}"));
            cluster.outcome().unwrap().failed
        };
        let [fast, slow] = ["200ms", "2s"].map(|it| failed(&format!("balancer healthcheck={it}")));
        assert!(slow > fast + 30, "{mode}: {fast} and {slow}");
        assert_eq!(
            failed("balancer; clients retries=5 backoff=100ms"),
            0,
            "{mode}"
        );
    }
}

#[test]
fn a_load_balancer_that_is_down_fails_only_the_requests_that_use_it() {
    run_lines(
        "",
        "balancer; balancer kill; put k 1 -> error unavailable; put k 2 via n2 -> ok; balancer restart; get k -> 2",
    );
}

#[test]
fn a_partition_map_sends_each_request_to_the_first_replica() {
    for mode in MODES {
        let cluster = passes(&format!("cluster nodes=7 seed=7 {mode}; metadata; load 50"));
        for request in cluster.history().operations() {
            assert_eq!(request.via, cluster.owners(&request.key[1..])[0], "{mode}");
        }
    }
}

#[test]
fn a_stale_map_costs_a_hop_until_it_is_refreshed() {
    let cluster = run_lines(
        "mode=raft",
        "metadata refresh=5s; put k 1; transfer k to follower(k); get k -> 1; run 5s; get k",
    );
    let used = nodes_used(&cluster);
    assert!(used[0] == used[1] && used[2] != used[1], "{used:?}");
    assert_eq!(NodeId(used[2]), cluster.owners(b"k")[0]);
}

#[test]
fn a_failed_request_refreshes_the_map_only_if_the_service_is_up() {
    for mode in MODES {
        let crash = "metadata refresh=1h; put k 1; run 1s; kill owner(k); run 3s";
        run_lines(
            mode,
            &format!("{crash}; get k -> error unavailable; get k -> 1"),
        );
        run_lines(
            mode,
            &format!(
                "{crash}; metadata kill; get k -> error unavailable; get k -> error unavailable; clients retries=1; get k -> 1"
            ),
        );
    }
}

#[test]
fn retries_back_off_exponentially_and_jitter_shortens_the_waits() {
    let took = |options: &str| {
        let lines = format!(
            "kill n1 n2 n3; clients retries=3 backoff=100ms {options}; get k -> error unavailable"
        );
        run_lines("", &lines).took().unwrap()
    };
    assert_eq!(took(""), Duration::from_millis(100 + 200 + 400));
    assert!((Duration::from_millis(1)..took("")).contains(&took("jitter=on")));
}

#[test]
fn a_budget_limits_retries_to_a_fraction_of_the_requests() {
    let gets = vec!["get k"; 100].join("; ");
    let retries = |budget: &str| {
        let lines = format!("kill n1 n2 n3; clients retries=3 budget={budget}; {gets}");
        counters(&mut run_lines("", &lines)).retries
    };
    // The budget starts full, with ten retries, so the first request earns nothing.
    assert_eq!(["off", "10%", "0%"].map(retries), [300, 19, 10]);
}

#[test]
fn a_hedged_read_avoids_a_stalled_node_and_is_sent_only_if_the_first_is_slow() {
    for mode in MODES {
        let mut cluster = run_lines(
            mode,
            "put k 1; run 1s; clients hedge=50ms; get k -> 1; x: node other(owner(k)); \
            pause x 1s; get k via x -> 1; expect took > 50ms; expect took < 200ms; put k 2 via x -> error ambiguous",
        );
        let counters = counters(&mut cluster);
        assert_eq!((counters.hedges, counters.timeouts), (1, 1), "{mode}");
    }
}

#[test]
fn an_abandoned_increment_counts_twice_without_an_idempotency_key() {
    for mode in ["conflict=counter", "mode=raft", "mode=primary"] {
        for (idempotent, total, check) in
            [("off", 2, "not applied-once"), ("on", 1, "applied-once")]
        {
            run_lines(
                mode,
                &format!(
                    "clients timeout=200ms retries=1 idempotent={idempotent}; x: node other(owner(k)); pause x 1s; \
                 incr k via x -> ok; run 3s; get k -> {total}; expect {check}"
                ),
            );
        }
    }
}

#[test]
fn a_write_stays_ambiguous_if_its_retry_is_rejected() {
    run_lines(
        "mode=raft",
        "clients timeout=200ms retries=1; x: follower k; pause x 1s; put k 1 via other(x); \
        put k 2 if=absent via x -> error ambiguous; put k 2 if=absent via other(x) -> error conflict",
    );
    run_lines(
        "",
        "balancer; clients timeout=200ms retries=1 backoff=1s; pause n1 5s; at 500ms balancer kill; \
        put k 1 -> error ambiguous; run 5s; get k via n2 -> 1",
    );
}

#[test]
fn a_retry_does_not_cross_a_network_partition() {
    run_lines(
        "mode=raft",
        "clients retries=3; isolate n1; run 2s; put k 1 via n1 -> error unavailable",
    );
}

#[test]
fn a_retry_passes_through_the_cache() {
    run_lines(
        "",
        "put k 1; cache leases=on; clients timeout=100ms retries=1; pause n1 1s; get k cached=yes -> 1",
    );
}

#[test]
fn no_check_blames_a_delete_whose_first_response_was_lost() {
    let mut repeated = 0;
    for seed in 1..=30 {
        for purge in ["purge=off", "purge=safe purgeevery=1s"] {
            let cluster = passes(&format!(
                "cluster nodes=3 seed={seed} conflict=siblings {purge}; put k v via n1 session=s0; run 1s; \
                 clients retries=9 backoff=1ms idempotent=on; network loss=30%; delete k via n2 session=s0 -> ok; \
                 network loss=0%; run 20s; get k session=s0 -> (nothing); \
                 expect no-lost-writes; expect sessions; expect causal; expect no-resurrection"
            ));
            let [put, delete, _] = cluster.history().operations() else {
                panic!("seed {seed} should have three requests");
            };
            repeated += usize::from(!delete.supersedes().unwrap().covers(put.dot().unwrap()));
        }
    }
    assert!(repeated > 0, "no replica recognized a retry");
}

#[test]
fn options_that_cannot_take_effect_are_rejected() {
    for line in [
        "clients retries=11",
        "clients timeout=0s",
        "clients backoff=1s",
        "clients idempotent=on",
        "clients budget=10%",
        "clients retries=1 jitter=on",
        "clients hedge=61s",
        "show clients",
        "balancer healthcheck=1ms",
        "balancer kill",
        "show balancer",
        "metadata refresh=2h",
        "metadata forget",
        "show metadata",
    ] {
        passes(&format!("{line} -> error invalid-argument"));
    }
    for line in [
        "balancer kill healthcheck=1s",
        "balancer forget",
        "clients 3",
        "clients budget=200%",
    ] {
        assert!(run("", line, &RunOptions::default()).is_err(), "{line}");
    }
}

#[test]
fn a_setting_for_a_mechanism_that_is_off_gets_a_note() {
    let detail = |script: &str| {
        run("", script, &RunOptions::default())
            .unwrap()
            .steps
            .pop()
            .unwrap()
            .detail
    };
    for (script, note) in [
        (
            "cluster hints=off hintwindow=1h",
            "hintwindow=1h has no effect with hints=off",
        ),
        (
            "cluster failover=1s",
            "failover=1s has no effect with regions=1",
        ),
        ("cluster burst=5", "burst=5 has no effect with rate=0"),
        (
            "cluster mode=raft ttl=1s\nblob put k v",
            "ttl= has no effect on a large value",
        ),
        ("scan client=3", "client= has no effect on a scan"),
    ] {
        assert!(
            detail(script).is_some_and(|it| it.contains(note)),
            "{script}"
        );
    }
    assert_eq!(detail("cluster hints=off regions=2 failover=1s"), None);
}

#[test]
fn calls_from_rust_are_replayed() {
    let mut cluster = Cluster::simulated(ClusterConfig::default()).unwrap();
    cluster.keep_journal();
    let mut policy = ClientSettings::default();
    (policy.retries, policy.backoff, policy.jitter, policy.budget) =
        (3, Duration::from_millis(7), true, Some(0.1));
    cluster.clients().configure(&policy).unwrap();
    cluster
        .balancer()
        .create(&BalancerSettings::default())
        .unwrap();
    cluster
        .metadata()
        .create(&MetadataSettings::default())
        .unwrap();
    cluster.balancer().kill().unwrap();
    cluster.put(b"k", b"1", &PutOptions::default()).unwrap_err();
    cluster.balancer().restart().unwrap();
    cluster.put(b"k", b"1", &PutOptions::default()).unwrap();
    let mut copy = passes(&replay(cluster.config(), cluster.journal()));
    assert_eq!(copy.history().operations(), cluster.history().operations());
    assert_eq!(counters(&mut copy), counters(&mut cluster));
}

#[test]
fn idempotent_retries_keep_raft_linearizable_under_random_faults() {
    let broken_without_keys = core::cell::Cell::new(0);
    let steps = prop::collection::vec((0..20, 1..4, 1..60), 60);
    let routing = prop::sample::select(vec![
        "settle",
        "balancer healthcheck=100ms",
        "metadata refresh=300ms",
    ]);
    proptest!(crate::seeded::cases(30), |(steps in steps, routing in routing)| {
        let mut lines = format!("network loss=2%; {routing}");
        for (index, (kind, node, pause)) in steps.into_iter().enumerate() {
            let line = match kind {
                0 => format!("kill n{node}; run 50ms; restart n{node}"),
                1 => format!("isolate n{node}"),
                2..5 => "heal".to_owned(),
                5..7 => format!("pause n{node} 300ms"),
                7..14 => format!("start r{index}: incr k"),
                _ => format!("start r{index}: get k"),
            };
            lines += &format!("; {line}; run {pause}ms");
        }
        let [with, without] = ["on", "off"].map(|idempotent| {
            let clients = format!("clients timeout=80ms retries=4 backoff=20ms jitter=on hedge=30ms idempotent={idempotent}");
            let cluster = run_lines("mode=raft", &format!("{clients}; {lines}; heal; settle"));
            assert!(cluster.history().operations().iter().all(|it| it.ended.is_some()));
            cluster.check_applied_once().and_then(|()| match idempotent {
                "on" => cluster.check_linearizable(),
                _ => Ok(()),
            })
        });
        prop_assert!(with.is_ok(), "{with:?}");
        broken_without_keys.set(broken_without_keys.get() + usize::from(without.is_err()));
    });
    assert!(
        broken_without_keys.get() > 0,
        "the runs must abandon a write that takes effect"
    );
}
