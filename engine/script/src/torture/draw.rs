//! Generates a random scenario: concurrent requests sent to any live node, interleaved with faults.

use core::fmt::Write as _;

use super::leases::LeaseClients;
use super::moves::TopologyChangeGenerator;
use super::registers::{BURSTS, REGISTERS, RegisterRequestGenerator};
use super::requests::RequestGenerator;
use super::settings::{FaultMix, ScenarioKind, is_register_bug, random_cluster_line_and_faults};
use super::surroundings::{SurroundingFaults, Surroundings};
use super::{Plan, episodes, targeted, types};
use crate::base::mutant::Mutant;
use crate::base::rng::Rng;

/// The number of scenario steps between disk backups, which a later fault may restore.
const COPIED_EVERY: usize = 15;
/// The longest time for which a region or a service is down.
const OUTAGE_MS_MAX: u64 = 400;

/// Generates the script lines for `seed`, without the closing checks.
pub(super) fn generate_scenario(seed: u64, plan: &Plan, has_services: bool) -> Vec<String> {
    let plan = &match plan.mutant {
        // With three nodes, every node replicates every key, so a targeted fragment knows which nodes to ask.
        Some(Mutant::EagerRebuild | Mutant::HastyRemove | Mutant::ForgetDeleted) => {
            Plan { nodes: 3, ..*plan }
        }
        // With four nodes, it is known which node gains a key when one of its replicas leaves.
        Some(Mutant::SkipEpoch | Mutant::NewQuorumOnly | Mutant::StreamWithoutTail) => {
            Plan { nodes: 4, ..*plan }
        }
        Some(mutant) if is_register_bug(mutant) => Plan { nodes: 3, ..*plan },
        _ => *plan,
    };
    let mut rng = Rng::from_seed(seed);
    let (cluster, mix) = random_cluster_line_and_faults(&mut rng, seed, plan);
    let leases = LeaseClients::new(seed, plan, Some(REGISTERS)).filter(|_| mix.registers);
    let mut lines = generate_lines(&mut rng, plan, cluster, &mix, leases);
    // The other kinds of scenario check guarantees that need a client to reach the node that it chose.
    if has_services && plan.mutant.is_none() && mix.kind == ScenarioKind::Any {
        let enabled = SurroundingFaults {
            nodes: plan.nodes,
            regions_max: plan.nodes,
            outage_ms_max: OUTAGE_MS_MAX,
            kill: mix.kill,
            cut: mix.cut,
            clock: mix.clock,
            disk: mix.disk,
        };
        let steps = lines.split_off(1);
        let mut surroundings = Surroundings::new(seed, enabled, &mut lines);
        for line in steps {
            lines.push(line);
            lines.extend(surroundings.generate_step());
        }
    }
    lines
}

/// Generates the lines of a scenario that starts with the `cluster` line and uses the faults enabled in `mix`.
pub(super) fn generate_lines(
    rng: &mut Rng,
    plan: &Plan,
    cluster: String,
    mix: &FaultMix,
    mut leases: Option<LeaseClients>,
) -> Vec<String> {
    let mut lines = vec![cluster];
    if mix.counters {
        lines.extend(types::crdt_table_lines());
    }
    if mix.registers {
        lines.push(format!("table {REGISTERS} conflict=cas"));
    }
    if mix.kind == ScenarioKind::Healthy {
        lines.extend(episodes::healthy_client_lines(
            rng,
            plan.nodes as usize,
            plan.steps,
        ));
        return lines;
    }
    let mut down = vec![false; plan.nodes as usize];
    let mut requests = RequestGenerator::default();
    let mut moves = TopologyChangeGenerator::new(plan.nodes as usize);
    let mut registers = RegisterRequestGenerator::default();
    let mut full = None;
    let mut kept = 0;
    while kept < plan.steps {
        if let Some(fragment) = targeted::generate_targeted_fault(rng, plan.mutant, &down, kept) {
            lines.extend(fragment);
            kept += 1;
            continue;
        }
        kept += 1;
        if let Some(leases) = &mut leases {
            let up = (1..).zip(&down).filter(|(_, is_down)| !**is_down);
            lines.extend(leases.generate_requests(&up.map(|(node, _)| node).collect::<Vec<_>>()));
        }
        if mix.wipe && kept.is_multiple_of(COPIED_EVERY) {
            let node = mix.wiped_only.unwrap_or_else(|| rng.index(down.len()));
            lines.push(format!("disk n{} backup", node + 1));
        }
        if mix.registers && plan.mutant.is_none() && rng.chance(episodes::EPISODE_PROBABILITY) {
            lines.extend(episodes::generate_timeout_or_expiry_case(
                rng, mix, &down, kept,
            ));
            continue;
        }
        if mix.registers && rng.chance(BURSTS) {
            lines.extend(registers.generate_burst(rng, mix, &down));
            continue;
        }
        // The chosen fault may be disabled in this mix, in which case this step adds no line.
        let line = match rng.below(20) {
            0 if mix.moves => moves.generate_topology_change(rng, mix, &mut down),
            0..=4 => random_fault(rng, mix, &mut down, &mut full),
            5..=6 => Some(format!("run {}ms", rng.between(1, 400))),
            7 if mix.kind == ScenarioKind::Any => Some("run 3s".to_owned()),
            _ => requests.generate_request(rng, mix, &down),
        };
        lines.extend(line);
    }
    lines
}

