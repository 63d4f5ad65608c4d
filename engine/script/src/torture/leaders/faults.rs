//! Generates the faults and the operator's commands of a leader-based scenario.

use super::super::draw::random_connectivity_fault;
use super::requests::SHARED_KEYS;
use super::runner::{SOON, WAIT_FOR_SCRUB};
use super::settings::{LeaderFaultMix, REPLICATION_MAX, pick_random};
use crate::base::rng::Rng;
use crate::node::ReplicationMode;
use crate::replication::raft::CLOCK_DRIFT_PERCENT_MAX;

/// The maximum number of new machines that may join the initial cluster.
const NEWCOMERS: u32 = 2;
/// The minimum number of members after a node leaves, so that the cluster can tolerate a failure.
const MEMBERS_MIN: usize = 3;
/// The largest drift that a lease allows for, in parts per million.
pub(super) const DRIFT_PPM_MAX: u64 = CLOCK_DRIFT_PERCENT_MAX * 10_000;

/// The generator's model of the cluster. It reflects the changes requested, which the cluster may have rejected.
#[derive(Debug)]
pub(super) struct LeaderFaults {
    /// The lines that end each active fault.
    active: Vec<Vec<String>>,
    members: Vec<u32>,
    departed: Vec<u32>,
    machines: u32,
}

impl LeaderFaults {
    pub(super) fn new(mix: &LeaderFaultMix) -> Self {
        Self {
            active: Vec::new(),
            members: (1..=mix.nodes).collect(),
            departed: Vec::new(),
            machines: mix.nodes,
        }
    }

    /// Returns the members that aren't known to be down, or all members if there are none.
    pub(super) fn available_gateways(&self) -> Vec<u32> {
        let mut up = self.members.clone();
        up.retain(|node| {
            let restart = format!("restart n{node}");
            !self.active.iter().any(|undo| undo.contains(&restart))
        });
        if up.is_empty() {
            self.members.clone()
        } else {
            up
        }
    }

    pub(super) fn undo_random_fault(&mut self, rng: &mut Rng) -> Vec<String> {
        match self.active.len() {
            0 => Vec::new(),
            count => self.active.remove(rng.index(count)),
        }
    }

    pub(super) fn undo_all(&mut self) -> Vec<String> {
        self.active.drain(..).flatten().collect()
    }

    /// Returns the name of a random node, or of a label that it defines in `lines` for a key's leader or follower.
    fn pick_target(
        &self,
        rng: &mut Rng,
        label: String,
        key: &str,
        lines: &mut Vec<String>,
    ) -> String {
        let role = match rng.below(10) {
            0..=3 => "leader",
            4 => "follower",
            _ => return format!("n{}", 1 + rng.below(u64::from(self.machines))),
        };
        lines.push(format!("{label}: {role} {key}"));
        label
    }

    /// Generates a random fault. The result is empty if `mix` disables the chosen kind.
    pub(super) fn generate_fault(
        &mut self,
        rng: &mut Rng,
        mix: &LeaderFaultMix,
        step: usize,
    ) -> Vec<String> {
        let (mut naming, key) = (Vec::new(), pick_random(rng, &SHARED_KEYS));
        let node = self.pick_target(rng, format!("x{step}"), key, &mut naming);
        let Some((fault, undo)) = self.random_node_fault_and_undo(rng, mix, &node) else {
            return Vec::new();
        };
        let mut lines = match self.active.len() >= mix.overlap {
            true => self.undo_random_fault(rng),
            false => Vec::new(),
        };
        let split = |text: &str| -> Vec<String> { text.lines().map(str::to_owned).collect() };
        lines.extend(naming.into_iter().filter(|_| fault.contains(&node)));
        lines.extend(split(&fault));
        if !undo.is_empty() {
            self.active.push(split(&undo));
        }
        lines
    }

