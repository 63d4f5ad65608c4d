//! Pluggable node components ("parts") that a learner writes in Python or Java and runs inside a cluster.
//!
//! ```text
//!   node --trait call--> adapter --method name, plain values--> PartObject --> the learner's object
//!        <--typed result--       <--result, to be validated----
//! ```
//!
//! The Python and Java bindings each implement [`PartObject`], which only calls methods on an object. All logic that is
//! specific to a part is in this module, so both languages share it. An exception or an invalid result
//! [interrupts](Stop::abort_operation) the current operation with [`Error::PartFailed`]. The built-in component then supplies
//! the missing result, so the cluster stays usable.

mod call;
mod clock;
mod compaction;
mod detector;
mod difference;
mod eviction;
mod filter;
mod hints;
mod merge;
mod node;
mod placement;
mod reads;
mod value;
mod versions;

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::Arc;

pub use call::{PartObject, Raised};
pub use value::{OwnersOf, PartValue};

use crate::base::stop::Stop;
use crate::causal::{Causality, Stamp, StampClock};
use crate::membership::Detector;
use crate::node::{DiffRows, HintStore, MergeValues, OwnNode, ResolveRead};
use crate::ring::{Member, Placement};
use crate::sim::{DetectorStart, OwnParts, WholeStart};
use crate::storage::cache::CachePolicy;
use crate::storage::table::FilterChoice;
use crate::storage::{Compaction, Options};
use crate::{Error, NodeId, Result};
use call::PartCaller;

/// Whether the learner supplies a part as an object or as a class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Given {
    /// A single object that all nodes share.
    Object,
    /// A class or factory function. Each incarnation of each node creates its own instance.
    Class,
}

/// Describes a node component that a learner can replace with their own object.
#[derive(Clone, Copy, Debug)]
pub struct PartKind {
    /// The name of the cluster setting that accepts the learner's object.
    pub name: &'static str,
    /// A short description of the decision that this part makes.
    pub about: &'static str,
    /// Whether the learner supplies an object or a class.
    pub given: Given,
    /// The names of the required methods, as spelled in Python.
    pub methods: &'static [&'static str],
    /// The number of the lesson that teaches this part.
    pub lesson: u8,
}

const fn define_part_kind(
    name: &'static str,
    about: &'static str,
    given: Given,
    methods: &'static [&'static str],
    lesson: u8,
) -> PartKind {
    PartKind {
        name,
        about,
        given,
        methods,
        lesson,
    }
}

/// Every replaceable part, in lesson order.
#[rustfmt::skip]
pub const PARTS: &[PartKind] = &[
    define_part_kind("placement", "which nodes store a key", Given::Object, &["owners"], 2),
    define_part_kind("resolver", "which reply a read returns, and which replicas it repairs", Given::Object, &["resolve"], 3),
    define_part_kind("compaction", "which sorted runs are compacted next", Given::Object, &["pick"], 5),
    define_part_kind("filter", "which SSTables may contain a key", Given::Object, &["build", "may_contain"], 5),
    define_part_kind("detector", "how strongly a silent peer is suspected of being down", Given::Class, &["heartbeat", "restart", "phi", "convict_at"], 6),
    define_part_kind("conflict", "how concurrent values are merged into one", Given::Object, &["merge"], 7),
    define_part_kind("versions", "which versions are concurrent, and which were overwritten", Given::Object, &["update", "sync"], 7),
    define_part_kind("clock", "the timestamps that last-write-wins compares", Given::Class, &["stamp", "observe"], 7),
    define_part_kind("hints", "which hints are stored for a node that is down, and which are replayed", Given::Class, &["add", "replay", "delivered"], 8),
    define_part_kind("difference", "which leaves of two Merkle trees differ", Given::Object, &["differing"], 8),
    define_part_kind("eviction", "which block is evicted from a full cache", Given::Class, &["insert", "hit", "remove", "victim"], 9),
    define_part_kind("node", "the entire behavior of a node", Given::Class, &["on_request", "on_message", "on_timer"], 10),
];

/// The learner's objects for one cluster, keyed by part name.
#[derive(Clone, Debug)]
pub struct ObjectParts {
    objects: BTreeMap<&'static str, Arc<dyn PartObject>>,
    stop: Stop,
    unplaced: placement::ReportedPlacementFailures,
}

