//! Checks for the rebalancing exercise. The engine's partition placement sets the limit on the number of moves for a
//! join or a leave.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::rng::Rng;
use kvorum::ring::{Member, Partitions, Placement};
use kvorum::{NodeId, Zone};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, examples, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "After the moves, each node owns its fair share": 200 of generate_uneven_assignment => check_balanced;
        engine "A join or a leave takes no more moves than in Kvorum's engine":
            100 of generate_membership_change => check_moves_against_engine;
        engine "The plan uses the minimum number of moves": 200 of generate_uneven_assignment => check_fewest_moves;
    },
    adapters: None,
};

const PARTITIONS_MAX: u64 = 24;
const NODES_MAX: u64 = 8;
const NAMES: u64 = 9;

fn examples() -> Vec<Example> {
    let moved = |partition: i32, giver: &str, taker: &str| record!("Move", partition, giver, taker);
    let none = || Value::List(vec![]);
    examples! {
        "When a node leaves, its partitions go to nodes that have too few":
            plan_moves(vec!["n1", "n1", "n1", "n2", "n3"], vec!["n1", "n2"])
            => vec![moved(4, "n3", "n2")];
        "A replacement node takes over all partitions of the old node":
            plan_moves(vec!["n1", "n3", "n1", "n3"], vec!["n1", "n2"])
            => vec![moved(1, "n3", "n2"), moved(3, "n3", "n2")];
        "A balanced cluster needs no moves":
            plan_moves(vec!["n2", "n1", "n1", "n2"], vec!["n1", "n2"]) => none();
        "Partition counts that differ by one are balanced":
            plan_moves(vec!["n1", "n2", "n1"], vec!["n1", "n2"]) => none();
        "The only remaining node gets every partition":
            plan_moves(vec!["n1", "n2", "n3"], vec!["n2"])
            => vec![moved(0, "n1", "n2"), moved(2, "n3", "n2")];
        "With more nodes than partitions, some nodes stay empty":
            plan_moves(vec!["n1", "n2"], vec!["n1", "n2", "n3"]) => none();
    }
}

fn parse_owners_and_nodes(step: &Step) -> Option<(Vec<&str>, Vec<&str>)> {
    match step.with.as_slice() {
        [owners, nodes] => Some((owners.texts()?, nodes.texts()?)),
        _ => None,
    }
}

fn is_valid_case(steps: &[Step]) -> bool {
    let is_name = |name: &&str| (1..=NAMES).any(|id| format!("n{id}") == **name);
    steps.iter().all(|step| {
        parse_owners_and_nodes(step).is_some_and(|(owners, nodes)| {
            let distinct: BTreeSet<&str> = nodes.iter().copied().collect();
            (1..=PARTITIONS_MAX as usize).contains(&owners.len())
                && (1..=NODES_MAX as usize).contains(&nodes.len())
                && distinct.len() == nodes.len()
                && owners.iter().chain(&nodes).all(is_name)
        })
    })
}

// Generators for random test cases.

/// Returns `count` distinct node names in random order.
fn random_node_names(rng: &mut Rng, count: u64) -> Vec<String> {
    let mut left: Vec<String> = (1..=NAMES).map(|id| format!("n{id}")).collect();
    (0..count)
        .map(|_| left.swap_remove(rng.index(left.len())))
        .collect()
}

/// Generates a random partition assignment and a random set of target nodes.
fn generate_uneven_assignment(rng: &mut Rng) -> Vec<Step> {
    let (before, after) = (rng.between(1, 5), rng.between(1, NODES_MAX));
    let before = random_node_names(rng, before);
    let owners: Vec<String> = (0..rng.between(1, PARTITIONS_MAX))
        .map(|_| before[rng.index(before.len())].clone())
        .collect();
    vec![call!("plan_moves", owners, random_node_names(rng, after))]
}

