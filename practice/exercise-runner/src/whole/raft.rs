//! Checks Raft's safety properties (Figure 3 of the Raft paper) in a cluster of the learner's nodes.
//!
//! The adapter of a Raft exercise reports each node's saves, role changes and applied commands. The checks use only
//! those reports, so they don't depend on how a solution is written.

mod action;
mod recording;
mod safety;

use std::collections::BTreeMap;

use kvorum::NodeId;

pub(crate) use action::{ReportedAction, ReportedEntry, ReportedRole, format_entries};
pub use recording::RaftNodeState;
pub(super) use recording::RaftRecording;
pub use safety::RaftSafetyCheck;

use super::scenario::Act;

/// In a generated action, this id means the node that is the leader when the action runs.
pub(crate) const LEADER: NodeId = NodeId(0);

/// The last reported state of one node.
#[derive(Clone, Debug, Default)]
struct ObservedNode {
    /// The node's role, or `None` while it is down.
    role: Option<ReportedRole>,
    term: i64,
    /// The term in which the node reported its role.
    role_term: i64,
    vote: Option<NodeId>,
    /// The log on the node's disk.
    log: Vec<ReportedEntry>,
    /// The term and index of the last entry, in an exercise whose logs never change.
    fixed_log: Option<(i64, i64)>,
    /// The number of commands that the node has applied since it started.
    applied: usize,
}

/// A committed entry, with the node that applied it first and that node's term at the time.
#[derive(Clone, Debug)]
struct ObservedCommit {
    entry: ReportedEntry,
    node: NodeId,
    term: i64,
}

/// An event for the diagram of a run.
pub(super) enum RaftCaption {
    Stored(String),
    Note(String),
}

/// The history of a Raft cluster. It stays empty in exercises that aren't about Raft.
#[derive(Clone, Debug, Default)]
pub(super) struct RaftObserver {
    nodes: BTreeMap<NodeId, ObservedNode>,
    leaders: BTreeMap<i64, NodeId>,
    /// The voters for each term and candidate.
    votes: BTreeMap<(i64, String), Vec<NodeId>>,
    committed: Vec<ObservedCommit>,
    /// Whether the diagram includes messages that change nothing, which are all that a stalled cluster sends.
    pub(super) draws_all_messages: bool,
}

impl RaftObserver {
    /// Returns whether the nodes run Raft.
    pub(super) fn has_raft_nodes(&self) -> bool {
        !self.nodes.is_empty()
    }

    /// Returns whether the nodes replicate commands, and don't only elect a leader.
    pub(super) fn is_replicating_commands(&self) -> bool {
        self.nodes.values().all(|node| node.fixed_log.is_none())
    }

    /// Returns the running leader with the highest term, and that term.
    pub(super) fn leader_and_term(&self) -> Option<(NodeId, i64)> {
        let all = self.nodes.iter();
        let leaders = all.filter(|(_, node)| node.role == Some(ReportedRole::Leader));
        let leaders = leaders.map(|(id, node)| (*id, node.term));
        leaders.max_by_key(|(_, term)| *term)
    }

    /// Returns the leader and its term, if every other node is a follower in that term.
    pub(super) fn unanimous_leader_and_term(&self) -> Option<(NodeId, i64)> {
        self.leader_and_term().filter(|(leader, term)| {
            self.nodes.iter().all(|(id, node)| {
                node.term == *term && (id == leader || node.role == Some(ReportedRole::Follower))
            })
        })
    }

    /// Returns whether every node has applied `command`.
    pub(super) fn is_applied_on_all_nodes(&self, command: &str) -> bool {
        let mut committed = self.committed.iter();
        let at = committed.rposition(|commit| commit.entry.command == command);
        at.is_some_and(|at| self.nodes.values().all(|node| node.applied > at))
    }

    /// Replaces [`LEADER`] in an action with the current leader, or with n1 if there is none.
    pub(super) fn resolve_leader_placeholder(&self, act: &Act) -> Act {
        let leader = self
            .leader_and_term()
            .map_or(NodeId(1), |(leader, _)| leader);
        let mut act = act.clone();
        match &mut act {
            Act::Ask { via: node, .. }
            | Act::Kill(node, _)
            | Act::Pause(node, _)
            | Act::Isolate(node)
                if *node == LEADER =>
            {
                *node = leader;
            }
            Act::Partition(left, right) if left.contains(&LEADER) => {
                left.retain(|node| ![LEADER, leader].contains(node));
                left.push(leader);
                left.sort();
                right.retain(|node| *node != leader);
            }
            _ => {}
        }
        act
    }

