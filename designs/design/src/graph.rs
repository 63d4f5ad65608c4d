//! The typed design that the load run and the search both interpret.

use std::collections::BTreeMap;

use crate::data::{AccessPattern, GraphAttribute, GraphTable, TableAccess};
use crate::drawing::{DesignDrawing, WrittenSettings};
use crate::drawn_node::DrawnNode;
use crate::flow::{FlowStep, arrows_of_steps};
use crate::homes::DataRole;
use crate::level::ReplicaLevel;
use crate::options::{
    ArrowOptions, BehaviorKind, BoxBehavior, CacheOptions, CallOptions, CommonOptions,
    MachineOptions, OperationEffect, RegionOptions, StoreArchitecture, StoreOptions,
    WorkloadOptions,
};
use crate::part::UnrunPart;
use crate::preset::BoxPreset;
use crate::product::BoxProduct;
use crate::setting::OptionSpec;

/// A position in [`DesignGraph::boxes`].
pub type BoxIndex = usize;
/// A position in [`DesignGraph::arrows`].
pub type ArrowIndex = usize;

/// A valid design. Its arrows point the way that requests and messages travel, and only a write-back closes a cycle.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignGraph {
    /// The drawing that the graph was read from, with each close-up merged into its store.
    pub drawing: DesignDrawing,
    pub boxes: Vec<GraphBox>,
    pub arrows: Vec<GraphArrow>,
    /// Every box, after all the boxes that have an arrow to it.
    pub order: Vec<BoxIndex>,
    pub operations: Vec<GraphOperation>,
    pub attributes: Vec<GraphAttribute>,
    pub tables: Vec<GraphTable>,
    pub workload: WorkloadOptions,
    pub regions: RegionOptions,
    /// The decisions that went into reading the drawing.
    pub notes: Vec<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct GraphBox {
    pub id: String,
    /// The IDs of the drawn boxes that are a close-up of this store.
    pub parts: Vec<String>,
    /// The drawn boxes that stand for some of its machines.
    pub drawn_nodes: Vec<DrawnNode>,
    pub preset: &'static BoxPreset,
    pub product: BoxProduct,
    pub behavior: BoxBehavior,
    pub common: CommonOptions,
    pub machines: MachineOptions,
    /// The counts that the load model chooses from, if the box has `nodes = "auto"`. The search uses the usual count.
    pub node_range: Option<core::ops::RangeInclusive<usize>>,
    /// A store's consistency level for single operations, by name.
    pub(crate) levels: BTreeMap<String, String>,
    /// The written settings, over those of the preset and of a store's parts.
    pub settings: WrittenSettings,
    /// Whether the drawing chooses a store's conflict policy, so that it applies to counts too.
    pub chooses_conflict: bool,
    pub(crate) is_open: bool,
    /// The entries of a store's list of parts that run as something else, or not at all.
    pub unrun: Vec<UnrunPart>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct GraphArrow {
    pub from: BoxIndex,
    pub to: BoxIndex,
    /// The position of the drawing's arrow that this one stands for, which may point the other way.
    pub drawn: usize,
    pub options: ArrowOptions,
    pub call: CallOptions,
    /// Whether a worker uses the arrow to record a message's status. The store doesn't pass that change on.
    pub is_write_back: bool,
    /// Whether the arrow carries each operation, if the drawing says so.
    pub(crate) only: Option<Vec<bool>>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct GraphOperation {
    pub name: String,
    pub effect: OperationEffect,
    pub pattern: AccessPattern,
    /// What the operation does to the tables of each store that it might reach.
    pub accesses: Vec<TableAccess>,
    /// The operation's fraction of all requests, which can be zero.
    pub fraction: f64,
    /// The clients that send it, each with its fraction of the operation's requests.
    pub clients: Vec<(BoxIndex, f64)>,
    /// The steps that each box takes for this operation, in order. A cache takes its steps on a miss, or for a write.
    pub flows: Vec<Vec<FlowStep>>,
    /// What each box is to this operation.
    pub roles: Vec<DataRole>,
    /// Whether each box keeps the operation's event, or is on the way to one that does.
    pub leads_to_event: Vec<bool>,
}

impl GraphOperation {
    #[must_use]
    pub fn stores_data(&self) -> bool {
        !matches!(self.effect, OperationEffect::Read | OperationEffect::Delete)
    }

    /// Returns whether the operation adds to a set or a counter, instead of replacing a value.
    #[must_use]
    pub fn accumulates(&self) -> bool {
        matches!(self.effect, OperationEffect::Add | OperationEffect::Count)
    }

    #[must_use]
    pub fn is_read(&self) -> bool {
        self.effect == OperationEffect::Read
    }
}

impl BehaviorKind {
    #[must_use]
    pub fn find_setting(self, name: &str) -> Option<&'static OptionSpec> {
        let mut specs = self.tables().into_iter().flatten();
        specs.find(|it| it.name == name)
    }
    /// Returns whether a read can get a value from such a box.
    #[must_use]
    pub fn holds_values(self) -> bool {
        matches!(self, Self::Store | Self::Cache)
    }

    /// Returns whether such a box delivers its writes to consumers from a replicated log.
    #[must_use]
    pub fn has_log(self) -> bool {
        matches!(self, Self::Queue | Self::Store)
    }
}

impl GraphBox {
    #[must_use]
    pub fn kind(&self) -> BehaviorKind {
        self.preset.behavior
    }

    /// Returns whether the box is a store that lists its parts.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.is_open
    }

    /// Returns the label, or the ID if there is none.
    #[must_use]
    pub fn name(&self) -> &str {
        if self.common.label.is_empty() {
            &self.id
        } else {
            &self.common.label
        }
    }

    #[must_use]
    pub fn as_store(&self) -> Option<&StoreOptions> {
        match &self.behavior {
            BoxBehavior::Store(options) => Some(options),
            _ => None,
        }
    }

    /// Returns N, W and R, if the box is a leaderless store that has replicas.
    #[must_use]
    pub fn quorum_sizes(&self) -> Option<[usize; 3]> {
        let options = self
            .as_store()
            .filter(|it| it.architecture == StoreArchitecture::Leaderless && it.replication > 1)?;
        let count = |name| {
            let level = self.settings.get(name).map_or("default", |it| it);
            match options.parse_level(level, name == "read") {
                Ok(ReplicaLevel::Count(count)) => Some(count),
                _ => None,
            }
        };
        Some([options.replication, count("write")?, count("read")?])
    }

    #[must_use]
    pub fn as_cache(&self) -> Option<&CacheOptions> {
        match &self.behavior {
            BoxBehavior::Cache(options) => Some(options),
            _ => None,
        }
    }

    /// Returns the seconds that a service or worker spends on a request, and the requests that a machine can have open.
    #[must_use]
    pub fn time_and_concurrency(&self) -> Option<(f64, f64)> {
        match &self.behavior {
            BoxBehavior::Service(it) => Some((it.time, it.concurrency)),
            BoxBehavior::Worker(it) => Some((it.time, it.concurrency)),
            _ => None,
        }
    }

    /// Returns the zones that have the box, counted from 0.
    #[must_use]
    pub fn zones(&self) -> core::ops::Range<usize> {
        self.common
            .zone
            .map_or(0..self.common.zones, |zone| zone - 1..zone)
    }
}

