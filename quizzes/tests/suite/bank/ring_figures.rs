//! Checks the bank's figures about consistent hashing against the engine's hash ring.

use kvorum::ring::{Member, Ring};
use kvorum::{NodeId, Zone};
use kvorum_quiz::bank::Body;

/// The number of rings to average for each size. It keeps the standard error below 1% of the mean.
const RINGS: u64 = 400;

/// Returns the ratio of the largest node's fraction of the ring to the mean fraction, averaged over many ten-node
/// rings.
fn largest_to_mean(tokens: u32) -> f64 {
    let nodes = 10;
    let members = || {
        (1..=nodes).map(|id| Member {
            node: NodeId(id),
            zone: Zone(0),
            weight: 1,
        })
    };
    let largest = |seed| {
        let ring = Ring::new(members().collect(), tokens, seed).unwrap();
        ring.shares().into_values().fold(0.0, f64::max) * nodes as f64
    };
    (0..RINGS).map(largest).sum::<f64>() / RINGS as f64
}

fn is_near(figure: f64, expected: f64) -> bool {
    (figure - expected).abs() <= 0.02 * expected
}

#[test]
fn the_vnode_imbalance_numbers_in_the_bank_match_measurements() {
    let bank = super::bank();
    let truth = &bank.misconception("one-token-is-mild").unwrap().truth;
    let told = "about 30 virtual nodes per server to reduce that ratio to 1.3, and about 100 to reduce it to 1.16";
    assert!(truth.contains(told), "{truth}");
    let question = super::question(&bank, "one random position on the ring");
    let Body::Single(options) = &question.body else {
        panic!("{}", question.stem)
    };
    let mild = options.iter().find(|option| option.text.contains("1.3"));
    let feedback = &mild.unwrap().feedback;
    assert!(feedback.contains("about 30 virtual nodes"), "{feedback}");

    let figures = [1, 16, 30, 100].map(|tokens| (tokens, largest_to_mean(tokens)));
    println!("largest share against the mean, ten nodes: {figures:.3?}");
    let [one, _, mild, even] = figures.map(|(_, figure)| figure);
    assert!((one - 2.93).abs() < 0.15, "{one}");
    assert!(is_near(mild, 1.3), "{mild}");
    assert!(is_near(even, 1.16), "{even}");
}
