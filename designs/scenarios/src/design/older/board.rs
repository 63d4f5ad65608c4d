//! The boxes and arrows of a `[board]`, and the zones and replicas that they add up to.

use std::collections::BTreeSet;

use serde::Deserialize;

/// The maximum number of boxes in a drawing.
const BOXES_MAX: usize = 100;
/// The maximum number of arrows in a drawing.
const ARROWS_MAX: usize = 200;
/// The maximum length of a box's ID, in bytes.
const ID_BYTES_MAX: usize = 40;
/// The maximum length of a label, in characters.
const LABEL_CHARS_MAX: usize = 200;
/// The maximum distance of a box from the origin along each axis, in pixels.
const COORDINATE_PIXELS_MAX: u32 = 10_000;

/// What a box stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum BoxKind {
    Client,
    Balancer,
    Cache,
    Coordinator,
    Partition,
    Zone,
    Replica,
    Box,
    Note,
    Metadata,
    /// A further region, with a copy of everything else in the drawing.
    Region,
    Transactions,
    Stream,
    Index,
    Blobs,
    Migration,
}

impl BoxKind {
    /// Returns the kind's name in the file, and its name on the board.
    pub(super) fn id_and_title(self) -> (&'static str, &'static str) {
        match self {
            Self::Client => ("client", "Client"),
            Self::Balancer => ("balancer", "Load balancer"),
            Self::Cache => ("cache", "Cache"),
            Self::Coordinator => ("coordinator", "Coordinator"),
            Self::Partition => ("partition", "Partition"),
            Self::Zone => ("zone", "Zone"),
            Self::Replica => ("replica", "Replica"),
            Self::Box => ("box", "Box"),
            Self::Note => ("note", "Note"),
            Self::Metadata => ("metadata", "Metadata service"),
            Self::Region => ("region", "Region"),
            Self::Transactions => ("transactions", "Transaction coordinator"),
            Self::Stream => ("stream", "Change stream"),
            Self::Index => ("index", "Secondary index"),
            Self::Blobs => ("blobs", "Large values"),
            Self::Migration => ("migration", "Migration"),
        }
    }

    pub(super) fn is_service(self) -> bool {
        kvorum_load_model::SERVICE_SECTIONS.contains(&self.id_and_title().0)
    }

    pub(super) fn holds_data(self) -> bool {
        matches!(self, Self::Partition | Self::Replica)
    }

    pub(super) fn is_part_of_store(self) -> bool {
        self.holds_data() || self.is_service() || self == Self::Region
    }

    /// Returns whether an arrow to such a box can be a request.
    pub(super) fn passes_requests(self) -> bool {
        !matches!(self, Self::Client | Self::Note)
    }

