//! The parts that the two Raft exercises share: directed scenarios for a single node, and faults for a cluster.
//!
//! In the properties, the adapter runs one node and plays its peers, and `model.rs` judges every message and save.
//! These scenarios aren't shrunk, because a shorter one could contain messages that no Raft cluster sends.
//!
//! In the stages, the adapter also reports each node's saves, role changes and applied commands, as `["raft", action]`.
//! `whole/raft.rs` checks them against Figure 3 of the Raft paper. After the faults end, the cluster has 60 simulated
//! seconds to keep a leader or apply a new command. A fault can name `LEADER`, and the script shows which node that
//! was.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::sim::{Delay, NetworkConfig};

use crate::whole::raft::{LEADER, ReportedAction, ReportedRole};
use crate::whole::{Act, Scene, USUAL};
use crate::{Checks, Done, Step, Value, call};

/// Builds the steps of a directed scenario, as in `steps![new(3), time_out()]`.
macro_rules! steps {
    ($($method:ident($($argument:expr),*)),+ $(,)?) => {
        vec![$($crate::Step::new(stringify!($method), vec![$($argument.into()),*])),+]
    };
}
pub(super) use steps;

/// Defines directed tests, each with a name and its steps.
macro_rules! scenarios {
    ($($name:literal: $steps:expr => $judge:ident;)+) => {
        &[$($crate::Property {
            name: $name,
            layer: $crate::Layer::Properties,
            cases: 1,
            draw: |_| $steps,
            judge: $judge,
        }),+]
    };
}
pub(super) use scenarios;

/// Like `adapters!`, but puts the code that both Raft exercises share before the calling exercise's own.
macro_rules! raft_adapters {
    () => {
        Some($crate::Adapters {
            python: concat!(
                include_str!("../raft/adapter.py"),
                "\n\n",
                include_str!("python/adapter.py")
            ),
            java: concat!(
                include_str!("../raft/AdapterBase.java"),
                "\n",
                include_str!("java/Adapter.java")
            ),
        })
    };
}
pub(super) use raft_adapters;

/// Returns whether `steps` is the beginning of an example or a scenario. Removing any other step could produce messages
/// that no Raft cluster sends, and a solution doesn't have to handle those.
pub(super) fn is_scenario_prefix(checks: &Checks, steps: &[Step]) -> bool {
    let examples = (checks.examples)().into_iter().map(|example| example.steps);
    let properties = checks.properties.iter();
    let scenarios = properties.map(|property| (property.draw)(&mut Rng::from_seed(0)));
    examples.chain(scenarios).any(|all| all.starts_with(steps))
}

/// Returns the step's integer argument at position `at`.
pub(super) fn int_argument(step: &Step, at: usize) -> i64 {
    let number = step.with.get(at).and_then(Value::int);
    number.map_or(0, |number| number as i64)
}

/// Returns the peer that a step's message comes from.
pub(super) fn sender(step: &Step) -> &str {
    step.with.first().and_then(Value::text).unwrap_or_default()
}

/// Returns the peers of n1 in a cluster of `size` nodes.
pub(super) fn peer_names(size: i64) -> Vec<String> {
    (2..=size).map(|number| format!("n{number}")).collect()
}

/// Returns what n1 did during a step, in order.
pub(super) fn parse_actions(done: &Done) -> Result<Vec<ReportedAction>, String> {
    let actions = done.answer.items().unwrap_or_default();
    actions.iter().map(ReportedAction::parse).collect()
}

/// Returns the role and the term that n1 had after a step.
pub(super) fn final_status(actions: &[ReportedAction]) -> Option<(ReportedRole, i64)> {
    match actions.last()? {
        ReportedAction::Status { role, term } => Some((*role, *term)),
        _ => None,
    }
}

/// A kind of fault that a random scenario can inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RaftFaultKind {
    None,
    Network,
    Kill,
    Partition,
    Pause,
}

impl RaftFaultKind {
    pub(super) const ALL: [Self; 4] = [Self::Network, Self::Kill, Self::Partition, Self::Pause];
}

/// The maximum number of faults in one scenario.
const ROUNDS_MAX: u64 = 6;
/// The longest election timeout, plus the time for a vote, in milliseconds. Times above a second are multiples of
/// 10 ms, because a script shows only three digits.
const ELECTION_MS: u64 = 2_600;

fn run_for_ms(ms: u64) -> Act {
    Act::Run(Duration::from_millis(ms))
}

/// Generates a scenario for 3 to 5 nodes. Each round injects one of `faults`, usually at the leader, and then leaves
/// time for an election. If `has_commands` is true, clients propose commands before and after that election.
pub(super) fn generate_scenario(
    rng: &mut Rng,
    faults: &[RaftFaultKind],
    has_commands: bool,
) -> Scene {
    let nodes = [3, 3, 4, 5, 5][rng.index(5)];
    let mut scenario = Scene::new(nodes, 0, &[], rng);
    let all = || (1..=nodes).map(NodeId);
    let mut commands = 0;
    let mut propose = |acts: &mut Vec<Act>, rng: &mut Rng| {
        for _ in 0..if has_commands { rng.between(1, 4) } else { 0 } {
            commands += 1;
            acts.push(Act::Ask {
                via: LEADER,
                step: call!("propose", format!("x{commands}")),
                waits: true,
            });
        }
    };
    let mut acts = vec![run_for_ms(ELECTION_MS)];
    let (mut is_down, mut is_cut) = (false, false);
    for _ in 0..rng.between(2, ROUNDS_MAX) {
        if is_down && rng.chance(0.8) {
            acts.extend(all().map(Act::Restart));
            is_down = false;
        }
        if is_cut && rng.chance(0.6) {
            acts.push(Act::Heal);
            is_cut = false;
        }
        let node = match rng.chance(0.7) {
            true => LEADER,
            false => scenario.random_node(rng),
        };
        match faults[rng.index(faults.len())] {
            RaftFaultKind::None => {}
            RaftFaultKind::Network => acts.push(Act::Network(NetworkConfig {
                delay: Some(Delay::HeavyTail {
                    floor: USUAL.delay_min,
                    cap: Duration::from_millis([500, 3_000][rng.index(2)]),
                }),
                loss: [0.1, 0.3, 0.6][rng.index(3)],
                duplicate: 0.3,
                ..USUAL
            })),
            RaftFaultKind::Kill => {
                acts.push(Act::Kill(node, [0, rng.below(8) as u32][rng.index(2)]));
                is_down = true;
            }
            RaftFaultKind::Partition if nodes == 3 || rng.chance(0.3) => {
                acts.push(Act::Isolate(node));
                is_cut = true;
            }
            RaftFaultKind::Partition => {
                let mut left = vec![node, scenario.random_node(rng)];
                left.dedup();
                let right = all().filter(|other| !left.contains(other)).collect();
                acts.push(Act::Partition(left, right));
                is_cut = true;
            }
            RaftFaultKind::Pause => {
                let span = Duration::from_millis(10 * rng.between(50, 400));
                acts.push(Act::Pause(node, span));
            }
        }
        propose(&mut acts, rng);
        acts.push(run_for_ms(
            10 * rng.between(ELECTION_MS / 20, ELECTION_MS / 10),
        ));
        propose(&mut acts, rng);
        // A short run leaves entries on only some of the nodes when the next fault strikes.
        acts.push(run_for_ms([15, 30, 250, 600][rng.index(4)]));
    }
    scenario.acts = acts;
    scenario
}
