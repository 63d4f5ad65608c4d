//! Plugs the learner's version vectors into a simulated cluster. `compare` decides whether a write replaces a version
//! or becomes its sibling, and `join` merges what two replicas have seen.
//!
//! The engine uses dotted version vectors, in which each version is identified by one write, its *dot*. The adapter
//! keeps the dots, and passes each one to `compare` as a vector with one entry. It also keeps the dots that follow a
//! gap, because a plain vector can't represent them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kvorum::causal::{Actor, Causality, Cell, Dot, KeepSiblings, Standing, VersionVector};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use super::{COUNT_MAX, SERVERS};
use crate::{Object, Part, Step, Value, Wrong};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster that uses your version vectors never loses or resurrects a write",
    ordeal: FaultProfile {
        settings: "",
        steps: 40,
        kills: true,
        cuts: true,
        loss: true,
        clocks: false,
        moves: false,
    },
    then: &[],
    cases: 4,
    made: |stage| {
        Arc::new(Vectors(Arc::new(LearnerVectors(
            stage.create_object(Vec::new()),
        ))))
    },
};

#[derive(Debug)]
struct Vectors(Arc<LearnerVectors>);

impl OwnParts for Vectors {
    fn causality(&self) -> Option<Arc<dyn Causality>> {
        Some(Arc::clone(&self.0) as Arc<dyn Causality>)
    }
}

type Counts = BTreeMap<Actor, u64>;

/// Translates some entries of two vectors into the task's terms, which allow only a few servers and small counts.
struct Translation {
    /// The actor behind each of the task's server names.
    actors: BTreeMap<&'static str, Actor>,
    /// The distinct counts in ascending order, if they are so large that the learner sees their ranks instead.
    ranked: Option<Vec<u64>>,
}

impl Translation {
    /// There must be no more `actors` than the task has servers. An actor keeps its node's name if that is free.
    fn new(actors: &[Actor], vectors: [&Counts; 2]) -> Self {
        let mut named = BTreeMap::new();
        let mut unnamed = Vec::new();
        for actor in actors {
            let node = actor.node.to_string();
            match SERVERS.into_iter().find(|name| *name == node) {
                Some(name) if !named.contains_key(name) => drop(named.insert(name, *actor)),
                _ => unnamed.push(*actor),
            }
        }
        let free: Vec<&str> = SERVERS
            .into_iter()
            .filter(|it| !named.contains_key(it))
            .collect();
        named.extend(free.into_iter().zip(unnamed));
        let counts = vectors
            .iter()
            .flat_map(|it| actors.iter().filter_map(|actor| it.get(actor)));
        let counts: BTreeSet<u64> = counts.copied().collect();
        let is_too_large = counts.last().is_some_and(|count| *count > COUNT_MAX);
        Self {
            actors: named,
            ranked: is_too_large.then(|| counts.into_iter().collect()),
        }
    }

    fn to_call(&self, method: &'static str, vectors: [&Counts; 2]) -> Step {
        let shown = |count: u64| match &self.ranked {
            Some(counts) => counts.partition_point(|other| *other <= count) as u64,
            None => count,
        };
        let to_value = |vector: &Counts| {
            let entry = |(name, actor): (&&str, &Actor)| {
                Some(((*name).into(), shown(*vector.get(actor)?).into()))
            };
            Value::Map(self.actors.iter().filter_map(entry).collect())
        };
        Step::new(method, vectors.map(to_value).into())
    }

    fn parse_vector(&self, answer: &Value) -> Option<Vec<(Actor, u64)>> {
        let Value::Map(entries) = answer else {
            return None;
        };
        let parse = |(name, count): &(Value, Value)| {
            let count = u64::try_from(count.int()?).ok()?;
            let count = match &self.ranked {
                Some(counts) if count > 0 => *counts.get(usize::try_from(count - 1).ok()?)?,
                _ => Some(count).filter(|count| *count <= COUNT_MAX)?,
            };
            Some((*self.actors.get(name.text()?)?, count))
        };
        let counted = entries.iter().filter(|(_, count)| count.int() != Some(0));
        counted.map(parse).collect()
    }
}