    pub(super) fn on_crash(&mut self, id: NodeId) {
        if let Some(node) = self.nodes.get_mut(&id) {
            (node.role, node.applied) = (None, 0);
        }
    }

    /// Describes each node's state, as comments for the end of a script.
    pub(super) fn describe_nodes(&self) -> Vec<String> {
        let state = |(id, node): (&NodeId, &ObservedNode)| {
            let role = node.role.map_or("down", ReportedRole::name);
            let log = match node.fixed_log {
                Some((term, index)) => format!("log ends at index {index} in term {term}"),
                None => format!(
                    "applied {}, log {}",
                    node.applied,
                    format_log_tail(&node.log)
                ),
            };
            format!("# {id}: {role}, term {}, {log}", node.term)
        };
        let has_entries = self.nodes.values().any(|node| !node.log.is_empty());
        let legend = has_entries.then(|| "# Each log entry is written as command@term.".to_owned());
        self.nodes.iter().map(state).chain(legend).collect()
    }

    /// Returns the diagram's caption for an action that is about to be observed.
    pub(super) fn diagram_caption(
        &self,
        id: NodeId,
        action: &ReportedAction,
    ) -> Option<RaftCaption> {
        let node = self.nodes.get(&id).filter(|node| node.role.is_some())?;
        Some(match action {
            ReportedAction::Save { log: Some(log), .. } if *log != node.log => {
                RaftCaption::Stored(format!("log {}", format_log_tail(log)))
            }
            ReportedAction::Save { term, vote, .. } => RaftCaption::Stored(match vote {
                Some(vote) => format!("term {term}, vote {vote}"),
                None => format!("term {term}"),
            }),
            ReportedAction::Status { role, term } if node.role != Some(*role) => {
                RaftCaption::Note(format!("{id} becomes {} in term {term}", role.name()))
            }
            ReportedAction::Apply { index, command } => {
                RaftCaption::Note(format!("{id} applies {command} at index {index}"))
            }
            _ => return None,
        })
    }

    /// Records a node's action. If that violates a property, returns the property's name and the evidence.
    pub(super) fn record_and_check_action(
        &mut self,
        id: NodeId,
        action: ReportedAction,
    ) -> Result<(), String> {
        let node = self.nodes.entry(id).or_default();
        match action {
            ReportedAction::LastEntry { index, term } => node.fixed_log = Some((term, index)),
            ReportedAction::Save { term, vote, log } => {
                node.vote = vote.as_ref().and_then(|name| name.parse().ok());
                if let Some(vote) = vote {
                    let voters = self.votes.entry((term, vote)).or_default();
                    voters.extend(Some(id).filter(|id| !voters.contains(id)));
                }
                let was_leader = self.leaders.get(&term) == Some(&id);
                node.term = term;
                if let Some(log) = log.filter(|log| *log != node.log) {
                    let before = core::mem::replace(&mut node.log, log);
                    if was_leader && !node.log.starts_with(&before) {
                        return Err(format!(
                            "Leader Append-Only is violated. While {id} was the leader of term {term}, it deleted or \
                             replaced entries in its own log, which was {}.",
                            format_log_tail(&before)
                        ));
                    }
                    self.check_log_matching(id)?;
                }
            }
            ReportedAction::Status { role, term } => {
                (node.role, node.term, node.role_term) = (Some(role), term, term);
                if role == ReportedRole::Leader {
                    self.record_and_check_election(id, term)?;
                }
            }
            ReportedAction::Apply { index, command } => {
                self.record_and_check_apply(id, index, &command)?
            }
            ReportedAction::Send { .. } | ReportedAction::Ticks(_) | ReportedAction::Return(_) => {}
        }
        Ok(())
    }

    fn is_majority(&self, count: usize) -> bool {
        2 * count > self.nodes.len()
    }

    fn voters(&self, term: i64, candidate: NodeId) -> &[NodeId] {
        let voters = self.votes.get(&(term, candidate.to_string()));
        voters.map_or(&[], Vec::as_slice)
    }

