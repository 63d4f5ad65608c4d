//! Recognizes the boxes that show the inside of one store, although their labels alone suggest other kinds or none.

use super::kinds::{KindGuess, unsure_guess};
use super::sketch::{Sketch, SketchLink};
use super::words::WORDS;
use crate::guess::{deciding_keyword, mentions, split_words};
use crate::options::BehaviorKind::{Cache, Queue, Service, Store};
use crate::preset::StorePart::{self, Detail, Leader, Node, Replica, Shard};
use crate::preset::{BoxPreset, find_preset};
use crate::text::mentioned_parts;

/// The kind of every detail of a store. Its label says which one it is.
pub(super) const DETAIL_KIND: &str = "wal";
/// A shard with more replicas only groups them, and isn't a copy itself.
const SHARD_FOLLOWERS_MAX: usize = 2;

struct StoreInside<'a> {
    sketch: &'a Sketch,
    /// The kind of each shape so far. A group has none.
    presets: Vec<Option<&'static BoxPreset>>,
}

/// Corrects the guesses, which are listed by shape.
pub(super) fn find_store_parts(sketch: &Sketch, guesses: &mut [Option<KindGuess>]) {
    // Each round makes at least one more box a part or a leader, which can explain the boxes behind it.
    loop {
        let presets = Vec::from_iter(guesses.iter().map(|it| find_preset(it.as_ref()?.0)));
        let inside = StoreInside { sketch, presets };
        let guess = |index| {
            inside
                .guess_role(index)
                .or_else(|| inside.guess_part(index))
        };
        let found = Vec::from_iter((0..guesses.len()).filter_map(|it| Some((it, guess(it)?))));
        if found.is_empty() {
            return;
        }
        for (index, (kind, reason)) in found {
            guesses[index] = Some(unsure_guess(kind, reason));
        }
    }
}

