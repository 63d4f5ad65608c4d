//! The sequential specification of a compare-and-set register. The state is a value and a version, and each write
//! increments the version.
//!
//! While the register has no value, its version may increase without a write: a deleted register can be garbage
//! collected, and it then restarts above all its former versions. In that state only a lower bound on the version is
//! known, so a condition on the version may either hold or fail.

use core::cmp::Reverse;
use std::collections::BTreeMap;

use bytes::Bytes;

use super::observed::{ABSENT, CompareAndSet, Observation};
use super::search::{Interval, Specification};
use super::unplaced::SearchFrontier;
use crate::check::history::Moment;
use crate::node::{Condition, Edit};

/// The state of a compare-and-set register.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct VersionedValue {
    value: Option<Bytes>,
    version: u64,
    /// Whether the real version may be higher than `version`.
    ///
    /// A register without a value can be garbage collected at any time, and then restarts above all
    /// its former versions. Clients don't see that happen, so the checker knows only a lower bound
    /// for such a register. Later writes increment the bound, until a response or a successful
    /// version condition reveals the exact version.
    open: bool,
}

impl VersionedValue {
    /// Returns this state with its version fixed to `version`, or `None` if it can't have that version.
    fn with_version(&self, version: u64) -> Option<Self> {
        let may = version == self.version || self.open && version > self.version;
        may.then(|| Self {
            value: self.value.clone(),
            version,
            open: false,
        })
    }

    /// Returns the state after applying `change`, or `None` if the change can't succeed in this state.
    fn after_change(mut self, change: CompareAndSet<'_>) -> Option<Self> {
        for condition in change.conditions {
            let holds = match condition {
                Condition::Absent | Condition::Version(0) => self.value.is_none(),
                Condition::Exists => self.value.is_some(),
                Condition::Version(version) => {
                    self = self.with_version(*version)?;
                    self.value.is_some()
                }
                Condition::Value(value) => self.value.as_ref() == Some(value),
            };
            if !holds {
                return None;
            }
        }
        let value = match change.edit {
            Edit::Put(value) => Some(value.clone()),
            Edit::Delete => None,
            Edit::Add(by) => Some(self.value_after_increment(*by)?),
        };
        Some(Self {
            open: self.open || value.is_none(),
            version: self.version.checked_add(1)?,
            value,
        })
    }

    fn value_after_increment(&self, by: i64) -> Option<Bytes> {
        let number = match &self.value {
            None => 0,
            Some(value) => core::str::from_utf8(value).ok()?.parse::<i64>().ok()?,
        };
        Some(Bytes::from(number.checked_add(by)?.to_string()))
    }

    /// Returns whether any condition of `change` could be false in this state.
    fn may_reject_change(&self, change: CompareAndSet<'_>) -> bool {
        change.conditions.iter().any(|condition| match condition {
            Condition::Absent | Condition::Version(0) => self.value.is_some(),
            Condition::Exists => self.value.is_none(),
            Condition::Version(version) => {
                self.value.is_none() || self.open || self.version != *version
            }
            Condition::Value(value) => self.value.as_ref() != Some(value),
        })
    }
}

/// The facts that client responses reveal about one version of the register.
#[derive(Default)]
struct VersionFacts<'a> {
    made: Option<Observation<'a>>,
    value: Option<Option<&'a Bytes>>,
    last_read: Option<Moment>,
}

/// The [`Specification`] of a compare-and-set register. Each write increments the version, so the order of the
/// operations that returned a version is fixed. The search only has to choose which writes with unknown outcomes took
/// effect, and how far the version rose while the register had no value.
pub(super) struct CasRegister<'a> {
    known: BTreeMap<u64, VersionFacts<'a>>,
    /// For each value, the highest version that is known to have held it.
    last_seen: BTreeMap<Option<&'a Bytes>, u64>,
    /// Whether any value of the register can expire.
    expires: bool,
}

impl CasRegister<'_> {
    /// Returns whether `state` can lead to `next`, the next version that clients observed.
    fn can_reach_version(
        &self,
        state: &VersionedValue,
        next: Option<(&u64, &VersionFacts<'_>)>,
    ) -> bool {
        let Some((version, next)) = next else {
            return true;
        };
        match &next.made {
            Some(made) if !state.open && state.version + 1 == *version => {
                let expired = Self::after_expiry(state).filter(|_| self.expires);
                expired
                    .iter()
                    .chain([state])
                    .any(|state| self.apply(state, made).is_some())
            }
            None if state.version == *version => next.value == Some(state.value.as_ref()),
            _ => state.version < *version,
        }
    }
}

impl<'a> Specification for CasRegister<'a> {
    type Operation = Observation<'a>;
    type State = VersionedValue;

