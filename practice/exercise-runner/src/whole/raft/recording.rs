//! Records how the state of the learner's Raft nodes changes during a script, for the player.

use kvorum::NodeId;
use kvorum::base::time::Mono;

use super::{RaftObserver, ReportedRole};

/// The maximum number of states in a recording. The player shows no more events than this.
const STATES_MAX: usize = 10_000;
/// The number of entries that a state keeps from the end of the log.
const ENTRIES_MAX: usize = 32;

/// The state of one of the learner's Raft nodes after it handled an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RaftNodeState {
    /// The node.
    pub node: NodeId,
    /// `follower`, `candidate`, `leader` or `down`.
    pub role: &'static str,
    /// The current term.
    pub term: i64,
    /// The saved vote.
    pub vote: Option<NodeId>,
    /// The index, term and command of the last entries in the saved log.
    pub entries: Vec<(i64, i64, String)>,
    /// The last applied index, which the task keeps equal to the commit index. It is `None` if the nodes only elect a
    /// leader.
    pub commit_index: Option<usize>,
}

/// Each change of state, with the number of trace events before it and its time.
#[derive(Debug, Default)]
pub(crate) struct RaftRecording(pub(crate) Vec<(usize, Mono, RaftNodeState)>);

impl RaftRecording {
    /// Adds the state of the node `id`, if it has changed.
    pub(in crate::whole) fn record_state_if_changed(
        &mut self,
        observer: &RaftObserver,
        id: NodeId,
        events_before: usize,
        at: Mono,
    ) {
        let Some(node) = observer
            .nodes
            .get(&id)
            .filter(|_| self.0.len() < STATES_MAX)
        else {
            return;
        };
        // A failure can end the run after a node has saved a new term, but before it has reported its new role.
        let role = node.role.map(|role| match node.term == node.role_term {
            true => role,
            false if node.vote == Some(id) => ReportedRole::Candidate,
            false => ReportedRole::Follower,
        });
        let tail = (1..)
            .zip(&node.log)
            .skip(node.log.len().saturating_sub(ENTRIES_MAX));
        let tail = tail.map(|(index, entry)| (index, entry.term, entry.command.clone()));
        let fixed_end = node.fixed_log.filter(|(_, index)| *index > 0);
        let fixed_end = fixed_end.map(|(term, index)| (index, term, "last entry".to_owned()));
        let state = RaftNodeState {
            node: id,
            role: role.map_or("down", ReportedRole::name),
            term: node.term,
            vote: node.vote,
            entries: tail.chain(fixed_end).collect(),
            commit_index: node.fixed_log.is_none().then_some(node.applied),
        };
        let previous = self.0.iter().rfind(|(.., earlier)| earlier.node == id);
        if previous.is_none_or(|(.., previous)| *previous != state) {
            self.0.push((events_before, at, state));
        }
    }
}
