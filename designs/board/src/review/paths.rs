//! Asks for each operation's path, and makes the arrows carry exactly the paths that the user gives.
//!
//! A path lists boxes in the order in which a request reaches them. Each is called by the nearest earlier box that has an
//! arrow to it, so "api, cache, db" can mean a cache beside the API or in front of the database, as it is drawn.

use kvorum_design::BehaviorKind::{Cache, Client, Limiter, Queue, Store};
use kvorum_design::{
    BoxIndex, DataRole, DesignDrawing, DesignGraph, DrawnArrow, DrawnBox, FlowStep, HOLDS_SETTING,
    NO_OPERATIONS, SettingsByName, StorePart, arrows_of_steps, find_preset,
};

use super::draft::{ReviewDraft, main_operations};
use super::holders::OTHER_DATA;
use super::records::{AnswerChoice, AnswerField};
use super::subject::{ALTERED, is_assumed, mark_value, problem_of};
use crate::scenario;

/// The ID of a client that the drawing lacks, as the design's reader names it.
const ADDED_CLIENTS: [&str; 3] = ["client", "caller", "sender"];
/// The most calls that the description of a path names.
const DESCRIBED_CALLS_MAX: usize = 8;
/// The most characters of a box's name in that description.
const DESCRIBED_NAME_CHARACTERS_MAX: usize = 28;

/// Finds a drawn box by its ID or its label.
pub(super) fn find_drawn_box(drawing: &DesignDrawing, name: &str) -> Result<usize, String> {
    let has_name = |it: &DrawnBox| {
        [&it.id, it.name()]
            .iter()
            .any(|it| it.eq_ignore_ascii_case(name))
    };
    drawing
        .box_index(name)
        .or(drawing.boxes.iter().position(has_name))
        .ok_or_else(|| {
            let ids = Vec::from_iter(drawing.boxes.iter().map(|it| it.id.as_str()));
            format!("there is no box {name:?}; use one of: {}", ids.join(", "))
        })
}

/// Returns the calls of one box. A write's confirmed path keeps the user's order, although a run updates its caches last.
fn ordered_arrows(graph: &DesignGraph, operation: usize, index: BoxIndex) -> Vec<usize> {
    let operation = &graph.operations[operation];
    let mut arrows = arrows_of_steps(&operation.flows[index]);
    if !operation.is_read()
        && arrows.iter().all(|&it| {
            graph.arrows[it]
                .options
                .operations
                .contains(&operation.name)
        })
        && operation.flows[index]
            .iter()
            .any(|it| matches!(it, FlowStep::UpdateCache(..)))
    {
        arrows.sort_unstable();
    }
    arrows
}

pub(super) fn is_reordered(graph: &DesignGraph, operation: usize) -> bool {
    graph.reached_boxes(operation).into_iter().any(|it| {
        ordered_arrows(graph, operation, it)
            != arrows_of_steps(&graph.operations[operation].flows[it])
    })
}

/// Returns the client to which a box delivers a write, such as the recipient of a message.
fn find_recipient(graph: &DesignGraph, operation: usize, index: BoxIndex) -> Option<&str> {
    let operation = &graph.operations[operation];
    let arrows = graph
        .drawing
        .arrows
        .iter()
        .filter(|it| graph.find_box(&it.from) == Some(index));
    let recipient = arrows.filter_map(|it| graph.find_box(&it.to)).find(|&to| {
        graph.boxes[to].kind() == Client && operation.clients.iter().all(|it| it.0 != to)
    })?;
    (!operation.is_read() && operation.flows[index].is_empty())
        .then(|| graph.boxes[recipient].name())
}

/// Returns the arrows that an operation follows, in the order of its steps.
fn followed_arrows(graph: &DesignGraph, position: usize) -> Vec<usize> {
    let operation = &graph.operations[position];
    let onward = |index: BoxIndex| ordered_arrows(graph, position, index).into_iter().rev();
    let mut waiting = Vec::from_iter(operation.clients.iter().rev().flat_map(|it| onward(it.0)));
    let mut followed = Vec::new();
    while let Some(arrow) = waiting.pop() {
        if !followed.contains(&arrow) {
            followed.push(arrow);
            waiting.extend(onward(graph.arrows[arrow].to));
        }
    }
    followed
}

