//! Fault scenarios and the consistency check for the shopping cart store exercise. Each cart item is treated as a
//! separate register that clients add and remove. A get must not contradict any acknowledged write.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::sim::{ClockFault, Delay, NetworkConfig};

use crate::whole::{Act, Asked, NodeFaultProfile, Scene, Stage, USUAL};
use crate::{Checks, Layer, Value, adapters, call};

pub(super) mod directed;

// The names of the stages that directed tests run before.
const RECOVERY: &str = "A single node recovers its carts after a restart";
const FIVE_NODES: &str = "Five nodes return consistent results";
const LOSSY: &str = "Messages are lost, duplicated and reordered";
const KILLS: &str = "Nodes are killed and restarted";
const PARTITIONS: &str = "The network is partitioned";
const CLOCKS: &str = "Clocks are wrong";
const ALL_FAULTS: &str = "All failures happen together";

pub(super) const CHECKS: Checks = Checks {
    examples: Vec::new,
    fits: |_| true,
    properties: &[],
    adapters: adapters!(),
};

pub(super) const FAULT_PROFILE: NodeFaultProfile = NodeFaultProfile {
    stages: &[
        Stage {
            name: "A single node stores a cart",
            layer: Layer::Examples,
            cases: 4,
            draw: |rng| generate_single_node_scenario(rng, false),
        },
        Stage {
            name: RECOVERY,
            layer: Layer::Properties,
            cases: 8,
            draw: |rng| generate_single_node_scenario(rng, true),
        },
        Stage {
            name: FIVE_NODES,
            layer: Layer::Cluster,
            cases: 8,
            draw: |rng| generate_five_node_scenario(rng, &[Fault::None]),
        },
        Stage {
            name: LOSSY,
            layer: Layer::Cluster,
            cases: 10,
            draw: |rng| generate_five_node_scenario(rng, &[Fault::Network]),
        },
        Stage {
            name: KILLS,
            layer: Layer::Cluster,
            cases: 10,
            draw: |rng| generate_five_node_scenario(rng, &[Fault::Kill]),
        },
        Stage {
            name: PARTITIONS,
            layer: Layer::Cluster,
            cases: 10,
            draw: |rng| generate_five_node_scenario(rng, &[Fault::Isolate, Fault::Partition]),
        },
        Stage {
            name: "The replicas go down one after another",
            layer: Layer::Cluster,
            cases: 16,
            draw: generate_rotating_majorities,
        },
        Stage {
            name: CLOCKS,
            layer: Layer::Cluster,
            cases: 8,
            draw: |rng| generate_five_node_scenario(rng, &[Fault::Clock]),
        },
        Stage {
            name: ALL_FAULTS,
            layer: Layer::Cluster,
            cases: 24,
            draw: |rng| generate_five_node_scenario(rng, &Fault::ALL),
        },
    ],
    judge: check_cart_history,
};

const ITEMS: [&str; 4] = ["milk", "eggs", "bread", "tea"];
/// The maximum number of faults injected in one scenario.
const ROUNDS_MAX: u64 = 6;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fault {
    None,
    Network,
    Kill,
    Pause,
    Isolate,
    Partition,
    Clock,
}

impl Fault {
    const ALL: [Self; 6] = [
        Self::Network,
        Self::Kill,
        Self::Pause,
        Self::Isolate,
        Self::Partition,
        Self::Clock,
    ];
}

fn ms(number: u64) -> Duration {
    Duration::from_millis(number)
}

/// Generates a client request, often sent to the faulty node `near`. The choice is biased toward one item, because
/// requests for different items don't conflict.
fn random_request(scenario: &Scene, near: NodeId, rng: &mut Rng) -> Act {
    let carts: Vec<&String> = scenario.owners.keys().collect();
    let cart = carts[rng.index(carts.len())].as_str();
    let item = ITEMS[rng.index(ITEMS.len()).min(rng.index(ITEMS.len()))];
    Act::Ask {
        via: if rng.chance(0.3) {
            near
        } else {
            scenario.random_node(rng)
        },
        step: match rng.below(5) {
            0 | 1 => call!("add", cart, item),
            2 => call!("remove", cart, item),
            _ => call!("get", cart),
        },
        waits: !rng.chance(0.15),
    }
}

/// Generates a single-node scenario. If `killed` is true, the node is also killed and restarted.
fn generate_single_node_scenario(rng: &mut Rng, killed: bool) -> Scene {
    let mut scenario = Scene::new(1, 1, &["cart1"], rng);
    let node = NodeId(1);
    for _ in 0..rng.between(2, 6) {
        if killed && rng.chance(0.5) {
            scenario.acts.push(Act::Kill(node, rng.below(8) as u32));
            scenario.acts.push(random_request(&scenario, node, rng));
            scenario.acts.push(Act::Restart(node));
        }
        scenario.acts.push(random_request(&scenario, node, rng));
    }
    scenario
}

