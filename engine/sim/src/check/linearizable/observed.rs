//! Converts the client responses for a compare-and-set register into constraints on its state.
//!
//! In this table, "at some point" means between the operation's call and its return.
//!
//! | outcome | SERIAL read | write |
//! |---|---|---|
//! | success | saw the state at some point | at some point its conditions held, and it produced the reported version and sum |
//! | conflict | | at some point one of its conditions was false |
//! | invalid argument | ignored | for an addition: at some point its conditions held, but the value was not a number or the sum overflowed |
//! | unknown | ignored | takes effect at any point after its call at which its conditions hold, or never |
//! | definite failure | ignored | ignored |
//!
//! Retries with the same idempotency key count as one write. A LOCAL_SERIAL read has a weaker guarantee: its result was
//! committed at some time before the read returned. A LOCAL_SERIAL read that finds no value is ignored.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::expiry::{ExpiryBounds, set_expiry_bounds};
use super::search::Interval;
use crate::Code;
use crate::check::history::{Asked, Effect, History, Operation, Outcome};
use crate::node::{Condition, Edit, Level};

/// The conditions and the edit of a compare-and-set request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CompareAndSet<'a> {
    pub(super) conditions: &'a [Condition],
    pub(super) edit: &'a Edit,
}

/// Models a read that found no value. Such a read returns no version, so it reveals the same as a rejected write whose
/// only condition is `Exists`.
pub(super) const ABSENT: CompareAndSet<'_> = CompareAndSet {
    conditions: &[Condition::Exists],
    edit: &Edit::Delete,
};

/// The information that one operation's outcome gives about the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Observation<'a> {
    /// A read returned this value at this version.
    Shown(&'a Bytes, u64),
    /// The write succeeded and produced this version and, for an addition, this sum.
    Made(CompareAndSet<'a>, u64, Option<&'a Bytes>),
    /// The write may or may not have taken effect.
    Unknown(CompareAndSet<'a>),
    /// The write was rejected because one of its conditions was false.
    Refused(CompareAndSet<'a>),
    /// The addition's conditions held, but the value was not a number or the sum overflowed.
    NoSum(CompareAndSet<'a>),
}

impl<'a> Observation<'a> {
    /// Converts an operation to an observation. Returns `None` if the operation reveals nothing about the register.
    fn from_operation(operation: &'a Operation) -> Option<Self> {
        let change = match &operation.asked {
            Asked::Get => {
                let answer = operation.answer()?;
                return match answer.values.first() {
                    Some(value) => Some(Self::Shown(value, answer.version)),
                    None if operation.level == Level::LocalSerial => None,
                    None => Some(Self::Refused(ABSENT)),
                };
            }
            // A compare-and-set register rejects ordinary writes.
            Asked::Put { .. } | Asked::Delete { .. } | Asked::Update(_) => return None,
            Asked::Cas { conditions, edit } => CompareAndSet { conditions, edit },
        };
        // A request that is rejected instantly failed validation, so it reveals nothing about the stored value.
        let looked = operation.ended > Some(operation.called);
        match (&operation.outcome, operation.effect()) {
            (Outcome::Done(answer), _) => {
                Some(Self::Made(change, answer.version, answer.values.first()))
            }
            (Outcome::Failed(Code::Conflict), _) => Some(Self::Refused(change)),
            (Outcome::Failed(Code::InvalidArgument), _) => {
                (looked && matches!(change.edit, Edit::Add(_))).then_some(Self::NoSum(change))
            }
            (_, Effect::Unknown) => Some(Self::Unknown(change)),
            _ => None,
        }
    }

    /// Returns whether this is an addition with an unknown outcome.
    pub(super) fn is_indeterminate_increment(self) -> bool {
        matches!(self, Self::Unknown(change) if matches!(change.edit, Edit::Add(_)))
    }

    /// Returns the version in the operation's response, if any.
    pub(super) fn version(self) -> Option<u64> {
        match self {
            Self::Shown(_, version) | Self::Made(_, version, _) => Some(version),
            Self::Unknown(_) | Self::Refused(_) | Self::NoSum(_) => None,
        }
    }

    /// Returns the register's value at the reported version, if known. The inner `None` means that the register was
    /// deleted.
    pub(super) fn value(self) -> Option<Option<&'a Bytes>> {
        match self {
            Self::Shown(value, _) => Some(Some(value)),
            Self::Made(change, _, sum) => match change.edit {
                Edit::Put(value) => Some(Some(value)),
                Edit::Delete => Some(None),
                Edit::Add(_) => sum.map(Some),
            },
            Self::Unknown(_) | Self::Refused(_) | Self::NoSum(_) => None,
        }
    }
}

/// The observations for one key, in call order. `twice` holds two attempts that share an idempotency key but were
/// acknowledged as different writes, if there are any.
pub(super) struct KeyObservations<'a> {
    pub(super) intervals: Vec<Interval<Observation<'a>>>,
    pub(super) twice: Option<(usize, usize)>,
}

impl<'a> KeyObservations<'a> {
    pub(super) fn from_history(history: &'a History, places: &[usize]) -> Self {
        let mut intervals: Vec<Interval<Observation<'a>>> = Vec::with_capacity(places.len());
        let mut twice = None;
        let mut tokens = BTreeMap::new();
        let begin = places.iter().map(|place| history.called(*place)).min();
        let mut places = places.to_vec();
        places.sort_by_key(|place| history.called(*place));
        for &place in &places {
            let asked = &history[place];
            let Some(operation) = Observation::from_operation(asked) else {
                continue;
            };
            let known = !matches!(operation, Observation::Unknown(_));
            let ended = history.ended(place).filter(|_| known);
            let called = match begin {
                // A LOCAL_SERIAL read may be arbitrarily stale, so treat it as called at the start of the history.
                Some(begin) if asked.level == Level::LocalSerial => begin,
                _ => history.called(place),
            };
            let changes = matches!(operation, Observation::Made(..) | Observation::Unknown(_));
            if let Some(token) = asked.token.filter(|_| changes) {
                let first = *tokens.entry(token).or_insert(intervals.len());
                if let Some(first) = intervals.get_mut(first) {
                    let has_response = first.ended.is_some();
                    if !has_response || !known || first.operation == operation {
                        // Both attempts are the same write, so merge them and keep the acknowledged result.
                        if known {
                            first.operation = operation;
                            if !has_response {
                                first.place = place;
                            }
                            first.ended = first.ended.into_iter().chain(ended).min();
                        }
                        continue;
                    }
                    twice = Some((first.place, place));
                }
            }
            intervals.push(Interval {
                place,
                called,
                ended,
                operation,
                bounds: ExpiryBounds::default(),
            });
        }
        intervals.sort_by_key(|one| one.called);
        set_expiry_bounds(history, &places, &mut intervals);
        Self { intervals, twice }
    }
}
