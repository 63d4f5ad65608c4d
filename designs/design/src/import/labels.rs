//! Writes the settings that an author's labels state, such as "in-memory" on a store or "POST /urls" on an arrow.

use super::sketch::excerpt;
use super::words::WORDS;
use crate::drawing::{DesignDrawing, DrawnArrow, DrawnBox, SettingsByName};
use crate::guess::{guess_kind, mentions, split_words};
use crate::homes::{HOLDS_SETTING, suggests_data};
use crate::options::BehaviorKind::{
    Balancer, Cache, Client, Limiter, Queue, Service, Store, Worker,
};
use crate::part::{PartSpec, part_table};
use crate::preset::{BoxPreset, StorePart, find_preset};

/// A larger count of machines in a label is more likely a port or a rate.
const STATED_NODES_MAX: u16 = 999;

pub(super) fn arrow_label(arrow: &DrawnArrow) -> &str {
    arrow.settings.text("label")
}

/// Reads the count in "Cassandra (12 nodes)" or "40 worker nodes". "EC2 instances" and "Tier 2 web servers" have none.
fn stated_count(name: &str) -> Option<u16> {
    let are_machines = |word: &str| word.ends_with('s') && WORDS.machines.is_in(word);
    name.to_lowercase()
        .replace(", ", "(")
        .split(['(', ')'])
        .enumerate()
        .find_map(|(position, phrase)| {
            let words = Vec::from_iter(
                phrase
                    .split(' ')
                    .filter(|it| it.contains(char::is_alphanumeric)),
            );
            match words[..] {
                [count, "workers", ..] if position == 0 => count.parse().ok(),
                [count, kind, noun, ..] if guess_kind(kind).is_some() && are_machines(noun) => {
                    count.parse().ok()
                }
                _ => None,
            }
            .or_else(|| {
                words
                    .windows(2)
                    .find_map(|it| it[0].parse().ok().filter(|_| are_machines(it[1])))
            })
        })
}

struct LabelReader<'a> {
    drawing: &'a mut DesignDrawing,
    presets: Vec<&'static BoxPreset>,
    /// The boxes at the two ends of each arrow.
    ends: Vec<(usize, usize)>,
    /// The parts that have a box of their own.
    drawn_parts: Vec<&'static PartSpec>,
}

impl DrawnArrow {
    /// Returns whether the label says that the caller doesn't wait, as "async" does.
    #[must_use]
    pub fn is_labeled_async(&self) -> bool {
        let label = arrow_label(self);
        WORDS.does_not_wait.is_in(label) || WORDS.write_behind.is_in(label)
    }
}

impl DesignDrawing {
    /// Returns the first box whose whole label is the name of a part.
    #[must_use]
    pub fn find_part_box(&self, part: &PartSpec) -> Option<&DrawnBox> {
        let names = || [&part.name, &part.title].into_iter().chain(&part.terms);
        let mut boxes = self.boxes.iter();
        boxes.find(|each| names().any(|it| crate::answer::is_same_text(it, each.name())))
    }
}

impl DrawnBox {
    /// Makes the box a primary that keeps its data in memory. That is how a cache with replicas runs.
    pub fn make_cache_primary(&mut self) {
        "leader".clone_into(&mut self.kind);
        let settings = find_preset("redis-cluster").map(|it| it.settings.clone());
        let settings = settings.into_iter().flatten();
        self.settings
            .extend(settings.filter(|(name, _)| !matches!(name.as_str(), "nodes" | "replication")));
    }
}