    pub(super) fn is_free_form(self) -> bool {
        matches!(self, Self::Box | Self::Note)
    }
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BoardBox {
    pub(super) id: String,
    pub(super) kind: BoxKind,
    pub(super) label: Option<String>,
    /// The ID of the zone that a replica is in.
    pub(super) zone: Option<String>,
    /// The top left corner, if the candidate has placed the box by hand.
    pub(super) at: Option<[i32; 2]>,
}

impl BoardBox {
    /// Returns the box's label, or else a name derived from its ID, such as `Zone B` for `zone-2`.
    pub(super) fn name(&self) -> String {
        if let Some(label) = self.label.as_ref().filter(|label| !label.trim().is_empty()) {
            return label.clone();
        }
        let (prefix, title) = self.kind.id_and_title();
        let suffix = self.id.strip_prefix(prefix);
        let number = suffix.and_then(|suffix| suffix.strip_prefix('-')?.parse::<u8>().ok());
        match (self.kind, number) {
            (BoxKind::Zone, Some(number @ 1..=26)) => {
                format!("{title} {}", char::from(b'A' + number - 1))
            }
            (_, Some(number)) => format!("{title} {number}"),
            _ if suffix == Some("") => title.to_owned(),
            _ => self.id.clone(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct BoardArrow {
    pub(super) from: String,
    pub(super) to: String,
    pub(super) label: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub(super) struct BoardGraph {
    pub(super) boxes: Vec<BoardBox>,
    pub(super) arrows: Vec<BoardArrow>,
}

impl BoardGraph {
    /// Checks the limits, and that every ID refers to a box of a suitable kind.
    pub(super) fn validate(&self) -> Result<(), String> {
        if self.boxes.len() > BOXES_MAX || self.arrows.len() > ARROWS_MAX {
            return Err(format!(
                "A drawing can have at most {BOXES_MAX} boxes and {ARROWS_MAX} arrows. Delete some first."
            ));
        }
        let kind_of = |id: &str| self.find_box(id).map(|found| found.kind);
        let mut ids = BTreeSet::new();
        for BoardBox {
            id, kind, zone, at, ..
        } in &self.boxes
        {
            let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
            if !(1..=ID_BYTES_MAX).contains(&id.len()) || !id.bytes().all(is_plain) {
                return Err(format!(
                    "'{id}' is not a valid box id. Use 1 to {ID_BYTES_MAX} letters, digits or dashes."
                ));
            }
            if !ids.insert(id) {
                return Err(format!("Two boxes have the id '{id}'. Rename one."));
            }
            if let Some(zone) = zone {
                if *kind != BoxKind::Replica {
                    return Err(format!(
                        "Only a replica can be in a zone. Remove the zone from '{id}'."
                    ));
                }
                if kind_of(zone) != Some(BoxKind::Zone) {
                    return Err(format!(
                        "'{id}' is in '{zone}', which is not a zone. Use the id of a zone."
                    ));
                }
            }
            let mut coordinates = at.iter().flatten();
            if coordinates.any(|pixels| pixels.unsigned_abs() > COORDINATE_PIXELS_MAX) {
                return Err(format!(
                    "'{id}' is too far out. Keep it within {COORDINATE_PIXELS_MAX} pixels of the origin."
                ));
            }
        }
        let mut pairs = BTreeSet::new();
        for BoardArrow { from, to, .. } in &self.arrows {
            let fault = match (kind_of(from), kind_of(to)) {
                (None, _) | (_, None) => "names a box that doesn't exist",
                (Some(BoxKind::Zone), _) | (_, Some(BoxKind::Zone)) => "ends at a zone",
                _ if from == to => "ends where it starts",
                _ if !pairs.insert((from, to)) => "is drawn twice",
                _ => continue,
            };
            return Err(format!(
                "The arrow from '{from}' to '{to}' {fault}. Change it or remove it."
            ));
        }
        let labels = self.boxes.iter().map(|each| &each.label);
        let labels = labels.chain(self.arrows.iter().map(|arrow| &arrow.label));
        let is_unfit = |label: &String| {
            label.chars().count() > LABEL_CHARS_MAX || label.chars().any(char::is_control)
        };
        match labels.flatten().any(is_unfit) {
            true => Err(format!(
                "A label must be one line of at most {LABEL_CHARS_MAX} characters."
            )),
            false => Ok(()),
        }
    }

    pub(super) fn find_box(&self, id: &str) -> Option<&BoardBox> {
        self.boxes.iter().find(|each| each.id == id)
    }

    pub(super) fn boxes_of_kind(
        &self,
        kind: BoxKind,
    ) -> impl DoubleEndedIterator<Item = &BoardBox> {
        self.boxes.iter().filter(move |each| each.kind == kind)
    }

    pub(super) fn has_kind(&self, kind: BoxKind) -> bool {
        self.boxes_of_kind(kind).next().is_some()
    }

    pub(super) fn has_arrow(&self, from: &BoardBox, to: &BoardBox) -> bool {
        let mut arrows = self.arrows.iter();
        arrows.any(|arrow| arrow.from == from.id && arrow.to == to.id)
    }

    /// Returns the boxes that arrows lead to from `start`, entering only boxes whose kind `passes`.
    pub(super) fn reachable_boxes(
        &self,
        start: &str,
        passes: fn(BoxKind) -> bool,
    ) -> Vec<&BoardBox> {
        let mut reached = BTreeSet::new();
        let mut pending = vec![start];
        while let Some(id) = pending.pop() {
            for arrow in self.arrows.iter().filter(|arrow| arrow.from == id) {
                let enters = self
                    .find_box(&arrow.to)
                    .is_some_and(|next| passes(next.kind));
                if enters && reached.insert(arrow.to.as_str()) {
                    pending.push(&arrow.to);
                }
            }
        }
        let boxes = self.boxes.iter();
        boxes.filter(|each| reached.contains(&*each.id)).collect()
    }

    /// Returns the boxes that a client's requests can reach.
    pub(super) fn served_boxes(&self) -> Vec<&BoardBox> {
        let clients = self.boxes_of_kind(BoxKind::Client);
        clients
            .flat_map(|it| self.reachable_boxes(&it.id, BoxKind::passes_requests))
            .collect()
    }

    /// Returns the kind of box that stands for `kind`. Without a partition, the replicas stand for the store.
    pub(super) fn kind_shown_for(&self, kind: BoxKind) -> BoxKind {
        match kind {
            BoxKind::Partition if !self.has_kind(kind) => BoxKind::Replica,
            _ => kind,
        }
    }

    /// Returns the replicas that a partition points to, directly or through other replicas. The only partition also has
    /// those that get their requests from another box.
    pub(super) fn replicas_of(&self, partition: &BoardBox) -> Vec<&BoardBox> {
        let mut own = self.reachable_boxes(&partition.id, |kind| kind == BoxKind::Replica);
        if self.boxes_of_kind(BoxKind::Partition).count() == 1 {
            own.extend(self.served_boxes());
        }
        self.boxes_of_kind(BoxKind::Replica)
            .filter(|it| own.contains(it))
            .collect()
    }

    /// Returns the first box that sends requests to a replica.
    pub(super) fn replica_caller(&self) -> Option<&BoardBox> {
        let mut callers = self
            .boxes
            .iter()
            .filter(|it| !matches!(it.kind, BoxKind::Replica | BoxKind::Note));
        callers.find(|from| {
            self.boxes_of_kind(BoxKind::Replica)
                .any(|to| self.has_arrow(from, to))
        })
    }

    /// Returns the replicas of each partition. With fewer than two partitions, all replicas form one group regardless
    /// of the arrows.
    fn replicas_by_partition(&self) -> Vec<(Option<String>, Vec<String>)> {
        let ids = |boxes: Vec<&BoardBox>| boxes.iter().map(|each| each.id.clone()).collect();
        let partitions: Vec<&BoardBox> = self.boxes_of_kind(BoxKind::Partition).collect();
        if partitions.len() < 2 {
            let id = partitions
                .first()
                .copied()
                .or(self.replica_caller())
                .map(|it| it.id.clone());
            return vec![(id, ids(self.boxes_of_kind(BoxKind::Replica).collect()))];
        }
        let group = |each: &&BoardBox| (Some(each.id.clone()), ids(self.replicas_of(each)));
        partitions.iter().map(group).collect()
    }

    /// Returns the number of zones and the replication factor.
    pub(super) fn zone_and_replica_counts(&self) -> [usize; 2] {
        let zones = self.boxes_of_kind(BoxKind::Zone).count();
        [zones, self.replicas_by_partition()[0].1.len()]
    }

    /// Adds and removes boxes until [`Self::zone_and_replica_counts`] returns `wanted`, and spreads the replicas evenly
    /// over the zones.
    pub(super) fn set_zone_and_replica_counts(&mut self, wanted: [usize; 2]) {
        let ([zones, replicas], drawn) = (wanted, self.zone_and_replica_counts());
        if wanted == drawn {
            return;
        }
        for _ in drawn[0]..zones {
            self.add_box(BoxKind::Zone);
        }
        let ids = self
            .boxes_of_kind(BoxKind::Zone)
            .map(|zone| zone.id.clone());
        let mut zone_ids: Vec<String> = ids.collect();
        for id in zone_ids.split_off(zones) {
            self.remove_box(&id);
        }
        for (partition, mut members) in self.replicas_by_partition() {
            if replicas != drawn[1] {
                for id in members.split_off(replicas.min(members.len())) {
                    self.remove_box(&id);
                }
                members.retain(|id| self.find_box(id).is_some());
                members.resize_with(replicas, || self.add_box(BoxKind::Replica));
            }
            for (index, id) in members.iter().enumerate() {
                // A replica needs a new arrow if it is new, or if its arrow came from a replica that was removed.
                if let Some(partition) = &partition {
                    let attached = self.reachable_boxes(partition, |kind| kind == BoxKind::Replica);
                    if !attached.iter().any(|replica| replica.id == *id) {
                        self.add_arrow(partition, id);
                    }
                }
                if let Some(replica) = self.boxes.iter_mut().find(|each| each.id == *id) {
                    replica.zone = zone_ids.get(index % zones.max(1)).cloned();
                    replica.at = None;
                }
            }
        }
    }

    /// Adds or removes boxes of one kind until there are `count`. Returns whether that changed anything.
    pub(super) fn set_box_count(&mut self, kind: BoxKind, count: usize) -> bool {
        let ids: Vec<String> = self
            .boxes_of_kind(kind)
            .map(|each| each.id.clone())
            .collect();
        for id in ids.iter().skip(count) {
            self.remove_box(id);
        }
        for _ in ids.len()..count {
            self.add_box(kind);
        }
        ids.len() != count
    }

    fn add_box(&mut self, kind: BoxKind) -> String {
        let prefix = kind.id_and_title().0;
        let id_of = |number: usize| match (number, kind) {
            // The rest of the drawing is the first region.
            (_, BoxKind::Region) => format!("{prefix}-{}", number + 1),
            (_, BoxKind::Zone | BoxKind::Replica) | (2.., _) => format!("{prefix}-{number}"),
            _ => prefix.to_owned(),
        };
        let mut ids = (1..=self.boxes.len() + 1).map(id_of);
        let id = ids.find(|id| self.find_box(id).is_none());
        let id = id.expect("there are more candidate IDs than boxes");
        self.boxes.push(BoardBox {
            id: id.clone(),
            kind,
            label: None,
            zone: None,
            at: None,
        });
        id
    }

    pub(super) fn add_arrow(&mut self, from: &str, to: &str) {
        self.arrows.push(BoardArrow {
            from: from.to_owned(),
            to: to.to_owned(),
            label: None,
        });
    }

    pub(super) fn remove_box(&mut self, id: &str) {
        self.boxes.retain(|each| each.id != id);
        self.arrows
            .retain(|arrow| arrow.from != id && arrow.to != id);
        for each in &mut self.boxes {
            each.zone.take_if(|zone| zone == id);
        }
    }
}