/// Generates a five-node scenario. Each round injects a new fault and sends some requests, so the available majority
/// keeps changing.
fn generate_five_node_scenario(rng: &mut Rng, faults: &[Fault]) -> Scene {
    let carts = ["cart1", "cart2"];
    let mut scenario = Scene::new(5, 3, &carts[..1 + rng.index(2)], rng);
    let mut down = None;
    let mut is_cut = false;
    for _ in 0..rng.between(1, ROUNDS_MAX) {
        if let Some(node) = down.take() {
            scenario.acts.push(Act::Restart(node));
        }
        if is_cut && rng.chance(0.8) {
            scenario.acts.push(Act::Heal);
            is_cut = false;
        }
        // Target a replica of a cart, because faults on other nodes have little effect.
        let owners: Vec<NodeId> = scenario.owners.values().flatten().copied().collect();
        let node = owners[rng.index(owners.len())];
        match faults[rng.index(faults.len())] {
            Fault::None => {}
            Fault::Network => scenario.acts.push(Act::Network(NetworkConfig {
                delay: Some(Delay::HeavyTail {
                    floor: USUAL.delay_min,
                    cap: ms([200, 500][rng.index(2)]),
                }),
                loss: 0.1,
                duplicate: 0.1,
                ..USUAL
            })),
            Fault::Kill => {
                let after = [0, 0, 1 + rng.below(12) as u32][rng.index(3)];
                scenario.acts.push(Act::Kill(node, after));
                down = Some(node);
            }
            Fault::Pause => scenario
                .acts
                .push(Act::Pause(node, ms(rng.between(1, 3_000)))),
            Fault::Isolate => {
                scenario.acts.push(Act::Isolate(node));
                is_cut = true;
            }
            Fault::Partition => {
                let (left, right) = (1..=5).map(NodeId).partition(|_| rng.chance(0.5));
                scenario.acts.push(Act::Partition(left, right));
                is_cut = true;
            }
            Fault::Clock => {
                let span = ms([50, 5_000, 3_600_000][rng.index(3)]);
                let fault = match rng.below(2) {
                    0 => ClockFault::Ahead(span),
                    _ => ClockFault::Behind(span),
                };
                scenario.acts.push(Act::Clock(node, fault));
            }
        }
        for _ in 0..rng.between(1, 4) {
            scenario.acts.push(random_request(&scenario, node, rng));
        }
        if rng.chance(0.2) {
            scenario.acts.push(Act::Run(ms(rng.between(1, 1_500))));
        }
    }
    scenario
}

/// Generates a scenario in which consecutive majorities share only one replica. A write that one majority acknowledged
/// must be visible to the next.
fn generate_rotating_majorities(rng: &mut Rng) -> Scene {
    let mut scenario = Scene::new(5, 3, &["cart1"], rng);
    let mut inside = [false; ITEMS.len()];
    for _ in 0..3 {
        let mut owners = scenario.owners["cart1"].clone();
        let [first, second, third] = [3, 2, 1].map(|left| owners.remove(rng.index(left)));
        let place = rng.index(ITEMS.len());
        let is_inside = inside[place];
        let change = |via: NodeId, adds: bool| Act::Ask {
            via,
            step: match adds {
                true => call!("add", "cart1", ITEMS[place]),
                false => call!("remove", "cart1", ITEMS[place]),
            },
            waits: true,
        };
        let look = |via: NodeId| Act::Ask {
            via,
            step: call!("get", "cart1"),
            waits: true,
        };
        let begin = |after: u64| [Act::Isolate(third), Act::Kill(first, after as u32)];
        let turn = [Act::Restart(first), Act::Heal, Act::Isolate(second)];
        inside[place] = match rng.below(4) {
            // Kill `first` while it stores a write. It must not lose anything that it has acknowledged.
            0 => {
                scenario.acts.extend(begin(rng.between(1, 3)));
                scenario.acts.push(change(second, !is_inside));
                scenario.acts.extend(turn);
                scenario.acts.push(look(first));
                !is_inside
            }
            // Kill `first` while it replicates a write. After the restart, it coordinates the opposite write.
            1 | 2 => {
                scenario.acts.extend(begin(rng.between(4, 9)));
                scenario.acts.push(change(first, !is_inside));
                // Wait for the messages that were sent before the crash to arrive.
                scenario.acts.push(Act::Run(ms(60)));
                scenario.acts.extend(turn);
                scenario.acts.push(change(first, is_inside));
                is_inside
            }
            // Isolate `first` as soon as it has acknowledged the write.
            _ => {
                scenario.acts.push(change(first, !is_inside));
                scenario.acts.extend([Act::Isolate(first), look(second)]);
                !is_inside
            }
        };
        scenario.acts.push(Act::Heal);
    }
    scenario
}

