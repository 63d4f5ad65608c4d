//! Runs a leader-based scenario, and skips the lines that would destroy more data than the protocol can recover from.
//!
//! This rule is here and not in the generator so that it also holds for the shorter scenarios that minimization tries.

use std::collections::{BTreeMap, BTreeSet};

use super::super::{Ran, hash_only_options, is_inconclusive};
use crate::blocking::{Cluster, ClusterConfig};
use crate::node::{Node, ReplicationMode};
use crate::script::{Session, StepResult, TypedStep};
use crate::{Code, Error, NodeId, Result};

/// Starts a line that schedules a fault, such as `soon 5ms kill n1`. The runner turns it into an `at` line.
pub(super) const SOON: &str = "soon";
/// The line that gives a node time to scrub its whole store.
pub(super) const WAIT_FOR_SCRUB: &str = "run 6s";

/// The state of a scenario that is running.
pub(super) struct LeaderRun {
    pub(super) session: Session,
    pub(super) script: Vec<String>,
    broken: Option<String>,
    labels: BTreeMap<String, NodeId>,
    /// The lowest replication factor that the cluster has been given.
    fewest_copies: usize,
    /// The nodes that have lost their disk since the cluster last had all of its replicas.
    wiped: BTreeSet<NodeId>,
    declared_dead: BTreeSet<NodeId>,
    /// The nodes whose disk has ignored fsync or flipped a bit. They must not restart from that store.
    pub(super) spoiled: BTreeSet<NodeId>,
    /// The spoiled nodes that must repair themselves, each with the number of stores that it had set aside before.
    pub(super) flipped: BTreeMap<NodeId, u64>,
    /// The nodes whose fsync may have failed, after which a store accepts no writes until it restarts.
    pub(super) poisoned: BTreeSet<NodeId>,
    /// The lines that reset the clocks, disks and links that have had a fault.
    pub(super) resets: BTreeSet<String>,
    pub(super) has_had_faults: bool,
    pub(super) has_lost_disks: bool,
}

/// Runs the scenario `lines`, heals all faults and runs the closing checks.
pub(in super::super) fn run_leader_scenario(lines: &[String]) -> Result<Ran> {
    let mut run = LeaderRun::start(&lines[0])?;
    for line in &lines[1..] {
        run.run_if_tolerated(line)?;
    }
    run.heal_and_run_final_checks()?;
    let cluster = run.session.into_cluster()?;
    Ok(Ran {
        broken: run.broken,
        script: run.script,
        acted_until: cluster.now(),
        cluster,
    })
}

impl LeaderRun {
    fn start(cluster_line: &str) -> Result<Self> {
        let mut run = Self {
            session: Session::new(&hash_only_options()),
            script: Vec::new(),
            broken: None,
            labels: BTreeMap::new(),
            fewest_copies: 0,
            wiped: BTreeSet::new(),
            declared_dead: BTreeSet::new(),
            spoiled: BTreeSet::new(),
            flipped: BTreeMap::new(),
            poisoned: BTreeSet::new(),
            resets: BTreeSet::new(),
            has_had_faults: !cluster_line.contains(" loss=0% duplicate=0% reorder=0%"),
            has_lost_disks: false,
        };
        run.run_required_line(cluster_line);
        if let Some(message) = run.broken {
            return Err(Error::invalid(message));
        }
        run.fewest_copies = run.cluster()?.config().replication;
        Ok(run)
    }

    pub(super) fn cluster(&self) -> Result<&Cluster> {
        self.session.cluster().ok_or(Error::Closed)
    }

    pub(super) fn has_violation(&self) -> bool {
        self.broken.is_some()
    }

    /// Runs a line that must succeed, unless an earlier one has failed.
    pub(super) fn run_required_line(&mut self, line: &str) {
        if self.has_violation() {
            return;
        }
        self.script.push(line.to_owned());
        self.broken = match self
            .session
            .execute_typed("torture.kv", self.script.len(), line)
        {
            // The script must not claim that such a check holds.
            Ok(Some(it))
                if self
                    .cluster()
                    .is_ok_and(|cluster| is_inconclusive(cluster, line, &it.result)) =>
            {
                self.script.pop();
                None
            }
            Ok(typed) => typed.map(|it| it.step).filter(|step| !step.ok).map(|step| {
                let words = step.detail.as_ref().unwrap_or(&step.printed);
                format!("{line}: {words}")
            }),
            Err(error) => Some(format!("{line}: {}", error.message)),
        };
    }

