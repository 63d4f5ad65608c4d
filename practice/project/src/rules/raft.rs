//! Checks the state that the nodes of one Raft group report.
//!
//! The Raft exercises' checks cover Figure 3 of the paper. They need whole logs, so this module replaces each snapshot
//! with the entries that it covers. It adds the rules about votes, commit indexes and what survives a crash.

use core::fmt;
use core::ops::Range;
use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum_exercise_runner::RaftSafetyCheck;

use super::changes::describe_changes;
use super::{BrokenRule, RuleResult, require};
use crate::protocol::{Entry, Role, StateReport, node_name, printable_excerpt};
use crate::timeline::LineKind;

const REPORTS: &str = "State reports";
const COMPLETENESS: &str = "Leader Completeness";
/// A longer command is identified by its start and its checksum.
const COMMAND_CHARS_MAX: usize = 60;

/// The term and the abbreviated command of each entry, from index 1.
type FullLog = Vec<(u64, String)>;

/// The last entry of a log. A greater one means that the log is more up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LogEnd {
    term: u64,
    index: usize,
}

impl fmt::Display for LogEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.index {
            0 => f.write_str("empty log"),
            index => write!(f, "last entry: index {index}, term {}", self.term),
        }
    }
}

/// What a node last reported.
#[derive(Clone, Debug, Default)]
pub(crate) struct MemberState {
    pub(crate) role: Role,
    pub(crate) term: u64,
    vote: Option<String>,
    pub(crate) commit_index: usize,
    pub(crate) snapshot_index: u64,
    pub(crate) log: FullLog,
    /// The number of entries that a restart must recover, except for the last ones if the node created them.
    durable_entries: usize,
}

