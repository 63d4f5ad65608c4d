//! Measures the network load and detection time of the failure detectors.
//!
//! The tables use the default settings (a period of 1 s) and come from this command: `cargo test --release -p
//! kvorum-node --lib membership -- --nocapture`. The cluster has 50 nodes unless a row lists other sizes.
//!
//! | Measurement | SWIM | Phi accrual |
//! |---|---|---|
//! | Messages per node per second, no faults (5, 50, 128 nodes) | 2.00, 2.00, 2.00 | 1.77, 1.98, 1.99 |
//! | Bytes per node per second, no faults (5, 50, 128 nodes) | 36, 36, 36 | 113, 1138, 2909 |
//! | Largest message under faults, in bytes (10, 50, 128 nodes) | 188, 311, 311 | 162, 802, 2050 |
//! | Seconds until all nodes detect a crash (5, 50, 128 nodes) | 10.5, 21.5, 27.7 | 23.2, 35.0, 37.6 |
//! | Seconds to recover after a partition heals (5, 50, 128 nodes) | 5.5, 11.3, 25.1 | 2.3, 2.5, 2.9 |
//! | Periods until a crashed node is first pinged, nodes in lockstep | 1.55 (1.56 expected) | - |
//! | Periods until a crashed node is first pinged, nodes staggered | 0.92 (1 expected) | - |
//!
//! Detection and recovery times are the worst of at least 5 runs. The number of periods until the first ping includes
//! the period in which the ping is sent. Nodes in lockstep that chose targets at random would take 1.57 periods (`e /
//! (e - 1)` = 1.58 for a large cluster). Round-robin has about the same mean, because observers are independent, but it
//! also guarantees that no observer skips a member for 2(n - 1) periods.
//!
//! The next table shows how many healthy members one faulty observer accuses. The fault lasts 5 s unless noted, the
//! cluster has 50 nodes, and each value is the mean of 200 runs.
//!
//! | Fault on the observer | Without local health | With local health |
//! |---|---|---|
//! | Paused at a random time | 0.00 | 0.00 |
//! | Paused between a ping and its ack | 1.00 | 0.00 |
//! | Incoming messages delayed while timers run | 4.00 | 2.00 |
//! | Paused for 60 s (phi accrual) | 49 | 0 |
//!
//! SWIM has only one probe in flight, so a pause causes at most one false accusation. A node that keeps running but
//! receives nothing makes one per period, until local health lengthens the period.

use core::time::Duration;
use std::collections::BTreeSet;

use super::cluster::{Cluster, Make, SECOND, n, phi, seeds, swim};
use crate::base::rng::Rng;
use crate::membership::*;

const SIZE: u32 = 50;
const RUNS: usize = 200;

/// Returns the time in seconds from killing a node until it is first pinged, averaged over [`RUNS`] seeds. With
/// `Phase::Together`, the node is killed just before a period starts.
fn first_ping_s(phase: Phase) -> f64 {
    let wait = |seed: u64| {
        let settings = SwimSettings {
            phase,
            ..SwimSettings::default()
        };
        let mut cluster = Cluster::new(SIZE, swim(settings), seed);
        let odd = match phase {
            Phase::Together => 999_999_999,
            Phase::Spread => Rng::from_seed(seed).below(1_000_000_000),
        };
        let whole = 20 + Rng::from_seed(seed).below(50);
        cluster.run(Duration::new(whole, odd as u32));
        cluster.kill(n(7));
        cluster.pings = Some(Vec::new());
        let pinged = |it: &Cluster| it.pings.iter().flatten().any(|ping| ping.1 == n(7));
        cluster
            .run_until(60 * SECOND, pinged)
            .unwrap()
            .as_secs_f64()
    };
    seeds(RUNS).into_iter().map(wait).sum::<f64>() / RUNS as f64
}

