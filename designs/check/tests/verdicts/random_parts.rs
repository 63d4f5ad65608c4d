//! Any set of parts either goes through the load run and the judge, or gets an explanation.
//!
//! `FULL=1` tries 500 sets, and `SEED=` replays one.

use kvorum::base::rng::Rng;
use kvorum_design::{DesignDrawing, DesignGraph, DrawingError, part_table};
use kvorum_design_check::{
    CheckContext, CheckEffort, ClaimVerdict, check_requirement, store_requirements,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_graph;

use crate::search_in;

const STORE: usize = 1;

fn read(parts: &[&str]) -> Result<DesignGraph, DrawingError> {
    // A leader would otherwise bring its replicas.
    let copies = if parts.contains(&"replication") { 3 } else { 1 };
    let text = format!(
        "arrows = ['users -> db']\nboxes = {{ users = {{}}, db.parts = {parts:?}, db.replication = {copies} }}\nworkload = {{ rate = 1000, keys = '1M', duration = '5s' }}"
    );
    DesignDrawing::parse(&text)?.read()
}

/// Draws a set of parts. While two rule each other out, it drops one of those that the error or the note names.
fn random_store(rng: &mut Rng) -> (Vec<&'static str>, DesignGraph, bool) {
    let (density, mut was_explained) = (rng.unit(), false);
    let all = part_table().parts.iter().map(|it| it.name.as_str());
    let mut parts = Vec::from_iter(all.filter(|_| rng.chance(density)));
    // Many parts exclude a leader, so one would rarely be left by chance.
    let favorite = ["raft", "primary", "hash ring"][rng.index(3)];
    loop {
        let message = match read(&parts) {
            Ok(graph) => {
                // A store with one copy runs, and says which of its parts need replicas.
                let has_one_copy = !parts.contains(&"replication");
                let mut notes = graph.unrun_notes();
                notes.retain(|it| !(has_one_copy && it.contains("has only one copy")));
                match notes.into_iter().next() {
                    Some(note) => note,
                    None => return (parts, graph, was_explained),
                }
            }
            Err(error) => error.message,
        };
        let named = Vec::from_iter(
            (0..parts.len()).filter(|&it| message.contains(&format!("'{}'", parts[it]))),
        );
        assert!(
            named.len() == 2
                && ["can't have both", "are not tested"]
                    .iter()
                    .any(|it| message.contains(it)),
            "{parts:?}: {message}"
        );
        let first = rng.index(2);
        let is_kept = parts[named[first]] == favorite;
        parts.remove(named[if is_kept { 1 - first } else { first }]);
        was_explained = true;
    }
}

fn assert_no_part_is_ignored(parts: &[&str], graph: &DesignGraph) {
    let listed = graph.store_parts(STORE);
    assert_eq!(listed.len(), parts.len());
    for each in listed.iter().filter(|it| !it.part.is_built_in) {
        let name = each.part.name.as_str();
        let others = Vec::from_iter(parts.iter().copied().filter(|it| *it != name));
        let (with, without) = (
            &graph.boxes[STORE],
            &read(&others).expect("a subset is valid").boxes[STORE],
        );
        // A partition map brings partitions of its own if the list has none, and so does a ring with leaders.
        let has_substitute = matches!(name, "hash ring" | "fixed partitions")
            && others
                .iter()
                .any(|it| ["partition map", "hash ring"].contains(it));
        let has_note = each
            .idle
            .as_ref()
            .is_some_and(|why| graph.notes.iter().any(|it| it.ends_with(why)));
        assert!(
            (&with.behavior, &with.common) != (&without.behavior, &without.common)
                || has_note
                || has_substitute,
            "{name} in {parts:?}"
        );
    }
}

#[test]
fn a_random_set_of_parts_runs_or_is_explained() {
    let seeds = match std::env::var("SEED") {
        Ok(list) => Vec::from_iter(
            list.split(',')
                .map(|it| it.parse().expect("SEED is a whole number")),
        ),
        Err(_) => Vec::from_iter(0..std::env::var_os("FULL").map_or(8, |_| 500)),
    };
    let context = CheckContext {
        effort: CheckEffort::WithoutRandomRuns,
        ..CheckContext::default()
    };
    let (mut explained, mut untested) = (0, Vec::new());
    for &seed in &seeds {
        let (parts, graph, was_explained) = random_store(&mut Rng::from_seed(seed));
        println!("SEED={seed}: {parts:?}");
        explained += usize::from(was_explained);
        assert_no_part_is_ignored(&parts, &graph);
        let load = run_graph(&graph, Catalog::built_in()).expect("the load model runs any store");
        assert!(load.cost.total_usd.is_finite() && load.overall.error_ratio.is_finite());
        let durable = search_in(&graph, "durable", &context);
        let is_safe = ["write-ahead log", "replication"]
            .iter()
            .all(|it| parts.contains(it));
        assert!(
            is_safe || durable.status == ClaimVerdict::Fails,
            "{}",
            durable.summary()
        );
        let results = store_requirements().iter().map(|it| {
            let result = check_requirement(&graph, STORE, it, &context.effort);
            (it.claim.as_str(), result.status, result.summary())
        });
        for (claim, status, summary) in
            results.chain([("durable", durable.status, durable.summary())])
        {
            untested.extend(
                (status == ClaimVerdict::Unknown)
                    .then(|| format!("SEED={seed}, {claim}: {summary}")),
            );
        }
    }
    println!(
        "{} sets ran, {explained} of them after an explanation.",
        seeds.len()
    );
    assert!(untested.is_empty(), "{untested:#?}");
}
