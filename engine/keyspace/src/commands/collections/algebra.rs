//! Unions, intersections and differences of sets and sorted sets. The members of a set have the score 1.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;

use super::sorted::{ScoredMember, StoredSortedSet};
use super::table::SlotTable;
use super::{CombinedSize, ReplySize};
use crate::data::{Fallible, Keyspace, ValueType};
use crate::limits::COMBINE_STEPS_MAX;
use crate::resp::Resp;

/// A member costs one step toward `COMBINE_STEPS_MAX`, plus one step for every `STEP_BYTES` bytes of its length.
const STEP_BYTES: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::commands) enum SetOperator {
    Union,
    Intersection,
    Difference,
}

/// How the scores of a member that is in several inputs are combined.
#[derive(Clone, Copy, Debug)]
pub(in crate::commands) enum ScoreAggregate {
    Sum,
    Min,
    Max,
}

impl ScoreAggregate {
    fn combine_scores(self, total: f64, score: f64) -> f64 {
        match self {
            Self::Sum => zero_if_nan(total + score),
            Self::Min => total.min(score),
            Self::Max => total.max(score),
        }
    }
}

/// Redis defines both `inf - inf` and `0 * inf` as 0.
fn zero_if_nan(score: f64) -> f64 {
    if score.is_nan() { 0.0 } else { score }
}

#[derive(Debug)]
enum CombinedInput {
    Missing,
    Set(SlotTable),
    Sorted(StoredSortedSet),
}

impl CombinedInput {
    fn len(&self) -> u64 {
        match self {
            Self::Missing => 0,
            Self::Set(set) => set.len(),
            Self::Sorted(set) => set.len(),
        }
    }

    fn score(&self, keyspace: &mut Keyspace<'_>, member: &[u8]) -> Fallible<Option<f64>> {
        match self {
            Self::Missing => Ok(None),
            Self::Set(set) => Ok(set.contains(keyspace, member)?.then_some(1.0)),
            Self::Sorted(set) => set.score(keyspace, member),
        }
    }

    /// Calls `visit` for each member until it returns `false`.
    fn for_each_member(
        self,
        keyspace: &mut Keyspace<'_>,
        visit: &mut MemberVisitor<'_>,
    ) -> Fallible<()> {
        match self {
            Self::Missing => {}
            Self::Set(set) => {
                let mut cursor = set.cursor();
                while let Some(key) = set.next_key(keyspace, &mut cursor)? {
                    let member = set.read_name(keyspace, &key)?;
                    if !visit(keyspace, (member, 1.0))? {
                        break;
                    }
                }
            }
            Self::Sorted(mut set) => {
                for rank in 0..set.len() {
                    let member = set.member_at_rank(keyspace, rank)?;
                    if !visit(keyspace, member)? {
                        break;
                    }
                }
            }
        }
        Ok(())
    }
}

/// Receives one member, and returns whether it wants more.
type MemberVisitor<'a> = dyn FnMut(&mut Keyspace<'_>, ScoredMember) -> Fallible<bool> + 'a;

/// An operator and its inputs.
#[derive(Debug)]
pub(in crate::commands) struct SetCombination {
    operator: SetOperator,
    /// Each input with its weight.
    inputs: Vec<(CombinedInput, f64)>,
    pub(in crate::commands) aggregate: ScoreAggregate,
}

impl SetCombination {
    /// Opens at least one key. Each must hold a set or a value of the type `kind`.
    pub(in crate::commands) fn open(
        keyspace: &mut Keyspace<'_>,
        operator: SetOperator,
        keys: &[Bytes],
        kind: ValueType,
    ) -> Fallible<Self> {
        let mut inputs = Vec::with_capacity(keys.len());
        for key in keys {
            let input = match keyspace.get(key)? {
                Some(record) if record.kind == ValueType::Set => {
                    CombinedInput::Set(SlotTable::from_record(record))
                }
                _ => match keyspace.get_as(key, kind)? {
                    Some(record) => CombinedInput::Sorted(StoredSortedSet::from_record(record)?),
                    None => CombinedInput::Missing,
                },
            };
            inputs.push((input, 1.0));
        }
        Ok(Self {
            operator,
            inputs,
            aggregate: ScoreAggregate::Sum,
        })
    }