/// Returns a name without its description in parentheses, and cuts a long one.
fn shorten_name(name: &str) -> String {
    let name = name.split(" (").next().unwrap_or(name);
    match name.char_indices().nth(DESCRIBED_NAME_CHARACTERS_MAX) {
        Some((end, _)) => format!("{}...", name[..end].trim_end()),
        None => name.to_owned(),
    }
}

/// Describes a path, as in "Users → API → Cache; API → Database". It leaves out further calls to a box that it has named.
pub(super) fn describe_path(graph: &DesignGraph, operation: usize) -> String {
    let (mut text, mut last, mut named) = (String::new(), None, Vec::new());
    for arrow in followed_arrows(graph, operation) {
        let (target, call) = (graph.target(arrow), &graph.arrows[arrow]);
        let nodes = Vec::from_iter(target.drawn_nodes.iter().map(|it| shorten_name(&it.name)));
        let name = match shorten_name(target.name()) {
            name if call.options.read_level == "replica"
                && graph.operations[operation].is_read() =>
            {
                format!("a replica of {name}")
            }
            name if target.common.label.is_empty() && !nodes.is_empty() => match nodes.len() {
                1 | 2 => format!("{name} ({})", nodes.join(", ")),
                count => format!("{name} ({} and {} more)", nodes[0], count - 1),
            },
            name => name,
        };
        if named.contains(&name) {
            continue;
        }
        if named.len() < DESCRIBED_CALLS_MAX {
            if last.replace(call.to) != Some(call.from) {
                text += &format!("; {}", shorten_name(graph.source(arrow).name()));
            }
            text += &format!(" → {name}");
            text.extend(
                find_recipient(graph, operation, call.to)
                    .map(|it| format!(" → {}", shorten_name(it))),
            );
        }
        named.push(name);
    }
    if named.len() > DESCRIBED_CALLS_MAX {
        text += &format!("; and {} more", named.len() - DESCRIBED_CALLS_MAX);
    }
    text.trim_start_matches("; ").to_owned()
}

/// One call on a path, from and to a drawn box.
type PathCall = [String; 2];

/// Converts between paths and the calls of a drawing. There is no graph if the drawing can't run yet.
struct PathReader<'a> {
    drawing: &'a DesignDrawing,
    graph: Option<&'a DesignGraph>,
}

