//! The edits that the search for a fix tries.

use core::ops::RangeInclusive;

use kvorum_design::BehaviorKind::{self, Cache, Client, Queue, Service, Store, Worker};
use kvorum_design::{
    AvailableTo, DesignDrawing, DesignGraph, DrawnBox, GraphBox, OperationEffect, PartChange,
    PartSpec, ServiceClaim, StoreArchitecture, StoreClaim, SystemClaim, SystemGuarantee,
    WrittenSettings, find_preset, part_table,
};

use super::counts::round_time_down;
use super::record::{DrawingEdits, EditedPlace};
use crate::choice::{EditPrice, design_choices};
use crate::scripts::format_seconds;

/// The sizes of edits, which add up. One part is smaller than two settings, and those are smaller than moving an arrow.
pub(super) const SETTING_SIZE: u32 = 2;
const PART_SIZE: u32 = 3;
pub(super) const NODES_SIZE: u32 = 3;
const ARROW_SIZE: u32 = 5;
const LAST_RESORT_SIZE: u32 = 50;

/// The settings that don't carry over to another architecture.
const PROTOCOL_SETTINGS: &str = "conflict sloppy minreplicas read write vnodes placement purge grace writers leasereads fsync evenzones failfast";
/// The `route` with which a choice takes its own box off the paths.
const AROUND_CACHE: &str = "around-cache";
/// The `route` with which a choice sends its own box's misses to the main store.
const BEHIND_CACHE: &str = "behind-cache";
/// The fewest replicas that have a majority while one is down.
const MAJORITY_REPLICAS_MIN: usize = 3;
/// The counts that a choice's edit never lowers.
const COUNTS: [&str; 3] = ["nodes", "zones", "replication"];

fn parse_edit(text: &str) -> WrittenSettings {
    let pairs = text.split(' ').filter_map(|it| it.split_once('='));
    pairs
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .collect()
}

/// Returns the edits whose values depend on the claim. Another goal may ask for a `retention`, in seconds.
fn edits_for_claim(
    guarantee: SystemGuarantee,
    retention: Option<f64>,
) -> Vec<(&'static [BehaviorKind], String)> {
    let ttl = |seconds: f64| format!("ttl={}", format_seconds(seconds));
    let ttl_below = |seconds: f64| ttl(round_time_down(seconds));
    let setting = match guarantee {
        SystemGuarantee::Fresh(limit) if limit > 0.0 => {
            return vec![(&[Cache], ttl_below(limit / 2.0))];
        }
        SystemGuarantee::Expires(limit) => {
            let required = retention.filter(|&it| it < limit).map(ttl);
            return vec![
                (
                    &[Store],
                    required.unwrap_or_else(|| ttl_below(limit * 0.95)),
                ),
                (&[Store, Cache], ttl_below(limit * 0.4)),
            ];
        }
        SystemGuarantee::Store(StoreClaim("join")) => {
            return vec![(&[Store], "partitions=1024".to_owned())];
        }
        SystemGuarantee::Retained(time) if time.is_finite() => ttl(time),
        // The margin leaves the consumer time to catch up.
        SystemGuarantee::Service(ServiceClaim::Delivered(outage)) => format!(
            "stream.retention={}",
            format_seconds(outage + outage.clamp(60.0, 86_400.0))
        ),
        SystemGuarantee::Service(ServiceClaim::Atomic) => "transactions.recovery=on".to_owned(),
        SystemGuarantee::Service(ServiceClaim::IndexConverges) => "index.scope=global".to_owned(),
        SystemGuarantee::Service(ServiceClaim::IndexIsFresh) => "index.scope=local".to_owned(),
        SystemGuarantee::Service(ServiceClaim::NeverTorn) => "blobs.manifest=last".to_owned(),
        SystemGuarantee::Service(ServiceClaim::Migrated) => "migration.method=stream".to_owned(),
        _ => return Vec::new(),
    };
    vec![
        (&[Store], setting.clone()),
        (&[Store], format!("architecture=raft {setting}")),
    ]
}

/// The drawings to try next, each with the size of its edit.
struct EditList<'a> {
    base: &'a DrawingEdits,
    graph: &'a DesignGraph,
    drawings: Vec<(u32, DrawingEdits)>,
}