#[derive(Debug)]
pub(crate) struct GroupMonitor {
    pub(crate) members: BTreeMap<usize, MemberState>,
    pub(crate) committed: FullLog,
    /// The nodes' changes that aren't in the timeline yet.
    pub(crate) changes: Vec<(LineKind, String)>,
    stage: u8,
    /// The winner of each term.
    leaders: BTreeMap<u64, usize>,
    /// The log with which each candidate started its election, by term and name.
    candidates: BTreeMap<(u64, String), LogEnd>,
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

pub(super) fn common_prefix_len(left: &FullLog, right: &FullLog) -> usize {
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
    pub(super) fn log_end(&self) -> LogEnd {
        LogEnd {
            term: self.log.last().map_or(0, |(term, _)| *term),
            index: self.log.len(),
        }
    }

    /// Returns the vote, if it was cast after `old`.
    pub(super) fn vote_since(&self, old: &Self) -> Option<&str> {
        self.vote
            .as_deref()
            .filter(|_| (self.term, &self.vote) != (old.term, &old.vote))
    }

    pub(super) fn has_won_since(&self, old: &Self) -> bool {
        self.role == Role::Leader && (old.role, old.term) != (Role::Leader, self.term)
    }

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
    pub(crate) fn new(stage: u8, members: Range<usize>) -> Self {
        Self {
            safety: RaftSafetyCheck::new(members.clone().map(node_id)),
            members: members.map(|node| (node, MemberState::default())).collect(),
            committed: Vec::new(),
            changes: Vec::new(),
            stage,
            leaders: BTreeMap::new(),
            candidates: BTreeMap::new(),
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
        if report.role == Role::Leader {
            self.leaders.insert(report.term, node);
        }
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
            "A crash took {name} {}. Check that the step that changes them also fsyncs them, and that recovery \
             finds them, even behind the remains of an earlier torn write.",
            old.describe_vote_change(report)
        );
        (old.role, old.commit_index, old.snapshot_index) =
            (Role::Follower, 0, report.snapshot_index);
        let before = core::mem::replace(&mut old.log, log);
        self.check_recovered_log(node, &before)?;
        self.safety.on_crash(node_id(node));
        // Leader Append-Only doesn't apply to a crash, so the recovered log is recorded in term 0, which has no leader.
        self.safety
            .on_save(node_id(node), 0, None, Some(&self.members[&node].log))
            .map_err(broken_rule_from_message)?;
        self.on_report(node, report)
    }

    /// A leader may write its own entries in parallel with replication (section 10.2.1 of Ongaro's thesis). So a crash
    /// may take those from the end of its log, unless a commit depended on its copy.
    fn check_recovered_log(&mut self, node: usize, before: &FullLog) -> RuleResult {
        let (name, member) = (node_name(node), &self.members[&node]);
        let kept = common_prefix_len(before, &member.log);
        if kept < before.len() {
            let text = format!("{name} has lost its entries from index {}", kept + 1);
            self.changes.push((LineKind::Milestone, text));
        }
        let mut lost = before.iter().take(member.durable_entries).skip(kept);
        require!(
            lost.all(|(term, _)| self.leaders.get(term) == Some(&node)),
            "Persistence",
            "Before its crash, {name} reported entries up to index {}. After it, the entry at index {} is missing or \
             different.",
            member.durable_entries,
            kept + 1
        );
        for (at, entry) in self
            .committed
            .iter()
            .enumerate()
            .take(before.len())
            .skip(kept)
        {
            require!(
                self.is_on_majority(at, entry),
                "Persistence",
                "The entry at index {} is committed, but {name} lost it in a crash, and no majority has it now. A \
                 leader's own copy counts toward a majority only once it's durable.",
                at + 1
            );
        }
        Ok(())
    }

    fn check_election_restriction(&mut self, node: usize, old: &MemberState) -> RuleResult {
        let (name, new) = (node_name(node), &self.members[&node]);
        // A vote decides nothing once the term has a leader, and some programs record that leader as their vote.
        let matters = self.stage >= 4 && !self.leaders.contains_key(&new.term);
        let Some(vote) = new.vote_since(old).filter(|_| matters) else {
            return Ok(());
        };
        let (election, own) = ((new.term, vote.to_owned()), old.log_end());
        if vote == name {
            self.candidates.insert(election, own);
        } else if let Some(theirs) = self.candidates.get(&election) {
            require!(
                *theirs >= own,
                "Election restriction",
                "{name} voted for {vote} in term {}, although its own log ({own}) is more up to date than {vote}'s \
                 ({theirs}). Such a vote can elect a leader that lacks committed entries. Compare the last terms \
                 first, and then the last indexes, as in section 5.4.1 of the Raft paper.",
                new.term
            );
        }
        Ok(())
    }

    /// Checks a log whose first `kept` entries are unchanged.
    fn check_log_change(&self, node: usize, old: &MemberState, kept: usize) -> RuleResult {
        let (name, new) = (node_name(node), &self.members[&node]);
        let is_truncated =
            new.role != Role::Leader && kept == new.log.len() && kept < old.log.len();
        // A log that ends in the current term is a prefix of the leader's, so nothing in it can conflict.
        require!(
            self.stage < 4 || !is_truncated || old.log_end().term != new.term,
            "Log truncation",
            "{name} deleted its entries from index {}, although they match the log of the leader of its \
             term, {}. That leader may already have counted them toward a majority.",
            kept + 1,
            new.term
        );
        for (index, pair) in (1..).zip(new.log.windows(2)) {
            let (earlier, later) = (pair[0].0, pair[1].0);
            require!(
                earlier <= later,
                "Log Matching",
                "{name} has an entry from term {later} at index {}, after one from term {earlier}. No leader had \
                 such a log, because terms never decrease along a log.{}",
                index + 1,
                if index == new.snapshot_index {
                    " The earlier entry is the last one in its snapshot. Keep the entries after a received snapshot \
                     only if your log has its last entry, with the same term (Figure 13 of the Raft paper)."
                } else {
                    ""
                }
            );
        }
        Ok(())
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
        let changes = describe_changes(
            &node_name(node),
            &old,
            &self.members[&node],
            self.committed.len(),
        );
        self.changes.extend(changes);
        require!(
            old.is_vote_kept(report),
            "One vote per term",
            "{id} went {}.",
            old.describe_vote_change(report)
        );
        self.check_election_restriction(node, &old)?;
        let log = &self.members[&node].log;
        let kept = common_prefix_len(&old.log, log);
        self.check_log_change(node, &old, kept)?;
        let mut removed = kept..old.log.len().min(self.committed.len());
        require!(
            kept >= old.commit_index
                && removed.all(|at| self.is_on_majority(at, &self.committed[at])),
            COMPLETENESS,
            "{id} deleted or changed its entries from index {}, although the log is committed up to index {}. Check \
             that a late message can't remove newer entries, and that no code modifies a command.",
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
        if self.members[&node].has_won_since(&old) {
            self.leaders.insert(term, node);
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
