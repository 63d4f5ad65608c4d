//! Generates the topology changes of a random scenario.

use super::registers::REGISTERS;
use super::settings::FaultMix;
use crate::base::rng::Rng;

/// The maximum number of new machines that may join the initial cluster.
const NEWCOMERS: usize = 3;
/// The minimum cluster size after a node leaves: the replication factor, plus one node that may be down.
const MEMBERS_MIN: usize = 4;

/// The scenario generator's model of cluster membership. It reflects the changes requested, which the cluster may not
/// have committed.
pub(super) struct TopologyChangeGenerator {
    founded: usize,
    /// For each node, by zero-based index, whether the requested changes make it a member.
    members: Vec<bool>,
    /// The number of machines, including those added after the cluster started.
    machines: usize,
    number: u64,
}

impl TopologyChangeGenerator {
    pub(super) fn new(nodes: usize) -> Self {
        Self {
            founded: nodes,
            members: vec![true; nodes],
            machines: nodes,
            number: 0,
        }
    }

    /// Generates a line that requests a random topology change. A new machine is appended to `down` as being up.
    pub(super) fn generate_topology_change(
        &mut self,
        rng: &mut Rng,
        mix: &FaultMix,
        down: &mut Vec<bool>,
    ) -> Option<String> {
        let gives_up = mix.may_remove_down_members();
        self.number += 1;
        let up: Vec<usize> = (0..down.len())
            .filter(|node| !down[*node] && self.members[*node])
            .collect();
        if up.is_empty() {
            return None;
        }
        let via = up[rng.index(up.len())] + 1;
        let members = self.members.iter().filter(|member| **member).count();
        let some = rng.index(self.members.len());
        let wish = match rng.below(9) {
            0..=2 => self.random_join(rng, down)?,
            3..=4 if members > MEMBERS_MIN && self.members[some] => {
                self.members[some] = false;
                let dead = if down[some] && gives_up {
                    " dead=yes"
                } else {
                    ""
                };
                format!("leave n{}{dead}", some + 1)
            }
            5 if down[some] && self.members[some] && gives_up => {
                let new = self.allocate_new_node(down)?;
                self.members[some] = false;
                format!("replace n{} n{}", some + 1, new + 1)
            }
            6 => format!(
                "change n{} weight={} zone=z{}",
                some + 1,
                1 + rng.below(3),
                1 + rng.below(2)
            ),
            7 => "cancel".to_owned(),
            // Change the replication factor only for the register table, because the checks of other tables assume a
            // constant one.
            8 if mix.registers => {
                format!("copies {} table={REGISTERS}", 3 + rng.below(3))
            }
            _ => return None,
        };
        let start = match rng.chance(0.6) {
            true => format!("start m{}: ", self.number),
            false => String::new(),
        };
        Some(format!(
            "{start}{wish} timeout={}ms via n{via}",
            rng.between(500, 3_000)
        ))
    }

    /// Generates a `join` command, for either a node that left earlier or a new node.
    fn random_join(&mut self, rng: &mut Rng, down: &mut Vec<bool>) -> Option<String> {
        let away = self.members.iter().position(|member| !member);
        let node = match away {
            Some(node) if rng.chance(0.5) => {
                self.members[node] = true;
                node
            }
            _ => self.allocate_new_node(down)?,
        };
        Some(format!("join n{} weight={}", node + 1, 1 + rng.below(2)))
    }

    fn allocate_new_node(&mut self, down: &mut Vec<bool>) -> Option<usize> {
        if self.machines >= self.founded + NEWCOMERS {
            return None;
        }
        self.machines += 1;
        self.members.push(true);
        down.push(false);
        Some(self.machines - 1)
    }
}