#[derive(Debug)]
struct LearnerVectors(Object);

impl LearnerVectors {
    /// Asks the learner whether `seen` includes the write `dot`.
    fn covers(&self, seen: &VersionVector, dot: Dot) -> Option<bool> {
        if seen.dots_after_gaps().any(|other| other == dot) {
            return Some(true);
        }
        let version = Counts::from([(dot.actor, dot.counter)]);
        let counts: Counts = seen.counters().collect();
        // Only the dot's own actor decides the answer, so the others can be left out if there are too many.
        let others = counts.keys().copied().filter(|actor| *actor != dot.actor);
        let actors: Vec<Actor> = [dot.actor]
            .into_iter()
            .chain(others)
            .take(SERVERS.len())
            .collect();
        let vectors = [&version, &counts];
        let call = Translation::new(&actors, vectors).to_call("compare", vectors);
        self.0.call_read_only(call, |answer| match answer.text() {
            Some("before" | "equal") => Ok(true),
            Some("after" | "concurrent") => Ok(false),
            _ => Err(Wrong::rule(
                "`compare` must return one of its four results.",
            )),
        })
    }

    /// Asks the learner to merge two vectors, a few actors at a time.
    fn join(&self, one: &VersionVector, other: &VersionVector) -> Option<VersionVector> {
        let counts: [Counts; 2] = [one, other].map(|it| it.counters().collect());
        let vectors = [&counts[0], &counts[1]];
        let actors: BTreeSet<Actor> = counts.iter().flat_map(Counts::keys).copied().collect();
        let mut joined = VersionVector::default();
        for actors in Vec::from_iter(actors).chunks(SERVERS.len()) {
            let translation = Translation::new(actors, vectors);
            let call = translation.to_call("join", vectors);
            let entries = self.0.call_read_only(call, |answer| {
                translation.parse_vector(answer).ok_or_else(|| {
                    Wrong::rule(
                        "`join` must return a vector with the servers and counts of its arguments.",
                    )
                })
            })?;
            for (actor, count) in entries {
                joined.see_up_to(actor, count);
            }
        }
        for dot in one.dots_after_gaps().chain(other.dots_after_gaps()) {
            joined.see(dot);
        }
        Some(joined)
    }

    /// Returns the `versions` that `seen` doesn't include.
    fn unseen(
        &self,
        versions: impl Iterator<Item = Dot>,
        seen: &VersionVector,
    ) -> Option<Vec<Dot>> {
        let mut unseen = Vec::new();
        for dot in versions {
            if !self.covers(seen, dot)? {
                unseen.push(dot);
            }
        }
        Some(unseen)
    }

    fn write(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Option<Standing> {
        let mut live = self.unseen(cell.live().dots(), context)?;
        live.push(dot);
        let mut seen = self.join(cell.seen(), context)?;
        seen.see(dot);
        Some(Standing { seen, live })
    }

    /// Keeps a version if both replicas have it, or if the replica that lacks it has never seen it.
    fn merge(&self, cell: &Cell, other: &Cell) -> Option<Standing> {
        let has = |cell: &Cell, dot: &Dot| cell.live().dots().any(|it| it == *dot);
        let mut live: Vec<Dot> = cell.live().dots().filter(|dot| has(other, dot)).collect();
        for (holder, peer) in [(cell, other), (other, cell)] {
            let only_here = holder.live().dots().filter(|dot| !has(peer, dot));
            live.extend(self.unseen(only_here, peer.seen())?);
        }
        let seen = match cell.seen() == other.seen() {
            true => cell.seen().clone(),
            false => self.join(cell.seen(), other.seen())?,
        };
        Some(Standing { seen, live })
    }
}

impl Causality for LearnerVectors {
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing {
        let standing = self.write(cell, dot, context);
        standing.unwrap_or_else(|| KeepSiblings.update(cell, dot, context))
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        let standing = self.merge(cell, other);
        standing.unwrap_or_else(|| KeepSiblings.sync(cell, other))
    }
}