#[test]
fn a_killed_node_is_first_pinged_after_1_57_periods() {
    // Each of the 49 observers probes the killed node next with probability 1/49, with either random or round-robin
    // selection. Observers are independent, so the two means are almost equal. Round-robin only adds a worst-case bound
    // for each observer.
    let others = f64::from(SIZE - 1);
    let power = |base: f64| (0..SIZE - 1).fold(1.0, |product, _| product * base);
    let round: f64 = (0..SIZE - 1)
        .map(|periods| power(1.0 - f64::from(periods) / others))
        .sum();
    let random = 1.0 / (1.0 - power(1.0 - 1.0 / others));
    // Add 1 to count the period in which the ping is sent.
    let in_step = first_ping_s(Phase::Together) + 1.0;
    let spread = first_ping_s(Phase::Spread);
    eprintln!(
        "periods to the first ping: {in_step:.2} in step (round-robin {round:.2}, at random {random:.2}); \
         {spread:.2} with periods spread"
    );
    assert!((1.55..1.59).contains(&round) && (1.56..1.59).contains(&random));
    // The tolerance is three standard errors, for 200 runs with a standard deviation of about 0.85.
    assert!((in_step - round).abs() < 0.19, "{in_step}");
    // With staggered periods, pings reach the node at random times and at an average rate of one per period.
    assert!((spread - 1.0).abs() < 0.22, "{spread}");
}

#[derive(Clone, Copy, Debug)]
enum Trouble {
    /// The observer is paused for 5 s, starting at a random time.
    Frozen,
    /// The observer is paused for 5 s, starting just after it sends a ping.
    FrozenAtItsPing,
    /// The observer's incoming messages are delayed for 5 s while its timers keep running.
    Deaf,
}

/// Injects a fault into one observer, once for each of [`RUNS`] seeds. Returns the mean number of healthy members that
/// were suspected, and the total number of transitions to dead.
fn falsely_suspected(trouble: Trouble, health: Health) -> (f64, usize) {
    let (mut suspected, mut dead) = (0, 0);
    for seed in seeds(RUNS) {
        let settings = SwimSettings {
            health,
            ..SwimSettings::default()
        };
        let mut cluster = Cluster::new(SIZE, swim(settings), seed);
        cluster.run(Duration::from_millis(
            20_000 + Rng::from_seed(seed).below(1_000),
        ));
        match trouble {
            Trouble::Frozen => cluster.freeze(n(1), 5 * SECOND),
            Trouble::Deaf => cluster.deafen(n(1), 5 * SECOND),
            Trouble::FrozenAtItsPing => {
                let before = cluster.sent.from[0];
                let labels = |it: &Cluster| it.sent.by_label["ping"];
                // Wait for n1 to send a ping rather than an ack: n1's send count and the total ping count must rise in
                // the same event.
                let mut pings = labels(&cluster);
                let mut own = before;
                loop {
                    cluster.run_until(5 * SECOND, |it| {
                        labels(it) != pings || it.sent.from[0] != own
                    });
                    if labels(&cluster) != pings && cluster.sent.from[0] != own {
                        break;
                    }
                    (pings, own) = (labels(&cluster), cluster.sent.from[0]);
                }
                cluster.freeze(n(1), 5 * SECOND);
            }
        }
        cluster.forget();
        cluster.run(60 * SECOND);
        let accused: BTreeSet<_> = cluster
            .seen
            .iter()
            .filter(|seen| seen.1.liveness == Liveness::Suspect && seen.1.node != n(1))
            .map(|seen| seen.1.node)
            .collect();
        suspected += accused.len();
        dead += cluster.count(Liveness::Dead, |_| true);
        assert!(cluster.all_alive());
    }
    (suspected as f64 / RUNS as f64, dead)
}