/// Generates a balanced assignment from the engine, after which one node joins or leaves. The case is kept small
/// because it can't be shrunk.
fn generate_membership_change(rng: &mut Rng) -> Vec<Step> {
    let count = rng.between(2, 4);
    let mut nodes = random_node_names(rng, count + 1);
    let other = nodes.pop().unwrap_or_default();
    let dealt = engine_partitions(
        nodes.iter().map(String::as_str),
        rng.between(count, 3 * count),
    );
    let owners: Vec<String> = dealt.map_or(Vec::new(), |dealt| {
        dealt
            .lists()
            .iter()
            .map(|list| list[0].to_string())
            .collect()
    });
    match rng.below(2) {
        0 => nodes.insert(rng.index(nodes.len() + 1), other),
        _ => {
            nodes.pop();
        }
    }
    vec![call!("plan_moves", owners, nodes)]
}

// Property checks, which validate the results of the learner's code.

/// A valid plan, with the owner of each partition before and after the moves.
struct ValidatedMovePlan<'a> {
    owners: Vec<&'a str>,
    nodes: Vec<&'a str>,
    after: Vec<&'a str>,
    moves: usize,
}

fn parse_plan(done: &[Done]) -> Result<Option<ValidatedMovePlan<'_>>, Wrong> {
    let Some((last, (owners, nodes))) = done
        .last()
        .and_then(|last| Some((last, parse_owners_and_nodes(&last.step)?)))
    else {
        return Ok(None);
    };
    let (mut after, mut before) = (owners.clone(), None);
    let moves = last.answer.items().unwrap_or_default();
    for planned in moves {
        let fields = planned.items().unwrap_or_default();
        let [Value::Int(number), Value::Text(giver), Value::Text(taker)] = fields else {
            return Err(Wrong::rule(
                "`plan_moves` must return a list of `Move` objects.",
            ));
        };
        let place = usize::try_from(*number)
            .ok()
            .filter(|place| *place < owners.len());
        let Some(place) = place else {
            return Err(Wrong::rule(format!("There is no partition {number}.")));
        };
        if before >= Some(place) {
            return Err(Wrong::rule(format!(
                "Partition {place} is listed after partition {}. Sort the moves by partition number, and move \
                 each partition at most once.",
                before.unwrap_or_default()
            )));
        }
        if giver != owners[place] {
            return Err(Wrong::rule(format!(
                "Partition {place} is on {}, not on {giver}.",
                owners[place]
            )));
        }
        let Some(taker) = nodes.iter().find(|node| *node == taker) else {
            return Err(Wrong::rule(format!(
                "{taker} can't receive a partition, because it is not in `nodes`."
            )));
        };
        (after[place], before) = (taker, Some(place));
    }
    Ok(Some(ValidatedMovePlan {
        owners,
        nodes,
        after,
        moves: moves.len(),
    }))
}

fn check_balanced(done: &[Done]) -> Result<(), Wrong> {
    let Some(plan) = parse_plan(done)? else {
        return Ok(());
    };
    let gone = plan
        .after
        .iter()
        .zip(0..)
        .find(|(node, _)| !plan.nodes.contains(node));
    if let Some((node, partition)) = gone {
        return Err(Wrong::rule(format!(
            "{node} has left the cluster, but your plan leaves partition {partition} on it."
        )));
    }
    let (partitions, nodes) = (plan.owners.len(), plan.nodes.len());
    let (low, high) = (partitions / nodes, partitions.div_ceil(nodes));
    for node in &plan.nodes {
        let held = plan.after.iter().filter(|owner| *owner == node).count();
        if !(low..=high).contains(&held) {
            let share = match low == high {
                true => low.to_string(),
                false => format!("{low} or {high}"),
            };
            return Err(Wrong::rule(format!(
                "After the moves, the partition count of {node} is {held}. With {partitions} partitions on \
                 {nodes} nodes, it must be {share}."
            )));
        }
    }
    Ok(())
}

