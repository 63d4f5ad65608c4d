//! Checkers for the invariants that must hold in every run, regardless of faults (lesson 4). Each checker describes the
//! violation it found and lists the operations involved, so that a diagram can highlight them.
//!
//! A checker takes a [`History`], and in some cases the final contents of every disk ([`Disks`]), and returns a
//! [`Verdict`]. Checkers are pure functions and report no false positives. They can miss violations, because a history
//! contains only what clients observed.
//!
//! A check holds, fails or is unknown ([`CheckVerdict`]), and only the first is `Ok`. The functions here report unknown
//! for an empty input. The checks of a [`Cluster`](crate::blocking::Cluster) know its tables, so they also report unknown
//! if they had to skip every request.
//!
//! | checker | invariant | source |
//! |---|---|---|
//! | [`linearizable`] | every key is one register | Herlihy and Wing 1990 |
//! | [`check_session_guarantees`] | a session never sees its own past undone | Terry et al. 1994 |
//! | [`no_lost_writes`] | what was acknowledged is still there | Dynamo 2007, section 4 |
//! | [`changes_kept`] | the same for registers | |
//! | [`applied_once`], [`counted_once`] | no write counts twice | |
//! | [`overwritten_stays_gone`] | an overwritten value never returns | Lloyd et al. 2011 |
//! | [`deleted_stays_gone`] | a deleted value never returns | Cassandra's tombstones |
//! | [`parts_are_kept`], [`removed_parts_stay_gone`] | the same for elements, fields and registers | Shapiro et al. 2011 |
//! | [`stays_absent`] | a timed-out or expired value doesn't appear after a read missed it | |
//! | [`check_no_ambiguous_writes`] | no write has an unknown outcome | |
//! | [`converged`] | replicas are equal, hints are delivered | Terry et al. 1995 |
//! | [`check_scan_rows`] | a scan returns the stored data | |
//! | [`stream_bounded`], [`within_limits`] | repair sends what differs, limits hold | |

mod absent;
mod bounded;
mod causal;
mod client_requests;
mod converged;
mod export;
mod history;
mod kept;
mod linearizable;
mod losses;
mod lost;
mod once;
mod outcome;
mod parts;
mod purge;
mod removals;
pub(crate) mod repeats;
mod resurrection;
mod retries;
mod scan;
pub(crate) mod services;
mod session;
mod skew;
mod skipped;
mod survivors;
#[cfg(test)]
mod tests;
pub(crate) mod verdict;
pub(crate) mod versions;
pub(crate) mod words;

pub use absent::{check_no_ambiguous_writes, stays_absent};
pub use bounded::{
    EXCHANGE_OVERHEAD_BYTES, LimitedFigure, STREAM_FACTOR, StreamFigures, stream_bounded,
    within_limits,
};
pub use causal::overwritten_stays_gone;
pub use client_requests::ClientRequest;
pub(crate) use converged::RegisterReplicas;
pub use converged::{converged, count_stale_replicas};
pub use export::{Row, rows};
pub(crate) use history::WriteTtl;
pub use history::{
    Asked, Edge, Effect, History, HistoryEvent, LeftOut, Moment, Operation, Outcome, Promise,
};
pub use kept::changes_kept;
pub use linearizable::{Judgement, NOT_DECIDED, judge, linearizable, linearizable_key};
pub(crate) use losses::LossCount;
pub use lost::no_lost_writes;
pub use once::{applied_once, counted_once};
pub(crate) use outcome::count_reads_and_find_stale;
pub use outcome::{OUTAGE_MIN, RunOutcome};
pub use parts::{parts_are_kept, removed_parts_stay_gone};
pub use resurrection::deleted_stays_gone;
pub(crate) use scan::changed_during_scan;
pub use scan::{StandingKey, Stands, check_scan_rows};
pub use session::check_session_guarantees;
pub(crate) use skew::SkewRecord;
pub(crate) use skipped::{SkippedKeys, TableHistory};
pub use survivors::{Concurrent, Survivors, Tombstones};
pub use verdict::CheckVerdict;
pub use words::{describe_cas, shown_key};

use core::fmt;
use std::collections::BTreeMap;

use bytes::Bytes;

use crate::NodeId;
use crate::causal::{Cell, Relation, VersionVector};

/// The cells stored on each node's disk, by node and key.
pub type Disks = BTreeMap<NodeId, BTreeMap<Bytes, Cell>>;

/// A violated invariant, with an explanation and the operations involved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The standard name of the violated guarantee, such as `read your writes`.
    pub rule: &'static str,
    /// A human-readable explanation of the violation.
    pub words: String,
    /// The history indexes of the operations that demonstrate the violation, in call order. Empty if the disk contents
    /// alone demonstrate it.
    pub operations: Vec<usize>,
}

impl Violation {
    /// Creates a violation with no associated operations.
    pub fn new(rule: &'static str, words: impl Into<String>) -> Self {
        Self {
            rule,
            words: words.into(),
            operations: Vec::new(),
        }
    }

    /// Attaches the operations that demonstrate the violation, deduplicated and sorted in call order.
    #[must_use]
    pub fn with_evidence(
        mut self,
        history: &History,
        places: impl IntoIterator<Item = usize>,
    ) -> Self {
        self.operations.extend(places);
        self.operations.sort_by_key(|place| history.called(*place));
        self.operations.dedup();
        self
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words)
    }
}

impl core::error::Error for Violation {}

/// The result of a check: `Ok` if the invariant holds. An `Err` is the violation found, or the reason why the result
/// [is unknown](Violation::is_unknown). [`CheckVerdict`] names the three cases.
pub type Verdict = core::result::Result<(), Violation>;

/// Returns whether `whole` includes every write in `part`.
fn covers_all_writes(whole: &VersionVector, part: &VersionVector) -> bool {
    matches!(part.compare(whole), Relation::Before | Relation::Equal)
}

/// Groups the history indexes of the operations by key, in recording order.
pub(crate) fn indexes_by_key(history: &History) -> BTreeMap<&Bytes, Vec<usize>> {
    let mut by_key: BTreeMap<&Bytes, Vec<usize>> = BTreeMap::new();
    for (place, operation) in history.operations().iter().enumerate() {
        by_key.entry(&operation.key).or_default().push(place);
    }
    by_key
}
