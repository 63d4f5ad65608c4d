//! Tests of the load model against queueing theory, the real engine and well-known failure patterns.

use kvorum_lessons as _;

mod effects;
mod engine;
mod graphs;
mod inputs;
mod limits;
mod node;
mod partitions;
mod products;
mod random_graphs;
mod services;
mod store_parts;
mod table_review;
mod table_rules;
mod theory;

use kvorum_design::{DesignDrawing, SettingsByName};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_graph;
use kvorum_load_model::{BoxLoad, LoadMetrics, LoadResult};

/// Draws a client and a store from text such as `nodes=3 cache.ttl=1s; 10s: restart cache`. A setting of a balancer, a
/// metadata service, a coordinator or a cache adds that box. Every box gets the `zones`, and any other setting without
/// a box is the store's. A later setting overrides an earlier one.
fn design(text: &str) -> DesignDrawing {
    let mut drawing = DesignDrawing::default();
    let (events, parts): (Vec<&str>, Vec<&str>) = text.split(';').partition(|it| it.contains(':'));
    drawing.events = events.into_iter().map(str::to_owned).collect();
    let has = |id: &&str| matches!(*id, "client" | "store") || text.contains(&format!("{id}."));
    for id in [
        "client",
        "balancer",
        "metadata",
        "coordinator",
        "cache",
        "store",
    ]
    .into_iter()
    .filter(has)
    {
        drawing.add_box(id, id, &[]);
    }
    let path = Vec::from_iter(
        ["client", "balancer", "coordinator", "store"]
            .into_iter()
            .filter(has),
    );
    path.windows(2)
        .for_each(|it| drawing.add_arrow(it[0], it[1], &[]));
    let caller = Some("coordinator").filter(has).unwrap_or("client");
    for id in ["metadata", "cache"].into_iter().filter(has) {
        drawing.add_arrow(caller, id, &[]);
    }
    for word in parts.into_iter().flat_map(str::split_whitespace) {
        let (name, value) = word.split_once('=').expect(word);
        let (id, key) = name.split_once('.').unwrap_or(("", name));
        match (id, drawing.box_index(id)) {
            ("workload", _) => drawing.workload.set(key, value),
            ("regions", _) => drawing.regions.set(key, value),
            (_, Some(index)) => drawing.boxes[index].settings.set(key, value),
            _ => (drawing.boxes.iter_mut())
                .filter(|it| it.id == "store" || name == "zones")
                .for_each(|it| it.settings.set(name, value)),
        }
    }
    drawing
}

fn run_with_catalog(text: &str, catalog: &Catalog) -> LoadResult {
    run_graph(&design(text).read().expect(text), catalog).expect(text)
}

fn run(text: &str) -> LoadResult {
    let result = run_with_catalog(text, Catalog::built_in());
    println!("{text}\n    {}", result.summary().join("\n    "));
    result
}

/// Builds a drawing from text such as `client>api api>db,retries=2 db.nodes=3 rate=1k; 2s: fail db`. Each ID is also a kind.
fn drawing(text: &str) -> DesignDrawing {
    let mut drawing = DesignDrawing::default();
    let (events, parts): (Vec<&str>, Vec<&str>) = text.split(';').partition(|it| it.contains(':'));
    drawing.events = events.into_iter().map(str::to_owned).collect();
    for word in ["duration=5s"]
        .into_iter()
        .chain(parts)
        .flat_map(str::split_whitespace)
    {
        if let Some((from, rest)) = word.split_once('>') {
            let to = rest.split(',').next().unwrap_or(rest);
            for id in [from, to] {
                if drawing.box_index(id).is_none() {
                    drawing.add_box(id, id, &[]);
                }
            }
            drawing.add_arrow(
                from,
                to,
                &Vec::from_iter(rest.split(',').filter_map(|it| it.split_once('='))),
            );
            continue;
        }
        let (name, value) = word.split_once('=').expect(word);
        match name
            .split_once('.')
            .map(|(id, name)| (drawing.box_index(id).expect(id), name))
        {
            Some((index, name)) => drawing.boxes[index]
                .settings
                .insert(name.to_owned(), value.to_owned()),
            None => drawing.workload.insert(name.to_owned(), value.to_owned()),
        };
    }
    drawing
}

fn run_drawn(text: &str) -> LoadResult {
    let result = run_graph(&drawing(text).read().expect(text), Catalog::built_in()).expect(text);
    println!("{text}\n    {}", result.summary().join("\n    "));
    result
}

fn box_load<'a>(result: &'a LoadResult, id: &str) -> &'a BoxLoad {
    result.boxes.iter().find(|it| it.id == id).expect(id)
}

fn cost_of(result: &LoadResult, name: &str) -> f64 {
    result
        .cost
        .items
        .iter()
        .filter(|it| it.name == name)
        .map(|it| it.usd)
        .sum()
}

/// Returns the seed in `SEED`, or else `count` seeds, or ten times as many with `FULL=1`.
fn seeds(count: u64) -> core::ops::RangeInclusive<u64> {
    match std::env::var("SEED").map(|it| it.parse().expect("SEED must be a number")) {
        Ok(seed) => seed..=seed,
        Err(_) => 1..=count * std::env::var("FULL").map_or(1, |_| 10),
    }
}

fn at(result: &LoadResult, seconds: f64) -> &LoadMetrics {
    result
        .timeline
        .iter()
        .find(|window| window.end_seconds > seconds)
        .expect("the time is within the run")
}

#[track_caller]
fn assert_within(tolerance: f64, model: f64, reference: f64, what: &str) {
    let error = (model - reference) / reference.max(f64::MIN_POSITIVE);
    println!(
        "{what}: model {model:.3}, reference {reference:.3} ({:+.1}%)",
        error * 100.0
    );
    assert!(
        error.abs() <= tolerance,
        "{what}: the model gives {model}, against {reference}"
    );
}