fn check_moves_against_engine(done: &[Done]) -> Result<(), Wrong> {
    let Some(plan) = parse_plan(done)? else {
        return Ok(());
    };
    match engine_move_count(&plan) {
        Some(moves) if plan.moves > moves => Err(too_many_moves_error(
            &plan,
            &format!("Kvorum's engine needs only {moves}"),
        )),
        _ => Ok(()),
    }
}

fn check_fewest_moves(done: &[Done]) -> Result<(), Wrong> {
    let Some(plan) = parse_plan(done)? else {
        return Ok(());
    };
    // Count the most partitions that can stay in place. Every node can keep up to `low`, and `larger` of the nodes can
    // keep one more.
    let (low, larger) = (
        plan.owners.len() / plan.nodes.len(),
        plan.owners.len() % plan.nodes.len(),
    );
    let held = partition_counts_before_moves(&plan);
    let stay: usize = held.values().map(|held| low.min(*held)).sum();
    let one_more = held
        .values()
        .filter(|held| **held > low)
        .count()
        .min(larger);
    let moves = plan.owners.len() - stay - one_more;
    match plan.moves > moves {
        true => Err(too_many_moves_error(
            &plan,
            &format!("The minimum is {moves}"),
        )),
        false => Ok(()),
    }
}

/// Returns the number of partitions that each node owned before the moves.
fn partition_counts_before_moves<'a>(plan: &ValidatedMovePlan<'a>) -> BTreeMap<&'a str, usize> {
    let held = |node: &&str| plan.owners.iter().filter(|owner| *owner == node).count();
    plan.nodes.iter().map(|node| (*node, held(node))).collect()
}

fn too_many_moves_error(plan: &ValidatedMovePlan<'_>, enough: &str) -> Wrong {
    let held: Vec<String> = partition_counts_before_moves(plan)
        .iter()
        .map(|(node, held)| format!("{held} on {node}"))
        .collect();
    Wrong::rule(format!(
        "Your plan has too many moves ({}). {enough}. The initial partition counts were {}. Check which nodes \
         should keep an extra partition.",
        plan.moves,
        held.join(", ")
    ))
}

// Reference results, computed with the engine's partition placement.

fn parse_member(node: &str) -> Option<Member> {
    let node: NodeId = node.parse().ok()?;
    Some(Member {
        node,
        zone: Zone(1),
        weight: 1,
    })
}

fn engine_partitions<'a>(nodes: impl Iterator<Item = &'a str>, count: u64) -> Option<Partitions> {
    let members: Option<Vec<Member>> = nodes.map(parse_member).collect();
    Partitions::new(members?, count as u32, 1).ok()
}

/// Returns the number of partitions that the engine moves for this change. Returns `None` unless the initial assignment
/// matches the engine's and exactly one node joined or left.
fn engine_move_count(plan: &ValidatedMovePlan<'_>) -> Option<usize> {
    let former: BTreeSet<&str> = plan.owners.iter().copied().collect();
    let nodes: BTreeSet<&str> = plan.nodes.iter().copied().collect();
    let before = engine_partitions(former.iter().copied(), plan.owners.len() as u64)?;
    let dealt = before.lists().iter().map(|list| list[0].to_string());
    if !dealt.eq(plan.owners.iter().copied()) {
        return None;
    }
    let changed: Vec<&str> = former.symmetric_difference(&nodes).copied().collect();
    let [changed] = changed.as_slice() else {
        return None;
    };
    let member = parse_member(changed)?;
    let after = match nodes.contains(changed) {
        true => before.with(member).ok()?,
        false => before.without(member.node).ok()?,
    };
    // Owners are looked up by key, so find one sample key in each partition.
    let mut keys = BTreeMap::new();
    let mut number = 0_u32;
    while keys.len() < plan.owners.len() {
        let key = number.to_le_bytes();
        keys.insert(before.partition(&key), key);
        number += 1;
    }
    let moves = keys
        .values()
        .filter(|key| before.owners(*key, 1) != after.owners(*key, 1));
    Some(moves.count())
}