#[test]
fn local_health_reduces_false_suspicions_by_a_degraded_observer() {
    let figures = [Trouble::Frozen, Trouble::FrozenAtItsPing, Trouble::Deaf].map(|trouble| {
        let (off, dead_off) = falsely_suspected(trouble, Health::Off);
        let (on, dead_on) = falsely_suspected(trouble, Health::On);
        eprintln!("{trouble:?}: {off:.2} false suspicions without local health, {on:.2} with it; dead {dead_off}, {dead_on}");
        (off, on)
    });
    let [frozen, at_ping, deaf] = figures;
    assert_eq!(at_ping, (1.0, 0.0));
    assert!(frozen.1 == 0.0 && frozen.0 < 0.1);
    assert!(deaf.0 >= 4.0 && deaf.1 <= 2.0);
}

/// Measures steady-state load. Returns the mean messages per node per second, the busiest node's messages per second,
/// and the size of the largest message in bytes.
fn load(size: u32, make: Box<Make>) -> (f64, f64, usize) {
    let mut cluster = Cluster::new(size, make, 1);
    // Warm up until every node has heard from every other node and the startup gossip has ended.
    cluster.run(300 * SECOND);
    cluster.forget();
    cluster.run(120 * SECOND);
    let node_seconds = f64::from(size) * 120.0;
    let sent = &cluster.sent;
    let most = *sent.from.iter().max().unwrap() as f64 / 120.0;
    eprintln!(
        "{size} nodes: {:.2} messages and {:.0} bytes a node a second, at most {most:.2} of one node; \
         the largest message has {} bytes; {:?}",
        sent.messages as f64 / node_seconds,
        sent.bytes as f64 / node_seconds,
        sent.bytes_max,
        sent.by_label
    );
    (sent.messages as f64 / node_seconds, most, sent.bytes_max)
}

#[test]
fn the_load_of_a_swim_member_does_not_grow_with_the_cluster() {
    for size in [5, 10, 50, 128] {
        let (messages, most, bytes_max) = load(size, swim(SwimSettings::default()));
        assert!((1.99..2.01).contains(&messages), "a ping and an ack");
        assert!(most < 2.5);
        assert_eq!(bytes_max, 18, "no rumour goes round in calm");
    }
}

#[test]
fn swim_message_size_and_rate_stay_bounded_under_loss_and_partition() {
    for size in [10, 50, 128] {
        let mut cluster = Cluster::new(size, swim(SwimSettings::default()), 1);
        cluster.loss = 0.1;
        cluster.run(10 * SECOND);
        cluster.split_after(size / 2);
        cluster.run(120 * SECOND);
        cluster.heal();
        cluster.run(60 * SECOND);
        let messages = cluster.sent.messages as f64 / f64::from(size) / 190.0;
        eprintln!(
            "{size} nodes, 10% loss, a partition: {messages:.2} messages a node a second, the largest of {} bytes",
            cluster.sent.bytes_max
        );
        assert!(cluster.sent.records_max <= RECORDS_PER_MESSAGE_MAX);
        assert!(messages < 6.0);
    }
}

#[test]
fn phi_message_rate_is_constant_but_message_size_grows_with_the_cluster() {
    for size in [5, 10, 50, 128] {
        let (messages, _, bytes_max) = load(size, phi(PhiSettings::default()));
        // The rate can be below 2, because a peer with no newer heartbeats does not reply.
        assert!((1.7..2.01).contains(&messages), "an offer and an answer");
        assert_eq!(bytes_max, 2 + 16 * size as usize);
    }
}

/// Measures the real time spent per message. Run it manually with `cargo test --release -p kvorum-node --lib
/// membership -- --ignored --nocapture`.
#[test]
#[ignore = "prints benchmark results"]
#[expect(clippy::disallowed_methods, reason = "it measures real time")]
fn benchmark_failure_detector_time_per_message() {
    for (name, make) in [
        ("swim", swim(SwimSettings::default())),
        ("phi", phi(PhiSettings::default())),
    ] {
        let start = std::time::Instant::now();
        let mut cluster = Cluster::new(128, make, 1);
        cluster.run(600 * SECOND);
        let each = start.elapsed().as_nanos() as u64 / cluster.sent.messages;
        eprintln!("{name}, 128 nodes: {each} ns a message, harness included");
    }
}
