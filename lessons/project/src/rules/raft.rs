//! Checks the state that the nodes of one Raft group report.
//!
//! The Raft exercises' checks cover Figure 3 of the paper. They need whole logs, so this module replaces each snapshot
//! with the entries that it covers. It adds the rules about votes, commit indexes and what survives a crash.

use core::ops::Range;
use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum_exercise_runner::RaftSafetyCheck;

use super::{BrokenRule, RuleResult, require};
use crate::protocol::{Entry, Role, StateReport, node_name, printable_excerpt};

const REPORTS: &str = "State reports";
const COMPLETENESS: &str = "Leader Completeness";
/// A longer command is identified by its start and its checksum.
const COMMAND_CHARS_MAX: usize = 60;

/// The term and the abbreviated command of each entry, from index 1.
type FullLog = Vec<(u64, String)>;

/// What a node last reported.
#[derive(Clone, Debug, Default)]
pub(crate) struct MemberState {
    pub(crate) role: Role,
    pub(crate) term: u64,
    vote: Option<String>,
    pub(crate) commit_index: usize,
    pub(crate) snapshot_index: u64,
    pub(crate) log: FullLog,
    /// The number of entries that a restart must recover.
    durable_entries: usize,
}

#[derive(Debug)]
pub(crate) struct GroupMonitor {
    pub(crate) members: BTreeMap<usize, MemberState>,
    pub(crate) committed: FullLog,
    safety: RaftSafetyCheck,
}

pub(crate) fn node_id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

fn term_and_short_command(entry: &Entry) -> (u64, String) {
    let text = entry.command.to_string();
    match text.char_indices().nth(COMMAND_CHARS_MAX) {
        Some((end, _)) => (
            entry.term,
            format!(
                "{}...#{:08x}",
                &text[..end],
                crc32fast::hash(text.as_bytes())
            ),
        ),
        None => (entry.term, text),
    }
}

fn common_prefix_len(left: &FullLog, right: &FullLog) -> usize {
    left.iter()
        .zip(right)
        .take_while(|(left, right)| left == right)
        .count()
}

fn broken_rule_from_message(message: String) -> BrokenRule {
    let mut names = [
        "Election Safety",
        "Leader Append-Only",
        "Log Matching",
        COMPLETENESS,
    ]
    .into_iter();
    let rule = names
        .find(|name| message.starts_with(name))
        .unwrap_or("State Machine Safety");
    BrokenRule { rule, message }
}

impl MemberState {
    /// Returns whether `report` keeps this term and vote, or has a later term.
    fn is_vote_kept(&self, report: &StateReport) -> bool {
        report.term > self.term
            || report.term == self.term && (self.vote.is_none() || self.vote == report.voted_for)
    }

    fn describe_vote_change(&self, report: &StateReport) -> String {
        let [old, new] = [&self.vote, &report.voted_for]
            .map(|vote| printable_excerpt(vote.as_deref().unwrap_or("no node")));
        format!(
            "from term {} with a vote for {old} to term {} with a vote for {new}",
            self.term, report.term
        )
    }
}

impl GroupMonitor {
    pub(crate) fn new(members: Range<usize>) -> Self {
        Self {
            safety: RaftSafetyCheck::new(members.clone().map(node_id)),
            members: members.map(|node| (node, MemberState::default())).collect(),
            committed: Vec::new(),
        }
    }

    fn is_on_majority(&self, at: usize, entry: &(u64, String)) -> bool {
        let holders = self
            .members
            .values()
            .filter(|member| member.log.get(at) == Some(entry));
        2 * holders.count() > self.members.len()
    }

    /// Returns the log that a report describes, including the entries that its snapshot covers.
    fn reconstruct_full_log(&self, node: usize, report: &StateReport) -> RuleResult<FullLog> {
        let (old, name) = (&self.members[&node].log, node_name(node));
        let covered = report.snapshot_index as usize;
        let mut log = self.committed[..covered.min(self.committed.len())].to_vec();
        // A node can commit entries and discard them in one step.
        for at in log.len()..covered {
            let mut entries = self
                .members
                .values()
                .filter_map(|member| member.log.get(at));
            log.extend(
                entries
                    .find(|entry| self.is_on_majority(at, entry))
                    .cloned(),
            );
            require!(
                log.len() > at,
                REPORTS,
                "{name} has a snapshot up to index {covered}, but index {} isn't committed.",
                at + 1
            );
        }
        let from = report.log_from.map_or(covered + 1, |from| from as usize);
        require!(
            (covered + 1..=covered.max(old.len()) + 1).contains(&from),
            REPORTS,
            "{name} reported a `log_from` of {from}, but its snapshot ends at index {covered}, and its previous \
             report ended at index {}.",
            old.len()
        );
        log.extend_from_slice(old.get(covered..from - 1).unwrap_or_default());
        log.extend(report.entries.iter().map(term_and_short_command));
        Ok(log)
    }