impl PathReader<'_> {
    /// Returns whether two drawn boxes are the same, or belong to the same store.
    fn are_one(&self, first: &str, second: &str) -> bool {
        first == second
            || self.graph.is_some_and(|it| {
                it.find_box(first)
                    .is_some_and(|index| it.find_box(second) == Some(index))
            })
    }

    fn preset(&self, id: &str) -> Option<&'static kvorum_design::BoxPreset> {
        find_preset(&self.drawing.boxes[self.drawing.box_index(id)?].kind)
    }

    fn kind(&self, id: &str) -> kvorum_design::BehaviorKind {
        self.preset(id).map_or(Client, |it| it.behavior)
    }

    fn carries_data(&self, [_, to]: &PathCall) -> bool {
        matches!(self.kind(to), Store | Cache | Queue)
    }

    fn connects(&self, arrow: &DrawnArrow, from: &str, to: &str) -> bool {
        self.are_one(&arrow.from, from) && self.are_one(&arrow.to, to)
    }

    /// Returns whether calls to two boxes are the same. Reading a primary's replica differs from reading the primary.
    fn is_same_target(&self, first: &str, second: &str) -> bool {
        self.are_one(first, second) && self.is_read_replica(first) == self.is_read_replica(second)
    }

    fn leads(&self, id: &str) -> bool {
        let boxes = self.graph.iter().flat_map(|it| &it.boxes);
        boxes
            .flat_map(|it| &it.drawn_nodes)
            .any(|it| it.id == id && it.leads)
    }

    fn is_read_replica(&self, id: &str) -> bool {
        let has_leader = self
            .graph
            .and_then(|it| Some(&it.boxes[it.find_box(id)?]))
            .is_some_and(|it| it.drawn_nodes.iter().any(|it| it.leads));
        has_leader
            && self
                .preset(id)
                .is_some_and(|it| it.part == Some(StorePart::Replica))
    }

    /// Returns the calls that an operation makes as the drawing stands.
    fn current_calls(&self, name: &str) -> Vec<PathCall> {
        let position = |it: &DesignGraph| it.operations.iter().position(|it| it.name == name);
        let Some((graph, operation)) = self.graph.zip(self.graph.and_then(position)) else {
            return Vec::new();
        };
        let drawn_id = |index: BoxIndex, is_replica: bool| {
            let each = &graph.boxes[index];
            let ids = [&each.id]
                .into_iter()
                .chain(each.drawn_nodes.iter().map(|it| &it.id))
                .chain(&each.parts);
            let drawn = ids.filter(|it| self.preset(it).is_some());
            drawn
                .min_by_key(|it| self.is_read_replica(it) != is_replica)
                .unwrap_or(&each.id)
                .clone()
        };
        let arrows = followed_arrows(graph, operation)
            .into_iter()
            .map(|it| &graph.arrows[it]);
        arrows
            .map(|it| {
                [
                    drawn_id(it.from, false),
                    drawn_id(it.to, it.options.read_level == "replica"),
                ]
            })
            .collect()
    }

    /// Returns whether the runs reach the same caches, queues and stores as these calls do, in the same order.
    fn follows(&self, name: &str, calls: &[PathCall]) -> bool {
        let [wanted, actual] = [calls, &self.current_calls(name)].map(|calls| {
            let mut targets = Vec::new();
            for [_, to] in calls.iter().filter(|it| self.carries_data(it)) {
                let index = self.graph.and_then(|it| it.find_box(to));
                targets.extend(index.filter(|it| !targets.contains(it)));
            }
            targets
        });
        wanted == actual
    }

    fn current_path(&self, name: &str) -> String {
        let mut ids = Vec::new();
        for id in self.current_calls(name).concat() {
            ids.extend((self.preset(&id).is_some() && !ids.contains(&id)).then_some(id));
        }
        // A further sender goes before the boxes that it calls, because a client at the end is a recipient.
        let senders = ids
            .iter()
            .rev()
            .take_while(|it| self.kind(it) == Client)
            .count();
        if let Some(rest) = ids.get_mut(1..).filter(|it| senders <= it.len()) {
            rest.rotate_right(senders);
        }
        if ids.is_empty() {
            NO_OPERATIONS.to_owned()
        } else {
            ids.join(",")
        }
    }

    fn parse_calls(&self, path: &str, is_read: bool) -> Result<Vec<PathCall>, String> {
        let mut ids = Vec::<&str>::new();
        for name in path
            .split(',')
            .map(str::trim)
            .filter(|it| !it.is_empty() && path != NO_OPERATIONS)
        {
            ids.push(&self.drawing.boxes[find_drawn_box(self.drawing, name)?].id);
        }
        if ids.first().is_some_and(|it| self.kind(it) != Client) {
            ids.splice(
                ..0,
                ADDED_CLIENTS.into_iter().find(|it| self.kind(it) == Client),
            );
        }
        let is_drawn = |from: &str, to: &str| {
            self.drawing
                .arrows
                .iter()
                .any(|it| self.connects(it, from, to))
        };
        let mut calls = Vec::<PathCall>::new();
        for (position, &to) in ids
            .iter()
            .enumerate()
            .filter(|it| self.kind(it.1) != Client)
        {
            // Only a worker that records a status returns to an earlier box.
            let is_repeated = ids[..position].iter().any(|it| self.are_one(it, to));
            if is_repeated
                && (is_read || self.kind(to) != Store || self.are_one(ids[position - 1], to))
            {
                continue;
            }
            let callers = || {
                ids[..position]
                    .iter()
                    .copied()
                    .rev()
                    .filter(|it| !(is_read && self.kind(it) == Store))
            };
            let caller = callers()
                .find(|&it| is_drawn(it, to) || is_drawn(to, it) && self.kind(it) != Cache);
            let caller = caller.or(callers().find(|it| {
                !self.kind(it).holds_values()
                    || self.kind(it) == Store && !self.kind(to).holds_values()
            }));
            // A follower that passes a request on to its leader doesn't answer it.
            let leader = ids
                .get(position + 1)
                .filter(|it| self.is_read_replica(to) && self.are_one(it, to) && self.leads(it));
            calls.extend(caller.map(|from| [from, leader.unwrap_or(&to)].map(str::to_owned)));
        }
        // A client at the end of a path is its recipient.
        let last = ids.iter().rposition(|it| self.kind(it) != Client);
        let senders = &ids[..last.map_or(0, |it| it + 1)];
        // Servers that are drawn side by side all make the calls that one of them makes.
        for [from, to] in calls.clone() {
            let twins = senders.iter().filter(|&&it| {
                !self.are_one(it, &from) && self.kind(it) == self.kind(&from) && is_drawn(it, &to)
            });
            let callers_of = |id: &str| {
                Vec::from_iter(
                    calls
                        .iter()
                        .filter(|it| it[1] == id)
                        .map(|it| it[0].clone()),
                )
            };
            let twins = Vec::from_iter(twins.filter(|it| callers_of(it) == callers_of(&from)));
            calls.extend(twins.into_iter().map(|&it| [it.to_owned(), to.clone()]));
        }
        if calls.is_empty() && !ids.is_empty() {
            return Err(
                "a path needs a box after its client; name more boxes, or answer none".to_owned(),
            );
        }
        Ok(calls)
    }

    /// Returns the drawing in which each arrow carries exactly the operations that make its call. With
    /// `keeps_holds`, an answer has said which stores have the values, so a path doesn't overrule that.
    fn pin_calls(&self, paths: &[(&str, Vec<PathCall>)], keeps_holds: bool) -> DesignDrawing {
        let mut drawing = self.drawing.clone();
        let calls = Vec::from_iter(paths.iter().flat_map(|it| &it.1));
        let makes = |arrow: &DrawnArrow, [from, to]: &PathCall| {
            self.are_one(&arrow.from, from) && self.is_same_target(&arrow.to, to)
        };
        for call @ [from, to] in &calls {
            if drawing.box_index(from).is_none() {
                drawing.add_box(from, "client", &[]);
            }
            if drawing.arrows.iter().any(|it| makes(it, call)) {
                continue;
            }
            match drawing
                .arrows
                .iter_mut()
                .find(|it| self.connects(it, to, from) && !calls.iter().any(|call| makes(it, call)))
            {
                Some(pull) => (pull.from, pull.to) = (from.clone(), to.clone()),
                // A cache's shards are one box only while they have the same callers.
                None if self.kind(to) == Cache => {
                    for shard in self
                        .drawing
                        .boxes
                        .iter()
                        .filter(|it| self.are_one(&it.id, to))
                    {
                        drawing.add_arrow(from, &shard.id, &[]);
                    }
                }
                None => drawing.add_arrow(from, to, &[]),
            }
        }
        for arrow in drawing
            .arrows
            .iter_mut()
            .filter(|it| !self.are_one(&it.from, &it.to))
        {
            let names = Vec::from_iter(
                paths
                    .iter()
                    .filter(|it| it.1.iter().any(|call| makes(arrow, call)))
                    .map(|it| it.0),
            );
            // A user waits for a reply, even if the connection is drawn with dashes.
            arrow.settings.retain(|name, _| {
                names.is_empty()
                    || name != "reply" && (name != "async" || self.kind(&arrow.from) != Client)
            });
            let list = if names.is_empty() {
                NO_OPERATIONS.to_owned()
            } else {
                names.join(", ")
            };
            arrow.settings.set("operations", list);
        }
        // A box writes to its targets in the order of its arrows.
        drawing.arrows.sort_by_cached_key(|arrow| {
            calls
                .iter()
                .position(|it| makes(arrow, it))
                .unwrap_or(usize::MAX)
        });
        for drawn in drawing
            .boxes
            .iter_mut()
            .filter(|drawn| calls.iter().any(|it| it.contains(&drawn.id)))
        {
            drawn.settings.remove("operations");
            // A limiter can read its rules from one box, and keep its count in another.
            let has_rules = calls.iter().any(|[from, to]| {
                *to == drawn.id
                    && self.kind(from) == Limiter
                    && calls.iter().any(|it| {
                        it[0] == *from && it[1] != *to && self.kind(&it[1]).holds_values()
                    })
            });
            let is_kept = keeps_holds && self.kind(&drawn.id) == Store;
            if !has_rules && !is_kept {
                (drawn.settings).retain(|name, value| name != HOLDS_SETTING || value != OTHER_DATA);
            }
            if self
                .preset(&drawn.id)
                .is_some_and(|it| it.settings.contains_key("operations"))
            {
                drawn.settings.set("operations", "all");
            }
        }
        drawing
    }
}