    /// Returns the lines that start a fault on `node`, and the lines that end it.
    fn random_node_fault_and_undo(
        &self,
        rng: &mut Rng,
        mix: &LeaderFaultMix,
        node: &str,
    ) -> Option<(String, String)> {
        let first = 1 + rng.index(self.machines as usize);
        let second = (first + rng.index(self.machines as usize - 1)) % self.machines as usize + 1;
        let (from, to) = match rng.chance(0.5) {
            true => (node.to_owned(), format!("n{first}")),
            false => (format!("n{first}"), node.to_owned()),
        };
        let (restart, heal) = (format!("restart {node}"), "heal".to_owned());
        let (kill, disk) = (format!("kill {node}"), format!("disk {node}"));
        let lasting = |fault: String| (fault, String::new());
        Some(match rng.below(24) {
            0..=2 if mix.kill => (kill, restart),
            3 if mix.kill => lasting(format!("{kill}\n{restart}")),
            // A power failure takes down every node at the same moment.
            4 if mix.kill && rng.chance(0.3) => {
                let all = |verb| (1..=self.machines).map(move |node| format!("{verb} n{node}\n"));
                lasting(all("kill").chain(all("restart")).collect())
            }
            5..=6 if mix.pause => {
                let span_ms = rng.between(1, 4 * mix.election_ms);
                lasting(format!("pause {node} {span_ms}ms"))
            }
            7 if mix.cut => (format!("isolate {node}"), heal),
            8 if mix.cut => (format!("partition {node} n{first} | rest"), heal),
            9 if mix.cut => (format!("oneway {from} {to}"), heal),
            10..=11 if mix.cut => (
                random_connectivity_fault(rng, self.machines, first, second),
                heal,
            ),
            12..=13 if mix.hold => (format!("hold {from} {to}"), format!("release {from} {to}")),
            14..=15 if mix.clock => {
                lasting(format!("clock {node} {}", random_clock_fault(rng, mix)))
            }
            16 if mix.disk => {
                let slow_ms = rng.between(1, mix.heartbeat_ms);
                (format!("{disk} slow={slow_ms}ms"), format!("{disk} fine"))
            }
            17 if mix.disk => (format!("{disk} full"), format!("{disk} room")),
            18 if mix.disk => (
                format!("{disk} failsync"),
                format!("{disk} fine\n{kill}\n{restart}"),
            ),
            19..=20 if mix.network => (
                format!("link {from} {to} {}", random_link_fault(rng, mix)),
                format!("link {from} {to}"),
            ),
            21 if mix.wipe => (format!("wipe {node}"), restart),
            22 if mix.wipe => (
                format!("{disk} backup"),
                format!("{kill}\n{disk} restore\n{restart}"),
            ),
            23 if mix.wipe => match pick_random(rng, &["lie", "flip"]) {
                // Several bits flip, because many bytes of a small store are unused.
                "flip" if mix.mode == ReplicationMode::Raft => (
                    format!("{disk} flip\n").repeat(first),
                    match second % 3 {
                        0 => format!("{kill}\n{restart}"),
                        _ => WAIT_FOR_SCRUB.to_owned(),
                    },
                ),
                fault => (
                    format!("{disk} {fault}"),
                    format!("{disk} fine\nwipe {node}\n{restart}"),
                ),
            },
            _ => return None,
        })
    }

    /// Generates a split, a transfer or a topology change. A fault often strikes while it is in progress.
    pub(super) fn random_admin_operation(
        &mut self,
        rng: &mut Rng,
        mix: &LeaderFaultMix,
        step: usize,
    ) -> Vec<String> {
        let (mut lines, key) = (Vec::new(), pick_random(rng, &SHARED_KEYS));
        let command = match rng.below(6) {
            0..=3 if mix.moves => return self.random_topology_change(rng, mix, step),
            0..=4 if mix.splits => format!("split {key}"),
            _ if rng.chance(0.5) => format!("transfer {key} to follower({key})"),
            _ => format!("transfer {key} to n{}", pick_random(rng, &self.members)),
        };
        if !(mix.kill && mix.cut && rng.chance(0.4)) {
            return vec![command];
        }
        let node = self.pick_target(rng, format!("x{step}"), key, &mut lines);
        let (verb, undo) = match rng.chance(0.5) {
            true => ("kill", format!("restart {node}")),
            false => ("isolate", "heal".to_owned()),
        };
        self.active.push(vec![undo]);
        let delay_ms = rng.between(1, 30);
        lines.push(format!("{SOON} {delay_ms}ms {verb} {node}"));
        lines.extend([command, format!("run {delay_ms}ms")]);
        lines
    }