impl EditList<'_> {
    fn add(&mut self, size: u32, all: impl IntoIterator<Item = DrawingEdits>) {
        for edits in all {
            if (self.drawings.iter()).all(|it| it.1.drawing() != edits.drawing()) {
                let parts = size_in_parts(self.base.drawing(), edits.drawing());
                self.drawings.push((size.max(parts), edits));
            }
        }
    }

    /// Undoes each choice that has one of these prices, if the claim is worth that.
    fn undo_choices(&mut self, size: u32, claim: &SystemClaim, prices: RangeInclusive<EditPrice>) {
        use EditPrice::{Consistency, Leader};
        use SystemGuarantee::{Available, EvenLoad, FewVersions, Latency};
        let (base, graph) = (self.base, self.graph);
        let is_worthwhile = |price| match (price, claim.guarantee) {
            (
                Consistency | Leader,
                Available(AvailableTo::BothSides)
                | Latency(_)
                | SystemGuarantee::Store(StoreClaim("writable")),
            )
            | (Consistency, Available(_) | EvenLoad(_) | FewVersions(_)) => true,
            _ => !matches!(price, Consistency | Leader),
        };
        // An edit of a service only corrects it. A claim that needs one has its own edit, which turns it on.
        let is_set = |name: &str| graph.boxes.iter().any(|it| it.settings.contains_key(name));
        let is_offered = |name: &String| {
            name.split_once('.')
                .is_none_or(|(service, _)| is_set(service))
        };
        let mut choices = Vec::from_iter(design_choices().iter().filter(|it| {
            it.price
                .is_some_and(|it| prices.contains(&it) && is_worthwhile(it))
                && it.safe.keys().all(is_offered)
        }));
        choices.sort_by_key(|it| it.price);
        for choice in choices {
            let narrow = narrow_read_level(graph, claim, &choice.safe);
            for edit in narrow.iter().chain([&choice.safe]) {
                let suits = |it: &GraphBox| choice.may_fix(graph, it);
                let all = change_settings(base, graph, &suits, edit);
                // The parts that come with another architecture are one decision.
                match choice.price {
                    Some(Leader) => self.drawings.extend(all.into_iter().map(|it| (size, it))),
                    _ => self.add(size, all),
                }
            }
        }
    }

    /// Lowers each store's number of replicas to the one that `choose` returns for it.
    fn remove_replicas(&mut self, choose: impl Fn(usize) -> usize) {
        let written = self.base.drawing();
        for each in &self.graph.boxes {
            let own = each.as_store().map_or(0, |it| it.replication);
            if own <= MAJORITY_REPLICAS_MIN || choose(own) == own {
                continue;
            }
            let (mut edits, count) = (self.base.clone(), choose(own).to_string());
            let has_line = |&it: &usize| written.boxes[it].settings.contains_key("replication");
            if let Some(position) = written.box_index(&each.id).filter(has_line) {
                edits.set(EditedPlace::Box(position), "replication", &count);
            } else if (edits.set_store_settings(&each.id, &[("replication", &count)])).is_err() {
                continue;
            }
            self.add(SETTING_SIZE, [edits]);
        }
    }
}

/// Returns the drawings to try against a counterexample, each with the size of its edit.
pub(super) fn candidates(
    base: &DrawingEdits,
    graph: &DesignGraph,
    claim: Option<&SystemClaim>,
    retention: Option<f64>,
) -> Vec<(u32, DrawingEdits)> {
    use EditPrice::{Availability, Consensus, Leader, Logic, Part};
    let drawings = Vec::new();
    let Some(claim) = claim else {
        return drawings;
    };
    let mut list = EditList {
        base,
        graph,
        drawings,
    };
    let set = |kinds: &[BehaviorKind], text: &str| {
        change_settings(
            base,
            graph,
            &|it| kinds.contains(&it.kind()),
            &parse_edit(text),
        )
    };
    list.add(SETTING_SIZE, change_indexes(base, graph));
    for (kinds, text) in edits_for_claim(claim.guarantee, retention) {
        list.add(SETTING_SIZE, set(kinds, &text));
    }
    list.undo_choices(SETTING_SIZE, claim, Logic..=Consensus);
    // An even number of replicas survives no more failures than one fewer does.
    list.remove_replicas(|it| it - usize::from(it.is_multiple_of(2)));
    let stores = graph.boxes.iter().filter_map(GraphBox::as_store);
    for count in stores
        .map(|it| it.replication)
        .filter(|it| it.is_multiple_of(2))
    {
        list.add(
            SETTING_SIZE,
            set(&[Store], &format!("replication={}", count + 1)),
        );
    }
    // A zone that is cut off can serve only the keys of which it has a replica.
    let zones = graph.boxes.iter().map(|it| it.zones().len()).max();
    if let Some(zones) = zones.filter(|&it| it > MAJORITY_REPLICAS_MIN) {
        let edit = format!("nodes={zones} zones={zones} replication={zones}");
        list.add(SETTING_SIZE, set(&[Store], &edit));
    }
    list.add(PART_SIZE, add_parts(base, graph));
    // An edit that gives up a guarantee comes after a part that does the same job.
    list.undo_choices(PART_SIZE, claim, Part..=Leader);
    list.add(ARROW_SIZE, reroute(base, graph).into_iter().map(|it| it.1));
    list.undo_choices(LAST_RESORT_SIZE, claim, Availability..=Availability);
    // Siblings would keep both of two claims on one key, such as two URLs for one short code.
    let mut effects = graph.operations.iter().map(|it| it.effect);
    if effects.any(|it| it == OperationEffect::Take) {
        (list.drawings).retain(|it| !adds_siblings(base.drawing(), it.1.drawing()));
    }
    list.drawings
}

