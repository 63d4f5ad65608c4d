//! Checks for the hash ring exercise. The engine's ring, built from the same tokens, provides the expected preference
//! lists.

use std::collections::BTreeMap;

use kvorum::base::rng::Rng;
use kvorum::ring::{Allocation, Member, Ring, Token};
use kvorum::{NodeId, Zone};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, properties};

pub(super) mod directed;
pub(crate) mod part;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "A list has n distinct nodes, or all nodes if there are fewer": 40 of random_steps => check_distinct_members;
        rule "When a node joins or leaves, only its own keys move": 40 of generate_membership_change => check_minimal_movement;
        rule "A list repeats a zone only after it has used every zone": 40 of random_steps => check_zone_spread;
        engine "Every list matches the ring in Kvorum's engine": 100 of random_steps => check_against_engine;
    },
    adapters: None,
};

const TOKENS: u32 = 64;
const NODES: usize = 9;
const KEY_BYTES_MAX: usize = 12;

fn examples() -> Vec<Example> {
    let three = || {
        vec![
            call!("new"),
            call!("add", "n1"),
            call!("add", "n2"),
            call!("add", "n3"),
        ]
    };
    let zones = Value::Lookup(vec![
        ("n1".into(), "a".into()),
        ("n2".into(), "a".into()),
        ("n3".into(), "b".into()),
    ]);
    let past_the_last = (0..).map(|number| format!("k{number}")).find(|key| {
        let last = (1..=3)
            .flat_map(|node| (0..TOKENS).map(move |i| token_position(node, i)))
            .max();
        Some(hash64(key.as_bytes())) > last
    });
    let last = past_the_last.unwrap_or_default();
    [
        (
            "A key is stored on the first nodes clockwise from its position",
            three(),
            call!("preference_list", b"cart", 2),
        ),
        (
            "An empty ring returns an empty list",
            vec![call!("new")],
            call!("preference_list", b"cart", 1),
        ),
        (
            "A ring with fewer than n nodes returns all of them",
            three(),
            call!("preference_list", b"cart", 5),
        ),
        (
            "A key at exactly the position of a token belongs to that token",
            three(),
            call!("preference_list", b"n2#0", 1),
        ),
        (
            "The walk wraps around from the last token to the first",
            three(),
            call!("preference_list", last.as_bytes(), 1),
        ),
        (
            "A node in a new zone comes before a second node in the same zone",
            three(),
            call!("preference_list", b"alice", 2, zones),
        ),
    ]
    .map(|(name, mut steps, asked)| {
        let expected = engine_preference_list(&member_weights_after_steps(&steps), &asked).into();
        steps.push(asked);
        Example {
            name,
            steps,
            expected,
        }
    })
    .into()
}

/// Returns the ring's members and their weights after `steps`.
fn member_weights_after_steps(steps: &[Step]) -> BTreeMap<&str, i128> {
    let mut members = BTreeMap::new();
    for step in steps {
        let Some(node) = step.with.first().and_then(Value::text) else {
            continue;
        };
        match step.method {
            "add" => {
                let weight = step.with.get(1).and_then(Value::int);
                members.insert(node, weight.unwrap_or(1));
            }
            _ => {
                members.remove(node);
            }
        }
    }
    members
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_name = |name: &str| {
        let id = name.parse::<NodeId>();
        id.is_ok_and(|id| id.0 as usize <= NODES)
    };
    steps.first() == Some(&call!("new"))
        && (1..steps.len()).all(|at| {
            let (before, step) = (member_weights_after_steps(&steps[..at]), &steps[at]);
            match (step.method, step.with.as_slice()) {
                ("add", [node, weight @ ..]) => {
                    let is_weight = |weight: &Value| {
                        weight.int().is_some_and(|weight| (1..=4).contains(&weight))
                    };
                    node.text()
                        .is_some_and(|node| is_name(node) && !before.contains_key(node))
                        && weight.iter().all(is_weight)
                }
                ("remove", [node]) => node.text().is_some_and(|node| before.contains_key(node)),
                ("preference_list", [Value::Bytes(key), n, zones @ ..]) => {
                    key.len() <= KEY_BYTES_MAX
                        && n.int().is_some_and(|n| (1..=9).contains(&n))
                        && zones.iter().all(|_| {
                            before
                                .keys()
                                .all(|node| zone_for_node(step, node).is_some())
                        })
                }
                _ => false,
            }
        })
}

/// Returns the zone that a `preference_list` call assigns to `node`. If the call has no zone map, each node is its own
/// zone.
fn zone_for_node<'a>(asked: &'a Step, node: &'a str) -> Option<&'a str> {
    match asked.with.get(2) {
        None => Some(node),
        Some(Value::Lookup(zones)) => {
            let found = zones.iter().find(|(name, _)| name.text() == Some(node));
            found.and_then(|(_, zone)| zone.text())
        }
        Some(_) => None,
    }
}

// Generators for random test cases.

fn random_key(rng: &mut Rng) -> Vec<u8> {
    match rng.below(8) {
        // This key hashes to exactly the position of a token.
        0 => format!("n{}#{}", 1 + rng.index(NODES), rng.below(4)).into_bytes(),
        _ => format!("k{}", rng.below(1_000)).into_bytes(),
    }
}

