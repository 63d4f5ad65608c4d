//! Merges the nodes, shards and replicas of one store or cache into a single box.

use std::collections::{BTreeMap, BTreeSet};

use crate::cache_shards::shard_signature;
use crate::drawing::{DesignDrawing, DrawingError, DrawnArrow, DrawnBox, SettingsByName};
use crate::drawn_node::DrawnNode;
use crate::options::{BehaviorKind, CacheOptions, CommonOptions};
use crate::preset::{BoxPreset, StorePart};

/// The IDs of the drawn boxes that each merged store stands for, by the store's ID.
pub(crate) type StoreParts = BTreeMap<String, Vec<String>>;
/// The machines that those boxes stand for, by the same IDs.
pub(crate) type DrawnNodes = BTreeMap<String, Vec<DrawnNode>>;

/// The number of replicas of a shard, unless the drawing shows them.
const SHARD_REPLICAS: usize = 3;

struct CloseUp<'a> {
    drawing: &'a DesignDrawing,
    presets: Vec<&'static BoxPreset>,
    /// The two ends of each arrow.
    ends: &'a [(usize, usize)],
    /// The box that each box has been merged into. That is the whole store, if one is drawn.
    owners: Vec<usize>,
}

pub(crate) fn merge_close_ups(
    drawing: &DesignDrawing,
    ends: &[(usize, usize)],
) -> Result<(DesignDrawing, StoreParts, DrawnNodes), DrawingError> {
    let presets = drawing
        .boxes
        .iter()
        .map(DrawnBox::preset)
        .collect::<Result<_, _>>()?;
    let mut close_up = CloseUp {
        drawing,
        presets,
        ends,
        owners: (0..drawing.boxes.len()).collect(),
    };
    close_up.group_parts();
    close_up.group_cache_shards();
    let mut nodes = DrawnNodes::new();
    let mut merged = DesignDrawing {
        boxes: Vec::new(),
        arrows: Vec::new(),
        ..drawing.clone()
    };
    let (mut parts, mut positions) = (StoreParts::new(), vec![0; drawing.boxes.len()]);
    for owner in (0..drawing.boxes.len()).filter(|&it| close_up.owners[it] == it) {
        let members = close_up.members(owner);
        members
            .iter()
            .for_each(|&it| positions[it] = merged.boxes.len());
        if members.iter().all(|&it| close_up.part(it).is_none()) {
            merged.boxes.push(drawing.boxes[owner].clone());
            continue;
        }
        let mut store = close_up.merge_store(owner, &members)?;
        if close_up.part(owner).is_some() {
            let word = close_up.presets[owner].behavior.word();
            let mut ids = [word.to_owned()]
                .into_iter()
                .chain((2..).map(|it| format!("{word}-{it}")));
            let is_free = |id: &String| drawing.box_index(id).or(merged.box_index(id)).is_none();
            store.id = ids.find(is_free).unwrap_or_default();
        }
        nodes.insert(store.id.clone(), close_up.drawn_nodes(owner, &store));
        let ids = members.iter().map(|&it| drawing.boxes[it].id.clone());
        parts.insert(store.id.clone(), ids.filter(|id| *id != store.id).collect());
        merged.boxes.push(store);
    }
    for (drawn, &(from, to)) in drawing.arrows.iter().zip(ends) {
        let (source, target) = (&merged.boxes[positions[from]], &merged.boxes[positions[to]]);
        let mut arrow = DrawnArrow {
            from: source.id.clone(),
            to: target.id.clone(),
            settings: drawn.settings.clone(),
        };
        let listed = target.listed_architecture();
        let architecture = listed
            .as_ref()
            .or(target.settings.get("architecture"))
            .or(target.preset()?.settings.get("architecture"));
        let has_drawn_leader = architecture
            .is_some_and(|it| !it.eq_ignore_ascii_case("leaderless"))
            && close_up
                .members(close_up.owners[to])
                .iter()
                .any(|&it| matches!(close_up.presets[it].part, None | Some(StorePart::Leader)));
        let is_background = matches!(
            close_up.presets[from].behavior,
            BehaviorKind::Worker | BehaviorKind::Queue | BehaviorKind::Store
        );
        if has_drawn_leader
            && !is_background
            && close_up.presets[to].part == Some(StorePart::Replica)
        {
            for (name, value) in [("operations", "reads"), ("read", "replica")] {
                arrow.settings.set_default(name, value);
            }
        }
        let is_internal =
            source.id == target.id && close_up.presets[to].behavior == BehaviorKind::Store;
        // Every shard of a cache has the same arrows as the first.
        let is_repeated = [from, to].iter().any(|&it| {
            close_up.presets[it].behavior == BehaviorKind::Cache && close_up.owners[it] != it
        });
        if !is_internal && !is_repeated && !merged.arrows.contains(&arrow) {
            merged.arrows.push(arrow);
        }
    }
    Ok((merged, parts, nodes))
}

