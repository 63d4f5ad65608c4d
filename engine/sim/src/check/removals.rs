//! Infers from a history which CRDT updates were undone by removals.
//!
//! A removal is a delete of the key, or an update that removes an element or a field. It removes the updates that it
//! has seen: those in its context or, without a context, those that it read first. It therefore can't remove an update
//! that was called after it returned. It definitely removes an update that was acknowledged before it was called, if
//! their quorums overlap.

use std::collections::BTreeMap;

use super::history::{Asked, Effect, History, Promise};
use super::survivors::Survivors;

/// The operations that delete one CRDT key or remove elements or fields from it.
pub(super) struct Removals<'a> {
    history: &'a History,
    survivors: &'a Survivors,
    replication: usize,
    /// The history indexes of the removals that may have taken effect.
    places: Vec<usize>,
}

impl<'a> Removals<'a> {
    /// Collects the removals among the operations at `places`, which must all be on the same key.
    pub(super) fn from_history(
        history: &'a History,
        survivors: &'a Survivors,
        replication: usize,
        places: &[usize],
    ) -> Self {
        let removes = |place: &usize| {
            let operation = &history[*place];
            let removes = match &operation.asked {
                Asked::Delete { .. } => true,
                Asked::Update(change) => change.removes(),
                _ => false,
            };
            removes && operation.effect() != Effect::Never
        };
        Self {
            history,
            survivors,
            replication,
            places: places.iter().copied().filter(removes).collect(),
        }
    }

    /// Returns the subset of removals whose request satisfies `which`.
    pub(super) fn filter(&self, which: impl Fn(&Asked) -> bool) -> Self {
        let named = |place: &usize| which(&self.history[*place].asked);
        Self {
            places: self.places.iter().copied().filter(named).collect(),
            ..*self
        }
    }

    /// Divides the removals into groups whose requests have the same `name`.
    pub(super) fn group_by<K: Ord>(&self, name: impl Fn(&'a Asked) -> K) -> BTreeMap<K, Self> {
        let mut groups = BTreeMap::new();
        for &place in &self.places {
            let group = groups.entry(name(&self.history[place].asked));
            let empty = || Self {
                places: Vec::new(),
                ..*self
            };
            group.or_insert_with(empty).places.push(place);
        }
        groups
    }

    pub(super) fn is_empty(&self) -> bool {
        self.places.is_empty()
    }

    /// Returns whether any of the removals may have removed the update at index `change`.
    pub(super) fn may_have_removed(&self, change: usize) -> bool {
        let may = |place: &usize| match &self.history[*place].asked {
            Asked::Delete {
                context: Some(context),
            } => {
                let change = &self.history[change];
                // An update with an idempotency key can have several dots, so its one known dot is not conclusive.
                let dot = change.dot().filter(|_| change.token.is_none());
                dot.is_none_or(|dot| context.seen.covers(dot))
            }
            _ => !self.history.precedes(*place, change),
        };
        // The last removal is the most likely to have seen the update.
        self.places.iter().rev().any(may)
    }

    /// Returns the first removal that definitely and durably removed the update at index `change`.
    pub(super) fn first_durable_removal(&self, change: usize) -> Option<usize> {
        let took =
            |place: &usize| self.is_durable(*place) && self.removal_observed_change(change, *place);
        self.places.iter().copied().find(took)
    }

    /// Returns whether the removal at `place` durably took effect. A retry doesn't count, because it removes nothing
    /// beyond its first attempt.
    fn is_durable(&self, place: usize) -> bool {
        let operations = self.history.operations();
        let removal = &operations[place];
        let again = |other: &usize| {
            let same = operations[*other].token == removal.token;
            same && self.history.called(*other) < self.history.called(place)
        };
        let first = removal.token.is_none() || !self.places.iter().any(again);
        first
            && removal.effect() == Effect::Certain
            && removal.promise == Promise::Strict
            && self.survivors.write_must_survive(removal, self.replication)
    }

    fn removal_observed_change(&self, change: usize, removal: usize) -> bool {
        let operations = self.history.operations();
        let (changed, removed) = (&operations[change], &operations[removal]);
        if let Asked::Delete {
            context: Some(context),
        } = &removed.asked
        {
            return changed.dot().is_some_and(|dot| context.seen.covers(dot));
        }
        let copies = self.survivors.guaranteed_replica_count(changed);
        changed.effect() == Effect::Certain
            && copies > 0
            && copies + removed.quorum > self.replication
            && self.history.precedes(change, removal)
    }
}