impl DesignGraph {
    /// Finds a box by its own ID, or by the ID of one of its parts.
    #[must_use]
    pub fn find_box(&self, id: &str) -> Option<BoxIndex> {
        self.boxes
            .iter()
            .position(|it| it.id == id || it.parts.iter().any(|part| part == id))
    }

    #[must_use]
    pub fn source(&self, arrow: ArrowIndex) -> &GraphBox {
        &self.boxes[self.arrows[arrow].from]
    }

    #[must_use]
    pub fn target(&self, arrow: ArrowIndex) -> &GraphBox {
        &self.boxes[self.arrows[arrow].to]
    }

    /// Returns the regions that have a box, counted from 0.
    #[must_use]
    pub fn regions_of(&self, index: BoxIndex) -> core::ops::Range<usize> {
        self.boxes[index]
            .common
            .region
            .map_or(0..self.regions.count, |region| region - 1..region)
    }

    /// Returns the arrows that an operation can follow from `start`, each once.
    #[must_use]
    pub fn arrows_used(&self, operation: usize, start: &[BoxIndex]) -> Vec<ArrowIndex> {
        let mut is_reached = vec![false; self.boxes.len()];
        start.iter().for_each(|&index| is_reached[index] = true);
        let mut used = Vec::new();
        for &index in &self.order {
            if is_reached[index] {
                for arrow in arrows_of_steps(&self.operations[operation].flows[index]) {
                    is_reached[self.arrows[arrow].to] = true;
                    used.push(arrow);
                }
            }
        }
        used
    }

    /// Returns the arrows that an operation's requests and messages can follow from its clients.
    #[must_use]
    pub fn arrows_of_operation(&self, operation: usize) -> Vec<ArrowIndex> {
        let clients = Vec::from_iter(self.operations[operation].clients.iter().map(|it| it.0));
        self.arrows_used(operation, &clients)
    }