/// Returns a remark for each arrow that was added.
pub(super) fn apply_labels(drawing: &mut DesignDrawing) -> Vec<String> {
    let presets = drawing.boxes.iter().map(|it| it.preset().ok()).collect();
    let ends = drawing
        .arrows
        .iter()
        .map(|it| drawing.box_index(&it.from).zip(drawing.box_index(&it.to)))
        .collect();
    let (Some(presets), Some(ends)) = (presets, ends) else {
        return Vec::new();
    };
    let parts = part_table().parts.iter();
    let drawn_parts = parts
        .filter(|it| drawing.find_part_box(it).is_some())
        .collect();
    let mut reader = LabelReader {
        drawing,
        presets,
        ends,
        drawn_parts,
    };
    for index in 0..reader.presets.len() {
        reader.read_box(index);
        reader.divide_operations(index);
    }
    (0..reader.ends.len()).for_each(|it| reader.read_arrow(it));
    (0..reader.ends.len()).for_each(|it| reader.read_forwarding(it));
    let mut remarks =
        Vec::from_iter((0..reader.presets.len()).filter_map(|it| reader.connect_replica(it)));
    remarks.extend(reader.add_missing_client());
    remarks
}

impl LabelReader<'_> {
    fn name(&self, index: usize) -> &str {
        self.drawing.boxes[index].name()
    }

    fn label(&self, arrow: usize) -> &str {
        arrow_label(&self.drawing.arrows[arrow])
    }

    fn whole_stores(&self) -> impl Iterator<Item = usize> {
        (0..self.presets.len())
            .filter(|&it| self.presets[it].behavior == Store && self.presets[it].part.is_none())
    }

    fn has_primary(&self, index: usize) -> bool {
        // The primaries of several shards are one store, so the first speaks for all.
        let is_first = self.presets[..index]
            .iter()
            .all(|it| it.part != Some(StorePart::Leader));
        let stated = self.drawing.boxes[index].settings.get("architecture");
        stated
            .filter(|_| is_first)
            .or(self.presets[index].settings.get("architecture"))
            .is_some_and(|it| it == "primary")
    }

    fn read_box(&mut self, index: usize) {
        let (preset, words) = (self.presets[index], split_words(self.name(index)));
        // A service archives old data in the background, and a user's request doesn't wait for that.
        let is_archive = preset.behavior == Store
            && WORDS.archives.is_among(&words)
            && self.whole_stores().count() > 1
            && self
                .ends
                .iter()
                .all(|it| it.1 != index || self.presets[it.0].behavior == Service);
        let is_alone = self
            .presets
            .iter()
            .all(|it| matches!(it.part, None | Some(StorePart::Detail)));
        // A part keeps what its label says about the whole store.
        let named = preset
            .part
            .and_then(|_| guess_kind(self.name(index)))
            .unwrap_or(preset);
        let is_undecided = self
            .drawing
            .boxes
            .iter()
            .all(|it| !it.settings.contains_key("architecture"));
        let has_rules = self.has_limiter_rules(index);
        let count = stated_count(self.name(index));
        let is_drawn = |name: &str| self.drawn_parts.iter().any(|it| it.name == name);
        let is_leader = preset.part == Some(StorePart::Leader);
        if is_leader && is_undecided && named.behavior == Cache {
            self.drawing.boxes[index].make_cache_primary();
        }
        let settings = &mut self.drawing.boxes[index].settings;
        // Only its replicas made this box a leader, so nothing suggests an election.
        if is_leader
            && is_undecided
            && (named.part == Some(StorePart::Shard) || named.name == Store.word())
            && !is_drawn("raft")
        {
            settings.set("architecture", "primary");
        }
        if preset.part.is_some()
            && is_undecided
            && matches!(named.name.as_str(), "raft" | "sql")
            && preset.part != Some(StorePart::Replica)
        {
            settings.set("architecture", &named.settings["architecture"]);
        }
        if is_archive || has_rules {
            settings.set(HOLDS_SETTING, "other");
        }
        if named.name == Store.word() && WORDS.in_memory.is_among(&words) {
            match is_drawn("write-ahead log") {
                true => settings.set("sstables", "off"),
                false => settings.set("durability", "memory"),
            }
            let spans_nodes = |it: &&PartSpec| {
                matches!(it.group.as_str(), "Partitioning" | "Replication") && !it.is_built_in
            };
            if is_alone
                && !WORDS.distribution.is_among(&words)
                && !self.drawn_parts.iter().any(spans_nodes)
            {
                settings.set("nodes", "1");
            }
        }
        let has_machines = !matches!(preset.behavior, Client | Balancer)
            && preset.part.is_none()
            && !["managed", "scope"]
                .iter()
                .any(|it| preset.settings.contains_key(*it));
        if let Some(count) = count.filter(|it| has_machines && (2..=STATED_NODES_MAX).contains(it))
        {
            settings.set("nodes", count.to_string());
        }
        self.read_cache_policy(index, &words);
    }

    /// Returns whether a box has a limiter's rules, while another has its counts.
    fn has_limiter_rules(&self, index: usize) -> bool {
        let names_rules = |it: usize| {
            let words = split_words(self.name(it));
            WORDS.limiter_rules.is_among(&words)
                && !WORDS.counters.is_among(&words)
                && !mentions(&words, "count")
        };
        let calls = || {
            self.ends.iter().filter(|it| {
                self.presets[it.0].behavior == Limiter && self.presets[it.1].behavior.holds_values()
            })
        };
        names_rules(index)
            && calls()
                .any(|own| own.1 == index && calls().any(|it| it.0 == own.0 && !names_rules(it.1)))
    }

    /// A follower that forwards requests to its leader takes writes too, and doesn't answer reads itself.
    fn read_forwarding(&mut self, index: usize) {
        let ((follower, leader), label) = (self.ends[index], self.label(index));
        if self.presets[follower].part != Some(StorePart::Replica)
            || !matches!(self.presets[leader].part, None | Some(StorePart::Leader))
            || self.presets[leader].behavior != Store
            || !WORDS.forwards.is_in(label)
        {
            return;
        }
        let forwards_reads = WORDS.reads.is_in(label) || !WORDS.writes.is_in(label);
        for (arrow, &(from, to)) in self.drawing.arrows.iter_mut().zip(&self.ends) {
            if to == follower && self.presets[from].behavior != Store {
                arrow.settings.set_default("operations", "all");
                if forwards_reads {
                    arrow.settings.set("read", "default");
                }
            }
        }
    }

    /// Adds a client to a drawing that shows nothing but the nodes of a store.
    fn add_missing_client(&mut self) -> Option<String> {
        let first = |part| self.presets.iter().position(|it| it.part == Some(part));
        let entry =
            self.drawing.boxes[first(StorePart::Leader).or(first(StorePart::Node))?].clone();
        let id = Client.word();
        if self.ends.is_empty()
            || self.presets.iter().any(|it| it.part.is_none())
            || self.drawing.box_index(id).is_some()
        {
            return None;
        }
        self.drawing.add_box(id, id, &[]);
        self.drawing.add_arrow(id, &entry.id, &[]);
        Some(format!(
            "Nothing sends requests, so a client was added that calls {}.",
            excerpt(entry.name())
        ))
    }

    fn read_cache_policy(&mut self, index: usize, words: &[String]) {
        for (phrases, policy) in [
            (&WORDS.write_behind, "behind"),
            (&WORDS.write_through, "through"),
        ] {
            if self.presets[index].name == Cache.word() && phrases.is_among(words) {
                self.drawing.boxes[index].settings.set("policy", policy);
            }
        }
    }

    fn read_arrow(&mut self, index: usize) {
        let ((from, to), words) = (self.ends[index], split_words(self.label(index)));
        let (source, target) = (self.presets[from], self.presets[to]);
        let is_async = WORDS.does_not_wait.is_among(&words);
        self.read_cache_policy(from, &words);
        // On an arrow into a cache, "write back" usually means filling it after a miss.
        if WORDS.write_through.is_among(&words) {
            self.read_cache_policy(to, &words);
        }
        if self.has_primary(from) && target.part == Some(StorePart::Replica) {
            let settings = &mut self.drawing.boxes[from].settings;
            let copies = settings
                .get("write")
                .and_then(|it| it.parse::<usize>().ok())
                .unwrap_or(1);
            let is_first = !self.ends[..index].contains(&(from, to));
            if is_first && (is_async || WORDS.synchronous.is_among(&words) || words == ["sync"]) {
                settings.set("write", (copies + usize::from(!is_async)).to_string());
            }
        }
        let is_pull = (source.behavior, target.behavior) == (Worker, Queue) && words.is_empty();
        let is_answer = self.ends[..index].contains(&(to, from))
            && WORDS.replies.is_among(&words[..words.len().min(1)]);
        // A server that reads a cache usually invalidates it too, but not if a worker keeps it current.
        let only_reads = target.behavior == Cache
            && WORDS.reads.is_among(&words)
            && !WORDS.writes.is_among(&words)
            && self
                .ends
                .iter()
                .any(|it| it.1 == to && it.0 != from && self.presets[it.0].behavior == Worker);
        let settings = &mut self.drawing.arrows[index].settings;
        if only_reads && source.behavior == Service {
            settings.set("operations", "reads");
        }
        if is_answer || is_pull && self.ends.contains(&(to, from)) {
            settings.set("reply", "on");
        } else if is_async
            && source.behavior == Service
            && target.part.is_none()
            && target.behavior != Queue
        {
            settings.set("async", "on");
        } else if !is_async
            && WORDS.waits.is_among(&words)
            && matches!(source.behavior, Client | Service | Balancer)
        {
            settings.remove("async");
        }
    }

    /// Gives the reads and the writes to the arrows that name them. A lone "POST" is only an example, so it limits nothing.
    fn divide_operations(&mut self, source: usize) {
        let preset = self.presets[source];
        let routes =
            matches!(preset.behavior, Client | Balancer) || preset.settings.contains_key("calls");
        let is_branch = |&index: &usize| {
            let (from, to) = self.ends[index];
            let target = self.presets[to];
            from == source
                && !suggests_data(self.label(index))
                && !suggests_data(self.name(to))
                && match target.behavior {
                    Service => routes,
                    Store => {
                        (routes || preset.behavior == Service)
                            && matches!(target.part, None | Some(StorePart::Replica))
                    }
                    _ => false,
                }
        };
        let branches = Vec::from_iter((0..self.ends.len()).filter(is_branch).map(|index| {
            let label = self.label(index);
            let to = self.ends[index].1;
            let name = if self.presets[to].behavior == Service {
                self.name(to)
            } else {
                ""
            };
            let reads = WORDS.reads.is_in(label) || WORDS.read_services.is_in(name);
            let writes = WORDS.writes.is_in(label) || WORDS.write_services.is_in(name);
            (
                index,
                (reads != writes).then_some(if reads { "reads" } else { "writes" }),
            )
        }));
        for &(index, own) in &branches {
            let has_other = branches.iter().any(|it| it.1 != own && it.1.is_some());
            if let Some(operations) = own.filter(|_| has_other) {
                let arrow = &mut self.drawing.arrows[index];
                arrow.settings.set("operations", operations);
            }
        }
    }

    /// Connects a replica that no store points to with the store that it most likely copies.
    fn connect_replica(&mut self, index: usize) -> Option<String> {
        let touches_store = self.ends.iter().any(|&(from, to)| {
            [from, to].contains(&index)
                && [from, to]
                    .iter()
                    .all(|&it| self.presets[it].behavior == Store)
        });
        let has_leader = self.presets.iter().any(|it| {
            matches!(
                it.part,
                Some(StorePart::Leader | StorePart::Node | StorePart::Shard)
            )
        });
        if self.presets[index].part != Some(StorePart::Replica)
            || touches_store
            || has_leader
            || self.whole_stores().count() < 2
        {
            return None;
        }
        let words = |it: usize| split_words(self.name(it));
        let own = words(index);
        let unmanaged = self
            .whole_stores()
            .filter(|&it| !self.presets[it].settings.contains_key("managed"));
        let primary = unmanaged.max_by_key(|&it| {
            let shared = words(it).iter().filter(|it| own.contains(it)).count();
            (
                self.presets[it].settings.contains_key("partitions"),
                shared,
                core::cmp::Reverse(it.abs_diff(index)),
            )
        })?;
        let [from, to] = [primary, index].map(|it| self.drawing.boxes[it].clone());
        self.drawing.add_arrow(&from.id, &to.id, &[]);
        Some(format!(
            "No arrow says which store {} copies, so one was added from {}.",
            excerpt(to.name()),
            excerpt(from.name())
        ))
    }
}