/// Does the same for a load run. Those are slow, so this has only the edits that leave a store less to do or to wait for.
pub(super) fn candidates_for_load(
    base: &DrawingEdits,
    graph: &DesignGraph,
    claim: Option<&SystemClaim>,
) -> Vec<(u32, DrawingEdits)> {
    let drawings = Vec::new();
    let mut list = EditList {
        base,
        graph,
        drawings,
    };
    list.remove_replicas(|_| MAJORITY_REPLICAS_MIN);
    if let Some(claim) = claim {
        let prices = EditPrice::Consistency..=EditPrice::Leader;
        list.undo_choices(NODES_SIZE, claim, prices);
    }
    list.drawings
}

/// Returns an edit of the read level for only the read that a claim names, if the design has other reads.
fn narrow_read_level(
    graph: &DesignGraph,
    claim: &SystemClaim,
    edit: &WrittenSettings,
) -> Option<WrittenSettings> {
    let level = edit.get("read").filter(|_| edit.len() == 1)?;
    let (named, others): (Vec<_>, Vec<_>) =
        graph.reads().partition(|it| claim.operations.contains(it));
    let setting = |&it: &usize| {
        (
            format!("levels.{}", graph.operations[it].name),
            level.clone(),
        )
    };
    (!named.is_empty() && !others.is_empty()).then(|| named.iter().map(setting).collect())
}

pub(super) fn added_parts(old: &DesignDrawing, new: &DesignDrawing) -> Vec<&'static PartSpec> {
    let pairs = old.boxes.iter().zip(&new.boxes).filter(|it| it.0 != it.1);
    let changes = pairs.filter_map(|it| PartChange::from_settings(&it.0.settings, &it.1.settings));
    changes.flat_map(|it| it.added).collect()
}

/// Returns the size of an edit to the lists of parts. What a new part replaces doesn't count, but tuning it does.
fn size_in_parts(old: &DesignDrawing, new: &DesignDrawing) -> u32 {
    let size = |(old, new): (&DrawnBox, &DrawnBox)| {
        let change = PartChange::from_settings(&old.settings, &new.settings)?;
        let count = change.added.len().max(change.removed.len().min(1)) as u32;
        let names = new.settings.keys();
        let tuned = names.filter(|it| !old.settings.contains_key(*it)).count() as u32;
        (count > 0).then_some(PART_SIZE * count + tuned)
    };
    let pairs = old.boxes.iter().zip(&new.boxes);
    pairs.filter(|it| it.0 != it.1).filter_map(size).sum()
}

/// Returns the drawings in which an edit changes one box that it suits, and the one in which it changes them all.
fn change_settings(
    base: &DrawingEdits,
    graph: &DesignGraph,
    suits: &dyn Fn(&GraphBox) -> bool,
    edit: &WrittenSettings,
) -> Vec<DrawingEdits> {
    let (mut drawings, mut changed) = (Vec::new(), Vec::new());
    for each in graph.boxes.iter().filter(|it| suits(it)) {
        if let Some(drawing) = apply_to_box(base, graph, each, edit) {
            drawings.push(drawing);
            changed.push(each);
        }
    }
    if changed.len() > 1 {
        let step = |edits, each| apply_to_box(&edits, graph, each, edit).unwrap_or(edits);
        drawings.push(changed.into_iter().fold(base.clone(), step));
    }
    drawings
}

