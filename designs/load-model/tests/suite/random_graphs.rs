//! Properties of seeded random graphs, and a comparison with a simulation of every single request.

use core::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

use kvorum::base::rng::Rng;
use kvorum_design::{DesignDrawing, OptionRange, find_preset};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::run_graph;

use crate::{assert_within, box_load, drawing, seeds};

const RATE: f64 = 2400.0;
const READS: f64 = 0.7;
const LIMIT: f64 = 900.0;
const KEYS: usize = 100;
const CACHED_KEYS: usize = 40;
const CORES: usize = 4;
const SERVICE_SECONDS: f64 = 0.001;

/// A box in a tree. The first is the one that the client calls.
struct TreeBox {
    kind: &'static str,
    nodes: usize,
    children: Vec<usize>,
}

fn grow(tree: &mut Vec<TreeBox>, kinds: &[&'static str], depth: usize, rng: &mut Rng) -> usize {
    let (index, kind) = (tree.len(), kinds[rng.index(kinds.len())]);
    tree.push(TreeBox {
        kind,
        nodes: 1 + rng.index(2),
        children: Vec::new(),
    });
    let (count, kinds): (_, &[_]) = match kind {
        "store" => (0, &[]),
        "balancer" => (2, &["service"]),
        "limiter" => (1, &["service"]),
        "queue" => (1 + rng.index(2), &["worker"]),
        "service" if depth < 3 => (1 + rng.index(2), &["service", "balancer", "cache", "store"]),
        _ => (1, &["store"]),
    };
    tree[index].children = (0..count)
        .map(|_| grow(tree, kinds, depth + 1, rng))
        .collect();
    if kind == "service" && rng.chance(0.3) {
        let queue = grow(tree, &["queue"], depth + 1, rng);
        tree[index].children.push(queue);
    }
    index
}

fn random_tree(rng: &mut Rng) -> (Vec<TreeBox>, DesignDrawing) {
    let mut tree = Vec::new();
    grow(&mut tree, &["service", "balancer", "limiter"], 0, rng);
    let mut drawing = drawing(&format!(
        "rate={RATE} reads={READS} keys={KEYS} skew=0 size=1B"
    ));
    drawing.add_box("client", "client", &[]);
    drawing.add_arrow("client", "b0", &[]);
    for (index, each) in tree.iter().enumerate() {
        let (id, nodes, limit, capacity) = (
            format!("b{index}"),
            each.nodes.to_string(),
            LIMIT.to_string(),
            CACHED_KEYS.to_string(),
        );
        let own: &[(&str, &str)] = match each.kind {
            "store" => &[("replication", "1"), ("durability", "memory")],
            "queue" => &[("durability", "memory"), ("ordering", "none")],
            "cache" => &[
                ("policy", "through"),
                ("capacity", &capacity),
                ("queue", "2s"),
            ],
            "limiter" => &[("limit", &limit)],
            _ => &[],
        };
        drawing.add_box(&id, each.kind, &[own, &[("nodes", &nodes)]].concat());
        each.children
            .iter()
            .for_each(|child| drawing.add_arrow(&id, &format!("b{child}"), &[]));
    }
    (tree, drawing)
}

/// Runs a drawing on machines where only the processors take time.
fn run_on_slow_machines(drawing: &DesignDrawing) -> LoadResult {
    let mut catalog = Catalog::built_in().clone();
    (
        catalog.round_trip.same_zone_ms,
        catalog.round_trip.cross_zone_ms,
    ) = (0.0, 0.0);
    for hardware in &mut catalog.hardware {
        (hardware.cores, hardware.requests_per_second) =
            (CORES as f64, CORES as f64 / SERVICE_SECONDS);
    }
    run_graph(&drawing.read().expect("a tree is a valid design"), &catalog)
        .expect("it has no events")
}

/// One request's visit to one box.
#[derive(Clone, Default)]
struct Visit {
    at: usize,
    parent: Option<usize>,
    key: usize,
    is_read: bool,
    began: f64,
    /// The boxes that are still to be called, or `None` before the request has arrived.
    calls: Option<Vec<usize>>,
    awaited: usize,
}

/// Simulates every request with first-come-first-served cores, real LRU lists and a token bucket. It uses neither the flows
/// nor any formula. Returns the sorted latencies of the successful requests.
fn simulate_each_request(tree: &[TreeBox], seconds: f64, rng: &mut Rng) -> Vec<f64> {
    let exponential = |rng: &mut Rng, mean: f64| -mean * (1.0 - rng.unit()).ln();
    let (mut visits, mut agenda, mut began) = (Vec::new(), BinaryHeap::new(), 0.0_f64);
    while began < seconds {
        began += exponential(rng, 1.0 / RATE);
        agenda.push(Reverse((began.to_bits(), visits.len())));
        visits.push(Visit {
            key: rng.index(KEYS),
            is_read: rng.chance(READS),
            began,
            ..Visit::default()
        });
    }
    let mut free_at: Vec<_> = tree
        .iter()
        .map(|it| vec![[0.0_f64; CORES]; it.nodes])
        .collect();
    let (mut cached, mut admitted, mut latencies) =
        (vec![VecDeque::new(); tree.len()], 0.0, Vec::new());
    while let Some(Reverse((now, index))) = agenda.pop() {
        let (now, visit) = (f64::from_bits(now), visits[index].clone());
        let each = &tree[visit.at];
        let Some(mut calls) = visit.calls.clone() else {
            let mut calls = Vec::from_iter(
                each.children
                    .iter()
                    .copied()
                    .filter(|&it| !visit.is_read || tree[it].kind != "queue"),
            );
            let cores = &mut free_at[visit.at][rng.index(each.nodes)];
            let work = match each.kind {
                "balancer" => 0.0,
                "queue" => 0.1,
                _ => 1.0,
            };
            cores.sort_by(f64::total_cmp);
            cores[0] = cores[0].max(now) + exponential(rng, work * SERVICE_SECONDS);
            match each.kind {
                "balancer" => calls = vec![calls[rng.index(calls.len())]],
                "queue" => calls.clear(),
                "limiter" if admitted > LIMIT * now => continue,
                "limiter" => admitted += 1.0,
                "cache" => {
                    let keys = &mut cached[visit.at];
                    calls.retain(|_| !visit.is_read || !keys.contains(&visit.key));
                    keys.retain(|it| *it != visit.key);
                    keys.push_front(visit.key);
                    keys.truncate(CACHED_KEYS);
                }
                _ => {}
            }
            (visits[index].calls, visits[index].awaited) = (Some(calls), 1);
            agenda.push(Reverse((cores[0].to_bits(), index)));
            continue;
        };
        visits[index].awaited -= 1;
        match visit.parent {
            _ if visit.awaited > 1 => {}
            // A read makes its calls in parallel, and a write makes them in order.
            _ if !calls.is_empty() => {
                visits[index].calls =
                    Some(calls.split_off(if visit.is_read { calls.len() } else { 1 }));
                visits[index].awaited = calls.len();
                for at in calls {
                    agenda.push(Reverse((now.to_bits(), visits.len())));
                    visits.push(Visit {
                        at,
                        parent: Some(index),
                        calls: None,
                        ..visit
                    });
                }
            }
            Some(parent) => agenda.push(Reverse((now.to_bits(), parent))),
            None => latencies.push(now - visit.began),
        }
    }
    latencies.sort_by(f64::total_cmp);
    latencies
}

#[test]
fn a_simulation_of_every_request_agrees_below_saturation() {
    for seed in seeds(12) {
        let (mut rng, seconds) = (Rng::from_seed(seed), 8.0);
        let (tree, drawing) = random_tree(&mut rng);
        let (model, latencies) = (
            run_on_slow_machines(&drawing).overall,
            simulate_each_request(&tree, seconds, &mut rng),
        );
        assert_within(
            0.05,
            model.throughput,
            latencies.len() as f64 / seconds,
            &format!("SEED={seed}, throughput"),
        );
        assert_within(
            0.2,
            model.p99_ms.unwrap(),
            latencies[latencies.len() * 99 / 100] * 1e3,
            &format!("SEED={seed}, p99"),
        );
    }
}

#[test]
fn each_box_gets_the_requests_that_its_caller_passes_on() {
    for seed in seeds(12) {
        let (tree, drawing) = random_tree(&mut Rng::from_seed(seed));
        let result = run_on_slow_machines(&drawing);
        let mut expected = vec![(0, RATE * READS, RATE * (1.0 - READS))];
        while let Some((index, reads, writes)) = expected.pop() {
            let reads = if tree[index].kind == "queue" {
                0.0
            } else {
                reads
            };
            assert_within(
                0.01,
                box_load(&result, &format!("b{index}")).throughput[60],
                reads + writes,
                &format!("SEED={seed}, b{index}"),
            );
            let passed = match tree[index].kind {
                "balancer" => [0.5; 2],
                "limiter" => [LIMIT / RATE; 2],
                "cache" => [1.0 - CACHED_KEYS as f64 / KEYS as f64, 1.0],
                _ => [1.0; 2],
            };
            expected.extend(
                tree[index]
                    .children
                    .iter()
                    .map(|&it| (it, reads * passed[0], writes * passed[1])),
            );
        }
    }
}

const KINDS: [&str; 14] = [
    "service",
    "service",
    "coordinator",
    "balancer",
    "dns",
    "metadata",
    "limiter",
    "cache",
    "local-cache",
    "queue",
    "worker",
    "store",
    "raft",
    "dynamodb",
];

/// Wires boxes of any kind at random, with a fault. If `is_extreme`, some settings are at their limits.
fn random_drawing(rng: &mut Rng, is_extreme: bool) -> DesignDrawing {
    loop {
        let mut drawing = drawing("rate=5k duration=6s");
        let count = 3 + rng.index(6);
        drawing
            .regions
            .insert("count".to_owned(), rng.between(1, 2).to_string());
        drawing.events.push(format!(
            "1s..2s: {} b{}",
            ["fail", "isolate"][rng.index(2)],
            1 + rng.index(count - 1)
        ));
        drawing.add_box("b0", "client", &[("timeout", "200ms")]);
        for index in 1..count {
            drawing.add_box(&format!("b{index}"), KINDS[rng.index(KINDS.len())], &[]);
            for _ in 0..=rng.index(2) {
                let settings = [
                    ("retries", "0"),
                    ("retries", "1"),
                    ("fanout", "1.5"),
                    ("label", "all"),
                ];
                drawing.add_arrow(
                    &format!("b{}", rng.index(index)),
                    &format!("b{index}"),
                    &[settings[rng.index(settings.len())]],
                );
            }
        }
        for _ in 0..if is_extreme { 20 } else { 0 } {
            use OptionRange::{Bytes, Choice, Fraction, Integer, Number, Rate, Time};
            let mut changed = drawing.clone();
            let each = &mut changed.boxes[rng.index(count)];
            let specs = find_preset(&each.kind)
                .expect("the kind exists")
                .behavior
                .tables()
                .concat();
            let spec = specs[rng.index(specs.len())];
            let value = match spec.range {
                Integer(min, max)
                | Number(min, max)
                | Rate(min, max)
                | Fraction(min, max)
                | Bytes(min, max)
                | Time(min, max) => [min, max][rng.index(2)],
                Choice(words) => words[rng.index(words.len())],
                _ => continue,
            };
            each.settings.insert(spec.name.to_owned(), value.to_owned());
            if changed.read().is_ok() {
                drawing = changed;
            }
        }
        if drawing.read().is_ok() {
            return drawing;
        }
    }
}

#[test]
fn every_request_ends_once_and_a_box_off_the_path_changes_only_the_bill() {
    for seed in seeds(10) {
        let mut rng = Rng::from_seed(seed);
        let mut drawing = random_drawing(&mut rng, false);
        let run = |drawing: &DesignDrawing| {
            run_graph(&drawing.read().unwrap(), Catalog::built_in()).unwrap()
        };
        let before = run(&drawing);
        let overall = &before.overall;
        assert_within(
            0.005,
            overall.throughput,
            overall.offered * (1.0 - overall.error_ratio),
            &format!("SEED={seed}"),
        );

        drawing.add_box(
            "spare",
            ["service", "cache", "queue", "store", "limiter"][rng.index(5)],
            &[],
        );
        drawing.boxes.rotate_right(1);
        let mut after = run(&drawing);
        assert!(after.cost.total_usd > before.cost.total_usd, "SEED={seed}");
        after.boxes.retain(|it| it.id != "spare");
        after.cost = before.cost.clone();
        assert!(after == before, "SEED={seed}");
    }
}

#[test]
fn settings_at_their_limits_give_finite_results() {
    for seed in seeds(15) {
        let drawing = random_drawing(&mut Rng::from_seed(seed), true);
        println!("SEED={seed}");
        let printed = format!(
            "{:?}",
            run_graph(&drawing.read().unwrap(), Catalog::built_in())
        );
        assert!(
            !printed.contains("NaN") && !printed.contains("inf"),
            "{}",
            drawing.to_toml()
        );
    }
}