fn push_random_join(rng: &mut Rng, steps: &mut Vec<Step>) {
    let known = member_weights_after_steps(steps);
    let free: Vec<String> = (1..=NODES)
        .map(|id| format!("n{id}"))
        .filter(|node| !known.contains_key(node.as_str()))
        .collect();
    if !free.is_empty() {
        let node = free[rng.index(free.len())].as_str();
        steps.push(match rng.below(3) {
            0 => call!("add", node, rng.between(2, 4)),
            _ => call!("add", node),
        });
    }
}

fn push_random_leave(rng: &mut Rng, steps: &mut Vec<Step>) {
    let known: Vec<String> = member_weights_after_steps(steps)
        .into_keys()
        .map(str::to_owned)
        .collect();
    if !known.is_empty() {
        steps.push(call!("remove", known[rng.index(known.len())].as_str()));
    }
}

fn push_random_lookup(rng: &mut Rng, steps: &mut Vec<Step>) {
    let mut asked = call!(
        "preference_list",
        random_key(rng).as_slice(),
        rng.between(1, 9)
    );
    if rng.chance(0.5) {
        let zones = 1 + rng.below(4) as u32;
        let zone = |id: usize| ["a", "b", "c", "d"][id % zones as usize];
        let zones = (1..=NODES).map(|id| (format!("n{id}").into(), zone(id).into()));
        asked.with.push(Value::Lookup(zones.collect()));
    }
    steps.push(asked);
}

/// Generates a random mix of joins, leaves and key lookups.
fn random_steps(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for _ in 0..rng.between(1, 5) {
        push_random_join(rng, &mut steps);
    }
    for _ in 0..12 {
        match rng.below(6) {
            0 => push_random_join(rng, &mut steps),
            1 => push_random_leave(rng, &mut steps),
            _ => push_random_lookup(rng, &mut steps),
        }
    }
    steps
}

/// Generates lookups of the same keys before and after a single join or leave.
fn generate_membership_change(rng: &mut Rng) -> Vec<Step> {
    let mut steps = vec![call!("new")];
    for _ in 0..rng.between(2, 6) {
        push_random_join(rng, &mut steps);
    }
    let asked: Vec<Step> = (0..12)
        .map(|_| call!("preference_list", random_key(rng).as_slice(), 1))
        .collect();
    steps.extend_from_slice(&asked);
    match rng.below(2) {
        0 => push_random_join(rng, &mut steps),
        _ => push_random_leave(rng, &mut steps),
    }
    steps.extend(asked);
    steps
}

// Property checks, which validate the results of the learner's code.

/// If the last call was `preference_list`, returns the earlier steps, that call and its result.
fn split_at_last_lookup(done: &[Done]) -> Option<(Vec<Step>, &Step, &Value)> {
    let (last, before) = done.split_last()?;
    let steps = before.iter().map(|done| done.step.clone()).collect();
    (last.step.method == "preference_list").then_some((steps, &last.step, &last.answer))
}

fn parse_node_list(answer: &Value) -> Result<Vec<&str>, Wrong> {
    answer
        .texts()
        .ok_or_else(|| Wrong::rule("`preference_list` must return a list of node names."))
}

fn check_distinct_members(done: &[Done]) -> Result<(), Wrong> {
    let Some((steps, asked, answer)) = split_at_last_lookup(done) else {
        return Ok(());
    };
    let (list, members) = (parse_node_list(answer)?, member_weights_after_steps(&steps));
    for (at, node) in list.iter().enumerate() {
        if !members.contains_key(node) {
            return Err(Wrong::rule(format!(
                "{node} is in the list, but it is not currently on the ring."
            )));
        }
        if list[..at].contains(node) {
            return Err(Wrong::rule(format!(
                "{node} is listed twice. Replicas must be on different nodes, so that they don't fail \
                 together."
            )));
        }
    }
    let n = asked.with.get(1).and_then(Value::int).unwrap_or(0) as usize;
    let due = n.min(members.len());
    if list.len() != due {
        return Err(Wrong::rule(format!(
            "n is {n} and the number of nodes on the ring is {}, so the list must have length {due}.",
            members.len()
        )));
    }
    Ok(())
}

fn check_minimal_movement(done: &[Done]) -> Result<(), Wrong> {
    let Some((steps, asked, answer)) = split_at_last_lookup(done) else {
        return Ok(());
    };
    let Some(earlier) = done[..done.len() - 1]
        .iter()
        .rposition(|done| done.step == *asked)
    else {
        return Ok(());
    };
    // A node that has left must not be listed, even if an earlier list contained it.
    check_distinct_members(done)?;
    let (before, after) = (
        member_weights_after_steps(&steps[..earlier]),
        member_weights_after_steps(&steps),
    );
    let (old, new) = (
        parse_node_list(&done[earlier].answer)?,
        parse_node_list(answer)?,
    );
    let changed = |node: &str| before.get(node) != after.get(node);
    match (old.first(), new.first()) {
        (Some(old), Some(new)) if old != new && !changed(old) && !changed(new) => {
            let changes = steps[earlier..]
                .iter()
                .filter(|step| step.method != "preference_list");
            let what: Vec<String> = changes
                .filter_map(|step| {
                    let node = step.with.first()?.text()?;
                    Some(match step.method {
                        "add" => format!(
                            "{node} joined, so a key must either stay in place or move to {node}"
                        ),
                        _ => format!("{node} left, so only the keys on {node} may move"),
                    })
                })
                .collect();
            let what = match what.is_empty() {
                true => "No node joined or left, so no key may move".to_owned(),
                false => what.join("; "),
            };
            Err(Wrong::rule(format!("{what}. This key was on {old}.")))
        }
        _ => Ok(()),
    }
}