fn adds_siblings(old: &DesignDrawing, new: &DesignDrawing) -> bool {
    old.boxes.iter().zip(&new.boxes).any(|(old, new)| {
        let [before, after] = [old, new].map(|it| it.settings.get("conflict"));
        let change = PartChange::from_settings(&old.settings, &new.settings);
        before != after && after.is_some_and(|it| it == "siblings")
            || change.is_some_and(|it| it.added.iter().any(|it| it.name == "version vectors"))
    })
}

/// Applies an edit to a box, or one such as `route=await` to the first arrow that it suits, unless that changes nothing.
pub(crate) fn apply_edit(
    base: &DrawingEdits,
    graph: &DesignGraph,
    each: &GraphBox,
    edit: &WrittenSettings,
) -> Option<DrawingEdits> {
    match edit.get("route") {
        Some(name) if name == AROUND_CACHE => route_around_cache(base, graph, each),
        Some(name) if name == BEHIND_CACHE => route_misses_to_store(base, graph, each),
        Some(name) => {
            let mut routes = reroute(base, graph).into_iter();
            routes.find_map(|(route, edits)| (route == name).then_some(edits))
        }
        None => apply_to_box(base, graph, each, edit),
    }
}

/// Sends the requests for a cache that passes its misses on, such as a CDN, straight to the box behind it.
fn route_around_cache(
    base: &DrawingEdits,
    graph: &DesignGraph,
    cache: &GraphBox,
) -> Option<DrawingEdits> {
    let (arrows, mut edits) = (&base.drawing().arrows, base.clone());
    let behind = &arrows.iter().find(|it| it.from == cache.id)?.to;
    for (position, arrow) in arrows.iter().enumerate().rev() {
        if arrow.to == cache.id || arrow.from == cache.id {
            edits.remove_arrow(position);
        }
    }
    for arrow in (0..graph.arrows.len()).filter(|&it| graph.target(it).id == cache.id) {
        let uses = |&it: &usize| graph.arrows_of_operation(it).contains(&arrow);
        let operations = (0..graph.operations.len()).filter(uses);
        let names = Vec::from_iter(operations.map(|it| graph.operations[it].name.as_str()));
        let from = &graph.source(arrow).id;
        edits.add_arrow(from, behind, &[("operations", &names.join(", "))]);
    }
    Some(edits)
}

/// Lets the callers of a cache read from the main store too, if some read ends at that cache.
fn route_misses_to_store(
    base: &DrawingEdits,
    graph: &DesignGraph,
    cache: &GraphBox,
) -> Option<DrawingEdits> {
    let (index, store) = (graph.find_box(&cache.id)?, graph.main_store()?);
    let mut reads = graph.reads();
    reads.find(|&it| graph.reaches(it, index) && !graph.reaches(it, store))?;
    let is_drawn_as = |id: &str, index| graph.find_box(id) == Some(index);
    let from = (0..graph.arrows.len()).find(|it| {
        let mut reads = graph.reads();
        graph.arrows[*it].to == index
            && reads.any(|read| graph.arrows_of_operation(read).contains(it))
    })?;
    let [from, to] = [graph.arrows[from].from, store].map(|index| {
        base.drawing()
            .boxes
            .iter()
            .find(|it| is_drawn_as(&it.id, index))
    });
    let mut edits = base.clone();
    edits.add_arrow(&from?.id, &to?.id, &[("operations", "reads")]);
    Some(edits)
}

/// Returns the drawings in which an index that can lag gets its writes in another way.
fn change_indexes(base: &DrawingEdits, graph: &DesignGraph) -> Vec<DrawingEdits> {
    let mut drawings = Vec::new();
    for position in (0..base.drawing().tables.len()).filter(|&it| graph.tables[it].can_lag()) {
        for updates in ["atomic", "separate", "async"] {
            let (mut edits, table) = (base.clone(), EditedPlace::Table(position));
            edits.set(table, "updates", updates);
            // A table that the caller writes needs a unique key, which an index may lack.
            if edits.drawing().read().is_err() {
                let sort = graph.tables[position].key_in_partition();
                let names =
                    Vec::from_iter(sort.iter().map(|&it| graph.attributes[it].name.as_str()));
                edits.set(table, "sort", &names.join(", "));
            }
            drawings.push(edits);
        }
    }
    drawings
}

