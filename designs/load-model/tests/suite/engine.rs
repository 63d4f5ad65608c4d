//! Fails if the model's protocols drift away from the real engine's.

use core::time::Duration;

use kvorum::base::rng::Rng;
use kvorum::blocking::{Cluster, GetOptions, PutOptions};
use kvorum::script::{self, RunOptions};
use kvorum::sim::trace::EventKind;
use kvorum_estimator::Catalog;

use crate::{assert_within, run_with_catalog};

/// With this many requests, the standard error of the mean latency is about 3%.
const REQUESTS: u32 = 600;

fn start_cluster(settings: &str) -> Cluster {
    let script = format!("cluster delay=1ms..3ms {settings}\nrun 5s");
    script::run("test", &script, &RunOptions::default())
        .expect(settings)
        .cluster
}

/// Describes the simulator's machines, whose processors take no time. Its clients have no network delay, so the tests
/// give every node its own zone.
fn simulator_catalog() -> Catalog {
    let mut catalog = Catalog::built_in().clone();
    (
        catalog.round_trip.same_zone_ms,
        catalog.round_trip.cross_zone_ms,
    ) = (0.0, 4.0);
    let hardware = &mut catalog.hardware[0];
    (
        hardware.requests_per_second,
        hardware.fsync_latency_ms,
        hardware.read_latency_ms,
    ) = (1e9, 0.19, 0.02);
    catalog
}

fn count_messages(cluster: &Cluster) -> f64 {
    cluster
        .trace()
        .events()
        .iter()
        .filter(|event| matches!(event.what, EventKind::Send { .. }))
        .count() as f64
}

/// Returns the engine's mean latency in milliseconds and its messages per request, without those that it sends when idle.
fn measure(cluster: &mut Cluster, reads: bool, rng: &mut Rng) -> kvorum::Result<(f64, f64)> {
    let (nodes, start, before) = (cluster.nodes(), cluster.now(), count_messages(cluster));
    let mut latency = 0.0;
    for index in 0..REQUESTS {
        let (key, via) = (format!("key-{index}"), Some(nodes[rng.index(nodes.len())]));
        let (key, write) = (
            key.as_bytes(),
            PutOptions {
                via,
                ..PutOptions::default()
            },
        );
        match reads {
            true => drop(cluster.get(
                key,
                &GetOptions {
                    via,
                    ..GetOptions::default()
                },
            )?),
            false if cluster.holds_registers(None)? => {
                drop(cluster.increment(key, 1, &[], &write)?)
            }
            false => drop(cluster.put(key, b"value", &write)?),
        }
        latency += cluster.took().unwrap_or_default().as_secs_f64() * 1e3;
        cluster.run_for(Duration::from_millis(10))?;
    }
    let busy = count_messages(cluster) - before;
    cluster.run_for(cluster.now().since(start))?;
    let idle = count_messages(cluster) - before - busy;
    Ok((
        latency / f64::from(REQUESTS),
        (busy - idle) / f64::from(REQUESTS),
    ))
}

#[test]
fn messages_and_unloaded_latency_match_the_engine() {
    let mut rng = Rng::from_seed(1);
    for (engine, model) in [
        ("repair=off", "architecture=leaderless"),
        ("repair=off read=all write=all", "read=all write=all"),
        ("mode=raft", "architecture=raft"),
        ("mode=raft leasereads=on", "architecture=raft leasereads=on"),
        ("mode=raft leasereads=on", "architecture=raft read=lease"),
        ("mode=primary", "architecture=primary"),
        ("mode=primary wait=1", "architecture=primary write=2"),
        ("repair=off conflict=cas", "read=serial write=serial"),
    ] {
        for size in [
            "nodes=3 zones=3",
            "nodes=6 zones=6",
            "nodes=7 zones=7 replication=5",
        ] {
            let quorums = if engine == "repair=off" {
                "read=quorum write=quorum"
            } else {
                ""
            };
            let mut cluster = start_cluster(&format!("{size} {engine} {quorums}"));
            // The writes come first, so that each read finds a value that some other node may have written.
            for reads in 0..=1 {
                let (latency, messages) = measure(&mut cluster, reads == 1, &mut rng).unwrap();
                let text = format!("{size} {model} workload.reads={reads}");
                let result = run_with_catalog(
                    &format!("{text} workload.rate=10 workload.duration=20s"),
                    &simulator_catalog(),
                );
                assert_within(
                    0.15,
                    result.overall.mean_ms.unwrap(),
                    latency,
                    &format!("{text}, latency"),
                );
                assert_within(
                    0.15,
                    result.messages_per_request,
                    messages,
                    &format!("{text}, messages"),
                );
            }
        }
    }
}

#[test]
fn failover_time_matches_the_engine() {
    for mode in ["raft", "primary"] {
        for election in ["500ms", "2s"] {
            let settings = format!("nodes=3 zones=3 partitions=1 election={election}");
            let failover = |seed: u64| {
                let mut cluster =
                    start_cluster(&format!("{settings} mode={mode} timeout=20s seed={seed}"));
                cluster.run_for(Duration::from_millis(seed * 7)).unwrap();
                let leader = cluster.leader(b"key").unwrap();
                cluster.kill(leader).unwrap();
                cluster
                    .put(b"key", b"value", &PutOptions::default())
                    .unwrap();
                cluster.took().unwrap().as_secs_f64() * 1e3
            };
            let engine = (0..40).map(failover).sum::<f64>() / 40.0;
            let text = format!(
                "{settings} architecture={mode} coordinator.nodes=3 client.timeout=20s coordinator.timeout=20s workload.rate=10; 5s: fail node 1"
            );
            let timeline = run_with_catalog(&text, &simulator_catalog()).timeline;
            let model = timeline
                .iter()
                .filter_map(|window| window.p99_ms)
                .fold(0.0, f64::max);
            assert_within(
                0.15,
                model,
                engine,
                &format!("{mode} failover with election={election}"),
            );
        }
    }
}