/// Overrules the guess that a store has other data, if a write's path has no other store.
fn settle_homes(drawing: &mut DesignDrawing) {
    let Ok(graph) = drawing.read() else { return };
    for position in graph.writes() {
        let write = &graph.operations[position];
        let mut stores = graph.reached_boxes(position);
        stores.retain(|&it| {
            graph.boxes[it].kind() == Store && write.roles[it] != DataRole::Consulted
        });
        if stores.iter().all(|&it| write.roles[it] != DataRole::Home) {
            for drawn in drawing
                .boxes
                .iter_mut()
                .filter(|drawn| stores.iter().any(|&it| graph.boxes[it].id == drawn.id))
            {
                drawn.settings.set(HOLDS_SETTING, "all");
            }
        }
    }
}

impl ReviewDraft<'_> {
    /// Applies the given paths, and removes the questions in `kinds` about boxes that no path has.
    pub(super) fn ask_paths(
        &mut self,
        kinds: &mut Vec<AnswerField>,
    ) -> Result<Vec<AnswerField>, String> {
        let (drawing, before) = (self.document.drawing.clone(), self.subject().ok());
        let reader = PathReader {
            drawing: &drawing,
            graph: before.as_ref().map(|it| &it.graph),
        };
        let operations = match reader.graph {
            Some(graph) => graph.operations.clone(),
            None if drawing.operations.is_empty() => {
                main_operations(problem_of(&drawing)).read_operations()?
            }
            None => drawing.read_operations()?,
        };
        let (mut paths, mut stated, mut is_changed) = (Vec::new(), Vec::new(), false);
        for operation in &operations {
            let (name, key) = (operation.name.as_str(), format!("path.{}", operation.name));
            let (given, current) = (self.answers.remove(&key), reader.current_path(name));
            stated.push(
                given.is_some() || self.sketch().is_none() && !is_assumed(&drawing, &key, &current),
            );
            let corrected = given
                .filter(|it| *it != current)
                .map(|it| reader.parse_calls(&it, operation.is_read()));
            is_changed |= corrected.is_some();
            paths.push((
                name,
                corrected
                    .unwrap_or_else(|| Ok(reader.current_calls(name)))
                    .map_err(|it| format!("{key}: {it}"))?,
            ));
        }
        if is_changed {
            self.document.drawing = reader.pin_calls(&paths, self.is_undecided());
            settle_homes(&mut self.document.drawing);
            let has_data = |calls: &[PathCall]| calls.iter().any(|it| reader.carries_data(it));
            if !paths.iter().all(|it| has_data(&it.1)) {
                self.document.drawing.workload.remove("reads");
            }
        }
        let (drawing, after) = (self.document.drawing.clone(), self.subject().ok());
        let reader = PathReader {
            drawing: &drawing,
            graph: after.as_ref().map(|it| &it.graph),
        };
        let described = scenario::find(problem_of(&drawing)).map_or(&[][..], |it| &it.operations);
        let (mut fields, mut altered) = (Vec::new(), Vec::new());
        for (position, (&(name, ref calls), is_stated)) in paths.iter().zip(stated).enumerate() {
            let (key, path) = (format!("path.{name}"), reader.current_path(name));
            let is_altered = is_stated && !reader.follows(name, calls);
            altered.extend(is_altered.then_some(name));
            let is_stated = is_stated && !is_altered;
            let remark = if is_altered {
                " (the closest path that Kvorum can run)"
            } else {
                ""
            };
            mark_value(&mut self.document.drawing, &key, &path, is_stated);
            let label = described
                .iter()
                .find(|it| it.name == name)
                .map_or(name.to_owned(), |it| format!("{name} ({})", it.about));
            let boxes = drawing
                .boxes
                .iter()
                .map(|it| AnswerChoice::new(&it.id, it.name()))
                .collect();
            let text = reader
                .graph
                .map(|it| describe_path(it, position))
                .filter(|it| !it.is_empty());
            fields.push(AnswerField {
                text: text.unwrap_or("No path is drawn.".to_owned()) + remark,
                ..AnswerField::new(&key, &label, &path, is_stated, boxes)
            });
        }
        if !altered.is_empty() {
            self.document
                .drawing
                .review
                .set(ALTERED, altered.join(", "));
        }
        let ids = Vec::from_iter(fields.iter().flat_map(|it| it.value.split(',')));
        kinds.retain(|field| {
            field.is_stated
                || after.is_none()
                || ids
                    .iter()
                    .any(|it| field.name.strip_suffix(".kind") == Some(it))
        });
        Ok(fields)
    }
}