/// Returns the drawings in which an open store has one more part, and the parts that this one needs.
fn add_parts(base: &DrawingEdits, graph: &DesignGraph) -> Vec<DrawingEdits> {
    let mut drawings = Vec::new();
    for store in graph.boxes.iter().filter(|it| it.is_open()) {
        let listed = base.drawing().list_parts(&store.id).unwrap_or_default();
        let is_new =
            |part: &&PartSpec| !part.is_built_in && listed.iter().all(|it| it.part != *part);
        for part in part_table().parts.iter().filter(is_new) {
            let mut edits = base.clone();
            let is_added = edits.add_part(&store.id, &part.name).is_ok();
            drawings.extend(is_added.then_some(edits));
        }
    }
    drawings
}

/// Applies an edit to one box, unless that changes nothing. An open store's list stays as it was written if a setting
/// alone will do.
fn apply_to_box(
    base: &DrawingEdits,
    graph: &DesignGraph,
    each: &GraphBox,
    edit: &WrittenSettings,
) -> Option<DrawingEdits> {
    let plain = Some(apply(base, graph, &[each], edit)).filter(|it| it.drawing() != base.drawing());
    let Some(store) = each.as_store().filter(|_| each.is_open()) else {
        return plain;
    };
    // The defaults that `apply` compares with aren't those of an open store, so it can leave out too much.
    let (mut machines, mut settings) = (WrittenSettings::new(), Vec::new());
    for (name, value) in edit {
        match (name.as_str(), value.as_str()) {
            ("nodes" | "zones" | "zone", _) => drop(machines.insert(name.clone(), value.clone())),
            ("replication", count)
                if count.parse().is_ok_and(|it: usize| it <= store.replication) => {}
            ("ttl", "") => settings.push(("ttl", "off")),
            (_, "") => {}
            setting => settings.push(setting),
        }
    }
    let may_change_parts = |&(name, value): &(&str, &str)| {
        part_table().has_setting(name) && each.settings.get(name).is_none_or(|it| it != value)
    };
    let mut with_parts = apply(base, graph, &[each], &machines);
    if !settings.iter().any(may_change_parts)
        || with_parts.set_store_settings(&each.id, &settings).is_err()
    {
        return plain;
    }
    let behavior = |edits: &DrawingEdits| {
        let graph = edits.drawing().read().ok()?;
        Some(graph.boxes[graph.find_box(&each.id)?].behavior.clone())
    };
    let wanted = behavior(&with_parts)?;
    let plain = plain.filter(|it| behavior(it).as_ref() == Some(&wanted));
    plain.or((wanted != each.behavior).then_some(with_parts))
}

/// Applies an edit to some boxes, and removes the settings that would contradict or override it.
fn apply(
    base: &DrawingEdits,
    graph: &DesignGraph,
    boxes: &[&GraphBox],
    edit: &WrittenSettings,
) -> DrawingEdits {
    let (written, mut edits) = (base.drawing(), base.clone());
    for (position, drawn) in written.boxes.iter().enumerate() {
        let Some(each) = boxes.iter().find(|it| takes_edit(written, it, drawn, edit)) else {
            continue;
        };
        let (is_whole, place) = (drawn.id == each.id, EditedPlace::Box(position));
        let architecture = edit.get("architecture").filter(|it| {
            each.as_store()
                .is_some_and(|store| store.architecture.word() != *it)
        });
        let is_protocol = |name: &str| {
            PROTOCOL_SETTINGS.split(' ').any(|it| it == name)
                || architecture.is_some_and(|it| it == "leaderless")
                    && matches!(name, "partitions" | "election")
        };
        let is_replaced = |name: &str| {
            let listed = name
                .strip_prefix("levels.")
                .and_then(|it| graph.select_operations(it).ok());
            let reads = listed.map(|is_named| graph.reads().any(|it| is_named[it]));
            let name = reads.map_or(name, |it| if it { "read" } else { "write" });
            architecture.is_some() && is_protocol(name)
                || reads.is_some() && edit.contains_key(name)
        };
        edits.remove_if(place, &|name, _| is_replaced(name));
        // Raft accepts only a write level that is a majority, which "all" or 1 no longer is with more replicas.
        let replicas = edit.get("replication").and_then(|it| it.parse().ok());
        if each.as_store().is_some_and(|it| {
            it.architecture == StoreArchitecture::Raft && replicas > Some(it.replication)
        }) {
            edits.remove_if(place, &|name, level| name == "write" && level != "quorum");
        }
        if is_whole && each.preset.settings.keys().any(|it| is_replaced(it)) {
            edits.set_kind(position, "store");
        }
        let counts = [
            each.machines.nodes,
            each.zones().len(),
            each.as_store().map_or(0, |it| it.replication),
        ];
        // A drawn node stays one machine.
        for (name, value) in edit.iter().filter(|it| is_whole || it.0 != "nodes") {
            let spec = each
                .kind()
                .find_setting(name)
                .filter(|_| !name.contains('.'));
            let (default, drawn) = (spec.map(|it| it.default), &edits.drawing().boxes[position]);
            let preset = find_preset(&drawn.kind).and_then(|it| it.settings.get(name));
            let current = drawn.settings.get(name).or(preset);
            let is_met = match COUNTS.iter().position(|it| it == name) {
                Some(index) => value.parse().is_ok_and(|it: usize| counts[index] >= it),
                None => current.map(String::as_str).or(default) == Some(value),
            };
            if value.is_empty() {
                edits.write(place, name, None);
            } else if !is_met {
                edits.set(place, name, value);
            }
        }
        for arrow in (0..written.arrows.len()).filter(|&it| written.arrows[it].to == drawn.id) {
            let overrides = |name: &str, _: &str| is_replaced(name) || edit.contains_key(name);
            edits.remove_if(EditedPlace::Arrow(arrow), &overrides);
        }
    }
    edits
}