fn check_zone_spread(done: &[Done]) -> Result<(), Wrong> {
    let Some((steps, asked, answer)) = split_at_last_lookup(done) else {
        return Ok(());
    };
    let (list, members) = (parse_node_list(answer)?, member_weights_after_steps(&steps));
    let zone = |node: &str| zone_for_node(asked, node).map(str::to_owned);
    for (at, node) in list.iter().enumerate() {
        let used: Vec<_> = list[..at].iter().map(|node| zone(node)).collect();
        let left = members.keys().find(|other| !used.contains(&zone(other)));
        if let (true, Some(left)) = (used.contains(&zone(node)), left) {
            return Err(Wrong::rule(format!(
                "{node} is in a zone that the list already uses. {left} is in an unused zone, so it must come \
                 before {node}."
            )));
        }
    }
    Ok(())
}

fn check_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some((steps, asked, answer)) = split_at_last_lookup(done) else {
        return Ok(());
    };
    let members = member_weights_after_steps(&steps);
    let expected = Value::from(engine_preference_list(&members, asked));
    if *answer == expected {
        return Ok(());
    }
    let heavy = members.iter().filter(|(_, weight)| **weight > 1);
    let heavy: Vec<String> = heavy
        .map(|(node, weight)| format!("{node} has {} tokens", 64 * weight))
        .collect();
    let heavy = match heavy.is_empty() {
        true => String::new(),
        false => format!(" {}.", heavy.join(", ")),
    };
    Err(Wrong::answer(
        expected,
        format!("{}{heavy}", describe_ring_walk(&members, asked)),
    ))
}

/// Describes the first tokens clockwise from the key, for a failure message.
fn describe_ring_walk(members: &BTreeMap<&str, i128>, asked: &Step) -> String {
    let Some(ring) = engine_ring(members, asked) else {
        return "The ring is empty.".to_owned();
    };
    let met = ring.walk(key_position(asked)).take(6);
    let met: Vec<String> = met.map(|(_, node)| node.to_string()).collect();
    format!(
        "Clockwise from the key, the first tokens belong to {}.",
        met.join(", ")
    )
}

// Reference results, computed with the engine's hash ring.

fn key_position(asked: &Step) -> Token {
    match asked.with.first() {
        Some(Value::Bytes(key)) => Token(hash64(key)),
        _ => Token(0),
    }
}

fn token_position(node: u32, index: u32) -> u64 {
    hash64(format!("n{node}#{index}").as_bytes())
}

/// Builds the engine's ring from the tokens that the task specifies. Returns `None` if there are no members.
fn engine_ring(members: &BTreeMap<&str, i128>, asked: &Step) -> Option<Ring> {
    let mut zones: Vec<&str> = Vec::new();
    let (mut list, mut tokens) = (Vec::new(), Vec::new());
    for (name, weight) in members {
        let node: NodeId = name.parse().ok()?;
        let zone = zone_for_node(asked, name)?;
        let known = zones.iter().position(|known| *known == zone);
        let place = known.unwrap_or_else(|| {
            zones.push(zone);
            zones.len() - 1
        });
        let weight = *weight as u32;
        list.push(Member {
            node,
            zone: Zone(place as u32 + 1),
            weight,
        });
        tokens
            .extend((0..TOKENS * weight).map(|index| (Token(token_position(node.0, index)), node)));
    }
    Ring::with_tokens(list, tokens, TOKENS, Allocation::Random, 0).ok()
}

fn engine_preference_list(members: &BTreeMap<&str, i128>, asked: &Step) -> Vec<String> {
    let n = asked.with.get(1).and_then(Value::int).unwrap_or(0) as usize;
    let owners = engine_ring(members, asked).map(|ring| ring.owners_at(key_position(asked), n));
    owners
        .unwrap_or_default()
        .iter()
        .map(ToString::to_string)
        .collect()
}

/// The hash function that the task provides to the learner.
fn hash64(data: &[u8]) -> u64 {
    let fold = |h: u64, byte: &u8| (h ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01B3);
    let h = data.iter().fold(0xCBF2_9CE4_8422_2325, fold);
    let h = (h ^ (h >> 33)).wrapping_mul(0xFF51_AFD7_ED55_8CCD);
    let h = (h ^ (h >> 33)).wrapping_mul(0xC4CE_B9FE_1A85_EC53);
    h ^ (h >> 33)
}
