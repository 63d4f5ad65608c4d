//! Turns the shapes that explain a design, and so take no requests, into notes.

use std::collections::BTreeSet;

use super::sketch::{Sketch, SketchLink, SketchShape, excerpt, name_of, to_one_line};
use crate::guess::{deciding_keyword, guess_kind, mentions, split_words};
use crate::options::BehaviorKind::Queue;
use crate::preset::StorePart::{self, Leader, Node, Replica, Shard};
use crate::text::mentioned_parts;

/// A shape without arrows is a note if its first line has more words.
const LOOSE_NAME_WORDS_MAX: usize = 4;
/// A label that names this many parts is a list of them.
const LISTED_PARTS_MIN: usize = 4;

impl Sketch {
    fn drawn_part(&self, index: usize) -> Option<StorePart> {
        guess_kind(&self.shapes[index].text)?.part
    }

    /// Makes one box of each group that shows the inside of one of several nodes. Otherwise, each would run as a system.
    pub(super) fn close_nodes(&mut self) {
        let is_machine = |it: usize| matches!(self.drawn_part(it), Some(Node | Replica | Leader));
        let machines = Vec::from_iter((0..self.shapes.len()).filter(|&it| is_machine(it)));
        let is_one = |&it: &usize| {
            let name = name_of(&self.shapes[it].text).to_lowercase();
            self.is_group(it)
                && !["nodes", "replicas", "followers", "leaders"]
                    .iter()
                    .any(|it| name.contains(it))
                && !self.contents(it).iter().any(|it| machines.contains(it))
        };
        let groups = Vec::from_iter(
            machines
                .iter()
                .copied()
                .filter(|it| machines.len() > 1 && is_one(it)),
        );
        let mut removed = Vec::new();
        for &group in &groups {
            let inside = self.contents(group);
            let mut names =
                Vec::from_iter(inside.iter().map(|&it| to_one_line(&self.shapes[it].text)));
            for end in self
                .links
                .iter_mut()
                .flat_map(|it| [&mut it.from, &mut it.to])
                .filter(|it| inside.contains(it))
            {
                *end = group;
            }
            names.extend(
                self.links
                    .extract_if(.., |it| it.from == group && it.to == group)
                    .map(|it| it.text),
            );
            names.retain(|it| !it.is_empty());
            self.add_note(
                &format!(
                    "{}: {}",
                    to_one_line(&self.shapes[group].text),
                    names.join(", ")
                ),
                None,
            );
            inside.iter().for_each(|&it| self.shapes[it].parent = None);
            removed.extend(inside);
        }
        // A group that no arrow reaches only explains the nodes that are drawn elsewhere.
        if machines.iter().any(|it| !groups.contains(it)) {
            removed.extend(groups.iter().filter(|&&it| !self.is_reached(it)));
        }
        if let Some(&first) = groups.first() {
            let name = excerpt(&self.shapes[first].text);
            self.remarks.push(format!("Each group such as {name} shows the inside of one node, so its contents became a note."));
        }
        self.retain_shapes(&|it| !removed.contains(&it));
    }

    /// Makes one box of the stores or caches with the same label and the same callers. They only show that it has many machines.
    pub(super) fn merge_repeated_stores(&mut self) {
        let callers = |index: usize| {
            BTreeSet::from_iter(
                self.links
                    .iter()
                    .filter(|it| it.to == index)
                    .map(|it| it.from),
            )
        };
        let is_end = |&index: &usize| {
            guess_kind(&self.shapes[index].text)
                .is_some_and(|it| it.behavior.holds_values() && it.part.is_none())
                && !self.is_group(index)
                && self
                    .links
                    .iter()
                    .all(|it| it.from != index && (it.to != index || it.text.is_empty()))
        };
        let mut seen = BTreeSet::new();
        let ends = (0..self.shapes.len()).filter(is_end);
        let repeated = Vec::from_iter(
            ends.filter(|&it| !seen.insert((to_one_line(&self.shapes[it].text), callers(it)))),
        );
        let names = BTreeSet::from_iter(repeated.iter().map(|&it| excerpt(&self.shapes[it].text)));
        self.remarks.extend(
            names
                .iter()
                .map(|it| format!("The boxes that are labeled {it} became one box.")),
        );
        self.retain_shapes(&|it| !repeated.contains(&it));
    }

    /// Removes the plain lines from a queue to its topics, which only say that the topics belong to it. If the queue has
    /// arrows of its own, it stands for its topics, and otherwise they stand for it.
    pub(super) fn merge_topics(&mut self) {
        let keyword = |index: usize| {
            deciding_keyword(&self.shapes[index].text)
                .filter(|it| it.preset.behavior == Queue && !self.is_group(index))
        };
        let is_topic = |index: usize| mentions(&split_words(&self.shapes[index].text), "topic");
        let as_membership = |link: &SketchLink| {
            let mut ends = [(link.from, link.to), (link.to, link.from)].into_iter();
            ends.find(|&(queue, topic)| {
                !link.is_directed
                    && keyword(queue).is_some()
                    && !is_topic(queue)
                    && is_topic(topic)
                    && keyword(topic).is_some()
            })
        };
        let members = Vec::from_iter(self.links.iter().filter_map(as_membership));
        let arrows = self.links.iter().filter(|it| as_membership(it).is_none());
        self.links = arrows.cloned().collect();
        let mut removed = BTreeSet::new();
        for (queue, topic) in members {
            let kept = if self.is_linked(queue) { queue } else { topic };
            let gone = queue + topic - kept;
            for link in &mut self.links {
                for end in [&mut link.from, &mut link.to] {
                    *end = if *end == gone { kept } else { *end };
                }
            }
            if removed.insert(gone) {
                let SketchShape { text, at, .. } = self.shapes[gone].clone();
                self.remarks.push(format!(
                    "A plain line between a queue and a topic carries no requests, so {} became a note.",
                    excerpt(&text)
                ));
                self.add_note(&text, at);
            }
        }
        if !removed.is_empty() {
            let mut seen = BTreeSet::new();
            (self.links)
                .retain(|it| it.from != it.to && seen.insert((it.from, it.to, it.text.clone())));
            self.retain_shapes(&|it| !removed.contains(&it));
        }
    }

    /// Finds the schemas, lists and sentences that are drawn as boxes.
    pub(super) fn extract_annotations(&mut self) {
        let is_annotation = |&index: &usize| {
            let shape = &self.shapes[index];
            let words = shape
                .text
                .lines()
                .next()
                .unwrap_or("")
                .split_whitespace()
                .count();
            let is_prose = words > LOOSE_NAME_WORDS_MAX
                || shape.text.contains([':', '{'])
                || shape.text.contains("\n-");
            let is_loose = shape.parent.is_none() && !self.is_linked(index);
            let mut links = self
                .links
                .iter()
                .filter(|it| it.from == index || it.to == index);
            let describes_node = self.is_linked(index)
                && links.all(|it| self.drawn_part(it.from) == Some(Node) && it.to == index)
                && !matches!(
                    self.drawn_part(index),
                    Some(Node | Replica | Leader | Shard)
                )
                && mentioned_parts(&shape.text).len() >= LISTED_PARTS_MIN;
            !self.links.is_empty()
                && !self.is_group(index)
                && (is_loose && is_prose || describes_node)
        };
        let found = Vec::from_iter((0..self.shapes.len()).filter(is_annotation));
        for &index in &found {
            self.add_note(&self.shapes[index].text.clone(), self.shapes[index].at);
        }
        self.retain_shapes(&|it| !found.contains(&it));
    }
}
