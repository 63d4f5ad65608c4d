//! Builds designs for tests, from a short notation or from a seed. `FULL=1` gives 200 seeds, and `SEED=` chooses them.

use kvorum::base::rng::Rng;
use kvorum_design::{DesignDrawing, DesignGraph};

/// In each of these, a claim implies the next one.
const CHAINS: &[&[&str]] = &[
    &["linearizable", "no stale reads", "read-your-writes"],
    &[
        "linearizable",
        "monotonic reads",
        "monotonic reads, without failures",
    ],
    &[
        "no stale reads",
        "at most 5s stale",
        "at most 2m stale, even with a zone down",
    ],
    &[
        "no stale reads, even with a zone down",
        "at most 1m stale, without failures",
    ],
    &["exactly once", "at least once"],
    &["eventually consistent", "stores agree"],
    &["durable", "durable, even with a zone down"],
    &["ordered", "ordered, without failures"],
    &[
        "a deleted item stays deleted",
        "a deleted item stays deleted, without failures",
    ],
    &["always available", "highly available"],
    &["no single point of failure", "highly available"],
];
const STORE: &str = "(kind = 'raft'|kind = 'raft', read = 'lease'|kind = 'raft', read = 'replica'|kind = 'raft', versioned = true|kind = 'sql'\
    |kind = 'sql', write = 'all'|kind = 'store'|kind = 'store', read = 1|kind = 'cassandra'|kind = 'dynamodb'|kind = 'redis-cluster')";
const CACHE: &str = "cache = { leases = (true|false), ttl = '(off|2s|30s)', policy = '(aside|through)', timeout = '(300ms|1s)' }";
const WORKER: &str = "worker = { idempotent = (true|false), retries = (0|2) }";

pub(crate) fn seeds() -> Vec<u64> {
    match std::env::var("SEED") {
        Ok(seeds) => seeds
            .split(',')
            .map(|it| it.parse().expect("SEED must be a number"))
            .collect(),
        Err(_) => Vec::from_iter(0..std::env::var_os("FULL").map_or(12, |_| 200)),
    }
}

/// Takes one alternative of each `(a|b)`.
fn choose(rng: &mut Rng, pattern: &str) -> String {
    let Some((before, rest)) = pattern.split_once('(') else {
        return pattern.to_owned();
    };
    let (choices, after) = rest.split_once(')').expect("a choice must end");
    let choices = Vec::from_iter(choices.split('|'));
    format!(
        "{before}{}{}",
        choices[rng.index(choices.len())],
        choose(rng, after)
    )
}

pub(crate) fn generate(seed: u64) -> (DesignGraph, &'static [&'static str], String) {
    let rng = &mut Rng::from_seed(seed);
    let shapes = [
        ("api -> db", String::new()),
        ("api -> db; api -> cache", CACHE.to_owned()),
        ("api -> cache -> db", CACHE.to_owned()),
        (
            "api -> (queue|sqs) -> worker -> db; api -> db",
            WORKER.to_owned(),
        ),
        (
            "api -> db -> worker -> copy",
            format!("{WORKER}, copy = {{ {STORE} }}"),
        ),
        (
            "api -> db -> worker -> cache; api -> cache",
            format!("{WORKER}, {CACHE}"),
        ),
        (
            "api -> db; api -> copy: writes",
            format!("copy = {{ {STORE} }}"),
        ),
    ];
    let (arrows, boxes) = &shapes[rng.index(shapes.len())];
    let arrows = choose(rng, &format!("users -> (|balancer -> ){arrows}"));
    let boxes = choose(
        rng,
        &format!(
            "users = {{ idempotent = (true|false) }}, api = {{ retries = (0|0|1), timeout = '(500ms|1s)' }}, db = {{ {STORE} }}, {boxes}"
        ),
    );
    (
        design_with(&arrows, &boxes, ""),
        CHAINS[rng.index(CHAINS.len())],
        format!("SEED={seed}: {arrows} / {boxes}"),
    )
}

pub(crate) fn design_with(arrows: &str, boxes: &str, other_lines: &str) -> DesignGraph {
    let quote = |it: &str| {
        if it.contains('{') {
            it.to_owned()
        } else {
            format!("{it:?}")
        }
    };
    let text = format!(
        "arrows = [{}]\nboxes = {{ {boxes} }}\n{other_lines}",
        Vec::from_iter(arrows.split(';').map(quote)).join(", ")
    );
    let mut drawing = DesignDrawing::parse(&text).expect("the text must be TOML");
    for id in drawing
        .arrows
        .clone()
        .into_iter()
        .flat_map(|it| [it.from, it.to])
    {
        if drawing.box_index(&id).is_none() {
            drawing.add_box(&id, &id, &[]);
        }
    }
    drawing.read().expect(&text)
}