    /// Notes the report of a step that a crash interrupted. Entries that the step was replacing may be gone.
    pub(crate) fn on_interrupted_step(&mut self, node: usize, report: &StateReport) -> RuleResult {
        let log = self.reconstruct_full_log(node, report)?;
        let member = self.members.entry(node).or_default();
        member.durable_entries = common_prefix_len(&member.log, &log);
        Ok(())
    }

    /// Checks the report of an `init` step against the node's state before its crash.
    pub(crate) fn on_node_start(
        &mut self,
        node: usize,
        report: Option<&StateReport>,
    ) -> RuleResult {
        let name = node_name(node);
        let report = report.ok_or_else(|| BrokenRule {
            rule: REPORTS,
            message: format!("{name} didn't report its role, term and vote in its `init` step."),
        })?;
        let log = self.reconstruct_full_log(node, report)?;
        let old = self.members.entry(node).or_default();
        require!(
            report.role != Role::Leader,
            "Persistence",
            "{name} started as a leader, without an election."
        );
        require!(
            old.is_vote_kept(report),
            "Persistence",
            "A crash took {name} {}. Either they weren't fsynced in the step that changed them, or recovery \
             didn't find them, for example behind the remains of an earlier torn write.",
            old.describe_vote_change(report)
        );
        let kept = common_prefix_len(&old.log, &log);
        require!(
            kept >= old.durable_entries,
            "Persistence",
            "Before its crash, {name} reported entries up to index {}. After it, the entry at index {} is missing or \
             different.",
            old.durable_entries,
            kept + 1
        );
        old.commit_index = 0;
        self.safety.on_crash(node_id(node));
        self.on_report(node, report)
    }

    pub(crate) fn on_report(&mut self, node: usize, report: &StateReport) -> RuleResult {
        let (id, term, commit_index) = (node_id(node), report.term, report.commit_index as usize);
        let log = self.reconstruct_full_log(node, report)?;
        let new = MemberState {
            role: report.role,
            term,
            vote: report.voted_for.clone(),
            commit_index,
            snapshot_index: report.snapshot_index,
            durable_entries: log.len(),
            log,
        };
        let old = self.members.insert(node, new).unwrap_or_default();
        let log = &self.members[&node].log;
        require!(
            old.is_vote_kept(report),
            "One vote per term",
            "{id} went {}.",
            old.describe_vote_change(report)
        );
        let kept = common_prefix_len(&old.log, log);
        let mut removed = kept..old.log.len().min(self.committed.len());
        require!(
            kept >= old.commit_index
                && removed.all(|at| self.is_on_majority(at, &self.committed[at])),
            COMPLETENESS,
            "{id} deleted or changed its entries from index {}, although the log is committed up to index {}. A late \
             message must not remove newer entries, and a command must never be modified.",
            kept + 1,
            self.committed.len()
        );
        require!(
            (old.commit_index.max(report.snapshot_index as usize)..=log.len())
                .contains(&commit_index),
            REPORTS,
            "{id} reported a commit index of {commit_index}. It must be at least the previous one ({}) and the \
             snapshot index ({}), and at most the last index ({}).",
            old.commit_index,
            report.snapshot_index,
            log.len()
        );
        let changed = (kept < log.len().max(old.log.len())).then_some(log.as_slice());
        self.safety
            .on_save(id, term, report.voted_for.clone(), changed)
            .map_err(broken_rule_from_message)?;
        if report.role == Role::Leader && (old.role, old.term) != (Role::Leader, term) {
            self.safety
                .on_elected(id, term)
                .map_err(broken_rule_from_message)?;
        }
        for (index, (_, command)) in
            (old.commit_index + 1..).zip(&log[old.commit_index..commit_index])
        {
            self.safety
                .on_commit(id, index, command)
                .map_err(broken_rule_from_message)?;
        }
        if let [.., (entry_term, _)] = &log[old.commit_index..commit_index] {
            require!(
                report.role != Role::Leader || *entry_term == term,
                "Commit rule",
                "{id} leads term {term}, and advanced its commit index to {commit_index}, an entry from term \
                 {entry_term}. Counting replicas isn't safe for such an entry, as Figure 8 of the Raft paper shows."
            );
        }
        let newly_committed = log.get(self.committed.len()..commit_index);
        self.committed
            .extend_from_slice(newly_committed.unwrap_or_default());
        Ok(())
    }
}