/// Checks that, for each item, some valid order of the requests explains the result of the get at index `place`. A
/// request that completed before another started must come first. An unanswered request may take effect at any time.
fn check_cart_history(asked: &[Asked], place: usize) -> Result<(), String> {
    let get = &asked[place];
    let Some(answer) = get.answer().filter(|_| get.step.method == "get") else {
        return Ok(());
    };
    let Some(items) = answer.texts() else {
        return Err(
            "For a get, `reply` must receive the items as a set or list of strings.".to_owned(),
        );
    };
    if let Some(other) = items.iter().find(|item| !ITEMS.contains(item)) {
        return Err(format!(
            "The cart contains {other:?}, but no client ever added it."
        ));
    }
    let cart = &get.step.with[0];
    for item in ITEMS {
        let changes: Vec<&Asked> = asked
            .iter()
            .filter(|asked| asked.step.with.get(1).and_then(Value::text) == Some(item))
            .filter(|asked| asked.step.with[0] == *cart)
            .collect();
        let is_there = items.contains(&item);
        // Collect the writes that were acknowledged before the get started.
        let certain: Vec<&&Asked> = changes
            .iter()
            .filter(|change| change.precedes(get))
            .collect();
        let stands = |change: &Asked| !certain.iter().any(|later| change.precedes(later));
        let explained = changes
            .iter()
            .any(|change| (change.step.method == "add") == is_there && stands(change));
        if explained || !is_there && certain.is_empty() {
            continue;
        }
        let cart = cart.text().unwrap_or_default();
        let last = certain.iter().rfind(|change| stands(change));
        let via = get.via;
        let Some(last) = last else {
            return Err(format!(
                "{via} has {item} in {cart}, but no client added it."
            ));
        };
        return Err(match is_there {
            true => format!(
                "{via} has {item} in {cart}, but a client removed it through {} and no client has added it since.",
                last.via
            ),
            false => format!(
                "{via} has no {item} in {cart}, but a client added it through {} and no client has removed it \
                 since.",
                last.via
            ),
        });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Step;
    use crate::whole::Ended;

    /// Builds a history from `(method, items, start time, end time)` tuples. An end time of 0 means that the request
    /// was never answered.
    fn history(of: &[(&'static str, &str, u64, u64)]) -> Vec<Asked> {
        let asked = |(method, item, called, ended): &(&'static str, &str, u64, u64)| {
            let answer = Value::List(item.split_whitespace().map(Into::into).collect());
            Asked {
                via: NodeId(1),
                step: match *method {
                    "get" => call!("get", "cart1"),
                    method => Step::new(method, vec!["cart1".into(), (*item).into()]),
                },
                called: *called,
                ended: match ended {
                    0 => Ended::Open,
                    at => Ended::Done(answer, *at),
                },
            }
        };
        of.iter().map(asked).collect()
    }

    #[test]
    fn a_get_is_judged_by_what_was_certain_before_it() {
        let add = ("add", "milk", 1, 2);
        let remove = ("remove", "milk", 3, 4);
        for (holds, of) in [
            (true, vec![add, ("get", "milk", 3, 4)]),
            (false, vec![add, ("get", "", 3, 4)]),
            (true, vec![add, remove, ("get", "", 5, 6)]),
            (false, vec![add, remove, ("get", "milk", 5, 6)]),
            // If a write is concurrent with the get or with another write, either result is valid.
            (
                true,
                vec![add, ("remove", "milk", 3, 6), ("get", "milk", 4, 5)],
            ),
            (true, vec![add, ("remove", "milk", 3, 6), ("get", "", 4, 5)]),
            (
                true,
                vec![
                    ("add", "milk", 1, 4),
                    ("remove", "milk", 2, 3),
                    ("get", "", 5, 6),
                ],
            ),
            (
                true,
                vec![
                    ("add", "milk", 1, 4),
                    ("remove", "milk", 2, 3),
                    ("get", "milk", 5, 6),
                ],
            ),
            // An unanswered write may take effect late, or never.
            (
                true,
                vec![("add", "milk", 1, 0), remove, ("get", "milk", 5, 6)],
            ),
            (true, vec![("add", "milk", 1, 0), remove, ("get", "", 5, 6)]),
            (false, vec![("get", "milk", 1, 2)]),
        ] {
            let history = history(&of);
            let verdict = check_cart_history(&history, history.len() - 1);
            assert_eq!(verdict.is_ok(), holds, "{of:?}: {verdict:?}");
        }
    }
}
