//! Checks the four session guarantees using version vectors (Terry et al. 1994, "Session Guarantees for Weakly
//! Consistent Replicated Data", section 2).
//!
//! | guarantee | within one session and key |
//! |---|---|
//! | read your writes | a read sees every earlier write |
//! | monotonic reads | a read sees everything that an earlier read saw |
//! | monotonic writes | a write supersedes every earlier write |
//! | writes follow reads | a write supersedes everything that an earlier read saw |
//!
//! An operation is "earlier" if it returned before the other was called. Operations that failed or never returned
//! guarantee nothing and are skipped.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::history::{Asked, Edge, History};
use super::purge::is_explained_by_purge;
use super::survivors::Survivors;
use super::verdict::require_requests;
use super::words::{describe_request, format_values};
use super::{Verdict, Violation, covers_all_writes, indexes_by_key};
use crate::causal::{Resolve, Stamp, VersionVector};
use crate::node::Answer;

/// Checks the four session guarantees for every session and key in `history`. If `resolve` keeps only one version,
/// writes are ordered by timestamp. Otherwise they are ordered by causal context.
///
/// # Errors
/// Returns the first operation, in call order, that violates a guarantee, along with the earlier operation that it
/// missed.
pub fn check_session_guarantees(
    history: &History,
    resolve: &dyn Resolve,
    survivors: &Survivors,
) -> Verdict {
    let by_key = indexes_by_key(history);
    let mut pasts: BTreeMap<(u32, &Bytes), SessionHistory> = BTreeMap::new();
    for event in history.events() {
        let operation = &history[event.place];
        let (Some(session), Some(answer)) = (operation.session, operation.answer()) else {
            continue;
        };
        let past = pasts.entry((session, &operation.key)).or_default();
        match event.edge {
            Edge::Return => past.record_answer(event.place, answer, operation.writes()),
            Edge::Call => {
                let places = by_key.get(&operation.key).map_or(&[][..], Vec::as_slice);
                SessionCheck {
                    history,
                    places,
                    resolve,
                    survivors,
                    past,
                }
                .check_operation(session, event.place, answer)?;
            }
        }
    }
    require_requests(history)
}

/// The versions of one key that a session has written and read so far.
#[derive(Default)]
struct SessionHistory {
    /// The dots of the session's own writes.
    wrote: VersionVector,
    /// The dots that the session's reads have seen.
    saw: VersionVector,
    /// The highest timestamp of the session's writes (index 0) and of its reads (index 1).
    stamps: [Stamp; 2],
    ended: Vec<usize>,
}

impl SessionHistory {
    fn record_answer(&mut self, place: usize, answer: &Answer, writes: bool) {
        if !writes {
            self.saw.join(&answer.context.seen);
        } else if let Some(dot) = answer.dot {
            self.wrote.see(dot);
        }
        let stamp = &mut self.stamps[usize::from(!writes)];
        *stamp = answer.context.stamp.max(*stamp);
        self.ended.push(place);
    }
}

struct SessionCheck<'a> {
    history: &'a History,
    places: &'a [usize],
    resolve: &'a dyn Resolve,
    survivors: &'a Survivors,
    past: &'a SessionHistory,
}

impl SessionCheck<'_> {
    fn check_operation(&self, session: u32, place: usize, answer: &Answer) -> Verdict {
        let operation = &self.history[place];
        let rules = match &operation.asked {
            Asked::Get => ["read your writes", "monotonic reads"],
            // CRDT updates commute, so no order is guaranteed between them.
            Asked::Update(_) | Asked::Cas { .. } => return Ok(()),
            Asked::Put { .. } | Asked::Delete { .. } => ["monotonic writes", "writes follow reads"],
        };
        let by_stamp = operation.writes() && !self.resolve.keeps_siblings();
        let needs = [&self.past.wrote, &self.past.saw];
        for (index, (rule, needed)) in rules.into_iter().zip(needs).enumerate() {
            let known = if by_stamp {
                needed.is_empty() || answer.context.stamp > self.past.stamps[index]
            } else {
                self.has_observed(place, answer, needed)
                    || self.history.may_hide_removals(place, self.places)
            };
            if !known {
                return Err(self.build_violation(session, rule, place, answer, index == 0));
            }
        }
        Ok(())
    }

    fn has_observed(&self, place: usize, answer: &Answer, needed: &VersionVector) -> bool {
        let seen = &answer.context.seen;
        covers_all_writes(seen, needed)
            || is_explained_by_purge(
                self.history,
                self.places,
                self.survivors,
                seen,
                needed,
                self.history.ended(place),
            )
    }

    fn build_violation(
        &self,
        session: u32,
        rule: &'static str,
        place: usize,
        answer: &Answer,
        of_writes: bool,
    ) -> Violation {
        let operations = self.history.operations();
        let unknown = |earlier: &&usize| {
            let earlier = &operations[**earlier];
            match (of_writes, earlier.answer()) {
                (true, _) if earlier.writes() => earlier
                    .dot()
                    .is_some_and(|dot| !answer.context.seen.covers(dot)),
                (false, Some(read)) if !earlier.writes() => {
                    !covers_all_writes(&answer.context.seen, &read.context.seen)
                }
                _ => false,
            }
        };
        // Under last-write-wins, a write may have seen every earlier operation and still have a lower timestamp. Report
        // the most recent earlier operation in that case.
        let kind = |earlier: &&usize| operations[**earlier].writes() == of_writes;
        let earlier = self.past.ended.iter().find(unknown);
        let earlier = earlier.or_else(|| self.past.ended.iter().rev().find(kind));
        let (which, has) = match (operations[place].writes(), of_writes) {
            (false, true) => ("the session's own", "missed"),
            (false, false) => ("the earlier", "missed a version seen by"),
            (true, true) => ("the session's own", "was not ordered after"),
            (true, false) => ("the earlier", "was not ordered after a version seen by"),
        };
        let shown = |place: usize| match operations[place].answer() {
            Some(answer) if !operations[place].writes() => {
                format!(", which returned {},", format_values(&answer.values))
            }
            _ => String::new(),
        };
        let before = earlier.map_or_else(String::new, |earlier| {
            let end = shown(*earlier);
            format!(
                " {which} {}{}",
                describe_request(self.history, *earlier),
                end.trim_end_matches(',')
            )
        });
        let words = format!(
            "{rule}: in session {session}, {}{} {has}{before}",
            describe_request(self.history, place),
            shown(place)
        );
        let shown_by = earlier.copied().into_iter().chain([place]);
        Violation::new(rule, words).with_evidence(self.history, shown_by)
    }
}
