//! Describes the difference between two reports of a node.

use super::raft::{MemberState, common_prefix_len};
use crate::protocol::{Role, printable_excerpt};
use crate::timeline::LineKind::{self, Milestone, Routine};

/// Returns each change as a sentence. `committed` is the highest index that any node had committed before.
pub(super) fn describe_changes(
    name: &str,
    old: &MemberState,
    new: &MemberState,
    committed: usize,
) -> Vec<(LineKind, String)> {
    let mut changes = Vec::new();
    let mut add = |kind, text: String| changes.push((kind, format!("{name} {text}")));
    let (term, end) = (new.term, old.log_end());
    if old.role == Role::Leader && new.role != Role::Leader {
        add(Milestone, format!("steps down in term {term}"));
    }
    // An isolated candidate starts a term with every timeout, so only its first one gets a line.
    if new.role == Role::Candidate && old.role != Role::Candidate {
        add(Routine, format!("runs for election in term {term} ({end})"));
    }
    if let Some(vote) = new.vote_since(old).filter(|vote| *vote != name) {
        add(
            Routine,
            format!(
                "votes for {} in term {term} ({end})",
                printable_excerpt(vote)
            ),
        );
    }
    if new.has_won_since(old) {
        add(Milestone, format!("becomes the leader of term {term}"));
    }
    let (kept, covered) = (
        common_prefix_len(&old.log, &new.log),
        new.snapshot_index as usize,
    );
    if covered > kept {
        add(
            Milestone,
            format!(
                "now has a snapshot up to index {covered} ({})",
                new.log_end()
            ),
        );
    } else if kept < old.log.len() {
        let verb = if kept < new.log.len() {
            "replaces"
        } else {
            "deletes"
        };
        add(
            Milestone,
            format!("{verb} its entries from index {}", kept + 1),
        );
    }
    if new.commit_index > committed {
        add(Routine, format!("commits up to index {}", new.commit_index));
    }
    if covered <= kept && new.snapshot_index > old.snapshot_index {
        add(Routine, format!("compacts its log up to index {covered}"));
    }
    changes
}