    fn new(history: &[Interval<Observation<'a>>]) -> (Self, VersionedValue) {
        let mut known: BTreeMap<u64, VersionFacts<'a>> = BTreeMap::new();
        for one in history.iter().filter(|one| one.ended.is_some()) {
            let Some(version) = one.operation.version() else {
                continue;
            };
            let known = known.entry(version).or_default();
            known.value = known.value.or(one.operation.value());
            match one.operation {
                Observation::Made(..) => known.made = Some(one.operation),
                _ => known.last_read = known.last_read.max(Some(one.called)),
            }
        }
        let nothing = VersionedValue {
            value: None,
            version: 0,
            open: true,
        };
        let values = known
            .iter()
            .filter_map(|(version, one)| Some((one.value?, *version)));
        let last_seen = values.collect();
        let expires = history.iter().any(|one| one.bounds.deadline.is_some());
        (
            Self {
                known,
                last_seen,
                expires,
            },
            nothing,
        )
    }

    fn is_read(operation: &Observation<'a>) -> bool {
        !matches!(operation, Observation::Made(..) | Observation::Unknown(_))
    }

    fn as_pending(operation: &Observation<'a>) -> Option<Observation<'a>> {
        match *operation {
            Observation::Made(change, ..) | Observation::Unknown(change) => {
                Some(Observation::Unknown(change))
            }
            Observation::Shown(..) | Observation::Refused(_) | Observation::NoSum(_) => None,
        }
    }

    fn apply(&self, state: &VersionedValue, operation: &Observation<'a>) -> Option<VersionedValue> {
        match *operation {
            Observation::Shown(value, version) if state.value.as_ref() == Some(value) => {
                state.with_version(version)
            }
            Observation::Made(change, version, sum) => {
                let after = state
                    .with_version(version.checked_sub(1)?)?
                    .after_change(change)?;
                (sum.is_none() || sum == after.value.as_ref()).then_some(after)
            }
            Observation::Unknown(change) => state.clone().after_change(change),
            Observation::Refused(change) if state.may_reject_change(change) => Some(state.clone()),
            Observation::NoSum(CompareAndSet {
                conditions,
                edit: Edit::Add(by),
            }) => {
                let holds = state.open
                    || !state.may_reject_change(CompareAndSet {
                        conditions,
                        ..ABSENT
                    });
                (holds && state.value_after_increment(*by).is_none()).then(|| state.clone())
            }
            _ => None,
        }
    }

    fn after_expiry(state: &VersionedValue) -> Option<VersionedValue> {
        state.value.as_ref().map(|_| VersionedValue {
            value: None,
            version: state.version,
            open: true,
        })
    }

    /// If an acknowledged write produced the next version, that write must come next. A write with an unknown outcome
    /// is a candidate only if no acknowledged write produced that version, and only if the next observed version can
    /// still follow it.
    fn candidates(
        &self,
        state: &mut VersionedValue,
        unplaced: &SearchFrontier<Observation<'a>>,
    ) -> Vec<usize> {
        // If the version is only a lower bound, a later read of this value may still reveal the exact version.
        let is_risen = state.open && state.value.is_some();
        let from = state.version + u64::from(!is_risen);
        let version = |at: &usize| unplaced.interval_at(*at).operation.version();
        let now = self.known.get(&state.version).filter(|_| !is_risen);
        let read_later = now
            .and_then(|now| now.last_read)
            .is_some_and(|call| unplaced.is_too_late_to_place(call));
        let mut window = unplaced.candidate_window().iter();
        if read_later || window.any(|at| version(at).is_some_and(|version| version < from)) {
            return Vec::new();
        }
        let next = self.known.range(from..).next();
        let after = |at: &usize| self.apply(state, &unplaced.interval_at(*at).operation);
        let versioned = unplaced.candidate_window().iter().copied().filter(|at| {
            version(at).is_some() && version(at) == next.map(|next| *next.0) && after(at).is_some()
        });
        let versioned: Vec<usize> = versioned.collect();
        let is_told = |(version, known): (&u64, &VersionFacts<'_>)| {
            known.made.is_some() && *version == state.version + 1
        };
        if next.is_some_and(is_told) && !state.open {
            return versioned;
        }
        let unknown = unplaced.unknown_outcome_candidates().filter_map(|at| {
            let after = after(&at).filter(|after| self.can_reach_version(after, next))?;
            // Order the candidates. Save a write whose value is observed at a later version for that version. Try
            // additions late, because they fit in many positions. Prefer recent calls, because old ones are unlikely to
            // still be in flight.
            let last_seen = self.last_seen.get(&after.value.as_ref());
            let kept = last_seen.is_some_and(|version| *version > after.version);
            let one = unplaced.interval_at(at);
            Some((
                kept,
                one.operation.is_indeterminate_increment(),
                Reverse(one.called),
                at,
            ))
        });
        let mut unknown: Vec<_> = unknown.collect();
        unknown.sort_unstable_by(|one, other| other.cmp(one));
        let unknown = unknown.into_iter().map(|(.., at)| at);
        unknown.chain(versioned).collect()
    }
}