impl CloseUp<'_> {
    fn members(&self, owner: usize) -> Vec<usize> {
        (0..self.owners.len())
            .filter(|&it| self.owners[it] == owner)
            .collect()
    }

    /// Returns the piece of a store or a cache that a box shows.
    fn part(&self, index: usize) -> Option<StorePart> {
        let is_shard = self.presets[index].behavior == BehaviorKind::Cache
            && self.members(self.owners[index]).len() > 1;
        self.presets[index]
            .part
            .or(is_shard.then_some(StorePart::Node))
    }

    fn replicas_of(&self, index: usize) -> impl Iterator<Item = usize> {
        let targets = self
            .ends
            .iter()
            .filter(move |it| it.0 == index)
            .map(|it| it.1);
        targets.filter(move |&it| {
            self.owners[it] == self.owners[index] && self.part(it) == Some(StorePart::Replica)
        })
    }

    fn has_one_partition(&self, owner: usize) -> bool {
        self.presets[owner].settings.text("partitions") == "1"
    }

    /// Returns whether a whole store's own box is the first copy, beside the replicas that are drawn.
    fn is_first_copy(&self, owner: usize) -> bool {
        let parts = Vec::from_iter(
            self.members(owner)
                .into_iter()
                .filter_map(|it| self.part(it)),
        );
        self.part(owner).is_none()
            && !self.presets[owner].settings.contains_key("managed")
            && parts.contains(&StorePart::Replica)
            && parts
                .iter()
                .all(|it| matches!(it, StorePart::Replica | StorePart::Detail))
            && (self.has_one_partition(owner) || self.replicas_of(owner).next().is_some())
    }

    fn group_cache_shards(&mut self) {
        let signatures = Vec::from_iter(
            self.drawing
                .boxes
                .iter()
                .map(|it| shard_signature(self.drawing, it)),
        );
        for (index, signature) in signatures.iter().enumerate().filter(|it| it.1.is_some()) {
            self.owners[index] = signatures
                .iter()
                .position(|it| it == signature)
                .unwrap_or(index);
        }
    }

    /// Assigns the machines of the merged box `whole` to its drawn boxes.
    fn drawn_nodes(&self, owner: usize, whole: &DrawnBox) -> Vec<DrawnNode> {
        let members = self.members(owner);
        let has = |part| members.iter().any(|&it| self.part(it) == Some(part));
        let leads = |&it: &usize| {
            self.part(it)
                .map_or(self.is_first_copy(owner), |it| it == StorePart::Leader)
        };
        let mut waiting = Vec::new();
        for head in members
            .iter()
            .copied()
            .filter(leads)
            .chain(members.iter().copied())
        {
            for member in [head].into_iter().chain(self.replicas_of(head)) {
                let is_machine = match self.part(member) {
                    Some(StorePart::Node | StorePart::Replica) => true,
                    // A shard only groups the machines, if those are drawn too.
                    Some(StorePart::Shard) => {
                        ![StorePart::Node, StorePart::Replica, StorePart::Leader]
                            .into_iter()
                            .any(has)
                    }
                    _ => leads(&member),
                };
                waiting.extend((is_machine && !waiting.contains(&member)).then_some(member));
            }
        }
        let number = |drawn: &DrawnBox, name: &str| {
            drawn
                .settings
                .get(name)?
                .parse::<u16>()
                .ok()
                .map(usize::from)
        };
        let zone = |it: usize| {
            CommonOptions::parse(&self.drawing.boxes[it].settings)
                .ok()?
                .zone
        };
        let (zones, has_leader) = (
            number(whole, "zones").unwrap_or(1).max(1),
            members.iter().any(leads),
        );
        let (mut nodes, mut start) = (Vec::new(), 0_usize);
        while !waiting.is_empty() {
            // Machines go to the zones in turn.
            let in_zone = waiting
                .iter()
                .position(|&it| !has_leader && zone(it) == Some(start % zones + 1));
            let member = waiting.remove(in_zone.unwrap_or(0));
            let drawn = &self.drawing.boxes[member];
            let count = number(drawn, "nodes").unwrap_or(1);
            let end = start.saturating_add(match self.part(member) {
                None => 1,
                Some(StorePart::Shard) => {
                    count * number(whole, "replication").unwrap_or(SHARD_REPLICAS)
                }
                Some(_) => count,
            });
            nodes.extend((start < end).then(|| DrawnNode {
                id: drawn.id.clone(),
                name: drawn.name().to_owned(),
                machines: start..end,
                leads: leads(&member),
            }));
            start = end;
        }
        nodes
    }

    /// Puts two boxes into one store, unless each already belongs to a whole store.
    fn join(&mut self, first: usize, second: usize) {
        let mut owners = [self.owners[first], self.owners[second]];
        owners.sort_by_key(|&it| (self.presets[it].part.is_some(), it));
        if self.presets[owners[0]].behavior == BehaviorKind::Store
            && self.presets[owners[1]].part.is_some()
        {
            self.owners
                .iter_mut()
                .filter(|it| **it == owners[1])
                .for_each(|it| *it = owners[0]);
        }
    }

    fn group_parts(&mut self) {
        let ends = self.ends;
        ends.iter().for_each(|&(from, to)| self.join(from, to));
        // Parts with the same caller belong together.
        for &(caller, part) in ends {
            if self.presets[part].part.is_some() {
                for &(_, other) in ends.iter().filter(|it| it.0 == caller) {
                    if self.presets[other].part.is_some() {
                        self.join(part, other);
                    }
                }
            }
        }
        // Any other part belongs to the store that is listed before it, or else after it. Only a group of nodes or
        // shards that gets requests is a store in its own right.
        for index in 0..self.owners.len() {
            let is_entry = |to: usize| {
                matches!(
                    self.presets[to].part,
                    Some(StorePart::Node | StorePart::Shard | StorePart::Leader)
                )
            };
            let is_called = ends.iter().any(|&(from, to)| {
                self.owners[to] == index && self.owners[from] != index && is_entry(to)
            });
            let is_host = |&it: &usize| {
                self.presets[it].behavior == BehaviorKind::Store
                    && self.owners[it] != index
                    && !(self.presets[index].part == Some(StorePart::Replica)
                        && self.presets[it].settings.text("managed") == "objects")
                    && (!is_called || self.presets[self.owners[it]].part.is_some())
            };
            if self.owners[index] == index
                && self.presets[index].part.is_some()
                && let Some(host) = (0..index)
                    .rev()
                    .chain(index..self.owners.len())
                    .find(is_host)
            {
                self.join(index, host);
            }
        }
    }

    fn merge_store(&self, owner: usize, members: &[usize]) -> Result<DrawnBox, DrawingError> {
        let (mut store, is_whole) = (
            self.drawing.boxes[owner].clone(),
            self.part(owner).is_none(),
        );
        let is_cache = self.presets[owner].behavior == BehaviorKind::Cache;
        if !is_whole {
            store.settings.clear();
        }
        if !is_whole && !is_cache {
            "store".clone_into(&mut store.kind);
        }
        let (mut zones, mut regions, mut counts) = (
            BTreeSet::new(),
            BTreeSet::new(),
            [0_usize; StorePart::ALL.len()],
        );
        for &member in members {
            let drawn = &self.drawing.boxes[member];
            let mut settings = drawn.settings.clone();
            zones.extend(settings.remove("zone"));
            regions.extend(settings.remove("region"));
            let Some(part) = self.part(member) else {
                continue;
            };
            settings.remove("label");
            // A node that sizes itself passes that on to its store.
            let count = (!drawn.sizes_itself())
                .then(|| settings.remove("nodes"))
                .flatten()
                .map_or(Ok(1), |it| it.parse::<u16>());
            counts[part as usize] += usize::from(count.map_err(|_| {
                DrawingError::at_box(&drawn.id, "nodes must be a small whole number")
            })?);
            for (name, value) in settings {
                if store
                    .settings
                    .insert(name.clone(), value.clone())
                    .is_some_and(|other| other != value)
                {
                    return Err(DrawingError::at_box(
                        &drawn.id,
                        &format!("another part of its store has a different {name}; set it once"),
                    ));
                }
            }
        }
        if is_cache
            && let Ok(each) = CacheOptions::parse(&store.settings)
            && each.capacity.is_finite()
        {
            store.settings.set(
                "capacity",
                (each.capacity * members.len() as f64).to_string(),
            );
        }
        let mut defaults = self.sizes(owner, members, counts);
        store
            .settings
            .retain(|name, _| name != "zone" && name != "region");
        match zones.len() {
            1 => store
                .settings
                .extend(zones.pop_first().map(|it| ("zone".to_owned(), it))),
            count => defaults.push(("zones", count)),
        }
        if regions.len() == 1 {
            store
                .settings
                .extend(regions.pop_first().map(|it| ("region".to_owned(), it)));
        }
        let defaults = defaults
            .into_iter()
            .filter(|it| it.1 > 0)
            .map(|(name, count)| (name.to_owned(), count.to_string()));
        let implied = members
            .iter()
            .flat_map(|&it| self.presets[it].settings.clone());
        for (name, value) in defaults.chain(
            implied.filter(|it| !is_whole || !self.presets[owner].settings.contains_key(&it.0)),
        ) {
            store.settings.entry(name).or_insert(value);
        }
        Ok(store)
    }

    /// Returns the settings that follow from the number of parts. Zero means that the drawing doesn't say.
    fn sizes(
        &self,
        owner: usize,
        members: &[usize],
        counts: [usize; StorePart::ALL.len()],
    ) -> Vec<(&'static str, usize)> {
        let [nodes, replicas, leaders, shards, _] = counts;
        let is_one_group = self.has_one_partition(owner) || self.is_first_copy(owner);
        let is_node =
            |it: usize| members.contains(&it) && self.presets[it].part == Some(StorePart::Node);
        let is_request = |arrow: &DrawnArrow| {
            !arrow.settings.contains_key("async")
                && arrow
                    .settings
                    .get("label")
                    .is_none_or(|it| !it.eq_ignore_ascii_case("gossip"))
        };
        let fan_out = |caller| {
            self.ends
                .iter()
                .zip(&self.drawing.arrows)
                .filter(|(it, arrow)| it.0 == caller && is_node(it.1) && is_request(arrow))
                .count()
        };
        // A balancer or a client picks one of the nodes that it points to, but a coordinator contacts them all.
        let coordinators = (0..self.owners.len())
            .filter(|&it| is_node(it) || self.presets[it].settings.contains_key("coordinates"));
        let has_replicas = |&&shard: &&usize| {
            self.presets[shard].part == Some(StorePart::Shard)
                && self.replicas_of(shard).next().is_some()
        };
        let replication = match replicas {
            0 => coordinators
                .map(fan_out)
                .max()
                .filter(|it| (2..=9).contains(it))
                .unwrap_or(0),
            _ => (replicas + leaders.max(usize::from(is_one_group))).div_ceil(
                leaders
                    .max(members.iter().filter(has_replicas).count())
                    .max(1),
            ),
        };
        let mut sizes = vec![("replication", replication)];
        if nodes > 0 {
            sizes.push(("nodes", nodes + replicas + leaders));
        } else if is_one_group || shards > 1 {
            sizes.push((
                "nodes",
                shards.max(1)
                    * if replication == 0 {
                        SHARD_REPLICAS
                    } else {
                        replication
                    },
            ));
        }
        sizes.extend(is_one_group.then_some(("partitions", shards)));
        sizes
    }
}