    /// Runs a line that may fail, and returns its result. A line that doesn't apply is left out of the script.
    pub(super) fn execute_line(&mut self, line: &str) -> Result<Option<StepResult>> {
        if self.has_violation() {
            return Ok(None);
        }
        let before = self.cluster()?.now();
        let number = self.script.len() + 1;
        // Minimization can remove the line that defines a label, which makes this line invalid.
        let Ok(Some(TypedStep { step, result, .. })) =
            self.session.execute_typed("torture.kv", number, line)
        else {
            return Ok(None);
        };
        if let Some(label) = &step.label {
            match &result {
                StepResult::Nodes(nodes) if nodes.len() == 1 => {
                    self.labels.insert(label.clone(), nodes[0])
                }
                _ => self.labels.remove(label),
            };
        }
        let is_invalid = result.error_code() == Some(Code::InvalidArgument);
        if step.ok {
            self.script.push(line.to_owned());
        } else if !is_invalid || step.label.is_some() || self.cluster()?.now() > before {
            self.script.push(format!("{line} -> {}", step.printed));
        }
        Ok(Some(result))
    }

    fn resolve_node(&self, word: &str) -> Option<NodeId> {
        self.labels.get(word).copied().or(word.parse().ok())
    }

    /// Runs a line of the scenario if the protocol promises to survive it, and records its faults.
    fn run_if_tolerated(&mut self, line: &str) -> Result<()> {
        self.track_replaced_stores()?;
        let command = line.split_once(": ").map_or(line, |(_, command)| command);
        let words: Vec<&str> = command.split(' ').collect();
        let is_fault = !matches!(
            words[0],
            "get" | "put" | "delete" | "cas" | "incr" | "scan" | "run" | "leader" | "follower"
        ) && !matches!(
            words[0],
            "lease" | "transfer" | "split" | "join" | "leave" | "change" | "copies" | "cancel"
        );
        self.has_had_faults |= is_fault;
        // A node without a WAL loses its data in every crash.
        self.has_lost_disks |=
            words.contains(&"kill") && !self.cluster()?.config().switches.has_wal;
        if let [SOON, delay, verb, node] = words[..] {
            return self.schedule_node_command(delay, verb, node);
        }
        let node = words.get(1).and_then(|word| self.resolve_node(word));
        let node = node.filter(|node| {
            self.cluster()
                .is_ok_and(|it| it.world().all_nodes().contains(node))
        });
        let allowed = match (&words[..], node) {
            (["copies", count, ..], _) => {
                self.try_allow_replica_count(count.parse().unwrap_or(0))?
            }
            (["leave", _, "dead=yes", ..] | ["replace", ..], Some(node)) => {
                let allowed = self.try_allow_data_loss(node)?;
                self.declared_dead.extend(allowed.then_some(node));
                allowed
            }
            (["disk", _, fault @ ("lie" | "flip")], Some(node)) => {
                let allowed = self.try_allow_data_loss(node)?;
                let cluster = self.cluster()?;
                if *fault == "lie" || cluster.mode() != ReplicationMode::Raft {
                    self.flipped.remove(&node);
                } else if allowed && !self.spoiled.contains(&node) {
                    self.flipped
                        .insert(node, cluster.world().quarantined_store_count(node));
                }
                self.spoiled.extend(allowed.then_some(node));
                allowed
            }
            (["wipe", _] | ["disk", _, "restore"], Some(node)) => {
                let is_wipe = words[0] == "wipe";
                let allowed =
                    (is_wipe || !self.spoiled.contains(&node)) && self.try_allow_data_loss(node)?;
                if allowed {
                    self.spoiled.remove(&node);
                    self.flipped.remove(&node);
                    self.wiped.insert(node);
                }
                allowed
            }
            // A few flipped bits at the end of the WAL look like a torn write, so the damage must be detectable.
            (["restart", _], Some(node)) if self.flipped.contains_key(&node) => self
                .cluster()?
                .world()
                .applied_key_state(node, &[0])
                .is_err(),
            (["restart", _] | ["disk", _, "backup"], Some(node)) => !self.spoiled.contains(&node),
            (["disk", _, "failsync" | "full"], Some(node)) => {
                self.poisoned.insert(node);
                true
            }
            _ => true,
        };
        if !allowed {
            return Ok(());
        }
        let is_done = self
            .execute_line(line)?
            .is_some_and(|result| result == StepResult::Done);
        match (&words[..], node) {
            ([what @ ("clock" | "disk"), ..], Some(node)) if is_done => {
                self.resets.insert(format!("{what} {node} fine"));
            }
            (["link", _, other, ..], Some(node)) if is_done => {
                let reset = self
                    .resolve_node(other)
                    .map(|other| format!("link {node} {other}"));
                self.resets.extend(reset);
            }
            _ => {}
        }
        Ok(())
    }