    fn random_topology_change(
        &mut self,
        rng: &mut Rng,
        mix: &LeaderFaultMix,
        step: usize,
    ) -> Vec<String> {
        let mut lines = Vec::new();
        let some = pick_random(rng, &self.members);
        let may_grow = self.machines < mix.nodes + NEWCOMERS;
        let may_shrink = self.members.len() > MEMBERS_MIN;
        let mut declare_dead = |faults: &mut Self| {
            lines.push(format!("kill n{some}"));
            faults.active.push(vec![format!("restart n{some}")]);
        };
        let change = match rng.below(12) {
            0..=2 if !self.departed.is_empty() => {
                let node = self.departed.remove(0);
                self.members.push(node);
                format!("join n{node}")
            }
            0..=2 if may_grow => format!("join n{} weight={}", self.add_node(), 1 + rng.below(2)),
            3..=5 if may_shrink => {
                self.remove_node(some);
                match mix.wipe && rng.chance(0.4) {
                    true => {
                        declare_dead(self);
                        format!("leave n{some} dead=yes")
                    }
                    false => format!("leave n{some}"),
                }
            }
            6..=7 if may_grow && mix.wipe => {
                declare_dead(self);
                self.remove_node(some);
                format!("replace n{some} n{}", self.add_node())
            }
            8 => format!(
                "change n{some} weight={} zone=z{}",
                1 + rng.below(3),
                1 + rng.below(2)
            ),
            9 => "cancel".to_owned(),
            // A primary that needs more replicas than it can have would never accept a write.
            _ => {
                let fewest = 1 + mix.wait.max(mix.min_replicas);
                format!(
                    "copies {}",
                    fewest + rng.below(REPLICATION_MAX + 1 - fewest)
                )
            }
        };
        let founders: Vec<u32> = (1..=mix.nodes).filter(|node| *node != some).collect();
        let mut gateways = self.available_gateways();
        gateways.retain(|node| founders.contains(node));
        let via = pick_random(
            rng,
            if gateways.is_empty() {
                &founders
            } else {
                &gateways
            },
        );
        let start = match rng.chance(0.4) {
            true => format!("start m{step}: "),
            false => String::new(),
        };
        let timeout_ms = rng.between(300, 1_000);
        lines.push(format!("{start}{change} timeout={timeout_ms}ms via n{via}"));
        // A cancellation at a random time would rarely find the replicas halfway through their move.
        if rng.chance(0.2) {
            lines.push(format!("run {}ms", rng.between(1, 8 * mix.heartbeat_ms)));
            lines.push(format!("cancel timeout={timeout_ms}ms via n{via}"));
        }
        lines
    }

    fn add_node(&mut self) -> u32 {
        self.machines += 1;
        self.members.push(self.machines);
        self.machines
    }

    fn remove_node(&mut self, node: u32) {
        self.members.retain(|member| *member != node);
        self.departed.push(node);
    }
}

/// Draws a jump of the wall clock, or a drift that a lease allows for.
fn random_clock_fault(rng: &mut Rng, mix: &LeaderFaultMix) -> String {
    let jump_ms = pick_random(rng, &[3 * mix.election_ms, 20_000]);
    match rng.below(6) {
        0 => format!("+{}ms", rng.between(1, jump_ms)),
        1 => format!("-{}ms", rng.between(1, jump_ms)),
        2 => format!("drift={}{DRIFT_PPM_MAX}ppm", pick_random(rng, &["", "-"])),
        3..=4 => {
            let ppm = rng.between(1, DRIFT_PPM_MAX);
            format!("drift={}{ppm}ppm", pick_random(rng, &["", "-"]))
        }
        _ => "fine".to_owned(),
    }
}

fn random_link_fault(rng: &mut Rng, mix: &LeaderFaultMix) -> String {
    let delay = match rng.below(4) {
        0 => "exp:1ms..20ms".to_owned(),
        1 => format!("tail:1ms..{}ms", 4 * mix.election_ms),
        2 => format!("{}ms", rng.between(1, mix.election_ms)),
        _ => format!("1ms..{}ms", rng.between(2, 2 * mix.election_ms)),
    };
    let (loss, duplicate) = (rng.below(40), rng.below(40));
    format!("delay={delay} loss={loss}% duplicate={duplicate}%")
}