/// Generates a line for a random fault that `mix` enables. `full` tracks the one disk that is currently full; allowing
/// only one lets most requests reach a quorum.
fn random_fault(
    rng: &mut Rng,
    mix: &FaultMix,
    down: &mut [bool],
    full: &mut Option<usize>,
) -> Option<String> {
    let node = match mix.wiped_only {
        // Favor the one node that may lose its disk, because losing or restoring a disk takes several steps.
        Some(only) if rng.chance(0.3) => only,
        _ => rng.index(down.len()),
    };
    let name = node + 1;
    let other = (node + 1 + rng.index(down.len() - 1)) % down.len() + 1;
    let loses_disk = mix.wipe && mix.wiped_only.is_none_or(|only| only == node);
    match rng.below(10) {
        0 | 1 if mix.kill && !down[node] => {
            down[node] = true;
            Some(format!("kill n{name}"))
        }
        // If the disk has no backup to restore, the runner skips this line.
        0 if down[node] && loses_disk => Some(format!("disk n{name} restore")),
        0..=2 if down[node] => {
            down[node] = false;
            Some(format!("restart n{name}"))
        }
        2 if loses_disk => {
            down[node] = true;
            Some(format!("wipe n{name}"))
        }
        3 if mix.pause => Some(format!("pause n{name} {}ms", rng.between(1, 2_000))),
        4 if mix.cut => Some(random_connectivity_fault(
            rng,
            down.len() as u32,
            name,
            other,
        )),
        5 if mix.cut => Some("heal".to_owned()),
        6 if mix.hold => Some(match rng.chance(0.5) {
            true => format!("hold n{name} n{other}"),
            false => format!("release n{name} n{other}"),
        }),
        7 if mix.clock => Some(random_clock_fault(rng, name)),
        8 if mix.disk => Some(random_disk_fault(rng, name)).filter(|line| {
            mix.may_lose_all_disks() || !(line.ends_with(" lie") || line.ends_with(" flip"))
        }),
        9 if mix.full => Some(match full.take() {
            Some(name) => format!("disk n{name} room"),
            None => {
                *full = Some(name);
                format!("disk n{name} full")
            }
        }),
        7 | 8 if mix.network => Some(random_link_fault(rng, mix, name, other)),
        _ => None,
    }
}

pub(super) fn random_connectivity_fault(
    rng: &mut Rng,
    nodes: u32,
    name: usize,
    other: usize,
) -> String {
    match rng.below(5) {
        0 => format!("oneway n{name} n{other}"),
        1 => format!("isolate n{name}"),
        2 => {
            let rest: Vec<String> = (1..=nodes as usize)
                .filter(|node| *node != name)
                .map(|node| format!("n{node}"))
                .collect();
            let middle = 1 + rng.index(rest.len() - 1);
            format!(
                "bridge n{name} {} | {}",
                rest[..middle].join(" "),
                rest[middle..].join(" ")
            )
        }
        _ => random_partition(rng, nodes),
    }
}

fn random_partition(rng: &mut Rng, nodes: u32) -> String {
    let (mut left, mut right) = (String::new(), String::new());
    let anchor = rng.below(u64::from(nodes));
    for node in 0..u64::from(nodes) {
        let goes_left =
            node == anchor || (node != (anchor + 1) % u64::from(nodes) && rng.chance(0.5));
        let side = if goes_left { &mut left } else { &mut right };
        let written = write!(side, " n{}", node + 1);
        assert!(written.is_ok(), "writing to a String must not fail");
    }
    format!("partition{left} |{right}")
}

fn random_clock_fault(rng: &mut Rng, name: usize) -> String {
    match rng.below(4) {
        0 => format!("clock n{name} +{}ms", rng.between(1, 20_000)),
        1 => format!("clock n{name} -{}ms", rng.between(1, 20_000)),
        2 => format!("clock n{name} drift={}ppm", rng.between(1, 100_000)),
        _ => format!("clock n{name} fine"),
    }
}

fn random_disk_fault(rng: &mut Rng, name: usize) -> String {
    match rng.below(11) {
        8..=10 => format!("disk n{name} flip"),
        0 => format!("disk n{name} slow={}ms", rng.between(1, 30)),
        1 => format!("disk n{name} full"),
        2 => format!("disk n{name} room"),
        3 => format!("disk n{name} lie"),
        4 => format!("disk n{name} failsync"),
        5 => format!("disk n{name} flip"),
        _ => format!("disk n{name} fine"),
    }
}

fn random_link_fault(rng: &mut Rng, mix: &FaultMix, name: usize, other: usize) -> String {
    let loss = match mix.kind {
        ScenarioKind::Register => 0,
        _ => rng.below(40),
    };
    let delay = match rng.below(4) {
        0 => "exp:1ms..20ms".to_owned(),
        1 => "tail:1ms..200ms".to_owned(),
        2 => format!("{}ms", rng.between(1, 60)),
        _ => format!("1ms..{}ms", rng.between(2, 60)),
    };
    format!(
        "link n{name} n{other} delay={delay} loss={loss}% duplicate={}%",
        rng.below(20)
    )
}