    fn record_and_check_election(&mut self, id: NodeId, term: i64) -> Result<(), String> {
        let first = *self.leaders.entry(term).or_insert(id);
        let voters = self.voters(term, id);
        if first != id {
            return Err(format!(
                "Election Safety is violated: {first} and {id} both became the leader of term {term}. The saved votes \
                 for {first} are from {}, and those for {id} are from {}.",
                format_node_list(self.voters(term, first)),
                format_node_list(voters)
            ));
        }
        if !self.is_majority(voters.len()) {
            return Err(format!(
                "Election Safety depends on a majority of votes. {id} became the leader of term {term} in a cluster of \
                 {}, but its only saved votes in that term are from {}.",
                self.nodes.len(),
                format_node_list(voters)
            ));
        }
        let leader = &self.nodes[&id];
        let is_ahead = |voter: &&NodeId| self.nodes[*voter].fixed_log > leader.fixed_log;
        if let Some(voter) = voters.iter().find(is_ahead) {
            return Err(format!(
                "The election restriction is violated. {id} became the leader of term {term} with a vote from {voter}, \
                 whose log is more up to date. Such a leader can overwrite committed entries."
            ));
        }
        let mut committed = self.committed.iter().enumerate();
        let lost = committed
            .find(|(at, commit)| commit.term < term && leader.log.get(*at) != Some(&commit.entry));
        lost.map_or(Ok(()), |(at, commit)| {
            let has_entry = |node: &NodeId| self.nodes[node].log.get(at) == Some(&commit.entry);
            let holders = Vec::from_iter(self.nodes.keys().copied().filter(has_entry));
            Err(format!(
                "Leader Completeness is violated. In term {}, {} applied {} at index {}. {id} has now won term {term} \
                 with votes from {}, but its log doesn't have that entry. The entry is now saved on {}.",
                commit.term,
                commit.node,
                commit.entry,
                at + 1,
                format_node_list(voters),
                format_node_list(&holders)
            ))
        })
    }

    fn check_log_matching(&self, id: NodeId) -> Result<(), String> {
        let log = &self.nodes[&id].log;
        for (other, node) in &self.nodes {
            let pairs = || log.iter().zip(&node.log);
            let shared = pairs().rposition(|(ours, theirs)| ours.term == theirs.term);
            let differs = pairs().position(|(ours, theirs)| ours != theirs);
            if let (Some(shared), Some(differs)) = (shared, differs)
                && differs <= shared
            {
                return Err(format!(
                    "Log Matching is violated. {id} and {other} both have an entry from term {} at index {}, so their \
                     logs must be identical up to there. But at index {}, {id} has {} and {other} has {}.",
                    log[shared].term,
                    shared + 1,
                    differs + 1,
                    log[differs],
                    node.log[differs]
                ));
            }
        }
        Ok(())
    }

    fn record_and_check_apply(
        &mut self,
        id: NodeId,
        index: i64,
        command: &str,
    ) -> Result<(), String> {
        let node = self.nodes.entry(id).or_default();
        let (at, term) = (node.applied, node.term);
        if usize::try_from(index) != Ok(at + 1) {
            return Err(format!(
                "State Machine Safety needs each entry to be applied once, in order. {id} applied index {index}, but \
                 its next index was {}.",
                at + 1
            ));
        }
        node.applied += 1;
        if let Some(first) = self.committed.get(at) {
            if first.entry.command == command {
                return Ok(());
            }
            return Err(format!(
                "State Machine Safety is violated. At index {index}, {} applied {} in term {}, and {id} has now \
                 applied {command}.",
                first.node, first.entry.command, first.term
            ));
        }
        let holders = |entry: &ReportedEntry| -> Vec<NodeId> {
            let all = self.nodes.iter();
            let holders = all.filter(|(_, node)| node.log.get(at) == Some(entry));
            holders.map(|(id, _)| *id).collect()
        };
        // A follower may apply an entry before it saves it, so look in all the logs.
        let entries = self.nodes.values().filter_map(|node| node.log.get(at));
        let entries = entries.filter(|entry| entry.command == command);
        let Some(entry) = entries.max_by_key(|entry| holders(entry).len()).cloned() else {
            return Err(format!(
                "State Machine Safety needs every applied command to be in the log. {id} applied {command} at index \
                 {index}, but no saved log has it there."
            ));
        };
        let holders = holders(&entry);
        if !self.is_majority(holders.len()) {
            return Err(format!(
                "Leader Completeness depends on committing only what a majority has. {id} applied {entry} at index \
                 {index}, but in a cluster of {}, that entry is saved only on {}.",
                self.nodes.len(),
                format_node_list(&holders)
            ));
        }
        let node = id;
        self.committed.push(ObservedCommit { entry, node, term });
        Ok(())
    }
}

/// Formats nodes as `n1, n2 and n3`.
fn format_node_list(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    match names.split_last() {
        None => "no node".to_owned(),
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
    }
}

/// Formats the end of a log, so that it fits on a line.
fn format_log_tail(log: &[ReportedEntry]) -> String {
    const SHOWN_ENTRIES_MAX: usize = 3;
    let hidden = log.len().saturating_sub(SHOWN_ENTRIES_MAX);
    match hidden {
        0 => format_entries(log),
        _ => format_entries(&log[hidden..]).replacen('[', &format!("[({hidden} more), "), 1),
    }
}

#[cfg(test)]
mod tests;
