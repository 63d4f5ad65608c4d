//! Guesses a shape's kind from its label, and then from its outline, its group, its arrows and the note beside it.

use super::sketch::Sketch;
use super::store_inside::find_store_parts;
use super::words::WORDS;
use crate::guess::{deciding_keyword, guess_kind, mentions, split_words};
use crate::options::BehaviorKind::{self, Cache, Client, Limiter, Service, Store};
use crate::preset::{BoxPreset, StorePart, find_preset};
use crate::product::is_other_product;
use crate::text::is_misspelling;
use crate::zookeeper::{ENSEMBLE_KIND, can_hold_data, names_zookeeper};

/// The name of a preset, a clause that can follow "because", and whether the evidence is good.
pub(super) type KindGuess = (&'static str, String, bool);

pub(super) fn unsure_guess(kind: &'static str, reason: &str) -> KindGuess {
    (kind, reason.to_owned(), false)
}

fn suggests(text: &str, kind: BehaviorKind) -> bool {
    guess_kind(text).is_some_and(|it| it.behavior == kind)
}

fn corrected_word(label: &str) -> Option<&'static String> {
    let last = split_words(label).pop()?;
    WORDS
        .often_misspelled
        .0
        .iter()
        .flatten()
        .find(|it| is_misspelling(&last, it))
}

impl Sketch {
    /// Returns a guess for each shape but the groups.
    pub(super) fn guess_kinds(&self) -> Vec<Option<KindGuess>> {
        let all = 0..self.shapes.len();
        let mut guesses =
            Vec::from_iter(all.map(|it| (!self.is_group(it)).then(|| self.guess(it))));
        find_store_parts(self, &mut guesses);
        guesses
    }

    fn group_title(&self, index: usize) -> &str {
        self.shapes[index]
            .parent
            .map_or("", |it| &self.shapes[it].text)
    }

