//! Compares the model with formulas, and with direct simulations that share none of its assumptions.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum_estimator::Catalog;

use crate::{assert_within, at, run, run_with_catalog};

/// Finds where an increasing function reaches `target`.
fn solve(target: f64, mut high: f64, function: impl Fn(f64) -> f64) -> f64 {
    let mut low = 0.0;
    for _ in 0..50 {
        let middle = (low + high) / 2.0;
        if function(middle) < target {
            low = middle
        } else {
            high = middle
        }
    }
    low
}

#[test]
fn latency_matches_mm1_and_mmc_queues() {
    for servers in [1, 4, 16] {
        // Each server takes 1 ms per request, and nothing else takes any time.
        let c = f64::from(servers);
        let mut catalog = Catalog::built_in().clone();
        catalog.round_trip.same_zone_ms = 0.0;
        for hardware in &mut catalog.hardware {
            (hardware.cores, hardware.requests_per_second) = (c, c * 1000.0);
        }
        for utilization in [0.1, 0.5, 0.7, 0.8, 0.9] {
            let load = c * utilization;
            let term = |k: i32| load.powi(k) / (1..=k).map(f64::from).product::<f64>();
            let all_busy = term(servers) / (1.0 - utilization);
            let waits = all_busy / (all_busy + (0..servers).map(term).sum::<f64>());
            let drain = c - load;
            let slower_than =
                |t: f64| (-t).exp() + waits * ((-t).exp() - (-drain * t).exp()) / (drain - 1.0);

            let text = format!(
                "nodes=1 zones=1 replication=1 store.hardware=cache durability=memory workload.size=1B workload.rate={}",
                (load * 1000.0).round()
            );
            let model = run_with_catalog(&text, &catalog).overall;
            let name = format!("M/M/{servers} at {utilization}");
            assert_within(
                0.05,
                model.mean_ms.unwrap(),
                1.0 + waits / drain,
                &format!("{name}, mean"),
            );
            assert_within(
                0.05,
                model.p99_ms.unwrap(),
                solve(0.99, 1e3, |t| 1.0 - slower_than(t)),
                &format!("{name}, p99"),
            );
        }
    }
}

fn zipf(keys: u32, skew: f64) -> Vec<f64> {
    let weights: Vec<f64> = (1..=keys).map(|rank| f64::from(rank).powf(-skew)).collect();
    let total: f64 = weights.iter().sum();
    weights.iter().map(|weight| weight / total).collect()
}

#[test]
fn hit_ratio_matches_ches_approximation() {
    for skew in [0.0, 0.6, 0.8, 1.0, 1.2] {
        let popularity = zipf(100_000, skew);
        for capacity in [100.0, 5_000.0, 50_000.0] {
            let present = |p: f64, time: f64| 1.0 - (-p * time).exp();
            let time = solve(capacity, 1e9, |time| {
                popularity.iter().map(|p| present(*p, time)).sum()
            });
            let che: f64 = popularity.iter().map(|p| p * present(*p, time)).sum();
            let text = format!(
                "workload.reads=100% workload.rate=10k workload.keys=100k workload.skew={skew} cache.capacity={capacity}"
            );
            let model = run(&text).overall.hit_ratio.unwrap();
            println!("hit ratio: model {model:.3}, Che {che:.3}");
            assert!((model - che).abs() < 0.03);
        }
    }
}

#[test]
fn a_cold_cache_warms_up_like_a_real_lru_cache_with_writes_and_a_ttl() {
    const RATE: u32 = 10_000;
    let cumulative: Vec<f64> = zipf(100_000, 0.9)
        .iter()
        .scan(0.0, |sum, p| {
            *sum += p;
            Some(*sum)
        })
        .collect();
    for policy in ["aside", "through"] {
        let model = run(&format!(
            "workload.rate={RATE} workload.keys=100k workload.skew=0.9 cache.capacity=20k cache.ttl=20s cache.policy={policy}; 0s..1s: fail cache"
        ));
        let mut rng = Rng::from_seed(1);
        let (mut entries, mut by_last_use) = (BTreeMap::new(), BTreeMap::new());
        for second in 1..60 {
            let (mut reads, mut hits) = (0.0, 0.0);
            for now in second * RATE..(second + 1) * RATE {
                let (draw, is_read) = (rng.unit(), rng.chance(0.9));
                let key = cumulative.partition_point(|sum| *sum < draw);
                let deadline = entries.remove(&key).and_then(|(used, deadline)| {
                    by_last_use.remove(&used);
                    (is_read && deadline > now).then_some(deadline)
                });
                reads += f64::from(is_read);
                hits += f64::from(deadline.is_some());
                if is_read || policy == "through" {
                    entries.insert(key, (now, deadline.unwrap_or(now + 20 * RATE)));
                    by_last_use.insert(now, key);
                }
                if entries.len() > 20_000 {
                    entries.remove(&by_last_use.pop_first().unwrap().1);
                }
            }
            let ratio = |offset| at(&model, f64::from(second) + offset).hit_ratio.unwrap();
            let (model, real) = ((ratio(0.25) + ratio(0.75)) / 2.0, hits / reads);
            assert!(
                (model - real).abs() < 0.03,
                "{policy}, second {second}: {model} against {real}"
            );
        }
    }
}

#[test]
fn an_overloaded_cluster_completes_exactly_its_capacity() {
    // Six nodes handle 100,000 requests per second each, and a write counts on all three replicas.
    for architecture in ["leaderless", "raft", "primary"] {
        let result = run(&format!(
            "architecture={architecture} nodes=6 store.hardware=cache durability=memory store.queue=20ms workload.reads=0% workload.skew=0 workload.rate=500k"
        ));
        assert_within(0.02, result.overall.throughput, 200e3, architecture);
    }
}

#[test]
fn the_bill_matches_a_calculation_by_hand() {
    let cost = run("architecture=raft metadata.refresh=5s workload.rate=10k workload.reads=0% workload.size=2KB workload.peak=2").cost;
    let item = |name| {
        cost.items
            .iter()
            .find(|item| item.name == name)
            .unwrap()
            .usd
    };
    let writes = 5e3 * 730.0 * 3600.0;
    assert_within(
        0.001,
        item("Store nodes") + item("Storage"),
        9.0 * (560.64 + 150.0),
        "nodes",
    );
    // Each write crosses zones to two followers, and two times out of three on its way to the leader.
    assert_within(
        0.02,
        item("Cross-zone traffic"),
        writes * (2.0 + 2.0 / 3.0) * 2200.0 / 1e9 * 0.02,
        "traffic",
    );
    assert_within(
        0.001,
        cost.dynamodb_on_demand_usd,
        writes * 2.0 * 0.625e-6 + 210.0 * 0.25,
        "on demand",
    );
    assert_within(
        0.001,
        cost.dynamodb_provisioned_usd,
        20e3 * 0.00065 * 730.0 + 210.0 * 0.25,
        "provisioned",
    );
}