impl ObjectParts {
    /// Creates an empty set of parts. A failing part interrupts the cluster through `stop`.
    #[must_use]
    pub fn new(stop: Stop) -> Self {
        Self {
            objects: BTreeMap::new(),
            stop,
            unplaced: placement::ReportedPlacementFailures::default(),
        }
    }

    /// Adds `object` as the implementation of the part `name`.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the part doesn't exist or the object lacks a required method.
    pub fn with(mut self, name: &str, object: Arc<dyn PartObject>) -> Result<Self> {
        let known = PARTS.iter().find(|kind| kind.name == name);
        let kind = known.ok_or_else(|| {
            let names: Vec<&str> = PARTS.iter().map(|kind| kind.name).collect();
            Error::invalid(format!(
                "there is no custom component '{name}': the components are {}",
                names.join(", ")
            ))
        })?;
        if let Some(lacking) = kind.methods.iter().find(|method| !object.has(method)) {
            let given = match kind.given {
                Given::Object => "an object",
                Given::Class => "a class, or a function that returns an object,",
            };
            return Err(Error::invalid(format!(
                "{name}: expected {given} with the method {lacking}()"
            )));
        }
        self.objects.insert(kind.name, object);
        Ok(self)
    }

    /// Returns whether no parts have been added.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.objects.is_empty()
    }

    fn caller_for_part(&self, part: &'static str) -> Option<PartCaller> {
        let object = Arc::clone(self.objects.get(part)?);
        Some(PartCaller::new(part, object, self.stop.clone()))
    }
}

impl OwnParts for ObjectParts {
    fn placement(&self, _node: NodeId, members: &[Member]) -> Option<Arc<dyn Placement>> {
        placement::build_placement(&self.caller_for_part("placement")?, &self.unplaced, members)
    }

    fn retry_placement(&self, key: &[u8]) {
        self.unplaced.remove(key);
    }

    fn clock(&self, _node: NodeId, seen: Stamp) -> Option<Box<dyn StampClock>> {
        Some(Box::new(clock::Clock::new(
            self.caller_for_part("clock")?,
            seen,
        )))
    }

    fn detector(&self, start: &DetectorStart<'_>) -> Option<Box<dyn Detector>> {
        Some(detector::create_detector(
            self.caller_for_part("detector")?,
            start,
        ))
    }

    fn resolve_read(&self, _node: NodeId) -> Option<Box<dyn ResolveRead>> {
        Some(Box::new(reads::Resolver(self.caller_for_part("resolver")?)))
    }

    fn causality(&self) -> Option<Arc<dyn Causality>> {
        Some(Arc::new(versions::Versions(
            self.caller_for_part("versions")?,
        )))
    }

    fn merge_values(&self) -> Option<Arc<dyn MergeValues>> {
        Some(Arc::new(merge::Merge(self.caller_for_part("conflict")?)))
    }

    fn hint_store(&self, _node: NodeId, window: Duration) -> Option<Box<dyn HintStore>> {
        Some(Box::new(hints::Hints::new(
            &self.caller_for_part("hints")?,
            window,
        )))
    }

    fn diff_rows(&self, _node: NodeId) -> Option<Box<dyn DiffRows>> {
        Some(Box::new(difference::Difference(
            self.caller_for_part("difference")?,
        )))
    }

    fn storage(&self, _node: NodeId, mut options: Options) -> Options {
        if let Some(picker) = self.caller_for_part("compaction") {
            options.compaction = Compaction::Custom(Arc::new(compaction::CustomPicker(picker)));
        }
        if let Some(filter) = self.caller_for_part("filter") {
            options.filter = FilterChoice::Custom(Arc::new(filter::Filters(filter)));
        }
        if let Some(eviction) = self.caller_for_part("eviction") {
            options.cache_policy =
                CachePolicy::Custom(Arc::new(eviction::CustomEvictionFactory(eviction)));
        }
        options
    }

    fn whole_node(&self, start: &WholeStart) -> Option<Box<dyn OwnNode>> {
        Some(Box::new(node::CustomNode::new(
            self.caller_for_part("node")?,
            start,
        )))
    }

    fn nodes_receive_options(&self) -> bool {
        !self.objects.contains_key("node")
    }
}