    fn target_kinds(&self, index: usize) -> impl Iterator<Item = &'static BoxPreset> {
        let links = self.links.iter().filter(move |it| it.from == index);
        links.filter_map(|it| guess_kind(&self.shapes[it.to].text))
    }

    pub(super) fn has_database(&self) -> bool {
        (0..self.shapes.len())
            .filter(|&it| !self.is_group(it))
            .any(|index| {
                let text = &self.shapes[index].text;
                let is_whole = |it: &BoxPreset| {
                    it.behavior == Store
                        && it.part.is_none()
                        && !it.settings.contains_key("durability")
                };
                guess_kind(text).is_some_and(is_whole) && !WORDS.in_memory.is_in(text)
            })
    }

    fn has_box_with_data(&self) -> bool {
        self.shapes.iter().any(|shape| {
            shape.outline_kind == Some(Store.word()) && !names_zookeeper(&shape.text)
                || guess_kind(&shape.text).is_some_and(|it| can_hold_data(it.behavior))
        })
    }

    /// Returns whether a box such as "Redis" hands out IDs, by its label, its arrows or the note beside it.
    pub(super) fn is_id_counter(&self, index: usize) -> bool {
        let shape = &self.shapes[index];
        let inputs = Vec::from_iter(
            self.links
                .iter()
                .filter(|it| it.to == index)
                .map(|it| it.text.as_str()),
        );
        let text = format!("{} {} {}", shape.text, shape.nearby_note, inputs.join(" "));
        suggests(&shape.text, Cache)
            && inputs.len() == 1
            && WORDS.counters.is_in(&text)
            && !WORDS.other_counts.is_in(&text)
            && WORDS.unique_ids.is_in(&text)
    }

    fn guess(&self, index: usize) -> KindGuess {
        let shape = &self.shapes[index];
        let by_text = |text: &str, source: &str, is_own: bool| {
            let keyword = deciding_keyword(text)?;
            let reason = format!("{source} suggests \"{}\"", keyword.text.replace('-', " "));
            let is_numbered_node = keyword.preset.part == Some(StorePart::Node)
                && split_words(text).iter().any(|it| it.len() == 1);
            let is_vague = keyword.is_weak
                && !is_numbered_node
                && !matches!(keyword.preset.behavior, Client | Service);
            // "Riak" is only a label, which brings none of Dynamo's rules.
            let preset = match keyword.preset.is_product() && is_other_product(keyword.text) {
                true => find_preset(Store.word())?,
                false => keyword.preset,
            };
            Some((
                preset,
                reason,
                is_own && !is_vague && !keyword.preset.is_opaque,
            ))
        };
        let by_label = by_text(&shape.text, "its label", true);
        // A cylinder that is labeled "Users" or "Orders API logs" holds data.
        let is_overruled = by_label
            .as_ref()
            .is_none_or(|it| matches!(it.0.behavior, Client | Service) && !it.0.is_opaque);
        if let Some(kind) = shape.outline_kind.filter(|_| is_overruled) {
            return (kind, "its shape suggests that".to_owned(), true);
        }
        let found = by_label
            .or_else(|| by_text(corrected_word(&shape.text)?, "its label", false))
            .or_else(|| {
                by_text(
                    shape.id.as_ref().filter(|it| it.len() > 1)?,
                    "its ID",
                    false,
                )
            })
            .or_else(|| by_text(self.group_title(index), "the title of its group", false));
        let Some((preset, reason, is_confident)) = found else {
            let is_source = self.is_linked(index) && self.links.iter().all(|it| it.to != index);
            let is_entrance =
                |it: &BoxPreset| it.behavior == BehaviorKind::Balancer || it.name == "gateway";
            if is_source
                && shape.text.chars().count() == 1
                && self.target_kinds(index).any(is_entrance)
            {
                let reason = "the arrows start there, and lead to the system's entry point";
                return unsure_guess("client", reason);
            }
            return match is_source && shape.text.is_empty() {
                true => unsure_guess("client", "it has no label, and the arrows start there"),
                false => unsure_guess("box", "nothing in its label suggests a kind"),
            };
        };
        match self.kind_in_context(index, preset) {
            Some((kind, reason)) => unsure_guess(kind, reason),
            None => (preset.name.as_str(), reason, is_confident),
        }
    }

    /// Returns whether a client is in the middle of a path, as a "Kafka producer" can be. Nothing calls a real one.
    fn passes_requests_on(&self, index: usize, preset: &BoxPreset) -> bool {
        let links = || self.links.iter().filter(|it| it.is_directed);
        let is_source = |other: usize| self.links.iter().all(|it| it.to != other);
        let only_writes =
            preset.settings.contains_key("operations") && !preset.settings.contains_key("weight");
        // A box such as "Users" between a service and a database is the service for that data.
        let serves_data = self.target_kinds(index).all(|it| {
            it.behavior.holds_values() && it.part.is_none() && !it.settings.contains_key("managed")
        }) && self.target_kinds(index).any(|it| it.behavior == Store);
        let is_service = |other: usize| suggests(&self.shapes[other].text, Service);
        links().any(|it| {
            it.to == index
                && (only_writes || is_source(it.from) || serves_data && is_service(it.from))
        }) && self.links.iter().any(|it| it.from == index)
    }

    /// Returns another kind and the reason for it, if the shape's surroundings overrule `preset`.
    fn kind_in_context(
        &self,
        index: usize,
        preset: &BoxPreset,
    ) -> Option<(&'static str, &'static str)> {
        let (text, title) = (&self.shapes[index].text, self.group_title(index));
        let (words, title_words) = (split_words(text), split_words(title));
        let is_node = preset.part == Some(StorePart::Node);
        let is_in_memory = preset.settings.contains_key("durability")
            || (is_node || preset.part == Some(StorePart::Shard))
                && (WORDS.in_memory.is_in(title) || suggests(title, Cache));
        let is_plain_store = preset.name == Store.word();
        let is_source = self
            .links
            .iter()
            .all(|it| it.to != index || !it.is_directed);
        let has_leader = self.shapes.iter().any(|it| {
            ["leader", "primary", "master"]
                .iter()
                .any(|role| mentions(&split_words(&it.text), role))
        });
        Some(match preset.behavior {
            BehaviorKind::Worker
                if is_source
                    && matches!(&words[..], [who, verb, ..] if suggests(who, Client) && verb.ends_with("ing")) =>
            {
                ("client", "its label says what a user does")
            }
            Service
                if is_source
                    && text
                        .replace(" and ", "&")
                        .split(['&', '/', '+'])
                        .any(|it| it.trim_end().ends_with('s') && suggests(it, Client)) =>
            {
                (
                    "client",
                    "its label includes users, and the arrows start there",
                )
            }
            Store if words == ["followers"] && !has_leader => {
                ("store", "nothing leads, so followers are its data")
            }
            Client if self.passes_requests_on(index, preset) => {
                ("service", "it passes requests on")
            }
            Client
                if text.rsplit_once(',').is_some_and(|(_, last)| {
                    suggests(last, Service) && (!is_source || WORDS.machines.is_in(last))
                }) =>
            {
                ("service", "its label lists what a service handles")
            }
            BehaviorKind::Balancer if names_zookeeper(text) && !self.has_box_with_data() => {
                (ENSEMBLE_KIND, "no other box can hold the data")
            }
            Service | BehaviorKind::Balancer
                if text.split(['+', '&']).any(|it| suggests(it, Limiter)) =>
            {
                ("limiter", "its label includes a rate limiter")
            }
            Service if mentions(&words, "server") && mentions(&title_words, "ring") => {
                ("node", "it is a server on a ring")
            }
            Cache
                if mentions(&words, "service")
                    && self.target_kinds(index).any(|it| it.behavior == Cache) =>
            {
                ("service", "it calls a cache")
            }
            Store if is_in_memory && self.has_database() => (
                "cache",
                "it keeps data in memory, and the drawing also has a database",
            ),
            Store
                if is_node
                    && [&words, &title_words]
                        .iter()
                        .all(|it| mentions(it, "coordinator")) =>
            {
                ("coordinator", "its label and its group suggest that")
            }
            Store if is_node && mentions(&words, "leader") => {
                ("leader", "its label says that it leads")
            }
            Store if is_plain_store && words == ["read"] => {
                ("replica", "it serves the reads of its group")
            }
            Store if is_plain_store && words == ["write"] => {
                ("sql", "it takes the writes of its group")
            }
            Store
                if is_plain_store
                    && self
                        .target_kinds(index)
                        .any(|it| it.part == Some(StorePart::Replica)) =>
            {
                ("sql", "it is a primary with replicas")
            }
            _ => return None,
        })
    }
}