    /// Treats each node that has set its damaged store aside like one whose disk was wiped.
    pub(super) fn track_replaced_stores(&mut self) -> Result<()> {
        let world = self.session.cluster().ok_or(Error::Closed)?.world();
        let is_replaced =
            |node: &NodeId, before: &mut u64| world.quarantined_store_count(*node) > *before;
        for (node, _) in self.flipped.extract_if(.., is_replaced) {
            self.spoiled.remove(&node);
            self.wiped.insert(node);
        }
        Ok(())
    }

    fn schedule_node_command(&mut self, delay: &str, verb: &str, node: &str) -> Result<()> {
        let cluster = self.cluster()?;
        let delay_ms = delay.trim_end_matches("ms").parse::<u64>().unwrap_or(0);
        let at_ms = cluster.now().0 / 1_000_000 + delay_ms;
        if self
            .resolve_node(node)
            .is_some_and(|node| cluster.is_up(node))
        {
            self.execute_line(&format!("at {at_ms}ms {verb} {node}"))?;
        }
        Ok(())
    }

    /// Returns the nodes whose data the cluster can't count on.
    fn nodes_with_lost_data(&mut self) -> Result<BTreeSet<NodeId>> {
        if !self.wiped.is_empty() && has_all_replicas(self.cluster()?) {
            self.wiped.clear();
        }
        let topology = self.cluster()?.topology();
        let dead = self.declared_dead.iter();
        let dead = dead.filter(|node| topology.is_current_or_pending_member(**node));
        let lost = dead.chain(&self.wiped).chain(&self.spoiled);
        Ok(lost.copied().collect())
    }

    /// Returns how many nodes can lose their data at once. Raft needs a majority of each group, and a primary needs one
    /// replica. Both need a majority of the members, which agree on the topology.
    fn tolerated_node_losses(&self, copies: usize) -> Result<usize> {
        let cluster = self.cluster()?;
        let of_group = match cluster.mode() {
            ReplicationMode::Raft => copies.saturating_sub(1) / 2,
            _ => copies.saturating_sub(1),
        };
        let topology = cluster.topology();
        let pending = topology.coming.iter().map(|pending| pending.members.len());
        let members = pending.fold(topology.members.len(), usize::min);
        Ok(of_group.min(members.saturating_sub(1) / 2))
    }

    fn try_allow_data_loss(&mut self, node: NodeId) -> Result<bool> {
        // The runner follows the replicas of the serving cluster only. A migration's new one has the default number of them.
        let serving = self.cluster()?.world().serving_nodes();
        if !serving.contains(&node) {
            return Ok(false);
        }
        if serving != self.cluster()?.nodes() {
            self.fewest_copies = self.fewest_copies.min(ClusterConfig::default().replication);
        }

        let mut lost = self.nodes_with_lost_data()?;
        lost.insert(node);
        let allowed = self.spoiled.contains(&node)
            || lost.len() <= self.tolerated_node_losses(self.fewest_copies)?;
        self.has_lost_disks |= allowed;
        Ok(allowed)
    }

    fn try_allow_replica_count(&mut self, copies: usize) -> Result<bool> {
        let allowed = self.nodes_with_lost_data()?.len() <= self.tolerated_node_losses(copies)?;
        if allowed {
            self.fewest_copies = self.fewest_copies.min(copies);
        }
        Ok(allowed)
    }
}

/// Returns whether every member is up and every partition has all of its replicas, with the same data.
fn has_all_replicas(cluster: &Cluster) -> bool {
    let topology = cluster.topology();
    let mut members = topology.members.iter();
    topology.coming.is_none()
        && members.all(|member| {
            let node = cluster.world().node(member.node);
            node.is_some_and(Node::partitions_settled)
        })
        && cluster
            .check_converged()
            .err()
            .is_none_or(|it| it.has_nothing_to_check())
}