impl StoreInside<'_> {
    fn part(&self, index: usize) -> Option<StorePart> {
        self.presets[index]?.part
    }

    fn is_machine(&self, index: usize) -> bool {
        self.part(index).is_some_and(|it| it != Detail)
    }

    fn is_store(&self, index: usize) -> bool {
        self.presets[index].is_some_and(|it| it.behavior == Store)
    }

    fn coordinates(&self, index: usize) -> bool {
        self.presets[index].is_some_and(|it| it.settings.contains_key("coordinates"))
    }

    fn inputs(&self, index: usize) -> impl Iterator<Item = &SketchLink> {
        self.sketch.links.iter().filter(move |it| it.to == index)
    }

    fn others(&self, index: usize) -> impl Iterator<Item = usize> {
        (0..self.presets.len()).filter(move |&it| it != index && self.presets[it].is_some())
    }

    /// Returns the only machine that leads to a box, directly or through its own details.
    fn owner(&self, mut index: usize) -> Option<usize> {
        for _ in &self.presets {
            let caller = self.inputs(index).next()?.from;
            if self.inputs(index).any(|it| it.from != caller) {
                return None;
            }
            if self.part(caller)? != Detail {
                return Some(caller);
            }
            index = caller;
        }
        None
    }

    /// Returns a label's words without its number or letter.
    fn stem(&self, index: usize) -> Vec<String> {
        let mut words = split_words(&self.sketch.shapes[index].text);
        words.retain(|it| it.len() > 1 && it.parse::<u32>().is_err());
        words
    }

    /// Returns whether a box is a cache such as "Redis replica".
    fn is_cache_replica(&self, index: usize) -> bool {
        self.presets[index].is_some_and(|it| it.behavior == Cache)
            && mentions(&split_words(&self.sketch.shapes[index].text), "replica")
    }

    fn count_replicas(&self, index: usize) -> usize {
        let is_replica = |&it: &usize| self.part(it) == Some(Replica) || self.is_cache_replica(it);
        let targets = self
            .others(index)
            .filter(|&to| self.inputs(to).any(|it| it.from == index));
        targets.filter(is_replica).count()
    }

    /// Recognizes a shard or a cache that is drawn with its own replicas, and returns the box's role and the reason.
    fn guess_role(&self, index: usize) -> Option<(&'static str, &'static str)> {
        let preset = self.presets[index]?;
        if self.is_cache_replica(index) {
            let follows = self
                .inputs(index)
                .any(|it| self.part(it.from) == Some(Leader));
            return follows.then_some(("replica", "a primary replicates to it"));
        }
        let replicas = self.count_replicas(index);
        let is_twin = |it: usize| self.stem(it) == self.stem(index) && self.count_replicas(it) > 0;
        let leads = replicas > 0
            && match preset.name.as_str() {
                "shard" => {
                    replicas <= SHARD_FOLLOWERS_MAX
                        && self.others(index).all(|it| self.part(it) != Some(Leader))
                }
                "sql" | "store" => self.others(index).any(is_twin),
                "cache" => !self.sketch.has_database(),
                _ => false,
            };
        leads.then_some(("leader", "it has replicas of its own"))
    }

    /// Returns the kind of part that a box is, and the reason.
    fn guess_part(&self, index: usize) -> Option<(&'static str, &'static str)> {
        let preset = self.presets[index].filter(|it| it.part.is_none())?;
        let text = &self.sketch.shapes[index].text;
        let (keyword, stem) = (deciding_keyword(text), self.stem(index));
        let is_vague = keyword
            .is_none_or(|it| it.is_weak && matches!(preset.behavior, Store | Service | Queue));
        let is_raft = keyword.is_some_and(|it| it.text == "raft");
        let twins = || self.others(index).filter(|&it| self.stem(it) == stem);
        let is_follower = |link: &SketchLink| {
            let is_in_cluster =
                self.part(link.from) == Some(Leader) && preset.name == "raft" && stem.is_empty();
            is_in_cluster || self.is_machine(link.from) && WORDS.replication.is_in(&link.text)
        };
        let is_bare_machine = is_vague && stem.len() == 1 && WORDS.machines.is_among(&stem);
        if (keyword.is_none() || is_bare_machine) && self.inputs(index).any(is_follower) {
            return Some(("replica", "a node replicates to it"));
        }
        if (is_vague || is_raft || preset.name == Store.word())
            && let Some(owner) = self.owner(index)
            && twins().any(|it| self.owner(it).is_some_and(|it| it != owner))
        {
            return Some((DETAIL_KIND, "each node has its own"));
        }
        if is_raft && WORDS.machines.is_among(&stem) && twins().next().is_some() {
            return Some(("node", "it is one of several Raft nodes"));
        }
        let count = |part| {
            self.others(index)
                .filter(|&it| self.part(it) == Some(part))
                .count()
        };
        if is_vague && preset.name == "sql" && stem.len() == 1 && count(Shard) > 1 {
            return Some(("leader", "it is the primary of a shard"));
        }
        if count(Node) + count(Replica) + count(Shard) == 0 {
            return None;
        }
        let is_inside = self
            .inputs(index)
            .all(|it| self.is_store(it.from) || self.coordinates(it.from));
        if keyword.is_none() && is_inside && stem.len() == 1 && WORDS.peers.is_among(&stem) {
            return Some(("replica", "it is a peer of the store's nodes"));
        }
        // Nothing separates the words of a name such as "KVWAL".
        let names_part = || {
            let parts = mentioned_parts(&split_words(text).join(" "));
            // A box such as "Raft leader" is the store itself.
            let is_whole = parts
                .iter()
                .any(|it| it.part.sets.contains_key("architecture"));
            WORDS.store_details.is_in(text)
                || text.ends_with("WAL")
                || !is_whole && parts.iter().any(|it| !it.part.is_built_in)
        };
        let can_be_detail = is_vague && preset.name != "sql" || is_raft && stem.len() == 2;
        (can_be_detail && is_inside && names_part())
            .then_some((DETAIL_KIND, "its label names a part of a store"))
    }
}