    /// Returns the target of each arrow that an operation can follow from `start`.
    #[must_use]
    pub fn targets(&self, operation: usize, start: &[BoxIndex]) -> Vec<BoxIndex> {
        let arrows = self.arrows_used(operation, start);
        arrows.iter().map(|&it| self.arrows[it].to).collect()
    }

    /// Returns the positions of the operations that read.
    pub fn reads(&self) -> impl Iterator<Item = usize> {
        (0..self.operations.len()).filter(|&it| self.operations[it].is_read())
    }

    /// Returns the positions of the other operations.
    pub fn writes(&self) -> impl Iterator<Item = usize> {
        (0..self.operations.len()).filter(|&it| !self.operations[it].is_read())
    }

    #[must_use]
    pub fn reaches(&self, operation: usize, index: BoxIndex) -> bool {
        self.reached_boxes(operation).contains(&index)
    }

    /// Returns whether any operation reaches a box.
    #[must_use]
    pub fn is_reached(&self, index: BoxIndex) -> bool {
        (0..self.operations.len()).any(|it| self.reaches(it, index))
    }

    /// Returns the boxes that an operation's requests and messages can reach.
    #[must_use]
    pub fn reached_boxes(&self, operation: usize) -> Vec<BoxIndex> {
        let mut reached = Vec::new();
        for arrow in self.arrows_of_operation(operation) {
            let target = self.arrows[arrow].to;
            reached.extend((!reached.contains(&target)).then_some(target));
        }
        reached
    }

    /// Returns the store that holds the data: the first that writes reach, unless more operations use another.
    #[must_use]
    pub fn main_store(&self) -> Option<BoxIndex> {
        let write = self.operations.iter().find(|it| it.stores_data())?;
        self.main_store_of(write.pattern.data.as_deref())
    }

    /// Returns the main store of one kind of data.
    #[must_use]
    pub fn main_store_of(&self, data: Option<&str>) -> Option<BoxIndex> {
        let write = (self.operations.iter())
            .position(|it| it.stores_data() && it.pattern.data.as_deref() == data)?;
        let users = |store: &BoxIndex| {
            let operations = 0..self.operations.len();
            operations.filter(|&it| self.reaches(it, *store)).count()
        };
        let reached = self.reached_boxes(write).into_iter().rev();
        reached
            .filter(|&it| self.boxes[it].as_store().is_some())
            .max_by_key(|it| (self.operations[write].roles[*it], users(it)))
    }

    /// Returns whether a store keeps a collection or a counter under several keys. A plain value always has one key.
    #[must_use]
    pub fn splits_items(&self, store: &StoreOptions) -> bool {
        store.split > 1 && self.operations.iter().any(GraphOperation::accumulates)
    }

    pub(crate) fn arrows_from(&self, index: BoxIndex) -> Vec<ArrowIndex> {
        (0..self.arrows.len())
            .filter(|&it| self.arrows[it].from == index)
            .collect()
    }

    /// Returns whether requests can reach each box without passing a queue or a store.
    pub(crate) fn direct_boxes(&self) -> Vec<bool> {
        let distances = self.distances(&self.boxes_of_kind(BehaviorKind::Client), &|it| {
            self.target(it).kind() != BehaviorKind::Queue
                && self.source(it).kind() != BehaviorKind::Store
        });
        distances.iter().map(Option::is_some).collect()
    }

    /// Returns the number of arrows from the nearest box in `start` to each box, along the arrows that `follows` accepts.
    pub(crate) fn distances(
        &self,
        start: &[BoxIndex],
        follows: &dyn Fn(ArrowIndex) -> bool,
    ) -> Vec<Option<usize>> {
        let mut distances = vec![None; self.boxes.len()];
        start.iter().for_each(|&index| distances[index] = Some(0));
        for distance in 0.. {
            let mut has_grown = false;
            for (index, arrow) in self.arrows.iter().enumerate() {
                if distances[arrow.from] == Some(distance)
                    && distances[arrow.to].is_none()
                    && follows(index)
                {
                    (distances[arrow.to], has_grown) = (Some(distance + 1), true);
                }
            }
            if !has_grown {
                break;
            }
        }
        distances
    }

    #[must_use]
    pub fn boxes_of_kind(&self, kind: BehaviorKind) -> Vec<BoxIndex> {
        (0..self.boxes.len())
            .filter(|&it| self.boxes[it].kind() == kind)
            .collect()
    }
}
