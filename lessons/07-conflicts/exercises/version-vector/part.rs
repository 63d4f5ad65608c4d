//! Plugs the learner's version vectors into a simulated cluster. `compare` decides whether a write replaces a version
//! or becomes its sibling, and `join` merges what two replicas have seen.
//!
//! The engine uses dotted version vectors, in which each version is identified by one write, its *dot*. The adapter
//! turns two versions into the plain vectors that the lesson teaches, and keeps the ones that `compare` says to keep.
//! Plain vectors misjudge some pairs, such as two concurrent writes through one server. There, the dots decide.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use kvorum::causal::{
    Actor, Causality, Cell, Dot, KeepSiblings, Relation, Standing, VersionVector,
};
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

/// A version of a key, with the plain vector of the writes that it has seen.
struct PlainVersion {
    dot: Dot,
    counts: Counts,
}

impl PlainVersion {
    /// The version has seen everything in `seen`, except for its `siblings`.
    fn new(dot: Dot, seen: &VersionVector, siblings: impl Iterator<Item = Dot>) -> Self {
        let mut counts: Counts = seen.counters().collect();
        for sibling in siblings {
            if let Some(count) = counts.get_mut(&sibling.actor) {
                *count = (*count).min(sibling.counter.saturating_sub(1));
            }
        }
        counts.insert(dot.actor, dot.counter);
        counts.retain(|_, count| *count > 0);
        Self { dot, counts }
    }

    /// Returns the versions of `cell`, except those for which `is_shared` holds.
    fn all_in(cell: &Cell, is_shared: impl Fn(Dot) -> bool) -> Vec<Self> {
        let dots = cell.live().dots().filter(|dot| !is_shared(*dot));
        dots.map(|dot| Self::new(dot, cell.seen(), cell.live().dots()))
            .collect()
    }

    /// Returns a server of which this version has seen more writes than `other` has.
    fn actor_ahead_of(&self, other: &Self) -> Option<Actor> {
        let mut counts = self.counts.iter();
        let ahead =
            counts.find(|(actor, count)| other.counts.get(actor).is_none_or(|it| it < count));
        ahead.map(|(actor, _)| *actor)
    }

    fn relation_to(&self, other: &Self) -> Relation {
        match (self.actor_ahead_of(other), other.actor_ahead_of(self)) {
            (None, None) => Relation::Equal,
            (None, Some(_)) => Relation::Before,
            (Some(_), None) => Relation::After,
            (Some(_), Some(_)) => Relation::Concurrent,
        }
    }
}

/// Returns whether each of two compared versions stays. Equal vectors are copies of one version, so the first stays.
fn survivors(relation: Relation) -> [bool; 2] {
    match relation {
        Relation::Before => [false, true],
        Relation::After | Relation::Equal => [true, false],
        Relation::Concurrent => [true, true],
    }
}

#[derive(Debug)]
struct LearnerVectors(Object);

impl LearnerVectors {
    fn compare(&self, a: &PlainVersion, b: &PlainVersion) -> Option<Relation> {
        // If there are more servers than the task allows, the call keeps those that decide its result.
        let deciding = [a.actor_ahead_of(b), b.actor_ahead_of(a)];
        let all: BTreeSet<Actor> = a.counts.keys().chain(b.counts.keys()).copied().collect();
        let mut actors = Vec::from_iter(all);
        actors.sort_by_key(|actor| !deciding.contains(&Some(*actor)));
        actors.truncate(SERVERS.len());
        actors.sort_unstable();
        let vectors = [&a.counts, &b.counts];
        let call = Translation::new(&actors, vectors).to_call("compare", vectors);
        self.0.call_read_only(call, |answer| match answer.text() {
            Some("equal") => Ok(Relation::Equal),
            Some("before") => Ok(Relation::Before),
            Some("after") => Ok(Relation::After),
            Some("concurrent") => Ok(Relation::Concurrent),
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

    /// Compares each `stored` version with each `incoming` one, and returns the versions that stay. `dotted` has those
    /// that stay by their dots, which is the verdict for any version that the learner isn't asked about.
    fn choose_versions(
        &self,
        stored: &[PlainVersion],
        incoming: &[PlainVersion],
        dotted: &[Dot],
    ) -> Option<Vec<Dot>> {
        let mut stays = BTreeMap::new();
        for (a, b) in stored
            .iter()
            .flat_map(|a| incoming.iter().map(move |b| (a, b)))
        {
            let dots = [a.dot, b.dot];
            if survivors(a.relation_to(b)) == dots.map(|dot| dotted.contains(&dot)) {
                for (dot, is_kept) in dots.into_iter().zip(survivors(self.compare(a, b)?)) {
                    *stays.entry(dot).or_insert(true) &= is_kept;
                }
            }
        }
        for dot in dotted {
            stays.entry(*dot).or_insert(true);
        }
        stays.retain(|_, is_kept| *is_kept);
        Some(stays.into_keys().collect())
    }

    fn write(
        &self,
        cell: &Cell,
        dot: Dot,
        context: &VersionVector,
        dotted: &[Dot],
    ) -> Option<Standing> {
        let written = PlainVersion::new(dot, context, core::iter::empty());
        let live =
            self.choose_versions(&PlainVersion::all_in(cell, |_| false), &[written], dotted)?;
        let mut seen = self.join(cell.seen(), context)?;
        seen.see(dot);
        Some(Standing { seen, live })
    }

    fn merge(&self, cell: &Cell, other: &Cell, dotted: &[Dot]) -> Option<Standing> {
        let [stored, incoming] = [(cell, other), (other, cell)].map(|(holder, peer)| {
            PlainVersion::all_in(holder, |dot| peer.live().dots().any(|it| it == dot))
        });
        let live = self.choose_versions(&stored, &incoming, dotted)?;
        let seen = match cell.seen() == other.seen() {
            true => cell.seen().clone(),
            false => self.join(cell.seen(), other.seen())?,
        };
        Some(Standing { seen, live })
    }
}

impl Causality for LearnerVectors {
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing {
        let dotted = KeepSiblings.update(cell, dot, context);
        self.write(cell, dot, context, &dotted.live)
            .unwrap_or(dotted)
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        let dotted = KeepSiblings.sync(cell, other);
        self.merge(cell, other, &dotted.live).unwrap_or(dotted)
    }
}