/// Returns whether an edit of `whole` changes a drawn box. A store that has no box of its own is edited on its nodes.
fn takes_edit(
    written: &DesignDrawing,
    whole: &GraphBox,
    drawn: &DrawnBox,
    edit: &WrittenSettings,
) -> bool {
    let is_node =
        whole.drawn_nodes.is_empty() || whole.drawn_nodes.iter().any(|it| it.id == drawn.id);
    let has_setting = edit.keys().any(|it| drawn.settings.contains_key(it));
    drawn.id == whole.id
        || whole.parts.contains(&drawn.id)
            && (has_setting || is_node && written.box_index(&whole.id).is_none())
}

/// Returns the edits that reroute a request: without a dashed arrow, through a change stream, or around a copy or a queue.
fn reroute(base: &DrawingEdits, graph: &DesignGraph) -> Vec<(&'static str, DrawingEdits)> {
    let mut drawings = Vec::new();
    for (position, arrow) in base.drawing().arrows.iter().enumerate() {
        let Some((from, to)) = graph.find_box(&arrow.from).zip(graph.find_box(&arrow.to)) else {
            continue;
        };
        if !matches!(graph.boxes[from].kind(), Client | Service | Worker) {
            continue;
        }
        let (mut edits, place) = (base.clone(), EditedPlace::Arrow(position));
        if arrow.settings.contains_key("async") {
            edits.write(place, "async", None);
            drawings.push(("await", edits.clone()));
        }
        let stores_from = |start| {
            graph
                .writes()
                .flat_map(move |it| graph.arrows_used(it, &[start]))
                .filter(|&it| graph.target(it).kind() == Store)
        };
        let direct = stores_from(from)
            .find(|&it| graph.arrows[it].from == from && !graph.arrows[it].options.is_async)
            .map(|it| graph.arrows[it].to);
        let name = match (direct, graph.boxes[to].kind(), stores_from(to).next()) {
            (Some(store), Store | Queue, _) if store != to => {
                edits.add_arrow(&graph.boxes[store].id, &arrow.to, &[]);
                // The caller still reads the copy, if its arrow said so.
                let named = ["operations", "label"]
                    .into_iter()
                    .find_map(|it| graph.select_operations(arrow.settings.get(it)?).ok());
                let is_named = |&read: &usize| named.as_ref().is_some_and(|it| it[read]);
                let reads = graph.reads().filter(is_named);
                let reads = Vec::from_iter(reads.map(|it| graph.operations[it].name.as_str()));
                if !reads.is_empty() {
                    edits.remove_if(place, &|_, _| true);
                    edits.set(place, "operations", &reads.join(", "));
                    drawings.push(("stream", edits));
                    continue;
                }
                "stream"
            }
            (None, Queue, Some(behind)) => {
                edits.add_arrow(
                    &arrow.from,
                    &graph.target(behind).id,
                    &[("operations", "writes")],
                );
                "no-queue"
            }
            // The reads go to the store instead of a cache, or to the primary instead of a replica that is drawn apart.
            (Some(_), Cache, _) => "no-cache",
            (Some(_), Store, _) if arrow.to != graph.boxes[to].id => "no-replica",
            _ => continue,
        };
        edits.remove_arrow(position);
        drawings.push((name, edits));
    }
    drawings
}