    pub(in crate::commands) fn weights_mut(&mut self) -> impl Iterator<Item = &mut f64> {
        self.inputs.iter_mut().map(|(_, weight)| weight)
    }

    /// Returns the result, in no particular order.
    pub(in crate::commands) fn into_members(
        self,
        keyspace: &mut Keyspace<'_>,
    ) -> Fallible<Vec<ScoredMember>> {
        let (mut members, mut size) = (Vec::new(), ReplySize::default());
        self.for_each_member(keyspace, &mut |_, (member, score)| {
            members.push((size.track_string(member)?, score));
            Ok(true)
        })?;
        Ok(members)
    }

    /// Returns the result as a new sorted set.
    pub(in crate::commands) fn into_sorted_set(
        self,
        keyspace: &mut Keyspace<'_>,
    ) -> Fallible<StoredSortedSet> {
        let (mut members, mut size) = (Vec::new(), CombinedSize::default());
        self.for_each_member(keyspace, &mut |_, member| {
            size.track_member(&member.0)?;
            members.push(member);
            Ok(true)
        })?;
        StoredSortedSet::from_members(keyspace, members)
    }

    /// Counts the result. The count stops at `limit`, unless that is 0.
    pub(in crate::commands) fn count_reply(
        self,
        keyspace: &mut Keyspace<'_>,
        limit: u64,
    ) -> Fallible<Resp> {
        let mut count = 0;
        self.for_each_member(keyspace, &mut |_, _| {
            count += 1;
            Ok(count != limit)
        })?;
        Ok(Resp::Integer(count as i64))
    }

    /// Calls `visit` once for each member of the result, until it returns `false`.
    pub(in crate::commands) fn for_each_member(
        mut self,
        keyspace: &mut Keyspace<'_>,
        visit: &mut MemberVisitor<'_>,
    ) -> Fallible<()> {
        let mut steps = 0;
        let mut step = |member: &[u8]| {
            steps += 1 + member.len() / STEP_BYTES;
            if steps <= COMBINE_STEPS_MAX {
                Ok(())
            } else {
                Err(inputs_too_large_error())
            }
        };
        if self.operator != SetOperator::Difference {
            // An intersection is fastest from its smallest input. Redis also sums in this order, which affects rounding.
            self.inputs.sort_by_key(|(input, _)| input.len());
        }
        if self.operator == SetOperator::Union {
            let (mut union, mut size) = (BTreeMap::new(), CombinedSize::default());
            for (input, weight) in self.inputs {
                input.for_each_member(keyspace, &mut |_, (member, score)| {
                    step(&member)?;
                    let score = zero_if_nan(score * weight);
                    match union.entry(member) {
                        Entry::Occupied(mut total) => {
                            *total.get_mut() = self.aggregate.combine_scores(*total.get(), score)
                        }
                        Entry::Vacant(new) => {
                            size.track_member(new.key())?;
                            new.insert(score);
                        }
                    }
                    Ok(true)
                })?;
            }
            for member in union {
                if !visit(keyspace, member)? {
                    break;
                }
            }
            return Ok(());
        }
        let (first, weight) = self.inputs.remove(0);
        first.for_each_member(keyspace, &mut |keyspace, (member, score)| {
            step(&member)?;
            let mut total = zero_if_nan(score * weight);
            for (other, weight) in &self.inputs {
                step(&member)?;
                match (self.operator, other.score(keyspace, &member)?) {
                    (SetOperator::Intersection, Some(score)) => {
                        total = self.aggregate.combine_scores(total, score * weight)
                    }
                    (SetOperator::Difference, None) => {}
                    _ => return Ok(true),
                }
            }
            visit(keyspace, (member, total))
        })
    }
}

fn inputs_too_large_error() -> Resp {
    Resp::err(format_args!(
        "one command can combine at most {COMBINE_STEPS_MAX} members; use fewer or smaller keys"
    ))
}
