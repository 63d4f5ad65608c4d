//! Offers the Raft exercises' safety checks to `kvorum project`.

use kvorum::NodeId;

use super::{ObservedNode, RaftObserver, ReportedAction, ReportedEntry, ReportedRole};

/// Checks Figure 3 of the Raft paper for one group. Each error starts with the name of the violated property.
#[derive(Clone, Debug)]
pub struct RaftSafetyCheck(RaftObserver);

impl RaftSafetyCheck {
    /// Creates the check for a group with these members.
    pub fn new(members: impl Iterator<Item = NodeId>) -> Self {
        let nodes = members.map(|id| (id, ObservedNode::default())).collect();
        Self(RaftObserver {
            nodes,
            ..RaftObserver::default()
        })
    }

    /// Records a node's durable term and vote.
    ///
    /// If the log changed, `log` has the term and the command of each entry, from index 1.
    ///
    /// # Errors
    /// Fails if the log violates Leader Append-Only or Log Matching.
    pub fn on_save(
        &mut self,
        id: NodeId,
        term: u64,
        vote: Option<String>,
        log: Option<&[(u64, String)]>,
    ) -> Result<(), String> {
        let entry = |(term, command): &(u64, String)| ReportedEntry {
            term: term.cast_signed(),
            command: command.clone(),
        };
        let (term, log) = (
            term.cast_signed(),
            log.map(|log| log.iter().map(entry).collect()),
        );
        self.0
            .record_and_check_action(id, ReportedAction::Save { term, vote, log })
    }

    /// Records that a node became the leader.
    ///
    /// # Errors
    /// Fails if that violates Election Safety or Leader Completeness.
    pub fn on_elected(&mut self, id: NodeId, term: u64) -> Result<(), String> {
        let (role, term) = (ReportedRole::Leader, term.cast_signed());
        self.0
            .record_and_check_action(id, ReportedAction::Status { role, term })
    }

    /// Records that a node committed its next entry.
    ///
    /// # Errors
    /// Fails if no majority has the entry, or if another command was committed at its index.
    pub fn on_commit(&mut self, id: NodeId, index: usize, command: &str) -> Result<(), String> {
        let (index, command) = (index as i64, command.to_owned());
        self.0
            .record_and_check_action(id, ReportedAction::Apply { index, command })
    }

    /// Records a crash, after which the node commits its log again from index 1.
    pub fn on_crash(&mut self, id: NodeId) {
        self.0.on_crash(id);
    }
}
